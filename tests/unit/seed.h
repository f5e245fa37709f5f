/* One commit has one result, so a test's chance is fixed unless the variable SEED says otherwise. */
#ifndef TEST_SEED_H
#define TEST_SEED_H

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

/* Prints the seed, so that a failure can be replayed. */
static inline uint64_t seed_of_run(void) {
    const char *given = getenv("SEED");
    const uint64_t chosen = given != NULL && given[0] != '\0' ? strtoull(given, NULL, 10) : 1;
    printf("SEED=%" PRIu64 "\n", chosen);
    (void)fflush(stdout);
    return chosen;
}

#endif
