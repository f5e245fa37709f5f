/* tokens.json: what is read, and the nearest text that must be refused. */
#include "home/token_file.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "folder.h"

#define HASH_OF(digit) "\"sha256\": \"" digit "000000000000000000000000000000000000000000000000000000000000000\""

static const char good[] =
    "{\"credimus_tokens\": 1, \"tokens\": [\n"
    "{\"name\": \"ci\", \"role\": \"write\", " HASH_OF(
        "f") ", \"created\": \"2026-01-01T00:00:00Z\",\n"
             " \"expires\": \"2026-02-01T00:00:00Z\", \"revoked\": \"2026-01-02T00:00:00Z\"},\n"
             "{\"name\": \"fw\", \"role\": \"list\", " HASH_OF(
                 "1") ", \"created\": \"2026-01-01T00:00:00Z\",\n"
                      " \"marking\": \"amber\", \"topics\": [\"threats\", \"phish\"]}]}\n";

static void what_is_saved_is_read_again(void **state) {
    (void)state;
    struct folder folder = folder_new();
    struct token_table first, second;
    struct config_detail detail;
    folder_put(&folder, "a", good, 0640);
    assert_int_equal(token_file_load(folder.file, &first, &detail), STATUS_OK);
    const struct api_token *list = token_find(&first, &(struct hash){{0x10}});
    struct api_token writer = *token_find(&first, &(struct hash){{0xf0}});
    assert_null(token_find(&first, &(struct hash){{0x11}}));
    assert_true(list->role == ROLE_LIST && list->marking == MARKING_AMBER && list->topics.count == 2);
    assert_int_equal(token_state_at(&writer, 0), TOKEN_REVOKED);
    writer.revoked_us = 0;
    assert_int_equal(token_state_at(&writer, writer.expires_us - 1), TOKEN_VALID);
    assert_int_equal(token_state_at(&writer, writer.expires_us), TOKEN_EXPIRED);
    assert_int_equal(token_file_save(folder_file(&folder, "b"), &first, &detail), STATUS_OK);
    assert_int_equal(token_file_load(folder.file, &second, &detail), STATUS_OK);
    assert_int_equal(second.count, 2);
    assert_memory_equal(first.at, second.at, 2 * sizeof *first.at);
    free(first.at);
    free(second.at);
    folder_delete(&folder);
}

/* Each of these could otherwise give a token more than was meant. */
static void a_slip_refuses_the_whole_file(void **state) {
    (void)state;
    static const char *const slips[][3] = {
        {"tokens\": 1", "tokens\": 3", "newer release"},
        {"\"expires\"", "\"expiry\"", "token 1"},
        {"2026-02-01T00:00:00Z", "2026-02-01", "expires"},
        {"2026-01-02T", "1970-01-01T", "revoked"},
        {"\"write\"", "\"root\"", "role"},
        {"\"list\"", "\"read\"", "marking"},
        {"\"amber\"", "\"clear\"", "marking"},
        {"\"threats\", \"phish\"", "", "topics"},
        {"\"phish\"", "\"Phish\"", "topics"},
        {"\"fw\"", "\"ci\"", "earlier"},
        {"\"fw\"", "\"token\"", "name"},
        {"\"fw\"", "\"f\\\"w\"", "name"},
        {"\"1000", "\"f000", "earlier"},
        {"\"1000", "\"100", "sha256"},
    };
    struct folder folder = folder_new();
    struct token_table table;
    struct config_detail detail;
    for (size_t i = 0; i < sizeof slips / sizeof *slips; i++) {
        char text[2 * sizeof good];
        const char *at = strstr(good, slips[i][0]);
        assert_non_null(at);
        (void)snprintf(text, sizeof text, "%.*s%s%s", (int)(at - good), good, slips[i][1], at + strlen(slips[i][0]));
        folder_put(&folder, "a", text, 0600);
        assert_int_not_equal(token_file_load(folder.file, &table, &detail), STATUS_OK);
        if (strstr(detail.text, slips[i][2]) == NULL) fail_msg("row %zu: %s", i, detail.text);
    }
    folder_put(&folder, "a", good, 0660);
    assert_int_equal(token_file_load(folder.file, &table, &detail), STATUS_NOT_ALLOWED);
    folder_delete(&folder);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(what_is_saved_is_read_again),
        cmocka_unit_test(a_slip_refuses_the_whole_file),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
