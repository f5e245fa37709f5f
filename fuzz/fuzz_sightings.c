/* Fuzz target: a detector's log, and the lines that a host sends. The first byte chooses the guide. Whatever is taken passes
 * the filter, is not allowed, and is taken again unchanged, as it is when it comes from the spool. */
#include <stdlib.h>

#include "formats/echo.h"
#include "formats/table/detections.h"
#include "home/clock_guard.h"
#include "publish/sighting.h"
#include "require.h"
#include "wire/field.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes);

static void fuzz_judge_sightings(struct slice rest, uint8_t ipv6_bits, int64_t ahead_us) {
    static struct filter filter;
    struct allowlist allowed = {0};
    const struct sighting_terms terms = {
        UINT64_C(1800000000000000), SIGHTING_FOR_DEFAULT_S, ipv6_bits, &filter, &allowed, ipv6_bits != 128, ahead_us};
    struct slice line;
    allowlist_keep_network(&allowed, prefix_of("2001:db8::1"), ALLOW_ANY_KIND);
    allowlist_keep(&allowed, ALLOW_BELOW, "shop.example", ALLOW_ANY_KIND);
    allowlist_settle(&allowed);
    for (uint64_t number = 0; sighting_next_line(&rest, &number, &line);) {
        struct sighting seen, again;
        if (sighting_judge(&terms, line, &seen) != SIGHTING_TAKEN) continue;
        require(seen.seen_us <= terms.now_us && !sighting_is_allowed(&allowed, &seen.subject));
        require(seen.jail.bytes == 0 || field_text_valid(seen.jail, SIGHTING_JAIL_BYTES_MAX));
        require(!sighting_is_address(&seen.subject) || sighting_area_bits(subject_text(&seen.subject)) == 0);
        require(filter_judge(&filter, subject_text(&seen.subject), NULL) == FILTER_PASSES);
        require(sighting_judge(&terms, subject_text(&seen.subject), &again) == SIGHTING_TAKEN);
        require(slice_equal(subject_text(&seen.subject), subject_text(&again.subject)));
    }
    allowlist_free(&allowed);
}

/* The same bytes as a spool, as a caller's header, and as a member's file. */
static void fuzz_read_clocks(struct slice text) {
    static struct clock_guard guard;
    const struct clock_reading now = {UINT64_C(1800000000000000), UINT64_C(5000000), 1};
    struct clock_reading theirs;
    struct text restated = {0};
    sighting_restate(text, now, &restated);
    text_free(&restated);
    (void)sighting_may_be_younger(text, now, SIGHTING_FOR_DEFAULT_S);
    require(!machine_clock_parse(text, &theirs) || theirs.wall_us <= MACHINE_CLOCK_MAX_US);
    require(clock_guard_open(&guard, text, now) || clock_guard_time_us(&guard) == now.wall_us);
    (void)clock_guard_believe(&guard);
    require(clock_guard_read(&guard, now) == now.wall_us);
}

static void fuzz_read_detections(const struct guide *guide, const struct detector_log *detector, struct slice rest,
                                 struct text *sightings) {
    static const struct detector_home home;
    struct detections log = {.guide = guide, .detector = detector, .home = &home};
    struct blame blame;
    struct slice line;
    enum status status = STATUS_OK;
    for (uint64_t number = 0; status == STATUS_OK && sighting_next_line(&rest, &number, &line);) {
        char *copy = malloc(line.bytes);
        require(copy != NULL);
        status = detections_take(&log, memcpy(copy, line.data, line.bytes), line.bytes, sightings, &blame);
        free(copy);
    }
    detections_free(&log);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes) {
    static const char *const columns[] = {"subject=ip", "subject=2", "subject=a[].ip", "time=t"};
    struct guide guide = {0};
    struct text sightings = {0};
    if (bytes == 0) return 0;
    const struct slice text = slice_of(data + 1, bytes - 1);
    for (unsigned i = 0; i < sizeof columns / sizeof *columns; i++)
        if (data[0] >> i & 1) require(guide_add_column(&guide, columns[i]));
    if (data[0] & 16) require(guide_add_choice(&guide, "k=v"));
    (void)echo_in_file(text, "0123456789abcdef");
    fuzz_judge_sightings(text, (uint8_t)(SIGHTING_IPV6_BITS_MIN + data[0] % 81),
                         (data[0] % 3 - 1) * INT64_C(86400000000));
    fuzz_read_clocks(text);
    fuzz_read_detections(&guide, NULL, text, &sightings);
    guide.columns.count = 0;
    fuzz_read_detections(&guide,
                         detector_named(data[0] & 64   ? "suricata"
                                        : data[0] & 32 ? "cowrie"
                                                       : "crowdsec"),
                         text, &sightings);
    fuzz_judge_sightings(slice_of(sightings.data, sightings.bytes), 128, 0);
    text_free(&sightings);
    return 0;
}
