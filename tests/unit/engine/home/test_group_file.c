/* The file that founds a group: what is written is read back, a genesis will do, and what makes no sense is refused by name. */
#include "home/group_file.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>

#include <cmocka.h>

#include "crypto/ed25519.h"
#include "folder.h"

/* Four members, two places; of the last one no address is known. */
static struct group_file *group_file_test_sample(void) {
    struct group_file *group = calloc(1, sizeof *group);
    assert_non_null(group);
    struct genesis *genesis = &group->genesis;
    (void)snprintf(genesis->name, sizeof genesis->name, "sample");
    genesis->created_us = 1767323045000006;
    genesis->threshold = THRESHOLD_DEFAULT;
    genesis->members = 6;
    genesis->vacant = 2;
    genesis->state_bytes_max = STATE_BYTES_DEFAULT;
    genesis->rules = 2;
    for (uint32_t i = 0; i < 4; i++) {
        uint8_t seed[ED25519_SEED_BYTES] = {(uint8_t)(i + 1)}, secret[SECRET_BYTES];
        ed25519_from_seed(seed, secret, genesis->keys[i]);
        (void)snprintf(genesis->member_names[i], MEMBER_NAME_BYTES_MAX + 1, "m%u", i);
        if (i < 3) (void)snprintf(group->addresses[i], CONFIG_ADDRESS_BYTES, "m%u.example:7100", i);
    }
    return group;
}

static void group_written_then_read_back_and_its_genesis_alone_as_well(void **state) {
    struct folder folder = folder_new();
    struct config_detail detail;
    struct group_file *group = group_file_test_sample(), *read;
    static struct genesis genesis;
    struct hash chain, other;
    (void)state;
    assert_int_equal(group_file_write(folder_file(&folder, "a"), group, &detail), STATUS_OK);
    assert_int_equal(group_file_write(folder.file, group, &detail), STATUS_CONFLICT);
    assert_int_equal(group_file_load(folder.file, &read, &detail), STATUS_OK);
    genesis_chain(&group->genesis, &chain);
    assert_true(hash_equal(&read->chain, &chain));
    assert_memory_equal(read->addresses, group->addresses, sizeof read->addresses);
    assert_int_equal(roster_heads(&read->roster), 4);
    assert_null(read->handovers);
    /* Whoever takes it for a genesis.json is right. */
    assert_int_equal(genesis_load(folder.file, &genesis, &detail), STATUS_OK);
    genesis_chain(&genesis, &other);
    assert_true(hash_equal(&other, &chain));
    group_file_free(read);
    assert_int_equal(genesis_write(folder_file(&folder, "genesis.json"), &genesis, &detail), STATUS_OK);
    assert_int_equal(group_file_load(folder.file, &read, &detail), STATUS_OK);
    assert_true(hash_equal(&read->chain, &chain) && read->addresses[0][0] == '\0');
    group_file_free(read);
    group_file_free(group);
    folder_delete(&folder);
}

static void what_makes_no_sense_is_refused_by_name(void **state) {
    static const struct {
        const char *from;
        const char *to;
        enum status status;
        const char *says;
    } rows[] = {
        {"\"credimus_group\": 1", "\"credimus_group\": 2", STATUS_VERSION, "newer release"},
        {"\"m1.example:7100\"", "\"m1.example\"", STATUS_BAD_FORMAT, "address 1"},
        {"\"m1.example:7100\"", "7100", STATUS_BAD_FORMAT, "address 1"},
        {"\"addresses\": [", "\"addresses\": [null, null, null, null, null, null, null, ", STATUS_BAD_VALUE,
         "at most 6"},
        {"\"addresses\"", "\"places\"", STATUS_BAD_FORMAT, "addresses"},
        {"\"addresses\"", "\"more\": 1, \"addresses\"", STATUS_BAD_FORMAT, "more"},
        {"\"addresses\"", "\"handovers\": \"handover x\\n\", \"addresses\"", STATUS_BAD_FORMAT, "does not prove"},
        {"\"name\": \"m2\"", "\"name\": \"m1\"", STATUS_DUPLICATE, "same name"},
        {"{", "[", STATUS_BAD_FORMAT, "line"},
    };
    struct folder folder = folder_new();
    struct config_detail detail;
    struct group_file *group = group_file_test_sample(), *read;
    char text[8192] = "", changed[8192];
    (void)state;
    assert_int_equal(group_file_write(folder_file(&folder, "a"), group, &detail), STATUS_OK);
    group_file_free(group);
    FILE *file = fopen(folder.file, "r");
    assert_non_null(file);
    assert_true(fread(text, 1, sizeof text - 1, file) > 0 && fclose(file) == 0);
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        char *at = strstr(text, rows[i].from);
        assert_non_null(at);
        (void)snprintf(changed, sizeof changed, "%.*s%s%s", (int)(at - text), text, rows[i].to,
                       at + strlen(rows[i].from));
        folder_put(&folder, "b", changed, 0644);
        if (group_file_load(folder.file, &read, &detail) != rows[i].status) fail_msg("row %zu: %s", i, detail.text);
        if (strstr(detail.text, rows[i].says) == NULL) fail_msg("row %zu: %s", i, detail.text);
    }
    folder_delete(&folder);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(group_written_then_read_back_and_its_genesis_alone_as_well),
        cmocka_unit_test(what_makes_no_sense_is_refused_by_name),
    };
    return cmocka_run_group_tests_name("group_file", tests, NULL, NULL);
}
