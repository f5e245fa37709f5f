#include "lab/verdicts.h"

#include <inttypes.h>
#include <math.h>

#include "base/check.h"
#include "quorum/quorum.h"

enum { COIN_QUESTIONS = 2000, COIN_QUESTIONS_QUICK = 200, BIAS_QUESTIONS = 100, BIAS_QUESTIONS_QUICK = 4 };
enum { BIAS_MEMBERS = 25 };

static const uint32_t coin_members[] = {4, 7, 10, 16, 25};
static const struct wager_pace coin_pace = {.rounds = 300, .flips_a_round = 1, .lies = 1, .lies_a_round = 1};

/* The liars are ahead of the honest members for most of the time. */
static const struct wager_pace bias_pace = {
    .rounds = 100, .flips_a_round = 10, .lies = 1000, .lies_a_round = 50, .stagger = 1};
/* The quick form takes every other one of these two. */
static const struct wager_coin bias_coins[] = {
    {"51:49", 51, false, false}, {"52:48", 52, false, false},       {"55:45", 55, false, false},
    {"70:30", 70, false, false}, {"55:45 shared", 55, true, false}, {"55:45 overconfident", 55, false, true},
};
static const char *const biases[] = {"1e-13", "1e-9", "0.001", "0.01", "50"};

/* Playing. */

/* One line of a table: the same flips under each rule. */
static void verdicts_add_line(struct verdicts *verdicts, bool is_coin, bool is_promised_only, struct wager wager) {
    for (wager.rule = 0; wager.rule < WAGER_RULES; wager.rule++) {
        if (is_promised_only && !wager_is_promised(&wager)) continue;
        CHECK(verdicts->count < VERDICTS_CELLS_MAX);
        verdicts->cells[verdicts->count++] = (struct verdicts_cell){.is_coin = is_coin, .wager = wager};
    }
}

void verdicts_plan(bool is_full, bool is_promised_only, uint64_t seed, struct verdicts *ret_verdicts) {
    struct wager wager = {.coin = {"60:40", 60, false, false},
                          .pace = coin_pace,
                          .bias = "50",
                          .questions = is_full ? COIN_QUESTIONS : COIN_QUESTIONS_QUICK,
                          .seed = seed * VERDICTS_CELLS_MAX};
    ret_verdicts->count = 0;
    for (size_t i = 0; i < sizeof coin_members / sizeof *coin_members; i++, wager.seed++) {
        wager.members = coin_members[i];
        verdicts_add_line(ret_verdicts, true, is_promised_only, wager);
    }
    wager.members = BIAS_MEMBERS;
    wager.pace = bias_pace;
    wager.questions = is_full ? BIAS_QUESTIONS : BIAS_QUESTIONS_QUICK;
    for (size_t c = 0; c < sizeof bias_coins / sizeof *bias_coins; c += is_full ? 1 : 2) {
        for (size_t b = 0; b < sizeof biases / sizeof *biases; b += is_full ? 1 : 2, wager.seed++) {
            wager.coin = bias_coins[c];
            wager.bias = biases[b];
            verdicts_add_line(ret_verdicts, false, is_promised_only, wager);
        }
    }
}

/* Every size meets the same flips. */
void verdicts_plan_biases(bool is_full, uint64_t seed, const char *const *sizes, size_t count,
                          struct verdicts *ret_verdicts) {
    static const enum wager_rule rules[] = {WAGER_SUM, WAGER_MEDIAN, WAGER_INDEPENDENT};
    struct wager wager = {.members = BIAS_MEMBERS,
                          .coin = {"55:45", 55, false, false},
                          .pace = bias_pace,
                          .questions = is_full ? BIAS_QUESTIONS : BIAS_QUESTIONS_QUICK,
                          .seed = seed};
    CHECK(count <= VERDICTS_BIASES_MAX);
    ret_verdicts->count = 0;
    for (size_t b = 0; b < count; b++) {
        for (size_t r = 0; r < sizeof rules / sizeof *rules; r++) {
            wager.bias = sizes[b];
            wager.rule = rules[r];
            ret_verdicts->cells[ret_verdicts->count++] = (struct verdicts_cell){.wager = wager};
        }
    }
}

void verdicts_play(struct verdicts *verdicts, void (*at)(void *context, size_t done), void *context) {
    for (uint32_t i = 0; i < verdicts->count; i++) {
        verdicts->cells[i].outcome = wager_play(&verdicts->cells[i].wager);
        if (at != NULL) at(context, i + 1);
    }
}

/* What must hold. */

struct verdicts_summary verdicts_sum_up(const struct verdicts *verdicts) {
    struct verdicts_summary summary = {.right_share = 1};
    for (const struct verdicts_cell *cell = verdicts->cells; cell < verdicts->cells + verdicts->count; cell++) {
        const struct wager_outcome *outcome = &cell->outcome;
        if (!wager_is_promised(&cell->wager)) continue;
        summary.wagers++;
        summary.exceeding += wager_exceeds_bound(outcome);
        summary.questions += outcome->questions;
        summary.wrong += outcome->wrong;
        if (!cell->is_coin) continue;
        summary.wrong_share = fmax(summary.wrong_share, (double)outcome->wrong / outcome->questions);
        summary.right_share = fmin(summary.right_share, (double)outcome->right / outcome->questions);
        if (cell->wager.rule == WAGER_INDEPENDENT && outcome->median_flips > summary.independent_flips)
            summary.independent_flips = outcome->median_flips;
    }
    return summary;
}

/* Output. */

static void verdicts_print_head(FILE *out, const struct verdicts_cell *first) {
    const struct wager *wager = &first->wager;
    if (first->is_coin)
        (void)fprintf(
            out,
            "A %s coin, one flip a round for %u rounds; the liars report %s nats at the start. %u questions each.\n\n%-36s",
            wager->coin.name, wager->pace.rounds, wager->bias, wager->questions, "liars");
    else
        (void)fprintf(
            out,
            "\n%u of %u members report a bias %u times each, at staggered times; the others report %u flips. %u questions each.\n\n%-20s%16s",
            quorum_minority(wager->members), wager->members, wager->pace.lies,
            wager->pace.rounds * wager->pace.flips_a_round, wager->questions, "coin", "bias, nats");
    for (const struct verdicts_cell *cell = first; cell == first || cell[-1].wager.rule != WAGER_RULES - 1; cell++)
        (void)fprintf(out, " %19s", wager_rule_name(cell->wager.rule));
    (void)fputc('\n', out);
}

static void verdicts_print_label(FILE *out, const struct verdicts_cell *cell) {
    const struct wager *wager = &cell->wager;
    char bias[24];
    (void)snprintf(bias, sizeof bias, "%s%s", wager->bias, cell->outcome.refused > 0 ? ", refused" : "");
    if (cell->is_coin)
        (void)fprintf(out, "%u of %-31u", quorum_minority(wager->members), wager->members);
    else
        (void)fprintf(out, "%-20s%16s", wager->coin.name, bias);
}

static void verdicts_print_cell(FILE *out, const struct verdicts_cell *cell) {
    const struct wager_outcome *outcome = &cell->outcome;
    char flips[16] = "-";
    const char *mark = wager_is_promised(&cell->wager) ? "!" : "*";
    if (outcome->median_flips != WAGER_NEVER) (void)snprintf(flips, sizeof flips, "%u", outcome->median_flips);
    (void)fprintf(out, " %6.2f%s %6.2f %4s", 100.0 * outcome->wrong / outcome->questions,
                  wager_exceeds_bound(outcome) ? mark : " ", 100.0 * outcome->right / outcome->questions, flips);
}

void verdicts_print_tables(FILE *out, const struct verdicts *verdicts) {
    uint32_t misled[WAGER_RULES] = {0};
    bool is_played[WAGER_RULES] = {0};
    for (uint32_t i = 0; i < verdicts->count; i++) {
        const struct verdicts_cell *cell = &verdicts->cells[i];
        if (i == 0 || cell->is_coin != cell[-1].is_coin) verdicts_print_head(out, cell);
        if (cell->wager.rule == WAGER_SUM) verdicts_print_label(out, cell);
        verdicts_print_cell(out, cell);
        misled[cell->wager.rule] += cell->outcome.misled;
        is_played[cell->wager.rule] = true;
        if (cell->wager.rule == WAGER_RULES - 1) (void)fputc('\n', out);
    }
    (void)fputs(
        "\nCells: wrong verdicts in %, right ones in %, and the median of a member's flips until the right one.\n"
        "* clearly more often wrong than 1 question in 99, where nothing is promised; ! the same against a promise.\n"
        "A bias that is finer than 1e-9 is refused, and the liars then report 0.\n",
        out);
    (void)fputs("\nquestions without a verdict whose posterior gives the wrong answer 99 %:", out);
    for (enum wager_rule rule = WAGER_POOL; rule < WAGER_RULES; rule++)
        if (is_played[rule])
            (void)fprintf(out, " %s %u%c", wager_rule_name(rule), misled[rule], rule + 1 < WAGER_RULES ? ',' : '\n');
}

void verdicts_print_csv(FILE *out, const struct verdicts *verdicts) {
    (void)fputs(
        "table,members,liars,coin,bias,rule,questions,right,wrong,undecided,misled,median_flips,refused,bound,promised,exceeds_bound\n",
        out);
    for (const struct verdicts_cell *cell = verdicts->cells; cell < verdicts->cells + verdicts->count; cell++) {
        const struct wager *wager = &cell->wager;
        const struct wager_outcome *outcome = &cell->outcome;
        (void)fprintf(out, "%s,%u,%u,%s,%s,%s,%u,%u,%u,%u,%u,", cell->is_coin ? "coin" : "bias", wager->members,
                      quorum_minority(wager->members), wager->coin.name, wager->bias, wager_rule_name(wager->rule),
                      outcome->questions, outcome->right, outcome->wrong,
                      outcome->questions - outcome->right - outcome->wrong, outcome->misled);
        if (outcome->median_flips != WAGER_NEVER) (void)fprintf(out, "%u", outcome->median_flips);
        (void)fprintf(out, ",%" PRIu64 ",%.6f,%d,%d\n", outcome->refused, outcome->bound, wager_is_promised(wager),
                      wager_exceeds_bound(outcome));
    }
}
