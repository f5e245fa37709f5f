/* credimus lab: runs liars against the state machine, on generated evidence or real answers. */
#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "base/decimal.h"
#include "cmd/command.h"
#include "cmd/options.h"
#include "cmd/terminal/output.h"
#include "cmd/terminal/progress.h"
#include "cmd/try/labels.h"
#include "lab/check.h"
#include "lab/first_asker.h"
#include "lab/group.h"
#include "lab/lists.h"
#include "lab/opponents.h"
#include "lab/precision.h"
#include "lab/sensors.h"
#include "lab/stations.h"
#include "lab/sweep.h"
#include "lab/verdicts.h"
#include "text/stream.h"

enum {
    OPTION_ATTACK,
    OPTION_FRACTION,
    OPTION_MEMBERS,
    OPTION_HYPOTHESES,
    OPTION_MODE,
    OPTION_EVIDENCE,
    OPTION_PANELS,
    OPTION_SEEDS,
    OPTION_SEED,
    OPTION_QUICK,
    OPTION_CSV,
    OPTION_HTML,
    OPTION_CHECK,
    OPTION_STATIONS,
    OPTION_RECORD,
    OPTION_LABELS,
    OPTION_TRUTH,
    OPTION_ADVERSARIES,
    OPTION_CANARIES,
    OPTION_PRECISION,
    OPTION_LISTS,
    OPTION_VERDICTS,
    OPTION_BIAS,
    OPTION_DISSENT,
};
#define LAB_BIAS_QUANTA_MAX (50 * QUANTA_PER_NAT)
enum { PANELS_DEFAULT = 300, PANELS_QUICK = 60, PANELS_MAX = 10000000, SEEDS_DEFAULT = 3, SEEDS_MAX = 100000 };

static const struct option_spec options[] = {
    {"attack", "NAME,...", "the attacks to run (default all); \"list\" shows them", 0},
    {"fraction", "N,...", "percent of members that lie (default 0,10,25,32,40,49)", 0},
    {"members", "N,...", "4 to 256 (default 16)", 0},
    {"hypotheses", "K,...", "2 to 64 (default 2)", 0},
    {"mode", "MODE", "panel, pool or both (default both); median or independent: let a liar ask first instead", 0},
    {"evidence", "KIND", "gaussian or labels (default gaussian)", 0},
    {"panels", "N", "observations per run (default 300)", 0},
    {"seeds", "N", "runs of each kind (default 3; with --labels 10)", 0},
    {"seed", "S", "the first seed (default 1)", 0},
    {"quick", NULL, "one seed, three fractions, 60 observations; also shortens --check", 0},
    {"csv", "FILE", "write all figures as CSV", 0},
    {"html", "FILE", "write a page with plots", 0},
    {"check", NULL, "check the documented bounds instead, and fail if one is broken", 0},
    {"stations", NULL, "break and frame stations of a series instead, for a year; two days with --quick", 0},
    {"record", NULL, "attack the track record of a topic of questions instead, for a year; 40 days with --quick", 0},
    {"labels", "FILE", "use real answers instead: CSV with task,worker,label", 0},
    {"truth", "FILE", "the true labels: CSV with task,label", 0},
    {"adversaries", "N", "percent of workers to replace with colluding liars (default 0)", 0},
    {"canaries", "N", "percent of the tasks that are canaries (default 0)", 0},
    {"precision", NULL, "measure the combined effect of many tiny lies instead; takes seconds with --quick", 0},
    {"lists", NULL, "attack a list instead, under older rules and the newest; takes seconds with --quick", 0},
    {"verdicts", NULL, "count wrong verdicts under each rule instead, while a third lie; takes seconds with --quick",
     0},
    {"bias", "NATS,...", "with --verdicts: only let each liar tell a thousand lies of this size, like 0.001,0.1", 0},
    {"dissent", NULL, "let liars oppose verdicts and frame honest members instead; takes seconds with --quick", 0},
    {0},
};

/* Lists. */

static int refuse_fraction(const struct invocation *invocation, const char *name) {
    return command_misuse(
        invocation,
        "--%s is at most %d: if half or more lie, their answer fits the log as well as the truth does, and no method can tell them apart",
        name, LAB_PERCENT_MAX);
}

static int list_of(const struct invocation *invocation, uint32_t option, const char *otherwise, uint32_t low,
                   uint32_t high, struct sweep_numbers *ret_numbers) {
    const char *at = option_text(invocation, option, otherwise);
    const char *name = invocation->command->options[option].name;
    ret_numbers->count = 0;
    for (;;) {
        char word[16];
        uint64_t value;
        size_t bytes = strcspn(at, ",");
        bool fits = bytes > 0 && bytes < sizeof word;
        if (fits) {
            memcpy(word, at, bytes);
            word[bytes] = '\0';
            fits = options_number(word, 0, UINT32_MAX, &value) == STATUS_OK;
        }
        if (fits && option == OPTION_FRACTION && value > high) return refuse_fraction(invocation, name);
        bool ascends = ret_numbers->count == 0 || (fits && value > ret_numbers->values[ret_numbers->count - 1]);
        if (!fits || value < low || value > high || !ascends || ret_numbers->count == SWEEP_CHOICES_MAX)
            return command_misuse(invocation, "--%s takes ascending numbers from %u to %u, like \"%s\", not \"%s\"",
                                  name, low, high, otherwise, option_text(invocation, option, otherwise));
        ret_numbers->values[ret_numbers->count++] = (uint32_t)value;
        if (at[bytes] == '\0') return COMMAND_DONE;
        at += bytes + 1;
    }
}

static int add_attack(const struct invocation *invocation, const char *name, size_t bytes, struct sweep_plan *plan) {
    char word[32] = "";
    if (bytes < sizeof word) memcpy(word, name, bytes);
    const struct lab_attack *attack = attack_find(word);
    if (attack == NULL || plan->attacks_count == SWEEP_CHOICES_MAX)
        return command_misuse(invocation, "unknown attack \"%.*s\"; --attack list shows them", (int)bytes, name);
    plan->attacks[plan->attacks_count++] = attack;
    return COMMAND_DONE;
}

static int read_attacks(const struct invocation *invocation, struct sweep_plan *plan) {
    const char *at = option_text(invocation, OPTION_ATTACK, "all");
    if (strcmp(at, "all") == 0) {
        for (uint32_t i = 0; attack_at(i) != NULL; i++) plan->attacks[plan->attacks_count++] = attack_at(i);
        return COMMAND_DONE;
    }
    for (;;) {
        size_t bytes = strcspn(at, ",");
        int code = add_attack(invocation, at, bytes, plan);
        if (code != COMMAND_DONE || at[bytes] == '\0') return code;
        at += bytes + 1;
    }
}

static int list_attacks(void) {
    for (uint32_t i = 0; attack_at(i) != NULL; i++) printf("%-16s %s\n", attack_at(i)->name, attack_at(i)->text);
    return COMMAND_DONE;
}

/* Drawn evidence. */

static int read_words(const struct invocation *invocation, struct sweep_plan *plan) {
    static const char *const modes[] = {"panel", "pool", "both", "median", "independent", NULL};
    static const char *const kinds[] = {"gaussian", "labels", NULL};
    const char *mode, *kind;
    int code = option_word(invocation, OPTION_MODE, modes, "both", &mode);
    if (code == COMMAND_DONE) code = option_word(invocation, OPTION_EVIDENCE, kinds, "gaussian", &kind);
    if (code != COMMAND_DONE) return code;
    plan->panel = strcmp(mode, "pool") != 0;
    plan->pool = strcmp(mode, "panel") != 0;
    plan->evidence = strcmp(kind, "labels") == 0 ? EVIDENCE_LABELS : EVIDENCE_GAUSSIAN;
    return COMMAND_DONE;
}

static int read_plan(const struct invocation *invocation, struct sweep_plan *plan) {
    bool quick = option_given(invocation, OPTION_QUICK);
    int code = read_attacks(invocation, plan);
    if (code == COMMAND_DONE)
        code = list_of(invocation, OPTION_FRACTION, quick ? "0,32,49" : "0,10,25,32,40,49", 0, LAB_PERCENT_MAX,
                       &plan->percents);
    if (code == COMMAND_DONE)
        code = list_of(invocation, OPTION_MEMBERS, "16", MEMBERS_MIN, MEMBERS_MAX, &plan->members);
    if (code == COMMAND_DONE)
        code = list_of(invocation, OPTION_HYPOTHESES, "2", HYPOTHESES_MIN, HYPOTHESES_MAX, &plan->hypotheses);
    if (code == COMMAND_DONE) code = read_words(invocation, plan);
    if (code == COMMAND_DONE)
        code = option_number(invocation, OPTION_PANELS, 1, PANELS_MAX, quick ? PANELS_QUICK : PANELS_DEFAULT,
                             &plan->panels);
    if (code == COMMAND_DONE)
        code = option_number(invocation, OPTION_SEEDS, 1, SEEDS_MAX, quick ? 1 : SEEDS_DEFAULT, &plan->seeds);
    if (code == COMMAND_DONE) code = option_number(invocation, OPTION_SEED, 0, UINT32_MAX, 1, &plan->seed);
    return code;
}

static void on_run(void *context, size_t done) { progress_at(context, done); }

/* One of the two. */
struct lab_results {
    const struct sweep *sweep;
    const struct verdicts *verdicts;
};

static int lab_write_file(const struct invocation *invocation, uint32_t option, const struct lab_results *results) {
    char *text = NULL;
    size_t bytes = 0;
    if (!option_given(invocation, option)) return COMMAND_DONE;
    FILE *out = stream_open(&text, &bytes);
    if (results->verdicts != NULL)
        verdicts_print_csv(out, results->verdicts);
    else
        (option == OPTION_CSV ? sweep_print_csv : sweep_print_page)(out, results->sweep);
    MUST(fclose(out));
    int code = output_write(invocation, invocation->values[option], slice_of(text, bytes));
    free(text);
    return code;
}

/* The sweep measures single observations, which the trimmed modes don't have. */
static int lab_run_first_asker(const struct invocation *invocation, enum question_mode mode) {
    struct first_asker_plan plan = {.mode = mode, .is_full = !option_given(invocation, OPTION_QUICK)};
    struct sweep_numbers members;
    uint32_t broken = 0;
    for (uint32_t option = 0; option < OPTION_CHECK; option++)
        if (option_given(invocation, option) && option != OPTION_MODE && option != OPTION_MEMBERS &&
            option != OPTION_SEED && option != OPTION_QUICK)
            return command_misuse(invocation,
                                  "--mode %s takes only --members, --seed and --quick, not --%s; see also --verdicts",
                                  question_mode_name(mode), options[option].name);
    int code = list_of(invocation, OPTION_MEMBERS, "4", MEMBERS_MIN, MEMBERS_MAX, &members);
    if (code == COMMAND_DONE) code = option_number(invocation, OPTION_SEED, 0, UINT32_MAX, 1, &plan.seed);
    if (code != COMMAND_DONE) return code;
    for (uint32_t i = 0; i < members.count; i++) {
        if (i > 0) (void)putchar('\n');
        plan.members = members.values[i];
        broken += first_asker_print_table(stdout, plan);
    }
    return broken == 0 ? COMMAND_DONE : COMMAND_REFUSED;
}

static int run_sweep(const struct invocation *invocation) {
    struct sweep_plan plan = {0};
    if (strcmp(option_text(invocation, OPTION_ATTACK, ""), "list") == 0) return list_attacks();
    for (enum question_mode mode = MODE_MEDIAN; mode <= MODE_INDEPENDENT; mode++)
        if (strcmp(option_text(invocation, OPTION_MODE, ""), question_mode_name(mode)) == 0)
            return lab_run_first_asker(invocation, mode);
    int code = read_plan(invocation, &plan);
    if (code != COMMAND_DONE) return code;
    struct progress progress = progress_begin("runs", sweep_runs(&plan));
    struct sweep sweep = sweep_run(&plan, on_run, &progress);
    progress_end(&progress);
    sweep_print_table(stdout, &sweep);
    uint64_t broken = sweep_broken(&sweep);
    printf("\nwrong verdicts with a margin above the number of liars: %" PRIu64 "\n", broken);
    const struct lab_results results = {.sweep = &sweep};
    code = lab_write_file(invocation, OPTION_CSV, &results);
    if (code == COMMAND_DONE) code = lab_write_file(invocation, OPTION_HTML, &results);
    sweep_free(&sweep);
    return code == COMMAND_DONE && broken > 0 ? COMMAND_REFUSED : code;
}

/* What must hold. */

static void on_bound(void *context, const char *what) {
    struct progress *progress = context;
    if (what == NULL) {
        /* Clear the bar for a line of output; it returns with the next bound. */
        bool visible = progress->visible;
        progress_end(progress);
        progress->visible = visible;
        progress->shown = -1;
        return;
    }
    if (what[0] != '\0') progress->what = what;
    progress_step(progress, 1);
}

static int lab_run_check(const struct invocation *invocation) {
    struct progress progress = progress_begin("bounds", check_count());
    uint32_t broken = check_run(stdout, !option_given(invocation, OPTION_QUICK), on_bound, &progress);
    progress_end(&progress);
    printf(broken == 0 ? "all bounds hold\n" : "%u bounds are broken\n", broken);
    return broken == 0 ? COMMAND_DONE : COMMAND_REFUSED;
}

static int lab_run_stations(const struct invocation *invocation) {
    uint64_t seed;
    int code = option_number(invocation, OPTION_SEED, 0, UINT32_MAX, 1, &seed);
    if (code != COMMAND_DONE) return code;
    uint32_t rounds = option_given(invocation, OPTION_QUICK) ? 2 * STATIONS_YEAR / 365 : STATIONS_YEAR;
    return stations_print_table(stdout, rounds, seed) == 0 ? COMMAND_DONE : COMMAND_REFUSED;
}

static int lab_run_record(const struct invocation *invocation) {
    uint64_t seed;
    int code = option_number(invocation, OPTION_SEED, 0, UINT32_MAX, 1, &seed);
    if (code != COMMAND_DONE) return code;
    const uint32_t days = option_given(invocation, OPTION_QUICK) ? 40 : 365;
    return sensors_print_table(stdout, days, seed) == 0 ? COMMAND_DONE : COMMAND_REFUSED;
}

static int run_precision(const struct invocation *invocation) {
    struct progress progress = progress_begin("rows", precision_rows());
    uint32_t broken = precision_run(stdout, !option_given(invocation, OPTION_QUICK), on_bound, &progress);
    progress_end(&progress);
    if (broken > 0) printf("%u rows are outside their bounds\n", broken);
    return broken == 0 ? COMMAND_DONE : COMMAND_REFUSED;
}

/* `text` is cut into the sizes. */
static int lab_plan_biases(const struct invocation *invocation, char *text, uint64_t seed,
                           struct verdicts *ret_verdicts) {
    const char *sizes[VERDICTS_BIASES_MAX];
    size_t count = 0;
    for (char *size; (size = strsep(&text, ",")) != NULL; sizes[count++] = size) {
        int64_t quanta;
        if (count == VERDICTS_BIASES_MAX || decimal_parse(slice_of_text(size), 9, &quanta) != STATUS_OK ||
            quanta < 0 || quanta > LAB_BIAS_QUANTA_MAX)
            return command_misuse(
                invocation, "--bias takes up to %d numbers from 0 to 50, with at most nine decimals, not \"%s\"",
                VERDICTS_BIASES_MAX, size);
    }
    verdicts_plan_biases(!option_given(invocation, OPTION_QUICK), seed, sizes, count, ret_verdicts);
    return COMMAND_DONE;
}

static int lab_run_verdicts(const struct invocation *invocation) {
    char sizes[VERDICTS_BIASES_MAX * 16];
    struct verdicts verdicts;
    uint64_t seed;
    for (uint32_t option = 0; option < OPTION_VERDICTS; option++)
        if (option_given(invocation, option) && option != OPTION_SEED && option != OPTION_QUICK &&
            option != OPTION_CSV)
            return command_misuse(invocation, "--verdicts takes only --quick, --seed, --bias and --csv, not --%s",
                                  options[option].name);
    int code = option_number(invocation, OPTION_SEED, 0, UINT32_MAX, 1, &seed);
    if (code != COMMAND_DONE) return code;
    if (snprintf(sizes, sizeof sizes, "%s", option_text(invocation, OPTION_BIAS, "")) >= (int)sizeof sizes)
        return command_misuse(invocation, "--bias takes up to %d numbers", VERDICTS_BIASES_MAX);
    if (option_given(invocation, OPTION_BIAS))
        code = lab_plan_biases(invocation, sizes, seed, &verdicts);
    else
        verdicts_plan(!option_given(invocation, OPTION_QUICK), false, seed, &verdicts);
    if (code != COMMAND_DONE) return code;
    struct progress progress = progress_begin("cells", verdicts.count);
    verdicts_play(&verdicts, on_run, &progress);
    progress_end(&progress);
    verdicts_print_tables(stdout, &verdicts);
    const struct verdicts_summary summary = verdicts_sum_up(&verdicts);
    printf("cells with more wrong verdicts than promised: %u of %u\n", summary.exceeding, summary.wagers);
    code = lab_write_file(invocation, OPTION_CSV, &(struct lab_results){.verdicts = &verdicts});
    return code == COMMAND_DONE && summary.exceeding > 0 ? COMMAND_REFUSED : code;
}

static int lab_run_dissent(const struct invocation *invocation) {
    struct sweep_numbers members;
    uint32_t broken = 0;
    uint64_t seed;
    for (uint32_t option = 0; option < OPTION_DISSENT; option++)
        if (option_given(invocation, option) && option != OPTION_MEMBERS && option != OPTION_SEED &&
            option != OPTION_QUICK)
            return command_misuse(invocation, "--dissent takes only --members, --seed and --quick, not --%s",
                                  options[option].name);
    int code = list_of(invocation, OPTION_MEMBERS, "4,7,25", MEMBERS_MIN, MEMBERS_MAX, &members);
    if (code == COMMAND_DONE) code = option_number(invocation, OPTION_SEED, 0, UINT32_MAX, 1, &seed);
    if (code != COMMAND_DONE) return code;
    for (uint32_t i = 0; i < members.count; i++) {
        if (i > 0) (void)putchar('\n');
        broken += opponents_print_table(stdout, members.values[i], !option_given(invocation, OPTION_QUICK), seed);
    }
    return broken == 0 ? COMMAND_DONE : COMMAND_REFUSED;
}

static int lab_run_lists(const struct invocation *invocation) {
    return lists_print_table(stdout, !option_given(invocation, OPTION_QUICK)) == 0 ? COMMAND_DONE : COMMAND_REFUSED;
}

/* Real answers. */

struct sums {
    double right; /* shares, summed over seeds */
    double squares;
    double worst;
    double decided;
    double decided_right;
    double decided_tasks;
};

static void add_score(const struct crowd_score *score, struct sums *sums) {
    double share = score->tasks == 0 ? 0 : (double)score->right / score->tasks;
    sums->right += share;
    sums->squares += share * share;
    sums->worst = fmin(sums->worst, share);
    sums->decided += score->tasks == 0 ? 0 : (double)score->decided / score->tasks;
    sums->decided_right += score->decided_right;
    sums->decided_tasks += score->decided;
}

static void print_scores(const struct sums *sums, uint64_t seeds, bool has_panel) {
    double count = (double)seeds;
    printf("\n%-20s %9s %8s %8s %10s %18s\n", "", "accuracy", "spread", "worst", "undecided", "right of decided");
    for (uint32_t m = 0; m < CROWD_METHODS; m++) {
        if (m == CROWD_PANEL && !has_panel) continue;
        double mean = sums[m].right / count;
        double spread = sqrt(fmax(0, sums[m].squares / count - mean * mean));
        printf("%-20s %9.3f %8.3f %8.3f %9.1f%%", crowd_method_name((enum crowd_method)m), mean, spread,
               sums[m].worst, 100 * (1 - sums[m].decided / count));
        if (sums[m].decided_tasks > 0) {
            printf(" %18.3f\n", sums[m].decided_right / sums[m].decided_tasks);
        } else {
            printf(" %18s\n", "-");
        }
    }
}

static int lab_judge(const struct invocation *invocation, const struct crowd *crowd, struct crowd_setting setting,
                     uint64_t seeds) {
    struct sums sums[CROWD_METHODS];
    for (uint32_t m = 0; m < CROWD_METHODS; m++) sums[m] = (struct sums){.worst = 1};
    struct progress progress = progress_begin("seeds", seeds);
    for (uint64_t s = 0; s < seeds; s++, setting.seed++) {
        struct crowd_score scores[CROWD_METHODS];
        enum status status = crowd_run(crowd, &setting, scores);
        if (status != STATUS_OK) {
            progress_end(&progress);
            return command_refuse(invocation, status_name(status), "too many answers to calibrate: %s",
                                  status_text(status));
        }
        for (uint32_t m = 0; m < CROWD_METHODS; m++) add_score(&scores[m], &sums[m]);
        progress_at(&progress, s + 1);
    }
    progress_end(&progress);
    print_scores(sums, seeds, crowd_fits_family(crowd));
    return COMMAND_DONE;
}

static int run_labels(const struct invocation *invocation) {
    uint64_t seeds, adversaries, canaries;
    struct crowd_setting setting = {0};
    struct labels labels;
    if (!option_given(invocation, OPTION_LABELS) || !option_given(invocation, OPTION_TRUTH))
        return command_misuse(invocation,
                              "--labels and --truth must be used together; --adversaries and --canaries need them");
    int code = option_number(invocation, OPTION_SEEDS, 1, SEEDS_MAX, 10, &seeds);
    if (code == COMMAND_DONE) code = option_number(invocation, OPTION_SEED, 0, UINT32_MAX, 1, &setting.seed);
    if (code == COMMAND_DONE) code = option_number(invocation, OPTION_ADVERSARIES, 0, 100, 0, &adversaries);
    if (code == COMMAND_DONE) code = option_number(invocation, OPTION_CANARIES, 0, 100, 0, &canaries);
    if (code == COMMAND_DONE && adversaries > LAB_PERCENT_MAX) code = refuse_fraction(invocation, "adversaries");
    if (code == COMMAND_DONE)
        code = labels_read(invocation, invocation->values[OPTION_LABELS], invocation->values[OPTION_TRUTH], &labels);
    if (code != COMMAND_DONE) return code;
    setting.percent = (uint32_t)adversaries;
    setting.canaries = (uint32_t)canaries;
    const struct crowd *crowd = &labels.crowd;
    printf("%" PRIu64 " answers from %u people to %u tasks, %u labels\n", labels.answers, crowd->people, crowd->tasks,
           crowd->labels);
    printf("%u people replaced with colluding liars, %u canary tasks, %" PRIu64 " seeds\n",
           crowd->people * setting.percent / 100, (uint32_t)((uint64_t)crowd->tasks * canaries / 100), seeds);
    printf(crowd_fits_family(crowd) ? "judged as a family, as a real group would\n"
                                    : "judged by the calibration alone: too large for a family\n");
    code = lab_judge(invocation, crowd, setting, seeds);
    labels_free(&labels);
    return code;
}

static bool lab_is_sweep(const struct invocation *invocation) {
    for (uint32_t option = OPTION_CHECK; option <= OPTION_LISTS; option++)
        if (option_given(invocation, option)) return false;
    return true;
}

static int lab_run_command(const struct invocation *invocation) {
    static const uint32_t of_labels[] = {OPTION_LABELS, OPTION_TRUTH, OPTION_ADVERSARIES, OPTION_CANARIES};
    if (option_given(invocation, OPTION_DISSENT)) return lab_run_dissent(invocation);
    if (option_given(invocation, OPTION_VERDICTS)) return lab_run_verdicts(invocation);
    if (option_given(invocation, OPTION_BIAS)) return command_misuse(invocation, "--bias needs --verdicts");
    if (lab_is_sweep(invocation)) return run_sweep(invocation);
    if (option_given(invocation, OPTION_CSV) || option_given(invocation, OPTION_HTML))
        (void)fputs("credimus: this experiment only prints its table; no file is written\n", stderr);
    for (size_t i = 0; i < sizeof of_labels / sizeof *of_labels; i++) {
        if (option_given(invocation, of_labels[i])) return run_labels(invocation);
    }
    if (option_given(invocation, OPTION_RECORD)) return lab_run_record(invocation);
    if (option_given(invocation, OPTION_LISTS)) return lab_run_lists(invocation);
    if (option_given(invocation, OPTION_PRECISION)) return run_precision(invocation);
    return option_given(invocation, OPTION_STATIONS) ? lab_run_stations(invocation) : lab_run_check(invocation);
}

const struct command command_lab = {
    .name = "lab",
    .arguments = "",
    .help = "Measure how far simulated liars can move a belief",
    .more =
        "Evidence is generated from a seed. "
        "Some members lie according to an attack, knowing in advance what the honest ones will say, and the real state machine decides. "
        "For comparison, the same reports go through a plain sum, a median, a trimmed mean and an unweighted robust location. "
        "--labels uses real answers instead.",
    .options = options,
    .arguments_min = 0,
    .arguments_max = 0,
    .json = false,
    .run = lab_run_command,
};
