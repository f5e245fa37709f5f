/* With --topic, the group draws the sample and certifies the table. These are the checker's calls to its member. Neither opening a check
 * nor answering it can be undone, so all that can be refused is refused first, and every step can be run again. */
#include <errno.h>
#include <inttypes.h>
#include <libgen.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <time.h>

#include "base/check.h"
#include "base/num.h"
#include "cli/client/client.h"
#include "jury/known.h"
#include "labels_cli/spot/group/spot_group.h"
#include "text/scan.h"

enum { SPOT_POLL_MS = 100, SPOT_PATIENCE_MS = 600000, SPOT_PAGE_PATIENCE_MS = 30000, SPOT_ROUTE_BYTES = 256 };
/* With a smaller sample, in multiples of the odds, the immediate verdicts are never found to have kept their bound. */
enum { SPOT_SAMPLE_TO_KEEP = 10 };

static const char *spot_topic(const struct spot_group *group) {
    return group->session->run.invocation->values[SPOT_TOPIC];
}

/* False once it has waited long enough. A page should not seem to hang. */
static bool spot_member_waits(struct spot_group *group, const char *what, uint64_t since_ms) {
    const bool is_watched = spot_has_page(group->session) && group->sample->draw != NULL;
    client_waits_for(group->session->run.importer.client, what, since_ms);
    (void)nanosleep(&(struct timespec){.tv_nsec = SPOT_POLL_MS * 1000000L}, NULL);
    return client_now_ms() - since_ms < (is_watched ? SPOT_PAGE_PATIENCE_MS : SPOT_PATIENCE_MS);
}

/* About the group's check, or about all while it has none. Takes the body, and replaces the reply. */
static enum status spot_member_call(struct spot_group *group, const char *ending, json_t *body, struct reply *reply) {
    struct importer *importer = &group->session->run.importer;
    char path[SPOT_ROUTE_BYTES], number[24] = "", *text = body != NULL ? json_dumps(body, JSON_COMPACT) : NULL;
    const uint64_t since_ms = client_now_ms();
    const bool is_file = strstr(ending, "certificate") != NULL;
    enum status status;
    if (group->number > 0) (void)snprintf(number, sizeof number, "/%" PRIu64, group->number);
    (void)snprintf(path, sizeof path, "/v1/topics/%s/spot-checks%s%s", spot_topic(group), number, ending);
    reply_free(reply);
    *reply = (struct reply){0};
    do {
        status = (is_file ? importer_demand_text
                          : importer_demand)(importer, path, text != NULL ? slice_of_text(text) : slice_of(NULL, 0),
                                             text != NULL ? "application/json" : NULL, reply);
    } while (status != STATUS_OK && importer->error.is_members &&
             scan_is(slice_of_text(importer->error.name), "BUSY NOT_FINAL") &&
             spot_member_waits(group, "the member, which is busy", since_ms));
    free(text);
    json_decref(body);
    return status;
}

/* An opening that is not executed yet has no stage. */
static enum status spot_member_await(struct spot_group *group, const char *stages, const char *what,
                                     struct reply *reply) {
    struct importer *importer = &group->session->run.importer;
    const uint64_t since_ms = client_now_ms();
    const bool is_on_its_way = reply->status == 202;
    do {
        const enum status status = spot_member_call(group, "", NULL, reply);
        if (status != STATUS_OK &&
            !(is_on_its_way && strcmp(importer->error.name, status_name(STATUS_NOT_FOUND)) == 0))
            return status;
        const struct slice stage = slice_of_text(reply_text(reply->json, "stage", "none"));
        if (scan_is(stage, stages)) return STATUS_OK;
        if (scan_is(stage, "lapsed"))
            return importer_fail(importer, STATUS_EXPIRED,
                                 "spot check %" PRIu64
                                 " has lapsed, so it gets no table; --draw with another -o opens the next one",
                                 group->number);
    } while (spot_member_waits(group, what, since_ms));
    return importer_fail(
        importer, STATUS_UNAVAILABLE,
        "spot check %" PRIu64
        " still waits for %s. Nothing is lost, so try again later; `credimus status` says who is absent",
        group->number, what);
}

/* The draw. */

static enum status spot_member_check_files(struct spot_group *group) {
    struct stat about;
    for (size_t i = 0; i < SPOT_INPUTS + SPOT_FILE_SAMPLE; i++) {
        const char *path = i < SPOT_INPUTS ? group->session->run.invocation->values[spot_inputs[i]]
                                           : group->session->paths.of[i - SPOT_INPUTS];
        char copy[PATH_MAX];
        if (path == NULL || options_is_url(path) || strcmp(path, "-") == 0) continue;
        (void)snprintf(copy, sizeof copy, "%s", path);
        if (stat(i < SPOT_INPUTS ? copy : dirname(copy), &about) != 0)
            return importer_fail(&group->session->run.importer, STATUS_IO, "%s: %s; no spot check was opened", path,
                                 strerror(errno));
    }
    return STATUS_OK;
}

static enum status spot_member_advise(struct spot_group *group, size_t cases, uint32_t *ret_size) {
    json_t *topic = NULL;
    TRY(importer_find_rounds(&group->session->run.importer, spot_topic(group), &topic));
    const enum status status = spot_group_take_terms(group, topic, json_object_get(topic, "terms"));
    json_decref(topic);
    TRY(status);
    TRY(spot_advise_size(group->sample, cases, ret_size));
    /* Classes are seldom equally common, and each needs that many cases. */
    const uint64_t parts =
        group->sample->terms.is_by_class ? 2 * json_array_size(group->votes->predictions.hypotheses) : 1;
    const uint64_t size = num_max_u64(*ret_size, parts * SPOT_SAMPLE_TO_KEEP * group->sample->terms.one_in);
    *ret_size = (uint32_t)num_min_u64(size, num_min_u64(num_max_u64(cases, 2), CHECK_SAMPLE_MAX));
    return STATUS_OK;
}

static enum status spot_member_open(struct spot_group *group, uint32_t size, struct reply *reply) {
    struct importer *importer = &group->session->run.importer;
    const enum status status =
        spot_member_call(group, "?ack=committed", json_pack("{s:i}", "size", (int)size), reply);
    if (status == STATUS_OK || strcmp(importer->error.name, status_name(STATUS_STALE)) != 0) return status;
    return importer_fail(
        importer, STATUS_STALE,
        "another spot check was opened at the same moment, and there is one at a time; `credimus status` says whose it is");
}

static enum status spot_member_find(struct spot_group *group, struct reply *reply) {
    struct importer *importer = &group->session->run.importer;
    const bool draws = option_given(group->session->run.invocation, SPOT_DRAW);
    if (group->sample->sheet.count > 0) {
        char digits[24];
        struct slice rest = group->sample->sheet.draw;
        (void)scan_prefix(&rest, SAMPLE_GROUP_MARK);
        (void)snprintf(digits, sizeof digits, "%.*s", (int)scan_before(rest, "-").bytes, (const char *)rest.data);
        if (options_number(digits, 1, INT64_MAX, &group->number) == STATUS_OK) return STATUS_OK;
        return importer_fail(importer, STATUS_BAD_FORMAT, "%s: the column \"draw\" must stay as --draw wrote it",
                             group->sample->input.name);
    }
    TRY(spot_member_call(group, "?limit=1", NULL, reply));
    group->number = (uint64_t)reply_whole(reply->json, draws ? "open" : "last_final");
    if (group->number > 0 && draws)
        importer_note(importer, "spot check %" PRIu64 " is open already, and keeps its sample", group->number);
    if (group->number > 0) return STATUS_OK;
    if (!draws)
        return importer_fail(importer, STATUS_NOT_FOUND,
                             "none of this jury's spot checks is final yet; a checker begins with --draw auto");
    group->next = (uint64_t)reply_whole(reply->json, "ended") + 1;
    group->unchecked = (size_t)reply_whole(reply->json, "unchecked");
    return spot_member_check_files(group);
}

enum status spot_member_choose(struct spot_group *group) {
    struct reply reply = {0};
    const enum status status = spot_member_find(group, &reply);
    reply_free(&reply);
    return status;
}

/* Another member's answers would be refused, but only after all the work. */
static enum status spot_member_check_role(struct spot_group *group, const json_t *check) {
    const char *checker = reply_text(check, "checker", "");
    if (!option_given(group->session->run.invocation, SPOT_DRAW) &&
        !option_given(group->session->run.invocation, SPOT_SAMPLE) &&
        strcmp(reply_text(check, "stage", ""), "answering") == 0)
        return importer_fail(&group->session->run.importer, STATUS_USAGE,
                             "spot check %" PRIu64 " is still open; resume it with --draw auto", group->number);
    json_t *status = client_peek(group->session->run.importer.client, "/v1/status");
    const bool is_own = strcmp(reply_text(status, "name", checker), checker) == 0;
    json_decref(status);
    if (is_own || strcmp(reply_text(check, "stage", ""), "final") == 0) return STATUS_OK;
    return importer_fail(&group->session->run.importer, STATUS_NOT_ALLOWED,
                         "only %s, who opened spot check %" PRIu64 ", can answer it", checker, group->number);
}

static enum status spot_member_fetch_table(struct spot_group *group, struct reply *reply) {
    TRY(spot_member_await(group, "final", "the members to certify the table", reply));
    TRY(spot_member_call(group, "/certificate?ballots=true", NULL, reply));
    const struct input input = {.name = "the member's certificate", .text = reply->text, .bytes = reply->bytes};
    return spot_group_take_certificate(group, &input);
}

/* Yesterday's sheet gives yesterday's table, which must not pass for today's. */
static void spot_member_note_final(struct spot_group *group, const json_t *check) {
    if (group->sample->sheet.count == 0 || strcmp(reply_text(check, "stage", ""), "final") != 0) return;
    importer_note(
        &group->session->run.importer,
        "warning: %s is the sample of spot check %" PRIu64
        ", which was final at %s, so this is that table again. For newer cases, draw a sample under another name",
        group->sample->input.name, group->number, reply_text(check, "ended", "?"));
}

static enum status spot_member_fetch_sample(struct spot_group *group, struct reply *reply) {
    if (group->number == 0) {
        uint32_t size = group->sample->sheet.stamp.size;
        if (size == 0) TRY(spot_member_advise(group, group->unchecked, &size));
        TRY(spot_member_open(group, size, reply));
        group->number = group->next;
    }
    TRY(spot_member_await(group, "answering certifying final", "the members to draw the sample", reply));
    TRY(spot_member_check_role(group, reply->json));
    spot_member_note_final(group, reply->json);
    if (strcmp(reply_text(reply->json, "stage", ""), "answering") != 0) return spot_member_fetch_table(group, reply);
    TRY(spot_member_call(group, "?sample=true", NULL, reply));
    return spot_group_take_sample(group, reply->json);
}

int spot_member_connect(struct spot_group *group) {
    const struct invocation *invocation = group->session->run.invocation;
    const bool writes = option_given(invocation, SPOT_DRAW) || option_given(invocation, SPOT_SAMPLE) ||
                        option_given(invocation, SPOT_ABANDON);
    const int code = client_open(invocation, invocation->arguments[0], writes, &group->session->run.importer.client);
    return code == COMMAND_DONE ? client_meet_group(group->session->run.importer.client) : code;
}

enum status spot_member_draw(struct spot_group *group) {
    struct reply reply = {0};
    const enum status status = spot_member_fetch_sample(group, &reply);
    reply_free(&reply);
    return status;
}

/* The answers. */

/* Those that are blank, or may be mistyped. */
static uint32_t spot_member_count_unanswered(const struct spot_group *group) {
    uint32_t count = 0;
    for (uint32_t i = 0; i < group->sample->draw->stamp.size; i++) {
        const char *word = group->answers->checked.strangers[i];
        const bool fits_none = word != NULL && (strcmp(word, "?") == 0 || strcmp(word, SPOT_NO_CLASS) == 0);
        count += group->answers->checked.truths[i] < 0 && (!fits_none || group->sample->terms.is_by_class);
    }
    return count;
}

/* Takes the body. */
static enum status spot_member_send(struct spot_group *group, json_t *body, struct reply *reply) {
    struct importer *importer = &group->session->run.importer;
    if (option_given(group->session->run.invocation, SPOT_INSIST))
        return spot_member_call(group, "/answers?ack=committed", body, reply);
    const enum status status = spot_member_call(group, "/answers?ack=committed&doubt=true", body, reply);
    const char *said = status != STATUS_OK ? importer->error.text : "", *doubt = strstr(said, "doubtful answers:");
    return doubt == NULL
               ? status
               : importer_fail(
                     importer, STATUS_CONFLICT,
                     "%s Nothing was sent, since the group takes the answers only once. Look at some rows again; if they are right, run this again with --insist",
                     doubt);
}

enum status spot_member_answer(struct spot_group *group) {
    struct importer *importer = &group->session->run.importer;
    struct reply reply = {0};
    const uint32_t lacking = spot_member_count_unanswered(group);
    if (spot_warn_of_answers(group->answers) == group->sample->draw->stamp.size && lacking == 0)
        return importer_fail(
            importer, STATUS_MISSING,
            "no case of the sample has one of the jury's classes. Nothing was sent, since the group takes the answers only once");
    if (lacking > 0) {
        known_print_warnings(importer, group->session->warnings, 0);
        return importer_fail(
            importer, STATUS_MISSING,
            "the sample is unfinished: %u of its %u cases have none of the jury's classes. Nothing was sent, since the group takes the answers only once. %s",
            lacking, group->sample->draw->stamp.size,
            group->sample->terms.is_by_class ? "A bound by class needs a class for every case"
                                             : "Where no class fits, answer ?");
    }
    json_t *answers = json_array();
    for (const int8_t *truth = group->answers->checked.truths;
         truth < group->answers->checked.truths + group->sample->draw->stamp.size; truth++)
        MUST(json_array_append_new(answers, *truth >= 0 ? json_string(group->votes->classes[*truth]) : json_null()));
    enum status status = spot_member_send(
        group, json_pack("{s:s, s:o}", "seed", group->sample->draw->stamp.seed, "answers", answers), &reply);
    if (status == STATUS_OK) status = spot_member_fetch_table(group, &reply);
    reply_free(&reply);
    return status;
}

/* Giving up. */

enum status spot_member_abandon(struct spot_group *group) {
    struct importer *importer = &group->session->run.importer;
    struct reply reply = {0};
    enum status status = spot_member_call(group, "?limit=1", NULL, &reply);
    group->number = (uint64_t)reply_whole(reply.json, "open");
    if (status == STATUS_OK && group->number == 0)
        status = importer_fail(importer, STATUS_NOT_FOUND, "this jury has no open spot check");
    if (status == STATUS_OK) status = spot_member_call(group, "/abandon?ack=committed", json_object(), &reply);
    if (status == STATUS_OK && reply.status == 202)
        status = importer_fail(importer, STATUS_NOT_FINAL,
                               "the group has not executed that yet; see `credimus status`, and try again");
    if (status == STATUS_OK) status = spot_member_call(group, "", NULL, &reply);
    const char *stage = reply_text(reply.json, "stage", "");
    if (status == STATUS_OK && strcmp(stage, "final") == 0)
        status = importer_fail(importer, STATUS_CONFLICT, "that spot check has become final meanwhile");
    if (status == STATUS_OK && group->session->run.invocation->json)
        command_print_json(json_incref(reply.json), JSON_COMPACT);
    else if (status == STATUS_OK && strcmp(stage, "lapsed") == 0)
        (void)printf("Spot check %" PRIu64
                     " has lapsed, so its %lld cases get no table. A checker can open the next one.\n",
                     group->number, reply_whole(reply.json, "cases"));
    else if (status == STATUS_OK)
        (void)printf(
            "Spot check %" PRIu64
            " is still open. It lapses once its checker or a quorum abandons it; members who have so far: %zu.\n",
            group->number, json_array_size(json_object_get(reply.json, "abandoned_by")));
    reply_free(&reply);
    return status;
}
