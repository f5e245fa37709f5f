/* The door: what a member takes from its own clients. */
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>

#include <cmocka.h>

#include "base/prng.h"
#include "cluster.h"
#include "crypto/sha256.h"

static enum status submit_bytes(struct test_cluster *cluster, struct slice bytes, struct slice content,
                                uint64_t *ret_seq, uint32_t *ret_index) {
    struct cluster_node *node = &cluster->nodes[1];
    return replica_submit(node->replica, cluster_time(node), bytes, content, ret_seq, ret_index);
}

static enum status submit_test_submit(struct test_cluster *cluster, const struct item *item, struct slice content,
                                      uint64_t *ret_seq, uint32_t *ret_index) {
    uint8_t bytes[ITEM_BYTES_MAX];
    struct writer writer = writer_of(bytes, sizeof bytes);
    item_put(&writer, item);
    return submit_bytes(cluster, writer_slice(&writer), content, ret_seq, ret_index);
}

static enum status submit_test_tell(struct test_cluster *cluster, struct question_id question, const char *text) {
    struct item item = cluster_make_tell(question, text);
    uint64_t seq;
    uint32_t index;
    return submit_test_submit(cluster, &item, slice_of(NULL, 0), &seq, &index);
}

static void what_execution_would_refuse_then_refused_at_the_door(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new_by(RULES_NO_PANELS - 1);
    struct question_id question = cluster_ask(cluster, 1, MODE_POOL, 1000);
    struct question_id panel = cluster_ask(cluster, 1, MODE_PANEL, 1000000000);
    struct question_id unknown = {{1}};
    assert_int_equal(submit_test_tell(cluster, unknown, "seen"), STATUS_UNKNOWN_QUESTION);
    for (uint32_t m = 0; m < CLUSTER_MEMBERS; m++) {
        assert_int_equal(cluster_tell(cluster, m, question, "seen"), STATUS_OK);
        assert_int_equal(cluster_tell(cluster, m, panel, "seen"), STATUS_OK);
    }
    /* On its way, then executed: the answer is the same. */
    assert_int_equal(submit_test_tell(cluster, question, "seen"), STATUS_DUPLICATE_OBSERVATION);
    cluster_settle(cluster, 5000000);
    assert_int_equal(submit_test_tell(cluster, question, "seen"), STATUS_DUPLICATE_OBSERVATION);
    assert_int_equal(submit_test_tell(cluster, panel, "seen"), STATUS_SEALED);
    struct item retract = {.kind = ITEM_RETRACT};
    retract.retract.question = question;
    retract.retract.observation = slice_of_text("never seen");
    uint64_t seq;
    uint32_t index;
    assert_int_equal(submit_test_submit(cluster, &retract, slice_of(NULL, 0), &seq, &index),
                     STATUS_UNKNOWN_OBSERVATION);
    retract.retract.observation = slice_of_text("seen");
    assert_int_equal(submit_test_submit(cluster, &retract, slice_of(NULL, 0), &seq, &index), STATUS_OK);
    assert_int_equal(submit_test_submit(cluster, &retract, slice_of(NULL, 0), &seq, &index),
                     STATUS_UNKNOWN_OBSERVATION);
    cluster_turn(&cluster->nodes[1]);
    cluster_settle(cluster, 5000000);
    assert_int_equal(cluster->nodes[1].events[EVENT_REFUSED], 0);
    cluster_free(cluster);
}

static void told_and_retracted_in_one_breath_then_both_executed(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    struct question_id question = cluster_ask(cluster, 1, MODE_POOL, 1000);
    struct item retract = {.kind = ITEM_RETRACT};
    uint64_t seq;
    uint32_t index;
    retract.retract.question = question;
    retract.retract.observation = slice_of_text("seen");
    assert_int_equal(submit_test_tell(cluster, question, "seen"), STATUS_OK);
    assert_int_equal(submit_test_submit(cluster, &retract, slice_of(NULL, 0), &seq, &index), STATUS_OK);
    cluster_turn(&cluster->nodes[1]);
    cluster_settle(cluster, 5000000);
    assert_int_equal(cluster_items(cluster, 0, question), 0);
    assert_int_equal(cluster->nodes[1].events[EVENT_REFUSED], 0);
    cluster_free(cluster);
}

/* Two members close the same question at once: only execution can tell which one is late. */
static void refused_by_execution_then_the_owner_is_told_where(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 1000);
    struct item close = {.kind = ITEM_CLOSE};
    close.close.question = question;
    assert_int_equal(cluster_submit(cluster, 0, &close, slice_of(NULL, 0)), STATUS_OK);
    assert_int_equal(cluster_submit(cluster, 0, &close, slice_of(NULL, 0)), STATUS_QUESTION_CLOSED);
    cluster_run(cluster, 2500);
    assert_int_equal(cluster_tell(cluster, 1, question, "too late"), STATUS_OK);
    cluster_settle(cluster, 5000000);
    assert_int_equal(cluster->nodes[1].events[EVENT_REFUSED], 1);
    assert_int_equal(cluster->nodes[1].last[EVENT_REFUSED].status, STATUS_QUESTION_CLOSED);
    assert_int_equal(cluster->nodes[1].last[EVENT_REFUSED].seq, 1);
    assert_int_equal(cluster->nodes[1].last[EVENT_REFUSED].item, 0);
    assert_int_equal(cluster->nodes[0].events[EVENT_REFUSED], 0);
    cluster_free(cluster);
}

static void malformed_or_oversize_then_refused(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    struct question_id question = cluster_ask(cluster, 1, MODE_POOL, 1000);
    static uint8_t big[CONTENT_BYTES_MAX + 1];
    struct item item = cluster_make_tell(question, "seen");
    uint8_t bytes[ITEM_BYTES_MAX];
    struct writer writer = writer_of(bytes, sizeof bytes);
    uint64_t seq = 99;
    uint32_t index = 99;
    struct slice none = slice_of(NULL, 0);
    item_put(&writer, &item);
    assert_int_equal(submit_bytes(cluster, slice_of(bytes, writer.bytes - 1), none, &seq, &index), STATUS_TRUNCATED);
    assert_int_equal(submit_bytes(cluster, slice_of(bytes, writer.bytes + 1), none, &seq, &index),
                     STATUS_TRAILING_BYTES);
    assert_int_equal(submit_bytes(cluster, none, none, &seq, &index), STATUS_TRUNCATED);
    assert_int_equal(submit_test_submit(cluster, &item, slice_of(big, 5), &seq, &index), STATUS_BAD_HASH);
    item.tell.has_content = true;
    sha256_of(slice_of(big, sizeof big), &item.tell.content);
    assert_int_equal(submit_test_submit(cluster, &item, slice_of(big, sizeof big), &seq, &index), STATUS_TOO_LARGE);
    assert_int_equal(submit_test_submit(cluster, &item, slice_of(big, 5), &seq, &index), STATUS_BAD_HASH);
    assert_int_equal(seq, 99);
    assert_int_equal(index, 99);
    sha256_of(slice_of(big, CONTENT_BYTES_MAX), &item.tell.content);
    assert_int_equal(submit_test_submit(cluster, &item, slice_of(big, CONTENT_BYTES_MAX), &seq, &index), STATUS_OK);
    assert_int_equal(seq, 2);
    assert_int_equal(index, 0);
    cluster_turn(&cluster->nodes[1]);
    cluster_settle(cluster, 5000000);
    assert_int_equal(cluster_items(cluster, 0, question), 1);
    cluster_free(cluster);
}

static void all_or_nothing_then_a_refusal_takes_the_whole_back(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    struct question_id question = cluster_ask(cluster, 1, MODE_POOL, 1000);
    struct replica *replica = cluster->nodes[1].replica;
    assert_int_equal(submit_test_tell(cluster, question, "first"), STATUS_OK);
    struct replica_mark mark = replica_mark(replica);
    assert_int_equal(submit_test_tell(cluster, question, "second"), STATUS_OK);
    assert_int_equal(submit_test_tell(cluster, question, "third"), STATUS_OK);
    assert_int_equal(submit_test_tell(cluster, question, "first"), STATUS_DUPLICATE_OBSERVATION);
    replica_rewind(replica, mark);
    cluster_turn(&cluster->nodes[1]);
    cluster_settle(cluster, 5000000);
    assert_int_equal(cluster_items(cluster, 0, question), 1);
    assert_int_equal(submit_test_tell(cluster, question, "second"), STATUS_OK);
    replica_rewind(replica, replica_mark(replica));
    cluster_turn(&cluster->nodes[1]);
    cluster_settle(cluster, 5000000);
    assert_int_equal(cluster_items(cluster, 0, question), 2);
    cluster_free(cluster);
}

/* What was promised for each item, and whether it stands there. */
enum { PIECES = 10000 };
struct submit_test_promise {
    uint64_t seq;
    uint32_t index;
};

static void assert_kept_promises(struct test_cluster *cluster, const struct submit_test_promise *promises,
                                 uint32_t count) {
    struct replica_batch batch;
    struct item_cursor cursor;
    struct item item;
    struct slice bytes;
    uint32_t at = 0;
    for (uint64_t seq = 1; at < count; seq++) {
        static struct header header;
        struct hash hash;
        assert_int_equal(replica_batch(cluster->nodes[1].replica, 1, seq, &batch), STATUS_OK);
        assert_int_equal(header_read(batch.header, &cluster->chain, &header, &hash), STATUS_OK);
        assert_int_equal(items_open(batch.body, header.count, &cursor), STATUS_OK);
        for (uint32_t index = 0; items_next(&cursor, &item, &bytes) == STATUS_OK; index++) {
            if (item.kind != ITEM_TELL) continue;
            char text[32];
            (void)snprintf(text, sizeof text, "%u", at);
            assert_true(slice_equal(item.tell.observation, slice_of_text(text)));
            assert_int_equal(promises[at].seq, seq);
            assert_int_equal(promises[at++].index, index);
        }
    }
}

/* Half of the group is away, and a sensor tells one thing a request. Nothing gets final, so nothing leaves the lane. */
static void half_of_the_group_away_then_ten_thousand_single_pieces_are_taken(void **state) {
    (void)state;
    static struct submit_test_promise promises[PIECES];
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    struct question_id question = cluster_ask(cluster, 1, MODE_POOL, 1000);
    cluster_crash(cluster, 2);
    cluster_crash(cluster, 3);
    for (uint32_t i = 0; i < PIECES; i++) {
        char text[32];
        (void)snprintf(text, sizeof text, "%u", i);
        struct item item = cluster_make_tell(question, text);
        assert_int_equal(submit_test_submit(cluster, &item, slice_of(NULL, 0), &promises[i].seq, &promises[i].index),
                         STATUS_OK);
        cluster_turn(&cluster->nodes[1]);
    }
    struct replica_status status = cluster_status(cluster, 1);
    assert_in_range(status.outstanding, LANE_OUTSTANDING_MAX / 2, LANE_OUTSTANDING_MAX / 2 + 2);
    assert_int_equal(status.outstanding + status.waiting, PIECES);
    /* Others get to hold what waits, at longer and longer intervals. */
    cluster_run(cluster, 1100000);
    assert_int_equal(cluster_status(cluster, 1).waiting, 0);
    assert_true(cluster_lane(cluster, 0, 1).tip.seq > status.outstanding);
    /* A start that nobody can be asked about takes evidence, too. */
    cluster_crash(cluster, 1);
    cluster_start(cluster, 1, MEMORY_WHOLE);
    assert_int_equal(cluster_tell(cluster, 1, question, "after a restart"), STATUS_OK);
    cluster_start(cluster, 2, MEMORY_WHOLE);
    cluster_start(cluster, 3, MEMORY_WHOLE);
    cluster_settle(cluster, 60000000);
    assert_kept_promises(cluster, promises, PIECES);
    cluster_free(cluster);
}

/* Turns, crashes and time passing at random while there is no quorum, then it is back: each item stands where it was said, in
 * order, once. */
static void whatever_happens_meanwhile_then_items_stand_where_it_was_said(void **state) {
    (void)state;
    static struct submit_test_promise promises[PIECES];
    static uint8_t content[CONTENT_BYTES_MAX];
    for (uint64_t seed = 1; seed <= 4; seed++) {
        print_message("seed %llu\n", (unsigned long long)seed);
        struct prng prng = prng_seeded(seed);
        struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
        struct question_id question = cluster_ask(cluster, 0, MODE_POOL, 1000);
        cluster_crash(cluster, 2);
        cluster_crash(cluster, 3);
        uint32_t count = 0;
        for (uint32_t turn = 0; turn < 600; turn++) {
            for (uint64_t left = prng_below(&prng, 8); left > 0 && count < PIECES; left--) {
                char text[32];
                (void)snprintf(text, sizeof text, "%u", count);
                struct item item = cluster_make_tell(question, text);
                item.tell.has_content = prng_chance(&prng, 1, 4);
                struct slice bytes = slice_of(content, item.tell.has_content ? 1 + prng_below(&prng, 20000) : 0);
                if (item.tell.has_content) sha256_of(bytes, &item.tell.content);
                assert_int_equal(
                    submit_test_submit(cluster, &item, bytes, &promises[count].seq, &promises[count].index),
                    STATUS_OK);
                count++;
            }
            cluster_turn(&cluster->nodes[1]);
            if (prng_chance(&prng, 1, 50)) cluster_run(cluster, prng_below(&prng, 3000000));
            if (!prng_chance(&prng, 1, 100)) continue;
            cluster_crash(cluster, 1);
            cluster_start(cluster, 1, MEMORY_WHOLE);
        }
        assert_true(cluster_status(cluster, 1).outstanding < count);
        cluster_start(cluster, 2, MEMORY_WHOLE);
        cluster_start(cluster, 3, MEMORY_WHOLE);
        cluster_settle(cluster, 60000000);
        assert_int_equal(cluster_items(cluster, 3, question), count);
        assert_kept_promises(cluster, promises, count);
        cluster_free(cluster);
    }
}

/* A retract waits behind its tell, across a restart too. */
static void told_and_retracted_while_both_wait_then_both_executed_in_order(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    struct question_id question = cluster_ask(cluster, 1, MODE_POOL, 1000);
    struct item retract = {.kind = ITEM_RETRACT};
    cluster_crash(cluster, 2);
    cluster_crash(cluster, 3);
    for (uint32_t i = 0; i < LANE_OUTSTANDING_MAX; i++) {
        char text[32];
        (void)snprintf(text, sizeof text, "seen %u", i);
        assert_int_equal(cluster_tell(cluster, 1, question, text), STATUS_OK);
    }
    assert_int_equal(cluster_tell(cluster, 1, question, "seen"), STATUS_OK);
    cluster_crash(cluster, 1);
    cluster_start(cluster, 1, MEMORY_WHOLE);
    assert_int_equal(cluster_tell(cluster, 1, question, "seen"), STATUS_DUPLICATE_OBSERVATION);
    retract.retract.question = question;
    retract.retract.observation = slice_of_text("seen");
    assert_int_equal(cluster_submit(cluster, 1, &retract, slice_of(NULL, 0)), STATUS_OK);
    struct record_belief belief;
    assert_int_equal(replica_local_belief(cluster->nodes[1].replica, &question, &belief), STATUS_OK);
    assert_int_equal(belief.items, LANE_OUTSTANDING_MAX);
    cluster_start(cluster, 2, MEMORY_WHOLE);
    cluster_start(cluster, 3, MEMORY_WHOLE);
    cluster_settle(cluster, 60000000);
    assert_int_equal(cluster_items(cluster, 3, question), LANE_OUTSTANDING_MAX);
    assert_int_equal(cluster->nodes[1].events[EVENT_REFUSED], 0);
    cluster_free(cluster);
}

static void more_than_can_wait_then_busy_and_nothing_is_lost(void **state) {
    (void)state;
    static uint8_t content[CONTENT_BYTES_MAX];
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    struct question_id question = cluster_ask(cluster, 1, MODE_POOL, 1000);
    uint64_t seq, taken = 0;
    uint32_t index;
    for (enum status status = STATUS_OK; status == STATUS_OK; taken += status == STATUS_OK) {
        char text[32];
        (void)snprintf(text, sizeof text, "seen %u", (unsigned)taken);
        struct item item = cluster_make_tell(question, text);
        item.tell.has_content = true;
        sha256_of(slice_of(content, sizeof content), &item.tell.content);
        status = submit_test_submit(cluster, &item, slice_of(content, sizeof content), &seq, &index);
        assert_true(status == STATUS_OK || status == STATUS_BUSY);
    }
    assert_int_equal(taken, OWN_CONTENT_BYTES_MAX / CONTENT_BYTES_MAX);
    cluster_turn(&cluster->nodes[1]);
    assert_int_equal(cluster_tell(cluster, 1, question, "one more"), STATUS_OK);
    cluster_settle(cluster, 60000000);
    assert_int_equal(cluster_items(cluster, 3, question), taken + 1);
    cluster_free(cluster);
}

/* A ledger that lost its end has an item waiting that was in a batch since, which the others executed. */
static void said_before_the_ledger_lost_its_end_then_not_said_again(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    struct question_id question = cluster_ask(cluster, 1, MODE_POOL, 1000);
    const char *const texts[] = {"said before", "never left"};
    assert_int_equal(cluster_tell(cluster, 1, question, texts[0]), STATUS_OK);
    cluster_settle(cluster, 5000000);
    cluster_crash(cluster, 1);
    const struct replica_storage storage = cluster_ports(&cluster->nodes[1]).storage;
    for (uint64_t i = 0; i < 2; i++) {
        uint8_t bytes[ITEM_BYTES_MAX];
        struct writer writer = writer_of(bytes, sizeof bytes);
        struct item item = cluster_make_tell(question, texts[i]);
        item_put(&writer, &item);
        storage.persist_waiting(storage.context, 1000 + i, writer_slice(&writer), slice_of(NULL, 0));
    }
    assert_int_equal(memory_ledger_commit(cluster->nodes[1].ledger), STATUS_OK);
    cluster_start(cluster, 1, MEMORY_LOST);
    cluster_run(cluster, 10000000);
    cluster_settle(cluster, 5000000);
    assert_false(cluster_status(cluster, 1).lane_closed);
    assert_int_equal(cluster_status(cluster, 1).waiting, 0);
    assert_int_equal(cluster_items(cluster, 3, question), 2);
    assert_int_equal(cluster->nodes[1].events[EVENT_REFUSED], 0);
    cluster_free(cluster);
}

/* A row of the ledger that rotted is told, and no reason to forget the others. */
static void waiting_item_is_damaged_then_refused_alone(void **state) {
    (void)state;
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    uint8_t bytes[ITEM_BYTES_MAX];
    struct writer writer = writer_of(bytes, sizeof bytes);
    struct question_id question = {{1}};
    struct item item = cluster_make_tell(question, "seen");
    struct hash hash;
    struct slice content = slice_of_text("content");
    item.tell.has_content = true;
    sha256_of(content, &item.tell.content);
    item_put(&writer, &item);
    sha256_of(writer_slice(&writer), &hash);
    struct replica_config config = cluster->config;
    config.secret = cluster->nodes[0].secret;
    void *memory = mmap(NULL, cluster->replica_bytes, PROT_READ | PROT_WRITE,
                        MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
    assert_true(memory != MAP_FAILED);
    struct replica_ports ports = cluster_ports(&cluster->nodes[0]);
    struct replica *replica = replica_init(memory, cluster->replica_bytes, &config, &ports);
    bytes[3] ^= 1;
    assert_int_equal(replica_restore_waiting(replica, 1, &hash, writer_slice(&writer), content), STATUS_CORRUPT);
    bytes[3] ^= 1;
    assert_int_equal(replica_restore_waiting(replica, 2, &hash, writer_slice(&writer), slice_of_text("contend")),
                     STATUS_BAD_HASH);
    assert_int_equal(replica_restore_waiting(replica, 2, &hash, writer_slice(&writer), slice_of(NULL, 0)), STATUS_OK);
    struct replica_status status;
    replica_status(replica, &status);
    assert_int_equal(status.waiting, 1);
    assert_int_equal(munmap(memory, cluster->replica_bytes), 0);
    cluster_free(cluster);
}

/* More than one batch can hold is emitted as several, in one turn. */
static void more_than_a_batch_then_several(void **state) {
    (void)state;
    static uint8_t content[CONTENT_BYTES_MAX];
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    struct question_id question = cluster_ask(cluster, 1, MODE_POOL, 1000);
    uint64_t seq = 0, first_seq = 0;
    uint32_t index = 0;
    for (uint32_t i = 0; i < 100; i++) {
        char text[32];
        snprintf(text, sizeof text, "seen %u", i);
        struct item item = cluster_make_tell(question, text);
        item.tell.has_content = true;
        content[0] = (uint8_t)i;
        sha256_of(slice_of(content, sizeof content), &item.tell.content);
        assert_int_equal(submit_test_submit(cluster, &item, slice_of(content, sizeof content), &seq, &index),
                         STATUS_OK);
        if (i == 0) first_seq = seq;
    }
    assert_int_equal(seq, first_seq + 2);
    cluster_turn(&cluster->nodes[1]);
    assert_int_equal(cluster_lane(cluster, 1, 1).tip.seq, seq);
    cluster_settle(cluster, 5000000);
    assert_int_equal(cluster_items(cluster, 0, question), 100);
    cluster_free(cluster);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(what_execution_would_refuse_then_refused_at_the_door),
        cmocka_unit_test(told_and_retracted_in_one_breath_then_both_executed),
        cmocka_unit_test(refused_by_execution_then_the_owner_is_told_where),
        cmocka_unit_test(malformed_or_oversize_then_refused),
        cmocka_unit_test(all_or_nothing_then_a_refusal_takes_the_whole_back),
        cmocka_unit_test(half_of_the_group_away_then_ten_thousand_single_pieces_are_taken),
        cmocka_unit_test(whatever_happens_meanwhile_then_items_stand_where_it_was_said),
        cmocka_unit_test(told_and_retracted_while_both_wait_then_both_executed_in_order),
        cmocka_unit_test(more_than_can_wait_then_busy_and_nothing_is_lost),
        cmocka_unit_test(said_before_the_ledger_lost_its_end_then_not_said_again),
        cmocka_unit_test(waiting_item_is_damaged_then_refused_alone),
        cmocka_unit_test(more_than_a_batch_then_several),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
