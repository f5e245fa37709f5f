/* The ledger's SQLite connection, with helpers to bind, step, read columns and map result codes. Private to this room
 * and to tests that damage a ledger on purpose. */
#ifndef LEDGER_DATABASE_H
#define LEDGER_DATABASE_H

#include <sqlite3.h>
#include <stdbool.h>

#include "crypto/merkle.h"
#include "ledger/cache.h"
#include "ledger/damage.h"
#include "ledger/ledger.h"
#include "ledger/lost.h"
#include "ledger/pending.h"
#include "ledger/redo.h"
#include "ledger/schema.h"
#include "ledger/scrub.h"
#include "ledger/segment.h"
#include "ledger/snapshot.h"
#include "ledger/tidy.h"
#include "wire/checkpoint.h"

enum { LEDGER_ERROR_BYTES = 256 };

/* The log's position. Earlier copies are kept for rollback. */
struct ledger_position {
    uint64_t height;      /* executed */
    uint64_t epoch, view; /* of that block; 0 if unknown */
    uint64_t base;        /* first height that is kept; 0 if none */
    struct merkle_frontier frontier;
    struct ledger_reach reach; /* except its height */
    uint32_t rows_until_prune; /* of ledger/round.h; a run's first commit prunes */
    uint32_t version;          /* of the schema */
};

/* Encoded contents, put together from their rows. */
struct ledger_buffer {
    uint8_t *data;
    size_t capacity;
};

struct ledger {
    sqlite3 *database;
    int file;           /* the same file, for ledger/fold.h */
    int fold_pages;     /* WAL size that triggers a fold */
    int fold_pages_max; /* the same during a backup */
    sqlite3_stmt *statements[STATEMENT_COUNT];
    sqlite3_stmt *held; /* its columns were handed out; reset by the next call */
    struct ledger_buffer contents;
    struct hash chain;
    uint32_t member;
    bool is_new;
    bool writing;         /* there are writes since the last commit */
    bool has_transaction; /* one has begun, and this room has not ended it */
    bool is_lagging;      /* the file says that the redo log belongs to it */
    bool may_append;      /* to the redo log: this run's last filing has succeeded */
    bool owes_doubt;      /* the next filing stores `doubt`, or that there is none */
    bool height_begun;    /* it holds the next height's leaves or batches, but not its row */
    uint32_t replay_bans; /* calls under way that a replay would upset: of write_apply, and loading the position */
    enum status failure;  /* of a write: sticky */
    char error[LEDGER_ERROR_BYTES];
    char doubt[LEDGER_ERROR_BYTES]; /* about the previous run's data: ledger/mend.h */
    struct ledger_position now;
    struct ledger_position committed;
    struct ledger_position filed;
    uint64_t announced;  /* height of the snapshot being written */
    uint32_t next_chunk; /* of it */
    struct {
        uint64_t height;
        uint32_t thinnings; /* that it outlasts */
    } holds[SNAPSHOT_READERS];
    struct damages damages;
    struct scrub scrub;
    struct lost lost;
    uint64_t whole_from; /* no leaf is missing from here on (ledger/gaps.h); 0: not known */
    struct tidy tidy;
    struct pending pending; /* since the last commit */
    struct pending unfiled; /* committed since the last filing */
    struct redo redo;
    struct cache cache;
    struct segment segment;
    bool owes_sweep; /* of the segments, after pruning */
};

/* The status of an SQLite result code (primary or extended) of this connection. */
enum status database_status(sqlite3 *database, int code) MUST_USE;
/* Whether the last error was that of a sync. Never retry one, whatever the cause: the kernel may have dropped the pages, and
 * a retry would falsely succeed. */
bool database_sync_failed(sqlite3 *database);

/* Binding fails only when out of memory. The parameter then stays NULL, which every essential column rejects. */
void database_bind_number(sqlite3_stmt *statement, int parameter, uint64_t number);
/* The bytes are borrowed until the statement is reset. */
void database_bind_bytes(sqlite3_stmt *statement, int parameter, struct slice bytes);
void database_bind_hash(sqlite3_stmt *statement, int parameter, const struct hash *hash);
/* The first 8 bytes of a hash as an integer, used as an index key. */
uint64_t database_prefix(const struct hash *hash);
/* That number, and the whole hash after it. */
void database_bind_prefix_and_hash(sqlite3_stmt *statement, int parameter, const struct hash *hash);
/* Height, size, root, epoch and threshold, in six parameters from `parameter` on. */
void database_bind_checkpoint(sqlite3_stmt *statement, int parameter, const struct checkpoint *checkpoint);

/* Steps to the next row: STATUS_OK with a row, STATUS_NOT_FOUND without, else what went wrong. */
enum status database_row(sqlite3_stmt *statement) MUST_USE;
/* Steps a statement that returns no rows, and resets it. */
enum status database_run(sqlite3_stmt *statement) MUST_USE;
/* Runs SQL text that returns nothing of interest. */
enum status database_execute(sqlite3 *database, const char *text) MUST_USE;
/* The first column of the first row as a number. */
enum status database_number(sqlite3 *database, const char *text, uint64_t *ret_number) MUST_USE;

/* The schema's version (ledger/schema.h). STATUS_VERSION if it is unknown. */
enum status database_version(sqlite3 *database, uint32_t *ret_version) MUST_USE;
enum status database_set_version(sqlite3 *database, uint32_t version) MUST_USE;
/* Whether a redo log belongs to the file. That is a bit of the version, so that no earlier release opens the tables alone. */
enum status database_is_lagging(sqlite3 *database, bool *ret_is_lagging) MUST_USE;
enum status database_set_lagging(sqlite3 *database, bool is_lagging) MUST_USE;
/* Whose ledger it is. */
enum status database_owner(sqlite3 *database, struct hash *ret_chain, uint32_t *ret_member) MUST_USE;
/* The last filing, or zeros. */
enum status database_filing(sqlite3 *database, struct redo_filing *ret_filing) MUST_USE;
/* Runs the migrations after `from`, up to `to`. */
enum status database_migrate(sqlite3 *database, uint32_t from, uint32_t to) MUST_USE;

uint64_t column_number(sqlite3_stmt *statement, int column);
/* Valid until the statement moves on. */
struct slice column_bytes(sqlite3_stmt *statement, int column);
/* STATUS_CORRUPT unless it is a blob of HASH_BYTES. */
enum status column_hash(sqlite3_stmt *statement, int column, struct hash *ret_hash) MUST_USE;
/* Six columns from `column` on, as database_bind_checkpoint wrote them. STATUS_CORRUPT. */
enum status column_checkpoint(sqlite3_stmt *statement, int column, struct checkpoint *ret_checkpoint) MUST_USE;
/* The signers' column and the signatures after it. STATUS_CORRUPT. `ret_signatures` has room for MEMBERS_MAX. */
enum status column_signatures(sqlite3_stmt *statement, int column, struct checkpoint_signature *ret_signatures,
                              uint32_t *ret_count) MUST_USE;
enum { SIGNATURE_ENTRY_BYTES = 4 + SIGNATURE_BYTES };

/* Invalidates the columns returned by the last read. */
void ledger_release(struct ledger *ledger);
/* Prepares the kept statements that the schema's version allows. */
enum status ledger_prepare(struct ledger *ledger) MUST_USE;
/* Brings the schema to at least that version, in the open transaction. */
enum status ledger_migrate(struct ledger *ledger, uint32_t version) MUST_USE;
/* As database_row, for a cached statement. Its columns stay valid until ledger_release; with no row it is reset. */
enum status ledger_row(struct ledger *ledger, enum statement statement) MUST_USE;
/* Encodes the contents of the batch with this id as an array in `buffer`. STATUS_CORRUPT if they exceed the limits. */
enum status ledger_contents(struct ledger *ledger, uint64_t batch, struct ledger_buffer *buffer,
                            struct slice *ret_contents) MUST_USE;
/* Sets the error message from SQLite's last error; `what` names the operation. */
void ledger_say(struct ledger *ledger, enum status status, const char *what);
/* Records the first write failure and its message. */
void ledger_fail(struct ledger *ledger, enum status status, const char *what);

#endif
