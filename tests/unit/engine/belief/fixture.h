/* A pool, four members of full weight, and questions for them. */
#ifndef TESTS_UNIT_BELIEF_FIXTURE_H
#define TESTS_UNIT_BELIEF_FIXTURE_H

#include "belief/question.h"
#include "oracle.h"

#define NAT QUANTA_PER_NAT

/* A pool large enough for every test here. */
static _Alignas(16) uint8_t region[64 << 20];
static struct pool pool;

static const uint32_t full[] = {65536, 65536, 65536, 65536, 65536, 65536, 65536, 65536};
static const struct question_context four = {.members = 4, .heads = 4, .quorum = 3, .weights = full};

static inline int fresh_pool(void **state) {
    (void)state;
    pool_init(&pool, region, sizeof region);
    return 0;
}

static inline struct hash observation_named(uint64_t number) {
    struct hash hash = {{0}};
    for (size_t i = 0; i < 8; i++) hash.bytes[i] = (uint8_t)(number >> (8 * i));
    return hash;
}

static inline struct question *ask_question(const struct question_parameters *parameters) {
    struct question *question = NULL;
    assert_int_equal(question_create(&pool, parameters, 1000, &question), STATUS_OK);
    return question;
}

#endif
