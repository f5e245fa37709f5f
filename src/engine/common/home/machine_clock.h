/* A wall clock can be set to anything, so a date alone says little. A **reading** also has the time since the machine was
 * booted, which nobody sets, and says which boot that was. Two readings of one boot show whether the clock was set in between. */
#ifndef HOME_MACHINE_CLOCK_H
#define HOME_MACHINE_CLOCK_H

#include <time.h>

#include "base/bytes.h"

/* systemd hides the kernel's boot id from our services, so their units pass it in. */
#define MACHINE_CLOCK_BOOT_VARIABLE "CREDIMUS_BOOT_ID"
/* A caller's wall clock in microseconds, a blank, and its boot. */
#define MACHINE_CLOCK_HEADER "Credimus-Clock"

/* The year 9999. No date beyond it is read, so sums and differences of dates fit an int64_t. */
#define MACHINE_CLOCK_MAX_US UINT64_C(253402300799000000)

struct clock_reading {
    uint64_t wall_us;
    uint64_t uptime_us; /* it counts a suspension too */
    uint64_t boot;      /* the same for all that share a kernel, and so a clock; 0: unknown */
};

/* One of the kernel's clocks alone, in microseconds. A confined process may call this. */
uint64_t machine_clock_us(clockid_t clock);
/* The first call may open a file, so a process makes it before it confines itself. */
struct clock_reading machine_clock_read(void);
/* Whether the kernel says that NTP, or the like, keeps the clock. Setting the clock ends that. */
bool machine_clock_is_synchronised(void);

/* When the machine was booted, if the clock is right. It changes only when the clock is set. */
static inline int64_t machine_clock_booted_us(struct clock_reading reading) {
    return (int64_t)reading.wall_us - (int64_t)reading.uptime_us;
}
/* Reads a date and a boot as the header has them, and leaves the uptime 0. False if the text is anything else. */
bool machine_clock_parse(struct slice text, struct clock_reading *ret_reading);

#endif
