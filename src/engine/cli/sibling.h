/* The programs that lie beside credimus, and that it becomes for some commands: credimus-member and credimus-lab. */
#ifndef CMD_SIBLING_H
#define CMD_SIBLING_H

#include <limits.h>

#include "cli/command.h"

enum { SIBLING_PATH_BYTES = PATH_MAX + NAME_MAX };

/* Without /proc, the path is the bare name. */
void sibling_find(const char *name, char ret_path[SIBLING_PATH_BYTES]);
/* With the same command line, whose first word is `first`. Returns only if that fails, with errno. */
void sibling_execute(const struct invocation *invocation, const char *path, char *first);

#endif
