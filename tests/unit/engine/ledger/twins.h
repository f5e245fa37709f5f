/* Two equal ledgers: one to damage, and a whole one that stands for the other members. */
#ifndef TESTS_LEDGER_TWINS_H
#define TESTS_LEDGER_TWINS_H

#include "base/prng.h"
#include "files.h"
#include "sample.h"

struct twins {
    char path[PATH_BYTES];
    char whole_path[PATH_BYTES];
    struct ledger_sample sample;
    struct ledger *ledger; /* not open at first */
    struct ledger *whole;
    struct prng prng;
};

/* Of a cmocka test. */
int twins_set_up(void **state);
int twins_tear_down(void **state);
/* What another member would send. */
void twins_mend(const struct twins *twins, const struct damage *damage);
/* Closes the ledger, and checks all of it. */
void twins_expect_whole(struct twins *twins);

#endif
