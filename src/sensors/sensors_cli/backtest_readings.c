#include "sensors_cli/backtest_readings.h"

#include <inttypes.h>
#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"
#include "cli/terminal/screen.h"
#include "sensors_cli/backtest_assets.h"
#include "sensors_cli/backtest_output.h"
#include "sensors_cli/datalog_options.h"
#include "text/array.h"
#include "text/cores.h"
#include "text/scan.h"
#include "wire/field.h"

enum { TRIAL_DELAY_MAX_S = 3660 * 86400 };

struct trial_run {
    const struct invocation *invocation;
    struct importer *importer;
    struct datalog_options options;
    struct credimus_trial trial;
    struct credimus_trial_result result;
    char *given; /* the memory of --hypotheses */
    char *names[MEMBERS_MAX];
    uint32_t sizes[MEMBERS_MAX], *columns, columns_count;
};

/* Options. */

static int trial_split_hypotheses(struct trial_run *run, const char **ret_hypotheses, uint32_t *ret_count) {
    const char *text = option_named(run->invocation, "hypotheses");
    bool is_sound = true;
    if (text == NULL) return COMMAND_DONE;
    char *rest = run->given = strdup(text);
    CHECK(rest != NULL);
    for (const char *name; is_sound && (name = strsep(&rest, ",")) != NULL;) {
        is_sound = *ret_count < TRACK_HYPOTHESES_MAX && field_text_valid(slice_of_text(name), HYPOTHESIS_BYTES_MAX);
        if (is_sound) ret_hypotheses[(*ret_count)++] = name;
    }
    return is_sound && *ret_count >= HYPOTHESES_MIN
               ? COMMAND_DONE
               : command_misuse(run->invocation, "--hypotheses takes 2 to 16 names, with commas between them");
}

static int trial_take_attack(struct trial_run *run) {
    const char *liars = option_named(run->invocation, "liars");
    uint64_t count = 0;
    if (liars != NULL && options_number(liars, 0, MEMBERS_MAX - 1, &count) != STATUS_OK)
        return command_misuse(run->invocation, "--liars takes a whole number below that of the stations, not \"%s\"",
                              liars);
    run->trial.liars = (uint32_t)count;
    run->trial.is_ambush = option_named(run->invocation, "ambush") != NULL;
    run->trial.compares = option_named(run->invocation, "compare") != NULL;
    return run->trial.is_ambush && count == 0 ? command_misuse(run->invocation, "--ambush goes with --liars N")
                                              : COMMAND_DONE;
}

static int trial_take_options(struct trial_run *run, uint32_t first_guide) {
    const struct invocation *invocation = run->invocation;
    const char *hypotheses[TRACK_HYPOTHESES_MAX];
    struct datalog_terms terms = {.hypotheses = hypotheses};
    uint32_t after_s = 0;
    int code = datalog_options_seconds(invocation, "period", PERIOD_MAX_S, &terms.period.length_s);
    if (code == COMMAND_DONE)
        code = datalog_options_seconds(invocation, "period-offset", PERIOD_MAX_S, &terms.period.offset_s);
    if (code == COMMAND_DONE && (terms.period.length_s == 0 || !period_valid(terms.period)))
        code = command_misuse(invocation, terms.period.length_s == 0
                                              ? "say how long a question's period is, as in --period 1m"
                                              : "--period-offset must be less than --period");
    if (code == COMMAND_DONE) code = datalog_options_seconds(invocation, "answer-after", TRIAL_DELAY_MAX_S, &after_s);
    if (code == COMMAND_DONE) code = trial_take_attack(run);
    if (code == COMMAND_DONE) code = trial_split_hypotheses(run, hypotheses, &terms.hypotheses_count);
    if (code == COMMAND_DONE) code = datalog_options_read(invocation, first_guide, terms.period, &run->options);
    if (option_named(invocation, "answer-after") != NULL && run->trial.terms.answer_every == 0)
        run->trial.terms.answer_every = 1;
    run->trial.answer_after_us = after_s * UINT64_C(1000000);
    run->trial.hold = run->options.hold;
    run->trial.since_us = run->options.since_us;
    return code == COMMAND_DONE ? datalog_options_open(invocation, run->importer, terms, &run->options) : code;
}

/* Files. */

static enum status trial_read_files(struct trial_run *run) {
    const char *answers = option_named(run->invocation, "answers");
    struct datalog *log = &run->options.log;
    for (uint32_t i = 0; i < run->invocation->arguments_count; i++)
        TRY(datalog_load_readings(log, run->invocation->arguments[i], answers == NULL));
    const uint32_t known = log->assets.count;
    if (answers != NULL) TRY(datalog_load_truths(log, answers));
    if (!log->has_truths)
        return importer_fail(run->importer, STATUS_USAGE,
                             "say what was true: name its column with --column truth=NAME, or give --answers FILE");
    if (log->assets.count > known) TRY(datalog_judge_stranger(log, log->assets.texts[known], log->assets.texts[0]));
    datalog_order_hypotheses(log);
    TRY(datalog_settle(log));
    TRY(datalog_options_conclude(&run->options));
    datalog_note_sparse(log, run->options.hold);
    if (log->hypotheses.count >= HYPOTHESES_MIN) return STATUS_OK;
    return importer_fail(run->importer, STATUS_NOT_FOUND, "the answers name %s; name all with --hypotheses A,B",
                         log->hypotheses.count == 0 ? "no hypothesis" : "only one hypothesis");
}

/* Stations. */

static enum status trial_begin_station(struct trial_run *run, struct slice name) {
    uint32_t *count = &run->trial.terms.sensors;
    if (*count == MEMBERS_MAX)
        return importer_fail(run->importer, STATUS_TOO_MANY,
                             "a group has at most %d stations; group the sensors with --station NAME=A,B",
                             MEMBERS_MAX);
    run->names[*count] = strndup((const char *)name.data, name.bytes);
    CHECK(run->names[*count] != NULL);
    screen_clean(run->names[(*count)++]);
    return STATUS_OK;
}

static void trial_add_column(struct trial_run *run, uint32_t column) {
    run->columns = array_extended(run->columns, run->columns_count, sizeof *run->columns);
    run->columns[run->columns_count++] = column;
    run->sizes[run->trial.terms.sensors - 1]++;
}

static bool trial_names_sensor(struct slice name, const struct datalog_sensor *sensor) {
    return datalog_is_named((struct column){slice_of_text(sensor->name), sensor->column.number}, name);
}

/* Its sensors keep the order of the file, as they would at a real station. */
static enum status trial_add_given_station(struct trial_run *run, const char *text) {
    const struct datalog *log = &run->options.log;
    struct slice names = slice_of_text(text);
    const struct slice station = scan_until(&names, "=");
    if (station.bytes == 0 || names.bytes == 0)
        return importer_fail(run->importer, STATUS_USAGE, "--station takes NAME=A,B, not \"%s\"", text);
    TRY(trial_begin_station(run, station));
    for (struct slice rest = names; rest.bytes > 0;) {
        const struct slice name = scan_until(&rest, ",");
        bool is_there = false;
        for (uint32_t s = 0; s < log->sensors_count; s++)
            is_there |= datalog_is_sensor(log, s) && trial_names_sensor(name, &log->sensors[s]);
        if (!is_there)
            return importer_fail(
                run->importer, STATUS_MISSING,
                "--station %s: there is no sensor \"%.*s\", or it is not used; --sensors keeps one that never changes, or counts the rows",
                text, (int)name.bytes, (const char *)name.data);
    }
    for (uint32_t s = 0; s < log->sensors_count; s++) {
        bool is_named = false;
        for (struct slice rest = names; rest.bytes > 0;)
            is_named |= trial_names_sensor(scan_until(&rest, ","), &log->sensors[s]);
        if (is_named && datalog_is_sensor(log, s)) trial_add_column(run, s);
    }
    return STATUS_OK;
}

/* Without its folder and its ending, unless another has that name. */
static struct slice trial_name_of_file(const struct invocation *invocation, uint32_t file) {
    const char *path = invocation->arguments[file], *base = basename(path);
    for (uint32_t i = 0; i < invocation->arguments_count; i++)
        if (i != file && strcmp(basename(invocation->arguments[i]), base) == 0) return slice_of_text(path);
    return strrchr(base, '.') > base ? slice_of(base, (size_t)(strrchr(base, '.') - base)) : slice_of_text(path);
}

static enum status trial_make_stations(struct trial_run *run) {
    const struct invocation *invocation = run->invocation;
    const struct datalog *log = &run->options.log;
    for (uint32_t i = 0; i < invocation->repeats_count; i++)
        if (strcmp(options_at(invocation->command, invocation->repeats[i].option)->name, "station") == 0)
            TRY(trial_add_given_station(run, invocation->repeats[i].value));
    for (uint32_t s = 0, is_given = run->trial.terms.sensors > 0; s < log->sensors_count && !is_given; s++) {
        const struct datalog_sensor *sensor = &log->sensors[s];
        if (!datalog_is_sensor(log, s)) continue;
        if (log->files_count == 1)
            TRY(trial_begin_station(run, slice_of_text(sensor->name)));
        else if (sensor->file == run->trial.terms.sensors)
            TRY(trial_begin_station(run, trial_name_of_file(invocation, sensor->file)));
        trial_add_column(run, s);
    }
    if (run->trial.liars < run->trial.terms.sensors) return STATUS_OK;
    return importer_fail(run->importer, STATUS_USAGE, "--liars must be fewer than the %" PRIu32 " stations",
                         run->trial.terms.sensors);
}

/* The trial. */

/* The summary speaks only of --answer-every. */
static void trial_note_delays(const struct trial_run *run) {
    const struct timeline *truths = &run->options.log.dataset->truths;
    const uint64_t length_us = period_length_us(truths_period(truths));
    const uint32_t every = run->trial.terms.answer_every;
    uint64_t longest = 0;
    for (size_t at = 0; at < truths->count; at++) {
        const struct truths_piece *it = &truths->pieces[at];
        if (it->known_us > it->start_us) longest = num_max_u64(longest, (it->known_us - it->start_us) / length_us);
    }
    if (longest > (every > 0 ? every : BACKTEST_ANSWER_EVERY_DEFAULT))
        importer_note(
            run->importer,
            "answers come up to %" PRIu64
            " periods late, since none comes before its interval has ended, or before it was known. That costs verdicts",
            longest);
}

static enum status trial_run_all(struct trial_run *run) {
    const struct datalog *log = &run->options.log;
    const char *fault;
    TRY(trial_read_files(run));
    TRY(trial_make_stations(run));
    trial_note_delays(run);
    run->trial.terms.hypotheses = log->hypotheses.count;
    run->trial.sizes = run->sizes;
    run->trial.columns = run->columns;
    run->trial.assets = (const char *const *)log->assets.texts;
    run->trial.assets_count = log->assets.count;
    run->trial.run = cores_run;
    const int code = credimus_dataset_backtest(log->dataset, &run->trial, &run->result, &fault);
    if (code != 0) return importer_fail(run->importer, (enum status)code, "%s", fault);
    if (run->result.record->track.answers > 0) return STATUS_OK;
    return importer_fail(
        run->importer, STATUS_NOT_FOUND,
        "no period with readings has a truth; check that the times of both agree, as in --timezone and --dates. An interval must cover more than half a period, unless --otherwise makes it an event");
}

static struct slice trial_subject_at(const void *context, size_t question, char room[SUBJECT_BYTES_MAX]) {
    const struct trial_run *run = context;
    struct writer writer = writer_of(room, SUBJECT_BYTES_MAX);
    period_subject_put(&writer, slice_of_text(run->trial.assets[run->result.assets[question]]),
                       run->result.starts_us[question]);
    return writer_slice(&writer);
}

static int trial_conclude(const struct trial_run *run) {
    const struct credimus_trial_result *result = &run->result;
    struct backtest_job job = {result->record,  result->truths,   result->verdicts,
                               result->reasons, trial_subject_at, .context = run};
    struct text assets = {0};
    for (uint32_t h = 0; h < run->trial.terms.hypotheses; h++)
        job.hypotheses[h] = slice_of_text(run->options.log.hypotheses.texts[h]);
    for (uint32_t m = 0; m < run->trial.terms.sensors; m++) job.names[m] = slice_of_text(run->names[m]);
    backtest_assets_put(run->invocation, &run->trial, result, job.hypotheses, &assets);
    job.assets = slice_of(assets.data, assets.bytes);
    const int code = backtest_conclude(run->invocation, &job);
    if (code == COMMAND_DONE && !run->invocation->json) backtest_assets_print(run->invocation, job.assets);
    text_free(&assets);
    return code;
}

int backtest_readings_run(struct engine_run *engine, uint32_t first_guide, struct credimus_backtest terms) {
    struct trial_run *run = calloc(1, sizeof *run);
    CHECK(run != NULL);
    run->invocation = engine->invocation;
    run->importer = &engine->importer;
    run->trial.terms = terms;
    int code = trial_take_options(run, first_guide);
    if (code == COMMAND_DONE) code = engine_exit(engine, trial_run_all(run));
    if (code == COMMAND_DONE) code = trial_conclude(run);
    for (uint32_t m = 0; m < run->trial.terms.sensors; m++) free(run->names[m]);
    datalog_free(&run->options.log);
    free(run->columns);
    free(run->given);
    free(run);
    return code;
}
