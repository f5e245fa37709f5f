/* Rows in pages: snapshots cost what changed, stay near the size of the state, and load to the same future. */
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>

#include <cmocka.h>

#include "../crypto/seeded.h"
#include "machine/state.h"
#include "stage.h"

enum { EXTENTS_TEST_SUBJECTS = 3000 };

/* Adds to the batch that is being filled. A ratio of 0 retracts. */
static void extents_test_report(struct stage *stage, uint64_t number, uint64_t observed, int64_t ratio) {
    char subject[32], observation[32];
    struct question_id id;
    snprintf(subject, sizeof subject, "s%llu.example", (unsigned long long)number);
    snprintf(observation, sizeof observation, "list %llu", (unsigned long long)observed);
    const struct item_subject name = {slice_of_text(TOPIC_THREATS), slice_of_text(subject)};
    assert_int_equal(machine_subject_id(machine_of(stage), &name, &id), STATUS_OK);
    struct item item = ratio != 0 ? make_tell(id, observation, ratio) : make_retract(id, observation);
    *(ratio != 0 ? &item.tell.subject : &item.retract.subject) = name;
    book_item(stage->book, &item);
}

static void extents_test_block(struct stage *stage, uint32_t member) {
    book_seal(stage->book, member, stage->now_us++, 0, NULL);
    world_block(stage->world, stage->book->count - 1, stage->book->count, NULL);
}

static struct stage extents_test_filled(void) {
    struct genesis genesis;
    struct stage stage = {.book = book_new(), .now_us = UINT64_C(1700000000000000)};
    world_genesis(4, UINT64_C(1) << 26, &genesis);
    genesis.rules = RULES_TOPICS;
    stage.world = world_new_with_interval(&genesis, stage.book, 3);
    for (uint64_t s = 0; s < EXTENTS_TEST_SUBJECTS; s++) extents_test_report(&stage, s, 0, QUANTA_PER_NAT);
    extents_test_block(&stage, 0);
    assert_int_equal(machine_of(&stage)->subjects.trie.count, EXTENTS_TEST_SUBJECTS);
    return stage;
}

static void a_snapshot_spells_out_only_what_changed(void **state) {
    (void)state;
    struct stage stage = extents_test_filled();
    uint64_t pages = stage.world->pages;
    assert_true(pages >= 4);
    for (int64_t block = 1; block <= 20; block++) {
        extents_test_report(&stage, 2900, 0, block);
        extents_test_block(&stage, 0);
    }
    struct record_snapshot named;
    machine_snapshot(machine_of(&stage), &named);
    assert_int_equal(stage.world->pages, pages);
    assert_int_equal(machine_snapshot_pages(machine_of(&stage)), pages);
    assert_true(snapshot_chunks(named.bytes) - pages <= 2);
    stage_end(&stage);
}

static bool extents_test_add_bytes(void *context, struct trie_leaf *leaf) {
    *(uint64_t *)context += 4 + subjects_saved_bytes((const struct row *)leaf);
    return true;
}

static struct world *extents_test_twin(const struct stage *stage) {
    struct slice saved = world_save(stage->world);
    struct record_snapshot named;
    enum status status;
    struct world *twin = world_load(stage->world, saved, &status);
    assert_int_equal(status, STATUS_OK);
    assert_int_equal(twin->machine->pool.live, machine_of(stage)->pool.live);
    machine_snapshot(machine_of(stage), &named);
    if (named.height == machine_height(twin->machine)) assert_int_equal(snapshot_check(&named, saved), STATUS_OK);
    free((void *)(uintptr_t)saved.data);
    return twin;
}

/* Subject 0 grows to more than a page. */
static void rows_that_come_and_go_load_to_the_same_future_in_bounded_pages(void **state) {
    (void)state;
    struct prng prng = seeded_prng();
    struct stage stage = extents_test_filled();
    struct world *twin = extents_test_twin(&stage);
    for (uint32_t block = 0; block < 80; block++) {
        for (uint64_t i = prng_below(&prng, 900); i > 0; i--)
            extents_test_report(&stage, prng_below(&prng, EXTENTS_TEST_SUBJECTS), 0, prng_between(&prng, 0, 1));
        for (uint64_t i = 0; i < 1000 && block / 4 == 5; i++) extents_test_report(&stage, 0, i, 1);
        extents_test_block(&stage, block % 4);
        world_block(twin, stage.book->count - 1, stage.book->count, NULL);
        assert_true(checkpoint_equal(&twin->checkpoint, &stage.world->checkpoint));
        uint64_t bytes = 0;
        trie_each(&machine_of(&stage)->subjects.trie, TRIE_NEVER, extents_test_add_bytes, &bytes);
        assert_true(machine_of(&stage)->extents.pages <= 2 * snapshot_chunks(bytes) + 4);
        if (prng_below(&prng, 4) > 0) continue;
        world_free(twin);
        twin = extents_test_twin(&stage);
    }
    assert_true(stage.world->pages > 3 * machine_of(&stage)->extents.pages);
    world_free(twin);
    stage_end(&stage);
}

static void a_damaged_snapshot_with_pages_is_refused_or_has_another_root(void **state) {
    (void)state;
    struct prng prng = seeded_prng();
    struct stage stage = extents_test_filled();
    while (machine_height(machine_of(&stage)) < 3) extents_test_block(&stage, 1);
    struct slice saved = world_save(stage.world);
    uint8_t *bytes = (uint8_t *)(uintptr_t)saved.data;
    for (uint32_t i = 0; i < 60; i++) {
        size_t at = (size_t)prng_below(&prng, i % 2 == 0 ? saved.bytes : 4096);
        uint8_t bit = (uint8_t)(1 << prng_below(&prng, 8));
        enum status status;
        bytes[at] ^= bit;
        struct world *twin = world_load(stage.world, saved, &status);
        assert_true(status != STATUS_OK || !checkpoint_equal(&twin->checkpoint, &stage.world->checkpoint));
        world_free(twin);
        bytes[at] ^= bit;
    }
    free(bytes);
    stage_end(&stage);
}

static void a_founding_state_needs_no_pages(void **state) {
    (void)state;
    struct stage stage = extents_test_filled();
    struct genesis heir;
    machine_heir(machine_of(&stage), &heir);
    machine_refound(stage.world->machine, &heir);
    assert_false(machine_has_row_pages(machine_of(&stage)));
    struct slice saved = world_save(stage.world);
    heir.after.state_bytes = saved.bytes;
    heir.after.state = snapshot_record_of(saved, 1).root;
    struct world *successor = world_new(&heir, stage.book);
    assert_int_equal(machine_found(successor->machine, saved), STATUS_OK);
    assert_int_equal(successor->machine->subjects.trie.count, EXTENTS_TEST_SUBJECTS);
    world_free(successor);
    free((void *)(uintptr_t)saved.data);
    stage_end(&stage);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_snapshot_spells_out_only_what_changed),
        cmocka_unit_test(rows_that_come_and_go_load_to_the_same_future_in_bounded_pages),
        cmocka_unit_test(a_damaged_snapshot_with_pages_is_refused_or_has_another_root),
        cmocka_unit_test(a_founding_state_needs_no_pages),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
