#include "http/juries/spot_checks.h"

#include <inttypes.h>
#include <sys/random.h>

#include "api/check_doubt.h"
#include "api/check_form.h"
#include "api/check_render.h"
#include "api/render.h"
#include "base/check.h"
#include "base/num.h"
#include "desk/check_desk.h"
#include "http/server/arguments.h"
#include "http/server/resource.h"
#include "http/server/state.h"
#include "http/write_answers.h"
#include "index/jury_search.h"
#include "publish/check_json.h"
#include "replica/check_draw.h"
#include "wire/certificate.h"

/* Less than the 30 s after which many clients give up. */
enum { SPOT_CHECKS_WAIT_MS = 20000 };
enum { SPOT_CHECKS_PAGE_MAX = 100 };

/* The desk's ports. */

static struct replica *spot_checks_replica(void *http) { return http_replica(http); }
static struct replica_time spot_checks_now(void *http) { return http_now(http); }
static void spot_checks_flush(void *http) { submitting_announce(http, 0); }

static bool spot_checks_may_submit(void *http) {
    enum status why;
    return writes_are_possible(http, HTTP_DISK_LOW, &why);
}

static void spot_checks_wake(void *context, bool has_product) {
    struct http *http = context;
    if (has_product)
        http->has_news_for_reads = true;
    else
        http_hurry(http);
}

void spot_checks_open_desk(struct http *http) {
    http->desk.ports = (struct desk_ports){http,
                                           http->loop,
                                           &http->index->source,
                                           http->self,
                                           spot_checks_replica,
                                           spot_checks_now,
                                           spot_checks_may_submit,
                                           spot_checks_flush,
                                           spot_checks_wake};
}

/* Arguments. */

static enum status spot_checks_take_count(struct slice text, uint64_t most, uint64_t *ret_count) {
    TRY(form_read_number(text, most, ret_count));
    return *ret_count > 0 ? STATUS_OK : STATUS_BAD_VALUE;
}

enum status spot_checks_key(struct request *request, struct slice key, struct refusal *ret_refusal) {
    if (slice_equal(key, slice_of_text("last")) ||
        spot_checks_take_count(key, INT64_MAX, &request->check.number) == STATUS_OK)
        return STATUS_OK;
    return refusal_say(ret_refusal, STATUS_BAD_FORMAT, "a spot check is named by its number, from 1, or as \"last\"");
}

static enum status spot_checks_take_until(struct request *request, const char *value) {
    return spot_checks_take_count(slice_of_text(value), INT64_MAX, &request->check.number);
}

static enum status spot_checks_take_limit(struct request *request, const char *value) {
    return spot_checks_take_count(slice_of_text(value), SPOT_CHECKS_PAGE_MAX, &request->limit);
}

static enum status spot_checks_take_sample(struct request *request, const char *value) {
    return argument_take_bool(value, &request->check.has_sample);
}

static enum status spot_checks_take_doubt(struct request *request, const char *value) {
    return argument_take_bool(value, &request->check.doubts);
}

const struct argument_kind spot_checks_doubt = {spot_checks_take_doubt, "true or false"};
const struct argument_kind spot_checks_until = {spot_checks_take_until, "a whole number from 1"};
const struct argument_kind spot_checks_limit = {spot_checks_take_limit, "a whole number from 1 to 100"};
const struct argument_kind spot_checks_sample = {spot_checks_take_sample, "true or false"};

/* Finding one. False: the request is answered, or waits. */

struct found_check {
    const struct open_check *open; /* NULL: it has ended */
    uint64_t leaf;
    struct group_check record;
};

static bool spot_checks_find_jury(struct request *request, struct machine_topic *ret_topic) {
    if (!topics_find_kind(request, MODE_PANEL, ret_topic)) return false;
    if (topic_has_checkers(&ret_topic->record.terms)) return true;
    answer_sentence(request, STATUS_CONFLICT,
                    "this jury has no spot checks of its own, since it was proposed without --checkers");
    return false;
}

static enum status spot_checks_read(const struct request *request, uint64_t number, struct found_check *found) {
    const struct machine *machine = http_machine(request->http);
    const struct slice topic = slice_of_text(request->topic);
    const struct open_check *open = machine_open_check(machine, topic);
    found->open = open != NULL && open->record.link.number == number ? open : NULL;
    if (found->open == NULL)
        return jury_find_check(&http_index(request->http)->source, machine_checks(machine, topic), number,
                               &found->leaf, &found->record);
    found->record = open->record;
    return STATUS_OK;
}

/* A gate waits for one that may still come. */
static void spot_checks_answer_lacked(struct request *request) {
    const bool may_come = questions_may_come(request->http);
    struct refusal refusal;
    (void)refusal_say(&refusal, STATUS_NOT_FOUND,
                      "this member's log lacks that spot check; ask a member that retains more");
    answer_refusal_with(request, &refusal, "spot_check", may_come ? "fetching" : "dropped");
}

static bool spot_checks_find(struct request *request, struct found_check *found) {
    struct machine_topic topic;
    if (!spot_checks_find_jury(request, &topic)) return false;
    if (request->check.number == 0) request->check.number = topic.record.checks.last_final;
    const enum status status = spot_checks_read(request, request->check.number, found);
    if (status == STATUS_OK) return true;
    if (request->check.number == 0)
        answer_sentence(request, STATUS_NOT_FOUND, "none of this jury's spot checks is final yet");
    else if (request->check.number > topic.record.checks.opened)
        answer_sentence(request, STATUS_NOT_FOUND, "this jury has no spot check with that number");
    else if (status == STATUS_NOT_FOUND)
        spot_checks_answer_lacked(request);
    else
        answer_sentence(request, STATUS_UNAVAILABLE, "this part of the log is being repaired; try again in a moment");
    return false;
}

/* Votes are wanted by a write, which can wait only for its items. */
static bool spot_checks_get(struct request *request, const struct group_check *check, enum check_product product,
                            struct slice *ret_product) {
    const enum status status = check_desk_ask(&request->http->desk, check, product, ret_product);
    if (status == STATUS_OK) return true;
    if (status == STATUS_MISSING && check->stage < CHECK_FINAL)
        answer_sentence(
            request, STATUS_NOT_FOUND,
            "neither this member nor those that it reaches have the ballots of that spot check. If they are lost, abandon it, so that the next can begin");
    else if (status == STATUS_MISSING)
        answer_sentence(request, STATUS_NOT_FOUND,
                        "neither this member nor those that it reaches have the ballots of that spot check");
    else if (status == STATUS_DIVERGED)
        answer_sentence(request, STATUS_CONFLICT, "this member computes another table than the group has certified");
    else if (status != STATUS_BUSY || product == PRODUCT_VOTES || !waiting_add(request, SPOT_CHECKS_WAIT_MS))
        answer_sentence(request, STATUS_BUSY,
                        "this member is still working on that spot check; try again in a moment");
    return false;
}

/* Reads. */

static void spot_checks_put(struct text *text, const struct request *request, const struct found_check *found) {
    text_put_text(text, "{");
    if (found->open != NULL)
        check_render_open(text, http_machine(request->http), found->open);
    else
        check_json_put(text, &found->record);
}

void spot_checks_handle_list(struct request *request) {
    struct machine_topic topic;
    struct found_check found;
    struct text text = {0};
    if (!spot_checks_find_jury(request, &topic)) return;
    const uint64_t opened = topic.record.checks.opened;
    const uint64_t newest = request->check.number > 0 ? num_min_u64(request->check.number, opened) : opened;
    text_put_text(&text, "{");
    check_render_history(&text, http_machine(request->http), &topic.record);
    text_put_text(&text, ", \"spot_checks\": [");
    for (uint64_t i = 0; i < request->limit && spot_checks_read(request, newest - i, &found) == STATUS_OK; i++) {
        if (i > 0) text_put_text(&text, ",\n");
        spot_checks_put(&text, request, &found);
        text_put_text(&text, "}");
    }
    text_put_text(&text, "]}\n");
    answer_json(request, MHD_HTTP_OK, &text);
}

void spot_checks_handle_one(struct request *request) {
    struct slice sample = slice_of_text("null");
    struct found_check found;
    struct text text = {0};
    if (!spot_checks_find(request, &found)) return;
    if (request->check.has_sample && group_check_is_drawn(&found.record) &&
        !spot_checks_get(request, &found.record, PRODUCT_SAMPLE, &sample))
        return;
    spot_checks_put(&text, request, &found);
    if (request->check.has_sample) {
        text_put_text(&text, ", \"sample\": ");
        text_put(&text, sample.data, sample.bytes);
        check_render_answers(&text, &found.record);
    }
    text_put_text(&text, "}\n");
    answer_json(request, MHD_HTTP_OK, &text);
}

static void spot_checks_certify(struct request *request, uint64_t leaf, struct slice lines) {
    const struct http_backend *backend = http_backend(request->http);
    struct text text = {.is_unbounded = true};
    struct http_certificate certificate;
    if (!request->has_asked) request->asked_height = machine_height(http_machine(request->http));
    request->has_asked = true;
    const struct http_claim claim = {.name.topic = slice_of_text(request->topic),
                                     .last_leaf = leaf,
                                     .since = request->asked_height,
                                     .first_epoch = request->epoch};
    const enum status status = backend->certificate(backend->context, &claim, &certificate);
    if (status != STATUS_OK) {
        if (status != STATUS_NOT_FINAL || !waiting_add(request, SPOT_CHECKS_WAIT_MS))
            certificates_answer_failed(request, status);
        return;
    }
    const size_t at = certificate_entries_offset(certificate.file);
    text_put(&text, certificate.file.data, at);
    text_put(&text, lines.data, lines.bytes);
    text_put(&text, certificate.file.data + at, certificate.file.bytes - at);
    answer_text(request, MHD_HTTP_OK, "text/plain; charset=utf-8", &text);
}

void spot_checks_handle_certificate(struct request *request) {
    struct found_check found;
    struct slice lines;
    if (!spot_checks_find(request, &found)) return;
    if (found.open != NULL)
        answer_sentence(request, STATUS_TOO_EARLY, "that spot check is still open, so it has no table yet");
    else if (found.record.stage == CHECK_LAPSED)
        answer_sentence(request, STATUS_EXPIRED, "that spot check has lapsed, so its cases have no checked table");
    else if (!share_has_memory(&request->share))
        answer_over_share(request, "memory");
    else if (spot_checks_get(request, &found.record, request->docket.has_ballots ? PRODUCT_BALLOTS : PRODUCT_ROWS,
                             &lines))
        spot_checks_certify(request, found.leaf, lines);
}

/* Writes. */

void spot_checks_handle_open(struct request *request) {
    struct json json = json_of(request->body, request->body_bytes);
    struct draft draft = {.scratch = NULL};
    struct machine_topic topic;
    struct hash nonce, commitment;
    struct refusal refusal;
    uint32_t size;
    if (!spot_checks_find_jury(request, &topic)) return;
    MUST(getentropy(&nonce, sizeof nonce));
    if (check_form_take_opening(&json, http_machine(request->http), &topic.record, http_self(request->http), &size,
                                &refusal) != STATUS_OK)
        answer_refusal(request, &refusal);
    else if (replica_draft_check(http_replica(request->http), &topic.record, size, &nonce, &commitment,
                                 &draft.item) != STATUS_OK)
        answer_sentence(request, STATUS_NOT_ALLOWED,
                        "this member's key is not in the roster, so it can't submit anything");
    else
        writes_submit_drafted(request, &draft);
}

static enum status spot_checks_take_answers(const struct request *request, const struct group_check *check,
                                            int8_t ret_answers[CHECK_SAMPLE_MAX], struct refusal *ret_refusal) {
    const struct check_member *checker = &check->members[check->checker];
    struct json json = json_of(request->body, request->body_bytes);
    if (checker->place != http_self(request->http))
        return refusal_say(ret_refusal, STATUS_NOT_ALLOWED,
                           "only %s, who opened spot check %" PRIu64 ", can answer it", checker->name,
                           check->link.number);
    if (check->stage == CHECK_LAPSED)
        return refusal_say(ret_refusal, STATUS_EXPIRED, "spot check %" PRIu64 " has lapsed, so it takes no answers",
                           check->link.number);
    TRY(check_form_take_answers(&json, check, ret_answers, ret_refusal));
    if (!check->has_answers || memcmp(check->answers, ret_answers, check->size) == 0) return STATUS_OK;
    return refusal_say(ret_refusal, STATUS_CONFLICT,
                       "spot check %" PRIu64 " has other answers already, and they can't be changed",
                       check->link.number);
}

static void spot_checks_acknowledge_repeat(struct request *request) {
    request->submission = (struct submission){
        .duplicates = 1, .is_executed = true, .height = machine_height(http_machine(request->http))};
    writes_await(request);
}

static bool spot_checks_trust_answers(struct request *request, const struct group_check *check,
                                      const int8_t *answers) {
    struct refusal refusal;
    struct slice votes;
    if (!request->check.doubts) return true;
    if (!spot_checks_get(request, check, PRODUCT_VOTES, &votes)) return false;
    if (check_doubt_answers(check, answers, votes, &refusal) == STATUS_OK) return true;
    answer_refusal(request, &refusal);
    return false;
}

void spot_checks_handle_answers(struct request *request) {
    int8_t answers[CHECK_SAMPLE_MAX] = {0};
    struct found_check found;
    struct refusal refusal;
    if (!spot_checks_find(request, &found)) return;
    if (spot_checks_take_answers(request, &found.record, answers, &refusal) != STATUS_OK) {
        answer_refusal(request, &refusal);
    } else if (found.record.has_answers) {
        spot_checks_acknowledge_repeat(request);
    } else if (spot_checks_trust_answers(request, &found.record, answers)) {
        writes_submit_drafted(request,
                              &(struct draft){.item = group_check_item(&found.record, CHECK_ANSWER,
                                                                       slice_of(answers, found.record.size))});
    }
}

void spot_checks_handle_abandon(struct request *request) {
    struct found_check found;
    if (!spot_checks_find(request, &found)) return;
    if (found.record.stage == CHECK_FINAL)
        answer_sentence(request, STATUS_CONFLICT, "that spot check is final, so it can't be abandoned");
    else if (found.open == NULL || member_set_has(&found.open->abandoning, http_self(request->http)))
        spot_checks_acknowledge_repeat(request);
    else if (machine_roster(http_machine(request->http))->rules < RULES_LASTING_CHECKS)
        answer_sentence(request, STATUS_OLDER_RULES,
                        "abandoning a spot check needs rules 12, to which the members can vote to move");
    else
        writes_submit_drafted(
            request, &(struct draft){.item = group_check_item(&found.record, CHECK_ABANDON, slice_of("", 0))});
}
