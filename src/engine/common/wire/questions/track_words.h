/* A track record in plain sentences, for every command, report and library that shows one.
 *
 * They first say how often the outcome was wrong. No sentence gives a probability, since a record has none. */
#ifndef WIRE_TRACK_WORDS_H
#define WIRE_TRACK_WORDS_H

#include "wire/questions/track_record.h"

/* All of it is borrowed. The names of the checkers and the hypotheses are written as they are, so the caller escapes the result. */
struct track_words {
    const struct track_record *record;
    const struct slice *hypotheses; /* one for each of the record's counts */
    uint32_t one_in;
    struct slice checker; /* a lone one; empty if several vote, and in a backtest */
    uint32_t check_one_in;
    /* The rest may stay zero. */
    uint32_t period_s; /* so that a question can be called a minute, an hour or a day */
    bool has_outcome;  /* the words are about a verdict for this hypothesis: */
    uint32_t outcome;
    uint64_t as_of_us; /* when the group signed these counts */
};

/* Each of these four writes whole sentences, without a newline. */
/* "It has said "occupied" 182 times: 137 were right, 20 wrong, and 25 are not checked." */
void track_words_said(struct writer *writer, const struct track_words *words, uint32_t outcome);
/* "Of 555 checked minutes that were occupied, it called 0 empty." */
void track_words_truth(struct writer *writer, const struct track_words *words, uint32_t truth);
/* "The bound on wrong verdicts is 1 in 20 for each truth. All this holds if m0 answers truly." */
void track_words_promise(struct writer *writer, const struct track_words *words);
/* Since and until when the record runs, as far as that is given; which questions are checked; and the verdicts without an answer. */
void track_words_scope(struct writer *writer, const struct track_words *words);

/* The first two for the outcome and the second for its rivals, or both for each hypothesis; then the promise and the scope. Each is a
 * line that begins with `indent`, of at most 8 bytes. */
void track_words_put(struct writer *writer, const struct track_words *words, const char *indent);
enum { TRACK_WORDS_BYTES_MAX = 2048 + (2 * HYPOTHESIS_BYTES_MAX + 384) * TRACK_HYPOTHESES_MAX };

#endif
