/* A calibrated jury's case has odds and ballots, and neither a probability, a margin nor a support. These views take the place of
 * those that would print such numbers. All read the API's JSON. */
#ifndef CMD_CASE_VIEW_H
#define CMD_CASE_VIEW_H

#include "cli/command.h"

/* From the fields "one_in", "by_class" and, if it is there, "members". */
void case_view_print_promise(const json_t *jury);
/* The same for a newcomer who is to vote on a jury's terms. */
void case_view_print_terms(const json_t *terms, bool has_checkers);
/* The odds that it reached, its ballots and the promise. */
void case_view_print(const json_t *belief);
/* A member that has left is known by its place alone. The text is not cleaned. */
enum { CASE_VIEW_PLACE_BYTES = 32 };
const char *case_view_voter(const json_t *ballot, char buffer[CASE_VIEW_PLACE_BYTES]);

/* One line about an element of /v1/juries. */
void case_view_print_jury(const json_t *jury);
struct client;
/* Gives each jury its last final spot check, for printing; JSON must go out before this. */
void case_view_add_last_checks(struct client *client, json_t *juries);
/* For each jury, what every member has answered, missed and contradicted. */
void case_view_print_jurors(const json_t *juries);
/* One line. */
void case_view_print_ballot(const json_t *ballot);

#endif
