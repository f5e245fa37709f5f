#include "http/questions/truths.h"

#include <inttypes.h>
#include <stdlib.h>

#include "api/purpose.h"
#include "api/render.h"
#include "api/topic.h"
#include "api/truth_form.h"
#include "base/check.h"
#include "crypto/secret.h"
#include "http/server/state.h"
#include "machine/questions/track_reads.h"
#include "replica/question_draw.h"
#include "wire/field.h"

struct truth_row {
    uint32_t index; /* in the request */
    struct item_truth truth;
    struct track_question question; /* as it stood; its number is 0 unless it waits */
    /* STATUS_OK: taken. STATUS_DUPLICATE and STATUS_NOT_DUE are counted, and any other refuses the row. */
    enum status fate;
    const char *detail;         /* of a refusal, unless its status says enough */
    struct replica_place place; /* of its item; zeros without one */
};

struct truths {
    struct truth_form form; /* it borrows from the request's body, which the route keeps */
    uint32_t found;         /* the row of the latest event; they come in the rows' order */
    struct truth_row rows[];
};

void truths_free(struct truths *truths) {
    if (truths == NULL) return;
    free(truths->form.rows);
    free(truths);
}

/* Judging. */

static const char truths_on_its_way[] =
    "another answer to this question is on its way; it can be corrected in a moment";

struct truths_topic {
    struct http *http;
    const struct record_topic *record;
    bool is_correction;
    uint32_t slot;      /* of its waiting questions; TOPICS_MAX if it has none */
    struct hash secret; /* of the draw */
};

static enum status truths_refuse(struct truth_row *row, enum status why, const char *detail) {
    row->detail = detail;
    return why;
}

/* The state has only the waiting questions. A question of another topic is as unknown as one that nobody has reported on. */
static enum status truths_judge_absent(const struct truths_topic *topic, struct truth_row *row) {
    struct index_question known;
    if (!index_look(topic->http->index, &row->truth.question, &known) || !record_belief_is_tracked(&known.belief) ||
        !slice_equal(known.belief.topic, topic->record->name))
        return truths_refuse(
            row, STATUS_UNKNOWN_QUESTION,
            "no such question in this topic; a subject is spelled exactly as the stations report it");
    if (!known.belief.is_closed) return STATUS_NOT_SEALED;
    if (!topic->is_correction || known.belief.reason == REASON_NO_QUORUM) return STATUS_NOT_DUE;
    return truths_refuse(row, STATUS_EXPIRED,
                         "too late: the time in which this question's answer could be corrected has passed");
}

static uint32_t truths_slot_of(const struct http *http, struct slice topic) {
    struct waiting_question first = {.link = 0};
    return machine_waiting_next(http_machine(http), topic, false, &first) ? first.topic : TOPICS_MAX;
}

/* Whether any answer to this item's question is in the lane, and not executed yet. */
static bool truths_is_in_flight(const struct http *http, const struct item *item) {
    const struct hashed_item hashed = hashed_item_of(item, slice_of("", 0));
    struct dedup_place place;
    struct replica_lane lane;
    replica_lane(http_replica(http), http->self, &lane);
    return dedup_find(&http->index->dedup, &hashed, &place) != DEDUP_UNKNOWN && place.seq > lane.committed_seq;
}

static enum status truths_check(const struct truths_topic *topic, const struct truth_row *row) {
    return machine_check_item(http_machine(topic->http), topic->http->self,
                              &(struct item){.kind = ITEM_TRUTH, .truth = row->truth}, slice_of(NULL, 0));
}

/* Only a row that replaces a vote is sent as a correction, so that a retry has the same bytes with and without `correct`. */
static enum status truths_judge_waiting(const struct truths_topic *topic, const struct waiting_question *one,
                                        struct truth_row *row) {
    const struct track_terms *terms = &topic->record->terms.track;
    row->question = one->question;
    if (!one->is_drawn && !question_draw_takes(&topic->secret, &one->id, terms->check_one_in)) return STATUS_NOT_DUE;
    enum status status = truths_check(topic, row);
    row->truth.is_correction = status == STATUS_ANSWERED && topic->is_correction;
    if (row->truth.is_correction) status = truths_check(topic, row);
    if (status == STATUS_DUPLICATE &&
        truths_is_in_flight(topic->http, &(struct item){.kind = ITEM_TRUTH, .truth = row->truth}))
        return truths_refuse(row, STATUS_ANSWERED, truths_on_its_way);
    if (status == STATUS_OLDER_RULES)
        return truths_refuse(row, status,
                             "outage: this answer needs rules 14, to which the members can vote to move");
    if (status != STATUS_ANSWERED) return status;
    return truths_refuse(
        row, status,
        "the question already has another answer; to replace it, add --correct, or \"correct\": true over HTTP");
}

/* The count of the hypotheses for a word that is no truth. A topic of rules 13 may have a hypothesis called "outage". */
static int32_t truths_value_of(const struct topic_terms *terms, struct slice word) {
    if (word.data == NULL) return TRUTH_UNKNOWN;
    const uint32_t index = topic_hypothesis_index(terms, word);
    return index == terms->hypotheses_count && slice_equal(word, slice_of_text(TRUTH_OUTAGE_WORD)) ? TRUTH_OUTAGE
                                                                                                   : (int32_t)index;
}

static bool truths_find(const struct truths_topic *topic, const struct question_id *id,
                        struct waiting_question *ret_one) {
    return machine_find_waiting(http_machine(topic->http), id, ret_one) && ret_one->topic == topic->slot;
}

/* A question whose subject the log has lost is listed as due by its id, so an id can stand for a subject. */
static enum status truths_judge(const struct truths_topic *topic, const struct truth_form_row *said,
                                struct truth_row *row) {
    const struct topic_terms *terms = &topic->record->terms;
    struct waiting_question one;
    struct question_id id;
    row->truth.question = said->question;
    row->truth.value = truths_value_of(terms, said->truth);
    if (row->truth.value == (int32_t)terms->hypotheses_count) return STATUS_UNKNOWN_HYPOTHESIS;
    if (said->subject.data != NULL) {
        if (!field_text_valid(said->subject, SUBJECT_BYTES_MAX))
            return truths_refuse(row, STATUS_BAD_VALUE, "subject: it is empty, too long, or has a control character");
        MUST(machine_subject_id(http_machine(topic->http), &(struct item_subject){topic->record->name, said->subject},
                                &row->truth.question));
    }
    if (truths_find(topic, &row->truth.question, &one)) return truths_judge_waiting(topic, &one, row);
    if (bytes_from_hex(said->subject, id.bytes, sizeof id.bytes) != STATUS_OK || !truths_find(topic, &id, &one))
        return truths_judge_absent(topic, row);
    row->truth.question = id;
    return truths_judge_waiting(topic, &one, row);
}

static int truths_compare(const void *a, const void *b) {
    const struct truth_row *first = a, *second = b;
    if (first->question.number != second->question.number)
        return first->question.number < second->question.number ? -1 : 1;
    return first->index < second->index ? -1 : 1;
}

/* Nobody can tell which of two different answers to one question is the slip, so neither is sent. The rows are in order. */
static void truths_refuse_rivals(struct truth_row *rows, uint32_t count) {
    for (uint32_t first = 0, end; first < count; first = end) {
        bool is_alike = true;
        for (end = first + 1; end < count && rows[end].question.number == rows[first].question.number; end++)
            is_alike &= rows[end].truth.value == rows[first].truth.value;
        for (uint32_t i = first; i < end && !is_alike && rows[first].question.number > 0; i++)
            if (rows[i].fate == STATUS_OK)
                rows[i].fate = truths_refuse(&rows[i], STATUS_ANSWERED,
                                             "this question is answered twice here, with different values");
    }
}

static enum status truths_judge_all(struct http *http, const struct record_topic *record, struct truths *truths) {
    struct truths_topic topic = {http, record, truths->form.is_correction, truths_slot_of(http, record->name), {{0}}};
    TRY(replica_draw_secret(http_replica(http), &topic.secret));
    for (uint32_t i = 0; i < truths->form.count; i++) {
        truths->rows[i].index = i;
        truths->rows[i].fate = truths_judge(&topic, &truths->form.rows[i], &truths->rows[i]);
    }
    crypto_wipe(&topic.secret, sizeof topic.secret);
    qsort(truths->rows, truths->form.count, sizeof *truths->rows, truths_compare);
    truths_refuse_rivals(truths->rows, truths->form.count);
    return STATUS_OK;
}

/* Submitting. */

static enum status truths_submit(struct request *request, struct truths *truths) {
    for (struct truth_row *row = truths->rows; row < truths->rows + truths->form.count; row++) {
        if (row->fate != STATUS_OK) continue;
        row->fate = writes_submit_once(request, &(struct item){.kind = ITEM_TRUTH, .truth = row->truth}, &row->place);
        if (row->fate == STATUS_CONFLICT)
            row->fate = truths_refuse(row, STATUS_ANSWERED, truths_on_its_way);
        else if (row->fate != STATUS_DUPLICATE)
            TRY(row->fate);
    }
    return STATUS_OK;
}

static enum status truths_check_checker(const struct http *http, struct slice topic, struct refusal *ret_refusal) {
    const struct machine *machine = http_machine(http);
    const struct member_set *checkers = &machine_track_roles(machine, topic)->checkers;
    struct text names = {0};
    if (member_set_has(checkers, http->self))
        return machine_roster(machine)->rules < RULES_STAKES || machine_member(machine, http->self).proof == 0
                   ? STATUS_OK
                   : refusal_say(ret_refusal, STATUS_NOT_ALLOWED,
                                 "the group has a proof against this member, so its answers no longer count");
    render_put_names(&names, machine_roster(machine), checkers);
    (void)refusal_say(ret_refusal, STATUS_NOT_CHECKER,
                      "only the topic's checkers can answer its questions, and %s%.*s",
                      names.bytes == 0                  ? "none of them is a member"
                      : member_set_count(checkers) == 1 ? "that is "
                                                        : "those are ",
                      (int)names.bytes, names.bytes > 0 ? names.data : "");
    text_free(&names);
    return STATUS_NOT_CHECKER;
}

/* False: the request is refused. Without its index, a member could not tell a question that is not due from an unknown one. */
static bool truths_admit(struct request *request, struct machine_topic *ret_topic) {
    struct refusal refusal;
    if (!topics_find_kind(request, MODE_TRACKED, ret_topic)) return false;
    enum status status = truths_check_checker(request->http, ret_topic->record.name, &refusal);
    if (status == STATUS_OK && !follow_is_whole(request->http->index))
        status = refusal_say(&refusal, STATUS_BUSY, "the member is rebuilding its index; try again in a moment");
    if (status != STATUS_OK) answer_refusal(request, &refusal);
    return status == STATUS_OK;
}

/* NULL: the request is refused. */
static struct truths *truths_read(struct request *request) {
    struct json json = json_of(request->body, request->body_bytes);
    struct truth_form form;
    struct refusal refusal;
    struct truths *truths = NULL;
    if (truth_form_take(&json, &form, &refusal) == STATUS_OK) {
        truths = calloc(1, sizeof *truths + form.count * sizeof *truths->rows);
        (void)refusal_of(&refusal, STATUS_BUSY, NULL);
    }
    if (truths != NULL) {
        truths->form = form;
        return truths;
    }
    free(form.rows);
    answer_refusal(request, &refusal);
    return NULL;
}

void truths_handle(struct request *request) {
    struct machine_topic topic;
    if (!truths_admit(request, &topic)) return;
    struct truths *truths = request->submission.truths = truths_read(request);
    if (truths == NULL) return;
    const struct replica_mark mark = replica_mark(http_replica(request->http));
    submitting_begin(request->http);
    enum status status = truths_judge_all(request->http, &topic.record, truths);
    if (status == STATUS_OK && !truths->form.is_dry_run) status = truths_submit(request, truths);
    writes_conclude(request, mark, ITEM_TRUTH, status);
}

/* Events. */

/* While items move, an old place may be another row's new one. */
static bool truths_is_about(const struct truth_row *row, const struct replica_event *event) {
    if (row->place.seq == 0) return false;
    if (event->moved == NULL) return row->place.seq == event->seq && row->place.index == event->item;
    const struct item *item = event->moved->item;
    return item->kind == ITEM_TRUTH && item->truth.value == row->truth.value &&
           question_id_equal(&item->truth.question, &row->truth.question);
}

static void truths_follow(struct truth_row *row, const struct replica_event *event) {
    const bool is_said = event->kind == EVENT_ITEM_MOVED && replica_was_said(event->status);
    row->place = event->status == STATUS_OK ? (struct replica_place){event->to_seq, event->to_item}
                                            : (struct replica_place){0};
    if (event->status == STATUS_NOT_DUE)
        row->fate = truths_refuse(row, STATUS_EXPIRED,
                                  "too late: the question had stopped waiting when the group executed this answer");
    else if (event->status != STATUS_OK && !is_said)
        row->fate = event->status;
}

/* Rows that repeat each other share an item, and are neighbours. */
void truths_on_event(struct truths *truths, const struct replica_event *event) {
    if (truths == NULL) return;
    const uint32_t count = truths->form.count;
    struct truth_row *rows = truths->rows;
    for (uint32_t i = 0; i < count && event->kind == EVENT_QUEUE_MOVED; i++)
        if (rows[i].place.seq >= event->seq) rows[i].place.seq += event->to_seq - event->seq;
    for (uint32_t tried = 0; tried < count && event->kind != EVENT_QUEUE_MOVED;
         tried++, truths->found = (truths->found + 1) % count) {
        if (!truths_is_about(&rows[truths->found], event)) continue;
        for (uint32_t i = truths->found; i < count && truths_is_about(&rows[i], event); i++)
            truths_follow(&rows[i], event);
        return;
    }
}

/* The answer. */

static bool truths_is_refused(const struct truth_row *row) {
    return row->fate != STATUS_OK && row->fate != STATUS_DUPLICATE && row->fate != STATUS_NOT_DUE;
}

static void truths_put_refused(struct text *text, const struct request *request, const struct truth_row *row) {
    const struct truth_form_row *said = &request->submission.truths->form.rows[row->index];
    struct machine_topic topic;
    struct refusal refusal;
    (void)refusal_say(&refusal, row->fate, "%s", row->detail != NULL ? row->detail : status_text(row->fate));
    if (row->fate == STATUS_UNKNOWN_HYPOTHESIS &&
        machine_find_topic(http_machine(request->http), slice_of_text(request->topic), &topic) == STATUS_OK)
        (void)topic_refuse_hypothesis(&topic.record.terms, "truth", said->truth, &refusal);
    text_format(text, "{\"index\": %" PRIu32 ", \"subject\": ", row->index);
    purpose_put_string_or_null(text, said->subject);
    render_word(text, "error", status_name(row->fate));
    text_put_text(text, ", \"detail\": ");
    text_put_string(text, slice_of_text(refusal.detail));
    text_put_text(text, "}");
}

static int truths_compare_indexes(const void *a, const void *b) {
    return ((const struct truth_row *)a)->index < ((const struct truth_row *)b)->index ? -1 : 1;
}

/* A client that has more rows than fit a request sorts them by these. */
static void truths_put_numbers(struct text *text, const struct truths *truths) {
    text_put_text(text, ", \"dry_run\": true, \"numbers\": [");
    for (uint32_t i = 0; i < truths->form.count; i++)
        text_format(text, "%s%" PRIu64, i > 0 ? "," : "", truths->rows[i].question.number);
    text_put_text(text, "]");
}

void truths_put(struct text *text, const struct request *request) {
    struct truths *truths = request->submission.truths;
    uint32_t accepted = 0, repeated = 0, not_due = 0, calls = 0, contradicted = 0, refused = 0;
    qsort(truths->rows, truths->form.count, sizeof *truths->rows, truths_compare_indexes);
    text_put_text(text, "{\"refused\": [");
    for (const struct truth_row *row = truths->rows; row < truths->rows + truths->form.count; row++) {
        const bool tests_call = row->fate == STATUS_OK && row->question.call != TRACK_NONE && row->truth.value >= 0;
        accepted += row->fate == STATUS_OK;
        repeated += row->fate == STATUS_DUPLICATE;
        not_due += row->fate == STATUS_NOT_DUE;
        calls += tests_call;
        contradicted += tests_call && row->question.call != row->truth.value;
        if (!truths_is_refused(row)) continue;
        if (refused++ > 0) text_put_text(text, ", ");
        truths_put_refused(text, request, row);
    }
    text_format(text, "], \"accepted\": %" PRIu32 ", \"repeated\": %" PRIu32 ", \"not_due\": %" PRIu32, accepted,
                repeated, not_due);
    text_format(text, ", \"calls\": %" PRIu32 ", \"contradicted\": %" PRIu32, calls, contradicted);
    if (truths->form.is_dry_run) truths_put_numbers(text, truths);
}
