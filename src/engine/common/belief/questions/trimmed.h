/* Many small lies add up in any rule that limits single reports. So this rule adds up each member's evidence first, leaves out
 * the extremes, and pays for having chosen (docs/trust/belief.md, "Trimmed totals"). A thousand small lies are then one large
 * one, which is left out.
 *
 * For hypothesis a against b, sort the members' total log-likelihood ratios. Then
 *
 *     lead of a = least over b of (sum of the kept totals - price + min(0, prior_a - prior_b)) - ln(k - 1)
 *
 * With f = floor((n - 1) / 3) and m = floor(n / 2) + 1:
 *
 *     evidence        kept                            price
 *     may overlap     the one that m members reach    ln((n - f) / (m - f))
 *     independent     all but f at either end         ln C(n - f, f)
 *
 * If at most f members lie, a false hypothesis ever leads by h with a chance of at most e^-h. Everything is in quanta, and every
 * rounding goes against the lead. Members and libcredimus run this same code. */
#ifndef BELIEF_TRIMMED_H
#define BELIEF_TRIMMED_H

#include <stdbool.h>
#include <stdint.h>

#include "base/limits.h"

enum { TRIMMED_WEIGHT_ONE = 65536 };
/* Leads and textbook odds stop here, so that their users can subtract and negate them. */
#define TRIMMED_LEAD_MAX (INT64_C(1) << 61)

struct trimmed_row {
    const int64_t *totals; /* k summed log-likelihoods, times the table's scale; at most TOTAL_LIMIT_QUANTA in size */
    uint32_t weight;       /* 0 .. TRIMMED_WEIGHT_ONE; even at 0, what it says against a hypothesis counts in full */
};

struct trimmed_table {
    bool is_independent;
    uint32_t heads;       /* n, 1 .. MEMBERS_MAX */
    uint32_t hypotheses;  /* k, HYPOTHESES_MIN .. HYPOTHESES_MAX */
    uint32_t scale;       /* 1 or more; it divides the difference of any two totals in a row */
    const int64_t *prior; /* k values, at most PARAMETER_LIMIT_QUANTA in size */
    int64_t decide_at;    /* 1 .. PARAMETER_LIMIT_QUANTA */
    uint32_t count;       /* of rows, up to n; the other members are silent */
    struct trimmed_row rows[MEMBERS_MAX];
};

/* The ranks of the kept totals in ascending order, from `first` to before `end`. */
struct trimmed_ranks {
    uint32_t first;
    uint32_t end;
};
struct trimmed_ranks trimmed_kept(uint32_t heads, bool is_independent);

/* The price of choosing, and ln(k - 1), each rounded up. */
int64_t trimmed_price(uint32_t heads, bool is_independent);
int64_t trimmed_price_of_rivals(uint32_t hypotheses);

/* The promise as "1 time in N": e^decide_at, rounded down, and at most a billion. decide_at gets one quantum more, since it is
 * a rounded logarithm itself. */
uint32_t trimmed_one_in(int64_t decide_at);

/* What the row says for a against b. Its weight shrinks only a word for a, so no weight makes a verdict. */
int64_t trimmed_total(const struct trimmed_table *table, uint32_t row, uint32_t a, uint32_t b);

/* The hypothesis with a lead above 0, of which there is at most one. If there is none, one that beats some others, or else
 * the first. O(k n log n). */
uint32_t trimmed_leader(const struct trimmed_table *table);

/* Where the lead stays, whatever `turned` members say. An end without a bound is INT64_MIN or INT64_MAX. */
struct trimmed_range {
    uint32_t turned;
    int64_t low;
    int64_t high;
};
enum { TRIMMED_RANGES = 2 };

struct trimmed_result {
    uint32_t rival; /* the one against which the lead is least; the first of equals */
    int64_t lead;
    /* The log-odds to publish against each rival, at least 0. Their softmax gives the hypothesis 1 / (1 + e^-lead), or 1 / k if
     * that is more. */
    int64_t log_odds;
    /* The fewest members who could bring the lead below decide_at by lying, and by being left out; 0 if it is below. */
    uint32_t margin;
    uint32_t support;
    struct trimmed_range ranges[TRIMMED_RANGES];
};

/* How the hypothesis stands. The caller sets `turned` in the result's ranges. O(k n log n). */
void trimmed_judge(const struct trimmed_table *table, uint32_t hypothesis, struct trimmed_result *result);

/* What records keep of textbook Bayes, which one liar can set at will: the prior and the sum of the rows, or their mean unless they are
 * independent. Weights don't enter. Gives k log-odds against the likeliest hypothesis. */
void trimmed_textbook(const struct trimmed_table *table, int64_t *ret_log_odds);
/* Bayes' rule itself, the prior and the sum of the rows, from such log-odds with the mean of `averaged` rows. Records have only those.
 * It is right to within that many quanta, and takes any values. */
void trimmed_textbook_sum(const int64_t *textbook, const int64_t *prior, uint32_t hypotheses, uint32_t averaged,
                          int64_t *ret_log_odds);

#endif
