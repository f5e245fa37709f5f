/* The audit log on a clock of the test's own: its lines, its rates and its size. */
#include "http/server/audit.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>
#include <jansson.h>

#include "../home/folder.h"
#include "base/prng.h"

static struct folder folder;
static struct audit *audit;

static int audit_test_begin(void **state) {
    (void)state;
    folder = folder_new();
    audit = audit_open(folder.path);
    return 0;
}

static int audit_test_end(void **state) {
    (void)state;
    audit_close(audit);
    for (unsigned kind = 0; kind < AUDIT_KINDS; kind++) {
        (void)remove(folder_file(&folder, audit_kinds[kind].file));
        (void)remove(folder_file(&folder, audit_kinds[kind].older_file));
    }
    return rmdir(folder.path);
}

static struct audit_time audit_test_at(uint64_t ms) { return (struct audit_time){1000 * ms, ms}; }

/* Null stands for a line that is not JSON. */
static json_t *audit_test_lines(enum audit_kind kind) {
    char line[AUDIT_LINE_BYTES];
    json_t *lines = json_array();
    FILE *file = fopen(folder_file(&folder, audit_kinds[kind].file), "r");
    assert_non_null(file);
    while (fgets(line, sizeof line, file) != NULL) {
        for (const char *at = line; *at != '\n'; at++) assert_in_range(*at, ' ', '~');
        json_t *json = json_loads(line, JSON_REJECT_DUPLICATES, NULL);
        assert_int_equal(json_array_append_new(lines, json != NULL ? json : json_null()), 0);
    }
    assert_int_equal(fclose(file), 0);
    return lines;
}

static json_int_t audit_test_number(const json_t *line, const char *name) {
    return json_integer_value(json_object_get(line, name));
}

static void any_bytes_make_one_line_of_json(void **state) {
    (void)state;
    enum { LINES = 200, SEED = 29 };
    struct prng prng = prng_seeded(SEED);
    print_message("seed %d\n", SEED);
    for (uint64_t i = 0; i < LINES; i++) {
        char text[4 * AUDIT_TEXT_BYTES] = "";
        for (size_t at = 0, bytes = 1 + prng_below(&prng, sizeof text - 1); at < bytes; at++)
            text[at] = (char)(1 + prng_below(&prng, 255));
        const struct audit_entry entry = {text,       text,      text,      text,       text,      text,
                                          UINT32_MAX, INT64_MAX, INT64_MAX, UINT32_MAX, INT64_MAX, UINT32_MAX};
        audit_note(audit, AUDIT_WRITE, &entry, audit_test_at(i));
    }
    json_t *lines = audit_test_lines(AUDIT_WRITE);
    assert_int_equal(json_array_size(lines), LINES);
    for (size_t i = 0; i < LINES; i++) assert_int_equal(json_object_size(json_array_get(lines, i)), 14);
    json_decref(lines);
}

static void writes_beyond_the_rate_are_added_up_by_token(void **state) {
    (void)state;
    const struct audit_about *about = &audit_kinds[AUDIT_WRITE];
    for (uint64_t seq = 1; seq <= about->burst + 100; seq++) {
        const struct audit_entry entry = {.token = seq % 2 ? "odd" : "even",
                                          .path = seq % 3 ? "/a" : "/b",
                                          .items = 3,
                                          .first_seq = seq,
                                          .seq = seq,
                                          .index = 2};
        audit_note(audit, AUDIT_WRITE, &entry, audit_test_at(1));
    }
    audit_flush(audit, audit_test_at(1 + about->tally_ms));
    json_t *lines = audit_test_lines(AUDIT_WRITE);
    const json_t *even = json_array_get(lines, about->burst + 1);
    assert_int_equal(json_array_size(lines), about->burst + 2);
    assert_string_equal(json_string_value(json_object_get(even, "token")), "even");
    assert_string_equal(json_string_value(json_object_get(even, "path")), "*");
    assert_int_equal(audit_test_number(even, "requests"), 50);
    assert_int_equal(audit_test_number(even, "items"), 150);
    assert_int_equal(audit_test_number(even, "first_seq"), about->burst + 2);
    assert_int_equal(audit_test_number(even, "seq"), about->burst + 100);
    json_decref(lines);
}

static void a_flood_from_many_addresses_is_counted_in_few_lines(void **state) {
    (void)state;
    enum { FLOOD_MS = 60000 };
    const struct audit_about *about = &audit_kinds[AUDIT_REFUSAL];
    json_int_t requests = 0;
    for (uint64_t ms = 0; ms < FLOOD_MS; ms++) {
        char address[32];
        (void)snprintf(address, sizeof address, "2001:db8::%x", (unsigned)ms);
        audit_note(audit, AUDIT_REFUSAL, &(struct audit_entry){.address = address}, audit_test_at(ms));
        audit_flush(audit, audit_test_at(ms));
    }
    audit_flush(audit, audit_test_at(UINT32_MAX));
    json_t *lines = audit_test_lines(AUDIT_REFUSAL);
    for (size_t i = 0; i < json_array_size(lines); i++) {
        json_int_t count = audit_test_number(json_array_get(lines, i), "requests");
        requests += count > 0 ? count : 1;
    }
    assert_int_equal(requests, FLOOD_MS);
    assert_in_range(json_array_size(lines), about->burst,
                    about->burst + FLOOD_MS / about->every_ms + FLOOD_MS / about->tally_ms * (AUDIT_TALLIES_MAX + 1));
    json_decref(lines);
}

static void a_full_file_replaces_the_older_one(void **state) {
    (void)state;
    const struct audit_about *about = &audit_kinds[AUDIT_READ];
    struct stat older;
    folder_put(&folder, about->older_file, "the oldest\n", 0600);
    folder_put(&folder, about->file, "", 0600);
    assert_int_equal(truncate(folder.file, about->file_bytes_max - 10), 0);
    audit_note(audit, AUDIT_READ, &(struct audit_entry){.token = "siem"}, audit_test_at(1));
    assert_int_equal(stat(folder_file(&folder, about->older_file), &older), 0);
    assert_int_equal(older.st_size, about->file_bytes_max - 10);
    json_t *lines = audit_test_lines(AUDIT_READ);
    assert_int_equal(json_array_size(lines), 1);
    json_decref(lines);
}

static void a_torn_line_spoils_no_other_and_a_lost_one_is_counted(void **state) {
    (void)state;
    folder_put(&folder, audit_kinds[AUDIT_READ].file, "{\"time\": \"20", 0600);
    assert_int_equal(mkdir(folder_file(&folder, audit_kinds[AUDIT_WRITE].file), 0700), 0);
    audit_note(audit, AUDIT_READ, &(struct audit_entry){.token = "siem"}, audit_test_at(1));
    audit_note(audit, AUDIT_WRITE, &(struct audit_entry){.token = "siem"}, audit_test_at(1));
    json_t *lines = audit_test_lines(AUDIT_READ);
    assert_true(json_is_null(json_array_get(lines, 0)) && json_is_object(json_array_get(lines, 1)));
    assert_int_equal(audit_lost(audit), 1);
    json_decref(lines);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(any_bytes_make_one_line_of_json, audit_test_begin, audit_test_end),
        cmocka_unit_test_setup_teardown(writes_beyond_the_rate_are_added_up_by_token, audit_test_begin,
                                        audit_test_end),
        cmocka_unit_test_setup_teardown(a_flood_from_many_addresses_is_counted_in_few_lines, audit_test_begin,
                                        audit_test_end),
        cmocka_unit_test_setup_teardown(a_full_file_replaces_the_older_one, audit_test_begin, audit_test_end),
        cmocka_unit_test_setup_teardown(a_torn_line_spoils_no_other_and_a_lost_one_is_counted, audit_test_begin,
                                        audit_test_end),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
