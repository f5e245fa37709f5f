/* It takes every file that is not known to be needless, so a file that a later release adds is in the backup by itself. What it
 * can't take, it names, now and at the restore.
 *
 * Invariants: the ledger is copied first, so no other file is older than it. FILE is complete or absent. No token in it commands the member. */
#include "recovery/backup_all.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <glob.h>
#include <inttypes.h>
#include <limits.h>
#include <poll.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "base/check.h"
#include "crypto/secret.h"
#include "home/directory.h"
#include "home/interrupt.h"
#include "home/keys.h"
#include "home/machine_clock.h"
#include "home/member_files.h"
#include "home/owner.h"
#include "recovery/archive.h"
#include "recovery/backup_note.h"
#include "recovery/backup_series.h"
#include "recovery/backup_tokens.h"
#include "recovery/checked_copy.h"
#include "recovery/directory_check.h"
#include "recovery/gzip_stream.h"
#include "recovery/live_copy.h"
#include "text/scan.h"

#define BACKUP_ALL_STAGE ".part-"

/* Larger files are not searched for tokens. */
enum { BACKUP_ALL_SEARCHED_BYTES = 1 << 16 };
enum { BACKUP_ALL_PATH_BYTES = 2 * CONFIG_PATH_BYTES, BACKUP_ALL_ENV_BYTES = 1 << 16, BACKUP_ALL_DRAIN_MS = 10 };

struct backup_all {
    const struct backup_plan *plan;
    const char *path;
    struct node_config config;
    struct config_detail *detail;
    char stage[CONFIG_PATH_BYTES]; /* a private folder beside the file, for the databases' copies and the archive */
    bool is_packaged;              /* the directory is where the units look for it */
    struct token_table named;
    json_t *trusted; /* for the note */
    char named_as[CONFIG_PATH_BYTES];
    struct archive_manifest manifest;
    struct ledger_copied copied;
    uint64_t earlier_height; /* of the last complete backup, before this one began */
    uint64_t settings_bytes;
    uint64_t bytes; /* of the archive */
    uint32_t count;
    struct archive_entry entries[ARCHIVE_FILES_MAX];
    int files[ARCHIVE_FILES_MAX]; /* open, so that replacing one meanwhile does no harm */
};

static enum status backup_all_fail(const struct backup_all *all, const char *path) {
    enum status status = errno == ENOSPC || errno == EDQUOT ? STATUS_DISK_FULL : STATUS_IO;
    return config_refuse(all->detail, status, "no backup was made: %s: %s", path, strerror(errno));
}

static void backup_all_append(json_t *sentences, const char *sentence) {
    if (json_array_size(sentences) < ARCHIVE_FILES_MAX)
        MUST(json_array_append_new(sentences, archive_json_text(sentence)));
}

/* One of the member's own makes the backup incomplete. */
static void backup_all_leave_out(struct backup_all *all, const char *path, const char *why, bool is_own) {
    char sentence[512];
    (void)snprintf(sentence, sizeof sentence, "%.400s (%s)", path, why);
    backup_all_append(all->manifest.left_out, sentence);
    if (is_own) backup_all_append(all->manifest.damage, sentence);
}

static void backup_all_on_found(void *context, const struct directory_finding *finding) {
    const struct backup_all *all = context;
    if (finding->status != STATUS_OK) backup_all_append(all->manifest.damage, finding->sentence);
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
    if (known[0] == '\0') known = all->config.genesis.member_names[all->config.member];
    (void)snprintf(all->manifest.name, sizeof all->manifest.name, "%.*s", DIRECTORY_NAME_BYTES_MAX,
                   directory_name_valid(name)    ? name
                   : directory_name_valid(known) ? known
                                                 : "first");
    if (!directory_name_valid(name)) return;
    (void)snprintf(above, sizeof above, DIRECTORY_PACKAGED "/%s", all->manifest.name);
    all->is_packaged = stat(all->config.directory, &given) == 0 && stat(above, &packaged) == 0 &&
                       given.st_dev == packaged.st_dev && given.st_ino == packaged.st_ino;
    if (slash != NULL) *slash = '\0';
    if (all->is_packaged || realpath(slash != NULL ? whole : ".", above) == NULL) return;
    struct slice root = slice_of_text(above);
    all->is_packaged = scan_suffix(&root, DIRECTORY_PACKAGED) && root.bytes < sizeof all->manifest.root;
    if (all->is_packaged) memcpy(all->manifest.root, root.data, root.bytes);
}

/* Gathering. */

static bool backup_all_has_token(const struct backup_all *all, int file) {
    uint8_t text[BACKUP_ALL_SEARCHED_BYTES + 1];
    ssize_t got = pread(file, text, sizeof text, 0);
    bool has_token = got > 0 && got <= BACKUP_ALL_SEARCHED_BYTES &&
                     backup_tokens_are_in(all->manifest.tokens, &all->named, slice_of(text, (size_t)got));
    crypto_wipe(text, sizeof text);
    return has_token;
}

/* Why a file does not belong in a backup, or NULL. Earlier backups would make each one larger than the last. */
static const char *backup_all_judge(const struct backup_all *all, const struct archive_entry *entry, int file,
                                    const struct stat *about) {
    static const char sqlite[] = "SQLite format 3";
    char begins[sizeof sqlite];
    if (!S_ISREG(about->st_mode)) return S_ISDIR(about->st_mode) ? "a folder" : "no plain file";
    if (archive_is_one(file)) return "another backup";
    if (backup_all_has_token(all, file)) return "it has a token that commands the member";
    if (entry->folder != ARCHIVE_MEMBER)
        return all->settings_bytes + entry->bytes > ARCHIVE_SETTINGS_BYTES_MAX ? "too large" : NULL;
    bool is_database =
        pread(file, begins, sizeof begins, 0) == (ssize_t)sizeof begins && memcmp(begins, sqlite, sizeof begins) == 0;
    return is_database && !member_file_is(entry->name, FILE_DATABASE) ? "a database that the member does not use"
                                                                      : NULL;
}

/* Takes over `file`, which is -1 if `path` could not be opened. */
static enum status backup_all_take(struct backup_all *all, enum archive_folder folder, const char *name,
                                   const char *path, int file) {
    struct stat about = {0};
    struct archive_entry entry = {.folder = folder};
    bool is_own =
        folder == ARCHIVE_MEMBER && member_file_named(name) != NULL && !member_file_is(name, FILE_MAY_BE_EMPTY);
    if (file < 0 && errno == EMFILE) return backup_all_fail(all, path);
    if (file < 0 && errno != ENOENT && errno != ENXIO) backup_all_leave_out(all, path, strerror(errno), is_own);
    if (file < 0) return STATUS_OK;
    (void)fstat(file, &about);
    entry.bytes = (uint64_t)about.st_size;
    entry.is_public = (about.st_mode & S_IROTH) != 0;
    (void)snprintf(entry.name, sizeof entry.name, "%s", name);
    const char *why = archive_name_valid(name) ? backup_all_judge(all, &entry, file, &about) : "its name is unusual";
    if (why == NULL && all->count < ARCHIVE_FILES_MAX) {
        all->settings_bytes += folder != ARCHIVE_MEMBER ? entry.bytes : 0;
        all->entries[all->count] = entry;
        all->files[all->count++] = file;
        return STATUS_OK;
    }
    (void)close(file);
    if (why == NULL)
        return config_refuse(
            all->detail, STATUS_TOO_MANY,
            "no backup was made: it would have more than %d files; move your own away from beside %s",
            ARCHIVE_FILES_MAX, path);
    backup_all_leave_out(all, path, why, is_own);
    return STATUS_OK;
}

static enum status backup_all_take_copy(struct backup_all *all, const char *name, const char *copy) {
    int file = open(copy, O_RDONLY | O_CLOEXEC);
    if (file < 0) return backup_all_fail(all, copy);
    return backup_all_take(all, ARCHIVE_MEMBER, name, copy, file);
}

/* A member that has recovered may still be catching up, which only the note of its last complete backup shows. */
static void backup_all_judge_ledger(struct backup_all *all, const char *source) {
    struct config_detail damage;
    if (all->copied.checked.loss[0] != '\0')
        config_detail_set(&damage, "%s: " LOSS_SAID "%s", source, all->copied.checked.loss);
    else if (all->copied.height < all->earlier_height)
        config_detail_set(&damage,
                          "%s: it ends at height %" PRIu64 ", but the last complete backup has height %" PRIu64,
                          source, all->copied.height, all->earlier_height);
    else
        return;
    backup_all_append(all->manifest.damage, damage.text);
}

/* Without a configuration that can be read, the ledger is checked against its own genesis. */
static enum status backup_all_take_ledger(struct backup_all *all) {
    char source[BACKUP_ALL_PATH_BYTES], copy[BACKUP_ALL_PATH_BYTES];
    const bool has_config = all->config.ledger_path[0] != '\0';
    MUST(config_path(all->config.directory, LEDGER_FILE, source, sizeof source));
    MUST(config_path(all->stage, LEDGER_FILE, copy, sizeof copy));
    struct checked_copy copying = {.what = source,
                                   .meter = all->plan->meter,
                                   .copy = {.source = source,
                                            .path = copy,
                                            .chain = has_config ? &all->config.chain : NULL,
                                            .member = has_config ? all->config.member : MEMBERS_MAX,
                                            .is_temporary = true,
                                            .allows_loss = true}};
    enum status status = checked_copy_run(&copying, &all->copied, all->detail);
    if (status == STATUS_OK) backup_all_judge_ledger(all, source);
    if (status == STATUS_OK) return backup_all_take_copy(all, LEDGER_FILE, copy);
    if (status != STATUS_CORRUPT && status != STATUS_BAD_FORMAT && status != STATUS_WRONG_CHAIN &&
        status != STATUS_NOT_FOUND)
        return status;
    backup_all_append(all->manifest.damage, all->detail->text);
    return STATUS_OK;
}

static enum status backup_all_take_database(struct backup_all *all, const char *name, const char *path) {
    char copy[BACKUP_ALL_PATH_BYTES];
    MUST(config_path(all->stage, name, copy, sizeof copy));
    enum status status = live_copy(path, copy);
    if (status == STATUS_OK) return backup_all_take_copy(all, name, copy);
    if (status == STATUS_IO) return backup_all_fail(all, copy);
    backup_all_leave_out(all, path,
                         status == STATUS_BUSY      ? "it was being written"
                         : status == STATUS_CORRUPT ? "it is damaged"
                                                    : "it can't be read",
                         true);
    return STATUS_OK;
}

static int backup_all_open(const char *path) {
    return owner_open(path, O_RDONLY | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);
}

static enum status backup_all_take_own(struct backup_all *all, const char *name, const char *path) {
    const struct member_file *row = member_file_named(name);
    if (row != NULL && ((row->traits & FILE_LOCAL) != 0 || row->form == FORM_TOKEN || strcmp(name, LEDGER_FILE) == 0))
        return STATUS_OK;
    if (member_file_is(name, FILE_DATABASE)) return backup_all_take_database(all, name, path);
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
    static const char members[] = DIRECTORY_PACKAGED "/";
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

static enum status backup_all_take_feed(struct backup_all *all, const char *name, const char *path) {
    if (fnmatch("?*.env", name, 0) != 0)
        return backup_all_take(all, ARCHIVE_FEEDS, name, path, backup_all_open(path));
    uint32_t before = all->count;
    int file = backup_all_open_env(all, path);
    if (file >= 0 && backup_all_is_others_feed(all, file)) {
        (void)close(file);
        return STATUS_OK;
    }
    TRY(backup_all_take(all, ARCHIVE_FEEDS, name, path, file));
    if (all->count > before) backup_all_note_timer(all, name);
    return STATUS_OK;
}

static enum status backup_all_take_folder(struct backup_all *all, const char *folder,
                                          enum status (*take)(struct backup_all *all, const char *name,
                                                              const char *path)) {
    char path[BACKUP_ALL_PATH_BYTES];
    struct dirent **names;
    int count = OWNER_CALL(folder, scandir(folder, &names, NULL, alphasort));
    enum status status = STATUS_OK;
    if (count < 0) return errno == ENOENT ? STATUS_OK : backup_all_fail(all, folder);
    for (int i = 0; i < count; i++) {
        const char *name = names[i]->d_name;
        MUST(config_path(folder, name, path, sizeof path));
        if (status == STATUS_OK && strcmp(name, ".") != 0 && strcmp(name, "..") != 0) status = take(all, name, path);
        free(names[i]);
    }
    free(names);
    return status;
}

static void backup_all_learn_tokens(struct backup_all *all) {
    char path[CONFIG_RESOLVED_BYTES];
    config_file_resolve(&all->config, TOKENS_FILE, path);
    if (token_file_load(path, &all->named, all->detail) != STATUS_OK) all->named = (struct token_table){0};
    all->trusted = backup_note_gather(all->config.directory);
    all->manifest.tokens = backup_tokens_hash(all->config.directory);
}

static enum status backup_all_gather(struct backup_all *all) {
    char path[CONFIG_PATH_BYTES];
    const char *const tls[] = {all->config.tls.certificate, all->config.tls.key};
    TRY(backup_all_take_ledger(all));
    backup_all_learn_tokens(all);
    TRY(backup_all_take_folder(all, all->config.directory, backup_all_take_own));
    for (size_t i = 0; i < sizeof tls / sizeof *tls; i++)
        if (strchr(tls[i], '/') != NULL)
            backup_all_leave_out(all, tls[i], "not in the member's directory itself", false);
    if (!all->is_packaged) return STATUS_OK;
    (void)snprintf(path, sizeof path, "%s/etc/credimus/%s.env", all->manifest.root, all->manifest.name);
    TRY(backup_all_take(all, ARCHIVE_SERVICE, ARCHIVE_SERVICE_FILE, path, backup_all_open_env(all, path)));
    (void)snprintf(path, sizeof path, "%s" ARCHIVE_FEEDS_FOLDER, all->manifest.root);
    return backup_all_take_folder(all, path, backup_all_take_feed);
}

/* Writing. */

static enum status backup_all_fill(struct backup_all *all, int file) {
    int other = fcntl(file, F_DUPFD_CLOEXEC, 0);
    if (other < 0) return backup_all_fail(all, all->path);
    struct archive archive = {.stream = gzip_stream_write(other, all->plan->compresses, &all->bytes),
                              .path = all->path,
                              .detail = all->detail};
    enum status status = archive_begin(&archive, &all->manifest);
    for (uint32_t i = 0; status == STATUS_OK && i < all->count; i++)
        status = archive_add(&archive, &all->entries[i], all->files[i]);
    if (status == STATUS_OK) status = archive_end(&archive);
    archive_free(&archive);
    bool is_closed = fclose(archive.stream) == 0;
    if (status != STATUS_OK || (is_closed && (fsync(file) == 0 || errno == EINVAL))) return status;
    return backup_all_fail(all, all->path);
}

/* A small backup fits into a pipe, so the writes succeed even if its reader then ends without it. */
static enum status backup_all_send(struct backup_all *all) {
    struct pollfd watch = {.fd = all->plan->stream};
    struct stat about;
    int unread = 0;
    TRY(backup_all_fill(all, watch.fd));
    for (bool is_gone = false; fstat(watch.fd, &about) == 0 && S_ISFIFO(about.st_mode) &&
                               ioctl(watch.fd, FIONREAD, &unread) == 0 && unread > 0;) {
        errno = is_gone ? EPIPE : EINTR;
        if (is_gone || interrupt_seen()) return backup_all_fail(all, all->path);
        is_gone = poll(&watch, 1, BACKUP_ALL_DRAIN_MS) > 0;
    }
    return STATUS_OK;
}

/* From the disk, and not from its cache. Takes over the file. */
static enum status backup_all_read_back(struct backup_all *all, int file) {
    struct config_detail why;
    (void)posix_fadvise(file, 0, 0, POSIX_FADV_DONTNEED);
    (void)lseek(file, 0, SEEK_SET);
    struct archive archive = {.stream = gzip_stream_read(file), .path = "the new file", .detail = &why};
    enum status status = archive_verify(&archive);
    archive_free(&archive);
    (void)fclose(archive.stream);
    if (status == STATUS_OK) return STATUS_OK;
    return config_refuse(all->detail, status,
                         "no backup was made, and the earlier ones are kept; check the disk of %s: %.*s", all->path,
                         (int)strcspn(why.text, ";"), why.text);
}

static bool backup_all_is_complete(const struct backup_all *all) {
    return json_array_size(all->manifest.damage) == 0;
}

/* Only a complete backup gets the name that was asked for. */
static enum status backup_all_save(struct backup_all *all) {
    char draft[BACKUP_ALL_PATH_BYTES];
    const uint32_t keep = all->plan->keep;
    MUST(config_path(all->stage, "archive", draft, sizeof draft));
    int file = open(draft, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
    if (file < 0) return backup_all_fail(all, draft);
    enum status status = backup_all_fill(all, file);
    if (status == STATUS_OK && keep > 0)
        status = backup_all_read_back(all, file);
    else
        (void)close(file);
    TRY(status);
    if (keep > 0 && backup_all_is_complete(all)) return backup_series_add(all->path, draft, keep, all->detail);
    if (!backup_all_is_complete(all))
        (void)snprintf(all->named_as, sizeof all->named_as, "%s" BACKUP_INCOMPLETE_ENDING, all->path);
    bool is_named = keep > 0 ? rename(draft, all->named_as) == 0 : file_rename_new(draft, all->named_as);
    if (!is_named && errno == EEXIST && !backup_all_is_complete(all))
        return config_refuse(all->detail, STATUS_CONFLICT,
                             "no backup was made, since %s exists, and this one would be incomplete too: %s",
                             all->named_as, json_string_value(json_array_get(all->manifest.damage, 0)));
    return is_named && file_sync_name(all->path) == STATUS_OK ? STATUS_OK : backup_all_fail(all, all->named_as);
}

/* It goes by the open folder, since the one above may be another user's, who could put a link in its place. Another run's stage stays
 * if it is held or not this user's. This run's may seem another's, on a file system that has no owners. */
static void backup_all_clear_stage(const char *stage, bool is_own) {
    struct stat about;
    int folder = open(stage, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
    if (folder < 0) return;
    DIR *listing = fdopendir(folder);
    CHECK(listing != NULL);
    if (fstat(folder, &about) == 0 && (is_own || about.st_uid == owner_user()) &&
        flock(folder, LOCK_EX | LOCK_NB) == 0) {
        for (const struct dirent *entry; (entry = readdir(listing)) != NULL;)
            (void)unlinkat(folder, entry->d_name, 0);
        (void)rmdir(stage);
    }
    (void)closedir(listing);
}

/* Those of runs that were killed. They may hold the key. */
static void backup_all_clear_stages(const char *beside) {
    char pattern[BACKUP_ALL_PATH_BYTES];
    glob_t found = {0};
    (void)snprintf(pattern, sizeof pattern, "%s" BACKUP_ALL_STAGE "??????", beside);
    if (strpbrk(beside, "*?[\\") == NULL) (void)glob(pattern, 0, NULL, &found);
    for (size_t i = 0; i < found.gl_pathc; i++) backup_all_clear_stage(found.gl_pathv[i], false);
    globfree(&found);
}

static enum status backup_all_check_place(const struct backup_all *all, uint32_t keep) {
    struct stat about;
    if (lstat(all->path, &about) != 0) return STATUS_OK;
    int file = keep > 0 ? open(all->path, O_RDONLY | O_NONBLOCK | O_NOFOLLOW | O_CLOEXEC) : -1;
    bool is_earlier = file >= 0 && archive_is_one(file);
    if (file >= 0) (void)close(file);
    if (is_earlier) return STATUS_OK;
    return config_refuse(all->detail, STATUS_CONFLICT, "%s already exists%s; move it away or choose another name",
                         all->path, keep > 0 ? ", and is no backup" : "");
}

/* The stage is made beside that path. */
static enum status backup_all_make(struct backup_all *all, const char *beside) {
    int hold = -1;
    if (all->plan->stream < 0) TRY(backup_all_check_place(all, all->plan->keep));
    backup_all_clear_stages(beside);
    if (snprintf(all->stage, sizeof all->stage, "%s" BACKUP_ALL_STAGE "XXXXXX", beside) >=
        (int)sizeof all->stage - NAME_MAX / 8)
        return config_refuse(all->detail, STATUS_USAGE, "the file's path is too long");
    if (mkdtemp(all->stage) == NULL) return backup_all_fail(all, beside);
    enum status status = directory_hold(all->stage, &hold, all->detail) == STATUS_OK
                             ? backup_all_gather(all)
                             : backup_all_fail(all, all->stage);
    if (status == STATUS_OK) status = all->plan->stream < 0 ? backup_all_save(all) : backup_all_send(all);
    directory_release(hold);
    for (uint32_t i = 0; i < all->count; i++) (void)close(all->files[i]); /* NFS can't remove an open file */
    backup_all_clear_stage(all->stage, true);
    return status;
}

/* A stream's stage has only copies of databases. It is not in /tmp, which may be memory. */
static enum status backup_all_work(struct backup_all *all) {
    char temporary[CONFIG_PATH_BYTES];
    const char *folder = getenv("TMPDIR"), *beside = all->plan->stream < 0 ? all->path : temporary;
    (void)snprintf(temporary, sizeof temporary, "%s/credimus-backup",
                   folder != NULL && folder[0] != '\0' ? folder : "/var/tmp");
    (void)snprintf(all->named_as, sizeof all->named_as, "%s", all->path);
    (void)snprintf(all->config.directory, sizeof all->config.directory, "%s", all->plan->directory);
    (void)directory_check(
        &(struct directory_check){all->plan->directory, DIRECTORY_FOR_BACKUP, backup_all_on_found, all},
        &all->config);
    all->manifest.chain = all->config.chain;
    all->earlier_height = backup_note_height(all->plan->directory, &all->config.chain);
    backup_all_locate(all);
    TRY((enum status)OWNER_CALL(beside, backup_all_make(all, beside)));
    if (backup_all_is_complete(all))
        backup_note_leave(&all->config, all->copied.height, all->trusted, all->plan->stream < 0 ? all->path : NULL);
    return STATUS_OK;
}

enum status backup_all_run(const struct backup_plan *plan, struct backup_made *ret_made,
                           struct config_detail *ret_detail) {
    struct backup_all *all = calloc(1, sizeof *all);
    CHECK(all != NULL);
    all->plan = plan;
    all->detail = ret_detail;
    all->path = plan->path;
    all->manifest = (struct archive_manifest){.made_us = machine_clock_read().wall_us,
                                              .feeds = json_array(),
                                              .left_out = json_array(),
                                              .damage = json_array()};
    const mode_t mask = umask(077);
    interrupt_catch();
    enum status status = backup_all_work(all);
    (void)umask(mask);
    if (status == STATUS_OK) {
        *ret_made = (struct backup_made){
            .manifest = all->manifest, .height = all->copied.height, .bytes = all->bytes, .count = all->count};
        memcpy(ret_made->path, all->named_as, sizeof all->named_as);
    } else {
        archive_manifest_free(&all->manifest);
    }
    json_decref(all->trusted);
    free(all->named.at);
    free(all);
    return status;
}
