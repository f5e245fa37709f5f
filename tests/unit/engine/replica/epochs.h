/* Tests of epochs and of handovers both have to make a group agree on a change, and to check what came of it. */
#ifndef TEST_REPLICA_EPOCHS_H
#define TEST_REPLICA_EPOCHS_H

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>

#include <cmocka.h>

#include "cluster.h"
#include "wire/handover.h"

static inline enum status epoch_test_propose(struct test_cluster *cluster, uint32_t member,
                                             struct reconfigure change) {
    change.epoch = cluster_status(cluster, member).epoch;
    struct item item = {.kind = ITEM_RECONFIGURE, .reconfigure = change};
    return cluster_submit(cluster, member, &item, slice_of(NULL, 0));
}

static inline struct reconfigure epoch_test_remove_of(uint32_t member) {
    return (struct reconfigure){.change = CHANGE_REMOVE, .member = member};
}

static inline struct reconfigure epoch_test_threshold_of(uint32_t numerator, uint32_t denominator) {
    return (struct reconfigure){.change = CHANGE_THRESHOLD, .threshold = {numerator, denominator}};
}

static inline struct reconfigure epoch_test_key_of(uint32_t member, uint32_t key) {
    struct reconfigure change = {.change = CHANGE_KEY, .member = member};
    uint8_t secret[SECRET_BYTES];
    cluster_key(key, secret, change.key);
    return change;
}

static inline struct reconfigure epoch_test_add_of(uint32_t place, const char *name) {
    struct reconfigure change = {.change = CHANGE_ADD, .member = place, .name = slice_of_text(name)};
    uint8_t secret[SECRET_BYTES];
    cluster_key(place, secret, change.key);
    return change;
}

/* Proposed by as many members as it takes; the others are with the next epoch when this returns. */
static inline void agree_on(struct test_cluster *cluster, struct reconfigure change, uint32_t proposers) {
    uint64_t epoch = cluster_status(cluster, 0).epoch;
    for (uint32_t m = 0; m < proposers; m++) assert_int_equal(epoch_test_propose(cluster, m, change), STATUS_OK);
    for (int i = 0; i < 1000 && cluster_status(cluster, 0).epoch == epoch; i++) cluster_run(cluster, 10000);
    assert_int_equal(cluster_status(cluster, 0).epoch, epoch + 1);
    cluster_settle(cluster, 30000000);
}

static inline void expect_epoch(const struct test_cluster *cluster, uint64_t epoch) {
    for (uint32_t m = 0; m < cluster->places; m++) {
        const struct cluster_node *node = &cluster->nodes[m];
        if (node->replica != NULL && !node->is_removed) assert_int_equal(cluster_status(cluster, m).epoch, epoch);
    }
}

static inline void epoch_test_expect_nobody_guilty(const struct test_cluster *cluster) {
    for (uint32_t m = 0; m < cluster->places; m++) assert_int_equal(cluster->nodes[m].events[EVENT_MISBEHAVIOUR], 0);
}

/* The chain of rosters from the genesis, by what each member keeps. */
static inline void expect_handovers(const struct test_cluster *cluster, uint32_t member, uint64_t epochs) {
    struct roster roster;
    struct handover *handover = malloc(sizeof *handover);
    assert_non_null(handover);
    roster_of(&cluster->genesis, &roster);
    for (uint64_t epoch = 0; epoch < epochs; epoch++) {
        struct slice bytes, none;
        assert_int_equal(memory_ledger_read_epoch(cluster->nodes[member].ledger, epoch, 0, &bytes, &none), STATUS_OK);
        assert_int_equal(handover_read(bytes, handover), STATUS_OK);
        assert_int_equal(handover_verify(handover, &cluster->chain, &roster, &roster), STATUS_OK);
    }
    assert_memory_equal(&roster, replica_roster(cluster->nodes[member].replica), sizeof roster);
    free(handover);
}

#endif
