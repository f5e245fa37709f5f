/* Tells output_mark (cli/terminal/output.h) the marking of what a member has sent. One that can't be learnt counts as the strictest. */
#ifndef CMD_MARKINGS_H
#define CMD_MARKINGS_H

#include "client/connection.h"
#include "wire/record.h"

/* By its name, such as "amber", or NULL. */
void markings_note_name(const char *name);
void markings_note_topic(struct client *client, struct slice topic);
/* Of a question, in a topic or not. */
void markings_note_question(struct client *client, struct slice topic, struct slice title);

#endif
