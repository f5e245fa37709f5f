/* The rows that are due come out of their trie in the order of their ids. A reader who follows a topic of questions takes the last result
 * for the newest, so from RULES_OLDEST_FIRST on such rows are settled in the order of their periods, or else of their first reports. */
#ifndef MACHINE_OLDEST_FIRST_H
#define MACHINE_OLDEST_FIRST_H

#include "machine/machine.h"

/* Touches up to `step` of the other rows that are due, and then as many of the oldest questions. O(due questions). */
void oldest_first_touch_due(struct machine *machine, uint64_t step);

#endif
