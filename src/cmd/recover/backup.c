/* credimus backup: copies a member's ledger to one file, even while it runs (ledger/backup.h). The key and tokens are
 * left out, so a backup lets its holder read and verify everything but sign nothing. With --all they are in it
 * (recovery/backup_all.h). */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/check.h"
#include "cli/command.h"
#include "cli/options.h"
#include "cli/terminal/screen.h"
#include "cmd/recover/copying.h"
#include "cmd/recover/describe.h"
#include "home/backup_mark.h"
#include "home/config.h"
#include "home/interrupt.h"
#include "home/owner.h"
#include "recovery/backup_all.h"
#include "recovery/backup_note.h"
#include "recovery/backup_series.h"

enum { OPTION_ALL, OPTION_KEEP, OPTION_GZIP };
enum { BACKUP_KEEP_MAX = 1000 };

static const struct option_spec backup_options[] = {
    {"all", NULL, "also the key and all else that `credimus setup restore` needs", 0},
    {"keep", "N", "with --all: replace FILE, and keep the earlier ones as FILE.1 and so on, N files in all", 0},
    {"gzip", NULL, "with --all: compress FILE, which tar and `credimus setup restore` notice automatically", 0},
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

/* Of this series, or else the last that the member has noted. */
static bool backup_find_whole(const struct backup_plan *plan, struct backup_series_name *ret_whole) {
    char noted[CONFIG_PATH_BYTES];
    return (plan->keep > 0 && backup_series_find_whole(plan->path, ret_whole)) ||
           (backup_note_place(plan->directory, noted) && backup_series_find_whole(noted, ret_whole));
}

/* Says why there is no new backup, and which earlier one to rely on. */
static int backup_say_failure(const struct invocation *invocation, const struct backup_plan *plan, enum status status,
                              const char *why) {
    char shown[sizeof(struct backup_series_name)];
    struct backup_series_name whole;
    if (status == STATUS_USAGE || interrupt_seen()) return command_conclude(invocation, status, why);
    if (backup_find_whole(plan, &whole))
        return command_refuse(invocation, status_name(status), "%s. The newest whole backup is %s", why,
                              screen_cleaned(whole.text, shown, sizeof shown));
    return command_refuse(invocation, status_name(status), "%s. No earlier whole backup of --all was found", why);
}

static void backup_print_sentences(const char *label, const json_t *sentences, const json_t *but) {
    char sentence[1024];
    for (size_t i = 0; i < json_array_size(sentences); i++) {
        bool is_said = false;
        for (size_t j = 0; j < json_array_size(but); j++)
            is_said |= json_equal(json_array_get(sentences, i), json_array_get(but, j));
        if (!is_said)
            (void)printf("%s: %s\n", label,
                         screen_cleaned(json_string_value(json_array_get(sentences, i)), sentence, sizeof sentence));
    }
}

static int backup_all_print(const struct invocation *invocation, const struct backup_plan *plan,
                            const struct backup_made *made) {
    struct config_detail why;
    const struct archive_manifest *manifest = &made->manifest;
    bool is_complete = json_array_size(manifest->damage) == 0;
    if (invocation->json) {
        struct backup_series_name whole;
        const bool has_whole = !is_complete && backup_find_whole(plan, &whole);
        command_print_json(json_pack("{s:o, s:I, s:I, s:i, s:O, s:O, s:o*}", "file", command_json_text(made->path),
                                     "height", (json_int_t)made->height, "bytes", (json_int_t)made->bytes, "files",
                                     (int)made->count, "left_out", manifest->left_out, "damage", manifest->damage,
                                     "newest_whole", has_whole ? command_json_text(whole.text) : NULL),
                           JSON_COMPACT);
        return is_complete ? COMMAND_DONE : COMMAND_REFUSED;
    }
    (void)printf("%s: %s of %s at height %" PRIu64 ", %" PRIu32 " files, %" PRIu64 " bytes\n", made->path,
                 is_complete ? "all" : "only a part", manifest->name, made->height, made->count, made->bytes);
    backup_print_sentences("left out", manifest->left_out, manifest->damage);
    backup_print_sentences("damaged", manifest->damage, NULL);
    (void)printf(
        "It has the member's key. Keep it secret, and on another machine; `credimus setup restore` takes it.\n");
    if (is_complete) return COMMAND_DONE;
    config_detail_set(
        &why,
        "this backup is incomplete, so keep the earlier ones. Put the damaged files back from one of those; "
        "`credimus config check %s` and `credimus status` say what else helps",
        plan->directory);
    return backup_say_failure(invocation, plan, STATUS_CORRUPT, why.text);
}

static bool backup_is_piped(const char *path) {
    struct stat about;
    return strcmp(path, "-") == 0 || (OWNER_CALL(path, stat(path, &about)) == 0 && S_ISFIFO(about.st_mode));
}

/* As after 2>&1, or under nohup. */
static bool backup_shares_errors(const struct stat *stream) {
    struct stat errors;
    return !S_ISCHR(stream->st_mode) && fstat(STDERR_FILENO, &errors) == 0 && errors.st_dev == stream->st_dev &&
           errors.st_ino == stream->st_ino;
}

/* All that the command says goes to standard error from here on. A file of the shell's gets the mode of any other backup. */
static int backup_open_stream(const struct invocation *invocation, struct backup_plan *plan) {
    struct stat about;
    bool is_output = strcmp(plan->path, "-") == 0;
    (void)signal(SIGPIPE, SIG_IGN);
    plan->stream = is_output ? fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, STDERR_FILENO + 1)
                             : owner_open(plan->path, O_WRONLY | O_CLOEXEC);
    if (is_output) plan->path = "standard output";
    if (plan->stream < 0 || dup2(STDERR_FILENO, STDOUT_FILENO) < 0 || fstat(plan->stream, &about) != 0)
        return command_refuse(invocation, status_name(STATUS_IO), "%s can't be written: %s", plan->path,
                              strerror(errno));
    if (isatty(plan->stream))
        return command_misuse(
            invocation, "standard output is a terminal, and a backup has the member's key; pipe it, or name a file");
    if (backup_shares_errors(&about))
        return command_misuse(invocation,
                              "standard error goes to the same place, and would spoil the backup; send it elsewhere");
    if (S_ISREG(about.st_mode)) (void)OWNER_CALL(invocation->arguments[1], fchmod(plan->stream, 0600));
    return COMMAND_DONE;
}

static int backup_run_all(const struct invocation *invocation, const struct backup_plan *plan) {
    struct config_detail detail;
    struct backup_made made;
    enum status status = backup_all_run(plan, &made, &detail);
    if (status != STATUS_OK) return backup_say_failure(invocation, plan, status, detail.text);
    int code = backup_all_print(invocation, plan, &made);
    archive_manifest_free(&made.manifest);
    return code;
}

/* With --all, a member that has run is saved however damaged it is. */
static bool backup_has_run(const char *directory) {
    char path[CONFIG_PATH_BYTES];
    return config_path(directory, STARTED_FILE, path, sizeof path) == STATUS_OK && owner_access(path, F_OK) == 0;
}

static int backup_run_with_config(const struct invocation *invocation, const struct backup_plan *plan,
                                  struct node_config *config) {
    struct config_detail detail;
    struct ledger_copied copied;
    struct stat found;
    if (option_given(invocation, OPTION_ALL) && backup_has_run(plan->directory))
        return backup_run_all(invocation, plan);
    enum status status = node_config_load_public(invocation->arguments[0], config, &detail);
    if (status != STATUS_OK) return command_refuse(invocation, status_name(status), "%s", detail.text);
    if (stat(config->ledger_path, &found) != 0 && errno != EACCES && !backup_has_run(plan->directory))
        return command_refuse(invocation, status_name(STATUS_NOT_FOUND),
                              "%s: there is no ledger yet; it is created when the member first starts",
                              config->ledger_path);
    if (option_given(invocation, OPTION_ALL)) return backup_run_all(invocation, plan);
    if (OWNER_CALL(invocation->arguments[1], lstat(invocation->arguments[1], &found)) == 0)
        return command_refuse(invocation, status_name(STATUS_CONFLICT),
                              "%s already exists; move it away or choose another name", invocation->arguments[1]);
    struct checked_copy copying = {.what = config->ledger_path,
                                   .meter = copying_show,
                                   .copy = {.source = config->ledger_path,
                                            .path = invocation->arguments[1],
                                            .chain = &config->chain,
                                            .member = config->member}};
    status = checked_copy_run(&copying, &copied, &detail);
    if (status != STATUS_OK) return backup_say_failure(invocation, plan, status, detail.text);
    backup_print(invocation, &copied);
    return COMMAND_DONE;
}

static int backup_run(const struct invocation *invocation) {
    const char *directory = invocation->arguments[0];
    uint64_t keep;
    int code = option_number(invocation, OPTION_KEEP, 1, BACKUP_KEEP_MAX, 0, &keep);
    if (code != COMMAND_DONE) return code;
    if (keep > 0 && !option_given(invocation, OPTION_ALL)) return command_misuse(invocation, "--keep needs --all");
    if (option_given(invocation, OPTION_GZIP) && !option_given(invocation, OPTION_ALL))
        return command_misuse(invocation, "--gzip needs --all");
    struct backup_plan plan = {.directory = directory,
                               .path = invocation->arguments[1],
                               .stream = -1,
                               .keep = (uint32_t)keep,
                               .compresses = option_given(invocation, OPTION_GZIP),
                               .meter = copying_show};
    if (backup_is_piped(plan.path)) {
        if (keep > 0 || !option_given(invocation, OPTION_ALL))
            return command_misuse(invocation, "a pipe needs --all, and takes no --keep");
        code = backup_open_stream(invocation, &plan);
    }
    if (code != COMMAND_DONE) return code;
    struct node_config *config = calloc(1, sizeof *config);
    CHECK(config != NULL);
    int lock = keep > 0 ? backup_mark_begin(directory) : -1;
    code = backup_run_with_config(invocation, &plan, config);
    if (keep > 0) backup_mark_end(directory, lock, code == COMMAND_DONE);
    if (plan.stream >= 0) (void)close(plan.stream);
    free(config);
    return code;
}

const struct command command_backup = {
    .name = "backup",
    .arguments = "MEMBER_DIR FILE",
    .help = "Back up a member to one file, even while it runs",
    .more =
        "With --all, FILE has all that an owner would miss: key, ledger, genesis, configuration, TLS authority, tokens, "
        "allow list, bans, objections, and the feeds with their settings. It is a tar file, and as secret as the key; - is standard output. "
        "If the member is damaged or has lost a part of its ledger, FILE.incomplete has what is left, and the exit status is 1. "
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
    .saves = true,
    .run = backup_run,
};
