/* Memos copy chosen fields of a belief inside consensus, so a forgotten field would split the group. Two machines execute
 * the same blocks, one of them without memos (by --wrap), and must hand out the same roots and snapshots. */
#include <stdio.h>

#include "../crypto/seeded.h"
#include "machine/state.h"
#include "stage.h"

enum { MEMOS_TEST_MEMBERS = 5, MEMOS_TEST_SUBJECTS = 150, MEMOS_TEST_BLOCKS = 40, MEMOS_TEST_RUNS = 4 };
#define DAY_US (UINT64_C(86400) * 1000000)

static const char *const MEMOS_TEST_TOPICS[] = {TOPIC_THREATS, "spam"};
static bool uses_memos;
static uint64_t recalled;

/* NOLINTBEGIN(bugprone-reserved-identifier) */
__typeof__(memos_find) __real_memos_find, __wrap_memos_find;

struct memo *__wrap_memos_find(struct memo memos[MEMOS], const struct row *row) {
    struct memo *memo = uses_memos ? __real_memos_find(memos, row) : NULL;
    recalled += memo != NULL && memo->is_filled;
    return memo;
}
/* NOLINTEND(bugprone-reserved-identifier) */

/* Executes the batches from `first` on in both. */
static void memos_test_block(struct stage *stage, struct world *plain, size_t first) {
    uses_memos = true;
    world_block(stage->world, first, stage->book->count, NULL);
    uses_memos = false;
    world_block(plain, first, stage->book->count, NULL);
    assert_true(checkpoint_equal(&plain->checkpoint, &stage->world->checkpoint));
    struct slice with = world_save(stage->world), without = world_save(plain);
    assert_true(slice_equal(with, without));
    free((void *)(uintptr_t)with.data);
    free((void *)(uintptr_t)without.data);
}

/* Adopts the second topic, or changes its terms. */
static void memos_test_set_terms(struct stage *stage, struct world *plain, uint32_t min_support) {
    size_t first = stage->book->count;
    struct item item = {.kind = ITEM_TOPIC, .topic.name = slice_of_text(MEMOS_TEST_TOPICS[1])};
    topic_terms_threats(&item.topic.terms);
    item.topic.terms.terms.min_support = min_support;
    for (uint32_t m = 0; m < MEMOS_TEST_MEMBERS; m++) {
        book_item(stage->book, &item);
        book_seal(stage->book, m, stage->now_us, 0, NULL);
    }
    memos_test_block(stage, plain, first);
}

/* Few ratios, so that many rows have the same reports, and have come to them by different ways. 0 retracts. */
static void memos_test_add_report(struct stage *stage, struct prng *prng) {
    static const int64_t ratios[] = {0, 0, 2000000000, 2000000000, 2000000000, -3000000000};
    char text[16];
    struct question_id id;
    (void)snprintf(text, sizeof text, "s%u", (unsigned)prng_below(prng, MEMOS_TEST_SUBJECTS));
    const struct item_subject subject = {slice_of_text(MEMOS_TEST_TOPICS[prng_below(prng, 2)]), slice_of_text(text)};
    const char *observation = prng_below(prng, 8) > 0 ? "one" : "other";
    int64_t ratio = ratios[prng_below(prng, sizeof ratios / sizeof *ratios)];
    assert_int_equal(machine_subject_id(machine_of(stage), &subject, &id), STATUS_OK);
    struct item item = ratio != 0 ? make_tell(id, observation, ratio) : make_retract(id, observation);
    *(ratio != 0 ? &item.tell.subject : &item.retract.subject) = subject;
    book_item(stage->book, &item);
}

static void memos_test_run(struct prng *prng) {
    struct stage stage = stage_new(MEMOS_TEST_MEMBERS);
    struct world *plain = world_new_with_interval(&stage.world->genesis, stage.book, SNAPSHOT_INTERVAL);
    for (uint32_t block = 0; block < MEMOS_TEST_BLOCKS; block++) {
        if (block % 16 == 0) memos_test_set_terms(&stage, plain, 1 + block / 16);
        size_t first = stage.book->count;
        stage.now_us += prng_below(prng, 40 * DAY_US);
        for (uint32_t m = 0; m < MEMOS_TEST_MEMBERS; m++) {
            for (uint64_t left = prng_below(prng, 80); left > 0; left--) memos_test_add_report(&stage, prng);
            book_seal(stage.book, m, stage.now_us, 0, NULL);
        }
        memos_test_block(&stage, plain, first);
    }
    world_free(plain);
    stage_end(&stage);
}

static void memos_change_no_bit(void **state) {
    (void)state;
    struct prng prng = seeded_prng();
    for (int run = 0; run < MEMOS_TEST_RUNS; run++) memos_test_run(&prng);
    assert_true(recalled > 1000);
}

int main(void) {
    const struct CMUnitTest tests[] = {cmocka_unit_test(memos_change_no_bit)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
