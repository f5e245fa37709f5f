#include "sensors_cli/datalog_options.h"

#include <math.h>
#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"
#include "reader/field/advice.h"
#include "text/scan.h"
#include "wire/field.h"

static bool datalog_options_is_repeat_of(const struct invocation *invocation, uint32_t repeat, const char *name) {
    const struct option_spec *spec = options_at(invocation->command, invocation->repeats[repeat].option);
    return strcmp(spec->name, name) == 0;
}

/* The columns have roles of their own here, so the common guide gets only the other options. */
static int datalog_options_read_guide(const struct invocation *invocation, uint32_t first_guide,
                                      struct datalog_guide *guide) {
    struct invocation rest = *invocation;
    rest.repeats_count = 0;
    for (uint32_t i = 0; i < invocation->repeats_count; i++) {
        const char *value = invocation->repeats[i].value;
        if (datalog_options_is_repeat_of(invocation, i, "column")) {
            if (!datalog_guide_add_column(guide, value))
                return command_misuse(invocation,
                                      "--column takes ROLE=NAME, not \"%s\"; the roles here are: " DATALOG_ROLE_NAMES,
                                      value);
        } else if (datalog_options_is_repeat_of(invocation, i, "missing")) {
            if (guide->missing_count == DATALOG_MISSING_MAX)
                return command_misuse(invocation, "--missing takes at most %d values", DATALOG_MISSING_MAX);
            guide->missing[guide->missing_count++] = scan_trim(slice_of_text(value));
        } else {
            rest.repeats[rest.repeats_count++] = invocation->repeats[i];
        }
    }
    return guide_options_read(&rest, first_guide, &guide->guide);
}

static int datalog_options_choose(const struct invocation *invocation, const char *option, struct slice names,
                                  struct datalog_guide *guide) {
    while (names.bytes > 0) {
        const struct slice name = scan_until(&names, ",");
        if (name.bytes == 0 || guide->chosen_count == DATALOG_CHOSEN_MAX)
            return command_misuse(invocation, "--%s takes 1 to %d names in all, with commas between them", option,
                                  DATALOG_CHOSEN_MAX);
        guide->chosen[guide->chosen_count++] = (struct datalog_rule){DATALOG_SENSOR, name, false};
    }
    return COMMAND_DONE;
}

/* Without --sensors, a backtest's stations choose them. */
static int datalog_options_read_sensors(const struct invocation *invocation, struct datalog_guide *guide) {
    const char *sensors = option_named(invocation, "sensors");
    int code = COMMAND_DONE;
    guide->keeps_chosen = sensors != NULL && sensors[0] != '\0';
    if (guide->keeps_chosen) return datalog_options_choose(invocation, "sensors", slice_of_text(sensors), guide);
    for (uint32_t i = 0; i < invocation->repeats_count && code == COMMAND_DONE; i++) {
        struct slice names = slice_of_text(invocation->repeats[i].value);
        (void)scan_until(&names, "=");
        if (datalog_options_is_repeat_of(invocation, i, "station"))
            code = datalog_options_choose(invocation, "station", names, guide);
    }
    return code;
}

/* As the files' times are read, so in their zone. */
static int datalog_options_time(const struct invocation *invocation, const char *name,
                                const struct datalog_guide *guide, uint64_t *ret_us) {
    const char *text = option_named(invocation, name);
    if (text == NULL ||
        (moment_in_style(slice_of_text(text), guide->guide.times, ret_us) == STATUS_OK && *ret_us > 0))
        return COMMAND_DONE;
    *ret_us = command_wall_us();
    return strcmp(text, "now") == 0
               ? COMMAND_DONE
               : command_misuse(invocation,
                                "--%s takes a time like 2026-03-01 or 2026-03-01T12:00:00Z, or now, not \"%s\"", name,
                                text);
}

static int datalog_options_read_hold(const struct invocation *invocation, struct period period, uint32_t *ret_hold) {
    const char *text = option_named(invocation, "hold");
    uint64_t number = CREDIMUS_STATION_HOLD;
    if (text != NULL && options_number(text, 0, UINT32_MAX, &number) != STATUS_OK) {
        if (options_duration(text, &number) != STATUS_OK || scan_only(slice_of_text(text), SCAN_DIGITS "."))
            return command_misuse(invocation, "--hold takes a number of periods, or a time like 6h, not \"%s\"",
                                  text);
        number /= period_length_us(period);
    }
    *ret_hold = (uint32_t)num_min_u64(number, UINT32_MAX);
    return COMMAND_DONE;
}

int datalog_options_read(const struct invocation *invocation, uint32_t first_guide, struct period period,
                         struct datalog_options *ret_options) {
    memset(ret_options, 0, sizeof *ret_options);
    int code = datalog_options_read_guide(invocation, first_guide, &ret_options->guide);
    if (code == COMMAND_DONE) code = datalog_options_read_sensors(invocation, &ret_options->guide);
    if (code == COMMAND_DONE)
        code = datalog_options_time(invocation, "since", &ret_options->guide, &ret_options->since_us);
    return code == COMMAND_DONE ? datalog_options_read_hold(invocation, period, &ret_options->hold) : code;
}

int datalog_options_seconds(const struct invocation *invocation, const char *name, uint32_t most_s,
                            uint32_t *ret_seconds) {
    const char *text = option_named(invocation, name);
    uint64_t us = 0;
    if (text != NULL && options_duration(text, &us) != STATUS_OK)
        return command_misuse(invocation, OPTIONS_DURATION_REFUSAL, name, text);
    if (us % 1000000 != 0 || us / 1000000 > most_s)
        return command_misuse(invocation, "--%s takes whole seconds, and at most %u days", name, most_s / 86400);
    *ret_seconds = (uint32_t)(us / 1000000);
    return COMMAND_DONE;
}

/* Truths. */

static int datalog_options_read_limits(const struct invocation *invocation, uint32_t hypotheses_count,
                                       struct credimus_dataset_terms *terms) {
    const char *text = option_named(invocation, "limits");
    bool is_sound = true;
    for (const char *at = text; at != NULL && is_sound; terms->limits_count++) {
        char *end;
        const double limit = strtod(at, &end);
        is_sound = end > at && (*end == ',' || *end == '\0') && isfinite(limit) &&
                   terms->limits_count + 1 < hypotheses_count &&
                   (terms->limits_count == 0 || limit > terms->limits[terms->limits_count - 1]);
        if (is_sound) terms->limits[terms->limits_count] = limit;
        at = *end == ',' ? end + 1 : NULL;
    }
    if (text == NULL || (is_sound && terms->limits_count + 1 == hypotheses_count)) return COMMAND_DONE;
    return command_misuse(
        invocation,
        "--limits takes ascending numbers with decimal points, one fewer than the hypotheses, as in %s--limits 3",
        hypotheses_count == 0 ? "--hypotheses normal,high " : "");
}

static int datalog_options_read_events(const struct invocation *invocation, struct datalog_options *options,
                                       struct credimus_dataset_terms *terms) {
    const char *otherwise = option_named(invocation, "otherwise"), *gaps = option_named(invocation, "gaps");
    struct datalog *log = &options->log;
    if (gaps != NULL && (strcmp(gaps, "outage") != 0 || otherwise != NULL))
        return command_misuse(invocation, "--gaps takes outage, and --otherwise leaves no gaps");
    terms->gaps_are_outages = gaps != NULL;
    if ((otherwise == NULL) != (option_named(invocation, "until") == NULL))
        return command_misuse(invocation,
                              "--otherwise and --until go together: the second says up to when the log is complete");
    if (otherwise == NULL) return COMMAND_DONE;
    if (!field_text_valid(slice_of_text(otherwise), HYPOTHESIS_BYTES_MAX) ||
        (!log->are_hypotheses_open && dictionary_find(&log->hypotheses.places, slice_of_text(otherwise)) == NULL))
        return command_misuse(invocation, "--otherwise takes one of the hypotheses, not \"%s\"", otherwise);
    terms->otherwise = (int32_t)datalog_names_enter(&log->hypotheses, slice_of_text(otherwise));
    return datalog_options_time(invocation, "until", &options->guide, &terms->until_us);
}

int datalog_options_open(const struct invocation *invocation, struct importer *importer, struct datalog_terms terms,
                         struct datalog_options *options) {
    struct credimus_dataset_terms own = {{realloc, free}, terms.period.length_s, .offset_s = terms.period.offset_s};
    struct datalog *log = &options->log;
    *log = (struct datalog){importer, &options->guide, .are_hypotheses_open = terms.hypotheses_count == 0};
    for (uint32_t h = 0; h < terms.hypotheses_count; h++)
        if (datalog_names_enter(&log->hypotheses, slice_of_text(terms.hypotheses[h])) != h)
            return command_misuse(invocation, "the hypothesis \"%s\" is given twice", terms.hypotheses[h]);
    int code = datalog_options_read_limits(invocation, terms.hypotheses_count, &own);
    if (code == COMMAND_DONE) code = datalog_options_read_events(invocation, options, &own);
    if (code == COMMAND_DONE) MUST(credimus_dataset_open(&own, &log->dataset, NULL));
    return code;
}

const char *datalog_options_given(const struct invocation *invocation) {
    static const char *const names[] = {"sensors", "hold",      "since", "missing",
                                        "limits",  "otherwise", "until", "gaps"};
    for (size_t i = 0; i < sizeof names / sizeof *names; i++)
        if (option_named(invocation, names[i]) != NULL) return names[i];
    return NULL;
}

/* The order of the hypotheses decides which is the low one, and nothing in a file could show that it is reversed. */
static void datalog_options_note_limits(const struct datalog *log) {
    const struct credimus_dataset_terms *terms = &log->dataset->truths.terms;
    struct blame said = {0};
    if (terms->limits_count == 0) return;
    for (uint32_t h = 0; h < terms->limits_count; h++)
        advice_add(&said, "up to %g is \"%s\", ", terms->limits[h], log->hypotheses.texts[h]);
    importer_note(log->importer, "by --limits, %sand more is \"%s\"", said.text,
                  log->hypotheses.texts[terms->limits_count]);
}

enum status datalog_options_conclude(struct datalog_options *options) {
    struct importer *importer = options->log.importer;
    struct blame blame;
    const enum status status = datalog_guide_check(&options->guide, options->log.now_us > 0, &blame);
    if (status != STATUS_OK) return importer_fail(importer, status, "%s", blame.text);
    datalog_options_note_limits(&options->log);
    left_outs_tell(&options->log.left_out, 1, importer->ports->note, importer->context);
    return STATUS_OK;
}
