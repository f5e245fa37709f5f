/* The address book against replays, forgeries, floods, restores and changes of keys. */
#include "node/address_book.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "../home/folder.h"
#include "crypto/ed25519.h"

enum { SELF = 0, OWNER = 1, RELAY = 2, PLACES = 4, SPARE_KEY = PLACES };

static struct {
    struct address_book book;
    struct node_config config;
    struct roster roster;
    uint8_t secrets[PLACES + 1][SECRET_BYTES];
    uint8_t keys[PLACES + 1][KEY_BYTES];
    uint64_t now_ms;
} shelf;

static int book_test_begin(void **state) {
    (void)state;
    memset(&shelf, 0, sizeof shelf);
    for (uint32_t i = 0; i <= PLACES; i++)
        ed25519_from_seed((uint8_t[ED25519_SEED_BYTES]){1, (uint8_t)i}, shelf.secrets[i], shelf.keys[i]);
    shelf.roster.members = PLACES;
    memcpy(shelf.roster.keys, shelf.keys, sizeof shelf.keys[0] * PLACES);
    memcpy(shelf.config.secret, shelf.secrets[SELF], SECRET_BYTES);
    return 0;
}

static struct notice book_test_notice(uint32_t member, uint32_t signer, uint64_t serial, const char *address) {
    struct notice notice = {.member = member, .serial = serial};
    (void)snprintf(notice.address, sizeof notice.address, "%s", address);
    notice_sign(&notice, &shelf.config.chain, shelf.secrets[signer]);
    return notice;
}

static enum status book_test_offer(uint32_t from, struct notice notice) {
    uint8_t message[2 * NOTICE_BYTES_MAX];
    struct writer writer = writer_of(message, sizeof message);
    notices_put(&writer, 1);
    notice_put(&writer, &notice);
    return address_book_take(&shelf.book, &shelf.config.chain, &shelf.roster, from, writer_slice(&writer),
                             shelf.now_ms);
}

/* Offers an honest notice of the owner, and checks what the book has then. */
static void book_test_announce(uint64_t serial, const char *address, const char *expected) {
    assert_int_equal(book_test_offer(RELAY, book_test_notice(OWNER, OWNER, serial, address)), STATUS_OK);
    assert_string_equal(shelf.book.notices[OWNER].address, expected);
}

static uint32_t book_test_passed_on(void) {
    static uint8_t message[NOTICES_BYTES_MAX];
    struct writer writer = writer_of(message, sizeof message);
    return address_book_put(&writer, &shelf.book, &shelf.roster, NULL);
}

static void a_replay_changes_nothing_and_a_tie_ends_alike_everywhere(void **state) {
    (void)state;
    book_test_announce(5, "b.example:1", "b.example:1");
    shelf.book.news = (struct member_set){0};
    book_test_announce(4, "z.example:1", "b.example:1");
    book_test_announce(5, "b.example:1", "b.example:1");
    book_test_announce(5, "a.example:1", "b.example:1");
    assert_int_equal(member_set_count(&shelf.book.news), 0);
    book_test_announce(5, "c.example:1", "c.example:1");
    book_test_announce(6, "", "");
}

static void nobody_speaks_for_another_and_a_forger_is_muted(void **state) {
    struct notice lies[] = {[3] = book_test_notice(OWNER, OWNER, 1, "a\".example:1")};
    (void)state;
    lies[0] = lies[1] = lies[2] = book_test_notice(OWNER, OWNER, 1, "a.example:1");
    lies[0].serial++;
    lies[1].address[0]++;
    notice_sign(&lies[2], &(struct hash){{1}}, shelf.secrets[OWNER]);
    assert_int_equal(book_test_offer(RELAY, book_test_notice(OWNER, RELAY, 9, "a.example:1")), STATUS_OK);
    assert_int_equal(book_test_offer(RELAY, book_test_notice(PLACES, RELAY, 9, "a.example:1")), STATUS_OK);
    for (size_t i = 0; i < sizeof lies / sizeof *lies; i++) {
        assert_int_equal(book_test_offer(RELAY, lies[i]), i < 3 ? STATUS_BAD_SIGNATURE : STATUS_BAD_VALUE);
        assert_int_equal(book_test_offer(RELAY, lies[i]), STATUS_BUSY);
        shelf.now_ms += ADDRESS_BOOK_PAUSE_MS;
    }
    assert_int_equal(member_set_count(&shelf.book.news), 0);
    book_test_announce(1, "a.example:1", "a.example:1");
}

static void a_flood_is_cut_to_the_burst_and_holds_up_nobody_else(void **state) {
    (void)state;
    for (uint64_t serial = 1; serial <= 100; serial++) book_test_announce(serial, "a.example:1", "a.example:1");
    assert_int_equal(shelf.book.notices[OWNER].serial, ADDRESS_BOOK_BURST);
    assert_int_equal(book_test_offer(RELAY, book_test_notice(RELAY, RELAY, 1, "r.example:1")), STATUS_OK);
    assert_int_equal(book_test_passed_on(), 2);
    shelf.now_ms += ADDRESS_BOOK_PAUSE_MS;
    book_test_announce(101, "b.example:1", "b.example:1");
    book_test_announce(102, "c.example:1", "b.example:1");
}

static void a_restored_member_with_a_slow_clock_outbids_its_forgotten_notice(void **state) {
    const struct notice *own = &shelf.book.notices[SELF];
    (void)state;
    (void)snprintf(shelf.config.peers[SELF], CONFIG_ADDRESS_BYTES, "new.example:1");
    address_book_sign(&shelf.book, &shelf.config, 10);
    address_book_sign(&shelf.book, &shelf.config, 20);
    assert_int_equal(own->serial, 10);
    assert_int_equal(book_test_offer(RELAY, book_test_notice(SELF, SELF, 1000, "old.example:1")), STATUS_OK);
    address_book_sign(&shelf.book, &shelf.config, 30);
    assert_int_equal(own->serial, 1001);
    assert_string_equal(own->address, "new.example:1");
    assert_int_equal(notice_verify(own, &shelf.config.chain), STATUS_OK);
}

static void a_new_key_overrules_the_highest_serial_and_a_leaver_is_forgotten(void **state) {
    (void)state;
    book_test_announce(UINT64_MAX, "thief.example:1", "thief.example:1");
    memcpy(shelf.roster.keys[OWNER], shelf.keys[SPARE_KEY], KEY_BYTES);
    address_book_follow(&shelf.book, &shelf.roster, SELF);
    assert_string_equal(shelf.book.notices[OWNER].address, "thief.example:1");
    assert_int_equal(book_test_passed_on(), 0);
    assert_int_equal(book_test_offer(RELAY, book_test_notice(OWNER, SPARE_KEY, 1, "a.example:1")), STATUS_OK);
    book_test_announce(UINT64_MAX, "thief.example:1", "a.example:1");
    (void)member_set_add(&shelf.roster.absent, OWNER);
    address_book_follow(&shelf.book, &shelf.roster, SELF);
    assert_int_equal(shelf.book.notices[OWNER].serial, 0);
}

static void a_full_book_is_stored_for_its_group_only(void **state) {
    static struct address_book loaded;
    struct folder folder = folder_new();
    struct config_detail detail;
    char longest[NOTICE_ADDRESS_BYTES] = "", path[CONFIG_RESOLVED_BYTES];
    (void)state;
    memset(longest, 'a', sizeof longest - 1);
    (void)snprintf(shelf.config.directory, sizeof shelf.config.directory, "%s", folder.path);
    for (uint32_t m = 0; m < MEMBERS_MAX; m++)
        shelf.book.notices[m] = book_test_notice(m, OWNER, UINT64_MAX, longest);
    assert_int_equal(address_book_load(&loaded, &shelf.config, &detail), STATUS_OK);
    assert_int_equal(address_book_save(&shelf.book, &shelf.config, &detail), STATUS_OK);
    shelf.config.chain.bytes[0] ^= 1;
    assert_int_equal(address_book_load(&loaded, &shelf.config, &detail), STATUS_OK);
    assert_int_equal(loaded.notices[0].serial, 0);
    shelf.config.chain.bytes[0] ^= 1;
    assert_int_equal(address_book_load(&loaded, &shelf.config, &detail), STATUS_OK);
    assert_string_equal(loaded.notices[MEMBERS_MAX - 1].address, longest);
    config_file_resolve(&shelf.config, ADDRESSES_FILE, path);
    assert_int_equal(truncate(path, 1000), 0);
    assert_int_equal(address_book_load(&loaded, &shelf.config, &detail), STATUS_TRUNCATED);
    folder_delete(&folder);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup(a_replay_changes_nothing_and_a_tie_ends_alike_everywhere, book_test_begin),
        cmocka_unit_test_setup(nobody_speaks_for_another_and_a_forger_is_muted, book_test_begin),
        cmocka_unit_test_setup(a_flood_is_cut_to_the_burst_and_holds_up_nobody_else, book_test_begin),
        cmocka_unit_test_setup(a_restored_member_with_a_slow_clock_outbids_its_forgotten_notice, book_test_begin),
        cmocka_unit_test_setup(a_new_key_overrules_the_highest_serial_and_a_leaver_is_forgotten, book_test_begin),
        cmocka_unit_test_setup(a_full_book_is_stored_for_its_group_only, book_test_begin),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
