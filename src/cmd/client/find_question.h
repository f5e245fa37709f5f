/* A question by what people remember of it: the beginning of its id, its title, or some words of that. */
#ifndef CMD_FIND_QUESTION_H
#define CMD_FIND_QUESTION_H

#include "cmd/client/client.h"

/* Asks the member that the first argument of the command names. The id wins over the title, and the whole title over a part of it; what
 * fits several questions is refused, and names some of them. COMMAND_DONE, or what to return after the reason was said. */
int find_question(const struct invocation *invocation, const char *text, char ret_question[QUESTION_TEXT_BYTES]);

#endif
