/* Remembers this member's submissions, so that a client's retry gets the original answer instead of a refusal. Items
 * are keyed by kind, question and observation (a proposal by its epoch) and compared by their encoded bytes.
 *
 * Only a help: what was said is in the lane, and who may say what is the replica's to judge. What is not remembered
 * is merely refused as a second one. The newest DEDUP_GENERATION items are remembered, and up to as many before them,
 * but none that the ledger's history has dropped. A **passing** item is refused only until it is executed, so it may go then.
 * Ballots have small generations of their own, since their cases tell of the older ones (recall_find). */
#ifndef INDEX_DEDUP_H
#define INDEX_DEDUP_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/bytes.h"
#include "index/refusals.h"
#include "wire/hashed_item.h"

/* 24 bytes each, in two half-full tables: at most 100 MB, allocated as they fill. */
#define DEDUP_GENERATION (UINT32_C(1) << 20)
#define DEDUP_BALLOTS    (UINT32_C(1) << 17)

/* An item's position in this member's lane; above 0. */
struct dedup_place {
    uint64_t seq;
    uint32_t index;
};

enum dedup_answer {
    DEDUP_UNKNOWN,   /* not said, or too long ago */
    DEDUP_SAME,      /* word for word */
    DEDUP_DIFFERENT, /* in other words */
    DEDUP_RETRACTED, /* word for word, and taken back since */
};

struct dedup_entry {
    uint64_t key; /* 0: free */
    uint64_t digest;
    uint64_t place;
};

struct dedup_table {
    struct dedup_entry *entries; /* open addressing */
    size_t slots;                /* a power of two, or 0 */
    uint32_t count;
};

struct dedup {
    struct dedup_table young;
    struct dedup_table old;
    struct dedup_table passing;
    struct dedup_table young_ballots;
    struct dedup_table old_ballots;
    uint64_t *journal; /* keys added since dedup_mark */
    size_t journal_count;
    size_t journal_capacity;
    struct refusals refused;
};

/* Tells, retractions, closings, proposals and a checker's answers. */
bool dedup_remembers(enum item_kind kind);
/* Whether it has the form of a report in a topic of questions, which is remembered like a ballot. */
bool dedup_is_report_on_case(const struct item_tell *tell);
/* Records an item's position. Ignores other kinds. */
void dedup_add(struct dedup *dedup, const struct hashed_item *hashed, struct dedup_place place);
void dedup_add_passing(struct dedup *dedup, const struct hashed_item *hashed, struct dedup_place place);
void dedup_add_ballot(struct dedup *dedup, const struct hashed_item *hashed, struct dedup_place place);
/* The item, in these words, will never be executed. */
void dedup_remove(struct dedup *dedup, const struct hashed_item *hashed);
/* Sets the point to rewind to. */
void dedup_mark(struct dedup *dedup);
void dedup_rewind(struct dedup *dedup);
/* Forgets the items of earlier batches, and gives their memory back. */
void dedup_forget_before(struct dedup *dedup, uint64_t seq);
/* The same for passing items alone. */
void dedup_forget_passing(struct dedup *dedup, uint64_t seq);
/* Execution refused the item at this position, so it counts as never submitted. */
void dedup_refused(struct dedup *dedup, struct dedup_place place);
/* Whether a refusal at this place may have been forgotten for want of room. */
bool dedup_may_have_forgotten(const struct dedup *dedup, struct dedup_place place);
/* `ret_place` is set unless the answer is DEDUP_UNKNOWN. */
enum dedup_answer dedup_find(const struct dedup *dedup, const struct hashed_item *hashed,
                             struct dedup_place *ret_place);
/* A hint for the processor's cache: this item is about to be added. */
void dedup_foresee(const struct dedup *dedup, const struct hashed_item *hashed);
void dedup_free(struct dedup *dedup);

#endif
