/* A ledger is not enough to bring a member back: its hosts also need the same authority and tokens, and its owner the allow
 * list and the feeds. An **archive** is the one file of `backup --all` that has all of these. It is a tar file, so that its owner
 * can look into it without this program:
 *
 *     credimus-backup.json    the manifest
 *     member/FILE             the files of the member's directory
 *     service/env             /etc/credimus/NAME.env
 *     feeds/FILE              the files of /etc/credimus/feeds
 *     sha256sums              the digest of each of those
 *
 * All of it may be compressed (recovery/gzip_stream.h), and tar may have unpacked it and packed it again in any order. Version 1 ends
 * with one digest of all bytes instead. Digests catch damage and prove nothing: whoever can change an archive also has the key in it.
 *
 * Invariant: a name that the reader hands out is one of those folders and a single plain component. */
#ifndef RECOVERY_ARCHIVE_H
#define RECOVERY_ARCHIVE_H

#include <stdio.h>

#include "crypto/sha256.h"
#include "home/directory.h"
#include "recovery/tar.h"
#include "text/text.h"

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
    json_t *damage;   /* likewise about those that are lost or damaged; empty in a complete backup */
    json_t *tokens;   /* an object: by the name of a token file, the hash that stands in for it */
};
/* A JSON string of any bytes, such as a path. */
json_t *archive_json_text(const char *text);
void archive_manifest_free(struct archive_manifest *manifest);

/* Whether an archive can hold a file of that name. */
bool archive_name_valid(const char *name);
/* Whether such a name is also that of a timer's instance. */
bool archive_feed_valid(const char *name);
/* Whether a file begins as an archive does. */
bool archive_is_one(int file);

/* A pass over an archive. Set the first four fields, and zero the rest. Each function describes its failure in `detail`. */
struct archive {
    FILE *stream;
    const char *path; /* for messages */
    struct config_detail *detail;
    FILE *spool;                      /* gets all that is read, for a stream that can't be read again; may be NULL */
    struct archive_manifest manifest; /* once all is read */
    uint32_t version;                 /* 0 until the manifest is read */
    struct sha256 digest;             /* of the present file */
    struct sha256 whole;              /* for version 1 */
    struct text sums, stated_sums;
    char name[TAR_PATH_BYTES];   /* of the present file; empty: its digest is noted */
    char prefix[TAR_PATH_BYTES]; /* a folder around everything */
    uint64_t time_s;
    uint64_t unread_bytes; /* of the present file */
    uint64_t settings_bytes;
    uint32_t count, headers;
};
/* Ends either kind of pass. It frees the manifest, and leaves the streams open. */
void archive_free(struct archive *archive);

/* Writing. STATUS_IO, STATUS_DISK_FULL. */
enum status archive_begin(struct archive *archive, const struct archive_manifest *manifest) MUST_USE;
/* The first `bytes` of an open file. */
enum status archive_add(struct archive *archive, const struct archive_entry *entry, int file) MUST_USE;
enum status archive_end(struct archive *archive) MUST_USE;

/* Reading. STATUS_TRUNCATED; STATUS_CORRUPT if it was altered; STATUS_VERSION; STATUS_NOT_ALLOWED for a name or a kind of file
 * that it may not hold; STATUS_BAD_FORMAT if it is no archive; STATUS_TOO_LARGE, STATUS_IO. Nothing that is read may be believed
 * before the end. */
/* Skips what is unread. STATUS_NOT_FOUND: that was all, and it is intact. */
enum status archive_next(struct archive *archive, struct archive_entry *ret_entry) MUST_USE;
/* Writes the entry that was just read to a new file, and syncs it. STATUS_DUPLICATE, STATUS_DISK_FULL. */
enum status archive_extract(struct archive *archive, const struct archive_entry *entry, const char *path) MUST_USE;
/* Reads all that is left. STATUS_OK if it is intact. */
enum status archive_verify(struct archive *archive) MUST_USE;

#endif
