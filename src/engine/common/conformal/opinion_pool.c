/* The loss is minus the log-likelihood, plus each weight's squared distance from its start. That is convex, and Nesterov's method finds
 * its minimum, with the restarts of O'Donoghue and Candes (2015). */
#include "conformal/opinion_pool.h"

#include <math.h>

#include "base/heap.h"
#include "base/num.h"

enum {
    OPINION_VECTORS = 5, /* the weights, and four more of that length for the descent */
    OPINION_STRENGTH_ONE = 1 << 15,
    OPINION_NATS_MAX = 64, /* for a weight, so that a lead and a tie fit a double */
    OPINION_LEAD_UNIT = 1 << 16,
    OPINION_TIE_BITS = 22,
    OPINION_STEPS_MAX = 10000,
    OPINION_FLAT = 1 << 22, /* with no steeper slope, every weight is within 0.01 of the best */
};
#define OPINION_START (OPINION_ONE * 3 / 10)

_Static_assert((MEMBERS_MAX * 7 / 4 + 3) * OPINION_NATS_MAX * OPINION_ONE / OPINION_LEAD_UNIT <
                   INT64_C(1) << (53 - OPINION_TIE_BITS),
               "gaps are exact");

_Static_assert(OPINION_ONE / OPINION_LEAD_UNIT << OPINION_TIE_BITS == OPINION_GAP_PER_NAT,
               "a gap is a lead and a tie");

struct opinion_say {
    uint16_t strength, member;
    uint8_t answer;
};

/* The known cases, with room for each member's say on each. A strength of 0 ends a case's says. */
struct opinion_lesson {
    const struct opinion_known *known;
    struct opinion_say *says;
    uint32_t count;
};

static size_t opinion_width(uint32_t members) { return num_min_size(members, MEMBERS_MAX); }

size_t opinion_bytes(uint32_t members, uint32_t known) {
    _Static_assert(sizeof(struct opinion_say) <= sizeof(uint64_t), "a say has room");
    return OPINION_VECTORS * ((size_t)members + HYPOTHESES_MAX) * sizeof(int64_t) +
           members * (sizeof(struct opinion_ladder) + sizeof(struct opinion_rung)) +
           (opinion_width(members) + 1) * known * (sizeof(struct opinion_rung) + sizeof(uint64_t));
}

/* Strengths. */

/* From 0.25 to 1.75, by the vote's mid-rank among `count` known ones. */
static uint16_t opinion_strength_at(uint32_t less, uint32_t at_most, uint32_t count) {
    return (uint16_t)(OPINION_STRENGTH_ONE / 4 +
                      (uint64_t)OPINION_STRENGTH_ONE * 3 / 4 * (less + at_most + 1) / (count + 1));
}

static bool opinion_is_less_sure(const void *a, const void *b) {
    return ((const struct opinion_rung *)a)->gap < ((const struct opinion_rung *)b)->gap;
}

static struct opinion_ladder opinion_rank(struct opinion_rung *rungs, uint32_t count) {
    uint32_t distinct = 0;
    heap_sort(rungs, count, sizeof *rungs, opinion_is_less_sure);
    rungs[count].gap = INFINITY;
    for (uint32_t less = 0, at_most = 0;; less = at_most) {
        const double gap = rungs[less].gap;
        while (at_most < count && rungs[at_most].gap == gap) at_most++;
        rungs[distinct++] = (struct opinion_rung){
            gap, {opinion_strength_at(less, less, count), opinion_strength_at(less, at_most, count)}};
        if (gap == INFINITY) return (struct opinion_ladder){rungs, distinct};
    }
}

/* Counts each member's known votes, and lists their gaps if its ladder has its room. */
static void opinion_gather(const struct credimus_votes *votes, const struct crowd_votes *crowd,
                           const struct opinion_lesson *lesson, struct opinion_ladder *ladders) {
    struct crowd_ballot room[MEMBERS_MAX];
    for (uint32_t i = 0; i < lesson->count; i++) {
        const struct crowd_row row = crowd_row(votes, crowd, lesson->known[i].row, room);
        for (uint32_t b = 0; b < row.count; b++) {
            struct opinion_ladder *ladder = &ladders[row.ballots[b].member];
            if (row.ballots[b].answer < 0) continue;
            if (ladder->rungs != NULL)
                ladder->rungs[ladder->count] = (struct opinion_rung){.gap = row.ballots[b].gap};
            ladder->count++;
        }
    }
}

static void opinion_hear(const struct opinion_pool *pool, struct crowd_row row, struct opinion_say *ret_says) {
    for (uint32_t b = 0; b < row.count; b++) {
        const struct crowd_ballot vote = row.ballots[b];
        const uint16_t m = vote.member;
        if (vote.answer < 0) continue;
        const struct opinion_rung *rung = pool->ladders[m].rungs;
        for (uint32_t left = pool->ladders[m].count; left > 1; left -= left / 2)
            rung += (rung[left / 2 - 1].gap < vote.gap) * (left / 2);
        *ret_says++ = (struct opinion_say){rung->strengths[vote.gap >= rung->gap], m, (uint8_t)vote.answer};
    }
    *ret_says = (struct opinion_say){0};
}

/* Beliefs. */

/* Writes each class's log-odds, and returns the first of the likeliest. */
static uint32_t opinion_add_up(const struct opinion_pool *pool, const int64_t *weights,
                               const struct opinion_say *says, int64_t *ret_beliefs) {
    uint32_t best = 0;
    memmove(ret_beliefs, weights + pool->members, pool->classes * sizeof *weights);
    for (; says->strength > 0; says++)
        ret_beliefs[says->answer] += weights[says->member] * says->strength / OPINION_STRENGTH_ONE;
    for (uint32_t c = 1; c < pool->classes; c++) best = ret_beliefs[c] > ret_beliefs[best] ? c : best;
    return best;
}

/* exp(-nats) in units of 2^-31: three terms of the series at a 256th, squared eight times. */
static uint64_t opinion_decay(int64_t nats) {
    if (nats >= 24 * OPINION_ONE) return 0;
    const uint64_t part = (uint64_t)nats >> 9;
    uint64_t power = (UINT64_C(1) << 31) - part + (part * part >> 32);
    for (int i = 0; i < 8; i++) power = power * power >> 31;
    return power;
}

static void opinion_posterior(const struct opinion_pool *pool, const int64_t *weights, const struct opinion_say *says,
                              int64_t *ret_shares) {
    const int64_t most = ret_shares[opinion_add_up(pool, weights, says, ret_shares)];
    uint64_t powers[HYPOTHESES_MAX], sum = 0;
    for (uint32_t c = 0; c < pool->classes; c++) sum += powers[c] = opinion_decay(most - ret_shares[c]);
    CHECK(sum > 0);
    const uint64_t inverse = (UINT64_C(1) << 63) / sum;
    for (uint32_t c = 0; c < pool->classes; c++) ret_shares[c] = (int64_t)(powers[c] * inverse >> 31);
}

struct conformal_guess opinion_guess(const struct opinion_pool *pool, struct crowd_row row, uint32_t witnesses,
                                     uint32_t tie) {
    struct opinion_say says[MEMBERS_MAX + 1];
    int64_t beliefs[HYPOTHESES_MAX], lead = INT64_MAX;
    uint32_t backers = 0;
    opinion_hear(pool, row, says);
    const uint32_t best = opinion_add_up(pool, pool->weights, says, beliefs);
    for (const struct opinion_say *say = says; say->strength > 0; say++) backers += say->answer == best;
    for (uint32_t c = 0; c < pool->classes; c++) {
        const int64_t ahead = c != best ? (beliefs[best] - beliefs[c]) / OPINION_LEAD_UNIT : lead;
        lead = ahead < lead ? ahead : lead;
    }
    if (backers < witnesses || lead == 0) return (struct conformal_guess){0, CREDIMUS_NO_ANSWER};
    return (struct conformal_guess){(double)((uint64_t)lead << OPINION_TIE_BITS | tie >> (32 - OPINION_TIE_BITS)),
                                    (int32_t)best};
}

/* No verdict depends on these, so they may be finer than the posterior in integers. */
void opinion_probabilities(const struct opinion_pool *pool, struct crowd_row row, double *ret_probabilities) {
    struct opinion_say says[MEMBERS_MAX + 1];
    int64_t beliefs[HYPOTHESES_MAX];
    double sum = 0;
    opinion_hear(pool, row, says);
    const uint32_t best = opinion_add_up(pool, pool->weights, says, beliefs);
    for (uint32_t c = 0; c < pool->classes; c++)
        sum += ret_probabilities[c] = exp((double)(beliefs[c] - beliefs[best]) / OPINION_ONE);
    for (uint32_t c = 0; c < pool->classes; c++) ret_probabilities[c] /= sum;
}

/* Learning. */

static struct opinion_say *opinion_says_on(const struct opinion_pool *pool, const struct opinion_lesson *lesson,
                                           uint32_t i) {
    return &lesson->says[i * (opinion_width(pool->members) + 1)];
}

static int64_t opinion_start(const struct opinion_pool *pool, uint32_t w) {
    return w < pool->members ? OPINION_START : 0;
}

/* Upper bounds on the loss's curvature, by Cauchy and Schwarz. A step of the slope over these can't overshoot. */
static void opinion_bound_curvatures(const struct opinion_pool *pool, const struct opinion_lesson *lesson,
                                     int64_t *sums, uint32_t count) {
    for (uint32_t i = 0; i < lesson->count; i++) {
        if (lesson->known[i].truth < 0) continue;
        const struct opinion_say *says = opinion_says_on(pool, lesson, i), *say;
        int64_t totals[HYPOTHESES_MAX] = {0};
        for (say = says; say->strength > 0; say++) totals[say->answer] += say->strength;
        for (say = says; say->strength > 0; say++)
            sums[say->member] += say->strength * (OPINION_STRENGTH_ONE + totals[say->answer]);
        for (uint32_t c = 0; c < pool->classes; c++)
            sums[pool->members + c] += OPINION_STRENGTH_ONE * (OPINION_STRENGTH_ONE + totals[c]);
    }
    for (uint32_t w = 0; w < count; w++) sums[w] = 3 + sums[w] / OPINION_STRENGTH_ONE / OPINION_STRENGTH_ONE / 2;
}

static void opinion_find_slopes(const struct opinion_pool *pool, const struct opinion_lesson *lesson,
                                const int64_t *weights, int64_t *ret_slopes) {
    int64_t misses[HYPOTHESES_MAX] = {0};
    for (uint32_t w = 0; w < pool->members + pool->classes; w++)
        ret_slopes[w] = 2 * (weights[w] - opinion_start(pool, w));
    for (uint32_t i = 0; i < lesson->count; i++) {
        if (lesson->known[i].truth < 0) continue;
        const struct opinion_say *say = opinion_says_on(pool, lesson, i);
        opinion_posterior(pool, weights, say, misses);
        misses[lesson->known[i].truth] -= OPINION_ONE;
        for (; say->strength > 0; say++)
            ret_slopes[say->member] += misses[say->answer] * say->strength / OPINION_STRENGTH_ONE;
        for (uint32_t c = 0; c < pool->classes; c++) ret_slopes[pool->members + c] += misses[c];
    }
}

static int64_t opinion_clamp(const struct opinion_pool *pool, uint32_t w, int64_t weight) {
    const int64_t most = OPINION_NATS_MAX * OPINION_ONE, least = w < pool->members ? 0 : -most;
    return weight < least ? least : weight > most ? most : weight;
}

static void opinion_descend(struct opinion_pool *pool, const struct opinion_lesson *lesson) {
    const uint32_t count = pool->members + pool->classes;
    int64_t *curvatures = pool->weights + count, *moves = curvatures + count, *ahead = moves + count,
            *slopes = ahead + count;
    bool is_flat = false;
    opinion_bound_curvatures(pool, lesson, curvatures, count);
    for (int64_t step = 0, run = 0; step < OPINION_STEPS_MAX && !is_flat; step++) {
        int128 climb = 0;
        for (uint32_t w = 0; w < count; w++) ahead[w] = pool->weights[w] + moves[w] * run / (run + 3);
        opinion_find_slopes(pool, lesson, ahead, slopes);
        is_flat = true;
        for (uint32_t w = 0; w < count; w++) {
            const int64_t next = opinion_clamp(pool, w, ahead[w] - slopes[w] / curvatures[w]);
            const int128 pull = (int128)(ahead[w] - next) * curvatures[w];
            moves[w] = next - pool->weights[w];
            pool->weights[w] = next;
            climb += pull * moves[w];
            is_flat &= pull >= -OPINION_FLAT && pull <= OPINION_FLAT;
        }
        run = climb > 0 ? 0 : run + 1;
    }
}

void opinion_learn(const struct credimus_votes *votes, const struct crowd_votes *crowd,
                   const struct opinion_known *known, uint32_t count, void *memory, struct opinion_pool *ret_pool) {
    const uint32_t members = votes->members_count;
    int64_t *weights = memory;
    struct opinion_ladder *ladders = (void *)(weights + OPINION_VECTORS * ((size_t)members + votes->classes_count));
    struct opinion_rung *rungs = (void *)(ladders + members);
    struct crowd_ballot room[MEMBERS_MAX];
    const struct opinion_lesson lesson = {known, (void *)(rungs + members + opinion_width(members) * count), count};
    CHECK(count <= CREDIMUS_SAMPLE_MAX);
    memset(memory, 0, (size_t)((char *)rungs - (char *)memory));
    *ret_pool = (struct opinion_pool){members, votes->classes_count, weights, ladders};
    opinion_gather(votes, crowd, &lesson, ladders);
    for (uint32_t m = 0; m < members; m++) {
        weights[m] = OPINION_START;
        ladders[m].rungs = rungs;
        rungs += ladders[m].count + 1;
        ladders[m].count = 0;
    }
    opinion_gather(votes, crowd, &lesson, ladders);
    for (uint32_t m = 0; m < members; m++) ladders[m] = opinion_rank(ladders[m].rungs, ladders[m].count);
    for (uint32_t i = 0; i < count; i++)
        opinion_hear(ret_pool, crowd_row(votes, crowd, known[i].row, room), opinion_says_on(ret_pool, &lesson, i));
    opinion_descend(ret_pool, &lesson);
}

/* No logarithm in this range is so near the middle of two 256ths that machines could round it differently. */
void opinion_balance(struct opinion_pool *pool, const struct opinion_known *known, uint32_t count) {
    for (uint32_t c = 0; c < pool->classes; c++) {
        uint32_t cases = 1;
        for (uint32_t i = 0; i < count; i++) cases += known[i].truth == (int)c;
        pool->weights[pool->members + c] -= lround(256 * log(cases)) * (OPINION_ONE / 256);
    }
}
