/* Known answers go stale, and each spot check yields fresh ones. But those come in a file of their own, without any model's scores.
 * This keeps them by subject, so that a member can join them to its scores for the same batch. */
#ifndef IMPORT_KNOWN_ANSWERS_H
#define IMPORT_KNOWN_ANSWERS_H

#include "jury/predictions.h"

/* Begin with zeros, and free the dictionary. */
struct known_answers {
    struct dictionary subjects; /* each with its class plus one */
    bool is_numbered;           /* the file has no subjects, so its rows go by their order */
    uint64_t rules_met;         /* the guide's columns of truth that it has */
};

/* Reads any file that --answers takes, and refuses one without answers. `topic` has the hypotheses. */
enum status known_answers_load(struct importer *importer, const char *place, const json_t *topic,
                               struct known_answers *answers);
/* The class of the row's case, or PLAIN_NO_VOTE. Refuses to match subjects with row numbers. */
enum status known_answers_find(const struct known_answers *answers, const struct prediction *row, uint32_t *ret_truth,
                               struct blame *ret_blame) MUST_USE;

#endif
