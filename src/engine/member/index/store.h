/* The file index.db: its tables, its statements, and the position up to which its rows are right.
 *
 * Invariants: the position commits with the rows. Rows may be newer than the position, but never than the ledger. */
#ifndef INDEX_STORE_H
#define INDEX_STORE_H

#include "base/bytes.h"
#include "base/limits.h"
#include "crypto/sha256.h"
#include "index/sidecar.h"

#define STORE_FILE    "index.db"
#define STORE_MISSING "is missing"

enum store_statement {
    STORE_POSITION_GET,
    STORE_POSITION_PUT,
    STORE_SHELF_GET,
    STORE_SHELF_PUT,
    STORE_SHELF_DELETE,
    STORE_SHELVED_PUT,
    STORE_SHELVED_DELETE,
    STORE_SHELVED_UP,
    STORE_SHELVED_DOWN,
    STORE_RANK_PUT,
    STORE_RANK_DELETE,
    STORE_RANKS_UP,
    STORE_RANKS_DOWN,
    STORE_TALLY_ADD,
    STORE_TALLY_TRIM,
    STORE_TALLY_GET,
    STORE_ENDED_GET,
    STORE_ENDED_PUT,
    STORE_ENDED_DELETE,
    STORE_ENDED_OLDEST,
    STORE_SEALED_GET,
    STORE_SEALED_PUT,
    STORE_MARK_PUT,
    STORE_MARK_OLDEST,
    STORE_MARK_DELETE,
    STORE_SERIES_NEXT,
    STORE_ROUND_AFTER,
    STORE_ROUND_BEFORE,
    STORE_NAME_PUT,
    STORE_NAME_DELETE,
    STORE_NAME_NEXT,
    STORE_FAMILY_GET,
    STORE_FAMILY_PUT,
    STORE_FAMILY_DROP,
    STORE_MOVE_PUT,
    STORE_MOVES_BEFORE,
    STORE_MOVE_FROM,
    STORE_MOVE_DROP,
    STORE_MET_PUT,
    STORE_ASSET_GET,
    STORE_ASSET_NEXT,
    STORE_ASSET_NEXT_OVER,
    STORE_ASSET_PUT,
    STORE_ASSETS_CLEAR,
    STORE_ASSETS_DROP,
    STORE_ASSETS_READ_ALL,
    STORE_ASSETS_READ_GET,
    STORE_ASSETS_READ_PUT,
    STORE_ASSETS_READ_DROP,
};

enum { STORE_KEYS_MAX = 8, STORE_PREFIX_BITS = 128 };

struct store_lane_place {
    uint32_t member;
    uint64_t seq;
};

/* How far taxii.db was in line with the verdicts after the publisher's last pass (index/publisher.h). */
struct store_published {
    uint64_t added_us; /* of the file's newest object, which tells that it is still that file */
    uint64_t height;
    uint64_t renewed_us;
};

/* Whether the subjects of lists have rows in the catalog (index/follow.h). */
enum store_lists { STORE_LISTS_DEFERRED, STORE_LISTS_LOADING, STORE_LISTS_INDEXED };

struct store_position {
    struct hash chain;
    uint32_t member;
    uint64_t height; /* all changes up to here are in the rows; STORE_NO_HEIGHT while the state is being read */
    /* When the machine was booted, while a member has the file open; otherwise 0. */
    uint64_t booted_us;
    uint64_t unread_leaves;               /* the log below this is still to be searched for ended questions */
    uint64_t lacked_leaves;               /* that search came to a gap in the log below this; 0: it did not */
    uint64_t unread_time_us;              /* of the block that is being searched */
    struct store_lane_place unread_batch; /* from here on, old batches are still to be searched for evidence */
    uint64_t kept_from;                   /* the height below which retention has dropped things */
    uint64_t swept_below;                 /* the ledger's first height at the last finished pass of index/pruning.h */
    uint64_t unswept_rows;                /* deleted since that pass began */
    uint64_t forgotten_height;            /* when a question with a verdict was last dropped, at the latest */
    uint64_t moves_since_us;              /* no move is missing from this block time on */
    enum store_lists lists;
    struct store_published published;
    int64_t ranked_below[STORE_KEYS_MAX]; /* for each sort key, the rows below this number are ranked */
    /* The prefix lengths of the networks that have been on a list, for IPv4 and IPv6. */
    bool has_prefix[2][STORE_PREFIX_BITS];
};
#define STORE_NO_HEIGHT UINT64_MAX

struct index_store {
    struct sidecar file;
    struct store_position position;
    uint64_t renewals;
};

/* Opens the file. Returns NULL if it belongs to this member and can be believed, and otherwise why not, as the
 * predicate of a sentence; call store_renew then. */
const char *store_open(struct index_store *store, const char *directory, const struct hash *chain, uint32_t member,
                       uint64_t booted_us);
/* Starts again without rows, in a new file or, from now on, in memory. */
void store_renew(struct index_store *store, bool is_in_memory);
/* Commits the rows and the position, unsynced, and begins the next transaction. */
void store_commit(struct index_store *store);
/* Drops what is not committed, and makes the rest durable. */
void store_close(struct index_store *store);
/* Without room on the disk, changed pages stay in memory. */
void store_set_room(struct index_store *store, bool has_room);

/* Rows written since the file was opened. */
int64_t store_changes(const struct index_store *store);

/* NULL, or what is wrong with the file, as in store_open. After a failure statements do nothing. */
const char *store_failure(const struct index_store *store);
/* For a row that contradicts another. */
void store_fail(struct index_store *store);

/* The statement, with these integers bound from the first parameter on. */
sqlite3_stmt *store_bind(struct index_store *store, enum store_statement name, const int64_t *values, size_t count);
#define STORE_BIND(store, name, ...)                                                                                 \
    store_bind(store, name, (const int64_t[]){__VA_ARGS__}, sizeof(int64_t[]){__VA_ARGS__} / sizeof(int64_t))
/* The bytes must stay until the statement has run. */
void store_bind_bytes(sqlite3_stmt *statement, int parameter, struct slice bytes);
/* Borrowed until the statement moves on. */
struct slice store_column_bytes(sqlite3_stmt *row, int column);
/* As sidecar_step. */
bool store_step(struct index_store *store, sqlite3_stmt *statement);

#endif
