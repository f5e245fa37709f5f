/* Ports: a replica's only access to the outside. The daemon connects them to a ledger and a transport, the simulator
 * to virtual ones.
 *
 * The ordering contract (as in etcd-io/raft): whatever a step persists must be durable before anything sent by that
 * step or a later one leaves this member. The owner of the ports therefore buffers sends, commits the ledger once for
 * any number of steps (group commit), and then releases them. If the commit fails, nothing may be sent. The one
 * exception is replica_may_defer. */
#ifndef REPLICA_PORTS_H
#define REPLICA_PORTS_H

#include "agreement/trace.h"
#include "crypto/merkle.h"
#include "wire/block.h"
#include "wire/checkpoint.h"
#include "wire/hashed_item.h"
#include "wire/header.h"
#include "wire/log_piece.h"
#include "wire/record.h"
#include "wire/vote.h"

enum { REPLICA_EVERYONE = MEMBERS_MAX };

/* Events for local observers: reads, metrics and waiting clients. */
enum replica_event_kind {
    EVENT_BATCH_AVAILABLE, /* own batch `seq`: acknowledged by 2q - n members */
    EVENT_BATCH_EXECUTED,  /* own batch `seq` is in an executed block at `height` */
    EVENT_CERTIFIED,       /* `height` has a certificate now */
    EVENT_EXECUTED,        /* `height` was executed */
    EVENT_BELIEF,          /* a question changed: `change` */
    EVENT_REFUSED,         /* item `item` of own batch `seq` changed nothing: `status` */
    EVENT_MISBEHAVIOUR,    /* a proof against `member` became known */
    EVENT_PEER_REFUSED,    /* a frame of `member` was refused: `frame`, `status` */
    /* `member` sent too many bad signatures and is ignored for a while. */
    EVENT_PEER_IGNORED,
    EVENT_LEVEL,     /* this member's own partition level has changed: `level` */
    EVENT_THRESHOLD, /* the threshold changed at `height` */
    EVENT_EPOCH,     /* the block at `height` ended an epoch, and the next has begun */
    /* The epoch after `height` uses unknown rules, so this member has stopped. */
    EVENT_OUTDATED,
    /* Our lane was closed or renewed (see replica_status). With `status` STATUS_CLOCK_AHEAD, it is about to be
     * renewed because the clock was fast. */
    EVENT_LANE,
    /* The queued items, promised for own batches from `seq` on, will be in those from `to_seq` on. */
    EVENT_QUEUE_MOVED,
    EVENT_QUEUE_LEAVES, /* a queue that has moved is about to be sent, at its present positions */
    /* Item `item` of own batch `seq`, which is abandoned or still queued, is now at `to_seq` and `to_item`. If `status`
     * is not STATUS_OK it was left out for that reason, and the position is that of whatever comes next. */
    EVENT_ITEM_MOVED,
    EVENT_SNAPSHOT, /* the snapshot of `height` has arrived, ready to restart from */
    EVENT_DIVERGED, /* an honest majority has another root at `height`: this member has stopped */
};

struct replica_event {
    enum replica_event_kind kind;
    uint32_t member;
    uint64_t seq;
    uint64_t height;
    uint32_t item;
    uint64_t to_seq;
    uint32_t to_item;
    const struct hashed_item *moved;
    enum status status;
    enum level level;
    const struct machine_change *change;
    const char *frame; /* name of its type (wire/frame.h); NULL: it could not be read */
};

/* A ledger row that no longer matches its hash. Reads return STATUS_CORRUPT until it is repaired. */
enum damage_kind { DAMAGE_BATCH, DAMAGE_BLOCK, DAMAGE_LEAF, DAMAGE_PAGE };
struct damage {
    enum damage_kind kind;
    uint32_t member; /* a batch's lane, or a page's index in a snapshot */
    uint64_t number; /* batch seq, block height, leaf index, or the height of that snapshot */
    struct hash hash;
};

/* The storage interface, implemented by ledger/ledger.h and ledger/memory.h. */
struct replica_storage {
    void *context;

    /* --- Writes. Bytes are borrowed during the call. Errors are reported later, by the commit. --- */
    /* A valid batch, ours or a peer's, whose ancestors are all held. `contents` is the frame's encoded array. If
     * already stored, the batch gets this signature and any contents it never had. */
    void (*persist_batch)(void *context, const struct header *header, const struct hash *hash,
                          struct slice header_bytes, struct slice body, struct slice contents);
    /* A queued item; `content` may be empty. Numbers ascend, possibly with gaps. */
    void (*persist_waiting)(void *context, uint64_t number, struct slice item, struct slice content);
    /* Drops queued items below `number`; their batch was persisted earlier in this step. */
    void (*forget_waiting)(void *context, uint64_t number);
    /* An abandoned batch of ours has had its turn. It stays readable, and is no longer restored. */
    void (*persist_resubmitted)(void *context, const struct hash *batch);
    /* Our vote. */
    void (*persist_vote)(void *context, const struct vote *vote);
    void (*persist_certificate)(void *context, uint64_t view, enum vote_kind kind, struct slice certificate);
    /* A block that this member voted for or that a certificate names: not yet final. */
    void (*persist_block)(void *context, const struct hash *hash, uint64_t view, struct slice block);
    /* Executing a height persists its leaves, its executed batches, and last the block with its finalization (empty
     * if a later block's covers it) and the checkpoint to sign. A commit never splits these writes. */
    void (*persist_leaf)(void *context, uint64_t index, struct slice bytes, const struct hash *leaf_hash);
    void (*persist_executed)(void *context, const struct hash *batch, uint64_t height);
    void (*persist_height)(void *context, uint64_t height, const struct hash *block_hash, struct slice block,
                           struct slice finalization, uint64_t time_us, const struct checkpoint *checkpoint);
    /* The end of an epoch. Position 0 is the completed handover. If the last block has no finalization of its own,
     * positions from 1 are the void blocks after it, ending with the finalized one. Each position is written once. */
    void (*persist_epoch)(void *context, uint64_t epoch, uint32_t position, struct slice bytes,
                          struct slice finalization);
    /* The newest certificate: replaces an older or smaller one. `signatures` ascend by member. */
    void (*persist_certified)(void *context, const struct checkpoint *checkpoint,
                              const struct checkpoint_signature *signatures, uint32_t count);
    void (*persist_proof)(void *context, uint32_t member, struct slice proof);
    /* The snapshot that the state of the newest height names, in one transaction with that height; then its chunks, one by one. */
    void (*persist_snapshot)(void *context, const struct record_snapshot *record);
    void (*persist_chunk)(void *context, struct slice chunk);
    /* Repairs a row with bytes that match its hash: a batch's header, body and contents, or a block, leaf or page. */
    void (*mend)(void *context, const struct damage *damage, const struct slice pieces[3]);
    /* Offers a recomputed leaf, which repairs the stored one if damaged. */
    void (*recall_leaf)(void *context, uint64_t index, struct slice bytes, const struct hash *leaf_hash);
    /* Stores a page (machine_page), also during a replay; and makes it the snapshot's next chunk (machine_shared). */
    bool (*persist_page)(void *context, uint64_t height, const struct hash *leaf, struct slice bytes);
    void (*persist_shared)(void *context, const struct hash *leaf);

    /* A member is downloading this snapshot, which should outlive newer ones. May be NULL. */
    void (*hold_snapshot)(void *context, uint32_t member, uint64_t height);

    /* --- Reads. Slices are valid until the next call to any port. STATUS_NOT_FOUND if absent, STATUS_CORRUPT if
     * damaged. --- */
    enum status (*read_batch)(void *context, const struct hash *hash, struct slice *ret_header,
                              struct slice *ret_body, struct slice *ret_contents);
    /* The hash of an executed batch of a lane. */
    enum status (*read_lane)(void *context, uint32_t member, uint64_t seq, struct hash *ret_hash);
    /* The seq of a lane's first executed batch after `seq`. Renewals leave gaps. */
    enum status (*read_next)(void *context, uint32_t member, uint64_t seq, uint64_t *ret_next);
    /* An executed block; its finalization is empty when a later block's covers it. */
    enum status (*read_height)(void *context, uint64_t height, struct slice *ret_block,
                               struct slice *ret_finalization);
    enum status (*read_epoch)(void *context, uint64_t epoch, uint32_t position, struct slice *ret_bytes,
                              struct slice *ret_finalization);
    /* A log leaf, even one written in this step. */
    enum status (*read_leaf)(void *context, uint64_t index, struct slice *ret_bytes);
    /* The newest stored snapshot at or below height `most`, and a snapshot's chunk. */
    enum status (*read_snapshot)(void *context, uint64_t most, struct record_snapshot *ret_record);
    enum status (*read_chunk)(void *context, uint64_t height, uint64_t index, struct slice *ret_chunk);
    /* A node of the log's tree, for proofs (crypto/merkle.h). */
    merkle_read *read_node;
    /* The k-th damaged row awaiting repair. */
    enum status (*read_damage)(void *context, uint32_t k, struct damage *ret_damage);

    /* The log's newest gap, and storing a piece of it if it is true, as in ledger/gaps.h. Both may be NULL. */
    enum status (*find_gap)(void *context, struct log_gap *ret_gap);
    enum status (*fill_gap)(void *context, uint64_t end, struct slice piece);
};

struct replica_ports {
    struct replica_storage storage;

    void *context; /* for the calls below */
    /* Best effort, whole frames, in order per peer while a link lasts. `to` is a member or REPLICA_EVERYONE (all
     * others). Copied. */
    void (*send)(void *context, uint32_t to, struct slice frame);

    void (*event)(void *context, const struct replica_event *event);
    /* Gets the events instead while the replica is being restored. May be NULL. */
    void (*replayed)(void *context, const struct replica_event *event);
    /* The next items of the batch that is being executed, refused ones included; called at least once for each batch.
     * It must not use the replica or its storage. May be NULL. */
    void (*executed)(void *context, uint32_t member, uint64_t seq, const struct item *items, uint32_t count);
    /* May be NULL. */
    void (*trace)(void *context, const struct agreement_trace *trace);

    /* Receives a snapshot from peers (replica/arrive.c); both are NULL if the owner cannot restart from one.
     * `arrives` passes the verified certificate (wire/certificate.h) and must discard any earlier download; it
     * returns STATUS_NO_SPACE if the snapshot won't fit. `arrived` passes the bytes in order. EVENT_SNAPSHOT follows
     * once they are complete and verified. */
    enum status (*arrives)(void *context, struct slice certificate, const struct record_snapshot *record);
    void (*arrived)(void *context, struct slice bytes);
};

#endif
