#include "cli/client/succession.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/check.h"
#include "base/region.h"
#include "home/trust.h"

enum { STATUS_CODE_NOT_FOUND = 404, STATUS_CODE_OK = 200 };
enum { SUCCESSION_PATIENCE_MS = 10000, SUCCESSION_PAUSE_US = 100000 };

static int succession_take_handover(struct succession *succession, struct slice bytes) {
    struct roster *roster = &succession->roster;
    enum status status = handover_read(bytes, &succession->handover);
    if (status == STATUS_OK) status = handover_verify(&succession->handover, &succession->chain, roster, roster);
    if (status == STATUS_OK && succession->lines != NULL) {
        handover_file_put(succession->lines, bytes);
        status = writer_status(succession->lines);
    }
    if (status == STATUS_OK) return COMMAND_DONE;
    return command_refuse(succession->invocation, status_name(status),
                          "REFUSED the handover of epoch %" PRIu64 " from %s: %s; ask another member", roster->epoch,
                          succession->from, status_text(status));
}

/* An epoch's handover is signed a moment after its end. */
static bool succession_is_pending(const struct reply *reply) {
    return reply->status == STATUS_CODE_NOT_FOUND && strcmp(reply_text(reply->json, "why", ""), "unsigned") == 0;
}

static enum status succession_ask(struct client *client, uint64_t epoch, struct reply *ret_reply,
                                  struct config_detail *ret_detail) {
    char path[64];
    (void)snprintf(path, sizeof path, "/v1/handovers/%" PRIu64, epoch);
    for (uint64_t from_ms = client_now_ms();; (void)usleep(SUCCESSION_PAUSE_US)) {
        TRY(client_call(client, path, slice_of(NULL, 0), NULL, ret_reply, ret_detail));
        if (!succession_is_pending(ret_reply) || client_now_ms() - from_ms > SUCCESSION_PATIENCE_MS) return STATUS_OK;
        reply_free(ret_reply);
    }
}

void succession_await(struct client *client, uint64_t epoch) {
    struct config_detail detail;
    struct reply reply;
    if (epoch > 0 && succession_ask(client, epoch - 1, &reply, &detail) == STATUS_OK) reply_free(&reply);
}

/* Fetches the next handover; sets `ret_is_last` if there is none. */
static int succession_fetch_next(struct succession *succession, bool *ret_is_last) {
    struct config_detail detail;
    struct reply reply;
    enum status status = succession_ask(succession->client, succession->roster.epoch, &reply, &detail);
    if (status != STATUS_OK) return command_refuse(succession->invocation, status_name(status), "%s", detail.text);
    int code = COMMAND_DONE;
    *ret_is_last = reply.status == STATUS_CODE_NOT_FOUND;
    if (succession_is_pending(&reply))
        (void)fputs(
            "warning: too few members have signed the last change of members so far, so this goes by the earlier ones\n",
            stderr);
    if (reply.status == STATUS_CODE_OK)
        code = succession_take_handover(succession, slice_of(reply.text, reply.bytes));
    else if (!*ret_is_last)
        code = client_refuse(succession->invocation, &reply);
    reply_free(&reply);
    return code;
}

/* Another group's handovers would just fail to verify; this gives a clearer error. */
static int check_chain(const struct succession *succession) {
    char chain[2 * HASH_BYTES + 1];
    struct reply reply;
    int code = client_get(succession->client, "/v1/status", &reply);
    if (code != COMMAND_DONE) return code;
    bytes_to_hex(succession->chain.bytes, HASH_BYTES, chain);
    if (strcmp(reply_text(reply.json, "chain", ""), chain) != 0)
        code = command_refuse(succession->invocation, status_name(STATUS_WRONG_CHAIN),
                              "the member at %s belongs to another group; use the URL of a member of this group",
                              succession->from);
    reply_free(&reply);
    return code;
}

int succession_follow(struct succession *succession) {
    int code = check_chain(succession);
    return code == COMMAND_DONE ? succession_follow_own(succession) : code;
}

int succession_follow_own(struct succession *succession) {
    bool is_last = false;
    int code = COMMAND_DONE;
    while (code == COMMAND_DONE && !is_last) code = succession_fetch_next(succession, &is_last);
    return code;
}

int succession_trust_file(struct succession *succession, bool is_own, char **ret_text) {
    const struct node_config *config = client_config(succession->client);
    struct writer lines = writer_of(region_take(HANDOVER_FILE_BYTES_MAX), HANDOVER_FILE_BYTES_MAX);
    CHECK(lines.data != NULL);
    succession->from = config->api;
    succession->chain = config->chain;
    succession->lines = &lines;
    roster_of(&config->genesis, &succession->roster);
    int code = is_own ? succession_follow_own(succession) : succession_follow(succession);
    if (code == COMMAND_DONE) *ret_text = trust_file_spell(&config->genesis, writer_slice(&lines));
    succession->lines = NULL;
    region_give(lines.data, HANDOVER_FILE_BYTES_MAX);
    return code;
}
