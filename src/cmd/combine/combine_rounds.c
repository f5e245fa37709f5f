/* Combining votes and readings (cmd/combine/combine_rounds.h). Each judge or sensor stands for a member at full weight. */
#include "cmd/combine/combine_rounds.h"

#include <inttypes.h>
#include <stdlib.h>

#include "base/check.h"
#include "base/decimal.h"
#include "belief/huber.h"
#include "belief/juries/backing.h"
#include "belief/juries/jury.h"
#include "belief/juries/series.h"
#include "cli/options.h"
#include "cli/terminal/output.h"
#include "cmd/combine/combine_terms.h"
#include "codec/rfc3339.h"
#include "import/weigh/readings.h"
#include "jury/ballots.h"
#include "labels_cli/layout_options.h"
#include "tables_cli/confined/confined.h"
#include "text/array.h"
#include "text/scan.h"
#include "text/stream.h"

/* What both kinds share. */

struct combined_rounds {
    struct engine_run *run;
    struct topic_terms terms;
    bool has_own_terms; /* from --terms */
    uint32_t weights[MEMBERS_MAX];
    int64_t strengths[MEMBERS_MAX];
    struct question_context context;
    uint64_t count, decided, thin; /* rounds; the thin ones have too few contributors */
    FILE *out;
    char *text;
    size_t bytes;
};

static int combined_read_terms(struct combined_rounds *rounds) {
    const struct invocation *invocation = rounds->run->invocation;
    struct terms *terms = &rounds->terms.terms;
    uint64_t support, contributors = 0;
    int code = option_number(invocation, COMBINE_MIN_SUPPORT, 1, MEMBERS_MAX, terms->min_support, &support);
    if (code == COMMAND_DONE)
        code = option_number(invocation, COMBINE_MIN_CONTRIBUTORS, 0, MEMBERS_MAX, terms->min_contributors,
                             &contributors);
    if (code != COMMAND_DONE) return code;
    terms->min_support = (uint32_t)support;
    terms->min_contributors = (uint32_t)contributors;
    return COMMAND_DONE;
}

static int combined_begin(struct combined_rounds *rounds, size_t members, const char *noun) {
    if (members < 2 || members > MEMBERS_MAX)
        return command_refuse(rounds->run->invocation, status_name(members < 2 ? STATUS_MISSING : STATUS_TOO_MANY),
                              "combining takes 2 to %d %s, and the files have %zu%s", MEMBERS_MAX, noun, members,
                              members < 2 && topic_is_series(&rounds->terms)
                                  ? "; if a table's columns are the sensors, add --subject NAME"
                                  : "");
    uint32_t count = (uint32_t)members;
    for (uint32_t m = 0; m < count; m++) rounds->weights[m] = HUBER_WEIGHT_ONE;
    rounds->context = (struct question_context){.members = count,
                                                .heads = count,
                                                .quorum = quorum_size(count, THRESHOLD_DEFAULT),
                                                .weights = rounds->weights};
    rounds->out = stream_open(&rounds->text, &rounds->bytes);
    return COMMAND_DONE;
}

static uint32_t combined_wanted(const struct combined_rounds *rounds) {
    return backing_wanted(&rounds->terms.terms, &rounds->context);
}

static void combined_end_row(struct combined_rounds *rounds, const struct question_result *result) {
    rounds->count++;
    rounds->decided += result->decided;
    rounds->thin += result->contributors < combined_wanted(rounds);
    (void)fprintf(rounds->out, ",%u,%u\r\n", result->contributors, result->support);
}

static int combined_end(struct combined_rounds *rounds, const char *noun, const char *members) {
    const struct invocation *invocation = rounds->run->invocation;
    MUST(fclose(rounds->out));
    const char *path = option_text(invocation, COMBINE_OUTPUT, NULL);
    int code = path != NULL ? confined_write(invocation, path, slice_of(rounds->text, rounds->bytes)) : COMMAND_DONE;
    if (path == NULL) (void)fwrite(rounds->text, 1, rounds->bytes, stdout);
    free(rounds->text);
    if (code != COMMAND_DONE) return code;
    importer_note(&rounds->run->importer, "%u %s: %" PRIu64 " of %" PRIu64 " %s decided", rounds->context.heads,
                  members, rounds->decided, rounds->count, noun);
    if (rounds->thin > 0)
        importer_note(&rounds->run->importer, "%s with fewer than %u %s: %" PRIu64 " (--min-contributors%s)", noun,
                      combined_wanted(rounds), members, rounds->thin,
                      topic_is_series(&rounds->terms) ? ", --period, or --subject if the files name it differently"
                                                      : "");
    return COMMAND_DONE;
}

/* Votes. */

static int combined_by_subject(const void *a, const void *b) {
    const struct ballot *left = a, *right = b;
    return (left->subject > right->subject) - (left->subject < right->subject);
}

static const char *combined_name(const json_t *names, size_t place) {
    return json_string_value(json_array_get(names, place));
}

/* Takes the ballots on one subject from `*at` on. */
static void combined_put_verdict(struct combined_rounds *rounds, const struct ballots *ballots, size_t *at) {
    int64_t votes[MEMBERS_MAX];
    uint32_t counts[JURY_HYPOTHESES_MAX] = {0}, subject = ballots->list[*at].subject;
    struct question_result result;
    for (uint32_t m = 0; m < rounds->context.members; m++) votes[m] = -1;
    for (; *at < ballots->count && ballots->list[*at].subject == subject; ++*at) {
        struct ballot ballot = ballots->list[*at];
        if (ballot.vote == PLAIN_NO_VOTE) continue;
        votes[ballot.judge] = ballot.vote;
        counts[ballot.vote]++;
    }
    jury_evaluate(&rounds->terms, &rounds->context, rounds->strengths, votes, &result);
    result.decided &= backing_of_verdict(&rounds->context, rounds->strengths, votes, &result);
    output_put_cell(rounds->out, combined_name(ballots->subjects, subject));
    (void)fprintf(rounds->out, ",%s,", result.decided ? "decided" : "undecided");
    output_put_cell(rounds->out, result.decided ? combined_name(ballots->hypotheses, result.top) : "");
    for (uint32_t h = 0; h < rounds->terms.hypotheses_count; h++) (void)fprintf(rounds->out, ",%u", counts[h]);
    combined_end_row(rounds, &result);
}

static int combined_write_votes(struct combined_rounds *rounds, struct ballots *ballots) {
    size_t count = json_array_size(ballots->hypotheses), members;
    if (count > JURY_HYPOTHESES_MAX)
        return command_refuse(rounds->run->invocation, status_name(STATUS_TOO_MANY),
                              "a jury has at most %d hypotheses, and the votes name %zu", JURY_HYPOTHESES_MAX, count);
    int code =
        combine_terms_seat(rounds->run->invocation, &rounds->terms, ballots->judges, rounds->strengths, &members);
    if (code == COMMAND_DONE) code = combined_begin(rounds, members, "judges");
    if (code != COMMAND_DONE) return code;
    rounds->terms.hypotheses_count = (uint32_t)count;
    (void)fputs("subject,status,outcome", rounds->out);
    for (size_t h = 0; h < count; h++) {
        json_t *name = json_sprintf("votes for %s", combined_name(ballots->hypotheses, h));
        (void)fputc(',', rounds->out);
        output_put_cell(rounds->out, json_string_value(name));
        json_decref(name);
    }
    (void)fputs(",contributors,support\r\n", rounds->out);
    array_sort(ballots->list, ballots->count, sizeof *ballots->list, combined_by_subject);
    for (size_t at = 0; at < ballots->count;) combined_put_verdict(rounds, ballots, &at);
    return combined_end(rounds, "subjects", "judges");
}

static int combined_read_hypotheses(const struct invocation *invocation, json_t **ret_names) {
    struct slice rest = slice_of_text(option_text(invocation, COMBINE_HYPOTHESES, ""));
    bool is_valid = true;
    if (!option_given(invocation, COMBINE_HYPOTHESES)) return COMMAND_DONE;
    *ret_names = json_array();
    while (rest.bytes > 0) {
        struct slice name = scan_until(&rest, ",");
        is_valid &= name.bytes > 0 &&
                    json_array_append_new(*ret_names, json_stringn((const char *)name.data, name.bytes)) == 0;
    }
    return is_valid && json_array_size(*ret_names) >= 2
               ? COMMAND_DONE
               : command_misuse(invocation, "--hypotheses takes two or more names, like pass,fail");
}

static json_t *combined_hypotheses_of(const struct topic_terms *terms) {
    json_t *names = json_array();
    for (uint32_t h = 0; h < terms->hypotheses_count; h++)
        MUST(json_array_append_new(
            names, json_stringn((const char *)terms->hypotheses[h].data, terms->hypotheses[h].bytes)));
    return names;
}

static int combined_run_votes(struct combined_rounds *rounds, struct input *first) {
    struct engine_run *run = rounds->run;
    struct ballots ballots = {.subject = option_text(run->invocation, COMBINE_SUBJECT, NULL),
                              .may_name_subject = true,
                              .names_files = run->invocation->arguments_count > 1};
    if (rounds->has_own_terms) ballots.hypotheses = combined_hypotheses_of(&rounds->terms);
    int code = combined_read_terms(rounds);
    if (code == COMMAND_DONE) code = combined_read_hypotheses(run->invocation, &ballots.hypotheses);
    if (code == COMMAND_DONE)
        code = layout_options_finish(run, ballots_load(&run->importer, run->invocation->arguments,
                                                       run->invocation->arguments_count, first, NULL, &ballots));
    if (code == COMMAND_DONE && !layout_options_is_dry(run->invocation))
        code = combined_write_votes(rounds, &ballots);
    ballots_free(&ballots);
    return code;
}

/* Readings. */

static int combined_add_readings(struct engine_run *run, struct input *first, struct readings *readings) {
    enum status status = readings_add(&run->importer, first, readings);
    for (uint32_t i = 1; i < run->invocation->arguments_count && status == STATUS_OK; i++) {
        struct input input;
        status = input_load(&run->importer, run->invocation->arguments[i], &input);
        if (status == STATUS_OK) status = readings_add(&run->importer, &input, readings);
        input_free(&input);
    }
    return engine_exit(run, status);
}

static void combined_put_value(const struct combined_rounds *rounds, bool is_missing, int128 value) {
    char text[ABOUT_VALUE_BYTES_MAX];
    struct writer writer = writer_of(text, sizeof text);
    if (!is_missing) decimal_put_full(&writer, (int64_t)value, rounds->terms.series.measure.decimals);
    (void)fprintf(rounds->out, ",%.*s", (int)writer.bytes, text);
}

/* Takes the readings of one round from `*at` on. */
static void combined_put_round(struct combined_rounds *rounds, const struct readings *readings, size_t *at) {
    const struct sensor_reading first = readings->list[*at];
    const char *unit = combined_name(readings->units, first.subject);
    char time[RFC3339_BYTES];
    int64_t values[MEMBERS_MAX] = {0};
    struct member_set heard = {0};
    struct question_result result;
    for (; *at < readings->count && readings->list[*at].round_us == first.round_us &&
           readings->list[*at].subject == first.subject;
         ++*at) {
        (void)member_set_add(&heard, readings->list[*at].sensor);
        values[readings->list[*at].sensor] = readings->list[*at].value;
    }
    int64_t tolerance = series_evaluate(&rounds->terms, RULES_NEWEST, &rounds->context, &heard, values, &result);
    result.decided &= backing_of_value(&rounds->context, &heard, values, tolerance, &result);
    (void)fprintf(rounds->out, "%s,", rfc3339_put(first.round_us, RFC3339_SECONDS, time));
    output_put_cell(rounds->out, combined_name(readings->subjects, first.subject));
    (void)fprintf(rounds->out, ",%s", result.decided ? "decided" : "undecided");
    combined_put_value(rounds, false, result.value);
    combined_put_value(rounds, result.live.low_unbounded, result.live.low);
    combined_put_value(rounds, result.live.high_unbounded, result.live.high);
    (void)fputc(',', rounds->out);
    output_put_cell(rounds->out, unit != NULL ? unit : "");
    combined_end_row(rounds, &result);
}

/* `spread` is from readings_spread. It is rounded up to two digits. */
static int combined_ask_tolerance(const struct invocation *invocation, const struct series_terms *series,
                                  int64_t spread) {
    char hint[160] = "", number[ABOUT_VALUE_BYTES_MAX];
    struct writer writer = writer_of(number, sizeof number);
    int64_t step = 1;
    while (spread / step >= 100) step *= 10;
    decimal_put(&writer, spread > 0 ? (spread + step - 1) / step * step : 1, series->measure.decimals);
    if (spread >= 0)
        (void)snprintf(hint, sizeof hint,
                       "; in 19 rounds of 20, three quarters of these would agree with --tolerance %.*s%s",
                       (int)writer.bytes, number, spread == 0 ? ", but more --decimals may tell them apart" : "");
    return command_misuse(
        invocation,
        "readings need --tolerance: how far honest ones may be apart, like 0.5 or 2%%, with at most %u decimals%s",
        series->measure.decimals, hint);
}

static int combined_read_series(const struct invocation *invocation, struct topic_terms *terms) {
    struct series_terms *series = &terms->series;
    struct slice text = slice_of_text(option_text(invocation, COMBINE_TOLERANCE, ""));
    uint64_t decimals, period_us = series->period_s * UINT64_C(1000000);
    int64_t tolerance = 0;
    int code = option_number(invocation, COMBINE_DECIMALS, 0, DECIMALS_MAX, series->measure.decimals, &decimals);
    if (code != COMMAND_DONE) return code;
    series->measure.decimals = (uint32_t)decimals;
    bool is_share = scan_suffix(&text, "%");
    bool is_valid = decimal_parse(text, is_share ? SERIES_RELATIVE_DECIMALS - 2 : series->measure.decimals,
                                  &tolerance) == STATUS_OK &&
                    tolerance >= 1 && tolerance <= (is_share ? SERIES_RELATIVE_ONE : PARAMETER_LIMIT_QUANTA);
    if (!is_valid && option_given(invocation, COMBINE_TOLERANCE))
        return combined_ask_tolerance(invocation, series, -1);
    series->relative = is_share ? (uint32_t)tolerance : 0;
    terms->terms.decide_at = is_share ? 1 : tolerance;
    terms->terms.cap = series_cap(terms->terms.decide_at);
    const char *period = option_text(invocation, COMBINE_PERIOD, NULL);
    if ((period != NULL && options_duration(period, &period_us) != STATUS_OK) || period_us == 0 ||
        period_us % 1000000 > 0 || period_us / 1000000 > SERIES_PERIOD_MAX_S)
        return command_misuse(invocation, "--period takes whole seconds up to a year, like 10s or 1h");
    series->period_s = (uint32_t)(period_us / 1000000);
    return COMMAND_DONE;
}

static int combined_write_readings(struct combined_rounds *rounds, const struct readings *readings, size_t repeated) {
    struct engine_run *run = rounds->run;
    int code = combined_begin(rounds, json_array_size(readings->sensors), "sensors");
    if (code != COMMAND_DONE) return code;
    if (repeated > 0)
        importer_note(&run->importer,
                      "readings left out, since only a sensor's first in a round counts: %zu (--period)", repeated);
    if (rounds->context.quorum == rounds->context.heads)
        importer_note(
            &run->importer,
            "with fewer than four sensors none can be left out, so low and high don't allow for a faulty one");
    (void)fputs("time,subject,status,value,low,high,unit,contributors,support\r\n", rounds->out);
    for (size_t at = 0; at < readings->count;) combined_put_round(rounds, readings, &at);
    return combined_end(rounds, "rounds", "sensors");
}

static int combined_run_readings(struct combined_rounds *rounds, struct input *first) {
    const struct invocation *invocation = rounds->run->invocation;
    const struct series_terms *series = &rounds->terms.series;
    for (uint32_t option = COMBINE_LAYOUT; option <= COMBINE_DRY_RUN; option++)
        if (option_given(invocation, option))
            return command_misuse(invocation, "--%s is not for readings", invocation->command->options[option].name);
    char unit[UNIT_BYTES_MAX + 1] = "";
    if (series->measure.unit.bytes > 0) memcpy(unit, series->measure.unit.data, series->measure.unit.bytes);
    struct readings readings = {.series = series,
                                .unit = option_text(invocation, COMBINE_UNIT, unit[0] != '\0' ? unit : NULL),
                                .subject = option_text(invocation, COMBINE_SUBJECT, NULL),
                                .is_one_file = invocation->arguments_count == 1};
    int code = combined_read_terms(rounds);
    if (code == COMMAND_DONE && !rounds->has_own_terms) code = combined_read_series(invocation, &rounds->terms);
    if (rounds->terms.terms.decide_at == 1) readings.share = (double)series->relative / SERIES_RELATIVE_ONE;
    if (code != COMMAND_DONE) return code;
    code = combined_add_readings(rounds->run, first, &readings);
    size_t count = readings.count;
    readings_settle(&readings);
    if (!rounds->has_own_terms && !option_given(invocation, COMBINE_TOLERANCE))
        code = combined_ask_tolerance(invocation, series, code == COMMAND_DONE ? readings_spread(&readings) : -1);
    if (code == COMMAND_DONE) code = combined_write_readings(rounds, &readings, count - readings.count);
    readings_free(&readings);
    return code;
}

/* Whose terms. */

int combine_votes(struct engine_run *run, struct input *first) {
    struct combined_rounds rounds = {.run = run};
    topic_terms_default(MODE_PANEL, &rounds.terms);
    return combined_run_votes(&rounds, first);
}

int combine_readings(struct engine_run *run, struct input *first) {
    struct combined_rounds rounds = {.run = run};
    topic_terms_default(MODE_NUMBER, &rounds.terms);
    return combined_run_readings(&rounds, first);
}

int combine_by_terms(struct engine_run *run, struct input *first) {
    struct combine_terms *terms = calloc(1, sizeof *terms);
    CHECK(terms != NULL);
    int code = combine_terms_load(run->invocation, option_text(run->invocation, COMBINE_TERMS, ""), terms);
    const char *kind = topic_kind_name(terms->topic.mode);
    struct combined_rounds rounds = {.run = run, .terms = terms->topic, .has_own_terms = true};
    if (code == COMMAND_DONE && strcmp(option_text(run->invocation, COMBINE_KIND, kind), kind) != 0)
        code = command_misuse(run->invocation, "these are the terms of a %s, which --kind contradicts", kind);
    if (code == COMMAND_DONE)
        code = (topic_is_jury(&rounds.terms) ? combined_run_votes : combined_run_readings)(&rounds, first);
    free(terms);
    return code;
}
