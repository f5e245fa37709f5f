#include "cmd/setup/revival.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/check.h"
#include "cli/terminal/screen.h"
#include "cmd/recover/copying.h"
#include "cmd/setup/own_member.h"
#include "cmd/setup/signs.h"
#include "home/directory.h"
#include "home/interrupt.h"
#include "home/keys.h"
#include "home/member_files.h"
#include "home/owner.h"
#include "labels_cli/spot/group/lapse.h"
#include "recovery/backup_tokens.h"
#include "recovery/continue.h"
#include "recovery/directory_check.h"
#include "recovery/last_state.h"
#include "sightings/own_objections.h"
#include "text/scan.h"

/* The archive's ledger, until it is checked. No archive has a file of this name. */
#define REVIVAL_UNCHECKED "unchecked.part"

struct revival {
    const struct revival_plan *plan;
    const struct site *site;
    struct node_config config;
    struct config_detail detail;
    struct roster roster; /* the newest that is known */
    uint64_t height;
    struct archive archive;
    uint32_t faults;
};

static struct site_path revival_path(const struct revival *revival, const char *name) {
    struct site_path path;
    MUST(config_path(revival->plan->folder, name, path.text, sizeof path.text));
    return path;
}

static int revival_check(struct revival *revival, enum status status) {
    return site_check(revival->site, status, &revival->detail);
}

/* Unpacking. */

static enum status revival_extract(struct revival *revival) {
    struct archive *archive = &revival->archive;
    struct archive_entry entry;
    enum status status;
    *archive =
        (struct archive){.stream = revival->plan->stream, .path = revival->plan->path, .detail = &revival->detail};
    while ((status = archive_next(archive, &entry)) == STATUS_OK) {
        if (entry.folder != ARCHIVE_MEMBER || member_file_is(entry.name, FILE_LOCAL)) continue;
        bool is_ledger = strcmp(entry.name, LEDGER_FILE) == 0;
        TRY(archive_extract(archive, &entry, revival_path(revival, is_ledger ? REVIVAL_UNCHECKED : entry.name).text));
    }
    return status == STATUS_NOT_FOUND ? STATUS_OK : status;
}

/* The folder's name is only temporary. */
static void revival_on_found(void *context, const struct directory_finding *finding) {
    const struct revival *revival = context;
    char sentence[sizeof revival->detail.text];
    struct slice rest = slice_of_text(finding->sentence);
    if (finding->status == STATUS_OK) return;
    if (scan_prefix(&rest, revival->plan->folder)) (void)scan_prefix(&rest, "/");
    (void)printf("damaged: %s\n", screen_cleaned((const char *)rest.data, sentence, sizeof sentence));
    if (finding->remedy != NULL) (void)printf("  without an earlier backup, %s\n", finding->remedy);
}

/* The manifest also knows of what has left no trace in the archive. */
static int revival_check_files(struct revival *revival) {
    char sentence[512];
    const struct archive_manifest *manifest = &revival->archive.manifest;
    const char *folder = revival->plan->folder;
    uint32_t kept_tokens;
    STEP(revival_check(revival, backup_tokens_restore(folder, manifest->tokens, &kept_tokens, &revival->detail)));
    revival->faults =
        directory_check(&(struct directory_check){folder, DIRECTORY_FOR_BACKUP, revival_on_found, revival}, NULL);
    revival->faults += (uint32_t)json_array_size(manifest->damage);
    for (size_t i = 0; i < json_array_size(manifest->damage); i++)
        (void)printf(
            "damaged before the backup: %s\n",
            screen_cleaned(json_string_value(json_array_get(manifest->damage, i)), sentence, sizeof sentence));
    STEP(revival_check(revival, node_config_load(folder, &revival->config, &revival->detail)));
    if (revival->config.genesis.engine == ENGINE_NATIVE && !site_has(revival_path(revival, REVIVAL_UNCHECKED).text))
        return site_refuse(revival->site, STATUS_NOT_FOUND, "%s has no ledger; take an earlier backup",
                           revival->plan->path);
    if (kept_tokens > 0 && !revival->plan->is_dry)
        (void)printf(
            "the token files are new; your copies of the old ones work on, and `credimus token list` has them as restored-*\n");
    return COMMAND_DONE;
}

/* The file `handovers` may lag behind the ledger, or be ahead of it. */
static int revival_read_roster(struct revival *revival, const char *path) {
    struct last_state state = {.detail = &revival->detail, .genesis = &revival->config.genesis};
    struct ledger *ledger;
    STEP(revival_check(revival, ledger_open(path, &revival->config.chain, revival->config.member, &ledger,
                                            revival->detail.text, sizeof revival->detail.text)));
    int code = revival_check(revival,
                             last_state_of_ledger(&state, revival->plan->path, ledger, revival->config.member, true));
    if (code == COMMAND_DONE && machine_roster(state.machine)->epoch > revival->roster.epoch)
        revival->roster = *machine_roster(state.machine);
    last_state_free(&state);
    ledger_close(ledger);
    return code;
}

/* A CometBFT node can't start behind its member's ledger, so there both fetch everything anew. */
static int revival_take_ledger(struct revival *revival) {
    const struct site_path unchecked = revival_path(revival, REVIVAL_UNCHECKED);
    struct ledger_copied copied = {0};
    struct checked_copy copying = {.what = revival->plan->path,
                                   .copy = {.source = unchecked.text,
                                            .path = revival->config.ledger_path,
                                            .chain = &revival->config.chain,
                                            .member = revival->config.member,
                                            .allows_loss = true}};
    if (revival->config.genesis.engine == ENGINE_NATIVE)
        STEP(copying_run(revival->site->invocation, &copying, &copied));
    revival->height = copied.height;
    revival->roster = revival->config.learned;
    if (revival->height > 0) STEP(revival_read_roster(revival, unchecked.text));
    checked_copy_remove(unchecked.text);
    return COMMAND_DONE;
}

static int revival_take_group(struct revival *revival) {
    const struct group_file *group = revival->plan->group;
    const struct node_config *config = &revival->config;
    if (!hash_equal(&group->chain, &config->chain))
        return site_refuse(
            revival->site, STATUS_WRONG_CHAIN,
            "the file of --group has another genesis than the backup. Take a newer backup; or go on with --alone, or be invited again");
    if (!roster_has(&group->roster, config->member) ||
        memcmp(group->roster.keys[config->member], config->secret + SECRET_BYTES - KEY_BYTES, KEY_BYTES) != 0)
        return site_refuse(
            revival->site, STATUS_UNKNOWN_MEMBER,
            "the backup's key is no longer in that group. Take a newer backup; or go on with --alone, or be invited again");
    if (group->roster.epoch <= revival->roster.epoch) return COMMAND_DONE;
    revival->roster = group->roster;
    return revival_check(revival, file_replace(revival_path(revival, HANDOVERS_FILE).text, 0644,
                                               slice_of_text(group->handovers), &revival->detail));
}

/* Choosing the way. */

static int revival_check_port(const struct revival *revival, const char *address) {
    char host[CONFIG_ADDRESS_BYTES];
    uint16_t port;
    MUST(config_address_split(address, host, &port));
    if (!own_member_is_port_taken(port)) return COMMAND_DONE;
    return site_refuse(revival->site, STATUS_CONFLICT,
                       "port %u is in use here, perhaps by this very member; stop what runs there first", port);
}

static int revival_look_around(struct revival *revival, bool listens) {
    struct signs_seen signs;
    STEP(revival_check_port(revival, revival->config.listen));
    STEP(revival_check_port(revival, revival->config.api));
    if (listens) (void)printf("the member was alone; waiting some seconds for partners that have joined since\n");
    STEP(revival_check(revival, signs_look(&revival->config, listens, &signs, &revival->detail)));
    if (interrupt_seen()) return site_refuse(revival->site, STATUS_UNAVAILABLE, "interrupted; nothing was changed");
    if (signs.living[0] != '\0')
        return site_refuse(
            revival->site, STATUS_CONFLICT,
            "this member is still running, at %s, and two must never sign with one key; stop it for good first",
            signs.living);
    if (signs.caller[0] == '\0') return COMMAND_DONE;
    return site_refuse(
        revival->site, STATUS_CONFLICT,
        "a member at %s is calling this one, so others have joined since the backup. "
        "Ask one for the file of `credimus group save`, and run this again with --group FILE. If there are no others, add --alone",
        signs.caller);
}

/* A member that is alone needs nobody else's signature on its newest state. */
static int revival_go_alone(struct revival *revival) {
    const struct roster *roster = &revival->roster;
    struct text others = {0};
    for (uint32_t m = 0; m < roster->members; m++)
        if (m != revival->config.member && roster_has(roster, m)) text_format(&others, "%s,", roster->names[m]);
    text_put(&others, "", 1);
    CHECK(!others.failed);
    const struct continue_plan plan = {.directory = revival->plan->folder,
                                       .without = others.data[0] != '\0' ? others.data : NULL,
                                       .leaves_all = revival->plan->goes_alone,
                                       .is_uncertified = roster_heads(roster) == 1,
                                       .is_empty = revival->height == 0 && roster_heads(roster) == 1,
                                       .meter = copying_show};
    struct continued continued = {0};
    int code = revival_check(revival, continue_member(&plan, &continued, &revival->detail));
    lapse_warn_of_successor(continued.unchecked);
    group_file_free(continued.heir);
    text_free(&others);
    return code;
}

static int revival_tell(const struct revival *revival, bool is_alone) {
    char made[RFC3339_BYTES], sentence[512];
    const struct archive_manifest *manifest = &revival->archive.manifest;
    for (size_t i = 0; i < json_array_size(manifest->left_out); i++)
        (void)printf("left out: %s\n", screen_cleaned(json_string_value(json_array_get(manifest->left_out, i)),
                                                      sentence, sizeof sentence));
    if (revival->faults > 0)
        return site_refuse(revival->site, STATUS_CORRUPT,
                           "%s is incomplete; mend the member and make a new backup, or use an earlier one",
                           revival->plan->path);
    (void)printf("%s is a complete backup of %s, from %s, at height %" PRIu64
                 ".\nRestored, it would %s. Nothing was changed.\n",
                 revival->plan->path, manifest->name, rfc3339_put(manifest->made_us, RFC3339_SECONDS, made),
                 revival->height,
                 is_alone ? "go on alone, as a successor" : "ask its partners what it has signed since");
    return COMMAND_DONE;
}

/* What was still on its way to the group may have arrived and been taken back since, and the member would say it again. The partners
 * know all that has arrived, and hosts keep the objections that have not (follow/kept.h). */
static void revival_drop_pending(const struct revival *revival) {
    char subject[SUBJECT_BYTES_MAX + 1], *line = NULL;
    const struct site_path path = revival_path(revival, OWN_OBJECTIONS_FILE);
    FILE *file = fopen(path.text, "re");
    size_t capacity = 0;
    for (ssize_t bytes; file != NULL && (bytes = getline(&line, &capacity, file)) > 0;) {
        struct own_objection *objection = own_objection_read(slice_of(line, (size_t)bytes - 1));
        if (objection != NULL)
            (void)printf(
                "At the backup, the group did not have your `unblock%s` of %s yet. It is not repeated; see `credimus objections`.\n",
                objection->wanted.until_s == 0 ? " --undo" : "",
                screen_cleaned(objection->subject, subject, sizeof subject));
        free(objection);
    }
    free(line);
    if (file != NULL) (void)fclose(file);
    (void)unlink(path.text);
}

static int revival_revive(struct revival *revival) {
    const struct revival_plan *plan = revival->plan;
    uint32_t marks;
    STEP(revival_check(revival, revival_extract(revival)));
    STEP(revival_check(revival, directory_mark_restored(plan->folder, &marks, &revival->detail)));
    STEP(revival_check_files(revival));
    STEP(revival_take_ledger(revival));
    if (plan->group != NULL) STEP(revival_take_group(revival));
    bool is_alone = roster_heads(&revival->roster) == 1 && roster_has(&revival->roster, revival->config.member);
    if (plan->is_dry) return revival_tell(revival, is_alone || plan->goes_alone);
    STEP(revival_look_around(revival, is_alone && !plan->goes_alone));
    if (is_alone || plan->goes_alone) return revival_go_alone(revival);
    revival_drop_pending(revival);
    return revival_check(revival, file_replace(revival_path(revival, CONTINUE_RESTORED_FILE).text, 0600,
                                               slice_of_text(""), &revival->detail));
}

/* The child. */

/* The folder above may be the member's user's, who could have put one of root's in this one's place. */
static int revival_work(const struct revival_plan *plan) {
    if (!owner_act_for(plan->folder) || !owner_become() || (plan->site->root[0] == '\0' && geteuid() == 0))
        return site_refuse(plan->site, STATUS_NOT_ALLOWED,
                           "can't become the member's user for %s; remove that folder", plan->folder);
    struct revival *revival = calloc(1, sizeof *revival);
    CHECK(revival != NULL);
    revival->plan = plan;
    revival->site = plan->site;
    site_empty(plan->folder); /* of a run that was killed */
    int code = revival_revive(revival);
    if (code != COMMAND_DONE || plan->is_dry) site_empty(plan->folder);
    if (code == COMMAND_DONE && revival->faults > 0) code = REVIVAL_DAMAGED;
    archive_free(&revival->archive);
    node_config_wipe(&revival->config);
    free(revival);
    return code;
}

int revival_run(const struct revival_plan *plan) {
    int how = 0;
    (void)fflush(stdout);
    pid_t child = fork();
    if (child == 0) {
        int code = revival_work(plan);
        (void)fflush(stdout);
        _exit(code);
    }
    if (child < 0) return site_refuse(plan->site, STATUS_IO, "can't start a process: %s", strerror(errno));
    while (waitpid(child, &how, 0) < 0) CHECK(errno == EINTR);
    if (WIFEXITED(how)) return WEXITSTATUS(how);
    return site_refuse(plan->site, STATUS_UNAVAILABLE,
                       "unpacking %s ended with signal %d; remove %s, or run this again", plan->path, WTERMSIG(how),
                       plan->folder);
}
