/* How a number is shown, and what stays open: what the answers of the API say of questions without hypotheses, and of those without an end. */
#ifndef CMD_NUMBER_VIEW_H
#define CMD_NUMBER_VIEW_H

#include <jansson.h>
#include <stdbool.h>
#include <stddef.h>

/* Whether the answer is a number. */
bool number_view_is(const json_t *belief);
/* "21.4 °C": the verdict, or what the members' values come to; false: nobody has told any that counts. */
bool number_view_text(const json_t *belief, char *ret_text, size_t bytes);
/* The number, the ranges that liars can't leave, and how many it would take to move it. */
void number_view_print(const json_t *belief, unsigned members);
/* Of a standing question: since when it has stood so, and how long evidence counts. Nothing for others. */
void number_view_print_life(const json_t *belief);

#endif
