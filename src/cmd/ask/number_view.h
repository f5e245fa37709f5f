/* Displays numeric questions and standing questions. */
#ifndef CMD_NUMBER_VIEW_H
#define CMD_NUMBER_VIEW_H

#include <jansson.h>
#include <stdbool.h>
#include <stddef.h>

/* Whether the answer is a number. */
bool number_view_is(const json_t *belief);
/* The verdict or the current estimate, like "21.4 °C". False if no value counts yet. */
bool number_view_text(const json_t *belief, char *ret_text, size_t bytes);
/* Prints the number, the ranges that liars can't push it out of, and how many it would take to move it. */
void number_view_print(const json_t *belief, unsigned members);
/* For a standing question, prints the age of its verdict and how long evidence counts. */
void number_view_print_life(const json_t *belief);
/* Uses the largest unit that is exact: "30 days", "90 seconds". */
void number_view_print_duration(double seconds);
/* The newest reading and its time, if there is one. */
void number_view_print_reading(const json_t *belief);

#endif
