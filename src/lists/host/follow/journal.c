/* The state directory (follow/journal.h). A record is the line "delta BYTES", and then that delta. */
#include "follow/journal.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <unistd.h>

#include "base/check.h"
#include "base/num.h"
#include "home/directory.h"
#include "home/keys.h"
#include "home/log.h"
#include "wire/line.h"

/* The children of a follower that was killed hold its lock for a moment. */
enum { JOURNAL_LOCK_TRIES = 50, JOURNAL_LOCK_PAUSE_US = 20000 };
enum { JOURNAL_PATH_BYTES = CONFIG_PATH_BYTES + 16 };

static const char *journal_path(const struct journal *journal, const char *name, char ret_path[JOURNAL_PATH_BYTES]) {
    (void)snprintf(ret_path, JOURNAL_PATH_BYTES, "%s/%s", journal->directory, name);
    return ret_path;
}

static enum status journal_lock(struct journal *journal, struct config_detail *ret_detail) {
    for (unsigned tries = 0; tries < JOURNAL_LOCK_TRIES; tries++) {
        enum status status = directory_hold(journal->directory, &journal->hold, ret_detail);
        if (status != STATUS_LOCKED) return status;
        (void)usleep(JOURNAL_LOCK_PAUSE_US);
    }
    config_detail_set(ret_detail, "%s is in use; each follower needs a state directory of its own",
                      journal->directory);
    return STATUS_LOCKED;
}

/* Nothing proves the own list, and SQLite follows links. A container's volume is often root's, and open to its group. */
static enum status journal_check_owner(const struct journal *journal, struct config_detail *ret_detail) {
    struct stat about;
    if (stat(journal->directory, &about) == 0 && (about.st_uid == geteuid() || about.st_uid == 0) &&
        (about.st_mode & S_IWOTH) == 0)
        return STATUS_OK;
    config_detail_set(
        ret_detail,
        "other users can write in %s, and so decide what is blocked; name a new directory, which the follower makes itself",
        journal->directory);
    return STATUS_NOT_ALLOWED;
}

enum status journal_open(struct journal *journal, const char *directory, struct config_detail *ret_detail) {
    char path[JOURNAL_PATH_BYTES];
    *journal = (struct journal){.directory = directory, .hold = -1, .file = -1};
    errno = ENAMETOOLONG;
    if (strlen(directory) >= CONFIG_PATH_BYTES || (mkdir(directory, 0700) != 0 && errno != EEXIST)) {
        config_detail_set(ret_detail, "%s cannot be created: %s", directory, strerror(errno));
        return STATUS_IO;
    }
    TRY(journal_check_owner(journal, ret_detail));
    TRY(journal_lock(journal, ret_detail));
    journal->file = open(journal_path(journal, JOURNAL_CHANGES_FILE, path),
                         O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);
    if (journal->file >= 0) return STATUS_OK;
    config_detail_set(ret_detail, "%s can't be written: %s", path, strerror(errno));
    return STATUS_IO;
}

void journal_close(struct journal *journal) {
    if (journal->file >= 0) (void)close(journal->file);
    directory_release(journal->hold);
}

/* Reading. */

/* After a crash between the two files, the journal begins with deltas that the certificate has already. */
size_t journal_replay(struct verified_copy *copy, struct slice records) {
    size_t good = 0;
    uint64_t bytes;
    for (struct slice rest = records;
         line_take_decimal(&rest, "delta", &bytes) == STATUS_OK && bytes <= rest.bytes;) {
        enum copy_verdict verdict = copy_take(copy, slice_of(rest.data, (size_t)bytes), 0).verdict;
        if (verdict != COPY_NEWER && verdict != COPY_NO_NEWER) break;
        rest = slice_of(rest.data + bytes, rest.bytes - (size_t)bytes);
        good = records.bytes - rest.bytes;
    }
    return good;
}

uint8_t *journal_read(const char *directory, const char *name, size_t *ret_bytes) {
    char path[JOURNAL_PATH_BYTES];
    struct config_detail detail = {"it is too large"};
    struct stat about;
    (void)snprintf(path, sizeof path, "%s/%s", directory, name);
    if (stat(path, &about) != 0) return NULL;
    size_t capacity = (size_t)num_min_u64((uint64_t)about.st_size, CERTIFICATE_LIST_BYTES_MAX);
    uint8_t *data = malloc(capacity + 1);
    if (data != NULL && file_read(path, false, data, capacity, ret_bytes, &detail) == STATUS_OK) return data;
    node_log(LOG_WARNING, "%s is not used: %s", path, detail.text);
    free(data);
    return NULL;
}

void journal_load_lineage(const char *directory, struct lineage *lineage) {
    size_t bytes = 0;
    uint8_t *data = journal_read(directory, LINEAGE_FILE, &bytes);
    enum status status = data != NULL ? lineage_read(lineage, slice_of(data, bytes)) : STATUS_OK;
    if (status != STATUS_OK && status != STATUS_WRONG_CHAIN)
        node_log(LOG_WARNING, "%s/" LINEAGE_FILE " is damaged, and is not used", directory);
    free(data);
}

static bool journal_load_list(struct journal *journal, struct verified_copy *copy) {
    uint8_t *list = journal_read(journal->directory, JOURNAL_LIST_FILE, &journal->list_bytes);
    if (list == NULL) return false;
    struct copy_outcome outcome = copy_take(copy, slice_of(list, journal->list_bytes), 0);
    if (outcome.verdict != COPY_NEWER)
        node_log(LOG_WARNING, "%s/" JOURNAL_LIST_FILE " is not used: %s", journal->directory, outcome.why);
    free(list);
    return outcome.verdict == COPY_NEWER;
}

void journal_load(struct journal *journal, struct verified_copy *copy) {
    size_t bytes = 0;
    if (!journal_load_list(journal, copy)) return;
    uint8_t *records = journal_read(journal->directory, JOURNAL_CHANGES_FILE, &bytes);
    journal->bytes = journal_replay(copy, slice_of(records, bytes));
    journal->is_behind = ftruncate(journal->file, (off_t)journal->bytes) != 0;
    if (journal->bytes < bytes)
        node_log(LOG_WARNING, "the last %zu bytes of %s/" JOURNAL_CHANGES_FILE " are incomplete or damaged",
                 bytes - journal->bytes, journal->directory);
    free(records);
}

/* Writing. */

static void journal_rewrite(struct journal *journal, struct verified_copy *copy) {
    char path[JOURNAL_PATH_BYTES];
    char *list = copy_certificate(copy, &journal->list_bytes);
    enum status status = file_replace(journal_path(journal, JOURNAL_LIST_FILE, path), 0600,
                                      slice_of(list, journal->list_bytes), &journal->trouble);
    free(list);
    journal->is_behind = status != STATUS_OK || ftruncate(journal->file, 0) != 0;
    if (status == STATUS_OK && journal->is_behind)
        config_detail_set(&journal->trouble, "%s can't be written: %s",
                          journal_path(journal, JOURNAL_CHANGES_FILE, path), strerror(errno));
    if (journal->is_behind) return;
    journal->bytes = 0;
    journal->trouble.text[0] = '\0';
}

static bool journal_add_delta(struct journal *journal, struct verified_copy *copy,
                              const struct copy_outcome *outcome) {
    char line[32];
    size_t bytes;
    char *delta = copy_delta(copy, &outcome->before, outcome->subjects, outcome->subjects_count, &bytes);
    const struct iovec record[] = {{line, (size_t)snprintf(line, sizeof line, "delta %zu\n", bytes)}, {delta, bytes}};
    bytes += record[0].iov_len;
    journal->bytes += bytes;
    journal->is_unsynced = true;
    bool is_written = journal->bytes <= num_max_u64(journal->list_bytes, JOURNAL_BYTES_MIN) &&
                      writev(journal->file, record, 2) == (ssize_t)bytes;
    free(delta);
    return is_written;
}

/* A disk that has failed is tried again by journal_tend, not at every change. */
void journal_note(struct journal *journal, struct verified_copy *copy, const struct copy_outcome *outcome) {
    if (journal->is_behind) return;
    if (outcome->is_anew || !journal_add_delta(journal, copy, outcome)) journal_rewrite(journal, copy);
}

void journal_tend(struct journal *journal, struct verified_copy *copy) {
    if (journal->is_unsynced && fdatasync(journal->file) != 0) journal->is_behind = true;
    journal->is_unsynced = false;
    if (journal->is_behind) journal_rewrite(journal, copy);
}
