#include "bench.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

struct prng bench_prng(void) {
    const char *given = getenv("SEED");
    uint64_t seed = given != NULL ? strtoull(given, NULL, 10) : 20261225;
    printf("SEED=%" PRIu64 "\n", seed);
    return prng_seeded(seed);
}

void bench_draw_judges(struct judges_bench *bench, struct prng *prng, uint32_t hypotheses, uint32_t judges) {
    bench->hypotheses = hypotheses;
    bench->judges = judges;
    bench->misleading = (uint32_t)prng_between(prng, 10, 40);
    bench->abstaining = 0;
    for (uint32_t j = 0; j < judges; j++) {
        bench->right[0][j] = (uint32_t)prng_between(prng, 60, 97);
        bench->right[1][j] = (uint32_t)prng_between(prng, 10, 65);
    }
}

struct cases bench_draw_cases(struct judges_bench *bench, struct prng *prng, size_t count) {
    uint32_t k = bench->hypotheses;
    for (size_t i = 0; i < count; i++) {
        uint8_t truth = (uint8_t)prng_below(prng, k);
        const uint32_t *right = bench->right[prng_chance(prng, bench->misleading, 100)];
        for (uint32_t j = 0; j < bench->judges; j++) {
            uint8_t wrong = (uint8_t)((truth + 1 + prng_below(prng, k - 1)) % k);
            bench->votes[i][j] = prng_chance(prng, right[j], 100) ? truth : wrong;
            if (prng_chance(prng, bench->abstaining, 100)) bench->votes[i][j] = CASE_NO_VOTE;
        }
        bench->list[i] = (struct known_case){bench->votes[i], truth};
    }
    return (struct cases){k, bench->judges, count, bench->list};
}
