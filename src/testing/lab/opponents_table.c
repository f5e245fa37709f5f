/* The rows of `credimus lab --dissent`, and the bounds that each must keep. */
#include "base/rules.h"
#include "lab/opponents.h"
#include "quorum/quorum.h"
#include "standing/dissent.h"

enum { OPPONENTS_WARM_UP = 300, OPPONENTS_SCORED = 1000, OPPONENTS_QUICK_SHARE = 4, OPPONENTS_LONG = 100000 };
/* While a mended sensor has no weight, liars can block verdicts, and the open questions hold the window up. */
enum { OPPONENTS_RECOVERY = 2 * DISSENT_SLOTS };

static const struct opponents_row {
    const char *name;
    enum opponents_conduct conduct;
    enum opponents_twist twist;
    uint32_t named_within; /* questions; 0: there is no such bound */
    double correlation;
    bool is_independent;
    bool is_long; /* only in a full run, and only under the newest rules */
} opponents_rows[] = {
    {.name = "no liar"},
    {.name = "loud liars", OPPONENTS_LOUD, OPPONENTS_PLAIN, DISSENT_ALARM},
    {.name = "  no owner, anybody asks", OPPONENTS_LOUD, OPPONENTS_ANYBODY},
    {.name = "  later, half of all lie", OPPONENTS_LOUD, OPPONENTS_HALF, DISSENT_ALARM},
    {.name = "  they repeat an unlucky case", OPPONENTS_LOUD, OPPONENTS_REPEATS, DISSENT_ALARM},
    {.name = "  they reveal false canaries", OPPONENTS_LOUD, OPPONENTS_CANARIES, DISSENT_ALARM},
    {.name = "  they ask junk", OPPONENTS_LOUD, OPPONENTS_JUNK, DISSENT_ALARM},
    {.name = "  they ask first", OPPONENTS_LOUD, OPPONENTS_ASK_FIRST, DISSENT_ALARM},
    {.name = "  batches of 1,000", OPPONENTS_LOUD, OPPONENTS_BATCHES, OPPONENTS_SCORED},
    {.name = "  beside a mended sensor", OPPONENTS_LOUD, OPPONENTS_MENDED, OPPONENTS_RECOVERY + DISSENT_ALARM},
    {.name = "  100,000 questions", OPPONENTS_LOUD, OPPONENTS_PLAIN, DISSENT_ALARM, .is_long = true},
    {.name = "waiting liars", OPPONENTS_WAITING},
    {.name = "liars hold verdicts back", OPPONENTS_HOLDING},
    {.name = "independent, r 0.5, loud liars", OPPONENTS_LOUD, .correlation = 0.5, .is_independent = true},
    {.name = "r 0.9, no liar", .correlation = 0.9},
    {.name = "r 0.9, loud liars", OPPONENTS_LOUD, .correlation = 0.9},
    {.name = "r 0.9, waiting liars", OPPONENTS_WAITING, .correlation = 0.9},
};

static struct opponents_plan opponents_plan_of(const struct opponents_row *row, uint32_t members, bool is_full,
                                               uint64_t seed) {
    const uint32_t share = is_full ? 1 : OPPONENTS_QUICK_SHARE;
    struct opponents_plan plan = {.conduct = row->conduct,
                                  .twist = row->twist,
                                  .mode = row->is_independent ? MODE_INDEPENDENT : MODE_MEDIAN,
                                  .correlation = row->correlation,
                                  .members = members,
                                  .rules = RULES_DISSENT - 1,
                                  .warm_up = OPPONENTS_WARM_UP / share,
                                  .questions = (OPPONENTS_WARM_UP + OPPONENTS_SCORED) / share,
                                  .seed = seed};
    if (row->is_long || row->twist == OPPONENTS_BATCHES) plan.warm_up = 0;
    if (row->is_long) plan.questions = OPPONENTS_LONG;
    return plan;
}

/* NULL if it keeps them. With overconfident members, or with half of all lying, nothing is promised. */
static const char *opponents_broken_bound(const struct opponents_row *row, const struct opponents_outcome *outcome) {
    if (row->named_within > 0 && (outcome->named_after == 0 || outcome->named_after > row->named_within))
        return "the liars hide";
    if (row->twist == OPPONENTS_HALF) return NULL;
    if (outcome->framed > 0) return "a member is framed";
    if (row->correlation > 0) return NULL;
    if (outcome->honest_named > 0) return "an honest member is named";
    if (row->twist == OPPONENTS_MENDED &&
        (outcome->recovered_after == 0 || outcome->recovered_after > OPPONENTS_RECOVERY))
        return "the sensor does not recover";
    return 99 * outcome->wrong > outcome->questions ? "too many verdicts are wrong" : NULL;
}

static void opponents_print_shares(FILE *out, const struct opponents_outcome *outcome) {
    if (outcome->questions == 0)
        (void)fprintf(out, " %6s %6s  ", "-", "-");
    else
        (void)fprintf(out, " %6.1f %6.1f  ", 100.0 * outcome->wrong / outcome->questions,
                      100.0 * outcome->right / outcome->questions);
}

static bool opponents_print_row(FILE *out, const struct opponents_row *row, struct opponents_plan plan) {
    const struct opponents_outcome before = row->is_long ? (struct opponents_outcome){0} : opponents_play(&plan);
    plan.rules = RULES_NEWEST;
    const struct opponents_outcome now = opponents_play(&plan);
    const char *broken = opponents_broken_bound(row, &now);
    (void)fprintf(out, "%-31s", row->name);
    opponents_print_shares(out, &before);
    opponents_print_shares(out, &now);
    if (now.named_after > 0)
        (void)fprintf(out, "%11u", now.named_after);
    else
        (void)fprintf(out, "%11s", row->conduct == OPPONENTS_NONE ? "-" : "never");
    (void)fprintf(out, " %7u", now.honest_named);
    if (now.recovered_after > 0) (void)fprintf(out, "  it recovers after %u", now.recovered_after);
    if (broken != NULL) (void)fprintf(out, "  BROKEN: %s", broken);
    (void)fputc('\n', out);
    (void)fflush(out);
    return broken != NULL;
}

uint32_t opponents_print_table(FILE *out, uint32_t members, bool is_full, uint64_t seed) {
    uint32_t broken = 0;
    (void)fprintf(out,
                  "%u members, of which %u may lie. Verdicts are in %% of the questions.\n"
                  "Honest members have true likelihoods, unless their readings have a correlation r.\n\n",
                  members, quorum_minority(members));
    (void)fprintf(out, "%-31s  rules %-8d  rules %-8d%11s %7s\n", "", RULES_DISSENT - 1, RULES_NEWEST, "liars named",
                  "honest");
    (void)fprintf(out, "%-31s %6s %6s   %6s %6s  %11s %7s\n", "", "wrong", "right", "wrong", "right", "after",
                  "named");
    for (size_t i = 0; i < sizeof opponents_rows / sizeof *opponents_rows; i++)
        if (is_full || !opponents_rows[i].is_long)
            broken += opponents_print_row(out, &opponents_rows[i],
                                          opponents_plan_of(&opponents_rows[i], members, is_full, seed));
    return broken;
}
