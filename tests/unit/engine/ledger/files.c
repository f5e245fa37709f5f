#include "files.h"

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cmocka.h>
#include <sqlite3.h>

void file_make(char ret_path[PATH_BYTES]) {
    const char *base = getenv("TMPDIR");
    char directory[PATH_BYTES - 16];
    int length = snprintf(directory, sizeof directory, "%s/ledger.XXXXXX", base != NULL ? base : "/tmp");
    assert_true(length > 0 && (size_t)length < sizeof directory);
    assert_non_null(mkdtemp(directory));
    (void)snprintf(ret_path, PATH_BYTES, "%s/" LEDGER_FILE, directory);
}

void file_remove(const char *path) {
    static const char *const SUFFIXES[] = {"", "-wal", "-shm", "-journal", "-redo"};
    char name[PATH_BYTES + 16];
    for (size_t i = 0; i < sizeof SUFFIXES / sizeof SUFFIXES[0]; i++) {
        (void)snprintf(name, sizeof name, "%s%s", path, SUFFIXES[i]);
        (void)unlink(name);
    }
    (void)snprintf(name, sizeof name, "%s", path);
    *strrchr(name, '/') = '\0';
    assert_int_equal(rmdir(name), 0);
}

struct ledger *files_open_ledger(const char *path, const struct hash *chain) {
    struct ledger *ledger = NULL;
    char detail[256];
    enum status status = ledger_open(path, chain, SAMPLE_SELF, &ledger, detail, sizeof detail);
    if (status != STATUS_OK) print_error("%s\n", detail);
    assert_int_equal(status, STATUS_OK);
    return ledger;
}

static struct file_log files_read_whole(const char *name) {
    struct file_log read = {0};
    FILE *file = fopen(name, "rb");
    if (file == NULL) return read;
    assert_int_equal(fseek(file, 0, SEEK_END), 0);
    read.bytes = (size_t)ftell(file);
    read.data = malloc(read.bytes + 1);
    assert_non_null(read.data);
    rewind(file);
    assert_int_equal(fread(read.data, 1, read.bytes, file), read.bytes);
    assert_int_equal(fclose(file), 0);
    return read;
}

static void write_whole(const char *name, struct file_log bytes) {
    FILE *file = fopen(name, "wb");
    assert_non_null(file);
    assert_int_equal(fwrite(bytes.data, 1, bytes.bytes, file), bytes.bytes);
    assert_int_equal(fclose(file), 0);
}

const char *const FILE_PARTS[FILE_PARTS_COUNT] = {"", "-wal", "-redo"};

static const char *files_part_name(const char *path, enum file_part part) {
    static char name[PATH_BYTES + 16];
    (void)snprintf(name, sizeof name, "%s%s", path, FILE_PARTS[part]);
    return name;
}

struct file_log file_read_part(const char *path, enum file_part part) {
    return files_read_whole(files_part_name(path, part));
}

void file_write_part(const char *path, enum file_part part, struct file_log bytes) {
    if (bytes.data == NULL)
        (void)unlink(files_part_name(path, part));
    else
        write_whole(files_part_name(path, part), bytes);
}

void file_kill(const char *path, struct ledger *ledger) {
    struct file_log parts[FILE_PARTS_COUNT];
    for (enum file_part part = 0; part < FILE_PARTS_COUNT; part++) parts[part] = file_read_part(path, part);
    ledger_close(ledger);
    for (enum file_part part = 0; part < FILE_PARTS_COUNT; part++) {
        file_write_part(path, part, parts[part]);
        free(parts[part].data);
    }
}

void file_sql(const char *path, const char *text) {
    sqlite3 *database = NULL;
    assert_int_equal(sqlite3_open(path, &database), SQLITE_OK);
    int code = sqlite3_exec(database, text, NULL, NULL, NULL);
    if (code != SQLITE_OK) print_error("%s: %s\n", text, sqlite3_errmsg(database));
    assert_int_equal(code, SQLITE_OK);
    assert_int_equal(sqlite3_close(database), SQLITE_OK);
}

void file_flip(const char *path, const char *table, const char *column, const char *where, int64_t bit) {
    sqlite3 *database = NULL;
    sqlite3_stmt *statement = NULL;
    char text[256];
    uint8_t blob[1024];
    assert_int_equal(sqlite3_open(path, &database), SQLITE_OK);
    (void)snprintf(text, sizeof text, "SELECT %s FROM %s WHERE %s", column, table, where);
    assert_int_equal(sqlite3_prepare_v2(database, text, -1, &statement, NULL), SQLITE_OK);
    assert_int_equal(sqlite3_step(statement), SQLITE_ROW);
    int bytes = sqlite3_column_bytes(statement, 0);
    assert_true(bytes > 0 && bytes <= (int)sizeof blob);
    memcpy(blob, sqlite3_column_blob(statement, 0), (size_t)bytes);
    sqlite3_finalize(statement);
    blob[bit / 8 % bytes] ^= (uint8_t)(1 << bit % 8);
    (void)snprintf(text, sizeof text, "UPDATE %s SET %s = ?1 WHERE %s", table, column, where);
    assert_int_equal(sqlite3_prepare_v2(database, text, -1, &statement, NULL), SQLITE_OK);
    assert_int_equal(sqlite3_bind_blob(statement, 1, blob, bytes, SQLITE_STATIC), SQLITE_OK);
    assert_int_equal(sqlite3_step(statement), SQLITE_DONE);
    assert_int_equal(sqlite3_changes(database), 1);
    sqlite3_finalize(statement);
    assert_int_equal(sqlite3_close(database), SQLITE_OK);
}

static ssize_t file_write_nothing(int file, const void *data, size_t bytes, off_t at) {
    (void)file;
    (void)data;
    (void)bytes;
    (void)at;
    errno = ENOSPC;
    return -1;
}

static bool files_disk_is_full;

ssize_t (*file_writer)(int file, const void *data, size_t bytes, off_t at);

/* It stands in front of the C library's. On a full disk, segments still find room. */
ssize_t pwrite(int file, const void *data, size_t bytes, off_t at) {
    char link[64], name[PATH_BYTES + 16] = "";
    if (file_writer != NULL) return file_writer(file, data, bytes, at);
    (void)snprintf(link, sizeof link, "/proc/self/fd/%d", file);
    const bool is_full =
        files_disk_is_full && readlink(link, name, sizeof name - 1) > 0 && strstr(name, "-redo") != NULL;
    return is_full ? file_write_nothing(file, data, bytes, at) : syscall(SYS_pwrite64, file, data, bytes, at);
}

/* Which of the three SQLite writes with was decided when it was built. */
void file_fill_disk(bool full) {
    files_disk_is_full = full;
    sqlite3_vfs *vfs = sqlite3_vfs_find(NULL);
    static const char *const calls[] = {"write", "pwrite", "pwrite64"};
    for (size_t i = 0; i < sizeof calls / sizeof calls[0]; i++)
        assert_int_equal(vfs->xSetSystemCall(vfs, calls[i], full ? (sqlite3_syscall_ptr)file_write_nothing : NULL),
                         SQLITE_OK);
}
