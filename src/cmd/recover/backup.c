/* credimus backup: copies a member's ledger to one file, even while it runs (ledger/backup.h). The key and tokens are
 * left out, so a backup lets its holder read and verify everything but sign nothing. With --all they are in it
 * (recovery/backup_all.h). */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "base/check.h"
#include "cmd/command.h"
#include "cmd/options.h"
#include "cmd/recover/copying.h"
#include "cmd/recover/describe.h"
#include "cmd/terminal/screen.h"
#include "home/backup_mark.h"
#include "home/config.h"
#include "home/owner.h"
#include "recovery/backup_all.h"

enum { OPTION_ALL, OPTION_KEEP, OPTION_GZIP };
enum { BACKUP_KEEP_MAX = 1000 };

static const struct option_spec backup_options[] = {
    {"all", NULL, "also the key and all else that `credimus setup restore` needs", 0},
    {"keep", "N", "with --all: replace FILE, and keep the earlier ones as FILE.1 and so on, N files in all", 0},
    {"gzip", NULL, "with --all: compress FILE, which tar and `credimus setup restore` notice by themselves", 0},
    {0},
};

static void backup_print(const struct invocation *invocation, const struct ledger_copied *copied) {
    if (!invocation->json) {
        (void)printf(
            "%s: height %" PRIu64 ", %" PRIu64 " bytes; %" PRIu64 " batches, %" PRIu64 " leaves, %" PRIu64
            " contents, all checked. The key is not included, nor are the genesis, configuration, TLS authority, "
            "tokens, allow list, sightings and feeds; --all takes them too\n",
            invocation->arguments[1], copied->height, copied->bytes, copied->checked.batches, copied->checked.leaves,
            copied->checked.contents);
        return;
    }
    json_t *json = json_pack("{s:o, s:I, s:I, s:I, s:I, s:I}", "file", command_json_text(invocation->arguments[1]),
                             "height", (json_int_t)copied->height, "bytes", (json_int_t)copied->bytes, "batches",
                             (json_int_t)copied->checked.batches, "leaves", (json_int_t)copied->checked.leaves,
                             "contents", (json_int_t)copied->checked.contents);
    command_print_json(json, JSON_COMPACT);
}

static void backup_all_print(const struct invocation *invocation, const struct backup_made *made) {
    char sentence[512];
    const json_t *left_out = made->manifest.left_out;
    if (invocation->json) {
        command_print_json(json_pack("{s:o, s:I, s:I, s:i, s:O}", "file", command_json_text(invocation->arguments[1]),
                                     "height", (json_int_t)made->height, "bytes", (json_int_t)made->bytes, "files",
                                     (int)made->count, "left_out", left_out),
                           JSON_COMPACT);
        return;
    }
    (void)printf("%s: all of %s at height %" PRIu64 ", %" PRIu32 " files, %" PRIu64 " bytes\n",
                 invocation->arguments[1], made->manifest.name, made->height, made->count, made->bytes);
    for (size_t i = 0; i < json_array_size(left_out); i++)
        (void)printf("left out: %s\n",
                     screen_cleaned(json_string_value(json_array_get(left_out, i)), sentence, sizeof sentence));
    (void)printf(
        "It has the member's key. Keep it secret, and on another machine; `credimus setup restore` takes it.\n");
}

static int backup_run_all(const struct invocation *invocation, uint32_t keep) {
    const struct backup_plan plan = {.directory = invocation->arguments[0],
                                     .path = invocation->arguments[1],
                                     .keep = keep,
                                     .compresses = option_given(invocation, OPTION_GZIP),
                                     .meter = copying_show};
    struct config_detail detail;
    struct backup_made made;
    enum status status = backup_all_run(&plan, &made, &detail);
    if (status != STATUS_OK) return command_conclude(invocation, status, detail.text);
    backup_all_print(invocation, &made);
    archive_manifest_free(&made.manifest);
    return made.lacks_database ? COMMAND_REFUSED : COMMAND_DONE;
}

static int backup_run_with_config(const struct invocation *invocation, uint32_t keep, struct node_config *config) {
    struct config_detail detail;
    struct ledger_copied copied;
    struct stat found;
    enum status status = node_config_load_public(invocation->arguments[0], config, &detail);
    if (status != STATUS_OK) return command_refuse(invocation, status_name(status), "%s", detail.text);
    if (stat(config->ledger_path, &found) != 0 && errno != EACCES)
        return command_refuse(invocation, status_name(STATUS_NOT_FOUND),
                              "%s: there is no ledger yet; it is created when the member first starts",
                              config->ledger_path);
    if (option_given(invocation, OPTION_ALL)) return backup_run_all(invocation, keep);
    if (OWNER_CALL(invocation->arguments[1], lstat(invocation->arguments[1], &found)) == 0)
        return command_refuse(invocation, status_name(STATUS_CONFLICT),
                              "%s already exists; move it away or choose another name", invocation->arguments[1]);
    struct checked_copy copying = {.what = config->ledger_path,
                                   .copy = {.source = config->ledger_path,
                                            .path = invocation->arguments[1],
                                            .chain = &config->chain,
                                            .member = config->member}};
    int code = copying_run(invocation, &copying, &copied);
    if (code == COMMAND_DONE) backup_print(invocation, &copied);
    return code;
}

static int backup_run(const struct invocation *invocation) {
    const char *directory = invocation->arguments[0];
    uint64_t keep;
    int code = option_number(invocation, OPTION_KEEP, 1, BACKUP_KEEP_MAX, 0, &keep);
    if (code != COMMAND_DONE) return code;
    if (keep > 0 && !option_given(invocation, OPTION_ALL)) return command_misuse(invocation, "--keep needs --all");
    if (option_given(invocation, OPTION_GZIP) && !option_given(invocation, OPTION_ALL))
        return command_misuse(invocation, "--gzip needs --all");
    struct node_config *config = calloc(1, sizeof *config);
    CHECK(config != NULL);
    int lock = keep > 0 ? backup_mark_begin(directory) : -1;
    code = backup_run_with_config(invocation, (uint32_t)keep, config);
    if (keep > 0) backup_mark_end(directory, lock, code == COMMAND_DONE);
    free(config);
    return code;
}

const struct command command_backup = {
    .name = "backup",
    .arguments = "MEMBER_DIR FILE",
    .help = "Back up a member to one file, even while it runs",
    .more =
        "With --all, FILE has all that an owner would miss: key, ledger, genesis, configuration, TLS authority, tokens, "
        "allow list, sightings, objections, and the feeds with their settings. It is a tar file, and as secret as the key. "
        "If one of the member's databases is damaged, FILE is saved without it, and the exit status is 1. "
        "--keep is for regular runs: after a failure, `credimus status` warns until the next one has succeeded.\n"
        "Without --all, FILE has only the ledger, for audits and for `credimus restore`.\n"
        "The ledger is a consistent copy, checked row by row as in `credimus log --check`. "
        "The member keeps running; ledger.db-wal grows until the copy is finished. "
        "FILE appears only when it is complete, with mode 0600, and an existing file is never overwritten without --keep.",
    .options = backup_options,
    .arguments_min = 2,
    .arguments_max = 2,
    .json = true,
    .directory = COMMAND_MEMBER_FIRST,
    .run = backup_run,
};
