/* The memory ledger's journal and the state derived from it. Private to this room. */
#ifndef LEDGER_JOURNAL_H
#define LEDGER_JOURNAL_H

#include "ledger/memory.h"

/* Bytes that journals share. */
struct blob {
    uint32_t owners;
    size_t bytes;
    uint8_t data[];
};

enum entry_kind {
    ENTRY_BATCH,
    ENTRY_WAITING,
    ENTRY_NOT_WAITING,
    ENTRY_RESUBMITTED,
    ENTRY_VOTE,
    ENTRY_CERTIFICATE,
    ENTRY_BLOCK,
    ENTRY_LEAF,
    ENTRY_EXECUTED,
    ENTRY_HEIGHT,
    ENTRY_CERTIFIED,
    ENTRY_PROOF,
    ENTRY_EPOCH,
    ENTRY_SNAPSHOT, /* its chunks follow it, among its new pages */
    ENTRY_CHUNK,
    ENTRY_PAGE,
    ENTRY_FOUNDING, /* stands for a successor's heights up to its first, which have no blocks */
};

enum { ENTRY_BLOBS = 3 };

/* One write. What the fields mean depends on the kind; see the persist functions. */
struct journal_entry {
    enum entry_kind kind;
    uint64_t epoch;
    uint64_t number; /* seq, view, index, height, count */
    uint64_t member; /* or kind of vote, or time */
    struct hash hash;
    struct checkpoint checkpoint;
    struct blob *blobs[ENTRY_BLOBS];
    bool is_forgotten; /* of a snapshot: its chunks are gone */
};

/* A growing array of positions in the journal. */
struct journal_list {
    uint32_t *entries;
    size_t count;
    size_t capacity;
};

struct batch_slot {
    uint32_t entry;
    uint32_t next;   /* in the same bucket, plus one; 0 ends */
    uint64_t height; /* 0 until executed */
    bool is_resubmitted;
};

enum { BUCKETS = 65536 };

/* Derived from the journal. */
struct state {
    struct batch_slot *batches; /* by arrival */
    size_t batches_count;
    size_t batches_capacity;
    uint32_t buckets[BUCKETS];              /* slot plus one */
    struct journal_list lanes[MEMBERS_MAX]; /* slots, by seq */
    struct journal_list leaves;
    struct journal_list heights;
    struct journal_list waiting;
    struct journal_list votes;
    struct journal_list certificates;
    struct journal_list blocks;
    struct journal_list proofs;
    struct journal_list epochs;
    struct journal_list snapshots;
    struct journal_list pages;
    struct hash *nodes[MERKLE_LEVELS_MAX];
    size_t nodes_capacity[MERKLE_LEVELS_MAX];
    struct merkle_frontier frontier;
    bool height_begun;
    bool has_certified;
    uint32_t certified;
};

struct memory_ledger {
    struct hash chain;
    struct journal_entry *journal;
    size_t count;
    size_t durable; /* entries that survive a crash */
    size_t capacity;
    enum status failure;
    uint32_t full_commits; /* commits left that report a full disk */
    struct state state;
};

static inline struct slice journal_bytes(const struct blob *blob) { return slice_of(blob->data, blob->bytes); }

/* A copy of bytes, with one owner: the entry that it is put into. */
struct blob *journal_blob(struct slice bytes);
/* Appends and applies an entry that the caller has validated. */
void journal_append(struct memory_ledger *ledger, struct journal_entry entry);
/* The entry of the newest stored snapshot at or below height `most`, or NULL. */
const struct journal_entry *journal_snapshot(const struct memory_ledger *ledger, uint64_t most);
/* The chunk after a snapshot or one of its chunks, or NULL. */
struct journal_entry *journal_next_chunk(const struct memory_ledger *ledger, const struct journal_entry *entry);
/* NULL when it is not held. */
struct batch_slot *journal_batch(struct memory_ledger *ledger, const struct hash *hash);
/* The entry of an executed height, or NULL. */
const struct journal_entry *journal_height(const struct memory_ledger *ledger, uint64_t height);

#endif
