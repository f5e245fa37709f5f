/* `credimus backup --all`: gathers a member's files into an archive (cmd/recover/archive.h). */
#ifndef CMD_RECOVER_BACKUP_ALL_H
#define CMD_RECOVER_BACKUP_ALL_H

#include "cmd/command.h"

/* The arguments are the directory and the file. With `keep` 0 an existing file is refused. Otherwise it becomes FILE.1, and so on,
 * until there are `keep` files in all. Returns COMMAND_DONE, or prints the error and returns the exit status. */
int backup_all_run(const struct invocation *invocation, uint32_t keep, bool compresses);

#endif
