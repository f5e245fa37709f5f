/* Index: all that a member derives from its ledger for the readers of its API. Consensus never reads it, so its failures
 * never stop the member. It knows nothing of HTTP or of the event loop. */
#ifndef INDEX_INDEX_H
#define INDEX_INDEX_H

#include "api/ignored.h"
#include "api/recent.h"
#include "index/catalog.h"
#include "index/dedup.h"
#include "index/mentions.h"
#include "index/publisher.h"
#include "replica/replica.h"

/* The index's interface to its member. */
struct index_source {
    void *context;
    struct replica *replica;
    void (*now)(void *context, struct replica_time *ret_now);
    /* False: the remaining disk space is left to the ledger. NULL: always true. */
    bool (*has_room)(void *context);
    /* A leaf of the log, borrowed until the next call. */
    enum status (*leaf)(void *context, uint64_t index, struct slice *ret_bytes);
    /* Stores a note under a small number, replacing the previous one. It becomes durable with the block just
     * executed. NULL: nothing is stored. */
    void (*keep_note)(void *context, uint32_t number, struct slice bytes);
    /* Visits all notes, in any order, during index_open. May be NULL. */
    void (*each_note)(void *context, void (*note)(void *user, uint32_t number, struct slice bytes), void *user);
};

enum { INDEX_PREFIX_BITS = 128 };

struct index {
    struct index_source source;
    uint32_t self;
    uint64_t certified_height; /* durable */
    struct catalog catalog;
    /* The prefix lengths of the networks that have been on a list, for IPv4 and IPv6. */
    bool has_prefix[2][INDEX_PREFIX_BITS];
    struct mentions mentions;
    struct sidecar timeline;
    struct publisher publisher;
    struct dedup dedup;
    struct recent recent;
    struct ignored ignored;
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
        uint64_t seq;  /* of the batch that is read */
        uint64_t last; /* the newest batch from before startup */
        uint8_t *body; /* its items; NULL between batches */
        struct item_cursor cursor;
        uint32_t index;
    } recall;
};

/* After the replica is restored. `directory` is for the files of index/sidecar.h; NULL: they are kept in memory. */
struct index *index_open(const struct index_source *source, const char *directory);
/* NULL is ignored. */
void index_close(struct index *index);

/* Every event of the replica goes through here. */
void index_on_event(struct index *index, const struct replica_event *event);
/* For the replica's port `executed`. Without it, pages of evidence read each batch once to learn the same. */
void index_on_executed(struct index *index, uint32_t member, uint64_t seq, const struct item *items, uint32_t count);
/* Call after each commit of the ledger. */
void index_committed(struct index *index);

const struct machine *index_machine(const struct index *index);
struct replica_time index_now(const struct index *index);
bool index_has_room(const struct index *index);
/* A batch, borrowed until the next call of the replica, and its decoded header. */
enum status index_read_batch(const struct index *index, uint32_t member, uint64_t seq,
                             struct replica_batch *ret_batch, struct header *ret_header) MUST_USE;

/* follow.c: keeps the catalog and the timeline in step with the machine. */
void follow_load(struct index *index);
/* The block that is being executed has changed this belief. */
void follow_note(struct index *index, const struct record_belief *belief);

/* recall.c: reads back what this member has said before it was started, a little at a time. */
void recall_start(struct index *index);
/* True while there is more. */
bool recall_step(struct index *index);
bool recall_is_whole(const struct index *index);
void recall_free(struct index *index);

/* remember.c: notes a refused item of this member, to be looked up after its block. */
void remember_refused(struct index *index, const struct replica_event *event);
void remember_executed(struct index *index, uint64_t height);
/* Loads the notes stored before startup. */
void remember_recall(struct index *index);
void remember_free(struct index *index);

#endif
