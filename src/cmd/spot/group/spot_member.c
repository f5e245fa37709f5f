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
#include "cmd/client/client.h"
#include "cmd/spot/spot_job.h"
#include "import/jury/known.h"
#include "text/scan.h"

enum { SPOT_POLL_MS = 100, SPOT_PATIENCE_MS = 600000, SPOT_PAGE_PATIENCE_MS = 30000, SPOT_ROUTE_BYTES = 256 };
/* With a smaller sample, in multiples of the odds, the immediate verdicts are never found to have kept their bound. */
enum { SPOT_SAMPLE_TO_KEEP = 10 };

static const char *spot_topic(const struct spot_job *job) { return job->run.invocation->values[SPOT_TOPIC]; }

/* False once it has waited long enough. A page should not seem to hang. */
static bool spot_member_waits(struct spot_job *job, const char *what, uint64_t since_ms) {
    const bool is_watched = spot_has_page(job) && job->draw != NULL;
    client_waits_for(job->run.importer.client, what, since_ms);
    (void)nanosleep(&(struct timespec){.tv_nsec = SPOT_POLL_MS * 1000000L}, NULL);
    return client_now_ms() - since_ms < (is_watched ? SPOT_PAGE_PATIENCE_MS : SPOT_PATIENCE_MS);
}

/* About the job's check, or about all while it has none. Takes the body, and replaces the reply. */
static enum status spot_member_call(struct spot_job *job, const char *ending, json_t *body, struct reply *reply) {
    struct importer *importer = &job->run.importer;
    char path[SPOT_ROUTE_BYTES], number[24] = "", *text = body != NULL ? json_dumps(body, JSON_COMPACT) : NULL;
    const uint64_t since_ms = client_now_ms();
    const bool is_file = strstr(ending, "certificate") != NULL;
    enum status status;
    if (job->group.number > 0) (void)snprintf(number, sizeof number, "/%" PRIu64, job->group.number);
    (void)snprintf(path, sizeof path, "/v1/topics/%s/spot-checks%s%s", spot_topic(job), number, ending);
    reply_free(reply);
    *reply = (struct reply){0};
    do {
        status = (is_file ? importer_demand_text
                          : importer_demand)(importer, path, text != NULL ? slice_of_text(text) : slice_of(NULL, 0),
                                             text != NULL ? "application/json" : NULL, reply);
    } while (status != STATUS_OK && importer->error.is_members &&
             scan_is(slice_of_text(importer->error.name), "BUSY NOT_FINAL") &&
             spot_member_waits(job, "the member, which is busy", since_ms));
    free(text);
    json_decref(body);
    return status;
}

/* An opening that is not executed yet has no stage. */
static enum status spot_member_await(struct spot_job *job, const char *stages, const char *what,
                                     struct reply *reply) {
    struct importer *importer = &job->run.importer;
    const uint64_t since_ms = client_now_ms();
    const bool is_on_its_way = reply->status == 202;
    do {
        const enum status status = spot_member_call(job, "", NULL, reply);
        if (status != STATUS_OK &&
            !(is_on_its_way && strcmp(importer->error.name, status_name(STATUS_NOT_FOUND)) == 0))
            return status;
        const struct slice stage = slice_of_text(reply_text(reply->json, "stage", "none"));
        if (scan_is(stage, stages)) return STATUS_OK;
        if (scan_is(stage, "lapsed"))
            return importer_fail(importer, STATUS_EXPIRED,
                                 "spot check %" PRIu64
                                 " has lapsed, so it gets no table; --draw with another -o opens the next one",
                                 job->group.number);
    } while (spot_member_waits(job, what, since_ms));
    return importer_fail(
        importer, STATUS_UNAVAILABLE,
        "spot check %" PRIu64
        " still waits for %s. Nothing is lost, so try again later; `credimus status` says who is absent",
        job->group.number, what);
}

/* The draw. */

static enum status spot_member_check_files(struct spot_job *job) {
    struct stat about;
    for (size_t i = 0; i < SPOT_INPUTS + SPOT_FILE_SAMPLE; i++) {
        const char *path =
            i < SPOT_INPUTS ? job->run.invocation->values[spot_inputs[i]] : job->paths.of[i - SPOT_INPUTS];
        char copy[PATH_MAX];
        if (path == NULL || options_is_url(path) || strcmp(path, "-") == 0) continue;
        (void)snprintf(copy, sizeof copy, "%s", path);
        if (stat(i < SPOT_INPUTS ? copy : dirname(copy), &about) != 0)
            return importer_fail(&job->run.importer, STATUS_IO, "%s: %s; no spot check was opened", path,
                                 strerror(errno));
    }
    return spot_spare_answers(job);
}

static enum status spot_member_advise(struct spot_job *job, size_t cases, uint32_t *ret_size) {
    json_t *topic = NULL;
    TRY(importer_find_rounds(&job->run.importer, spot_topic(job), &topic));
    const enum status status = spot_group_take_terms(job, topic, json_object_get(topic, "terms"));
    json_decref(topic);
    TRY(status);
    TRY(spot_advise_size(job, cases, ret_size));
    /* Classes are seldom equally common, and each needs that many cases. */
    const uint64_t parts = job->terms.is_by_class ? 2 * json_array_size(job->predictions.hypotheses) : 1;
    const uint64_t size = num_max_u64(*ret_size, parts * SPOT_SAMPLE_TO_KEEP * job->terms.one_in);
    *ret_size = (uint32_t)num_min_u64(size, num_min_u64(num_max_u64(cases, 2), CHECK_SAMPLE_MAX));
    return STATUS_OK;
}

static enum status spot_member_open(struct spot_job *job, uint32_t size, struct reply *reply) {
    struct importer *importer = &job->run.importer;
    const enum status status = spot_member_call(job, "?ack=committed", json_pack("{s:i}", "size", (int)size), reply);
    if (status == STATUS_OK || strcmp(importer->error.name, status_name(STATUS_STALE)) != 0) return status;
    return importer_fail(
        importer, STATUS_STALE,
        "another spot check was opened at the same moment, and there is one at a time; `credimus status` says whose it is");
}

/* The check is that of the sheet, the open one or a new one for --draw, and otherwise the last final one. */
static enum status spot_member_choose(struct spot_job *job, struct reply *reply) {
    struct importer *importer = &job->run.importer;
    const bool draws = option_given(job->run.invocation, SPOT_DRAW);
    uint32_t size = job->sheet.stamp.size;
    if (job->sheet.count > 0) {
        char digits[24];
        struct slice rest = job->sheet.draw;
        (void)scan_prefix(&rest, SAMPLE_GROUP_MARK);
        (void)snprintf(digits, sizeof digits, "%.*s", (int)scan_before(rest, "-").bytes, (const char *)rest.data);
        if (options_number(digits, 1, INT64_MAX, &job->group.number) == STATUS_OK) return STATUS_OK;
        return importer_fail(importer, STATUS_BAD_FORMAT, "%s: the column \"draw\" must stay as --draw wrote it",
                             job->sample.name);
    }
    TRY(spot_member_call(job, "?limit=1", NULL, reply));
    job->group.number = (uint64_t)reply_whole(reply->json, draws ? "open" : "last_final");
    if (job->group.number > 0 && draws)
        importer_note(importer, "spot check %" PRIu64 " is open already, and keeps its sample", job->group.number);
    if (job->group.number > 0) return STATUS_OK;
    if (!draws)
        return importer_fail(importer, STATUS_NOT_FOUND,
                             "none of this jury's spot checks is final yet; a checker begins with --draw auto");
    const uint64_t next = (uint64_t)reply_whole(reply->json, "ended") + 1;
    TRY(spot_member_check_files(job));
    if (size == 0) TRY(spot_member_advise(job, (size_t)reply_whole(reply->json, "unchecked"), &size));
    TRY(spot_member_open(job, size, reply));
    job->group.number = next;
    return STATUS_OK;
}

/* Another member's answers would be refused, but only after all the work. */
static enum status spot_member_check_role(struct spot_job *job, const json_t *check) {
    const char *checker = reply_text(check, "checker", "");
    if (!option_given(job->run.invocation, SPOT_DRAW) && !option_given(job->run.invocation, SPOT_SAMPLE) &&
        strcmp(reply_text(check, "stage", ""), "answering") == 0)
        return importer_fail(&job->run.importer, STATUS_USAGE,
                             "spot check %" PRIu64 " is still open; resume it with --draw auto", job->group.number);
    json_t *status = client_peek(job->run.importer.client, "/v1/status");
    const bool is_own = strcmp(reply_text(status, "name", checker), checker) == 0;
    json_decref(status);
    if (is_own || strcmp(reply_text(check, "stage", ""), "final") == 0) return STATUS_OK;
    return importer_fail(&job->run.importer, STATUS_NOT_ALLOWED,
                         "only %s, who opened spot check %" PRIu64 ", can answer it", checker, job->group.number);
}

static enum status spot_member_fetch_table(struct spot_job *job, struct reply *reply) {
    TRY(spot_member_await(job, "final", "the members to certify the table", reply));
    TRY(spot_member_call(job, "/certificate?ballots=true", NULL, reply));
    const struct input input = {.name = "the member's certificate", .text = reply->text, .bytes = reply->bytes};
    return spot_group_take_certificate(job, &input);
}

/* Yesterday's sheet gives yesterday's table, which must not pass for today's. */
static void spot_member_note_final(struct spot_job *job, const json_t *check) {
    if (job->sheet.count == 0 || strcmp(reply_text(check, "stage", ""), "final") != 0) return;
    importer_note(
        &job->run.importer,
        "warning: %s is the sample of spot check %" PRIu64
        ", which was final at %s, so this is that table again. For newer cases, draw a sample under another name",
        job->sample.name, job->group.number, reply_text(check, "ended", "?"));
}

static enum status spot_member_fetch_sample(struct spot_job *job, struct reply *reply) {
    TRY(spot_member_choose(job, reply));
    TRY(spot_member_await(job, "answering certifying final", "the members to draw the sample", reply));
    TRY(spot_member_check_role(job, reply->json));
    spot_member_note_final(job, reply->json);
    if (strcmp(reply_text(reply->json, "stage", ""), "answering") != 0) return spot_member_fetch_table(job, reply);
    TRY(spot_member_call(job, "?sample=true", NULL, reply));
    return spot_group_take_sample(job, reply->json);
}

int spot_member_connect(struct spot_job *job) {
    const struct invocation *invocation = job->run.invocation;
    const bool writes = option_given(invocation, SPOT_DRAW) || option_given(invocation, SPOT_SAMPLE) ||
                        option_given(invocation, SPOT_ABANDON);
    const int code = client_open(invocation, invocation->arguments[0], writes, &job->run.importer.client);
    return code == COMMAND_DONE ? client_meet_group(job->run.importer.client) : code;
}

enum status spot_member_draw(struct spot_job *job) {
    struct reply reply = {0};
    const enum status status = spot_member_fetch_sample(job, &reply);
    reply_free(&reply);
    return status;
}

/* The answers. */

/* Those that are blank, or may be mistyped. */
static uint32_t spot_member_count_unanswered(const struct spot_job *job) {
    uint32_t count = 0;
    for (uint32_t i = 0; i < job->draw->stamp.size; i++) {
        const char *word = job->checked.strangers[i];
        const bool fits_none = word != NULL && (strcmp(word, "?") == 0 || strcmp(word, SPOT_NO_CLASS) == 0);
        count += job->checked.truths[i] < 0 && (!fits_none || job->terms.is_by_class);
    }
    return count;
}

/* Takes the body. An older member knows no doubts, and says so before it does anything. */
static enum status spot_member_send(struct spot_job *job, json_t *body, struct reply *reply) {
    struct importer *importer = &job->run.importer;
    if (option_given(job->run.invocation, SPOT_INSIST))
        return spot_member_call(job, "/answers?ack=committed", body, reply);
    const enum status status = spot_member_call(job, "/answers?ack=committed&doubt=true", json_incref(body), reply);
    const char *doubt = status != STATUS_OK ? strstr(importer->error.text, "doubt") : NULL;
    const bool is_doubtful = doubt != NULL && strcmp(importer->error.name, status_name(STATUS_CONFLICT)) == 0;
    if (doubt != NULL && !is_doubtful) return spot_member_call(job, "/answers?ack=committed", body, reply);
    json_decref(body);
    return !is_doubtful
               ? status
               : importer_fail(
                     importer, STATUS_CONFLICT,
                     "%s Nothing was sent, since the group takes the answers only once. Look at some rows again; if they are right, run this again with --insist",
                     doubt);
}

enum status spot_member_answer(struct spot_job *job) {
    struct importer *importer = &job->run.importer;
    struct reply reply = {0};
    const uint32_t lacking = spot_member_count_unanswered(job);
    if (spot_warn_of_answers(job) == job->draw->stamp.size && lacking == 0)
        return importer_fail(
            importer, STATUS_MISSING,
            "no case of the sample has one of the jury's classes. Nothing was sent, since the group takes the answers only once");
    if (lacking > 0) {
        known_print_warnings(importer, job->warnings, 0);
        return importer_fail(
            importer, STATUS_MISSING,
            "the sample is unfinished: %u of its %u cases have none of the jury's classes. Nothing was sent, since the group takes the answers only once. %s",
            lacking, job->draw->stamp.size,
            job->terms.is_by_class ? "A bound by class needs a class for every case"
                                   : "Where no class fits, answer ?");
    }
    json_t *answers = json_array();
    for (const int8_t *truth = job->checked.truths; truth < job->checked.truths + job->draw->stamp.size; truth++)
        MUST(json_array_append_new(answers, *truth >= 0 ? json_string(job->classes[*truth]) : json_null()));
    enum status status =
        spot_member_send(job, json_pack("{s:s, s:o}", "seed", job->draw->stamp.seed, "answers", answers), &reply);
    if (status == STATUS_OK) status = spot_member_fetch_table(job, &reply);
    reply_free(&reply);
    return status;
}

/* Giving up. */

enum status spot_member_abandon(struct spot_job *job) {
    struct importer *importer = &job->run.importer;
    struct reply reply = {0};
    enum status status = spot_member_call(job, "?limit=1", NULL, &reply);
    job->group.number = (uint64_t)reply_whole(reply.json, "open");
    if (status == STATUS_OK && job->group.number == 0)
        status = importer_fail(importer, STATUS_NOT_FOUND, "this jury has no open spot check");
    if (status == STATUS_OK) status = spot_member_call(job, "/abandon?ack=committed", json_object(), &reply);
    if (status == STATUS_OK && reply.status == 202)
        status = importer_fail(importer, STATUS_NOT_FINAL,
                               "the group has not executed that yet; see `credimus status`, and try again");
    if (status == STATUS_OK) status = spot_member_call(job, "", NULL, &reply);
    const char *stage = reply_text(reply.json, "stage", "");
    if (status == STATUS_OK && job->run.invocation->json)
        command_print_json(json_incref(reply.json), JSON_COMPACT);
    else if (status == STATUS_OK && strcmp(stage, "lapsed") == 0)
        (void)printf("Spot check %" PRIu64
                     " has lapsed, so its %lld cases get no table. A checker can open the next one.\n",
                     job->group.number, reply_whole(reply.json, "cases"));
    else if (status == STATUS_OK)
        (void)printf(
            "Spot check %" PRIu64
            " is still open. It lapses once its checker or a quorum abandons it; members who have so far: %zu.\n",
            job->group.number, json_array_size(json_object_get(reply.json, "abandoned_by")));
    reply_free(&reply);
    return status;
}
