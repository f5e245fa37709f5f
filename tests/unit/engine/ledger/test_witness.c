#include "ledger/witness.h"

#include <fcntl.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <cmocka.h>

#include "../home/folder.h"

enum { PLACE_BYTES = 4096, FILE_BYTES = 2 * PLACE_BYTES, RECORD_BYTES = 158 };

static const uint8_t key[KEY_BYTES] = {1, 2, 3}, other_key[KEY_BYTES] = {4};

static struct folder folder;

static int witness_test_set_up(void **state) {
    (void)state;
    folder = folder_new();
    return 0;
}

static int witness_test_tear_down(void **state) {
    (void)state;
    (void)unlink(folder_file(&folder, WITNESS_FILE));
    folder_delete(&folder);
    return 0;
}

static struct ledger_reach reach_at(uint64_t step) {
    return (struct ledger_reach){
        .epoch = step / 100, .view = 3 * step, .votes = (uint32_t)step % 16, .seq = step / 2, .height = 2 * step};
}

static struct witness witness_test_begin(uint64_t count, uint64_t step) {
    struct witness witness;
    struct witness_record record = {.chain = {{9, 9}}, .count = count, .reach = reach_at(step)};
    memcpy(record.key, key, KEY_BYTES);
    assert_int_equal(witness_open(folder.path, &record, &witness), STATUS_OK);
    return witness;
}

static void witness_test_note(struct witness *witness, uint64_t step) {
    struct ledger_reach reach = reach_at(step);
    witness_note(witness, key, &reach);
}

static void witness_test_expect(uint64_t step) {
    struct witness_record record;
    struct ledger_reach reach = reach_at(step);
    assert_int_equal(witness_read(folder.path, &record), STATUS_OK);
    assert_true(ledger_reach_equal(&record.reach, &reach));
    assert_memory_equal(record.key, key, KEY_BYTES);
    assert_int_equal(record.chain.bytes[1], 9);
}

static void witness_test_read_file(uint8_t bytes[FILE_BYTES]) {
    FILE *file = fopen(folder_file(&folder, WITNESS_FILE), "rb");
    assert_non_null(file);
    assert_int_equal(fread(bytes, 1, FILE_BYTES, file), FILE_BYTES);
    assert_int_equal(fclose(file), 0);
}

static void witness_test_write_file(const uint8_t *data, size_t bytes) {
    FILE *file = fopen(folder_file(&folder, WITNESS_FILE), "wb");
    assert_non_null(file);
    assert_int_equal(fwrite(data, 1, bytes, file), bytes);
    assert_int_equal(fclose(file), 0);
}

static void no_file_then_there_is_no_witness(void **state) {
    (void)state;
    struct witness_record record;
    assert_int_equal(witness_read(folder.path, &record), STATUS_NOT_FOUND);
}

static void noted_then_the_newest_is_read_whenever_the_process_ends(void **state) {
    (void)state;
    struct witness witness = witness_test_begin(1, 0);
    witness_test_expect(0);
    for (uint64_t step = 1; step < 50; step++) {
        witness_test_note(&witness, step);
        witness_test_note(&witness, step);
        witness_test_expect(step);
    }
    assert_int_equal(witness.last.count, 50);
    witness_close(&witness);
    witness_test_expect(49);
}

/* After a loss the ledger knows less; its witness is the new one all the same. */
static void made_anew_with_less_then_that_is_read(void **state) {
    (void)state;
    struct witness witness = witness_test_begin(1, 70);
    witness_test_note(&witness, 71);
    witness_close(&witness);
    struct witness next = witness_test_begin(witness.last.count + 1, 10);
    witness_test_expect(10);
    witness_test_note(&next, 11);
    witness_test_expect(11);
    witness_close(&next);
}

static void made_anew_then_nobody_else_can_read_it_and_nothing_is_left_beside_it(void **state) {
    (void)state;
    struct stat found;
    struct witness witness = witness_test_begin(1, 1);
    witness_close(&witness);
    assert_int_equal(stat(folder_file(&folder, WITNESS_FILE), &found), 0);
    assert_int_equal(found.st_mode & 0777, 0600);
    assert_int_equal(found.st_size, FILE_BYTES);
    assert_int_not_equal(access(folder_file(&folder, WITNESS_FILE ".part"), F_OK), 0);
}

/* The power went while one place was written: the other one is the step before. */
static void newer_place_damaged_anywhere_then_the_older_one_counts(void **state) {
    (void)state;
    uint8_t bytes[FILE_BYTES];
    struct witness witness = witness_test_begin(2, 5);
    witness_test_note(&witness, 6);
    witness_close(&witness);
    witness_test_expect(6);
    witness_test_read_file(bytes);
    for (size_t bit = 0; bit < (size_t)8 * RECORD_BYTES; bit++) {
        uint8_t *at = &bytes[PLACE_BYTES + bit / 8];
        *at ^= (uint8_t)(1u << bit % 8);
        witness_test_write_file(bytes, sizeof bytes);
        witness_test_expect(5);
        *at ^= (uint8_t)(1u << bit % 8);
    }
}

static void both_places_damaged_or_missing_then_refused(void **state) {
    (void)state;
    uint8_t bytes[FILE_BYTES];
    struct witness_record record;
    struct witness witness = witness_test_begin(2, 5);
    witness_test_note(&witness, 6);
    witness_close(&witness);
    witness_test_read_file(bytes);
    bytes[40] ^= 1;
    bytes[PLACE_BYTES + 40] ^= 1;
    witness_test_write_file(bytes, sizeof bytes);
    assert_int_equal(witness_read(folder.path, &record), STATUS_CORRUPT);
    memset(bytes, 0, sizeof bytes);
    witness_test_write_file(bytes, sizeof bytes);
    assert_int_equal(witness_read(folder.path, &record), STATUS_CORRUPT);
    witness_test_write_file(bytes, 0);
    assert_int_equal(witness_read(folder.path, &record), STATUS_CORRUPT);
}

static void another_key_with_the_same_reach_then_noted(void **state) {
    (void)state;
    struct witness_record record;
    struct witness witness = witness_test_begin(1, 5);
    struct ledger_reach reach = reach_at(5);
    witness_note(&witness, other_key, &reach);
    assert_int_equal(witness_read(folder.path, &record), STATUS_OK);
    assert_memory_equal(record.key, other_key, KEY_BYTES);
    witness_close(&witness);
}

static void no_place_for_a_file_then_refused_and_notes_are_no_harm(void **state) {
    (void)state;
    struct witness witness;
    const struct witness_record record = {.count = 1};
    assert_int_not_equal(witness_open("/nowhere/at/all", &record, &witness), STATUS_OK);
    witness_test_note(&witness, 2);
    witness_close(&witness);
}

static off64_t written_back_at = -1;

int sync_file_range(int file, off64_t at, off64_t bytes, unsigned flags) {
    (void)file;
    (void)bytes;
    if (flags == SYNC_FILE_RANGE_WRITE) written_back_at = at;
    return 0;
}

static void writeback_covers_the_newest_record(void **state) {
    (void)state;
    struct witness witness = witness_test_begin(0, 0);
    for (uint64_t view = 1; view <= 3; view++) {
        const struct ledger_reach reach = {.view = view, .votes = 1 << VOTE_NOTARIZE};
        assert_true(witness_note(&witness, key, &reach));
        assert_false(witness_note(&witness, key, &reach));
        witness_write_back(&witness);
        assert_int_equal(written_back_at, witness.last.count % 2 * 4096);
    }
    witness_close(&witness);
}

/* However many records come between two writebacks, they leave the other slot alone. */
static void one_place_is_always_at_rest(void **state) {
    (void)state;
    uint8_t before[FILE_BYTES], after[FILE_BYTES];
    struct witness witness = witness_test_begin(0, 0);
    for (uint64_t step = 1; step < 20;) {
        witness_test_read_file(before);
        for (const uint64_t end = 2 * step; step < end; step++) witness_test_note(&witness, step);
        witness_write_back(&witness);
        witness_test_read_file(after);
        const size_t other = PLACE_BYTES - (size_t)written_back_at;
        assert_memory_equal(before + other, after + other, PLACE_BYTES);
        witness_test_expect(step - 1);
    }
    witness_close(&witness);
}

#define CASE(name) cmocka_unit_test_setup_teardown(name, witness_test_set_up, witness_test_tear_down)

int main(void) {
    const struct CMUnitTest tests[] = {
        CASE(no_file_then_there_is_no_witness),
        CASE(noted_then_the_newest_is_read_whenever_the_process_ends),
        CASE(made_anew_with_less_then_that_is_read),
        CASE(made_anew_then_nobody_else_can_read_it_and_nothing_is_left_beside_it),
        CASE(newer_place_damaged_anywhere_then_the_older_one_counts),
        CASE(both_places_damaged_or_missing_then_refused),
        CASE(another_key_with_the_same_reach_then_noted),
        CASE(writeback_covers_the_newest_record),
        CASE(one_place_is_always_at_rest),
        CASE(no_place_for_a_file_then_refused_and_notes_are_no_harm),
    };
    return cmocka_run_group_tests_name("the witness", tests, NULL, NULL);
}
