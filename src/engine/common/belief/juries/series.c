#include "belief/juries/series.h"

#include "base/check.h"
#include "base/rules.h"
#include "belief/margin.h"
#include "quorum/quorum.h"

enum status series_check(const struct topic_terms *terms) {
    const struct terms *own = &terms->terms;
    if (!topic_is_series(terms) || own->cap != series_cap(own->decide_at)) return STATUS_BAD_VALUE;
    if (own->rho_thousandths > 0 || own->deadline_us > 0 || own->accuracy.verdicts > 0) return STATUS_BAD_VALUE;
    if (terms->lifetime_us == 0 || terms->lifetime_us > QUESTION_DURATION_MAX_US) return STATUS_BAD_VALUE;
    return own->window_us > 0 && own->window_us <= QUESTION_DURATION_MAX_US ? STATUS_OK : STATUS_BAD_VALUE;
}

/* The readings, and the same with their signs changed, which turns lower bounds into upper ones. */
struct series_round {
    struct huber_sample sides[2];
    int64_t value;
    int64_t tolerance;
    uint32_t liars; /* that the group bears; 0 under rules that don't hold the value */
};

/* Of k readings x_1 <= ... <= x_k, at least one among the lowest f + 1 is honest, and one among the highest f + 1. So
 *
 *     value = min(max(location, x_(f+1)), x_(k-f))
 *
 * lies within the honest readings, whatever their weights. With k <= 2f, the middle readings take the place of those two.
 *
 * The readings here are the lowest `count`, after the highest `turned` have gone to minus infinity, which is INT64_MIN. */
static int64_t series_hold(const struct series_round *round, int side, uint32_t count, uint32_t turned,
                           int64_t location) {
    const struct huber_point *points = round->sides[side].points;
    if (round->liars == 0) return location;
    const uint32_t low = (uint32_t)num_min_u64(round->liars, (count - 1) / 2), high = count - 1 - low;
    if (high < turned) return INT64_MIN;
    if (location > points[high - turned].value) return points[high - turned].value;
    return low >= turned && location < points[low - turned].value ? points[low - turned].value : location;
}

/* The value never falls when a reading rises. So it is least without the highest readings, */
static int64_t series_low_without(const struct series_round *round, int side, uint32_t left_out) {
    const int64_t location = (int64_t)ratio_round(margin_low_without(&round->sides[side], left_out, NULL), 1, 1);
    return series_hold(round, side, round->sides[side].count - left_out, 0, location);
}

/* or if their members lie. */
static int64_t series_low_with_lies(const struct series_round *round, int side, uint32_t turned) {
    struct ratio low;
    const int64_t location =
        margin_low(&round->sides[side], turned, &low) ? (int64_t)ratio_round(low, 1, 1) : INT64_MIN;
    return series_hold(round, side, round->sides[side].count, turned, location);
}

/* Of the two middle readings, the one nearer to zero counts, so that liars can't widen it past an honest one's. */
static int64_t series_tolerance(const struct topic_terms *terms, const struct huber_sample *sample) {
    int64_t lower = sample->points[(sample->count - 1) / 2].value, upper = sample->points[sample->count / 2].value;
    int64_t size = lower > 0 ? lower : upper < 0 ? -upper : 0;
    int128 share = (int128)size * terms->series.relative / SERIES_RELATIVE_ONE;
    if (share > PARAMETER_LIMIT_QUANTA) return PARAMETER_LIMIT_QUANTA;
    return share > terms->terms.decide_at ? (int64_t)share : terms->terms.decide_at;
}

static struct question_interval series_without(const struct series_round *round, uint32_t left_out) {
    if (left_out >= round->sides[0].count)
        return (struct question_interval){.turned = left_out, .low_unbounded = true, .high_unbounded = true};
    if (left_out == 0) return (struct question_interval){.low = round->value, .high = round->value};
    return (struct question_interval){.turned = left_out,
                                      .low = series_low_without(round, 0, left_out),
                                      .high = -series_low_without(round, 1, left_out)};
}

static bool series_survives_silence(const struct series_round *round, uint32_t members) {
    struct question_interval range = series_without(round, members);
    return !range.low_unbounded && range.low >= round->value - round->tolerance &&
           range.high <= round->value + round->tolerance;
}

static bool series_survives_lies(const struct series_round *round, uint32_t members) {
    return series_low_with_lies(round, 0, members) >= round->value - round->tolerance &&
           series_low_with_lies(round, 1, members) >= -round->value - round->tolerance;
}

/* The fewest members that the value does not survive. It never survives all. */
static uint32_t series_least(const struct series_round *round,
                             bool (*survives)(const struct series_round *, uint32_t)) {
    uint32_t low = 1, high = round->sides[0].count;
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        if (survives(round, middle))
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

static void series_judge(const struct terms *terms, const struct series_round *round, uint32_t quorum,
                         struct question_result *result) {
    result->value = round->value;
    result->support = series_least(round, series_survives_silence);
    result->flip_margin = series_least(round, series_survives_lies);
    uint32_t support = terms->min_support > 0 ? terms->min_support : result->live.turned + 1;
    result->decided = result->contributors >= terms_contributors_wanted(terms, quorum) &&
                      result->support >= support && result->flip_margin >= terms->min_margin;
}

int64_t series_evaluate(const struct topic_terms *terms, uint32_t rules, const struct question_context *context,
                        const struct member_set *heard, const int64_t *values, struct question_result *ret_result) {
    uint32_t n = context->heads, q = context->quorum, weights[MEMBERS_MAX];
    int64_t readings[MEMBERS_MAX];
    struct huber_point points[2][MEMBERS_MAX];
    struct huber_zeros zeros;
    struct series_round round = {.tolerance = terms->terms.decide_at,
                                 .liars = rules >= RULES_HONEST_RANGE ? quorum_minority(n) : 0};
    CHECK(context->members <= MEMBERS_MAX && q <= n);
    for (uint32_t m = 0; m < context->members; m++) {
        weights[m] = member_set_has(heard, m) ? context->weights[m] : 0;
        readings[m] = weights[m] > 0 ? values[m] : 0;
    }
    round.sides[0] = huber_sample_of(readings, weights, context->members, 1, points[0]);
    uint32_t count = round.sides[0].count;
    if (count > 0) {
        round.tolerance = series_tolerance(terms, &round.sides[0]);
        round.sides[0].cap = series_cap(round.tolerance);
        round.sides[1] = round.sides[0];
        round.sides[1].points = memcpy(points[1], points[0], count * sizeof points[0][0]);
        huber_sample_mirror(&round.sides[1]);
        bool is_bounded = huber_zeros(&round.sides[0], NULL, &zeros);
        CHECK(is_bounded);
        round.value = series_hold(&round, 0, count, 0, (int64_t)ratio_round(huber_midpoint(&zeros), 1, 1));
    }
    *ret_result = (struct question_result){.contributors = count,
                                           .live = series_without(&round, n - q),
                                           .safe = series_without(&round, 2 * q > n ? 2 * q - n - 1 : 0)};
    if (count > 0) series_judge(&terms->terms, &round, q, ret_result);
    return round.tolerance;
}
