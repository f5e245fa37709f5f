/* Output files: written whole or not at all. */
#ifndef CMD_OUTPUT_H
#define CMD_OUTPUT_H

#include <signal.h>
#include <stdio.h>

#include "base/bytes.h"
#include "cli/command.h"
#include "home/config.h"
#include "wire/terms.h"

/* Says what this process's outputs hold. The strictest marking stays.
 *
 * An output is for its owner alone if its marking is stricter than green, and is otherwise no wider in mode than the command's inputs. A file
 * that is replaced is narrowed like that only if everybody could read it. A green block list is for everybody, and no block list's file is
 * narrowed, since a resolver or a firewall may be reading it. */
void output_mark(enum marking marking, bool is_block_list);

/* Writes to a temporary name first, so the file is always complete and a failure keeps the old one. It has the old one's
 * mode, owner and group, or else 0644 less the umask, but see output_mark. Returns COMMAND_DONE, or prints the error and returns the exit status. */
int output_write(const struct invocation *invocation, const char *path, struct slice bytes);
/* Removes the temporary files that killed writers of this path have left. Only for who has locked it against other writers. */
void output_sweep(const char *path);

/* Refuses the name of a workbook, under which nobody would expect the text that all outputs are. Every write does this too. */
int output_check_name(const struct invocation *invocation, const char *path);

/* Whether a write goes directly to a terminal, a pipe or /dev/stdout, and makes no file. */
bool output_is_stream(const char *path);

/* As output_write, in pieces. Nothing is created before the first one, and an interruption leaves nothing behind. */
enum { OUTPUT_SIGNALS = 3 };
struct output_file {
    const struct invocation *invocation;
    const char *path;
    char temporary[CONFIG_PATH_BYTES];
    int file;
    enum marking marking; /* when it was opened */
    bool keeps_mode;      /* its owner has chosen who may read the file that it replaces */
    struct sigaction actions[OUTPUT_SIGNALS];
};
struct output_file output_of(const struct invocation *invocation, const char *path);
int output_put(struct output_file *output, struct slice bytes);
/* Keeps the file if `code`, the command's result so far, is COMMAND_DONE. Returns the new result. */
int output_end(struct output_file *output, int code);

/* As output_write, but never replaces a file, and only its owner may read it: mode 0600, durable on COMMAND_DONE. */
int output_keep(const struct invocation *invocation, const char *path, struct slice bytes);
/* Moves a complete, durable file to a name that must be free. The temporary name is removed even on failure. Returns
 * as above. */
int output_name(const struct invocation *invocation, const char *temporary, const char *path);

/* Titles are untrusted, so text that a spreadsheet would run as a formula gets a leading apostrophe. */
void output_put_cell(FILE *out, const char *text);

#endif
