/* Question: the evidence about one question and the belief that follows from it (docs/trust/belief.md).
 *
 * A question is a pure data structure in the caller's pool. The machine updates it in the agreed order, and local
 * reads update a clone. It depends on no clock, randomness or table order: the same evidence gives the same numbers.
 *
 * Scale. A member's log-likelihoods l_0 .. l_{k-1} (quanta of 1e-9 nat; only differences matter) are centred exactly
 * into y_j = k * l_j - sum(l). All belief is kept at this scale k: the log-odds of a against b are (L_a - L_b) / k
 * quanta. For k = 2, y_0 is the log-likelihood ratio. The cap c of the question, given for a binary log-likelihood
 * ratio, becomes max(1, c * k / 2).
 *
 *     panel: L_j = k * prior_j + sum over sealed observations of round(T_j)
 *
 * where T_j is the Huber location of the members' y_j, an exact fraction that is rounded once, to nearest with ties
 * to even. Pools use capped sums (belief/questions/capped.c), or a location under rules 1 (belief/questions/pooling.c). Trimmed questions
 * keep their evidence as pools do, and judge it by belief/questions/trimmed.h.
 *
 * Numbers. A numeric question is a panel in which y_0 is the reported value and only the newest observation with a
 * quorum counts (belief/questions/reading.c).
 *
 * Standing questions. Evidence expires one lifetime after it was submitted or its observation was sealed, and can
 * then be submitted again. In a pool, a new report on an observation replaces the member's old one at any time.
 *
 * Only members with positive weight count. A panel observation is sealed once a quorum of them has reported and
 * either no other can or its window ends. If the window ends without a quorum, it is void and has no effect. Both
 * states are final.
 *
 * Bad evidence returns a status; a CHECK aborts only if the caller breaks the contracts below. */
#ifndef BELIEF_QUESTION_H
#define BELIEF_QUESTION_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/bytes.h"
#include "base/limits.h"
#include "base/num.h"
#include "base/outlet.h"
#include "base/pool.h"
#include "base/status.h"
#include "quorum/tally.h"
#include "wire/questions/promise.h"

/* The _1 modes are for questions asked under rules 1 (base/rules.h). */
enum { QUESTION_PANEL_1 = 0, QUESTION_POOL_1 = 1, QUESTION_POOL = 2, QUESTION_PANEL = 3, QUESTION_NUMBER = 4 };
enum { QUESTION_MEDIAN = 5, QUESTION_INDEPENDENT = 6 };

/* Two nats: about three quarters of the spread of honest reports that carry a few nats each. */
#define QUESTION_CAP_DEFAULT (2 * QUANTA_PER_NAT)
/* Half of decide_at, rounded up: two confident members reach it, one never does. */
static inline int64_t question_pool_cap(int64_t decide_at) { return decide_at - decide_at / 2; }
/* ln(99): decided at 99 %. */
#define QUESTION_DECIDE_AT_DEFAULT INT64_C(4595119850)
/* One hour. */
#define QUESTION_WINDOW_DEFAULT_US (UINT64_C(3600) * 1000000)
/* Durations beyond ten thousand years are a mistake, and times must not overflow. */
#define QUESTION_DURATION_MAX_US (UINT64_C(10000) * 366 * 86400 * 1000000)

struct question_parameters {
    uint32_t hypotheses;           /* k, HYPOTHESES_MIN .. HYPOTHESES_MAX; 2 for a number (above, below) */
    uint32_t mode;                 /* one of the above; see mode_is_trimmed for the terms that are 0 */
    int64_t prior[HYPOTHESES_MAX]; /* the first k count; |.| <= PARAMETER_LIMIT_QUANTA; only differences matter */
    int64_t cap;                   /* 1 .. PARAMETER_LIMIT_QUANTA; for a number, in its units */
    /* Log-odds over every rival, or a number's tolerance; 1 .. PARAMETER_LIMIT_QUANTA. */
    int64_t decide_at;
    /* Members, at most MEMBERS_MAX; 0: more than a third of them, QUESTION_POOL: a sixth. */
    uint32_t min_margin;
    uint32_t rho_thousandths; /* pool: 0 independent evidence .. 1000 all saw the same */
    uint64_t window_us;       /* panel: 1 .. QUESTION_DURATION_MAX_US, counted from an observation's first report */
    uint64_t deadline_us;     /* counted from the question's creation; 0: none */
    /* Of evidence, up to QUESTION_DURATION_MAX_US; 0: the question isn't a standing one. */
    uint64_t lifetime_us;
    uint32_t min_support;      /* members, at most MEMBERS_MAX; if it is set, min_margin has no default */
    uint32_t min_contributors; /* only in a topic; 0: a quorum */
    /* A panel keeps the sums that its support is read from. Without them, its flip margin stands in for it. */
    bool tracks_support;
    /* Until the deadline, a verdict needs a report from every member with weight. Only with tracks_support. */
    bool waits_for_all;
    /* Only in a trimmed question. Its deadline is counted from when more members have reports in it than may lie. */
    bool is_ownerless;
    /* Only in a trimmed question. It was asked under RULES_DISSENT, and so has weights of its own (standing/dissent.h). */
    bool has_own_weights;
    /* Only in a trimmed question: n at the time of asking, and those of these members who have not left. */
    uint32_t heads;
    struct member_set asked;
};

static inline bool question_is_trimmed(const struct question_parameters *parameters) {
    return parameters->mode == QUESTION_MEDIAN || parameters->mode == QUESTION_INDEPENDENT;
}
/* Whether the member may report. */
static inline bool question_asks(const struct question_parameters *parameters, uint32_t member) {
    return !question_is_trimmed(parameters) || member_set_has(&parameters->asked, member);
}
static inline bool question_is_number(const struct question_parameters *parameters) {
    return parameters->mode == QUESTION_NUMBER;
}
static inline bool question_is_pool(const struct question_parameters *parameters) {
    return parameters->mode == QUESTION_POOL || parameters->mode == QUESTION_POOL_1 ||
           question_is_trimmed(parameters);
}
static inline bool question_is_panel(const struct question_parameters *parameters) {
    return !question_is_pool(parameters);
}

/* The defaults above, a flat prior, rho = 0, no deadline. */
struct question_parameters question_parameters_default(uint32_t hypotheses, uint32_t mode);
/* STATUS_BAD_VALUE when a field is outside its range. */
enum status question_parameters_check(const struct question_parameters *parameters) MUST_USE;
/* The flip margin that a verdict needs in a group of `heads` members. */
uint32_t question_margin_wanted(const struct question_parameters *parameters, uint32_t heads);

/* A member's report on an observation, and its position in the lane. */
struct question_evidence {
    uint32_t member;
    const struct hash *observation; /* the hash of its id */
    const int64_t *loglik;          /* k values in quanta, or a number's one value */
    uint64_t seq;                   /* of its batch */
    uint64_t clock_us;              /* that batch's own clock; of a dated reading, when it was observed */
    uint64_t content;               /* the first bytes of the hash of the content; 0: none */
};

/* Not a copy. */
#define QUESTION_ORIGINAL UINT32_MAX

/* One live report of an observation that seals or becomes void. */
struct question_report {
    uint32_t member;
    /* The member that first reported the same vector or content in a batch that this member's lane had seen, or
     * QUESTION_ORIGINAL. */
    uint32_t copied;
    uint64_t clock_us; /* by the reporter's own clock */
    const int64_t *y;  /* centred, scale k */
};

/* A sealed or void observation, as passed to the detectors. Valid during the call. */
struct question_seal {
    const struct question *question;
    const struct hash *observation;
    uint64_t opened_us;                   /* block time of the first report */
    uint32_t reports;                     /* live ones, whatever their weight */
    const struct question_report *report; /* ascending by member */
    const int64_t *location;              /* round(T_j), k of them; NULL when void */
};

/* What the question must know about the members at the moment of a call. */
struct question_context {
    uint32_t members; /* places, up to MEMBERS_MAX; evidence from higher ones is ignored */
    uint32_t heads;   /* n: occupied places, at least 1 */
    uint32_t quorum;  /* q, 1 .. n */
    /* By place, 0 if vacant; HUBER_WEIGHT_ONE is one full member, <= HUBER_WEIGHT_MAX. */
    const uint32_t *weights;
    /* Those of a question with has_own_weights, 0 .. HUBER_WEIGHT_ONE. `weights` then says only who counts at all. */
    const uint32_t *own_weights;
    /* Called once for each sealed or void observation, in order. May be NULL. */
    void (*on_seal)(void *user, const struct question_seal *seal);
    /* Whether the batch of `member` that is being executed had seen batch `seq` of `other`; NULL: never. */
    bool (*had_seen)(void *user, uint32_t member, uint32_t other, uint64_t seq);
    void *user;
    /* One member chose the terms: whatever the prior, a lead counts only while the reports alone favour the top over
     * every rival. */
    bool reports_must_lead;
    /* A number remembers the names of this many settled readings, to refuse late reports on them; 0: of all. */
    uint32_t readings_max;
    /* A number's readings go by their times, not by the order in which they were opened. In a standing question, one
     * counts as soon as it has a quorum. Until then each report restarts its window, and a void one can be begun again,
     * so that nobody can use up a name by reporting early. */
    bool dates_readings;
};

struct question;

/* `parameters` must have passed question_parameters_check (checked). STATUS_STATE_FULL when the pool has no room. The
 * question and all it holds live in `pool`, which must be passed to every later call. */
enum status question_create(struct pool *pool, const struct question_parameters *parameters, uint64_t created_us,
                            struct question **ret_question) MUST_USE;
/* Accepts NULL. */
void question_free(struct question *question, struct pool *pool);
/* A lazy copy for previews; `pool` must have room for it. The original must not change while the copy is in use. */
enum status question_clone(const struct question *question, struct pool *pool,
                           struct question **ret_question) MUST_USE;

/* Adds evidence at block time `now_us`, after handling whatever is due (question_advance). Refusals are checked in
 * this order and leave the evidence unchanged:
 * - STATUS_UNKNOWN_MEMBER: its member >= context->members;
 * - STATUS_NOT_ALLOWED: it joined after a trimmed question was asked;
 * - STATUS_OVER_ITEM_LIMIT: two of the values are more than ITEM_LIMIT_QUANTA apart; a number beyond VALUE_MAX;
 * - STATUS_SEALED: panel, the observation is sealed or void; its reporters are no longer known;
 * - STATUS_DUPLICATE_OBSERVATION: already reported, even if retracted; a standing pool replaces the report instead;
 * - STATUS_OVER_TOTAL_LIMIT: pool, a total of the member would pass TOTAL_LIMIT_QUANTA; panel, so many observations
 *   are sealed or open that their sum could pass 2^62;
 * - STATUS_STATE_FULL: the memory pool is full.
 * O(1) amortised, and the cost of one fusion when the report seals its panel: O(k n log n) for the locations and
 * O(k n^2) for the bounds over all coalition sizes. The deadline is not checked here. */
enum status question_tell(struct question *question, struct pool *pool, const struct question_context *context,
                          const struct question_evidence *evidence, uint64_t now_us) MUST_USE;

/* Withdraws the member's report. Only a standing pool accepts it again. Refusals, in this order:
 * - STATUS_UNKNOWN_MEMBER;
 * - STATUS_UNKNOWN_OBSERVATION: never reported, or already retracted;
 * - STATUS_SEALED, also for a reading that counts;
 * - STATUS_OVER_TOTAL_LIMIT: pool, what remains would pass TOTAL_LIMIT_QUANTA. */
enum status question_retract(struct question *question, struct pool *pool, const struct question_context *context,
                             uint32_t member, const struct hash *observation, uint64_t now_us) MUST_USE;

/* Whether the member's report on it would replace one, in a standing pool. That takes no memory. */
bool question_would_replace(const struct question *question, uint32_t member, const struct hash *observation);

/* Prefetches for a tell or retract of this observation by this member. */
void question_foresee(const struct question *question, uint32_t member, const struct hash *observation);

/* Dry runs of question_tell and question_retract at the question's latest time, ignoring memory limits. An item that
 * passes may still get STATUS_SEALED if a window ends first. */
enum status question_check_tell(const struct question *question, const struct question_context *context,
                                uint32_t member, const struct hash *observation, const int64_t *loglik) MUST_USE;
enum status question_check_retract(const struct question *question, const struct question_context *context,
                                   uint32_t member, const struct hash *observation) MUST_USE;

/* Removes a member; a later holder of its place is a different member. Its unsealed reports are withdrawn. Sealed
 * ones remain, but are no longer attributed to anyone. O(tells) for a pool, O(open observations) for a panel. */
void question_depart(struct question *question, uint32_t member);
/* All lanes restart: earlier reports count as unseen, so an identical later report is not treated as a copy. */
void question_restart(struct question *question);
/* The context has more members from now on: makes the tables as question_load would. STATUS_STATE_FULL. */
enum status question_widen(struct question *question, struct pool *pool, uint32_t members) MUST_USE;

/* Seals or voids observations whose window end is <= now_us, and returns how many. Also drops expired evidence. */
uint32_t question_advance(struct question *question, struct pool *pool, const struct question_context *context,
                          uint64_t now_us);
/* Ends all open windows, because the question is ending. */
void question_conclude(struct question *question, struct pool *pool, const struct question_context *context);

/* The next window end, evidence expiry or deadline; UINT64_MAX if there is none. The machine handles the deadline. */
uint64_t question_next_due_us(const struct question *question);
/* When the window of an open observation ends; 0 for any other. */
uint64_t question_window_end_us(const struct question *question, const struct hash *observation);
/* The block time of the deadline; UINT64_MAX if there is none, or if it does not run yet. */
uint64_t question_deadline_us(const struct question *question);

const struct question_parameters *question_parameters(const struct question *question);
/* The cap at scale k: max(1, c * k / 2). */
int64_t question_scaled_cap(const struct question *question);
/* The member's total evidence: k centred values at scale k, or NULL if none counts. A panel sums the reports that had
 * weight on sealed observations and, except in QUESTION_PANEL_1, on void ones. Valid until the question changes. */
const int64_t *question_told_by(const struct question *question, uint32_t member);

/* Visits the reports of a standing pool (checked), oldest first. `y` is centred, at scale k. */
typedef void question_report_visit(void *context, uint32_t member, const struct hash *observation, const int64_t *y,
                                   uint64_t told_us);
void question_each_report(const struct question *question, question_report_visit *visit, void *context);

struct question_counts {
    uint64_t told; /* accepted tells */
    /* In a standing or numeric question, also includes tells that no longer count. */
    uint64_t retracted;
    uint64_t sealed; /* panel: observations sealed */
    uint64_t voided; /* panel: observations that became void */
    uint64_t open;   /* panel: observations that wait for reports */
};
struct question_counts question_counts(const struct question *question);

/* Bytes allocated for this question (pool_rounded). Depends only on the evidence and its order. */
size_t question_charge(const struct question *question);
/* What the next report adds to that by doubling tables; mostly 0. */
size_t question_doubling_bytes(const struct question *question);
/* Whatever the budget, a question holds only some millions of reports or observations. The last sixteenth of them is a reserve.
 * Returns its size if a new report on this observation would draw on it, and otherwise 0. */
uint64_t question_reserve(const struct question *question, const struct hash *observation);
/* That of a question without evidence. */
#define QUESTION_EMPTY_CHARGE_MAX (1024 + 8 * HYPOTHESES_MAX)

/* Saves an open question (checked) for a snapshot. Derived data, such as counts and totals, is recomputed on loading.
 *
 * A large question is mostly an append-only list of evidence. With `is_paged`, its older part goes into pages that
 * stay the same in later snapshots and need not be written or hashed again. */
void question_save(const struct question *question, bool is_paged, struct outlet *outlet);
#define QUESTION_PAGE_BYTES 65536
/* The number of full pages; in a panel, only those before any open observation. */
uint32_t question_pages(const struct question *question);
/* Writes one page of QUESTION_PAGE_BYTES. */
void question_save_page(const struct question *question, uint32_t page, struct outlet *outlet);
/* Changes whenever something in a page does. */
uint64_t question_pages_version(const struct question *question);
/* Loads a question into `pool`, with its original charge. Any evidence must have been added with `members` places in
 * the context. Refuses unreachable states wherever later code depends on it, and leaks nothing: STATUS_TRUNCATED,
 * STATUS_BAD_VALUE, STATUS_DUPLICATE (a repeated observation), STATUS_OVER_TOTAL_LIMIT, STATUS_STATE_FULL. `pages` is
 * positioned at its pages, or NULL if it was saved unpaged. O(evidence). */
enum status question_load(struct pool *pool, uint32_t members, struct reader *reader, struct reader *pages,
                          struct question **ret_question) MUST_USE;

/* The log-odds of the top against its runner-up over every coalition of `turned` members. */
struct question_interval {
    uint32_t turned;
    bool low_unbounded;
    bool high_unbounded;
    int128 low;  /* scale k; 0 when unbounded */
    int128 high; /* scale k; 0 when unbounded */
};

struct question_result {
    uint32_t hypotheses;
    int128 posterior[HYPOTHESES_MAX]; /* L_j at scale k; only differences have meaning; 0 beyond k */
    uint32_t top;                     /* the largest L; the lowest index wins ties */
    uint32_t runner_up;               /* the largest L of the others; the lowest index wins ties */
    int128 lead;                      /* L_top - L_runner_up, or a trimmed lead; scale k */
    /* Pool: members of positive weight with a live tell; panel: distinct members of positive weight in sealed
     * observations, each by its weight at the seal. */
    uint32_t contributors;
    /* The fewest members whose lies could make lead < k * decide_at for this top; 0 if it already is. Exact for
     * QUESTION_POOL, and for QUESTION_POOL_1 with k = 2 (margin_is_exact); otherwise a lower bound, at most (n - 1) /
     * 2 + 1. Only QUESTION_POOL accounts for silence. In QUESTION_POOL_1, a silent member reduces the weight W, which
     * can block a verdict that its worst lie could not. */
    uint32_t flip_margin;
    bool margin_is_exact;
    /* The fewest members without whose reports lead < k * decide_at; 0 if it already is. At most the contributors.
     * Exact for QUESTION_POOL, otherwise a lower bound. */
    uint32_t support;
    struct question_interval live; /* over n - q members */
    struct question_interval safe; /* over 2q - n - 1 members */
    bool decided;                  /* lead, contributors, flip margin and support are all as wanted */
    /* For a number, which has no posterior. The intervals bound this value, and margin and support refer to moving it by
     * more than the tolerance. */
    int64_t value;
    uint64_t observed_us; /* with dates_readings, the time of its reading; otherwise 0 */
    uint64_t counted_us;  /* and the block time at which that began to count */
};

/* The contributors that a verdict needs now. */
uint32_t question_contributors_wanted(const struct question *question, const struct question_context *context);

/* The belief now, with the members and weights of `context`. Panel: O(k log n). Pool: O(k n log n), and a margin with
 * k > 2 or unequal weights a factor of log n and a few rounds more. */
void question_evaluate(const struct question *question, const struct question_context *context,
                       struct question_result *ret_result);

/* What the result of a trimmed question rests on. The caller sets `places`, which must take in all who were asked. */
void question_promise(const struct question *question, const struct question_context *context,
                      const struct question_result *result, struct promise *promise);

/* Whether a trimmed question would have the lead for a verdict, had it been asked with independent evidence. */
bool question_leads_if_independent(const struct question *question, const struct question_context *context);

/* The members whose total in a trimmed question favours some rival over `hypothesis` by at least `least` quanta. Weights don't enter. */
struct member_set question_opposers(const struct question *question, uint32_t hypothesis, int64_t least);

/* The contributors whose evidence goes beyond the cap of a QUESTION_POOL; 0 in any other mode. */
uint32_t question_capped(const struct question *question, const struct question_context *context);

/* Whether an earlier verdict, for `top` or for the number `value`, still holds. That takes only half of the lead, and
 * more contributors than may be lying, so at least one honest one. With min_support, that half, or the number, must
 * have this support. */
bool question_keeps(const struct question *question, const struct question_context *context,
                    const struct question_result *result, uint32_t top, int64_t value);

/* Makes a number's margin, support and `decided` refer to `value`, which is within the tolerance of the result's. */
void question_evaluate_around(const struct question *question, const struct question_context *context, int64_t value,
                              struct question_result *result);

/* (L_hypothesis - L_top) / k in quanta, to nearest with ties to even; 0 for the top, else negative or 0. Saturates at
 * the ends of int64. */
int64_t question_log_odds(const struct question_result *result, uint32_t hypothesis);
/* Converts an interval from `scale` (k, or 1 for a number) to quanta, rounding outward. Unbounded ends become
 * INT64_MIN and INT64_MAX. */
void question_interval_quanta(const struct question_interval *interval, uint32_t scale, int64_t *ret_low,
                              int64_t *ret_high);

#endif
