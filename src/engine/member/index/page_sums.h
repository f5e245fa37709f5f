/* Checksums in the last bytes of each page of an SQLite file, which has none of its own. Reading a page that doesn't match
 * fails with SQLITE_IOERR_DATA. The write-ahead log has SQLite's checksums. */
#ifndef INDEX_PAGE_SUMS_H
#define INDEX_PAGE_SUMS_H

#include <sqlite3.h>

struct page_sums {
    sqlite3_io_methods methods;
    const sqlite3_io_methods *plain;
};

/* Call before the first statement. `sums` must stay where it is until the database is closed. */
void page_sums_attach(struct page_sums *sums, sqlite3 *db);

#endif
