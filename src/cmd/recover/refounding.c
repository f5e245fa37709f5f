/* credimus refound: the command line of recovery/refound.h. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/check.h"
#include "cli/options.h"
#include "cli/terminal/screen.h"
#include "cmd/recover/copying.h"
#include "cmd/recover/snapshot_case.h"
#include "labels_cli/spot/group/lapse.h"
#include "recovery/refound.h"

enum { OPTION_GENESIS, OPTION_ROSTER, OPTION_ALSO, OPTION_WITHOUT, OPTION_KEYS, OPTION_UNCERTIFIED };

static const struct option_spec options[] = {
    {"genesis", "FILE", "the old group's genesis.json, when SOURCE is a file", 0},
    PINNED_OPTION,
    {"also", "PLACES",
     "other surviving ledgers to search for evidence and verdicts that would be lost, separated by commas", 0},
    {"without", "NAMES", "members to leave out, separated by commas", 0},
    {"keys", "NAME=KEY,...", "new keys for members, 64 hex digits each", 0},
    {"uncertified", NULL, "use the ledger's newest state even if too few members signed it", 0},
    {0},
};

struct refound_job {
    const struct invocation *invocation;
    const char *directory;
    struct refounded made;
};

static const char *refound_name_of(const struct refound_job *job, uint32_t member) {
    const struct genesis *heir = &job->made.heir;
    return genesis_has(heir, member) ? screen_name(heir->member_names[member]) : "a former member";
}

static json_t *lost_json(const struct refound_job *job) {
    json_t *list = json_array();
    const struct leftovers *leftovers = &job->made.leftovers;
    for (uint32_t m = 0; m < job->made.heir.members; m++) {
        if (leftovers->items[m] + leftovers->proposals[m] == 0) continue;
        json_t *lost =
            json_pack("{s:i, s:s, s:I, s:I, s:I, s:I}", "member", (int)m, "name", refound_name_of(job, m), "evidence",
                      (json_int_t)leftovers->evidence[m], "questions", (json_int_t)leftovers->questions[m], "items",
                      (json_int_t)leftovers->items[m], "proposals", (json_int_t)leftovers->proposals[m]);
        CHECK(lost != NULL);
        MUST(json_array_append_new(list, lost));
    }
    return list;
}

static void print_lost(const struct refound_job *job) {
    const struct leftovers *leftovers = &job->made.leftovers;
    char path[CONFIG_PATH_BYTES];
    bool is_any = false;
    for (uint32_t m = 0; m < job->made.heir.members; m++) {
        if (leftovers->items[m] + leftovers->proposals[m] == 0) continue;
        if (!is_any) (void)printf("Not included in that state, and lost unless it is submitted again:\n");
        is_any = true;
        refound_lost_path(job->directory, m, path);
        (void)printf("  %s: evidence %" PRIu64 ", questions %" PRIu64, refound_name_of(job, m),
                     leftovers->evidence[m], leftovers->questions[m]);
        uint64_t others = leftovers->items[m] - leftovers->evidence[m] - leftovers->questions[m];
        if (others > 0) (void)printf(", retractions and other items %" PRIu64, others);
        if (leftovers->items[m] > 0) (void)printf("; credimus resubmit MEMBER_DIR %s", path);
        if (leftovers->proposals[m] > 0) (void)printf("; its proposal about the members has lapsed");
        (void)putchar('\n');
    }
}

static void refound_print(const struct refound_job *job) {
    const struct genesis *heir = &job->made.heir;
    char old[2 * HASH_BYTES + 1], new[2 * HASH_BYTES + 1];
    struct hash chain;
    genesis_chain(heir, &chain);
    bytes_to_hex(heir->after.chain.bytes, HASH_BYTES, old);
    bytes_to_hex(chain.bytes, HASH_BYTES, new);
    if (job->invocation->json) {
        json_t *json = json_pack("{s:o, s:s, s:i, s:{s:s, s:I}, s:o, s:b}", "directory",
                                 command_json_text(job->directory), "chain", new, "members", (int)genesis_count(heir),
                                 "after", "chain", old, "height", (json_int_t)heir->after.height, "lost",
                                 lost_json(job), "whole_log", job->made.log_lacks <= LOG_GAP_FLOOR);
        command_print_json(json, JSON_COMPACT);
        return;
    }
    (void)printf("%s: %s continues from height %" PRIu64 " of chain %.16s as chain %.16s, with %u members\n",
                 job->directory, heir->name, heir->after.height, old, new, genesis_count(heir));
    print_lost(job);
    lapse_warn_of_successor(job->made.unchecked);
    (void)printf("Every member starts in a new directory with its key and the files %s and %s from here\n",
                 GENESIS_FILE, FOUNDING_FILE);
    (void)printf("At least one also needs %s, which has the earlier verdicts\n", FOUNDING_LOG_FILE);
    if (job->made.log_lacks > LOG_GAP_FLOOR)
        (void)printf("It is incomplete: these ledgers lack the first %" PRIu64 " leaves of the log. "
                     "If another one has them, name it with --also\n",
                     job->made.log_lacks);
}

static int refound_run(const struct invocation *invocation) {
    struct config_detail detail;
    struct snapshot_source source = {.invocation = invocation, .roster_option = OPTION_ROSTER};
    const struct refound_plan plan = {.source = invocation->arguments[0],
                                      .directory = invocation->arguments[1],
                                      .genesis = option_text(invocation, OPTION_GENESIS, NULL),
                                      .also = option_text(invocation, OPTION_ALSO, ""),
                                      .without = option_text(invocation, OPTION_WITHOUT, ""),
                                      .keys = option_text(invocation, OPTION_KEYS, ""),
                                      .is_uncertified = option_given(invocation, OPTION_UNCERTIFIED),
                                      .snapshots = {&source, snapshot_source_read},
                                      .meter = copying_show};
    struct refound_job *job = calloc(1, sizeof *job);
    CHECK(job != NULL);
    job->invocation = invocation;
    job->directory = plan.directory;
    int code = snapshot_source_conclude(&source, refound_make(&plan, &job->made, &detail), &detail);
    if (code == COMMAND_DONE) refound_print(job);
    free(job);
    return code;
}

const struct command command_refound = {
    .name = "refound",
    .arguments = "SOURCE NEW_DIR",
    .help = "Create a successor to a group that can't continue",
    .more =
        "Use this when `credimus status` reports that too many members forgot what they signed. "
        "SOURCE is the newest surviving copy: a stopped member's directory, a backup or a snapshot. "
        "NEW_DIR receives a genesis.json that refers to the old group, and the last state its members signed. "
        "The same source and options always produce the same files, and the old group's certificates stay valid.\n"
        "--uncertified trusts this one ledger, so compare it with others first.",
    .options = options,
    .arguments_min = 2,
    .arguments_max = 2,
    .json = true,
    .run = refound_run,
};
