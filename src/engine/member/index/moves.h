/* Moves: what was added to each block list lately, dropped from it or disputed.
 *
 * A block costs one row for each topic and kind of move, however many subjects moved: their number, the number before
 * them, and the first few by name. So a count over any time is two look-ups. A rebuilt index begins without moves. */
#ifndef INDEX_MOVES_H
#define INDEX_MOVES_H

#include "index/store.h"
#include "machine/machine.h"
#include "quorum/tally.h"

/* A listed subject that becomes disputed is also dropped, so that added less dropped is the growth of the list. */
enum move_kind {
    MOVE_ADDED,
    MOVE_DROPPED,
    MOVE_DISPUTED,
    /* The rest is this member's own, and has no names: subjects that it has begun to report, and those of them that the list blocked already. */
    MOVE_REPORTED,
    MOVE_FORESEEN,
    MOVE_KINDS,
    MOVE_KINDS_OF_LIST = MOVE_REPORTED,
    /* And a kind for each member, from here on: those of them that it had reported before (hosts/best.h). */
    MOVE_FORETOLD = 256,
    MOVE_FORETOLD_LAST = MOVE_FORETOLD + MEMBERS_MAX - 1,
};
enum { MOVES_NAMED_MAX = 16, MOVES_KEPT_DAYS = 14 };
#define MOVES_DAY_US UINT64_C(86400000000)

/* Of the block that is being executed. All zeros to begin with. */
struct moves {
    struct moves_of_topic *topics;
    size_t count;
};

void moves_note(struct moves *moves, const struct machine_change *change);
/* This member has submitted the report. Only until it is executed does the state tell whether it is new, so this is counted
 * with the next block, and not again in a replay. */
void moves_note_report(struct moves *moves, const struct machine *machine, uint32_t self,
                       const struct item_tell *tell);
/* Whether the report speaks for listing the subject itself. */
bool moves_is_listing(const struct item_tell *tell);
/* Notes that this member reports the subject, and returns whether that is for the first time. Subjects share a million slots, so
 * one is forgotten after about as many others. */
bool moves_meet(struct index_store *store, const struct question_id *subject);
/* These members had reported a subject that is new to this one. It is counted like a report. */
void moves_note_foretellers(struct moves *moves, struct slice topic, const struct member_set *members);
/* Writes the block's rows. Doing so again in a replay changes nothing. */
void moves_end_block(struct moves *moves, struct index_store *store, uint64_t time_us, uint64_t height);
void moves_free(struct moves *moves);
/* Drops the oldest row if it is too old at this block time, or lies before the kept history. False if it stays. */
bool moves_drop_oldest(struct index_store *store, uint64_t time_us);

struct moves_query {
    struct slice topic;
    enum move_kind kind;
};
/* In the blocks from this time on. */
uint64_t moves_count_since(struct index_store *store, struct moves_query query, uint64_t since_us);
/* What the group does for this member, over the days that are kept. */
struct foresight {
    uint64_t reported;
    uint64_t foreseen;
};
struct foresight moves_foresight(struct index_store *store, struct slice topic, uint64_t now_us);
uint64_t moves_foretold_by(struct index_store *store, struct slice topic, uint32_t member, uint64_t now_us);
/* Visits at most MOVES_NAMED_MAX subjects, of the newest blocks first. */
typedef void moves_visit(void *context, struct slice subject, uint64_t time_us);
void moves_each_named(struct index_store *store, struct moves_query query, moves_visit *visit, void *context);

#endif
