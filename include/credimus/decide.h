/* libcredimus: combines log-likelihoods from sources of which fewer than a third may lie, without a group.
 *
 * This is the code by which members decide a question (docs/trust/belief.md, "Trimmed totals"). It is thread-safe, and uses no
 * heap, I/O or floating point. Amounts are in quanta of 1e-9 nat. */
#ifndef CREDIMUS_DECIDE_H
#define CREDIMUS_DECIDE_H

#include "verify.h"

#ifdef __cplusplus
extern "C" {
#endif

/* The largest size of a total, 2^57 or about 144 million nats; and of a log-prior or decide_at. */
#define CREDIMUS_TOTAL_MAX INT64_C(144115188075855872)
#define CREDIMUS_TERM_MAX  INT64_C(50000000000000)
/* The full weight. */
#define CREDIMUS_WEIGHT_ONE 65536

struct credimus_table {
    /* One row for each member, one after another. A row has the member's summed log-likelihood of each hypothesis; only its
     * differences matter. */
    const int64_t *totals;
    const int64_t *prior;    /* a log-probability for each hypothesis, or NULL for uniform */
    const uint32_t *weights; /* for each member, up to CREDIMUS_WEIGHT_ONE, and 0 if it is silent; NULL: all full */
    int64_t decide_at;       /* the lead that decides; 0: ln 99 */
    uint32_t members;        /* 1 to CREDIMUS_MEMBERS_MAX, with the silent ones */
    uint32_t hypotheses;     /* 2 to CREDIMUS_HYPOTHESES_MAX */
    uint32_t is_independent; /* 1: no two members share evidence; 0: it may overlap in any way */
};

struct credimus_decision {
    struct credimus_promise promise;           /* with the leader, its lead, and who was left out */
    int64_t log_odds[CREDIMUS_HYPOTHESES_MAX]; /* the cautious posterior: each hypothesis against the leader */
    uint32_t is_decided; /* the lead has reached decide_at; a group would also wait for a quorum's reports */
};

/* Returns 0, or an error code for credimus_verify_text. `decision` is untouched on error.
 *
 * `fault`  receives a static sentence on failure, which names the field; may be NULL */
int credimus_decide(const struct credimus_table *table, struct credimus_decision *decision, const char **fault);

/* What Bayes' rule gives if every member is taken at its word: the prior and the sum of all totals. It writes the log-odds of each of the
 * `hypotheses` against the likeliest, to within a quantum for each member. Returns 0, or an error code.
 *
 * `promise`  of a decision or a verified verdict
 * `prior`    that of the table, or of the claim's terms; NULL for uniform */
int credimus_textbook_sum(const struct credimus_promise *promise, const int64_t *prior, uint32_t hypotheses,
                          int64_t *log_odds);

#ifdef __cplusplus
}
#endif

#endif
