/* credimus group continue: a small group stops for good when a partner vanishes, or when nobody has a ledger left. This makes
 * a successor (docs/trust/protocol.md 9) and turns the member's own directory into a member of it, with the same key, tokens
 * and configuration. What belonged to the old chain is moved into a folder, and nothing is deleted.
 *
 * Invariant: the old genesis leaves first and the new one comes last, so an interrupted run leaves no directory that starts
 * on a mixture of both chains. */
#include "cmd/recover/continue.h"

#include <dirent.h>
#include <errno.h>
#include <fnmatch.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/check.h"
#include "cmd/group/group_about.h"
#include "cmd/options.h"
#include "cmd/recover/copying.h"
#include "cmd/verify/pinned.h"
#include "codec/rfc3339.h"
#include "crypto/secret.h"
#include "home/directory.h"
#include "home/keys.h"
#include "home/successors_file.h"
#include "wire/successor.h"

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

#define CONTINUE_STAGE "successor.part"

/* What belongs to one chain, in the order in which it leaves. */
static const char *const continue_chain_files[] = {
    GENESIS_FILE,  "ledger.db*",      "index.db*",      "history.db*",         "witness",
    STARTED_FILE,  FORGETFUL_FILE,    LANE_CLOSED_FILE, HANDOVERS_FILE,        "addresses",
    FOUNDING_FILE, FOUNDING_LOG_FILE, CARRIED_FILE,     CONTINUE_RESTORED_FILE};

struct continuing {
    const struct continue_plan *plan;
    const struct invocation *invocation;
    struct node_config config;
    char stage[CONFIG_PATH_BYTES];  /* the successor's files, until they are moved in */
    char before[CONFIG_PATH_BYTES]; /* the folder for the old chain's */
    struct group_file *heir;
    bool carries;    /* items that the state lacks */
    bool may_repeat; /* a successor that this member has forgotten */
};

/* continue_name_folders has left room for a folder and a file. */
static void continue_path(const char *folder, const char *name, char ret_path[CONFIG_PATH_BYTES]) {
    MUST(config_path(folder, name, ret_path, CONFIG_PATH_BYTES));
}

static int continue_name_folders(struct continuing *c) {
    char chain[2 * HASH_BYTES + 1], name[32];
    if (strlen(c->config.directory) + (size_t)2 * NAME_MAX > CONFIG_PATH_BYTES)
        return command_misuse(c->invocation, "the directory path is too long");
    bytes_to_hex(c->config.chain.bytes, HASH_BYTES, chain);
    (void)snprintf(name, sizeof name, "before-%.16s", chain);
    continue_path(c->config.directory, name, c->before);
    continue_path(c->config.directory, CONTINUE_STAGE, c->stage);
    return COMMAND_DONE;
}

/* --- making the successor --- */

static int continue_make_empty(struct continuing *c) {
    char path[CONFIG_PATH_BYTES];
    struct config_detail detail;
    const struct roster *known = &c->config.learned;
    if (c->plan->from != NULL || c->plan->without != NULL || c->plan->keys != NULL || c->plan->as_of_us > 0)
        return command_misuse(
            c->invocation,
            "--empty begins alone and from nothing, so it takes no --from, --as-of, --without or --keys");
    enum status status = node_config_learn(&c->config, &detail);
    if (status != STATUS_OK && status != STATUS_NOT_FOUND)
        return command_refuse(c->invocation, status_name(status), "%s", detail.text);
    if (roster_heads(known) != 1 || !roster_has(known, c->config.member))
        return command_refuse(
            c->invocation, status_name(STATUS_CONFLICT),
            "--empty is for a group of one, but this group has other members, who may hold its state; to leave them, found a new group");
    /* A new group's first member is at place 0, and its config.json must say so. */
    struct genesis genesis = {.created_us = command_wall_us(),
                              .threshold = known->threshold,
                              .members = PLACES_MIN,
                              .vacant = PLACES_MIN - 1,
                              .state_bytes_max = c->config.genesis.state_bytes_max,
                              .rules = successor_rules(known->rules)};
    if (c->config.member != 0)
        return command_refuse(
            c->invocation, status_name(STATUS_CONFLICT),
            "only the founder can begin again here; found a new group with credimus member new and credimus group new");
    memcpy(genesis.name, c->config.genesis.name, sizeof genesis.name);
    memcpy(genesis.member_names[0], known->names[0], sizeof known->names[0]);
    memcpy(genesis.keys[0], known->keys[0], KEY_BYTES);
    continue_path(c->stage, GENESIS_FILE, path);
    (void)mkdir(c->stage, 0700); /* the write reports a failure */
    status = genesis_write(path, &genesis, &detail);
    return status == STATUS_OK ? COMMAND_DONE : command_refuse(c->invocation, status_name(status), "%s", detail.text);
}

/* Whatever the source, the member's own ledger has what it accepted last. */
static int continue_make(struct continuing *c) {
    char genesis[CONFIG_PATH_BYTES];
    const struct continue_plan *plan = c->plan;
    const char *from = plan->from, *own = c->config.directory;
    bool has_ledger = access(c->config.ledger_path, F_OK) == 0;
    if (plan->is_empty) return continue_make_empty(c);
    if (from == NULL && !has_ledger)
        return command_refuse(c->invocation, status_name(STATUS_NOT_FOUND),
                              "%s has no ledger; name a backup with --from, or begin again with --empty", own);
    continue_path(own, GENESIS_FILE, genesis);
    return refound_make(
        &(struct refound_plan){.invocation = c->invocation,
                               .source = from != NULL ? from : own,
                               .directory = c->stage,
                               .genesis = from != NULL && !options_is_directory(from) ? genesis : NULL,
                               .also = from != NULL && has_ledger ? own : "",
                               .without = plan->without != NULL ? plan->without : "",
                               .keys = plan->keys != NULL ? plan->keys : "",
                               .roster_option = plan->roster_option,
                               .as_of_us = plan->as_of_us,
                               .is_fresh = true,
                               .is_uncertified = plan->is_uncertified,
                               .is_quiet = true});
}

static int continue_check_heir(struct continuing *c) {
    char path[CONFIG_PATH_BYTES];
    uint8_t key[KEY_BYTES], secret[SECRET_BYTES];
    struct config_detail detail;
    continue_path(c->stage, GENESIS_FILE, path);
    enum status status = group_file_load(path, &c->heir, &detail);
    continue_path(c->config.directory, KEY_FILE, path);
    if (status == STATUS_OK) status = key_load(path, secret, key, &detail);
    crypto_wipe(secret, sizeof secret);
    if (status != STATUS_OK) return command_refuse(c->invocation, status_name(status), "%s", detail.text);
    const struct genesis *heir = &c->heir->genesis;
    if (genesis_succeeds(heir) && !hash_equal(&heir->after.chain, &c->config.chain))
        return command_refuse(c->invocation, status_name(STATUS_WRONG_CHAIN),
                              "--from names a member of another group");
    if (!genesis_has(heir, c->config.member) || memcmp(heir->keys[c->config.member], key, KEY_BYTES) != 0)
        return command_refuse(
            c->invocation, status_name(STATUS_UNKNOWN_MEMBER),
            "this member's key would not be in the successor; don't leave it out, and if the key is newer than the source, give it with --keys");
    for (uint32_t m = 0; m < heir->members; m++)
        memcpy(c->heir->addresses[m], c->config.peers[m], CONFIG_ADDRESS_BYTES);
    return COMMAND_DONE;
}

static bool continue_has(const struct continuing *c, const char *name, struct stat *ret_about) {
    char path[CONFIG_PATH_BYTES];
    continue_path(c->config.directory, name, path);
    return stat(path, ret_about) == 0;
}

/* A restored member can't know whether it has been in this very successor before, where a second beginning would convict it.
 * A date between the restore and now is one that no earlier successor can have. */
static int continue_check_unused(struct continuing *c) {
    char now[RFC3339_BYTES];
    struct stat about;
    const uint64_t now_us = command_wall_us(), as_of_us = c->plan->as_of_us;
    if (genesis_count(&c->heir->genesis) == 1) return COMMAND_DONE;
    bool is_forgetful = continue_has(c, FORGETFUL_FILE, &about);
    c->may_repeat = as_of_us == 0 && (is_forgetful || !continue_has(c, LEDGER_FILE, &about));
    if (!is_forgetful || !continue_has(c, CONTINUE_RESTORED_FILE, &about)) return COMMAND_DONE;
    uint64_t restored_us = (uint64_t)about.st_mtim.tv_sec * 1000000 + (uint64_t)about.st_mtim.tv_nsec / 1000;
    if (restored_us > now_us) restored_us = 0; /* by a wrong clock */
    if (restored_us < as_of_us && as_of_us <= now_us) return COMMAND_DONE;
    return command_refuse(
        c->invocation, status_name(STATUS_CONFLICT),
        "this member was restored, and may have been in that successor before. "
        "To get a new one, all remaining members give one time between the restore and now: --as-of %s",
        rfc3339_put(now_us, RFC3339_MICROS, now));
}

/* --- moving in --- */

/* A file that does not exist is no fault. */
static bool continue_move(const char *from, const char *folder, const char *name) {
    char to[CONFIG_PATH_BYTES];
    continue_path(folder, name, to);
    if (rename(from, to) != 0) return errno == ENOENT;
    return file_sync_name(to) == STATUS_OK && file_sync_name(from) == STATUS_OK;
}

static bool continue_move_out(const struct continuing *c) {
    char path[CONFIG_PATH_BYTES];
    struct dirent **names;
    int count = scandir(c->config.directory, &names, NULL, NULL);
    bool is_done = count >= 0 && (mkdir(c->before, 0700) == 0 || errno == EEXIST);
    for (size_t f = 0; is_done && f < sizeof continue_chain_files / sizeof continue_chain_files[0]; f++) {
        for (int i = 0; is_done && i < count; i++) {
            if (fnmatch(continue_chain_files[f], names[i]->d_name, 0) != 0) continue;
            continue_path(c->config.directory, names[i]->d_name, path);
            is_done = continue_move(path, c->before, names[i]->d_name);
        }
    }
    for (int i = 0; i < count; i++) free(names[i]);
    if (count >= 0) free(names);
    return is_done;
}

static bool continue_move_in(struct continuing *c) {
    static const char *const names[] = {FOUNDING_FILE, FOUNDING_LOG_FILE, GENESIS_FILE};
    char path[CONFIG_PATH_BYTES];
    refound_lost_path(c->stage, c->config.member, path);
    c->carries = access(path, F_OK) == 0;
    bool is_done = continue_move(path, c->config.directory, CARRIED_FILE);
    for (size_t i = 0; is_done && i < sizeof names / sizeof names[0]; i++) {
        continue_path(c->stage, names[i], path);
        is_done = continue_move(path, c->config.directory, names[i]);
    }
    return is_done;
}

static int continue_install(struct continuing *c) {
    struct config_detail detail;
    int hold;
    enum status status = directory_hold(c->config.directory, &hold, &detail);
    if (status != STATUS_OK) return command_refuse(c->invocation, status_name(status), "%s", detail.text);
    status = successors_file_extend(&c->config, &c->heir->genesis, command_wall_us(), &detail);
    if (status == STATUS_OK && !(continue_move_out(c) && continue_move_in(c))) {
        status = STATUS_IO;
        config_detail_set(&detail, "can't move the files: %s. Move those in %s back, and try again", strerror(errno),
                          c->before);
    }
    directory_release(hold);
    return status == STATUS_OK ? COMMAND_DONE : command_refuse(c->invocation, status_name(status), "%s", detail.text);
}

static void continue_print(const struct continuing *c, bool is_installed) {
    const struct genesis *heir = &c->heir->genesis;
    const char *directory = c->config.directory;
    if (c->invocation->json) {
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
    if (!is_installed) return;
    (void)printf("The old ledger and genesis are in %s.\n", c->before);
    if (c->carries) (void)printf("What this member accepted after that height is submitted again when it starts.\n");
    if (genesis_count(heir) > 1)
        (void)printf("The other members run the same command, and must get the same fingerprint.\n");
    char start[DIRECTORY_COMMAND_BYTES];
    directory_start_command(directory, false, start);
    (void)printf(
        "This member's hosts follow by themselves. Whoever else follows or verifies the list needs the new %s/" GENESIS_FILE
        ".\nStart the member: %s\n",
        directory, start);
}

static int continue_group(struct continuing *c) {
    int hold;
    bool installs = !c->plan->is_dry_run;
    int code = copying_hold(c->invocation, c->plan->directory, &c->config, &hold);
    if (code != COMMAND_DONE) return code;
    directory_release(hold); /* reading the ledger takes it again */
    if (c->config.genesis.engine != ENGINE_NATIVE)
        return command_refuse(c->invocation, status_name(STATUS_NOT_ALLOWED),
                              "a CometBFT node needs a new home too; use credimus refound");
    code = continue_name_folders(c);
    if (code != COMMAND_DONE) return code;
    refound_remove(c->stage); /* of an interrupted run */
    code = continue_make(c);
    if (code == COMMAND_DONE) code = continue_check_heir(c);
    if (code == COMMAND_DONE) code = continue_check_unused(c);
    if (code == COMMAND_DONE && installs) code = continue_install(c);
    if (code == COMMAND_DONE && !c->plan->is_quiet) continue_print(c, installs);
    refound_remove(c->stage);
    return code;
}

int continue_member(const struct continue_plan *plan) {
    struct continuing *c = calloc(1, sizeof *c);
    CHECK(c != NULL);
    c->plan = plan;
    c->invocation = plan->invocation;
    int code = continue_group(c);
    group_file_free(c->heir);
    free(c);
    return code;
}

static int continue_run(const struct invocation *invocation) {
    const char *as_of = option_text(invocation, OPTION_AS_OF, NULL);
    uint64_t as_of_us = as_of != NULL && strcmp(as_of, "now") == 0 ? command_wall_us() : 0;
    if (as_of != NULL && as_of_us == 0 &&
        (rfc3339_read(slice_of_text(as_of), &as_of_us) != STATUS_OK || as_of_us == 0))
        return command_misuse(invocation, "--as-of takes now, or a time like 2027-03-01T12:00:00Z, not \"%s\"",
                              as_of);
    return continue_member(&(struct continue_plan){.invocation = invocation,
                                                   .directory = invocation->arguments[0],
                                                   .from = option_text(invocation, OPTION_FROM, NULL),
                                                   .without = option_text(invocation, OPTION_WITHOUT, NULL),
                                                   .keys = option_text(invocation, OPTION_KEYS, NULL),
                                                   .roster_option = OPTION_ROSTER,
                                                   .as_of_us = as_of_us,
                                                   .is_uncertified = option_given(invocation, OPTION_UNCERTIFIED),
                                                   .is_empty = option_given(invocation, OPTION_EMPTY),
                                                   .is_dry_run = option_given(invocation, OPTION_DRY_RUN)});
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
        "The member's hosts follow by themselves; other followers and verifiers need the new genesis.json.",
    .options = options,
    .arguments_min = 1,
    .arguments_max = 1,
    .json = true,
    .directory = COMMAND_MEMBER_FIRST,
    .run = continue_run,
};
