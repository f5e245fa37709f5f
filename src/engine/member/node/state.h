/* The node's own state; private to this room. */
#ifndef NODE_STATE_H
#define NODE_STATE_H

#include <uv.h>

#include "home/clock_guard.h"
#include "home/config.h"
#include "home/log.h"
#include "home/member_files.h"
#include "home/token_file.h"
#include "http/http.h"
#include "index/list_changes.h"
#include "ledger/ledger.h"
#include "ledger/lost.h"
#include "ledger/snapshot.h"
#include "ledger/witness.h"
#include "node/address_book.h"
#include "node/announce.h"
#include "node/cometbft/bridge.h"
#include "node/list_copies.h"
#include "node/node.h"
#include "node/notify.h"
#include "node/turn.h"
#include "recovery/backup_note.h"
#include "replica/certificate.h"
#include "transport/transport.h"

/* A frame that waits for the commit. */
struct outbox_frame {
    uint32_t to;
    size_t offset;
    size_t bytes;
};

/* Different claims that can await their certificates together; more wait for a turn (certificate.c). */
enum { WANTED_MAX = 128 };

/* Progress through CARRIED_FILE (carried.c). */
struct carried {
    uint8_t *file; /* NULL: there is none */
    struct reader rest;
    uint64_t last_seq; /* of the batch with the last item that was taken */
    uint64_t taken;
    uint64_t refused;
};

/* Progress in retiring the previous key (old_key.c); zeroed on rotation. */
struct old_key {
    bool has_begun;
    bool has_failed;
    uint64_t until_seq; /* last batch that may ask under that key */
    uint64_t questions; /* still to scan in the running pass; 0 between passes */
};

/* An incoming snapshot (arrival.c). */
struct arrival {
    uint8_t *memory; /* record.bytes; NULL: none */
    uint64_t bytes;  /* received */
    struct record_snapshot record;
    uint8_t *certificate;
    size_t certificate_bytes;
    bool is_whole;
};

/* A damaged height that stopped the replay, and is being fetched again (mending.c). */
struct mending {
    uint64_t height;  /* 0: none */
    uint64_t until;   /* the ledger's height at the start */
    bool is_complete; /* everything up to there has been executed again */
    uint64_t executed;
    uint64_t moved_us; /* when that last changed */
    uint64_t mended;   /* rows, before any came from the others */
};

struct node_clock {
    struct clock_guard guard;
    uv_timer_t timer;
    uint64_t saved_ms; /* in the loop's time */
    bool has_begun;
    bool has_told; /* of the present doubt */
};

/* files.c */
enum { FILE_WATCH_SENTENCE_BYTES = 400 };
struct file_watch {
    enum file_seen {
        FILE_UNSEEN,
        FILE_SEEN_EMPTY,
        FILE_SEEN_FILLED
    } seen[MEMBER_FILES_MAX]; /* by row, the most so far */
    bool was_served;          /* at the last look, like the next two */
    bool is_troubled;
    struct hash stamp;
    char trouble[FILE_WATCH_SENTENCE_BYTES]; /* empty: none */
    struct hash judged;                      /* all that the next one depends on */
    char outdated[BACKUP_NOTE_SENTENCE_BYTES];
};

struct node {
    const struct node_launch *launch;
    struct node_config *config;
    uv_loop_t *loop; /* it outlives a restart from a snapshot, as does the bridge */
    struct bridge *bridge;
    uv_timer_t timer;
    uv_prepare_t prepare;
    uv_signal_t interrupted;
    uv_signal_t terminated;
    uv_signal_t hangup; /* service.c */
    uv_timer_t tell;    /* service.c */
    uv_timer_t tidy;
    uv_timer_t idle;      /* idle.c */
    uv_timer_t writeback; /* marks.c */
    uint64_t idle_height;
    uv_timer_t scrub; /* scrub.c */
    uv_timer_t watch; /* scrub.c */
    int hold;         /* of its directory: home/directory.h */
    struct ledger *ledger;
    /* A failed start removes a ledger it created, or the next start would trust it. */
    bool drops_ledger;
    struct transport *transport;
    struct address_book addresses;
    uv_timer_t gossip;    /* gossip.c */
    uint32_t gossip_peer; /* the last to get the whole book */
    bool addresses_unsaved;
    struct index *index;
    struct http *http;
    struct token_watch tokens;
    struct replica *replica;
    void *memory;
    size_t memory_bytes;
    struct turn turn;
    struct node_clock clock;
    bool closing;
    bool begins_again;       /* closing to restart from a snapshot */
    bool restarts;           /* closing to restart with the same ledger */
    struct mending *mending; /* it outlives a restart */
    struct witness witness;
    struct file_watch files;
    struct announcer announcer;
    bool lacked_past;            /* as last logged */
    struct ledger_health health; /* as last logged */
    uint64_t remembers_since_us; /* its first start, or its last amnesia */
    bool forgetful;              /* amnesia: the mark is on the disk */
    bool lane_moved;             /* our lane was closed or renewed; the markers need updating */
    enum replica_twin twin;      /* as last logged */
    struct old_key old_key;
    struct carried carried;
    uint8_t *successors; /* as they are served */
    size_t successors_bytes;
    uint64_t handovers_again_ms; /* the next attempt to save them, in the loop's time */
    uint64_t tls_again_ms;       /* likewise, to renew the API's certificate */
    bool roster_moved;           /* an epoch ended; the new roster has yet to be applied */
    uint64_t admitted_height;    /* of the admission that the links know of; 0: none */
    bool is_parting;             /* a removed member keeps its link until the handover is complete */
    int exit_status;

    struct outbox_frame *outbox;
    size_t outbox_count;
    size_t outbox_capacity;
    uint8_t *outbox_data;
    size_t outbox_bytes;
    size_t outbox_data_capacity;

    uint64_t disk_looked_us;
    bool disk_low;

    uint64_t certified_height; /* of the last commit */
    bool defers_certificate;   /* a turn has ended without committing a newer one */
    bool wants_history;        /* and no snapshot instead */
    bool takes_snapshots;
    struct arrival arrival;

    struct wanted *wanted[WANTED_MAX]; /* owned, or NULL */
    struct list_copies lists;
    struct list_changes changes;
    size_t certificate_bytes; /* of the next two: CERTIFICATE_BYTES_MAX or more */
    uint8_t *certificate;
    uint8_t *pieces; /* decoded parts of it: records, note */
};

/* clock.c: before the time is first read; when everything is open; before the loop ends. */
void node_clock_open(struct node *node);
void node_clock_begin(struct node *node);
void node_clock_close(struct node *node);
/* The time that the member believes. */
struct replica_time node_now(struct node *node);
void node_time_now(void *context, struct replica_time *ret_now);
/* Its link has just come up. */
void node_clock_hear_peer(struct node *node, uint32_t member);
/* As in struct http_backend. */
void node_clock_judge(void *context, bool is_trusted);

/* node.c */
struct replica *node_replica(void *context);
enum http_disk node_disk(void *context);
void node_keep_reserve(struct node *node);

/* indexing.c */
void node_index_open(struct node *node);
/* Lets the side files forget what the ledger has pruned. */
void node_index_prune(struct node *node);
/* Now and then: has the replica fetch the log's old leaves, if the index lacks them. */
void node_index_seek_past(struct node *node);

/* ports.c */
struct replica_ports node_ports(struct node *node);
void node_release(struct node *node);

/* members.c: the member's name in the roster, or "place 4". Valid until the next call. */
const char *node_member_name(const struct node *node, uint32_t member);
/* The key that this member signs with, or would sign with if it were a member. */
const uint8_t *node_own_key(const struct node *node);
/* Switches to the next key, in memory and on disk, once the roster lists it. */
void node_take_key(struct node *node);
/* carried.c: node_carry_on submits what the member has room for, at the end of each turn. */
enum status node_carried_open(struct node *node) MUST_USE;
void node_carry_on(struct node *node);
void node_carried_close(struct node *node);

/* handovers.c: called after each durable turn. */
void node_keep_handovers(struct node *node);

/* old_key.c: destroys the previous key once it is no longer needed. Called after each durable turn. */
void node_end_old_key(struct node *node);
/* Saves the previous key's salts if another rotation displaces it first. */
void node_keep_salts(struct node *node);
/* Opens a question's commitment with `secret` or, if NULL, the saved salts of destroyed keys. */
enum status node_open_commitment(const struct node *node, const uint8_t secret[SECRET_BYTES],
                                 const struct record_belief *belief, uint8_t ret_salt[COMMITMENT_SALT_BYTES],
                                 uint32_t *ret_hypothesis) MUST_USE;
/* The state of the connection to a peer. */
void node_peer(void *context, uint32_t member, struct http_peer *ret_peer);
/* Logs anything notable about a peer whose link just came up. */
void node_note_peer_info(const struct node *node, uint32_t member);
/* The members allowed to connect: those of the current epoch, or of a later learned one. */
const struct roster *node_link_roster(const struct node *node);
/* Fills in who this member is and who the others are. */
void node_transport_config(struct node *node, struct transport_config *ret_config);
/* Updates the transport's keys and addresses. */
void node_transport_follow(struct node *node);
/* Logs it if we are not in the roster. */
void node_tell_membership(const struct node *node);
/* Updates links and markers once the end of an epoch is durable. May close and open links. */
/* The same with an admitted newcomer, who has links and an address before it counts. Valid until the next call. */
const struct roster *node_peer_roster(const struct node *node);
/* Whether the links lag behind a handover that has been completed, or an admission that has begun or ended. */
bool node_guests_have_changed(const struct node *node);
void node_follow_roster(struct node *node);

/* gossip.c: once the transport is open; when the roster, the key or the configuration has changed; when a link is up. */
void node_gossip_begin(struct node *node);
void node_gossip_follow(struct node *node);
void node_gossip_greet(struct node *node, uint32_t member);
void node_gossip_close(struct node *node);
/* A message of notices. */
void node_gossip_take(struct node *node, uint32_t from, struct slice message);

/* marks.c: detects amnesia: the ledger is missing although the member has run, its WAL is damaged, it is behind the
 * witness (ledger/witness.h), `recover` is set, or an earlier recovery is unfinished. The markers are durable on
 * return. */
enum status node_look_for_amnesia(struct node *node, bool recover, enum replica_memory *ret_memory) MUST_USE;
/* Records amnesia detected by the replica. Call before sending anything it signed. */
enum status node_look_at_replica(struct node *node) MUST_USE;
/* After a commit, before anything leaves. */
void node_note_reach(struct node *node);
/* After a commit: logs newly found damage. */
void node_tell_health(struct node *node);
/* Removes the marker once recovery is done. */
void node_look_for_reminded(struct node *node);
/* Call before committing data recovered from peers: once the ledger has it, the amnesia can't be detected again. False
 * if a marker can't be written. */
bool node_mark_amnesia(struct node *node);
/* Updates the marker and logs once the lane's closure or renewal is durable, before anything signed since is sent. */
void node_lane_follow(struct node *node);

/* service.c: before anything can fail; when everything is open; before the loop ends. */
void node_service_open(struct node *node);
void node_service_ready(struct node *node);
void node_service_close(struct node *node);
/* As SIGHUP does, in a later turn. */
void node_reload_soon(void *context);

/* twin.c: before a turn ends. */
void node_follow_twin(struct node *node);
/* Whether it has given way to another machine with its key. */
bool node_is_silent(const struct node *node);

/* idle.c: after each commit. */
void node_await_idle(struct node *node);
/* Has the C library keep freed buffers until then. */
void node_reuse_buffers(void);

/* replaced.c: the files `ledger.db.until-*`. */
uint64_t node_replaced_bytes(const struct node *node);
void node_tell_replaced(const struct node *node);
void node_remove_replaced(const struct node *node);

/* scrub.c: before anything can fail; when everything is open. */
void node_scrub_open(struct node *node);
void node_scrub_begin(struct node *node);

/* mending.c */
/* The replay has ended at this damaged height, or without one (0). False: this is amnesia after all. */
bool node_mending_begin(struct node *node, uint64_t height);
/* Whether it is time to start anew and load the rest. */
bool node_mending_is_done(struct node *node);

/* files.c */
/* Looks for files of the member's directory that have vanished. */
void node_watch_files(struct node *node);
/* The first of them that only a restart or the operator can replace, or NULL. */
const char *node_lost_file(void *context);
const char *node_outdated_backup(void *context);

/* reload.c: reads the member's directory again. */
void node_reload(struct node *node);
/* Serves the certificate that `fresh` names, unless it is unusable. Returns whether it has logged anything. */
bool node_take_certificate(struct node *node, const struct node_config *fresh);

/* tls_renewal.c: now and then. */
void node_renew_certificate(struct node *node);

/* founding.c: seeds a new ledger in a successor group. */
enum status node_found(struct node *node);
/* Whether it is a newcomer to a successor that has no state yet, and so must begin from a snapshot. */
bool node_lacks_founding(const struct node *node);

/* restore.c: creates the replica and restores it from the ledger. It stays NULL if out of memory. */
enum status node_restore(struct node *node);
/* Gives back the replica's memory, if there is one. */
void node_release_replica(struct node *node);

/* arrival.c: replica ports that receive a snapshot. Once the member has stopped, node_begin_again builds a ledger from
 * it. */
enum status node_arrives(void *context, struct slice certificate, const struct record_snapshot *record);
void node_arrived(void *context, struct slice bytes);
enum status node_begin_again(struct node *node);
/* Also removes SQLite's side files. */
void node_remove_ledger(const char *path);
void node_arrival_free(struct node *node);

/* certificate.c */
enum status node_certificate(void *context, const struct http_claim *claim, struct http_certificate *ret_certificate);
enum status node_span(void *context, struct slice topic, uint64_t since, struct list_span *ret_span);
enum status node_delta(void *context, struct slice topic, const struct list_span *span, uint64_t first_epoch,
                       struct text *ret_delta);
/* Keeps the journals of the lists, also during the replay. */
void node_note_changes(struct node *node, const struct replica_event *event);
enum status node_certificate_family(void *context, uint64_t leaf, uint64_t first_epoch, struct slice *ret_file);
enum status node_certificate_report(void *context, const struct http_report *report, struct slice *ret_file);
/* The leaf of an executed batch. Its signed header is checked and written, unless `ret_header` is NULL. */
enum status node_find_batch(struct node *node, uint32_t member, uint64_t seq, uint64_t *ret_leaf,
                            struct writer *ret_header) MUST_USE; /* receipt.c */
enum status node_receipt(void *context, const struct http_entry *entry, struct slice *ret_receipt,
                         struct slice *ret_entry); /* receipt.c */
enum status node_snapshot(void *context, struct slice *ret_file);
enum status node_snapshot_chunk(void *context, uint64_t height, uint64_t index, struct slice *ret_chunk);
void node_kept(void *context, struct http_kept *ret_kept);
/* snapshots.c: a height was executed. */
void node_snapshot_executed(struct node *node);
void node_tidy_soon(struct node *node);
void node_certificate_certified(struct node *node, uint64_t height);
void node_certificate_free(struct node *node);

/* trace.c */
void node_trace(void *context, const struct agreement_trace *trace);

#endif
