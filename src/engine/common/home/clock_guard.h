/* Bans end by the clock, and block time never goes back. So a clock that is wrong for a second could end every ban, and stop the
 * list for as long as it had jumped. The **guard** stands between a process and its wall clock. It follows that clock through
 * small steps. After a jump it is **in doubt**, and counts on from the time before, by the machine's uptime. The doubt ends when
 * the clock comes back, or when there is reason to believe it (docs/operate/clocks.md).
 *
 * It does no I/O, so the member, the follower and the simulator run the same code.
 *
 * Invariant: a **witness** can only confirm or contradict this machine's clock. Nobody else's time is ever taken. */
#ifndef HOME_CLOCK_GUARD_H
#define HOME_CLOCK_GUARD_H

#include "home/machine_clock.h"

/* A smaller step is followed, and clocks that are closer agree. It is little beside the shortest usual ban. */
#define CLOCK_GUARD_STEP_US INT64_C(300000000)
/* No clock measures how long a machine was off. So long an absence needs no witness. */
#define CLOCK_GUARD_ABSENCE_US INT64_C(3600000000)
/* A bad time server moves many clocks at once, so a jump must have lasted this long before witnesses count. */
#define CLOCK_GUARD_SETTLE_US INT64_C(60000000)
/* After this long, it is enough that most witnesses don't contradict. */
#define CLOCK_GUARD_PATIENCE_US INT64_C(3600000000)
/* A witness counts for so long after it was heard. Hosts call every 20 s, and lists are signed every five minutes. */
#define CLOCK_GUARD_HEARD_US INT64_C(600000000)
enum { CLOCK_GUARD_WITNESSES_MAX = 64, CLOCK_GUARD_NAME_BYTES = 80, CLOCK_GUARD_TEXT_BYTES = 192 };

struct clock_witness {
    char name[CLOCK_GUARD_NAME_BYTES];
    int64_t booted_us; /* when this machine was booted, by the witness's clock */
    uint64_t heard_us; /* uptime */
    bool is_steady;    /* it showed that time before the doubt, too */
};

struct clock_guard {
    struct clock_reading last;
    int64_t booted_us; /* by the time that is believed */
    bool is_in_doubt;
    bool was_off;          /* the machine was off for an unknown time, which the believed time lacks */
    uint64_t doubted_us;   /* the believed time at which the doubt began */
    uint64_t last_jump_us; /* uptime */
    uint32_t witnesses_count;
    struct clock_witness witnesses[CLOCK_GUARD_WITNESSES_MAX];
};

/* The believed time has changed. Dates from `from_us` to `to_us` were made by the old one, and are off by `by_us`. */
struct clock_move {
    uint64_t from_us, to_us;
    int64_t by_us;
};

struct clock_votes {
    uint32_t agree, disagree; /* with the wall clock */
};

/* `saved` is what clock_guard_put wrote in the last run. If it is anything else, the clock is believed, and the result false. */
bool clock_guard_open(struct clock_guard *guard, struct slice saved, struct clock_reading now);
/* At most CLOCK_GUARD_TEXT_BYTES. */
void clock_guard_put(const struct clock_guard *guard, struct writer *writer);

/* Returns the time to go by. A doubt may begin here, but never ends here. The other functions go by the last reading. */
uint64_t clock_guard_read(struct clock_guard *guard, struct clock_reading now);
uint64_t clock_guard_time_us(const struct clock_guard *guard);
/* The witness's clock shows this now. It replaces what was heard under that name. */
void clock_guard_hear(struct clock_guard *guard, const char *name, uint64_t wall_us);
struct clock_votes clock_guard_count(const struct clock_guard *guard);

/* Whether there is a doubt, and it should end now. A kernel that `is_synchronised` is one more witness. */
bool clock_guard_is_convinced(const struct clock_guard *guard, bool is_synchronised);
/* Ends the doubt: the wall clock is believed. */
struct clock_move clock_guard_believe(struct clock_guard *guard);

#endif
