/* Writes the old group's log into the file that a successor's members read it from (node/founding.c). */
#ifndef RECOVERY_FOUNDING_LOG_H
#define RECOVERY_FOUNDING_LOG_H

#include <stdio.h>

#include "home/config.h"
#include "ledger/ledger.h"

struct founding_log {
    char path[CONFIG_PATH_BYTES];
    struct config_detail *detail;
    FILE *file;   /* NULL before the first piece */
    uint64_t end; /* the leaves below this are not in the file yet; at first, the size of the old log */
};

/* These fail with STATUS_IO or STATUS_DISK_FULL. */
/* Goes on backwards for as long as this ledger has the leaves. */
enum status founding_log_copy(struct founding_log *log, struct ledger *ledger) MUST_USE;
/* Adds the leaf that follows the old log. */
enum status founding_log_join(struct founding_log *log, const struct merkle_frontier *old,
                              const struct genesis *heir) MUST_USE;
/* Closes the file, and syncs it if `status`, the result so far, is STATUS_OK. Returns the new result. */
enum status founding_log_end(struct founding_log *log, enum status status) MUST_USE;

#endif
