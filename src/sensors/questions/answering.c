#include "questions/answering.h"

#include <stdlib.h>

#include "base/check.h"
#include "client/submission.h"
#include "import/submit/deliver.h"
#include "text/dictionary.h"
#include "wire/field.h"
#include "wire/terms.h"

/* What a member takes in one request. */
enum { ANSWERING_ROWS = 10000, ANSWERING_PATH_BYTES = 192 };

struct answering_row {
    uint64_t line;
    size_t at; /* in the texts: the subject, and then the truth */
    uint32_t subject_bytes, truth_bytes;
    bool is_unknown;
    uint64_t rank; /* its question's number, as a dry run has told it; the others follow those that wait */
};

/* A word that can't be a hypothesis is sent empty, so that the member refuses only its row. */
void answering_add(struct answering *answering, uint64_t line, struct slice subject, struct slice truth) {
    if (answering->count == answering->capacity) {
        answering->capacity = 2 * answering->capacity + 64;
        answering->rows = realloc(answering->rows, answering->capacity * sizeof *answering->rows);
        CHECK(answering->rows != NULL);
    }
    if (!field_text_valid(truth, HYPOTHESIS_BYTES_MAX)) truth.bytes = 0;
    CHECK(field_text_valid(subject, SUBJECT_BYTES_MAX));
    answering->rows[answering->count++] = (struct answering_row){
        line, answering->texts.bytes, (uint32_t)subject.bytes, (uint32_t)truth.bytes, truth.data == NULL, 0};
    answering->texts.is_unbounded = true;
    text_put(&answering->texts, subject.data, subject.bytes);
    if (truth.bytes > 0) text_put(&answering->texts, truth.data, truth.bytes);
    CHECK(!answering->texts.failed);
}

void answering_free(struct answering *answering) {
    json_decref(answering->outcome);
    free(answering->rows);
    text_free(&answering->texts);
}

static struct slice answering_subject(const struct answering *answering, const struct answering_row *row) {
    return slice_of(answering->texts.data + row->at, row->subject_bytes);
}

struct slice answering_subject_at(const struct answering *answering, size_t row) {
    return answering_subject(answering, &answering->rows[row]);
}

struct slice answering_truth_at(const struct answering *answering, size_t row) {
    const struct answering_row *own = &answering->rows[row];
    return slice_of(own->is_unknown ? NULL : answering->texts.data + own->at + own->subject_bytes, own->truth_bytes);
}

void answering_copy(struct answering *answering, const struct answering *from, size_t row) {
    answering_add(answering, from->rows[row].line, answering_subject_at(from, row), answering_truth_at(from, row));
}

struct slice answering_due_subject(const json_t *due) {
    return slice_of_text(reply_text(due, "subject", ""));
}

enum status answering_each_due(struct importer *importer, const char *topic, bool is_all,
                               void (*visit)(void *context, json_t *due), void *context) {
    char path[ANSWERING_PATH_BYTES], cursor[64] = "";
    do {
        struct reply reply;
        (void)snprintf(path, sizeof path, "/v1/topics/%s/due?all=%s%s%s", topic, is_all ? "true" : "false",
                       cursor[0] != '\0' ? "&cursor=" : "", cursor);
        TRY(importer_get(importer, path, &reply));
        const json_t *due = json_object_get(reply.json, "due");
        for (size_t i = 0; i < json_array_size(due); i++) visit(context, json_array_get(due, i));
        (void)snprintf(cursor, sizeof cursor, "%s",
                       json_array_size(due) > 0 ? reply_text(reply.json, "next", "") : "");
        reply_free(&reply);
    } while (cursor[0] != '\0');
    return STATUS_OK;
}

/* The order. */

static int answering_compare(const void *a, const void *b) {
    const struct answering_row *first = a, *second = b;
    if (first->rank != second->rank) return first->rank < second->rank ? -1 : 1;
    return first->at < second->at ? -1 : 1;
}

/* Subjects without a number are ranked as they are first met. */
static void answering_sort(struct answering *answering) {
    struct dictionary others = {0};
    for (struct answering_row *row = answering->rows; row < answering->rows + answering->count; row++) {
        const struct slice subject = answering_subject(answering, row);
        struct dictionary_entry *entry;
        if (row->rank > 0) continue;
        dictionary_enter(&others, &subject, 1, &entry);
        if (entry->value == 0) entry->value = (uint32_t)others.count;
        row->rank = (uint64_t)INT64_MAX + entry->value;
    }
    dictionary_free(&others);
    qsort(answering->rows, answering->count, sizeof *answering->rows, answering_compare);
    answering->is_sorted = true;
}

/* The rows of one question stay together, so that the member sees if they differ. */
static size_t answering_end_of_piece(const struct answering *answering, size_t from) {
    if (answering->count - from <= ANSWERING_ROWS) return answering->count;
    size_t to = from + ANSWERING_ROWS;
    while (answering->is_sorted && to > from && answering->rows[to].rank == answering->rows[to - 1].rank) to--;
    return to > from ? to : from + ANSWERING_ROWS;
}

/* Sending. */

static void answering_put_piece(struct text *body, const struct answering *answering, size_t from, size_t to) {
    text_format(body, "{\"correct\":%s,%s\"answers\":[", answering->is_correction ? "true" : "false",
                answering->is_dry_run ? "\"dry_run\":true," : "");
    for (const struct answering_row *row = answering->rows + from; row < answering->rows + to; row++) {
        text_put_text(body, row > answering->rows + from ? ",{\"subject\":" : "{\"subject\":");
        text_put_string(body, answering_subject(answering, row));
        text_put_text(body, row->is_unknown ? ",\"truth\":null" : ",\"truth\":");
        if (!row->is_unknown) text_put_string(body, answering_truth_at(answering, (size_t)(row - answering->rows)));
        text_put_text(body, "}");
    }
    text_put_text(body, "]}");
    CHECK(!body->failed);
}

void answering_add_outcome(struct answering *answering, const json_t *outcome) {
    static const char *const totals[] = {"accepted", "repeated", "not_due", "calls", "contradicted"};
    if (answering->outcome == NULL)
        answering->outcome = json_pack("{s:[], s:s, s:b}", "refused", "ack", answering->ack, "reached", true);
    json_t *own = answering->outcome, *refused = json_object_get(outcome, "refused");
    for (size_t i = 0; i < sizeof totals / sizeof *totals; i++)
        MUST(json_object_set_new(own, totals[i],
                                 json_integer(reply_whole(own, totals[i]) + reply_whole(outcome, totals[i]))));
    if (json_is_array(refused)) MUST(json_array_extend(json_object_get(own, "refused"), refused));
    if (json_is_false(json_object_get(outcome, "reached"))) MUST(json_object_set_new(own, "reached", json_false()));
}

size_t answering_drop_unsealed(struct answering *answering) {
    json_t *refused = json_object_get(answering->outcome, "refused"), *kept = json_array();
    for (size_t i = 0; i < json_array_size(refused); i++) {
        const char *error = reply_text(json_array_get(refused, i), "error", "");
        if (strcmp(error, status_name(STATUS_NOT_SEALED)) != 0 &&
            strcmp(error, status_name(STATUS_UNKNOWN_QUESTION)) != 0)
            MUST(json_array_append(kept, json_array_get(refused, i)));
    }
    const size_t dropped = json_array_size(refused) - json_array_size(kept);
    MUST(json_object_set_new(answering->outcome, "refused", kept));
    return dropped;
}

static void answering_count(struct answering *answering, size_t from, size_t to, const json_t *reply) {
    json_t *refused = json_object_get(reply, "refused");
    for (size_t i = 0; i < json_array_size(refused); i++) {
        json_t *row = json_array_get(refused, i);
        const size_t index = (size_t)reply_whole(row, "index");
        (void)json_object_del(row, "index");
        if (index < to - from && answering->rows[from + index].line > 0)
            (void)json_object_set_new(row, "line", json_integer((json_int_t)answering->rows[from + index].line));
    }
    const json_t *numbers = json_object_get(reply, "numbers");
    for (size_t i = 0; i < json_array_size(numbers) && from + i < to && !answering->is_sorted; i++)
        answering->rows[from + i].rank = (uint64_t)json_integer_value(json_array_get(numbers, i));
    answering_add_outcome(answering, reply);
    if (!answering->is_dry_run && !evidence_ack_reached(reply_text(reply, "ack", "local"), answering->ack))
        MUST(json_object_set_new(answering->outcome, "reached", json_false()));
}

/* Once the group has stood still, the rest is only stored. */
static enum status answering_send_piece(struct answering *answering, size_t from, size_t to) {
    struct delivery delivery = deliver_begin(answering->importer, answering->ack);
    const bool is_reached = json_is_true(json_object_get(answering->outcome, "reached"));
    char path[ANSWERING_PATH_BYTES];
    struct text body = {0};
    struct reply reply;
    answering_put_piece(&body, answering, from, to);
    (void)snprintf(path, sizeof path, "topics/%s/answers?ack=%s", answering->topic,
                   is_reached && !answering->is_dry_run ? answering->ack : "local");
    enum status status = deliver_post(&delivery, path, slice_of(body.data, body.bytes), &reply);
    text_free(&body);
    TRY(status);
    if (deliver_is_taken(&reply))
        answering_count(answering, from, to, reply.json);
    else
        status = importer_fail_as(
            answering->importer, &reply, "%s%s", reply_detail(&reply),
            from > 0 && !answering->is_dry_run ? "; part of the file was sent, and it is safe to send it again" : "");
    reply_free(&reply);
    return status;
}

static enum status answering_send_all(struct answering *answering) {
    json_decref(answering->outcome);
    answering->outcome = NULL;
    answering_add_outcome(answering, NULL);
    for (size_t from = 0, to; from < answering->count; from = to) {
        to = answering_end_of_piece(answering, from);
        TRY(answering_send_piece(answering, from, to));
    }
    return STATUS_OK;
}

static bool answering_needs_sorting(const struct answering *answering) {
    return answering->count > ANSWERING_ROWS && !answering->is_sorted;
}

enum status answering_try(struct answering *answering) {
    const bool is_dry_run = answering->is_dry_run;
    answering->is_dry_run = true;
    const enum status status = answering_send_all(answering);
    answering->is_dry_run = is_dry_run;
    if (status == STATUS_OK && answering_needs_sorting(answering)) answering_sort(answering);
    return status;
}

enum status answering_send(struct answering *answering) {
    if (answering_needs_sorting(answering) && answering->may_try) TRY(answering_try(answering));
    if (answering_needs_sorting(answering)) answering_sort(answering);
    return answering_send_all(answering);
}
