/* Finds a report in its author's lane, and has the backend prove it (http/questions/report_proofs.h).
 *
 * The index knows the batches that mention a question, but not their observations, which would slow every write. So those batches are
 * sifted for the report's bytes, and only one that has them is read.
 *
 * An author can send an observation again, and must not hide behind that. So the search takes the first report, unless later ones
 * replace it, and it never waits for a pending one in place of one that is logged. */
#include "http/questions/report_proofs.h"

#include <inttypes.h>

#include "base/num.h"
#include "codec/cbor.h"
#include "http/server/resource.h"
#include "http/server/state.h"
#include "index/mentions.h"
#include "wire/field.h"

/* A portion ends after this time. Batches differ too much in size to be counted. */
enum { REPORT_PROOFS_PORTION_NS = 500000 };

static enum status report_proofs_take_author(struct request *request, const char *value) {
    uint64_t place;
    TRY(form_read_number(slice_of_text(value), MEMBERS_MAX - 1, &place));
    request->report.asked.member = (uint32_t)place;
    request->report.has_author = true;
    return STATUS_OK;
}

static enum status report_proofs_take_seq(struct request *request, const char *value) {
    TRY(form_read_number(slice_of_text(value), INT64_MAX, &request->report.asked.seq));
    return request->report.asked.seq > 0 ? STATUS_OK : STATUS_BAD_VALUE;
}

static enum status report_proofs_take_index(struct request *request, const char *value) {
    uint64_t index;
    TRY(form_read_number(slice_of_text(value), BATCH_ITEMS_MAX - 1, &index));
    request->report.asked.index = (uint32_t)index;
    request->report.has_index = true;
    return STATUS_OK;
}

const struct argument_kind report_proofs_author = {report_proofs_take_author, "a member's place, from 0 to 255"};
const struct argument_kind report_proofs_seq = {report_proofs_take_seq, "the number of a batch, 1 or more"};
const struct argument_kind report_proofs_index = {report_proofs_take_index, "a whole number from 0 to 65535"};

void report_proofs_put_link(struct text *text, const struct question_id *question, const struct http_report *place) {
    char id[2 * QUESTION_ID_BYTES + 1];
    bytes_to_hex(question->bytes, QUESTION_ID_BYTES, id);
    text_format(text,
                ", \"proof\": \"/v1/certificates/%s/report?author=%" PRIu32 "&seq=%" PRIu64 "&index=%" PRIu32 "\"",
                id, place->member, text_readable(place->seq), place->index);
}

/* The search. */

static bool report_proofs_is_asked(const struct request *request, const struct item *item, uint32_t index) {
    return item->kind == ITEM_TELL && question_id_equal(&item->tell.question, &request->id) &&
           (!request->report.has_index || index == request->report.asked.index) &&
           (request->observation == NULL || slice_equal(item->tell.observation, slice_of_text(request->observation)));
}

/* Whether nothing in this batch, or after it, would be taken instead of what was found. */
static bool report_proofs_is_settled(const struct report_search *search, uint64_t seq) {
    const bool is_logged = search->found.seq <= search->executed;
    return search->found.seq > 0 && (!search->wants_newest || (is_logged && seq > search->executed));
}

static void report_proofs_read(struct request *request, uint64_t seq) {
    struct report_search *search = &request->report;
    struct replica_batch batch;
    struct header header;
    struct item_cursor cursor;
    struct item item;
    struct slice bytes;
    const enum status status =
        index_read_batch(http_index(request->http), search->asked.member, seq, &batch, &header);
    search->is_damaged |= status != STATUS_OK && status != STATUS_NOT_FOUND;
    if (status != STATUS_OK || items_open(batch.body, header.count, &cursor) != STATUS_OK) return;
    for (uint32_t index = 0; !report_proofs_is_settled(search, seq) && items_next_checked(&cursor, &item, &bytes);
         index++)
        if (report_proofs_is_asked(request, &item, index))
            search->found = (struct http_report){search->asked.member, seq, index};
}

/* Moves on from the batch at hand. True if the one at which it stops may have the report. In a tell, the observation follows the question. */
static bool report_proofs_sift(struct request *request) {
    struct report_search *search = &request->report;
    const struct http_backend *backend = http_backend(request->http);
    uint8_t bytes[QUESTION_ID_BYTES + OBSERVATION_BYTES_MAX + 16];
    struct writer writer = writer_of(bytes, sizeof bytes);
    writer_put(&writer, request->id.bytes, QUESTION_ID_BYTES);
    cbor_put_text(&writer, slice_of_text(request->observation));
    return backend->sift == NULL ||
           backend->sift(backend->context, search->asked.member, writer_slice(&writer), &search->seen);
}

/* The next batch that may mention the question, or 0. */
static uint64_t report_proofs_next(const struct request *request, int64_t number) {
    const struct report_search *search = &request->report;
    const struct replica *replica = http_replica(request->http);
    const uint64_t seq = replica_next_batch(replica, search->asked.member, search->seen);
    if (seq == 0 || seq > search->executed) return seq;
    const uint64_t mentioned =
        mentions_next(http_index(request->http), number, (struct store_lane_place){search->asked.member, seq});
    return mentioned <= search->executed ? mentioned
                                         : replica_next_batch(replica, search->asked.member, search->executed);
}

static bool report_proofs_portion(struct request *request) {
    struct report_search *search = &request->report;
    struct index *index = http_index(request->http);
    const uint64_t until_ns = uv_hrtime() + REPORT_PROOFS_PORTION_NS;
    int64_t number = 0; /* not used while the index is rebuilt */
    if (search->asked.seq > 0) {
        report_proofs_read(request, search->asked.seq);
        return true;
    }
    if (follow_is_whole(index) && !follow_reach(index, request->asked_height, CATALOG_BY_NUMBER)) return false;
    if (follow_is_whole(index) && !index_look_number(index, &request->id, &number)) return true;
    while ((search->seen = report_proofs_next(request, number)) != 0 &&
           !report_proofs_is_settled(search, search->seen)) {
        if (report_proofs_sift(request)) report_proofs_read(request, search->seen);
        if (uv_hrtime() >= until_ns) return false;
    }
    return true;
}

/* If the lane has forked or begun again, another batch may have been executed in place of the pending one that was read. */
static void report_proofs_confirm(struct request *request) {
    struct report_search *search = &request->report;
    const uint64_t seq = search->found.seq;
    struct replica_lane lane;
    replica_lane(http_replica(request->http), search->asked.member, &lane);
    if (seq <= search->executed || seq > lane.committed_seq) return;
    search->executed = lane.committed_seq;
    search->found.seq = 0;
    report_proofs_read(request, seq);
}

/* The answer. */

/* A member that lacks a part of history can't tell that there was no such report. */
static void report_proofs_answer_absent(struct request *request, enum status otherwise) {
    const struct http_backend *backend = http_backend(request->http);
    struct http_kept kept = {.from = 1};
    struct refusal refusal;
    if (backend->kept != NULL) backend->kept(backend->context, &kept);
    if (kept.from > 1)
        (void)refusal_say(&refusal, STATUS_NOT_FOUND,
                          "this member's history begins at height %" PRIu64
                          " and has no such report; an earlier one was pruned or precedes its snapshot. "
                          "Ask a member without \"retain\" that founded the group, or joined with --history",
                          kept.from);
    else if (otherwise == STATUS_UNKNOWN_OBSERVATION)
        (void)refusal_say(&refusal, otherwise, "no such report from the member at place %" PRIu32 " is known here",
                          request->report.asked.member);
    else
        (void)refusal_of(&refusal, otherwise, NULL);
    if (kept.from > 1)
        answer_refusal_with(request, &refusal, "why", "pruned");
    else
        answer_refusal(request, &refusal);
}

/* False: the request waits, or is answered. */
static bool report_proofs_begin(struct request *request) {
    struct report_search *search = &request->report;
    struct index *index = http_index(request->http);
    struct index_question question;
    struct replica_lane lane;
    if (!search->has_author || (search->has_index ? search->asked.seq == 0 : request->observation == NULL))
        answer_sentence(request, STATUS_MISSING,
                        "name the report by author and observation, or by author, seq and index");
    else if (request->observation != NULL &&
             !field_text_valid(slice_of_text(request->observation), OBSERVATION_BYTES_MAX))
        answer_sentence(request, STATUS_BAD_VALUE, "observation: expected 1 to 128 bytes without control characters");
    else if (search->asked.member >= machine_members(http_machine(request->http)))
        answer_status(request, STATUS_UNKNOWN_MEMBER, "author");
    else if (search->asked.seq == 0 && index_find(index, &request->id, &question) == STATUS_UNKNOWN_QUESTION)
        report_proofs_answer_absent(request, STATUS_UNKNOWN_QUESTION);
    if (request->is_answered || (search->asked.seq == 0 && !questions_find(request, &question))) return false;
    replica_lane(http_replica(request->http), search->asked.member, &lane);
    search->executed = lane.committed_seq;
    search->wants_newest = index_look(index, &request->id, &question) && question.belief.about.lifetime_us > 0 &&
                           !record_belief_is_round(&question.belief);
    request->asked_height = machine_height(http_machine(request->http));
    request->has_asked = true;
    return true;
}

static void report_proofs_answer(struct request *request) {
    const struct http_backend *backend = http_backend(request->http);
    struct text text = {0};
    struct slice file;
    enum status status = STATUS_UNAVAILABLE;
    if (backend->certificate_report != NULL)
        status = backend->certificate_report(backend->context, &request->report.found, &file);
    if (status == STATUS_NOT_FINAL && waiting_add(request, HTTP_READ_WAIT_MS)) return;
    if (status == STATUS_NOT_FOUND) {
        report_proofs_answer_absent(request, STATUS_UNKNOWN_OBSERVATION);
    } else if (status != STATUS_OK) {
        certificates_answer_failed(request, status == STATUS_CORRUPT ? STATUS_UNAVAILABLE : status);
    } else {
        text_put(&text, file.data, file.bytes);
        answer_text(request, MHD_HTTP_OK, "text/plain; charset=utf-8", &text);
    }
}

void report_proofs_handle(struct request *request) {
    struct report_search *search = &request->report;
    if (!request->has_asked && !report_proofs_begin(request)) return;
    if (!search->is_over) {
        if (!portions_run(request, report_proofs_portion)) return;
        search->is_over = true;
        portions_forget(request);
        waiting_renew(request, HTTP_READ_WAIT_MS);
    }
    report_proofs_confirm(request);
    if (search->is_damaged)
        answer_sentence(request, STATUS_UNAVAILABLE,
                        "this evidence is being fetched from other members; try again in a moment");
    else if (search->found.seq == 0)
        report_proofs_answer_absent(request, STATUS_UNKNOWN_OBSERVATION);
    else
        report_proofs_answer(request);
}
