/* GET /v1/verdicts: every change of a verdict, read from the certified part of the log (docs/clients/api.md, "Following
 * verdicts").
 *
 * A position is {the next leaf, the start of the chain id, 0}. The log is the same everywhere, so a position holds at
 * every member of the group, and through whatever befalls one of them. */
#include <inttypes.h>

#include "api/jury.h"
#include "api/purpose.h"
#include "api/render.h"
#include "base/check.h"
#include "codec/rfc3339.h"
#include "http/server/arguments.h"
#include "http/server/resource.h"

/* Leaves in one portion, a millisecond or two, and in one answer. */
enum { VERDICTS_PORTION = 256, VERDICTS_LEAVES_MAX = 32 * VERDICTS_PORTION };

/* Arguments. */

static enum status verdicts_take_after(struct request *request, const char *value) {
    struct verdicts_run *run = &request->verdicts;
    run->has_position = strcmp(value, "now") != 0 && strcmp(value, "start") != 0;
    run->is_from_now = strcmp(value, "now") == 0;
    if (run->has_position) TRY(cursor_read(value, &run->at));
    return run->at.least == 0 && run->at.major <= INT64_MAX ? STATUS_OK : STATUS_BAD_VALUE;
}

static enum status verdicts_take_topic(struct request *request, const char *value) {
    struct refusal refusal;
    return key_topic(request, slice_of_text(value), &refusal);
}

static enum status verdicts_take_wait(struct request *request, const char *value) {
    return argument_take_bool(value, &request->verdicts.may_wait);
}

const struct argument_kind verdicts_after = {verdicts_take_after, "now, start, or a position from an earlier answer"};
const struct argument_kind verdicts_topic = {verdicts_take_topic, "the name of a topic"};
const struct argument_kind verdicts_wait = {verdicts_take_wait, "true or false"};

/* Reading. */

uint64_t verdicts_end(const struct http *http) {
    struct checkpoint checkpoint;
    struct checkpoint_signature signatures[MEMBERS_MAX];
    uint32_t signers;
    return replica_certified(http_replica(http), &checkpoint, signatures, &signers) == STATUS_OK ? checkpoint.size
                                                                                                 : 0;
}

/* Followers block what is "listed", so that word is not for what no file has. */
static void verdicts_put_standing(struct text *text, struct filter *filter, const struct record_belief *belief) {
    bool is_of_list = belief->topic.bytes > 0 && belief->mode == MODE_POOL;
    bool is_listed = belief->items > 0 && list_place_of(belief) == LIST_LISTED;
    enum filter_reason reason = is_listed ? filter_judge(filter, belief->about.subject, NULL) : FILTER_PASSES;
    if (reason == FILTER_PASSES)
        render_word(text, "standing", !is_of_list ? NULL : belief->items > 0 ? lookup_standing(belief) : "unknown");
    else
        text_format(text, ", \"standing\": \"left_out\", \"left_out\": {\"reason\": \"%s\", \"detail\": \"%s\"}",
                    filter_reason_name(reason), filter_reason_words(reason));
}

static void verdicts_put_one(struct verdicts_run *run, struct filter *filter, const struct record_belief *belief) {
    struct text *text = &run->text;
    char time[RFC3339_BYTES];
    text_put_text(text, run->count++ > 0 ? ",\n{\"topic\": " : "{\"topic\": ");
    purpose_put_string_or_null(text, belief->topic);
    text_put_text(text, ", \"subject\": ");
    purpose_put_string_or_null(text, belief->about.subject);
    verdicts_put_standing(text, filter, belief);
    render_outcome(text, belief);
    jury_put_case(text, belief);
    text_format(text, ", \"support\": %" PRIu32 ", \"contributors\": %" PRIu32, belief->support,
                belief->contributors);
    render_word(text, "time",
                belief->verdict_time_us > 0 ? rfc3339_put(belief->verdict_time_us, RFC3339_SECONDS, time) : NULL);
    text_put_text(text, ", \"title\": ");
    text_put_string(text, belief->title);
    text_put_text(text, ", \"question\": ");
    text_put_hex(text, belief->question.bytes, QUESTION_ID_BYTES);
    text_format(text, ", \"height\": %" PRIu64 ", \"position\": ", belief->height);
    cursor_put(text, &run->at);
    text_put_text(text, "}");
}

static bool verdicts_portion(struct request *request) {
    const struct index_source *source = &http_index(request->http)->source;
    struct verdicts_run *run = &request->verdicts;
    uint64_t end = verdicts_end(request->http);
    for (unsigned i = 0; i < VERDICTS_PORTION; i++, run->leaves++) {
        struct record_belief belief;
        enum record_kind kind;
        struct slice leaf;
        if (run->at.major >= end || run->count == request->limit) return true;
        run->failure = source->leaf(source->context, run->at.major, &leaf);
        if (run->failure != STATUS_OK) return true;
        run->at.major++;
        if (record_belief_read(leaf, &kind, &belief) == STATUS_OK &&
            token_topics_admit(&request->caller.topics, belief.topic) &&
            (request->topic[0] == '\0' || slice_equal(belief.topic, slice_of_text(request->topic))))
            verdicts_put_one(run, &http_index(request->http)->filter, &belief);
    }
    return run->leaves >= VERDICTS_LEAVES_MAX;
}

/* False: the request is refused. A topic that has ended still has its past, so only a new follower must name a living one. */
static bool verdicts_begin(struct request *request) {
    struct verdicts_run *run = &request->verdicts;
    struct reader chain = reader_of(slice_of(machine_chain(http_machine(request->http))->bytes, HASH_BYTES));
    struct machine_topic topic;
    uint32_t group;
    MUST(reader_u32(&chain, &group));
    if (run->has_position && run->at.minor != group) {
        answer_sentence(request, STATUS_CONFLICT,
                        "this position is of another group, or from before this one was refounded");
        return false;
    }
    if (run->is_from_now && http_is_recovering(request->http)) {
        answer_recovering(request);
        return false;
    }
    if (!run->has_position && request->topic[0] != '\0' && !topics_find_named(request, &topic)) return false;
    if (!run->has_position) run->at = (struct cursor){run->is_from_now ? verdicts_end(request->http) : 0, group, 0};
    text_put_text(&run->text, "{\"verdicts\": [");
    return true;
}

static void verdicts_refuse(struct request *request) {
    if (request->verdicts.failure == STATUS_NOT_FOUND && questions_may_come(request->http))
        answer_recovering(request);
    else if (request->verdicts.failure == STATUS_NOT_FOUND)
        answer_sentence(
            request, STATUS_NOT_FOUND,
            "the log after this position was pruned here, or precedes this member's snapshot, so changes would be missed. "
            "An archive has them, at the same position");
    else
        answer_sentence(request, STATUS_UNAVAILABLE, "this part of the log is being repaired; try again in a moment");
}

/* What was read before a failure is answered first; the next request then meets the failure at once. */
void verdicts_handle(struct request *request) {
    struct verdicts_run *run = &request->verdicts;
    struct http *http = request->http;
    if (!request->is_waiting && !verdicts_begin(request)) return;
    bool has_news = run->at.major < verdicts_end(http);
    const uint64_t wait_ms = !run->may_wait ? 0 : request->has_patience ? request->patience_ms : PATIENCE_MS_MAX;
    if (!has_news && !request->is_long_read && wait_ms > 0 && waiting_add(request, wait_ms)) return;
    if (has_news && !portions_run(request, verdicts_portion)) return;
    if (run->failure != STATUS_OK && run->leaves == 0) {
        verdicts_refuse(request);
        return;
    }
    text_put_text(&run->text, "], \"position\": ");
    cursor_put(&run->text, &run->at);
    text_format(&run->text, ", \"more\": %s, \"height\": %" PRIu64 ", \"final_height\": %" PRIu64 "}\n",
                run->at.major < verdicts_end(http) ? "true" : "false", machine_height(http_machine(http)),
                http_certified_height(http));
    answer_json(request, MHD_HTTP_OK, &run->text);
}
