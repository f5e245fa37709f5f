/* A minority may hold entries back, but only a few and in plain sight. GET /v1/topics/{topic}/objections shows them, with
 * the reasons that operators gave. And an objection beyond the budget is stored like any report, so its sender has to be
 * told that it does nothing. */
#include <inttypes.h>

#include "api/finding.h"
#include "api/render.h"
#include "base/check.h"
#include "base/num.h"
#include "belief/lists/hearing.h"
#include "codec/utf8.h"
#include "crypto/sha256.h"
#include "http/contents.h"
#include "http/server/resource.h"
#include "http/server/state.h"

/* A reason is a line or two; the report's content has the rest. */
enum { REASON_BYTES_MAX = 300 };
/* A member can bury its reason in large batches. */
enum { REASONS_BYTES_PER_PAGE = 8 * 1024 * 1024 };
/* What the search costs, in visits of a subject. */
enum { REASON_BYTES_PER_WORK = 64, REASON_MENTION_WORK = 16 };

/* The sender. */

static bool objections_is_one(const struct item_tell *tell) {
    if (tell->loglik_count == 1) return tell->loglik[0] < 0;
    for (uint32_t j = 1; j < tell->loglik_count; j++)
        if (tell->loglik[j] > tell->loglik[0]) return true;
    return false;
}

static bool objections_is_too_wide(struct request *request, const struct item_subject *subject,
                                   struct member_set objectors) {
    const struct machine *machine = http_machine(request->http);
    uint32_t minority = quorum_minority(machine_heads(machine));
    (void)member_set_add(&objectors, http_self(request->http));
    if (machine_budgets(machine, subject->topic) == NULL || member_set_count(&objectors) > minority ||
        !budgets_is_too_wide(subject->text))
        return false;
    (void)refusal_say(
        &request->submission.ignored, STATUS_TOO_MANY,
        "an objection to more than a /%d, or an IPv6 /%d, is stored, but holds nothing back until %" PRIu32
        " members object",
        BUDGETS_V4_BITS_MIN, BUDGETS_V6_BITS_MIN, minority + 1);
    return true;
}

void objections_foresee(struct request *request, const struct record_topic *topic, const struct item_tell *tell) {
    const struct machine *machine = http_machine(request->http);
    struct objections_sent *sent = &request->submission.objections;
    struct machine_finding finding;
    if (topic->witnesses == 0 || !objections_is_one(tell)) return;
    if (machine_list_find(machine, &tell->subject, &finding) != STATUS_OK || finding.place != LIST_LISTED) return;
    if (objections_is_too_wide(request, &tell->subject, finding.objectors)) return;
    if (!slice_equal(slice_of_text(sent->topic), topic->name)) {
        *sent = (struct objections_sent){.count = 0};
        memcpy(sent->topic, topic->name.data, topic->name.bytes);
    }
    uint32_t budget = list_terms_objections(&topic->terms.list);
    uint32_t room = tell->marks.is_by_hand ? budget : hearing_bulk_budget(&topic->terms);
    if (machine_objections_held(machine, topic->name, http_self(request->http)) + ++sent->count <= room) return;
    (void)refusal_say(&request->submission.ignored, STATUS_TOO_MANY,
                      "this member's objections can hold back only %" PRIu32 " entries of %s%s; "
                      "those beyond that are stored, but have no effect",
                      room, sent->topic, room < budget ? ", and a few more with `credimus unblock`" : "");
}

/* Reasons. */

static bool objections_is_by_hand(const struct machine *machine, uint64_t index, uint32_t member) {
    struct machine_report report;
    struct hash tag;
    sha256_of(slice_of_text(OBSERVATION_UNBLOCK), &tag);
    for (uint32_t i = machine_subject(machine, index).reports; i-- > 0;) {
        machine_subject_report(machine, index, i, &report);
        if (report.member == member && memcmp(report.tag, tag.bytes, OBSERVATION_TAG_BYTES) == 0) return true;
    }
    return false;
}

/* Of the subject that the walk is at. */
static struct slice objections_find_content(struct request *request, uint32_t member) {
    struct contents_search search = {.question = request->witnesses.last, .member = member};
    struct hash tag;
    sha256_of(slice_of_text(OBSERVATION_UNBLOCK), &tag);
    const struct slice content = contents_find(http_index(request->http), &search, tag.bytes);
    request->witnesses.reading += search.bytes;
    request->witnesses.work += search.bytes / REASON_BYTES_PER_WORK + (uint64_t)search.mentions * REASON_MENTION_WORK;
    return content;
}

static void objections_put_reason(struct text *text, struct slice content) {
    struct slice reason = slice_of(content.data, num_min_size(content.bytes, REASON_BYTES_MAX));
    while (reason.bytes > 0 && reason.bytes < content.bytes && (content.data[reason.bytes] & 0xc0) == 0x80)
        reason.bytes--;
    text_put_text(text, ", \"reason\": ");
    if (reason.bytes > 0 && utf8_valid(reason) && memchr(reason.data, '\0', reason.bytes) == NULL)
        text_put_string(text, reason);
    else
        text_put_text(text, "null");
}

/* The entries. */

static void objections_put_objectors(struct request *request, uint64_t index, const struct member_set *objectors) {
    const struct machine *machine = http_machine(request->http);
    struct text *text = &request->witnesses.text;
    uint32_t first = member_set_next(objectors, 0);
    text_put_text(text, ", \"objections\": [");
    for (uint32_t m = first; m < MEMBERS_MAX; m = member_set_next(objectors, m + 1)) {
        bool is_by_hand = objections_is_by_hand(machine, index, m);
        if (m > first) text_put_text(text, ", ");
        render_open_member(text, render_roster(machine), m);
        text_format(text, ", \"uses_budget\": %s, \"unblock\": %s",
                    machine_subject_holder(machine, index) == m ? "true" : "false", is_by_hand ? "true" : "false");
        objections_put_reason(text, is_by_hand ? objections_find_content(request, m) : (struct slice){0});
        text_put_text(text, "}");
    }
    text_put_text(text, "]");
}

/* An objection to the names below a subject is none to the subject itself. */
static void objections_add_below(const struct machine *machine, uint64_t index, struct member_set *objectors) {
    struct machine_report report;
    for (uint32_t i = machine_subject(machine, index).reports; i-- > 0;) {
        machine_subject_report(machine, index, i, &report);
        if (report.marks.reach != REACH_ITSELF && report.ratios[0] < 0)
            (void)member_set_add(objectors, report.member);
    }
}

static bool objections_page_is_full(const struct request *request) {
    return request->witnesses.put == request->limit || request->witnesses.reading >= REASONS_BYTES_PER_PAGE;
}

static bool objections_put_subject(struct request *request, uint64_t index, const struct item_subject *name) {
    const struct machine *machine = http_machine(request->http);
    struct witnesses_run *run = &request->witnesses;
    struct machine_finding finding;
    struct list_entry entry;
    if (!machine_subject_entry(machine, index, &entry)) return true;
    if (!entry.is_disputed && !(entry.below.is_said && entry.below.place == LIST_DISPUTED)) return true;
    MUST(machine_list_find(machine, name, &finding));
    if (!entry.is_disputed) objections_add_below(machine, index, &finding.objectors);
    text_put_text(&run->text, run->put++ > 0 ? ",\n{\"subject\": " : "{\"subject\": ");
    text_put_string(&run->text, name->text);
    text_put_text(&run->text, ", \"question\": ");
    text_put_hex(&run->text, run->last.bytes, QUESTION_ID_BYTES);
    text_format(&run->text, ", \"witnesses\": %" PRIu32,
                entry.is_disputed ? member_set_count(&finding.witnesses) : entry.below.witnesses);
    objections_put_objectors(request, index, &finding.objectors);
    text_put_text(&run->text, "}");
    return !objections_page_is_full(request);
}

static bool objections_portion(struct request *request) {
    struct index *index = http_index(request->http);
    if (follow_is_whole(index) && !follow_reach(index, request->asked_height, CATALOG_BY_NUMBER)) return false;
    return witnesses_walk(request, objections_put_subject) || objections_page_is_full(request);
}

/* Returns how many entries they hold back together. */
static uint64_t objections_put_budgets(struct text *text, const struct machine *machine,
                                       const struct record_topic *topic) {
    const struct roster *roster = render_roster(machine);
    const char *separator = "";
    uint64_t sum = 0;
    if (topic->witnesses == 0) {
        text_put_text(text, "{\"budget\": null, \"members\": []");
        return 0;
    }
    text_format(text, "{\"budget\": %" PRIu32 ", \"members\": [", list_terms_objections(&topic->terms.list));
    for (uint32_t m = 0; m < roster->members; m++) {
        if (!roster_has(roster, m)) continue;
        uint32_t held = machine_objections_held(machine, topic->name, m);
        text_put_text(text, separator);
        render_open_member(text, roster, m);
        text_format(text, ", \"held\": %" PRIu32 "}", held);
        separator = ", ";
        sum += held;
    }
    text_put_text(text, "]");
    return sum;
}

/* False if no subject has to be looked at. */
static bool objections_begin(struct request *request, const struct machine_topic *topic) {
    const struct machine *machine = http_machine(request->http);
    struct witnesses_run *run = &request->witnesses;
    uint64_t held = objections_put_budgets(&run->text, machine, &topic->record);
    text_put_text(&run->text, ", \"entries\": [");
    run->has_last = cursor_to_id(&request->from, &run->last);
    request->asked_height = machine_height(machine);
    return topic->disputed > 0 || held > 0;
}

void objections_handle(struct request *request) {
    struct witnesses_run *run = &request->witnesses;
    struct machine_topic topic;
    if (!topics_find_kind(request, MODE_POOL, &topic)) return;
    bool has_subjects = request->is_long_read || objections_begin(request, &topic);
    if (has_subjects && !portions_run(request, objections_portion)) return;
    struct cursor next = cursor_of_id(&run->last);
    text_put_text(&run->text, "], \"next\": ");
    render_next(&run->text, &next, objections_page_is_full(request));
    text_put_text(&run->text, "}\n");
    answer_json(request, MHD_HTTP_OK, &run->text);
}

/* The owner's words. */

bool objections_defer(struct request *request, const struct item *item) {
    const bool is_tell = item->kind == ITEM_TELL;
    const struct slice observation = is_tell ? item->tell.observation : item->retract.observation;
    if (!slice_equal(observation, slice_of_text(OBSERVATION_UNBLOCK)) || (is_tell && !objections_is_one(&item->tell)))
        return false;
    /* Such a request keeps what it has passed, and must end at the very retraction that fails. */
    if (!is_tell && request->may_be_partial && !request->is_dry) return false;
    uint8_t bytes[ITEM_BYTES_MAX];
    struct writer writer = writer_of(bytes, sizeof bytes);
    item_put(&writer, item);
    text_put(&request->submission.deferred, bytes, writer.bytes);
    return true;
}

enum status objections_pass_on(struct request *request, bool count, struct refusal *ret_refusal) {
    struct text *words = &request->submission.deferred;
    struct reader reader = reader_of(slice_of(words->data, count ? words->bytes : 0));
    enum status status = words->failed ? refusal_of(ret_refusal, STATUS_TOO_LARGE, "the objections") : STATUS_OK;
    struct item word;
    while (status == STATUS_OK && item_take(&reader, &word, NULL) == STATUS_OK)
        status = services_hear_word(request->http, &word, ret_refusal);
    text_free(words);
    return status;
}
