/* The SQL of a ledger: its tables, the statements that are kept prepared, and those of a visit. Inside this room only. */
#ifndef LEDGER_SCHEMA_H
#define LEDGER_SCHEMA_H

/* Raised with every change of the tables; a ledger of an unknown version is refused. */
#define SCHEMA_VERSION 2
/* The same with one table more. It is made when an item has to wait for the first time: until then the release before, which does not
 * know it, can take the ledger back. */
#define SCHEMA_VERSION_WAITING 3
/* The same tables again, from the first body that is in a segment (ledger/segment.h). */
#define SCHEMA_VERSION_SEGMENTS 4
/* "cred": how `file` and SQLite tell a ledger from other databases. */
#define SCHEMA_APPLICATION_ID 0x63726564

/* One text an entry: a table with its indexes, or a view. */
enum { SCHEMA_TABLES_COUNT = 17 };
extern const char *const SCHEMA_TABLES[SCHEMA_TABLES_COUNT];
extern const char SCHEMA_WAITING[];
/* The bytes and the index of each chunk of the snapshot of a height. */
extern const char SNAPSHOT_CHUNKS[];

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
    STATEMENT_READ_NODE,
    STATEMENT_ADD_SNAPSHOT,
    STATEMENT_ADD_CHUNK,
    STATEMENT_FIND_PAGE,
    STATEMENT_NEWEST_SNAPSHOT,
    STATEMENT_OLDEST_SNAPSHOT,
    STATEMENT_READ_CHUNK,
    STATEMENT_PRUNE_CONTENTS,
    STATEMENT_PRUNE_BODIES,
    STATEMENT_PRUNE_BATCHES,
    STATEMENT_DROP_CONTENTS,
    STATEMENT_DROP_BODY,
    STATEMENT_DROP_BATCH,
    STATEMENT_PRUNE_HEIGHTS,
    STATEMENT_PRUNE_SNAPSHOTS,
    STATEMENT_PRUNE_CHUNKS,
    STATEMENT_FIND_CONTENT,
    STATEMENT_MEND_BODY,
    STATEMENT_FIND_PLACE,
    STATEMENT_MEND_BATCH,
    STATEMENT_MEND_CONTENT,
    STATEMENT_MEND_HEIGHT,
    STATEMENT_MEND_ROOT,
    STATEMENT_MEND_FINALIZATION,
    STATEMENT_MEND_LEAF,
    STATEMENT_MEND_LEAF_HASH,
    STATEMENT_MEND_NODE,
    STATEMENT_SET_SCRUB,
    STATEMENT_SET_NOTE,
    STATEMENT_PRUNE_PAGES,
    STATEMENT_ADD_WAITING, /* from here on of the table `waiting` */
    STATEMENT_FORGET_WAITING,
    STATEMENT_COUNT,
};

extern const char *const STATEMENT_TEXTS[STATEMENT_COUNT];

extern const char VISIT_HEIGHTS[];
extern const char VISIT_BATCHES[];
extern const char VISIT_WAITING[];
extern const char VISIT_BLOCKS[];
extern const char VISIT_CERTIFICATES[];
extern const char VISIT_VOTES[];
extern const char VISIT_PROOFS[];
extern const char VISIT_NOTES[];

#endif
