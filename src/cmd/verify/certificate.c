/* credimus certificate: fetches the certificate of a question, a closed family or a topic into a file that anyone can
 * verify offline. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/check.h"
#include "cli/client/client.h"
#include "cli/client/markings.h"
#include "cli/command.h"
#include "cli/options.h"
#include "cli/terminal/output.h"
#include "cmd/rounds/round_view.h"
#include "cmd/verify/logged_fetch.h"
#include "cmd/verify/shown.h"
#include "cmd/verify/table_view.h"
#include "subject/subject.h"
#include "wire/field.h"
#include "wire/line.h"

enum {
    OPTION_OUTPUT,
    OPTION_FAMILY,
    OPTION_TOPIC,
    OPTION_FIRST_EPOCH,
    OPTION_AT,
    OPTION_AFTER,
    OPTION_LIMIT,
    OPTION_BALLOTS,
    OPTION_SPOT_CHECK,
    OPTION_REPORT,
    OPTION_OBSERVATION,
    OPTION_SEQ
};

/* What a member puts into one table. */
enum { CERTIFICATE_ROWS_MAX = 1000000 };

static const struct option_spec options[] = {
    {"output", "FILE", "the file to write; an existing one is replaced", 'o'},
    {"family", "NAME", "certify this family's calibration instead of a question", 0},
    {"topic", "NAME", "certify this topic's complete list or, with a SUBJECT, its verdict or that it has none", 0},
    {"first-epoch", "N", "leave out earlier handovers, for a verifier with the roster of epoch N or later", 0},
    {"at", "TIME", "in a series: the round that has this time, or was this long ago (default: the latest)", 0},
    {"after", "AGE|POSITION",
     "in a calibrated jury or a topic of questions: one table of all cases since then, like 1d; 0 is the start", 0},
    {"limit", "N", "with --after: only the first N cases (default and most: 1000000)", 0},
    {"ballots", NULL, "in a calibrated jury: a table that also has each member's ballots", 0},
    {"spot-check", "N|last", "in a jury with checkers: the table of this spot check, or of the last final one", 0},
    {"report", "MEMBER", "prove one report on the question instead, by this member's name or place", 0},
    {"observation", "NAME", "with --report: the observation that it is about", 0},
    {"seq", "N",
     "with --report: the one in this batch of its author (default: the first, or in a standing question the newest)",
     0},
    {0},
};

struct certificate_target {
    const char *kind; /* "question", "family" or "topic" */
    const char *name;
    struct subject subject; /* empty: none */
    char question[QUESTION_TEXT_BYTES];
    char path[ROUND_PATH_BYTES];
    /* What has come, read but not verified. */
    struct certificate parts;
    struct record_belief belief; /* all zeros: none */
    struct verified_table table;
    struct verified_check check;
    uint8_t scratch[CERTIFICATE_BYTES_MAX];
};

static bool certificate_wants_table(const struct invocation *invocation) {
    return !option_given(invocation, OPTION_SPOT_CHECK) &&
           (option_given(invocation, OPTION_AFTER) || option_given(invocation, OPTION_BALLOTS));
}

static int certificate_aim_at_check(const struct invocation *invocation, struct certificate_target *target) {
    const char *which = option_text(invocation, OPTION_SPOT_CHECK, "");
    uint64_t number;
    if (strcmp(which, "last") != 0 && line_decimal(slice_of_text(which), &number) != STATUS_OK)
        return command_misuse(invocation, "--spot-check takes the number of a spot check, or last");
    (void)snprintf(target->path, sizeof target->path, "/v1/topics/%s/spot-checks/%s/certificate", target->name,
                   which);
    return options_check_member(invocation);
}

static int certificate_aim_at_topic(const struct invocation *invocation, struct certificate_target *target) {
    target->kind = "topic";
    target->name = option_text(invocation, OPTION_TOPIC, "");
    int code = options_check_topic(invocation, target->name);
    if (code != COMMAND_DONE) return code;
    if (option_given(invocation, OPTION_SPOT_CHECK)) return certificate_aim_at_check(invocation, target);
    if (invocation->arguments_count == 1) {
        (void)snprintf(target->path, sizeof target->path, "/v1/topics/%s/certificate", target->name);
        if (certificate_wants_table(invocation))
            code = round_path_of_cases(invocation, target->name, "table", OPTION_AFTER, target->path);
        return code == COMMAND_DONE ? options_check_member(invocation) : code;
    }
    subject_of(slice_of_text(invocation->arguments[1]), &target->subject);
    if (target->subject.bytes == 0)
        return command_misuse(invocation, "the subject is blank; leave it out for the whole list");
    code = round_path(invocation, target->name, "certificate", invocation->arguments[1], target->path);
    return code == COMMAND_DONE ? round_path_add_time(invocation, OPTION_AT, target->path) : code;
}

static int certificate_aim(const struct invocation *invocation, struct certificate_target *target) {
    char escaped[FAMILY_PATH_BYTES];
    const char *family = option_text(invocation, OPTION_FAMILY, NULL);
    bool has_topic = option_given(invocation, OPTION_TOPIC);
    if (option_given(invocation, OPTION_SPOT_CHECK) &&
        (!has_topic || invocation->arguments_count > 1 || option_given(invocation, OPTION_AFTER)))
        return command_misuse(invocation, "--spot-check needs --topic NAME, and takes neither a SUBJECT nor --after");
    if (certificate_wants_table(invocation) && (!has_topic || invocation->arguments_count > 1))
        return command_misuse(invocation, "--%s needs --topic NAME, and takes no SUBJECT",
                              option_given(invocation, OPTION_AFTER) ? "after" : "ballots");
    if (option_given(invocation, OPTION_LIMIT) && !certificate_wants_table(invocation))
        return command_misuse(invocation, "--limit needs --after AGE|POSITION");
    if ((family != NULL) == (has_topic || invocation->arguments_count > 1))
        return command_misuse(invocation, "give either a question or --family NAME or --topic NAME");
    if (option_given(invocation, OPTION_AT) && !(has_topic && invocation->arguments_count > 1))
        return command_misuse(invocation, "--at needs --topic NAME and a SUBJECT");
    if (has_topic) return certificate_aim_at_topic(invocation, target);
    int code = family != NULL ? family_parse(invocation, family, escaped)
                              : question_parse(invocation, invocation->arguments[1], target->question);
    if (code != COMMAND_DONE) return code;
    target->kind = family != NULL ? "family" : "question";
    target->name = family != NULL ? family : target->question;
    (void)snprintf(target->path, sizeof target->path, "/v1/certificates/%s%s", family != NULL ? "families/" : "",
                   family != NULL ? escaped : target->question);
    return COMMAND_DONE;
}

static void certificate_add_number(struct certificate_target *target, const char *name, uint64_t number) {
    size_t at = strlen(target->path);
    char mark = strchr(target->path, '?') != NULL ? '&' : '?';
    if (number > 0) (void)snprintf(target->path + at, sizeof target->path - at, "%c%s=%" PRIu64, mark, name, number);
}

static int certificate_shorten(const struct invocation *invocation, struct certificate_target *target) {
    uint64_t epoch = 0, limit = 0;
    int code = option_number(invocation, OPTION_FIRST_EPOCH, 0, INT64_MAX, 0, &epoch);
    if (code == COMMAND_DONE) code = option_number(invocation, OPTION_LIMIT, 1, CERTIFICATE_ROWS_MAX, 0, &limit);
    certificate_add_number(target, "first_epoch", epoch);
    certificate_add_number(target, "limit", limit);
    size_t at = strlen(target->path);
    if (option_given(invocation, OPTION_BALLOTS))
        (void)snprintf(target->path + at, sizeof target->path - at, "%cballots=true",
                       strchr(target->path, '?') != NULL ? '&' : '?');
    return code;
}

static bool certificate_is_whole(const struct invocation *invocation, struct certificate_target *target) {
    const bool wants_ballots = option_given(invocation, OPTION_BALLOTS);
    if (option_given(invocation, OPTION_SPOT_CHECK))
        return verify_checked_table(&target->parts, &target->check, &target->table) == STATUS_OK &&
               (target->check.boxes.bytes > 0) == wants_ballots;
    return !certificate_wants_table(invocation) ||
           (verify_table(&target->parts, &target->belief, &target->table) == STATUS_OK &&
            target->table.has_ballots == wants_ballots);
}

/* A format that is newer than this release is saved unread, except where a range has to be told. */
static int certificate_look(const struct invocation *invocation, struct certificate_target *target,
                            struct slice file) {
    enum record_kind kind;
    const bool is_read = certificate_read(file, target->scratch, sizeof target->scratch, &target->parts) == STATUS_OK;
    if (!is_read && !certificate_is_newer(file))
        return command_refuse(invocation, status_name(STATUS_BAD_FORMAT),
                              "the member's answer is not a certificate, so nothing was written");
    bool has_belief = is_read && record_belief_read(target->parts.belief, &kind, &target->belief) == STATUS_OK;
    if (!has_belief) memset(&target->belief, 0, sizeof target->belief);
    if (!certificate_is_whole(invocation, target))
        return command_refuse(invocation, status_name(STATUS_BAD_FORMAT),
                              "the member's answer is not a whole table, so nothing was written");
    if (target->subject.bytes == 0 || !record_belief_is_case(&target->belief)) return COMMAND_DONE;
    if (!slice_equal(target->belief.about.subject, slice_of_text(invocation->arguments[1])))
        return command_refuse(invocation, status_name(STATUS_UNKNOWN_QUESTION),
                              "this topic has no case with exactly that subject");
    (void)snprintf(target->subject.text, sizeof target->subject.text, "%s", invocation->arguments[1]);
    return COMMAND_DONE;
}

/* The cases that are sealed beyond the table, whether or not they are certified yet. */
static int certificate_count_rest(struct client *client, const struct certificate_target *target,
                                  uint64_t *ret_count) {
    char path[sizeof target->path] = "/v1/juries";
    struct reply reply;
    if (record_belief_is_tracked(&target->belief))
        (void)snprintf(path, sizeof path, "/v1/topics/%s/record", target->name);
    int code = client_get(client, path, &reply);
    if (code != COMMAND_DONE) return code;
    const json_t *juries = json_object_get(reply.json, "juries"), *own = reply.json;
    for (size_t i = 0; i < json_array_size(juries); i++)
        if (strcmp(reply_text(json_array_get(juries, i), "topic", ""), target->name) == 0)
            own = json_array_get(juries, i);
    const uint64_t sealed = (uint64_t)reply_whole(own, "sealed");
    if (sealed > target->table.until.number) *ret_count = sealed - target->table.until.number;
    reply_free(&reply);
    return COMMAND_DONE;
}

static void certificate_print_range(const struct verified_table *table, uint64_t rest) {
    char position[DOCKET_POSITION_BYTES];
    (void)printf(" --one-in %u --format csv\n", table->one_in);
    table_view_print_range(stdout, table);
    if (rest > 0)
        (void)printf("\n%" PRIu64 " more %s", rest, rest == 1 ? "remains" : "remain");
    else
        (void)printf("\nthat is all so far");
    (void)printf("; go on with --after %s", docket_position_text(&table->until, position));
}

static void certificate_report(const struct invocation *invocation, const struct certificate_target *target,
                               const char *directory, const struct reply *reply, uint64_t rest) {
    char text[SUBJECT_BYTES_MAX + 1];
    const char *output = option_text(invocation, OPTION_OUTPUT, "");
    bool has_topic = option_given(invocation, OPTION_TOPIC);
    struct slice about = has_topic ? slice_of(NULL, 0) : target->belief.about.subject;
    bool is_absent = target->subject.bytes > 0 && strstr(reply->text, "\nabsent ") != NULL;
    if (!invocation->json) {
        (void)printf("%s: %zu bytes%s", output, reply->bytes, is_absent ? ", proof that there is no verdict" : "");
        if (about.bytes > 0) (void)printf(", about %s", shown_text(about, text, sizeof text));
        (void)printf("; check it with: credimus verify %s --genesis %s%s" GENESIS_FILE "%s%s%s", output, directory,
                     directory[0] != '\0' ? "/" : "", has_topic ? " --topic " : "", has_topic ? target->name : "",
                     strstr(reply->text, "\nfirst-epoch ") != NULL ? " --roster FILE" : "");
        if (certificate_wants_table(invocation)) certificate_print_range(&target->table, rest);
        if (target->check.number > 0) {
            (void)printf(" --spot-check --format csv\nspot check %" PRIu64 ": ", target->check.number);
            table_view_print_range(stdout, &target->table);
        }
        (void)putchar('\n');
        return;
    }
    json_t *json = json_pack("{s:s, s:I}", target->kind, target->name, "bytes", (json_int_t)reply->bytes);
    if (target->subject.bytes > 0)
        MUST(json_object_update_new(json,
                                    json_pack("{s:s, s:b}", "subject", target->subject.text, "absent", is_absent)));
    if (about.bytes > 0) MUST(json_object_set_new(json, "subject", shown_string(about)));
    if (certificate_wants_table(invocation)) {
        MUST(json_object_update_new(json, table_view_range(&target->table)));
        MUST(json_object_set_new(json, "more", json_boolean(rest > 0)));
    }
    if (target->check.number > 0) {
        MUST(json_object_update_new(json, table_view_range(&target->table)));
        MUST(json_object_set_new(json, "spot_check", json_integer((json_int_t)target->check.number)));
    }
    command_print_json(json, 0);
}

static void certificate_note_marking(struct client *client, const struct certificate_target *target) {
    struct record_topic topic;
    if (record_topic_read(target->parts.tries.topic, &topic) == STATUS_OK)
        output_mark(topic.terms.marking, topic_is_list(&topic.terms));
    else if (strcmp(target->kind, "topic") == 0)
        markings_note_topic(client, slice_of_text(target->name));
    else
        markings_note_question(client, target->belief.topic, target->belief.title);
}

static int certificate_save(const struct invocation *invocation, struct client *client,
                            struct certificate_target *target) {
    struct reply reply;
    uint64_t rest = 0;
    int code = client_get(client, target->path, &reply);
    if (code != COMMAND_DONE) return code;
    const struct slice file = slice_of(reply.text, reply.bytes);
    code = certificate_look(invocation, target, file);
    if (code == COMMAND_DONE) certificate_note_marking(client, target);
    if (code == COMMAND_DONE && certificate_wants_table(invocation))
        code = certificate_count_rest(client, target, &rest);
    if (code == COMMAND_DONE) code = output_write(invocation, option_text(invocation, OPTION_OUTPUT, ""), file);
    if (code == COMMAND_DONE) certificate_report(invocation, target, client_config(client)->directory, &reply, rest);
    if (code == COMMAND_DONE && rest > 0 && !invocation->json) client_warn_of_pause(client);
    reply_free(&reply);
    return code;
}

static int certificate_run_report(const struct invocation *invocation) {
    char question[QUESTION_TEXT_BYTES];
    struct logged_wanted wanted = {question, option_text(invocation, OPTION_REPORT, NULL),
                                   .observation = option_text(invocation, OPTION_OBSERVATION, NULL)};
    if (wanted.author == NULL || wanted.observation == NULL || invocation->arguments_count < 2)
        return command_misuse(invocation,
                              "the proof of a report takes a QUESTION, --report MEMBER and --observation NAME");
    for (uint32_t option = OPTION_FAMILY; option < OPTION_REPORT; option++)
        if (option_given(invocation, option))
            return command_misuse(invocation, "--report does not go with --%s", options[option].name);
    if (!field_text_valid(slice_of_text(wanted.observation), OBSERVATION_BYTES_MAX))
        return command_misuse(invocation, "--observation takes 1 to %d bytes without control characters",
                              OBSERVATION_BYTES_MAX);
    int code = option_number(invocation, OPTION_SEQ, 1, INT64_MAX, 0, &wanted.seq);
    if (code == COMMAND_DONE) code = question_parse(invocation, invocation->arguments[1], question);
    return code == COMMAND_DONE ? logged_fetch(invocation, &wanted, option_text(invocation, OPTION_OUTPUT, ""))
                                : code;
}

static int certificate_run(const struct invocation *invocation) {
    struct client *client = NULL;
    if (!option_given(invocation, OPTION_OUTPUT)) return command_misuse(invocation, "missing option: -o FILE");
    if (option_given(invocation, OPTION_REPORT) || option_given(invocation, OPTION_OBSERVATION) ||
        option_given(invocation, OPTION_SEQ))
        return certificate_run_report(invocation);
    struct certificate_target *target = calloc(1, sizeof *target);
    CHECK(target != NULL);
    target->kind = target->name = "";
    int code = certificate_aim(invocation, target);
    if (code == COMMAND_DONE) code = certificate_shorten(invocation, target);
    if (code == COMMAND_DONE) code = client_open(invocation, invocation->arguments[0], false, &client);
    if (code == COMMAND_DONE) code = certificate_save(invocation, client, target);
    client_close(client);
    free(target);
    return code;
}

const struct command command_certificate = {
    .name = "certificate",
    .arguments = "MEMBER_DIR [QUESTION|SUBJECT]",
    .help = "Save a certificate of a list, table, question, report or family",
    .options = options,
    .arguments_min = 1,
    .arguments_max = 2,
    .json = true,
    .remote = true,
    .takes_word = true,
    .run = certificate_run,
};
