/* What a judge's vote means for a question's hypotheses, however it is spelled and however they are ordered
 * (credimus-tables(5), "Votes").
 *
 * Invariant: a vote that could be for either side, or that its own number contradicts, is refused. */
#ifndef READER_VOTE_H
#define READER_VOTE_H

#include <jansson.h>

#include "reader/evidence/prediction.h"
#include "reader/field/advice.h"

/* Probabilities are in units of 10^-VOTE_SCALE. */
enum { VOTE_SCALE = 18 };
#define VOTE_ONE INT64_C(1000000000000000000)

/* `hypotheses` is an array of texts, or NULL if they could not be fetched. What finds none of them returns PLAIN_NO_VOTE. */
struct slice vote_hypothesis(const json_t *hypotheses, uint32_t h);
/* "2" for "2.0", which pandas writes in a column that has a gap. Any other word stays. */
struct slice vote_whole(struct slice word);
/* Like guide_map, for which "2.0" is not "2". */
struct slice vote_map(const struct guide *guide, struct column column, struct slice word);
/* The hypothesis of that name, in any spelling. */
uint32_t vote_find_name(const json_t *hypotheses, struct slice word);
/* The one that a label is for: by its name, by a word like it, or as true or false of the `affirmed` one of two. */
uint32_t vote_find(const json_t *hypotheses, struct slice word, uint32_t affirmed);
/* Whether digits name the hypotheses, and are no truth values. */
bool vote_is_numbered(const json_t *hypotheses);
/* The one that a word in a heading names. */
uint32_t vote_find_class(const json_t *hypotheses, const struct guide *guide, struct slice word);
/* The one of two that a heading speaks for in words: "fail_risk" and "not_pass" for fail. */
uint32_t vote_named_in(const json_t *hypotheses, struct slice name);
/* Whether a word such as "ok" may say how the judge's run went. */
bool vote_may_be_of_a_run(const json_t *hypotheses, struct slice word);
/* The one of two that 1, true and a fraction in this column are for, if the guide says so. */
uint32_t vote_mapped(const json_t *hypotheses, const struct guide *guide, struct column column);
/* The same by the column's name, or by its own name "1" or "yes". Unless `is_strict`, also the first, if it is affirmative. */
uint32_t vote_affirmed(const json_t *hypotheses, struct slice name, bool is_strict);
/* Whether it is the one of two that people test for, as "pass" and "spam" are. */
bool vote_is_affirmative(const json_t *hypotheses, uint32_t hypothesis);
/* Whether there are at most two, and nothing in their names puts the second first. */
bool vote_is_even(const json_t *hypotheses);
/* Refuses a label with the options that would work: STATUS_BAD_VALUE, STATUS_MISSING. */
enum status vote_refuse(const json_t *hypotheses, const struct cell *cell, struct blame *ret_blame);
/* Appends the options that give the hypotheses to so many names, or for NULL to 0, 1 and so on. The order is left to the user. */
void vote_advise_order(const json_t *hypotheses, const struct slice *names, struct blame *blame);
/* Whether a number below one half, beside a vote for this hypothesis of two, is the probability of the other. It is
 * beside "fail" or a plain second hypothesis; beside "pass" it contradicts the vote. */
bool vote_is_objection(const json_t *hypotheses, uint32_t hypothesis);
/* The confidence that a word such as "high" stands for; 0 for any other. */
double vote_level(struct slice word);
/* Whether one of them takes in other words, as "pass" does "approved". */
bool vote_has_synonyms(const json_t *hypotheses);
/* Whether two words for one class are only spellings of each other, as "Pass" and "passed" are. */
bool vote_are_one_word(struct slice first, struct slice second);
/* Whether "failed" is a vote here, and not a judge's failure. */
bool vote_can_fail(const json_t *hypotheses);
/* Whether a word that is no hypothesis is an abstention. Between 1 and -1, so is 0. */
bool vote_abstains(const json_t *hypotheses, struct slice word);
/* The hypotheses that these distinct words, an array, are votes on: a usual pair such as pass and fail, or else the words
 * themselves. NULL if there are too few. */
json_t *vote_hypotheses_of(const json_t *words);
/* Just the words, of which there are at most HYPOTHESES_MAX + 1. */
json_t *vote_sorted(const json_t *words);
/* Sets the evidence of a vote that is right with probability `right`, which is between 0 and VOTE_ONE. */
void vote_weigh(uint32_t hypotheses, uint32_t hypothesis, int64_t right, json_t *tell);

#endif
