/* Ended questions that have left the state. index.db keeps the last belief of each and the place of its verdict in the
 * log, until retention drops it or the same id is asked again. */
#ifndef INDEX_ENDED_H
#define INDEX_ENDED_H

#include "index/catalog.h"

/* A question as readers find it, in the state or here. */
struct index_question {
    int64_t number;        /* as in struct catalog_row */
    uint64_t verdict_leaf; /* of its newest verdict; 0: none */
    bool is_own;
    uint64_t ended_us; /* as in struct machine_question */
    struct record_belief belief;
};

/* Whether this is the final belief of an asked question. */
bool ended_is_final(const struct record_belief *belief);
/* Replaces an earlier one with the same id. The caller writes its row in the catalog. */
void ended_put(struct catalog *catalog, const struct index_question *question);
/* The belief's texts are in `buffer`. */
bool ended_get(struct index_store *store, const struct question_id *id, uint8_t buffer[RECORD_BELIEF_BYTES_MAX],
               struct index_question *ret_question);
/* Drops one that had this id before the question with this number. */
void ended_supersede(struct catalog *catalog, const struct question_id *id, int64_t number);
/* Drops one whose last change is below this height. False if there is none. */
bool ended_drop_below(struct catalog *catalog, uint64_t height);

#endif
