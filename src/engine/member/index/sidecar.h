/* Sidecar: an SQLite file beside the ledger, for what only readers of the API need. Consensus never depends on one,
 * so its failures never stop the member. */
#ifndef INDEX_SIDECAR_H
#define INDEX_SIDECAR_H

#include <sqlite3.h>
#include <stdbool.h>
#include <stdint.h>

#include "index/page_sums.h"
#include "index/runs.h"

enum { SIDECAR_STATEMENTS_MAX = 56 };

struct sidecar_layout {
    const char *file;
    bool is_synced;
    bool has_page_sums;
    bool has_runs;
    size_t crowd;      /* as in runs_open */
    const char *setup; /* run at every opening */
    const char *statements[SIDECAR_STATEMENTS_MAX];
};

struct sidecar {
    const struct sidecar_layout *layout;
    char *path;  /* NULL: in memory */
    sqlite3 *db; /* NULL until it is first used */
    sqlite3_stmt *statements[SIDECAR_STATEMENTS_MAX];
    struct runs *runs; /* owned; NULL unless the file was opened and its layout has them */
    /* SQLite's code for the first failure; from then on nothing runs until sidecar_close. */
    int error;
    struct page_sums sums;
};

/* Touches no file yet. `directory` NULL: the data is kept in memory. */
void sidecar_init(struct sidecar *sidecar, const struct sidecar_layout *layout, const char *directory);
void sidecar_free(struct sidecar *sidecar);

/* Whether it is open, or there is a file to open. */
bool sidecar_exists(const struct sidecar *sidecar);
/* Opens the file and a transaction, unless they are open. False after a failure. */
bool sidecar_begin(struct sidecar *sidecar);
/* False after a failure. */
bool sidecar_commit(struct sidecar *sidecar);
/* Whether derived rows are worth a commit, when so many have changed in the time since the last one. A few wait for minutes, since
 * the next ones change the same pages and a restart derives them again. */
bool sidecar_is_commit_due(int64_t changes, uint64_t waited_us);
/* Drops what is not committed, and begins the next transaction. False after a failure. */
bool sidecar_roll_back(struct sidecar *sidecar);
/* Drops what is not committed and forgets the failure. The next sidecar_begin starts afresh. */
void sidecar_close(struct sidecar *sidecar);
/* Frees the pages that can be read again. */
void sidecar_drop_cache(struct sidecar *sidecar);
/* Without its free pages. A file that is not open counts whole. */
uint64_t sidecar_used_bytes(struct sidecar *sidecar);
/* Closes and deletes it. */
void sidecar_remove(struct sidecar *sidecar);
/* Whether its failure lies in the file's contents, so that only a new file helps. */
bool sidecar_is_damaged(const struct sidecar *sidecar);
/* Whether it is open, and its file has been deleted. */
bool sidecar_has_vanished(const struct sidecar *sidecar);
/* Closes it and gives its file the ending below, in place of an earlier such file. False if the file is still in the way. */
#define SIDECAR_ASIDE_ENDING ".damaged"
bool sidecar_set_aside(struct sidecar *sidecar);
bool sidecar_has_aside(const struct sidecar *sidecar);

/* Runs statements without results. False after a failure. */
bool sidecar_run(struct sidecar *sidecar, const char *sql);
/* Notes a result of SQLite's. False after a failure. */
bool sidecar_check(struct sidecar *sidecar, int result);
/* True when there is a row; otherwise the statement is reset. */
bool sidecar_step(struct sidecar *sidecar, sqlite3_stmt *statement);
/* Does a portion of merging its runs. True while there is more. */
bool sidecar_merge(struct sidecar *sidecar);
/* Rows written since the file was opened. */
int64_t sidecar_changes(const struct sidecar *sidecar);

#endif
