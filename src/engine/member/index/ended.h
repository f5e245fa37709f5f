/* Ended questions and closed families that have left the state. index.db keeps the place of each verdict or calibration in
 * the log, and a question's last belief, until retention drops it or the id or the name is used again. From
 * RULES_DOCKETS on, a calibrated jury's cases go to index/sealed.h instead. */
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

/* Whether this is the final belief of an asked question or a round. */
bool ended_is_final(const struct record_belief *belief);
/* Whether its id stands for one verdict, whatever is said under it later: a round, or a question without an owner. */
bool ended_is_once(const struct record_belief *belief);
/* Replaces an earlier one with the same id. The caller writes its row in the catalog. */
void ended_put(struct catalog *catalog, const struct index_question *question);
/* The belief's texts are in `buffer`. */
bool ended_get(struct index_store *store, const struct question_id *id, uint8_t buffer[RECORD_BELIEF_BYTES_MAX],
               struct index_question *ret_question);
/* The same for the first verdict on a round of which this is a later use: rules 5 let a round be opened and sealed again once
 * the state has forgotten it. `verdict_leaf` is that of the belief. */
bool ended_get_first(struct index_store *store, const struct record_belief *belief, uint64_t verdict_leaf,
                     uint8_t buffer[RECORD_BELIEF_BYTES_MAX], struct index_question *ret_question);
/* The same for a column of a result, which it resets. */
bool ended_take_record(struct index_store *store, sqlite3_stmt *result, int column,
                       uint8_t buffer[RECORD_BELIEF_BYTES_MAX], struct record_belief *ret_belief);
/* Drops one that had this id before the question with this number. A round gives way only to a list's subject,
 * in a later topic of the same name. */
void ended_supersede(struct catalog *catalog, const struct question_id *id, int64_t number, bool is_listed);
/* Keeps a calibration record, unless a later one of that name is kept. Any other bytes are ignored. */
void ended_put_family(struct index_store *store, uint64_t leaf, struct slice record);
bool ended_get_family(struct index_store *store, struct slice name, uint64_t *ret_leaf);

/* Drops a question or a family whose last change is below this height. False if there is none. */
bool ended_drop_below(struct catalog *catalog, uint64_t height);

#endif
