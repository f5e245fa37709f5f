/* Replaces two methods of the open file, and does in them what SQLite's extension cksumvfs does. */
#include "index/page_sums.h"

#include <stdint.h>
#include <string.h>

enum { PAGE_SUMS_BYTES = 8, PAGE_SUMS_PAGE_BYTES = 4096 };

/* Four lanes keep the multiplier busy. The offset makes a page at the wrong place fail. */
static uint64_t page_sums_of(const uint8_t *page, int bytes, sqlite3_int64 offset) {
    uint64_t lanes[4] = {(uint64_t)offset, 1, 2, 3};
    for (size_t i = 0; i < (size_t)(bytes - PAGE_SUMS_BYTES) / sizeof(uint64_t); i++) {
        uint64_t word;
        memcpy(&word, page + i * sizeof word, sizeof word);
        word = (lanes[i % 4] ^ word) * UINT64_C(0x9e3779b97f4a7c15);
        lanes[i % 4] = word ^ word >> 29;
    }
    return lanes[0] + 3 * lanes[1] + 5 * lanes[2] + 7 * lanes[3];
}

static const sqlite3_io_methods *page_sums_plain(const sqlite3_file *file) {
    return ((const struct page_sums *)file->pMethods)->plain;
}

/* Anything shorter than a page is a look at the file's header. */
static int page_sums_read(sqlite3_file *file, void *page, int bytes, sqlite3_int64 offset) {
    int result = page_sums_plain(file)->xRead(file, page, bytes, offset);
    if (result != SQLITE_OK || bytes < PAGE_SUMS_PAGE_BYTES) return result;
    uint64_t sum = page_sums_of(page, bytes, offset);
    return memcmp((uint8_t *)page + bytes - PAGE_SUMS_BYTES, &sum, sizeof sum) == 0 ? SQLITE_OK : SQLITE_IOERR_DATA;
}

static int page_sums_write(sqlite3_file *file, const void *page, int bytes, sqlite3_int64 offset) {
    uint8_t copy[PAGE_SUMS_PAGE_BYTES];
    if (bytes != PAGE_SUMS_PAGE_BYTES) return SQLITE_IOERR_WRITE;
    uint64_t sum = page_sums_of(page, bytes, offset);
    memcpy(copy, page, (size_t)bytes - sizeof sum);
    memcpy(copy + bytes - sizeof sum, &sum, sizeof sum);
    return page_sums_plain(file)->xWrite(file, copy, bytes, offset);
}

void page_sums_attach(struct page_sums *sums, sqlite3 *db) {
    sqlite3_file *file = NULL;
    int reserved = PAGE_SUMS_BYTES;
    (void)sqlite3_file_control(db, "main", SQLITE_FCNTL_FILE_POINTER, (void *)&file);
    if (file == NULL || file->pMethods == NULL) return;
    (void)sqlite3_file_control(db, "main", SQLITE_FCNTL_RESERVE_BYTES, &reserved);
    (void)sqlite3_exec(db, "PRAGMA page_size = 4096", NULL, NULL, NULL);
    *sums = (struct page_sums){.methods = *file->pMethods, .plain = file->pMethods};
    sums->methods.xRead = page_sums_read;
    sums->methods.xWrite = page_sums_write;
    file->pMethods = &sums->methods;
}
