/* A follower's lists expire by its clock, so one jump of that clock could empty its firewall. It therefore goes by a guard
 * (home/clock_guard.h), whose witness is the date of the newest list. A process has one clock, and so one guard. */
#ifndef FOLLOW_HOST_CLOCK_H
#define FOLLOW_HOST_CLOCK_H

#include <stdbool.h>
#include <stdint.h>

/* The time that the follower believes. At its start, that is the machine's. */
uint64_t host_clock_us(void);
/* A newer list has just come, with this date. */
void host_clock_hear(uint64_t as_of_us);
/* Once a second: logs a doubt, and ends it in time. A follower without a list has nothing to lose, and believes any clock. */
void host_clock_tend(bool has_list);
/* NULL unless there is a doubt. */
const char *host_clock_trouble(void);

#endif
