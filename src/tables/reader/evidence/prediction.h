/* Models, judges and their tools write the same few facts in dozens of shapes. A **prediction** is what one judge says about one
 * subject, whatever the shape was (credimus-tables(5), "Predictions"). Every file for a jury is read into these: see `predict`
 * in reader/evidence/upload.h. */
#ifndef READER_PREDICTION_H
#define READER_PREDICTION_H

#include "base/bytes.h"
#include "crypto/short_hash.h"
#include "reader/tokens.h"

#define PLAIN_NO_VOTE UINT32_MAX

enum prediction_form {
    PREDICTION_LABEL,         /* only `vote`; so is every row without an answer */
    PREDICTION_CONFIDENCE,    /* `vote` and `confidence` */
    PREDICTION_PROBABILITIES, /* `scores` are 0 .. 1, and add up to about 1 */
    PREDICTION_LOGARITHMS,    /* `scores` are nats, up to a constant; all but one may be -INFINITY */
};

/* Classes are places among the topic's hypotheses. Texts and scores last as long as the call that they are passed to. */
struct prediction {
    uint64_t line;
    struct slice subject;       /* UTF-8, not empty, and without blanks around it */
    struct slice judge;         /* empty if the file names none */
    bool is_numbered;           /* the file names no subjects, so this one is "row N" */
    bool is_pending;            /* the judge has not voted yet, which is no abstention */
    uint32_t vote;              /* the label or the likeliest class; PLAIN_NO_VOTE for an abstention or a tie */
    uint32_t truth;             /* the known answer, or PLAIN_NO_VOTE */
    uint32_t digest;            /* of the answers and numbers, unless it is pending; never 0 */
    struct slice written_truth; /* only with `checked` */
    enum prediction_form form;
    double confidence;    /* 0 .. 1 */
    const double *scores; /* one for each class: the nearest double to what is written, without a floor */
};

/* Whether it gives each class a probability. */
static inline bool prediction_rates_all(enum prediction_form form, uint32_t classes) {
    return form >= PREDICTION_PROBABILITIES || (form == PREDICTION_CONFIDENCE && classes == 2);
}

/* PLAIN_NO_VOTE for a tie. It does not branch on the scores, since no processor could predict that. */
static inline uint32_t prediction_likeliest(const double *scores, uint32_t classes) {
    double most = scores[0];
    uint32_t best = 0, leaders = 0;
    for (uint32_t h = 1; h < classes; h++) most = scores[h] > most ? scores[h] : most;
    for (uint32_t h = 0; h < classes; h++) {
        leaders += scores[h] >= most;
        best += (scores[h] >= most) * h;
    }
    return leaders == 1 ? best : PLAIN_NO_VOTE;
}

/* The vote itself, below a hash of its numbers and its known answer. */
static inline uint32_t prediction_digest(const struct prediction *prediction, uint32_t classes) {
    bool has_scores = prediction->form >= PREDICTION_PROBABILITIES;
    uint64_t hash = 0, bits;
    for (uint32_t h = 0; h < (has_scores ? classes : 1); h++) {
        double score = (has_scores ? prediction->scores[h] : prediction->confidence) + 0.0;
        memcpy(&bits, &score, sizeof bits);
        hash = short_hash_fold(hash ^ bits, 0);
    }
    return ((uint32_t)(hash >> 39) ^ (prediction->truth & 0x7f)) << 7 | (prediction->vote + 2);
}

/* Refuses what a member would. */
enum status prediction_check_subject(struct slice subject, uint64_t line, struct blame *ret_blame) MUST_USE;

#endif
