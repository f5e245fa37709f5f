#include "ledger/segment.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <stdalign.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <unistd.h>

#include "base/limits.h"
#include "home/owner.h"
#include "ledger/database.h"
#include "ledger/folder.h"

static uint64_t segment_whole_blocks(uint64_t bytes) {
    return (bytes + SEGMENT_BLOCK_BYTES - 1) / SEGMENT_BLOCK_BYTES * SEGMENT_BLOCK_BYTES;
}

/* Names. */

/* A name that is too long becomes the empty one, which no file has. */
static const char *segment_name(const char *ledger_path, uint32_t number, char ret_name[PATH_MAX]) {
    if (snprintf(ret_name, PATH_MAX, "%s-bodies-%06" PRIu32, ledger_path, number) >= PATH_MAX) ret_name[0] = '\0';
    return ret_name;
}

static DIR *segment_list(const char *ledger_path) {
    int folder = folder_open(ledger_path);
    DIR *listing = folder >= 0 ? fdopendir(folder) : NULL;
    if (listing == NULL && folder >= 0) (void)close(folder);
    return listing;
}

/* The segments in no particular order. Closes the listing at its end. */
static bool segment_next(DIR *listing, const char *ledger_path, uint32_t *ret_number) {
    const char *slash = strrchr(ledger_path, '/');
    char name[PATH_MAX];
    if (listing == NULL) return false;
    for (const struct dirent *entry; (entry = readdir(listing)) != NULL;) {
        const char *dash = strrchr(entry->d_name, '-');
        uint32_t number = dash != NULL ? (uint32_t)strtoul(dash + 1, NULL, 10) & INT32_MAX : 0;
        if (strcmp(entry->d_name, segment_name(slash != NULL ? slash + 1 : ledger_path, number, name)) != 0) continue;
        *ret_number = number;
        return true;
    }
    (void)closedir(listing);
    return false;
}

enum status segment_link_all(const char *ledger_path, const char *other_path) {
    char name[PATH_MAX], other[PATH_MAX];
    DIR *listing = segment_list(ledger_path);
    bool is_linked = listing != NULL;
    for (uint32_t number; segment_next(listing, ledger_path, &number);) {
        (void)unlink(segment_name(other_path, number, other));
        if (link(segment_name(ledger_path, number, name), other) != 0) is_linked = false;
    }
    return is_linked ? STATUS_OK : STATUS_IO;
}

void segment_remove_all(const char *ledger_path) {
    char name[PATH_MAX];
    DIR *listing = segment_list(ledger_path);
    for (uint32_t number; segment_next(listing, ledger_path, &number);)
        (void)unlink(segment_name(ledger_path, number, name));
}

/* Reading. */

/* STATUS_CORRUPT: the bytes are lost. STATUS_IO: they may be intact, but descriptors or permissions are lacking. */
static enum status segment_read(const char *ledger_path, uint64_t place, size_t bytes, uint8_t *ret_body) {
    char name[PATH_MAX];
    int file = owner_open(segment_name(ledger_path, (uint32_t)(place >> 32), name), O_RDONLY | O_CLOEXEC);
    if (file < 0) return errno == ENOENT ? STATUS_CORRUPT : STATUS_IO;
    size_t done = 0;
    ssize_t got = 1;
    while (done < bytes && (got > 0 || (got < 0 && errno == EINTR))) {
        got = pread(file, ret_body + done, bytes - done, (off_t)((place & UINT32_MAX) + done));
        if (got > 0) done += (size_t)got;
    }
    enum status status = done == bytes ? STATUS_OK : got == 0 || errno == EIO ? STATUS_CORRUPT : STATUS_IO;
    (void)close(file);
    return status;
}

/* The SQL function segment_body(place, bytes). */
static void segment_body(sqlite3_context *call, int count, sqlite3_value **values) {
    (void)count;
    uint64_t place = (uint64_t)sqlite3_value_int64(values[0]), bytes = (uint64_t)sqlite3_value_int64(values[1]);
    sqlite3_result_zeroblob(call, 0);
    if (bytes == 0 || bytes > BATCH_BYTES_MAX) return;
    uint8_t *body = malloc(bytes);
    enum status status = body != NULL ? segment_read(sqlite3_user_data(call), place, bytes, body) : STATUS_IO;
    if (status == STATUS_OK) {
        sqlite3_result_blob64(call, body, bytes, free);
        return;
    }
    free(body);
    if (status == STATUS_IO) sqlite3_result_error(call, "a -bodies file of the ledger can't be read", -1);
}

enum status segment_attach(sqlite3 *database, const char *ledger_path) {
    char *path = strdup(ledger_path);
    if (path == NULL) return STATUS_IO;
    return database_status(database,
                           sqlite3_create_function_v2(database, "segment_body", 2, SQLITE_UTF8 | SQLITE_DIRECTONLY,
                                                      path, segment_body, NULL, NULL, free));
}

/* What should exist. */

/* 0 bytes: it is no longer expected. Without memory, a segment just isn't watched. */
static void segment_expect(struct segment *segment, uint32_t number, uint64_t bytes) {
    size_t at = segment->sizes_count;
    while (at > 0 && segment->sizes[at - 1].number != number) at--;
    if (at > 0) {
        segment->sizes[at - 1].bytes = bytes;
        if (bytes == 0) segment->sizes[at - 1] = segment->sizes[--segment->sizes_count];
        return;
    }
    struct segment_size *more = bytes > 0 ? realloc(segment->sizes, (segment->sizes_count + 1) * sizeof *more) : NULL;
    if (more == NULL) return;
    more[segment->sizes_count++] = (struct segment_size){number, bytes};
    segment->sizes = more;
}

void segment_recount(struct segment *segment, void (*on_lost)(void *context, uint32_t number), void *context) {
    char name[PATH_MAX];
    struct stat found;
    for (size_t i = segment->sizes_count; i-- > 0;) {
        const struct segment_size size = segment->sizes[i];
        bool is_there = stat(segment_name(segment->ledger_path, size.number, name), &found) == 0;
        if (is_there ? (uint64_t)found.st_size >= size.bytes : errno != ENOENT) continue;
        if (segment->file >= 0 && size.number == segment->number) {
            if (segment->end != segment->committed_end) continue; /* after the commit */
            segment_close(segment);
        }
        segment_expect(segment, size.number, 0);
        on_lost(context, size.number);
    }
}

/* Writing. */

void segment_init(struct segment *segment, const char *ledger_path) {
    *segment = (struct segment){
        .ledger_path = ledger_path, .body_bytes_min = SEGMENT_BODY_BYTES_MIN, .bytes_max = SEGMENT_BYTES, .file = -1};
    char name[PATH_MAX];
    struct stat found;
    DIR *listing = segment_list(ledger_path);
    for (uint32_t number; segment_next(listing, ledger_path, &number);)
        if (stat(segment_name(ledger_path, number, name), &found) == 0)
            segment_expect(segment, number, (uint64_t)found.st_size);
}

void segment_close(struct segment *segment) {
    if (segment->file >= 0) (void)close(segment->file);
    segment->file = -1;
    segment->end = segment->committed_end = 0;
}

void segment_free(struct segment *segment) {
    segment_close(segment);
    free(segment->sizes);
    segment->sizes = NULL;
    segment->sizes_count = 0;
}

/* The number of a segment that was lost in this run is not used again. */
static bool segment_begin(struct segment *segment) {
    char name[PATH_MAX];
    uint32_t newest = segment->number;
    DIR *listing = segment_list(segment->ledger_path);
    for (uint32_t number; segment_next(listing, segment->ledger_path, &number);)
        if (number > newest) newest = number;
    if (newest == INT32_MAX) return false;
    segment->number = newest + 1;
    segment->file = open(segment_name(segment->ledger_path, segment->number, name),
                         O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
    if (segment->file < 0) return false;
    if (folder_sync(name) == 0) return true;
    segment_close(segment);
    (void)unlink(name);
    return false;
}

/* The last block is copied, to pad it with zeros. */
static bool segment_write_blocks(const struct segment *segment, struct slice body, uint64_t at) {
    alignas(SEGMENT_BLOCK_BYTES) uint8_t last[SEGMENT_BLOCK_BYTES] = {0};
    size_t rest = body.bytes % SEGMENT_BLOCK_BYTES, whole = body.bytes - rest;
    const struct iovec pieces[] = {{(void *)(uintptr_t)body.data, whole}, {last, rest > 0 ? sizeof last : 0}};
    memcpy(last, body.data + whole, rest);
    return pwritev(segment->file, pieces, 2, (off_t)at) == (ssize_t)segment_whole_blocks(body.bytes);
}

/* Goes past the page cache, which saves the kernel most of its work. False if the body is not aligned to a block in
 * memory, or the file system refuses. */
static bool segment_append_directly(struct segment *segment, struct slice body, uint64_t *ret_place) {
    uint64_t at = segment_whole_blocks(segment->end);
    if ((uintptr_t)body.data % SEGMENT_BLOCK_BYTES != 0 || fcntl(segment->file, F_SETFL, O_DIRECT) != 0) return false;
    bool is_written = segment_write_blocks(segment, body, at);
    (void)fcntl(segment->file, F_SETFL, 0);
    if (!is_written) return false;
    *ret_place = (uint64_t)segment->number << 32 | at;
    segment->end = at + segment_whole_blocks(body.bytes);
    return true;
}

bool segment_append(struct segment *segment, struct slice body, uint64_t *ret_place) {
    if (body.bytes < segment->body_bytes_min || segment_whole_blocks(segment->end) > UINT32_MAX) return false;
    if (segment->file < 0 && !segment_begin(segment)) return false;
    if (body.bytes >= SEGMENT_DIRECT_BYTES_MIN && segment_append_directly(segment, body, ret_place)) return true;
    if (pwrite(segment->file, body.data, body.bytes, (off_t)segment->end) != (ssize_t)body.bytes) return false;
    *ret_place = (uint64_t)segment->number << 32 | segment->end;
    segment->end += body.bytes;
    return true;
}

enum status segment_sync(const struct segment *segment) {
    return segment->end == segment->committed_end || fdatasync(segment->file) == 0 ? STATUS_OK : STATUS_IO;
}

void segment_committed(struct segment *segment) {
    if (segment->end == segment->committed_end) return;
    segment_expect(segment, segment->number, segment->end);
    /* Execution reads from ledger/cache.h. Recycling a few pages costs the kernel a quarter of what new ones do. */
    (void)posix_fadvise(segment->file, (off_t)segment->committed_end, 0, POSIX_FADV_DONTNEED);
    segment->end = segment_whole_blocks(segment->end);
    segment->committed_end = segment->end;
    if (segment->end >= segment->bytes_max) segment_close(segment);
}

void segment_roll_back(struct segment *segment) { segment->end = segment->committed_end; }

uint64_t segment_total_bytes(const char *ledger_path) {
    char name[PATH_MAX];
    struct stat found;
    uint64_t bytes = 0;
    DIR *listing = segment_list(ledger_path);
    for (uint32_t number; segment_next(listing, ledger_path, &number);)
        if (stat(segment_name(ledger_path, number, name), &found) == 0) bytes += (uint64_t)found.st_size;
    return bytes;
}

/* Sweeping. */

/* One pass over the bodies, however many segments there are. */
void segment_sweep(struct segment *segment, sqlite3 *database) {
    char name[PATH_MAX];
    sqlite3_stmt *unused = NULL;
    sqlite3_str *query = sqlite3_str_new(database);
    sqlite3_str_appendall(query, "SELECT * FROM (VALUES (0)");
    DIR *listing = segment_list(segment->ledger_path);
    for (uint32_t number; segment_next(listing, segment->ledger_path, &number);)
        if (segment->file < 0 || number != segment->number) sqlite3_str_appendf(query, ", (%u)", number);
    sqlite3_str_appendall(query, ") WHERE column1 > 0 AND column1 NOT IN "
                                 "(SELECT items >> 32 FROM body WHERE typeof(items) = 'integer')");
    char *text = sqlite3_str_finish(query);
    if (text != NULL && sqlite3_prepare_v2(database, text, -1, &unused, NULL) == SQLITE_OK)
        while (database_row(unused) == STATUS_OK) {
            segment_expect(segment, (uint32_t)column_number(unused, 0), 0);
            (void)unlink(segment_name(segment->ledger_path, (uint32_t)column_number(unused, 0), name));
        }
    (void)sqlite3_finalize(unused);
    sqlite3_free(text);
}
