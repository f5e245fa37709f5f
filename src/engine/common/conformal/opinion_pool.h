/* A majority counts a good member no more than a useless one. An **opinion pool** gives each a weight: a class's log-odds are its
 * log-prior plus the weighted votes for it. The weights and priors are the likeliest for some cases with known answers.
 *
 * Invariant: all sums are of integers, so neither the machine nor the order of members, classes or cases changes a bit. The steps are
 * those of docs/clients/formats.md, and stored samples depend on them. */
#ifndef CONFORMAL_OPINION_POOL_H
#define CONFORMAL_OPINION_POOL_H

#include "conformal/crowd.h"

/* The unit of weights and log-odds. */
#define OPINION_ONE (INT64_C(1) << 32)
/* That of the pool's own gaps. */
#define OPINION_GAP_PER_NAT (INT64_C(1) << 38)

/* One of a member's known gaps, and what a vote counts that is just less sure, or as sure. */
struct opinion_rung {
    double gap;
    uint16_t strengths[2];
};

struct opinion_pool {
    uint32_t members, classes;
    int64_t *weights; /* the members', and then the log-priors */
    struct opinion_ladder {
        struct opinion_rung *rungs; /* ascending; the last is infinite */
        uint32_t count;
    } * ladders;
};

struct opinion_known {
    uint32_t row;
    int8_t truth; /* negative: the case only helps to rank gaps */
};

/* A multiple of 8. There are at most CREDIMUS_SAMPLE_MAX known cases. */
size_t opinion_bytes(uint32_t members, uint32_t known);
/* Reads no names of the votes. `crowd` may be NULL. The pool borrows `memory`. */
void opinion_learn(const struct credimus_votes *votes, const struct crowd_votes *crowd,
                   const struct opinion_known *known, uint32_t count, void *memory, struct opinion_pool *ret_pool);

/* Divides each prior by how often its class is known, or a rare class would never be the likeliest. */
void opinion_balance(struct opinion_pool *pool, const struct opinion_known *known, uint32_t count);

/* The pool as one model. Its gap is a whole number: the lead, and below that the high bits of `tie`. It abstains unless one class
 * leads, and so many `witnesses` have voted for it. */
struct conformal_guess opinion_guess(const struct opinion_pool *pool, struct crowd_row row, uint32_t witnesses,
                                     uint32_t tie);
void opinion_probabilities(const struct opinion_pool *pool, struct crowd_row row, double *ret_probabilities);

#endif
