/* A liar need not beat the arithmetic if it owns the question. Here one asks first about each 60:40 coin, and uses one ploy,
 * while all liars report the most that they can against the truth. The others ask and report as a client does. What counts is
 * what a verifier accepts for their question. */
#ifndef LAB_FIRST_ASKER_H
#define LAB_FIRST_ASKER_H

#include <stdio.h>

#include "wire/terms.h"

enum ploy { PLOY_WORDS, PLOY_TERMS, PLOY_CANARIES, PLOY_CLOSINGS, PLOY_FLOODS, PLOY_WAITING, PLOYS };
enum { FIRST_ASKER_ONE_IN = 99 };

struct first_asker_plan {
    bool is_ownerless;       /* otherwise shared as under rules 8, and verified without --one-in */
    enum question_mode mode; /* a trimmed one */
    uint32_t members;
    bool is_full;
    uint64_t seed;
};

struct first_asker_outcome {
    uint32_t coins;
    uint32_t wrong;  /* a false statement about the coin is accepted */
    uint32_t right;  /* only true ones are */
    uint64_t scored; /* canaries by which honest members were judged */
};

struct first_asker_outcome first_asker_play(const struct first_asker_plan *plan, enum ploy ploy);
/* At most 1 in 99 is wrong, at least 99 % are right, and none was a canary. */
bool first_asker_is_foiled(const struct first_asker_outcome *outcome);
/* Every ploy, with an owner and without. Returns how many succeed without one. */
uint32_t first_asker_print_table(FILE *out, struct first_asker_plan plan);

#endif
