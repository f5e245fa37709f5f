/* Sets of members against an array of flags. */
#include "quorum/tally.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "base/prng.h"

static void tally_test_check_against(const struct member_set *set, const bool *in) {
    uint32_t count = 0, next = member_set_next(set, 0);
    for (uint32_t member = 0; member < MEMBERS_MAX; member++) {
        assert_int_equal(member_set_has(set, member), in[member]);
        if (!in[member]) continue;
        count++;
        assert_int_equal(next, member);
        next = member_set_next(set, member + 1);
    }
    assert_int_equal(next, MEMBERS_MAX);
    assert_int_equal(member_set_count(set), count);
}

static void random_members_added_then_each_counts_once(void **state) {
    (void)state;
    uint64_t seed = 7;
    print_message("seed %llu\n", (unsigned long long)seed);
    struct prng prng = prng_seeded(seed);
    struct member_set set;
    bool in[MEMBERS_MAX] = {false};
    member_set_clear(&set);
    tally_test_check_against(&set, in);
    for (int i = 0; i < 600; i++) {
        uint32_t member = (uint32_t)prng_below(&prng, MEMBERS_MAX);
        assert_int_equal(member_set_add(&set, member), !in[member]);
        in[member] = true;
        tally_test_check_against(&set, in);
    }
    member_set_clear(&set);
    assert_int_equal(member_set_count(&set), 0);
}

static void members_at_the_edges_of_words_then_found(void **state) {
    (void)state;
    static const uint32_t edges[] = {0, 63, 64, 127, 128, 191, 192, 255};
    struct member_set set = {{0}};
    bool in[MEMBERS_MAX] = {false};
    for (size_t i = 0; i < sizeof edges / sizeof edges[0]; i++) {
        assert_true(member_set_add(&set, edges[i]));
        assert_false(member_set_add(&set, edges[i]));
        in[edges[i]] = true;
        tally_test_check_against(&set, in);
    }
    assert_int_equal(member_set_next(&set, 1), 63);
    assert_int_equal(member_set_next(&set, 255), 255);
    assert_int_equal(member_set_next(&set, MEMBERS_MAX), MEMBERS_MAX);
}

static void union_of_two_then_members_of_either(void **state) {
    (void)state;
    struct prng prng = prng_seeded(9);
    for (int round = 0; round < 50; round++) {
        struct member_set a = {{0}}, b = {{0}};
        bool in[MEMBERS_MAX] = {false};
        for (int i = 0; i < 100; i++) {
            uint32_t member = (uint32_t)prng_below(&prng, MEMBERS_MAX);
            member_set_add(i % 2 == 0 ? &a : &b, member);
            in[member] = true;
        }
        member_set_union(&a, &b);
        tally_test_check_against(&a, in);
    }
}

static void one_member_speaks_often_then_no_quorum(void **state) {
    (void)state;
    struct member_set set = {{0}};
    for (int i = 0; i < 10; i++) member_set_add(&set, 2);
    assert_false(member_set_quorum(&set, 4, THRESHOLD_DEFAULT));
    member_set_add(&set, 0);
    assert_false(member_set_quorum(&set, 4, THRESHOLD_DEFAULT));
    member_set_add(&set, 3);
    assert_true(member_set_quorum(&set, 4, THRESHOLD_DEFAULT));
    member_set_add(&set, 1);
    assert_true(member_set_quorum(&set, 4, THRESHOLD_DEFAULT));
}

/* Members are known by their places, and some of those may be vacant: five places, four members. */
static void places_beyond_the_number_of_members_then_counted_as_heads(void **state) {
    (void)state;
    struct member_set set = {{0}};
    member_set_add(&set, 4);
    member_set_add(&set, 3);
    assert_false(member_set_quorum(&set, 4, THRESHOLD_DEFAULT));
    member_set_add(&set, 0);
    assert_true(member_set_quorum(&set, 4, THRESHOLD_DEFAULT));
}

static void signers_then_by_weight_at_first_and_by_the_innocent_later(void **state) {
    (void)state;
    struct signers signers = {.weight = 74, .weight_total = 100};
    for (uint32_t m = 0; m < 3; m++) member_set_add(&signers.who, m);
    assert_false(signers_suffice(&signers, 1, 4, THRESHOLD_DEFAULT, THRESHOLD_DEFAULT));
    assert_true(signers_suffice(&signers, 2, 4, THRESHOLD_DEFAULT, THRESHOLD_DEFAULT));
    signers.weight = 75;
    assert_true(signers_suffice(&signers, 1, 4, THRESHOLD_DEFAULT, THRESHOLD_DEFAULT));
    member_set_add(&signers.guilty, 3);
    assert_true(signers_suffice(&signers, 2, 4, THRESHOLD_DEFAULT, THRESHOLD_DEFAULT));
    member_set_add(&signers.guilty, 0);
    assert_false(signers_suffice(&signers, 2, 4, THRESHOLD_DEFAULT, THRESHOLD_DEFAULT));
}

/* Everybody has to sign then; a liar does as well as any, and needs no innocent twin. */
static void threshold_is_raised_and_one_guilty_then_all_of_them_suffice(void **state) {
    (void)state;
    const struct threshold raised = threshold_raised(THRESHOLD_DEFAULT);
    struct signers signers = {.weight = 0};
    for (uint32_t m = 0; m < 8; m++) member_set_add(&signers.who, m);
    for (uint32_t m = 0; m < 2; m++) member_set_add(&signers.guilty, m);
    assert_true(signers_suffice(&signers, 2, 8, THRESHOLD_DEFAULT, raised));
    member_set_add(&signers.guilty, 2);
    assert_false(signers_suffice(&signers, 2, 8, THRESHOLD_DEFAULT, raised));
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(random_members_added_then_each_counts_once),
        cmocka_unit_test(members_at_the_edges_of_words_then_found),
        cmocka_unit_test(union_of_two_then_members_of_either),
        cmocka_unit_test(one_member_speaks_often_then_no_quorum),
        cmocka_unit_test(places_beyond_the_number_of_members_then_counted_as_heads),
        cmocka_unit_test(signers_then_by_weight_at_first_and_by_the_innocent_later),
        cmocka_unit_test(threshold_is_raised_and_one_guilty_then_all_of_them_suffice),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
