/* Delivery (import/submit/deliver.h). */
#include "import/submit/deliver.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/check.h"
#include "client/submission.h"

enum { TIMEOUT_SECONDS = 300, PAUSE_US = 200000, PAUSES_MAX = 600 };

static void on_progress(void *context, size_t sent, size_t total) {
    const struct delivery *delivery = context;
    (void)total;
    importer_progress(delivery->importer, delivery->task, delivery->done + sent, delivery->total);
}

void deliver_show(struct delivery *delivery, const char *task, size_t total) {
    delivery->task = task;
    delivery->done = 0;
    delivery->total = total;
}

void deliver_step(struct delivery *delivery, size_t units) {
    delivery->done += units;
    on_progress(delivery, 0, 0);
}

void deliver_hide(struct delivery *delivery) {
    deliver_show(delivery, NULL, 0);
    deliver_step(delivery, 0);
}

struct delivery deliver_begin(struct importer *importer, const char *ack) {
    client_set_timeout(importer->client, TIMEOUT_SECONDS);
    return (struct delivery){.importer = importer, .ack = ack, .enough = true};
}

void deliver_credit(struct reply *reply, long long earlier) {
    const long long duplicates = reply_whole(reply->json, "duplicates"),
                    own = earlier < duplicates ? earlier : duplicates;
    if (own <= 0) return;
    MUST(json_object_set_new(reply->json, "duplicates", json_integer(duplicates - own)));
    MUST(json_object_set_new(reply->json, "accepted", json_integer(reply_whole(reply->json, "accepted") + own)));
}

/* Of an item that was accepted, and refused when executed. */
static bool deliver_is_overtaken(const struct delivery *delivery, const json_t *refusal) {
    return deliver_is_late(refusal) || (delivery->is_jury && strcmp(reply_text(refusal, "error", ""),
                                                                    status_name(STATUS_DUPLICATE_OBSERVATION)) == 0);
}

enum status deliver_post(struct delivery *delivery, const char *path, struct slice lines, struct reply *ret_reply) {
    char whole[128];
    struct config_detail detail;
    (void)snprintf(whole, sizeof whole, "/v1/%s", path);
    uint64_t since_ms = client_now_ms();
    long long accepted = 0;
    for (unsigned pauses = 0;; pauses++) {
        client_set_progress(delivery->importer->client, on_progress, delivery);
        enum status status =
            client_call(delivery->importer->client, whole, lines, "application/x-ndjson", ret_reply, &detail);
        client_set_progress(delivery->importer->client, NULL, NULL); /* the client outlives the delivery */
        if (status != STATUS_OK) {
            deliver_hide(delivery);
            return importer_fail(delivery->importer, status, "%s", detail.text);
        }
        if (reply_whole(ret_reply->json, "accepted") > 0) pauses = 0;
        deliver_credit(ret_reply, accepted);
        if (reply_whole(ret_reply->json, "accepted") > accepted) accepted = reply_whole(ret_reply->json, "accepted");
        if (delivery->is_jury && reply_whole(ret_reply->json, "refused") > 0 &&
            deliver_is_overtaken(delivery, ret_reply->json))
            ret_reply->status = 200;
        bool is_full = strcmp(reply_error(ret_reply), status_name(STATUS_BUSY)) == 0;
        if (!is_full || pauses == PAUSES_MAX) return STATUS_OK;
        reply_free(ret_reply);
        client_waits_for(delivery->importer->client, "room in the member's queue", since_ms);
        (void)usleep(PAUSE_US);
    }
}

bool deliver_is_late(const json_t *refusal) {
    const char *error = reply_text(refusal, "error", "");
    return strcmp(error, status_name(STATUS_QUESTION_CLOSED)) == 0 ||
           strcmp(error, status_name(STATUS_SEALED)) == 0 || strcmp(error, status_name(STATUS_EXPIRED)) == 0;
}

/* A dry run stops at its first refusal, so the lines are tried a few at a time. */
enum status deliver_drop_late(struct delivery *delivery, struct upload *upload, size_t from, uint64_t *late) {
    enum { TRIED_LINES = 256 };
    enum status status = STATUS_OK;
    bool *is_late = calloc(upload->count + 1, sizeof *is_late);
    CHECK(is_late != NULL);
    while (from < upload->count) {
        struct reply reply;
        size_t to = upload_chunk(upload, from, DELIVER_BYTES, TRIED_LINES), begin = upload_begin(upload, from);
        status = deliver_post(delivery, "evidence?dry_run=true",
                              slice_of(upload->text + begin, upload_begin(upload, to) - begin), &reply);
        if (status != STATUS_OK) break;
        size_t bad = from + (size_t)reply_whole(reply.json, "index");
        bool is_found = bad >= from && bad < to && deliver_is_late(reply.json);
        if (is_found) *late += is_late[bad] = true;
        from = is_found ? bad + 1 : deliver_is_taken(&reply) ? to : upload->count;
        reply_free(&reply);
    }
    upload_drop(upload, is_late);
    free(is_late);
    return status;
}

/* An accepted item can still have no effect, if another member's item is executed first. */
void deliver_count(struct delivery *delivery, const struct reply *reply, size_t bytes) {
    const json_t *first = json_array_get(json_object_get(reply->json, "refusals"), 0);
    long long refused = reply_whole(reply->json, "refused");
    delivery->accepted += (uint64_t)reply_whole(reply->json, "accepted");
    if (refused > 0 && delivery->refused == 0) {
        (void)snprintf(delivery->why, sizeof delivery->why, "%s",
                       reply_text(first, "detail", reply_text(first, "error", "?")));
    }
    delivery->refused += (uint64_t)refused;
    if (!delivery->has_warned && reply_text(reply->json, "warning", NULL) != NULL) {
        delivery->has_warned = true;
        importer_note(delivery->importer, "%s", reply_text(reply->json, "warning", ""));
    }
    /* Only the first few are named. If all of those are late, the rest are taken to be. */
    const json_t *refusals = json_object_get(reply->json, "refusals");
    size_t late = 0;
    for (size_t i = 0; i < json_array_size(refusals); i++)
        late += deliver_is_overtaken(delivery, json_array_get(refusals, i));
    delivery->late += late > 0 && late == json_array_size(refusals) ? (uint64_t)refused : late;
    delivery->skipped += (uint64_t)reply_whole(reply->json, "late");
    delivery->duplicates += (uint64_t)reply_whole(reply->json, "duplicates");
    delivery->former += (uint64_t)reply_whole(reply->json, "former");
    delivery->different += (uint64_t)reply_whole(reply->json, "different");
    delivery->enough =
        delivery->enough && evidence_ack_reached(reply_text(reply->json, "ack", "local"), delivery->ack);
    deliver_step(delivery, bytes);
}

enum status deliver_send(struct delivery *delivery, enum delivery_kind kind, struct slice lines,
                         struct reply *ret_reply) {
    char path[64];
    bool waits_longer = delivery->is_paced && !evidence_ack_reached(delivery->ack, "committed");
    (void)snprintf(path, sizeof path, "%s?ack=%s", kind == DELIVER_EVIDENCE ? "evidence" : "retract",
                   waits_longer ? "committed" : delivery->ack);
    enum status code = deliver_post(delivery, path, lines, ret_reply);
    if (code != STATUS_OK || !deliver_is_taken(ret_reply)) return code;
    const char *ack = reply_text(ret_reply->json, "ack", "local");
    size_t count = (size_t)reply_whole(ret_reply->json, "accepted");
    delivery->is_paced &= evidence_ack_reached(ack, "committed");
    if (kind == DELIVER_EVIDENCE) {
        deliver_count(delivery, ret_reply, count);
    } else {
        delivery->retracted += count;
        delivery->enough &= evidence_ack_reached(ack, delivery->ack);
        deliver_step(delivery, count);
    }
    return STATUS_OK;
}

const char *deliver_so_far(const struct delivery *delivery) {
    return delivery->accepted + delivery->retracted == 0
               ? "nothing was submitted"
               : "part of the file was submitted; import it again for the rest";
}

/* An id that comes again with another ballot is most likely another case, which would get the earlier one's verdict. */
enum status deliver_judge_different(const struct delivery *delivery, const char *fate) {
    if (delivery->different == 0 || delivery->keeps_earlier) return STATUS_OK;
    return importer_fail(delivery->importer, STATUS_DUPLICATE_OBSERVATION,
                         "%ss that differ from this member's earlier ones: %" PRIu64
                         "; give new %ss new ids, or add --keep-earlier if they are the same ones; %s",
                         delivery->is_station ? "report" : "ballot", delivery->different,
                         delivery->is_station ? "question" : "case", fate);
}

/* Programs read the line on standard output, so it keeps its beginning. */
static void deliver_print(const struct delivery *delivery) {
    (void)printf("%" PRIu64 " item%s accepted: %s", delivery->accepted, tally_plural(delivery->accepted),
                 evidence_ack_text(delivery->enough ? delivery->ack : "local"));
    if (delivery->accepted == 0 && delivery->retracted > 0)
        (void)printf("; %" PRIu64 " retracted", delivery->retracted);
    (void)putchar('\n');
    if (delivery->duplicates > 0)
        importer_note(delivery->importer, "%" PRIu64 " %s", delivery->duplicates,
                      delivery->is_series ? "in rounds for which this member has a reading already"
                                          : "already submitted, unchanged");
    if (delivery->refused > 0)
        importer_note(delivery->importer, "%" PRIu64 " of them had no effect: %s", delivery->refused, delivery->why);
}

static void deliver_print_cases(const struct delivery *delivery) {
    const uint64_t cases = delivery->accepted + delivery->duplicates + delivery->skipped;
    const uint64_t late = delivery->skipped + delivery->late, lost = delivery->refused - delivery->late;
    const char *said = delivery->is_station ? "report" : "ballot";
    (void)printf("%" PRIu64 " %s%s: %" PRIu64 " accepted", cases, delivery->is_station ? "question" : "case",
                 tally_plural(cases),
                 delivery->accepted > delivery->refused ? delivery->accepted - delivery->refused : 0);
    if (delivery->duplicates > 0)
        (void)printf(", %" PRIu64 " %s on before", delivery->duplicates, delivery->is_station ? "reported" : "voted");
    if (late > 0) (void)printf(", %" PRIu64 " too late", late);
    if (lost > 0) (void)printf(", %" PRIu64 " refused", lost);
    (void)putchar('\n');
    if (delivery->different > 0 && delivery->keeps_earlier)
        importer_note(delivery->importer,
                      "warning: %ss that differ from this member's earlier ones: %" PRIu64
                      ". The earlier ones count, since a %s can't be changed",
                      said, delivery->different, said);
    if (lost > 0) importer_note(delivery->importer, "%s", delivery->why);
}

/* A daily job that sends an old file would otherwise lose its day unseen. For a list, an unchanged file is ordinary. */
static void deliver_warn_if_nothing(const struct delivery *delivery) {
    const bool has_rounds = delivery->calibration != NULL || delivery->is_jury || delivery->is_series;
    if (!has_rounds || delivery->accepted > delivery->refused || delivery->retracted > 0) return;
    (void)fflush(stdout);
    importer_note(
        delivery->importer, "warning: nothing was accepted%s",
        delivery->duplicates > 0 && !delivery->is_series
            ? ". If these cases are new, they need new ids; otherwise this is a file that was imported before"
            : "");
}

enum status deliver_report(const struct delivery *delivery, const struct tally *tally) {
    TRY(deliver_judge_different(delivery, "the others were submitted"));
    if (delivery->importer->is_json)
        tally_print_json(
            tally, delivery->importer,
            json_pack("{s:I, s:I, s:I, s:I, s:s, s:b, s:o*, s:O*}", "accepted", (json_int_t)delivery->accepted,
                      "refused", (json_int_t)delivery->refused, "duplicates", (json_int_t)delivery->duplicates,
                      "retracted", (json_int_t)delivery->retracted, "ack", delivery->ack, "reached", delivery->enough,
                      "different", delivery->different > 0 ? json_integer((json_int_t)delivery->different) : NULL,
                      "calibration", delivery->calibration));
    else
        (delivery->calibration != NULL || delivery->is_station ? deliver_print_cases : deliver_print)(delivery);
    if (!delivery->enough && !delivery->importer->is_json)
        importer_note(delivery->importer, "stored, but not all %s yet (see: credimus status)", delivery->ack);
    if (!delivery->importer->is_json) deliver_warn_if_nothing(delivery);
    const bool is_in_vain =
        delivery->former > 0 && delivery->former == delivery->accepted + delivery->duplicates + delivery->skipped;
    return delivery->enough && delivery->refused == delivery->late && !is_in_vain
               ? STATUS_OK
               : importer_fail(delivery->importer, STATUS_NOT_FINAL, "%s", "");
}
