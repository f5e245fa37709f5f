#include "sensors_cli/record_report.h"

#include <stdlib.h>

#include "base/check.h"
#include "cli/terminal/output.h"
#include "cli/terminal/screen.h"
#include "codec/cbor.h"
#include "codec/rfc3339.h"
#include "figures/track_report.h"
#include "text/text.h"
#include "wire/questions/track_words.h"
#include "wire/terms.h"

/* It borrows its names from the JSON. */
struct record_report {
    struct track track;
    struct slice hypotheses[TRACK_HYPOTHESES_MAX], members[MEMBERS_MAX];
    uint8_t trusted[TRACK_CHECKERS_BYTES_MAX];
    struct track_report report;
};

/* Whatever is missing or out of range is empty, or 0. */

static struct slice record_report_text(const json_t *json) {
    return json_is_string(json) ? slice_of_text(json_string_value(json)) : slice_of_text("");
}

static uint64_t record_report_count(const json_t *json, uint64_t most) {
    const json_int_t count = json_integer_value(json);
    return count > 0 && (uint64_t)count <= most ? (uint64_t)count : 0;
}

static uint64_t record_report_field(const json_t *object, const char *name) {
    return record_report_count(json_object_get(object, name), INT64_MAX);
}

static uint32_t record_report_share(const json_t *json, uint32_t one) {
    const double share = json_number_value(json);
    return share > 0 && share <= 1 ? (uint32_t)(share * one + 0.5) : 0;
}

static uint64_t record_report_time(const json_t *object) {
    uint64_t time_us;
    return rfc3339_read(record_report_text(json_object_get(object, "time")), &time_us) == STATUS_OK ? time_us : 0;
}

static void record_report_take_point(const json_t *json, struct track_point *ret_point) {
    *ret_point = (struct track_point){record_report_field(json, "answers"), .time_us = record_report_time(json)};
    for (uint32_t h = 0; h < TRACK_HYPOTHESES_MAX; h++) {
        ret_point->right[h] = record_report_count(json_array_get(json_object_get(json, "right"), h), INT64_MAX);
        ret_point->wrong[h] = record_report_count(json_array_get(json_object_get(json, "wrong"), h), INT64_MAX);
        ret_point->answered[h] =
            ret_point->right[h] + ret_point->wrong[h] +
            record_report_count(json_array_get(json_object_get(json, "undecided"), h), INT64_MAX);
    }
    for (uint32_t m = 0; m < MEMBERS_MAX; m++)
        ret_point->reputations[m] =
            (uint8_t)record_report_share(json_array_get(json_object_get(json, "reputations"), m), TRACK_POINT_ONE);
}

static struct track_counts record_report_counts(const json_t *json) {
    return (struct track_counts){.answered = record_report_field(json, "answered"),
                                 .wrong = record_report_field(json, "wrong"),
                                 .right = record_report_field(json, "right"),
                                 .mistaken = record_report_field(json, "mistaken"),
                                 .overdue = record_report_field(json, "overdue"),
                                 .forfeited = record_report_field(json, "forfeited"),
                                 .credit = json_integer_value(json_object_get(json, "credit")),
                                 .awaited = record_report_field(json, "awaited"),
                                 .excused = record_report_field(json, "excused"),
                                 .confirmed = record_report_field(json, "confirmed"),
                                 .staked = record_report_field(json, "staked")};
}

static struct name_list record_report_names(const json_t *names, uint8_t room[TRACK_CHECKERS_BYTES_MAX]) {
    struct writer writer = writer_of(room, TRACK_CHECKERS_BYTES_MAX);
    for (size_t i = 0; i < json_array_size(names); i++)
        cbor_put_text(&writer, record_report_text(json_array_get(names, i)));
    const struct name_list list = {(uint32_t)json_array_size(names), writer_slice(&writer)};
    return writer_status(&writer) == STATUS_OK && name_list_valid(&list, TRACK_CHECKERS_BYTES_MAX) == STATUS_OK
               ? list
               : (struct name_list){0};
}

static bool record_report_take(const json_t *json, struct record_report *taken) {
    const json_t *hypotheses = json_object_get(json, "hypotheses"), *members = json_object_get(json, "members"),
                 *history = json_object_get(json, "history"), *terms = json_object_get(json, "terms");
    const size_t count = json_array_size(hypotheses), places = json_array_size(members),
                 points = json_array_size(history);
    struct track *track = &taken->track;
    if (count > TRACK_HYPOTHESES_MAX || places > MEMBERS_MAX || points < 1 || points > TRACK_POINTS_MAX) return false;
    track->record = (struct track_record){.since_height = 1, /* it is not shown, and a backtest has none */
                                          .since_us = record_report_time(json_object_get(json, "since")),
                                          .waiting = record_report_field(json, "waiting"),
                                          .hypotheses_count = (uint32_t)count,
                                          .has_stakes = json_is_true(json_object_get(json, "stakes"))};
    track->one_in = (uint32_t)record_report_count(json_object_get(json, "one_in"), ONE_IN_MAX);
    track->answers = record_report_field(json, "answers");
    for (size_t h = 0; h < count; h++) {
        taken->hypotheses[h] = record_report_text(json_object_get(json_array_get(hypotheses, h), "name"));
        track->record.of[h] = record_report_counts(json_array_get(hypotheses, h));
    }
    for (size_t m = 0; m < places; m++) {
        taken->members[m] = record_report_text(json_object_get(json_array_get(members, m), "name"));
        track->reputations[m] =
            record_report_share(json_object_get(json_array_get(members, m), "reputation"), TRACK_REPUTATION_ONE);
    }
    for (; track->points_count < points; track->points_count++)
        record_report_take_point(json_array_get(history, track->points_count), &track->points[track->points_count]);
    taken->report = (struct track_report){
        .view = {track, taken->hypotheses, taken->members, (uint32_t)places,
                 (uint32_t)record_report_count(json_object_get(terms, "waiting_max"), TRACK_WAITING_MAX),
                 track->points[points - 1].time_us},
        .topic = record_report_text(json_object_get(json, "topic")),
        .checker = record_report_text(json_object_get(json, "checker")),
        .check_one_in =
            (uint32_t)record_report_count(json_object_get(terms, "check_one_in"), TRACK_CHECK_ONE_IN_MAX)};
    const bool is_sound = track->one_in > 0 && track_record_valid(&track->record) == STATUS_OK;
    track->record.trusted = record_report_names(json_object_get(json, "trusted"), taken->trusted);
    return is_sound;
}

/* A line for each sentence, or for each trouble. */
static struct slice record_report_lines(const json_t *list, struct text *lines) {
    for (size_t i = 0; i < json_array_size(list); i++) {
        const json_t *one = json_array_get(list, i);
        const struct slice cause = record_report_text(json_is_string(one) ? one : json_object_get(one, "cause")),
                           remedy = record_report_text(json_object_get(one, "remedy"));
        text_put(lines, cause.data, cause.bytes);
        if (remedy.bytes > 0) text_put_text(lines, ". ");
        text_put(lines, remedy.data, remedy.bytes);
        text_put_text(lines, "\n");
    }
    return slice_of(lines->data, lines->bytes);
}

int record_report_write(const struct invocation *invocation, const char *path, const json_t *record) {
    struct record_report *taken = calloc(1, sizeof *taken);
    struct prose prose = {writer_of(malloc(CREDIMUS_BACKTEST_TEXT_SIZE), CREDIMUS_BACKTEST_TEXT_SIZE),
                          .is_html = true};
    struct text remarks = {0}, warnings = {0};
    CHECK(taken != NULL && prose.writer.data != NULL);
    const bool is_sound = record_report_take(record, taken);
    if (is_sound) {
        taken->report.remarks = record_report_lines(json_object_get(record, "remarks"), &remarks);
        taken->report.warnings = record_report_lines(json_object_get(record, "troubles"), &warnings);
        track_report_put_html(&prose, &taken->report);
    }
    const int code =
        is_sound && !prose.writer.overflowed
            ? output_write(invocation, path, writer_slice(&prose.writer))
            : command_refuse(invocation, status_name(STATUS_BAD_VALUE),
                             "the track record is not one that answers could have made, so %s was not written", path);
    text_free(&remarks);
    text_free(&warnings);
    free(prose.writer.data);
    free(taken);
    return code;
}

void record_report_print_words(const json_t *record, const char *outcome, const char *indent) {
    struct record_report *taken = calloc(1, sizeof *taken);
    char text[TRACK_WORDS_BYTES_MAX + 1] = "";
    struct writer writer = writer_of(text, TRACK_WORDS_BYTES_MAX);
    CHECK(taken != NULL);
    if (record_report_take(record, taken)) {
        struct track_words words = {&taken->track.record,
                                    taken->hypotheses,
                                    taken->track.one_in,
                                    taken->report.checker,
                                    taken->report.check_one_in,
                                    .period_s = (uint32_t)record_report_count(
                                        json_object_get(json_object_get(record, "terms"), "period"), PERIOD_MAX_S)};
        for (uint32_t h = 0; h < taken->track.record.hypotheses_count && outcome != NULL && !words.has_outcome; h++) {
            words.outcome = h;
            words.has_outcome = slice_equal(taken->hypotheses[h], slice_of_text(outcome));
        }
        track_words_put(&writer, &words, indent);
    }
    for (char *rest = text, *line; (line = strsep(&rest, "\n")) != NULL && line[0] != '\0';) {
        screen_clean(line);
        (void)puts(line);
    }
    free(taken);
}
