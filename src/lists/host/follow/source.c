/* What to ask a source (follow/source.h). The first request is for a mirror's head, which a member doesn't have. The host's own
 * member is asked for its successors before that, so also after each failure: it can't get a new genesis without one. */
#include "follow/source.h"

#include <inttypes.h>
#include <stdio.h>

#include "wire/lists/delta.h"

enum { SOURCE_HTTP_OK = 200, SOURCE_HTTP_NOT_MODIFIED = 304, SOURCE_HTTP_UNPROCESSABLE = 422 };

struct source_request source_ask(struct list_source *source, const struct verified_copy *copy, struct slice topic,
                                 bool waits) {
    const struct copy_facts *facts = copy_facts(copy);
    struct source_request request = {.condition = source->list_condition};
    char file[96] = "certificate";
    uint64_t height = source->lineage != NULL && copy_heir(copy) != NULL ? 0 : facts->height;
    if (source->step == SOURCE_CHANGES && height == 0) source->step = SOURCE_LIST;
    if (source->step != SOURCE_DELTA) source->from = height;
    switch (source->step) {
    case SOURCE_SUCCESSORS: return (struct source_request){.path = "/v1/successors", .condition = ""};
    case SOURCE_HEAD:
        (void)snprintf(file, sizeof file, "head");
        request.condition = source->head_condition;
        break;
    case SOURCE_CHANGES:
        (void)snprintf(file, sizeof file, "certificate?since=%" PRIu64 "&first_epoch=%" PRIu64 "%s", facts->height,
                       facts->epoch, waits ? "&wait=true" : "");
        break;
    case SOURCE_DELTA:
        (void)snprintf(file, sizeof file, "deltas/%" PRIu64 "-%" PRIu64, source->from, source->to);
        request.condition = "";
        break;
    case SOURCE_LIST: break;
    }
    (void)snprintf(request.path, sizeof request.path, "/v1/topics/%.*s/%s", (int)topic.bytes,
                   (const char *)topic.data, file);
    return request;
}

/* A subject that nothing covers. A web server ignores it, and sends the list. */
struct source_request source_ask_history(struct slice topic) {
    struct source_request request = {.condition = ""};
    (void)snprintf(request.path, sizeof request.path, "/v1/topics/%.*s/certificate?subject=-", (int)topic.bytes,
                   (const char *)topic.data);
    return request;
}

static enum source_verdict source_turn(struct list_source *source, enum source_step step,
                                       enum source_verdict verdict) {
    source->step = step;
    return verdict;
}

static enum source_verdict source_rest(struct list_source *source) {
    return source_turn(source, source->is_mirror ? SOURCE_HEAD : SOURCE_CHANGES, SOURCE_IDLE);
}

/* The next file of a mirror. */
static enum source_verdict source_plan_mirror(struct list_source *source, uint64_t height) {
    const struct mirror_head *head = &source->head;
    if (height >= mirror_head_newest(head)) return source_rest(source);
    if (height < head->heights[0]) return source_turn(source, SOURCE_LIST, SOURCE_GO_ON);
    uint32_t next = 1;
    while (head->heights[next] <= height) next++;
    source->from = head->heights[next - 1];
    source->to = head->heights[next];
    return source_turn(source, SOURCE_DELTA, SOURCE_GO_ON);
}

static enum source_verdict source_hear_head(struct list_source *source, const struct source_answer *answer,
                                            uint64_t height) {
    if (answer->status == SOURCE_HTTP_NOT_MODIFIED && source->is_mirror) return source_plan_mirror(source, height);
    bool was_mirror = source->is_mirror;
    source->is_mirror =
        answer->status == SOURCE_HTTP_OK && mirror_head_read(answer->body, &source->head) == STATUS_OK;
    if (!source->is_mirror) return source_turn(source, SOURCE_CHANGES, was_mirror ? SOURCE_IDLE : SOURCE_GO_ON);
    (void)snprintf(source->head_condition, sizeof source->head_condition, "%s", answer->condition);
    return source_plan_mirror(source, height);
}

/* Every answer that leads to another request at once has brought us further, or came after another source had. */
static enum source_verdict source_judge(struct list_source *source, const struct copy_outcome *outcome,
                                        uint64_t height) {
    if (outcome->verdict == COPY_REFUSED) return SOURCE_REFUSED;
    if (outcome->verdict == COPY_MISFIT) {
        /* A mirror that has skipped our height may not know of an entry that came and went. */
        if (height == source->from || source->step == SOURCE_LIST) return SOURCE_REFUSED;
        return source_turn(source, source->is_mirror ? SOURCE_LIST : SOURCE_CHANGES, SOURCE_GO_ON);
    }
    /* Its roster is outdated, as that of an honest member can be. */
    if (outcome->why != NULL && height == source->from && source->step != SOURCE_DELTA) return SOURCE_FAILED;
    if (source->step == SOURCE_DELTA)
        return height >= source->to ? source_plan_mirror(source, height) : SOURCE_REFUSED;
    if (outcome->height <= source->from) return source_rest(source);
    return source->is_mirror ? source_plan_mirror(source, height)
                             : source_turn(source, SOURCE_CHANGES, SOURCE_CURRENT);
}

static void source_hear_list(struct list_source *source, struct verified_copy *copy,
                             const struct source_answer *answer, uint64_t not_before_us,
                             struct source_result *result) {
    bool is_whole = !delta_is_named(answer->body), wanted_changes = source->step == SOURCE_CHANGES;
    if (is_whole) (void)snprintf(source->list_condition, sizeof source->list_condition, "%s", answer->condition);
    result->outcome = copy_take(copy, answer->body, not_before_us);
    result->verdict = source_judge(source, &result->outcome, copy_facts(copy)->height);
    /* It may be a mirror whose head was missing for a moment. */
    if (is_whole && wanted_changes) source->step = SOURCE_HEAD;
    (void)snprintf(result->why, sizeof result->why, "its answer is refused: %s",
                   result->outcome.why != NULL ? result->outcome.why : "it is older than its name says");
}

void source_explain_status(const struct source_answer *answer, char ret_why[SOURCE_WHY_BYTES]) {
    int bytes = answer->body.bytes < SOURCE_WHY_BYTES / 2 ? (int)answer->body.bytes : SOURCE_WHY_BYTES / 2;
    (void)snprintf(ret_why, SOURCE_WHY_BYTES, "it answers with status %u%s%s%.*s", answer->status,
                   answer->status == SOURCE_HTTP_UNPROCESSABLE ? " (if it runs an older release, upgrade it)" : "",
                   bytes > 0 ? ": " : "", bytes, bytes > 0 ? (const char *)answer->body.data : "");
}

static struct source_result source_hear_step(struct list_source *source, struct verified_copy *copy,
                                             const struct source_answer *answer, uint64_t not_before_us) {
    struct source_result result = {.verdict = SOURCE_FAILED, .outcome.verdict = COPY_NO_NEWER};
    uint64_t height = copy_facts(copy)->height;
    if (source->step == SOURCE_SUCCESSORS) {
        source->lineage->refusal = NULL;
        if (answer->status == SOURCE_HTTP_OK) lineage_hear(source->lineage, answer->body, answer->heard_us);
        result.verdict = source_turn(source, SOURCE_HEAD, SOURCE_GO_ON);
    } else if (source->step == SOURCE_HEAD) {
        result.verdict = source_hear_head(source, answer, height);
    } else if (answer->status == SOURCE_HTTP_OK) {
        source_hear_list(source, copy, answer, not_before_us, &result);
    } else if (answer->status == SOURCE_HTTP_NOT_MODIFIED && source->list_condition[0] != '\0') {
        result.verdict = source_rest(source);
    } else {
        source_explain_status(answer, result.why);
    }
    return result;
}

/* A delta that is lost or wrong stays so, and would hold us up for hours. It counts as the source's failure unless the whole
 * list gets us past it. */
struct source_result source_hear(struct list_source *source, struct verified_copy *copy,
                                 const struct source_answer *answer, uint64_t not_before_us) {
    enum source_step asked = source->step;
    enum source_verdict setback = source->setback;
    struct source_result result = source_hear_step(source, copy, answer, not_before_us);
    bool has_failed = result.verdict == SOURCE_FAILED || result.verdict == SOURCE_REFUSED;
    source->setback = SOURCE_GO_ON;
    if (has_failed && (asked == SOURCE_DELTA || (asked == SOURCE_CHANGES && result.outcome.verdict == COPY_MISFIT))) {
        source->setback = result.verdict;
        memcpy(source->setback_why, result.why, sizeof result.why);
        result.verdict = source_turn(source, SOURCE_LIST, SOURCE_GO_ON);
    } else if (setback != SOURCE_GO_ON && result.outcome.height <= source->from) {
        result.verdict = setback;
        memcpy(result.why, source->setback_why, sizeof result.why);
    }
    if (source->lineage != NULL && result.outcome.verdict == COPY_NEWER) source->lineage->refusal = NULL;
    return result;
}
