/* credimus restore: installs a backup in a member's directory that has no ledger. The member may have signed more
 * since, so amnesia marks are left too (home/directory.h): at its next start it asks the others before voting, and
 * restarts its lane. Everything is checked before anything changes. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/check.h"
#include "cli/command.h"
#include "cli/options.h"
#include "cmd/recover/copying.h"
#include "cmd/recover/describe.h"
#include "home/config.h"
#include "home/directory.h"

enum { OPTION_ALLOW_INCOMPLETE };

static const struct option_spec restore_options[] = {
    {"allow-incomplete", NULL, "also take a copy of a ledger that has lost its newest commits", 0},
    {0},
};

struct restore_job {
    const struct invocation *invocation;
    struct node_config config;
    struct config_detail detail;
    uint32_t marks; /* left by this */
    bool is_alone;
};

static enum status restore_leave_marks(void *context) {
    struct restore_job *restoring = context;
    return directory_mark_restored(restoring->config.directory, &restoring->marks, &restoring->detail);
}

static void restore_print(const struct restore_job *restoring, const struct ledger_copied *copied) {
    const struct invocation *invocation = restoring->invocation;
    const char *name = restoring->config.genesis.member_names[restoring->config.member];
    const char *loss = copied->checked.loss;
    if (!invocation->json) {
        (void)printf("%s: the ledger of %s at height %" PRIu64 ", %" PRIu64 " bytes, %s%s. ",
                     restoring->config.ledger_path, name, copied->height, copied->bytes,
                     loss[0] == '\0' ? "all checked" : "but " LOSS_SAID, loss);
        if (restoring->is_alone)
            (void)printf("It is alone, so nobody can tell it what it has signed since, and it will sign nothing. "
                         "Let it go on as a successor: credimus group continue %s\n",
                         restoring->config.directory);
        else
            (void)printf(
                "At startup it will ask the others what it has signed since, then vote and accept evidence again (under rules 1 it only votes)\n");
        return;
    }
    json_t *json = json_pack("{s:o, s:s, s:I, s:I, s:o*}", "file", command_json_text(restoring->config.ledger_path),
                             "name", name, "height", (json_int_t)copied->height, "bytes", (json_int_t)copied->bytes,
                             "loss", loss[0] != '\0' ? command_json_text(loss) : NULL);
    command_print_json(json, JSON_COMPACT);
}

static int copy_in(struct restore_job *restoring) {
    struct ledger_copied copied;
    struct checked_copy copying = {
        .what = restoring->invocation->arguments[0],
        .copy = {.source = restoring->invocation->arguments[0],
                 .path = restoring->config.ledger_path,
                 .chain = &restoring->config.chain,
                 .member = restoring->config.member,
                 .allows_loss = option_given(restoring->invocation, OPTION_ALLOW_INCOMPLETE)},
        .way_out = "give --allow-incomplete to restore what is left",
        .ready = restore_leave_marks,
        .ready_context = restoring};
    int code = copying_run(restoring->invocation, &copying, &copied);
    if (code == COMMAND_DONE) {
        restore_print(restoring, &copied);
    } else {
        directory_unmark(restoring->config.directory, restoring->marks);
    }
    return code;
}

static int restore_run_with_config(struct restore_job *restoring) {
    const struct invocation *invocation = restoring->invocation;
    int hold = -1;
    int code = copying_hold(invocation, invocation->arguments[1], &restoring->config, &hold);
    if (code != COMMAND_DONE) return code;
    enum status learned = node_config_learn(&restoring->config, &restoring->detail);
    restoring->is_alone = (learned == STATUS_OK || learned == STATUS_NOT_FOUND) &&
                          roster_heads(&restoring->config.learned) == 1 &&
                          roster_has(&restoring->config.learned, restoring->config.member);
    code = copying_check_member(invocation, &restoring->config);
    if (code == COMMAND_DONE) code = copy_in(restoring);
    directory_release(hold);
    return code;
}

static int restore_run(const struct invocation *invocation) {
    struct restore_job *restoring = calloc(1, sizeof *restoring);
    CHECK(restoring != NULL);
    restoring->invocation = invocation;
    int code = restore_run_with_config(restoring);
    free(restoring);
    return code;
}

const struct command command_restore = {
    .name = "restore",
    .arguments = "FILE MEMBER_DIR",
    .help = "Restore a backup to a member that has no ledger",
    .more = "The backup must be complete and belong to this member of this group; "
            "it is checked row by row before anything changes. "
            "The member may have signed more since the backup, so at its next start it checks with the others first. "
            "It then votes and accepts evidence again (under rules 1 it only votes). "
            "One that is alone needs `credimus group continue` instead.\n"
            "A file of `credimus backup --all` is for `credimus setup restore`.",
    .options = restore_options,
    .arguments_min = 2,
    .arguments_max = 2,
    .json = true,
    .directory = COMMAND_MEMBER_SECOND,
    .run = restore_run,
};
