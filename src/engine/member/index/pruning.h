/* Pruning: drops from the side files what lies before the ledger's first height, and the mentions and history of
 * questions that are gone, a portion at a time. */
#ifndef INDEX_PRUNING_H
#define INDEX_PRUNING_H

#include <stdbool.h>
#include <stdint.h>

#include "index/timeline.h"

struct index;

struct pruning {
    uint64_t before_us;
    uint64_t horizons; /* as in machine/juries/case_lifetime.h, when the base last moved */
    uint64_t base;     /* the first height with its batches */
    uint64_t below;    /* the same when this pass began */
    enum pruning_stage {
        PRUNING_IDLE,
        PRUNING_SUBJECTS,
        PRUNING_MENTIONS,
        PRUNING_TIMELINE,
        PRUNING_COLLECTION
    } stage;
    uint64_t rows; /* the position's unswept_rows when this pass began */
    struct runs_place place;
    uint64_t added_us; /* of the last TAXII object looked at */
    /* While subjects lack rows (index/follow.h), a pass first marks the numbers of those in the state, modulo a count that
     * differs between passes. What is kept by chance goes with a later one. */
    uint8_t *marks; /* owned, or NULL */
    uint64_t marks_count;
    struct question_id marked; /* the last subject */
    uint64_t looked;
};

/* The ledger has no batches below `base`. Unless `time_us` is 0, the log is gone too, and with it go ended questions and
 * points of history below that height, and indicators that were revoked before that time. Cases within their lifetime stay. */
void pruning_forget(struct index *index, uint64_t base, uint64_t time_us);
/* Begins a pass. */
void pruning_sweep(struct index *index);
/* The question is in the state, so the present pass must not take it for gone. */
void pruning_spare(struct pruning *pruning, int64_t number);
/* False if the question is gone for sure. */
bool pruning_keeps_question(struct index *index, int64_t number);
/* True while there is more. */
bool pruning_step(struct index *index);
void pruning_free(struct pruning *pruning);

#endif
