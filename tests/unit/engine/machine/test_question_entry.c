/* The budget, from the inside: what is charged is what is alive, and never more than the budget. */
#include "machine/questions/question_entry.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "base/prng.h"
#include "base/region.h"
#include "base/rules.h"

static uint32_t weights[MEMBERS_MAX];

enum { ENTRIES_MAX = 6, REGION_BYTES = 64 << 20 };

struct entry_test_stage {
    struct pool pool;
    void *region;
    struct setting setting;
    struct accounts accounts;
    struct question_entry entries[ENTRIES_MAX];
    uint32_t count;
    uint32_t asked; /* those that have a verdict included */
};

static struct fixed_tables tables;

static const char *const names[HYPOTHESES_MAX] = {"a", "b", "c", "d", "e", "f", "g", "h"};

static void stage_init(struct entry_test_stage *stage, uint32_t members, uint64_t budget) {
    *stage = (struct entry_test_stage){.region = region_take(REGION_BYTES)};
    assert_non_null(stage->region);
    pool_init(&stage->pool, stage->region, REGION_BYTES);
    for (uint32_t m = 0; m < MEMBERS_MAX; m++) weights[m] = 65536;
    stage->setting = (struct setting){
        .accounts = &stage->accounts,
        .pool = &stage->pool,
        .context = {.members = members,
                    .heads = members,
                    .quorum = quorum_size(members, THRESHOLD_DEFAULT),
                    .weights = weights},
        .threshold = THRESHOLD_DEFAULT,
        .now_us = 1,
        .budget = budget,
        .tables = &tables,
    };
}

static void entry_test_ask(struct entry_test_stage *stage, struct prng *prng) {
    struct item_ask item = {
        .title = slice_of_text("title"),
        .hypotheses_count = 2 + (uint32_t)prng_below(prng, 7),
        .mode = prng_chance(prng, 1, 2) ? MODE_PANEL : MODE_POOL,
        .cap = 1000,
        .decide_at = PARAMETER_LIMIT_QUANTA,
        .window_us = 1 + prng_below(prng, 30),
    };
    struct question_id id = {{(uint8_t)stage->asked}};
    for (uint32_t i = 0; i < item.hypotheses_count; i++) item.hypotheses[i] = slice_of_text(names[i]);
    if (entry_ask(&stage->setting, 0, &id, &item, &stage->entries[stage->count]) != STATUS_OK) return;
    stage->count++;
    stage->asked++;
}

static void entry_test_tell(struct entry_test_stage *stage, struct prng *prng) {
    struct question_entry *entry = &stage->entries[prng_below(prng, stage->count)];
    struct item item = {.kind = ITEM_TELL};
    char text[32];
    bool is_changed;
    snprintf(text, sizeof text, "%u", (unsigned)prng_below(prng, 400));
    item.tell.observation = slice_of_text(text);
    item.tell.loglik_count = question_parameters(entry->question)->hypotheses;
    for (uint32_t j = 0; j < item.tell.loglik_count; j++) item.tell.loglik[j] = prng_between(prng, -5000, 5000);
    struct machine_origin origin = {.member = (uint32_t)prng_below(prng, stage->setting.context.members)};
    const struct hashed_item hashed = hashed_item_of(&item, slice_of(NULL, 0));
    enum status status = entry_apply(&stage->setting, entry, &origin, &hashed, &is_changed);
    assert_true(status != STATUS_OK || is_changed);
}

/* Settles one entry; a closed one makes room for the next. */
static void settle(struct entry_test_stage *stage, struct prng *prng) {
    uint32_t which = (uint32_t)prng_below(prng, stage->count);
    struct question_entry *entry = &stage->entries[which];
    struct record_belief belief;
    entry->is_closing = prng_chance(prng, 1, 4);
    bool closes = entry->is_closing;
    entry_settle(&stage->setting, entry, &belief);
    assert_int_equal(belief.status, closes ? QUESTION_UNDECIDED : QUESTION_OPEN);
    assert_int_equal(entry->question == NULL, closes);
    if (!closes) return;
    /* Its opinions are given back once its commitment can't be opened any more. */
    uint64_t now_us = stage->setting.now_us;
    stage->setting.now_us = entry->opening_until_us;
    if (prng_chance(prng, 1, 2)) {
        entry_rest(&stage->setting, entry, &belief);
        assert_null(entry->opinions);
    }
    stage->setting.now_us = now_us;
    *entry = stage->entries[--stage->count];
}

static void any_evidence_then_the_charge_is_what_is_alive_and_within_budget(void **state) {
    (void)state;
    const uint64_t seed = 31337;
    print_message("seed %llu\n", (unsigned long long)seed);
    struct prng prng = prng_seeded(seed);
    static const uint32_t sizes[] = {4, 7, 16, 100, 256};
    for (size_t s = 0; s < 5; s++) {
        for (int round = 0; round < 4; round++) {
            struct entry_test_stage stage;
            stage_init(&stage, sizes[s], UINT64_C(20000) << prng_below(&prng, 6));
            stage.setting.rules = round % 2 == 0 ? RULES_FIRST : RULES_NEWEST;
            for (int step = 0; step < 1500; step++) {
                if (stage.count < ENTRIES_MAX && prng_chance(&prng, 1, 100)) entry_test_ask(&stage, &prng);
                if (stage.count > 0) entry_test_tell(&stage, &prng);
                if (stage.count > 0 && prng_chance(&prng, 1, 50)) settle(&stage, &prng);
                stage.setting.now_us += prng_below(&prng, 2);
                assert_true(stage.setting.charged <= stage.setting.budget);
                assert_int_equal(stage.pool.live + stage.asked * ENTRY_CHARGE, stage.setting.charged);
            }
            region_give(stage.region, REGION_BYTES);
        }
    }
}

static void entry_test_append(void *writer, struct slice piece) { writer_put(writer, piece.data, piece.bytes); }

static uint64_t entry_test_charge_after_loading(const struct entry_test_stage *stage) {
    static uint8_t bytes[1 << 20];
    struct setting setting = stage->setting;
    setting.charged = 0;
    for (uint32_t i = 0; i < stage->count; i++) {
        uint8_t piece[64];
        struct writer writer = writer_of(bytes, sizeof bytes);
        struct outlet outlet;
        struct question_entry entry;
        struct item_ask ask;
        outlet_open(&outlet, piece, sizeof piece, entry_test_append, &writer);
        entry_save(&stage->entries[i], setting.context.members, false, &outlet);
        outlet_close(&outlet);
        struct reader reader = reader_of(writer_slice(&writer));
        assert_int_equal(entry_load(&setting, 1, &reader, NULL, &entry, &ask), STATUS_OK);
    }
    return setting.charged;
}

static void a_full_group_gets_terms_and_its_snapshots_charge_the_same(void **state) {
    (void)state;
    struct prng prng = prng_seeded(1);
    struct entry_test_stage stage;
    stage_init(&stage, 4, 1 << 20);
    stage.setting.rules = RULES_TERMS - 1;
    while (stage.count < ENTRIES_MAX) entry_test_ask(&stage, &prng);
    for (int i = 0; i < 500; i++) entry_test_tell(&stage, &prng);
    stage.setting.budget = stage.setting.charged;
    stage.setting.rules = RULES_TERMS;
    for (uint32_t i = 0; i < 2 * ENTRIES_MAX; i++) {
        struct record_belief belief;
        entry_settle(&stage.setting, &stage.entries[i % ENTRIES_MAX], &belief);
        assert_true(belief.has_terms && belief.terms.cap == 1000);
        assert_int_equal(entry_test_charge_after_loading(&stage), stage.setting.charged);
    }
    assert_in_range(stage.setting.charged, stage.setting.budget + 1, 2 * stage.setting.budget);
    region_give(stage.region, REGION_BYTES);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(any_evidence_then_the_charge_is_what_is_alive_and_within_budget),
        cmocka_unit_test(a_full_group_gets_terms_and_its_snapshots_charge_the_same),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
