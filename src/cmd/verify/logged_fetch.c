/* Fetches the proof of one report, and verifies it before it is saved (cmd/verify/logged_fetch.h). The API knows authors by their
 * places, which can change hands, so only the proof tells whose report it is. */
#include "cmd/verify/logged_fetch.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/check.h"
#include "cli/client/client.h"
#include "cli/client/markings.h"
#include "cli/options.h"
#include "cli/terminal/output.h"
#include "cli/terminal/screen.h"
#include "verifier/verify.h"

struct logged_fetching {
    const struct invocation *invocation;
    const struct logged_wanted *wanted;
    struct client *client;
    uint64_t place;
    bool is_named;
    struct verify_result result;
    uint8_t scratch[CERTIFICATE_BYTES_MAX];
};

/* A name is a present member's, or else a founder's. */
static int logged_fetch_find_place(struct logged_fetching *fetching) {
    const char *author = fetching->wanted->author;
    json_t *answer = client_peek(fetching->client, "/v1/members");
    const json_t *member;
    size_t i;
    json_array_foreach(json_object_get(answer, "members"), i, member) {
        if (strcmp(reply_text(member, "name", ""), author) != 0) continue;
        fetching->place = (uint64_t)reply_whole(member, "member");
        fetching->is_named = true;
    }
    json_decref(answer);
    if (fetching->is_named) return COMMAND_DONE;
    const struct genesis *genesis = &client_config(fetching->client)->genesis;
    if (options_place(author, genesis, &fetching->place) != STATUS_OK)
        return command_refuse(
            fetching->invocation, status_name(STATUS_UNKNOWN_MEMBER),
            "--report %s: no member or founder has that name; give a former member by the number of its place",
            screen_name(author));
    fetching->is_named = strcmp(genesis->member_names[fetching->place], author) == 0;
    return COMMAND_DONE;
}

static int logged_fetch_check(struct logged_fetching *fetching, struct slice file) {
    const struct logged_wanted *wanted = fetching->wanted;
    const struct logged_report *report = &fetching->result.report;
    struct question_id question;
    enum verify_step step;
    MUST(bytes_from_hex(slice_of_text(wanted->question), question.bytes, QUESTION_ID_BYTES));
    const struct verify_policy policy = {.wanted = WANTED_REPORT,
                                         .question = slice_of(question.bytes, QUESTION_ID_BYTES),
                                         .observation = slice_of_text(wanted->observation)};
    const enum status status =
        verify_certificate(file, &client_config(fetching->client)->genesis, &policy, fetching->scratch,
                           sizeof fetching->scratch, &fetching->result, &step);
    if (status != STATUS_OK)
        return command_refuse(fetching->invocation, status_name(status), "the member's answer was not saved: %s",
                              verify_step_fault(step));
    if (report->header.member == fetching->place &&
        (!fetching->is_named || strcmp(report->author, wanted->author) == 0))
        return COMMAND_DONE;
    return command_refuse(fetching->invocation, status_name(STATUS_UNKNOWN_OBSERVATION),
                          "the report that was found at the place of %s is by %s; --seq names another batch",
                          screen_name(wanted->author), screen_name(report->author));
}

static void logged_fetch_tell(const struct logged_fetching *fetching, const char *output, size_t bytes) {
    const struct logged_report *report = &fetching->result.report;
    const char *directory = client_config(fetching->client)->directory;
    if (fetching->invocation->json)
        command_print_json(json_pack("{s:s, s:s, s:i, s:s, s:I, s:I}", "question", fetching->wanted->question,
                                     "observation", fetching->wanted->observation, "author",
                                     (int)report->header.member, "name", report->author, "seq",
                                     (json_int_t)(report->header.seq & INT64_MAX), "bytes", (json_int_t)bytes),
                           0);
    else
        (void)printf("%s: %zu bytes, a report by %s; check it with: credimus verify %s --genesis %s%s" GENESIS_FILE
                     " --report\n",
                     output, bytes, screen_name(report->author), output, directory, directory[0] != '\0' ? "/" : "");
}

static void logged_fetch_note_marking(const struct logged_fetching *fetching) {
    char path[64];
    (void)snprintf(path, sizeof path, "/v1/questions/%s", fetching->wanted->question);
    json_t *belief = client_peek(fetching->client, path);
    if (belief == NULL) markings_note_name(NULL);
    markings_note_question(fetching->client, slice_of_text(reply_text(belief, "topic", "")),
                           slice_of_text(reply_text(belief, "title", "")));
    json_decref(belief);
}

static int logged_fetch_save(struct logged_fetching *fetching, const char *output) {
    const struct logged_wanted *wanted = fetching->wanted;
    char observation[3 * OBSERVATION_BYTES_MAX + 1], path[sizeof observation + 160];
    struct reply reply;
    path_escape(wanted->observation, observation);
    const int at = snprintf(path, sizeof path, "/v1/certificates/%s/report?author=%" PRIu64 "&observation=%s",
                            wanted->question, fetching->place, observation);
    if (wanted->seq > 0) (void)snprintf(path + at, sizeof path - (size_t)at, "&seq=%" PRIu64, wanted->seq);
    int code = client_get(fetching->client, path, &reply);
    if (code != COMMAND_DONE) return code;
    const struct slice file = slice_of(reply.text, reply.bytes);
    code = logged_fetch_check(fetching, file);
    if (code == COMMAND_DONE) logged_fetch_note_marking(fetching);
    if (code == COMMAND_DONE) code = output_write(fetching->invocation, output, file);
    if (code == COMMAND_DONE) logged_fetch_tell(fetching, output, file.bytes);
    reply_free(&reply);
    return code;
}

int logged_fetch(const struct invocation *invocation, const struct logged_wanted *wanted, const char *output) {
    struct logged_fetching *fetching = calloc(1, sizeof *fetching);
    CHECK(fetching != NULL);
    fetching->invocation = invocation;
    fetching->wanted = wanted;
    int code = client_open(invocation, invocation->arguments[0], false, &fetching->client);
    if (code == COMMAND_DONE) code = client_meet_group(fetching->client);
    if (code == COMMAND_DONE) code = logged_fetch_find_place(fetching);
    if (code == COMMAND_DONE) code = logged_fetch_save(fetching, output);
    client_close(fetching->client);
    free(fetching);
    return code;
}
