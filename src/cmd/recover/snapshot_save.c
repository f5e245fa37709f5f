/* credimus snapshot save: downloads a running member's newest snapshot. The member is not trusted: the certificate is
 * verified before the download, and the file gets its final name only if it matches what a quorum signed. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "base/check.h"
#include "cli/client/client.h"
#include "cli/options.h"
#include "cli/terminal/output.h"
#include "cli/terminal/progress.h"
#include "cmd/recover/snapshot_case.h"
#include "home/interrupt.h"
#include "home/owner.h"

enum { OPTION_GENESIS, OPTION_URL, OPTION_TOKEN, OPTION_MEMBER, OPTION_ROSTER };

/* The member may replace its snapshot during the download. */
enum { TRIES = 5, STATUS_CODE_NOT_FOUND = 404, STATUS_CODE_OK = 200 };

static const struct option_spec options[] = {
    {"genesis", "FILE", "the group's genesis.json, from a source you trust", 0},
    {"url", "URL", "the API of a running member, like http://127.0.0.1:8100", 0},
    {"token", "FILE", "with --url: a file holding a token for that member, such as its token-read", 0},
    {"member", "MEMBER_DIR", "use the member in this directory instead of --url", 0},
    PINNED_OPTION,
    {0},
};

struct snapshot_save_job {
    const struct invocation *invocation;
    struct client *client;
    struct snapshot_case *judged;
    char from[CONFIG_ADDRESS_BYTES + 8];
    bool is_gone; /* the snapshot is no longer the member's newest */
};

static int fetch_certificate(struct snapshot_save_job *saving) {
    struct reply reply;
    int code = client_get(saving->client, "/v1/snapshot", &reply);
    if (code != COMMAND_DONE) return code;
    code = snapshot_case_certify(saving->invocation, saving->from, slice_of(reply.text, reply.bytes), saving->judged);
    reply_free(&reply);
    return code;
}

/* Stores one chunk, or sets `is_gone` if the member no longer has it. */
static int take_chunk(struct snapshot_save_job *saving, const struct reply *reply, uint64_t index) {
    struct slice room = snapshot_case_bytes(saving->judged);
    size_t bytes = snapshot_chunk_bytes(room.bytes, index);
    saving->is_gone = reply->status == STATUS_CODE_NOT_FOUND;
    if (saving->is_gone) return COMMAND_REFUSED;
    if (reply->status != STATUS_CODE_OK) return client_refuse(saving->invocation, reply);
    if (reply->bytes != bytes)
        return command_refuse(saving->invocation, status_name(STATUS_BAD_VALUE),
                              "REFUSED %s: chunk %" PRIu64 " has %zu bytes instead of %zu; ask another member",
                              saving->from, index, reply->bytes, bytes);
    memcpy(saving->judged->file + saving->judged->snapshot_at + index * SNAPSHOT_CHUNK_BYTES, reply->text, bytes);
    return COMMAND_DONE;
}

static int fetch_chunk(struct snapshot_save_job *saving, uint64_t index) {
    struct config_detail detail;
    struct reply reply;
    char path[96];
    if (interrupt_seen())
        return command_refuse(saving->invocation, status_name(STATUS_UNAVAILABLE),
                              "interrupted; the partial file was removed");
    (void)snprintf(path, sizeof path, "/v1/snapshot/%" PRIu64 "/%" PRIu64,
                   saving->judged->result.parameters.snapshot.height, index);
    enum status status = client_call(saving->client, path, slice_of(NULL, 0), NULL, &reply, &detail);
    if (status != STATUS_OK) return command_refuse(saving->invocation, status_name(status), "%s", detail.text);
    int code = take_chunk(saving, &reply, index);
    reply_free(&reply);
    return code;
}

static int fetch_once(struct snapshot_save_job *saving) {
    int code = fetch_certificate(saving);
    if (code != COMMAND_DONE) return code;
    uint64_t bytes = saving->judged->result.parameters.snapshot.bytes;
    struct progress progress = progress_begin("fetching", bytes);
    for (uint64_t i = 0; code == COMMAND_DONE && i < snapshot_chunks(bytes); i++) {
        code = fetch_chunk(saving, i);
        progress_step(&progress, snapshot_chunk_bytes(bytes, i));
    }
    progress_end(&progress);
    return code == COMMAND_DONE ? snapshot_case_judge(saving->invocation, saving->from, saving->judged) : code;
}

static int snapshot_save_fetch(struct snapshot_save_job *saving) {
    for (int i = 0; i < TRIES; i++) {
        saving->is_gone = false;
        int code = fetch_once(saving);
        if (!saving->is_gone) return code;
    }
    return command_refuse(
        saving->invocation, status_name(STATUS_STALE),
        "%s replaces its snapshot faster than it can be downloaded; try again over a faster connection",
        saving->from);
}

static void snapshot_save_print(const struct snapshot_save_job *saving) {
    const struct invocation *invocation = saving->invocation;
    const struct record_snapshot *named = &saving->judged->result.parameters.snapshot;
    const char *path = invocation->arguments[0];
    if (!invocation->json) {
        (void)printf("%s: a snapshot of height %" PRIu64 ", %zu bytes with its certificate, all verified; "
                     "put it into a member's directory with: credimus snapshot restore %s MEMBER_DIR\n",
                     path, named->height, saving->judged->file_bytes, path);
        return;
    }
    json_t *json = json_pack("{s:o, s:I, s:I}", "file", command_json_text(path), "height", (json_int_t)named->height,
                             "bytes", (json_int_t)saving->judged->file_bytes);
    command_print_json(json, JSON_COMPACT);
}

static int snapshot_save_open_client(struct snapshot_save_job *saving) {
    const struct invocation *invocation = saving->invocation;
    const char *directory = option_text(invocation, OPTION_MEMBER, NULL);
    const char *url = option_text(invocation, OPTION_URL, NULL);
    int code = directory != NULL
                   ? client_open(invocation, directory, false, &saving->client)
                   : client_open_url(invocation, url, option_text(invocation, OPTION_TOKEN, NULL), &saving->client);
    if (code == COMMAND_DONE) (void)snprintf(saving->from, sizeof saving->from, "%s", client_base(saving->client));
    return code;
}

static int snapshot_save_to_file(struct snapshot_save_job *saving) {
    const struct invocation *invocation = saving->invocation;
    const char *path = invocation->arguments[0];
    struct config_detail detail;
    struct stat found;
    enum status status = genesis_load(option_text(invocation, OPTION_GENESIS, ""), &saving->judged->genesis, &detail);
    if (status != STATUS_OK) return command_refuse(invocation, status_name(status), "%s", detail.text);
    if (OWNER_CALL(path, lstat(path, &found)) == 0)
        return command_refuse(invocation, status_name(STATUS_CONFLICT),
                              "%s already exists; move it away or choose another name", path);
    int code = pinned_load(invocation, OPTION_ROSTER, &saving->judged->genesis, &saving->judged->pinned);
    if (code == COMMAND_DONE) code = snapshot_save_open_client(saving);
    if (code == COMMAND_DONE) code = snapshot_save_fetch(saving);
    if (code == COMMAND_DONE)
        code = output_keep(invocation, path, slice_of(saving->judged->file, saving->judged->file_bytes));
    if (code == COMMAND_DONE) snapshot_save_print(saving);
    client_close(saving->client);
    return code;
}

static int snapshot_save_run(const struct invocation *invocation) {
    if (!option_given(invocation, OPTION_GENESIS))
        return command_misuse(invocation, "missing option: --genesis FILE, the group's genesis.json");
    if (option_given(invocation, OPTION_URL) == option_given(invocation, OPTION_MEMBER))
        return command_misuse(invocation, "give either --url URL or --member MEMBER_DIR");
    if (option_given(invocation, OPTION_TOKEN) && !option_given(invocation, OPTION_URL))
        return command_misuse(invocation, "--token needs --url; a member's directory has its own token");
    struct snapshot_save_job saving = {.invocation = invocation, .judged = calloc(1, sizeof *saving.judged)};
    CHECK(saving.judged != NULL);
    interrupt_catch();
    int code = snapshot_save_to_file(&saving);
    snapshot_case_free(saving.judged);
    return code;
}

const struct command command_snapshot_save = {
    .name = "snapshot save",
    .arguments = "FILE --genesis FILE",
    .help = "Fetch a running member's newest snapshot into one file",
    .more = "The snapshot and its certificate are verified against the genesis, so you need not trust the member. "
            "FILE (mode 0600) appears only when it is complete, and an existing file is never overwritten. "
            "A group takes its first snapshot within 1024 blocks.",
    .options = options,
    .arguments_min = 1,
    .arguments_max = 1,
    .json = true,
    .directory = COMMAND_MEMBER_OPTION,
    .saves = true,
    .run = snapshot_save_run,
};
