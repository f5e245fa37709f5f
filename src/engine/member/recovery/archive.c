#include "recovery/archive.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/check.h"
#include "base/num.h"
#include "client/connection.h"
#include "codec/rfc3339.h"
#include "home/directory.h"
#include "home/interrupt.h"
#include "home/member_files.h"
#include "recovery/gzip_stream.h"
#include "text/scan.h"

#define ARCHIVE_MANIFEST "credimus-backup.json"
#define ARCHIVE_DIGEST   "sha256"
#define ARCHIVE_SUMS     "sha256sums"
#define ARCHIVE_MARK     "credimus_backup"

enum { ARCHIVE_VERSION = 2, ARCHIVE_TEXT_BYTES_MAX = 1 << 20, ARCHIVE_STEP_BYTES = 1 << 16 };
/* Another tar adds folders and extensions, and fills its last record with zeros. */
enum { ARCHIVE_HEADERS_MAX = 4 * ARCHIVE_FILES_MAX, ARCHIVE_FILL_BLOCKS_MAX = 4096 };
/* In version 1: the digest's header and block, and the end. */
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
    json_decref(manifest->damage);
    json_decref(manifest->tokens);
    manifest->feeds = manifest->left_out = manifest->damage = manifest->tokens = NULL;
}

void archive_free(struct archive *archive) {
    archive_manifest_free(&archive->manifest);
    text_free(&archive->sums);
    text_free(&archive->stated_sums);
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

/* Ends the present file's digest, as a line of sha256sum. False if an earlier file had that name. */
static bool archive_note_sum(struct archive *archive) {
    char hex[2 * HASH_BYTES + 1], tail[TAR_PATH_BYTES + 4];
    struct hash hash;
    size_t bytes = (size_t)snprintf(tail, sizeof tail, "  %s\n", archive->name);
    bool is_new = archive->sums.bytes == 0 || memmem(archive->sums.data, archive->sums.bytes, tail, bytes) == NULL;
    sha256_end(&archive->digest, &hash);
    bytes_to_hex(hash.bytes, HASH_BYTES, hex);
    text_format(&archive->sums, "%s%s", hex, tail);
    CHECK(!archive->sums.failed);
    archive->name[0] = '\0';
    return is_new;
}

/* Writing. */

static enum status archive_put(struct archive *archive, const void *data, size_t bytes) {
    return fwrite(data, 1, bytes, archive->stream) == bytes ? archive_go_on(archive)
                                                            : archive_fail(archive, archive->path, "written");
}

static enum status archive_put_header(struct archive *archive, const char *folder, const char *name, unsigned mode,
                                      uint64_t bytes) {
    uint8_t header[TAR_BLOCK_BYTES];
    struct tar_file file = {.mode = mode, .bytes = bytes, .time_s = archive->time_s};
    (void)snprintf(file.name, sizeof file.name, "%s%s", folder, name);
    memcpy(archive->name, file.name, sizeof file.name);
    tar_put_header(&file, header);
    sha256_begin(&archive->digest);
    return archive_put(archive, header, sizeof header);
}

static const uint8_t archive_zeros[TAR_END_BYTES];

static enum status archive_put_text(struct archive *archive, const char *name, const char *text, size_t bytes) {
    TRY(archive_put_header(archive, "", name, 0600, bytes));
    sha256_add(&archive->digest, text, bytes);
    TRY(archive_put(archive, text, bytes));
    (void)archive_note_sum(archive);
    return archive_put(archive, archive_zeros, tar_padding(bytes));
}

enum status archive_begin(struct archive *archive, const struct archive_manifest *manifest) {
    char made[RFC3339_BYTES], chain[2 * HASH_BYTES + 1];
    bytes_to_hex(manifest->chain.bytes, HASH_BYTES, chain);
    json_t *json =
        json_pack("{s:i, s:s, s:s, s:s, s:s, s:o, s:O, s:O, s:O, s:O}", ARCHIVE_MARK, ARCHIVE_VERSION, "release",
                  CREDIMUS_VERSION, "made", rfc3339_put(manifest->made_us, RFC3339_SECONDS, made), "name",
                  manifest->name, "chain", chain, "root", archive_json_text(manifest->root), "feeds", manifest->feeds,
                  "left_out", manifest->left_out, "damage", manifest->damage, "tokens", manifest->tokens);
    char *text = json_dumps(json, JSON_INDENT(2));
    CHECK(text != NULL);
    archive->time_s = manifest->made_us / 1000000;
    enum status status = archive_put_text(archive, ARCHIVE_MANIFEST, text, strlen(text));
    free(text);
    json_decref(json);
    return status;
}

enum status archive_add(struct archive *archive, const struct archive_entry *entry, int file) {
    uint8_t step[ARCHIVE_STEP_BYTES];
    TRY(archive_put_header(archive, archive_folders[entry->folder], entry->name, entry->is_public ? 0644 : 0600,
                           entry->bytes));
    for (uint64_t at = 0; at < entry->bytes;) {
        ssize_t got = pread(file, step, (size_t)num_min_u64(sizeof step, entry->bytes - at), (off_t)at);
        if (got == 0) errno = EAGAIN; /* it has shrunk */
        if (got <= 0) return archive_fail(archive, entry->name, "read");
        sha256_add(&archive->digest, step, (size_t)got);
        TRY(archive_put(archive, step, (size_t)got));
        at += (uint64_t)got;
    }
    (void)archive_note_sum(archive);
    return archive_put(archive, archive_zeros, tar_padding(entry->bytes));
}

enum status archive_end(struct archive *archive) {
    TRY(archive_put_text(archive, ARCHIVE_SUMS, archive->sums.data, archive->sums.bytes));
    return archive_put(archive, archive_zeros, TAR_END_BYTES);
}

/* Reading. */

static enum status archive_refuse_altered(const struct archive *archive) {
    return archive_refuse(
        archive, STATUS_CORRUPT,
        archive->version == 1
            ? "was altered or damaged, or repacked, which a backup of 0.4.0 does not bear; take another copy, or an earlier backup"
            : "was altered or damaged; take another copy, or an earlier backup");
}

static enum status archive_take(struct archive *archive, void *ret_data, size_t bytes) {
    if (fread(ret_data, 1, bytes, archive->stream) == bytes) {
        if (archive->version <= 1) sha256_add(&archive->whole, ret_data, bytes);
        if (archive->spool != NULL && fwrite(ret_data, 1, bytes, archive->spool) != bytes)
            return archive_fail(archive, archive->path, "stored");
        return archive_go_on(archive);
    }
    if (ferror(archive->stream) != 0)
        return errno == EBADMSG ? archive_refuse_altered(archive) : archive_fail(archive, archive->path, "read");
    return archive_refuse(archive, STATUS_TRUNCATED, "is cut off; copy it again, or take an earlier backup");
}

static enum status archive_take_zeros(struct archive *archive, size_t bytes) {
    uint8_t block[TAR_BLOCK_BYTES];
    TRY(archive_take(archive, block, bytes));
    return memcmp(block, archive_zeros, bytes) == 0 ? STATUS_OK : archive_refuse_altered(archive);
}

/* The rest of the present file goes to `copy` or `text`, unless they are NULL. */
static enum status archive_take_rest(struct archive *archive, FILE *copy, const char *path, struct text *text) {
    uint8_t step[ARCHIVE_STEP_BYTES];
    size_t padding = tar_padding(archive->unread_bytes);
    if (text != NULL && archive->unread_bytes > ARCHIVE_TEXT_BYTES_MAX) return archive_refuse_altered(archive);
    while (archive->unread_bytes > 0) {
        size_t bytes = (size_t)num_min_u64(sizeof step, archive->unread_bytes);
        TRY(archive_take(archive, step, bytes));
        if (archive->version != 1) sha256_add(&archive->digest, step, bytes);
        if (text != NULL) text_put(text, step, bytes);
        if (copy != NULL && fwrite(step, 1, bytes, copy) != bytes) return archive_fail(archive, path, "written");
        archive->unread_bytes -= bytes;
    }
    CHECK(text == NULL || !text->failed);
    if (archive->name[0] != '\0' && !archive_note_sum(archive))
        return archive_refuse(archive, STATUS_DUPLICATE, "was altered: it holds a file twice");
    return archive_take_zeros(archive, padding);
}

static bool archive_has_texts(const json_t *list, bool (*valid)(const char *text)) {
    for (size_t i = 0; i < json_array_size(list); i++) {
        const char *text = json_string_value(json_array_get(list, i));
        if (text == NULL || (valid != NULL && !valid(text))) return false;
    }
    return json_is_array(list) && json_array_size(list) <= ARCHIVE_FILES_MAX;
}

static enum status archive_read_manifest(struct archive *archive, json_t *json) {
    struct archive_manifest *manifest = &archive->manifest;
    const char *name = reply_text(json, "name", ""), *root = reply_text(json, "root", "");
    long long version = reply_whole(json, ARCHIVE_MARK);
    /* Whatever the format, a later release may have stored what this one can't open. */
    if (version > ARCHIVE_VERSION || strverscmp(reply_text(json, "release", ""), CREDIMUS_VERSION) > 0)
        return config_refuse(archive->detail, STATUS_VERSION,
                             "%s is from a newer release (%.31s); upgrade credimus here", archive->path,
                             reply_text(json, "release", "?"));
    manifest->feeds = json_incref(json_object_get(json, "feeds"));
    manifest->left_out = json_incref(json_object_get(json, "left_out"));
    manifest->damage = version > 1 ? json_incref(json_object_get(json, "damage")) : json_array();
    manifest->tokens = json_incref(json_object_get(json, "tokens"));
    if (version < 1 || !directory_name_valid(name) || strlen(root) >= sizeof manifest->root ||
        !archive_has_texts(manifest->feeds, archive_feed_valid) || !archive_has_texts(manifest->left_out, NULL) ||
        !archive_has_texts(manifest->damage, NULL) ||
        rfc3339_read_strict(slice_of_text(reply_text(json, "made", "")), &manifest->made_us) != STATUS_OK ||
        bytes_from_hex(slice_of_text(reply_text(json, "chain", "")), manifest->chain.bytes, HASH_BYTES) != STATUS_OK)
        return archive_refuse_altered(archive);
    memcpy(manifest->name, name, strlen(name));
    memcpy(manifest->root, root, strlen(root));
    archive->version = (uint32_t)version;
    return STATUS_OK;
}

static enum status archive_take_manifest(struct archive *archive) {
    struct text text = {0};
    enum status status = archive_take_rest(archive, NULL, NULL, &text);
    json_t *json = status == STATUS_OK ? json_loadb(text.data, text.bytes, JSON_REJECT_DUPLICATES, NULL) : NULL;
    if (status == STATUS_OK) status = archive_read_manifest(archive, json);
    json_decref(json);
    text_free(&text);
    return status;
}

/* The end. */

/* In version 1 it follows from the bytes before it. Its header is read. */
static enum status archive_take_trailer(struct archive *archive, struct sha256 before,
                                        const uint8_t header[TAR_BLOCK_BYTES]) {
    uint8_t expected[ARCHIVE_TRAILER_BYTES] = {0}, found[ARCHIVE_TRAILER_BYTES];
    struct hash hash;
    tar_put_header(&(struct tar_file){.name = ARCHIVE_DIGEST, .mode = 0600, .bytes = 2 * HASH_BYTES + 1}, expected);
    sha256_end(&before, &hash);
    bytes_to_hex(hash.bytes, HASH_BYTES, (char *)expected + TAR_BLOCK_BYTES);
    expected[TAR_BLOCK_BYTES + 2 * HASH_BYTES] = '\n';
    memcpy(found, header, TAR_BLOCK_BYTES);
    TRY(archive_take(archive, found + TAR_BLOCK_BYTES, ARCHIVE_TRAILER_BYTES - TAR_BLOCK_BYTES));
    bool is_intact = memcmp(found, expected, sizeof expected) == 0 && fgetc(archive->stream) == EOF;
    return is_intact ? STATUS_NOT_FOUND : archive_refuse_altered(archive);
}

/* No two of the own lines are equal, so with the same length nothing else fits beside them. */
static bool archive_sums_agree(const struct archive *archive) {
    const struct text *stated = &archive->stated_sums;
    if (stated->bytes != archive->sums.bytes) return false;
    for (struct slice rest = slice_of(archive->sums.data, archive->sums.bytes); rest.bytes > 0;) {
        const struct slice line = scan_until(&rest, "\n");
        const char *at = memmem(stated->data, stated->bytes, line.data, line.bytes + 1);
        if (at == NULL || (at > stated->data && at[-1] != '\n')) return false;
    }
    return true;
}

/* Its first block is read. */
static enum status archive_take_end(struct archive *archive) {
    uint8_t block[TAR_BLOCK_BYTES];
    size_t got, blocks = 0;
    TRY(archive_take_zeros(archive, TAR_BLOCK_BYTES));
    while ((got = fread(block, 1, sizeof block, archive->stream)) == sizeof block &&
           blocks++ < ARCHIVE_FILL_BLOCKS_MAX && memcmp(block, archive_zeros, sizeof block) == 0) {
    }
    bool is_intact = got == 0 && ferror(archive->stream) == 0 && archive->version > 1 && archive_sums_agree(archive);
    return is_intact ? STATUS_NOT_FOUND : archive_refuse_altered(archive);
}

/* The headers. */

static enum status archive_take_first(struct archive *archive, uint8_t ret_header[TAR_BLOCK_BYTES]) {
    static const char sqlite[] = "SQLite format 3";
    struct tar_file file;
    sha256_begin(&archive->whole);
    sha256_begin(&archive->digest);
    memcpy(ret_header, ARCHIVE_MANIFEST, sizeof ARCHIVE_MANIFEST); /* stays as far as the file is too short */
    enum status status = archive_take(archive, ret_header, TAR_BLOCK_BYTES);
    if (memcmp(ret_header, sqlite, sizeof sqlite) == 0)
        return archive_refuse(
            archive, STATUS_BAD_FORMAT,
            "has only a ledger, since it was made without --all; with the member's other files, `credimus restore` takes it");
    if (memcmp(ret_header, ARCHIVE_MANIFEST, sizeof ARCHIVE_MANIFEST) == 0 ||
        (status == STATUS_OK && tar_read_header(ret_header, &file) == STATUS_OK))
        return status;
    return archive_refuse(archive, STATUS_BAD_FORMAT,
                          "is not a file of `credimus backup --all`, or it was encrypted or altered");
}

/* STATUS_NOT_FOUND at an end that is intact. */
static enum status archive_take_block(struct archive *archive, struct tar_file *ret_file) {
    uint8_t header[TAR_BLOCK_BYTES];
    const struct sha256 before = archive->whole;
    if (++archive->headers > ARCHIVE_HEADERS_MAX)
        return archive_refuse(archive, STATUS_TOO_LARGE, "holds more files or settings than any backup does");
    TRY(archive->headers == 1 ? archive_take_first(archive, header) : archive_take(archive, header, sizeof header));
    if (memcmp(header, archive_zeros, sizeof header) == 0) return archive_take_end(archive);
    if (tar_read_header(header, ret_file) != STATUS_OK) return archive_refuse_altered(archive);
    if (archive->version == 1 && strcmp(ret_file->name, ARCHIVE_DIGEST) == 0)
        return archive_take_trailer(archive, before, header);
    archive->unread_bytes = ret_file->bytes;
    return STATUS_OK;
}

/* With what an extension before it says. */
static enum status archive_take_header(struct archive *archive, struct tar_file *ret_file) {
    struct text extension = {0};
    TRY(archive_take_block(archive, ret_file));
    const enum tar_kind kind = ret_file->kind;
    if (kind != TAR_LONG_NAME && kind != TAR_EXTENSION) return STATUS_OK;
    enum status status = archive_take_rest(archive, NULL, NULL, &extension);
    if (status == STATUS_OK) status = archive_take_block(archive, ret_file);
    if (status == STATUS_OK && tar_extend(kind, slice_of(extension.data, extension.bytes), ret_file) != STATUS_OK)
        status = archive_refuse_altered(archive);
    archive->unread_bytes = ret_file->bytes;
    text_free(&extension);
    return status;
}

/* Whoever packs it again may name the folder around everything, which then comes first. */
static void archive_strip(struct archive *archive, struct tar_file *file) {
    struct slice name = slice_of_text(file->name);
    bool is_around = file->kind == TAR_FOLDER && archive->prefix[0] == '\0' && archive->sums.bytes == 0;
    (void)scan_prefix(&name, "./");
    for (unsigned folder = 0; folder < ARCHIVE_FOLDERS; folder++)
        is_around &= !slice_equal(name, slice_of_text(archive_folders[folder]));
    if (is_around) memcpy(archive->prefix, name.data, name.bytes);
    (void)scan_prefix(&name, archive->prefix);
    memmove(file->name, name.data, name.bytes + 1);
}

static bool archive_place(const struct tar_file *file, struct archive_entry *ret_entry) {
    for (unsigned folder = 0; folder < ARCHIVE_FOLDERS; folder++) {
        const char *name = file->name + strlen(archive_folders[folder]);
        if (strncmp(file->name, archive_folders[folder], (size_t)(name - file->name)) != 0) continue;
        if (!archive_name_valid(name) || (folder == ARCHIVE_SERVICE && strcmp(name, ARCHIVE_SERVICE_FILE) != 0))
            return false;
        bool is_secret = folder == ARCHIVE_MEMBER && member_file_is(name, FILE_SECRET);
        *ret_entry = (struct archive_entry){.folder = (enum archive_folder)folder,
                                            .is_public = (file->mode & S_IROTH) != 0 && !is_secret,
                                            .bytes = file->bytes};
        memcpy(ret_entry->name, name, strlen(name));
        return true;
    }
    return false;
}

/* Up to the header of a file that is not about the archive itself. */
static enum status archive_take_own(struct archive *archive, struct tar_file *ret_file) {
    for (;;) {
        if (archive->headers > 0) TRY(archive_take_rest(archive, NULL, NULL, NULL));
        TRY(archive_take_header(archive, ret_file));
        archive_strip(archive, ret_file);
        sha256_begin(&archive->digest);
        if (ret_file->kind == TAR_FOLDER || ret_file->kind == TAR_COMMENT) continue;
        if (ret_file->kind != TAR_PLAIN) return STATUS_OK;
        if (strcmp(ret_file->name, ARCHIVE_DIGEST) == 0) {
            archive->version = 1;
            return archive_refuse_altered(archive);
        }
        if (strcmp(ret_file->name, ARCHIVE_SUMS) == 0 && archive->stated_sums.bytes == 0) {
            TRY(archive_take_rest(archive, NULL, NULL, &archive->stated_sums));
            continue;
        }
        memcpy(archive->name, ret_file->name, sizeof archive->name);
        if (strcmp(ret_file->name, ARCHIVE_MANIFEST) != 0) return STATUS_OK;
        TRY(archive_take_manifest(archive));
    }
}

enum status archive_next(struct archive *archive, struct archive_entry *ret_entry) {
    struct tar_file file = {0};
    TRY(archive_take_own(archive, &file));
    if (file.kind != TAR_PLAIN || !archive_place(&file, ret_entry))
        return config_refuse(archive->detail, STATUS_NOT_ALLOWED,
                             "%s holds %s, %s; no backup does, so don't trust this file", archive->path, file.name,
                             file.kind != TAR_PLAIN ? "which is no plain file" : "a path outside its folders");
    if (ret_entry->folder != ARCHIVE_MEMBER) archive->settings_bytes += file.bytes;
    if (++archive->count > ARCHIVE_FILES_MAX || archive->settings_bytes > ARCHIVE_SETTINGS_BYTES_MAX)
        return archive_refuse(archive, STATUS_TOO_LARGE, "holds more files or settings than any backup does");
    return STATUS_OK;
}

enum status archive_verify(struct archive *archive) {
    struct archive_entry entry;
    enum status status;
    while ((status = archive_next(archive, &entry)) == STATUS_OK) {
    }
    return status == STATUS_NOT_FOUND ? STATUS_OK : status;
}

enum status archive_extract(struct archive *archive, const struct archive_entry *entry, const char *path) {
    int file = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, entry->is_public ? 0644 : 0600);
    if (file < 0 && errno == EEXIST)
        return archive_refuse(archive, STATUS_DUPLICATE, "was altered: it holds a file twice");
    if (file < 0) return archive_fail(archive, path, "created");
    FILE *copy = fdopen(file, "w");
    CHECK(copy != NULL);
    enum status status = archive_take_rest(archive, copy, path, NULL);
    if (status == STATUS_OK && (fflush(copy) != 0 || fsync(file) != 0))
        status = archive_fail(archive, path, "written");
    (void)fclose(copy);
    return status;
}
