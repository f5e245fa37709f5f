/* The replica's own state; private to this room. */
#ifndef REPLICA_STATE_H
#define REPLICA_STATE_H

#include "agreement/agreement.h"
#include "lane/lane.h"
#include "partition/clocks.h"
#include "partition/outage.h"
#include "replica/engine.h"
#include "replica/own.h"
#include "replica/replica.h"
#include "wire/frame.h"
#include "wire/handover.h"
#include "wire/snapshot.h"

/* The last message before the backlog is full can still finalize a range plus every unfinalized view. */
enum { EXECUTION_QUEUE_MAX = EXECUTION_BACKLOG_MAX + RANGE_BLOCKS_MAX + VIEWS_UNFINALIZED_MAX };
_Static_assert(EXECUTION_BACKLOG_MAX == 2 * RANGE_BLOCKS_MAX, "one range is fetched while another is executed");
/* Per-lane limit on valid batches waiting for ancestors or deps. */
enum { HELD_LANE_MAX = 64 };
#define HELD_LANE_BYTES_MAX ((size_t)16 * 1024 * 1024)
/* How many batches of a lane are fetched ahead: at most, and at first. */
enum { FETCH_WINDOW = 32, FETCH_WINDOW_FIRST = 4, WANT_ATTEMPTS_MAX = 16 };
/* Checkpoints kept for checking late or early attestations. */
enum { ATTESTED_HEIGHTS = 32 };

/* Bytes in pool memory; none: NULL. */
struct kept {
    uint8_t *data;
    size_t bytes;
};
static inline struct slice slice_of_kept(struct kept kept) { return slice_of(kept.data, kept.bytes); }

/* A snapshot download (arrive.c). */
struct arriving {
    struct member_set passed; /* peers that had none, lied or stalled */
    struct member_set liars;  /* peers proven to have lied */
    uint32_t without;         /* how many had none */
    uint32_t peer;            /* being asked */
    bool is_needed;           /* history won't do */
    bool is_offered;          /* the peer sent a certificate for `record` */
    uint64_t begun_us;        /* first request to the peer, or its last answer; 0: idle */
    uint64_t asked_us;
    uint64_t stuck_height; /* progress marker, and when it last changed */
    uint64_t stuck_us;
    uint64_t behind_us;            /* since when a peer has been ahead at this marker; 0: none is */
    uint64_t ticked_us;            /* the last tick */
    struct record_snapshot record; /* being fetched; height 0: none */
    struct snapshot_hasher hasher; /* of the bytes so far */
    struct member_set givers;      /* who sent them */
    bool is_single;                /* one of several peers lied, so use a single source now */
    bool is_here;
};

/* The one leaf that is wanted from peers (borrow.h). */
struct borrowed {
    struct hash hash;
    uint64_t due_us; /* of the next request */
    uint32_t lender, other;
    uint32_t bytes; /* 0: it has not come */
    uint8_t leaf[LEAF_BYTES_MAX];
};

/* The fetching of old leaves (backfill.c). */
struct backfill {
    uint64_t due_us; /* of the next request, or of giving up this one; 0: nothing is wanted */
    uint64_t end;    /* of the gap that `peer` is being asked about; 0: none */
    uint64_t asked_us;
    uint32_t peer;
    uint32_t pauses; /* rounds in a row in which nobody helped */
    struct member_set passed;
    uint64_t denied_end;       /* of the gap that the next are about */
    struct member_set denying; /* the peers whose last answer was that they lack it */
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
    struct tip root;           /* the missing batch that blocks it; seq 0: a clock, or space */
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
    /* One byte of each place's hash and of its seq. A search reads only the places whose byte fits. */
    uint8_t hash_marks[HELD_LANE_MAX];
    uint8_t seq_marks[HELD_LANE_MAX];
    struct held places[HELD_LANE_MAX];
};

/* Why a batch is wanted. Lower values name the lane that refers to it and is charged for the fetch. */
enum { WANTED_BY_FINAL = MEMBERS_MAX, WANTED_BY_PROPOSAL, WANTED_BY_ACK };

/* A batch to fetch. A zero hash means the peer's version at that seq. */
struct want {
    struct tip tip; /* seq 0: free */
    uint64_t due_us;
    uint32_t attempts;
    uint32_t asked; /* last peer asked */
    uint32_t first_asked;
    bool was_promised; /* that peer had claimed it, and any version will do */
    uint64_t asked_us;
    uint64_t first_asked_us;
};

/* Requests for batches that wait their turn (serve.c). An honest peer asks for a few of each lane at a time. */
enum { SERVE_QUEUE_MAX = 2 * FETCH_WINDOW };
struct serve_queue {
    uint32_t first;
    uint32_t count;
    struct tip tips[SERVE_QUEUE_MAX];
};

struct serving {
    size_t bytes;      /* sent in this portion */
    uint64_t begun_us; /* of the portion */
    uint64_t opens_us; /* the end of the rest after a full one; 0: it has not begun */
    uint32_t queued;
    uint32_t turn; /* the peer that was served last */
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

/* A peer's allowance of bad signatures (forged.c). */
struct forgeries {
    uint64_t spent;    /* of the allowance */
    uint64_t since_us; /* last refill */
    uint64_t ignored_until_us;
    uint32_t pauses; /* in a row, after the first */
};

struct peer_state {
    struct forgeries forged;
    uint32_t proofs;
    struct stored_proof proof[PROOFS_PER_MEMBER_MAX];
    bool recovered;                /* its recovery reply has counted */
    bool forgot_too;               /* it replied that it has amnesia itself */
    uint64_t asked_us;             /* its last recovery request; 0 never */
    uint64_t asks_since_us;        /* start of that series of requests */
    uint64_t recover_answered_us;  /* our last recovery reply to it */
    uint64_t heartbeat_replied_us; /* our last reply to its heartbeat */
    struct renewal renewal;        /* its newest renewal request */
    bool has_renewal;
    uint64_t waits_for;     /* view it needs before it can vote again; 0: none */
    uint64_t waited_height; /* our height when we accepted that request */
    int64_t allowance;      /* bytes we may send it (reply.c); negative: debt */
    uint64_t allowance_us;  /* last refill; 0: never */
    struct serve_queue requests;
    uint64_t pace_us; /* how long it takes to answer a request for a batch, smoothed; 0: unknown */
    uint64_t lag_us;  /* how long a batch takes, from anybody, if this peer is asked first; smoothed alike */
    uint64_t lag_noted_us;
    uint32_t window;          /* how far its lane is fetched ahead; 0: FETCH_WINDOW_FIRST */
    struct member_set missed; /* peers it reports not hearing (relay.c) */
    uint64_t missed_until_us; /* report's expiry */
    uint64_t rested_us;       /* when it should be asked for old leaves again */
    uint64_t piece_from_us;   /* when it may ask for some again */
    uint64_t carried_us;      /* when a vote of its was last relayed to us */
};

/* A renewal of this member's lane that is in progress (renew.c). */
struct renewing {
    uint64_t nonce; /* of the newest request; 0: there is none */
    /* When renewal became necessary, or the old life last advanced; 0: not needed. */
    uint64_t since_us;
    uint64_t executed; /* executed seq at that time */
    uint64_t say_us;   /* when to repeat the request */
};

/* What is known of another machine with this member's key (twin.c). Times are monotonic; 0: never. */
struct twin_watch {
    bool is_unguarded;
    bool is_contradicted;
    uint64_t met_us;             /* when it last proved to be there */
    uint64_t gave_way_us;        /* and to outrank this one */
    uint64_t knocked_us;         /* by any partner */
    struct member_set served_by; /* whose present link has brought more than presences */
    struct twin_partner {
        uint64_t knocked_us;
        uint64_t counted_us;
        uint32_t knocks;    /* in a row */
        uint32_t presences; /* since counted_us */
    } partners[MEMBERS_MAX];
};

/* Delayed acknowledgements to members other than the lane's owner (ack.c). */
struct acks {
    uint64_t due_us;            /* next check; 0: none */
    uint64_t seen[MEMBERS_MAX]; /* lane tips when the timer was armed */
    uint64_t told[MEMBERS_MAX];
};

/* How long a lane's first batch outside the newest cut has waited. */
struct lag {
    uint64_t next; /* its seq; 0: none */
    uint64_t since_us;
};

/* Batches that this member's lane abandoned when it restarted; their items are resubmitted. */
struct abandoned {
    uint32_t count;
    struct tip tips[LANE_OUTSTANDING_MAX + HELD_LANE_MAX]; /* ascending by seq */
    uint64_t first_epoch; /* of this member at its place; older batches are a predecessor's */
    uint64_t last_seq;    /* the newest batch that may hold resubmitted items */
    /* What tells a resubmitted report from one that a client has submitted since. */
    uint64_t ended_from; /* the first seq of the life that ended while this process ran; 0: none */
    uint64_t said_seq;   /* the last batch that went ahead of the queue */
    uint64_t said_us;    /* the block time at which it was executed */
    bool is_overtaken;   /* queued items have been sent in this life */
};

/* This member's newest executed corrections, since the state does not say when an answer was given. They are a ring,
 * which holds more than one request can have, and which a start fills only from the blocks that it replays. */
enum { CORRECTIONS_KEPT = 16384 };
struct own_corrections {
    uint64_t count; /* ever */
    struct {
        struct question_id question;
        uint64_t told_us; /* block time */
    } of[CORRECTIONS_KEPT];
};

/* Stored batches voided by a renewal, which their owner may lack. */
enum { LEFTOVERS_MAX = 256 };
struct leftover_search {
    uint32_t next;
    struct {
        struct tip tip; /* seq 0: free */
        uint32_t attempts;
        uint64_t due_us;
        uint64_t executed; /* the owner's lane at the last attempt */
    } of[LEFTOVERS_MAX];
};

/* Limit on batches whose missing contents are being fetched (contents.c). */
enum { BARE_BATCHES_MAX = 16384 };

struct bare_batch {
    struct tip tip;
    uint32_t named; /* contents that its tells name */
    uint32_t attempts;
};

/* The previous epoch's handover, while it lacks signatures. */
struct pending_handover {
    bool is_open;
    struct checkpoint checkpoint;
    struct merkle_frontier log; /* before the two last leaves */
    uint8_t state[RECORD_STATE_BYTES_MAX];
    size_t state_bytes;
    struct member_set signers;
    uint8_t signatures[MEMBERS_MAX][SIGNATURE_BYTES];
    uint64_t ask_us; /* when to request the oldest missing handover again */
};

struct replica {
    struct genesis genesis;
    struct hash chain;
    uint32_t self;
    uint32_t members; /* places that there is memory for (places.c) */
    uint32_t quorum;
    uint8_t secret[SECRET_BYTES];
    uint8_t next_secret[SECRET_BYTES]; /* for an upcoming key change */
    bool has_next_secret;
    uint8_t old_secret[SECRET_BYTES]; /* of the previous key */
    bool has_old_secret;
    /* Secret of our key in the roster; NULL if we are not in it and cannot sign. */
    const uint8_t *signer;
    struct hash opened;     /* the last place of machine_opening_next that is dealt with */
    struct roster roster;   /* current epoch */
    struct roster previous; /* previous epoch; in epoch 0, the same */
    uint32_t heads;         /* members in the roster */
    struct keyring keyring;
    struct ed25519_tables *key_tables; /* NULL: none */
    struct pending_handover pending;
    uint64_t handovers;       /* stored for all epochs below this */
    uint64_t handovers_ahead; /* so many are wanted for a snapshot, while there are tries left */
    uint32_t handover_tries;
    struct handover handover; /* scratch */
    bool wants_history;       /* rather than a snapshot, while peers have it */
    bool leaves_lane_alone, leaves_draws_alone;
    bool is_lane_paused;   /* replica/pause.h */
    bool engine_remembers; /* an external one, what it has voted for */
    uint64_t delta_us;
    uint64_t heartbeat_us;
    struct replica_ports ports;
    struct replica_time now;

    struct machine *machine;
    const struct replica_engine *engine;
    struct external *external; /* NULL under the native engine */
    struct agreement *agreement;
    struct lanes lanes;
    struct pool pool; /* queued blocks and proofs; sized for the worst case */

    struct cut final_cut;                  /* of the newest final block */
    struct cut executed_cut;               /* of the newest executed one */
    struct tip goals[MEMBERS_MAX];         /* per lane: the batch being fetched by hash; seq 0: none */
    struct hash goal_entries[MEMBERS_MAX]; /* the entry of a block that each goal leads up to */
    struct cut scratch_cut;
    struct queued_block queue[EXECUTION_QUEUE_MAX];
    uint32_t queue_first;
    uint32_t queue_count;
    uint64_t changed;              /* beliefs, since execution last rested */
    uint64_t rest_until_us;        /* 0: no rest has begun */
    struct machine_batch *batches; /* scratch of one execution */
    size_t batches_count;

    struct hold *holds; /* one per lane */
    uint32_t held_count;
    bool retry;              /* batches on hold may have been unblocked */
    struct want *wants;      /* one row of replica_want_row slots per lane */
    uint32_t *wants_by_lane; /* how many of each row are in use */
    uint64_t wants_due_us;   /* earliest due time */
    struct serving serving;
    uint64_t range_asked_us;  /* time of the unanswered range request; 0: none */
    uint32_t range_peer;      /* whom we asked */
    uint64_t range_height;    /* our final height when we were found to be behind */
    uint64_t range_behind_us; /* when we stalled at that height */
    struct member_set dirty;  /* lanes whose tip moved since their owners were told */
    struct acks acks;
    bool lanes_moved; /* recheck whether there is work */

    struct own own;        /* our queued and in-flight items */
    bool own_lost;         /* one of our stored batches could not be restored */
    uint64_t promised_seq; /* of the first queued batch, as observers know it; 0: they know of none */
    bool has_queue_moved;
    bool is_saying_again; /* a batch of resubmitted items is being built, and goes before the queue */
    uint64_t available_seq;
    uint64_t tick_batch_us; /* when the last empty batch was written, monotonic */

    struct replica_peer *known; /* for every possible place; kept compact, since every input scans it */
    /* Per member; our own entry holds the proofs against us. */
    struct peer_state *peers;
    struct attestation *attestations; /* [height % ATTESTED_HEIGHTS * members + member] */
    struct checkpoint checkpoints[ATTESTED_HEIGHTS];
    struct machine_member standing[ATTESTED_HEIGHTS][MEMBERS_MAX]; /* at those heights */
    struct record_parameters parameters[ATTESTED_HEIGHTS];         /* likewise */
    struct checkpoint certified;
    struct checkpoint_signature certified_signatures[MEMBERS_MAX];
    uint32_t certified_count;
    bool certified_is_unsaved;
    struct machine_member certified_standing[MEMBERS_MAX]; /* at that height, if known */
    struct record_parameters certified_parameters;         /* likewise */
    uint64_t heartbeat_at_us;
    uint32_t heartbeats;
    struct monitor monitor;
    struct outage outage;
    struct member_set reached; /* directly or by relay, as reported to the agreement */
    uint32_t carried;          /* peers heard only by relay (relay.c) */
    uint64_t missed_until_us;  /* expiry of the last `missed` report */
    struct clocks clocks;
    /* Estimate of the latest batch date that a quorum accepts, relative to our monotonic clock. */
    int64_t taken_us;
    struct threshold threshold; /* of the newest executed height */

    uint64_t commit_due_us; /* deadline for deferred writes; 0: none */
    bool must_commit;       /* before anything leaves */

    bool started;
    bool restoring;
    bool took_up; /* started from a snapshot, so earlier blocks were not seen */
    /* A member of a small group executes a block only once its vote for it is saved (defer.c). */
    uint64_t saving_height; /* the newest final block at the last flush */
    uint64_t saved_height;
    uint64_t hasty_height; /* the newest block that became final while a vote of ours may have been unsaved */

    bool recovering;  /* waiting for recovery replies; nothing is signed meanwhile */
    bool forgot;      /* amnesia, known or presumed */
    bool is_unread;   /* MEMORY_UNREAD; `recovering` then never ends */
    bool lane_closed; /* after amnesia, until the lane is renewed */
    /* Likewise, after a start that a peer could not vouch for (recover.c). No marker file keeps this. */
    bool lane_doubted;
    /* This process renewed the lane after amnesia, so no peer should hold anything newer. */
    bool is_sure;
    uint64_t copied_us;     /* when one did anyway; 0: never */
    bool diverged;          /* stopped following the group */
    bool outdated;          /* because of the next epoch's rules */
    uint64_t learned_epoch; /* the group is known to have reached it */
    bool learned_alone;     /* and to have only this member there */
    struct member_set learned_members;
    uint64_t ready_said_us; /* when this member last passed on a readiness, monotonic */
    uint64_t gap_view;      /* whose certificate no peer has supplied; 0: none */
    uint64_t gap_since_us;
    uint64_t recover_nonce;
    uint64_t recover_at_us;
    uint64_t recover_since_us; /* start of recovery */
    uint64_t recover_view;     /* highest view in any reply */
    uint64_t recover_done_us;  /* when enough had replied; 0: not yet */
    struct renewing renewing;
    uint64_t renewal_nonce; /* of this process's last request, even if it has lapsed */
    struct twin_watch twin;
    struct leftover_search leftovers;
    struct arriving arriving;
    struct backfill backfill;
    struct borrowed borrowed;
    struct abandoned abandoned;
    struct own_corrections corrections;
    struct lag lags[MEMBERS_MAX];
    uint32_t bare_count;
    struct bare_batch bare[BARE_BATCHES_MAX];
    struct replica_counters counters;
    uint64_t heal_us;    /* next request for damaged rows */
    uint32_t heals;      /* unanswered requests */
    uint32_t heal_turn;  /* whom to ask first */
    uint32_t heal_tries; /* rounds in a row without any answer */

    /* Scratch: decoded frame and objects of the step, and one outgoing frame. */
    struct frame *frame;
    struct frame *out;
    struct header *header;
    struct block *block;
    uint8_t *buffer;  /* FRAME_BYTES_MAX: the outgoing frame's encoding */
    uint8_t *scratch; /* FRAME_BYTES_MAX: for assembling an outgoing frame */
};

/* defer.c: what a step wrote, sent and reported */
void replica_defer_write(struct replica *r);
/* Whether a final block must be saved before it is executed. */
bool replica_saves_first(const struct replica *r, uint64_t height);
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
/* Ends each input by doing whatever it has made possible. */
void replica_settle(struct replica *r);

/* replica.c */
/* Sends hello to a newly heard peer, which replies with anything we may have missed. */
void replica_greet(struct replica *r, uint32_t member);

/* submit.c: our lane */
/* Signs, persists and broadcasts a batch of `count` items. */
void replica_emit_batch(struct replica *r, struct slice body, uint32_t count, struct slice contents);
/* Whether execution would accept the item, and no duplicate is in flight. */
enum status replica_check_own(const struct replica *r, const struct item *item, struct slice bytes);
/* The lane has restarted past everything signed in it. Queued items stay, at new positions. Items resubmitted from
 * abandoned batches are older, so they are emitted first. */
void replica_lane_began(struct replica *r);
/* Tells observers if batches have come in ahead of the queue. Otherwise they would take those for the queued ones. */
void replica_follow_queue(struct replica *r);
/* Whether this member may sign the next position of its lane. It may not if it doesn't know what it signed before, if
 * nobody follows the lane any more, or if a batch for that position is on hold. */
bool replica_may_write(const struct replica *r);
/* Whether the lane is writable, or will be without intervention. Items queue meanwhile. */
bool replica_will_write(const struct replica *r);
/* Emits queued items as far as the lane has space. */
void replica_emit_due(struct replica *r);
/* Submits and emits an automatic item (a level or an answer), if up to date and able to write. */
void replica_say(struct replica *r, const struct item *item);
void replica_answer_challenge(struct replica *r);
/* ballots.c: queues the openings that this member owes. */
void replica_open_ballots(struct replica *r);
void replica_tell_time(struct replica *r);

/* epoch.c */
/* The current or next secret, if it is that key's; NULL. */
const uint8_t *replica_secret_of(const struct replica *r, const uint8_t key[KEY_BYTES]);
/* The secret for this member's key in that roster, current or next; NULL if it has neither. */
const uint8_t *replica_secret_in(const struct replica *r, const struct roster *roster);
/* The same for the previous epoch, trying the old key too. Unlike a vote, a handover is safe to sign twice. */
const uint8_t *replica_secret_of_ended(const struct replica *r);
void replica_take_roster(struct replica *r, const struct roster *roster);
/* `last` was executed and ends the epoch. `is_proven`: it has a finalization of its own. */
void replica_end_epoch(struct replica *r, const struct queued_block *last, bool is_proven);

/* The roster of the current or previous epoch; NULL for any other. */
const struct roster *replica_roster_of(const struct replica *r, uint64_t epoch);

/* resubmit.c */
/* The predicted status of an item that is about to be sent again, if it is too late for good; otherwise STATUS_OK.
 * Execution judges all else, since a topic or room may come back, and a question may be in flight. */
enum status replica_moot(enum status predicted);
/* Records this member's unexecuted batches before its lane restarts. */
void replica_resubmit_collect(struct replica *r);
/* Records a batch that may be abandoned. They can come in any order, and more than once. */
void replica_resubmit_note(struct replica *r, const struct tip *batch);
/* Resubmits the recorded batches once the lane is writable. */
void replica_resubmit(struct replica *r);
/* A block has executed our batches from this one on. */
void replica_resubmit_executed(struct replica *r, uint64_t first_seq);
/* These items of ours are being executed. */
void replica_resubmit_note_run(struct replica *r, const struct hashed_run *run);

/* renew.c */
/* Checks a block's renewals: their signatures, and their validity against the parent's cut. */
enum status replica_check_renewals(const struct replica *r, const struct cut *cut, const struct block *block,
                                   const struct member_set *seals);
/* Adds the known renewals that are valid on top of `cut`, except for lanes in `seals`. */
void replica_add_renewals(const struct replica *r, const struct cut *cut, const struct member_set *seals,
                          struct block *block);
enum status replica_on_renewal(struct replica *r, uint32_t from, const struct frame *frame);
/* Applies an executed renewal; the executed cut says where the new life starts. */
void replica_renewed(struct replica *r, const struct renewal *renewal);
void replica_renew_tick(struct replica *r);
/* Handles a stored batch at a position that its lane has abandoned. */
void replica_left_over(struct replica *r, const struct tip *tip);
/* Its owner acknowledged it. */
void replica_taken_back(struct replica *r, const struct tip *tip);
/* Returns void batches to their owners. */
void replica_leftovers_tick(struct replica *r);
/* Drops leftovers signed with a key that is no longer the member's. */
void replica_drop_leftovers(struct replica *r, uint32_t member);

/* admit.c */
/* Whether the place is that of an admitted newcomer. */
bool replica_admits(const struct replica *r, uint32_t place);
void replica_admit_tick(struct replica *r);
enum status replica_on_ready(struct replica *r, uint32_t from, const struct frame *frame);

/* twin.c */
/* A silent member sends and takes nothing but presences. */
static inline bool replica_is_silent(const struct replica *r) {
    return r->twin.gave_way_us != 0 || r->twin.is_contradicted;
}
/* Without a key in the roster, what is signed at its place is a predecessor's. */
static inline bool replica_is_guarded(const struct replica *r) { return r->signer != NULL && !r->twin.is_unguarded; }
void replica_twin_start(struct replica *r);
void replica_twin_tick(struct replica *r);
enum status replica_on_presence(struct replica *r, uint32_t from, const struct frame *frame);
/* This member could prove `guilty` a liar. If that is itself, and it is still asking, the half in its ledger may never have
 * left. It then falls silent for good instead. */
bool replica_withholds_proof(struct replica *r, uint32_t guilty);

/* wait.c */
enum status replica_on_wait(struct replica *r, uint32_t from, const struct frame *frame);
void replica_wait_tick(struct replica *r);

/* handover.c */
/* The previous epoch ended with this checkpoint. */
void replica_handover_begin(struct replica *r, const struct checkpoint *checkpoint);
void replica_handover_signed(struct replica *r, uint32_t member, const struct checkpoint *checkpoint,
                             const uint8_t signature[SIGNATURE_BYTES]);
/* After restoring: checks whether it is stored. */
void replica_handover_start(struct replica *r);
void replica_handover_tick(struct replica *r);
uint64_t replica_handover_deadline_us(const struct replica *r);
/* The previous epoch's roster, once its handover is stored. Not for epoch 0. */
enum status replica_roster_before(struct replica *r, struct roster *ret_roster);
enum status replica_on_fetch_handover(struct replica *r, uint32_t from, uint64_t epoch);
/* The roster of any epoch that a stored handover leads to. */
enum status replica_roster_at(struct replica *r, uint64_t epoch, struct roster *ret_roster);
/* Whether the first `count` handovers are stored. If not, they are fetched, even those of epochs still to come. */
bool replica_want_handovers(struct replica *r, uint64_t count);
enum status replica_on_handover(struct replica *r, struct slice bytes);

/* ack.c */
/* Tells the owners of the lanes that moved. */
void replica_ack(struct replica *r);
void replica_ack_tick(struct replica *r);
/* Repeats acknowledgements, in case a link or a full queue lost them. */
void replica_ack_again(struct replica *r);
/* Repeats them to one member. */
void replica_ack_to(struct replica *r, uint32_t member);
uint64_t replica_ack_deadline_us(const struct replica *r);

/* forged.c */
/* Charges the peer for a bad signature in a frame of this size. */
void replica_forged(struct replica *r, uint32_t from, size_t bytes);
/* Likewise for another fault that no honest sender's frame has. A small one costs less than a signature, and is free. */
void replica_wasted(struct replica *r, uint32_t from, size_t bytes);
bool replica_ignores(const struct replica *r, uint32_t member);

/* relay.c */
/* A link went up or down. */
void replica_look_at_links(struct replica *r);
/* With each heartbeat. */
void replica_missed_tick(struct replica *r);
enum status replica_on_missed(struct replica *r, uint32_t from, const struct frame *frame);
/* For the monitor: the link is up, and others still hear the member. */
bool replica_link_is_stalled(const void *context, uint32_t member);
/* The member's vote arrived by relay. */
void replica_was_carried(struct replica *r, uint32_t member);
/* The decoded frame's view or seq, if `from` is its author and some peer cannot hear `from`; else 0. */
uint64_t replica_own_word(struct replica *r, uint32_t from);
/* Relays it to peers that cannot hear `from`, or says what is wrong with it. */
enum status replica_pass_on(struct replica *r, uint32_t from, uint64_t word, struct slice bytes);

/* places.c */
size_t replica_places_bytes(const struct genesis *genesis, uint32_t places);
/* Takes from a zeroed arena of that size, and leaves the room of the agreement and the lanes. */
void replica_places_take(struct replica *r, struct arena *arena, uint32_t places, bool wants_key_tables);
/* Just before an epoch is begun or resumed, with no block queued. STATUS_NO_SPACE. */
enum status replica_make_places(struct replica *r, uint32_t places);
bool replica_growth_is_proposed(const struct replica *r);

/* level.c */
void replica_watch_start(struct replica *r);
void replica_watch_roster(struct replica *r);
void replica_watch_clock(struct replica *r, uint32_t from, const struct tip *tip, uint64_t dated_us);
void replica_watch_heard(struct replica *r, uint32_t from);
/* With each heartbeat: updates r->taken_us. */
void replica_watch_dates(struct replica *r);
void replica_watch_tick(struct replica *r);
void replica_watch_threshold(struct replica *r, const struct checkpoint *checkpoint);

/* contents.c */
/* The batch in r->frame and r->header was kept, and did not come from its owner. */
void contents_note_bare(struct replica *r, const struct tip *tip);
/* With each heartbeat. */
void contents_ask(struct replica *r);
/* Takes missing contents from another copy of a batch, whose header is in r->header. STATUS_DUPLICATE unless they are false. */
enum status contents_on_duplicate(struct replica *r, uint32_t from, const struct frame *frame,
                                  const struct hash *hash);

/* hold.c */
const struct held *replica_held(const struct replica *r, const struct tip *tip);
bool replica_holds_back(const struct replica *r, const struct tip *tip);
bool replica_hold_is_full(const struct replica *r, uint32_t member);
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
/* Whether the seq is of the member's current key: STATUS_STALE, STATUS_WRONG_EPOCH. Any other cannot be verified. */
enum status replica_check_seq_epoch(const struct replica *r, uint32_t member, uint64_t seq);
/* A batch that `is_agreed` is exempt from the limit on costly items, which older releases lack. */
enum status replica_check_batch(struct replica *r, struct slice header, struct slice body, struct slice contents,
                                bool is_agreed, struct header *ret_header, struct hash *ret_hash);

/* fetch.c */
/* A batch that another member has just named is probably in transit, so it is fetched only after this. */
static inline uint64_t replica_transit_us(const struct replica *r) { return r->delta_us / 4; }
void replica_want_final(struct replica *r, const struct tip *entry);
void replica_want_notarized(struct replica *r, const struct tip *entry);
void replica_goal_came(struct replica *r, const struct header *header, const struct hash *hash, enum status offered);
uint32_t replica_want_row(uint32_t members);
/* To a zeroed table for more members than r->members. */
void replica_move_wants(struct replica *r, struct want *wants, uint32_t members);
void replica_want(struct replica *r, const struct tip *tip, uint32_t why, uint64_t delay_us);
void replica_want_lane(struct replica *r, uint32_t member, uint64_t seq, uint64_t delay_us);
/* Fetches `tip` by hash and its predecessors by seq. */
void replica_want_up_to(struct replica *r, const struct tip *tip, uint32_t why, uint64_t delay_us);
void replica_fetch_tick(struct replica *r);
void replica_drop_wants(struct replica *r, uint32_t member);
void replica_got(struct replica *r, const struct tip *tip);
/* Before replica_got, for a batch that `from` has sent: learns the peer's pace, if it was requested. */
void replica_answered(struct replica *r, uint32_t from, const struct tip *tip, size_t bytes);
/* Whether a request for this batch is outstanding. */
bool replica_asked_for(struct replica *r, const struct tip *tip);
enum status replica_on_fetch_batch(struct replica *r, uint32_t from, const struct tip *tip);
enum status replica_send_range(struct replica *r, uint32_t to, uint64_t height);
enum status replica_on_fetch_range(struct replica *r, uint32_t from, uint64_t height);
void replica_ask_range(struct replica *r);
void replica_got_range(struct replica *r, uint32_t from);

/* serve.c */
/* Answers a request for a batch now, or when its turn comes. */
enum status replica_serve(struct replica *r, uint32_t from, const struct tip *tip);
/* At the end of a turn, which also ends a portion that is not full. */
void replica_serve_flush(struct replica *r);
void replica_serve_tick(struct replica *r);
uint64_t replica_serve_deadline_us(const struct replica *r);

/* heal.c */
/* Offers recomputed leaves for repair: all of a replayed height, or a snapshot's last. */
void replica_recall_leaf(struct replica *r, uint64_t index, struct slice bytes, const struct hash *hash);
void replica_recall_state(struct replica *r);
void replica_heal_tick(struct replica *r);
/* `hash` is that of r->header, which was read from the frame. */
bool replica_heal_batch(struct replica *r, const struct frame *frame, const struct hash *hash);
bool replica_heal_page(struct replica *r, struct slice chunks);
bool replica_heal_block(struct replica *r, struct slice block);
enum status replica_on_fetch_leaf(struct replica *r, uint32_t from, uint64_t index);
enum status replica_on_leaf(struct replica *r, uint32_t from, const struct frame *frame);

/* borrow.c: false unless it is the leaf that is wanted. */
bool replica_take_borrowed(struct replica *r, uint32_t from, struct slice leaf, const struct hash *hash);

/* check_draw.c: commits and reveals wherever it is this member's turn. */
void replica_join_draws(struct replica *r);
/* question_draw.c: publishes the draws that this member owes as a checker. */
void replica_draw_questions(struct replica *r);

/* backfill.c */
void replica_backfill_tick(struct replica *r);
uint64_t replica_backfill_deadline_us(const struct replica *r);
enum status replica_on_fetch_piece(struct replica *r, uint32_t from, const struct frame *frame);
enum status replica_on_piece(struct replica *r, uint32_t from, const struct frame *frame);

/* reply.c */
/* Whether the peer's allowance permits a reply; if so, charges the minimum cost. */
bool replica_may_reply(struct replica *r, uint32_t from);
bool replica_may_reply_to_heartbeat(struct replica *r, uint32_t from);
/* Charges `to` for bytes sent. Broadcasts are free. */
void replica_charge(struct replica *r, uint32_t to, size_t bytes);

/* arrive.c */
enum status replica_on_fetch_snapshot(struct replica *r, uint32_t from, const struct frame *frame);
enum status replica_on_snapshot(struct replica *r, uint32_t from, const struct frame *frame);
void replica_arrive_tick(struct replica *r);
/* Whether this newcomer expects a snapshot, and so should not fetch history. */
bool replica_awaits_snapshot(const struct replica *r);

/* payload.c: the agreement's payload callbacks */
void replica_build(void *context, const struct hash *parent, struct block *block);
enum status replica_check(void *context, const struct block *block);
enum status replica_lanes_sealed_by(struct replica *r, const struct block *block, struct member_set *ret_seals);
bool replica_holds_payload(void *context, const struct hash *block);
void replica_fetch_payload(void *context, const struct hash *block);
/* Adds the proofs not in any final block. */
void replica_add_proofs(struct replica *r, struct block *block);
uint64_t replica_timely_seq(const struct replica *r, uint32_t member, uint64_t last);
void replica_look_for_work(struct replica *r);

/* execute.c */
size_t replica_queue_bytes(uint32_t members);
void replica_finalized(void *context, const struct agreement_block *block, struct slice finalization);
bool replica_execute_next(struct replica *r);
/* After a large block, execution rests for a moment. Ticks begin and end that. */
bool replica_is_resting(const struct replica *r);
void replica_rest_tick(struct replica *r);
void replica_queue_drop_first(struct replica *r);
enum status replica_queue_block(struct replica *r, const struct hash *hash, const struct block *block,
                                struct slice bytes, struct slice finalization);

/* invariants.c: each aborts unless its invariants hold. */
void replica_assert_signer(const struct replica *r);
void replica_assert_batch(const struct replica *r, const struct header *header);
void replica_assert_attestation(const struct replica *r, const struct checkpoint *checkpoint);
void replica_assert_certificate(const struct replica *r, const struct checkpoint *checkpoint,
                                const struct checkpoint_signature *signatures, uint32_t count);
/* Between the machine's execution of a block and its writes. */
void replica_assert_height(const struct replica *r, const struct checkpoint *before, const struct checkpoint *after);
void replica_assert_commit(const struct replica *r);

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
/* Sends those that are in no final block. Their broadcast may have been lost, and an idle group never lets their holder lead. */
void replica_send_proofs(struct replica *r, uint32_t to);
/* Whether the proof is stored but not in any final block. */
bool replica_proof_waits(struct replica *r, struct slice bytes);
/* Whether this proof of a block is an external engine's report (wire/report.h). */
bool replica_is_report(const struct replica *r, struct slice bytes);
/* Whether the proof is about a time that the offender's current key has covered so far: STATUS_STALE, STATUS_WRONG_EPOCH. */
enum status replica_check_proof_epoch(const struct replica *r, struct slice bytes);
void replica_proof_final(struct replica *r, struct slice bytes);
/* The proof's block is void, so it must be proposed again. */
void replica_proof_void(struct replica *r, struct slice bytes);
/* After replay: works out whether a block before the snapshot carried this stored proof. */
void replica_proof_restored(struct replica *r, struct slice bytes);
/* Drops a member's proofs once they can't be verified. */
/* Those that no block has carried yet, which a small group would refuse. */
void replica_drop_vote_proofs(struct replica *r, uint32_t member);
void replica_drop_proofs(struct replica *r, uint32_t member);
void replica_fork_seen(struct replica *r, struct slice header, const struct hash *rival);
void replica_votes_seen(void *context, const struct vote *a, const struct vote *b);
enum status replica_take_proof(struct replica *r, struct slice bytes, bool forward);
/* After each height: tells the agreement which leaders are proven liars. */
void replica_pass_over_liars(struct replica *r);

/* gap.c */
void replica_gap_tick(struct replica *r);
uint64_t replica_lost_view(const struct replica *r);

/* recover.c */
bool replica_is_forgetful(const struct replica *r);
/* Ends amnesia once no forgotten vote can matter. */
bool replica_is_stranded(const struct replica *r);
void replica_recover_settle(struct replica *r);
/* Whether all forgotten votes are known to be below `view` in the current epoch. */
bool replica_signed_before(const struct replica *r, uint64_t view);
/* A fresh nonce, never 0. */
uint64_t replica_nonce(const struct replica *r);
void replica_send_held(struct replica *r, uint32_t to, const struct held *held);
void replica_recover_tick(struct replica *r);
/* Enters amnesia: nothing is signed until peers have replied for the current epoch. */
void replica_forget(struct replica *r);
/* A peer showed a signature of ours that we don't remember: enters amnesia, if not already in it. */
void replica_reminded(struct replica *r);
enum status replica_on_recover(struct replica *r, uint32_t from, uint64_t nonce);
enum status replica_on_recovered(struct replica *r, uint32_t from, const struct frame *frame);

#endif
