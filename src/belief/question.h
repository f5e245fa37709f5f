/* Question: the evidence about one question and the belief that follows from it (docs/belief.md).
 *
 * A question is a pure data structure in a pool of the caller's: told, retracted and advanced by the machine in the
 * agreed order, or on a clone by a member that reads ahead of agreement. It takes no time, chance or order of a table
 * into account: the same evidence gives the same numbers.
 *
 * Scale. A member's log-likelihoods l_0 .. l_{k-1} (quanta of 1e-9 nat; only differences matter) are centred exactly
 * into y_j = k * l_j - sum(l). All belief is kept at this scale k: the log-odds of a against b are (L_a - L_b) / k
 * quanta. For k = 2, y_0 is the log-likelihood ratio. The cap c of the question, given for a binary log-likelihood
 * ratio, becomes max(1, c * k / 2).
 *
 *     panel: L_j = k * prior_j + sum over sealed observations of round(T_j)
 *
 * with T_j the Huber location of the members' y_j and each rounding done once, on an exact fraction, to nearest with ties
 * to even. Pools add up capped words (belief/capped.c); those asked under the rules 1 have a location too (belief/pooling.c).
 *
 * Numbers. A question whose answer is a number is a panel of values: y_0 is what a member told, and only the newest sealed observation
 * counts (belief/reading.c).
 *
 * Standing questions have a lifetime: so long after it was told, or its observation was sealed, evidence counts. It can be told again then; in a
 * pool sooner, and replaces what the member had said about the observation.
 *
 * Only members of positive weight count: as reporters of a panel, as contributors of a pool. A panel observation
 * seals when at least a quorum of them reported and nobody else of positive weight can still report, or when its
 * window ends with a quorum; with fewer it becomes void at the end of its window and moves nothing. What is sealed or
 * void never changes.
 *
 * Statuses answer what members say; a CHECK stops the process only when the caller breaks the contract below. */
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

/* Those with a 1 were asked under the rules 1 (base/rules.h). */
enum { QUESTION_PANEL_1 = 0, QUESTION_POOL_1 = 1, QUESTION_POOL = 2, QUESTION_PANEL = 3, QUESTION_NUMBER = 4 };

/* Two nats: about three quarters of the spread of honest reports that carry a few nats each. */
#define QUESTION_CAP_DEFAULT (2 * QUANTA_PER_NAT)
/* Of a pool half of what decides, rounded up: two who are sure decide, one never does. */
static inline int64_t question_pool_cap(int64_t decide_at) { return decide_at - decide_at / 2; }
/* ln(99): decided at 99 %. */
#define QUESTION_DECIDE_AT_DEFAULT INT64_C(4595119850)
/* One hour. */
#define QUESTION_WINDOW_DEFAULT_US (UINT64_C(3600) * 1000000)
/* Durations beyond ten thousand years are a mistake, and times must not overflow. */
#define QUESTION_DURATION_MAX_US (UINT64_C(10000) * 366 * 86400 * 1000000)

struct question_parameters {
    uint32_t hypotheses;           /* k, HYPOTHESES_MIN .. HYPOTHESES_MAX; of a number 2: above and below */
    uint32_t mode;                 /* QUESTION_PANEL, QUESTION_POOL or QUESTION_NUMBER */
    int64_t prior[HYPOTHESES_MAX]; /* the first k count; |.| <= PARAMETER_LIMIT_QUANTA; only differences matter */
    int64_t cap;                   /* 1 .. PARAMETER_LIMIT_QUANTA; of a number in its units */
    /* log-odds over every rival, 1 .. PARAMETER_LIMIT_QUANTA; of a number the tolerance. */
    int64_t decide_at;
    /* Members, at most MEMBERS_MAX; 0: more than a third of them, QUESTION_POOL: a sixth. */
    uint32_t min_margin;
    uint32_t rho_thousandths; /* pool: 0 independent evidence .. 1000 all saw the same */
    uint64_t window_us;       /* panel: 1 .. QUESTION_DURATION_MAX_US, counted from an observation's first report */
    uint64_t deadline_us;     /* counted from the question's creation; 0: none */
    /* Of evidence, up to QUESTION_DURATION_MAX_US; 0: the question isn't a standing one. */
    uint64_t lifetime_us;
};

static inline bool question_is_number(const struct question_parameters *parameters) {
    return parameters->mode == QUESTION_NUMBER;
}
static inline bool question_is_pool(const struct question_parameters *parameters) {
    return parameters->mode == QUESTION_POOL || parameters->mode == QUESTION_POOL_1;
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

/* A member's word about an observation, and where in its lane it stands. */
struct question_evidence {
    uint32_t member;
    const struct hash *observation; /* the hash of its id */
    const int64_t *loglik;          /* k values, quanta; of a number the one value */
    uint64_t seq;                   /* of the batch that tells it, in the member's lane */
    uint64_t clock_us;              /* that batch's own clock */
    uint64_t content;               /* the first bytes of the hash of the content; 0: none */
};

/* Told by nobody before. */
#define QUESTION_ORIGINAL UINT32_MAX

/* One live report of an observation that seals or becomes void. */
struct question_report {
    uint32_t member;
    /* The member that told the same vector or content first, in a batch that this member's lane had seen;
     * QUESTION_ORIGINAL when nobody is known to. */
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
    uint32_t members; /* places, up to MEMBERS_MAX; whatever members beyond them told is ignored */
    uint32_t heads;   /* n: how many of the places are taken, 1 or more */
    uint32_t quorum;  /* q, 1 .. n */
    /* One a place, 0 where nobody is; HUBER_WEIGHT_ONE is one full member, <= HUBER_WEIGHT_MAX. */
    const uint32_t *weights;
    /* Called once for each observation that seals or becomes void, in order; NULL for nobody. */
    void (*on_seal)(void *user, const struct question_seal *seal);
    /* Whether the batch of `member` that is being executed had seen batch `seq` of `other`; NULL: never. */
    bool (*had_seen)(void *user, uint32_t member, uint32_t other, uint64_t seq);
    void *user;
};

struct question;

/* `parameters` must have passed question_parameters_check (checked). STATUS_STATE_FULL when the pool has no room. The
 * question and all it holds live in `pool`, which must be handed in unchanged with every later call. */
enum status question_create(struct pool *pool, const struct question_parameters *parameters, uint64_t created_us,
                            struct question **ret_question) MUST_USE;
/* Gives back everything. NULL is ignored. */
void question_free(struct question *question, struct pool *pool);
/* A copy to try evidence on, in a pool with room for it. It is made lazily, so the original must stay as it is while the copy is used. */
enum status question_clone(const struct question *question, struct pool *pool,
                           struct question **ret_question) MUST_USE;

/* A member tells its evidence, in a block of time `now_us`. Whatever was due at now_us happens first (question_advance). Refusals, in this order, leave the evidence
 * as it is:
 * - STATUS_QUESTION_CLOSED: the question takes no evidence any more;
 * - STATUS_UNKNOWN_MEMBER: its member >= context->members;
 * - STATUS_OVER_ITEM_LIMIT: two of the values are more than ITEM_LIMIT_QUANTA apart; a number beyond VALUE_MAX;
 * - STATUS_SEALED: panel, the observation is sealed or void; whose reports it held is forgotten;
 * - STATUS_DUPLICATE_OBSERVATION: the member told it already, retracted or not; in a standing pool it replaces that instead;
 * - STATUS_OVER_TOTAL_LIMIT: pool, a total of the member would pass TOTAL_LIMIT_QUANTA; panel, so many observations
 *   are sealed or open that their sum could pass 2^62;
 * - STATUS_STATE_FULL: the pool of pieces has no room.
 * O(1) amortised, and the cost of one fusion when the report seals its panel: O(k n log n) for the locations and
 * O(k n^2) for the bounds over all coalition sizes. The deadline is not looked at here. */
enum status question_tell(struct question *question, struct pool *pool, const struct question_context *context,
                          const struct question_evidence *evidence, uint64_t now_us) MUST_USE;

/* Neutralises what `member` told about `observation`. It may not be told again, but in a standing pool. Refusals, in this order:
 * - STATUS_QUESTION_CLOSED;
 * - STATUS_UNKNOWN_MEMBER;
 * - STATUS_UNKNOWN_OBSERVATION: never told, or retracted already;
 * - STATUS_SEALED;
 * - STATUS_OVER_TOTAL_LIMIT: pool, what remains would pass TOTAL_LIMIT_QUANTA. */
enum status question_retract(struct question *question, struct pool *pool, const struct question_context *context,
                             uint32_t member, const struct hash *observation, uint64_t now_us) MUST_USE;

/* A hint for the processor's cache: this member is about to tell or retract this observation. */
void question_foresee(const struct question *question, uint32_t member, const struct hash *observation);

/* What question_tell and question_retract would refuse at the latest time that the question has seen, but for room in
 * the pool. Nothing changes. A window that ends later may still turn an accepted item into STATUS_SEALED. */
enum status question_check_tell(const struct question *question, const struct question_context *context,
                                uint32_t member, const struct hash *observation, const int64_t *loglik) MUST_USE;
enum status question_check_retract(const struct question *question, const struct question_context *context,
                                   uint32_t member, const struct hash *observation) MUST_USE;

/* Removes a member; a later holder of its place is a different member. Its unsealed reports are withdrawn. Sealed
 * ones remain, but are no longer attributed to anyone. O(tells) for a pool, O(open observations) for a panel. */
void question_depart(struct question *question, uint32_t member);
/* All lanes restart: earlier reports count as unseen, so an identical later report is not treated as a copy. */
void question_restart(struct question *question);

/* Seals or voids every observation whose window has ended at `now_us` (window end <= now_us), and lets go of what has aged. Returns how many. */
uint32_t question_advance(struct question *question, struct pool *pool, const struct question_context *context,
                          uint64_t now_us);
/* The question ends, and with it the windows of all observations. */
void question_conclude(struct question *question, struct pool *pool, const struct question_context *context);

/* The earliest time at which something is due: the end of a window, evidence that has aged, or the deadline. UINT64_MAX: nothing, or closed.
 * The deadline is the machine's to act on: it evaluates, then closes. */
uint64_t question_next_due_us(const struct question *question);
/* Creation plus the relative deadline; UINT64_MAX: none. */
uint64_t question_deadline_us(const struct question *question);

/* Takes no more evidence. Open observations never seal; the reports and the table of what was told are given back.
 * The belief stays and can be evaluated. */
void question_close(struct question *question, struct pool *pool);
bool question_is_closed(const struct question *question);

const struct question_parameters *question_parameters(const struct question *question);
/* The cap at scale k: max(1, c * k / 2). */
int64_t question_scaled_cap(const struct question *question);
/* What `member` told about the question in all, centred, scale k: k values, or NULL when nothing of it counts. Panel:
 * the sum over sealed observations, and but for QUESTION_PANEL_1 over void ones, in which its report had weight; pool: its
 * total. Until the next call that changes the question. */
const int64_t *question_told_by(const struct question *question, uint32_t member);

struct question_counts {
    uint64_t told; /* accepted tells */
    /* Of those, neutralised: in a standing question or a number also those that count no more. */
    uint64_t retracted;
    uint64_t sealed; /* panel: observations sealed */
    uint64_t voided; /* panel: observations that became void */
    uint64_t open;   /* panel: observations that wait for reports */
};
struct question_counts question_counts(const struct question *question);

/* Bytes alive in the pool for this question (pool_rounded): a function of the evidence and its order alone. */
size_t question_charge(const struct question *question);

/* For snapshots: everything that later calls depend on, of a question that is not closed (checked). What follows from
 * the rest, counts and totals above all, is not saved but made again.
 *
 * Most of a large question is the list of what was told, which only grows. With `is_paged` what is old in it stands apart, in pages that are the
 * same in every later snapshot, so that nobody has to write or hash them again. */
void question_save(const struct question *question, bool is_paged, struct outlet *outlet);
#define QUESTION_PAGE_BYTES 65536
/* How many pages there are: as many as are full, and, in a panel, sealed. */
uint32_t question_pages(const struct question *question);
/* Puts page `page` of them: QUESTION_PAGE_BYTES. */
void question_save_page(const struct question *question, uint32_t page, struct outlet *outlet);
/* Changes whenever something in a page does. */
uint64_t question_pages_version(const struct question *question);
/* A question of a group of `members`, which told nothing or has them all in its context, in `pool`. Refuses what no
 * evidence can have led to, as far as anything later depends on it, and leaves nothing behind: STATUS_TRUNCATED,
 * STATUS_BAD_VALUE, STATUS_DUPLICATE (an observation that is there twice), STATUS_OVER_TOTAL_LIMIT, STATUS_STATE_FULL
 * when the pool has no room. The charge is the one of the question that was saved. `pages` has its pages, and what comes behind them; NULL when
 * it was saved without. O(what was told). */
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
    int128 lead;                      /* L_top - L_runner_up, scale k */
    /* Pool: members of positive weight with a live tell; panel: distinct members of positive weight in sealed
     * observations, each by its weight at the seal. */
    uint32_t contributors;
    /* The least number of contributors whose lies could have made lead < k * decide_at for this top; 0 when it is so
     * already. Exact for a pool with k = 2 (margin_is_exact). Else "at least": never larger than the truth, and never
     * above (n - 1) / 2 + 1. It reckons with lies, not with silence: a member that withholds its report takes its
     * weight W out of a pool, and can leave a question undecided that its worst lie would not. */
    uint32_t flip_margin;
    bool margin_is_exact;
    struct question_interval live; /* over n - q members */
    struct question_interval safe; /* over 2q - n - 1 members */
    bool decided;                  /* lead >= k * decide_at, a quorum of contributors, flip_margin >= min_margin */
    /* Of a number, and then there is no posterior; the intervals are where it would be, and the margin counts against
     * a move by more than the tolerance. */
    int64_t value;
};

/* The belief now, with the members and weights of `context`. Panel: O(k log n). Pool: O(k n log n), and a margin with
 * k > 2 or unequal weights a factor of log n and a few rounds more. */
void question_evaluate(const struct question *question, const struct question_context *context,
                       struct question_result *ret_result);

/* Whether a verdict that was reached before still stands, though it would not be reached now: that takes the lead of half, and more contributors
 * than may be lying, so at least one who doesn't. `top` is what it was for; of a number `value` what it said. */
bool question_keeps(const struct question *question, const struct question_context *context,
                    const struct question_result *result, uint32_t top, int64_t value);

/* (L_hypothesis - L_top) / k in quanta, to nearest with ties to even; 0 for the top, else negative or 0. Saturates at
 * the ends of int64. */
int64_t question_log_odds(const struct question_result *result, uint32_t hypothesis);
/* The ends of an interval at this scale, k or for a number 1, in quanta, rounded outward; INT64_MIN and INT64_MAX for an unbounded end. */
void question_interval_quanta(const struct question_interval *interval, uint32_t scale, int64_t *ret_low,
                              int64_t *ret_high);

#endif
