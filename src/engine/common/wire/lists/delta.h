/* A list of 100,000 entries is too large to fetch for every change. A **delta** brings a copy of it up to date
 * (docs/clients/formats.md, "Delta"):
 *
 *     credimus/delta/1
 *     since <height>
 *     entry <text>          one line for each subject whose entry may have changed after that height,
 *     gone <subject>        in the order of the keys
 *     <the list's certificate without any entry line, to the end of the file>
 *
 * The changes have no proof of their own. Whoever applies them to his copy compares its root and count with the certificate's.
 * A line states a result, so a delta fits the list of every height from `since` up to its own, and may repeat what a copy has. */
#ifndef WIRE_DELTA_H
#define WIRE_DELTA_H

#include "wire/certificate.h"

/* More changes than this are sent as a whole list. */
enum { DELTA_CHANGES_MAX = 65536 };
/* The two lines before the changes. */
enum { DELTA_HEAD_BYTES_MAX = 48 };

/* The HTTP header in which a follower says why it does not apply what it fetches. */
#define DELTA_UNAPPLIED_HEADER "Credimus-Unapplied"

/* All texts borrow from the file. */
struct delta {
    uint64_t since;
    struct slice changes; /* whole lines, for delta_next_change */
    uint32_t changes_count;
    struct slice certificate; /* a file for certificate_read, of a list and without entries */
};

struct delta_change {
    struct slice subject;
    struct hash key;
    struct slice text;       /* of the entry, as it is hashed; empty: the subject has none */
    struct list_entry entry; /* if it has one */
};

/* A delta is its head, then delta_put_gone or certificate_put_entry for each change, then the certificate. */
void delta_put_head(struct writer *writer, uint64_t since);
void delta_put_gone(struct writer *writer, struct slice subject);

/* Whether the file claims to be a delta, of whatever version. */
bool delta_is_named(struct slice bytes);
/* Checks the syntax of all of it, and the order of the changes; nothing is verified. `scratch` is as for certificate_read, and
 * free again afterwards. STATUS_VERSION: it is no delta of version 1, or its certificate is of an unknown version. */
enum status delta_read(struct slice bytes, uint8_t *scratch, size_t scratch_bytes, struct delta *ret_delta) MUST_USE;
/* Takes one line off `rest`, a copy of `changes`. */
enum status delta_next_change(struct slice *rest, struct delta_change *ret_change) MUST_USE;

#endif
