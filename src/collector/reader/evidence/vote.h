/* What a judge's vote means for a question's hypotheses, however it is spelled and however they are ordered
 * (credimus-tables(5), "Votes").
 *
 * Invariant: a vote that could be for either side, or that its own number contradicts, is refused. */
#ifndef READER_VOTE_H
#define READER_VOTE_H

#include <jansson.h>

#include "reader/field/advice.h"

/* Probabilities are in units of 10^-VOTE_SCALE. */
enum { VOTE_SCALE = 18 };
#define VOTE_ONE INT64_C(1000000000000000000)

/* The hypothesis that a word, or a 0 or 1, is for. `hypotheses` is NULL if they could not be fetched. Refuses with the
 * options that would work: STATUS_BAD_VALUE, STATUS_MISSING. */
enum status vote_find(const json_t *hypotheses, const struct cell *cell, uint32_t *ret_hypothesis,
                      struct blame *ret_blame) MUST_USE;
/* Whether a number below one half, beside a vote for this hypothesis of two, is the probability of the other. It is
 * beside "fail" or a plain second hypothesis; beside "pass" it contradicts the vote. */
bool vote_is_objection(const json_t *hypotheses, uint32_t hypothesis);
/* Whether "failed" is a vote here, and not a judge's failure. */
bool vote_can_fail(const json_t *hypotheses);
/* Whether a word that is no hypothesis is an abstention. Between 1 and -1, so is 0. */
bool vote_abstains(const json_t *hypotheses, struct slice word);
/* The hypotheses that these distinct words, an array, are votes on: a usual pair such as pass and fail, or else the words
 * themselves. NULL if there are too few. */
json_t *vote_hypotheses_of(const json_t *words);
/* Sets the evidence of a vote that is right with probability `right`, which is between 0 and VOTE_ONE. */
void vote_weigh(uint32_t hypotheses, uint32_t hypothesis, int64_t right, json_t *tell);

#endif
