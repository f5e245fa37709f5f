#include "hosts/bans.h"

#include "api/render.h"
#include "base/check.h"
#include "hosts/applied.h"
#include "hosts/hosts.h"
#include "http/contents.h"
#include "http/server/state.h"
#include "machine/topic_reads.h"
#include "sightings/fleet_blocking.h"
#include "text/scan.h"
#include "wire/field.h"

/* Lines in one portion: a few milliseconds. */
enum { BANS_PORTION = 64 };
/* Less than the 30 s after which many clients give up. */
enum { BANS_WAIT_MS = 20000 };
/* A short line can have a long answer, and any host may ask. */
enum { BANS_ANSWER_MIB_MAX = 32 };

void bans_free(struct bans_run *run) {
    ban_survey_free(run->survey);
    text_free(&run->text);
}

static bool bans_is_host_of(const struct api_token *token, const char *topic) {
    return token_topics_admit(&token->topics, slice_of_text(topic)) &&
           (token->role == ROLE_OWN || token->has_own_too);
}

/* An own list takes memory, so a question alone must not make one. */
static bool bans_has_hosts(struct request *request) {
    const struct token_table *table = caller_table(request->http);
    uint64_t now_us = http_now(request->http).wall_us;
    for (const struct own_topic *own = hosts_of(request->http)->fleet.own.first; own != NULL; own = own->next)
        if (strcmp(own->name, request->topic) == 0) return true;
    for (uint32_t i = 0; i < table->count; i++)
        if (bans_is_host_of(&table->at[i], request->topic) && token_state_at(&table->at[i], now_us) == TOKEN_VALID)
            return true;
    return false;
}

static bool bans_is_look_up(const struct request *request) {
    return request->route->has_body || request->subject != NULL;
}

static bool bans_is_too_long(const struct bans_run *run) { return run->text.bytes >> 20 >= BANS_ANSWER_MIB_MAX; }

/* A host may not read the member's reports, but the names of public lists betray nothing. A feed of such lists has them in each
 * report's content (feeds/feed/feed_set.c). */
static void bans_name_public_lists(struct request *request, struct blocking_listing *listing) {
    const struct machine *machine = http_machine(request->http);
    const struct item_subject name = {slice_of_text(request->topic), slice_of_text(listing->entry)};
    struct contents_search search = {.member = http_self(request->http)};
    struct machine_report report;
    uint64_t index;
    if (name.text.bytes == 0 || machine_subject_id(machine, &name, &search.question) != STATUS_OK ||
        machine_find_question(machine, &search.question, &index) != STATUS_OK || !machine_is_subject(index))
        return;
    for (uint32_t i = 0; i < machine_subject(machine, index).reports && listing->public_lists[0] == '\0'; i++) {
        machine_subject_report(machine, index, i, &report);
        if (report.member != search.member || report.ratios[0] <= 0) continue;
        const struct source_page *page =
            source_book_find(&hosts_of(request->http)->sources.book, name.topic, report.tag);
        if (page == NULL || page->last.lists_count == 0) continue;
        struct slice content = contents_find(http_index(request->http), &search, report.tag);
        const struct slice names =
            scan_prefix(&content, "listed by ") ? scan_before(content, ";") : slice_of_text("");
        if (field_text_valid(names, sizeof listing->public_lists - 1))
            memcpy(listing->public_lists, names.data, names.bytes);
        else
            (void)snprintf(listing->public_lists, sizeof listing->public_lists, "some lists of the feed %s",
                           page->last.name);
    }
}

static bool bans_explain_lines(struct request *request, const struct fleet_blocking *blocking) {
    struct bans_run *run = &hosts_part(request)->bans;
    for (uint32_t i = 0; i < BANS_PORTION && run->rest.bytes > 0; i++) {
        struct subject subject;
        struct blocking answer;
        subject_of(scan_trim(scan_until(&run->rest, "\n")), &subject);
        if (subject.bytes == 0) continue;
        blocking_explain(&blocking->view, &subject, &answer);
        run->is_blocked |= answer.is_blocked;
        /* That reads batches, so it is only for a single subject. */
        if (run->text.bytes == 0 && run->rest.bytes == 0)
            bans_name_public_lists(request, &answer.lists[BLOCKING_OWN]);
        if (run->text.bytes > 0) text_put_text(&run->text, ",\n");
        blocking_put(&run->text, &answer);
    }
    return run->rest.bytes == 0 || bans_is_too_long(run);
}

/* The handler has found the topic in this turn. */
static bool bans_portion(struct request *request) {
    struct bans_run *run = &hosts_part(request)->bans;
    struct machine_topic topic;
    struct fleet_blocking blocking;
    MUST(machine_find_topic(http_machine(request->http), slice_of_text(request->topic), &topic));
    fleet_blocking_open(&blocking, &hosts_of(request->http)->fleet, &topic.record,
                        bans_has_hosts(request) ? own_lists_open(request) : NULL);
    bool is_done =
        run->survey != NULL ? ban_survey_work(run->survey, &blocking) : bans_explain_lines(request, &blocking);
    fleet_blocking_close(&blocking);
    return is_done;
}

/* False: the request waits for the own list, or is answered. */
static bool bans_begin(struct request *request) {
    struct bans_run *run = &hosts_part(request)->bans;
    struct refusal refusal;
    const struct slice lines =
        request->subject != NULL ? slice_of_text(request->subject) : slice_of(request->body, request->body_bytes);
    if (lookup_check_lines(lines, &refusal) != STATUS_OK) {
        answer_refusal(request, &refusal);
        return false;
    }
    run->rest = scan_trim(lines);
    if (bans_is_look_up(request) && run->rest.bytes == 0) return true;
    if (!hosts_have_record(request)) return false;
    if (bans_has_hosts(request) && own_lists_open(request)->shown == 0) {
        if (!waiting_add(request, BANS_WAIT_MS))
            answer_sentence(request, STATUS_BUSY,
                            "this member is still gathering its own list; try again in a moment");
        return false;
    }
    if (!bans_is_look_up(request))
        run->survey = ban_survey_new(request->questions.text, &request->from, (size_t)request->limit);
    return true;
}

static void bans_answer(struct request *request) {
    struct bans_run *run = &hosts_part(request)->bans;
    struct text text = {0};
    if (bans_is_too_long(run)) {
        answer_sentence(request, STATUS_TOO_LARGE,
                        "the answer would be too long; ask about fewer subjects at a time");
        return;
    }
    text_format(&text, "{\"has_hosts\": %s, \"may_read\": %s", bans_has_hosts(request) ? "true" : "false",
                request->caller.is_for_lists ? "false" : "true");
    render_word(&text, "topic", request->topic);
    if (run->survey != NULL) {
        ban_survey_put(run->survey, &text);
        /* A host could tell from it what single partners report. */
        if (!request->caller.is_for_lists)
            benefit_put(&hosts_of(request->http)->fleet.benefit, slice_of_text(request->topic),
                        http_now(request->http).wall_us / 1000000, &text);
    } else {
        text_put_text(&text, ", \"subjects\": [");
        if (run->text.bytes > 0) text_put(&text, run->text.data, run->text.bytes);
        text.failed |= run->text.failed;
        text_put_text(&text, "]");
        if (run->text.bytes > 0) applied_put_missing(&text, request, run->is_blocked);
    }
    text_put_text(&text, "}\n");
    answer_json(request, MHD_HTTP_OK, &text);
}

/* Whoever asks about one address may be locked out, and does not wait for the long reads. */
void bans_handle(struct request *request) {
    const struct bans_run *run = &hosts_part(request)->bans;
    struct machine_topic topic;
    bool is_first = !request->is_long_read;
    if (!topics_find_kind(request, MODE_POOL, &topic)) return;
    if (is_first ? !bans_begin(request) : !hosts_have_record(request)) return;
    bool is_done = is_first && run->survey == NULL && (run->rest.bytes == 0 || bans_portion(request));
    if (is_done || portions_run(request, bans_portion)) bans_answer(request);
}
