/* Snapshots (docs/trust/protocol.md 9): GET /v1/snapshot returns the certificate that names one, and GET
 * /v1/snapshot/HEIGHT/CHUNK its bytes. The backend reads both from the ledger; the client must verify them
 * (verifier/snapshot.h). */
#ifndef HTTP_SNAPSHOTS_H
#define HTTP_SNAPSHOTS_H

#include "base/bytes.h"
#include "text/refusal.h"

/* The parsed path after /v1/snapshot/. */
struct snapshots_wanted {
    uint64_t height; /* at least 1 */
    uint64_t index;
};

/* Reads all of `key`; the refusal says what a path looks like. STATUS_BAD_FORMAT. */
enum status snapshots_read(struct slice key, struct snapshots_wanted *ret_wanted,
                           struct refusal *ret_refusal) MUST_USE;

#endif
