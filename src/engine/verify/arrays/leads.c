/* belief/questions/trimmed.h works out margins, ranges and prices for every table, which takes far longer than the lead itself. Many tables
 * of one shape share their prices and a sorting network, and need only the leader and its lead. Those are the same to the
 * quantum; tests/unit/engine/arrays compares them. */
#include "credimus/arrays.h"

#include "base/num.h"
#include "belief/question.h"
#include "belief/questions/trimmed.h"
#include "conformal/rounding.h"
#include "library/arguments.h"

/* What Batcher's network takes for the largest group. */
enum { LEADS_EXCHANGES_MAX = 3839 };
_Static_assert(MEMBERS_MAX == 256, "the network has that size, and a byte holds a member's number");

struct leads {
    struct credimus_table terms;
    struct trimmed_ranks kept;
    int64_t price;
    uint32_t exchanges_count;
    uint8_t exchanges[LEADS_EXCHANGES_MAX][2];
    int64_t totals[HYPOTHESES_MAX * MEMBERS_MAX]; /* of the present table, a column after another */
};

/* Batcher's merge exchange, which sorts without a branch on the totals. */
static void leads_plan_sorting(struct leads *leads, uint32_t count) {
    leads->exchanges_count = 0;
    for (uint32_t p = MEMBERS_MAX / 2; p > 0; p /= 2)
        for (uint32_t q = MEMBERS_MAX / 2, r = 0, distance = p; q >= p; distance = q - p, q /= 2, r = p)
            for (uint32_t i = 0; i + distance < count; i++) {
                if ((i & p) != r) continue;
                leads->exchanges[leads->exchanges_count][0] = (uint8_t)i;
                leads->exchanges[leads->exchanges_count++][1] = (uint8_t)(i + distance);
            }
}

/* False for NaN, and beyond the limit. A double can't count all quanta of a large total, so its whole nats are set aside. */
static bool leads_take_total(double nats, int64_t *ret_quanta) {
    if (fabs(nats) < 1e6) {
        *ret_quanta = (int64_t)rounding_product(nats, QUANTA_PER_NAT);
        return true;
    }
    if (!(fabs(nats) < 1e9)) return false;
    const int64_t whole = (int64_t)nats;
    *ret_quanta = whole * QUANTA_PER_NAT + (int64_t)rounding_product(nats - (double)whole, QUANTA_PER_NAT);
    return *ret_quanta >= -TOTAL_LIMIT_QUANTA && *ret_quanta <= TOTAL_LIMIT_QUANTA;
}

/* A silent member ranks as a row of zeros. */
static void leads_take_table(struct leads *leads, const double *nats, uint8_t *ret_unreadable) {
    const size_t members = leads->terms.members, hypotheses = leads->terms.hypotheses;
    for (size_t m = 0; m < members; m++) {
        bool is_read = true;
        for (size_t j = 0; j < hypotheses; j++) is_read &= leads_take_total(*nats++, &leads->totals[j * members + m]);
        ret_unreadable[m] = !is_read;
        if (is_read && (leads->terms.weights == NULL || leads->terms.weights[m] > 0)) continue;
        for (size_t j = 0; j < hypotheses; j++) leads->totals[j * members + m] = 0;
    }
}

/* Writes each member's total for a against b, and returns what the prior takes away. */
static int64_t leads_duel(const struct leads *leads, size_t a, size_t b, int64_t totals[restrict MEMBERS_MAX]) {
    const size_t members = leads->terms.members;
    const int64_t *prior = leads->terms.prior;
    for (size_t m = 0; m < members; m++) totals[m] = leads->totals[a * members + m] - leads->totals[b * members + m];
    for (size_t m = 0; leads->terms.weights != NULL && m < members; m++)
        if (totals[m] > 0) totals[m] = (int64_t)((uint128)totals[m] * leads->terms.weights[m] / TRIMMED_WEIGHT_ONE);
    return prior != NULL && prior[a] < prior[b] ? prior[b] - prior[a] : 0;
}

static int128 leads_sum_kept(const struct leads *leads, int64_t totals[restrict MEMBERS_MAX]) {
    for (size_t i = 0, count = leads->exchanges_count; i < count; i++) {
        int64_t *low = &totals[leads->exchanges[i][0]], *high = &totals[leads->exchanges[i][1]];
        const int64_t x = *low, y = *high;
        *low = x < y ? x : y;
        *high = x < y ? y : x;
    }
    int128 sum = 0;
    for (size_t rank = leads->kept.first; rank < leads->kept.end; rank++) sum += totals[rank];
    return sum;
}

/* Where only one total is kept, a count tells without sorting. */
static bool leads_beats(const struct leads *leads, size_t a, size_t b, int64_t totals[MEMBERS_MAX]) {
    const int64_t handicap = leads_duel(leads, a, b, totals);
    if (leads->terms.is_independent) return leads_sum_kept(leads, totals) > handicap;
    size_t short_of_it = 0;
    for (size_t m = 0; m < leads->terms.members; m++) short_of_it += totals[m] <= handicap;
    return short_of_it <= leads->kept.first;
}

static int64_t leads_judge(const struct leads *leads, int64_t scratch[MEMBERS_MAX], int8_t *ret_leader) {
    uint32_t leader = 0;
    for (uint32_t challenger = 1; challenger < leads->terms.hypotheses; challenger++)
        if (leads_beats(leads, challenger, leader, scratch)) leader = challenger;
    int128 least = TRIMMED_LEAD_MAX;
    for (uint32_t other = 0; other + 1 < leads->terms.hypotheses; other++) {
        const int64_t handicap = leads_duel(leads, leader, other + (other >= leader), scratch);
        const int128 lead = leads_sum_kept(leads, scratch) - handicap - leads->price;
        least = lead < least ? lead : least;
    }
    *ret_leader = (int8_t)leader;
    return least < -TRIMMED_LEAD_MAX ? -TRIMMED_LEAD_MAX : (int64_t)least;
}

int credimus_decide_many(const struct credimus_table *terms, const double *nats, size_t tables,
                         const struct credimus_decisions *decisions, const char **fault) {
    const enum status status = decide_check_terms(terms, fault);
    if (status != STATUS_OK) return (int)status;
    const int64_t decide_at = terms->decide_at != 0 ? terms->decide_at : QUESTION_DECIDE_AT_DEFAULT;
    int64_t scratch[MEMBERS_MAX] = {0};
    struct leads leads = {
        .terms = *terms,
        .kept = trimmed_kept(terms->members, terms->is_independent),
        .price = trimmed_price(terms->members, terms->is_independent) + trimmed_price_of_rivals(terms->hypotheses),
    };
    leads_plan_sorting(&leads, terms->members);
    for (size_t i = 0; i < tables; i++) {
        leads_take_table(&leads, &nats[i * terms->members * terms->hypotheses],
                         &decisions->unreadable[i * terms->members]);
        decisions->leads[i] = leads_judge(&leads, scratch, &decisions->leaders[i]);
        decisions->answers[i] =
            (int8_t)(decisions->leads[i] >= decide_at ? decisions->leaders[i] : CREDIMUS_NO_ANSWER);
    }
    return 0;
}
