/* The manifest.json of a static MISP feed: an object with an entry for each event, whose file is UUID.json beside it. */
#ifndef READER_MANIFEST_H
#define READER_MANIFEST_H

#include "reader/tokens.h"

/* The largest public feeds have some ten thousand. */
#define MANIFEST_EVENTS_MAX (1u << 20)

enum { MANIFEST_UUID_BYTES = 36 };

struct manifest_event {
    char uuid[MANIFEST_UUID_BYTES + 1]; /* hex digits and dashes, so it can't lead out of the folder */
    uint64_t changed_us;                /* 0: unknown */
    uint64_t digest;                    /* of the whole entry */
};

struct manifest {
    struct manifest_event *events; /* the caller frees it, also after a failure */
    uint32_t count;
    uint32_t invalid; /* entries that were skipped */
};

/* STATUS_BAD_TYPE if the document is something else, as it is when no entry is valid; or as tokens_next. */
enum status manifest_read(struct tokens *tokens, struct manifest *ret_manifest) MUST_USE;

#endif
