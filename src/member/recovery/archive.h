/* A ledger is not enough to bring a member back: its hosts also need the same authority and tokens, and its owner the allow
 * list and the feeds. An **archive** is the one file of `backup --all` that has all of these. It is a tar file, so that its owner
 * can look into it without this program:
 *
 *     credimus-backup.json    the manifest
 *     member/FILE             the files of the member's directory
 *     service/env             /etc/credimus/NAME.env
 *     feeds/FILE              the files of /etc/credimus/feeds
 *     sha256                  the digest of all bytes before its header
 *
 * All of it may be compressed (recovery/gzip_stream.h). The digest catches damage and proves nothing: whoever can change an archive also has the key in it.
 *
 * Invariant: a name that the reader hands out is one of those folders and a single plain component. */
#ifndef RECOVERY_ARCHIVE_H
#define RECOVERY_ARCHIVE_H

#include <stdio.h>

#include "crypto/sha256.h"
#include "home/directory.h"
#include "recovery/tar.h"

/* A member's directory has about 40 files, and each is held open while an archive is written. */
enum { ARCHIVE_FILES_MAX = 512 };
/* Of all settings together. They pass through /run, which is memory. */
enum { ARCHIVE_SETTINGS_BYTES_MAX = 32 << 20 };

#define ARCHIVE_SERVICE_FILE "env"
#define ARCHIVE_FEEDS_FOLDER "/etc/credimus/feeds"

enum archive_folder { ARCHIVE_MEMBER, ARCHIVE_SERVICE, ARCHIVE_FEEDS, ARCHIVE_FOLDERS };

struct archive_entry {
    enum archive_folder folder;
    char name[TAR_NAME_CHARACTERS + 1];
    bool is_public; /* mode 0644, not 0600 */
    uint64_t bytes;
};

struct archive_manifest {
    char name[DIRECTORY_NAME_BYTES_MAX + 1]; /* of the member's directory and service */
    char root[CONFIG_PATH_BYTES / 2];        /* as in `setup --root`; mostly empty */
    uint64_t made_us;
    struct hash chain;
    json_t *feeds;    /* an array of the names whose timers were enabled */
    json_t *left_out; /* an array of sentences about files that are missing; not cleaned for the screen */
};
/* A JSON string of any bytes, such as a path. */
json_t *archive_json_text(const char *text);
void archive_manifest_free(struct archive_manifest *manifest);

/* Whether an archive can hold a file of that name. */
bool archive_name_valid(const char *name);
/* Whether such a name is also that of a timer's instance. */
bool archive_feed_valid(const char *name);
/* Whether a file of a member's directory can be made again, or is true only on the machine that wrote it. */
bool archive_is_local(const char *name);
/* Whether a file begins as an archive does. */
bool archive_is_one(int file);

/* A pass over an archive. Set the first three fields, and zero the rest. Each function describes its failure in `detail`. */
struct archive {
    FILE *stream;
    const char *path; /* for messages */
    struct config_detail *detail;
    struct sha256 digest;
    uint64_t time_s;
    uint64_t unread_bytes; /* of the present entry */
    uint64_t settings_bytes;
    uint32_t count;
};

/* Writing. STATUS_IO, STATUS_DISK_FULL. */
enum status archive_begin(struct archive *archive, const struct archive_manifest *manifest) MUST_USE;
/* The first `bytes` of an open file. */
enum status archive_add(struct archive *archive, const struct archive_entry *entry, int file) MUST_USE;
enum status archive_end(struct archive *archive) MUST_USE;
/* Closes the stream, also if it fails, and leaves it durable. `file` is another descriptor of the same file. */
enum status archive_close(struct archive *archive, int file) MUST_USE;

/* Reading. STATUS_TRUNCATED; STATUS_CORRUPT if it was altered; STATUS_VERSION; STATUS_NOT_ALLOWED for a name or a kind of file
 * that it may not hold; STATUS_BAD_FORMAT if it is no archive; STATUS_TOO_LARGE, STATUS_IO. Nothing that is read may be believed
 * before the end. */
enum status archive_open(struct archive *archive, struct archive_manifest *ret_manifest) MUST_USE;
/* Skips what is unread. STATUS_NOT_FOUND: that was all, and it is intact. */
enum status archive_next(struct archive *archive, struct archive_entry *ret_entry) MUST_USE;
/* Writes the entry that was just read to a new file, and syncs it. STATUS_DUPLICATE, STATUS_DISK_FULL. */
enum status archive_extract(struct archive *archive, const struct archive_entry *entry, const char *path) MUST_USE;

#endif
