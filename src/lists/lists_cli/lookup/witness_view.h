/* A list is weighed in odds, but its users count members: "1 of the 3 that it takes". These are the words for that. */
#ifndef CMD_WITNESS_VIEW_H
#define CMD_WITNESS_VIEW_H

#include <jansson.h>
#include <stdio.h>

/* Lines on the members for and against a subject. `finding` is the "list" of a look-up or a belief. */
void witness_view_print(const json_t *finding);
/* "m0, m1", from objects with a "name". */
void witness_view_print_names(const json_t *members);
/* "an entry takes 3 members, and 2 liars can add nothing", of a list in the API. */
void witness_view_print_promise(const json_t *list);
/* A line on the terms that rules 6 gave a list, which is adopted or proposed; nothing if it lacks them. */
void witness_view_print_terms(const json_t *list);
/* The answer of /witnesses as a table. */
void witness_view_print_choices(const json_t *answer);

#endif
