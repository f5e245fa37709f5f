/* The replica: one member without I/O. Frames, ticks, link changes and submissions go in; ports (replica/ports.h)
 * take what must be kept and sent. The daemon and the simulator run this very code.
 *
 * It joins the lanes, the agreement, the machine and the checkpoints:
 *     batches -> lanes -> cut -> agreement -> finalized blocks -> machine -> log -> checkpoint -> certificate
 * Never called from two threads. Nothing here blocks. */
#ifndef REPLICA_REPLICA_H
#define REPLICA_REPLICA_H

#include "machine/machine.h"
#include "quorum/tally.h"
#include "replica/ports.h"

struct replica;

struct replica_config {
    const struct genesis *genesis; /* copied */
    uint32_t self;
    const uint8_t *secret; /* SECRET_BYTES, copied */
    /* Secret of this member's proposed next key. Copied; may be NULL. */
    const uint8_t *next_secret;
    /* Secret of the previous key, used only to sign its epoch's handover. Copied; may be NULL. */
    const uint8_t *old_secret;
    /* The newest roster that handovers have proven to a member whose ledger is behind it; may be NULL. */
    const struct roster *learned;
    bool wants_key_tables;   /* worthwhile when running for more than a few blocks */
    bool wants_history;      /* a newcomer fetches the full history, if peers still have it */
    bool leaves_lane_alone;  /* for a simulated liar, whose batches and renewals are signed elsewhere */
    bool leaves_draws_alone; /* for one that has secrets of its own for spot checks */
    bool is_unguarded;       /* for a liar: it signs on beside a twin */
    uint64_t delta_us;       /* expected bound on message delay; 0: 100 ms */
    uint64_t heartbeat_us;   /* 0: 250 ms */
};

/* `mono_us` never goes backwards and drives the timers. `wall_us` (since the Unix epoch) dates batches. */
struct replica_time {
    uint64_t mono_us;
    uint64_t wall_us;
};

/* Region for replica_init: zeroed, aligned to 16, mostly never touched. */
size_t replica_bytes(const struct replica_config *config);
struct replica *replica_init(void *memory, size_t bytes, const struct replica_config *config,
                             const struct replica_ports *ports);

/* --- Restoring from a ledger: before replica_start, in this order, each in ascending order. A status other than OK
 * means that the ledger is corrupt (STATUS_CORRUPT) or of another chain; then the replica must not be started. --- */
/* Restores a snapshot in place of all heights up to its own, so it must come first. The bytes must match `certified`,
 * the record proven by a certificate (verifier/snapshot.h). `finalization`, of the snapshot's block, may be empty,
 * but then this member cannot propose on top of that block. Fails as snapshot_check and machine_load do, with
 * STATUS_CONFLICT for the wrong height, or with STATUS_CORRUPT for another block's finalization.
 *
 * The ledger must hold the leaf machine_state_record and the nodes machine_log_before. Nothing earlier is needed;
 * peers' requests for it go unanswered. A member that takes its own lane from a snapshot starts with amnesia, since
 * it cannot know what it signed later. */
enum status replica_restore_snapshot(struct replica *replica, struct slice bytes,
                                     const struct record_snapshot *certified, struct slice finalization) MUST_USE;
/* Call after restoring a snapshot if the ledger still has the full history. */
void replica_restore_past(struct replica *replica);
/* Call whenever the ledger has pruned executed batches. */
void replica_pruned(struct replica *replica);
/* Whether to fetch the leaves that the log lacks, in the background. The wish lapses once there are none, or the
 * storage fails, and repeating it is cheap. */
void replica_want_past(struct replica *replica, bool is_wanted);
/* The end of the gap in the log that all other members have said they can't fill; 0: there is none. */
uint64_t replica_lost_before(const struct replica *replica);
/* Replays a height, reading its batches through read_batch, and compares the root with the recorded one. */
enum status replica_restore_height(struct replica *replica, uint64_t height, struct slice bytes,
                                   struct slice finalization, const struct checkpoint *expected) MUST_USE;
/* Unexecuted batches, in the order they were persisted. */
enum status replica_restore_batch(struct replica *replica, struct slice header, struct slice body,
                                  struct slice contents) MUST_USE;
/* A queued item and the hash of its bytes. STATUS_BAD_HASH if only the content is damaged: retry without it. */
enum status replica_restore_waiting(struct replica *replica, uint64_t number, const struct hash *hash,
                                    struct slice item, struct slice content) MUST_USE;
enum status replica_restore_block(struct replica *replica, const struct hash *hash, struct slice block) MUST_USE;
enum status replica_restore_certificate(struct replica *replica, struct slice certificate) MUST_USE;
enum status replica_restore_vote(struct replica *replica, const struct vote *vote) MUST_USE;
enum status replica_restore_certified(struct replica *replica, const struct checkpoint *checkpoint,
                                      const struct checkpoint_signature *signatures, uint32_t count) MUST_USE;
enum status replica_restore_proof(struct replica *replica, struct slice proof) MUST_USE;
/* How well the ledger remembers our signatures. */
enum replica_memory {
    MEMORY_WHOLE, /* apparently complete; peers are still asked */
    MEMORY_NEW,   /* the key is known never to have signed; peers are not asked */
    /* The lane has not been renewed since an earlier amnesia, but later votes are known. */
    MEMORY_LANE_LOST,
    /* Amnesia: the ledger was lost, or is a copy that may be older than what was signed. */
    MEMORY_LOST,
    /* The ledger is complete, but a damaged height kept the rest from being loaded. Nothing is signed, except
     * checkpoints. The owner starts anew once that height has been fetched again. */
    MEMORY_UNREAD,
};
/* After amnesia nothing is signed until q members have replied, and the lane is closed (docs/trust/protocol.md 2). While it
 * stays closed, later starts must pass at least MEMORY_LANE_LOST. Failure to restore one of our own batches also
 * counts as amnesia. */
void replica_start(struct replica *replica, struct replica_time now, enum replica_memory memory);

/* --- Inputs --- */
void replica_on_frame(struct replica *replica, struct replica_time now, uint32_t from, struct slice bytes);
void replica_on_link(struct replica *replica, struct replica_time now, uint32_t member, bool up);
/* The member supports all rules up to `newest` (base/rules.h). */
void replica_on_rules(struct replica *replica, uint32_t member, uint32_t newest);
/* Handovers have proven that the group has come to this roster, as `learned` in the configuration does. */
void replica_learn(struct replica *replica, const struct roster *roster);
void replica_on_tick(struct replica *replica, struct replica_time now);
/* When replica_on_tick is wanted at the latest, on the monotonic clock. */
uint64_t replica_deadline_us(const struct replica *replica);

/* Queues one encoded item. `content` must be empty or match the item's content hash. The next replica_flush normally
 * batches it; if the lane is temporarily unwritable or nearly full, it waits durably. On STATUS_OK, `ret_seq` and
 * `ret_index` give its future position, unless the lane is renewed first. Refusals:
 * - whatever execution would refuse in the committed state (machine_check_item), or as a duplicate of an item in
 *   flight;
 * - decoding errors, and STATUS_TOO_LARGE or STATUS_BAD_HASH for the content;
 * - STATUS_BUSY: too many items are queued or in flight (replica/own.h);
 * - STATUS_HANDING_OVER: a reconfiguration while the previous epoch's handover lacks signatures here;
 * - STATUS_NEWER_RULES, STATUS_OLDER_RELEASE: proposes rules unknown to this release, or to a peer (replica_unready);
 * - STATUS_FORKED: this member's lane has forked, so nobody accepts its batches;
 * - STATUS_LANE_CLOSED: after amnesia;
 * - STATUS_NOT_ALLOWED: its key is not in the current roster;
 * - STATUS_DIVERGED, STATUS_NEWER_RULES: it has stopped for that reason. */
enum status replica_submit(struct replica *replica, struct replica_time now, struct slice bytes, struct slice content,
                           uint64_t *ret_seq, uint32_t *ret_index) MUST_USE;
/* The same for a caller that has the item both decoded and encoded. */
enum status replica_submit_hashed(struct replica *replica, struct replica_time now, const struct hashed_item *hashed,
                                  struct slice content, uint64_t *ret_seq, uint32_t *ret_index) MUST_USE;
/* A hint for the processor's cache: this item will be submitted soon. */
void replica_foresee(const struct replica *replica, const struct hashed_item *hashed);
/* Turns a vote (wire/juries/round.h) into its commitment, which this member opens by itself once voting has closed.
 * STATUS_NOT_ALLOWED without a key in the roster. */
enum status replica_hide_vote(const struct replica *r, struct item_tell *tell) MUST_USE;
/* Members not known to support these rules. They would stop at the move, so nobody may propose them until all members are ready. */
struct member_set replica_unready(const struct replica *replica, uint32_t rules);
/* Whether all of this member's items in flight fit its share of the state, so that none can be refused for lack of room.
 * Before rules 5 there are no shares, and this only means that they fit now. */
bool replica_is_sure_of_room(const struct replica *r);
/* Rewinding drops the items queued since `mark`, for atomic submissions. Marks nest, and expire at replica_flush. */
struct replica_mark {
    uint32_t items; /* queued */
    uint32_t bytes;
    uint32_t content_bytes;
    uint32_t batches;    /* needed for them; the last may still grow */
    uint32_t last_items; /* of that last one */
    uint32_t last_bytes;
    uint32_t last_content_bytes;
    uint32_t last_changes;
};
struct replica_mark replica_mark(const struct replica *replica);
void replica_rewind(struct replica *replica, struct replica_mark mark);
/* Signs, persists and sends the queued items as batches. Items that must wait are persisted individually. */
void replica_flush(struct replica *replica, struct replica_time now);
/* Whether all that was sent since the last flush and commit may leave without either (src/engine/core/replica/README.md, "Ordering contract"). Clients are
 * told nothing meanwhile; replica_deadline_us says when to ask again. An owner that never asks is just as correct. */
bool replica_may_defer(const struct replica *replica, struct replica_time now);

/* How far this member's lane will be durable after the next commit: up to the last queued item, or through its newest
 * batch (`index` UINT32_MAX). */
struct replica_place {
    uint64_t seq;
    uint32_t index;
};
static inline bool place_is_behind(struct replica_place place, struct replica_place other) {
    return place.seq != other.seq ? place.seq > other.seq : place.index > other.index;
}
struct replica_place replica_kept(const struct replica *replica);
/* Whether abandoned batches still wait to be resubmitted. */
bool replica_is_resubmitting(const struct replica *replica);
/* Whether an item was left out (EVENT_ITEM_MOVED) only because this member had said it before. */
static inline bool replica_was_said(enum status why) {
    return why == STATUS_DUPLICATE || why == STATUS_DUPLICATE_OBSERVATION || why == STATUS_UNKNOWN_OBSERVATION ||
           why == STATUS_QUESTION_EXISTS;
}
/* Visits queued items in order. Slices are valid during the call. */
typedef void replica_visit_waiting(void *context, struct replica_place place, struct slice item);
void replica_each_waiting(const struct replica *replica, replica_visit_waiting *visit, void *context);

/* --- Queries --- */
struct machine *replica_machine(struct replica *replica);

/* While so many final blocks wait to be executed, a member reads no votes. */
enum { EXECUTION_BACKLOG_MAX = 128 };

struct replica_lane {
    struct tip tip;         /* newest held */
    uint64_t committed_seq; /* executed */
    uint64_t begun;         /* its current life starts after this seq */
    uint64_t wall_us;       /* of the tip */
    bool forked;
    bool sealed;
};
struct replica_peer {
    bool link_up;
    uint32_t rules;     /* the newest it advertises; 0: unknown */
    bool has_reminded;  /* its reply to our recovery request has counted */
    uint64_t heard_us;  /* monotonic; 0 never */
    uint64_t forgot_us; /* monotonic: last seen stuck in recovery; 0 never */
    uint64_t view;
    uint64_t height;
    uint64_t certified;
    uint32_t proofs;
    uint64_t forged; /* frames with bad signatures */
    bool is_ignored; /* temporarily, because of those frames */
};
struct replica_counters {
    uint64_t items, batches, blocks, views_nullified, frames_in, frames_refused, fetches, proposals, votes;
    uint64_t replies_withheld; /* requests dropped by the rate limit */
};
struct replica_status {
    uint32_t self;
    bool is_member; /* its key is in the roster; otherwise it only follows */
    uint64_t epoch;
    uint64_t view;
    uint64_t finalized_height; /* agreed on; executed may lag while batches are fetched */
    uint64_t certified_height;
    bool is_mending; /* MEMORY_UNREAD */
    /* Waiting for recovery replies; nothing is signed meanwhile. */
    bool is_asking;
    bool recovering; /* asking after amnesia, which takes q replies */
    /* First view it may vote in after recovering from amnesia; otherwise 0. */
    uint64_t votes_from;
    /* A view whose certificate every member of its small group has lost, so only a successor can go on; otherwise 0. */
    uint64_t lost_view;
    bool is_stranded; /* every member of its small group has amnesia, so only a successor can go on */
    bool forgetful;   /* while set, a restart must assume amnesia again */
    bool lane_closed; /* after amnesia, until the lane is renewed */
    bool is_copied;   /* another process recently signed with our key */
    bool diverged;
    /* Stopped because the next epoch uses rules unknown to this release. */
    bool outdated;
    uint32_t outstanding; /* our unexecuted batches */
    uint32_t abandoned;   /* void batches awaiting resubmission */
    uint32_t waiting;     /* queued items */
    struct checkpoint checkpoint;
    struct replica_counters counters;
};
/* What another machine with this member's key does. From TWIN_GOES_ON on, this one is silent. */
enum replica_twin {
    TWIN_NONE,
    TWIN_ALLEGED, /* by more partners than the group can do without */
    TWIN_GIVES_WAY,
    TWIN_GOES_ON,
    TWIN_CONTRADICTS, /* what it has signed and this ledger would make a proof */
};
/* `ret_partners`: those who say that they serve the other. */
enum replica_twin replica_twin(const struct replica *replica, struct member_set *ret_partners);
/* Sets the secret of this member's proposed next key (copied; NULL: none). The current key signs until an epoch's
 * roster lists the new one. */
void replica_set_next_secret(struct replica *replica, const uint8_t *secret);
/* Sets the secret of the key before (copied; NULL: none). It signs only the handover of its last epoch. */
void replica_set_old_secret(struct replica *replica, const uint8_t *secret);

/* The roster of the current epoch. */
const struct roster *replica_roster(const struct replica *replica);
/* That of the epoch before, whose members stay validators of an external engine for one more height. If this member lacks
 * it, the result is empty or the current one. */
const struct roster *replica_previous_roster(const struct replica *replica);
/* The previous epoch's while its handover lacks signatures, else NULL. A member that has left may have the missing one, so
 * its link has to stay that long. */
const struct roster *replica_parting_roster(const struct replica *replica);
void replica_status(const struct replica *replica, struct replica_status *ret_status);
/* This member's local view of connectivity (docs/trust/protocol.md 6), which it announces through its lane. */
struct replica_reach {
    enum level level;
    uint64_t since_us;       /* monotonic time of the last level change */
    enum level seen;         /* instantaneous; `level` falls to it after a delay */
    uint64_t outage_in_us;   /* until this member takes its partition for an outage; UINT64_MAX: not as things are */
    struct member_set unmet; /* not heard since the start */
    uint32_t carried;        /* how many are heard only through others */
    struct member_set unreachable; /* at this moment */
    bool knows_clocks;             /* enough peers' clocks are known */
    int64_t clock_ahead_us;        /* if so, our offset from their median; negative: behind */
};
void replica_reach(const struct replica *replica, struct replica_reach *ret_reach);
/* Wipes every copy of a retired key's secret. */
void replica_drop_secret(struct replica *replica, const uint8_t key[KEY_BYTES]);
/* Progress towards a height's certificate. */
struct replica_share {
    uint64_t height; /* 0: nobody is known to have signed any such height */
    struct threshold threshold;
    struct member_set signers;
    uint32_t needed; /* signers */
    uint64_t weight; /* of the signers */
    uint64_t weight_total;
};
/* Finds the remembered height at or above `height` with the most signers; the newest wins ties. */
void replica_share(const struct replica *replica, uint64_t height, struct replica_share *ret_share);
void replica_lane(const struct replica *replica, uint32_t member, struct replica_lane *ret_lane);
void replica_peer(const struct replica *replica, uint32_t member, struct replica_peer *ret_peer);
/* The certificate of the highest certified height; STATUS_NOT_FOUND before the first. `ret_signatures` has room for
 * MEMBERS_MAX. */
enum status replica_certified(const struct replica *replica, struct checkpoint *ret_checkpoint,
                              struct checkpoint_signature *ret_signatures, uint32_t *ret_count) MUST_USE;
/* The roster for that certificate; NULL if it is older than the previous epoch. */
const struct roster *replica_certified_roster(const struct replica *replica);
/* The handover of an epoch that ended (wire/handover.h), valid until the next call; STATUS_NOT_FOUND until enough members have
 * signed it. */
enum status replica_handover(struct replica *replica, uint64_t epoch, struct slice *ret_bytes) MUST_USE;
/* The members as a case was sealed. It may read the ledger, but is done with `verdict` by then. STATUS_NOT_FOUND while a handover is
 * missing, or for a predecessor's unless they are the founders. `ret_roster` is undefined on failure. */
enum status replica_jurors(struct replica *replica, const struct record_belief *verdict,
                           struct roster *ret_roster) MUST_USE;
/* Member records at the certified height, by number. After a restart with an old certificate they may belong to
 * another height, so check them against the members root in the state record. */
const struct machine_member *replica_certified_standing(const struct replica *replica);
/* Likewise the parameters; check them against the parameters root. */
const struct record_parameters *replica_certified_parameters(const struct replica *replica);
/* The belief with every uncommitted batch that this member holds applied on top. */
enum status replica_local_belief(struct replica *replica, const struct question_id *id,
                                 struct record_belief *ret_belief) MUST_USE;
/* Batch `seq`, executed or held, in our version of the lane; or STATUS_NOT_FOUND. Slices are valid until the next
 * call on this replica. */
struct replica_batch {
    struct hash hash;
    struct slice header;   /* COSE_Sign1, see wire/header.h */
    struct slice body;     /* items */
    struct slice contents; /* for frame_contents_open */
};
enum status replica_batch(const struct replica *replica, uint32_t member, uint64_t seq,
                          struct replica_batch *ret_batch) MUST_USE;
/* The first seq after `seq` with such a batch, or 0. Renewals leave gaps. */
uint64_t replica_next_batch(const struct replica *replica, uint32_t member, uint64_t seq);
/* The encoded block (wire/block.h) that was executed as `height`; STATUS_NOT_FOUND. Valid as above. */
enum status replica_block(const struct replica *replica, uint64_t height, struct slice *ret_block) MUST_USE;
/* The certificate that names the newest certified snapshot of the ledger, and SNAPSHOT_FRAME_CHUNKS chunks of a snapshot from
 * `index` on. Empty if there is none; valid as above. */
struct slice replica_snapshot_certificate(struct replica *replica);
struct slice replica_snapshot_chunks(struct replica *replica, uint64_t height, uint64_t index);
/* For an empty replica whose ledger can't take the early history: it waits for a snapshot, however long. */
void replica_need_snapshot(struct replica *replica);
/* Verifies a peer's snapshot certificate from the genesis. STATUS_MISSING: it leaves out handovers, which are being
 * fetched now. */
enum status replica_snapshot_named(struct replica *replica, struct slice certificate,
                                   struct record_snapshot *ret_record) MUST_USE;
/* As merkle_inclusion_make, in this member's log. */
enum status replica_prove_leaf(const struct replica *r, uint64_t index, uint64_t size,
                               struct hash ret_proof[MERKLE_PROOF_MAX], size_t *ret_count) MUST_USE;
/* The k-th stored proof against a member; STATUS_NOT_FOUND past the last. */
enum status replica_proof(const struct replica *replica, uint32_t member, uint32_t index,
                          struct slice *ret_proof) MUST_USE;

#endif
