/* What is wrong in a group, as its members say it: shown once, with the way out, and against whom it is. */
#include "cmd/operate/causes.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

static json_t *causes_cli_read_json(const char *text) {
    json_t *json = json_loads(text, 0, NULL);
    assert_non_null(json);
    return json;
}

/* What `print` writes about these statuses, of m0, m1 and so on; the caller's to free. */
static char *print_all(void (*print)(FILE *, const struct causes_witness *, size_t), const char *const *statuses,
                       size_t count) {
    static const char *const names[] = {"m0", "m1", "m2"};
    struct causes_witness witnesses[3];
    char *text = NULL;
    size_t bytes = 0;
    FILE *out = open_memstream(&text, &bytes);
    assert_non_null(out);
    for (size_t i = 0; i < count; i++)
        witnesses[i] = (struct causes_witness){names[i], causes_cli_read_json(statuses[i])};
    print(out, witnesses, count);
    (void)fclose(out);
    for (size_t i = 0; i < count; i++) json_decref((json_t *)(uintptr_t)witnesses[i].status);
    return text;
}

static void causes_cli_expect(const char *const *statuses, size_t count, const char *expected) {
    char *text = print_all(causes_print, statuses, count);
    assert_string_equal(text, expected);
    free(text);
}

static void no_cause_then_nothing(void **state) {
    (void)state;
    causes_cli_expect((const char *const[]){"{\"causes\": []}"}, 1, "");
}

static void same_cause_of_two_members_then_one_way_out(void **state) {
    (void)state;
    static const char *const statuses[] = {"{\"causes\": [{\"cause\": \"no_quorum\", \"detail\": \"1 of 4\", "
                                           "\"members\": [{\"name\": \"m2\"}, {\"name\": "
                                           "\"m3\"}]}]}",
                                           "{\"causes\": [{\"cause\": \"disk_low\", \"detail\": \"no room\", "
                                           "\"members\": []}, {\"cause\": \"no_quorum\", "
                                           "\"detail\": \"2 of 4\", \"members\": []}]}"};
    causes_cli_expect(
        statuses, 2,
        "  DISK NEARLY FULL\n"
        "    m1: no room\n"
        "    -> Free some space and it will accept evidence again.\n"
        "  TOO FEW MEMBERS\n"
        "    m0: 1 of 4; not heard from: m2, m3\n"
        "    m1: 2 of 4\n"
        "    -> Start the other members, or repair the network between them. Everything acknowledged is safe. "
        "If they are gone for good, stop this one and run: credimus group continue DIR --without NAMES\n");
}

/* An escape sequence of a member that lies reaches no terminal. */
static void cause_of_a_later_release_then_shown_without_a_way_out(void **state) {
    (void)state;
    causes_cli_expect((const char *const[]){"{\"causes\": [{\"cause\": \"moon\", \"detail\": \"full\\u001b[2J\"}]}"},
                      1, "  moon\n    m0: full?[2J\n");
}

/* Each knows other proofs, and m1 knows of one against m2: it is m2 that is named. */
static void proofs_then_counted_against_the_accused(void **state) {
    (void)state;
    static const char *const statuses[] = {
        "{\"misbehaviour\": []}",
        "{\"misbehaviour\": [{\"member\": 2, \"name\": \"m2\", \"proofs\": 1, \"proof\": null}]}",
        "{\"misbehaviour\": [{\"member\": 0, \"name\": \"m0\", \"proofs\": 0, \"proof\": \"answer\"}, {\"member\": "
        "2, "
        "\"name\": \"m2\", \"proofs\": 3, \"proof\": \"fork\"}]}"};
    static const long long expected[] = {1, 0, 3};
    struct causes_witness witnesses[3];
    for (size_t i = 0; i < 3; i++) witnesses[i] = (struct causes_witness){"", causes_cli_read_json(statuses[i])};
    for (size_t i = 0; i < 3; i++) assert_int_equal(causes_proofs_against(witnesses, 3, (long long)i), expected[i]);
    for (size_t i = 0; i < 3; i++) json_decref((json_t *)(uintptr_t)witnesses[i].status);
    char *text = print_all(causes_print_misbehaviour, statuses, 3);
    assert_string_equal(text, "  MISBEHAVIOUR: 1 proof against m0\n  MISBEHAVIOUR: 3 proofs against m2\n");
    free(text);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(no_cause_then_nothing),
        cmocka_unit_test(same_cause_of_two_members_then_one_way_out),
        cmocka_unit_test(cause_of_a_later_release_then_shown_without_a_way_out),
        cmocka_unit_test(proofs_then_counted_against_the_accused),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
