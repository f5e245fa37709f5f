/* The promise of a trimmed question in words, so that the API, the command line and the library all make the same one. */
#ifndef BELIEF_PROMISE_WORDS_H
#define BELIEF_PROMISE_WORDS_H

#include "wire/record.h"

enum { PROMISE_SENTENCE_BYTES = 128 };

/* "Wrong at most 1 time in 99, even if 3 of 10 members lie." `members` are those of the belief's promise. Returns `buffer`. */
const char *promise_sentence(const struct record_belief *belief, uint32_t members,
                             char buffer[PROMISE_SENTENCE_BYTES]);
/* What the honest members have to do for that to hold. The mode is a trimmed one. Static storage. */
const char *promise_assumption(enum question_mode mode);

#endif
