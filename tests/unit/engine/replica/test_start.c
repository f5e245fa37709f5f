/* A start with a snapshot and one with the whole history make the same member: the same state to the byte, the same lanes, the same epoch,
 * and the same to say from then on. Whatever happened before: lanes that forked or began again, keys and members that changed, ledgers
 * that were lost. */
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "../../seed.h"
#include "base/prng.h"
#include "base/region.h"
#include "cluster.h"
#include "ledger/restorer.h"
#include "replica/silent.h"
#include "replica/state.h"

enum { INTERVAL = 8, QUESTIONS = 3, STEPS = 60 };
static const uint64_t SECONDS = 1000000;

static void start_test_snapshots_often(struct cluster_node *node) {
    machine_snapshot_every(replica_machine(node->replica), INTERVAL);
}

/* --- both ways --- */

struct start_test_started {
    struct replica *replica;
    void *memory;
    uint64_t height; /* of the snapshot that it began with; 0: none */
};

static struct start_test_started start_test_start(struct test_cluster *cluster, uint32_t member,
                                                  struct memory_ledger *ledger, bool is_quick) {
    const struct cluster_node *node = &cluster->nodes[member];
    struct start_test_started started = {.memory = region_take(cluster->replica_bytes)};
    struct replica_config config = cluster->config;
    struct replica_ports ports = {
        .storage = memory_ledger_storage(ledger), .send = silent_send, .event = silent_event};
    assert_non_null(started.memory);
    config.self = member;
    config.secret = node->secret;
    config.next_secret = node->has_next_secret ? node->next_secret : NULL;
    config.old_secret = node->has_old_secret ? node->old_secret : NULL;
    started.replica = replica_init(started.memory, cluster->replica_bytes, &config, &ports);
    machine_snapshot_every(replica_machine(started.replica), INTERVAL);
    const struct ledger_visitor visitor = ledger_restorer(started.replica);
    enum status status = is_quick ? memory_ledger_start(ledger, started.replica, &started.height)
                                  : memory_ledger_visit(ledger, &visitor);
    if (status != STATUS_OK)
        print_message("quick %d member %u height %llu: %s\n", is_quick, member,
                      (unsigned long long)machine_height(replica_machine(started.replica)), status_text(status));
    assert_int_equal(status, STATUS_OK);
    replica_handover_start(started.replica);
    return started;
}

/* All of it, unless the newest block ended an epoch: then there is only its root. */
static struct record_snapshot state_of(struct replica *replica) {
    struct snapshot_hasher hasher;
    struct checkpoint checkpoint;
    machine_checkpoint(replica_machine(replica), &checkpoint);
    if (machine_next_roster(replica_machine(replica)) != NULL)
        return (struct record_snapshot){.height = checkpoint.height, .root = checkpoint.root};
    snapshot_hasher_init(&hasher);
    machine_save(replica_machine(replica), snapshot_hash_chunk, &hasher);
    return snapshot_hasher_record(&hasher, machine_height(replica_machine(replica)));
}

static void expect_same_lane(const struct replica *a, const struct replica *b, uint32_t member) {
    const struct lane *one = &a->lanes.lanes[member], *other = &b->lanes.lanes[member];
    struct cut_tip tips[2] = {lanes_tip(&a->lanes, member), lanes_tip(&b->lanes, member)};
    assert_int_equal(tips[0].seq, tips[1].seq);
    assert_true(hash_equal(&tips[0].hash, &tips[1].hash));
    assert_int_equal(one->base.seq, other->base.seq);
    assert_true(hash_equal(&one->base.hash, &other->base.hash));
    assert_int_equal(one->begun, other->begun);
    assert_int_equal(one->base_wall_us, other->base_wall_us);
    assert_int_equal(one->held, other->held);
    assert_int_equal(one->forgotten, other->forgotten);
    assert_int_equal(one->forked, other->forked);
    assert_int_equal(one->sealed, other->sealed);
    assert_memory_equal(one->history, other->history, LANE_HISTORY * sizeof *one->history);
    if (one->sealed) return; /* nobody asks any more what it had seen */
    assert_memory_equal(one->frontier, other->frontier, a->members * sizeof *one->frontier);
    assert_memory_equal(one->base_frontier, other->base_frontier, a->members * sizeof *one->base_frontier);
}

static void start_test_expect_same(const struct start_test_started *full, const struct start_test_started *quick) {
    const struct replica *a = full->replica, *b = quick->replica;
    struct record_snapshot states[2] = {state_of(full->replica), state_of(quick->replica)};
    assert_memory_equal(&states[0], &states[1], sizeof states[0]);
    assert_memory_equal(&a->roster, &b->roster, sizeof a->roster);
    assert_int_equal(agreement_view(a->agreement), agreement_view(b->agreement));
    assert_int_equal(agreement_final_height(a->agreement), agreement_final_height(b->agreement));
    assert_int_equal(a->certified.height, b->certified.height);
    assert_int_equal(a->pending.is_open, b->pending.is_open);
    assert_int_equal(a->abandoned.count, b->abandoned.count);
    assert_memory_equal(a->leftovers.of, b->leftovers.of, sizeof a->leftovers.of);
    assert_memory_equal(&a->executed_cut.sealed, &b->executed_cut.sealed, sizeof a->executed_cut.sealed);
    for (uint32_t m = 0; m < a->members; m++) {
        expect_same_lane(a, b, m);
        assert_int_equal(a->executed_cut.tips[m].seq, b->executed_cut.tips[m].seq);
        assert_int_equal(a->executed_cut.lives[m].begun, b->executed_cut.lives[m].begun);
        assert_int_equal(a->peers[m].proofs, b->peers[m].proofs);
    }
}

/* Returns whether a snapshot was there to begin with. */
static bool compare(struct test_cluster *cluster, uint32_t member) {
    struct memory_ledger *copy = memory_ledger_clone(cluster->nodes[member].ledger);
    struct start_test_started full = start_test_start(cluster, member, copy, false),
                              quick = start_test_start(cluster, member, copy, true);
    start_test_expect_same(&full, &quick);
    region_give(full.memory, cluster->replica_bytes);
    region_give(quick.memory, cluster->replica_bytes);
    memory_ledger_close(copy);
    return quick.height > 0;
}

/* --- what happened before --- */

struct start_test_story {
    struct test_cluster *cluster;
    struct prng prng;
    struct question_id questions[QUESTIONS];
    uint32_t told;
    uint32_t keys;                    /* handed out */
    uint32_t key_of[CLUSTER_MEMBERS]; /* kept ready, or the newest */
};

static uint32_t anybody(struct start_test_story *story) {
    return (uint32_t)prng_below(&story->prng, CLUSTER_MEMBERS);
}

static void start_test_tell(struct start_test_story *story) {
    char text[32];
    snprintf(text, sizeof text, "observation %u", story->told++ / 2);
    (void)cluster_tell(story->cluster, anybody(story), story->questions[prng_below(&story->prng, QUESTIONS)], text);
}

static void start_test_propose(struct start_test_story *story, struct reconfigure change) {
    change.epoch = cluster_status(story->cluster, 0).epoch;
    const struct item item = {.kind = ITEM_RECONFIGURE, .reconfigure = change};
    for (uint32_t m = 0; m < CLUSTER_MEMBERS; m++) (void)cluster_submit(story->cluster, m, &item, slice_of(NULL, 0));
    cluster_run(story->cluster, 2 * SECONDS);
}

/* What the daemon does with its files once the key to come is the one. */
static void start_test_take_keys(struct start_test_story *story) {
    for (uint32_t m = 0; m < CLUSTER_MEMBERS; m++) {
        struct cluster_node *node = &story->cluster->nodes[m];
        uint8_t secret[SECRET_BYTES], key[KEY_BYTES];
        if (!node->has_next_secret) continue;
        cluster_key(story->key_of[m], secret, key);
        if (memcmp(replica_roster(node->replica)->keys[m], key, KEY_BYTES) != 0) continue;
        memcpy(node->old_secret, node->secret, SECRET_BYTES);
        memcpy(node->secret, node->next_secret, SECRET_BYTES);
        node->has_old_secret = true;
        node->has_next_secret = false;
    }
}

static void change_key(struct start_test_story *story) {
    struct cluster_node *node = &story->cluster->nodes[anybody(story)];
    struct reconfigure change = {.change = CHANGE_KEY, .member = node->number};
    if (node->has_next_secret) return;
    story->key_of[node->number] = 40 + story->keys++;
    cluster_key(story->key_of[node->number], node->next_secret, change.key);
    node->has_next_secret = true;
    replica_set_next_secret(node->replica, node->next_secret);
    start_test_propose(story, change);
}

static void change_threshold(struct start_test_story *story) {
    uint32_t numerator = (uint32_t)prng_between(&story->prng, 70, 75);
    start_test_propose(story, (struct reconfigure){.change = CHANGE_THRESHOLD, .threshold = {numerator, 100}});
}

/* With nothing but its key: its lane begins again. A group of four bears one that has forgotten. */
static void lose_ledger(struct start_test_story *story) {
    uint32_t member = anybody(story);
    for (uint32_t m = 0; m < CLUSTER_MEMBERS; m++)
        if (cluster_status(story->cluster, m).forgetful) return;
    cluster_lose_ledger(story->cluster, member);
    cluster_run(story->cluster, 4 * SECONDS);
}

static void start_test_step(struct start_test_story *story) {
    uint64_t dice = prng_below(&story->prng, 40);
    start_test_take_keys(story);
    if (dice == 0) {
        change_key(story);
    } else if (dice == 1) {
        change_threshold(story);
    } else if (dice == 2) {
        lose_ledger(story);
    } else {
        start_test_tell(story);
        cluster_run(story->cluster, prng_below(&story->prng, 30000));
    }
}

static void start_test_tell_story(uint64_t seed) {
    struct start_test_story story = {.prng = prng_seeded(seed)};
    struct test_cluster *cluster = story.cluster =
        cluster_new_with(THRESHOLD_DEFAULT, CLUSTER_MEMBERS, 0, start_test_snapshots_often);
    uint32_t quick = 0;
    for (uint32_t i = 0; i < QUESTIONS; i++) story.questions[i] = cluster_ask(cluster, i, MODE_POOL, 20000);
    for (uint32_t i = 0; i < STEPS; i++) {
        start_test_step(&story);
        if (i % 10 == 9) quick += compare(cluster, anybody(&story));
    }
    assert_true(quick > 0);
    cluster_free(cluster);
}

static void any_history_then_both_ways_to_start_come_to_the_same(void **state) {
    (void)state;
    const uint64_t first = seed_of_run();
    for (uint64_t seed = first; seed < first + 12; seed++) {
        print_message("seed %llu\n", (unsigned long long)seed);
        start_test_tell_story(seed);
    }
}

static void tell_until(struct start_test_story *story, uint32_t snapshots) {
    struct record_snapshot first, newest;
    machine_snapshot(replica_machine(story->cluster->nodes[0].replica), &first);
    do {
        start_test_tell(story);
        cluster_run(story->cluster, 30000);
        machine_snapshot(replica_machine(story->cluster->nodes[0].replica), &newest);
    } while (newest.height < first.height + (uint64_t)snapshots * INTERVAL);
    cluster_run(story->cluster, 2 * SECONDS);
}

static void expect_both_ways(struct test_cluster *cluster) {
    for (uint32_t m = 0; m < CLUSTER_MEMBERS; m++) assert_true(compare(cluster, m));
}

/* The lane of the fifth forks, it is removed for that, and another member comes to its place. */
static void fork_removal_and_a_newcomer_then_the_same(void **state) {
    (void)state;
    static struct forged a, b;
    struct start_test_story story = {.prng = prng_seeded(7)};
    struct test_cluster *cluster = story.cluster =
        cluster_new_with(THRESHOLD_DEFAULT, 5, 0, start_test_snapshots_often);
    struct cluster_node *fifth = &cluster->nodes[4];
    for (uint32_t i = 0; i < QUESTIONS; i++) story.questions[i] = cluster_ask(cluster, i, MODE_POOL, 1000);
    assert_int_equal(cluster_tell(cluster, 4, story.questions[0], "honest"), STATUS_OK);
    cluster_settle(cluster, 20 * SECONDS);
    struct replica_lane tip = cluster_lane(cluster, 0, 4);
    forge(cluster, 4, &tip, CLUSTER_EPOCH_US + cluster->now_us, story.questions[0], "yes", &a);
    forge_sign(cluster, &a);
    forge(cluster, 4, &tip, CLUSTER_EPOCH_US + cluster->now_us, story.questions[0], "no", &b);
    forge_sign(cluster, &b);
    cluster_crash(cluster, 4);
    cluster_inject(cluster, 0, 4, &a.frame);
    cluster_inject(cluster, 1, 4, &b.frame);
    tell_until(&story, 2);
    assert_true(cluster_lane(cluster, 0, 4).sealed);
    expect_both_ways(cluster);
    fifth->is_removed = true;
    start_test_propose(&story, (struct reconfigure){.change = CHANGE_REMOVE, .member = 4});
    tell_until(&story, 2);
    expect_both_ways(cluster);
    struct reconfigure back = {.change = CHANGE_ADD, .member = 4, .name = slice_of_text("newcomer")};
    cluster_key(60, fifth->secret, back.key);
    start_test_propose(&story, back);
    assert_int_equal(cluster_status(cluster, 0).epoch, 2);
    cluster_forget(cluster, 4);
    fifth->is_removed = false;
    cluster_start(cluster, 4, MEMORY_NEW);
    tell_until(&story, 2);
    assert_int_equal(cluster_tell(cluster, 4, story.questions[0], "new here"), STATUS_OK);
    tell_until(&story, 2);
    expect_both_ways(cluster);
    cluster_free(cluster);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(fork_removal_and_a_newcomer_then_the_same),
        cmocka_unit_test(any_history_then_both_ways_to_start_come_to_the_same),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
