/* Writes the old group's log into the file that a successor's members read it from (node/founding.c). */
#ifndef CMD_FOUNDING_LOG_H
#define CMD_FOUNDING_LOG_H

#include "cmd/terminal/output.h"
#include "ledger/ledger.h"

struct founding_log {
    struct output_file output;
    uint64_t end; /* the leaves below this are not in the file yet; at first, the size of the old log */
};

/* These return COMMAND_DONE, or print the error and return the exit status. */
/* Goes on backwards for as long as this ledger has the leaves. */
int founding_log_copy(struct founding_log *log, struct ledger *ledger);
/* Adds the leaf that follows the old log. */
int founding_log_join(struct founding_log *log, const struct merkle_frontier *old, const struct genesis *heir);

#endif
