/* What the daemon and its server know about the disk, the ledger and the followers. They fill these in, and causes are judged by them. */
#ifndef DIAGNOSIS_UPKEEP_H
#define DIAGNOSIS_UPKEEP_H

#include <netinet/in.h>

#include "home/tokens.h"
#include "publish/overrides.h"
#include "sightings/benefit.h"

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

/* A follower is a token at an address, for one topic (hosts/followers.h). */
struct follower_name {
    char topic[TOPIC_NAME_BYTES_MAX + 1];
    char token[TOKEN_NAME_BYTES_MAX + 1]; /* empty: none */
    char address[INET6_ADDRSTRLEN];       /* empty: unknown */
};

enum { FOLLOWER_TROUBLE_BYTES = 256 };

struct follower_progress {
    uint64_t height, dropped_packets;
    bool is_applied;                      /* its outlets have all that it has fetched */
    char trouble[FOLLOWER_TROUBLE_BYTES]; /* printable ASCII; empty: none */
    struct overrides_held held;
};

struct follower_visit {
    struct follower_name name; /* filled up with zeros */
    uint64_t height;
    uint64_t first_us; /* by the wall clock */
    uint64_t last_us;
    uint64_t last_mono_us;
    uint64_t visits;
    /* Of its last request for the group's list. */
    uint64_t asked_height, list_mono_us;
    char unapplied[FOLLOWER_TROUBLE_BYTES]; /* its header, as printable ASCII; empty: none */
    /* Monotonic: the first of its requests that have found it lacking, and no further than the one before; 0: there is none. */
    uint64_t list_stalled_us, own_stalled_us;
    /* Of its last request for the own list. */
    bool is_host; /* there was one */
    uint64_t own_position, overrides_position;
    uint64_t applied_position, applied_overrides; /* the last that its outlets had */
    uint64_t own_mono_us;
    struct follower_progress progress;
    struct drop_counter drops;
};

/* What is wrong with the followers that have a token. */
struct followers_health {
    uint32_t failing;
    const struct follower_visit *visit; /* one of those, until the next request */
    const char *says;                   /* NULL: nothing */
    bool is_ahead;                      /* of this member */
    uint32_t silent;                    /* hosts */
    const struct api_token *token;      /* of one of those */
    uint64_t silent_us;
};

#define FOLLOWERS_STUCK "keeps asking, and applies nothing"
#define FOLLOWERS_AHEAD                                                                                              \
    "has a list from beyond this member's height, and takes none of its changes. If this member is alone and was put back to an image, run `credimus group continue`"

#endif
