/* The detector of straying stations must find a broken one soon, and leave alone one with the steady offset that real ones
 * have (README.md, "Stations"). Here stations report a round a minute to the real machine. The last is watched.
 * All other honest ones read a third of the tolerance too low, and each has Gaussian noise of a sixth of it. */
#ifndef LAB_STATIONS_H
#define LAB_STATIONS_H

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

enum { STATIONS_TOLERANCE = 600, STATIONS_YEAR = 365 * 1440, STATIONS_ALARM_ROUNDS_MAX = 50 };

struct stations_case {
    const char *name;
    uint32_t members;
    int64_t offset; /* of the watched one */
    /* What a quarter of the members read, to pull the value away from it; 0: nobody lies. */
    int64_t lie;
    uint32_t mended_at; /* the round from which it has no offset; 0: it is not broken */
};

struct stations_figures {
    uint32_t rounds;
    uint32_t alarmed_at;   /* rounds until the watched one's first alarm; 0: never */
    uint32_t recovered_in; /* rounds from its mending to its full weight; 0: never */
    uint32_t lowest_weight;
    uint32_t false_alarms; /* on stations that are neither broken nor lying */
};

struct stations_figures stations_run(const struct stations_case *which, uint32_t rounds, uint64_t seed);
/* Runs every case, the steady ones for `rounds`, and prints a table. Returns how many break their bound. */
uint32_t stations_print_table(FILE *out, uint32_t rounds, uint64_t seed);

#endif
