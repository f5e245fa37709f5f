/* SQLite files beside the ledger (index/sidecar.h). */
#include "index/sidecar.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stddef.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/check.h"
#include "disk/gather.h"

void sidecar_init(struct sidecar *sidecar, const struct sidecar_layout *layout, const char *directory) {
    *sidecar = (struct sidecar){.layout = layout};
    if (directory == NULL) return;
    sidecar->path = sqlite3_mprintf("%s/%s", directory, layout->file);
    CHECK(sidecar->path != NULL);
}

void sidecar_free(struct sidecar *sidecar) {
    (void)sidecar_commit(sidecar);
    sidecar_close(sidecar);
    sqlite3_free(sidecar->path);
}

bool sidecar_check(struct sidecar *sidecar, int result) {
    if (sidecar->error == SQLITE_OK && result != SQLITE_ROW && result != SQLITE_DONE) sidecar->error = result;
    return sidecar->error == SQLITE_OK;
}

int64_t sidecar_changes(const struct sidecar *sidecar) {
    return sidecar->db != NULL ? sqlite3_total_changes64(sidecar->db) : 0;
}

bool sidecar_run(struct sidecar *sidecar, const char *sql) {
    return sidecar->error == SQLITE_OK && sidecar_check(sidecar, sqlite3_exec(sidecar->db, sql, NULL, NULL, NULL));
}

static bool sidecar_open_runs(struct sidecar *sidecar) {
    if (sidecar->layout->has_runs) sidecar->runs = runs_open(sidecar->db, &sidecar->error, sidecar->layout->crowd);
    return sidecar->error == SQLITE_OK;
}

/* The file is created here because SQLite would make it readable for everybody. */
static bool sidecar_open(struct sidecar *sidecar) {
    const struct sidecar_layout *layout = sidecar->layout;
    const char *path = sidecar->path != NULL ? sidecar->path : ":memory:";
    int file = sidecar->path != NULL ? open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600) : -1;
    if (file >= 0) (void)close(file);
    bool is_open = sidecar_check(
        sidecar, sqlite3_open_v2(path, &sidecar->db, SQLITE_OPEN_READWRITE | SQLITE_OPEN_NOMUTEX, gather_vfs()));
    if (is_open) gather_skip_syncs(sidecar->db, !layout->is_synced);
    if (is_open && layout->has_page_sums) page_sums_attach(&sidecar->sums, sidecar->db);
    is_open = sidecar_run(sidecar, "PRAGMA locking_mode = EXCLUSIVE; PRAGMA synchronous = FULL;"
                                   "PRAGMA journal_mode = WAL; PRAGMA temp_store = MEMORY") &&
              sidecar_run(sidecar, layout->setup);
    for (int i = 0; is_open && i < SIDECAR_STATEMENTS_MAX && layout->statements[i] != NULL; i++)
        is_open = sidecar_check(
            sidecar, sqlite3_prepare_v2(sidecar->db, layout->statements[i], -1, &sidecar->statements[i], NULL));
    return is_open && sidecar_open_runs(sidecar);
}

bool sidecar_exists(const struct sidecar *sidecar) {
    return sidecar->db != NULL || (sidecar->path != NULL && access(sidecar->path, F_OK) == 0);
}

bool sidecar_begin(struct sidecar *sidecar) {
    if (sidecar->error != SQLITE_OK || (sidecar->db == NULL && !sidecar_open(sidecar))) return false;
    return !sqlite3_get_autocommit(sidecar->db) || sidecar_run(sidecar, "BEGIN");
}

bool sidecar_commit(struct sidecar *sidecar) {
    if (sidecar->db == NULL || sqlite3_get_autocommit(sidecar->db)) return sidecar->error == SQLITE_OK;
    if (sidecar->runs != NULL) runs_flush(sidecar->runs);
    return sidecar_run(sidecar, "COMMIT");
}

bool sidecar_is_commit_due(int64_t changes, uint64_t waited_us) {
    enum { FEW_CHANGES = 512, FEW_WAIT_US = 600000000, MANY_WAIT_US = 900000 };
    return waited_us >= (changes < FEW_CHANGES ? FEW_WAIT_US : MANY_WAIT_US);
}

bool sidecar_roll_back(struct sidecar *sidecar) {
    runs_close(sidecar->runs);
    sidecar->runs = NULL;
    return sidecar_run(sidecar, "ROLLBACK; BEGIN") && sidecar_open_runs(sidecar);
}

bool sidecar_merge(struct sidecar *sidecar) {
    if (sidecar->runs == NULL || !runs_is_merge_due(sidecar->runs) || !sidecar_begin(sidecar)) return false;
    runs_merge(sidecar->runs);
    return runs_is_merge_due(sidecar->runs);
}

void sidecar_close(struct sidecar *sidecar) {
    for (int i = 0; i < SIDECAR_STATEMENTS_MAX; i++) (void)sqlite3_finalize(sidecar->statements[i]);
    runs_close(sidecar->runs);
    (void)sqlite3_close(sidecar->db);
    *sidecar = (struct sidecar){.layout = sidecar->layout, .path = sidecar->path};
}

void sidecar_drop_cache(struct sidecar *sidecar) {
    if (sidecar->db != NULL) (void)sqlite3_db_release_memory(sidecar->db);
}

uint64_t sidecar_used_bytes(struct sidecar *sidecar) {
    static const char USED[] =
        "SELECT (page_count - freelist_count) * page_size FROM pragma_page_count, pragma_freelist_count, pragma_page_size";
    sqlite3_stmt *statement = NULL;
    struct stat file;
    if (sidecar->path == NULL) return 0;
    if (sidecar->db == NULL) return stat(sidecar->path, &file) == 0 ? (uint64_t)file.st_size : 0;
    bool is_known = sqlite3_prepare_v2(sidecar->db, USED, -1, &statement, NULL) == SQLITE_OK &&
                    sqlite3_step(statement) == SQLITE_ROW;
    uint64_t bytes = is_known ? (uint64_t)sqlite3_column_int64(statement, 0) : 0;
    (void)sqlite3_finalize(statement);
    return bytes;
}

/* SQLite itself discards a write-ahead log that it finds beside an empty file. */
void sidecar_remove(struct sidecar *sidecar) {
    sidecar_close(sidecar);
    if (sidecar->path != NULL) (void)unlink(sidecar->path);
}

bool sidecar_is_damaged(const struct sidecar *sidecar) {
    return sidecar->error == SQLITE_CORRUPT || sidecar->error == SQLITE_NOTADB;
}

bool sidecar_has_vanished(const struct sidecar *sidecar) {
    return sidecar->db != NULL && sidecar->path != NULL && access(sidecar->path, F_OK) != 0 && errno == ENOENT;
}

static bool sidecar_name_aside(const struct sidecar *sidecar, char ret_path[PATH_MAX]) {
    return sidecar->path != NULL && snprintf(ret_path, PATH_MAX, "%s" SIDECAR_ASIDE_ENDING, sidecar->path) < PATH_MAX;
}

bool sidecar_set_aside(struct sidecar *sidecar) {
    char aside[PATH_MAX];
    sidecar_close(sidecar);
    return sidecar_name_aside(sidecar, aside) && (rename(sidecar->path, aside) == 0 || errno == ENOENT);
}

bool sidecar_has_aside(const struct sidecar *sidecar) {
    char aside[PATH_MAX];
    return sidecar_name_aside(sidecar, aside) && access(aside, F_OK) == 0;
}

bool sidecar_step(struct sidecar *sidecar, sqlite3_stmt *statement) {
    int result = sidecar->error == SQLITE_OK ? sqlite3_step(statement) : SQLITE_DONE;
    if (sidecar_check(sidecar, result) && result == SQLITE_ROW) return true;
    (void)sqlite3_reset(statement);
    return false;
}
