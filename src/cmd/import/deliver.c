/* Delivery (cmd/import/deliver.h). */
#include "cmd/import/deliver.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "cmd/client/evidence.h"

enum { TIMEOUT_SECONDS = 300, PAUSE_US = 200000, PAUSES_MAX = 600 };

static void on_progress(void *context, size_t sent, size_t total) {
    (void)total;
    progress_at(context, sent);
}

struct delivery deliver_begin(const struct invocation *invocation, struct client *client, const char *ack) {
    client_set_timeout(client, TIMEOUT_SECONDS);
    return (struct delivery){.invocation = invocation, .client = client, .ack = ack, .enough = true};
}

int deliver_post(struct delivery *delivery, const char *path, struct slice lines, struct reply *ret_reply) {
    char whole[128];
    struct config_detail detail;
    (void)snprintf(whole, sizeof whole, "/v1/%s", path);
    for (unsigned pauses = 0;; pauses++) {
        client_set_progress(delivery->client, on_progress, &delivery->progress);
        enum status status = client_call(delivery->client, whole, lines, "application/x-ndjson", ret_reply, &detail);
        client_set_progress(delivery->client, NULL, NULL); /* the client outlives the delivery */
        if (status != STATUS_OK) {
            progress_end(&delivery->progress);
            return command_refuse(delivery->invocation, status_name(status), "%s", detail.text);
        }
        bool is_full = ret_reply->status == 503 && strcmp(reply_error(ret_reply), status_name(STATUS_BUSY)) == 0;
        if (!is_full || pauses == PAUSES_MAX) return COMMAND_DONE;
        reply_free(ret_reply);
        (void)usleep(PAUSE_US);
    }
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
    delivery->duplicates += (uint64_t)reply_whole(reply->json, "duplicates");
    delivery->enough =
        delivery->enough && evidence_ack_reached(reply_text(reply->json, "ack", "local"), delivery->ack);
    progress_step(&delivery->progress, bytes);
}

int deliver_send(struct delivery *delivery, enum delivery_kind kind, struct slice lines, struct reply *ret_reply) {
    char path[64];
    bool waits_longer = delivery->is_paced && !evidence_ack_reached(delivery->ack, "committed");
    (void)snprintf(path, sizeof path, "%s?ack=%s", kind == DELIVER_EVIDENCE ? "evidence" : "retract",
                   waits_longer ? "committed" : delivery->ack);
    int code = deliver_post(delivery, path, lines, ret_reply);
    if (code != COMMAND_DONE || !deliver_is_taken(ret_reply)) return code;
    const char *ack = reply_text(ret_reply->json, "ack", "local");
    size_t count = (size_t)reply_whole(ret_reply->json, "accepted");
    delivery->is_paced &= evidence_ack_reached(ack, "committed");
    if (kind == DELIVER_EVIDENCE) {
        deliver_count(delivery, ret_reply, count);
    } else {
        delivery->retracted += count;
        delivery->enough &= evidence_ack_reached(ack, delivery->ack);
        progress_step(&delivery->progress, count);
    }
    return COMMAND_DONE;
}

const char *deliver_so_far(const struct delivery *delivery) {
    return delivery->accepted + delivery->retracted == 0
               ? "nothing was submitted"
               : "part of the file was submitted; import it again for the rest";
}

int deliver_report(const struct delivery *delivery) {
    if (delivery->invocation->json) {
        (void)printf("{\"accepted\": %" PRIu64 ", \"refused\": %" PRIu64 ", \"duplicates\": %" PRIu64
                     ", \"retracted\": %" PRIu64 ", \"ack\": \"%s\", \"reached\": %s}\n",
                     delivery->accepted, delivery->refused, delivery->duplicates, delivery->retracted, delivery->ack,
                     delivery->enough ? "true" : "false");
    } else {
        (void)printf("%" PRIu64 " item%s accepted: %s\n", delivery->accepted, delivery->accepted == 1 ? "" : "s",
                     evidence_ack_text(delivery->enough ? delivery->ack : "local"));
        (void)fflush(stdout);
        if (delivery->duplicates > 0)
            (void)fprintf(stderr, "credimus import: %" PRIu64 " already submitted, unchanged\n",
                          delivery->duplicates);
        if (delivery->refused > 0) {
            (void)fprintf(stderr, "credimus import: %" PRIu64 " of them had no effect: %s\n", delivery->refused,
                          delivery->why);
        }
        if (!delivery->enough) {
            (void)fprintf(stderr, "credimus import: stored, but not all %s yet (see: credimus status)\n",
                          delivery->ack);
        }
    }
    return delivery->enough && delivery->refused == 0 ? COMMAND_DONE : COMMAND_REFUSED;
}
