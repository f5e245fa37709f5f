/* A question with a track record has a reason and its topic's counts, and neither a probability, odds nor a margin. These views take the
 * place of those that would print such numbers. All read the API's JSON. */
#ifndef CMD_RECORD_VIEW_H
#define CMD_RECORD_VIEW_H

#include "cli/client/client.h"

/* Of a belief or a topic. */
bool record_view_is(const json_t *owner);
/* What the members have reported on a question, and why it has no verdict. */
void record_view_print_question(const json_t *belief);

/* A new reference to the record of a belief's topic, or of a topic. NULL if there is none. */
json_t *record_view_peek(struct client *client, const json_t *owner);
/* A new array with the record of each topic of questions. */
json_t *record_view_peek_all(struct client *client);

/* One line with its counts of questions. */
void record_view_print_head(const json_t *record);
/* The promise and the counts in words, and each trouble with what ends it. */
void record_view_print(const json_t *record, const char *outcome); /* that comes first; may be NULL */
void record_view_print_reputations(const json_t *record);

#endif
