/* How the votes of a topic's checkers make the answer to a question (docs/trust/belief.md, "Answers"). The answer is the value with the
 * most votes, once it has enough and no tie. An abstention is no value, or those who don't know would outvote those who do.
 *
 * Invariant: fewer than `needed` checkers can neither make an answer, nor undo one that `needed` others have voted for. */
#ifndef BELIEF_VOTES_H
#define BELIEF_VOTES_H

#include "quorum/tally.h"
#include "wire/questions/answer_list.h"

/* A checker's vote is a byte: 0 before it has voted, and then its value plus 1, below how often it has corrected that. A value is a
 * hypothesis, TRACK_OUTAGE, or TRACK_UNKNOWN for an abstention. */
enum { VOTE_CORRECTION = 32 };
static inline uint32_t vote_value(uint8_t vote) {
    return vote % VOTE_CORRECTION > 0 ? vote % VOTE_CORRECTION - 1u : TRACK_NONE;
}
static inline uint32_t vote_corrections(uint8_t vote) { return vote / VOTE_CORRECTION; }
bool vote_valid(uint8_t vote, uint32_t hypotheses_count);

/* The votes on one question. */
struct poll {
    uint8_t *votes;             /* by place */
    struct member_set checkers; /* those whose votes count */
    uint32_t needed;
};

/* TRACK_NONE unless a value has enough votes and no tie. */
uint32_t poll_winner(const struct poll *poll);
/* Casts or corrects a checker's vote. `answer` is the question's so far, or TRACK_NONE, and the result is its next. */
uint32_t poll_cast(struct poll *poll, uint32_t checker, uint32_t value, uint32_t answer);

#endif
