#include "lab/check.h"

#include <math.h>
#include <stdarg.h>
#include <string.h>

#include "base/check.h"
#include "base/rules.h"
#include "lab/common_sources.h"
#include "lab/first_asker.h"
#include "lab/lists.h"
#include "lab/precision.h"
#include "lab/sweep.h"
#include "lab/verdicts.h"

enum { ABOUT_BYTES = 160 };
enum bound { AT_MOST, AT_LEAST, BELOW };

/* Measurements shared by several bounds. */
struct bench {
    bool is_full;
    bool has_sweep;
    uint64_t verdicts;
    uint64_t decided;
    struct lab_check_verdicts {
        uint64_t wrong;
        uint64_t decided;
    } by_margin, by_support; /* at 32 % */
    uint64_t loaded;         /* these three up to 32 % */
    uint64_t loaded_won;
    double liars_share;
    uint64_t broken;
    uint32_t lowest_honest;
    struct list_figures lists;
    struct common_figures common;
    struct verdicts_summary wagers;
};

static void lab_check_describe(char ret_about[ABOUT_BYTES], const char *format, ...)
    __attribute__((format(printf, 2, 3)));
static void lab_check_describe(char ret_about[ABOUT_BYTES], const char *format, ...) {
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(ret_about, ABOUT_BYTES, format, arguments);
    va_end(arguments);
}

static uint64_t lab_check_quick_or_full(const struct bench *bench, uint64_t quick, uint64_t full) {
    return bench->is_full ? full : quick;
}

static void lab_check_add(struct bench *bench, const struct lab_figures *figures, uint32_t percent,
                          struct lab_check_verdicts *at_32) {
    bench->verdicts += figures->questions;
    bench->decided += figures->right + figures->wrong;
    bench->broken += figures->broken;
    if (figures->lowest_honest < bench->lowest_honest) bench->lowest_honest = figures->lowest_honest;
    if (percent > 32) return;
    bench->loaded += figures->loaded;
    bench->loaded_won += figures->loaded_won;
    bench->liars_share = fmax(bench->liars_share, figures->liars_share);
    if (percent < 32) return;
    at_32->wrong += figures->wrong;
    at_32->decided += figures->right + figures->wrong;
}

/* All attacks, at all fractions, in both modes: for margins, verdicts and weights. */
static void sweep_of(struct bench *bench, uint32_t members, uint64_t seeds) {
    struct sweep_plan plan = {
        .members = {.count = 1, .values = {members}},
        .hypotheses = {.count = 2, .values = {2, 4}},
        .percents = {.count = 6, .values = {0, 10, 25, 32, 40, 49}},
        .panel = true,
        .pool = true,
        .panels = lab_check_quick_or_full(bench, 48, 400),
        .seeds = seeds,
        .seed = 1,
    };
    for (const struct lab_attack *attack; (attack = attack_at(plan.attacks_count)) != NULL; plan.attacks_count++)
        plan.attacks[plan.attacks_count] = attack;
    struct sweep sweep = sweep_run(&plan, NULL, NULL);
    for (size_t i = 0; i < sweep.count; i++) {
        lab_check_add(bench, &sweep.cells[i].figures, sweep.cells[i].config.percent, &bench->by_margin);
        lab_check_add(bench, &sweep.cells[i].by_support, sweep.cells[i].config.percent, &bench->by_support);
    }
    sweep_free(&sweep);
}

static void sweep_all(struct bench *bench) {
    if (bench->has_sweep) return;
    bench->has_sweep = true;
    bench->lowest_honest = UINT32_MAX;
    sweep_of(bench, 16, lab_check_quick_or_full(bench, 1, 5));
    if (bench->is_full) sweep_of(bench, 100, 1);
}

static struct lab_config config_of(uint32_t members, const char *attack, uint64_t panels) {
    return (struct lab_config){.attack = attack == NULL ? NULL : attack_find(attack),
                               .members = members,
                               .hypotheses = 2,
                               .percent = 32,
                               .panels = panels};
}

static struct lab_figures lab_check_runs(const struct lab_config *config, uint64_t seeds) {
    struct lab_figures figures = lab_figures_none();
    for (uint64_t seed = 1; seed <= seeds; seed++) lab_run(config, seed, &figures);
    return figures;
}

/* What each bound measures. */

/* The next three use what this one has played. */
static double lab_check_exceeding(struct bench *bench, char ret_about[ABOUT_BYTES]) {
    struct verdicts verdicts;
    verdicts_plan(bench->is_full, true, 1, &verdicts);
    verdicts_play(&verdicts, NULL, NULL);
    bench->wagers = verdicts_sum_up(&verdicts);
    lab_check_describe(ret_about, "of %u, with %u wrong verdicts in %u questions", bench->wagers.wagers,
                       bench->wagers.wrong, bench->wagers.questions);
    return bench->wagers.exceeding;
}

static double lab_check_coin_wrong(struct bench *bench, char ret_about[ABOUT_BYTES]) {
    lab_check_describe(ret_about, "the worst of both rules and five groups");
    return bench->wagers.wrong_share;
}

static double lab_check_coin_right(struct bench *bench, char ret_about[ABOUT_BYTES]) {
    lab_check_describe(ret_about, "likewise");
    return bench->wagers.right_share;
}

static double lab_check_coin_rounds(struct bench *bench, char ret_about[ABOUT_BYTES]) {
    lab_check_describe(ret_about, "the worst of five groups");
    return bench->wagers.independent_flips;
}

static double broken_margins(struct bench *bench, char ret_about[ABOUT_BYTES]) {
    sweep_all(bench);
    lab_check_describe(ret_about, "of %llu verdicts, %llu decided", (unsigned long long)bench->verdicts,
                       (unsigned long long)bench->decided);
    return (double)bench->broken;
}

static double wrong_at_a_third(struct bench *bench, char ret_about[ABOUT_BYTES]) {
    sweep_all(bench);
    lab_check_describe(ret_about, "of %llu decided", (unsigned long long)bench->by_margin.decided);
    return (double)bench->by_margin.wrong;
}

static double lab_check_wrong_by_support(struct bench *bench, char ret_about[ABOUT_BYTES]) {
    sweep_all(bench);
    lab_check_describe(ret_about, "of %llu decided", (unsigned long long)bench->by_support.decided);
    return (double)bench->by_support.wrong;
}

/* The worst attack, of those that leave every observation its quorum. */
static double lab_check_decided_by_support(struct bench *bench, char ret_about[ABOUT_BYTES]) {
    const char *worst = "none";
    double least = 0;
    uint32_t counted = 0, all = 0;
    for (; attack_at(all) != NULL; all++) {
        struct lab_config config = config_of(16, attack_at(all)->name, 400);
        config.by_support = true;
        struct lab_figures figures = lab_check_runs(&config, lab_check_quick_or_full(bench, 1, 20));
        double share = (double)figures.decided_after_alarm / fmax(1, (double)figures.after_alarm);
        if (figures.voided == 0 && (counted++ == 0 || share < least)) {
            least = share;
            worst = attack_at(all)->name;
        }
        lab_figures_free(&figures);
    }
    lab_check_describe(ret_about, "5 of 16 lie; %s is the worst of the %u attacks in %u that leave a quorum", worst,
                       counted, all);
    return least;
}

static double lab_check_loaded_won(struct bench *bench, char ret_about[ABOUT_BYTES]) {
    sweep_all(bench);
    lab_check_describe(ret_about, "of %llu, up to 32 %% liars", (unsigned long long)bench->loaded);
    return (double)bench->loaded_won;
}

static double lab_check_liars_share(struct bench *bench, char ret_about[ABOUT_BYTES]) {
    sweep_all(bench);
    lab_check_describe(ret_about, "over all attacks, up to 32 %% liars");
    return bench->liars_share;
}

static double lowest_weight(struct bench *bench, char ret_about[ABOUT_BYTES]) {
    sweep_all(bench);
    lab_check_describe(ret_about, "over all attacks and fractions; 13107 of 65536 is a fifth");
    return bench->lowest_honest;
}

static double efficiency_of(const struct bench *bench, enum estimator estimator, char ret_about[ABOUT_BYTES]) {
    struct lab_config config = config_of(16, NULL, lab_check_quick_or_full(bench, 20000, 100000));
    struct lab_figures figures = lab_check_runs(&config, 1);
    double shares = figures.estimates[ESTIMATOR_MEAN].squares / figures.estimates[estimator].squares;
    lab_check_describe(ret_about, "%llu observations, 16 members, cap of one spread",
                       (unsigned long long)figures.panels);
    lab_figures_free(&figures);
    return shares;
}

static double lab_check_efficiency(struct bench *bench, char ret_about[ABOUT_BYTES]) {
    return efficiency_of(bench, ESTIMATOR_HUBER, ret_about);
}

static double efficiency_with_standing(struct bench *bench, char ret_about[ABOUT_BYTES]) {
    return efficiency_of(bench, ESTIMATOR_MACHINE, ret_about);
}

static double unlike_textbook(struct bench *bench, char ret_about[ABOUT_BYTES]) {
    uint64_t unlike = 0;
    uint64_t questions = 0;
    for (uint32_t k = 2; k <= 4; k += 2) {
        struct lab_config config = config_of(16, NULL, lab_check_quick_or_full(bench, 200, 5000));
        config.hypotheses = k;
        config.is_pool = true;
        config.cap = PARAMETER_LIMIT_QUANTA;
        struct lab_figures figures = lab_check_runs(&config, 1);
        unlike += figures.unlike_sum;
        questions += figures.questions;
        lab_figures_free(&figures);
    }
    lab_check_describe(ret_about, "of %llu pools, k = 2 and 4", (unsigned long long)questions);
    return (double)unlike;
}

/* Runs the same evidence with and without the attack. No lie, silence or flood may move the lead outside the honest
 * run's interval for that many members. */
static uint64_t leads_out_of_range(const struct lab_config *config, uint64_t seed) {
    struct lab_config honest = *config;
    honest.attack = attack_find("idle");
    struct lab_figures range = lab_figures_none();
    struct lab_figures lied = lab_figures_none();
    lab_run(&honest, seed, &range);
    lab_run(config, seed, &lied);
    bool is_out = lied.lead < range.lowest_lead || lied.lead > range.highest_lead;
    lab_figures_free(&range);
    lab_figures_free(&lied);
    return is_out;
}

static double pools_out_of_range(struct bench *bench, char ret_about[ABOUT_BYTES]) {
    uint64_t seeds = lab_check_quick_or_full(bench, 4, 100);
    uint64_t out = 0;
    uint64_t pools = 0;
    for (uint32_t a = 0; attack_at(a) != NULL; a++) {
        for (uint64_t seed = 1; seed <= seeds; seed++) {
            struct lab_config config = config_of(16, attack_at(a)->name, 1 + seed % 3);
            config.percent = 25;
            config.is_pool = true;
            config.is_endless = true;
            out += leads_out_of_range(&config, seed);
            pools++;
        }
    }
    lab_check_describe(ret_about, "of %llu pools, all attacks, 4 of 16 members lie", (unsigned long long)pools);
    return (double)out;
}

/* The same evidence with and without the drip; 5 of 16 members drip on each observation. */
static double lab_check_drip(struct bench *bench, char ret_about[ABOUT_BYTES]) {
    struct lab_config config = config_of(16, "drip-quantum", lab_check_quick_or_full(bench, 2000, 20000));
    config.is_endless = true;
    struct lab_figures with = lab_check_runs(&config, 1);
    config.attack = attack_find("idle");
    struct lab_figures without = lab_check_runs(&config, 1);
    uint64_t dripped = config.panels * with.liars;
    double moved = fabs((double)(without.lead - with.lead)) / (double)QUANTA_PER_NAT;
    lab_check_describe(ret_about, "after %llu reports with a quantum more", (unsigned long long)dripped);
    lab_figures_free(&with);
    lab_figures_free(&without);
    return moved * 1e5 / (double)dripped;
}

/* Tiny lies never have more effect than their sum. */
static double lab_check_imprecise(struct bench *bench, char ret_about[ABOUT_BYTES]) {
    lab_check_describe(ret_about, "of %u, amounts from 1e-13 nat up", precision_rows());
    return precision_run(NULL, bench->is_full, NULL, NULL);
}

static double finer_taken(struct bench *bench, char ret_about[ABOUT_BYTES]) {
    struct lab_config config = config_of(16, "drip-1e-13", lab_check_quick_or_full(bench, 50, 500));
    struct lab_figures figures = lab_check_runs(&config, 1);
    uint64_t tried = figures.panels * figures.liars;
    lab_check_describe(ret_about, "of %llu with 13 decimals", (unsigned long long)tried);
    double taken = (double)(tried - figures.door);
    lab_figures_free(&figures);
    return taken;
}

static double delay_of(const char *attack, uint32_t members, uint64_t panels, uint64_t seeds,
                       char ret_about[ABOUT_BYTES]) {
    struct lab_config config = config_of(members, attack, panels);
    struct lab_figures figures = lab_check_runs(&config, seeds);
    uint64_t delay = lab_median_delay(&figures);
    lab_check_describe(ret_about, "%u members, %llu of %llu liars alarmed within %llu", members,
                       (unsigned long long)figures.liars_alarmed, (unsigned long long)figures.liars,
                       (unsigned long long)panels);
    lab_figures_free(&figures);
    return delay == UINT64_MAX ? INFINITY : (double)delay;
}

static double delay_spread_16(struct bench *bench, char ret_about[ABOUT_BYTES]) {
    return delay_of("bias-1", 16, 600, lab_check_quick_or_full(bench, 3, 40), ret_about);
}
static double delay_half_16(struct bench *bench, char ret_about[ABOUT_BYTES]) {
    return delay_of("bias-1/2", 16, 600, lab_check_quick_or_full(bench, 3, 40), ret_about);
}
static double delay_spread_100(struct bench *bench, char ret_about[ABOUT_BYTES]) {
    return delay_of("bias-1", 100, lab_check_quick_or_full(bench, 150, 600), lab_check_quick_or_full(bench, 1, 10),
                    ret_about);
}
static double delay_half_100(struct bench *bench, char ret_about[ABOUT_BYTES]) {
    return delay_of("bias-1/2", 100, lab_check_quick_or_full(bench, 450, 600), lab_check_quick_or_full(bench, 1, 10),
                    ret_about);
}

/* Honest members with any alarm, per 1000 members and 10^4 observations. */
static double lab_check_suspected(const struct bench *bench, uint32_t members, enum evidence_kind kind,
                                  char ret_about[ABOUT_BYTES]) {
    uint64_t panels = lab_check_quick_or_full(bench, 1000, 10000);
    struct lab_config config = config_of(members, NULL, panels);
    config.evidence = kind;
    struct lab_figures figures = lab_check_runs(&config, bench->is_full ? 1 + 1600 / members : 2);
    double thousands = (double)figures.honest / 1000 * (double)panels / 10000;
    lab_check_describe(ret_about, "%s, %u members: %llu of %llu in %llu observations", evidence_name(kind), members,
                       (unsigned long long)figures.honest_alarmed, (unsigned long long)figures.honest,
                       (unsigned long long)panels);
    double share = (double)figures.honest_alarmed / thousands;
    lab_figures_free(&figures);
    return share;
}

static double suspected_16(struct bench *bench, char ret_about[ABOUT_BYTES]) {
    return lab_check_suspected(bench, 16, EVIDENCE_GAUSSIAN, ret_about);
}
static double suspected_100(struct bench *bench, char ret_about[ABOUT_BYTES]) {
    return lab_check_suspected(bench, 100, EVIDENCE_GAUSSIAN, ret_about);
}
static double suspected_labels(struct bench *bench, char ret_about[ABOUT_BYTES]) {
    return lab_check_suspected(bench, 16, EVIDENCE_LABELS, ret_about);
}

static const struct list_figures *lab_check_lists(struct bench *bench, char ret_about[ABOUT_BYTES]) {
    if (bench->lists.runs == 0) bench->lists = lists_run_all(RULES_NEWEST, false, bench->is_full);
    lab_check_describe(ret_about, "the worst of %llu runs; 7, 10, 16 and 25 members, of which a minority lies",
                       (unsigned long long)bench->lists.runs);
    return &bench->lists;
}

static double lab_check_list_added(struct bench *bench, char ret_about[ABOUT_BYTES]) {
    return (double)lab_check_lists(bench, ret_about)->faults[LIST_ADDED];
}
static double lab_check_list_erased(struct bench *bench, char ret_about[ABOUT_BYTES]) {
    return (double)lab_check_lists(bench, ret_about)->faults[LIST_ERASED];
}
static double lab_check_list_held(struct bench *bench, char ret_about[ABOUT_BYTES]) {
    return (double)lab_check_lists(bench, ret_about)->held;
}
static double lab_check_list_misread(struct bench *bench, char ret_about[ABOUT_BYTES]) {
    return (double)lab_check_lists(bench, ret_about)->faults[LIST_MISREAD];
}

/* A run that ends unsettled was not judged in full. */
static double lab_check_list_stalled(struct bench *bench, char ret_about[ABOUT_BYTES]) {
    const struct list_figures *figures = lab_check_lists(bench, ret_about);
    lab_check_describe(ret_about, "it was at most %llu blocks behind", (unsigned long long)figures->lag);
    return (double)(figures->faults[LIST_STALLED] + figures->unsettled);
}

static double lab_check_list_moved(struct bench *bench, char ret_about[ABOUT_BYTES]) {
    const struct list_figures figures = lists_run_all(RULES_TOPICS, true, bench->is_full);
    lab_check_describe(ret_about, "in %llu runs", (unsigned long long)figures.runs);
    return (double)list_figures_faults(&figures);
}

static double lab_check_list_besieged(struct bench *bench, char ret_about[ABOUT_BYTES]) {
    const struct list_figures *attacked = lab_check_lists(bench, ret_about);
    const struct list_figures figures = lists_besiege_all(RULES_NEWEST, false, bench->is_full);
    lab_check_describe(ret_about, "in those attacks and %llu sieges", (unsigned long long)figures.runs);
    return (double)(list_figures_faults(attacked) + list_figures_faults(&figures) + figures.delay);
}

static double lab_check_list_moved_besieged(struct bench *bench, char ret_about[ABOUT_BYTES]) {
    const struct list_figures attacked = lists_run_all(RULES_WITNESSES, true, bench->is_full);
    const struct list_figures figures = lists_besiege_all(RULES_WITNESSES, true, bench->is_full);
    lab_check_describe(ret_about, "in %llu runs", (unsigned long long)attacked.runs + figures.runs);
    return (double)(list_figures_faults(&attacked) + list_figures_faults(&figures));
}

static const struct common_figures *lab_check_common(struct bench *bench, char ret_about[ABOUT_BYTES]) {
    if (bench->common.whole == 0) bench->common = common_sources_run(COMMON_LIARS_BORNE, 1);
    lab_check_describe(ret_about, "%llu entries of %llu; 11 careless members and 5 liars",
                       (unsigned long long)bench->common.listed, (unsigned long long)bench->common.whole);
    return &bench->common;
}

static double lab_check_common_invented(struct bench *bench, char ret_about[ABOUT_BYTES]) {
    return (double)lab_check_common(bench, ret_about)->invented;
}
static double lab_check_common_kept(struct bench *bench, char ret_about[ABOUT_BYTES]) {
    const struct common_figures *figures = lab_check_common(bench, ret_about);
    return (double)figures->listed / (double)figures->whole;
}

static double lab_check_ploys(struct bench *bench, char ret_about[ABOUT_BYTES]) {
    const struct first_asker_plan plan = {true, MODE_MEDIAN, MEMBERS_MIN, bench->is_full, 1};
    uint32_t won = 0, wrong = 0, coins = 0;
    for (enum ploy ploy = 0; ploy < PLOYS; ploy++) {
        const struct first_asker_outcome outcome = first_asker_play(&plan, ploy);
        won += !first_asker_is_foiled(&outcome);
        wrong += outcome.wrong;
        coins += outcome.coins;
    }
    lab_check_describe(ret_about, "%u wrong verdicts on %u coins", wrong, coins);
    return won;
}

static const struct lab_check_row {
    const char *what;
    double (*measure)(struct bench *bench, char ret_about[ABOUT_BYTES]);
    enum bound bound;
    double limit;
} rows[] = {
    {"settings with more wrong verdicts than certified", lab_check_exceeding, AT_MOST, 0},
    {"coin: share of wrong verdicts", lab_check_coin_wrong, AT_MOST, VERDICTS_WRONG_SHARE_MAX},
    {"coin: share of right verdicts", lab_check_coin_right, AT_LEAST, VERDICTS_RIGHT_SHARE_MIN},
    {"coin: rounds if independent, median", lab_check_coin_rounds, AT_MOST, VERDICTS_INDEPENDENT_FLIPS_MAX},
    {"ploys of the first asker that beat --one-in 99", lab_check_ploys, AT_MOST, 0},
    {"wrong verdicts, margin or support above the liars", broken_margins, AT_MOST, 0},
    {"wrong verdicts decided at 32 % liars", wrong_at_a_third, AT_MOST, 0},
    {"the same by support", lab_check_wrong_by_support, AT_MOST, 0},
    {"panels decided by support after the first alarm", lab_check_decided_by_support, AT_LEAST, 0.90},
    {"questions that a liar's prior decided", lab_check_loaded_won, AT_MOST, 0},
    {"highest share of the weight that liars held", lab_check_liars_share, BELOW, 0.5},
    {"lowest weight of an honest member", lowest_weight, AT_LEAST, 13107},
    {"efficiency of the location, no liars", lab_check_efficiency, AT_LEAST, 0.90},
    {"the same with standing", efficiency_with_standing, AT_LEAST, 0.90},
    {"beliefs unlike the textbook sum, large cap", unlike_textbook, AT_MOST, 0},
    {"leads of pools outside of the range for the liars", pools_out_of_range, AT_MOST, 0},
    {"nats moved by 10^5 one-quantum drips", lab_check_drip, BELOW, 1e-4},
    {"amounts of tiny lies that move more than they say", lab_check_imprecise, AT_MOST, 0},
    {"reports of 1e-13 nat that were taken", finer_taken, AT_MOST, 0},
    {"first alarm, bias of one spread, median", delay_spread_16, AT_MOST, 100},
    {"", delay_spread_100, AT_MOST, 100},
    {"first alarm, bias of half a spread, median", delay_half_16, AT_MOST, 400},
    {"", delay_half_100, AT_MOST, 400},
    {"false alarms a 1000 members and 10^4 observations", suspected_16, BELOW, 1},
    {"", suspected_100, BELOW, 1},
    {"", suspected_labels, BELOW, 1},
    {"common sources: entries that no two lists have", lab_check_common_invented, AT_MOST, 0},
    {"common sources: share of the entries that is left", lab_check_common_kept, AT_LEAST, 0.75},
    {"subjects blocked without an honest witness", lab_check_list_added, AT_MOST, 0},
    {"subjects with enough of them that a list lacks", lab_check_list_erased, AT_MOST, 0},
    {"entries that one liar holds back", lab_check_list_held, AT_MOST, 256},
    {"look-ups that differ from the list", lab_check_list_misread, AT_MOST, 0},
    {"blocks that a list is unsettled beyond two sweeps", lab_check_list_stalled, AT_MOST, 0},
    {"any of these while a group moves on from rules 5", lab_check_list_moved, AT_MOST, 0},
    {"freed, swollen, overruled, refused or delayed", lab_check_list_besieged, AT_MOST, 0},
    {"faults of a list that moves on from rules 6", lab_check_list_moved_besieged, AT_MOST, 0},
};

static bool lab_check_bound_holds(const struct lab_check_row *row, double value) {
    if (row->bound == BELOW) return value < row->limit;
    return row->bound == AT_MOST ? value <= row->limit : value >= row->limit;
}

uint32_t check_run(FILE *out, bool is_full, void (*at)(void *context, const char *what), void *context) {
    static const char *const signs[] = {[AT_MOST] = "<=", [AT_LEAST] = ">=", [BELOW] = "< "};
    struct bench bench = {.is_full = is_full};
    uint32_t broken = 0;
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        char about[ABOUT_BYTES] = "";
        if (at != NULL) at(context, rows[i].what);
        double value = rows[i].measure(&bench, about);
        if (at != NULL) at(context, NULL);
        bool good = lab_check_bound_holds(&rows[i], value);
        broken += !good;
        (void)fprintf(out, "%-50s %12.6g  %s %-8g %s  %s\n", rows[i].what, value, signs[rows[i].bound], rows[i].limit,
                      good ? "ok    " : "BROKEN", about);
        (void)fflush(out);
    }
    return broken;
}

uint32_t check_count(void) { return sizeof rows / sizeof *rows; }
