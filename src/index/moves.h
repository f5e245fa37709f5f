/* Moves: what was added to each block list lately, dropped from it or disputed.
 *
 * A block costs one row for each topic and kind of move, however many subjects moved: their number, the number before
 * them, and the first few by name. So a count over any time is two look-ups. A rebuilt index begins without moves. */
#ifndef INDEX_MOVES_H
#define INDEX_MOVES_H

#include "index/store.h"
#include "wire/record.h"

/* A listed subject that becomes disputed is also dropped, so that added less dropped is the growth of the list. */
enum move_kind { MOVE_ADDED, MOVE_DROPPED, MOVE_DISPUTED, MOVE_KINDS };
enum { MOVES_NAMED_MAX = 16, MOVES_KEPT_DAYS = 14 };
#define MOVES_DAY_US UINT64_C(86400000000)

/* Of the block that is being executed. All zeros to begin with. */
struct moves {
    struct moves_of_topic *topics;
    size_t count;
};

void moves_note(struct moves *moves, const struct record_belief *belief, enum list_place was);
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
/* Visits at most MOVES_NAMED_MAX subjects, of the newest blocks first. */
typedef void moves_visit(void *context, struct slice subject, uint64_t time_us);
void moves_each_named(struct index_store *store, struct moves_query query, moves_visit *visit, void *context);

#endif
