/* The internals of a question. Private to this room. */
#ifndef BELIEF_STATE_H
#define BELIEF_STATE_H

#include "belief/question.h"
#include "belief/questions/queue.h"
#include "belief/questions/table.h"
#include "quorum/tally.h"

/* Sentinels for unbounded sums. */
#define BOUND_BELOW_ALL INT64_MIN
#define BOUND_ABOVE_ALL INT64_MAX

struct panel {
    int64_t *sum; /* sum[j]: of round(T_j) over sealed observations */
    /* low[(m - 1) * k + j]: the same sum when each observation's own m worst reporters are turned; high likewise. */
    int64_t *low;
    int64_t *high;
    uint32_t levels;                /* m runs from 1 to this */
    int64_t *told;                  /* told[member * k + j]: the member's reports, summed over those observations */
    uint32_t members;               /* capacity of `told` and `without` */
    struct member_set contributors; /* of positive weight in a sealed observation */
    struct member_set tellers;      /* in a void one, too; QUESTION_PANEL_1: the contributors */
    struct expiry_queue open;       /* observations, by the ends of their windows */
    /* If panel_lets_go: how many of the observations that count are unbounded for coalitions of m + 1, and how many
     * each member contributed to. */
    uint32_t *unbounded; /* by level */
    uint32_t *heard;     /* by member */
    uint32_t answer;     /* for a number: the observation that counts, or TABLE_NONE */
    /* When it began to count. Without dates_readings: the end of its window, so that an older one can't replace it. */
    uint64_t answer_us;
    /* If tracks_support: without[((m - 1) * k + j) * 2] is the lowest sum when up to m reports are left out of each
     * observation, for m from 1 to `members`. The highest one follows it. */
    int64_t *without;
};

struct pooling {
    int64_t *totals;  /* totals[member * k + j]: centred, scale k */
    uint32_t *live;   /* tells of each member that are not retracted */
    uint32_t members; /* capacity */
};

struct question {
    struct question_parameters parameters;
    uint64_t deadline_us; /* UINT64_MAX: none */
    uint64_t now_us;      /* the latest time seen */
    size_t charge;
    struct question_counts counts;
    struct table table;
    /* By expiry: a standing pool's items, or settled observations if panel_lets_go. */
    struct expiry_queue counting;
    struct panel panel;     /* of a panel */
    struct pooling pooling; /* of a pool */
};

/* The pool rounds this size to a power of two, so adding a field does not change the charge that members agree on. */
_Static_assert(sizeof(struct question) > 768 && sizeof(struct question) <= 1024,
               "a question is charged what it always was");

static inline bool question_is_standing(const struct question *question) {
    return question->parameters.lifetime_us > 0;
}
/* The expiry time of evidence that is added or sealed now. */
uint64_t question_counts_until_us(const struct question *question);

/* What the evidence adds to L_j, over every coalition of some size; scale k. An unbounded end is 0. */
struct span {
    bool low_unbounded;
    bool high_unbounded;
    int128 low;
    int128 high;
};

/* question.c. Clamps a block time, in microseconds since the Unix epoch, so that due times can't overflow. */
uint64_t question_bounded_time(uint64_t time_us);
static inline struct holder question_holder(struct question *question, struct pool *pool) {
    return (struct holder){pool, &question->charge};
}

/* As question_reserve, for one limit. */
static inline uint64_t question_reserve_within(uint64_t taken, uint64_t most) {
    return taken >= most - most / 16 ? most / 16 : 0;
}

/* panel.c */
uint64_t panel_reserve(const struct question *question);
size_t panel_entry_bytes(void);
enum status panel_create(struct question *question, struct holder holder) MUST_USE;
enum status panel_tell(struct question *question, struct holder holder, const struct question_context *context,
                       const struct question_evidence *evidence, const int64_t *y) MUST_USE;
enum status panel_retract(struct question *question, uint32_t member, const struct hash *observation) MUST_USE;
void panel_depart(struct question *question, uint32_t member);
void panel_restart(struct question *question);
/* Dry runs of panel_tell and panel_retract, ignoring memory limits. */
enum status panel_check_tell(const struct question *question, const struct question_context *context, uint32_t member,
                             const struct hash *observation) MUST_USE;
enum status panel_check_retract(const struct question *question, uint32_t member,
                                const struct hash *observation) MUST_USE;
/* Settles the open observations whose windows have ended at `until_us`; returns how many. */
uint32_t panel_settle(struct question *question, struct holder holder, const struct question_context *context,
                      uint64_t until_us);
/* Drops the settled observations that have expired by question->now_us, and a number's oldest beyond `readings_max`. */
void panel_age(struct question *question, struct holder holder, uint32_t readings_max);
/* Copies what the panel holds into a question whose table is copied already. On failure the copy can be freed. */
enum status panel_clone(const struct question *question, struct holder holder, struct question *copy) MUST_USE;
/* Call before the table is freed. */
void panel_free(struct question *question, struct holder holder);

/* fusion.c */
/* Fills posterior and contributors. */
void panel_posterior(const struct question *question, struct question_result *result);
const int64_t *panel_told_by(const struct question *question, uint32_t member);
struct span panel_span(const struct question *question, uint32_t turned, uint32_t hypothesis);
/* Over all ways to leave out up to `left_out` members, fewer than the contributors. */
struct span panel_span_without(const struct question *question, uint32_t left_out, uint32_t hypothesis);

/* pooling.c */
enum { ITEM_LIVE = 0, ITEM_RETRACTED = 1 };
/* Matches no member, so lookups never find such an entry. */
#define POOL_NOBODY UINT32_MAX

/* The first k - 1 centred values; the last is what makes their sum zero. */
struct pooled_item {
    struct table_entry entry;
    int64_t y[];
};

/* Grows the totals to `members` members. */
enum status pooling_widen(struct question *question, struct holder holder, uint32_t members) MUST_USE;
size_t pooling_entry_bytes(const struct question_parameters *parameters);
enum status pooling_tell(struct question *question, struct holder holder, const struct question_context *context,
                         const struct question_evidence *evidence, const int64_t *y) MUST_USE;
enum status pooling_retract(struct question *question, uint32_t member, const struct hash *observation) MUST_USE;
void pooling_depart(struct question *question, uint32_t member);
/* Dry runs of pooling_tell and pooling_retract, ignoring memory limits. */
enum status pooling_check_tell(const struct question *question, uint32_t member, const struct hash *observation,
                               const int64_t *y) MUST_USE;
enum status pooling_check_retract(const struct question *question, uint32_t member,
                                  const struct hash *observation) MUST_USE;
/* As panel_clone. */
enum status pooling_clone(const struct question *question, struct holder holder, struct question *copy) MUST_USE;
void pooling_free(struct question *question, struct holder holder);
/* Fills posterior and contributors. */
void pooling_posterior(const struct question *question, const struct question_context *context,
                       struct question_result *result);
/* Drops the items that have expired by question->now_us. */
void pooling_age(struct question *question);
const int64_t *pooling_told_by(const struct question *question, uint32_t member);
struct span pooling_span(const struct question *question, const struct question_context *context, uint32_t turned,
                         uint32_t hypothesis);
/* As panel_span_without. */
struct span pooling_span_without(const struct question *question, const struct question_context *context,
                                 uint32_t left_out, uint32_t hypothesis);
/* For k = 2 and at least one contributor: the exact flip margin of `top`; 0 when it is not decided anyway. */
uint32_t pooling_flip(const struct question *question, const struct question_context *context, uint32_t top);

/* decision.c: fills top, runner_up and lead from the posterior. */
void question_rank(struct question_result *result);
/* The lead of `top` over `rival` that the reports have to supply, in quanta. */
int64_t question_lead_owed(const struct question *question, const struct question_context *context, uint32_t top,
                           uint32_t rival);

/* reading.c: evaluates a number. */
void reading_evaluate(const struct question *question, const struct question_context *context,
                      struct question_result *result);
/* The fewest members without whom the number could be further than the tolerance from `value`. */
uint32_t reading_support(const struct question *question, int64_t value);
/* Fills the margin and the support that `value` has. */
void reading_measure(const struct question *question, const struct question_context *context, int64_t value,
                     struct question_result *result);

/* trimming.c: as capped_evaluate. */
void trimming_evaluate(const struct question *question, const struct question_context *context,
                       struct question_result *result);

/* capped.c: fills everything but `decided`; the caller sets the coalition sizes. */
void capped_evaluate(const struct question *question, const struct question_context *context,
                     struct question_result *result);

#endif
