/* A command reads a member's configuration without the ledger behind it. This is what both must know of the ledger: its name, and
 * how much history it keeps. */
#ifndef HOME_STORAGE_H
#define HOME_STORAGE_H

#include <stdint.h>

/* The ledger's name in a member's directory. */
#define LEDGER_FILE "ledger.db"

enum retention_unit {
    RETAIN_ALL,
    RETAIN_BLOCKS,  /* at least so many; the log stays whole */
    RETAIN_SECONDS, /* at least so many of block time */
    RETAIN_BYTES,   /* about so many, in ledger_used_bytes */
};

struct retention {
    enum retention_unit unit;
    uint64_t amount;
};

#endif
