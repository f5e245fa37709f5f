/* Attacks on a topic's track record (README.md, "Track records"). Overconfident sensors that err together report a hundred questions a
 * day to the real machine, and all members answer them the next day. The liars are as many as may be, and know the truth, all reports
 * and the state. */
#ifndef LAB_SENSORS_H
#define LAB_SENSORS_H

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

enum sensors_attack {
    SENSORS_HONEST,
    SENSORS_LOUD,     /* liars always back the wrong hypothesis */
    SENSORS_AMBUSH,   /* they do so only when that wins, and otherwise back the truth */
    SENSORS_WITHHELD, /* they back it when it wins, and keep the quorum from half of the other questions */
    SENSORS_SKIPPED,  /* an ambush, and nobody answers a wrong verdict */
    SENSORS_DRIFT,    /* for a tenth of the run, all sensors are wired the wrong way round */
    SENSORS_LOST,     /* nobody lies, but one answer in a hundred never comes */
    /* The liars are checkers too. */
    SENSORS_LYING_CHECKERS, /* they vote first, always for the wrong hypothesis, and correct themselves as often as they may */
    SENSORS_LIES_AND_SLIPS, /* likewise, and one honest vote in a hundred is wrong */
    SENSORS_VANISHED,       /* from the middle of the run on, only they vote, and confirm every call */
    /* All sensors toss one coin, the truth is another, and every answer is true. The orders are these: */
    SENSORS_COIN_RIGHT_FIRST, /* the confirming answers come a day before the others */
    SENSORS_COIN_WRONG_FIRST, /* the others come first */
    SENSORS_COIN_LATE,    /* all are "?" at first, and then only the confirming ones and a few others are corrected */
    SENSORS_COIN_OUTAGES, /* all but a few of the others are outages */
    SENSORS_COIN_BACK_AND_FORTH, /* each confirming answer is taken back and given again */
    SENSORS_ATTACKS,
};
enum { SENSORS_PER_DAY = 100, SENSORS_ONE_IN = 20 };

struct sensors_figures {
    uint32_t questions[2], right[2], wrong[2]; /* by their truth */
    /* Verdicts that were given although, of the other truth's questions that were answered or overdue, too many had got a wrong one; or
     * although its hypothesis lacked four confirmed calls for each verdict that was not known to be right. */
    uint32_t broken;
    uint32_t forged; /* answers that no honest member had voted for */
    uint32_t
        unfounded; /* verdicts of a coin, or, after the checkers have vanished, beyond 25 and one day's calls for their outcome */
    uint32_t waiting_most; /* verdicts that were neither answered nor overdue */
};

struct sensors_figures sensors_play(enum sensors_attack attack, uint32_t members, uint32_t days, uint64_t seed);
/* No verdict broke the promise or was unfounded, no answer was forged, and the end is over the bound by no more than the verdicts that
 * were waiting. */
bool sensors_keep_promise(const struct sensors_figures *figures);
/* Plays every attack on 4, 7 and 25 members, and prints a table. Returns how many break the promise. */
uint32_t sensors_print_table(FILE *out, uint32_t days, uint64_t seed);

#endif
