/* A small group stops for good when a partner vanishes, or when nobody has a ledger left. This makes
 * a successor (docs/trust/protocol.md 9) and turns the member's own directory into a member of it, with the same key, tokens
 * and configuration. What belonged to the old chain is moved into a folder, and nothing is deleted.
 *
 * Invariant: the old genesis leaves first and the new one comes last, so an interrupted run leaves no directory that starts
 * on a mixture of both chains. */
#include "recovery/continue.h"

#include <dirent.h>
#include <errno.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/check.h"
#include "codec/rfc3339.h"
#include "crypto/secret.h"
#include "home/directory.h"
#include "home/keys.h"
#include "home/machine_clock.h"
#include "home/member_files.h"
#include "home/successors_file.h"
#include "wire/successor.h"

#define CONTINUE_STAGE "successor.part"

/* A new group signs its first list when it is this old, and hosts keep their old one until then. */
#define CONTINUE_PULSE_US (UINT64_C(300) * 1000000)

struct continuing {
    const struct continue_plan *plan;
    struct config_detail *detail;
    struct node_config config;
    char stage[CONFIG_PATH_BYTES];  /* the successor's files, until they are moved in */
    char before[CONFIG_PATH_BYTES]; /* the folder for the old chain's */
    struct group_file *heir;
    bool carries;    /* items that the state lacks */
    bool may_repeat; /* a successor that this member has forgotten */
    struct refounded made;
};

/* continue_name_folders has left room for a folder and a file. */
static void continue_path(const char *folder, const char *name, char ret_path[CONFIG_PATH_BYTES]) {
    MUST(config_path(folder, name, ret_path, CONFIG_PATH_BYTES));
}

static enum status continue_name_folders(struct continuing *c) {
    char chain[2 * HASH_BYTES + 1], name[32];
    if (strlen(c->config.directory) + (size_t)2 * NAME_MAX > CONFIG_PATH_BYTES)
        return config_refuse(c->detail, STATUS_USAGE, "the directory path is too long");
    bytes_to_hex(c->config.chain.bytes, HASH_BYTES, chain);
    (void)snprintf(name, sizeof name, "before-%.16s", chain);
    continue_path(c->config.directory, name, c->before);
    continue_path(c->config.directory, CONTINUE_STAGE, c->stage);
    return STATUS_OK;
}

/* --- making the successor --- */

static enum status continue_make_empty(struct continuing *c) {
    char path[CONFIG_PATH_BYTES];
    const struct roster *known = &c->config.learned;
    if (c->plan->from != NULL || c->plan->without != NULL || c->plan->keys != NULL || c->plan->as_of_us > 0)
        return config_refuse(
            c->detail, STATUS_USAGE,
            "--empty begins alone and from nothing, so it takes no --from, --as-of, --without or --keys");
    enum status status = node_config_learn(&c->config, c->detail);
    if (status != STATUS_OK && status != STATUS_NOT_FOUND) return status;
    if (roster_heads(known) != 1 || !roster_has(known, c->config.member))
        return config_refuse(
            c->detail, STATUS_CONFLICT,
            "--empty is for a group of one, but this group has other members, who may hold its state; to leave them, found a new group");
    /* A new group's first member is at place 0, and its config.json must say so. */
    struct genesis genesis = {.created_us = machine_clock_read().wall_us - CONTINUE_PULSE_US,
                              .threshold = known->threshold,
                              .members = PLACES_MIN,
                              .vacant = PLACES_MIN - 1,
                              .state_bytes_max = c->config.genesis.state_bytes_max,
                              .rules = RULES_NEWEST};
    if (c->config.member != 0)
        return config_refuse(
            c->detail, STATUS_CONFLICT,
            "only the founder can begin again here; found a new group with credimus member new and credimus group new");
    memcpy(genesis.name, c->config.genesis.name, sizeof genesis.name);
    memcpy(genesis.member_names[0], known->names[0], sizeof known->names[0]);
    memcpy(genesis.keys[0], known->keys[0], KEY_BYTES);
    continue_path(c->stage, GENESIS_FILE, path);
    (void)mkdir(c->stage, 0700); /* the write reports a failure */
    return genesis_write(path, &genesis, c->detail);
}

/* Whatever the source, the member's own ledger has what it accepted last. */
static enum status continue_make(struct continuing *c) {
    char genesis[CONFIG_PATH_BYTES];
    const struct continue_plan *plan = c->plan;
    const char *from = plan->from, *own = c->config.directory;
    bool has_ledger = access(c->config.ledger_path, F_OK) == 0;
    if (plan->is_empty) return continue_make_empty(c);
    if (from == NULL && !has_ledger)
        return config_refuse(c->detail, STATUS_NOT_FOUND,
                             "%s has no ledger; name a backup with --from, or begin again with --empty", own);
    continue_path(own, GENESIS_FILE, genesis);
    return refound_make(&(struct refound_plan){.source = from != NULL ? from : own,
                                               .directory = c->stage,
                                               .genesis = from != NULL && !directory_exists(from) ? genesis : NULL,
                                               .also = from != NULL && has_ledger ? own : "",
                                               .without = plan->without != NULL ? plan->without : "",
                                               .keys = plan->keys != NULL ? plan->keys : "",

                                               .as_of_us = plan->as_of_us,
                                               .is_fresh = true,
                                               .is_uncertified = plan->is_uncertified,
                                               .snapshots = plan->snapshots,
                                               .meter = plan->meter},
                        &c->made, c->detail);
}

static enum status continue_check_heir(struct continuing *c) {
    char path[CONFIG_PATH_BYTES];
    uint8_t key[KEY_BYTES], secret[SECRET_BYTES];
    continue_path(c->stage, GENESIS_FILE, path);
    enum status status = group_file_load(path, &c->heir, c->detail);
    continue_path(c->config.directory, KEY_FILE, path);
    if (status == STATUS_OK) status = key_load(path, secret, key, c->detail);
    crypto_wipe(secret, sizeof secret);
    if (status != STATUS_OK) return status;
    const struct genesis *heir = &c->heir->genesis;
    if (genesis_succeeds(heir) && !hash_equal(&heir->after.chain, &c->config.chain))
        return config_refuse(c->detail, STATUS_WRONG_CHAIN, "--from names a member of another group");
    if (!genesis_has(heir, c->config.member) || memcmp(heir->keys[c->config.member], key, KEY_BYTES) != 0)
        return config_refuse(
            c->detail, STATUS_UNKNOWN_MEMBER,
            "this member's key would not be in the successor; don't leave it out, and if the key is newer than the source, give it with --keys");
    for (uint32_t m = 0; m < heir->members; m++)
        memcpy(c->heir->addresses[m], c->config.peers[m], CONFIG_ADDRESS_BYTES);
    return STATUS_OK;
}

static bool continue_has(const struct continuing *c, const char *name, struct stat *ret_about) {
    char path[CONFIG_PATH_BYTES];
    continue_path(c->config.directory, name, path);
    return stat(path, ret_about) == 0;
}

/* A restored member can't know whether it has been in this very successor before, where a second beginning would convict it.
 * A date between the restore and now is one that no earlier successor can have. */
static enum status continue_check_unused(struct continuing *c) {
    char now[RFC3339_BYTES];
    struct stat about;
    const uint64_t now_us = machine_clock_read().wall_us, as_of_us = c->plan->as_of_us;
    if (genesis_count(&c->heir->genesis) == 1) return STATUS_OK;
    bool is_forgetful = continue_has(c, FORGETFUL_FILE, &about);
    c->may_repeat = as_of_us == 0 && (is_forgetful || !continue_has(c, LEDGER_FILE, &about));
    if (!is_forgetful || !continue_has(c, CONTINUE_RESTORED_FILE, &about)) return STATUS_OK;
    uint64_t restored_us = (uint64_t)about.st_mtim.tv_sec * 1000000 + (uint64_t)about.st_mtim.tv_nsec / 1000;
    if (restored_us > now_us) restored_us = 0; /* by a wrong clock */
    if (restored_us < as_of_us && as_of_us <= now_us) return STATUS_OK;
    return config_refuse(
        c->detail, STATUS_CONFLICT,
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
    for (size_t f = 0; is_done && member_files[f].name != NULL; f++) {
        for (int i = 0; is_done && (member_files[f].traits & FILE_OF_CHAIN) != 0 && i < count; i++) {
            if (member_file_named(names[i]->d_name) != &member_files[f]) continue;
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

static enum status continue_install(struct continuing *c) {
    int hold;
    enum status status = directory_hold(c->config.directory, &hold, c->detail);
    if (status != STATUS_OK) return status;
    bool presumes = c->plan->without == NULL && !c->plan->leaves_all;
    status = successors_file_extend(&c->config, &c->heir->genesis,
                                    successor_time(machine_clock_read().wall_us, presumes), c->detail);
    if (status == STATUS_OK && !(continue_move_out(c) && continue_move_in(c))) {
        status = STATUS_IO;
        config_detail_set(c->detail, "can't move the files: %s. Move those in %s back, and try again",
                          strerror(errno), c->before);
    }
    directory_release(hold);
    return status;
}

static enum status continue_group(struct continuing *c) {
    int hold;
    bool installs = !c->plan->is_dry_run;
    TRY(checked_copy_hold(c->plan->directory, &c->config, &hold, c->detail));
    directory_release(hold); /* reading the ledger takes it again */
    if (c->config.genesis.engine != ENGINE_NATIVE)
        return config_refuse(c->detail, STATUS_NOT_ALLOWED,
                             "a CometBFT node needs a new home too; use credimus refound");
    TRY(continue_name_folders(c));
    refound_remove(c->stage); /* of an interrupted run */
    enum status status = continue_make(c);
    if (status == STATUS_OK) status = continue_check_heir(c);
    if (status == STATUS_OK) status = continue_check_unused(c);
    if (status == STATUS_OK && installs) status = continue_install(c);
    refound_remove(c->stage);
    return status;
}

enum status continue_member(const struct continue_plan *plan, struct continued *ret_continued,
                            struct config_detail *ret_detail) {
    struct continuing *c = calloc(1, sizeof *c);
    CHECK(c != NULL);
    c->plan = plan;
    c->detail = ret_detail;
    enum status status = continue_group(c);
    if (status == STATUS_OK && ret_continued != NULL) {
        *ret_continued = (struct continued){
            .heir = c->heir, .carries = c->carries, .may_repeat = c->may_repeat, .unchecked = c->made.unchecked};
        memcpy(ret_continued->before, c->before, sizeof c->before);
    } else {
        group_file_free(c->heir);
    }
    free(c);
    return status;
}
