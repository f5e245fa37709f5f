/* How each judge does alone, and who errs with whom. */
#ifndef FIT_JUDGES_H
#define FIT_JUDGES_H

#include "fit/cases.h"

struct judge_count {
    size_t votes;
    size_t right;
};
struct judge_count judges_count(const struct cases *cases, uint32_t judge);

/* How many have a vote at all. */
uint32_t judges_voting(const struct cases *cases);

/* The judge with the most right votes; the first of equals. */
uint32_t judges_best(const struct cases *cases);

/* How many cases have this answer. */
size_t judges_count_truth(const struct cases *cases, uint32_t hypothesis);

struct judge_pair {
    uint32_t first, second;
    size_t both_voted;
    size_t both_wrong;
    double by_chance;   /* how often both would be wrong if they erred independently */
    double correlation; /* of their errors; NAN if one of them was always right, or never */
};
struct judge_pair judges_pair(const struct cases *cases, uint32_t first, uint32_t second);

#endif
