/* --roster FILE for the offline checks: the members of a later epoch, trusted instead of the founders
 * (wire/roster_file.h). */
#ifndef CMD_PINNED_H
#define CMD_PINNED_H

#include "cli/command.h"
#include "wire/roster_file.h"

#define PINNED_OPTION                                                                                                \
    { "roster", "FILE", "trust this later list of members instead of the founders (from credimus roster save)", 0 }

struct pinned {
    struct roster roster;
    const struct roster *trusted; /* the roster, or NULL for the founders */
};

/* Reads the option's file, if given. On failure, prints the error and returns COMMAND_USAGE: as with a bad genesis,
 * nothing was checked. */
int pinned_load(const struct invocation *invocation, uint32_t option, const struct genesis *genesis,
                struct pinned *ret_pinned);
/* Reads the file at `path`. As above, but COMMAND_REFUSED. */
int pinned_read(const struct invocation *invocation, const char *path, const struct genesis *genesis,
                struct roster *ret_roster);
/* A hint for refusals: the certificate may be valid but older than the pinned roster. */
const char *pinned_hint(const struct pinned *pinned, enum status status);

#endif
