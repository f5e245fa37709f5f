/* The bound on wrong verdicts in words, so that the API, the command line and the library all make the same promise. It counts
 * what is asked, not what is decided: liars can withhold right verdicts. */
#ifndef BELIEF_PROMISE_WORDS_H
#define BELIEF_PROMISE_WORDS_H

#include "wire/record.h"

enum { PROMISE_SENTENCE_BYTES = 128 };

/* No answer ever checks an asked question, so its bound never stands without this. */
#define PROMISE_CONDITION "If likelihoods are true, which nobody has tested"

/* That, and then ", at most 1 question in 99 gets a wrong verdict, even if 3 of 10 members lie." `members` are those of the belief's promise.
 * Returns `buffer`. */
const char *promise_sentence(const struct record_belief *belief, uint32_t members,
                             char buffer[PROMISE_SENTENCE_BYTES]);
/* What the honest members have to do for that to hold. The mode is a trimmed one. Static storage. */
const char *promise_assumption(enum question_mode mode);

/* The same for a calibrated jury's cases. With 0 members it does not count the liars. */
const char *promise_of_cases(uint32_t one_in, bool is_by_class, uint32_t members,
                             char buffer[PROMISE_SENTENCE_BYTES]);
#define PROMISE_CASES_ASSUMPTION "This assumes that new cases are like each honest member's known ones."
#define PROMISE_OF_PLAIN_JURY    "A plain jury has no bound on wrong verdicts; one with --one-in has."

#endif
