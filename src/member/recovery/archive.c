#include "recovery/archive.h"

#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/check.h"
#include "base/num.h"
#include "client/connection.h"
#include "codec/rfc3339.h"
#include "home/backup_mark.h"
#include "home/directory.h"
#include "home/interrupt.h"
#include "home/reserve.h"
#include "recovery/gzip_stream.h"
#include "text/scan.h"

#define ARCHIVE_MANIFEST "credimus-backup.json"
#define ARCHIVE_DIGEST   "sha256"
#define ARCHIVE_MARK     "credimus_backup"

enum { ARCHIVE_VERSION = 1, ARCHIVE_MANIFEST_BYTES_MAX = 1 << 20, ARCHIVE_STEP_BYTES = 1 << 16 };
/* The digest's header and block, and the end. */
enum { ARCHIVE_TRAILER_BYTES = 2 * TAR_BLOCK_BYTES + TAR_END_BYTES };

static const char *const archive_folders[ARCHIVE_FOLDERS] = {"member/", "service/", "feeds/"};

/* Names. */

bool archive_name_valid(const char *name) {
    for (const char *at = name; *at != '\0'; at++)
        if ((unsigned char)*at < ' ' || *at == 127 || *at == '/') return false;
    return name[0] != '\0' && strcmp(name, ".") != 0 && strcmp(name, "..") != 0 &&
           strlen(name) + strlen(archive_folders[ARCHIVE_SERVICE]) <= TAR_NAME_CHARACTERS;
}

bool archive_feed_valid(const char *name) {
    return archive_name_valid(name) &&
           scan_only(slice_of_text(name), "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789:._-");
}

bool archive_is_local(const char *name) {
    static const char *const patterns[] = {
        "ledger.db?*", "*.db-wal",     "*.db-shm",       "*.db-journal",  "index.db",      "history.db", "witness",
        STARTED_FILE,  FORGETFUL_FILE, LANE_CLOSED_FILE, TLS_SERVED_FILE, "cometbft",      "before-*",   "*.lock",
        "*.part",      "*.part-*",     "*.damaged",      RESERVE_FILE,    BACKUP_MARK_FILE};
    for (size_t i = 0; i < sizeof patterns / sizeof *patterns; i++)
        if (fnmatch(patterns[i], name, 0) == 0) return true;
    return false;
}

bool archive_is_one(int file) { return gzip_stream_begins(file, ARCHIVE_MANIFEST, sizeof ARCHIVE_MANIFEST); }

json_t *archive_json_text(const char *text) {
    char plain[CONFIG_PATH_BYTES];
    json_t *json = json_string(text);
    if (json != NULL) return json;
    (void)snprintf(plain, sizeof plain, "%s", text);
    for (char *at = plain; *at != '\0'; at++)
        if ((unsigned char)*at >= 0x80) *at = '?';
    return json_string(plain);
}

void archive_manifest_free(struct archive_manifest *manifest) {
    json_decref(manifest->feeds);
    json_decref(manifest->left_out);
    manifest->feeds = manifest->left_out = NULL;
}

/* Both ways. */

static enum status archive_refuse(const struct archive *archive, enum status status, const char *why) {
    config_detail_set(archive->detail, "%s %s", archive->path, why);
    return status;
}

static enum status archive_fail(const struct archive *archive, const char *path, const char *verb) {
    enum status status = errno == ENOSPC || errno == EDQUOT ? STATUS_DISK_FULL : STATUS_IO;
    config_detail_set(archive->detail, "%s can't be %s: %s", path, verb, strerror(errno));
    return status;
}

static enum status archive_go_on(const struct archive *archive) {
    return interrupt_seen() ? archive_refuse(archive, STATUS_UNAVAILABLE, "was not finished: interrupted")
                            : STATUS_OK;
}

/* It follows from the bytes before it, so a reader just compares. */
static void archive_trailer(struct sha256 digest, uint8_t ret_trailer[ARCHIVE_TRAILER_BYTES]) {
    const struct tar_file file = {ARCHIVE_DIGEST, 0600, 2 * HASH_BYTES + 1, 0};
    struct hash hash;
    memset(ret_trailer, 0, ARCHIVE_TRAILER_BYTES);
    tar_put_header(&file, ret_trailer);
    sha256_end(&digest, &hash);
    bytes_to_hex(hash.bytes, HASH_BYTES, (char *)ret_trailer + TAR_BLOCK_BYTES);
    ret_trailer[TAR_BLOCK_BYTES + 2 * HASH_BYTES] = '\n';
}

/* Writing. */

static enum status archive_put(struct archive *archive, const void *data, size_t bytes) {
    sha256_add(&archive->digest, data, bytes);
    return fwrite(data, 1, bytes, archive->stream) == bytes ? archive_go_on(archive)
                                                            : archive_fail(archive, archive->path, "written");
}

static enum status archive_put_header(struct archive *archive, const struct tar_file *file) {
    uint8_t header[TAR_BLOCK_BYTES];
    tar_put_header(file, header);
    return archive_put(archive, header, sizeof header);
}

static enum status archive_put_padding(struct archive *archive, uint64_t bytes) {
    static const uint8_t zeros[TAR_BLOCK_BYTES];
    return archive_put(archive, zeros, tar_padding(bytes));
}

enum status archive_begin(struct archive *archive, const struct archive_manifest *manifest) {
    char made[RFC3339_BYTES], chain[2 * HASH_BYTES + 1];
    bytes_to_hex(manifest->chain.bytes, HASH_BYTES, chain);
    json_t *json = json_pack("{s:i, s:s, s:s, s:s, s:s, s:o, s:O, s:O}", ARCHIVE_MARK, ARCHIVE_VERSION, "release",
                             CREDIMUS_VERSION, "made", rfc3339_put(manifest->made_us, RFC3339_SECONDS, made), "name",
                             manifest->name, "chain", chain, "root", archive_json_text(manifest->root), "feeds",
                             manifest->feeds, "left_out", manifest->left_out);
    char *text = json_dumps(json, JSON_INDENT(2));
    CHECK(text != NULL);
    archive->time_s = manifest->made_us / 1000000;
    const struct tar_file file = {ARCHIVE_MANIFEST, 0600, strlen(text), archive->time_s};
    sha256_begin(&archive->digest);
    enum status status = archive_put_header(archive, &file);
    if (status == STATUS_OK) status = archive_put(archive, text, strlen(text));
    free(text);
    json_decref(json);
    return status == STATUS_OK ? archive_put_padding(archive, file.bytes) : status;
}

enum status archive_add(struct archive *archive, const struct archive_entry *entry, int file) {
    uint8_t step[ARCHIVE_STEP_BYTES];
    struct tar_file about = {
        .mode = entry->is_public ? 0644 : 0600, .bytes = entry->bytes, .time_s = archive->time_s};
    int length = snprintf(about.name, sizeof about.name, "%s%s", archive_folders[entry->folder], entry->name);
    CHECK(length <= TAR_NAME_CHARACTERS);
    TRY(archive_put_header(archive, &about));
    for (uint64_t at = 0; at < entry->bytes;) {
        ssize_t got = pread(file, step, (size_t)num_min_u64(sizeof step, entry->bytes - at), (off_t)at);
        if (got == 0) errno = EAGAIN; /* it has shrunk */
        if (got <= 0) return archive_fail(archive, entry->name, "read");
        TRY(archive_put(archive, step, (size_t)got));
        at += (uint64_t)got;
    }
    return archive_put_padding(archive, entry->bytes);
}

enum status archive_end(struct archive *archive) {
    uint8_t trailer[ARCHIVE_TRAILER_BYTES];
    archive_trailer(archive->digest, trailer);
    return archive_put(archive, trailer, sizeof trailer);
}

enum status archive_close(struct archive *archive, int file) {
    return fclose(archive->stream) == 0 && fsync(file) == 0 ? STATUS_OK
                                                            : archive_fail(archive, archive->path, "written");
}

/* Reading. */

static enum status archive_refuse_altered(const struct archive *archive) {
    return archive_refuse(archive, STATUS_CORRUPT, "was altered or damaged; take another copy, or an earlier backup");
}

static enum status archive_take(struct archive *archive, void *ret_data, size_t bytes) {
    if (fread(ret_data, 1, bytes, archive->stream) == bytes) {
        sha256_add(&archive->digest, ret_data, bytes);
        return archive_go_on(archive);
    }
    if (ferror(archive->stream) != 0)
        return errno == EBADMSG ? archive_refuse_altered(archive) : archive_fail(archive, archive->path, "read");
    return archive_refuse(archive, STATUS_TRUNCATED, "is cut off; copy it again, or take an earlier backup");
}

/* The rest of the present entry goes to `copy`, unless that is NULL. */
static enum status archive_take_rest(struct archive *archive, FILE *copy, const char *path) {
    uint8_t step[ARCHIVE_STEP_BYTES];
    size_t padding = tar_padding(archive->unread_bytes);
    while (archive->unread_bytes > 0) {
        size_t bytes = (size_t)num_min_u64(sizeof step, archive->unread_bytes);
        TRY(archive_take(archive, step, bytes));
        if (copy != NULL && fwrite(step, 1, bytes, copy) != bytes) return archive_fail(archive, path, "written");
        archive->unread_bytes -= bytes;
    }
    return archive_take(archive, step, padding);
}

static bool archive_has_texts(const json_t *list, bool (*valid)(const char *text)) {
    for (size_t i = 0; i < json_array_size(list); i++) {
        const char *text = json_string_value(json_array_get(list, i));
        if (text == NULL || (valid != NULL && !valid(text))) return false;
    }
    return json_is_array(list) && json_array_size(list) <= ARCHIVE_FILES_MAX;
}

static enum status archive_read_manifest(const struct archive *archive, json_t *json,
                                         struct archive_manifest *ret_manifest) {
    struct archive_manifest manifest = {.feeds = json_object_get(json, "feeds"),
                                        .left_out = json_object_get(json, "left_out")};
    const char *name = reply_text(json, "name", ""), *root = reply_text(json, "root", "");
    /* Whatever the format, a later release may have stored what this one can't open. */
    if (reply_whole(json, ARCHIVE_MARK) > ARCHIVE_VERSION ||
        strverscmp(reply_text(json, "release", ""), CREDIMUS_VERSION) > 0) {
        config_detail_set(archive->detail, "%s is from a newer release (%.31s); upgrade credimus here", archive->path,
                          reply_text(json, "release", "?"));
        return STATUS_VERSION;
    }
    if (reply_whole(json, ARCHIVE_MARK) != ARCHIVE_VERSION || !directory_name_valid(name) ||
        strlen(root) >= sizeof manifest.root || !archive_has_texts(manifest.feeds, archive_feed_valid) ||
        !archive_has_texts(manifest.left_out, NULL) ||
        rfc3339_read_strict(slice_of_text(reply_text(json, "made", "")), &manifest.made_us) != STATUS_OK ||
        bytes_from_hex(slice_of_text(reply_text(json, "chain", "")), manifest.chain.bytes, HASH_BYTES) != STATUS_OK)
        return archive_refuse_altered(archive);
    memcpy(manifest.name, name, strlen(name));
    memcpy(manifest.root, root, strlen(root));
    json_incref(manifest.feeds);
    json_incref(manifest.left_out);
    *ret_manifest = manifest;
    return STATUS_OK;
}

static enum status archive_take_first(struct archive *archive, struct tar_file *ret_file) {
    static const char sqlite[] = "SQLite format 3";
    uint8_t header[TAR_BLOCK_BYTES];
    memcpy(header, ARCHIVE_MANIFEST, sizeof ARCHIVE_MANIFEST); /* stays as far as the file is too short */
    enum status status = archive_take(archive, header, sizeof header);
    if (memcmp(header, sqlite, sizeof sqlite) == 0)
        return archive_refuse(
            archive, STATUS_BAD_FORMAT,
            "has only a ledger, since it was made without --all; with the member's other files, `credimus restore` takes it");
    if (memcmp(header, ARCHIVE_MANIFEST, sizeof ARCHIVE_MANIFEST) != 0)
        return archive_refuse(archive, STATUS_BAD_FORMAT,
                              "is not a file of `credimus backup --all`, or it was repacked, encrypted or altered");
    TRY(status);
    bool is_sound = tar_read_header(header, ret_file) == STATUS_OK && ret_file->bytes <= ARCHIVE_MANIFEST_BYTES_MAX;
    return is_sound ? STATUS_OK : archive_refuse_altered(archive);
}

enum status archive_open(struct archive *archive, struct archive_manifest *ret_manifest) {
    struct tar_file file = {0};
    sha256_begin(&archive->digest);
    TRY(archive_take_first(archive, &file));
    char *text = malloc((size_t)file.bytes + TAR_BLOCK_BYTES);
    CHECK(text != NULL);
    enum status status = archive_take(archive, text, (size_t)file.bytes + tar_padding(file.bytes));
    json_t *json = status == STATUS_OK ? json_loadb(text, (size_t)file.bytes, JSON_REJECT_DUPLICATES, NULL) : NULL;
    if (status == STATUS_OK) status = archive_read_manifest(archive, json, ret_manifest);
    json_decref(json);
    free(text);
    return status;
}

/* `trailer` has its first block. */
static enum status archive_take_trailer(struct archive *archive, const struct sha256 *digest,
                                        uint8_t trailer[ARCHIVE_TRAILER_BYTES]) {
    uint8_t expected[ARCHIVE_TRAILER_BYTES];
    archive_trailer(*digest, expected);
    TRY(archive_take(archive, trailer + TAR_BLOCK_BYTES, ARCHIVE_TRAILER_BYTES - TAR_BLOCK_BYTES));
    bool is_intact = memcmp(trailer, expected, sizeof expected) == 0 && fgetc(archive->stream) == EOF;
    return is_intact ? STATUS_NOT_FOUND : archive_refuse_altered(archive);
}

static bool archive_place(const struct tar_file *file, struct archive_entry *ret_entry) {
    for (unsigned folder = 0; folder < ARCHIVE_FOLDERS; folder++) {
        const char *name = file->name + strlen(archive_folders[folder]);
        if (strncmp(file->name, archive_folders[folder], (size_t)(name - file->name)) != 0) continue;
        *ret_entry = (struct archive_entry){
            .folder = (enum archive_folder)folder, .is_public = file->mode == 0644, .bytes = file->bytes};
        memcpy(ret_entry->name, name, strlen(name));
        return archive_name_valid(name) && (folder != ARCHIVE_SERVICE || strcmp(name, ARCHIVE_SERVICE_FILE) == 0);
    }
    return false;
}

enum status archive_next(struct archive *archive, struct archive_entry *ret_entry) {
    uint8_t blocks[ARCHIVE_TRAILER_BYTES];
    struct tar_file file;
    TRY(archive_take_rest(archive, NULL, NULL));
    const struct sha256 before = archive->digest;
    TRY(archive_take(archive, blocks, TAR_BLOCK_BYTES));
    enum status status = tar_read_header(blocks, &file);
    if (status == STATUS_BAD_FORMAT) return archive_refuse_altered(archive);
    if (strcmp(file.name, ARCHIVE_DIGEST) == 0) return archive_take_trailer(archive, &before, blocks);
    if (status != STATUS_OK || !archive_place(&file, ret_entry)) {
        config_detail_set(archive->detail, "%s holds %s, %s; no backup does, so don't trust this file", archive->path,
                          file.name, status != STATUS_OK ? "which is no plain file" : "a path outside its folders");
        return STATUS_NOT_ALLOWED;
    }
    if (ret_entry->folder != ARCHIVE_MEMBER) archive->settings_bytes += file.bytes;
    if (++archive->count > ARCHIVE_FILES_MAX || archive->settings_bytes > ARCHIVE_SETTINGS_BYTES_MAX)
        return archive_refuse(archive, STATUS_TOO_LARGE, "holds more files or settings than any backup does");
    archive->unread_bytes = file.bytes;
    return STATUS_OK;
}

enum status archive_extract(struct archive *archive, const struct archive_entry *entry, const char *path) {
    int file = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, entry->is_public ? 0644 : 0600);
    if (file < 0 && errno == EEXIST)
        return archive_refuse(archive, STATUS_DUPLICATE, "was altered: it holds a file twice");
    if (file < 0) return archive_fail(archive, path, "created");
    FILE *copy = fdopen(file, "w");
    CHECK(copy != NULL);
    enum status status = archive_take_rest(archive, copy, path);
    if (status == STATUS_OK && (fflush(copy) != 0 || fsync(file) != 0))
        status = archive_fail(archive, path, "written");
    (void)fclose(copy);
    return status;
}
