#include "follow/host_clock.h"

#include "codec/rfc3339.h"
#include "home/clock_guard.h"
#include "home/log.h"

static struct {
    struct clock_guard guard;
    bool is_open, has_told;
} host_clock;

uint64_t host_clock_us(void) {
    if (!host_clock.is_open) (void)clock_guard_open(&host_clock.guard, slice_of(NULL, 0), machine_clock_read());
    host_clock.is_open = true;
    return clock_guard_read(&host_clock.guard, machine_clock_read());
}

void host_clock_hear(uint64_t as_of_us) {
    (void)host_clock_us();
    clock_guard_hear(&host_clock.guard, "list", as_of_us);
}

void host_clock_tend(bool has_list) {
    char shown[RFC3339_BYTES], believed[RFC3339_BYTES];
    struct clock_guard *guard = &host_clock.guard;
    uint64_t now_us = host_clock_us();
    if (!guard->is_in_doubt) return;
    (void)rfc3339_put(guard->last.wall_us, RFC3339_SECONDS, shown);
    if (!has_list || clock_guard_is_convinced(guard, false)) {
        (void)clock_guard_believe(guard);
        node_log(LOG_INFO, "this machine's clock is believed at %s", shown);
    } else if (!host_clock.has_told) {
        node_log(LOG_ERROR, "this machine's clock has jumped to %s; counting on from %s until a list confirms it",
                 shown, rfc3339_put(now_us, RFC3339_SECONDS, believed));
    }
    host_clock.has_told = guard->is_in_doubt;
}

const char *host_clock_trouble(void) { return host_clock.has_told ? "this machine's clock has jumped" : NULL; }
