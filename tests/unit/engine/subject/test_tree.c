/* A subject tree whose addresses are packed at random, beside a sorted array. */
#include "../crypto/seeded.h"
#include <stdio.h>
#include <stdlib.h>

#include "base/num.h"
#include "subject/packed.h"
#include "subject/tree.h"

/* More addresses than one array packs, around the borders of arrays and of all addresses. */
enum { TREE_TEST_CROWD = PACKED_NEIGHBOURS_MAX + 200 };
static const char *const tree_test_others[] = {
    "0.0.0.0",        "0.0.0.0/10",      "9.0.0.0/10",    "9.0.0.0/14",  "9.3.255.254/31", "9.3.255.255",
    "9.4.0.0/23",     "9.4.0.0/24",      "9.4.1.128/25",  "9.4.2.0/24",  "9.63.255.255",   "9.64.0.0",
    "255.192.0.0/10", "255.255.255.255", "2001:db8::/32", "2001:db8::1", "example.com",    "a.example.com"};
enum { TREE_TEST_OTHERS = sizeof tree_test_others / sizeof *tree_test_others };
enum { TREE_TEST_SUBJECTS = TREE_TEST_CROWD + TREE_TEST_OTHERS };

static struct tree_test_subject {
    struct cover_key key;
    char text[24];
    uint64_t value; /* 0: it is not there */
    uint64_t due_us;
} tree_test_model[TREE_TEST_SUBJECTS];
static const struct tree_test_subject *const tree_test_end = tree_test_model + TREE_TEST_SUBJECTS;

static int tree_test_compare(const void *first, const void *second) {
    const struct tree_test_subject *a = first, *b = second;
    return cover_compare(cover_bits_of(&a->key), cover_bits_of(&b->key));
}

static bool tree_test_contains(const struct tree_test_subject *outer, const struct tree_test_subject *inner) {
    return outer == NULL || cover_contains(cover_bits_of(&outer->key), cover_bits_of(&inner->key));
}

static void tree_test_begin(void) {
    for (unsigned i = 0; i < TREE_TEST_SUBJECTS; i++) {
        struct tree_test_subject *each = &tree_test_model[i];
        if (i < TREE_TEST_CROWD)
            (void)snprintf(each->text, sizeof each->text, "9.4.%u.%u", i / 256, i % 256);
        else
            (void)snprintf(each->text, sizeof each->text, "%s", tree_test_others[i - TREE_TEST_CROWD]);
        assert_int_not_equal(cover_key_of(slice_of_text(each->text), &each->key), COVER_NONE);
    }
    qsort(tree_test_model, TREE_TEST_SUBJECTS, sizeof *tree_test_model, tree_test_compare);
}

struct tree_test_walk {
    const struct tree_test_subject *next, *top;
};

static const struct tree_test_subject *tree_test_step(struct tree_test_walk *walk) {
    while (walk->next < tree_test_end && (walk->next->value == 0 || !tree_test_contains(walk->top, walk->next)))
        walk->next++;
    return walk->next < tree_test_end ? walk->next++ : NULL;
}

static bool tree_test_visit(void *walk, struct slice subject, void *value) {
    const struct tree_test_subject *expected = tree_test_step(walk);
    assert_true(expected != NULL && slice_equal(subject, slice_of_text(expected->text)) &&
                *(uint64_t *)value == expected->value);
    return true;
}

static void tree_test_check(const struct subject_tree *tree, const struct tree_test_subject *at) {
    struct tree_test_walk all = {tree_test_model, NULL}, after = {at + 1, NULL}, within = {at, at};
    const uint64_t *value = subject_tree_value(tree, slice_of_text(at->text));
    uint64_t soonest_us = SUBJECT_NEVER_DUE;
    assert_true(value != NULL ? *value == at->value && *value != 0 : at->value == 0);
    assert_true(subject_tree_each_after(tree, slice_of(NULL, 0), tree_test_visit, &all));
    assert_true(subject_tree_each_after(tree, slice_of_text(at->text), tree_test_visit, &after));
    subject_tree_each_within(tree, slice_of_text(at->text), tree_test_visit, &within);
    assert_true(tree_test_step(&all) == NULL && tree_test_step(&after) == NULL && tree_test_step(&within) == NULL);
    for (const struct tree_test_subject *each = tree_test_model; each < tree_test_end; each++)
        if (each->value != 0) soonest_us = num_min_u64(soonest_us, each->due_us);
    assert_true(subject_tree_soonest_us(tree) == soonest_us);
}

/* Gives each subject that is due a later time. */
static void tree_test_work(struct subject_tree *tree, struct prng *prng, uint64_t now_us) {
    for (struct subject_node *node; (node = subject_tree_due(tree, now_us)) != NULL;) {
        struct tree_test_subject wanted;
        (void)cover_key_of(subject_node_text(node), &wanted.key);
        struct tree_test_subject *due =
            bsearch(&wanted, tree_test_model, TREE_TEST_SUBJECTS, sizeof wanted, tree_test_compare);
        assert_true(due != NULL && due->value == *(uint64_t *)subject_node_value(node) && due->due_us <= now_us);
        for (const struct tree_test_subject *above = tree_test_model; above < due; above++)
            assert_false(above->value != 0 && above->due_us <= now_us && tree_test_contains(above, due));
        due->due_us = prng_below(prng, 2) == 0 ? SUBJECT_NEVER_DUE : now_us + 1 + prng_below(prng, 1000);
        subject_node_set_due(node, due->due_us);
        subject_tree_pack(tree, node);
    }
    assert_true(subject_tree_soonest_us(tree) > now_us);
}

static void tree_test_wake(struct subject_tree *tree, struct subject_node *node,
                           const struct tree_test_subject *top) {
    subject_tree_wake(tree, node);
    for (struct tree_test_subject *each = tree_test_model; each < tree_test_end; each++)
        if (tree_test_contains(top, each)) each->due_us = 0;
}

static void tree_test_change(struct subject_tree *tree, struct prng *prng, struct tree_test_subject *at,
                             bool removes) {
    struct subject_node *node = subject_tree_add(tree, slice_of_text(at->text));
    assert_true(*(uint64_t *)subject_node_value(node) == at->value);
    if (at->value == 0) at->due_us = SUBJECT_NEVER_DUE;
    at->value = *(uint64_t *)subject_node_value(node) = removes ? 0 : 1 + prng_below(prng, 1000000);
    if (removes) {
        subject_tree_remove(tree, node);
        return;
    }
    if (prng_below(prng, 3) == 0) subject_node_set_due(node, at->due_us = prng_below(prng, 1000));
    if (prng_below(prng, 6) == 0) tree_test_wake(tree, node, at);
    if (prng_below(prng, 8) != 0) subject_tree_pack(tree, node);
}

static void packed_or_not_a_tree_has_what_an_array_has(void **state) {
    (void)state;
    enum { STEPS = 9000 };
    struct prng prng = seeded_prng();
    struct subject_tree tree = {.value_bytes = sizeof(uint64_t)};
    tree_test_begin();
    /* It fills up and then empties. Most subjects that are not of the crowd are at the two ends. */
    for (unsigned step = 0; step < STEPS; step++) {
        size_t index = prng_below(&prng, 3) > 0
                           ? prng_below(&prng, TREE_TEST_SUBJECTS)
                           : (TREE_TEST_SUBJECTS - 10 + prng_below(&prng, 22)) % TREE_TEST_SUBJECTS;
        tree_test_change(&tree, &prng, &tree_test_model[index], prng_below(&prng, 12) < (step < STEPS / 2 ? 1 : 11));
        if (prng_below(&prng, 1000) == 0) tree_test_wake(&tree, NULL, NULL);
        if (prng_below(&prng, 100) == 0) tree_test_work(&tree, &prng, prng_below(&prng, 1000));
        if (step % 4 == 0) tree_test_check(&tree, &tree_test_model[index]);
    }
    for (struct tree_test_subject *each = tree_test_model; each < tree_test_end; each++) {
        assert_false(each->value != 0 && subject_tree_is_empty(&tree));
        tree_test_change(&tree, &prng, each, true);
    }
    assert_true(subject_tree_is_empty(&tree));
    subject_tree_free(&tree);
}

int main(void) {
    const struct CMUnitTest tests[] = {cmocka_unit_test(packed_or_not_a_tree_has_what_an_array_has)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
