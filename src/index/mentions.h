/* Mentions: which questions each executed batch has evidence for, so that a reader can pass over the other batches.
 * A cache in memory: it may not know a batch, and it may name a question that isn't there.
 *
 * Invariant: a batch with a tell or retract about a question is never skipped for that question. */
#ifndef INDEX_MENTIONS_H
#define INDEX_MENTIONS_H

#include "wire/item.h"

/* Batches are noted as they are executed, and older ones when they are first read. Each source ascends within a lane. */
enum mentions_source { MENTIONS_EXECUTED, MENTIONS_READ, MENTIONS_SOURCES };

/* For each source, at 16 bytes a batch and 4 for each of its questions. When execution reaches it, its largest lane is
 * forgotten; when reading does, it notes no more. */
enum { MENTIONS_BYTES_MAX = 32 * 1024 * 1024 };
/* Batches and marks that one mentions_skip looks at, finishing its last batch. */
enum { MENTIONS_SKIP_WORK = 32768 };
enum { MENTIONS_RECENT = 1024 };

struct mentions_lane {
    struct mentions_batch *batches; /* ascending, possibly with gaps */
    uint32_t *marks;                /* the first bytes of question ids, batch after batch */
    uint32_t batches_count, batches_capacity;
    uint32_t marks_count, marks_capacity;
};

/* All zeros is empty. */
struct mentions {
    struct mentions_lane lanes[MENTIONS_SOURCES][MEMBERS_MAX];
    size_t bytes[MENTIONS_SOURCES];
    uint32_t recent[MENTIONS_RECENT]; /* by mark: where it was last put, which avoids most repeats within a batch */
};

void mentions_free(struct mentions *mentions);
/* The next items of the batch that is being executed. All of them come before any other call. */
void mentions_note_executed(struct mentions *mentions, uint32_t member, uint64_t seq, const struct item *items,
                            uint32_t count);
/* All items of a valid batch that was executed earlier. */
void mentions_note_read(struct mentions *mentions, uint32_t member, uint64_t seq, struct item_cursor items);
/* The batches from `seq` up to, but excluding, the result have nothing for the question. Call again until it stays. */
uint64_t mentions_skip(const struct mentions *mentions, uint32_t member, uint64_t seq, const struct question_id *id);

/* The question of a tell or retract, borrowed; otherwise NULL. */
const struct question_id *mentions_question_of(const struct item *item);

#endif
