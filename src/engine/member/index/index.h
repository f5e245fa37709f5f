/* Index: all that a member derives from its ledger for the readers of its API (docs/ARCHITECTURE.md). It follows the
 * replica's events and knows nothing of HTTP or of the event loop. Consensus never reads it, so its failures never stop
 * the member.
 *
 * index.db is rebuilt whenever it can't be believed. history.db and taxii.db can't be, and are kept as they are. */
#ifndef INDEX_INDEX_H
#define INDEX_INDEX_H

#include "api/ignored.h"
#include "api/recent.h"
#include "index/catalog.h"
#include "index/dedup.h"
#include "index/ended.h"
#include "index/follow.h"
#include "index/mentions.h"
#include "index/moves.h"
#include "index/pruning.h"
#include "index/publisher.h"
#include "index/sealed.h"
#include "publish/filter.h"
#include "replica/replica.h"

enum index_log_level { INDEX_LOG_INFO, INDEX_LOG_WARNING };

/* The index's interface to its member. */
struct index_source {
    void *context;
    struct hash chain;
    uint32_t self;
    struct replica *(*replica)(void *context);
    void (*now)(void *context, struct replica_time *ret_now);
    /* False: the remaining disk space is left to the ledger. NULL: always true. */
    bool (*has_room)(void *context);
    /* A leaf of the log, borrowed until the next call. */
    enum status (*leaf)(void *context, uint64_t index, struct slice *ret_bytes);
    /* The last leaf before `end` that the log has, or 0. May be NULL if the log is never pruned. */
    enum status (*leaf_before)(void *context, uint64_t end, uint64_t *ret_index);
    /* Whether the content of a batch's item was erased here. It leaves the batch valid. May be NULL. */
    bool (*has_erased)(void *context, const struct hash *batch, uint32_t item);
    /* Stores a note under a small number, replacing the previous one. It becomes durable with the block just
     * executed. NULL: nothing is stored. */
    void (*keep_note)(void *context, uint32_t number, struct slice bytes);
    /* Visits all notes, in any order, during index_start. May be NULL. */
    void (*each_note)(void *context, void (*note)(void *user, uint32_t number, struct slice bytes), void *user);
    /* May be NULL. */
    void (*log)(void *context, enum index_log_level level, const char *message);
};

struct index {
    struct index_source source;
    uint32_t self;
    bool is_started;
    uint64_t durable_height;
    uint64_t certified_height; /* durable */
    uint64_t flushed_us;
    int64_t flushed_changes;
    struct index_store store;
    struct catalog catalog;
    struct sealed sealed;
    struct follower follower;
    struct pruning pruning;
    struct priority_queue provisional;       /* the leaves of final verdicts that no certificate covers yet */
    uint64_t uncovered_from;                 /* leaves below this are certified or counted */
    uint8_t record[RECORD_BELIEF_BYTES_MAX]; /* of the ended question that was found last */
    struct mentions mentions;
    struct moves moves;
    struct filter filter;
    struct sidecar timeline;
    struct publisher publisher;
    struct dedup dedup;
    struct recent recent;
    struct ignored ignored;
    uint64_t heard_from; /* the first own batch that was executed or replayed since the start; 0: none yet */
    struct refused_list {
        struct refused_item {
            uint64_t seq;
            uint32_t index;
            enum status why;
        } * items;
        size_t count;
        size_t capacity;
    } refused; /* own items, of the block that is being executed */
    struct recall {
        bool is_seeking;       /* `done` is still moving back */
        uint64_t items;        /* that it has passed */
        uint64_t done;         /* the last batch that was read */
        uint64_t last;         /* the newest one to be read */
        uint64_t said_from;    /* the first batch whose items were submitted since the start */
        uint64_t passing_left; /* when the executed ones were last dropped (index/dedup.h) */
        uint8_t *body;         /* of the batch after `done`; NULL between batches */
        uint64_t seq;
        struct item_cursor cursor;
        uint32_t index;
        bool has_queue_moved;
    } recall;
};

/* Call before the replica is restored, and pass it the events of the replay. `directory` is for the files of
 * index/sidecar.h; NULL: they are kept in memory. */
struct index *index_open(const struct index_source *source, const char *directory);
/* The block after which the replay must begin at the latest; UINT64_MAX if the index will be rebuilt anyway. */
uint64_t index_height(const struct index *index);
/* The replica is restored. Only events may come before this. */
void index_start(struct index *index);
/* NULL is ignored. */
void index_close(struct index *index);

/* Every event of the replica goes through here. */
void index_on_event(struct index *index, const struct replica_event *event);
/* For the replica's port `executed`. */
void index_on_executed(struct index *index, uint32_t member, uint64_t seq, const struct item *items, uint32_t count);
/* Call after each commit of the ledger. */
void index_committed(struct index *index);

/* Whether index_step should be called at once. Otherwise once a second is enough. */
bool index_is_due(const struct index *index);
/* Does a portion of the background work. True while there is more. */
bool index_step(struct index *index);
/* For an idle member: frees the cached pages. */
void index_drop_caches(struct index *index);
/* Of its three files, without the space that they can reuse. */
uint64_t index_used_bytes(struct index *index);

/* A question of the state, or an ended one that has left it; its texts are valid until the next call or execution. STATUS_UNKNOWN_QUESTION, or STATUS_BUSY if that can't be
 * told before the index is rebuilt; STATUS_UNAVAILABLE while its leaf is damaged. It may read the ledger, which ends what was borrowed from that. */
enum status index_find(struct index *index, const struct question_id *id,
                       struct index_question *ret_question) MUST_USE;
/* The same, as far as it is known. */
bool index_look(struct index *index, const struct question_id *id, struct index_question *ret_question);
/* Its number alone, without reading the ledger. */
bool index_look_number(struct index *index, const struct question_id *id, int64_t *ret_number);
/* The leaf of an ended question's verdict. As index_find, or STATUS_TOO_EARLY. */
enum status index_find_verdict(struct index *index, const struct question_id *id, uint64_t *ret_leaf) MUST_USE;
/* Likewise a family, or STATUS_UNKNOWN_FAMILY. One that has left the state has the owner MEMBERS_MAX, and its texts are
 * valid until the ledger is read again. */
enum status index_find_family(struct index *index, struct slice name, struct machine_family *ret_family) MUST_USE;
/* Final verdicts that no certificate covers yet. */
uint64_t index_count_provisional(const struct index *index);
/* Moves on to the next shorter prefix length that a network on a list may have. False if there is none. `*bits` starts at
 * STORE_PREFIX_BITS or less. */
bool index_next_prefix(const struct index *index, bool is_ipv6, unsigned *bits);

struct replica *index_replica(const struct index *index);
const struct machine *index_machine(const struct index *index);
void index_log(const struct index *index, enum index_log_level level, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
struct replica_time index_now(const struct index *index);
bool index_has_room(const struct index *index);
void index_flush_timeline(struct index *index);
/* A batch, borrowed until the next call of the replica, and its decoded header. */
enum status index_read_batch(const struct index *index, uint32_t member, uint64_t seq,
                             struct replica_batch *ret_batch, struct header *ret_header) MUST_USE;

/* Whether questions may have left the state whose verdicts the log or the index lacks. */
bool index_lacks_past(struct index *index);

/* recall.c: keeps `dedup` and `recent` filled with this member's newest items. */
void recall_start(struct index *index);
/* An item was submitted. */
void recall_submitted(struct index *index, const struct hashed_item *hashed, struct dedup_place place);
/* As dedup_find, but an item that execution may have refused is unknown. An older ballot is looked up in its case, and its place is given as the lane's last executed batch. */
enum dedup_answer recall_find(struct index *index, const struct hashed_item *hashed, struct dedup_place *ret_place);
/* These items of an own batch were executed. */
void recall_executed(struct index *index, uint64_t seq, const struct item *items, uint32_t count);
/* True while there is more. */
bool recall_step(struct index *index);
/* Follows items to their new positions. Those of a queue that has moved are right only after recall_queue. */
void recall_on_event(struct index *index, const struct replica_event *event);
void recall_queue(struct index *index);
bool recall_is_whole(const struct index *index);
void recall_free(struct index *index);

/* remember.c: notes a refused item of this member, to be looked up after its block. */
void remember_refused(struct index *index, const struct replica_event *event);
void remember_executed(struct index *index, uint64_t height);
/* Whether a report or retraction at this place may have been refused, although `dedup` does not say so. */
bool remember_is_in_doubt(const struct index *index, const struct hashed_item *hashed, struct dedup_place place);
/* Loads the notes stored before startup. */
void remember_recall(struct index *index);
void remember_free(struct index *index);

#endif
