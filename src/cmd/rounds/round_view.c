#include "cmd/rounds/round_view.h"

#include "base/num.h"
#include "belief/questions/promise_words.h"
#include "cli/client/client.h"
#include "cli/options.h"
#include "cli/terminal/screen.h"
#include "cmd/ask/number_view.h"
#include "cmd/rounds/case_view.h"
#include "codec/rfc3339.h"
#include "sensors_cli/record_view.h"
#include "subject/subject.h"
#include "wire/field.h"
#include "wire/juries/docket.h"

int round_path(const struct invocation *invocation, const char *topic, const char *resource, const char *subject,
               char ret_path[ROUND_PATH_BYTES]) {
    struct subject spelled;
    if (topic == NULL) return command_misuse(invocation, "missing option: --topic NAME");
    int code = options_check_topic(invocation, topic);
    if (code != COMMAND_DONE) return code;
    if (subject == NULL) {
        (void)snprintf(ret_path, ROUND_PATH_BYTES, "/v1/topics/%s/%s?subject=", topic, resource);
        return COMMAND_DONE;
    }
    subject_of(slice_of_text(subject), &spelled);
    if (spelled.bytes == 0) return command_misuse(invocation, "the subject is blank");
    /* Only the member knows whether this topic respells its subjects. */
    path_escape(field_text_valid(slice_of_text(subject), SUBJECT_BYTES_MAX) ? subject : spelled.text,
                ret_path + snprintf(ret_path, ROUND_PATH_BYTES, "/v1/topics/%s/%s?subject=", topic, resource));
    return COMMAND_DONE;
}

int round_path_add_time(const struct invocation *invocation, uint32_t option, char path[ROUND_PATH_BYTES]) {
    const char *name = invocation->command->options[option].name;
    char time[RFC3339_BYTES];
    uint64_t time_us;
    size_t at = strlen(path);
    int code = option_time(invocation, option, &time_us);
    if (code != COMMAND_DONE || !option_given(invocation, option)) return code;
    (void)snprintf(path + at, ROUND_PATH_BYTES - at, "&%s=%s", name, rfc3339_put(time_us, RFC3339_MICROS, time));
    return COMMAND_DONE;
}

int round_path_of_cases(const struct invocation *invocation, const char *topic, const char *resource, uint32_t option,
                        char ret_path[ROUND_PATH_BYTES]) {
    const char *after = option_text(invocation, option, "0");
    char time[RFC3339_BYTES];
    uint64_t number, time_us = 0;
    if (topic == NULL) return command_misuse(invocation, "missing option: --topic NAME");
    bool is_position = docket_position_number(slice_of_text(after), &number) == STATUS_OK;
    /* A mistyped position must not pass for so many seconds. */
    bool is_age = strpbrk(after, "smhdw") != NULL && options_duration(after, &time_us) == STATUS_OK;
    if (!is_position && !is_age && rfc3339_read(slice_of_text(after), &time_us) != STATUS_OK)
        return command_misuse(
            invocation,
            "--after takes an age like 1d, a time, a position like 20000-1f28c201, or 0 for all; not \"%s\"", after);
    int code = options_check_topic(invocation, topic);
    if (code == COMMAND_DONE && is_age) code = option_time(invocation, option, &time_us);
    (void)snprintf(ret_path, ROUND_PATH_BYTES, "/v1/topics/%s/%s?%s=%s", topic, resource,
                   is_position ? "after" : "since", is_position ? after : rfc3339_put(time_us, RFC3339_MICROS, time));
    return code;
}

bool round_view_is(const json_t *belief) {
    return reply_text(belief, "topic", NULL) != NULL && strcmp(reply_text(belief, "mode", ""), "pool") != 0;
}

void round_view_print_wait(FILE *out, const json_t *belief) {
    char time[RFC3339_BYTES];
    const json_t *round = json_object_get(belief, "round"), *awaited = json_object_get(round, "awaited");
    bool is_opening = strcmp(reply_text(round, "step", ""), "opening") == 0;
    (void)fprintf(out, "Waiting for the %s of ",
                  is_opening               ? "opened ballots"
                  : number_view_is(belief) ? "readings"
                  : record_view_is(belief) ? "reports"
                                           : "votes");
    for (size_t i = 0; i < json_array_size(awaited); i++)
        (void)fprintf(out, "%s%s", i > 0 ? ", " : "",
                      screen_name(reply_text(json_array_get(awaited, i), "name", "?")));
    if (json_array_size(awaited) == 0) (void)fputs("more members than have weight", out);
    if (reply_whole(round, "until_us") > 0)
        (void)fprintf(out, ", until %s.\n",
                      rfc3339_put((uint64_t)reply_whole(round, "until_us"), RFC3339_SECONDS, time));
    else
        (void)fprintf(out, "; %zu are in, and %lld are needed.\n", json_array_size(json_object_get(round, "heard")),
                      reply_whole(round, "needed"));
}

static const char *round_view_said(const json_t *heard) {
    if (json_is_true(json_object_get(heard, "hidden"))) return "(secret)";
    return reply_text(heard, "value", reply_text(heard, "vote", "(abstains)"));
}

void round_view_print(const json_t *belief) {
    char text[HYPOTHESIS_BYTES_MAX + 1];
    const json_t *round = json_object_get(belief, "round"),
                 *heard = reply_is_case(belief) ? NULL : json_object_get(round, "heard");
    long long silent = reply_whole(belief, "items") - reply_whole(belief, "contributors");
    if (!number_view_is(belief) && !reply_is_case(belief)) (void)puts("  " PROMISE_OF_PLAIN_JURY);
    if (!json_is_object(round)) {
        if (strcmp(reply_text(belief, "status", ""), "open") == 0) return;
        (void)printf("  The %s is sealed, so this is final", record_view_is(belief) ? "question" : "round");
        if (silent > 0 && !number_view_is(belief) && !record_view_is(belief))
            (void)printf("; %lld abstained or did not count", silent);
        (void)printf(".\n");
        return;
    }
    for (size_t i = 0; i < json_array_size(heard); i++) {
        const json_t *one = json_array_get(heard, i);
        (void)printf("%s%s %s", i > 0 ? ", " : "  So far: ", screen_name(reply_text(one, "name", "?")),
                     screen_cleaned(round_view_said(one), text, sizeof text));
    }
    (void)printf("%s  ", json_array_size(heard) > 0 ? ".\n" : "");
    round_view_print_wait(stdout, belief);
}

void round_view_print_stray(FILE *out, const json_t *stray) {
    char subject[SUBJECT_BYTES_MAX + 1];
    (void)fprintf(out, "off by more than the tolerance in %lld of its last %lld rounds of %s (topic %s)",
                  reply_whole(stray, "missed"), reply_whole(stray, "rounds"),
                  screen_cleaned(reply_text(stray, "subject", "?"), subject, sizeof subject),
                  screen_name(reply_text(stray, "topic", "?")));
}

static void round_view_print_strengths(const json_t *topic) {
    const char *name, *before = "  A vote is worth the cap, except in nats: ";
    json_t *strengths = json_object_get(topic, "strengths"), *strength;
    json_object_foreach(strengths, name, strength) {
        (void)printf("%s%s %.3g", before, screen_name(name), json_number_value(strength));
        before = ", ";
    }
    if (json_object_size(strengths) > 0) (void)printf(".\n");
}

static void round_view_print_answers(const json_t *topic) {
    const char *name, *before = "  Right verdicts by answer: ";
    json_t *answers = json_object_get(topic, "track_record_by_answer"), *record;
    json_object_foreach(answers, name, record) {
        (void)printf("%s%s %lld of %lld", before, screen_name(name), reply_whole(record, "right"),
                     reply_whole(record, "verdicts"));
        before = ", ";
    }
    if (json_object_size(answers) > 0) (void)printf(".\n");
}

void round_view_print_topic(const json_t *topic) {
    char unit[UNIT_BYTES_MAX + 1];
    double relative = json_number_value(json_object_get(topic, "relative_tolerance"));
    if (strcmp(reply_text(topic, "kind", ""), "jury") == 0) {
        (void)puts(json_is_true(json_object_get(topic, "secret")) ? "  Votes are secret until voting closes."
                                                                  : "  Members see each other's votes.");
        round_view_print_strengths(topic);
        round_view_print_answers(topic);
        if (reply_is_case(topic))
            case_view_print_terms(json_object_get(topic, "terms"), json_object_get(topic, "checkers") != NULL);
        else
            (void)puts("  " PROMISE_OF_PLAIN_JURY);
        return;
    }
    (void)printf("  A round lasts ");
    number_view_print_duration(json_number_value(json_object_get(topic, "period")));
    (void)printf("; values have %lld decimals", reply_whole(topic, "decimals"));
    if (reply_text(topic, "unit", NULL) != NULL)
        (void)printf(", in %s", screen_cleaned(reply_text(topic, "unit", ""), unit, sizeof unit));
    if (relative > 0) (void)printf("; the tolerance grows to %g %% of the value", 100 * relative);
    (void)printf(".\n");
}
