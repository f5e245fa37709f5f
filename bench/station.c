/* A station's month in libcredimus, without pipes or a group: its share of a core, and its memory after each week.
 *
 * usage: bench_station [ASSETS [PERIOD_S [DAYS]]]
 *
 * Each asset has three sensors, which are read once a minute. Every question is answered at once. */
#include "credimus/station.h"

#include <stdio.h>
#include <string.h>
#include <sys/resource.h>

#include "base/check.h"
#include "measure.h"

enum { MINUTE_S = 60, DAY_S = 86400, NAME_BYTES = 16, FIRST_S = 20000 * DAY_S };

/* Each asset is worn for one period in twenty. */
static int is_worn(uint64_t asset, uint64_t period) { return (period + asset) % 20 == 0; }

static void read_minute(struct credimus_station *station, char (*names)[NAME_BYTES], uint64_t assets, uint64_t time_s,
                        uint64_t period) {
    static const char *const sensors[] = {"heat", "noise", "current"};
    static uint64_t dice = 1;
    for (uint64_t asset = 0; asset < assets; asset++)
        for (size_t s = 0; s < sizeof sensors / sizeof *sensors; s++) {
            dice = dice * UINT64_C(6364136223846793005) + 1;
            const double value = (double)(asset % 7) + is_worn(asset, period) + (double)(dice >> 40) / 0x1p21;
            MUST(credimus_station_read(station, names[asset], sensors[s], time_s * 1000000, value));
        }
}

/* Returns how many reports favoured the truth. They come in the order of the names. */
static uint64_t end_period(struct credimus_station *station, uint64_t assets, uint64_t end_s, uint64_t period) {
    static uint8_t *examples;
    struct credimus_station_report report;
    uint64_t right = 0;
    size_t size = 0;
    for (uint64_t asset = 0; credimus_station_next(station, end_s * 1000000, &report); asset++) {
        if (examples == NULL) examples = malloc(assets * report.example_size);
        CHECK(examples != NULL && asset < assets);
        size = report.example_size;
        memcpy(examples + asset * size, report.example, size);
        right += (report.loglik[1] > report.loglik[0]) == is_worn(asset, period);
    }
    for (uint64_t asset = 0; asset < assets; asset++)
        MUST(credimus_station_learn(station, examples + asset * size, size, is_worn(asset, period), NULL));
    return right;
}

int main(int count, char **arguments) {
    const uint64_t assets = number_argument(count, arguments, 1, 10000),
                   days = number_argument(count, arguments, 3, 30);
    const uint32_t period_s = (uint32_t)number_argument(count, arguments, 2, 3600);
    const struct credimus_station_terms terms = {{realloc, free},        2, period_s, 0, CREDIMUS_STATION_HOLD,
                                                 CREDIMUS_STATION_QUIET, 0};
    char(*names)[NAME_BYTES] = calloc(assets, NAME_BYTES);
    struct credimus_station *station;
    uint64_t right = 0;
    CHECK(names != NULL && period_s % MINUTE_S == 0);
    MUST(credimus_station_open(&terms, &station, NULL));
    (void)end_period(station, 0, FIRST_S, 0);
    for (uint64_t asset = 0; asset < assets; asset++)
        (void)snprintf(names[asset], NAME_BYTES, "pump-%05u", (unsigned)asset);
    for (uint64_t end_s = MINUTE_S; end_s <= days * DAY_S; end_s += MINUTE_S) {
        const uint64_t period = (end_s - 1) / period_s;
        struct rusage usage;
        read_minute(station, names, assets, FIRST_S + end_s - 1, period);
        if (end_s % period_s == 0) right += end_period(station, assets, FIRST_S + end_s, period);
        if (end_s % (UINT64_C(7) * DAY_S) != DAY_S && end_s != days * DAY_S) continue;
        MUST(getrusage(RUSAGE_SELF, &usage));
        (void)printf("day %2u: %.4f %% of a core, at most %.1f MB, %.0f %% of the reports right\n",
                     (unsigned)(end_s / DAY_S), 100 * cpu_seconds() / (double)end_s, (double)usage.ru_maxrss / 1000,
                     100 * (double)right / (double)(assets * (period + 1)));
    }
    credimus_station_close(station);
    free(names);
    return 0;
}
