/* The ledger's SQL: tables, cached statements and visit queries. Private to this room. */
#ifndef LEDGER_SCHEMA_H
#define LEDGER_SCHEMA_H

/* A ledger is created with the first version, and migrated when it first needs what a later one adds, so the previous
 * release can open it for as long as possible. An unknown version is refused. */
enum {
    SCHEMA_VERSION = 2,
    SCHEMA_VERSION_WAITING = 3,  /* an item was queued */
    SCHEMA_VERSION_SEGMENTS = 4, /* a body is stored in a segment (ledger/segment.h) */
    SCHEMA_VERSION_PAGES = 5,    /* a page was stored (ledger/page.h), or history was pruned (ledger/tidy.h) */
    SCHEMA_VERSION_SHARING = 6,  /* a content refers to an equal one */
    SCHEMA_VERSION_NEWEST = 6,
    SCHEMA_LAGGING =
        0x100, /* added to any of them while the newest commits may be in the redo log alone (ledger/redo.h) */
};
/* "cred": how `file` and SQLite tell a ledger from other databases. */
#define SCHEMA_APPLICATION_ID 0x63726564

/* Each entry creates a table with its indexes, or a view. */
enum { SCHEMA_TABLES_COUNT = 17 };
extern const char *const SCHEMA_TABLES[SCHEMA_TABLES_COUNT];
/* The bytes and the index of each chunk of the snapshot of a height. */
extern const char SNAPSHOT_CHUNKS[];

/* In a large batch, a content that equals an earlier one has no hash, and that one's `item` in place of its bytes. This is a
 * column of `content c` either way. If the earlier one is lost, it is empty, and so shows as damage. */
#define CONTENT_COLUMN(name)                                                                                         \
    "CASE typeof(c.bytes) WHEN 'integer' THEN coalesce((SELECT f." name " FROM content f "                           \
    "WHERE f.batch = c.batch AND f.item = c.bytes AND typeof(f.bytes) = 'blob'), x'') ELSE c." name " END"
/* Gives each content of batch ?1 its own bytes, which has to be done before any of them is changed. */
#define CONTENT_UNSHARE                                                                                              \
    "REPLACE INTO content SELECT batch, item, " CONTENT_COLUMN("sha256") ", " CONTENT_COLUMN(                        \
        "bytes") " FROM content c WHERE batch = ?1 AND typeof(bytes) = 'integer' ORDER BY item"

enum statement {
    STATEMENT_BEGIN,
    STATEMENT_COMMIT,
    STATEMENT_FIND_BATCH,
    STATEMENT_ADD_BATCH,
    STATEMENT_ADD_BODY,
    STATEMENT_ADD_CONTENT,
    STATEMENT_EXECUTE_BATCH,
    STATEMENT_ADD_VOTE,
    STATEMENT_FIND_VOTE,
    STATEMENT_ADD_CERTIFICATE,
    STATEMENT_ADD_BLOCK,
    STATEMENT_ADD_LEAF,
    STATEMENT_ADD_NODE,
    STATEMENT_ADD_HEIGHT,
    STATEMENT_DROP_HEIGHT,
    STATEMENT_PRUNE_VOTES,
    STATEMENT_PRUNE_CERTIFICATES,
    STATEMENT_PRUNE_BLOCKS,
    STATEMENT_FIND_CERTIFIED,
    STATEMENT_SET_CERTIFIED,
    STATEMENT_FIND_PROOF,
    STATEMENT_ADD_PROOF,
    STATEMENT_READ_BATCH,
    STATEMENT_FIND_ERASED,
    STATEMENT_MEASURE_CONTENTS,
    STATEMENT_READ_CONTENTS,
    STATEMENT_READ_LANE,
    STATEMENT_READ_NEXT,
    STATEMENT_READ_HEIGHT,
    STATEMENT_READ_CHECKPOINT,
    STATEMENT_ADD_EPOCH,
    STATEMENT_READ_EPOCH,
    STATEMENT_READ_CERTIFIED,
    STATEMENT_READ_LEAF,
    STATEMENT_READ_LEAF_HASH,
    STATEMENT_NEXT_LEAF,
    STATEMENT_LAST_LEAF,
    STATEMENT_COUNT_LEAVES,
    STATEMENT_READ_NODE,
    STATEMENT_ADD_SNAPSHOT,
    STATEMENT_ADD_CHUNK,
    STATEMENT_NEWEST_SNAPSHOT,
    STATEMENT_OLDEST_SNAPSHOT,
    STATEMENT_READ_CHUNK,
    STATEMENT_READ_STORED_CHUNK,
    STATEMENT_DROP_CONTENTS,
    STATEMENT_DROP_BODY,
    STATEMENT_DROP_BATCH,
    STATEMENT_OLDEST_HEIGHT,
    STATEMENT_PRUNE_SNAPSHOTS,
    STATEMENT_PRUNE_CHUNKS,
    STATEMENT_FIND_CONTENT,
    STATEMENT_MEND_BODY,
    STATEMENT_FIND_PLACE,
    STATEMENT_MEND_BATCH,
    STATEMENT_MEND_CONTENT,
    STATEMENT_UNSHARE_CONTENTS,
    STATEMENT_MEND_HEIGHT,
    STATEMENT_MEND_ROOT,
    STATEMENT_MEND_FINALIZATION,
    STATEMENT_MEND_LEAF,
    STATEMENT_MEND_LEAF_HASH,
    STATEMENT_MEND_NODE,
    STATEMENT_SET_SCRUB,
    STATEMENT_SET_NOTE,
    STATEMENT_SET_FILING,
    STATEMENT_SET_RESUBMITTED,
    STATEMENT_ADD_WAITING, /* the rest need migrations */
    STATEMENT_FORGET_WAITING,
    STATEMENT_FIND_PAGE,
    STATEMENT_NAME_PAGE,
    STATEMENT_LOCATE_PAGE,
    STATEMENT_ENTER_PAGE,
    STATEMENT_ADD_PAGE,
    STATEMENT_MARK_PAGES,
    STATEMENT_UNUSED_PAGE,
    STATEMENT_DROP_PAGE,
    STATEMENT_DROP_PAGE_ENTRY,
    STATEMENT_SET_BASE,
    STATEMENT_OLDEST_BATCH,
    STATEMENT_LEAF_TO_NODE,
    STATEMENT_DROP_LEAVES,
    STATEMENT_DROP_NODES,
    STATEMENT_COUNT,
};

extern const char *const STATEMENT_TEXTS[STATEMENT_COUNT];

/* What leads to each version from the one before. */
struct migration {
    const char *text;
    enum statement statements_end; /* those below it can be prepared afterwards */
};
extern const struct migration SCHEMA_MIGRATIONS[SCHEMA_VERSION_NEWEST + 1];

extern const char VISIT_HEIGHTS[];
extern const char VISIT_BATCHES[];
extern const char VISIT_WAITING[];
extern const char VISIT_BLOCKS[];
extern const char VISIT_CERTIFICATES[];
extern const char VISIT_VOTES[];
extern const char VISIT_PROOFS[];
extern const char VISIT_NOTES[];

#endif
