/* Remembers this member's submissions, so that a client's retry gets the original answer instead of a refusal. Items
 * are keyed by kind, question and observation (a proposal by its epoch) and compared by their encoded bytes.
 *
 * Only a help: what was said is in the lane, and who may say what is the replica's to judge. What is not remembered
 * is merely refused as a second one. The newest TOLD_GENERATION items are remembered, and up to as many before them. */
#ifndef API_TOLD_H
#define API_TOLD_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/bytes.h"
#include "wire/hashed_item.h"

/* 24 bytes each, in two half-full tables: at most 100 MB, allocated as they fill. */
#define TOLD_GENERATION (UINT32_C(1) << 20)
enum { TOLD_REFUSED_SLOTS = 8192 };

/* An item's position in this member's lane; above 0. */
struct told_place {
    uint64_t seq;
    uint32_t index;
};

enum told_answer {
    TOLD_UNKNOWN,   /* not said, or too long ago */
    TOLD_SAME,      /* word for word */
    TOLD_OTHERWISE, /* in other words */
    TOLD_RETRACTED, /* word for word, and taken back since */
};

struct told_entry {
    uint64_t key; /* 0: free */
    uint64_t digest;
    uint64_t place;
};

struct told_table {
    struct told_entry *entries; /* open addressing */
    size_t slots;               /* a power of two, or 0 */
    uint32_t count;
};

struct told {
    struct told_table young;
    struct told_table old;
    uint64_t *journal; /* keys added since told_mark */
    size_t journal_count;
    size_t journal_capacity;
    uint64_t refused[TOLD_REFUSED_SLOTS]; /* places whose items execution refused; a newer one may displace another */
};

/* Records an item's position. Ignores kinds other than tell, retract, close and reconfigure. */
void told_add(struct told *told, const struct hashed_item *hashed, struct told_place place);
/* Sets the point to rewind to. */
void told_mark(struct told *told);
void told_rewind(struct told *told);
/* Execution refused the item at this position, so it counts as never submitted. */
void told_refused(struct told *told, struct told_place place);
/* `ret_place` is set unless the answer is TOLD_UNKNOWN. */
enum told_answer told_find(const struct told *told, const struct hashed_item *hashed, struct told_place *ret_place);
/* A hint for the processor's cache: this item is about to be added. */
void told_foresee(const struct told *told, const struct hashed_item *hashed);
void told_free(struct told *told);

#endif
