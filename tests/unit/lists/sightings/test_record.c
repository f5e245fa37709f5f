/* The record of sightings over weeks, which a cluster can't wait for: the ladder, unbans and areas, against a plain model. */
#include <sqlite3.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "../../engine/crypto/seeded.h"
#include "base/num.h"
#include "sightings/sightings.h"

#define RECORD_US UINT64_C(1000000)
enum { RECORD_HOUR = 3600, RECORD_DAY = 86400, RECORD_FORTNIGHT = 14 * RECORD_DAY, RECORD_START = 1800000000 };

static const struct sightings_room record_test_roomy = {UINT64_MAX, UINT64_MAX, UINT64_MAX};

static struct item_subject record_test_name(const char *subject) {
    return (struct item_subject){slice_of_text("threats"), slice_of_text(subject)};
}

static struct sightings *record_test_open(const char *directory) {
    struct sightings *record = sightings_open(directory, &(struct hash){{1}});
    assert_true(sightings_load(record, RECORD_START));
    return record;
}

/* As after a crash that followed a commit. */
static void record_test_restart(struct sightings *record, uint64_t now_s) {
    assert_true(sightings_commit(record));
    sightings_roll_back(record);
    assert_true(sightings_load(record, now_s));
}

/* As if the group agreed with all. */
static void record_test_settle(struct sightings *record, uint64_t now_s) {
    sightings_sweep(record, now_s);
    for (struct sighted *sighted; (sighted = sightings_take_due(record)) != NULL;) sightings_settle(record, sighted);
}

/* `for_s` 0: by the ladder. */
static struct sightings_ban record_test_ban(const char *subject, uint64_t seen_s, uint64_t now_s, uint64_t for_s) {
    return (struct sightings_ban){.subject = record_test_name(subject),
                                  .jail = slice_of_text("sshd"),
                                  .seen_us = seen_s * RECORD_US,
                                  .now_s = now_s,
                                  .for_s = for_s > 0 ? for_s : RECORD_FORTNIGHT,
                                  .is_auto = for_s == 0};
}

static uint64_t record_test_left_s(const struct sightings *record, const char *subject, uint64_t now_s) {
    const struct item_subject name = record_test_name(subject);
    const struct sighted *sighted = sightings_look_up(record, &name);
    return num_max_u64(sighted != NULL ? sighted_until_s(sighted) : 0, now_s) - now_s;
}

/* Returns how long the subject is then banned. */
static uint64_t record_test_add(struct sightings *record, const char *host, uint64_t now_s, uint64_t for_s) {
    const struct sightings_ban ban = record_test_ban("198.51.100.7", now_s, now_s, for_s);
    record_test_settle(record, now_s);
    assert_int_equal(sightings_add(record, sightings_host(record, host), &ban, record_test_roomy), SIGHTING_TAKEN);
    record_test_restart(record, now_s);
    return record_test_left_s(record, "198.51.100.7", now_s);
}

static void the_ladder_is_climbed_over_all_hosts(void **state) {
    struct sightings *record = record_test_open(NULL);
    uint64_t now_s = RECORD_START;
    (void)state;
    assert_int_equal(record_test_add(record, "web", now_s, 0), RECORD_HOUR);
    assert_int_equal(record_test_add(record, "mail", now_s += 5, 0), RECORD_HOUR - 5);
    assert_int_equal(record_test_add(record, "db", now_s += RECORD_HOUR, 0), RECORD_DAY);
    assert_int_equal(record_test_add(record, "web", now_s += RECORD_DAY + RECORD_FORTNIGHT - 1, 0), RECORD_FORTNIGHT);
    assert_int_equal(record_test_add(record, "web", now_s += RECORD_FORTNIGHT, 0), RECORD_FORTNIGHT);
    assert_int_equal(record_test_add(record, "web", now_s += UINT64_C(2) * RECORD_FORTNIGHT, 0), RECORD_HOUR);
    record_test_settle(record, now_s + RECORD_HOUR + RECORD_FORTNIGHT);
    assert_int_equal(sightings_find_host(record, "web")->held_bytes, 0);
    sightings_close(record);
}

static void an_end_moves_only_by_more_than_the_slack(void **state) {
    struct sightings *record = record_test_open(NULL);
    (void)state;
    assert_int_equal(record_test_add(record, "web", RECORD_START, RECORD_FORTNIGHT), RECORD_FORTNIGHT);
    assert_int_equal(record_test_add(record, "mail", RECORD_START + RECORD_HOUR, RECORD_FORTNIGHT),
                     RECORD_FORTNIGHT - RECORD_HOUR);
    assert_int_equal(record_test_add(record, "web", RECORD_START + RECORD_HOUR + 1, RECORD_FORTNIGHT),
                     RECORD_FORTNIGHT);
    sightings_close(record);
}

static void a_step_of_the_clock_makes_no_ban_longer(void **state) {
    const int64_t day_us = RECORD_DAY * (int64_t)RECORD_US;
    const int64_t steps_us[] = {-day_us - 1, -day_us, -day_us + 1, day_us - 1, day_us, day_us + 1};
    (void)state;
    for (size_t i = 0; i < sizeof steps_us / sizeof *steps_us; i++) {
        struct sightings *record = record_test_open(NULL);
        const uint64_t before_us = RECORD_START * RECORD_US, now_s = (before_us + (uint64_t)steps_us[i]) / RECORD_US;
        assert_int_equal(record_test_add(record, "web", RECORD_START, RECORD_FORTNIGHT), RECORD_FORTNIGHT);
        sightings_redate(record, before_us, before_us, steps_us[i]);
        record_test_restart(record, now_s);
        assert_int_equal(record_test_left_s(record, "198.51.100.7", now_s), RECORD_FORTNIGHT);
        sightings_close(record);
    }
}

static void a_sighting_keeps_its_host_jail_and_address(void **state) {
    struct sightings *record = record_test_open(NULL);
    struct sightings_ban ban = record_test_ban("2001:db8:1::/64", RECORD_START - 7, RECORD_START, 0);
    (void)state;
    ban.jail = slice_of_text("<b>'; DROP TABLE bans");
    ban.address = prefix_of("2001:db8:1::5");
    assert_int_equal(sightings_add(record, sightings_host(record, "web"), &ban, record_test_roomy), SIGHTING_TAKEN);
    record_test_restart(record, RECORD_START);
    const struct sighting_view view = sighted_at(sightings_look_up(record, &ban.subject), 0);
    assert_string_equal(view.host->name, "web");
    assert_string_equal(view.jail, "<b>'; DROP TABLE bans");
    assert_int_equal(prefix_compare(&view.address, &ban.address), 0);
    assert_int_equal(view.since_s, RECORD_START - 7);
    assert_int_equal(view.step, 1);
    sightings_close(record);
}

static void a_ban_that_was_taken_back_shields_none_from_a_late_unban(void **state) {
    const struct sightings_ban newer = record_test_ban("198.51.100.7", RECORD_START, RECORD_START, 0),
                               older = record_test_ban("198.51.100.7", RECORD_START - 9, RECORD_START, 0);
    (void)state;
    for (int restarts = 0; restarts < 2; restarts++) {
        struct sightings *record = record_test_open(NULL);
        assert_int_equal(sightings_add(record, sightings_host(record, "web"), &newer, record_test_roomy),
                         SIGHTING_TAKEN);
        assert_int_equal(sightings_take_back(record, "web"), 1);
        if (restarts > 0) record_test_restart(record, RECORD_START);
        struct sighting_host *host = sightings_host(record, "web");
        assert_int_equal(sightings_add(record, host, &older, record_test_roomy), SIGHTING_TAKEN);
        const struct sightings_unban unban = {host, true, (RECORD_START - 5) * RECORD_US, RECORD_START * RECORD_US};
        assert_true(sightings_end(record, &older.subject, &unban));
        sightings_close(record);
    }
}

static void a_flood_of_lifts_pushes_out_only_its_own(void **state) {
    struct sightings *record = record_test_open(NULL);
    const struct item_subject owner = record_test_name("203.0.113.1");
    struct sightings_unban unban = {sightings_host(record, "mail"), true, 5, RECORD_START * RECORD_US};
    char subject[32];
    (void)state;
    sightings_note_lift(record, &owner, &unban, true);
    unban.host = sightings_host(record, "web");
    sightings_note_lift(record, &owner, &unban, false);
    for (int i = 0; i < LIFTS_MAX + 10; i++) {
        (void)snprintf(subject, sizeof subject, "198.18.%d.%d", i / 256, i % 256);
        const struct item_subject name = record_test_name(subject);
        sightings_note_lift(record, &name, &unban, false);
    }
    record_test_restart(record, RECORD_START);
    assert_string_equal(sightings_find_lift(record, &owner, NULL)->host->name, "mail");
    assert_int_equal(sightings_find_host(record, "web")->lifts, LIFTS_MAX - 1);
    assert_true(slice_equal(sightings_newest_lift(record)->subject, slice_of_text(subject)));
    sightings_sweep(record, RECORD_START + LIFTS_KEPT_S);
    assert_null(sightings_newest_lift(record));
    sightings_close(record);
}

static void a_later_ban_overtakes_a_lift_for_good(void **state) {
    struct sightings *record = record_test_open(NULL);
    const struct item_subject name = record_test_name("198.51.100.7");
    struct sightings_unban unban = {sightings_host(record, "mail"), true, RECORD_START * RECORD_US,
                                    RECORD_START * RECORD_US};
    (void)state;
    sightings_note_lift(record, &name, &unban, true);
    assert_false(sightings_find_lift(record, &name, NULL)->is_overtaken);
    assert_int_equal(record_test_add(record, "web", RECORD_START + 1, 60), 60);
    assert_true(sightings_find_lift(record, &name, NULL)->is_overtaken);

    /* The same unban, once more from a spool. */
    unban.host = sightings_host(record, "mail");
    unban.now_us += 2 * RECORD_US;
    assert_false(sightings_end(record, &name, &unban));
    sightings_note_lift(record, &name, &unban, false);
    record_test_settle(record, RECORD_START + RECORD_HOUR);
    record_test_restart(record, RECORD_START + RECORD_HOUR);
    assert_null(sightings_look_up(record, &name));
    assert_true(sightings_find_lift(record, &name, NULL)->is_overtaken);

    unban.host = sightings_host(record, "mail");
    unban.seen_us = unban.now_us = (RECORD_START + RECORD_HOUR) * RECORD_US;
    sightings_note_lift(record, &name, &unban, false);
    assert_false(sightings_find_lift(record, &name, NULL)->is_overtaken);
    sightings_close(record);
}

static void the_record_of_0_3_0_opens_whole(void **state) {
    char directory[] = "/tmp/credimus-record-XXXXXX", path[64];
    const struct item_subject name = record_test_name("198.51.0.0/16");
    sqlite3 *db;
    (void)state;
    assert_non_null(mkdtemp(directory));
    (void)snprintf(path, sizeof path, "%s/" SIGHTINGS_FILE, directory);
    assert_int_equal(sqlite3_open(path, &db), SQLITE_OK);
    assert_int_equal(
        sqlite3_exec(
            db,
            "PRAGMA journal_mode = WAL; CREATE TABLE format AS SELECT 1 AS version;"
            "CREATE TABLE hosts(id INTEGER PRIMARY KEY, name TEXT NOT NULL UNIQUE, success INTEGER NOT NULL);"
            "CREATE TABLE sightings(id INTEGER PRIMARY KEY, host INTEGER NOT NULL, topic TEXT NOT NULL,"
            " subject TEXT NOT NULL, until INTEGER NOT NULL);"
            "INSERT INTO hosts VALUES (3, 'web', 1);"
            "INSERT INTO sightings VALUES (7, 3, 'threats', '198.51.0.0/16', 1800000500), (9, 3, 'threats', 'evil.example', 0)",
            NULL, NULL, NULL),
        SQLITE_OK);
    assert_int_equal(sqlite3_close(db), SQLITE_OK);
    for (int start = 0; start < 2; start++) {
        struct sightings *record = record_test_open(directory);
        assert_int_equal(sightings_due_count(record), 2);
        assert_int_equal(sighted_count(sightings_look_up(record, &name)), 1);
        const struct sighting_view view = sighted_at(sightings_look_up(record, &name), 0);
        assert_string_equal(view.host->name, "web");
        assert_string_equal(view.jail, "");
        assert_int_equal(view.until_s, RECORD_START + 500);
        assert_int_equal(view.host->area, 65536);
        sightings_close(record);
    }
    assert_int_equal(unlink(path), 0);
    (void)snprintf(path, sizeof path, "%s/bans-begun", directory);
    assert_int_equal(unlink(path), 0);
    assert_int_equal(rmdir(directory), 0);
}

/* The model is a list of all bans that count, and works everything out from it each time. */

enum { RECORD_HOSTS = 3, RECORD_SUBJECTS = 4, RECORD_TURNS = 300, RECORD_AREA = 257 };
static const char *const record_test_hosts[RECORD_HOSTS] = {"db", "mail", "web"};
static const struct {
    const char *text;
    uint64_t area;
} record_test_subjects[RECORD_SUBJECTS] = {
    {"198.51.100.7", 1}, {"2001:db8:1::/64", 1}, {"203.0.113.0/24", 256}, {"2001:db8:100::/40", 256}};

struct record_model {
    struct record_model_ban {
        uint64_t host, subject, until_s, step, step_end_s;
        bool is_gone;
    } bans[RECORD_TURNS];
    size_t count;
    uint64_t now_s;
};

/* RECORD_HOSTS: of any. */
static uint64_t record_model_left_s(const struct record_model *model, uint64_t host, uint64_t subject) {
    uint64_t until_s = model->now_s;
    for (const struct record_model_ban *ban = model->bans; ban < model->bans + model->count; ban++)
        if (!ban->is_gone && ban->subject == subject && (host == RECORD_HOSTS || ban->host == host))
            until_s = num_max_u64(until_s, ban->until_s);
    return until_s - model->now_s;
}

static uint64_t record_model_area(const struct record_model *model, uint64_t host) {
    uint64_t area = 0;
    for (uint64_t i = 0; i < RECORD_SUBJECTS; i++)
        area += record_model_left_s(model, host, i) > 0 ? record_test_subjects[i].area : 0;
    return area;
}

static enum sighting_fate record_model_add(struct record_model *model, uint64_t host, uint64_t subject,
                                           uint64_t seen_s) {
    static const uint64_t lengths_s[] = {0, RECORD_HOUR, RECORD_DAY, RECORD_FORTNIGHT};
    struct record_model_ban last = {0}, ban = {.host = host, .subject = subject};
    if (record_model_left_s(model, host, subject) == 0 &&
        record_model_area(model, host) + record_test_subjects[subject].area > RECORD_AREA)
        return SIGHTING_AREA;
    for (const struct record_model_ban *at = model->bans; at < model->bans + model->count; at++)
        if (!at->is_gone && at->subject == subject && at->step_end_s > last.step_end_s &&
            at->step_end_s + RECORD_FORTNIGHT > model->now_s)
            last = *at;
    ban.step = seen_s < last.step_end_s ? last.step : num_min_u64(last.step + 1, 3);
    ban.step_end_s = seen_s < last.step_end_s ? last.step_end_s : seen_s + lengths_s[ban.step];
    ban.until_s = num_min_u64(seen_s + lengths_s[ban.step], ban.step_end_s);
    model->bans[model->count++] = ban;
    return SIGHTING_TAKEN;
}

/* RECORD_HOSTS and RECORD_SUBJECTS stand for all. */
static void record_model_end(struct record_model *model, uint64_t host, uint64_t subject) {
    for (struct record_model_ban *ban = model->bans; ban < model->bans + model->count; ban++)
        ban->is_gone |=
            (host == RECORD_HOSTS || ban->host == host) && (subject == RECORD_SUBJECTS || ban->subject == subject);
}

static void record_test_turn(struct sightings *record, struct record_model *model, struct prng *prng) {
    static const uint64_t waits_s[] = {1, 600, RECORD_HOUR, RECORD_DAY, UINT64_C(9) * RECORD_DAY};
    uint64_t host = prng_below(prng, RECORD_HOSTS), subject = prng_below(prng, RECORD_SUBJECTS),
             what = prng_below(prng, 40);
    struct sighting_host *by = sightings_host(record, record_test_hosts[host]);
    const struct item_subject name = record_test_name(record_test_subjects[subject].text);
    if (what < 22) {
        uint64_t seen_s = model->now_s - (what < 5 ? prng_below(prng, UINT64_C(2) * RECORD_DAY) : 0);
        const struct sightings_ban ban = record_test_ban(record_test_subjects[subject].text, seen_s, model->now_s, 0);
        assert_int_equal(
            sightings_add(record, by, &ban, (struct sightings_room){UINT64_MAX, UINT64_MAX, RECORD_AREA}),
            record_model_add(model, host, subject, seen_s));
    } else if (what < 25) {
        const struct sightings_unban unban = {by, what < 24, model->now_s * RECORD_US, model->now_s * RECORD_US};
        uint64_t whose = unban.is_total ? RECORD_HOSTS : host;
        assert_int_equal(sightings_end(record, &name, &unban), record_model_left_s(model, whose, subject) > 0);
        record_model_end(model, whose, subject);
    } else if (what == 25) {
        (void)sightings_take_back(record, by->name);
        record_model_end(model, host, RECORD_SUBJECTS);
    } else if (what < 30) {
        record_test_restart(record, model->now_s);
    } else {
        model->now_s += waits_s[prng_below(prng, sizeof waits_s / sizeof *waits_s)];
        record_test_settle(record, model->now_s);
    }
}

static void the_record_agrees_with_a_plain_model(void **state) {
    struct prng prng = seeded_prng();
    (void)state;
    for (int run = 0; run < 30; run++) {
        struct sightings *record = record_test_open(NULL);
        struct record_model model = {.now_s = RECORD_START};
        for (int turn = 0; turn < RECORD_TURNS; turn++) {
            record_test_turn(record, &model, &prng);
            for (uint64_t i = 0; i < RECORD_SUBJECTS; i++)
                assert_int_equal(record_test_left_s(record, record_test_subjects[i].text, model.now_s),
                                 record_model_left_s(&model, RECORD_HOSTS, i));
            for (uint64_t i = 0; i < RECORD_HOSTS; i++)
                assert_int_equal(sightings_host(record, record_test_hosts[i])->area, record_model_area(&model, i));
        }
        sightings_close(record);
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_ladder_is_climbed_over_all_hosts),
        cmocka_unit_test(an_end_moves_only_by_more_than_the_slack),
        cmocka_unit_test(a_step_of_the_clock_makes_no_ban_longer),
        cmocka_unit_test(a_sighting_keeps_its_host_jail_and_address),
        cmocka_unit_test(a_ban_that_was_taken_back_shields_none_from_a_late_unban),
        cmocka_unit_test(a_flood_of_lifts_pushes_out_only_its_own),
        cmocka_unit_test(a_later_ban_overtakes_a_lift_for_good),
        cmocka_unit_test(the_record_of_0_3_0_opens_whole),
        cmocka_unit_test(the_record_agrees_with_a_plain_model),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
