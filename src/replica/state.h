/* The replica's own state; private to this room. */
#ifndef REPLICA_STATE_H
#define REPLICA_STATE_H

#include "agreement/agreement.h"
#include "lane/lane.h"
#include "partition/clocks.h"
#include "partition/monitor.h"
#include "replica/engine.h"
#include "replica/own.h"
#include "replica/replica.h"
#include "wire/frame.h"
#include "wire/handover.h"
#include "wire/snapshot.h"

/* Final blocks that wait for batches before they can be executed. With more than the backlog of them this member
 * takes nothing more from the agreement until it has caught up: what one message can then still make final is a
 * range, and all views that are not final yet. */
enum {
    EXECUTION_BACKLOG_MAX = 2 * RANGE_BLOCKS_MAX,
    EXECUTION_QUEUE_MAX = EXECUTION_BACKLOG_MAX + RANGE_BLOCKS_MAX + VIEWS_UNFINALIZED_MAX,
};
/* Valid batches of one lane whose ancestors or deps are still on their way: each lane has room of its own. */
enum { HELD_LANE_MAX = 64 };
#define HELD_LANE_BYTES_MAX ((size_t)16 * 1024 * 1024)
/* Batches of one lane asked for ahead when it is behind. */
enum { FETCH_WINDOW = 32, WANT_ATTEMPTS_MAX = 16 };
/* Heights whose checkpoint is remembered, to judge attestations that come late or early. */
enum { ATTESTED_HEIGHTS = 32 };

/* Bytes in pool memory; none: NULL. */
struct kept {
    uint8_t *data;
    size_t bytes;
};
static inline struct slice slice_of_kept(struct kept kept) { return slice_of(kept.data, kept.bytes); }

/* A snapshot on its way from others (arrive.c). */
struct arriving {
    struct member_set passed; /* those that had none, or lied, or stopped */
    struct member_set liars;  /* those that are proven to */
    uint32_t without;         /* how many had none */
    uint32_t peer;            /* who is asked */
    bool is_offered;          /* its certificate is the one of `record` */
    uint64_t begun_us;        /* when that one was asked first, or answered last; 0: nobody is asked */
    uint64_t asked_us;
    uint64_t stuck_height; /* the newest final height, and since when it is that while others are ahead */
    uint64_t stuck_us;
    struct record_snapshot record; /* that is being fetched; height 0: none is known */
    struct snapshot_hasher hasher; /* of what has come */
    struct member_set givers;      /* of that */
    bool is_single;                /* somebody among several lied: from now on all has to come from one */
    bool is_here;
};

struct queued_block {
    struct hash hash;
    uint64_t view;
    uint64_t height;
    struct kept bytes;
    struct kept finalization; /* may be none */
};

struct held {
    struct header *header; /* NULL: free. Pool memory */
    struct hash hash;
    struct tip root;           /* what it waits for in the end, which is not here; seq 0: a clock, or room */
    struct slice header_bytes; /* all three are in `memory` */
    struct slice body;
    struct slice contents;
    uint8_t *memory; /* pool memory */
    size_t bytes;
};

/* The batches of one lane that are on hold. */
struct hold {
    struct pool pool;
    uint32_t count;
    size_t bytes;
    struct held places[HELD_LANE_MAX];
};

/* Why a batch is wanted. What a lane's batches refer to is charged to that lane (its member number). */
enum { WANTED_BY_FINAL = MEMBERS_MAX, WANTED_BY_PROPOSAL, WANTED_BY_ACK };

/* A batch that is wanted. A zero hash: whatever the asked one goes along with at that seq. */
struct want {
    struct tip tip; /* seq 0: free */
    uint64_t due_us;
    uint32_t attempts;
    uint32_t asked; /* whom last */
};

struct attestation {
    struct checkpoint checkpoint; /* height 0: none */
    uint8_t signature[SIGNATURE_BYTES];
    bool verified; /* signature good and the root is ours */
};

struct stored_proof {
    struct slice bytes; /* pool memory */
    struct hash hash;
    bool fork;
    bool in_chain; /* a final block carries it */
};

/* What a member sent whose signature did not hold (forged.c). */
struct forgeries {
    uint64_t spent;    /* of what it may send */
    uint64_t since_us; /* when that was */
    uint64_t ignored_until_us;
    uint32_t pauses; /* in a row, after the first */
};

struct peer_state {
    struct forgeries forged;
    uint32_t proofs;
    struct stored_proof proof[PROOFS_PER_MEMBER_MAX];
    bool recovered;                /* its answer to an amnesiac counts */
    uint64_t asked_us;             /* when it asked last what it signed itself; 0 never */
    uint64_t asks_since_us;        /* since when it has been asking */
    uint64_t recover_answered_us;  /* when it was answered last as an amnesiac itself */
    uint64_t heartbeat_replied_us; /* when a heartbeat of it was answered last */
    struct renewal renewal;        /* its newest request for another life of its lane */
    bool has_renewal;
    uint64_t waits_for;       /* the view that it waits for before it votes again; 0: none */
    uint64_t waited_height;   /* the height at which this member began to wait with it */
    int64_t allowance;        /* bytes that it may be sent (reply.c); below zero: a debt */
    uint64_t allowance_us;    /* when that was; 0: never yet */
    struct member_set missed; /* whom it does not hear, as it said itself (relay.c) */
    uint64_t missed_until_us; /* so long that holds */
    uint64_t carried_us;      /* when a vote of it came over somebody else */
};

/* A renewal of this member's lane that is in progress (renew.c). */
struct renewing {
    uint64_t nonce; /* of the newest request; 0: there is none */
    /* When it was wanted first, or last got on with what is left of the old life; 0: it is not wanted. */
    uint64_t since_us;
    uint64_t executed; /* how far that was then */
    uint64_t say_us;   /* when it is asked for again */
};

/* What the members other than a lane's owner may have to be told of it (ack.c). */
struct acks {
    uint64_t due_us;            /* when that is looked at; 0: nothing is waited for */
    uint64_t seen[MEMBERS_MAX]; /* the lanes' tips a delta before */
    uint64_t told[MEMBERS_MAX];
};

/* Since when the first batch of a lane that the newest cut lacks has been waiting. */
struct lag {
    uint64_t next; /* its place; 0: none was seen */
    uint64_t since_us;
};

/* Batches that this member's lane abandoned when it restarted; their items are resubmitted. */
struct abandoned {
    uint32_t first;
    uint32_t count;
    struct hash hashes[LANE_OUTSTANDING_MAX];
};

/* Batches that a lane left behind when it began again, and that are in the ledger: their owner may lack them. */
enum { LEFTOVERS_MAX = 256 };
struct leftover_search {
    uint32_t next;
    struct {
        struct tip tip; /* seq 0: free */
        uint32_t attempts;
        uint64_t due_us;
    } of[LEFTOVERS_MAX];
};

/* The handover of the epoch before, until enough have signed it. */
struct pending_handover {
    bool is_open;
    struct checkpoint checkpoint;
    struct merkle_frontier log; /* before the two last leaves */
    uint8_t state[RECORD_STATE_BYTES_MAX];
    size_t state_bytes;
    struct member_set signers;
    uint8_t signatures[MEMBERS_MAX][SIGNATURE_BYTES];
    uint64_t ask_us; /* when the others are asked again for the oldest that is missing */
};

struct replica {
    struct genesis genesis;
    struct hash chain;
    uint32_t self;
    uint32_t members;
    uint32_t quorum;
    uint8_t secret[SECRET_BYTES];
    uint8_t next_secret[SECRET_BYTES]; /* kept ready for an epoch in which this member has another key */
    bool has_next_secret;
    uint8_t old_secret[SECRET_BYTES]; /* of the key before */
    bool has_old_secret;
    /* The secret of this member's key in the roster; NULL: it is not in it, and signs nothing. */
    const uint8_t *signer;
    struct roster roster;   /* of the epoch that runs */
    struct roster previous; /* of the one before; of the first epoch in the first */
    uint32_t heads;         /* members in the roster */
    struct keyring keyring;
    struct ed25519_tables *key_tables; /* NULL: none */
    struct pending_handover pending;
    uint64_t handovers;       /* those of the epochs below this one are kept */
    struct handover handover; /* scratch */
    bool wants_history;       /* and no snapshot instead, as long as others have it */
    uint64_t delta_us;
    uint64_t heartbeat_us;
    struct replica_ports ports;
    struct replica_time now;

    struct machine *machine;
    const struct replica_engine *engine;
    struct external *external; /* NULL under the native engine */
    struct agreement *agreement;
    struct lanes lanes;
    struct pool pool; /* queued blocks and proofs; it has room for all there can be */

    struct cut final_cut;                  /* of the newest final block */
    struct cut executed_cut;               /* of the newest executed one */
    struct tip goals[MEMBERS_MAX];         /* per lane: the final batch that is asked for now; seq 0 for none */
    struct hash goal_entries[MEMBERS_MAX]; /* the entry of a block that each goal leads up to */
    struct cut scratch_cut;
    struct queued_block queue[EXECUTION_QUEUE_MAX];
    uint32_t queue_first;
    uint32_t queue_count;
    struct machine_batch *batches; /* scratch of one execution */
    size_t batches_count;

    struct hold *holds; /* members of them */
    uint32_t held_count;
    bool retry;               /* something changed that held batches may have waited for */
    struct want *wants;       /* members rows of replica_want_row, by the lane that is asked for */
    uint32_t *wants_by_lane;  /* how many of each row are in use */
    uint64_t wants_due_us;    /* none is due before */
    uint64_t range_asked_us;  /* when a range was asked for that has not come; 0: none */
    uint32_t range_peer;      /* whom */
    uint64_t range_height;    /* the newest final height when this member was seen to be behind */
    uint64_t range_behind_us; /* since when it is behind without getting on */
    struct member_set dirty;  /* lanes whose tip moved since their owners were told */
    struct acks acks;
    bool lanes_moved; /* whether there is work has to be looked at again */

    struct own own; /* the batch that is being filled, and own items on their way */
    bool own_lost;  /* an own batch of the ledger could not be put back */
    uint64_t available_seq;
    uint64_t tick_batch_us; /* when the last empty batch was written, monotonic */

    struct replica_peer *known; /* members of them; small and apart, because every input goes over all of them */
    /* Members of them; the own entry holds own attestations and proofs against this member. */
    struct peer_state *peers;
    struct attestation *attestations; /* one of each member for each height modulo that */
    struct checkpoint checkpoints[ATTESTED_HEIGHTS];
    struct machine_member standing[ATTESTED_HEIGHTS][MEMBERS_MAX]; /* in the states of these heights */
    struct record_parameters parameters[ATTESTED_HEIGHTS];         /* in the same */
    struct checkpoint certified;
    struct checkpoint_signature certified_signatures[MEMBERS_MAX];
    uint32_t certified_count;
    bool certified_is_unsaved;
    struct machine_member certified_standing[MEMBERS_MAX]; /* in the state of that height, as far as it is known */
    struct record_parameters certified_parameters;         /* the same */
    uint64_t heartbeat_at_us;
    uint32_t heartbeats;
    struct monitor monitor;
    struct member_set reached; /* by a link, or over others: as the agreement was told */
    uint32_t carried;          /* how many are heard over others alone (relay.c) */
    uint64_t missed_until_us;  /* so long somebody misses somebody */
    struct clocks clocks;
    /* A quorum takes batches that are dated so far ahead of the monotonic clock, as far as is known. */
    int64_t taken_us;
    struct threshold threshold; /* of the newest executed height */

    uint64_t commit_due_us; /* of the writes that may wait; 0: there are none */
    bool must_commit;       /* before anything leaves */

    bool started;
    bool restoring;
    bool took_up;     /* it began with a snapshot: what executed blocks before it carried was not seen */
    bool recovering;  /* the others are asked what was signed; nothing is signed meanwhile */
    bool forgot;      /* amnesia: it is known, or as good as known, that something was */
    bool lane_closed; /* after amnesia, until the lane lives its next life */
    /* After amnesia the lane lives a life that this process asked for: nobody else can have newer. */
    bool is_sure;
    uint64_t copied_us; /* when somebody had, all the same; 0: never */
    bool diverged;      /* it has stopped, and follows the others no further */
    bool outdated;      /* that is because of the rules of the next epoch */
    uint64_t recover_nonce;
    uint64_t recover_at_us;
    uint64_t recover_since_us; /* since when they are asked */
    uint64_t recover_view;     /* the highest view that an answer named */
    uint64_t recover_done_us;  /* when enough answers were there; 0: not yet */
    struct renewing renewing;
    struct leftover_search leftovers;
    struct arriving arriving;
    struct abandoned abandoned;
    struct lag lags[MEMBERS_MAX];
    struct replica_counters counters;
    uint64_t heal_us;   /* when damaged rows are asked for next */
    uint32_t heals;     /* asked for, and not here yet */
    uint32_t heal_turn; /* whom to ask first */

    /* Scratch: decoded frame and objects of the step, and one outgoing frame. */
    struct frame *frame;
    struct frame *out;
    struct header *header;
    struct block *block;
    uint8_t *buffer;  /* FRAME_BYTES_MAX: the outgoing frame's encoding */
    uint8_t *scratch; /* FRAME_BYTES_MAX: what is joined for one outgoing frame */
};

/* defer.c: what a step wrote, sent and reported */
void replica_defer_write(struct replica *r);
void replica_defer_vote(struct replica *r, bool is_reserved);
void replica_defer_frame(struct replica *r, enum frame_type type);
void replica_defer_event(struct replica *r, enum replica_event_kind kind);

/* The key that the agreement votes with; NULL: none. */
static inline const uint8_t *replica_voter(const struct replica *r) {
    return r->engine->is_native ? r->signer : NULL;
}
static inline enum status replica_why_stopped(const struct replica *r) {
    return r->outdated ? STATUS_NEWER_RULES : STATUS_DIVERGED;
}

/* on_frame.c */
/* Into r->buffer. */
struct slice replica_encode(struct replica *r, const struct frame *frame);
void replica_send(struct replica *r, uint32_t to, struct slice frame);
void replica_send_frame(struct replica *r, uint32_t to, const struct frame *frame);
void replica_event(struct replica *r, const struct replica_event *event);
/* Everything that became possible by the input is done here, at the end of each input. */
void replica_settle(struct replica *r);

/* replica.c */
/* Says that this member begins to hear `member`, or hears it again: it answers with what may have been lost. */
void replica_greet(struct replica *r, uint32_t member);

/* submit.c: the own lane */
/* Signs a batch of `count` items, keeps it durably and sends it to everyone. */
void replica_emit_batch(struct replica *r, struct slice body, uint32_t count, struct slice contents);
/* Whether execution would take it, and nothing like it is on its way. */
enum status replica_check_own(const struct replica *r, const struct item *item, struct slice bytes);
/* The lane has restarted past everything signed in it. Queued items stay, at new positions. Items resubmitted from
 * abandoned batches are older, so they are emitted first. */
void replica_lane_began(struct replica *r);
/* Whether this member may sign the next position of its lane. It may not if it doesn't know what it signed before, if
 * nobody follows the lane any more, or if a batch for that position is on hold. */
bool replica_may_write(const struct replica *r);
/* Whether it may be signed now, or will be without anybody's doing: until then items wait. */
bool replica_will_write(const struct replica *r);
/* Emits what waits, as far as there are places for it. */
void replica_emit_due(struct replica *r);
/* Puts an item of this member's own accord into its lane and seals it, when it is up to date and may write. */
void replica_say(struct replica *r, const struct item *item);
void replica_answer_challenge(struct replica *r);
void replica_tell_time(struct replica *r);

/* epoch.c */
/* The secret for this member's key in that roster, current or next; NULL if it has neither. */
const uint8_t *replica_secret_in(const struct replica *r, const struct roster *roster);
/* The one of the epoch that ended last, the key before among them. A handover is no vote: signed twice it is the same. */
const uint8_t *replica_secret_of_ended(const struct replica *r);
void replica_take_roster(struct replica *r, const struct roster *roster);
/* `last` was executed and ends the epoch. `is_proven`: it has a finalization of its own. */
void replica_end_epoch(struct replica *r, const struct queued_block *last, bool is_proven);

/* The roster of this epoch, which is the one that runs or the one before; else NULL. */
const struct roster *replica_roster_of(const struct replica *r, uint64_t epoch);

/* resubmit.c */
/* Records this member's unexecuted batches, oldest first, before its lane restarts. */
void replica_resubmit_collect(struct replica *r);
/* Records one abandoned batch. */
void replica_resubmit_note(struct replica *r, const struct hash *batch);
/* Says again what is noted, once the lane may be signed in. */
void replica_resubmit(struct replica *r);

/* renew.c */
/* Whether the requests of a block are good: each by its signature, and against the cut that the block extends. */
enum status replica_check_renewals(const struct replica *r, const struct cut *cut, const struct block *block,
                                   const struct member_set *seals);
/* Those that are known and could be in a block that extends `cut`, without the lanes that it seals. */
void replica_add_renewals(const struct replica *r, const struct cut *cut, const struct member_set *seals,
                          struct block *block);
enum status replica_on_renewal(struct replica *r, uint32_t from, const struct frame *frame);
/* A block that carries it was executed; the executed cut says where the next life begins. */
void replica_renewed(struct replica *r, const struct renewal *renewal);
void replica_renew_tick(struct replica *r);
/* Handles a stored batch at a position that its lane has abandoned. */
void replica_left_over(struct replica *r, const struct tip *tip);
/* Its owner has it. */
void replica_taken_back(struct replica *r, const struct tip *tip);
/* Hands members what is left of their former lives. */
void replica_leftovers_tick(struct replica *r);
/* They were signed with a key that is its owner's no more, and are void. */
void replica_drop_leftovers(struct replica *r, uint32_t member);

/* wait.c */
enum status replica_on_wait(struct replica *r, uint32_t from, const struct frame *frame);
void replica_wait_tick(struct replica *r);

/* handover.c */
/* The epoch before this one has ended with this checkpoint. */
void replica_handover_begin(struct replica *r, const struct checkpoint *checkpoint);
void replica_handover_signed(struct replica *r, uint32_t member, const struct checkpoint *checkpoint,
                             const uint8_t signature[SIGNATURE_BYTES]);
/* After restoring: the ledger may have it. */
void replica_handover_start(struct replica *r);
void replica_handover_tick(struct replica *r);
uint64_t replica_handover_deadline_us(const struct replica *r);
/* The roster of the epoch before this one, which is not the first, once its handover is kept. */
enum status replica_roster_before(struct replica *r, struct roster *ret_roster);
enum status replica_on_fetch_handover(struct replica *r, uint32_t from, uint64_t epoch);
/* Of any epoch whose beginning has a handover here. */
enum status replica_roster_at(struct replica *r, uint64_t epoch, struct roster *ret_roster);
enum status replica_on_handover(struct replica *r, struct slice bytes);

/* ack.c */
/* Tells the owners of the lanes that moved. */
void replica_ack(struct replica *r);
void replica_ack_tick(struct replica *r);
/* What was told may have been lost with a link or in a full queue. */
void replica_ack_again(struct replica *r);
/* This member may have missed some. */
void replica_ack_to(struct replica *r, uint32_t member);
uint64_t replica_ack_deadline_us(const struct replica *r);

/* forged.c */
/* A signature in a frame of this member, so long, did not hold. */
void replica_forged(struct replica *r, uint32_t from, size_t bytes);
/* Whether it is not listened to now. */
bool replica_ignores(const struct replica *r, uint32_t member);

/* relay.c */
/* A link went up or down. */
void replica_look_at_links(struct replica *r);
/* With each heartbeat. */
void replica_missed_tick(struct replica *r);
enum status replica_on_missed(struct replica *r, uint32_t from, const struct frame *frame);
/* A vote of the member came over somebody else. */
void replica_was_carried(struct replica *r, uint32_t member);
/* The number of what the decoded frame says, when its author is `from` and somebody misses that one; else 0. */
uint64_t replica_own_word(struct replica *r, uint32_t from);
/* Passes it on to those who miss `from`. */
void replica_pass_on(struct replica *r, uint32_t from, uint64_t word, struct slice bytes);

/* level.c */
void replica_watch_start(struct replica *r);
void replica_watch_clock(struct replica *r, uint32_t from, const struct tip *tip, uint64_t dated_us);
void replica_watch_heard(struct replica *r, uint32_t from);
/* With each heartbeat: which dates a quorum takes. */
void replica_watch_dates(struct replica *r);
void replica_watch_tick(struct replica *r);
void replica_watch_threshold(struct replica *r, const struct checkpoint *checkpoint);

/* hold.c */
const struct held *replica_held(const struct replica *r, const struct tip *tip);
bool replica_holds_back(const struct replica *r, const struct tip *tip);
bool replica_hold(struct replica *r, const struct header *header, const struct hash *hash, struct slice header_bytes,
                  struct slice body, struct slice contents, const struct tip *root);
void replica_release(struct replica *r, struct held *held);
void replica_release_all(struct replica *r, uint32_t member);

/* on_batch.c */
enum status replica_on_batch(struct replica *r, uint32_t from, const struct frame *frame);
/* For a verified batch that came as a transaction, with its header in r->header: as lanes_offer and lanes_adopt. One that is
 * adopted again is persisted again. */
enum status replica_offer_batch(struct replica *r, const struct tip *tip, const struct frame *frame);
enum status replica_adopt_batch(struct replica *r, const struct tip *tip, const struct frame *frame);
enum status batch_check_rules(const struct replica *r, const struct header *header, struct slice body);
void replica_retry_held(struct replica *r);
void replica_accepted(struct replica *r, const struct batch *batch);
enum status replica_check_batch(struct replica *r, struct slice header, struct slice body, struct slice contents,
                                struct header *ret_header, struct hash *ret_hash);

/* fetch.c */
void replica_want_final(struct replica *r, const struct tip *entry);
void replica_want_notarized(struct replica *r, const struct tip *entry);
void replica_goal_came(struct replica *r, const struct header *header, const struct hash *hash, enum status offered);
uint32_t replica_want_row(uint32_t members);
void replica_want(struct replica *r, const struct tip *tip, uint32_t why, uint64_t delay_us);
void replica_want_lane(struct replica *r, uint32_t member, uint64_t seq, uint64_t delay_us);
/* `tip` by its hash, and what is before it by its place. */
void replica_want_up_to(struct replica *r, const struct tip *tip, uint32_t why, uint64_t delay_us);
void replica_fetch_tick(struct replica *r);
void replica_drop_wants(struct replica *r, uint32_t member);
void replica_got(struct replica *r, const struct tip *tip);
/* Whether somebody was asked for this batch, which is not here yet. */
bool replica_asked_for(struct replica *r, const struct tip *tip);
enum status replica_on_fetch_batch(struct replica *r, uint32_t from, const struct tip *tip);
enum status replica_send_range(struct replica *r, uint32_t to, uint64_t height);
enum status replica_on_fetch_range(struct replica *r, uint32_t from, uint64_t height);
void replica_ask_range(struct replica *r);
void replica_got_range(struct replica *r, uint32_t from);

/* heal.c */
/* Leaves that were computed again: all of a restored height, and the last one of a snapshot. */
void replica_recall_leaf(struct replica *r, uint64_t index, struct slice bytes, const struct hash *hash);
void replica_recall_state(struct replica *r);
void replica_heal_tick(struct replica *r);
/* `hash` is that of r->header, which was read from the frame. */
bool replica_heal_batch(struct replica *r, const struct frame *frame, const struct hash *hash);
bool replica_heal_block(struct replica *r, struct slice block);
enum status replica_on_fetch_leaf(struct replica *r, uint32_t from, uint64_t index);
enum status replica_on_leaf(struct replica *r, const struct frame *frame);

/* reply.c */
/* Whether a question of this member is answered now; takes what any answer costs at least. */
bool replica_may_reply(struct replica *r, uint32_t from);
bool replica_may_reply_to_heartbeat(struct replica *r, uint32_t from);
/* So much was sent to `to`, unless that is everyone. */
void replica_charge(struct replica *r, uint32_t to, size_t bytes);

/* arrive.c */
enum status replica_on_fetch_snapshot(struct replica *r, uint32_t from, const struct frame *frame);
enum status replica_on_snapshot(struct replica *r, uint32_t from, const struct frame *frame);
void replica_arrive_tick(struct replica *r);
/* Whether the history is not worth asking for, because a snapshot is on its way to a member that has none. */
bool replica_awaits_snapshot(const struct replica *r);

/* payload.c: what the agreement asks about the payload of blocks */
void replica_build(void *context, const struct hash *parent, struct block *block);
enum status replica_check(void *context, const struct block *block);
enum status replica_lanes_sealed_by(struct replica *r, const struct block *block, struct member_set *ret_seals);
bool replica_holds_payload(void *context, const struct hash *block);
void replica_fetch_payload(void *context, const struct hash *block);
/* Those that no final block carries. */
void replica_add_proofs(struct replica *r, struct block *block);
uint64_t replica_timely_seq(const struct replica *r, uint32_t member, uint64_t last);
void replica_look_for_work(struct replica *r);

/* execute.c */
size_t replica_queue_bytes(uint32_t members);
void replica_finalized(void *context, const struct agreement_block *block, struct slice finalization);
bool replica_execute_next(struct replica *r);
void replica_queue_drop_first(struct replica *r);
enum status replica_queue_block(struct replica *r, const struct hash *hash, const struct block *block,
                                struct slice bytes, struct slice finalization);

/* attest.c */
void replica_attest(struct replica *r, const struct checkpoint *checkpoint);
enum status replica_on_attestation(struct replica *r, uint32_t from, const struct frame *frame);
void replica_save_certified(struct replica *r);
/* Of the newest height; NULL if this member cannot sign it now. */
const struct attestation *replica_own_attestation(struct replica *r);
/* Fills r->out. */
const struct frame *replica_signature_frame(struct replica *r, const struct checkpoint *checkpoint,
                                            const uint8_t signature[SIGNATURE_BYTES]);
void replica_send_attestation(struct replica *r, uint32_t to);
void replica_send_signature(struct replica *r, uint32_t to, const struct checkpoint *checkpoint,
                            const uint8_t signature[SIGNATURE_BYTES]);

/* misbehaviour.c */
size_t replica_proofs_bytes(uint32_t members);
/* Whether it is kept, and no final block carries it. */
bool replica_proof_waits(struct replica *r, struct slice bytes);
/* Whether this proof of a block is an external engine's report (wire/report.h). */
bool replica_is_report(const struct replica *r, struct slice bytes);
void replica_proof_final(struct replica *r, struct slice bytes);
/* The block that carried it is void: it is to be carried again. */
void replica_proof_void(struct replica *r, struct slice bytes);
/* One of the ledger, after the final blocks: whether one of them before the snapshot carried it, too. */
void replica_proof_restored(struct replica *r, struct slice bytes);
/* Those against this member can't be judged any more. */
void replica_drop_proofs(struct replica *r, uint32_t member);
void replica_fork_seen(struct replica *r, struct slice header, const struct hash *rival);
void replica_votes_seen(void *context, const struct vote *a, const struct vote *b);
enum status replica_take_proof(struct replica *r, struct slice bytes, bool forward);
/* Another height is executed: nobody waits for blocks of those whom it convicts. */
void replica_pass_over_liars(struct replica *r);

/* recover.c */
bool replica_is_forgetful(const struct replica *r);
/* Nothing that was signed before the loss can matter any more? Then it is over. */
void replica_recover_settle(struct replica *r);
/* Whether all that it signed before a loss was in views below `view` of the epoch that runs. */
bool replica_signed_before(const struct replica *r, uint64_t view);
/* Another number than all before: never 0. */
uint64_t replica_nonce(const struct replica *r);
void replica_send_held(struct replica *r, uint32_t to, const struct held *held);
void replica_recover_tick(struct replica *r);
/* Amnesia: nothing more is signed before the others were asked, about the epoch that runs. */
void replica_forget(struct replica *r);
/* Somebody showed a signature of this member that it does not remember: amnesia, too, if it was not known yet. */
void replica_reminded(struct replica *r);
enum status replica_on_recover(struct replica *r, uint32_t from, uint64_t nonce);
enum status replica_on_recovered(struct replica *r, uint32_t from, const struct frame *frame);

#endif
