/* Moves against a plain count, over more days than are kept. */
#include "index/moves.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>

#include <cmocka.h>

#include "base/prng.h"

enum { BLOCKS = 400, LISTS = 2, SEED = 29 };
#define BEGIN_US UINT64_C(1700000000000000)

static const char *const lists[LISTS] = {"threats", "scanners"};
/* What a step from one place to another counts as: added, dropped, disputed. */
static const uint8_t steps[3][3][MOVE_KINDS] = {
    [LIST_ABSENT] = {[LIST_LISTED] = {1, 0, 0}, [LIST_DISPUTED] = {0, 0, 1}},
    [LIST_LISTED] = {[LIST_ABSENT] = {0, 1, 0}, [LIST_DISPUTED] = {0, 1, 1}},
    [LIST_DISPUTED] = {[LIST_LISTED] = {1, 0, 0}},
};

static struct {
    uint64_t time_us;
    uint64_t counts[LISTS][MOVE_KINDS];
} blocks[BLOCKS];

/* The same height always gives the same block. Two in a row share their time. */
static void moves_test_execute(struct index_store *store, uint64_t height) {
    struct prng prng = prng_seeded(SEED + height);
    struct moves moves = {0};
    memset(&blocks[height], 0, sizeof *blocks);
    blocks[height].time_us = BEGIN_US + height / 2 * (MOVES_DAY_US / 8);
    for (uint64_t left = prng_below(&prng, 200); left > 0; left--) {
        uint64_t list = prng_below(&prng, LISTS), was = prng_below(&prng, 3), is = prng_below(&prng, 3);
        const struct record_belief belief = {
            .topic = slice_of_text(lists[list]), .mode = MODE_POOL, .about.subject = slice_of_text("a.example")};
        const struct list_entry entries[3] = {
            [LIST_ABSENT] = {.is_free = true}, [LIST_DISPUTED] = {.is_disputed = true}};
        moves_note(&moves, &(struct machine_change){.belief = &belief,
                                                    .before = was == LIST_ABSENT ? NULL : &entries[was],
                                                    .after = &entries[is]});
        for (enum move_kind kind = 0; kind < MOVE_KINDS; kind++)
            blocks[height].counts[list][kind] += steps[was][is][kind];
    }
    moves_end_block(&moves, store, blocks[height].time_us, height);
}

static void moves_test_compare(struct index_store *store, uint64_t since_us) {
    for (size_t list = 0; list < LISTS; list++) {
        for (enum move_kind kind = 0; kind < MOVE_KINDS; kind++) {
            uint64_t count = 0;
            for (size_t i = 0; i < BLOCKS; i++)
                count += blocks[i].time_us >= since_us ? blocks[i].counts[list][kind] : 0;
            assert_int_equal(
                moves_count_since(store, (struct moves_query){slice_of_text(lists[list]), kind}, since_us), count);
        }
    }
}

static void counts_hold_through_a_replay_and_pruning(void **state) {
    struct index_store store = {0};
    (void)state;
    print_message("seed %d\n", SEED);
    (void)store_open(&store, NULL, &(struct hash){{1}}, 0, BEGIN_US);
    store_renew(&store, true);
    for (uint64_t height = 0; height < BLOCKS; height++) moves_test_execute(&store, height);
    for (uint64_t height = BLOCKS - 30; height < BLOCKS; height++) moves_test_execute(&store, height);
    for (size_t i = 0; i < BLOCKS; i += 7) moves_test_compare(&store, blocks[i].time_us + i % 2);
    uint64_t now_us = blocks[BLOCKS - 1].time_us, oldest_us = now_us - MOVES_KEPT_DAYS * MOVES_DAY_US;
    while (moves_drop_oldest(&store, now_us)) {
    }
    assert_in_range(store.position.moves_since_us, oldest_us - MOVES_DAY_US, oldest_us);
    moves_test_compare(&store, oldest_us);
    store.position.kept_from = BLOCKS - 10;
    while (moves_drop_oldest(&store, now_us)) {
    }
    assert_true(store.position.moves_since_us > blocks[BLOCKS - 14].time_us);
    moves_test_compare(&store, blocks[BLOCKS - 10].time_us);
    const struct moves_query added = {slice_of_text(lists[0]), MOVE_ADDED};
    assert_int_equal(moves_count_since(&store, added, 0),
                     moves_count_since(&store, added, blocks[BLOCKS - 10].time_us));
    assert_null(store_failure(&store));
    store_close(&store);
}

int main(void) {
    const struct CMUnitTest tests[] = {cmocka_unit_test(counts_hold_through_a_replay_and_pruning)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
