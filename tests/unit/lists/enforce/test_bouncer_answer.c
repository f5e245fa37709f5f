/* A model of a bouncer, with leases, polls a changing list through restarts and broken answers. The server itself is tried in
 * tests/cluster/test_net_bouncers.py. */
#include <jansson.h>
#include <unistd.h>

#include "crowd.h"
#include "enforce/bouncer_answer.h"

#define FIREWALL "crowdsec-firewall-bouncer"

enum { LEASE_S = 86400, MODEL_HELD_MAX = 4096 };

struct bouncer_model {
    struct decisions_caller caller; /* its name is its User-Agent */
    bool adds_first;
    bool extends; /* a decision that it has, when that is new again */
    struct {
        struct prefix piece;
        uint64_t until_s;
    } held[MODEL_HELD_MAX];
    size_t count;
};

static struct bouncer_world {
    struct crowded crowd;
    struct blocked blocked;
    struct decisions decisions;
    char path[64];
    uint64_t now_s;
    bool may_keep;
} world;

static void bouncer_test_commit(bool is_in_step) {
    blocked_commit(&world.blocked);
    assert_int_equal(decisions_update(&world.decisions, &world.blocked, is_in_step, world.now_s), STATUS_OK);
}

static void bouncer_test_start(void) {
    assert_int_equal(decisions_open(&world.decisions, world.path, LEASE_S), STATUS_OK);
    assert_int_equal(sqlite3_exec(world.decisions.db, "PRAGMA synchronous = OFF", NULL, NULL, NULL), SQLITE_OK);
    blocked_init(&world.blocked);
    crowd_begin(&world.crowd);
    bouncer_test_commit(false);
}

static void bouncer_test_stop(void) {
    decisions_close(&world.decisions);
    blocked_free(&world.blocked);
}

static int bouncer_test_set_up(void **state) {
    (void)state;
    world = (struct bouncer_world){.crowd = {.prng = seeded_prng(), .outlet = &world.blocked.outlet},
                                   .path = "/dev/shm/credimus-bouncers-XXXXXX",
                                   .now_s = 1800000000};
    (void)close(mkstemp(world.path));
    bouncer_test_start();
    return 0;
}

static int bouncer_test_tear_down(void **state) {
    (void)state;
    bouncer_test_stop();
    allowlist_free(&world.crowd.allowed);
    return unlink(world.path);
}

/* With `is_busy`, the list changes between the portions. */
static json_t *bouncer_test_ask(const struct decisions_caller *caller, bool is_startup, bool is_busy) {
    static uint8_t text[1 << 22];
    struct writer writer = writer_of(text, sizeof text);
    struct bouncer_query query = {.scenario = "threats", .is_startup = is_startup};
    struct bouncer_answer answer;
    bouncer_query_take_agent(&query, caller->name, world.may_keep);
    assert_int_equal(bouncer_answer_begin(&answer, &world.decisions, &query, caller, world.now_s * 1000), STATUS_OK);
    while (answer.part != BOUNCER_DONE) {
        assert_int_equal(bouncer_answer_next(&answer, &writer), STATUS_OK);
        if (is_busy) crowd_change(&world.crowd, 24);
        if (is_busy) bouncer_test_commit(true);
    }
    assert_int_equal(decisions_advance(&world.decisions, caller, answer.to, world.now_s), STATUS_OK);
    json_t *json = json_loadb((const char *)text, writer.bytes, 0, NULL);
    assert_non_null(json);
    return json;
}

static void bouncer_model_take(struct bouncer_model *model, json_t *decisions, bool adds) {
    for (size_t i = 0; i < json_array_size(decisions); i++) {
        struct prefix piece = prefix_of(json_string_value(json_object_get(json_array_get(decisions, i), "value")));
        size_t at = 0;
        while (at < model->count && prefix_compare(&model->held[at].piece, &piece) != 0) at++;
        if (!adds && at < model->count) model->held[at] = model->held[--model->count];
        if (adds && at < model->count && model->extends) model->held[at].until_s = world.now_s + LEASE_S;
        if (!adds || at < model->count) continue;
        assert_true(model->count < MODEL_HELD_MAX);
        model->held[model->count].piece = piece;
        model->held[model->count++].until_s = world.now_s + LEASE_S;
    }
}

static void bouncer_model_poll(struct bouncer_model *model, bool is_startup, bool is_busy) {
    if (is_startup) model->count = 0;
    for (size_t i = model->count; i-- > 0;)
        if (model->held[i].until_s <= world.now_s) model->held[i] = model->held[--model->count];
    json_t *answer = bouncer_test_ask(&model->caller, is_startup, is_busy);
    if (model->adds_first) bouncer_model_take(model, json_object_get(answer, "new"), true);
    bouncer_model_take(model, json_object_get(answer, "deleted"), false);
    if (!model->adds_first) bouncer_model_take(model, json_object_get(answer, "new"), true);
    json_decref(answer);
}

static void bouncer_model_check(const struct bouncer_model *model) {
    struct prefixes held = {0};
    for (size_t i = 0; i < model->count; i++) {
        prefixes_add(&held, model->held[i].piece);
        assert_true(model->held[i].until_s >= world.now_s + LEASE_S / 2 - LEASE_S / BOUNCER_TURNS);
    }
    crowd_assert_blocks(&world.crowd, &held);
    free(held.at);
}

static void a_bouncer_has_the_list_after_every_poll(void **state) {
    static struct bouncer_model models[] = {{.caller = {1, FIREWALL "/a"}},
                                            {.caller = {1, "traefik/a"}, .adds_first = true, .extends = true},
                                            {.caller = {2, "nginx/a"}, .extends = true}};
    struct prng *prng = &world.crowd.prng;
    (void)state;
    for (size_t round = 0; round < 300; round++) {
        world.now_s += prng_below(prng, prng_chance(prng, 1, 20) ? LEASE_S : 2000);
        crowd_step(&world.crowd, 24);
        if (prng_chance(prng, 1, 20)) {
            bouncer_test_stop();
            bouncer_test_start();
        }
        bouncer_test_commit(true);
        struct bouncer_model *model = &models[prng_chance(prng, 9, 10) ? prng_below(prng, 2) : 2];
        if (prng_chance(prng, 1, 30)) model->caller.name[strlen(model->caller.name) - 1]++;
        if (prng_chance(prng, 1, 8)) bouncer_model_poll(model, prng_chance(prng, 1, 2), true);
        bouncer_model_poll(model, false, false);
        bouncer_model_check(model);
    }
}

static size_t bouncer_test_count(const struct decisions_caller *caller, bool is_startup, const char *part) {
    json_t *answer = bouncer_test_ask(caller, is_startup, false);
    size_t count = json_array_size(json_object_get(answer, part));
    json_decref(answer);
    return count;
}

static void bouncer_test_tell(const char *subject, bool is_listed) {
    world.blocked.outlet.put(&world.blocked.outlet,
                             &(struct list_entry){.subject = slice_of_text(subject), .is_free = !is_listed});
}

static void a_firewall_that_keeps_is_told_only_of_true_removals(void **state) {
    const struct decisions_caller callers[] = {{1, FIREWALL}, {1, "nginx"}};
    (void)state;
    world.may_keep = true;
    world.blocked.outlet.begin(&world.blocked.outlet, &(struct blocklist_choice){0}, NULL);
    bouncer_test_tell("11.0.0.1", true);
    bouncer_test_commit(true);
    for (size_t i = 0; i < 2; i++) {
        assert_int_equal(bouncer_test_count(&callers[i], true, "new"), 1);
        world.now_s += LEASE_S / 2;
        json_t *answer = bouncer_test_ask(&callers[i], false, false);
        const json_t *renewal = json_array_get(json_object_get(answer, "new"), 0);
        assert_true(json_is_null(json_object_get(answer, "deleted")));
        assert_string_equal(json_string_value(json_object_get(renewal, "duration")),
                            i == 0 ? "315360000s" : "86400s");
        json_decref(answer);
    }
    bouncer_test_tell("11.0.0.1", false);
    bouncer_test_commit(true);
    assert_int_equal(bouncer_test_count(&callers[0], false, "deleted"), 1);
}

static void renewals_are_spread_over_half_a_lease(void **state) {
    const struct decisions_caller caller = {1, FIREWALL};
    char text[PREFIX_TEXT_BYTES];
    size_t renewed = 0;
    (void)state;
    world.blocked.outlet.begin(&world.blocked.outlet, &(struct blocklist_choice){0}, NULL);
    for (unsigned i = 0; i < 1024; i++) {
        (void)snprintf(text, sizeof text, "11.0.%u.%u", i / 256, i % 256);
        bouncer_test_tell(text, true);
    }
    bouncer_test_commit(true);
    assert_int_equal(bouncer_test_count(&caller, true, "new"), 1024);
    assert_int_equal(bouncer_test_count(&caller, false, "new"), 0);
    for (unsigned hour = 0; hour < 12; hour++) {
        world.now_s += 3600;
        size_t count = bouncer_test_count(&caller, false, "deleted");
        assert_in_range(count, 40, 140);
        renewed += count;
    }
    assert_int_equal(renewed, 1024);
}

static void an_address_is_sent_again_when_the_network_that_it_begins_goes(void **state) {
    const struct decisions_caller caller = {1, "a"};
    (void)state;
    world.blocked.outlet.begin(&world.blocked.outlet, &(struct blocklist_choice){0}, NULL);
    bouncer_test_tell("192.0.2.0/24", true);
    bouncer_test_tell("192.0.2.0", true);
    bouncer_test_tell("192.0.2.1", true);
    bouncer_test_commit(true);
    assert_int_equal(bouncer_test_count(&caller, true, "new"), 3);
    bouncer_test_tell("192.0.2.0/24", false);
    bouncer_test_commit(true);
    assert_int_equal(bouncer_test_count(&caller, false, "new"), 1);
}

static void bouncer_test_expect(size_t added, size_t deleted) {
    bouncer_test_commit(true);
    json_t *answer = bouncer_test_ask(&(struct decisions_caller){1, "a"}, false, false);
    assert_int_equal(json_array_size(json_object_get(answer, "new")), added);
    assert_int_equal(json_array_size(json_object_get(answer, "deleted")), deleted);
    json_decref(answer);
}

static void a_seen_address_is_a_decision_only_while_it_is_blocked(void **state) {
    struct list_outlet *outlet = &world.blocked.outlet;
    struct prefix seen[] = {prefix_of("2001:db8::66"), prefix_of("2001:db8:1::66")};
    (void)state;
    outlet->begin(outlet, &(struct blocklist_choice){.has_covers = true}, NULL);
    bouncer_test_commit(true);
    (void)bouncer_test_count(&(struct decisions_caller){1, "a"}, true, "new");
    blocked_on_see(outlet, &(struct prefixes){seen, 2});
    bouncer_test_expect(0, 0);
    bouncer_test_tell("2001:db8::/64", true);
    bouncer_test_expect(2, 0);
    bouncer_test_commit(false);
    bouncer_test_tell("2001:db8::66", true);
    bouncer_test_expect(0, 0);
    outlet->drop(outlet, slice_of_text("2001:db8::66"));
    bouncer_test_expect(0, 0);
    bouncer_test_tell("2001:db8::66", false);
    bouncer_test_expect(64, 2);
    outlet->drop(outlet, slice_of_text("2001:db8::66"));
    bouncer_test_expect(2, 64);
    /* A hole beside it makes it a piece of the network too. */
    bouncer_test_tell("2001:db8::67", false);
    bouncer_test_expect(63, 1);
    outlet->drop(outlet, slice_of_text("2001:db8::67"));
    bouncer_test_expect(1, 63);
    blocked_on_see(outlet, &(struct prefixes){0});
    bouncer_test_expect(0, 0);
    outlet->drop(outlet, slice_of_text("2001:db8::/64"));
    bouncer_test_expect(0, 2);
}

static void seen_addresses_that_are_no_longer_named_are_bounded(void **state) {
    struct list_outlet *outlet = &world.blocked.outlet;
    struct prefixes seen = {0};
    struct prefix address = prefix_of("2001:db8::1:0");
    (void)state;
    outlet->begin(outlet, &(struct blocklist_choice){.has_covers = true}, NULL);
    bouncer_test_tell("2001:db8::/64", true);
    for (unsigned i = 0; i <= BLOCKED_SEEN_MAX; i++) {
        address.bytes[14] = (uint8_t)(i >> 8);
        address.bytes[15] = (uint8_t)i;
        prefixes_add(&seen, address);
    }
    blocked_on_see(outlet, &(struct prefixes){seen.at, BLOCKED_SEEN_MAX});
    blocked_commit(&world.blocked);
    struct blocked_changes changes = blocked_take(&world.blocked);
    assert_int_equal(changes.count, 1 + BLOCKED_SEEN_MAX);
    free(changes.at);
    blocked_on_see(outlet, &(struct prefixes){seen.at + BLOCKED_SEEN_MAX, 1});
    changes = blocked_take(&world.blocked);
    assert_int_equal(changes.count, BLOCKED_SEEN_MAX + 1);
    assert_int_equal(changes.at[BLOCKED_SEEN_MAX - 1].step, -1);
    free(changes.at);
    free(seen.at);
}

static void one_key_makes_it_forget_only_its_own_callers(void **state) {
    struct decisions_caller other = {1, "a"}, many = {2, ""};
    struct decisions_position position = {7, 7};
    (void)state;
    assert_int_equal(decisions_advance(&world.decisions, &other, position, world.now_s), STATUS_OK);
    for (unsigned i = DECISIONS_CALLERS_MAX + 1; i > 0; i--) {
        (void)snprintf(many.name, sizeof many.name, "%u", i);
        assert_int_equal(decisions_advance(&world.decisions, &many, position, world.now_s), STATUS_OK);
    }
    (void)snprintf(many.name, sizeof many.name, "%u", DECISIONS_CALLERS_MAX + 1);
    assert_int_equal(decisions_position(&world.decisions, &many, &position), STATUS_OK);
    assert_int_equal(position.serial, 0);
    assert_int_equal(decisions_position(&world.decisions, &other, &position), STATUS_OK);
    assert_int_equal(position.serial, 7);
}

#define BOUNCER_TEST(name) cmocka_unit_test_setup_teardown(name, bouncer_test_set_up, bouncer_test_tear_down)

int main(void) {
    const struct CMUnitTest tests[] = {
        BOUNCER_TEST(a_bouncer_has_the_list_after_every_poll),
        BOUNCER_TEST(renewals_are_spread_over_half_a_lease),
        BOUNCER_TEST(a_firewall_that_keeps_is_told_only_of_true_removals),
        BOUNCER_TEST(an_address_is_sent_again_when_the_network_that_it_begins_goes),
        BOUNCER_TEST(a_seen_address_is_a_decision_only_while_it_is_blocked),
        BOUNCER_TEST(seen_addresses_that_are_no_longer_named_are_bounded),
        BOUNCER_TEST(one_key_makes_it_forget_only_its_own_callers),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
