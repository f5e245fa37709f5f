/* What waits for the own lane: limits, marks, batches, what the ledger keeps, and what is on its way. */
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "base/prng.h"
#include "base/region.h"
#include "codec/cbor.h"
#include "replica/own.h"

static struct own own;
static void *memory;
static uint8_t body_bytes[BATCH_BYTES_MAX], contents_bytes[BATCH_CONTENT_BYTES_MAX];

/* What the ledger keeps: the numbers, and bytes in all. */
static struct {
    uint64_t numbers[8];
    size_t count;
    size_t item_bytes;
    size_t content_bytes;
} kept;

static void keep_one(void *context, uint64_t number, struct slice item, struct slice content) {
    (void)context;
    assert_true(kept.count < 8);
    kept.numbers[kept.count++] = number;
    kept.item_bytes += item.bytes;
    kept.content_bytes += content.bytes;
}

static const struct replica_storage storage = {.persist_waiting = keep_one};

static int fresh_own(void **state) {
    (void)state;
    memory = region_take(own_bytes());
    assert_non_null(memory);
    own_init(&own, memory, own_bytes());
    memset(&kept, 0, sizeof kept);
    return 0;
}

static enum status own_test_append(const struct item *item, struct slice bytes, struct slice content,
                                   uint32_t *ret_batch, uint32_t *ret_index) {
    const struct hashed_item hashed = hashed_item_of(item, bytes);
    return own_append(&own, item->kind, hashed_item_key(&hashed), bytes, content, ret_batch, ret_index);
}

static void own_test_forget(const struct item *item, struct slice bytes) {
    static struct hashed_run run = {.count = 1};
    run.hashed[0] = hashed_item_of(item, bytes);
    own_forget(&own, &run);
}

static int free_own(void **state) {
    (void)state;
    region_give(memory, own_bytes());
    return 0;
}

static struct item tell_of(const char *text) {
    struct item item = {.kind = ITEM_TELL};
    item.tell.observation = slice_of_text(text);
    item.tell.loglik_count = 1;
    return item;
}

/* Appends an item whose encoding is `bytes` long; what the bytes are is not looked at here. */
static enum status own_test_append_item(const struct item *item, size_t bytes, size_t content, uint32_t *ret_batch,
                                        uint32_t *ret_index) {
    static uint8_t data[CONTENT_BYTES_MAX];
    return own_test_append(item, slice_of(data, bytes), slice_of(data, content), ret_batch, ret_index);
}

static enum status append_tell(const char *text, size_t bytes, size_t content) {
    struct item item = tell_of(text);
    uint32_t batch, index;
    return own_test_append_item(&item, bytes, content, &batch, &index);
}

/* Returns how many items left. */
static uint32_t own_test_take(uint64_t *ret_forget) {
    struct writer body = writer_of(body_bytes, sizeof body_bytes);
    struct writer contents = writer_of(contents_bytes, sizeof contents_bytes);
    uint32_t count = own_take_batch(&own, &body, &contents, ret_forget);
    assert_int_equal(writer_status(&body), STATUS_OK);
    assert_int_equal(writer_status(&contents), STATUS_OK);
    return count;
}

static void same_item_twice_then_refused_until_executed(void **state) {
    (void)state;
    uint8_t ask_bytes[] = {1, 2, 3};
    struct item tell = tell_of("seen");
    struct item retract = {.kind = ITEM_RETRACT}, close = {.kind = ITEM_CLOSE}, ask = {.kind = ITEM_ASK};
    const struct {
        struct item *item;
        enum status twice;
    } cases[] = {{&tell, STATUS_DUPLICATE_OBSERVATION},
                 {&retract, STATUS_UNKNOWN_OBSERVATION},
                 {&close, STATUS_QUESTION_CLOSED},
                 {&ask, STATUS_QUESTION_EXISTS}};
    retract.retract.observation = slice_of_text("seen");
    for (size_t i = 0; i < 4; i++) {
        uint32_t batch = 9, index = 9;
        struct slice bytes = slice_of(ask_bytes, 3), none = slice_of(NULL, 0);
        assert_int_equal(own_test_append(cases[i].item, bytes, none, &batch, &index), STATUS_OK);
        assert_int_equal(batch, 0);
        assert_int_equal(index, i);
        assert_int_equal(own_test_append(cases[i].item, bytes, none, &batch, &index), cases[i].twice);
    }
    uint64_t forget;
    assert_int_equal(own_test_take(&forget), 4);
    for (size_t i = 0; i < 4; i++) {
        uint32_t batch, index;
        struct slice bytes = slice_of(ask_bytes, 3), none = slice_of(NULL, 0);
        assert_int_equal(own_test_append(cases[i].item, bytes, none, &batch, &index), cases[i].twice);
        own_test_forget(cases[i].item, bytes);
        assert_int_equal(own_test_append(cases[i].item, bytes, none, &batch, &index), STATUS_OK);
    }
}

static void told_on_its_way_then_may_be_retracted_once(void **state) {
    (void)state;
    struct item tell = tell_of("seen");
    struct item retract = {.kind = ITEM_RETRACT};
    retract.retract.observation = slice_of_text("seen");
    uint32_t batch, index;
    assert_false(own_has_told(&own, &tell.tell.question, tell.tell.observation));
    assert_int_equal(own_test_append_item(&tell, 10, 0, &batch, &index), STATUS_OK);
    assert_true(own_has_told(&own, &tell.tell.question, tell.tell.observation));
    assert_false(own_has_told(&own, &tell.tell.question, slice_of_text("seen too")));
    assert_int_equal(own_test_append_item(&retract, 10, 0, &batch, &index), STATUS_OK);
    assert_false(own_has_told(&own, &tell.tell.question, tell.tell.observation));
}

static void rewound_then_nothing_of_it_is_left(void **state) {
    (void)state;
    assert_int_equal(append_tell("kept", 100, 50), STATUS_OK);
    struct replica_mark outer = own.filled;
    assert_int_equal(append_tell("a", 100, 50), STATUS_OK);
    struct replica_mark inner = own.filled;
    assert_int_equal(append_tell("b", 100, 50), STATUS_OK);
    own_rewind(&own, inner);
    assert_int_equal(own.filled.items, 2);
    assert_int_equal(append_tell("a", 100, 50), STATUS_DUPLICATE_OBSERVATION);
    assert_int_equal(append_tell("b", 100, 50), STATUS_OK);
    own_rewind(&own, outer);
    assert_int_equal(own.filled.items, 1);
    assert_int_equal(own.filled.bytes, 100);
    assert_int_equal(own.filled.content_bytes, 50);
    assert_int_equal(own.keys_count, 1);
    assert_int_equal(own.filled.batches, 1);
    assert_int_equal(append_tell("kept", 100, 50), STATUS_DUPLICATE_OBSERVATION);
    assert_int_equal(append_tell("a", 100, 50), STATUS_OK);
}

/* Whatever is appended is taken as it was said, batch and place, and no batch passes its limits. */
static void items_of_any_sizes_then_batches_as_announced(void **state) {
    (void)state;
    enum { ITEMS_MAX = 70000 };
    static struct { uint32_t batch, index; } said[ITEMS_MAX];
    for (uint64_t seed = 1; seed <= 6; seed++) {
        struct prng prng = prng_seeded(seed);
        print_message("seed %llu\n", (unsigned long long)seed);
        size_t largest = seed % 3 == 0 ? 40 : ITEM_BYTES_MAX;
        size_t content_max = seed % 2 == 0 ? CONTENT_BYTES_MAX : 10;
        uint32_t count = 0;
        for (; count < ITEMS_MAX; count++) {
            char text[32];
            snprintf(text, sizeof text, "%u", count);
            struct item item = tell_of(text);
            size_t bytes = 1 + prng_below(&prng, largest), content = prng_below(&prng, content_max);
            if (own_test_append_item(&item, bytes, content, &said[count].batch, &said[count].index) != STATUS_OK)
                break;
        }
        uint32_t batches = own.filled.batches, first = 0, batch = 0;
        assert_true(batches > 1 && batches < 16);
        for (uint64_t forget; own.filled.items > 0; batch++) {
            uint32_t taken = own_test_take(&forget);
            assert_in_range(taken, 1, BATCH_ITEMS_MAX);
            assert_int_equal(forget, 0);
            assert_int_equal(own.filled.batches, batches - batch - 1);
            for (uint32_t i = 0; i < taken; i++) {
                assert_int_equal(said[first + i].batch, batch);
                assert_int_equal(said[first + i].index, i);
            }
            first += taken;
        }
        assert_int_equal(batch, batches);
        assert_int_equal(first, count);
        assert_int_equal(own.filled.bytes, 0);
        assert_int_equal(own.filled.content_bytes, 0);
        assert_int_equal(own.keys_count, count);
        own_forget_emitted(&own);
        assert_int_equal(own.keys_count, 0);
    }
}

static void left_behind_then_the_ledger_keeps_each_once_until_it_leaves(void **state) {
    (void)state;
    uint64_t forget;
    assert_int_equal(append_tell("a", 100, 50), STATUS_OK);
    assert_int_equal(append_tell("b", 100, 0), STATUS_OK);
    own_keep(&own, &storage);
    own_keep(&own, &storage);
    assert_int_equal(kept.count, 2);
    assert_int_equal(append_tell("c", 7, 9), STATUS_OK);
    own_keep(&own, &storage);
    assert_int_equal(kept.count, 3);
    assert_int_equal(kept.item_bytes, 207);
    assert_int_equal(kept.content_bytes, 59);
    assert_true(kept.numbers[0] < kept.numbers[1] && kept.numbers[1] < kept.numbers[2]);
    assert_int_equal(append_tell("not kept", 100, 50), STATUS_OK);
    assert_int_equal(own_test_take(&forget), 4);
    assert_true(forget > kept.numbers[2]);
    assert_int_equal(append_tell("sealed at once", 100, 50), STATUS_OK);
    assert_int_equal(own_test_take(&forget), 1);
    assert_int_equal(forget, 0);
    own_keep(&own, &storage);
    assert_int_equal(kept.count, 3);
}

static void own_test_note_place(void *context, uint32_t batch, uint32_t index, struct slice bytes) {
    uint64_t *sum = context;
    *sum = *sum * 1000 + batch * 100 + index * 10 + bytes.bytes;
}

static void put_back_then_as_it_was_and_what_is_in_a_batch_is_passed_over(void **state) {
    (void)state;
    uint8_t bytes[9] = {0};
    struct item a = tell_of("a"), b = tell_of("b"), c = tell_of("c");
    struct slice none = slice_of(NULL, 0);
    uint64_t places = 0, forget;
    own_remember(&own, &b, none);
    assert_int_equal(own_restore(&own, 7, &a, slice_of(bytes, 1), none), STATUS_OK);
    assert_int_equal(own_restore(&own, 8, &b, slice_of(bytes, 2), none), STATUS_OK);
    assert_int_equal(own_restore(&own, 20, &c, slice_of(bytes, 3), none), STATUS_OK);
    assert_int_equal(own_restore(&own, 20, &c, slice_of(bytes, 3), none), STATUS_CORRUPT);
    assert_int_equal(own_restore(&own, 21, &b, slice_of(bytes, 2), none), STATUS_OK);
    own_each(&own, own_test_note_place, &places);
    assert_int_equal(places, 1013);
    own_keep(&own, &storage);
    assert_int_equal(kept.count, 0);
    assert_int_equal(append_tell("d", 4, 0), STATUS_OK);
    own_keep(&own, &storage);
    assert_int_equal(kept.numbers[0], 22);
    assert_int_equal(own_test_take(&forget), 3);
    assert_int_equal(forget, 23);
}

static enum status refuse_b(const void *context, const struct hashed_item *hashed) {
    (void)context;
    return hashed->item->tell.observation.data[0] == 'b' ? STATUS_SEALED : STATUS_OK;
}

/* Spells each move as the old index, the new one, and whether the item stays. */
static void spell_move(void *context, const struct hashed_item *hashed, struct replica_place from,
                       struct replica_place to, enum status verdict) {
    const uint8_t move[] = {(uint8_t)('0' + from.index), (uint8_t)('0' + to.index), verdict == STATUS_OK ? '+' : '-'};
    (void)hashed;
    writer_put(context, move, sizeof move);
}

static void sifted_then_the_others_follow_each_other(void **state) {
    (void)state;
    static const char *const TEXTS[] = {"b 1", "a 1", "b 2", "a 2"};
    uint8_t bytes[4][256], expected[1024];
    struct writer body = writer_of(expected, sizeof expected);
    struct item item;
    uint32_t batch, index;
    uint64_t forget;
    cbor_put_array(&body, 2);
    for (int i = 0; i < 4; i++) {
        struct writer writer = writer_of(bytes[i], sizeof bytes[i]);
        item = tell_of(TEXTS[i]);
        item_put(&writer, &item);
        if (i % 2 == 1) writer_put(&body, bytes[i], writer.bytes);
        assert_int_equal(own_test_append(&item, writer_slice(&writer), slice_of_text(TEXTS[i]), &batch, &index),
                         STATUS_OK);
    }
    own_keep(&own, &storage);
    uint8_t moves[16] = {0};
    struct writer spelt = writer_of(moves, sizeof moves - 1);
    assert_int_equal(own_sift(&own, refuse_b, spell_move, &spelt), kept.numbers[1]);
    assert_string_equal((const char *)moves, "00-10+21-31+");
    assert_true(own_knows(&own, &item, slice_of(NULL, 0)));
    item = tell_of("b 1");
    assert_false(own_knows(&own, &item, slice_of(NULL, 0)));
    assert_int_equal(own_test_take(&forget), 2);
    assert_memory_equal(body_bytes, expected, body.bytes);
    assert_non_null(memmem(contents_bytes, 16, "a 1", 3));
    assert_int_equal(forget, kept.numbers[3] + 1);
}

static void lane_begins_again_then_only_what_waits_is_known(void **state) {
    (void)state;
    struct item sealed = tell_of("sealed"), waits = tell_of("waits");
    uint64_t forget;
    assert_int_equal(append_tell("sealed", 10, 0), STATUS_OK);
    assert_int_equal(own_test_take(&forget), 1);
    assert_int_equal(append_tell("waits", 10, 0), STATUS_OK);
    assert_true(own_knows(&own, &sealed, slice_of(NULL, 0)));
    own_forget_emitted(&own);
    assert_false(own_knows(&own, &sealed, slice_of(NULL, 0)));
    assert_true(own_knows(&own, &waits, slice_of(NULL, 0)));
    assert_int_equal(own.filled.items, 1);
}

static void full_of_what_clients_say_then_the_member_can_still_speak(void **state) {
    (void)state;
    struct item level = {.kind = ITEM_LEVEL}, answer = {.kind = ITEM_ANSWER};
    uint32_t batch, index, count = 0;
    for (char text[32]; count < OWN_ITEMS_MAX; count++) {
        (void)snprintf(text, sizeof text, "%u", count);
        if (append_tell(text, 1000, 0) != STATUS_OK) break;
    }
    assert_in_range(count, 10000, OWN_ITEMS_MAX - 1);
    assert_int_equal(append_tell("one more", 1000, 0), STATUS_BUSY);
    assert_int_equal(own_test_append_item(&level, 60, 0, &batch, &index), STATUS_OK);
    assert_int_equal(own_test_append_item(&answer, 60, 0, &batch, &index), STATUS_OK);
}

/* The table of keys against a plain list: keys come and go, those left are found. */
static void keys_come_and_go_then_those_left_are_known(void **state) {
    (void)state;
    enum { NAMES = 3000 };
    static bool known[NAMES];
    struct prng prng = prng_seeded(11);
    print_message("seed 11\n");
    for (uint32_t step = 0; step < 60000; step++) {
        uint32_t name = (uint32_t)prng_below(&prng, NAMES);
        char text[32];
        snprintf(text, sizeof text, "%u", name);
        struct item item = tell_of(text);
        assert_int_equal(own_has_told(&own, &item.tell.question, item.tell.observation), known[name]);
        if (prng_below(&prng, 2) == 0) {
            own_remember(&own, &item, slice_of(NULL, 0));
            known[name] = true;
        } else {
            own_test_forget(&item, slice_of(NULL, 0));
            known[name] = false;
        }
    }
    uint32_t left = 0;
    for (uint32_t i = 0; i < NAMES; i++) left += known[i];
    assert_int_equal(own.keys_count, left);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(same_item_twice_then_refused_until_executed, fresh_own, free_own),
        cmocka_unit_test_setup_teardown(told_on_its_way_then_may_be_retracted_once, fresh_own, free_own),
        cmocka_unit_test_setup_teardown(rewound_then_nothing_of_it_is_left, fresh_own, free_own),
        cmocka_unit_test_setup_teardown(items_of_any_sizes_then_batches_as_announced, fresh_own, free_own),
        cmocka_unit_test_setup_teardown(left_behind_then_the_ledger_keeps_each_once_until_it_leaves, fresh_own,
                                        free_own),
        cmocka_unit_test_setup_teardown(put_back_then_as_it_was_and_what_is_in_a_batch_is_passed_over, fresh_own,
                                        free_own),
        cmocka_unit_test_setup_teardown(sifted_then_the_others_follow_each_other, fresh_own, free_own),
        cmocka_unit_test_setup_teardown(lane_begins_again_then_only_what_waits_is_known, fresh_own, free_own),
        cmocka_unit_test_setup_teardown(full_of_what_clients_say_then_the_member_can_still_speak, fresh_own,
                                        free_own),
        cmocka_unit_test_setup_teardown(keys_come_and_go_then_those_left_are_known, fresh_own, free_own),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
