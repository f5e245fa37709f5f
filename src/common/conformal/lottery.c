#include "conformal/lottery.h"

#include <endian.h>

#include "base/heap.h"
#include "base/num.h"
#include "conformal/opinion_pool.h"
#include "crypto/sha256.h"
#include "crypto/sha256_many.h"

enum {
    LOTTERY_BATCH = 32, /* messages that are hashed side by side */
    LOTTERY_RUN = 32,   /* ballots in one message */
    LOTTERY_BALLOT_BYTES = 9,
    LOTTERY_AHEAD = 16, /* rows that are fetched from memory in advance */
};

static uint32_t lottery_word(const uint8_t *bytes) {
    return (uint32_t)bytes[0] << 24 | (uint32_t)bytes[1] << 16 | (uint32_t)bytes[2] << 8 | bytes[3];
}

/* One order of the rows. A key has the start of the subject's hash, and below that the row. */

static size_t lottery_find_keys(const struct credimus_votes *votes, const uint16_t *ballots, uint64_t *ret_keys) {
    size_t count = 0;
    for (size_t first = 0; first < votes->rows; first += LOTTERY_BATCH) {
        struct slice subjects[LOTTERY_BATCH];
        struct hash hashes[LOTTERY_BATCH];
        const size_t batch = num_min_size(LOTTERY_BATCH, votes->rows - first);
        for (size_t i = 0; i < batch; i++) subjects[i] = lottery_subject(votes, first + i);
        sha256_many(SHA256_NO_PREFIX, subjects, batch, hashes);
        for (size_t i = 0; i < batch; i++)
            if (ballots[first + i] > 0)
                ret_keys[count++] = (uint64_t)lottery_word(hashes[i].bytes) << 32 | (first + i);
    }
    return count;
}

static void lottery_sort_by_byte(const uint64_t *keys, size_t count, unsigned shift, uint64_t *ret_keys) {
    size_t starts[UINT8_MAX + 2] = {0};
    for (size_t i = 0; i < count; i++) starts[(uint8_t)(keys[i] >> shift) + 1]++;
    for (size_t byte = 1; byte <= UINT8_MAX; byte++) starts[byte] += starts[byte - 1];
    for (size_t i = 0; i < count; i++) ret_keys[starts[(uint8_t)(keys[i] >> shift)]++] = keys[i];
}

/* Equal starts are sorted by insertion. Each further one costs its maker billions of hashes. */
static enum status lottery_sort(const struct credimus_votes *votes, uint64_t *keys, size_t count) {
    for (unsigned shift = 32; shift < 64; shift += 16) {
        lottery_sort_by_byte(keys, count, shift, keys + count);
        lottery_sort_by_byte(keys + count, count, shift + 8, keys);
    }
    for (size_t i = 1; i < count; i++)
        for (size_t at = i; at > 0 && keys[at - 1] >> 32 == keys[at] >> 32; at--) {
            const uint64_t before = keys[at - 1], after = keys[at];
            const struct slice first = lottery_subject(votes, (uint32_t)before),
                               second = lottery_subject(votes, (uint32_t)after);
            if (slice_equal(first, second)) return STATUS_DUPLICATE;
            if (slice_precedes(first, second)) break;
            keys[at - 1] = after;
            keys[at] = before;
        }
    return STATUS_OK;
}

/* The digest. */

static void lottery_add_count(struct sha256 *sha256, size_t count) {
    uint8_t bytes[sizeof(uint32_t)];
    struct writer writer = writer_of(bytes, sizeof bytes);
    writer_put_u32(&writer, (uint32_t)count);
    sha256_add(sha256, bytes, sizeof bytes);
}

/* Writes the byte that stands for each answer, from CREDIMUS_UNREADABLE on. */
static void lottery_add_classes(struct sha256 *sha256, const struct credimus_votes *votes, uint8_t *ret_codes) {
    struct slice sorted[HYPOTHESES_MAX] = {0};
    ret_codes[0] = (uint8_t)CREDIMUS_UNREADABLE;
    ret_codes[1] = (uint8_t)CREDIMUS_NO_ANSWER;
    for (uint32_t c = 0; c < votes->classes_count; c++) {
        uint32_t place = 0;
        for (uint32_t other = 0; other < votes->classes_count; other++)
            place += strcmp(votes->classes[other], votes->classes[c]) < 0;
        sorted[place] = slice_of(votes->classes[c], strlen(votes->classes[c]) + 1);
        ret_codes[2 + c] = (uint8_t)place;
    }
    lottery_add_count(sha256, votes->classes_count);
    for (uint32_t c = 0; c < votes->classes_count; c++) sha256_add(sha256, sorted[c].data, sorted[c].bytes);
}

static void lottery_add_subjects(struct sha256 *sha256, const struct credimus_votes *votes, const uint64_t *keys,
                                 size_t count) {
    lottery_add_count(sha256, count);
    for (size_t first = 0; first < count; first += LOTTERY_BATCH) {
        uint8_t bytes[LOTTERY_BATCH * (sizeof(uint16_t) + SUBJECT_BYTES_MAX)];
        struct writer writer = writer_of(bytes, sizeof bytes);
        for (size_t i = first; i < first + LOTTERY_BATCH && i < count; i++) {
            const struct slice subject = lottery_subject(votes, (uint32_t)keys[i]);
            if (i + 2 * LOTTERY_AHEAD < count) {
                __builtin_prefetch(&votes->offsets[(uint32_t)keys[i + 2 * LOTTERY_AHEAD]]);
                __builtin_prefetch(lottery_subject(votes, (uint32_t)keys[i + LOTTERY_AHEAD]).data);
            }
            writer_put_u16(&writer, (uint16_t)subject.bytes);
            writer_put(&writer, subject.data, subject.bytes);
        }
        sha256_add(sha256, bytes, writer.bytes);
    }
}

static struct slice lottery_put_run(const struct credimus_guesses *member, const uint8_t *codes, const uint64_t *keys,
                                    size_t left, uint8_t *ret_bytes) {
    const size_t count = num_min_size(LOTTERY_RUN, left);
    for (size_t i = 0; i < count; i++) {
        const uint32_t later = (uint32_t)keys[i + LOTTERY_RUN < left ? i + LOTTERY_RUN : i];
        const struct conformal_guess vote = opinion_vote(member, (uint32_t)keys[i]);
        uint64_t bits;
        __builtin_prefetch(&member->answers[later]);
        if (member->gaps != NULL) __builtin_prefetch(&member->gaps[later]);
        memcpy(&bits, &vote.gap, sizeof bits);
        bits = htobe64(bits);
        ret_bytes[i * LOTTERY_BALLOT_BYTES] = codes[2 + vote.answer];
        memcpy(&ret_bytes[i * LOTTERY_BALLOT_BYTES + 1], &bits, sizeof bits);
    }
    return slice_of(ret_bytes, count * LOTTERY_BALLOT_BYTES);
}

static void lottery_hash_member(const struct credimus_guesses *member, const uint8_t *codes, const uint64_t *keys,
                                size_t count, struct hash *ret_hash) {
    struct sha256 sha256;
    sha256_begin(&sha256);
    for (size_t at = 0; at < count;) {
        uint8_t bytes[LOTTERY_BATCH][LOTTERY_RUN * LOTTERY_BALLOT_BYTES];
        struct slice runs[LOTTERY_BATCH];
        struct hash hashes[LOTTERY_BATCH];
        size_t batch = 0;
        for (; batch < LOTTERY_BATCH && at < count; batch++, at += LOTTERY_RUN)
            runs[batch] = lottery_put_run(member, codes, keys + at, count - at, bytes[batch]);
        sha256_many(SHA256_NO_PREFIX, runs, batch, hashes);
        sha256_add(&sha256, hashes, batch * HASH_BYTES);
    }
    sha256_end(&sha256, ret_hash);
}

static bool lottery_hash_precedes(const void *a, const void *b) { return hash_compare(a, b) < 0; }

enum status lottery_digest(const struct credimus_votes *votes, const uint16_t *ballots, uint64_t *work,
                           struct hash *ret_digest) {
    struct hash members[MEMBERS_MAX];
    uint8_t codes[2 + HYPOTHESES_MAX] = {0};
    struct sha256 sha256;
    const size_t count = lottery_find_keys(votes, ballots, work);
    TRY(lottery_sort(votes, work, count));
    sha256_begin(&sha256);
    lottery_add_classes(&sha256, votes, codes);
    lottery_add_subjects(&sha256, votes, work, count);
    for (uint32_t m = 0; m < votes->members_count; m++)
        lottery_hash_member(&votes->members[m], codes, work, count, &members[m]);
    heap_sort(members, votes->members_count, sizeof *members, lottery_hash_precedes);
    sha256_add(&sha256, members, votes->members_count * sizeof *members);
    sha256_end(&sha256, ret_digest);
    return STATUS_OK;
}

/* The draw. */

static bool lottery_lot_precedes(const void *a, const void *b) { return memcmp(a, b, LOTTERY_LOT_BYTES) < 0; }

void lottery_draw(const struct credimus_votes *votes, const uint16_t *ballots, uint32_t witnesses, struct slice stamp,
                  uint32_t size, struct lottery_lot *ret_lots, uint32_t *ret_ties) {
    uint8_t bytes[LOTTERY_BATCH][HASH_BYTES + SUBJECT_BYTES_MAX];
    struct slice messages[LOTTERY_BATCH];
    struct hash key, hashes[LOTTERY_BATCH];
    sha256_of(stamp, &key);
    memset(ret_lots, UINT8_MAX, size * sizeof *ret_lots); /* a heap of lots that any case beats */
    for (size_t first = 0; first < votes->rows; first += LOTTERY_BATCH) {
        const size_t batch = num_min_size(LOTTERY_BATCH, votes->rows - first);
        for (size_t i = 0; i < batch; i++) {
            const struct slice subject = lottery_subject(votes, first + i);
            struct writer writer = writer_of(bytes[i], sizeof bytes[i]);
            writer_put(&writer, key.bytes, HASH_BYTES);
            writer_put(&writer, subject.data, subject.bytes);
            messages[i] = writer_slice(&writer);
        }
        sha256_many(SHA256_NO_PREFIX, messages, batch, hashes);
        for (size_t i = 0; i < batch; i++) {
            struct lottery_lot lot = {.row = (uint32_t)(first + i)};
            memcpy(lot.bytes, hashes[i].bytes, LOTTERY_LOT_BYTES);
            ret_ties[lot.row] = lottery_word(hashes[i].bytes + LOTTERY_LOT_BYTES);
            if (ballots[lot.row] >= witnesses && lottery_lot_precedes(&lot, ret_lots))
                heap_sift_down(ret_lots, size, sizeof lot, lottery_lot_precedes, 0, &lot);
        }
    }
    heap_sort(ret_lots, size, sizeof *ret_lots, lottery_lot_precedes);
}
