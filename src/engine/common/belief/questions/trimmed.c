#include "belief/questions/trimmed.h"

#include "base/check.h"
#include "base/heap.h"
#include "base/num.h"
#include "base/upper_bound.h"
#include "quorum/quorum.h"

_Static_assert(2 * TOTAL_LIMIT_QUANTA <= TRIMMED_LEAD_MAX, "a difference of two totals fits");

/* Prices. */

int64_t trimmed_price(uint32_t heads, bool is_independent) {
    uint32_t liars = quorum_minority(heads), honest = heads - liars;
    struct upper_bound choices = {BOUND_ONE, 0};
    if (!is_independent) return upper_bound_logarithm(upper_bound_times(choices, honest, heads / 2 + 1 - liars));
    for (uint32_t i = 1; i <= liars; i++) choices = upper_bound_times(choices, honest - liars + i, i);
    return upper_bound_logarithm(choices);
}

int64_t trimmed_price_of_rivals(uint32_t hypotheses) { return upper_bound_logarithm_of(hypotheses - 1); }

uint32_t trimmed_one_in(int64_t decide_at) {
    uint32_t reached = 1, missed = 1000000001;
    while (missed - reached > 1) {
        uint32_t middle = reached + (missed - reached) / 2;
        if (upper_bound_reaches_odds(decide_at, middle))
            reached = middle;
        else
            missed = middle;
    }
    return reached;
}

/* One hypothesis against another. */

struct trimmed_ranks trimmed_kept(uint32_t heads, bool is_independent) {
    uint32_t first = is_independent ? quorum_minority(heads) : heads - (heads / 2 + 1);
    return (struct trimmed_ranks){first, is_independent ? heads - first : first + 1};
}

int64_t trimmed_total(const struct trimmed_table *table, uint32_t row, uint32_t a, uint32_t b) {
    const struct trimmed_row *its = &table->rows[row];
    int64_t total = (its->totals[a] - its->totals[b]) / (int64_t)table->scale;
    return total > 0 ? (int64_t)((uint128)total * its->weight / TRIMMED_WEIGHT_ONE) : total;
}

/* The n totals in ascending order: those below 0, then the zeros, then those above. */
struct duel {
    struct trimmed_ranks kept;
    uint32_t against; /* totals below 0 */
    uint32_t zeros;
    int64_t handicap;             /* what the prior takes away */
    int128 sums[MEMBERS_MAX + 1]; /* of the lowest i totals that are not 0 */
};

static bool trimmed_less(const void *a, const void *b) { return *(const int64_t *)a < *(const int64_t *)b; }

static void duel_begin(const struct trimmed_table *table, uint32_t a, uint32_t b, struct duel *ret_duel) {
    int64_t totals[MEMBERS_MAX];
    uint32_t count = 0;
    ret_duel->against = 0;
    for (uint32_t row = 0; row < table->count; row++) {
        totals[count] = trimmed_total(table, row, a, b);
        ret_duel->against += totals[count] < 0;
        count += totals[count] != 0;
    }
    heap_sort(totals, count, sizeof *totals, trimmed_less);
    ret_duel->kept = trimmed_kept(table->heads, table->is_independent);
    ret_duel->zeros = table->heads - count;
    ret_duel->handicap = table->prior[a] < table->prior[b] ? table->prior[b] - table->prior[a] : 0;
    ret_duel->sums[0] = 0;
    for (uint32_t i = 0; i < count; i++) ret_duel->sums[i + 1] = ret_duel->sums[i] + totals[i];
}

/* The sum of the lowest `count` totals, once the `silenced` largest have become zeros. */
static int128 duel_lowest(const struct duel *duel, uint32_t count, uint32_t silenced) {
    uint32_t zeros = duel->zeros + silenced;
    if (count <= duel->against) return duel->sums[count];
    return duel->sums[count <= duel->against + zeros ? duel->against : count - zeros];
}

/* The kept totals less the handicap. Liars move the ranks by `shift`: down if they turn from the top to the bottom. */
static int128 duel_score(const struct duel *duel, int32_t shift, uint32_t silenced) {
    uint32_t first = (uint32_t)((int32_t)duel->kept.first + shift), end = (uint32_t)((int32_t)duel->kept.end + shift);
    return duel_lowest(duel, end, silenced) - duel_lowest(duel, first, silenced) - duel->handicap;
}

/* All hypotheses. */

static void trimmed_check(const struct trimmed_table *table) {
    CHECK(table->heads >= 1 && table->heads <= MEMBERS_MAX && table->count <= table->heads && table->scale >= 1);
    CHECK(table->hypotheses >= HYPOTHESES_MIN && table->hypotheses <= HYPOTHESES_MAX && table->decide_at >= 1);
}

/* The scores of a against b and of b against a never add up to more than 0. So a hypothesis that beats all others wins its
 * challenge, and loses none after it. */
uint32_t trimmed_leader(const struct trimmed_table *table) {
    struct duel duel;
    uint32_t leader = 0;
    trimmed_check(table);
    for (uint32_t challenger = 1; challenger < table->hypotheses; challenger++) {
        duel_begin(table, challenger, leader, &duel);
        if (duel_score(&duel, 0, 0) > 0) leader = challenger;
    }
    return leader;
}

static int64_t trimmed_clamp(int128 amount) {
    if (amount > TRIMMED_LEAD_MAX) return TRIMMED_LEAD_MAX;
    return amount < -TRIMMED_LEAD_MAX ? -TRIMMED_LEAD_MAX : (int64_t)amount;
}

static int64_t trimmed_min(int64_t a, int64_t b) { return a < b ? a : b; }

static void trimmed_narrow(const struct duel *duel, uint32_t heads, int64_t price, struct trimmed_range *range) {
    int32_t turned = (int32_t)range->turned;
    bool has_low = range->turned <= duel->kept.first, has_high = duel->kept.end + range->turned <= heads;
    range->low = has_low ? trimmed_min(range->low, trimmed_clamp(duel_score(duel, -turned, 0) - price)) : INT64_MIN;
    if (has_high) range->high = trimmed_min(range->high, trimmed_clamp(duel_score(duel, turned, 0) - price));
}

/* The score falls with each further member, and `wanted` is above 0, so both counts end in time. */
static void trimmed_count_needed(const struct duel *duel, int64_t wanted, struct trimmed_result *result) {
    uint32_t turned = 0, silenced = 0;
    while (turned <= duel->kept.first && duel_score(duel, -(int32_t)turned, 0) >= wanted) turned++;
    while (duel_score(duel, 0, silenced) >= wanted) silenced++;
    if (turned < result->margin) result->margin = turned;
    if (silenced < result->support) result->support = silenced;
}

void trimmed_judge(const struct trimmed_table *table, uint32_t hypothesis, struct trimmed_result *result) {
    trimmed_check(table);
    const int64_t rivals = trimmed_price_of_rivals(table->hypotheses);
    const int64_t price = trimmed_price(table->heads, table->is_independent) + rivals;
    struct duel duel;
    result->lead = INT64_MAX;
    result->margin = result->support = table->heads;
    for (int i = 0; i < TRIMMED_RANGES; i++) result->ranges[i].low = result->ranges[i].high = INT64_MAX;
    for (uint32_t rival = 0; rival < table->hypotheses; rival++) {
        if (rival == hypothesis) continue;
        duel_begin(table, hypothesis, rival, &duel);
        int64_t lead = trimmed_clamp(duel_score(&duel, 0, 0) - price);
        if (lead < result->lead) result->rival = rival;
        result->lead = trimmed_min(result->lead, lead);
        trimmed_count_needed(&duel, table->decide_at + price, result);
        for (int i = 0; i < TRIMMED_RANGES; i++) trimmed_narrow(&duel, table->heads, price, &result->ranges[i]);
    }
    result->log_odds = result->lead + rivals > 0 ? result->lead + rivals : 0;
}

/* Compared exactly, at the scale of the sums. The distances from the best are rounded towards 0. */
void trimmed_textbook(const struct trimmed_table *table, int64_t *ret_log_odds) {
    trimmed_check(table);
    const int64_t unit = (int64_t)table->scale * (table->is_independent || table->count == 0 ? 1 : table->count);
    int128 sums[HYPOTHESES_MAX];
    uint32_t best = 0;
    for (uint32_t j = 0; j < table->hypotheses; j++) {
        sums[j] = (int128)table->prior[j] * unit;
        for (uint32_t row = 0; row < table->count; row++) sums[j] += table->rows[row].totals[j];
        if (sums[j] > sums[best]) best = j;
    }
    for (uint32_t j = 0; j < table->hypotheses; j++) ret_log_odds[j] = trimmed_clamp((sums[j] - sums[best]) / unit);
}

void trimmed_textbook_sum(const int64_t *textbook, const int64_t *prior, uint32_t hypotheses, uint32_t averaged,
                          int64_t *ret_log_odds) {
    CHECK(hypotheses >= 1 && hypotheses <= HYPOTHESES_MAX);
    int128 sums[HYPOTHESES_MAX];
    uint32_t best = 0;
    for (uint32_t j = 0; j < hypotheses; j++) {
        sums[j] = prior[j] + ((int128)textbook[j] - prior[j]) * averaged;
        if (sums[j] > sums[best]) best = j;
    }
    for (uint32_t j = 0; j < hypotheses; j++) ret_log_odds[j] = trimmed_clamp(sums[j] - sums[best]);
}
