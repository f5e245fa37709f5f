#include "lab/check.h"

#include <math.h>
#include <stdarg.h>
#include <string.h>

#include "base/check.h"
#include "base/rules.h"
#include "lab/common_sources.h"
#include "lab/first_asker.h"
#include "lab/lists.h"
#include "lab/pools.h"
#include "lab/verdicts.h"

enum { ABOUT_BYTES = 160 };
enum bound { AT_MOST, AT_LEAST, BELOW };

/* Measurements shared by several bounds. */
struct bench {
    bool is_full;
    struct lab_check_pools {
        uint32_t runs;
        uint32_t overrated;
        uint32_t lowest_honest;
        uint32_t decided; /* the rest is of the runs in which fewer than a third lie */
        uint32_t wrong;
        uint32_t loaded;
        uint32_t loaded_won;
        double liars_share;
    } pools;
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

static void lab_check_add_pools(struct lab_check_pools *pools, const struct pools_play *play) {
    const struct pools_outcome outcome = pools_run(play);
    pools->overrated += outcome.overrated;
    if (pools->runs++ == 0 || outcome.lowest_honest < pools->lowest_honest)
        pools->lowest_honest = outcome.lowest_honest;
    if (3 * play->liars >= play->members) return;
    pools->decided += outcome.right + outcome.wrong;
    pools->wrong += outcome.wrong;
    pools->loaded += outcome.loaded;
    pools->loaded_won += outcome.loaded_won;
    pools->liars_share = fmax(pools->liars_share, outcome.liars_share);
}

/* All attacks by up to 7 of 16 members, with two and four hypotheses, by margin and by support. */
static const struct lab_check_pools *lab_check_pools(struct bench *bench) {
    struct pools_play play = {.members = 16, .questions = bench->is_full ? 400 : 16, .rounds = POOLS_ROUNDS};
    if (bench->pools.runs > 0) return &bench->pools;
    for (play.attack = 0; play.attack < POOLS_ATTACKS; play.attack++)
        for (play.liars = 1; play.liars <= 7; play.liars += 2)
            for (uint32_t kind = 0; kind < 4; kind++, play.seed++) {
                play.hypotheses = kind < 2 ? 2 : 4;
                play.by_support = kind % 2 == 1;
                lab_check_add_pools(&bench->pools, &play);
            }
    return &bench->pools;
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

static double lab_check_overrated(struct bench *bench, char ret_about[ABOUT_BYTES]) {
    lab_check_describe(ret_about, "in %u runs, up to 7 of 16 lie", lab_check_pools(bench)->runs);
    return bench->pools.overrated;
}

static double lab_check_pools_wrong(struct bench *bench, char ret_about[ABOUT_BYTES]) {
    lab_check_describe(ret_about, "of %u decided", lab_check_pools(bench)->decided);
    return bench->pools.wrong;
}

static double lab_check_loaded_won(struct bench *bench, char ret_about[ABOUT_BYTES]) {
    lab_check_describe(ret_about, "of %u, up to 5 of 16 lie", lab_check_pools(bench)->loaded);
    return bench->pools.loaded_won;
}

static double lab_check_liars_share(struct bench *bench, char ret_about[ABOUT_BYTES]) {
    lab_check_describe(ret_about, "over all attacks, up to 5 of 16 lie");
    return lab_check_pools(bench)->liars_share;
}

static double lowest_weight(struct bench *bench, char ret_about[ABOUT_BYTES]) {
    lab_check_describe(ret_about, "over all attacks, up to 7 of 16 lie; %d of 65536 is a fifth", POOLS_WEIGHT_MIN);
    return lab_check_pools(bench)->lowest_honest;
}

/* One question that is never decided, before any weight has changed. */
static struct pools_play lab_check_endless(enum pools_attack attack, uint32_t rounds, uint64_t seed) {
    return (struct pools_play){.attack = attack,
                               .members = 16,
                               .liars = 4,
                               .hypotheses = 2,
                               .questions = 1,
                               .rounds = rounds,
                               .is_endless = true,
                               .seed = seed};
}

static double unlike_textbook(struct bench *bench, char ret_about[ABOUT_BYTES]) {
    const uint32_t pools = bench->is_full ? 2000 : 100;
    uint32_t unlike = 0;
    for (uint32_t seed = 0; seed < pools; seed++) {
        struct pools_play play = lab_check_endless(POOLS_IDLE, 1 + seed % 3, seed);
        play.hypotheses = 2 + seed % 2 * 2;
        play.is_uncapped = true;
        unlike += pools_run(&play).unlike_sum;
    }
    lab_check_describe(ret_about, "of %u pools, k = 2 and 4", pools);
    return unlike;
}

/* The same evidence with and without the attack. No lie, silence or flood may move the lead outside the honest run's interval for
 * that many members. */
static double pools_out_of_range(struct bench *bench, char ret_about[ABOUT_BYTES]) {
    const uint32_t pools = POOLS_ATTACKS * (bench->is_full ? 100 : 4);
    uint32_t out = 0;
    for (uint32_t seed = 0; seed < pools; seed++) {
        struct pools_play play = lab_check_endless(POOLS_IDLE, 1 + seed / POOLS_ATTACKS % 3, seed);
        const struct pools_outcome honest = pools_run(&play);
        play.attack = (enum pools_attack)(seed % POOLS_ATTACKS);
        const int64_t lead = pools_run(&play).lead;
        out += lead < honest.lowest_lead || lead > honest.highest_lead;
    }
    lab_check_describe(ret_about, "of %u pools, all attacks, 4 of 16 members lie", pools);
    return out;
}

/* Rounding must not multiply tiny lies, even where no cap stops them. */
static double lab_check_drip(struct bench *bench, char ret_about[ABOUT_BYTES]) {
    struct pools_play play = lab_check_endless(POOLS_IDLE, bench->is_full ? 500 : 50, 1);
    play.is_uncapped = true;
    const int64_t honest = pools_run(&play).lead;
    play.attack = POOLS_DRIP;
    lab_check_describe(ret_about, "after %u reports with a quantum more", play.rounds * play.liars);
    return fabs((double)(honest - pools_run(&play).lead)) / (play.rounds * play.liars);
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
    {"wrong verdicts, margin or support above the liars", lab_check_overrated, AT_MOST, 0},
    {"wrong verdicts of pools, liars below a third", lab_check_pools_wrong, AT_MOST, 0},
    {"questions that a liar's prior decided", lab_check_loaded_won, AT_MOST, 0},
    {"highest share of the weight that liars held", lab_check_liars_share, BELOW, 0.5},
    {"lowest weight of an honest member", lowest_weight, AT_LEAST, POOLS_WEIGHT_MIN},
    {"beliefs unlike the textbook sum, large cap", unlike_textbook, AT_MOST, 0},
    {"leads of pools outside of the range for the liars", pools_out_of_range, AT_MOST, 0},
    {"quanta that a lie of one quantum moves a lead", lab_check_drip, AT_MOST, 1},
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
