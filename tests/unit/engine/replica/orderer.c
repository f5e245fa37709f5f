#include "orderer.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

#include "base/num.h"
#include "base/region.h"

enum { ORDERER_STEP_US = 20000 };

struct orderer *orderer_new(uint32_t members, uint32_t vacant) {
    struct orderer *orderer = region_take(sizeof *orderer);
    assert_non_null(orderer);
    orderer->cluster = cluster_new_external(members, vacant);
    orderer->count_max = ORDERED_COUNT_MAX;
    orderer_round(orderer, 0);
    return orderer;
}

void orderer_free(struct orderer *orderer) {
    cluster_free(orderer->cluster);
    region_give(orderer, sizeof *orderer);
}

struct ordered_block *orderer_draft(struct orderer *orderer) {
    assert_true(orderer->height + 1 < ORDERER_HEIGHTS_MAX);
    struct ordered_block *block = &orderer->blocks[orderer->height + 1];
    block->count = 0;
    return block;
}

static struct slice orderer_transaction(const struct ordered_block *block, uint32_t i) {
    return slice_of(block->bytes + block->ends[i], block->ends[i + 1] - block->ends[i]);
}

static bool orderer_put(void *context, struct slice transaction) {
    struct orderer *orderer = context;
    struct ordered_block *block = &orderer->blocks[orderer->height + 1];
    size_t at = block->ends[block->count];
    if (block->count == orderer->count_max || at + transaction.bytes > ORDERED_BYTES_MAX) return false;
    memcpy(block->bytes + at, transaction.data, transaction.bytes);
    block->ends[++block->count] = at + transaction.bytes;
    return true;
}

struct slice orderer_add(struct orderer *orderer, const struct frame *frame) {
    static uint8_t bytes[ORDERED_BYTES_MAX];
    struct writer writer = writer_of(bytes, sizeof bytes);
    const struct ordered_block *block = &orderer->blocks[orderer->height + 1];
    frame_put(&writer, frame);
    assert_true(orderer_put(orderer, writer_slice(&writer)));
    return orderer_transaction(block, block->count - 1);
}

static enum status orderer_each(const void *context, transaction_visit *visit, struct replica *replica) {
    const struct ordered_block *block = context;
    for (uint32_t i = 0; i < block->count; i++) TRY(visit(replica, orderer_transaction(block, i)));
    return STATUS_OK;
}

enum status orderer_judge(struct orderer *orderer, uint32_t member) {
    struct cluster_node *node = &orderer->cluster->nodes[member];
    const struct transactions block = {&orderer->blocks[orderer->height + 1], orderer_each};
    return replica_judge_block(node->replica, cluster_time(node), block);
}

enum status orderer_present(struct orderer *orderer, uint32_t member, uint64_t height) {
    struct cluster_node *node = &orderer->cluster->nodes[member];
    const struct ordered_block *block = &orderer->blocks[height];
    enum status status = replica_decide_block(node->replica, cluster_time(node), height,
                                              (struct transactions){block, orderer_each}, &block->report);
    cluster_turn(node);
    return status;
}

static void orderer_vote(struct orderer *orderer, uint32_t member) {
    struct test_cluster *cluster = orderer->cluster;
    assert_int_equal(orderer_judge(orderer, member), STATUS_OK);
    struct slice extension = replica_extend_vote(cluster->nodes[member].replica);
    for (uint32_t m = 0; m < cluster->places; m++) {
        struct cluster_node *node = &cluster->nodes[m];
        if (m == member || node->replica == NULL) continue;
        assert_int_equal(replica_take_extension(node->replica, cluster_time(node), member, extension), STATUS_OK);
    }
}

void orderer_decide(struct orderer *orderer) {
    struct test_cluster *cluster = orderer->cluster;
    struct hash root = {0};
    for (uint32_t m = 0; m < cluster->places; m++)
        if (cluster->nodes[m].replica != NULL) orderer_vote(orderer, m);
    orderer->height++;
    for (uint32_t m = 0; m < cluster->places; m++) {
        if (cluster->nodes[m].replica == NULL) continue;
        assert_int_equal(orderer_present(orderer, m, orderer->height), STATUS_OK);
        const struct replica_status status = cluster_status(cluster, m);
        assert_true(hash_is_zero(&root) || hash_equal(&root, &status.checkpoint.root));
        root = status.checkpoint.root;
        orderer->is_awake = replica_executed_view(cluster->nodes[m].replica) == orderer->height;
    }
}

void orderer_round(struct orderer *orderer, uint32_t member) {
    struct cluster_node *node = &orderer->cluster->nodes[member];
    orderer_draft(orderer);
    replica_prepare_block(node->replica, cluster_time(node), orderer_put, orderer);
    orderer_decide(orderer);
}

static void orderer_gossip(struct orderer *orderer, struct cluster_node *from) {
    struct slice transaction;
    if (from->replica == NULL || !replica_next_transaction(from->replica, cluster_time(from), &transaction)) return;
    for (uint32_t m = 0; m < orderer->cluster->places; m++) {
        struct cluster_node *node = &orderer->cluster->nodes[m];
        if (node == from || node->replica == NULL) continue;
        if (replica_check_transaction(node->replica, cluster_time(node), transaction, false) == STATUS_OK)
            orderer->is_awake = true;
        cluster_turn(node);
    }
}

void orderer_run(struct orderer *orderer, uint64_t us) {
    struct test_cluster *cluster = orderer->cluster;
    for (uint64_t passed_us = 0; passed_us < us; passed_us += ORDERER_STEP_US) {
        cluster_run(cluster, ORDERER_STEP_US);
        for (uint32_t m = 0; m < cluster->places; m++) orderer_gossip(orderer, &cluster->nodes[m]);
        if (!orderer->is_awake) continue;
        uint32_t proposer = orderer->proposer++ % cluster->places;
        if (cluster->nodes[proposer].replica != NULL) orderer_round(orderer, proposer);
    }
}

void orderer_restart(struct orderer *orderer, uint32_t member, enum replica_memory memory) {
    cluster_start(orderer->cluster, member, memory);
    uint64_t first = num_max_u64(1, replica_executed_view(orderer->cluster->nodes[member].replica));
    for (uint64_t height = first; height <= orderer->height; height++)
        assert_int_equal(orderer_present(orderer, member, height), STATUS_OK);
}
