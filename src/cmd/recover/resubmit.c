/* credimus resubmit: hands a member the items that `credimus refound` saved for it (recovery/leftovers.h).
 *
 * An item may depend on an earlier one, such as evidence on its question. So the member takes as many as it can, and a
 * refusal counts only once everything before it has been executed. */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/check.h"
#include "cli/client/client.h"
#include "cli/command.h"
#include "codec/cbor.h"
#include "home/keys.h"
#include "home/owner.h"
#include "wire/item.h"

/* One request ends with the item that reaches one of these. */
enum { RESUBMIT_ITEMS = 256, RESUBMIT_BYTES = 1 << 20 };
/* A member that is busy gets this many seconds for each request. Further refusals are only counted. */
enum { RESUBMIT_PATIENCE_S = 60, RESUBMIT_NAMED = 20 };

struct resubmitting {
    const struct invocation *invocation;
    struct client *client;
    struct slice rest;
    uint64_t done;
    uint64_t known; /* of them: the group had them already, or they have run out since */
    uint64_t refused;
};

/* Takes one item, and its content if one follows. */
static enum status resubmit_skip(struct reader *reader) {
    struct item item;
    struct slice content;
    TRY(item_take(reader, &item, NULL));
    return reader->bytes > 0 && reader->data[0] >> 5 == CBOR_BYTES ? cbor_take_bytes(reader, &content) : STATUS_OK;
}

/* The next items, up to `most`. The file has been checked. */
static struct slice resubmit_next(struct slice rest, uint64_t most, uint64_t *ret_count) {
    struct reader reader = reader_of(rest);
    uint64_t count = 0;
    for (; count < most && reader.bytes > 0 && rest.bytes - reader.bytes < RESUBMIT_BYTES; count++)
        MUST(resubmit_skip(&reader));
    *ret_count = count;
    return slice_of(rest.data, rest.bytes - reader.bytes);
}

static void resubmit_move_on(struct resubmitting *run, uint64_t count) {
    struct slice taken = resubmit_next(run->rest, count, &count);
    run->rest = slice_of(run->rest.data + taken.bytes, run->rest.bytes - taken.bytes);
    run->done += count;
}

static bool resubmit_is_known(const char *error) {
    static const enum status known[] = {STATUS_QUESTION_EXISTS,     STATUS_DUPLICATE, STATUS_DUPLICATE_OBSERVATION,
                                        STATUS_UNKNOWN_OBSERVATION, STATUS_OPENED,    STATUS_FAMILY_CLOSED};
    for (size_t i = 0; i < sizeof known / sizeof known[0]; i++)
        if (strcmp(error, status_name(known[i])) == 0) return true;
    return false;
}

static void resubmit_note_refusal(struct resubmitting *run, const struct reply *reply) {
    struct reader reader = reader_of(run->rest);
    struct item item;
    MUST(item_take(&reader, &item, NULL));
    bool has_run_out = item.kind == ITEM_TELL && strcmp(reply_error(reply), status_name(STATUS_EXPIRED)) == 0;
    if (has_run_out || resubmit_is_known(reply_error(reply)))
        run->known++;
    else if (run->refused++ < RESUBMIT_NAMED)
        (void)fprintf(stderr, "credimus resubmit: item %" PRIu64 ": %s\n", run->done + 1, reply_detail(reply));
    resubmit_move_on(run, 1);
}

/* False if the answer is about the request as a whole. */
static bool resubmit_take_answer(struct resubmitting *run, const struct reply *reply, uint64_t count) {
    bool is_cut_short = json_object_get(reply->json, "line") != NULL;
    uint64_t taken = is_cut_short ? (uint64_t)reply_whole(reply->json, "index") : count;
    if (!is_cut_short && json_object_get(reply->json, "refused") == NULL) return false;
    if (taken == 0 && reply->status == 503) return false;
    run->known += (uint64_t)reply_whole(reply->json, "duplicates");
    run->refused += (uint64_t)reply_whole(reply->json, "refused");
    if (taken == 0)
        resubmit_note_refusal(run, reply);
    else
        resubmit_move_on(run, taken);
    return true;
}

static int resubmit_send(struct resubmitting *run) {
    uint64_t since_ms = client_now_ms();
    for (unsigned waited = 0; run->rest.bytes > 0;) {
        struct config_detail detail;
        struct reply reply;
        uint64_t count;
        const struct slice body = resubmit_next(run->rest, RESUBMIT_ITEMS, &count);
        enum status status = client_call(run->client, "/v1/items?ack=committed&atomic=false", body,
                                         "application/cbor-seq", &reply, &detail);
        if (status != STATUS_OK) return command_refuse(run->invocation, status_name(status), "%s", detail.text);
        int code = COMMAND_DONE;
        if (resubmit_take_answer(run, &reply, count))
            waited = 0;
        else if (reply.status == 202)
            code = command_refuse(run->invocation, status_name(STATUS_UNAVAILABLE),
                                  "the group orders nothing; run this again once credimus status finds no fault");
        else if ((reply.status == 503 || reply.status == 429) && waited++ < RESUBMIT_PATIENCE_S)
            (void)sleep(1);
        else
            code = client_refuse(run->invocation, &reply);
        if (waited == 0) since_ms = client_now_ms();
        client_waits_for(run->client, "the member to take more items", since_ms);
        reply_free(&reply);
        if (code != COMMAND_DONE) return code;
    }
    return COMMAND_DONE;
}

static int resubmit_report(const struct resubmitting *run) {
    uint64_t taken = run->done - run->known - run->refused;
    if (run->refused > 0)
        return command_refuse(run->invocation, status_name(STATUS_CONFLICT),
                              "%" PRIu64 " of %" PRIu64
                              " items were refused; if they are about another member's lost "
                              "question, run this again after that member",
                              run->refused, run->done);
    if (run->invocation->json)
        command_print_json(
            json_pack("{s:I, s:I}", "accepted", (json_int_t)taken, "duplicates", (json_int_t)run->known), 0);
    else
        (void)printf("%" PRIu64 " items committed, %" PRIu64 " were there already\n", taken, run->known);
    return COMMAND_DONE;
}

static int resubmit_bytes(const struct invocation *invocation, struct slice bytes) {
    struct resubmitting run = {.invocation = invocation, .rest = bytes};
    for (struct reader reader = reader_of(bytes); reader.bytes > 0;)
        if (resubmit_skip(&reader) != STATUS_OK)
            return command_refuse(invocation, status_name(STATUS_BAD_FORMAT),
                                  "%s is damaged, or not a lost-PLACE.items file from credimus refound",
                                  invocation->arguments[1]);
    int code = client_open(invocation, invocation->arguments[0], true, &run.client);
    if (code != COMMAND_DONE) return code;
    code = resubmit_send(&run);
    client_close(run.client);
    return code == COMMAND_DONE ? resubmit_report(&run) : code;
}

static int resubmit_run(const struct invocation *invocation) {
    const char *path = invocation->arguments[1];
    struct config_detail detail;
    struct stat found;
    size_t bytes;
    if (OWNER_CALL(path, stat(path, &found)) != 0)
        return command_refuse(invocation, status_name(STATUS_NOT_FOUND), "%s: %s", path, strerror(errno));
    uint8_t *data = malloc((size_t)found.st_size + 1);
    if (data == NULL)
        return command_refuse(invocation, status_name(STATUS_TOO_LARGE), "%s does not fit in memory", path);
    enum status status = file_read(path, false, data, (size_t)found.st_size + 1, &bytes, &detail);
    int code = status == STATUS_OK ? resubmit_bytes(invocation, slice_of(data, bytes))
                                   : command_refuse(invocation, status_name(status), "%s", detail.text);
    free(data);
    return code;
}

const struct command command_resubmit = {
    .name = "resubmit",
    .arguments = "MEMBER_DIR FILE",
    .help = "Submit what a member had acknowledged before its group was refounded",
    .more =
        "FILE is this member's lost-PLACE.items, from `credimus refound`: its questions, evidence, retractions and "
        "all else that the successor's state lacks. Run it before the member takes new evidence. "
        "Running it again right away is safe.",
    .arguments_min = 2,
    .arguments_max = 2,
    .json = true,
    .directory = COMMAND_MEMBER_FIRST,
    .run = resubmit_run,
};
