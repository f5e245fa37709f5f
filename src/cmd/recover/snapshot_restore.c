/* credimus snapshot restore: creates a ledger from a snapshot, so that the member needs only later blocks. Everything
 * is verified first, and the ledger gets its final name only when it is complete and durable.
 *
 * A member that has run before may have signed more since, so it gets amnesia marks, as with a backup
 * (cmd/recover/restore.c). */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/check.h"
#include "base/region.h"
#include "cli/client/client.h"
#include "cli/options.h"
#include "cli/terminal/output.h"
#include "cli/terminal/progress.h"
#include "cmd/recover/copying.h"
#include "cmd/recover/snapshot_case.h"
#include "home/directory.h"
#include "home/interrupt.h"
#include "ledger/backup.h"
#include "ledger/begin.h"

enum { OPTION_URL, OPTION_TOKEN, OPTION_ROSTER };
enum { DETAIL_BYTES = 512 };

static const struct option_spec options[] = {
    {"url", "URL",
     "check that the snapshot is recent enough to catch up from this member, like http://127.0.0.1:8100", 0},
    {"token", "FILE", "with --url: a file holding a token for that member, such as its token-read", 0},
    PINNED_OPTION,
    {0},
};

struct snapshot_restore_job {
    const struct invocation *invocation;
    struct node_config config;
    struct config_detail detail;
    struct snapshot_case *judged;
    void *memory; /* of the machine; NULL: none */
    size_t memory_bytes;
    struct machine *machine; /* in the state of the snapshot */
    struct ledger *ledger;
    char name[CONFIG_PATH_BYTES]; /* the ledger's temporary name */
    uint32_t marks;               /* left by this */
};

/* --- what the member at the URL still has --- */

static int judge_status(const struct snapshot_restore_job *restoring, const json_t *status, const char *url) {
    const json_t *kept = json_object_get(status, "kept_from");
    uint64_t height = restoring->judged->head.height;
    char chain[2 * HASH_BYTES + 1];
    bytes_to_hex(restoring->config.chain.bytes, HASH_BYTES, chain);
    if (strcmp(reply_text(status, "chain", ""), chain) != 0)
        return command_refuse(restoring->invocation, status_name(STATUS_WRONG_CHAIN),
                              "the member at %s belongs to another group; use the URL of a member of this group",
                              url);
    if (!json_is_integer(kept) || json_integer_value(kept) < 1)
        return command_refuse(
            restoring->invocation, status_name(STATUS_VERSION),
            "the member at %s does not report which blocks it keeps; use a member that runs this version", url);
    if ((uint64_t)json_integer_value(kept) <= height + 1) return COMMAND_DONE;
    return command_refuse(restoring->invocation, status_name(STATUS_STALE),
                          "the snapshot is too old: it ends at height %" PRIu64
                          ", but the member at %s only keeps blocks from height %" PRIu64
                          " on. Save a newer one: credimus snapshot save",
                          height, url, (uint64_t)json_integer_value(kept));
}

static int check_url(const struct snapshot_restore_job *restoring) {
    const struct invocation *invocation = restoring->invocation;
    const char *url = option_text(invocation, OPTION_URL, NULL);
    struct client *client;
    struct reply reply;
    if (url == NULL) return COMMAND_DONE;
    int code = client_open_url(invocation, url, option_text(invocation, OPTION_TOKEN, NULL), &client);
    if (code != COMMAND_DONE) return code;
    code = client_get(client, "/v1/status", &reply);
    if (code == COMMAND_DONE) {
        code = judge_status(restoring, reply.json, url);
        reply_free(&reply);
    }
    client_close(client);
    return code;
}

/* --- the state --- */

static int refuse_state(const struct snapshot_restore_job *restoring, enum status status) {
    return command_refuse(restoring->invocation, status_name(status),
                          "REFUSED %s: it is certified, but this release can't load it: %s. "
                          "Use the same version as the rest of the group",
                          restoring->invocation->arguments[0], status_text(status));
}

/* The record that the machine computes for its state must equal the certified one. */
static int snapshot_restore_load_state(struct snapshot_restore_job *restoring) {
    struct record_snapshot held;
    const struct record_snapshot *named = &restoring->judged->result.parameters.snapshot;
    restoring->memory_bytes = machine_bytes(&restoring->config.genesis);
    void *memory = region_take(restoring->memory_bytes);
    if (memory == NULL)
        return command_refuse(
            restoring->invocation, status_name(STATUS_IO),
            "can't reserve %zu GiB of address space (mostly never used): raise the limit (ulimit -v)",
            restoring->memory_bytes >> 30);
    restoring->memory = memory;
    restoring->machine = machine_init(memory, restoring->memory_bytes, &restoring->config.genesis);
    machine_supply(restoring->machine, region_take);
    enum status status = machine_load(restoring->machine, snapshot_case_bytes(restoring->judged));
    if (status != STATUS_OK) return refuse_state(restoring, status);
    machine_snapshot(restoring->machine, &held);
    bool is_it = machine_height(restoring->machine) == named->height && record_snapshot_equal(&held, named);
    return is_it ? COMMAND_DONE : refuse_state(restoring, STATUS_CONFLICT);
}

/* --- the ledger --- */

static int refuse_ledger(const struct snapshot_restore_job *restoring, enum status status, const char *why) {
    return command_refuse(restoring->invocation, status_name(status),
                          "%s cannot be created: %s; the partial file was removed", restoring->config.ledger_path,
                          why[0] != '\0' ? why : status_text(status));
}

static bool on_chunk(void *context, size_t bytes) {
    progress_step(context, bytes);
    return !interrupt_seen();
}

static int fill_ledger(struct snapshot_restore_job *restoring) {
    struct snapshot_case *judged = restoring->judged;
    struct snapshot_file parts;
    enum status status = snapshot_file_read(slice_of(judged->file, judged->file_bytes), judged->file_bytes, &parts);
    CHECK(status == STATUS_OK); /* judged before */
    struct progress progress = progress_begin("restoring", snapshot_case_bytes(judged).bytes);
    const struct ledger_beginning beginning = {.machine = restoring->machine,
                                               .record = judged->result.parameters.snapshot,
                                               .bytes = snapshot_case_bytes(judged),
                                               .certificate = parts.certificate,
                                               .context = &progress,
                                               .step = on_chunk};
    status = ledger_begin(restoring->ledger, &beginning, judged->scratch, sizeof judged->scratch);
    progress_end(&progress);
    if (status == STATUS_UNAVAILABLE) return refuse_ledger(restoring, status, "interrupted");
    if (status != STATUS_OK) return refuse_state(restoring, status);
    status = ledger_commit(restoring->ledger);
    return status == STATUS_OK ? COMMAND_DONE
                               : refuse_ledger(restoring, status, ledger_error_text(restoring->ledger));
}

static int snapshot_restore_make_ledger(struct snapshot_restore_job *restoring) {
    char detail[DETAIL_BYTES];
    enum status status = ledger_open(restoring->name, &restoring->config.chain, restoring->config.member,
                                     &restoring->ledger, detail, sizeof detail);
    if (status != STATUS_OK) return refuse_ledger(restoring, status, detail);
    int code = fill_ledger(restoring);
    ledger_close(restoring->ledger);
    if (code != COMMAND_DONE || ledger_is_one_file(restoring->name)) return code;
    return refuse_ledger(restoring, STATUS_IO, "its write-ahead log could not be checkpointed");
}

/* --- the marks, and the name --- */

static int snapshot_restore_leave_marks(struct snapshot_restore_job *restoring) {
    char path[CONFIG_PATH_BYTES];
    struct stat found;
    enum status status = config_path(restoring->config.directory, STARTED_FILE, path, sizeof path);
    bool has_run = status == STATUS_OK && lstat(path, &found) == 0;
    if (has_run) status = directory_mark_restored(restoring->config.directory, &restoring->marks, &restoring->detail);
    if (status == STATUS_OK) return COMMAND_DONE;
    return command_refuse(restoring->invocation, status_name(status), "%s",
                          has_run ? restoring->detail.text : "the directory path is too long");
}

static int snapshot_restore_put_in_place(struct snapshot_restore_job *restoring) {
    int code = snapshot_restore_make_ledger(restoring);
    if (code == COMMAND_DONE) code = snapshot_restore_leave_marks(restoring);
    if (code == COMMAND_DONE)
        code = output_name(restoring->invocation, restoring->name, restoring->config.ledger_path);
    if (code == COMMAND_DONE) return code;
    checked_copy_remove(restoring->name);
    directory_unmark(restoring->config.directory, restoring->marks);
    return code;
}

/* --- all of it --- */

static bool is_forgetful(const struct snapshot_restore_job *restoring) {
    char path[CONFIG_PATH_BYTES];
    struct stat found;
    return config_path(restoring->config.directory, FORGETFUL_FILE, path, sizeof path) == STATUS_OK &&
           lstat(path, &found) == 0;
}

static void snapshot_restore_print(const struct snapshot_restore_job *restoring) {
    const struct node_config *config = &restoring->config;
    uint64_t height = restoring->judged->head.height;
    bool must_ask = is_forgetful(restoring);
    if (restoring->invocation->json) {
        json_t *json = json_pack("{s:o, s:i, s:I, s:b}", "file", command_json_text(config->ledger_path), "member",
                                 (int)config->member, "height", (json_int_t)height, "forgetful", must_ask);
        command_print_json(json, JSON_COMPACT);
        return;
    }
    char start[DIRECTORY_COMMAND_BYTES];
    directory_start_command(config->directory, false, start);
    (void)printf(
        "%s: a ledger that begins after height %" PRIu64 ", all verified. %s; start it with: %s\n",
        config->ledger_path, height,
        must_ask
            ? "The member has run before: "
              "at startup it will ask the others what it has signed since, then vote and accept evidence again (under rules 1 it only votes)"
            : "The member has never run: it will fetch the later blocks and join in",
        start);
}

static int snapshot_restore_ledger(struct snapshot_restore_job *restoring) {
    const struct invocation *invocation = restoring->invocation;
    restoring->judged->genesis = restoring->config.genesis;
    int code = copying_check_member(invocation, &restoring->config);
    if (code == COMMAND_DONE)
        code = pinned_load(invocation, OPTION_ROSTER, &restoring->config.genesis, &restoring->judged->pinned);
    if (code == COMMAND_DONE) code = snapshot_case_read(invocation, invocation->arguments[0], restoring->judged);
    if (code == COMMAND_DONE) code = check_url(restoring);
    if (code == COMMAND_DONE) code = snapshot_restore_load_state(restoring);
    if (code == COMMAND_DONE) code = snapshot_restore_put_in_place(restoring);
    if (code == COMMAND_DONE) snapshot_restore_print(restoring);
    if (restoring->machine != NULL) machine_give_back(restoring->machine, region_give);
    region_give(restoring->memory, restoring->memory_bytes);
    return code;
}

static int snapshot_restore_run_with_config(struct snapshot_restore_job *restoring) {
    const struct invocation *invocation = restoring->invocation;
    int hold = -1;
    int code = copying_hold(invocation, invocation->arguments[1], &restoring->config, &hold);
    if (code != COMMAND_DONE) return code;
    int named = snprintf(restoring->name, sizeof restoring->name, "%s.%ld.part", restoring->config.ledger_path,
                         (long)getpid());
    code = named < (int)sizeof restoring->name
               ? snapshot_restore_ledger(restoring)
               : command_refuse(invocation, status_name(STATUS_TOO_LARGE), "the directory path is too long");
    directory_release(hold);
    return code;
}

static int snapshot_restore_run(const struct invocation *invocation) {
    if (option_given(invocation, OPTION_TOKEN) && !option_given(invocation, OPTION_URL))
        return command_misuse(invocation, "--token needs --url");
    struct snapshot_restore_job *restoring = calloc(1, sizeof *restoring);
    CHECK(restoring != NULL);
    restoring->judged = calloc(1, sizeof *restoring->judged);
    CHECK(restoring->judged != NULL);
    restoring->invocation = invocation;
    interrupt_catch();
    int code = snapshot_restore_run_with_config(restoring);
    snapshot_case_free(restoring->judged);
    free(restoring);
    return code;
}

const struct command command_snapshot_restore = {
    .name = "snapshot restore",
    .arguments = "FILE MEMBER_DIR",
    .help = "Create a member's ledger from a snapshot",
    .more =
        "The member must not have a ledger. "
        "The snapshot is verified against its genesis.json before anything changes. "
        "It then fetches only the later blocks, so the others must still have them; --url checks that.\n"
        "A member that has run before first asks the others what it has signed since, then votes and accepts evidence again (under rules 1 it only votes).",
    .options = options,
    .arguments_min = 2,
    .arguments_max = 2,
    .json = true,
    .directory = COMMAND_MEMBER_SECOND,
    .run = snapshot_restore_run,
};
