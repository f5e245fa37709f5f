#include "ledger/redo.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/check.h"
#include "crypto/sha256.h"
#include "ledger/folder.h"
#include "ledger/redo_record.h"

/* A hash, a number, and the length of the rest. */
enum { REDO_HEAD_BYTES = HASH_BYTES + sizeof(uint64_t) + sizeof(uint32_t) };

/* The mark is a record without writes, under a key that all know. */
static const struct hash REDO_MARK_KEY = {{0}};

static size_t redo_rounded(size_t bytes) {
    return (bytes + REDO_BLOCK_BYTES - 1) / REDO_BLOCK_BYTES * REDO_BLOCK_BYTES;
}

static enum status redo_failure(void) { return errno == ENOSPC || errno == EDQUOT ? STATUS_DISK_FULL : STATUS_IO; }

static void redo_hash(const struct hash *key, const uint8_t *record, size_t writes_bytes, struct hash *ret_hash) {
    struct sha256 sha;
    sha256_begin(&sha);
    sha256_add(&sha, key->bytes, HASH_BYTES);
    sha256_add(&sha, record + HASH_BYTES, REDO_HEAD_BYTES - HASH_BYTES + writes_bytes);
    sha256_end(&sha, ret_hash);
}

enum status redo_init(struct redo *redo, const char *ledger_path) {
    *redo = (struct redo){.file = -1};
    return snprintf(redo->path, sizeof redo->path, "%s" REDO_SUFFIX, ledger_path) < PATH_MAX ? STATUS_OK
                                                                                             : STATUS_TOO_LARGE;
}

enum status redo_open(struct redo *redo) {
    if (redo->file >= 0) return STATUS_OK;
    redo->file = open(redo->path, O_WRONLY | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);
    if (redo->file < 0) return redo_failure();
    return folder_sync(redo->path) == 0 ? STATUS_OK : STATUS_IO;
}

void redo_close(struct redo *redo) {
    if (redo->file >= 0) (void)close(redo->file);
    redo->file = -1;
}

/* Writing. */

/* The writes are in place behind the head. Linux caches a file in folios as large as the write that first fills them, and a later
 * write dirties a whole folio. So each block has a call of its own. */
static enum status redo_put(int file, const struct hash *key, uint64_t number, uint8_t *record, size_t writes_bytes,
                            size_t at) {
    struct writer head = writer_of(record + HASH_BYTES, REDO_HEAD_BYTES - HASH_BYTES);
    const size_t used = REDO_HEAD_BYTES + writes_bytes, bytes = redo_rounded(used);
    struct hash hash;
    writer_put_u64(&head, number);
    writer_put_u32(&head, (uint32_t)writes_bytes);
    redo_hash(key, record, writes_bytes, &hash);
    memcpy(record, hash.bytes, HASH_BYTES);
    memset(record + used, 0, bytes - used);
    for (size_t done = 0; done < bytes; done += REDO_BLOCK_BYTES) {
        errno = ENOSPC; /* what a short write means */
        if (pwrite(file, record + done, REDO_BLOCK_BYTES, (off_t)(at + done)) != REDO_BLOCK_BYTES)
            return redo_failure();
    }
    return STATUS_OK;
}

/* The mark only helps to notice a loss, so it waits for the next sync, and may fail. */
void redo_restart(struct redo *redo, const struct redo_filing *filing) {
    uint8_t mark[REDO_BLOCK_BYTES];
    redo->filing = *filing;
    redo->records = 0;
    redo->end = REDO_BLOCK_BYTES;
    if (redo->file >= 0) (void)redo_put(redo->file, &REDO_MARK_KEY, filing->number, mark, 0, 0);
}

static enum status redo_put_write(void *writer, const struct write *write) {
    return redo_write_put(writer, write) && writer_status(writer) == STATUS_OK ? STATUS_OK : STATUS_TOO_LARGE;
}

enum status redo_append(struct redo *redo, const struct pending *writes) {
    uint8_t record[REDO_RECORD_BYTES_MAX];
    struct writer writer = writer_of(record + REDO_HEAD_BYTES, sizeof record - REDO_HEAD_BYTES);
    CHECK(redo->file >= 0 && redo->end >= REDO_BLOCK_BYTES && redo->end % REDO_BLOCK_BYTES == 0);
    TRY(pending_each(writes, redo_put_write, &writer));
    const size_t end = redo->end + redo_rounded(REDO_HEAD_BYTES + writer.bytes);
    if (end > REDO_BYTES_MAX) return STATUS_TOO_LARGE;
    TRY(redo_put(redo->file, &redo->filing.key, redo->records + 1, record, writer.bytes, redo->end));
    if (fdatasync(redo->file) != 0) return STATUS_IO;
    redo->records++;
    redo->end = end;
    return STATUS_OK;
}

/* Reading. */

/* Whether a whole record under that key begins there. */
static bool redo_find(struct slice log, size_t at, const struct hash *key, uint64_t *ret_number,
                      struct slice *ret_writes) {
    struct reader reader = reader_of(slice_of(log.data + at, log.bytes - at));
    struct slice stored;
    struct hash hash;
    uint32_t bytes;
    if (reader_take(&reader, HASH_BYTES, &stored) != STATUS_OK || reader_u64(&reader, ret_number) != STATUS_OK ||
        reader_u32(&reader, &bytes) != STATUS_OK || bytes > REDO_RECORD_BYTES_MAX ||
        reader_take(&reader, bytes, ret_writes) != STATUS_OK)
        return false;
    redo_hash(key, log.data + at, bytes, &hash);
    return slice_equal(stored, slice_of(hash.bytes, HASH_BYTES));
}

/* A record counts as a whole or not at all. */
static enum status redo_take_writes(struct slice bytes, struct pending *writes) {
    struct pending taken = {0};
    enum status status = STATUS_OK;
    for (struct reader reader = reader_of(bytes); status == STATUS_OK && reader.bytes > 0;) {
        struct write write;
        const struct write *copy;
        status = redo_write_take(&reader, &write) == STATUS_OK ? pending_add(&taken, &write, &copy) : STATUS_CORRUPT;
    }
    if (status == STATUS_OK) pending_move(&taken, writes);
    pending_clear(&taken);
    return status;
}

/* A record is written only after the one before it is synced, and the mark only after its filing is. */
static enum status redo_take_all(const struct redo *redo, struct slice log, struct pending *writes) {
    struct slice bytes;
    uint64_t number, taken = 0;
    if (redo_find(log, 0, &REDO_MARK_KEY, &number, &bytes) && number > redo->filing.number) return STATUS_CORRUPT;
    for (size_t at = REDO_BLOCK_BYTES; at < log.bytes && redo->filing.number > 0; at += REDO_BLOCK_BYTES) {
        if (!redo_find(log, at, &redo->filing.key, &number, &bytes)) continue;
        if (number != ++taken) return STATUS_CORRUPT;
        TRY(redo_take_writes(bytes, writes));
    }
    return STATUS_OK;
}

enum status redo_read(const struct redo *redo, struct pending *writes) {
    const int descriptor = open(redo->path, O_RDONLY | O_NONBLOCK | O_CLOEXEC | O_NOFOLLOW);
    if (descriptor < 0) return errno == ENOENT ? STATUS_NOT_FOUND : STATUS_IO;
    FILE *file = fdopen(descriptor, "r");
    uint8_t *log = malloc(REDO_BYTES_MAX);
    enum status status = STATUS_NO_SPACE;
    if (file != NULL && log != NULL) {
        const size_t bytes = fread(log, 1, REDO_BYTES_MAX, file);
        status = ferror(file) ? STATUS_IO : redo_take_all(redo, slice_of(log, bytes), writes);
    }
    free(log);
    (void)(file != NULL ? fclose(file) : close(descriptor));
    return status;
}
