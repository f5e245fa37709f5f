#include "ledger/neighbours.h"

#include <stdlib.h>

#include "disk/gather.h"
#include "ledger/database.h"
#include "ledger/wal.h"

struct neighbours_job {
    sqlite3_file *file, *log;
    struct wal wal;      /* at its end */
    uint32_t file_pages; /* that are in the file, and remain after the fold */
    uint32_t size;       /* of the database after the last commit, in pages */
    uint32_t waiting;    /* the page to be copied next; 0: none */
    uint8_t frame[WAL_FRAME_BYTES_MAX];
    uint32_t folded[]; /* the page of each frame */
};

static int neighbours_page_bytes(const struct wal *wal) { return (int)wal->frame_bytes - WAL_FRAME_HEADER_BYTES; }

static sqlite3_int64 neighbours_log_end(const struct wal *wal) {
    return WAL_HEADER_BYTES + (sqlite3_int64)wal->frames * (sqlite3_int64)wal->frame_bytes;
}

static enum status neighbours_read_frame(struct neighbours_job *n) {
    int code = n->log->pMethods->xRead(n->log, n->frame, (int)n->wal.frame_bytes, neighbours_log_end(&n->wal));
    if (code == SQLITE_OK) wal_frame(&n->wal, n->frame);
    return code == SQLITE_IOERR_SHORT_READ ? STATUS_NOT_FOUND : database_status(NULL, code);
}

/* Reads on to where SQLite's recovery would stop, so that no commit can be overwritten, whatever the caller believes. */
static enum status neighbours_read_log(struct neighbours_job *n, uint32_t frames) {
    struct wal end = n->wal;
    enum status status = STATUS_OK;
    while (!n->wal.has_stopped && (status = neighbours_read_frame(n)) == STATUS_OK) {
        if (n->wal.frames > frames) continue;
        n->folded[n->wal.frames - 1] = wal_page(n->frame);
        n->size = wal_size(n->frame);
        end = n->wal;
    }
    if (status != STATUS_OK && status != STATUS_NOT_FOUND) return status;
    if (n->wal.taken != frames) return STATUS_CONFLICT;
    n->wal = end;
    return STATUS_OK;
}

/* Each copy waits for the next, since the last one has to end the commit. */
static enum status neighbours_append(struct neighbours_job *n, uint32_t next) {
    uint32_t page = n->waiting;
    int bytes = neighbours_page_bytes(&n->wal);
    sqlite3_int64 from = ((sqlite3_int64)page - 1) * bytes, to = neighbours_log_end(&n->wal);
    n->waiting = next;
    if (page == 0) return STATUS_OK;
    TRY(database_status(NULL, n->file->pMethods->xRead(n->file, n->frame + WAL_FRAME_HEADER_BYTES, bytes, from)));
    wal_append(&n->wal, page, next == 0 ? n->size : 0, n->frame);
    return database_status(NULL, n->log->pMethods->xWrite(n->log, n->frame, (int)n->wal.frame_bytes, to));
}

static int neighbours_compare(const void *a, const void *b) {
    uint32_t one = *(const uint32_t *)a, other = *(const uint32_t *)b;
    return (one > other) - (one < other);
}

static enum status neighbours_append_all(struct neighbours_job *n, uint32_t frames) {
    uint32_t in_block = GATHER_BLOCK_BYTES / (uint32_t)neighbours_page_bytes(&n->wal);
    qsort(n->folded, frames, sizeof n->folded[0], neighbours_compare);
    for (uint32_t i = 0; i < frames;) {
        uint64_t first = (n->folded[i] - 1) / in_block * in_block + 1;
        for (uint64_t page = first; page < first + in_block; page++) {
            bool is_folded = false;
            for (; i < frames && n->folded[i] == page; i++) is_folded = true;
            if (!is_folded && page <= n->file_pages) TRY(neighbours_append(n, (uint32_t)page));
        }
    }
    return neighbours_append(n, 0);
}

static enum status neighbours_copy_all(struct neighbours_job *n, uint32_t frames) {
    sqlite3_int64 bytes = 0;
    TRY(database_status(NULL, n->log->pMethods->xRead(n->log, n->frame, WAL_HEADER_BYTES, 0)));
    TRY(wal_begin(&n->wal, n->frame));
    if (neighbours_page_bytes(&n->wal) >= GATHER_BLOCK_BYTES) return STATUS_OK;
    TRY(neighbours_read_log(n, frames));
    TRY(database_status(NULL, n->file->pMethods->xFileSize(n->file, &bytes)));
    sqlite3_int64 pages = bytes / neighbours_page_bytes(&n->wal);
    n->file_pages = pages < n->size ? (uint32_t)pages : n->size;
    enum status status = neighbours_append_all(n, frames);
    /* This writes what is still gathered, so that a full disk fails here and not in the fold (disk/gather.h). */
    int code = n->log->pMethods->xFileSize(n->log, &bytes);
    return status == STATUS_OK ? database_status(NULL, code) : status;
}

enum status neighbours_copy(sqlite3 *database, uint32_t frames) {
    if (frames == 0) return STATUS_OK;
    struct neighbours_job *n = calloc(1, sizeof *n + (size_t)frames * sizeof n->folded[0]);
    if (n == NULL) return STATUS_NO_SPACE;
    (void)sqlite3_file_control(database, "main", SQLITE_FCNTL_FILE_POINTER, (void *)&n->file);
    (void)sqlite3_file_control(database, "main", SQLITE_FCNTL_JOURNAL_POINTER, (void *)&n->log);
    bool is_open = n->file != NULL && n->log != NULL && n->log->pMethods != NULL;
    enum status status = is_open ? neighbours_copy_all(n, frames) : STATUS_NOT_FOUND;
    free(n);
    return status;
}
