/* A station, through its public calls: periods, bad readings, what it learns, and its stored form. */
#include <math.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "../../seed.h"
#include "base/prng.h"
#include "credimus/station.h"
#include "crypto/sha256.h"

#define MINUTE_US UINT64_C(60000000)
/* 2026-03-02T00:00:00Z */
#define MONDAY_US UINT64_C(1772409600000000)

enum { PUMPS = 20, PERIODS = 300, LESSONS_MAX = PUMPS * PERIODS, LESSON_BYTES = 160 };

static uint64_t minute(uint64_t number) { return MONDAY_US + number * MINUTE_US; }

static struct credimus_station *opened_station(void) {
    const struct credimus_station_terms terms = {{realloc, free}, 2, 60, 0, CREDIMUS_STATION_HOLD, 2, 0};
    struct credimus_station *station;
    assert_int_equal(credimus_station_open(&terms, &station, NULL), 0);
    return station;
}

/* Each report's subject, and a star if it has an example. */
static const char *reported_until(struct credimus_station *station, uint64_t until_us) {
    static char all[4096];
    size_t used = 0;
    all[0] = '\0';
    for (struct credimus_station_report report; credimus_station_next(station, until_us, &report);) {
        const char *time = report.subject + strlen(report.subject) - strlen("00:00Z");
        used += (size_t)snprintf(all + used, sizeof all - used, "%.*s%.2s%s ", (int)strcspn(report.subject, "2"),
                                 report.subject, time, report.example_size > 0 ? "*" : "");
    }
    return all;
}

static void a_silent_asset_is_held_then_says_nothing_and_is_then_forgotten(void **state) {
    struct credimus_station *station = opened_station();
    (void)state;
    assert_int_equal(credimus_station_read(station, "b", "heat", minute(0) + 5, 1), CREDIMUS_READING_TAKEN);
    assert_int_equal(credimus_station_read(station, "a", "heat", minute(1), 1), CREDIMUS_READING_TAKEN);
    assert_string_equal(reported_until(station, minute(1) - 1), "");
    assert_string_equal(reported_until(station, minute(2)), "b/00* a/01* b/01* ");
    assert_string_equal(reported_until(station, minute(50)), "a/02* b/02* a/03* b/03* a/04* b/04 a/05 b/05 a/06 ");
    assert_int_equal(credimus_station_read(station, "a", "heat", minute(49), 1), CREDIMUS_READING_LATE);
    assert_int_equal(credimus_station_read(station, "a", "heat", minute(55), 1), CREDIMUS_READING_TAKEN);
    assert_string_equal(reported_until(station, minute(56)), "a/55* ");
    credimus_station_close(station);
}

static void bad_readings_have_their_fates_and_change_no_report(void **state) {
    struct credimus_station *clean = opened_station(), *troubled = opened_station();
    struct credimus_station_report one, other;
    (void)state;
    for (uint64_t at = 0; at < 20; at++) {
        assert_int_equal(credimus_station_read(clean, NULL, "heat", minute(at) + 1, (double)at),
                         CREDIMUS_READING_TAKEN);
        assert_int_equal(credimus_station_read(troubled, NULL, "heat", minute(at) + 1, (double)at),
                         CREDIMUS_READING_TAKEN);
        assert_int_equal(credimus_station_read(troubled, NULL, "heat", minute(at) + 1, 99),
                         CREDIMUS_READING_REPEATED);
        assert_int_equal(credimus_station_read(troubled, NULL, "heat", 5 * MINUTE_US, 99), CREDIMUS_READING_UNDATED);
        assert_int_equal(credimus_station_read(troubled, NULL, "heat", UINT64_MAX, 99), CREDIMUS_READING_UNDATED);
        assert_int_equal(credimus_station_read(troubled, NULL, "heat", minute(at) + 2, INFINITY),
                         CREDIMUS_READING_NOT_FINITE);
        assert_int_equal(credimus_station_read(troubled, NULL, "heat", minute(at) + 2, NAN),
                         CREDIMUS_READING_NOT_FINITE);
        assert_int_equal(credimus_station_read(troubled, "a\nb", "heat", minute(at), 99), CREDIMUS_READING_BAD_NAME);
        assert_int_equal(credimus_station_read(troubled, NULL, "\xff", minute(at), 99), CREDIMUS_READING_BAD_NAME);
        if (at > 0)
            assert_int_equal(credimus_station_read(troubled, NULL, "heat", minute(at) - 1, 99),
                             CREDIMUS_READING_LATE);
        assert_true(credimus_station_next(clean, minute(at + 1), &one) &&
                    credimus_station_next(troubled, minute(at + 1), &other));
        assert_int_equal(one.example_size, other.example_size);
        assert_memory_equal(one.example, other.example, one.example_size);
        assert_false(credimus_station_next(clean, minute(at + 1), &one) ||
                     credimus_station_next(troubled, minute(at + 1), &other));
    }
    credimus_station_close(clean);
    credimus_station_close(troubled);
}

/* Returns the period in which it is named, or 0. */
static uint64_t period_when_stuck_at(double value) {
    struct credimus_station *station = opened_station();
    struct credimus_station_report report;
    uint64_t named = 0;
    for (uint64_t at = 0; at < 600; at++) {
        assert_int_equal(
            credimus_station_read(station, NULL, "flow", minute(at), at < 200 ? 10 + (double)(at % 7) : value), 0);
        assert_true(credimus_station_next(station, minute(at + 1), &report));
        if (report.stuck != NULL) named = at;
        assert_int_equal(report.example_size > 0, named == 0);
        assert_false(credimus_station_next(station, minute(at + 1), &report));
    }
    credimus_station_close(station);
    return named;
}

static void a_stuck_sensor_is_named_and_missing_but_one_at_rest_is_not(void **state) {
    (void)state;
    assert_int_equal(period_when_stuck_at(3.5), 300);
    assert_int_equal(period_when_stuck_at(0), 0);
}

static void the_limits_are_kept(void **state) {
    struct credimus_station *station = opened_station();
    char name[32];
    (void)state;
    for (uint32_t i = 0; i <= CREDIMUS_STATION_SENSORS_MAX; i++) {
        (void)snprintf(name, sizeof name, "s%u", i);
        assert_int_equal(credimus_station_read(station, "p0", name, minute(0), 1),
                         i < CREDIMUS_STATION_SENSORS_MAX ? 0 : CREDIMUS_READING_TOO_MANY);
    }
    for (uint32_t i = 1; i <= CREDIMUS_STATION_TRENDS_MAX / CREDIMUS_STATION_SENSORS_MAX; i++) {
        (void)snprintf(name, sizeof name, "p%u", i);
        assert_int_equal(credimus_station_read(station, name, "s0", minute(0), 1),
                         i < CREDIMUS_STATION_TRENDS_MAX / CREDIMUS_STATION_SENSORS_MAX ? 0
                                                                                        : CREDIMUS_READING_TOO_MANY);
    }
    credimus_station_close(station);
}

/* A fleet whose pumps each have a level of their own, and run hotter while they are worn. */

struct pump_lesson {
    uint8_t example[LESSON_BYTES];
    size_t size;
    int truth;
};

struct pump_fleet {
    struct prng prng;
    uint64_t period;
    size_t count;
    uint32_t right, reports;
    struct pump_lesson lessons[LESSONS_MAX];
};

static int pump_is_worn(uint32_t pump, uint64_t period) { return (period + 13 * pump) % 60 >= 50; }

static void pump_fleet_run(struct pump_fleet *fleet, struct credimus_station *station, uint64_t periods) {
    char name[16];
    for (const uint64_t end = fleet->period + periods; fleet->period < end; fleet->period++) {
        struct credimus_station_report report;
        for (uint32_t pump = 0; pump < PUMPS; pump++) {
            const double heat =
                10.0 * pump + 3 * pump_is_worn(pump, fleet->period) + (double)prng_below(&fleet->prng, 2000) / 1000;
            (void)snprintf(name, sizeof name, "p%02u", pump);
            assert_int_equal(credimus_station_read(station, name, "heat", minute(fleet->period), heat), 0);
            if (fleet->period >= 100)
                assert_int_equal(credimus_station_read(station, name, "serial", minute(fleet->period), 7), 0);
        }
        for (uint32_t pump = 0; credimus_station_next(station, minute(fleet->period + 1), &report); pump++) {
            struct pump_lesson *lesson = &fleet->lessons[fleet->count++];
            *lesson = (struct pump_lesson){.size = report.example_size, .truth = pump_is_worn(pump, fleet->period)};
            assert_true(report.example_size <= LESSON_BYTES);
            memcpy(lesson->example, report.example, report.example_size);
            fleet->right += report.loglik[lesson->truth] > report.loglik[1 - lesson->truth];
            fleet->reports++;
        }
    }
}

static void pump_fleet_teach(struct pump_fleet *fleet, struct credimus_station *station, bool is_swapped) {
    for (const struct pump_lesson *it = fleet->lessons; it < fleet->lessons + fleet->count; it++)
        assert_int_equal(credimus_station_learn(station, it->example, it->size, it->truth ^ is_swapped, NULL), 0);
}

static struct pump_fleet *pump_fleet_of(uint64_t seed) {
    struct pump_fleet *fleet = calloc(1, sizeof *fleet);
    assert_non_null(fleet);
    fleet->prng = prng_seeded(seed);
    return fleet;
}

static struct hash hash_of_part(const struct credimus_station *station, uint32_t part,
                                struct credimus_station *loader) {
    const size_t size = credimus_station_save(station, part, NULL, 0);
    uint8_t *bytes = malloc(size);
    struct hash hash;
    assert_int_equal(credimus_station_save(station, part, bytes, size), size);
    sha256_of(slice_of(bytes, size), &hash);
    if (loader != NULL) assert_int_equal(credimus_station_load(loader, bytes, size, NULL), 0);
    free(bytes);
    return hash;
}

static void assert_same_stations(const struct credimus_station *one, const struct credimus_station *other) {
    for (uint32_t part = CREDIMUS_STATION_TRENDS; part <= CREDIMUS_STATION_MODEL; part++)
        assert_memory_equal(hash_of_part(one, part, NULL).bytes, hash_of_part(other, part, NULL).bytes, HASH_BYTES);
}

/* The share of the next periods' reports that favour the truth. */
static double pump_fleet_share_right(struct pump_fleet *fleet, struct credimus_station *station) {
    fleet->right = fleet->reports = 0;
    pump_fleet_run(fleet, station, 50);
    return (double)fleet->right / fleet->reports;
}

static void it_learns_across_assets_whose_levels_differ_and_a_correction_replaces_an_example(void **state) {
    struct credimus_station *station = opened_station();
    struct pump_fleet *fleet = pump_fleet_of(seed_of_run());
    (void)state;
    pump_fleet_run(fleet, station, 150);
    assert_int_equal(fleet->right, 0);
    pump_fleet_teach(fleet, station, true);
    assert_true(pump_fleet_share_right(fleet, station) < 0.2);
    pump_fleet_teach(fleet, station, false);
    assert_true(pump_fleet_share_right(fleet, station) > 0.8);
    credimus_station_close(station);
    free(fleet);
}

static void the_order_of_answers_makes_no_difference(void **state) {
    struct credimus_station *stations[2];
    const uint64_t seed = seed_of_run();
    (void)state;
    for (size_t s = 0; s < 2; s++) {
        struct pump_fleet *fleet = pump_fleet_of(seed);
        stations[s] = opened_station();
        pump_fleet_run(fleet, stations[s], PERIODS);
        for (size_t i = fleet->count; i > 1 && s == 1; i--) {
            struct pump_lesson *other = &fleet->lessons[prng_below(&fleet->prng, i)], moved = *other;
            *other = fleet->lessons[i - 1];
            fleet->lessons[i - 1] = moved;
        }
        pump_fleet_teach(fleet, stations[s], false);
        credimus_station_fit(stations[s]);
        free(fleet);
    }
    assert_same_stations(stations[0], stations[1]);
    credimus_station_close(stations[0]);
    credimus_station_close(stations[1]);
}

static void a_loaded_station_goes_on_as_the_saved_one(void **state) {
    struct credimus_station *stations[2] = {opened_station(), opened_station()};
    struct pump_fleet *fleets[2] = {pump_fleet_of(seed_of_run()), pump_fleet_of(0)};
    (void)state;
    pump_fleet_run(fleets[0], stations[0], 90);
    pump_fleet_teach(fleets[0], stations[0], false);
    pump_fleet_run(fleets[0], stations[0], 5);
    (void)hash_of_part(stations[0], CREDIMUS_STATION_TRENDS, stations[1]);
    (void)hash_of_part(stations[0], CREDIMUS_STATION_MODEL, stations[1]);
    *fleets[1] = *fleets[0];
    for (size_t s = 0; s < 2; s++) {
        pump_fleet_run(fleets[s], stations[s], 50);
        pump_fleet_teach(fleets[s], stations[s], false);
        pump_fleet_run(fleets[s], stations[s], 5);
    }
    assert_same_stations(stations[0], stations[1]);
    for (size_t s = 0; s < 2; s++) {
        credimus_station_close(stations[s]);
        free(fleets[s]);
    }
}

static void a_damaged_or_foreign_part_is_refused(void **state) {
    struct credimus_station *saved = opened_station(), *other;
    uint8_t bytes[1024];
    const char *fault;
    (void)state;
    assert_int_equal(credimus_station_read(saved, "a", "heat", minute(0), 1), 0);
    (void)reported_until(saved, minute(1));
    const size_t size = credimus_station_save(saved, CREDIMUS_STATION_TRENDS, bytes, sizeof bytes);
    for (size_t at = 0; at < size; at++) {
        other = opened_station();
        bytes[at] ^= 1;
        assert_int_not_equal(credimus_station_load(other, bytes, size, &fault), 0);
        bytes[at] ^= 1;
        assert_int_not_equal(credimus_station_load(other, bytes, at, &fault), 0);
        assert_non_null(strstr(fault, "damaged"));
        credimus_station_close(other);
    }
    assert_int_equal(
        credimus_station_open(&(struct credimus_station_terms){{realloc, free}, 2, .period_s = 30}, &other, NULL), 0);
    assert_int_not_equal(credimus_station_load(other, bytes, size, &fault), 0);
    assert_non_null(strstr(fault, "another period"));
    credimus_station_close(other);
    credimus_station_close(saved);
}

/* More examples than are kept move the window of their ranks. */
static void a_model_loads_where_all_answers_were_taken_back(void **state) {
    struct credimus_station *saved = opened_station(), *emptied = opened_station();
    uint8_t example[16 + 8 * sizeof(float)] = {0};
    static uint8_t bytes[4096];
    (void)state;
    for (int truth = 0; truth >= -1; truth--)
        for (uint32_t at = 0; at < 2100; at++) {
            example[6] = (uint8_t)(at >> 8);
            example[7] = (uint8_t)at;
            assert_int_equal(credimus_station_learn(emptied, example, sizeof example, truth, NULL), 0);
            if (at < 3) assert_int_equal(credimus_station_learn(saved, example, sizeof example, 0, NULL), 0);
        }
    const size_t size = credimus_station_save(saved, CREDIMUS_STATION_MODEL, bytes, sizeof bytes);
    assert_int_equal(credimus_station_load(emptied, bytes, size, NULL), 0);
    assert_same_stations(saved, emptied);
    credimus_station_close(emptied);
    credimus_station_close(saved);
}

static size_t requests_left;

static void *resize_while_allowed(void *memory, size_t size) {
    if (requests_left == 0) return NULL;
    requests_left--;
    return realloc(memory, size);
}

static void any_request_for_memory_may_fail(void **state) {
    const struct credimus_station_terms terms = {{resize_while_allowed, free}, 2, .period_s = 60};
    (void)state;
    for (size_t allowed = 0, taken = 0; taken < 2; allowed++) {
        struct credimus_station *station = NULL;
        requests_left = allowed;
        taken = 0;
        assert_true(allowed < 100);
        if (credimus_station_open(&terms, &station, NULL) != 0) continue;
        taken += credimus_station_read(station, "a", "heat", minute(0), 1) == CREDIMUS_READING_TAKEN;
        taken += credimus_station_read(station, "b", "hum", minute(0), 1) == CREDIMUS_READING_TAKEN;
        assert_int_equal(strlen(reported_until(station, minute(1))), taken * strlen("a/00* "));
        credimus_station_close(station);
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_silent_asset_is_held_then_says_nothing_and_is_then_forgotten),
        cmocka_unit_test(bad_readings_have_their_fates_and_change_no_report),
        cmocka_unit_test(a_stuck_sensor_is_named_and_missing_but_one_at_rest_is_not),
        cmocka_unit_test(the_limits_are_kept),
        cmocka_unit_test(it_learns_across_assets_whose_levels_differ_and_a_correction_replaces_an_example),
        cmocka_unit_test(the_order_of_answers_makes_no_difference),
        cmocka_unit_test(a_loaded_station_goes_on_as_the_saved_one),
        cmocka_unit_test(a_damaged_or_foreign_part_is_refused),
        cmocka_unit_test(a_model_loads_where_all_answers_were_taken_back),
        cmocka_unit_test(any_request_for_memory_may_fail),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
