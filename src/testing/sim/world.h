/* The simulator's private state.
 *
 * A body is one running copy of a member. Bodies below `members` are the members themselves; the rest are twins,
 * which share a member's key. Faults, links and clocks belong to members, lives and disks to bodies. */
#ifndef SIM_WORLD_H
#define SIM_WORLD_H

#include "base/prng.h"
#include "sim/sim.h"
#include "wire/frame.h"
#include "wire/juries/group_check.h"

#define SIM_EPOCH_US UINT64_C(1700000000000000)
/* How long an observation is shared. */
#define SIM_SHARED_SIGHT_US UINT64_C(5000000)
enum { SIM_SUBJECTS = 8, SIM_TOPICS = 3, SIM_ROUND_TOPICS = 3, SIM_ROUND_BYTES = 48 };
/* The calibrated jury, and the least lifetime that it ever has. */
#define SIM_JURY           "cases"
#define SIM_BALLOT_LIFE_US UINT64_C(3000000)
/* Before rules 6, the terms of a list always take one member more. */
enum { SIM_LIARS_TOLERATED = 2 };

enum event_kind {
    ON_TIMER,
    ON_ARRIVAL,
    ON_SUBMIT,
    ON_RESTART,
    ON_FAULT,
    ON_COPY_BACK,
    ON_POWER_LOSS,
    ON_LINK,
    ON_ATTACK,
    ON_CHANGE,
    ON_ROUND,
    ON_TWINS,
    ON_CHECKS,
    ON_CHECK_EVENT,
    ON_TRACKS,
    ON_COMING, /* `extra`: the epoch in which it joins or is gone */
    ON_GOING,
    ON_HOSTS /* sim/hosts/state.h says what its fields mean */
};

/* A frame in transit, shared by all its receivers. */
struct flying {
    uint32_t references;
    bool is_traced;
    size_t bytes;
    uint8_t data[];
};

struct sim_event {
    uint64_t at_us;
    uint64_t order; /* ties go by the order of scheduling */
    enum event_kind kind;
    uint32_t body;
    uint32_t from;  /* the sender's body; a member for ON_LINK; a fault for ON_FAULT */
    uint64_t life;  /* of the body, or of the links: events of an earlier life are void */
    uint64_t extra; /* how long it stays down */
    struct flying *frame;
};

struct sim_outgoing {
    uint32_t to;
    struct flying *frame;
};

struct attacker;

/* Hashes by position, zero if unknown. A position's upper half is its epoch, and each epoch has a growable array. */
struct places {
    struct stretch {
        uint64_t epoch;
        struct hash *hashes;
        size_t count;
    } * stretches;
    size_t count;
};

/* What a key signed wherever it may sign only once: batches by seq, votes by epoch and view. */
struct said {
    struct places batches;
    struct places notarized;
    struct places finalized;
    struct places nullified;
};

enum { VOTE_KINDS = 3 };

/* A growing set. */
struct hashes {
    struct hash *slots; /* zero: free */
    size_t capacity;
    size_t count;
};

/* What only the asker of a question knows. */
struct sim_secret {
    bool is_kept; /* set, and not revealed yet */
    struct question_id question;
    uint8_t salt[COMMITMENT_SALT_BYTES];
    uint32_t hypothesis;
};

/* A planned epoch and the change that ends it. */
struct sim_epoch {
    struct threshold base;
    uint32_t heads;
    struct member_set absent;
    uint32_t generations[MEMBERS_MAX]; /* index of each place's current key */
    uint8_t keys[MEMBERS_MAX][KEY_BYTES];
    uint64_t since[MEMBERS_MAX]; /* epoch in which each member joined */
    struct reconfigure change;
    char name[MEMBER_NAME_BYTES_MAX + 1]; /* of the added member */
};

struct sim_member {
    struct sim *sim;
    uint32_t body;
    uint32_t number;         /* of the member */
    struct replica *replica; /* NULL: down */
    void *memory;
    struct machine *machine; /* in that memory, also while the replica is not up yet */
    void *disk;
    struct replica_storage storage; /* the disk's */
    uint8_t *loan;                  /* holds the slices of the replica's last read; NULL: none is valid */
    size_t loan_bytes;
    void *copy; /* an old copy of the disk; NULL: none */
    enum replica_memory copy_remembers;
    uint64_t life;
    uint64_t timer_us; /* the pending timer event; 0: none */
    uint64_t turn_us;  /* how long a turn of its loop lasts; 0: no time */
    struct attacker *attacker;
    struct sim_outgoing *outgoing;
    size_t outgoing_count;
    size_t outgoing_capacity;
    uint64_t acknowledged_seq; /* our newest batch that was durable on this disk */
    uint64_t newest_wall_us;   /* the latest that it signed */
    uint64_t observations;

    uint64_t writes;
    uint64_t doomed_write; /* the write at which it crashes; 0: none */
    enum sim_fault_kind doom;
    bool doomed;                        /* that write has happened */
    bool in_height;                     /* writes of a height are under way */
    bool failing;                       /* its disk refuses writes */
    uint64_t down_us;                   /* how long it stays down after it stopped by itself */
    enum sim_start restart;             /* how it restarts */
    enum replica_memory remembers;      /* stands in for the daemon's marker files */
    bool is_sure;                       /* recovery completed, in this life or the last */
    bool is_unwitting;                  /* it runs from an old copy, and has neither noticed nor finished asking */
    uint32_t generation;                /* of its key, which outlives its disk */
    uint64_t flip;                      /* seed for a bit flip; 0: none */
    uint64_t link_epoch;                /* whose roster governs its links */
    uint64_t came_for;                  /* the first epoch in which it was to be a member */
    bool is_gone;                       /* it has left, or has not joined yet */
    bool *proven;                       /* members that it has a proof against */
    struct said *heard_since;           /* by liar: what it heard in this life */
    uint64_t votes[VOTE_KINDS];         /* positions of its newest votes (accidents.c) */
    uint64_t durable_votes[VOTE_KINDS]; /* the same, at the last commit */
    uint64_t unsaved_finalize;          /* position of its first such vote since then; 0: none */
    uint64_t *heard_votes;              /* [member * VOTE_KINDS + kind - 1]: the same, as received from peers */

    struct sim_desk *desk;    /* checks.c; NULL: none */
    struct sim_secret secret; /* of its latest question */
    uint32_t families;        /* that it closed */

    uint64_t certified_seen; /* the newest certified height that certificates.c looked at */
    uint64_t sampled;        /* the height of its last sample */
    bool *judged;            /* by question: the certificate of its verdict was verified */
    uint64_t judged_count;
    uint64_t presented;           /* the external engine's newest height that it was given in this life */
    uint64_t checked_height;      /* the newest that state_checks.c looked at */
    uint64_t pruned[MEMBERS_MAX]; /* by lane: the seq up to which it can't look batches up in this life */
    uint64_t watched_view;        /* last traced (watch.c), as are the next two */
    uint64_t watched_proposal;
};

/* The first result finalized at a height. */
struct final_height {
    struct hash block;
    struct hash root;
    uint64_t size;
    struct threshold threshold;
    uint32_t heads;
};

/* A saved machine, on the heap. */
struct sim_state {
    uint8_t *data;
    size_t bytes;
};

/* What a successor is made from. */
struct sim_backup {
    struct genesis heir; /* but for its date */
    struct sim_state founding;
    void *disk;
    struct final_height *finals; /* up to its height */
};

/* Where each member of a successor begins. All zeros in the first chain. */
struct sim_founding {
    void *disk;
    struct sim_state state;
    struct record_snapshot record;
};

/* One direction of a link; with a bandwidth, one of its two queues. */
struct sim_queue {
    uint64_t idle_us;   /* when the queue will have drained */
    uint64_t arrive_us; /* when the newest frame arrives */
};

/* A vote for other checkers that only some have cast. */
struct sim_pending_vote {
    uint8_t names[CHECKERS_BYTES_MAX];
    struct checkers checkers; /* none: there is no such vote */
};

struct sim {
    struct sim_config config;
    const struct sim_disk *disk;
    struct genesis genesis;
    uint8_t secrets[MEMBERS_MAX][SECRET_BYTES];
    struct hash chain;
    struct sim_founding founding;
    struct keyring keyring;
    struct replica_config replica_config;
    size_t replica_bytes;
    struct prng network;
    struct prng workload;
    struct prng chaos;
    struct prng accidents;
    struct sim_sealed *sealed; /* rounds.c: the verdicts on rounds */
    size_t sealed_count;
    uint64_t now_us;
    struct sim_event *events; /* heap */
    size_t events_count;
    size_t events_capacity;
    uint64_t order;
    struct sim_member *members; /* bodies */
    uint32_t bodies;
    bool *liar; /* by member */
    uint32_t liars;
    int64_t *clock_us;         /* by member: offset of its wall clock */
    int64_t *drift;            /* by member: ppm, since drift_us */
    uint64_t *drift_us;        /* by member */
    uint64_t latest_clock_us;  /* that an honest member has ever shown */
    uint8_t *side;             /* of the manual cut */
    uint8_t *blocked;          /* [from * n + to]: number of active blocks */
    struct sim_queue *queues;  /* [2 * (from * n + to) + is_bulky] */
    struct sim_fault blackout; /* strikes after `amount` more deferred commits; 0: none waits */
    uint64_t links_life;       /* incremented by a heal, to cancel scheduled repairs */
    struct sim_fault *faults;
    uint32_t faults_count;
    bool quiet;       /* no more faults and submissions */
    bool is_overrun;  /* an accident has struck the last member that remembered */
    bool has_settled; /* sim_settle has seen every honest member finish */
    struct sim_epoch **epochs;
    uint64_t epochs_count;
    uint64_t called_for;    /* the newest epoch for which an admitted newcomer was started */
    uint64_t newest_epoch;  /* that an honest member is in */
    uint64_t overrun_epoch; /* follows the one in which an accident closed a small group's last open lane; or 0 */
    uint32_t always_live;   /* absences tolerated in every epoch */
    struct final_height *finals; /* by height - 1 */
    size_t finals_count;
    size_t finals_capacity;
    struct said *said;          /* by member */
    bool *lost;                 /* members whose disk was lost or replaced */
    struct hashes kept_batches; /* evidence.c: of honest members, on any disk */
    struct hashes executed_batches;
    struct hashes executed_items;
    struct hashes bygone_questions;
    struct question_id questions[64];
    bool asks_number[64]; /* parallel to `questions` */
    uint32_t questions_count;
    uint32_t hearing; /* type of the frame that is being delivered */
    uint64_t busy_us; /* the second that busy_events counts */
    uint64_t busy_events;
    uint64_t frames_of[32];        /* of honest members in that second, by type */
    uint16_t *losses;              /* [from * n + to]: bitmask of frame kinds to drop; NULL: none */
    struct certificate_room *room; /* certificate buffers, allocated on first use */
    struct sim_hosts *hosts;       /* NULL: there are none */
    struct sim_twins *twins;       /* NULL: there are none */
    struct sim_engine *engine;     /* NULL under the native one */
    enum sim_watch watch;
    struct list_oracle *oracles[SIM_TOPICS]; /* allocated on first use */
    uint64_t oracles_height;                 /* the newest that they have seen */
    uint32_t crowd;                          /* subjects of it that were submitted */
    struct modelled_question *modelled;      /* trimmed_model.c: a list of the open ones */
    uint64_t modelled_height;                /* the newest that the model has seen */
    struct dissent_model *dissent;           /* allocated on first use */
    struct track_oracle *track_oracle;       /* with has_record */
    struct jury_model *jury;                 /* likewise */
    struct check_model *check_model;         /* likewise */
    struct sim_pending_vote pending_vote;

    struct sim_report report;
};

/* queue.c */
void sim_schedule(struct sim *sim, struct sim_event event);
struct sim_event sim_next_event(struct sim *sim);

/* world.c */
void sim_trace(struct sim *sim, const char *format, ...) __attribute__((format(printf, 2, 3)));

/* member.c */
struct replica_time sim_time(const struct sim_member *body);
/* Its wall clock, but for a jump (sim/hosts/clocks.c). */
uint64_t sim_true_us(const struct sim_member *body);
void sim_after_input(struct sim_member *body);
void sim_on_timer(struct sim *sim, const struct sim_event *event);
void sim_body_open(struct sim *sim, uint32_t body, uint32_t number);
void sim_body_close(struct sim_member *body);
void sim_body_crash(struct sim_member *body);
void sim_body_restart(struct sim_member *body);
void sim_body_replace_disk(struct sim_member *body, void *disk);
bool sim_honest(const struct sim_member *body);
/* Before either is restored. */
void sim_prepare_machine(struct machine *machine);
void sim_prepare_replica(const struct sim *sim, struct replica *replica);

/* successor.c */
/* Of the body's disk, for a successor without that member, or with MEMBERS_MAX for one of all. NULL if the disk has no block. */
struct sim_backup *sim_back_up(const struct sim_member *body, uint32_t without);
void sim_backup_free(const struct sim *sim, struct sim_backup *backup);
/* Leaves all members down, with new disks. */
void sim_succeed(struct sim *sim, const struct sim_backup *backup);
/* The same for a lone member that goes back to its disk in the present chain, and signs a second history. */
void sim_rewind(struct sim *sim, const struct sim_backup *backup);
void sim_founding_free(struct sim *sim);

/* ports.c */
struct replica_ports sim_ports_of(struct sim_member *body);

/* network.c */
void sim_port_send(void *context, uint32_t to, struct slice frame);
void sim_deliver(struct sim *sim, const struct sim_event *event);
void sim_release(struct sim_member *body);
void sim_fly(struct sim_member *body, uint32_t to, struct flying *frame, uint64_t extra_us);
struct flying *sim_frame_new(struct slice bytes);
void sim_frame_drop(struct flying *frame);

/* bandwidth.c */
/* The queue that the frame waits in. */
struct sim_queue *sim_queue_of(struct sim *sim, uint32_t from, uint32_t to, const struct flying *frame);
/* Queues the frame. False if it was dropped because the queue is full. */
bool sim_enqueue(struct sim *sim, uint32_t from, uint32_t to, const struct flying *frame, uint64_t *ret_wait_us);

/* losses.c */
bool sim_loses(const struct sim *sim, uint32_t from, uint32_t to, const struct flying *flying);

/* watch.c */
void sim_watch_vote(const struct sim_member *body, const struct vote *vote);
void sim_watch_certificate(const struct sim_member *body, uint64_t view, enum vote_kind kind, struct slice bytes);
void sim_watch_view(struct sim_member *body, uint64_t view);
void sim_watch_sent(struct sim_member *body, uint32_t to, struct flying *flying);

/* delays.c */
uint64_t sim_delay_us(struct sim *sim, uint32_t from, uint32_t to);
/* Between the regions, without congestion. */
uint64_t sim_mean_way_us(uint32_t from, uint32_t to);
uint64_t sim_delta_us(enum sim_network network);

/* links.c */
bool sim_carries(const struct sim *sim, uint32_t from, uint32_t to);
bool sim_link_up(const struct sim *sim, uint32_t a, uint32_t b);
bool sim_audible(const struct sim *sim, const struct sim_member *body, uint32_t peer);
void sim_block(struct sim *sim, uint32_t from, uint32_t to);
void sim_unblock(struct sim *sim, uint32_t from, uint32_t to);
void sim_tell_body(struct sim_member *body, bool up);
void sim_set_link_epoch(struct sim_member *body, uint64_t epoch);

/* faults.c */
void sim_draw_faults(struct sim *sim);
/* Somebody has sent frames ahead of its commit. */
void sim_on_deferral(struct sim *sim);
void sim_on_fault(struct sim *sim, const struct sim_event *event);

/* accidents.c */
void sim_draw_accidents(struct sim *sim);
/* Whether losing this ledger, then starting as `how`, must be postponed. */
bool sim_accident_waits(const struct sim_member *body, enum sim_start how);
/* Whether all members with amnesia must recover unaided. */
bool sim_heals_alone(const struct sim *sim);
void sim_accidents_voted(struct sim_member *body, const struct vote *vote);
void sim_accidents_heard(struct sim_member *body, const struct vote *vote);

/* twins.c */
void sim_twins_open(struct sim *sim);
void sim_twins_on_tick(struct sim *sim);
void sim_twins_end(struct sim *sim);
/* Whether that member has a twin now, so that its links are not the usual ones. */
bool sim_twins_have_links(const struct sim *sim, uint32_t member);
/* Whether a frame that has arrived gets to the receiver's replica. */
bool sim_twins_admit(struct sim_member *sender, struct sim_member *receiver, struct slice frame);

/* evidence.c */
void sim_evidence_changed(struct sim_member *body, const struct machine_change *change);
void sim_evidence_kept(const struct sim_member *body, uint32_t author, const struct hash *batch);
void sim_evidence_executed(struct sim_member *body, const struct hash *batch);
/* False: an item that `ret_member` has on its disk was never executed. */
bool sim_evidence_is_whole(struct sim *sim, uint32_t *ret_member);
void sim_evidence_close(struct sim *sim);

/* checkers.c */
void sim_violation(struct sim *sim, const char *what, const char *format, ...) __attribute__((format(printf, 3, 4)));
void sim_check_height(struct sim_member *body, uint64_t height, const struct hash *block_hash, struct slice block,
                      const struct checkpoint *checkpoint);
void sim_check_certified(struct sim_member *body, const struct checkpoint *checkpoint,
                         const struct checkpoint_signature *signatures, uint32_t count);
/* A certificate of votes that an honest member keeps. */
void sim_check_votes(struct sim_member *body, struct slice certificate);
void sim_check_busy(struct sim *sim);
void sim_check_limits(struct sim_member *body);

/* state_checks.c */
void sim_check_state(struct sim_member *body);
/* Whether `body` has all contents that `owner` has of its own executed batches. */
bool sim_has_contents(const struct sim_member *body, const struct sim_member *owner);

/* certificates.c */
void sim_check_certificates(struct sim_member *body, uint64_t certified);
/* Where to capture a claim, and the file that proves it. Files are valid until the next one is made. */
struct certificate_capture *sim_capture(struct sim *sim);
enum status sim_certificate_of_capture(struct sim_member *body, uint64_t first_epoch,
                                       struct slice *ret_file) MUST_USE;
/* Of a subject, of its absence or, if it is empty, of the topic's list. */
enum status sim_certificate_of_topic(struct sim_member *body, const struct item_subject *name,
                                     struct slice *ret_file) MUST_USE;
void sim_certificates_forget(struct sim_member *body);
void sim_certificates_close(struct sim *sim);

/* progress.c */
/* Whether the member has a handover for every epoch that has ended. */
bool sim_handed_over(struct replica *replica);
uint64_t sim_newest_view(const struct sim *sim);
/* Whether the honest members that may vote can make blocks without the liars. */
bool sim_is_live(const struct sim *sim);

/* audit.c */
void sim_audit_sent(struct sim_member *body, struct slice frame);
void sim_audit_said(struct sim_member *body, struct sim_member *receiver, struct slice frame);
void sim_audit_heard(struct sim_member *body, uint32_t from, struct slice frame);
void sim_audit_kept(struct sim_member *body, const struct header *header, const struct hash *hash);
void sim_audit_executed(struct sim_member *body, struct slice finalization);
void sim_audit_proof(struct sim_member *body, uint32_t guilty);
void sim_audit_crash(struct sim_member *body);
void sim_audit_close(struct sim *sim);
const struct hash *sim_said_batch(const struct sim *sim, uint32_t member, uint64_t seq);

/* epochs.c */
void sim_epochs_open(struct sim *sim);
void sim_epochs_close(struct sim *sim);
const struct sim_epoch *sim_epoch(struct sim *sim, uint64_t epoch);
/* Whether the group is founded by fewer than four. */
bool sim_is_small(const struct sim *sim);
/* Whether a member has lost its ledger with nobody left to remind it. Nothing more may be signed then. */
bool sim_is_stranded(const struct sim *sim);
const struct sim_epoch *sim_newest_epoch(const struct sim *sim);
uint32_t sim_leader(struct sim *sim, uint64_t epoch, uint64_t view);
/* Honest, and a member in the newest epoch. */
bool sim_counts(const struct sim *sim, uint32_t member);
/* How many may be missing now. */
uint32_t sim_live(const struct sim *sim);
/* How many may be missing in any epoch. */
uint32_t sim_always_live(struct sim *sim);
/* Whether the peer is in the member's roster. */
bool sim_knows(const struct sim *sim, uint32_t member, uint32_t peer);
/* Call whenever its epoch may have changed. */
void sim_follow_epoch(struct sim_member *body);
void sim_on_coming_or_going(struct sim *sim, const struct sim_event *event);

/* keys.c */
void sim_key(uint32_t member, uint32_t generation, uint8_t ret_secret[SECRET_BYTES], uint8_t ret_key[KEY_BYTES]);
/* Fills in the body's initial keys. `room` must outlive `config`. */
void sim_configure_keys(const struct sim_member *body, uint8_t room[3][SECRET_BYTES], struct replica_config *config);
/* Switches to the next key once the roster lists it. */
void sim_take_key(struct sim_member *body);

/* engine.c */
void sim_engine_open(struct sim *sim);
void sim_engine_close(struct sim_engine *engine);
void sim_engine_overhear(struct sim_engine *engine, struct flying *lie);
void sim_on_round(struct sim *sim);

/* topics.c */
/* Whether the group has rules 6, or is going to. */
bool sim_has_covers(const struct sim *sim);
/* Any numbers will do. */
struct item_subject sim_subject(const struct sim *sim, uint64_t topic, uint64_t subject);
bool sim_is_left_to_liars(const struct sim *sim, struct slice subject);
void sim_topics_act(struct sim *sim, uint32_t member);
/* Refusals are expected: a topic may have ended, or a report expired. */
void sim_topics_submit(struct sim *sim, uint32_t member, const struct item *item);

/* lists.c */
void sim_check_lists(struct sim_member *body);
void sim_lists_close(struct sim *sim);

/* rounds.c: the same for juries and series. */
struct item_subject sim_round_subject(uint64_t topic, uint64_t time_us, uint8_t ret_text[SIM_ROUND_BYTES]);
void sim_rounds_act(struct sim *sim);
void sim_check_rounds(struct sim_member *body);
/* For each leaf that a member logs. */
void sim_check_round_leaf(struct sim_member *body, uint64_t index, struct slice bytes);

/* juries.c */
/* Whether the group has a calibrated jury, or is going to. */
bool sim_has_cases(const struct sim *sim);
/* Without its vote and odds, on the case that is so many before the present one. The body must be running. */
struct item_tell sim_ballot(const struct sim_member *body, uint64_t back, char ret_text[SIM_ROUND_BYTES]);
void sim_jury_proposal(const struct sim *sim, uint32_t one_in, struct item_topic *ret_topic);
/* Whether a member votes on the jury's terms. Liars do only where honest members are no quorum. */
bool sim_jury_has_vote(const struct sim *sim, uint32_t member);
void sim_jury_act(struct sim *sim);
/* The true class of a case, or the one that is so many from it. */
uint32_t sim_jury_class(const struct sim *sim, const struct question_id *question, uint32_t off);

/* checks.c */
/* The checkers borrow their names. */
void sim_checks_choose(struct sim *sim, uint8_t ret_names[CHECKERS_BYTES_MAX], struct checkers *ret_checkers);
/* A size that the jury's next sample can have, by the state of a running body. 0: there is none. */
uint32_t sim_check_size(const struct sim_member *body, uint64_t dice, struct record_topic *ret_jury);
void sim_on_checks(struct sim *sim);
/* After sim_settle: runs until every check has ended that liars have no right to hold up. */
bool sim_checks_settle(struct sim *sim);
void sim_desk_close(struct sim_member *body);

/* check_events.c */
struct open_check;
/* A stage has begun, or is about to. */
void sim_check_events_expect(struct sim *sim);
void sim_on_check_event(struct sim *sim);
/* If the run has a successor left, and a disk has the newest height. */
void sim_succeed_at_newest(struct sim *sim);
/* `open` may be NULL. */
void sim_check_events_count(struct sim *sim, enum sim_check_event event, const struct open_check *open);

/* check_model.c: the first two for each leaf and height, before that height is among the finals. */
void sim_check_model_leaf(struct sim_member *body, struct slice bytes);
void sim_check_model_height(struct sim_member *body);
/* What an honest checker answers. False if the jury has ended since. */
bool sim_check_model_truths(struct sim_member *body, const struct group_check *check,
                            int8_t ret_answers[CHECK_SAMPLE_MAX]);
/* For each summary that an honest member has computed. */
void sim_check_model_summary(struct sim_member *body, const struct group_check *check, struct slice summary);
/* A successor has begun at the newest height. */
void sim_check_model_succeed(struct sim *sim);
void sim_check_model_close(struct sim *sim);

/* jury_model.c: the first three for each item, round's verdict and height, before that height is among the finals. */
void sim_jury_executed(struct sim_member *body, uint32_t member, const struct item *item);
void sim_jury_check_verdict(struct sim_member *body, uint64_t leaf, const struct record_belief *verdict);
void sim_jury_check_height(struct sim_member *body);
/* The leaf of the model's newest case, or 0; and the lines of a table that ends with it. */
uint64_t sim_jury_last_leaf(const struct sim *sim);
void sim_jury_put_table(const struct sim *sim, struct writer *writer);
void sim_jury_close(struct sim *sim);

/* tracks.c */
#define SIM_TRACKED "sensors"
/* The checker's name is borrowed from the body's roster. */
void sim_tracks_proposal(const struct sim_member *body, uint32_t checker, uint32_t one_in, struct writer *room,
                         struct item_topic *ret_topic);
/* Without its values, on the question that is so many before the present one. The body must be running. */
struct item_tell sim_tracks_report(const struct sim_member *body, uint64_t back, char ret_text[SIM_ROUND_BYTES]);
void sim_on_tracks(struct sim *sim);
/* For each item, round's verdict and height, as for the jury's model. */
void sim_tracks_executed(struct sim_member *body, uint32_t member, const struct item *item);
void sim_tracks_check_verdict(struct sim_member *body, const struct record_belief *verdict);
void sim_tracks_check_height(struct sim_member *body);

/* trimmed_model.c */
/* The replica's port `executed`. */
void sim_trimmed_executed(void *context, uint32_t member, uint64_t seq, const struct item *items, uint32_t count);
void sim_trimmed_hear(struct sim_member *body, const struct replica_event *event);
/* The model gives up its questions, and goes on after this height. */
void sim_trimmed_forget(struct sim *sim, uint64_t height);

/* workload.c */
enum status sim_submit(struct sim *sim, uint32_t number, const struct item *item) MUST_USE;
void sim_start_workload(struct sim *sim);
void sim_propose_change(struct sim *sim);
void sim_on_change(struct sim *sim);
void sim_on_submit(struct sim *sim, uint32_t member);

/* attacks/attacks.c */
void sim_attacker_new(struct sim_member *body, const char *attack);
void sim_attacker_close(struct sim_member *body);
void sim_attacker_send(struct sim_member *body, uint32_t to, struct flying *frame);
void sim_attacker_hear(struct sim_member *body, struct flying *frame);
/* Whether an attack writes the body's lane. Such a liar also takes part in changes of keys and members. */
bool sim_attacker_owns_lane(const struct sim_member *body);
bool sim_attacker_owns_draws(const struct sim_member *body);
void sim_on_attack(struct sim *sim, const struct sim_event *event);
bool sim_attack_has_twin(const char *attack);
bool sim_attack_known(const char *attack);

#endif
