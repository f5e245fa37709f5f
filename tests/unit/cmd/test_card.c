/* Tests of cmd/group/card.h and cmd/group/fingerprint.h. The expected texts were made by another program, with Python's hashlib. */
#include "cmd/group/card.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "cmd/group/fingerprint.h"

#define KEY "000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f"
static const char alpha[] = "credimus-member:alpha/alpha.example:7100/" KEY "d6d93ae0";
static const char slashes[] = "credimus-member:a/b/[2001:db8::1]:7100/" KEY "c16650d7";

static void key_of_numbers(uint8_t ret_key[KEY_BYTES]) {
    for (unsigned i = 0; i < KEY_BYTES; i++) ret_key[i] = (uint8_t)i;
}

static void card_then_the_text_that_another_program_makes(void **state) {
    struct card card = {.name = "alpha", .address = "alpha.example:7100"};
    char text[CARD_BYTES];
    (void)state;
    key_of_numbers(card.key);
    card_put(&card, text);
    assert_string_equal(text, alpha);
}

static void cards_in_a_chat_then_each_is_found_once(void **state) {
    char text[1024];
    struct config_detail detail;
    struct card card;
    uint8_t key[KEY_BYTES];
    (void)state;
    key_of_numbers(key);
    (void)snprintf(text, sizeof text, "10:42 Anna: hi\r\nmine is \"%s\".\r\n10:43 Ben: > %s\n", alpha, slashes);
    struct slice rest = slice_of_text(text);
    assert_int_equal(card_next(&rest, &card, &detail), STATUS_OK);
    assert_string_equal(card.name, "alpha");
    assert_string_equal(card.address, "alpha.example:7100");
    assert_memory_equal(card.key, key, KEY_BYTES);
    assert_int_equal(card_next(&rest, &card, &detail), STATUS_OK);
    assert_string_equal(card.name, "a/b");
    assert_string_equal(card.address, "[2001:db8::1]:7100");
    assert_int_equal(card_next(&rest, &card, &detail), STATUS_NOT_FOUND);
}

/* Whichever character a chat, an editor or a finger changes or drops. */
static void any_character_changed_or_missing_then_no_card(void **state) {
    char text[sizeof alpha];
    struct config_detail detail;
    struct card card;
    (void)state;
    for (size_t i = 0; i < sizeof alpha - 1; i++) {
        memcpy(text, alpha, sizeof alpha);
        text[i] = text[i] == '7' ? '8' : '7';
        if (card_read(text, &card, &detail) == STATUS_OK) fail_msg("%s", text);
        memcpy(text, alpha, sizeof alpha);
        memmove(text + i, text + i + 1, sizeof alpha - i - 1);
        if (card_read(text, &card, &detail) == STATUS_OK) fail_msg("%s", text);
    }
    assert_int_equal(card_read(alpha, &card, &detail), STATUS_OK);
}

static void no_card_then_not_found(void **state) {
    struct config_detail detail;
    struct card card;
    (void)state;
    assert_int_equal(card_read("", &card, &detail), STATUS_NOT_FOUND);
    assert_int_equal(card_read(KEY, &card, &detail), STATUS_NOT_FOUND);
    assert_int_equal(card_read("credimus-member:", &card, &detail), STATUS_BAD_FORMAT);
    assert_int_equal(card_read("credimus-member:///", &card, &detail), STATUS_BAD_FORMAT);
}

static void chain_then_the_fingerprint_that_another_program_computes(void **state) {
    struct hash chain;
    char text[FINGERPRINT_BYTES];
    (void)state;
    key_of_numbers(chain.bytes);
    fingerprint_of(&chain, text);
    assert_string_equal(text, "29105 98252 59196 01663 18105 97591");
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(card_then_the_text_that_another_program_makes),
        cmocka_unit_test(cards_in_a_chat_then_each_is_found_once),
        cmocka_unit_test(any_character_changed_or_missing_then_no_card),
        cmocka_unit_test(no_card_then_not_found),
        cmocka_unit_test(chain_then_the_fingerprint_that_another_program_computes),
    };
    return cmocka_run_group_tests_name("card", tests, NULL, NULL);
}
