/* --roster FILE of the commands that judge something offline: the members of a later epoch, whom the caller trusts instead of
 * those of the genesis (wire/roster_file.h). */
#ifndef CMD_PINNED_H
#define CMD_PINNED_H

#include "cmd/command.h"
#include "wire/roster_file.h"

#define PINNED_OPTION                                                                                                \
    { "roster", "FILE", "trust this later list of members instead of the founders (from credimus roster save)", 0 }

struct pinned {
    struct roster roster;
    const struct roster *trusted; /* it, or NULL: those of the genesis */
};

/* Reads the file that the option names, if it is given. COMMAND_DONE, or COMMAND_USAGE after saying why: as with a genesis that
 * makes no sense, nothing was judged. */
int pinned_load(const struct invocation *invocation, uint32_t option, const struct genesis *genesis,
                struct pinned *ret_pinned);
/* Reads the file at `path`. As above, but COMMAND_REFUSED. */
int pinned_read(const struct invocation *invocation, const char *path, const struct genesis *genesis,
                struct roster *ret_roster);
/* What to add to a refusal: a certificate may be good, and older than the members that are trusted. */
const char *pinned_hint(const struct pinned *pinned, enum status status);

#endif
