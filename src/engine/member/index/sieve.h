/* The sieve tells which rows of the catalog may have a key, so that a search for a whole title, subject or id reads few others. It is a
 * Bloom filter for each span of neighbouring numbers, in memory, of 8 bytes a row. Searches fill it as they go, so it costs nothing
 * until somebody searches, and new rows cost nothing until somebody searches again.
 *
 * Invariant: it has the keys of all rows up to its end, and perhaps some that are gone. */
#ifndef INDEX_SIEVE_H
#define INDEX_SIEVE_H

#include <stddef.h>
#include <stdint.h>

/* Good hashes of at least 40 bits. */
struct sieve_keys {
    int64_t hashes[3];
};

/* All zeros is an empty one. */
struct sieve {
    struct sieve_span **spans; /* ascending */
    size_t count, capacity;
    int64_t end;
    uint64_t added, gone; /* rows */
};

/* INT64_MIN if it is empty. */
int64_t sieve_end(const struct sieve *sieve);
/* For a row up to its end, or for the first one beyond. */
void sieve_add(struct sieve *sieve, int64_t number, const struct sieve_keys *keys);
/* A row has lost its keys. When most have, the sieve begins anew. */
void sieve_note_gone(struct sieve *sieve);
/* `number` or a higher one, such that no row beyond `number` and up to the result has any of the keys. */
int64_t sieve_skip(const struct sieve *sieve, int64_t number, const struct sieve_keys *keys);
void sieve_free(struct sieve *sieve);

#endif
