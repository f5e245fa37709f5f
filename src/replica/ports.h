/* Ports: everything that a replica asks of the world around it. The daemon joins them to a ledger and a transport,
 * the simulator to virtual ones.
 *
 * The ordering contract (as etcd-io/raft states it): whatever is handed to a persist function during a step must be
 * durable before anything that the same step or a later one hands to `send` leaves this member. The owner of the
 * ports therefore collects sends, commits the ledger once for as many steps as it likes (group commit), and only then
 * lets the sends go. If the commit fails nothing may be sent. The one exception is replica_may_defer. */
#ifndef REPLICA_PORTS_H
#define REPLICA_PORTS_H

#include "agreement/trace.h"
#include "crypto/merkle.h"
#include "wire/block.h"
#include "wire/checkpoint.h"
#include "wire/header.h"
#include "wire/record.h"
#include "wire/vote.h"

enum { REPLICA_EVERYONE = MEMBERS_MAX };

/* What happened, for the members of the house who watch: reads, metrics, waiting clients. */
enum replica_event_kind {
    EVENT_BATCH_AVAILABLE, /* own batch `seq`: acknowledged by 2q - n members */
    EVENT_BATCH_EXECUTED,  /* own batch `seq` is in an executed block at `height` */
    EVENT_CERTIFIED,       /* `height` has a certificate now */
    EVENT_EXECUTED,        /* `height` was executed */
    EVENT_BELIEF,          /* a question changed: `belief` */
    EVENT_REFUSED,         /* item `item` of own batch `seq` changed nothing: `status` */
    EVENT_MISBEHAVIOUR,    /* a proof against `member` became known */
    EVENT_PEER_REFUSED,    /* a frame of `member` was refused: `frame`, `status` */
    /* `member` sent too many signatures that do not hold: it is not listened to for a while. */
    EVENT_PEER_IGNORED,
    EVENT_LEVEL,     /* this member's own partition level has changed: `level` */
    EVENT_THRESHOLD, /* another threshold than before is in force from `height` on */
    EVENT_EPOCH,     /* the block at `height` was the last of its epoch: another one has begun */
    /* The epoch after `height` goes by rules that are not known here: this member has stopped. */
    EVENT_OUTDATED,
    /* The own lane is closed from now on, or has begun again, as replica_status tells; or is about to, because its
     * clock was ahead: `status` is STATUS_CLOCK_AHEAD then. */
    EVENT_LANE,
    EVENT_SNAPSHOT, /* the snapshot of `height` has arrived: this member can begin again with it */
    EVENT_DIVERGED, /* an honest majority has another root at `height`: this member has stopped */
};

struct replica_event {
    enum replica_event_kind kind;
    uint32_t member;
    uint64_t seq;
    uint64_t height;
    uint32_t item;
    enum status status;
    enum level level;
    const struct record_belief *belief;
    const char *frame; /* name of its type (wire/frame.h); NULL: it could not be read */
};

/* Something that a ledger holds and that does not match its hash any more. Until it is mended, reads of it say STATUS_CORRUPT. */
enum damage_kind { DAMAGE_BATCH, DAMAGE_BLOCK, DAMAGE_LEAF };
struct damage {
    enum damage_kind kind;
    uint32_t member; /* of a batch: whose lane */
    uint64_t number; /* the batch's place in it, the height of the block, the index of the leaf */
    struct hash hash;
};

/* What a replica asks of its ledger. The ledgers hand it out whole (ledger/ledger.h, ledger/memory.h). */
struct replica_storage {
    void *context;

    /* --- writes. Bytes are borrowed for the time of the call. They can't fail here: a ledger that fails remembers it
     * and fails the commit. --- */
    /* A valid batch with all its ancestors held; own ones come through here as well. `contents` is the frame's
     * encoded array. If the batch is kept already, it gets this signature and the contents that it never had. */
    void (*persist_batch)(void *context, const struct header *header, const struct hash *hash,
                          struct slice header_bytes, struct slice body, struct slice contents);
    /* An own item that is in no batch yet; `content` is empty when it has none. Numbers ascend, gaps are possible. */
    void (*persist_waiting)(void *context, uint64_t number, struct slice item, struct slice content);
    /* Those with lower numbers are in a batch now, which was handed over before in this step. */
    void (*forget_waiting)(void *context, uint64_t number);
    /* Own vote. */
    void (*persist_vote)(void *context, const struct vote *vote);
    void (*persist_certificate)(void *context, uint64_t view, enum vote_kind kind, struct slice certificate);
    /* A block that this member voted for or that a certificate names: not yet final. */
    void (*persist_block)(void *context, const struct hash *hash, uint64_t view, struct slice block);
    /* An executed height: the block, its finalization (empty when a later block's covers it), and the checkpoint to
     * be signed. Every leaf of the height was handed to persist_leaf before, each executed batch to persist_executed.
     * One transaction a height: leaves, executed and height of one block are never split by a commit. */
    void (*persist_leaf)(void *context, uint64_t index, struct slice bytes, const struct hash *leaf_hash);
    void (*persist_executed)(void *context, const struct hash *batch, uint64_t height);
    void (*persist_height)(void *context, uint64_t height, const struct hash *block_hash, struct slice block,
                           struct slice finalization, uint64_t time_us, const struct checkpoint *checkpoint);
    /* What belongs to the end of an epoch. Position 0: the handover, when enough have signed it. From 1 on, when its last
     * block has no finalization of its own: the blocks behind it, which are void; the last of them has the finalization. A position is
     * written once. */
    void (*persist_epoch)(void *context, uint64_t epoch, uint32_t position, struct slice bytes,
                          struct slice finalization);
    /* The newest certificate: replaces an older or smaller one. `signatures` ascend by member. */
    void (*persist_certified)(void *context, const struct checkpoint *checkpoint,
                              const struct checkpoint_signature *signatures, uint32_t count);
    void (*persist_proof)(void *context, uint32_t member, struct slice proof);
    /* The snapshot that the state of the newest height names, in one transaction with that height; then its chunks, one by one. */
    void (*persist_snapshot)(void *context, const struct record_snapshot *record);
    void (*persist_chunk)(void *context, struct slice chunk);
    /* What is damaged, bytes that have its hash: header, body and contents of a batch; or the block; or the leaf. */
    void (*mend)(void *context, const struct damage *damage, const struct slice pieces[3]);
    /* A leaf that is kept and was computed again: it is mended if it is damaged. */
    void (*recall_leaf)(void *context, uint64_t index, struct slice bytes, const struct hash *leaf_hash);
    /* A further one, which an earlier snapshot may have as well: a machine_page. */
    bool (*persist_page)(void *context, const struct hash *leaf, struct slice bytes);

    /* --- reads. Slices are valid until the next call of any port. STATUS_NOT_FOUND when it holds no such thing,
     * STATUS_CORRUPT when what it holds is damaged. --- */
    enum status (*read_batch)(void *context, const struct hash *hash, struct slice *ret_header,
                              struct slice *ret_body, struct slice *ret_contents);
    /* The hash of an executed batch of a lane. */
    enum status (*read_lane)(void *context, uint32_t member, uint64_t seq, struct hash *ret_hash);
    /* The place of the first executed batch of a lane behind `seq`: where a lane began again, places are left out. */
    enum status (*read_next)(void *context, uint32_t member, uint64_t seq, uint64_t *ret_next);
    /* An executed block; its finalization is empty when a later block's covers it. */
    enum status (*read_height)(void *context, uint64_t height, struct slice *ret_block,
                               struct slice *ret_finalization);
    enum status (*read_epoch)(void *context, uint64_t epoch, uint32_t position, struct slice *ret_bytes,
                              struct slice *ret_finalization);
    /* A leaf of the log, of this step's blocks too. */
    enum status (*read_leaf)(void *context, uint64_t index, struct slice *ret_bytes);
    /* The newest snapshot that is kept of a height of at most `most`, and a chunk of one. */
    enum status (*read_snapshot)(void *context, uint64_t most, struct record_snapshot *ret_record);
    enum status (*read_chunk)(void *context, uint64_t height, uint64_t index, struct slice *ret_chunk);
    /* A node of the log's tree, for proofs (crypto/merkle.h). */
    merkle_read *read_node;
    /* The k-th thing that was found to be damaged and is not mended yet. */
    enum status (*read_damage)(void *context, uint32_t k, struct damage *ret_damage);
};

struct replica_ports {
    struct replica_storage storage;

    void *context; /* of the two below */
    /* Best effort, whole frames, in order per peer while a link lasts. `to` is a member or REPLICA_EVERYONE (all
     * others). Copied. */
    void (*send)(void *context, uint32_t to, struct slice frame);

    void (*event)(void *context, const struct replica_event *event);
    /* May be NULL. */
    void (*trace)(void *context, const struct agreement_trace *trace);

    /* A snapshot that others hand over, for an owner that can begin again with one (replica/arrive.c); both are NULL for one that can't.
     * `certificate` names it (wire/certificate.h) and was verified; what was there of another one is to be dropped. Then its bytes come,
     * in order, and EVENT_SNAPSHOT once they are whole and the ones that are named. STATUS_NO_SPACE: there is no room for it. */
    enum status (*arrives)(void *context, struct slice certificate, const struct record_snapshot *record);
    void (*arrived)(void *context, struct slice bytes);
};

#endif
