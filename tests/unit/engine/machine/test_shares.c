/* One member's share of the families and of a block's work, and tables that each member keys differently. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include "base/rules.h"
#include "belief/state.h"
#include "machine/state.h"
#include "world.h"

static struct book *book;

static struct world *shares_begin(uint32_t rules) {
    struct genesis genesis;
    world_genesis(4, STATE_BYTES_DEFAULT, &genesis);
    genesis.rules = rules;
    book = book_new();
    return world_new(&genesis, book);
}

/* Opens families with so many labels, or closes them if that is 0. Returns how many items were accepted. */
static size_t shares_families(struct world *world, uint32_t member, uint32_t count, uint32_t labels) {
    for (uint32_t i = 0; i < count; i++) {
        char name[32];
        (void)snprintf(name, sizeof name, "%u of %u", i, member);
        struct item item = labels > 0 ? make_ask(name, labels, MODE_PANEL) : (struct item){.kind = ITEM_CLOSE_FAMILY};
        *(labels > 0 ? &item.ask.family : &item.close_family.family) = slice_of_text(name);
        (void)book_item_of(book, member, &item);
    }
    book_seal(book, member, book->count + 1, 0, NULL);
    world_block(world, book->count - 1, book->count, NULL);
    return count - world->refusals_count;
}

static void one_member_cannot_use_up_the_families(void **state) {
    (void)state;
    for (uint32_t rules = RULES_SHARED_WORK - 1; rules <= RULES_SHARED_WORK; rules++) {
        struct world *world = shares_begin(rules);
        assert_int_equal(shares_families(world, 3, FAMILIES_MAX, 2),
                         rules < RULES_SHARED_WORK ? FAMILIES_MAX : FAMILIES_MAX / 2);
        for (uint32_t m = 0; m < 3; m++)
            assert_int_equal(shares_families(world, m, FAMILIES_MAX, 2),
                             rules < RULES_SHARED_WORK ? 0 : FAMILIES_MAX / 8);
        world_free(world);
        book_free(book);
    }
}

static void families_beyond_the_work_of_a_block_can_be_closed_in_the_next(void **state) {
    (void)state;
    enum { COUNT = 30 };
    for (uint32_t rules = RULES_SHARED_WORK - 1; rules <= RULES_SHARED_WORK; rules++) {
        struct world *world = shares_begin(rules);
        assert_int_equal(shares_families(world, 3, COUNT, HYPOTHESES_MAX), COUNT);
        size_t first = shares_families(world, 3, COUNT, 0);
        assert_int_equal(world_last_refusal(world), rules < RULES_SHARED_WORK ? STATUS_OK : STATUS_BUSY);
        assert_int_equal(first + shares_families(world, 3, COUNT, 0), COUNT);
        world_free(world);
        book_free(book);
    }
}

static void another_key_changes_the_tables_but_not_the_root(void **state) {
    (void)state;
    struct world *plain = shares_begin(WORLD_PANEL_RULES), *keyed = world_new(&plain->genesis, book);
    const struct machine *a = plain->machine, *b = keyed->machine;
    const struct item ask = make_ask("keyed", 2, MODE_POOL);
    const struct item tell = make_tell(book_item_of(book, 0, &ask), "seen", 1);
    machine_key_tables(keyed->machine, slice_of_text("a secret"));
    book_item(book, &tell);
    shares_families(plain, 0, 4, 2);
    world_block(keyed, 0, 1, NULL);
    assert_true(hash_equal(&plain->checkpoint.root, &keyed->checkpoint.root));
    assert_memory_not_equal(a->registry.ids.words, b->registry.ids.words, a->registry.ids.slots * sizeof(uint64_t));
    assert_memory_not_equal(a->families.slots, b->families.slots, sizeof a->families.slots);
    const struct table *table = &a->registry.entries[0].question->table;
    assert_memory_not_equal(table->slots, b->registry.entries[0].question->table.slots,
                            table->slot_count * sizeof *table->slots);
    world_free(plain);
    world_free(keyed);
    book_free(book);
}

static void old_dates_do_not_hold_block_time_back(void **state) {
    (void)state;
    struct world *world = shares_begin(RULES_LATEST_DATE);
    book_seal(book, 0, 900, 0, NULL);
    book_seal(book, 3, 1, 0, NULL);
    book_seal(book, 3, 2, 0, NULL);
    world_block(world, 0, 2, NULL);
    assert_int_equal(machine_time_us(world->machine), 900);
    world_block(world, 2, 3, NULL);
    assert_int_equal(machine_time_us(world->machine), 900);
    world_free(world);
    book_free(book);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(one_member_cannot_use_up_the_families),
        cmocka_unit_test(families_beyond_the_work_of_a_block_can_be_closed_in_the_next),
        cmocka_unit_test(another_key_changes_the_tables_but_not_the_root),
        cmocka_unit_test(old_dates_do_not_hold_block_time_back),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
