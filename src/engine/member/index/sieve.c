#include "index/sieve.h"

#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"

/* About three full spans in 10,000 pass by chance. */
enum { SIEVE_SPAN_ROWS = 256, SIEVE_SPAN_BITS = 64 * SIEVE_SPAN_ROWS, SIEVE_PROBES = 8 };

struct sieve_span {
    int64_t first;
    uint8_t bits[SIEVE_SPAN_BITS / 8];
};

static int64_t sieve_first_of(int64_t number) { return number - (number & (SIEVE_SPAN_ROWS - 1)); }

static size_t sieve_bit(int64_t hash, unsigned probe) {
    return (size_t)((((uint64_t)hash >> 1) + probe * ((uint64_t)hash >> 20 | 1)) % SIEVE_SPAN_BITS);
}

/* The place of that number's span, or of the next one. */
static size_t sieve_place_of(const struct sieve *sieve, int64_t number) {
    size_t low = 0, high = sieve->count;
    while (low < high) {
        const size_t middle = low + (high - low) / 2;
        if (sieve->spans[middle]->first < sieve_first_of(number))
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

static struct sieve_span *sieve_span_of(struct sieve *sieve, int64_t number) {
    const size_t place = sieve_place_of(sieve, number);
    if (place < sieve->count && sieve->spans[place]->first == sieve_first_of(number)) return sieve->spans[place];
    if (sieve->count == sieve->capacity) {
        sieve->capacity = 2 * sieve->capacity + 16;
        sieve->spans = realloc(sieve->spans, sieve->capacity * sizeof(struct sieve_span *));
    }
    struct sieve_span *span = calloc(1, sizeof *span);
    CHECK(span != NULL && sieve->spans != NULL);
    span->first = sieve_first_of(number);
    memmove(sieve->spans + place + 1, sieve->spans + place, (sieve->count - place) * sizeof(struct sieve_span *));
    sieve->count++;
    return sieve->spans[place] = span;
}

int64_t sieve_end(const struct sieve *sieve) { return sieve->count > 0 ? sieve->end : INT64_MIN; }

void sieve_add(struct sieve *sieve, int64_t number, const struct sieve_keys *keys) {
    if (number > sieve_end(sieve)) sieve->end = number;
    struct sieve_span *span = sieve_span_of(sieve, number);
    for (size_t i = 0; i < sizeof keys->hashes / sizeof *keys->hashes; i++)
        for (unsigned probe = 0; probe < SIEVE_PROBES; probe++) {
            const size_t bit = sieve_bit(keys->hashes[i], probe);
            span->bits[bit / 8] |= (uint8_t)(1u << bit % 8);
        }
    sieve->added++;
}

void sieve_note_gone(struct sieve *sieve) {
    if (++sieve->gone > sieve->added / 2) sieve_free(sieve);
}

static bool sieve_passes(const struct sieve_span *span, const struct sieve_keys *keys) {
    for (size_t i = 0; i < sizeof keys->hashes / sizeof *keys->hashes; i++) {
        bool has_all = true;
        for (unsigned probe = 0; probe < SIEVE_PROBES && has_all; probe++) {
            const size_t bit = sieve_bit(keys->hashes[i], probe);
            has_all = span->bits[bit / 8] >> bit % 8 & 1;
        }
        if (has_all) return true;
    }
    return false;
}

int64_t sieve_skip(const struct sieve *sieve, int64_t number, const struct sieve_keys *keys) {
    if (number >= sieve_end(sieve)) return number;
    for (size_t place = sieve_place_of(sieve, number + 1); place < sieve->count; place++) {
        const struct sieve_span *span = sieve->spans[place];
        if (sieve_passes(span, keys)) return span->first > number ? span->first - 1 : number;
    }
    return sieve->end;
}

void sieve_free(struct sieve *sieve) {
    for (size_t i = 0; i < sieve->count; i++) free(sieve->spans[i]);
    free(sieve->spans);
    *sieve = (struct sieve){0};
}
