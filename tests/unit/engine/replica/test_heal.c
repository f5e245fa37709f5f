/* What a member's ledger can't read any more, and the others bring back. The ledger in memory damages nothing: a few ports in front of that of
 * one member say that some things are damaged until they are mended with the right bytes. */
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "cluster.h"
#include "crypto/sha256.h"
#include "machine/topic_reads.h"
#include "replica/state.h"

enum { VICTIM = 3, DAMAGES_MAX = 32 };

static struct damage damages[DAMAGES_MAX];
static uint32_t damages_count;
static uint64_t mended;

static bool heal_test_is_damaged(enum damage_kind kind, uint64_t number, const struct hash *hash) {
    for (uint32_t k = 0; k < damages_count; k++) {
        const struct damage *damage = &damages[k];
        bool is_it = hash != NULL ? hash_equal(&damage->hash, hash) : damage->number == number;
        if (damage->kind == kind && is_it) return true;
    }
    return false;
}

static enum status heal_test_read_batch(void *context, const struct hash *hash, struct slice *ret_header,
                                        struct slice *ret_body, struct slice *ret_contents) {
    if (heal_test_is_damaged(DAMAGE_BATCH, 0, hash)) return STATUS_CORRUPT;
    return memory_ledger_read_batch(context, hash, ret_header, ret_body, ret_contents);
}

static enum status heal_test_read_height(void *context, uint64_t height, struct slice *ret_block,
                                         struct slice *ret_finalization) {
    if (heal_test_is_damaged(DAMAGE_BLOCK, height, NULL)) return STATUS_CORRUPT;
    return memory_ledger_read_height(context, height, ret_block, ret_finalization);
}

static enum status heal_test_read_leaf(void *context, uint64_t index, struct slice *ret_bytes) {
    if (heal_test_is_damaged(DAMAGE_LEAF, index, NULL)) return STATUS_CORRUPT;
    return memory_ledger_read_leaf(context, index, ret_bytes);
}

static enum status heal_test_read_damage(void *context, uint32_t k, struct damage *ret_damage) {
    (void)context;
    if (k >= damages_count) return STATUS_NOT_FOUND;
    *ret_damage = damages[k];
    return STATUS_OK;
}

static void mend(void *context, const struct damage *damage, const struct slice pieces[3]) {
    struct slice kept[3] = {{0}}, none;
    switch (damage->kind) {
    case DAMAGE_PAGE:
        assert_int_equal(memory_ledger_read_chunk(context, damage->number, damage->member, &kept[0]), STATUS_OK);
        break;
    case DAMAGE_BATCH:
        assert_int_equal(memory_ledger_read_batch(context, &damage->hash, &kept[0], &kept[1], &kept[2]), STATUS_OK);
        break;
    case DAMAGE_BLOCK:
        assert_int_equal(memory_ledger_read_height(context, damage->number, &kept[0], &none), STATUS_OK);
        break;
    case DAMAGE_LEAF: assert_int_equal(memory_ledger_read_leaf(context, damage->number, &kept[0]), STATUS_OK); break;
    }
    for (int i = 0; i < 3; i++) assert_true(slice_equal(pieces[i], kept[i]));
    for (uint32_t k = 0; k < damages_count; k++)
        if (damages[k].kind == damage->kind && damages[k].number == damage->number)
            damages[k] = damages[--damages_count];
    mended++;
}

static struct test_cluster *heal_test_make(struct replica_ports *ports) {
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    struct cluster_node *victim = &cluster->nodes[VICTIM];
    damages_count = 0;
    mended = 0;
    cluster_crash(cluster, VICTIM);
    *ports = cluster_ports(victim);
    ports->storage.read_batch = heal_test_read_batch;
    ports->storage.read_height = heal_test_read_height;
    ports->storage.read_leaf = heal_test_read_leaf;
    ports->storage.read_damage = heal_test_read_damage;
    ports->storage.mend = mend;
    victim->ports = ports;
    cluster_start(cluster, VICTIM, MEMORY_WHOLE);
    for (uint32_t m = 0; m < CLUSTER_MEMBERS; m++) replica_on_rules(victim->replica, m, RULES_NEWEST);
    return cluster;
}

static void damage_leaf(struct test_cluster *cluster, uint64_t index) {
    struct slice leaf;
    struct damage *damage = &damages[damages_count++];
    *damage = (struct damage){.kind = DAMAGE_LEAF, .number = index};
    assert_int_equal(memory_ledger_read_leaf(cluster->nodes[VICTIM].ledger, index, &leaf), STATUS_OK);
    merkle_leaf(leaf, &damage->hash);
}

static void damage_block(struct test_cluster *cluster, uint64_t height) {
    struct slice block, finalization;
    struct damage *damage = &damages[damages_count++];
    *damage = (struct damage){.kind = DAMAGE_BLOCK, .number = height};
    assert_int_equal(memory_ledger_read_height(cluster->nodes[VICTIM].ledger, height, &block, &finalization),
                     STATUS_OK);
    sha256_of(block, &damage->hash);
}

static void damage_batch(struct test_cluster *cluster, uint32_t member, uint64_t seq) {
    struct damage *damage = &damages[damages_count++];
    *damage = (struct damage){.kind = DAMAGE_BATCH, .member = member, .number = seq};
    assert_int_equal(memory_ledger_read_lane(cluster->nodes[VICTIM].ledger, member, seq, &damage->hash), STATUS_OK);
}

static void grow(struct test_cluster *cluster, struct question_id question, uint64_t heights) {
    uint64_t goal = cluster_height(cluster, 0) + heights;
    for (int i = 0; cluster_height(cluster, 0) < goal; i++) {
        char text[32];
        (void)snprintf(text, sizeof text, "at %llu", (unsigned long long)cluster->now_us);
        assert_int_equal(cluster_tell(cluster, (uint32_t)i % 3, question, text), STATUS_OK);
        cluster_run(cluster, 8000);
    }
}

static void batches_blocks_and_leaves_damaged_then_the_others_bring_them(void **state) {
    (void)state;
    struct replica_ports ports;
    struct test_cluster *cluster = heal_test_make(&ports);
    struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 1000);
    grow(cluster, question, 30);
    cluster_settle(cluster, 5000000);
    for (uint64_t i = 0; i < 8; i++) {
        damage_leaf(cluster, 3 * i);
        damage_block(cluster, 1 + 3 * i);
        damage_batch(cluster, (uint32_t)i % 3, 1 + i);
    }
    cluster_run(cluster, 1000000);
    assert_int_equal(damages_count, 0);
    assert_int_equal(mended, 24);
    cluster_free(cluster);
}

static bool heal_test_carries_no_request(void *context, uint32_t from, uint32_t to, const struct frame *frame) {
    (void)context;
    (void)from;
    (void)to;
    return frame->type != FRAME_FETCH_LEAF;
}

/* Everybody works out the answers to a challenge from leaves of the log. */
static void all_leaves_damaged_then_no_challenge_is_answered_with_them(void **state) {
    (void)state;
    struct replica_ports ports;
    struct test_cluster *cluster = heal_test_make(&ports);
    cluster->carries = heal_test_carries_no_request;
    struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 1000);
    grow(cluster, question, 20);
    cluster_settle(cluster, 5000000);
    for (uint64_t i = 0; i < DAMAGES_MAX; i++) damage_leaf(cluster, i);
    /* While its requests are lost, it waits before the challenge. */
    grow(cluster, question, 60);
    cluster_run(cluster, 2000000);
    assert_int_equal(cluster_height(cluster, VICTIM) % 16, 15);
    cluster->carries = NULL;
    grow(cluster, question, 60);
    cluster_settle(cluster, 5000000);
    assert_int_equal(mended, DAMAGES_MAX);
    assert_false(cluster_status(cluster, VICTIM).diverged);
    cluster_free(cluster);
}

static void a_damaged_page_comes_from_the_snapshot_of_a_peer(void **state) {
    (void)state;
    struct replica_ports ports;
    struct test_cluster *cluster = heal_test_make(&ports);
    const struct machine *machine = replica_machine(cluster->nodes[0].replica);
    struct record_snapshot snapshot = {.height = 0};
    struct slice page;
    for (uint32_t i = 0; snapshot.height == 0; i++) {
        char subject[32];
        struct item item = cluster_make_tell((struct question_id){{0}}, "list");
        (void)snprintf(subject, sizeof subject, "s%u.example", i % 1000);
        item.tell.loglik[0] = 1 + i;
        item.tell.subject = (struct item_subject){slice_of_text(TOPIC_THREATS), slice_of_text(subject)};
        assert_int_equal(machine_subject_id(machine, &item.tell.subject, &item.tell.question), STATUS_OK);
        assert_int_equal(cluster_submit(cluster, 0, &item, slice_of(NULL, 0)), STATUS_OK);
        if (i % 1000 == 999) cluster_settle(cluster, 5000000);
        machine_snapshot(machine, &snapshot);
    }
    struct damage *damage = &damages[damages_count++];
    *damage = (struct damage){DAMAGE_PAGE, (uint32_t)snapshot_chunks(snapshot.bytes) - 1, snapshot.height, {{0}}};
    assert_int_equal(memory_ledger_read_chunk(cluster->nodes[0].ledger, snapshot.height, damage->member, &page),
                     STATUS_OK);
    merkle_leaf(page, &damage->hash);
    cluster_run(cluster, 1000000);
    assert_int_equal(mended, 1);
    cluster_free(cluster);
}

static void wrong_bytes_sent_then_not_taken(void **state) {
    (void)state;
    struct replica_ports ports;
    struct test_cluster *cluster = heal_test_make(&ports);
    struct slice leaf;
    grow(cluster, cluster_ask(cluster, 0, MODE_POOL, 1000), 5);
    cluster_settle(cluster, 5000000);
    damage_leaf(cluster, 4);
    assert_int_equal(memory_ledger_read_leaf(cluster->nodes[0].ledger, 5, &leaf), STATUS_OK);
    struct frame frame = {.type = FRAME_LEAF, .leaf = {4, leaf}};
    cluster_inject(cluster, VICTIM, 0, &frame);
    assert_int_equal(mended, 0);
    assert_int_equal(memory_ledger_read_leaf(cluster->nodes[0].ledger, 4, &leaf), STATUS_OK);
    frame.leaf.bytes = leaf;
    cluster_inject(cluster, VICTIM, 0, &frame);
    assert_int_equal(mended, 1);
    cluster_free(cluster);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(batches_blocks_and_leaves_damaged_then_the_others_bring_them),
        cmocka_unit_test(all_leaves_damaged_then_no_challenge_is_answered_with_them),
        cmocka_unit_test(a_damaged_page_comes_from_the_snapshot_of_a_peer),
        cmocka_unit_test(wrong_bytes_sent_then_not_taken),
    };
    return cmocka_run_group_tests_name("healing", tests, NULL, NULL);
}
