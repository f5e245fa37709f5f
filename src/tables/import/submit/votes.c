#include "import/submit/votes.h"

#include <inttypes.h>
#include <stdio.h>
#include <unistd.h>

#include "client/submission.h"

enum {
    /* A member answers after half a minute at the latest, so a piece gets ten minutes. */
    VOTES_TRIES_MAX = 20,
    /* Without a terminal there is no bar, so a log gets a line this often. */
    VOTES_NOTE_MS = 10000,
};

/* How far the group has come with what `ack` waits for; 0 if the member does not say. */
static long long votes_height(struct importer *importer, const char *ack) {
    struct reply reply;
    if (importer_get(importer, "/v1/status", &reply) != STATUS_OK) return 0;
    const long long height = reply_whole(reply.json, strcmp(ack, "final") == 0 ? "final_height" : "height");
    reply_free(&reply);
    return height;
}

/* Sending a piece again is the way to wait longer for it. */
static enum status votes_post(struct delivery *delivery, const char *ack, struct slice lines,
                              struct reply *ret_reply) {
    char path[64];
    long long accepted = 0, height = votes_height(delivery->importer, ack);
    (void)snprintf(path, sizeof path, "evidence?atomic=false&ack=%s", ack);
    for (unsigned tries = 1;; tries++) {
        TRY(deliver_post(delivery, path, lines, ret_reply));
        deliver_credit(ret_reply, accepted);
        const bool is_slow = deliver_is_taken(ret_reply)
                                 ? !evidence_ack_reached(reply_text(ret_reply->json, "ack", "local"), ack)
                                 : ret_reply->status == 503;
        const long long before = height;
        if (!is_slow || tries == VOTES_TRIES_MAX) return STATUS_OK;
        height = votes_height(delivery->importer, ack);
        if (height <= before) return STATUS_OK;
        if (reply_whole(ret_reply->json, "accepted") > accepted) accepted = reply_whole(ret_reply->json, "accepted");
        reply_free(ret_reply);
    }
}

static enum status votes_refuse(struct delivery *delivery, const char *name, const struct upload *upload, size_t from,
                                const struct reply *reply) {
    const size_t bad = from + (size_t)reply_whole(reply->json, "index");
    char line[32] = "";
    if (reply_whole(reply->json, "line") > 0 && bad < upload->count)
        (void)snprintf(line, sizeof line, ":%" PRIu64, upload->lines[bad].line);
    return importer_fail_as(delivery->importer, reply, "%s%s: %s; %s", name, line, reply_detail(reply),
                            deliver_so_far(delivery));
}

/* Once the group has stood still, the rest is only stored. */
static enum status votes_send_piece(struct delivery *delivery, const char *name, const struct upload *upload,
                                    size_t from, size_t to, bool is_dry) {
    const size_t begin = upload_begin(upload, from);
    const struct slice lines = slice_of(upload->text + begin, upload_begin(upload, to) - begin);
    enum status status = STATUS_OK;
    struct reply reply;
    TRY(is_dry ? deliver_post(delivery, "evidence?atomic=false&dry_run=true", lines, &reply)
               : votes_post(delivery, delivery->enough ? delivery->ack : "local", lines, &reply));
    const uint64_t accepted = (uint64_t)reply_whole(reply.json, "accepted");
    if (!deliver_is_taken(&reply)) {
        delivery->accepted += is_dry ? 0 : accepted;
        status = votes_refuse(delivery, name, upload, from, &reply);
    } else if (is_dry) {
        delivery->skipped += to - from - accepted - (uint64_t)reply_whole(reply.json, "duplicates");
        delivery->different += (uint64_t)reply_whole(reply.json, "different");
        deliver_step(delivery, lines.bytes);
    } else {
        deliver_count(delivery, &reply, lines.bytes);
    }
    reply_free(&reply);
    return status;
}

enum status votes_send(struct delivery *delivery, const char *name, const struct upload *upload, bool is_dry) {
    enum status status = STATUS_OK;
    uint64_t noted_ms = client_now_ms();
    deliver_show(delivery, is_dry ? "checking" : "importing", upload->bytes);
    for (size_t from = 0, to; from < upload->count && status == STATUS_OK; from = to) {
        if (client_now_ms() - noted_ms >= VOTES_NOTE_MS && !isatty(STDERR_FILENO)) {
            importer_note(delivery->importer, "%s: %zu of %zu %s so far", delivery->task, from, upload->count,
                          delivery->is_station ? "reports" : "votes");
            noted_ms = client_now_ms();
        }
        to = upload_chunk(upload, from, VOTES_BYTES, VOTES_LINES);
        status = votes_send_piece(delivery, name, upload, from, to, is_dry);
    }
    deliver_hide(delivery);
    return status == STATUS_OK && is_dry ? deliver_judge_different(delivery, "nothing was submitted") : status;
}
