/* A bench of made-up judges who err together: on a misleading case, all of them are worse. */
#ifndef BENCH_H
#define BENCH_H

#include "base/prng.h"
#include "fit/cases.h"

enum { BENCH_JUDGES_MAX = 8, BENCH_CASES_MAX = 2000 };

struct judges_bench {
    uint32_t hypotheses;
    uint32_t judges;
    /* All in percent. */
    uint32_t misleading;
    uint32_t abstaining;
    uint32_t right[2][BENCH_JUDGES_MAX]; /* on a plain case, and on a misleading one */
    uint8_t votes[BENCH_CASES_MAX][BENCH_JUDGES_MAX];
    struct known_case list[BENCH_CASES_MAX];
};

/* From SEED, or a fixed one, which it prints. */
struct prng bench_prng(void);
void bench_draw_judges(struct judges_bench *bench, struct prng *prng, uint32_t hypotheses, uint32_t judges);
/* The cases are borrowed from the bench. */
struct cases bench_draw_cases(struct judges_bench *bench, struct prng *prng, size_t count);

#endif
