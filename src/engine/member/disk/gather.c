#include "disk/gather.h"

#include <pthread.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"

/* The default VFS takes less than 128 KiB in one write. */
enum { GATHER_BYTES_MAX = 127 * 1024 };
/* Linux caches a file in folios as large as the write that first fills them, and a later write dirties a whole folio. So
 * what small commits will overwrite is first written one block at a time: the beginning of a WAL, and the little that a
 * fold of such commits adds to a database. */
enum { GATHER_FINE_LOG_BYTES = 4 * 1024 * 1024, GATHER_FINE_GROWTH_BYTES = 512 * 1024 };
/* Between two pages of a WAL. */
enum { GATHER_FRAME_HEADER_BYTES = 24, GATHER_FRAME_BYTES_MAX = GATHER_FRAME_HEADER_BYTES + 64 * 1024 };

struct gather_range {
    sqlite3_int64 from, to;
};

struct gather {
    const sqlite3_io_methods *plain;
    sqlite3_io_methods methods; /* the plain ones, with those below in their place */
    sqlite3_file *database;     /* this file, or the one whose WAL it is */
    bool skips_syncs;           /* that of the database counts */
    sqlite3_int64 reached;      /* the end of the furthest write */
    sqlite3_int64 fine_below;   /* up to here, the file grows by blocks */
    sqlite3_int64 at;
    int bytes;
    sqlite3_int64 written_to;    /* the end of the latest write */
    sqlite3_int64 padding_below; /* up to here, SQLite may finish a WAL's last frame after the commit's sync */
    struct gather_range run;     /* the latest reads that followed each other */
    struct gather_range ahead;   /* was read before it was asked for */
    uint8_t *data;               /* the `bytes` to be written `at`, or else what is `ahead` */
};

static sqlite3_vfs *plain_vfs, gathering_vfs;

/* It follows the default VFS's own state of the file. */
static struct gather *gather_of(sqlite3_file *file) { return (void *)((uint8_t *)file + plain_vfs->szOsFile); }

static sqlite3_int64 gather_least(sqlite3_int64 a, sqlite3_int64 b) { return a < b ? a : b; }

/* How many of these bytes the next system call takes. */
static int gather_step_bytes(sqlite3_file *file, sqlite3_int64 at, int bytes) {
    const struct gather *gather = gather_of(file);
    bool is_first_use = at < gather->fine_below && at + bytes > gather->reached;
    int rest_of_block = GATHER_BLOCK_BYTES - (int)(at % GATHER_BLOCK_BYTES);
    return is_first_use && rest_of_block < bytes ? rest_of_block : bytes;
}

/* Bytes that could not be written are dropped, as SQLite then abandons their transaction or fold. */
static int gather_flush(sqlite3_file *file) {
    struct gather *gather = gather_of(file);
    int bytes = gather->bytes;
    gather->bytes = 0;
    for (int done = 0; done < bytes;) {
        int step = gather_step_bytes(file, gather->at + done, bytes - done);
        int code = gather->plain->xWrite(file, gather->data + done, step, gather->at + done);
        if (code != SQLITE_OK) return code;
        done += step;
        if (gather->reached < gather->at + done) gather->reached = gather->at + done;
    }
    return SQLITE_OK;
}

static int gather_write(sqlite3_file *file, const void *data, int bytes, sqlite3_int64 at) {
    struct gather *gather = gather_of(file);
    CHECK(bytes <= GATHER_BYTES_MAX); /* a page has at most 64 KiB */
    gather->ahead.to = 0;
    if (at != gather->at + gather->bytes || bytes > GATHER_BYTES_MAX - gather->bytes) {
        int code = gather_flush(file);
        if (code != SQLITE_OK) return code;
        gather->at = at;
    }
    memcpy(gather->data + gather->bytes, data, (size_t)bytes);
    gather->bytes += bytes;
    /* No sync would report the failure of a write that may be padding. */
    if (at != gather->written_to) gather->padding_below = 0;
    gather->written_to = at + bytes;
    return at < gather->padding_below ? gather_flush(file) : SQLITE_OK;
}

static int gather_sync(sqlite3_file *file, int flags) {
    struct gather *gather = gather_of(file);
    if (gather->database != file && !gather_of(gather->database)->skips_syncs)
        gather->padding_below = gather->written_to + GATHER_FRAME_BYTES_MAX;
    int code = gather_flush(file);
    if (gather->database == file) gather->fine_below = gather->reached + GATHER_FINE_GROWTH_BYTES;
    if (code != SQLITE_OK || gather_of(gather->database)->skips_syncs) return code;
    return gather->plain->xSync(file, flags);
}

/* Whether the buffer has these bytes of a WAL. A fold reads the pages of a large commit in a row, so as much is read ahead
 * as that row has had, and scattered reads cost nothing more. */
static bool gather_read_ahead(sqlite3_file *file, sqlite3_int64 at, int bytes) {
    struct gather *gather = gather_of(file);
    if (at < gather->run.to || at > gather->run.to + GATHER_FRAME_HEADER_BYTES) gather->run.from = at;
    gather->run.to = at + bytes;
    if (at >= gather->ahead.from && at + bytes <= gather->ahead.to) return true;
    sqlite3_int64 end = gather_least(at + gather_least(at - gather->run.from, GATHER_BYTES_MAX), gather->reached);
    if (end <= at + bytes) return false;
    bool is_read = gather->plain->xRead(file, gather->data, (int)(end - at), at) == SQLITE_OK;
    gather->ahead = (struct gather_range){at, is_read ? end : 0};
    return is_read;
}

static int gather_read(sqlite3_file *file, void *data, int bytes, sqlite3_int64 at) {
    struct gather *gather = gather_of(file);
    int code = gather_flush(file);
    if (code != SQLITE_OK) return code;
    if (gather->database == file || !gather_read_ahead(file, at, bytes))
        return gather->plain->xRead(file, data, bytes, at);
    memcpy(data, gather->data + (at - gather->ahead.from), (size_t)bytes);
    return SQLITE_OK;
}

static int gather_truncate(sqlite3_file *file, sqlite3_int64 bytes) {
    int code = gather_flush(file);
    gather_of(file)->reached = gather_least(gather_of(file)->reached, bytes);
    gather_of(file)->ahead.to = 0;
    return code == SQLITE_OK ? gather_of(file)->plain->xTruncate(file, bytes) : code;
}

static int gather_size(sqlite3_file *file, sqlite3_int64 *ret_bytes) {
    int code = gather_flush(file);
    return code == SQLITE_OK ? gather_of(file)->plain->xFileSize(file, ret_bytes) : code;
}

/* A database that is not synced can be made again. */
static int gather_characteristics(sqlite3_file *file) {
    const struct gather *gather = gather_of(file);
    const int plain = gather->plain->xDeviceCharacteristics(file);
    return gather_of(gather->database)->skips_syncs ? plain : plain & ~SQLITE_IOCAP_POWERSAFE_OVERWRITE;
}

static int gather_sector_bytes(sqlite3_file *file) {
    (void)file;
    return GATHER_BLOCK_BYTES;
}

static int gather_close(sqlite3_file *file) {
    struct gather *gather = gather_of(file);
    int flushed = gather_flush(file), closed = gather->plain->xClose(file);
    free(gather->data);
    return flushed == SQLITE_OK ? closed : flushed;
}

static int gather_open(sqlite3_vfs *vfs, const char *name, sqlite3_file *file, int flags, int *ret_flags) {
    (void)vfs;
    int code = plain_vfs->xOpen(plain_vfs, name, file, flags, ret_flags);
    if (code != SQLITE_OK || (flags & (SQLITE_OPEN_WAL | SQLITE_OPEN_MAIN_DB)) == 0) return code;
    struct gather *gather = gather_of(file);
    *gather =
        (struct gather){.plain = file->pMethods,
                        .methods = *file->pMethods,
                        .database = flags & SQLITE_OPEN_WAL ? sqlite3_database_file_object(name) : file,
                        .fine_below = flags & SQLITE_OPEN_WAL ? GATHER_FINE_LOG_BYTES : GATHER_FINE_GROWTH_BYTES,
                        .data = malloc(GATHER_BYTES_MAX)};
    if (gather->data == NULL) return SQLITE_NOMEM; /* SQLite closes the plain file */
    gather->methods.xDeviceCharacteristics = gather_characteristics;
    gather->methods.xSectorSize = gather_sector_bytes;
    gather->methods.xWrite = gather_write;
    gather->methods.xSync = gather_sync;
    gather->methods.xRead = gather_read;
    gather->methods.xTruncate = gather_truncate;
    gather->methods.xFileSize = gather_size;
    gather->methods.xClose = gather_close;
    file->pMethods = &gather->methods;
    return SQLITE_OK;
}

static void gather_register(void) {
    const size_t alignment = _Alignof(struct gather);
    plain_vfs = sqlite3_vfs_find(NULL);
    CHECK(plain_vfs != NULL && (size_t)plain_vfs->szOsFile % alignment == 0);
    gathering_vfs = *plain_vfs;
    gathering_vfs.zName = "credimus";
    gathering_vfs.szOsFile += (int)sizeof(struct gather);
    gathering_vfs.xOpen = gather_open;
    MUST(sqlite3_vfs_register(&gathering_vfs, 0));
}

const char *gather_vfs(void) {
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    MUST(pthread_once(&once, gather_register));
    return gathering_vfs.zName;
}

void gather_skip_syncs(sqlite3 *db, bool skips) {
    sqlite3_file *file = NULL;
    (void)sqlite3_file_control(db, "main", SQLITE_FCNTL_FILE_POINTER, (void *)&file);
    if (file != NULL && file->pMethods != NULL) gather_of(file)->skips_syncs = skips;
}
