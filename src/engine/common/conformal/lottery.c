#include "conformal/lottery.h"

#include <endian.h>

#include "base/heap.h"
#include "base/num.h"
#include "crypto/sha256.h"
#include "crypto/sha256_many.h"

enum {
    LOTTERY_BATCH = 32, /* messages that are hashed side by side */
    LOTTERY_RUN = 32,   /* ballots in one message */
    LOTTERY_BALLOT_BYTES = 9,
    LOTTERY_MEMO_BITS = 14,
    LOTTERY_LABEL_BITS = 12, /* a place in a run, and an answer */
    LOTTERY_AHEAD = 16,      /* rows that are fetched from memory in advance */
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

static inline void lottery_put_ballot(uint8_t code, double gap, uint8_t ret_bytes[LOTTERY_BALLOT_BYTES]) {
    uint64_t bits;
    memcpy(&bits, &gap, sizeof bits);
    bits = htobe64(bits);
    ret_bytes[0] = code;
    memcpy(ret_bytes + 1, &bits, sizeof bits);
}

static struct slice lottery_put_run(const struct credimus_guesses *member, const uint8_t *codes, const uint64_t *keys,
                                    size_t left, uint8_t *ret_bytes) {
    const size_t count = num_min_size(LOTTERY_RUN, left);
    for (size_t i = 0; i < count; i++) {
        const uint32_t later = (uint32_t)keys[i + LOTTERY_RUN < left ? i + LOTTERY_RUN : i];
        const struct conformal_guess vote = opinion_vote(member, (uint32_t)keys[i]);
        __builtin_prefetch(&member->answers[later]);
        if (member->gaps != NULL) __builtin_prefetch(&member->gaps[later]);
        lottery_put_ballot(codes[2 + vote.answer], vote.gap, &ret_bytes[i * LOTTERY_BALLOT_BYTES]);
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

/* A crowd's members are hashed side by side, case after case. */

struct lottery_crowd {
    /* Up to 256 members have the digest that their columns would give. Most of their runs have hardly a ballot, and so come again. */
    struct lottery_memo {
        uint64_t labels;
        struct hash hash;
    } memos[1 << LOTTERY_MEMO_BITS];
    struct lottery_run {
        uint64_t labels; /* a 1, and below it the ballots if they are a few bare labels; else 0 */
        uint32_t places; /* a bit for each that has a ballot */
        const struct crowd_ballot *ballots[LOTTERY_RUN];
        struct hash hashes[LOTTERY_BATCH]; /* of the member's latest runs */
    } runs[MEMBERS_MAX];
    struct sha256 members[]; /* and then their hashes */
};

size_t lottery_crowd_bytes(uint32_t members) {
    _Static_assert(sizeof(struct sha256) % sizeof(uint64_t) == 0, "what follows is aligned");
    return sizeof(struct lottery_crowd) + members * (sizeof(struct sha256) + sizeof(struct hash));
}

static struct crowd_row lottery_fetch(const struct crowd_votes *crowd, const uint64_t *keys, size_t left) {
    if (left > 2 * LOTTERY_AHEAD) {
        const struct crowd_span later = crowd->rows[(uint32_t)keys[LOTTERY_AHEAD]];
        __builtin_prefetch(&crowd->rows[(uint32_t)keys[2 * LOTTERY_AHEAD]]);
        for (uint32_t half = 0; half <= 2; half++)
            __builtin_prefetch(&crowd->ballots[later.first + later.count * half / 2]);
    }
    const struct crowd_span span = crowd->rows[(uint32_t)keys[0]];
    return (struct crowd_row){crowd->ballots + span.first, span.count};
}

static struct hash lottery_hash_run(struct lottery_memo *memos, const struct lottery_run *run, const uint8_t *codes,
                                    size_t count) {
    struct lottery_memo *memo = &memos[run->labels * UINT64_C(0x9e3779b97f4a7c15) >> (64 - LOTTERY_MEMO_BITS)];
    uint8_t bytes[LOTTERY_RUN * LOTTERY_BALLOT_BYTES];
    if (run->labels != 0 && memo->labels == run->labels) return memo->hash;
    for (size_t i = 0; i < count; i++) {
        const bool is_cast = run->places >> i & 1;
        lottery_put_ballot(codes[is_cast ? 2 + run->ballots[i]->answer : 0], is_cast ? run->ballots[i]->gap : 0,
                           &bytes[i * LOTTERY_BALLOT_BYTES]);
    }
    memo->labels = run->labels;
    sha256_of(slice_of(bytes, count * LOTTERY_BALLOT_BYTES), &memo->hash);
    return memo->hash;
}

static void lottery_extend_runs(struct lottery_run *runs, struct crowd_row row, uint32_t place) {
    for (const struct crowd_ballot *ballot = row.ballots; ballot < row.ballots + row.count; ballot++) {
        struct lottery_run *run = &runs[ballot->member];
        const bool fits = run->labels != 0 && run->labels >> (64 - LOTTERY_LABEL_BITS) == 0 &&
                          (ballot->answer < 0 || ballot->gap == 1);
        run->labels =
            fits ? run->labels << LOTTERY_LABEL_BITS | ((uint32_t)(ballot->answer + 1) * LOTTERY_RUN + place) : 0;
        run->places |= UINT32_C(1) << place;
        run->ballots[place] = ballot;
    }
}

static void lottery_add_runs(struct lottery_crowd *work, uint32_t members, const struct crowd_votes *crowd,
                             const uint8_t *codes, const uint64_t *keys, size_t count) {
    memset(work->memos, 0, sizeof work->memos);
    for (size_t at = 0; at < count; at += LOTTERY_RUN) {
        const size_t length = num_min_size(LOTTERY_RUN, count - at), batch = at / LOTTERY_RUN % LOTTERY_BATCH + 1;
        for (uint32_t m = 0; m < members; m++) {
            work->runs[m].labels = length == LOTTERY_RUN;
            work->runs[m].places = 0;
        }
        for (uint32_t i = 0; i < length; i++)
            lottery_extend_runs(work->runs, lottery_fetch(crowd, keys + at + i, count - at - i), i);
        for (uint32_t m = 0; m < members; m++) {
            work->runs[m].hashes[batch - 1] = lottery_hash_run(work->memos, &work->runs[m], codes, length);
            if (batch == LOTTERY_BATCH || at + length == count)
                sha256_add(&work->members[m], work->runs[m].hashes, batch * HASH_BYTES);
        }
    }
}

/* Of more members, only the ballots that were cast are hashed, each after the place of its case. */
static void lottery_add_cast(struct lottery_crowd *work, const struct crowd_votes *crowd, const uint8_t *codes,
                             const uint64_t *keys, size_t count) {
    for (size_t at = 0; at < count; at++) {
        const struct crowd_row row = lottery_fetch(crowd, keys + at, count - at);
        uint8_t bytes[sizeof(uint32_t) + LOTTERY_BALLOT_BYTES];
        struct writer writer = writer_of(bytes, sizeof bytes);
        writer_put_u32(&writer, (uint32_t)at);
        for (const struct crowd_ballot *ballot = row.ballots; ballot < row.ballots + row.count; ballot++) {
            lottery_put_ballot(codes[2 + ballot->answer], ballot->gap, bytes + sizeof(uint32_t));
            sha256_add(&work->members[ballot->member], bytes, sizeof bytes);
        }
    }
}

static struct hash *lottery_hash_crowd(struct lottery_crowd *work, uint32_t members, const struct crowd_votes *crowd,
                                       const uint8_t *codes, const uint64_t *keys, size_t count) {
    struct hash *hashes = (void *)(work->members + members);
    for (uint32_t m = 0; m < members; m++) sha256_begin(&work->members[m]);
    if (members <= MEMBERS_MAX)
        lottery_add_runs(work, members, crowd, codes, keys, count);
    else
        lottery_add_cast(work, crowd, codes, keys, count);
    for (uint32_t m = 0; m < members; m++) sha256_end(&work->members[m], &hashes[m]);
    return hashes;
}

static bool lottery_hash_precedes(const void *a, const void *b) { return hash_compare(a, b) < 0; }

enum status lottery_digest(const struct credimus_votes *votes, const uint16_t *ballots, uint64_t *work,
                           struct hash *ret_digest) {
    return lottery_digest_crowd(votes, NULL, ballots, work, ret_digest);
}

enum status lottery_digest_crowd(const struct credimus_votes *votes, const struct crowd_votes *crowd,
                                 const uint16_t *ballots, uint64_t *work, struct hash *ret_digest) {
    struct hash columns[MEMBERS_MAX], *members = columns;
    uint8_t codes[2 + HYPOTHESES_MAX] = {0};
    struct sha256 sha256;
    const size_t count = lottery_find_keys(votes, ballots, work);
    TRY(lottery_sort(votes, work, count));
    sha256_begin(&sha256);
    lottery_add_classes(&sha256, votes, codes);
    lottery_add_subjects(&sha256, votes, work, count);
    if (crowd != NULL)
        members =
            lottery_hash_crowd((void *)(work + 2 * votes->rows), votes->members_count, crowd, codes, work, count);
    for (uint32_t m = 0; m < votes->members_count && crowd == NULL; m++)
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
