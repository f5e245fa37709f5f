#include "fit/judges.h"

#include <math.h>

struct judge_count judges_count(const struct cases *cases, uint32_t judge) {
    struct judge_count count = {0};
    for (size_t i = 0; i < cases->count; i++) {
        count.votes += cases->list[i].votes[judge] != CASE_NO_VOTE;
        count.right += cases->list[i].votes[judge] == cases->list[i].truth;
    }
    return count;
}

uint32_t judges_voting(const struct cases *cases) {
    uint32_t voters = 0;
    for (uint32_t j = 0; j < cases->judges; j++) voters += judges_count(cases, j).votes > 0;
    return voters;
}

uint32_t judges_best(const struct cases *cases) {
    uint32_t best = 0;
    size_t most = 0;
    for (uint32_t j = 0; j < cases->judges; j++) {
        size_t right = judges_count(cases, j).right;
        if (right <= most) continue;
        best = j;
        most = right;
    }
    return best;
}

size_t judges_count_truth(const struct cases *cases, uint32_t hypothesis) {
    size_t count = 0;
    for (size_t i = 0; i < cases->count; i++) count += cases->list[i].truth == hypothesis;
    return count;
}

struct judge_pair judges_pair(const struct cases *cases, uint32_t first, uint32_t second) {
    struct judge_pair pair = {.first = first, .second = second, .correlation = NAN};
    double first_wrong = 0, second_wrong = 0;
    for (size_t i = 0; i < cases->count; i++) {
        const struct known_case *one = &cases->list[i];
        if (one->votes[first] == CASE_NO_VOTE || one->votes[second] == CASE_NO_VOTE) continue;
        pair.both_voted++;
        first_wrong += one->votes[first] != one->truth;
        second_wrong += one->votes[second] != one->truth;
        pair.both_wrong += one->votes[first] != one->truth && one->votes[second] != one->truth;
    }
    double n = (double)pair.both_voted, spread = first_wrong * (n - first_wrong) * second_wrong * (n - second_wrong);
    if (n > 0) pair.by_chance = first_wrong * second_wrong / n;
    if (spread > 0) pair.correlation = n * ((double)pair.both_wrong - pair.by_chance) / sqrt(spread);
    return pair;
}
