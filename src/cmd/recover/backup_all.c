/* It takes every file that is not known to be needless, so a file that a later release adds is in the backup by itself. What it
 * can't take, it names, now and at the restore.
 *
 * Invariants: the ledger is copied first, so no other file is older than it. FILE is whole or absent. */
#include "cmd/recover/backup_all.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <glob.h>
#include <inttypes.h>
#include <limits.h>
#include <stdlib.h>
#include <sys/file.h>
#include <unistd.h>

#include "base/check.h"
#include "cmd/recover/archive.h"
#include "cmd/recover/copying.h"
#include "cmd/recover/gzip_stream.h"
#include "cmd/recover/live_copy.h"
#include "cmd/setup/own_member.h"
#include "cmd/terminal/interrupt.h"
#include "cmd/terminal/output.h"
#include "cmd/terminal/screen.h"
#include "home/directory.h"
#include "home/keys.h"
#include "home/owner.h"
#include "text/scan.h"

#define BACKUP_ALL_STAGE ".part-"

enum { BACKUP_ALL_PATH_BYTES = 2 * CONFIG_PATH_BYTES, BACKUP_ALL_ENV_BYTES = 1 << 16 };

struct backup_all {
    const struct invocation *invocation;
    const char *path;
    struct node_config config;
    struct config_detail detail;
    char stage[CONFIG_PATH_BYTES]; /* a private folder beside the file, for the databases' copies and the archive */
    bool is_packaged;              /* the directory is where the units look for it */
    bool lacks_database;
    bool compresses;
    struct archive_manifest manifest;
    struct ledger_copied copied;
    uint64_t settings_bytes;
    uint64_t bytes; /* of the archive */
    uint32_t count;
    struct archive_entry entries[ARCHIVE_FILES_MAX];
    int files[ARCHIVE_FILES_MAX]; /* open, so that replacing one meanwhile does no harm */
};

static int backup_all_fail(const struct backup_all *all, const char *path) {
    return command_refuse(all->invocation, status_name(errno == ENOSPC ? STATUS_DISK_FULL : STATUS_IO),
                          "no backup was made: %s: %s", path, strerror(errno));
}

static void backup_all_leave_out(struct backup_all *all, const char *path, const char *why) {
    char sentence[512];
    (void)snprintf(sentence, sizeof sentence, "%.400s (%s)", path, why);
    if (json_array_size(all->manifest.left_out) < ARCHIVE_FILES_MAX)
        MUST(json_array_append_new(all->manifest.left_out, command_json_text(sentence)));
}

/* Where the member lives. */

/* The directory itself may be a link that its user has made, so only the folder above it is resolved. */
static void backup_all_locate(struct backup_all *all) {
    char whole[PATH_MAX], above[PATH_MAX];
    struct stat given, packaged;
    (void)snprintf(whole, sizeof whole, "%s", all->config.directory);
    for (size_t end = strlen(whole); end > 1 && whole[end - 1] == '/';) whole[--end] = '\0';
    if (strcmp(whole, ".") == 0 && getcwd(whole, sizeof whole) == NULL) whole[0] = '\0';
    char *slash = strrchr(whole, '/');
    const char *name = slash != NULL ? slash + 1 : whole, *known = all->config.learned.names[all->config.member];
    (void)snprintf(all->manifest.name, sizeof all->manifest.name, "%.*s", TICKET_NAME_BYTES_MAX,
                   ticket_name_valid(name)    ? name
                   : ticket_name_valid(known) ? known
                                              : "first");
    if (!ticket_name_valid(name)) return;
    (void)snprintf(above, sizeof above, OWN_MEMBERS_FOLDER "/%s", all->manifest.name);
    all->is_packaged = stat(all->config.directory, &given) == 0 && stat(above, &packaged) == 0 &&
                       given.st_dev == packaged.st_dev && given.st_ino == packaged.st_ino;
    if (slash != NULL) *slash = '\0';
    if (all->is_packaged || realpath(slash != NULL ? whole : ".", above) == NULL) return;
    struct slice root = slice_of_text(above);
    all->is_packaged = scan_suffix(&root, OWN_MEMBERS_FOLDER) && root.bytes < sizeof all->manifest.root;
    if (all->is_packaged) memcpy(all->manifest.root, root.data, root.bytes);
}

/* Gathering. */

/* Why a file does not belong in a backup, or NULL. Earlier backups would make each one larger than the last. */
static const char *backup_all_judge(const struct backup_all *all, const struct archive_entry *entry, int file,
                                    const struct stat *about) {
    static const char sqlite[] = "SQLite format 3";
    char begins[sizeof sqlite];
    if (!S_ISREG(about->st_mode)) return S_ISDIR(about->st_mode) ? "a folder" : "no plain file";
    if (archive_is_one(file)) return "another backup";
    if (entry->folder != ARCHIVE_MEMBER)
        return all->settings_bytes + entry->bytes > ARCHIVE_SETTINGS_BYTES_MAX ? "too large" : NULL;
    bool is_database =
        pread(file, begins, sizeof begins, 0) == (ssize_t)sizeof begins && memcmp(begins, sqlite, sizeof begins) == 0;
    return is_database && about->st_nlink > 0 ? "a database that the member does not use" : NULL;
}

/* Takes over `file`, which is -1 if `path` could not be opened. */
static int backup_all_take(struct backup_all *all, enum archive_folder folder, const char *name, const char *path,
                           int file) {
    struct stat about = {0};
    struct archive_entry entry = {.folder = folder};
    if (file < 0 && errno == EMFILE) return backup_all_fail(all, path);
    if (file < 0 && errno != ENOENT && errno != ENXIO) backup_all_leave_out(all, path, strerror(errno));
    if (file < 0) return COMMAND_DONE;
    (void)fstat(file, &about);
    entry.bytes = (uint64_t)about.st_size;
    entry.is_public = (about.st_mode & S_IROTH) != 0;
    const char *why = archive_name_valid(name) ? backup_all_judge(all, &entry, file, &about) : "its name is unusual";
    if (why == NULL && all->count < ARCHIVE_FILES_MAX) {
        memcpy(entry.name, name, strlen(name));
        all->settings_bytes += folder != ARCHIVE_MEMBER ? entry.bytes : 0;
        all->entries[all->count] = entry;
        all->files[all->count++] = file;
        return COMMAND_DONE;
    }
    (void)close(file);
    if (why == NULL)
        return command_refuse(
            all->invocation, status_name(STATUS_TOO_MANY),
            "no backup was made: it would have more than %d files; move your own away from beside %s",
            ARCHIVE_FILES_MAX, path);
    backup_all_leave_out(all, path, why);
    return COMMAND_DONE;
}

static int backup_all_take_copy(struct backup_all *all, const char *name, const char *copy) {
    int file = open(copy, O_RDONLY | O_CLOEXEC);
    if (file < 0 || unlink(copy) != 0) return backup_all_fail(all, copy);
    return backup_all_take(all, ARCHIVE_MEMBER, name, copy, file);
}

static int backup_all_take_ledger(struct backup_all *all) {
    char copy[BACKUP_ALL_PATH_BYTES];
    MUST(config_path(all->stage, LEDGER_FILE, copy, sizeof copy));
    struct copying copying = {.invocation = all->invocation,
                              .what = all->config.ledger_path,
                              .copy = {.source = all->config.ledger_path,
                                       .path = copy,
                                       .chain = &all->config.chain,
                                       .member = all->config.member}};
    STEP(copying_run(&copying, &all->copied));
    return backup_all_take_copy(all, LEDGER_FILE, copy);
}

static int backup_all_take_database(struct backup_all *all, const char *name, const char *path) {
    char copy[BACKUP_ALL_PATH_BYTES];
    MUST(config_path(all->stage, name, copy, sizeof copy));
    enum status status = live_copy(path, copy);
    if (status == STATUS_OK) return backup_all_take_copy(all, name, copy);
    if (status == STATUS_IO) return backup_all_fail(all, copy);
    all->lacks_database = true;
    backup_all_leave_out(all, path,
                         status == STATUS_BUSY      ? "it was being written"
                         : status == STATUS_CORRUPT ? "it is damaged"
                                                    : "it can't be read");
    return COMMAND_DONE;
}

static int backup_all_open(const char *path) {
    return owner_open(path, O_RDONLY | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);
}

static int backup_all_take_own(struct backup_all *all, const char *name, const char *path) {
    static const char *const databases[] = {"sightings.db", "sources.db", "imports.db", "taxii.db"};
    if (archive_is_local(name) || strcmp(name, LEDGER_FILE) == 0) return COMMAND_DONE;
    for (size_t i = 0; i < sizeof databases / sizeof *databases; i++)
        if (strcmp(name, databases[i]) == 0) return backup_all_take_database(all, name, path);
    return backup_all_take(all, ARCHIVE_MEMBER, name, path, backup_all_open(path));
}

/* systemd reads these for the member, so they may be root's alone. Below a root, anybody may have made the way there. */
static int backup_all_open_env(const struct backup_all *all, const char *path) {
    int file = backup_all_open(path);
    if (file >= 0 || errno != EACCES || all->manifest.root[0] != '\0') return file;
    owner_name(path);
    return owner_open(path, O_RDONLY | O_NONBLOCK | O_NOCTTY | O_NOFOLLOW | O_CLOEXEC);
}

static bool backup_all_is_others_feed(const struct backup_all *all, int file) {
    static const char members[] = OWN_MEMBERS_FOLDER "/";
    char text[BACKUP_ALL_ENV_BYTES] = "";
    bool names_another = false;
    if (pread(file, text, sizeof text - 1, 0) < 0) return false;
    for (const char *at = text; (at = strstr(at, members)) != NULL;) {
        at += strlen(members);
        if (slice_equal(scan_before(slice_of_text(at), "/\"' \t\r\n"), slice_of_text(all->manifest.name)))
            return false;
        names_another = true;
    }
    return names_another;
}

/* Below a root nothing is enabled, since services are left to the operator. */
static void backup_all_note_timer(struct backup_all *all, const char *env) {
    char name[NAME_MAX + 1], link[BACKUP_ALL_PATH_BYTES];
    struct stat about;
    (void)snprintf(name, sizeof name, "%.*s", (int)(strlen(env) - strlen(".env")), env);
    (void)snprintf(link, sizeof link, "/etc/systemd/system/timers.target.wants/credimus-feed@%s.timer", name);
    if (archive_feed_valid(name) && (all->manifest.root[0] != '\0' || lstat(link, &about) == 0))
        MUST(json_array_append_new(all->manifest.feeds, json_string(name)));
}

static int backup_all_take_feed(struct backup_all *all, const char *name, const char *path) {
    if (fnmatch("?*.env", name, 0) != 0)
        return backup_all_take(all, ARCHIVE_FEEDS, name, path, backup_all_open(path));
    uint32_t before = all->count;
    int file = backup_all_open_env(all, path);
    if (file >= 0 && backup_all_is_others_feed(all, file)) {
        (void)close(file);
        return COMMAND_DONE;
    }
    STEP(backup_all_take(all, ARCHIVE_FEEDS, name, path, file));
    if (all->count > before) backup_all_note_timer(all, name);
    return COMMAND_DONE;
}

static int backup_all_take_folder(struct backup_all *all, const char *folder,
                                  int (*take)(struct backup_all *all, const char *name, const char *path)) {
    char path[BACKUP_ALL_PATH_BYTES];
    struct dirent **names;
    int count = OWNER_CALL(folder, scandir(folder, &names, NULL, alphasort)), code = COMMAND_DONE;
    if (count < 0) return errno == ENOENT ? COMMAND_DONE : backup_all_fail(all, folder);
    for (int i = 0; i < count; i++) {
        const char *name = names[i]->d_name;
        MUST(config_path(folder, name, path, sizeof path));
        if (code == COMMAND_DONE && strcmp(name, ".") != 0 && strcmp(name, "..") != 0) code = take(all, name, path);
        free(names[i]);
    }
    free(names);
    return code;
}

static int backup_all_gather(struct backup_all *all) {
    char path[CONFIG_PATH_BYTES];
    const char *const tls[] = {all->config.tls.certificate, all->config.tls.key};
    STEP(backup_all_take_ledger(all));
    STEP(backup_all_take_folder(all, all->config.directory, backup_all_take_own));
    for (size_t i = 0; i < sizeof tls / sizeof *tls; i++)
        if (strchr(tls[i], '/') != NULL) backup_all_leave_out(all, tls[i], "not in the member's directory itself");
    if (!all->is_packaged) return COMMAND_DONE;
    (void)snprintf(path, sizeof path, "%s/etc/credimus/%s.env", all->manifest.root, all->manifest.name);
    STEP(backup_all_take(all, ARCHIVE_SERVICE, ARCHIVE_SERVICE_FILE, path, backup_all_open_env(all, path)));
    (void)snprintf(path, sizeof path, "%s" ARCHIVE_FEEDS_FOLDER, all->manifest.root);
    return backup_all_take_folder(all, path, backup_all_take_feed);
}

/* Writing. */

/* Takes over `other`, a second descriptor of the file. */
static int backup_all_fill(struct backup_all *all, int file, int other) {
    struct archive archive = {
        .stream = gzip_stream_write(other, all->compresses), .path = all->path, .detail = &all->detail};
    enum status status = archive_begin(&archive, &all->manifest);
    for (uint32_t i = 0; status == STATUS_OK && i < all->count; i++)
        status = archive_add(&archive, &all->entries[i], all->files[i]);
    if (status == STATUS_OK) status = archive_end(&archive);
    if (status == STATUS_OK)
        status = archive_close(&archive, file);
    else
        (void)fclose(archive.stream);
    all->bytes = (uint64_t)lseek(file, 0, SEEK_CUR);
    return status == STATUS_OK ? COMMAND_DONE
                               : command_refuse(all->invocation, status_name(status), "%s", all->detail.text);
}

static int backup_all_write(struct backup_all *all, const char *draft) {
    int file = open(draft, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
    if (file < 0) return backup_all_fail(all, draft);
    int other = fcntl(file, F_DUPFD_CLOEXEC, 0),
        code = other < 0 ? backup_all_fail(all, draft) : backup_all_fill(all, file, other);
    (void)close(file);
    return code;
}

/* Numbers, not dates, so that a wrong clock can't make an old backup the newest. */
static int backup_all_rotate(const struct backup_all *all, const char *draft, uint32_t keep) {
    char from[BACKUP_ALL_PATH_BYTES], to[BACKUP_ALL_PATH_BYTES];
    for (uint32_t age = keep - 1; age > 0; age--) {
        (void)snprintf(from, sizeof from, age > 1 ? "%s.%" PRIu32 : "%s", all->path, age - 1);
        (void)snprintf(to, sizeof to, "%s.%" PRIu32, all->path, age);
        bool is_linked = age == 1 && link(from, to) == 0; /* FILE stays, for whoever is about to fetch it */
        if (!is_linked && rename(from, to) != 0 && errno != ENOENT) return backup_all_fail(all, from);
    }
    if (rename(draft, all->path) == 0 && file_sync_name(all->path) == STATUS_OK) return COMMAND_DONE;
    return backup_all_fail(all, all->path);
}

/* It goes by the open folder, since the one above may be another user's, who could put a link in its place. A stage that is not
 * this user's, or that another run holds, stays. */
static void backup_all_clear_stage(const char *stage) {
    struct stat about;
    int folder = open(stage, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
    if (folder < 0) return;
    DIR *listing = fdopendir(folder);
    CHECK(listing != NULL);
    if (fstat(folder, &about) == 0 && about.st_uid == owner_user() && flock(folder, LOCK_EX | LOCK_NB) == 0) {
        for (const struct dirent *entry; (entry = readdir(listing)) != NULL;)
            (void)unlinkat(folder, entry->d_name, 0);
        (void)rmdir(stage);
    }
    (void)closedir(listing);
}

/* Those of runs that were killed. They may hold the key. */
static void backup_all_clear_stages(const struct backup_all *all) {
    char pattern[BACKUP_ALL_PATH_BYTES];
    glob_t found = {0};
    (void)snprintf(pattern, sizeof pattern, "%s" BACKUP_ALL_STAGE "??????", all->path);
    if (strpbrk(all->path, "*?[\\") == NULL) (void)glob(pattern, 0, NULL, &found);
    for (size_t i = 0; i < found.gl_pathc; i++) backup_all_clear_stage(found.gl_pathv[i]);
    globfree(&found);
}

static int backup_all_check_place(const struct backup_all *all, uint32_t keep) {
    struct stat about;
    if (lstat(all->path, &about) != 0) return COMMAND_DONE;
    int file = keep > 0 ? open(all->path, O_RDONLY | O_NONBLOCK | O_NOFOLLOW | O_CLOEXEC) : -1;
    bool is_earlier = file >= 0 && archive_is_one(file);
    if (file >= 0) (void)close(file);
    if (is_earlier) return COMMAND_DONE;
    return command_refuse(all->invocation, status_name(STATUS_CONFLICT),
                          "%s already exists%s; move it away or choose another name", all->path,
                          keep > 0 ? ", and is no backup" : "");
}

static int backup_all_make(struct backup_all *all, uint32_t keep) {
    char draft[BACKUP_ALL_PATH_BYTES];
    int hold = -1;
    STEP(backup_all_check_place(all, keep));
    backup_all_clear_stages(all);
    if (snprintf(all->stage, sizeof all->stage, "%s" BACKUP_ALL_STAGE "XXXXXX", all->path) >= (int)sizeof all->stage)
        return command_misuse(all->invocation, "the file's path is too long");
    if (mkdtemp(all->stage) == NULL) return backup_all_fail(all, all->path);
    MUST(config_path(all->stage, "archive", draft, sizeof draft));
    int code = directory_hold(all->stage, &hold, &all->detail) == STATUS_OK ? backup_all_gather(all)
                                                                            : backup_all_fail(all, all->stage);
    if (code == COMMAND_DONE) code = backup_all_write(all, draft);
    if (code == COMMAND_DONE)
        code = keep > 0 ? backup_all_rotate(all, draft, keep) : output_name(all->invocation, draft, all->path);
    directory_release(hold);
    backup_all_clear_stage(all->stage);
    return code;
}

static void backup_all_print(const struct backup_all *all) {
    char sentence[512];
    const json_t *left_out = all->manifest.left_out;
    if (all->invocation->json) {
        command_print_json(json_pack("{s:o, s:I, s:I, s:i, s:O}", "file", command_json_text(all->path), "height",
                                     (json_int_t)all->copied.height, "bytes", (json_int_t)all->bytes, "files",
                                     (int)all->count, "left_out", left_out),
                           JSON_COMPACT);
        return;
    }
    (void)printf("%s: all of %s at height %" PRIu64 ", %" PRIu32 " files, %" PRIu64 " bytes\n", all->path,
                 all->manifest.name, all->copied.height, all->count, all->bytes);
    for (size_t i = 0; i < json_array_size(left_out); i++)
        (void)printf("left out: %s\n",
                     screen_cleaned(json_string_value(json_array_get(left_out, i)), sentence, sizeof sentence));
    (void)printf(
        "It has the member's key. Keep it secret, and on another machine; `credimus setup restore` takes it.\n");
}

int backup_all_run(const struct invocation *invocation, uint32_t keep, bool compresses) {
    struct backup_all *all = calloc(1, sizeof *all);
    CHECK(all != NULL);
    all->invocation = invocation;
    all->compresses = compresses;
    all->path = invocation->arguments[1];
    enum status status = node_config_load(invocation->arguments[0], &all->config, &all->detail);
    node_config_wipe(&all->config);
    int code =
        status == STATUS_OK ? COMMAND_DONE : command_refuse(invocation, status_name(status), "%s", all->detail.text);
    all->manifest = (struct archive_manifest){
        .made_us = command_wall_us(), .chain = all->config.chain, .feeds = json_array(), .left_out = json_array()};
    if (code == COMMAND_DONE) {
        const mode_t mask = umask(077);
        interrupt_catch();
        backup_all_locate(all);
        code = OWNER_CALL(all->path, backup_all_make(all, keep));
        (void)umask(mask);
    }
    if (code == COMMAND_DONE) backup_all_print(all);
    if (all->lacks_database) code = COMMAND_REFUSED;
    for (uint32_t i = 0; i < all->count; i++) (void)close(all->files[i]);
    archive_manifest_free(&all->manifest);
    free(all);
    return code;
}
