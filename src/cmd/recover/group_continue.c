/* credimus group continue: the command line of recovery/continue.h. */
#include <inttypes.h>
#include <stdio.h>

#include "base/check.h"
#include "cli/options.h"
#include "cmd/group/group_about.h"
#include "cmd/recover/copying.h"
#include "cmd/recover/snapshot_case.h"
#include "codec/rfc3339.h"
#include "home/directory.h"
#include "labels_cli/spot/group/lapse.h"
#include "recovery/continue.h"

enum {
    OPTION_WITHOUT,
    OPTION_FROM,
    OPTION_AS_OF,
    OPTION_ROSTER,
    OPTION_KEYS,
    OPTION_UNCERTIFIED,
    OPTION_EMPTY,
    OPTION_DRY_RUN
};

static const struct option_spec options[] = {
    {"without", "NAMES", "members that are gone, separated by commas", 0},
    {"from", "FILE", "take the state from this backup or snapshot, not from the member's ledger", 0},
    {"as-of", "TIME|now", "date the successor so, and leave out the blocks that are dated later; a time in RFC 3339",
     0},
    PINNED_OPTION,
    {"keys", "NAME=KEY,...", "new keys for members, 64 hex digits each", 0},
    {"uncertified", NULL, "use the ledger's newest state even if too few members signed it", 0},
    {"empty", NULL, "no ledger or backup is left: begin again alone, with empty lists", 0},
    {"dry-run", NULL, "only show the successor and its fingerprint", 0},
    {0},
};

static void continue_print(const struct invocation *invocation, const struct continued *c, bool is_installed) {
    const struct genesis *heir = &c->heir->genesis;
    const char *directory = invocation->arguments[0];
    if (invocation->json) {
        json_t *json = group_about_json(c->heir);
        MUST(json_object_update_new(json, json_pack("{s:I, s:s?}", "after_height", (json_int_t)heir->after.height,
                                                    "before", is_installed ? c->before : NULL)));
        command_print_json(json, 0);
        return;
    }
    (void)printf("%s from height %" PRIu64 " as ", is_installed ? "continues" : "would continue", heir->after.height);
    group_about_print(stdout, c->heir);
    group_about_print_fingerprint(stdout, c->heir);
    if (!is_installed && genesis_count(heir) == 1)
        (void)printf("A member that goes on alone gets another fingerprint at each run.\n");
    if (c->may_repeat)
        (void)printf(
            "If these members have gone on from this state before, they must not start this successor again. "
            "Each gets a new one by giving the same present time with --as-of.\n");
    lapse_warn_of_successor(c->unchecked);
    if (!is_installed) return;
    (void)printf("The old ledger and genesis are in %s.\n", c->before);
    if (c->carries) (void)printf("What this member accepted after that height is submitted again when it starts.\n");
    if (genesis_count(heir) > 1)
        (void)printf("The other members run the same command, and must get the same fingerprint.\n");
    char start[DIRECTORY_COMMAND_BYTES];
    directory_start_command(directory, false, start);
    (void)printf(
        "This member's hosts follow automatically. Whoever else follows or verifies the list needs the new %s/" GENESIS_FILE
        ".\nStart the member: %s\n",
        directory, start);
}

static int continue_run(const struct invocation *invocation) {
    const char *as_of = option_text(invocation, OPTION_AS_OF, NULL);
    uint64_t as_of_us = as_of != NULL && strcmp(as_of, "now") == 0 ? command_wall_us() : 0;
    if (as_of != NULL && as_of_us == 0 &&
        (rfc3339_read(slice_of_text(as_of), &as_of_us) != STATUS_OK || as_of_us == 0))
        return command_misuse(invocation, "--as-of takes now, or a time like 2027-03-01T12:00:00Z, not \"%s\"",
                              as_of);
    struct config_detail detail;
    struct continued continued = {0};
    struct snapshot_source source = {.invocation = invocation, .roster_option = OPTION_ROSTER};
    const struct continue_plan plan = {.directory = invocation->arguments[0],
                                       .from = option_text(invocation, OPTION_FROM, NULL),
                                       .without = option_text(invocation, OPTION_WITHOUT, NULL),
                                       .keys = option_text(invocation, OPTION_KEYS, NULL),
                                       .as_of_us = as_of_us,
                                       .is_uncertified = option_given(invocation, OPTION_UNCERTIFIED),
                                       .is_empty = option_given(invocation, OPTION_EMPTY),
                                       .is_dry_run = option_given(invocation, OPTION_DRY_RUN),
                                       .snapshots = {&source, snapshot_source_read},
                                       .meter = copying_show};
    int code = snapshot_source_conclude(&source, continue_member(&plan, &continued, &detail), &detail);
    if (code == COMMAND_DONE) continue_print(invocation, &continued, !plan.is_dry_run);
    group_file_free(continued.heir);
    return code;
}

const struct command command_group_continue = {
    .name = "group continue",
    .arguments = "MEMBER_DIR",
    .help = "Go on without members that are gone, after the last ledger was lost, or after a wrong clock",
    .more =
        "Stop the member first. It becomes a member of a successor, which has the old group's last certified lists and a new genesis. "
        "Its key, tokens and configuration stay, and the old ledger is kept in a folder.\n"
        "Each remaining member runs the same command. Compare fingerprints with --dry-run first: "
        "if they differ, the member at the lower height takes a backup of the other with --from. "
        "The member's hosts follow automatically; other followers and verifiers need the new genesis.json.",
    .options = options,
    .arguments_min = 1,
    .arguments_max = 1,
    .json = true,
    .directory = COMMAND_MEMBER_FIRST,
    .run = continue_run,
};
