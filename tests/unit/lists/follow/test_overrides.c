/* A member's overrides, from their lines to the pieces of a firewall, change by change, beside the formula itself. */
#include "../../engine/crypto/seeded.h"
#include <stdio.h>
#include <stdlib.h>

#include "enforce/blocked.h"
#include "follow/lifted.h"
#include "follow/outlets.h"
#include "publish/own_text.h"

/* Widest first. The huge one has no entry that counts, and the private ones are never blocked. */
static const char *const obeying_networks[] = {"8.0.0.0/7",      "9.192.0.0/10",   "192.128.0.0/10", "192.168.0.0/16",
                                               "2001:db8::/32",  "192.168.1.0/24", "9.255.255.0/29", "9.255.255.0/30",
                                               "9.255.255.4/30", "9.255.255.0/31", "2001:db8::/64",  "9.255.255.0",
                                               "9.255.255.1",    "9.255.255.2",    "9.255.255.5",    "2001:db8::1"};
static const char *const obeying_probes[] = {
    "9.255.255.0", "9.255.255.1", "9.255.255.2", "9.255.255.3", "9.255.255.5", "9.255.255.7", "9.200.0.1",
    "8.1.1.1",     "192.130.0.1", "192.168.1.1", "192.168.2.1", "2001:db8::1", "2001:db8::2", "2001:db8:1::1"};
enum { OBEYING_NETWORKS = sizeof obeying_networks / sizeof *obeying_networks, OBEYING_HOST = OVERRIDE_ORIGINS };

struct obeying {
    struct blocked blocked; /* first, for its commit */
    struct prefixes firewall;
    uint64_t rebuilds;
    void (*begin)(struct list_outlet *outlet, const struct blocklist_choice *choice, const struct allowlist *allowed);
    struct own_copy own;
    struct host_allowed host;
    struct outlets outlets;
    enum blocklist_saying listed[OBEYING_NETWORKS];
    bool freed[OVERRIDE_ORIGINS + 1][OBEYING_NETWORKS];
};

static void obeying_on_begin(struct list_outlet *outlet, const struct blocklist_choice *choice,
                             const struct allowlist *allowed) {
    struct obeying *test = (struct obeying *)outlet;
    test->rebuilds++;
    test->begin(outlet, choice, allowed);
}

static void obeying_on_commit(struct list_outlet *outlet) {
    struct obeying *test = (struct obeying *)outlet;
    struct prefixes *set = &test->firewall;
    blocked_commit(&test->blocked);
    struct blocked_changes changes = blocked_take(&test->blocked);
    for (size_t i = 0; i < changes.count; i++) {
        size_t at = 0;
        while (at < set->count && prefix_compare(&set->at[at], &changes.at[i].piece) != 0) at++;
        assert_int_equal(at == set->count, changes.at[i].step > 0);
        if (changes.at[i].step > 0)
            prefixes_add(set, changes.at[i].piece);
        else
            set->at[at] = set->at[--set->count];
    }
    free(changes.at);
}

static bool obeying_should_block(const struct obeying *test, const struct prefix *probe) {
    const struct prefix private = prefix_of("192.168.0.0/16");
    bool is_listed = false, is_freed = prefix_contains(&private, probe);
    for (size_t i = 0; i < OBEYING_NETWORKS; i++) {
        const struct prefix network = prefix_of(obeying_networks[i]);
        if (!prefix_contains(&network, probe)) continue;
        if (i > 0 && test->listed[i] != BLOCKLIST_INHERITS) is_listed = test->listed[i] == BLOCKLIST_BLOCKS;
        is_freed |=
            test->freed[OVERRIDE_ALLOWED][i] || test->freed[OVERRIDE_OBJECTED][i] || test->freed[OBEYING_HOST][i];
    }
    return is_listed && !is_freed;
}

static void obeying_put_entry(struct writer *writer, size_t i, enum blocklist_saying saying) {
    const struct list_entry entry = {.subject = slice_of_text(obeying_networks[i]),
                                     .support = 1,
                                     .is_free = saying == BLOCKLIST_FREES,
                                     .has_witnesses = true,
                                     .witnesses = 1};
    if (saying == BLOCKLIST_INHERITS)
        delta_put_gone(writer, entry.subject);
    else
        certificate_put_entry(writer, &entry);
}

/* One answer of the member, in which either part may be whole. The first network changes only if `may_be_huge`. */
static void obeying_answer(struct obeying *test, struct prng *prng, bool may_be_huge) {
    uint8_t bytes[4096];
    struct writer writer = writer_of(bytes, sizeof bytes);
    struct own_asked asked = own_copy_since(&test->own);
    struct own_taken taken;
    struct text text = {0};
    if (prng_chance(prng, 1, 20)) asked.overrides = 0;
    const struct own_update list = {.version = 2,
                                    .topic = test->own.topic,
                                    .has_covers = true,
                                    .since = asked.list,
                                    .position = test->own.position + 1};
    const struct overrides_update overrides = {list.topic, asked.overrides,
                                               .position = test->own.overrides.position + 1};
    if (asked.list == 0) memset(test->listed, 0, sizeof test->listed);
    if (asked.overrides == 0) memset(test->freed, 0, OVERRIDE_ORIGINS * sizeof *test->freed);
    own_update_put_head(&writer, &list);
    for (uint64_t count = prng_below(prng, 4); count > 0; count--) {
        size_t i = (size_t)prng_below(prng, OBEYING_NETWORKS);
        test->listed[i] = prng_chance(prng, 1, 3) ? BLOCKLIST_BLOCKS : (enum blocklist_saying)prng_below(prng, 3);
        obeying_put_entry(&writer, i, test->listed[i]);
    }
    own_update_put_end(&writer, &list);
    text_put(&text, bytes, writer.bytes);
    overrides_update_put_head(&text, &overrides);
    for (uint64_t count = prng_below(prng, 8); count > 0; count--) {
        size_t i = (size_t)prng_below(prng, OBEYING_NETWORKS - !may_be_huge) + !may_be_huge;
        enum override_origin origin = (enum override_origin)prng_below(prng, OVERRIDE_ENDED + 1);
        const struct override override = {NULL, prng_below(prng, 2), prefix_of(obeying_networks[i]), OVERRIDE_NETWORK,
                                          ALLOW_KIND(SUBJECT_ADDRESS)};
        test->freed[origin][i] = prng_chance(prng, 1, 6);
        override_put(&text, origin, &override, test->freed[origin][i]);
    }
    overrides_update_put_end(&text, &overrides);
    assert_non_null(own_copy_take(&test->own, slice_of(text.data, text.bytes - 1), asked, &taken));
    assert_null(own_copy_take(&test->own, slice_of(text.data, text.bytes), asked, &taken));
    outlets_show_own(&test->outlets);
    text_free(&text);
}

static void obeying_change_host(struct obeying *test, struct prng *prng) {
    struct override_set next = {0};
    for (size_t i = 1; i < OBEYING_NETWORKS; i++) {
        test->freed[OBEYING_HOST][i] = prng_chance(prng, 1, 16);
        if (test->freed[OBEYING_HOST][i]) override_set_add_network(&next, prefix_of(obeying_networks[i]));
    }
    override_set_settle(&next);
    (void)override_set_replace(&host_allowed_part(&test->host, "ours", false)->set, next, NULL, NULL);
    outlets_show_allowed(&test->outlets);
}

static void a_firewall_follows_the_formula_without_rebuilding(void **state) {
    enum { ROUNDS = 2000 };
    const struct genesis genesis = {.name = "alone",
                                    .threshold = THRESHOLD_DEFAULT,
                                    .members = PLACES_MIN,
                                    .vacant = PLACES_MIN - 1,
                                    .member_names = {"m0"},
                                    .keys = {{1}},
                                    .rules = RULES_NEWEST,
                                    .state_bytes_max = STATE_BYTES_MIN};
    struct obeying *test = calloc(1, sizeof *test);
    struct prng prng = seeded_prng();
    struct verified_copy *copy =
        copy_new(&(struct copy_trust){.genesis = &genesis, .topic = slice_of_text("threats")});
    unsigned blocked = 0;
    (void)state;
    assert_non_null(test);
    blocked_init(&test->blocked);
    test->begin = test->blocked.outlet.begin;
    test->blocked.outlet.begin = obeying_on_begin;
    test->blocked.outlet.commit = obeying_on_commit;
    own_copy_init(&test->own, &(struct hash){{0}}, slice_of_text("threats"));
    test->outlets = (struct outlets){.copy = copy, .own = &test->own, .host = &test->host};
    outlets_add(&test->outlets, "firewall", &test->blocked.outlet);
    for (unsigned round = 0; round < ROUNDS; round++) {
        if (round == ROUNDS / 2) assert_int_equal(test->rebuilds, 1);
        obeying_answer(test, &prng, round >= ROUNDS / 2);
        if (prng_chance(&prng, 1, 10)) obeying_change_host(test, &prng);
        for (size_t i = 0; i < sizeof obeying_probes / sizeof *obeying_probes; i++) {
            const struct prefix probe = prefix_of(obeying_probes[i]);
            bool is_blocked = false;
            for (size_t at = 0; at < test->firewall.count; at++)
                is_blocked |= prefix_contains(&test->firewall.at[at], &probe);
            assert_int_equal(is_blocked, obeying_should_block(test, &probe));
            blocked += is_blocked;
        }
    }
    assert_true(blocked > ROUNDS);
    outlets_close(&test->outlets);
    blocked_free(&test->blocked);
    host_allowed_free(&test->host);
    own_copy_free(&test->own);
    copy_free(copy);
    free(test->firewall.at);
    free(test);
}

static void only_what_can_be_written_is_read(void **state) {
    static const char *const bad[] = {"add allowed 0 network 4 192.0.2.7/24\n",
                                      "add allowed 0 network 4 192.0.2.7/32\n",
                                      "add allowed 0 network 4 2001:DB8::1\n",
                                      "add allowed 0 network 2 192.0.2.7\n",
                                      "add allowed 0 network 4 example.org\n",
                                      "add allowed 00 exact 2 a\n",
                                      "add allowed 0 exact 0 a\n",
                                      "add allowed 0 exact 256 a\n",
                                      "add allowed 0 exact 2 a b\n",
                                      "add allowed 0 exact 2 %61\n",
                                      "add allowed 0 exact 2 a%00\n",
                                      "add allowed 0 exact 2 a%2\n",
                                      "add allowed 0 exact 2 \n",
                                      "add wished 0 exact 2 a\n",
                                      "add allowed 0 near 2 a\n",
                                      "add allowed 0 exact 2 a"};
    struct slice lines, rest;
    struct text text = {0};
    char odd[] = "a b\n%\xff";
    unsigned origins;
    (void)state;
    for (size_t i = 0; i < sizeof bad / sizeof *bad; i++) {
        rest = slice_of_text(bad[i]);
        assert_int_equal(override_take_lines(&rest, &lines, &origins), STATUS_BAD_FORMAT);
    }
    override_put(&text, OVERRIDE_ALLOWED, &(struct override){.text = odd, .reach = ALLOW_CONTAINING, .kinds = 1},
                 true);
    rest = slice_of(text.data, text.bytes);
    assert_int_equal(override_take_lines(&rest, &lines, &origins), STATUS_OK);
    struct override_set set = override_set_changed(&(struct override_set){0}, OVERRIDE_ALLOWED, lines);
    assert_int_equal(set.count, 1);
    assert_string_equal(set.at[0].text, odd);
    override_set_free(&set);
    text_free(&text);
}

static void lifted_keeps_the_newest_of_one_day(void **state) {
    struct lifted *lifted = calloc(1, sizeof *lifted);
    struct text text = {0};
    (void)state;
    assert_non_null(lifted);
    for (uint64_t time_s = 0; time_s <= LIFTED_MAX; time_s++) lifted_add(lifted, prefix_of("192.0.2.7"), time_s);
    lifted_put(lifted, 0, &text);
    assert_memory_equal(text.data, "192.0.2.7\t1\n", strlen("192.0.2.7\t1\n"));
    text.bytes = 0;
    lifted_put(lifted, LIFTED_MAX + LIFTED_KEPT_S, &text);
    assert_true(slice_equal(slice_of(text.data, text.bytes), slice_of_text("192.0.2.7\t1024\n")));
    text_free(&text);
    free(lifted);
}

/* Returns how much the host keeps after a whole update with these lines. */
static uint64_t keeping_after(struct own_copy *own, const char *lines) {
    struct text text = {0};
    struct own_taken taken;
    struct overrides_held held = {0};
    text_format(&text,
                "credimus/own/2\ntopic threats\nmarking 0\ncovers 1\nsince 0\nposition 1\n"
                "credimus/overrides/1\ntopic threats\nsince 0\n%sposition 1\n",
                lines);
    assert_null(own_copy_take(own, slice_of(text.data, text.bytes), (struct own_asked){0}, &taken));
    kept_summarise(&own->overrides.kept, &held);
    text_free(&text);
    return held.kept;
}

#define KEEPING_ENTRY       "add allowed 0 network 4 192.0.2.7\n"
#define KEEPING_MARKS(h, n) "add memory " #h " exact 1 chain-a\nadd memory " #n " exact 1 run-1\n"
#define KEEPING_REMOVAL(at) "add removed " #at " network 4 192.0.2.0/24\n"

static void a_host_keeps_only_what_was_forgotten(void **state) {
    static const struct {
        const char *before, *after;
        uint64_t kept;
    } cases[] = {
        {KEEPING_MARKS(5, 3), KEEPING_MARKS(5, 3) "add memory 0 exact 1 run-2\n", 0},
        {KEEPING_MARKS(5, 3), KEEPING_MARKS(5, 2) "add memory 9 exact 1 run-2\n", 1}, /* an image */
        {KEEPING_MARKS(5, 3) "add objected 9999999 exact 2 a.example\n", KEEPING_MARKS(4, 3), 1},
        {KEEPING_MARKS(5, 3) "add allowed 0 network 4 0.0.0.0/1\n", KEEPING_MARKS(5, 2), 1}, /* an older ledger */
        {KEEPING_MARKS(5, 3), "", 0},                                                        /* 0.4.0 */
        {"", KEEPING_MARKS(5, 3), 0},                                                        /* its upgrade */
        {KEEPING_MARKS(5, 3), KEEPING_MARKS(5, 2) "add allowed 0 network 4 192.0.2.0/28\n", 0},
        {KEEPING_MARKS(5, 3), KEEPING_MARKS(5, 2) KEEPING_REMOVAL(7), 0},
        {KEEPING_MARKS(5, 3) KEEPING_REMOVAL(8), KEEPING_MARKS(5, 2) KEEPING_REMOVAL(7), 1}, /* it was added again */
    };
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        char before[256];
        struct own_copy own;
        own_copy_init(&own, &(struct hash){{0}}, slice_of_text("threats"));
        own.overrides.kept.now_s = 1000;
        (void)snprintf(before, sizeof before, KEEPING_ENTRY "%s", cases[i].before);
        assert_int_equal(keeping_after(&own, before), 0);
        assert_int_equal(keeping_after(&own, cases[i].after), cases[i].kept);
        own.overrides.kept.now_s += OVERRIDES_KEPT_S - 1;
        assert_int_equal(keeping_after(&own, cases[i].after), cases[i].kept);
        own.overrides.kept.now_s++;
        assert_int_equal(own_copy_release(&own, false), cases[i].kept > 0);
        assert_int_equal(keeping_after(&own, cases[i].after), 0);
        own_copy_free(&own);
    }
}

static void a_lift_is_kept_with_its_time_unless_the_backup_is_old(void **state) {
    static const char *const afters[] = {
        KEEPING_MARKS(5, 2), "add memory 0 exact 1 run-0000000000000000-old-backup\n" KEEPING_MARKS(5, 2)};
    (void)state;
    for (size_t is_old = 0; is_old < 2; is_old++) {
        struct own_copy own;
        own_copy_init(&own, &(struct hash){{0}}, slice_of_text("threats"));
        own.overrides.kept.now_s = 1000;
        (void)keeping_after(&own, KEEPING_ENTRY "add lifted 900 network 4 198.51.100.7\n"
                                                "add ended 990 network 4 198.51.100.7\n" KEEPING_MARKS(5, 3));
        const struct overrides_update update = {.changes = slice_of_text(afters[is_old])};
        assert_true(kept_compare(&own.overrides.kept, own.overrides.sets, &update));
        assert_int_equal(own.overrides.kept.sets[OVERRIDE_ALLOWED].count, 1);
        assert_int_equal(own.overrides.kept.sets[OVERRIDE_LIFTED].count, 1);
        if (!is_old) assert_int_equal(own.overrides.kept.sets[OVERRIDE_LIFTED].at->time_s, 901 + OVERRIDES_KEPT_S);
        own_copy_free(&own);
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_firewall_follows_the_formula_without_rebuilding),
        cmocka_unit_test(a_host_keeps_only_what_was_forgotten),
        cmocka_unit_test(a_lift_is_kept_with_its_time_unless_the_backup_is_old),
        cmocka_unit_test(only_what_can_be_written_is_read),
        cmocka_unit_test(lifted_keeps_the_newest_of_one_day),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
