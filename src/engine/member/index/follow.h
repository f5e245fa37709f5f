/* Follower: the one path by which blocks reach index.db, whether they are new or replayed at a start.
 *
 * What can be appended is written at once: mentions, history, and the rows of new questions. Questions whose rows have to
 * change are queued and written later, in portions and in the order of the file. A rebuild queues every question in the same way, and then
 * searches the log for those that have left the state.
 *
 * The subjects of lists are many, and the state finds each by itself. So their rows are **deferred** until somebody first searches among
 * them or reads TAXII. Their mentions and history can't be made up later, and are always written. */
#ifndef INDEX_FOLLOW_H
#define INDEX_FOLLOW_H

#include "index/catalog.h"
#include "index/priority.h"

struct index;
struct machine_change;

struct follower {
    uint64_t heard; /* the last block whose changes are queued or written; STORE_NO_HEIGHT after a gap */
    struct priority_queue filling;
    struct priority_queue draining; /* once it is empty, the position moves to draining_height */
    uint64_t draining_height;
    bool is_draining;
    uint64_t drained_us; /* when that last began */
    uint32_t rules;      /* of the block before */
    bool knows_ended;    /* until the end of the block or portion */
    bool has_ended;      /* whether index/ended.h has any question */
    int64_t newest;      /* the highest number of a deferred subject since the start */
    size_t queued;       /* since the last portion */

    const char *objection; /* against the file that was found at the start */
    bool is_rebuilding;
    bool is_loading;          /* the state's questions are being queued */
    uint64_t asked_left;      /* positions of asked ones */
    struct question_id after; /* the last subject */
    bool has_after;

    bool has_room;
    bool is_dirty;
    uint64_t committed_us;
    uint64_t committed_height;
    int64_t committed_changes; /* as SQLite counts them */
};

/* `objection` is that of store_open. */
void follow_open(struct index *index, const char *objection);
/* The ledger has been replayed. */
void follow_start(struct index *index);
/* Writes and commits what is queued. */
void follow_close(struct index *index);

/* The block that is being executed has changed this belief. */
void follow_note(struct index *index, const struct machine_change *change, uint64_t height);
void follow_executed(struct index *index, uint64_t height);
/* Whether the block at this height is news to the index. */
bool follow_hears(const struct index *index, uint64_t height);

/* Whether a portion is due now, and doing it. */
bool follow_is_due(const struct index *index);
void follow_step(struct index *index);
/* Searches a portion of the leaves that have come into a gap of the log. True while there may be more. */
bool follow_read_past(struct index *index);
/* Whether the log began with a snapshot, and cases within their lifetime may lie before that. */
bool follow_lacks_cases(struct index *index);
/* Commits if that is due and the ledger has everything. */
void follow_commit(struct index *index);
/* False while it is being rebuilt. */
bool follow_is_whole(const struct index *index);
/* For readers: whether the catalog has all changes up to the height, ranked by the key. If not, it does one portion of
 * that work first. */
bool follow_reach(struct index *index, uint64_t height, enum catalog_key key);
/* The same, and with the rows of lists' subjects. */
bool follow_reach_lists(struct index *index, uint64_t height, enum catalog_key key);
/* The subjects that have no rows for that reason. */
uint64_t follow_count_deferred(const struct index *index);
/* Whether the index has any ended question. Asking this is cheaper than looking one up. */
bool follow_has_ended(struct index *index);

#endif
