/* Cases that come one at a time can't be sampled. Their members can still be weighed on known answers, which makes them one model. */
#include "conformal/opinion_pool.h"
#include "library/arguments.h"
#include "quorum/quorum.h"

struct credimus_pool {
    struct opinion_pool pool;
    struct opinion_known known[]; /* and then the pool's memory */
};
_Static_assert(sizeof(struct opinion_known) % sizeof(double) == 0, "that memory is aligned");

size_t credimus_pool_size(uint32_t members, size_t known_cases) {
    if (members > MEMBERS_MAX || known_cases > CREDIMUS_SAMPLE_MAX) return SIZE_MAX;
    return sizeof(struct credimus_pool) + known_cases * sizeof(struct opinion_known) +
           opinion_bytes(members, (uint32_t)known_cases);
}

int credimus_pool_learn(const struct credimus_guesses *known, uint32_t members, const int8_t *truths,
                        uint32_t classes, int is_by_class, struct credimus_pool *pool, size_t size, double *weights,
                        const char **fault) {
    const struct credimus_votes votes = {
        .members = known, .rows = members > 0 ? known->cases : 0, .members_count = members, .classes_count = classes};
    const char *flaw = draw_check_guesses(&votes);
    if (flaw == NULL && !library_answers_are_within(truths, votes.rows, 0, classes))
        flaw = "truths: one is not among the classes";
    if (flaw != NULL) return (int)library_refuse(STATUS_BAD_VALUE, flaw, fault);
    if (votes.rows > CREDIMUS_SAMPLE_MAX || size < credimus_pool_size(members, votes.rows))
        return (int)library_refuse(STATUS_NO_SPACE, "size: it is less than credimus_pool_size", fault);
    const uint32_t count = (uint32_t)votes.rows;
    for (uint32_t row = 0; row < count; row++) pool->known[row] = (struct opinion_known){row, truths[row]};
    opinion_learn(&votes, NULL, pool->known, count, pool->known + count, &pool->pool);
    if (is_by_class) opinion_balance(&pool->pool, pool->known, count);
    for (uint32_t m = 0; m < members; m++) weights[m] = (double)pool->pool.weights[m] / OPINION_ONE;
    return 0;
}

int credimus_pool_guess(const struct credimus_pool *pool, const struct credimus_guesses *members, int8_t *answers,
                        double *gaps, double *probabilities, const char **fault) {
    const struct opinion_pool *its = &pool->pool;
    const struct credimus_votes votes = {
        .members = members, .rows = members->cases, .members_count = its->members, .classes_count = its->classes};
    const char *flaw = draw_check_guesses(&votes);
    if (flaw != NULL) return (int)library_refuse(STATUS_BAD_VALUE, flaw, fault);
    const uint32_t witnesses = quorum_minority(its->members) + 1;
    for (size_t row = 0; row < votes.rows; row++) {
        struct crowd_ballot room[MEMBERS_MAX];
        const struct crowd_row ballots = crowd_row(&votes, NULL, row, room);
        const struct conformal_guess guess = opinion_guess(its, ballots, witnesses, 0);
        answers[row] = (int8_t)guess.answer;
        gaps[row] = guess.gap / OPINION_GAP_PER_NAT;
        if (probabilities != NULL) opinion_probabilities(its, ballots, probabilities + row * its->classes);
    }
    return 0;
}
