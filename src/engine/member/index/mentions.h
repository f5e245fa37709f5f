/* Mentions: the batches that have evidence for each question, so that a reader can pass over the others.
 *
 * New batches are noted as they are executed. After a rebuild the older ones are read in the background, and until then a
 * reader has to look into them itself. */
#ifndef INDEX_MENTIONS_H
#define INDEX_MENTIONS_H

#include "index/store.h"
#include "wire/item.h"

struct index;

enum { MENTIONS_RECENT = 1 << 15 };

struct mention {
    struct question_id id;
    struct store_lane_place batch;
    uint32_t earlier; /* what `recent` had before it */
};

/* All zeros to begin with. */
struct mentions {
    struct mention *block; /* of the one that is being executed, whose new questions have no numbers yet */
    size_t count;
    size_t capacity;
    size_t next;                      /* subjects change in the order in which they were first mentioned */
    uint32_t recent[MENTIONS_RECENT]; /* by id: where it was last put, which avoids most repeats within a batch */
    uint64_t heard_from[MEMBERS_MAX]; /* the first batch of each lane that was noted so; 0: none yet */
    uint32_t items_read;              /* of the old batch that is being read */
};

/* The question of a tell or retract, borrowed; otherwise NULL. */
const struct question_id *mentions_question_of(const struct item *item);

/* The next items of the batch that is being executed. */
void mentions_note(struct mentions *mentions, struct store_lane_place batch, const struct item *items,
                   uint32_t count);
/* The block has changed this question. That spares looking it up again at its end. */
void mentions_changed(struct index *index, const struct question_id *id, int64_t number);
/* The same for a case, which many members mention in one block. */
void mentions_case_changed(struct index *index, const struct question_id *id, int64_t number);
void mentions_end_block(struct index *index);
/* Reads a portion of the old batches. True while there is more. */
bool mentions_read_old(struct index *index);
void mentions_free(struct mentions *mentions);

/* The first batch of the lane, from this one on, that may have evidence for the question; UINT64_MAX if there is none.
 * It covers the blocks up to the follower's position. */
uint64_t mentions_next(struct index *index, int64_t number, struct store_lane_place from);

/* Drops a portion of those of pruned batches and of questions without a row. True while there are more. */
bool mentions_sweep(struct index *index, struct runs_place *place);

#endif
