/* credimus certificate: fetches the certificate of a question, a closed family or a topic into a file that anyone can
 * verify offline. */
#include <inttypes.h>
#include <stdio.h>

#include "base/check.h"
#include "cmd/client/client.h"
#include "cmd/command.h"
#include "cmd/options.h"
#include "cmd/rounds/round_view.h"
#include "cmd/terminal/output.h"
#include "subject/subject.h"

enum { OPTION_OUTPUT, OPTION_FAMILY, OPTION_TOPIC, OPTION_FIRST_EPOCH, OPTION_AT };

static const struct option_spec options[] = {
    {"output", "FILE", "the file to write; an existing one is replaced", 'o'},
    {"family", "NAME", "certify this family's calibration instead of a question", 0},
    {"topic", "NAME", "certify this topic's complete list or, with a SUBJECT, its verdict or that it has none", 0},
    {"first-epoch", "N", "leave out earlier handovers, for a verifier with the roster of epoch N or later", 0},
    {"at", "TIME", "in a series: the round that has this time, or was this long ago (default: the latest)", 0},
    {0},
};

struct certificate_target {
    const char *kind; /* "question", "family" or "topic" */
    const char *name;
    struct subject subject; /* empty: none */
    char question[QUESTION_TEXT_BYTES];
    char path[ROUND_PATH_BYTES];
};

static int certificate_aim_at_topic(const struct invocation *invocation, struct certificate_target *target) {
    bool has_subject = invocation->arguments_count > 1;
    target->kind = "topic";
    target->name = option_text(invocation, OPTION_TOPIC, "");
    int code = options_check_topic(invocation, target->name);
    if (code == COMMAND_DONE && !has_subject) code = options_check_member(invocation);
    if (code != COMMAND_DONE) return code;
    int at = snprintf(target->path, sizeof target->path, "/v1/topics/%s/certificate%s", target->name,
                      has_subject ? "?subject=" : "");
    if (!has_subject) return COMMAND_DONE;
    subject_of(slice_of_text(invocation->arguments[1]), &target->subject);
    if (target->subject.bytes == 0)
        return command_misuse(invocation, "the subject is blank; leave it out for the whole list");
    path_escape(target->subject.text, target->path + at);
    return round_path_add_time(invocation, OPTION_AT, target->path);
}

static int certificate_aim(const struct invocation *invocation, struct certificate_target *target) {
    char escaped[FAMILY_PATH_BYTES];
    const char *family = option_text(invocation, OPTION_FAMILY, NULL);
    bool has_topic = option_given(invocation, OPTION_TOPIC);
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

static int certificate_shorten(const struct invocation *invocation, struct certificate_target *target) {
    uint64_t epoch = 0;
    size_t at = strlen(target->path);
    int code = option_number(invocation, OPTION_FIRST_EPOCH, 0, INT64_MAX, 0, &epoch);
    if (code != COMMAND_DONE || epoch == 0) return code;
    (void)snprintf(target->path + at, sizeof target->path - at, "%cfirst_epoch=%" PRIu64,
                   target->subject.bytes > 0 ? '&' : '?', epoch);
    return COMMAND_DONE;
}

static void certificate_report(const struct invocation *invocation, const struct certificate_target *target,
                               const char *directory, const struct reply *reply) {
    const char *output = option_text(invocation, OPTION_OUTPUT, "");
    bool has_topic = option_given(invocation, OPTION_TOPIC);
    bool is_absent = target->subject.bytes > 0 && strstr(reply->text, "\nabsent ") != NULL;
    if (!invocation->json) {
        (void)printf("%s: %zu bytes%s; check it with: credimus verify %s --genesis %s%s" GENESIS_FILE "%s%s%s\n",
                     output, reply->bytes, is_absent ? ", proof that there is no verdict" : "", output, directory,
                     directory[0] != '\0' ? "/" : "", has_topic ? " --topic " : "", has_topic ? target->name : "",
                     strstr(reply->text, "\nfirst-epoch ") != NULL ? " --roster FILE" : "");
        return;
    }
    json_t *json = json_pack("{s:s, s:I}", target->kind, target->name, "bytes", (json_int_t)reply->bytes);
    if (target->subject.bytes > 0)
        MUST(json_object_update_new(json,
                                    json_pack("{s:s, s:b}", "subject", target->subject.text, "absent", is_absent)));
    command_print_json(json, 0);
}

static int certificate_run(const struct invocation *invocation) {
    struct certificate_target target = {.kind = "", .name = ""};
    struct client *client;
    struct reply reply;
    const char *output = option_text(invocation, OPTION_OUTPUT, NULL);
    if (output == NULL) return command_misuse(invocation, "missing option: -o FILE");
    int code = certificate_aim(invocation, &target);
    if (code == COMMAND_DONE) code = certificate_shorten(invocation, &target);
    if (code == COMMAND_DONE) code = client_open(invocation, invocation->arguments[0], false, &client);
    if (code != COMMAND_DONE) return code;
    code = client_get(client, target.path, &reply);
    if (code == COMMAND_DONE) {
        code = output_write(invocation, output, slice_of(reply.text, reply.bytes));
        if (code == COMMAND_DONE) certificate_report(invocation, &target, client_config(client)->directory, &reply);
        reply_free(&reply);
    }
    client_close(client);
    return code;
}

const struct command command_certificate = {
    .name = "certificate",
    .arguments = "MEMBER_DIR [QUESTION|SUBJECT]",
    .help = "Save the certificate of a list, question or family to a file",
    .options = options,
    .arguments_min = 1,
    .arguments_max = 2,
    .json = true,
    .remote = true,
    .takes_word = true,
    .run = certificate_run,
};
