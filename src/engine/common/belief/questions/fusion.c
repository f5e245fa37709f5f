/* Fuses the reports on one observation into a robust location, bounds how far coalitions of each size could move it,
 * and sums over the observations that count (src/engine/common/belief/README.md, "Mode panel").
 *
 * Invariant: panel_subtract exactly undoes panel_add, in any order. If observations can stop counting, bounds are
 * therefore exact sums and unbounded coalitions are counted separately. Otherwise an unbounded sum stays
 * unbounded. */
#include "belief/huber.h"
#include "belief/margin.h"
#include "belief/questions/panel.h"

#include "base/check.h"

/* A sum that overflows int64 is conservatively treated as unbounded. */
static void add_low(int64_t *sum, bool bounded, int128 part) {
    int128 total = *sum + part;
    bool fits = bounded && *sum != BOUND_BELOW_ALL && total > BOUND_BELOW_ALL && total < BOUND_ABOVE_ALL;
    *sum = fits ? (int64_t)total : BOUND_BELOW_ALL;
}

static void add_high(int64_t *sum, bool bounded, int128 part) {
    int128 total = *sum + part;
    bool fits = bounded && *sum != BOUND_ABOVE_ALL && total > BOUND_BELOW_ALL && total < BOUND_ABOVE_ALL;
    *sum = fits ? (int64_t)total : BOUND_ABOVE_ALL;
}

/* The bounds on one hypothesis from one observation. */
struct fusion_ends {
    uint32_t bounded; /* number of bounded levels */
    int64_t low[MEMBERS_MAX];
    int64_t high[MEMBERS_MAX];
};

static void find_ends(struct huber_sample *sample, uint32_t levels, struct fusion_ends *ret_ends) {
    struct ratio lows[MEMBERS_MAX];
    ret_ends->bounded = margin_lows(sample, levels, lows);
    for (uint32_t i = 0; i < ret_ends->bounded; i++) ret_ends->low[i] = (int64_t)ratio_round(lows[i], 1, 1);
    huber_sample_mirror(sample);
    /* Which coalitions are bounded depends on the weights alone. */
    uint32_t bounded = margin_lows(sample, levels, lows);
    CHECK(bounded == ret_ends->bounded);
    for (uint32_t i = 0; i < ret_ends->bounded; i++) ret_ends->high[i] = -(int64_t)ratio_round(lows[i], 1, 1);
    huber_sample_mirror(sample);
}

static void add_for_good(struct question *question, const struct fusion_ends *ends, uint32_t j) {
    struct panel *panel = &question->panel;
    uint32_t k = question->parameters.hypotheses;
    for (uint32_t level = 0; level < panel->levels; level++) {
        bool bounded = level < ends->bounded;
        int64_t low = bounded ? ends->low[level] : 0;
        int64_t high = bounded ? ends->high[level] : 0;
        int64_t *row_low = panel->low + (size_t)level * k;
        int64_t *row_high = panel->high + (size_t)level * k;
        add_low(&row_low[j], bounded, low);
        add_high(&row_high[j], bounded, high);
        if (k == 2) add_low(&row_low[1], bounded, -high);
        if (k == 2) add_high(&row_high[1], bounded, -low);
    }
}

/* `sign` is 1 or -1. */
static void add_for_now(struct question *question, const struct fusion_ends *ends, uint32_t j, int sign) {
    struct panel *panel = &question->panel;
    uint32_t k = question->parameters.hypotheses;
    for (uint32_t level = 0; level < ends->bounded; level++) {
        int64_t *row_low = panel->low + (size_t)level * k;
        int64_t *row_high = panel->high + (size_t)level * k;
        row_low[j] += sign * ends->low[level];
        row_high[j] += sign * ends->high[level];
        if (k == 2) row_low[1] -= sign * ends->high[level];
        if (k == 2) row_high[1] -= sign * ends->low[level];
    }
    for (uint32_t level = ends->bounded; j == 0 && level < panel->levels; level++)
        panel->unbounded[level] += (uint32_t)sign;
}

/* The lowest location without up to m reports, into ret_lows[m - 1]. Without all of them the observation adds 0. */
static void fusion_lows_without(const struct huber_sample *sample, uint32_t most, int64_t *ret_lows) {
    int64_t least = sample->points[0].value;
    struct ratio low = {sample->points[sample->count - 1].value, 1};
    for (uint32_t m = 1; m <= most; m++) {
        if (m >= sample->count)
            low = (struct ratio){least < 0 ? least : 0, 1};
        else if (ratio_compare(low, (struct ratio){least, 1}) > 0)
            low = margin_low_without(sample, m, &low);
        ret_lows[m - 1] = (int64_t)ratio_round(low, 1, 1);
    }
}

/* No term is larger than a report, so these sums fit wherever the belief does. */
static void fusion_add_without(struct question *question, struct huber_sample *sample, uint32_t j, int sign) {
    uint32_t members = question->panel.members;
    int64_t lows[MEMBERS_MAX];
    for (int end = 0; end < 2; end++) {
        fusion_lows_without(sample, members, lows);
        for (uint32_t m = 1; m <= members; m++) {
            int64_t term = sign * (end == 0 ? lows[m - 1] : -lows[m - 1]);
            panel_without_at(question, m, j)[end] += term;
            if (question->parameters.hypotheses == 2) panel_without_at(question, m, 1)[1 - end] -= term;
        }
        huber_sample_mirror(sample);
    }
}

/* For k = 2 the second hypothesis is the mirror image of the first. */
static void fusion_fuse_hypotheses(struct question *question, const struct voices *voices, int sign,
                                   int64_t *ret_location) {
    uint32_t k = question->parameters.hypotheses;
    struct huber_point points[MEMBERS_MAX];
    struct fusion_ends ends;
    int64_t x[MEMBERS_MAX];
    for (uint32_t j = 0; j < (k == 2 ? 1 : k); j++) {
        for (uint32_t i = 0; i < voices->count; i++) x[i] = voices->report[i]->y[j];
        struct huber_sample sample =
            huber_sample_of(x, voices->weight, voices->count, question_scaled_cap(question), points);
        struct huber_zeros zeros;
        bool has_zeros = huber_zeros(&sample, NULL, &zeros);
        CHECK(has_zeros);
        ret_location[j] = (int64_t)ratio_round(huber_midpoint(&zeros), 1, 1);
        if (question->parameters.tracks_support) fusion_add_without(question, &sample, j, sign);
        find_ends(&sample, question->panel.levels, &ends);
        if (panel_lets_go(question))
            add_for_now(question, &ends, j, sign);
        else
            add_for_good(question, &ends, j);
    }
    if (k == 2) ret_location[1] = -ret_location[0];
    for (uint32_t j = 0; j < k; j++) question->panel.sum[j] += sign * ret_location[j];
}

void panel_add(struct question *question, const struct voices *voices, int64_t *ret_location) {
    fusion_fuse_hypotheses(question, voices, 1, ret_location);
}

void panel_subtract(struct question *question, const struct voices *voices) {
    int64_t location[HYPOTHESES_MAX];
    CHECK(panel_lets_go(question));
    fusion_fuse_hypotheses(question, voices, -1, location);
}

void panel_posterior(const struct question *question, struct question_result *result) {
    uint32_t k = question->parameters.hypotheses;
    for (uint32_t j = 0; j < k; j++)
        result->posterior[j] = (int128)k * question->parameters.prior[j] + question->panel.sum[j];
    result->contributors = member_set_count(&question->panel.contributors);
}

const int64_t *panel_told_by(const struct question *question, uint32_t member) {
    const struct panel *panel = &question->panel;
    if (member >= panel->members || !member_set_has(&panel->tellers, member)) return NULL;
    return panel->told + (size_t)member * question->parameters.hypotheses;
}

struct span panel_span(const struct question *question, uint32_t turned, uint32_t hypothesis) {
    const struct panel *panel = &question->panel;
    int64_t sum = panel->sum[hypothesis];
    if (turned == 0 || question->counts.sealed == 0) return (struct span){false, false, sum, sum};
    if (turned > panel->levels) return (struct span){true, true, 0, 0};
    if (panel->unbounded != NULL && panel->unbounded[turned - 1] > 0) return (struct span){true, true, 0, 0};
    size_t at = (size_t)(turned - 1) * question->parameters.hypotheses + hypothesis;
    struct span span = {.low_unbounded = panel->low[at] == BOUND_BELOW_ALL,
                        .high_unbounded = panel->high[at] == BOUND_ABOVE_ALL};
    if (!span.low_unbounded) span.low = panel->low[at];
    if (!span.high_unbounded) span.high = panel->high[at];
    return span;
}

/* A report that is left out moves a location no further than the worst lie in its place. */
struct span panel_span_without(const struct question *question, uint32_t left_out, uint32_t hypothesis) {
    if (left_out == 0 || !question->parameters.tracks_support) return panel_span(question, left_out, hypothesis);
    CHECK(left_out <= question->panel.members);
    const int64_t *ends = panel_without_at(question, left_out, hypothesis);
    return (struct span){.low = ends[0], .high = ends[1]};
}
