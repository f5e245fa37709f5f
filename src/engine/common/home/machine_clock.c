#include "home/machine_clock.h"

#include <fcntl.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <sys/timex.h>
#include <time.h>
#include <unistd.h>

#include "base/check.h"
#include "base/num.h"
#include "crypto/sha256.h"
#include "wire/line.h"

enum { MACHINE_CLOCK_ID_BYTES = 64, MACHINE_CLOCK_KERNEL_SLACK_S = 5 };

uint64_t machine_clock_us(clockid_t clock) {
    struct timespec now;
    MUST(clock_gettime(clock, &now));
    return now.tv_sec < 0 ? 0 : (uint64_t)now.tv_sec * 1000000 + (uint64_t)now.tv_nsec / 1000;
}

/* The kernel writes its id with dashes, and systemd without. Only a part of its hash leaves the machine. */
static uint64_t machine_clock_find_boot(void) {
    char text[MACHINE_CLOCK_ID_BYTES + 1] = "", digits[MACHINE_CLOCK_ID_BYTES];
    const char *id = getenv(MACHINE_CLOCK_BOOT_VARIABLE);
    struct hash hash;
    size_t count = 0;
    uint64_t boot = 0;
    if (id == NULL) {
        int file = open("/proc/sys/kernel/random/boot_id", O_RDONLY | O_CLOEXEC);
        id = file >= 0 && read(file, text, MACHINE_CLOCK_ID_BYTES) > 0 ? text : "";
        if (file >= 0) (void)close(file);
    }
    for (; *id != '\0' && count < sizeof digits; id++)
        if (*id != '-' && *id != '\n') digits[count++] = *id;
    if (count == 0) return 0;
    sha256_of(slice_of(digits, count), &hash);
    for (size_t i = 0; i < 6; i++) boot = boot << 8 | hash.bytes[i];
    return boot + 1;
}

struct clock_reading machine_clock_read(void) {
    /* Threads that meet here all find the same. */
    static atomic_bool knows_boot;
    static _Atomic uint64_t boot;
    if (!knows_boot) boot = machine_clock_find_boot();
    knows_boot = true;
    return (struct clock_reading){num_min_u64(machine_clock_us(CLOCK_REALTIME), MACHINE_CLOCK_MAX_US),
                                  machine_clock_us(CLOCK_BOOTTIME), boot};
}

/* The kernel speaks only for its own clock, and a library may show this process another. */
bool machine_clock_is_synchronised(void) {
    struct timex state = {.modes = 0};
    int status = adjtimex(&state);
    long long apart_s = (long long)state.time.tv_sec - (long long)(machine_clock_us(CLOCK_REALTIME) / 1000000);
    return status >= 0 && status != TIME_ERROR && llabs(apart_s) <= MACHINE_CLOCK_KERNEL_SLACK_S;
}

bool machine_clock_parse(struct slice text, struct clock_reading *ret_reading) {
    struct clock_reading reading = {0};
    const uint8_t *blank = text.bytes > 0 ? memchr(text.data, ' ', text.bytes) : NULL;
    if (blank == NULL) return false;
    size_t bytes = (size_t)(blank - text.data);
    if (line_decimal(slice_of(text.data, bytes), &reading.wall_us) != STATUS_OK ||
        line_decimal(slice_of(blank + 1, text.bytes - bytes - 1), &reading.boot) != STATUS_OK ||
        reading.wall_us > MACHINE_CLOCK_MAX_US)
        return false;
    *ret_reading = reading;
    return true;
}
