/* The files that a command line names: those that the command writes, and those that it reads.
 *
 * No command has to remember to compare them. An option's name says which it is, and command_run checks them all before any work. */
#ifndef CMD_NAMED_FILES_H
#define CMD_NAMED_FILES_H

#include <sys/types.h>

#include "cli/command.h"

/* Whether two paths name the same regular file, or would once it exists. False if either is NULL. */
bool named_files_are_same(const char *a, const char *b);

/* Refuses an output that would replace an input, another output, or one of a member's own files. Returns COMMAND_DONE, or prints the
 * error and returns the exit status. */
int named_files_check(const struct invocation *invocation);
/* The same for an output whose name follows from -o. It may be the file of the option `renewed`, unless that is NULL. */
int named_files_check_derived(const struct invocation *invocation, const char *path, const char *renewed);

/* The widest mode for what is made from the command's inputs, in a file of this group: nobody may read it who could not read them all. */
mode_t named_files_widest_mode(const struct invocation *invocation, gid_t group);

#endif
