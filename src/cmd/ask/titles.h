/* `credimus ask --from`: asks a question for each line of a file, in lists that share blocks. */
#ifndef CMD_TITLES_H
#define CMD_TITLES_H

#include <jansson.h>

#include "cli/command.h"

/* `question` has the terms, and gets each line's title and subject in turn. Prints the ids, or the error, and returns the exit status. */
int titles_ask(const struct invocation *invocation, const char *path, json_t *question, const char *ack);

#endif
