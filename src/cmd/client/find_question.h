/* Finds a question by its subject, the start of its id, or its title. Only `show` and `why` take part of a title. */
#ifndef CMD_FIND_QUESTION_H
#define CMD_FIND_QUESTION_H

#include "cmd/client/client.h"

/* Asks the member named by the command's first argument. A subject beats the start of an id, and that beats part of a title.
 * An ambiguous text is refused with some of its matches. Returns COMMAND_DONE, or prints the error and returns the
 * exit status. */
int find_question(const struct invocation *invocation, const char *text, char ret_question[QUESTION_TEXT_BYTES]);

#endif
