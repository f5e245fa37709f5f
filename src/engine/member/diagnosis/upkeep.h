/* What the daemon and its server know about the disk, the ledger and the followers. They fill these in, and causes are judged by them. */
#ifndef DIAGNOSIS_UPKEEP_H
#define DIAGNOSIS_UPKEEP_H

#include "home/tokens.h"

/* The state of the member's disk. */
enum http_disk {
    HTTP_DISK_ROOM,
    HTTP_DISK_LOW,  /* new reports are refused; everything else works */
    HTTP_DISK_FULL, /* the latest changes are waiting for space; only reads and lifts work */
};

/* How much history the ledger holds. */
struct http_kept {
    uint64_t from;               /* the first height whose block and batches are kept */
    uint64_t snapshot;           /* the height of the newest snapshot that is kept; 0: none */
    uint64_t damaged;            /* rows that fail their hashes and are being refetched */
    uint64_t mended;             /* rows repaired since startup */
    uint64_t scrubbed;           /* log leaves checked by the current scan for damage */
    uint64_t scrub_ended_us;     /* wall time when the last full scan finished; 0: never */
    uint64_t remembers_since_us; /* what it accepted before then may have been lost with its ledger */
    enum http_history {
        HTTP_HISTORY_BOUNDED,
        HTTP_HISTORY_BY_DEFAULT,
        HTTP_HISTORY_BY_CHOICE
    } history;                       /* or why it is not */
    uint64_t used_bytes, free_bytes; /* by ledger and index, and on the disk; only without a bound */
};

/* What is wrong with the followers that have a token. */
struct followers_health {
    uint32_t failing;
    const char *name, *address;    /* the token and address of one of those, until the next request */
    const char *says;              /* NULL: nothing */
    bool is_ahead;                 /* of this member */
    uint32_t silent;               /* hosts */
    const struct api_token *token; /* of one of those */
    uint64_t silent_us;
};

#define FOLLOWERS_STUCK "keeps asking, and applies nothing"
#define FOLLOWERS_AHEAD                                                                                              \
    "has a list from beyond this member's height, and takes none of its changes. If this member is alone and was put back to an image, run `credimus group continue`"

#endif
