/* Chunk: entries of a run (index/runs.h) in ascending order, packed to fit one page of the file.
 *
 * An entry is four CBOR items: its number less that of the entry before, modulo 2^64; its part; its step; its value. */
#ifndef INDEX_CHUNK_H
#define INDEX_CHUNK_H

#include "base/bytes.h"

enum { CHUNK_BYTES_MAX = 4000, CHUNK_VALUE_BYTES_MAX = 1024 };

/* A question's number, and what tells its entries apart. Neither `part` nor `step` is negative. */
struct chunk_key {
    int64_t number;
    int64_t part;
    int64_t step;
};
#define CHUNK_KEY_FIRST ((struct chunk_key){INT64_MIN, 0, 0})
#define CHUNK_KEY_LAST  ((struct chunk_key){INT64_MAX, INT64_MAX, INT64_MAX})

static inline bool chunk_key_precedes(const struct chunk_key *a, const struct chunk_key *b) {
    if (a->number != b->number) return a->number < b->number;
    return a->part != b->part ? a->part < b->part : a->step < b->step;
}

/* No entry has the last step, so every entry's key has a next one. */
static inline struct chunk_key chunk_key_after(struct chunk_key key) {
    return (struct chunk_key){key.number, key.part, key.step + 1};
}

struct chunk_entry {
    struct chunk_key key;
    struct slice value;
};

/* For either adding or taking. It is empty while `bytes` and `taken` are 0. */
struct chunk {
    size_t bytes;
    size_t taken;
    struct chunk_key key; /* of the entry that was added or taken last */
    uint8_t data[CHUNK_BYTES_MAX];
};

/* The key must follow the last one, and the value be short enough (checked). False if the chunk is full. */
bool chunk_add(struct chunk *chunk, const struct chunk_entry *entry) MUST_USE;
/* The value is borrowed from the chunk. STATUS_NOT_FOUND at the end; any other refusal means damage. */
enum status chunk_take(struct chunk *chunk, struct chunk_entry *ret_entry) MUST_USE;

#endif
