/* credimus setup restore: makes a running member of an archive (recovery/archive.h), on a machine that has none of that name.
 *
 * Invariant: the member gets its directory's name only when it is safe to start (cmd/setup/revival.h), and until then a refusal
 * leaves the machine as it was. Root itself only checks the archive's frame, and writes the settings of services that run as the
 * member's user. */
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <pwd.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/check.h"
#include "cli/options.h"
#include "cli/terminal/screen.h"
#include "cmd/operate/notifier.h"
#include "cmd/setup/own_member.h"
#include "cmd/setup/revival.h"
#include "home/directory.h"
#include "home/interrupt.h"
#include "home/keys.h"
#include "home/owner.h"
#include "recovery/gzip_stream.h"

#define RESTORING_DRY_FOLDER "member"

enum { OPTION_GROUP = SITE_OPTIONS, OPTION_ALONE, OPTION_DRY_RUN };

static const struct option_spec restoring_options[] = {
    SITE_OPTION,
    {"group", "FILE", "a partner's `credimus group save`, if the members have changed since the backup", 0},
    {"alone", NULL, "go on alone, since all partners are gone for good", 0},
    {"dry-run", NULL, "only check that FILE would restore; it changes nothing and calls nobody", 0},
    {0},
};

struct restoring_job {
    struct own_member member;
    struct revival_plan plan;
    struct group_file *group;
    struct archive_manifest manifest;
    struct config_detail detail;
    FILE *input;
    FILE *spool; /* what a pipe has given */
    bool is_damaged;
    uint32_t settings_count;
    struct archive_entry settings[ARCHIVE_FILES_MAX]; /* each waits in the scratch folder */
};

/* Checking. */

static struct site_path restoring_waiting(const struct site *site, const struct archive_entry *entry) {
    char name[sizeof entry->name + 16];
    (void)snprintf(name, sizeof name, "%u-%s", (unsigned)entry->folder, entry->name);
    return site_scratch(site, name);
}

/* It has no name, and lies on the member's disk, since the scratch folder is memory. */
static enum status restoring_open_spool(const struct site *site, struct restoring_job *job) {
    char name[CONFIG_RESOLVED_BYTES];
    struct site_path folder = site_path(site, OWN_MEMBERS_FOLDER);
    while (folder.text[0] != '\0' && !site_has(folder.text)) *strrchr(folder.text, '/') = '\0';
    (void)snprintf(name, sizeof name, "%s/.restoring-XXXXXX", folder.text);
    int file = mkostemp(name, O_CLOEXEC);
    if (file < 0 || unlink(name) != 0)
        return config_refuse(&job->detail, STATUS_IO, "%s can't be created: %s", name, strerror(errno));
    job->spool = fdopen(file, "w+");
    CHECK(job->spool != NULL);
    return STATUS_OK;
}

/* Leaves the plan's stream at the beginning of the archive. */
static enum status restoring_read(const struct site *site, struct restoring_job *job, bool is_pipe) {
    if (is_pipe) TRY(restoring_open_spool(site, job));
    struct archive archive = {
        .stream = job->input, .path = job->plan.path, .detail = &job->detail, .spool = job->spool};
    struct archive_entry entry;
    enum status status;
    while ((status = archive_next(&archive, &entry)) == STATUS_OK) {
        if (entry.folder == ARCHIVE_MEMBER) continue;
        status = archive_extract(&archive, &entry, restoring_waiting(site, &entry).text);
        if (status != STATUS_OK) break;
        job->settings[job->settings_count++] = entry;
    }
    job->manifest = archive.manifest;
    archive.manifest = (struct archive_manifest){0};
    archive_free(&archive);
    if (status != STATUS_NOT_FOUND) return status;
    if (is_pipe && fflush(job->spool) != 0)
        return config_refuse(&job->detail, STATUS_IO, "%s can't be stored: %s", job->plan.path, strerror(errno));
    if (is_pipe) job->plan.stream = job->spool;
    rewind(job->plan.stream);
    return STATUS_OK;
}

/* An empty directory is no member. systemd leaves one, for example. */
static int restoring_check_vacant(const struct site *site, const struct own_member *member) {
    struct stat about;
    unsigned names = 0;
    if (lstat(member->directory.text, &about) != 0) return COMMAND_DONE;
    DIR *listing = S_ISDIR(about.st_mode) ? opendir(member->directory.text) : NULL;
    while (listing != NULL && readdir(listing) != NULL) names++;
    if (listing != NULL) (void)closedir(listing);
    if (names == 2) return COMMAND_DONE;
    return site_refuse(
        site, STATUS_CONFLICT,
        "the member %s exists here already, in %s, and is never restored over. "
        "`credimus setup member` starts it. To replace it, first put it aside: credimus setup undo member --member %s --force",
        member->name, member->directory.text, member->name);
}

/* Installing. */

/* Below another root, the paths in a file of settings must lead there. */
static void restoring_move_paths(const char *from, const char *to, struct slice rest, struct text *ret_text) {
    for (const uint8_t *at; from[0] != '\0' && (at = memmem(rest.data, rest.bytes, from, strlen(from))) != NULL;) {
        size_t before = (size_t)(at - rest.data);
        text_put(ret_text, rest.data, before);
        text_put_text(ret_text, to);
        rest = slice_of(at + strlen(from), rest.bytes - before - strlen(from));
    }
    text_put(ret_text, rest.data, rest.bytes);
}

static int restoring_put_setting(const struct site *site, struct restoring_job *job,
                                 const struct archive_entry *entry) {
    const struct site_path path = entry->folder == ARCHIVE_FEEDS
                                      ? site_path(site, ARCHIVE_FEEDS_FOLDER "/%s", entry->name)
                                      : site_path(site, "/etc/credimus/%s.env", job->member.name);
    struct text text = {0};
    size_t bytes = 0;
    if (site_has(path.text)) {
        (void)printf("kept %s, which is here already\n", path.text);
        return COMMAND_DONE;
    }
    char *data = malloc((size_t)entry->bytes + 1);
    CHECK(data != NULL);
    int code = site_check(
        site,
        file_read(restoring_waiting(site, entry).text, false, data, (size_t)entry->bytes + 1, &bytes, &job->detail),
        &job->detail);
    restoring_move_paths(job->manifest.root, site->root, slice_of(data, bytes), &text);
    if (code == COMMAND_DONE && text.failed) code = site_refuse(site, STATUS_TOO_LARGE, "%s is too large", path.text);
    if (code == COMMAND_DONE)
        code =
            site_write_bytes(site, path.text, slice_of(text.data, text.bytes), entry->is_public ? NULL : "credimus");
    text_free(&text);
    free(data);
    return code;
}

/* The settings come first, so that a run that is cut short here can be repeated. */
static int restoring_move_in(struct site *site, struct restoring_job *job) {
    const char *directory = job->member.directory.text;
    int code = revival_run(&job->plan);
    job->is_damaged = code == REVIVAL_DAMAGED;
    if (code != COMMAND_DONE && !job->is_damaged) return code;
    for (uint32_t i = 0; i < job->settings_count; i++) STEP(restoring_put_setting(site, job, &job->settings[i]));
    if (rename(job->plan.folder, directory) != 0 || file_sync_name(directory) != STATUS_OK)
        return site_refuse(site, STATUS_IO, "%s can't be moved to %s: %s", job->plan.folder, directory,
                           strerror(errno));
    (void)printf("restored the member %s in %s\n", job->member.name, directory);
    return COMMAND_DONE;
}

/* The number of folders at the end of a path that do not exist. */
static unsigned restoring_count_missing(struct site_path path) {
    unsigned missing = 0;
    for (; path.text[0] != '\0' && !site_has(path.text); missing++) *strrchr(path.text, '/') = '\0';
    return missing;
}

/* The lock on the folder of all members keeps a second restore out of this one's. */
static int restoring_install(struct site *site, struct restoring_job *job) {
    struct site_path members = site_path(site, OWN_MEMBERS_FOLDER);
    const struct site_path folder = site_path(site, OWN_MEMBERS_FOLDER "/%s.restoring", job->member.name);
    unsigned missing = restoring_count_missing(members);
    int hold;
    job->plan.folder = folder.text;
    STEP(site_make_folder(site, folder.text, "credimus"));
    if (directory_hold(members.text, &hold, &job->detail) != STATUS_OK)
        return site_refuse(site, STATUS_LOCKED, "another restore is under way on this machine; wait for it");
    int code = restoring_move_in(site, job);
    job->plan.folder = NULL;
    (void)rmdir(folder.text);
    for (; missing > 0 && rmdir(members.text) == 0; missing--) *strrchr(members.text, '/') = '\0';
    directory_release(hold);
    return code;
}

static int restoring_start(struct site *site, const struct restoring_job *job) {
    char unit[TAR_NAME_CHARACTERS + 32];
    for (size_t i = 0; i < json_array_size(job->manifest.feeds); i++) {
        (void)snprintf(unit, sizeof unit, "credimus-feed@%s.timer",
                       json_string_value(json_array_get(job->manifest.feeds, i)));
        STEP(site_systemctl(site, WORDS("enable", "--now", unit)));
    }
    STEP(own_member_enable(site, &job->member));
    if (job->member.config.genesis.engine != ENGINE_COMETBFT) return COMMAND_DONE;
    (void)snprintf(unit, sizeof unit, "credimus-cometbft@%s", job->member.name);
    return site_systemctl(site, WORDS("enable", "--now", unit));
}

/* Telling. */

static void restoring_print_way(const struct restoring_job *job, bool is_successor) {
    const char *name = job->member.name, *directory = job->member.directory.text;
    if (is_successor)
        (void)printf("\n%s goes on alone from the backup, and your hosts follow automatically.\n"
                     "If anybody else fetches or verifies your list, give them the new %s/" GENESIS_FILE ".\n",
                     name, directory);
    else
        (void)printf(
            "\n%s asks its partners what it has signed since, and then goes on; `credimus status` shows when.\n"
            "They give back the group's list. Hosts and followers need no change.\n"
            "If partners are gone for good, stop it and run: credimus group continue %s --without NAMES\n",
            name, directory);
}

static void restoring_print_losses(const struct restoring_job *job, bool is_successor) {
    char made[RFC3339_BYTES], sentence[512];
    const uint64_t now_us = command_wall_us(), made_us = job->manifest.made_us;
    (void)printf("Lost is what happened at this member since the backup of %s",
                 rfc3339_put(made_us, RFC3339_SECONDS, made));
    const uint64_t minutes = now_us > made_us ? (now_us - made_us) / 60000000 : 0;
    if (minutes > 1)
        (void)printf(", %" PRIu64 " %s ago", minutes < 120 ? minutes : minutes / 60,
                     minutes < 120 ? "minutes" : "hours");
    (void)printf(":\n  %s\n", is_successor
                                  ? "bans, unbans, objections and other reports; feeds catch up at their next run"
                                  : "unbans, and the bans that the group does not list");
    (void)printf(
        "  changes to the allow list, the feeds and the configuration\n"
        "  new tokens: a host that was set up since needs `credimus setup host --replace`\n"
        "  revocations: revoke such tokens again; `credimus token list %s` shows all\n"
        "For up to a week, your hosts keep some of what you have allowed, unblocked or unbanned since; `credimus status` shows it.\n",
        job->member.directory.text);
    for (size_t i = 0; i < json_array_size(job->manifest.left_out); i++)
        (void)printf(
            "The backup has left out %s.\n",
            screen_cleaned(json_string_value(json_array_get(job->manifest.left_out, i)), sentence, sizeof sentence));
    (void)printf(
        "This machine needs the old one's name or address. If that one was also a host, run `credimus setup host --replace`.\n");
}

/* All of it. */

/* Root reads nothing in the new directory with its own rights. */
static int restoring_load(const struct site *site, struct own_member *member) {
    (void)owner_act_for(member->directory.text);
    int code = own_member_load(site, member);
    owner_act_as_root();
    return code;
}

/* As the member's user, where root can become that. */
static int restoring_try(const struct site *site, struct restoring_job *job) {
    const struct site_path folder = site_scratch(site, RESTORING_DRY_FOLDER);
    const struct passwd *user = geteuid() == 0 ? getpwnam("credimus") : NULL;
    if (mkdir(folder.text, 0700) != 0 ||
        (user != NULL && (chown(folder.text, user->pw_uid, user->pw_gid) != 0 || chmod(site->scratch, 0711) != 0)))
        return site_refuse(site, STATUS_IO, "%s can't be created: %s", folder.text, strerror(errno));
    job->plan.folder = folder.text;
    int code = revival_run(&job->plan);
    job->plan.folder = NULL;
    /* What a killed child has left. That user could swap a folder in it for a link while root walks there. */
    if (owner_act_for(folder.text)) site_empty(folder.text);
    owner_act_as_root();
    return code;
}

static int restoring_restore(struct site *site, struct restoring_job *job, bool is_pipe) {
    const char *group = option_text(site->invocation, OPTION_GROUP, NULL);
    if (group != NULL && job->plan.goes_alone)
        return command_misuse(site->invocation, "give either --group or --alone");
    if (!job->plan.is_dry) STEP(site_check(site, restoring_read(site, job, is_pipe), &job->detail));
    if (group != NULL) STEP(site_check(site, group_file_load(group, &job->group, &job->detail), &job->detail));
    job->plan.group = job->group;
    if (job->plan.is_dry) return restoring_try(site, job);
    STEP(own_member_name(site, job->manifest.name, &job->member));
    STEP(restoring_check_vacant(site, &job->member));
    STEP(restoring_install(site, job));
    STEP(restoring_load(site, &job->member));
    int code = restoring_start(site, job);
    bool is_successor = !hash_equal(&job->member.config.chain, &job->manifest.chain);
    restoring_print_way(job, is_successor);
    restoring_print_losses(job, is_successor);
    if (!site->is_container && !site_has(site_path(site, NOTIFIER_PROGRAM).text))
        (void)puts("No backup has " NOTIFIER_PROGRAM
                   ". Until you put it back, no message comes when something breaks.");
    if (!job->is_damaged) return code;
    return site_refuse(
        site, STATUS_CORRUPT,
        "%s is restored, but the files named above are damaged or lost. Mend them, run `credimus config check %s`, and restart it",
        job->member.name, job->member.directory.text);
}

static int restoring_open(const struct site *site, struct restoring_job *job, int *ret_file) {
    bool is_input = strcmp(job->plan.path, "-") == 0;
    if (is_input && isatty(STDIN_FILENO))
        return command_misuse(site->invocation,
                              "standard input is a terminal; pipe the backup into this command, or name its file");
    *ret_file = is_input ? fcntl(STDIN_FILENO, F_DUPFD_CLOEXEC, 0)
                         : owner_open(job->plan.path, O_RDONLY | O_NOCTTY | O_CLOEXEC);
    if (is_input) job->plan.path = "standard input";
    if (*ret_file >= 0) return COMMAND_DONE;
    return site_refuse(site, errno == ENOENT ? STATUS_NOT_FOUND : STATUS_IO, "%s can't be read: %s", job->plan.path,
                       strerror(errno));
}

static int restoring_step(struct site *site, void *work) {
    struct restoring_job *job = work;
    int file = -1;
    job->plan = (struct revival_plan){.site = site,
                                      .path = site->invocation->arguments[0],
                                      .goes_alone = option_given(site->invocation, OPTION_ALONE),
                                      .is_dry = option_given(site->invocation, OPTION_DRY_RUN)};
    STEP(restoring_open(site, job, &file));
    bool is_pipe = lseek(file, 0, SEEK_CUR) < 0;
    job->plan.stream = job->input = gzip_stream_read(file);
    interrupt_catch();
    int code = restoring_restore(site, job, is_pipe);
    (void)fclose(job->input);
    if (job->spool != NULL) (void)fclose(job->spool);
    archive_manifest_free(&job->manifest);
    group_file_free(job->group);
    return code;
}

/* It needs neither root nor systemd, so its site is a temporary folder. That is not in /tmp, which may be memory. */
static int restoring_run_dry(const struct invocation *invocation) {
    const char *folder = getenv("TMPDIR");
    struct site site = {.invocation = invocation, .root = "/"};
    (void)snprintf(site.scratch, sizeof site.scratch, "%.200s/credimus-dry-run.XXXXXX",
                   folder != NULL && folder[0] != '\0' ? folder : "/var/tmp");
    if (mkdtemp(site.scratch) == NULL)
        return site_refuse(&site, STATUS_IO, "%s can't be created: %s", site.scratch, strerror(errno));
    struct restoring_job *job = calloc(1, sizeof *job);
    CHECK(job != NULL);
    int code = restoring_step(&site, job);
    (void)rmdir(site_scratch(&site, RESTORING_DRY_FOLDER).text);
    (void)rmdir(site.scratch);
    free(job);
    return code;
}

static int restoring_run(const struct invocation *invocation) {
    if (option_given(invocation, OPTION_DRY_RUN)) return restoring_run_dry(invocation);
    return site_run(invocation, restoring_step, sizeof(struct restoring_job));
}

const struct command command_setup_restore = {
    .name = "setup restore",
    .arguments = "FILE",
    .help = "Bring a member back from its backup, on a new machine",
    .more =
        "FILE is from `credimus backup --all`, or from the timer, which writes to /var/backups/credimus; - is standard input. "
        "The member gets its old name, key, tokens, TLS authority, allow list and feeds, and is started.\n"
        "One with partners recovers from them. One that is alone goes on as a successor, and its hosts follow. "
        "Nothing changes if the file is not intact, or if the member still runs, here or at its address.",
    .options = restoring_options,
    .arguments_min = 1,
    .arguments_max = 1,
    .run = restoring_run,
};
