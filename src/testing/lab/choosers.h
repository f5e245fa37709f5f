/* Liars need not turn a verdict if they can choose which cases get one. Here they know the truth and all ballots, and choose which
 * cases they vote on, and when. The honest members err together, exactly as often as their odds allow. What counts is what a reader
 * of the jury's verified table is told.
 *
 * Every game is played twice, and the second jury is early. */
#ifndef LAB_CHOOSERS_H
#define LAB_CHOOSERS_H

#include <stdbool.h>
#include <stdint.h>

struct choosers_plan {
    uint32_t members; /* from MEMBERS_MIN to 16 */
    uint32_t rules;   /* from RULES_CALIBRATED; the second game needs RULES_DOCKETS */
    uint64_t seed;    /* which also chooses the liars' ploy and the jury's deadline */
};

struct choosers_outcome {
    const char *fault; /* the first promise that was broken, or NULL */
    uint32_t rows, wrong;
    uint32_t sooner; /* cases that the early jury sealed before the other */
    bool shortfalls_differ;
};

struct choosers_outcome choosers_play(struct choosers_plan plan);

#endif
