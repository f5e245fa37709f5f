/* A track record in plain sentences, for every command, report and library that shows one.
 *
 * The promise begins with its condition. No sentence gives a probability, since a record has none. */
#ifndef WIRE_TRACK_WORDS_H
#define WIRE_TRACK_WORDS_H

#include "wire/questions/track_record.h"

/* All of it is borrowed. The names of the checker and the hypotheses are written as they are, so the caller escapes the result. */
struct track_words {
    const struct track_record *record;
    const struct slice *hypotheses; /* one for each of the record's counts */
    uint32_t one_in;
    struct slice checker; /* empty in a backtest: "If the answers are true, ..." */
    uint32_t check_one_in;
};

/* Each of these three writes whole sentences, without a newline. */
/* "If m0 answers truly, then at each verdict, at most 1 in 20 of ..." */
void track_words_promise(struct writer *writer, const struct track_words *words);
/* "Of 3,778 answered questions that were occupied, 4 got a wrong verdict." */
void track_words_truth(struct writer *writer, const struct track_words *words, uint32_t truth);
/* Since when the record runs, unless `since_us` is 0; which questions are checked; and the verdicts without an answer. */
void track_words_scope(struct writer *writer, const struct track_words *words);

/* The promise, each truth and the scope, in that order. Each is a line that begins with `indent`, of at most 8 bytes. */
void track_words_put(struct writer *writer, const struct track_words *words, const char *indent);
enum { TRACK_WORDS_BYTES_MAX = 1024 + (HYPOTHESIS_BYTES_MAX + 256) * TRACK_HYPOTHESES_MAX };

#endif
