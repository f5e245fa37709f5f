/* Fuzz target: the stored parts of a station. The input is what to flip in a sound part, whose hash is then made again. Whatever loads must
 * report finite numbers, and learn. */
#include <math.h>
#include <stdlib.h>

#include "credimus/station.h"
#include "crypto/sha256.h"
#include "require.h"

#define FUZZ_STATION_MINUTE_US UINT64_C(60000000)
#define FUZZ_STATION_FIRST     UINT64_C(29000000)

static const struct credimus_station_terms fuzz_station_terms = {{realloc, free}, 2, 60, 0, 3, 2, 0};

static void fuzz_station_run(struct credimus_station *station, uint64_t first, uint64_t end) {
    for (uint64_t at = FUZZ_STATION_FIRST + first; at < FUZZ_STATION_FIRST + end; at++) {
        (void)credimus_station_read(station, "pump", "heat", at * FUZZ_STATION_MINUTE_US, (double)(at % 7));
        for (struct credimus_station_report report;
             credimus_station_next(station, (at + 1) * FUZZ_STATION_MINUTE_US, &report);) {
            require(isfinite(report.loglik[0]) && isfinite(report.loglik[1]));
            if (report.example_size > 0)
                require(credimus_station_learn(station, report.example, report.example_size, at % 7 > 3, NULL) == 0);
        }
    }
}

/* Each three bytes are a place and what to flip there. */
static bool fuzz_station_load(const struct credimus_station *sound, uint32_t part, const uint8_t *data, size_t size,
                              struct credimus_station *station) {
    const size_t bytes = credimus_station_save(sound, part, NULL, 0), body = bytes - HASH_BYTES;
    uint8_t *saved = malloc(bytes);
    struct hash hash;
    require(saved != NULL && credimus_station_save(sound, part, saved, bytes) == bytes);
    for (size_t i = 0; i + 3 <= size; i += 3) saved[(size_t)(data[i] << 8 | data[i + 1]) % body] ^= data[i + 2];
    sha256_of(slice_of(saved, body), &hash);
    memcpy(saved + body, hash.bytes, HASH_BYTES);
    const bool is_loaded = credimus_station_load(station, saved, bytes, NULL) == 0;
    free(saved);
    return is_loaded;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    static struct credimus_station *sound;
    struct credimus_station *station;
    if (sound == NULL) {
        require(credimus_station_open(&fuzz_station_terms, &sound, NULL) == 0);
        fuzz_station_run(sound, 0, 40);
    }
    require(credimus_station_open(&fuzz_station_terms, &station, NULL) == 0);
    if (fuzz_station_load(sound, CREDIMUS_STATION_TRENDS, data, size % 2 * size, station) &&
        fuzz_station_load(sound, CREDIMUS_STATION_MODEL, data, (1 - size % 2) * size, station))
        fuzz_station_run(station, 40, 70);
    credimus_station_close(station);
    return 0;
}
