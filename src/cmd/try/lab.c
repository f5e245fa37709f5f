/* credimus lab: runs liars against the state machine, on generated evidence. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "base/decimal.h"
#include "cli/command.h"
#include "cli/options.h"
#include "cli/terminal/output.h"
#include "cli/terminal/progress.h"
#include "cmd/try/lab_options.h"
#include "cmd/try/lab_program.h"
#include "lab/check.h"
#include "lab/first_asker.h"
#include "lab/group.h"
#include "lab/lists.h"
#include "lab/opponents.h"
#include "lab/pools.h"
#include "lab/sensors.h"
#include "lab/stations.h"
#include "lab/verdicts.h"
#include "text/stream.h"

#define LAB_BIAS_QUANTA_MAX (50 * QUANTA_PER_NAT)

/* What the experiments share. */
struct lab_call {
    const struct invocation *invocation;
    bool is_full;
    uint64_t seed;
    uint32_t members;
};

static int lab_exit_status(uint64_t broken) { return broken == 0 ? COMMAND_DONE : COMMAND_REFUSED; }

static void on_run(void *context, size_t done) { progress_at(context, done); }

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

static int lab_run_check(const struct lab_call *call) {
    struct progress progress = progress_begin("bounds", check_count());
    uint32_t broken = check_run(stdout, call->is_full, on_bound, &progress);
    progress_end(&progress);
    printf(broken == 0 ? "all bounds hold\n" : "%u bounds are broken\n", broken);
    return lab_exit_status(broken);
}

static int lab_run_first_asker(const struct lab_call *call) {
    static const char *const modes[] = {"median", "independent", NULL};
    const char *mode;
    int code = option_word(call->invocation, OPTION_MODE, modes, NULL, &mode);
    if (code != COMMAND_DONE) return code;
    const struct first_asker_plan plan = {.mode = mode == modes[0] ? MODE_MEDIAN : MODE_INDEPENDENT,
                                          .members = call->members,
                                          .is_full = call->is_full,
                                          .seed = call->seed};
    return lab_exit_status(first_asker_print_table(stdout, plan));
}

static int lab_run_dissent(const struct lab_call *call) {
    return lab_exit_status(opponents_print_table(stdout, call->members, call->is_full, call->seed));
}

static int lab_run_pools(const struct lab_call *call) {
    return lab_exit_status(pools_print_table(stdout, call->members, call->is_full, call->seed));
}

static int lab_run_record(const struct lab_call *call) {
    return lab_exit_status(sensors_print_table(stdout, call->is_full ? 365 : 40, call->seed));
}

static int lab_run_stations(const struct lab_call *call) {
    return lab_exit_status(
        stations_print_table(stdout, call->is_full ? STATIONS_YEAR : 2 * STATIONS_YEAR / 365, call->seed));
}

static int lab_run_lists(const struct lab_call *call) {
    return lab_exit_status(lists_print_table(stdout, call->is_full));
}

static int lab_write_csv(const struct invocation *invocation, const struct verdicts *verdicts) {
    char *text = NULL;
    size_t bytes = 0;
    if (!option_given(invocation, OPTION_CSV)) return COMMAND_DONE;
    FILE *out = stream_open(&text, &bytes);
    verdicts_print_csv(out, verdicts);
    MUST(fclose(out));
    int code = output_write(invocation, invocation->values[OPTION_CSV], slice_of(text, bytes));
    free(text);
    return code;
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

static int lab_run_verdicts(const struct lab_call *call) {
    const struct invocation *invocation = call->invocation;
    char sizes[VERDICTS_BIASES_MAX * 16];
    struct verdicts verdicts = {0};
    int code = COMMAND_DONE;
    if (snprintf(sizes, sizeof sizes, "%s", option_text(invocation, OPTION_BIAS, "")) >= (int)sizeof sizes)
        return command_misuse(invocation, "--bias takes up to %d numbers", VERDICTS_BIASES_MAX);
    if (option_given(invocation, OPTION_BIAS))
        code = lab_plan_biases(invocation, sizes, call->seed, &verdicts);
    else
        verdicts_plan(call->is_full, false, call->seed, &verdicts);
    if (code != COMMAND_DONE) return code;
    struct progress progress = progress_begin("cells", verdicts.count);
    verdicts_play(&verdicts, on_run, &progress);
    progress_end(&progress);
    verdicts_print_tables(stdout, &verdicts);
    const struct verdicts_summary summary = verdicts_sum_up(&verdicts);
    printf("cells with more wrong verdicts than promised: %u of %u\n", summary.exceeding, summary.wagers);
    code = lab_write_csv(invocation, &verdicts);
    return code == COMMAND_DONE && summary.exceeding > 0 ? COMMAND_REFUSED : code;
}

static const struct lab_experiment {
    int (*run)(const struct lab_call *call);
    const char *members; /* the default; NULL: it takes no --members */
} lab_experiments[LAB_OPTIONS] = {
    [OPTION_VERDICTS] = {lab_run_verdicts, NULL},   [OPTION_MODE] = {lab_run_first_asker, "4"},
    [OPTION_DISSENT] = {lab_run_dissent, "4,7,25"}, [OPTION_POOLS] = {lab_run_pools, "16"},
    [OPTION_RECORD] = {lab_run_record, NULL},       [OPTION_STATIONS] = {lab_run_stations, NULL},
    [OPTION_LISTS] = {lab_run_lists, NULL},         [OPTION_CHECK] = {lab_run_check, NULL},
};

static int lab_check_options(const struct invocation *invocation, uint32_t chosen) {
    const struct option_spec *specs = invocation->command->options;
    for (uint32_t option = OPTION_MEMBERS; option < LAB_OPTIONS; option++) {
        const bool fits = option == OPTION_MEMBERS
                              ? lab_experiments[chosen].members != NULL
                              : option == chosen || (chosen == OPTION_VERDICTS && option < chosen);
        if (option_given(invocation, option) && !fits)
            return command_misuse(invocation, "--%s does not go with --%s", specs[option].name, specs[chosen].name);
    }
    return COMMAND_DONE;
}

/* Once for each size in the list, which is read whole before the first run. */
static int lab_run_sizes(const struct lab_experiment *experiment, struct lab_call call) {
    const char *given = option_text(call.invocation, OPTION_MEMBERS, experiment->members);
    char text[MEMBERS_MAX], *rest = text;
    uint64_t sizes[sizeof text / 2];
    size_t count = 0;
    bool fits = snprintf(text, sizeof text, "%s", given) < (int)sizeof text;
    for (const char *word; fits && (word = strsep(&rest, ",")) != NULL; count++)
        fits = options_number(word, MEMBERS_MIN, MEMBERS_MAX, &sizes[count]) == STATUS_OK;
    if (!fits)
        return command_misuse(call.invocation, "--members takes numbers from %d to %d, like \"4,7\", not \"%s\"",
                              MEMBERS_MIN, MEMBERS_MAX, given);
    int worst = COMMAND_DONE;
    for (size_t i = 0; i < count && worst != COMMAND_USAGE; i++) {
        if (i > 0) (void)putchar('\n');
        call.members = (uint32_t)sizes[i];
        const int code = experiment->run(&call);
        if (code > worst) worst = code;
    }
    return worst;
}

int lab_run_command(const struct invocation *invocation) {
    struct lab_call call = {.invocation = invocation, .is_full = !option_given(invocation, OPTION_QUICK)};
    uint32_t chosen = OPTION_CHECK;
    while (chosen > OPTION_VERDICTS && !option_given(invocation, chosen)) chosen--;
    int code = lab_check_options(invocation, chosen);
    if (code == COMMAND_DONE) code = option_number(invocation, OPTION_SEED, 0, UINT32_MAX, 1, &call.seed);
    if (code != COMMAND_DONE) return code;
    const struct lab_experiment *experiment = &lab_experiments[chosen];
    return experiment->members != NULL ? lab_run_sizes(experiment, call) : experiment->run(&call);
}
