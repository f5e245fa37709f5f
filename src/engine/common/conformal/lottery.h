/* A spot check is void if a vote can change once the sample is known. So each case's **lot** is a hash of its subject, a fresh seed and a
 * digest of all votes, and the lowest lots are the sample. docs/clients/formats.md has the bytes, on which stored samples depend. */
#ifndef CONFORMAL_LOTTERY_H
#define CONFORMAL_LOTTERY_H

#include "base/bytes.h"
#include "conformal/crowd.h"

enum { LOTTERY_LOT_BYTES = HASH_BYTES - 4 };

struct lottery_lot {
    uint8_t bytes[LOTTERY_LOT_BYTES];
    uint32_t row;
};

static inline struct slice lottery_subject(const struct credimus_votes *votes, size_t row) {
    return slice_of(votes->subjects + votes->offsets[row], votes->offsets[row + 1] - votes->offsets[row]);
}

/* `ballots` says how many members name each row. */

/* `work` has room for twice the rows. STATUS_DUPLICATE: two of them have one subject. */
enum status lottery_digest(const struct credimus_votes *votes, const uint16_t *ballots, uint64_t *work,
                           struct hash *ret_digest) MUST_USE;

/* The same for a crowd, which may be NULL. `work` then has lottery_crowd_bytes more, which is a multiple of 8. */
enum status lottery_digest_crowd(const struct credimus_votes *votes, const struct crowd_votes *crowd,
                                 const uint16_t *ballots, uint64_t *work, struct hash *ret_digest) MUST_USE;
size_t lottery_crowd_bytes(uint32_t members);

/* Writes the `size` lowest lots of the cases, ascending; there must be so many. The rest of each row's hash breaks its ties. */
void lottery_draw(const struct credimus_votes *votes, const uint16_t *ballots, uint32_t witnesses, struct slice stamp,
                  uint32_t size, struct lottery_lot *ret_lots, uint32_t *ret_ties);

#endif
