/* A ledger file in a directory of its own, for one test. */
#ifndef TESTS_LEDGER_FILES_H
#define TESTS_LEDGER_FILES_H

#include <sys/types.h>

#include "ledger/ledger.h"
#include "sample.h"

enum { PATH_BYTES = 256 };

/* A fresh directory; `ret_path` is where a ledger may be made in it. */
void file_make(char ret_path[PATH_BYTES]);
/* Removes the ledger, what SQLite keeps beside it, and the directory. */
void file_remove(const char *path);
/* Opens it as SAMPLE_SELF's; fails the test when that fails. */
struct ledger *files_open_ledger(const char *path, const struct hash *chain);
/* Closes a ledger as a kill does: what is in its files at this moment is all that there is then. */
void file_kill(const char *path, struct ledger *ledger);

/* The log beside a ledger, to be freed; without one it has no bytes. */
struct file_log {
    size_t bytes;
    uint8_t *data;
};
/* A ledger's files, and the ends of their names. One that is missing has no `data`. */
enum file_part { FILE_TABLES, FILE_WAL, FILE_REDO, FILE_PARTS_COUNT };
extern const char *const FILE_PARTS[FILE_PARTS_COUNT];
struct file_log file_read_part(const char *path, enum file_part part);
void file_write_part(const char *path, enum file_part part, struct file_log bytes);

/* If it is set, the ledger's own writes go to it in place of pwrite. */
extern ssize_t (*file_writer)(int file, const void *data, size_t bytes, off_t at);

/* Runs SQL on a closed ledger, as an auditor or a vandal would; fails the test when that fails. */
void file_sql(const char *path, const char *text);
/* Flips one bit of a blob in the first row where `where` holds, of a closed ledger; twice is as before. Bits beyond its end begin again. */
void file_flip(const char *path, const char *table, const char *column, const char *where, int64_t bit);
/* While the disk is full, every write of SQLite fails. */
void file_fill_disk(bool full);

#endif
