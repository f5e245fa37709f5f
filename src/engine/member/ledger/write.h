/* One call of a persist port, captured as a value, so that it can be applied to the open transaction, kept until the
 * commit, and replayed after a full disk. Private to this room. */
#ifndef LEDGER_WRITE_H
#define LEDGER_WRITE_H

#include "replica/ports.h"
#include "wire/checkpoint.h"
#include "wire/record.h"
#include "wire/vote.h"

struct ledger;

enum write_kind {
    WRITE_BATCH,
    WRITE_WAITING,
    WRITE_NOT_WAITING,
    WRITE_RESUBMITTED,
    WRITE_VOTE,
    WRITE_CERTIFICATE,
    WRITE_BLOCK,
    WRITE_LEAF,
    WRITE_EXECUTED,
    WRITE_HEIGHT,
    WRITE_CERTIFIED,
    WRITE_PROOF,
    WRITE_EPOCH,
    WRITE_SNAPSHOT,
    WRITE_CHUNK,
    WRITE_PAGE,
    WRITE_SHARED,
    WRITE_DROP_PAGE,
    WRITE_MARK,
    WRITE_FORGET,
    WRITE_PRUNE,
    WRITE_TIDY,
    WRITE_GAP,
    WRITE_PIECE,
    WRITE_SEED,
    WRITE_NODE,
    WRITE_ROOT,
    WRITE_HASH,
    WRITE_DROP,
    WRITE_COVERED,
    WRITE_MEND,
    WRITE_SCRUB,
    WRITE_NOTE,
    WRITE_KINDS,
};

/* The fields of each kind. "Pieces" are the byte strings passed to the port. */

/* Pieces: header, body, contents. */
struct write_batch {
    uint64_t seq;
    uint64_t wall_us;
    uint32_t member; /* whose lane */
    uint32_t items;
    uint32_t items_bytes;
    struct hash hash;
};

/* Pieces: the item, its content. */
struct write_waiting {
    uint64_t number;
};

/* Pieces: the certificate. */
struct write_certificate {
    uint64_t view;
    enum vote_kind kind;
};

/* Pieces: the block. */
struct write_block {
    uint64_t view;
    struct hash hash;
};

/* Pieces: the leaf. */
struct write_leaf {
    uint64_t index;
    struct hash hash;
};

struct write_executed {
    uint64_t height;
    struct hash batch;
};

/* Pieces: the block, its finalization. Of a seed: the state record, the frontier of the log before it (struct
 * merkle_frontier). */
struct write_height {
    uint64_t height;
    uint64_t time_us;
    struct hash block;
    struct checkpoint checkpoint;
};

/* Pieces: the signatures. */
struct write_certified {
    uint32_t signatures;
    struct checkpoint checkpoint;
};

/* Pieces: the proof. */
struct write_proof {
    uint32_t member; /* against whom */
};

/* Pieces: handover or block, finalization. */
struct write_epoch {
    uint64_t epoch;
    uint32_t position;
};

/* Pieces: the chunk. */
struct write_chunk {
    uint64_t height; /* of the snapshot */
    uint32_t index;
};

/* Pieces of WRITE_PAGE: its leaf, and its bytes unless they are stored already. */
struct write_page {
    uint64_t height; /* that stores it; WRITE_SHARED: of the snapshot */
    uint32_t index;  /* in that snapshot */
    struct hash leaf;
};

/* A hash of the log's tree that was damaged, the root of a height, or the hash of a batch. */
struct write_node {
    uint32_t level;
    uint64_t index; /* or the height, or batch.id */
    struct hash hash;
};

struct write_scrub {
    uint64_t next;
    uint64_t ended_us;
};

/* Pieces: the note. */
struct write_note {
    uint32_t number;
};

enum { WRITE_PIECES = 3 };

struct write {
    enum write_kind kind;
    union { /* by the kind */
        struct write_batch batch;
        struct write_waiting waiting; /* WRITE_NOT_WAITING: those with lower numbers */
        struct hash resubmitted;
        struct vote vote;
        struct write_certificate certificate;
        struct write_block block;
        struct write_leaf leaf;
        struct write_executed executed;
        struct write_height height; /* of WRITE_SEED as well */
        struct write_certified certified;
        struct write_proof proof;
        struct write_epoch epoch;
        struct record_snapshot snapshot;
        struct write_chunk chunk;
        struct write_page page;
        struct {
            uint64_t from;
            uint64_t below;
        } forget;           /* snapshots; WRITE_GAP: leaves */
        struct log_gap gap; /* WRITE_PIECE; pieces: the piece */
        struct write_node node;
        struct damage damage; /* WRITE_MEND; pieces: as of the port */
        struct write_scrub scrub;
        struct write_note note;
        uint64_t below;      /* WRITE_PRUNE: prune below this height */
        uint64_t dropped;    /* WRITE_DROP: batch.id; WRITE_DROP_PAGE: its place */
        uint64_t step_bytes; /* WRITE_TIDY */
        uint64_t covered;    /* WRITE_COVERED: the height whose finalization is damaged */
    };
    struct slice pieces[WRITE_PIECES]; /* empty where there is none */
};

/* Writes it, in the transaction that is open or a new one; ledger/persist.c. */
void ledger_persist(struct ledger *ledger, const struct write *write);
/* Applies a write to the open transaction. STATUS_CONFLICT: a different value is already stored. STATUS_MISSING: it
 * refers to a missing row. Otherwise an SQLite or decoding error. */
enum status write_apply(struct ledger *ledger, const struct write *write) MUST_USE;
/* Single rows of the log's tree, without any check. */
enum status write_add_leaf(struct ledger *ledger, const struct write *write) MUST_USE;
enum status write_add_node(struct ledger *ledger, uint32_t level, uint64_t index, const struct hash *hash) MUST_USE;

#endif
