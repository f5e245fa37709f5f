/* One faulty member, whose key signs by hand, among honest ones. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include "cluster.h"
#include "codec/cbor.h"
#include "crypto/sha256.h"
#include "wire/proof.h"

enum { LIAR = 3, FIFTH = 4 };
#define SECOND  UINT64_C(1000000)
#define NOTHING slice_of(NULL, 0)

static struct test_cluster *cluster;
static struct question_id question;
static struct forged batch, rival;

/* The liar's own replica is down. */
static void faulty_begin(uint32_t members, uint32_t vacant) {
    cluster = cluster_new_with(THRESHOLD_DEFAULT, members, vacant, NULL);
    question = cluster_ask(cluster, LIAR, MODE_POOL, 1000);
    cluster_crash(cluster, LIAR);
}

/* Every honest lane must still be ordered and certified. */
static void faulty_end(void) {
    uint64_t before = cluster_items(cluster, 0, question);
    for (uint32_t m = 0; m < LIAR; m++) assert_int_equal(cluster_tell(cluster, m, question, "last"), STATUS_OK);
    cluster_run(cluster, 5 * SECOND);
    assert_int_equal(cluster_items(cluster, 0, question), before + LIAR);
    assert_int_equal(cluster_status(cluster, 0).certified_height, cluster_height(cluster, 0));
    cluster_free(cluster);
}

static void faulty_send(const struct frame *frame) {
    for (uint32_t m = 0; m < LIAR; m++) cluster_inject(cluster, m, LIAR, frame);
}

static void faulty_draft(uint32_t member, const char *text, struct forged *ret_batch) {
    const struct replica_lane lane = cluster_lane(cluster, 0, member);
    forge(cluster, member, &lane, CLUSTER_EPOCH_US + cluster->now_us, question, text, ret_batch);
}

static void faulty_send_dep(uint32_t member, uint64_t seq) {
    faulty_draft(LIAR, NULL, &batch);
    batch.header.deps[batch.header.deps_count++] = (struct tip){member, seq, {{1}}};
    forge_sign(cluster, &batch);
    faulty_send(&batch.frame);
}

static void faulty_renew(uint64_t begun) {
    struct frame frame = {.type = FRAME_RENEWAL, .renewal = {.member = LIAR, .begun = begun, .nonce = 1}};
    renewal_sign(&frame.renewal, &cluster->chain, cluster->nodes[LIAR].secret);
    faulty_send(&frame);
    cluster_run(cluster, SECOND);
}

static void faulty_propose(enum change change, uint32_t member) {
    struct item item = {
        .kind = ITEM_RECONFIGURE,
        .reconfigure = {.epoch = cluster_status(cluster, 0).epoch, .change = change, .member = member}};
    if (change == CHANGE_ADD) item.reconfigure.name = slice_of_text("newcomer");
    if (change != CHANGE_REMOVE) cluster_key(CLUSTER_PLACES, cluster->nodes[member].secret, item.reconfigure.key);
    for (uint32_t m = 0; m < cluster->places; m++)
        if (cluster->nodes[m].replica != NULL)
            assert_int_equal(cluster_submit(cluster, m, &item, NOTHING), STATUS_OK);
}

static void faulty_change(enum change change, uint32_t member) {
    uint64_t epoch = cluster_status(cluster, 0).epoch;
    faulty_propose(change, member);
    cluster_run(cluster, 3 * SECOND);
    assert_int_equal(cluster_status(cluster, 0).epoch, epoch + 1);
}

static void a_batch_where_a_life_begins_is_no_rival(void **state) {
    (void)state;
    faulty_begin(4, 0);
    faulty_renew(0);
    faulty_draft(LIAR, NULL, &batch);
    assert_int_equal(--batch.header.seq, SEQ_STRIDE);
    forge_sign(cluster, &batch);
    faulty_send(&batch.frame);
    faulty_end();
}

static void a_key_cannot_renew_the_lane_of_its_successor(void **state) {
    (void)state;
    faulty_begin(4, 0);
    faulty_renew(seq_base(1));
    faulty_change(CHANGE_KEY, LIAR);
    faulty_end();
}

static bool faulty_starves_first(void *context, uint32_t from, uint32_t to, const struct frame *frame) {
    (void)context;
    (void)from;
    return to != 0 || frame->type != FRAME_BATCH;
}

/* The renewal would be void if the block before it ended the epoch. */
static void a_final_renewal_does_not_excuse_a_future_date(void **state) {
    (void)state;
    faulty_begin(4, 0);
    cluster_start(cluster, LIAR, MEMORY_WHOLE);
    cluster->carries = faulty_starves_first;
    assert_int_equal(cluster_tell(cluster, 1, question, "withheld"), STATUS_OK);
    cluster_run(cluster, 3 * SECOND);
    faulty_renew(0);
    cluster_run(cluster, 2 * SECOND);
    assert_int_equal(cluster_status(cluster, 0).finalized_height, cluster_height(cluster, 1));
    faulty_draft(LIAR, NULL, &batch);
    batch.header.wall_us += 1000 * SECOND;
    forge_sign(cluster, &batch);
    faulty_send(&batch.frame);
    assert_int_equal(cluster_lane(cluster, 0, LIAR).tip.seq, 1);
    cluster_free(cluster);
}

static bool faulty_loses_last_signature(void *context, uint32_t from, uint32_t to, const struct frame *frame) {
    (void)context;
    (void)to;
    return from != FIFTH || frame->type != FRAME_ATTESTATION;
}

static void a_leaving_member_completes_the_handover(void **state) {
    (void)state;
    for (int is_lost = 0; is_lost < 2; is_lost++) {
        struct slice handover;
        faulty_begin(5, 0);
        if (is_lost) cluster->carries = faulty_loses_last_signature;
        faulty_change(CHANGE_REMOVE, FIFTH);
        assert_int_equal(replica_handover(cluster->nodes[0].replica, 0, &handover), STATUS_OK);
        assert_null(replica_parting_roster(cluster->nodes[0].replica));
        faulty_end();
    }
}

static void deps_on_a_place_that_is_being_filled_block_nobody(void **state) {
    (void)state;
    for (uint64_t epoch = 0; epoch < 4; epoch++) {
        faulty_begin(5, 0);
        faulty_change(CHANGE_REMOVE, FIFTH);
        cluster_crash(cluster, FIFTH);
        faulty_propose(CHANGE_ADD, FIFTH);
        for (uint64_t i = 1; i < 200 && cluster_status(cluster, 0).epoch == 1; i++) {
            faulty_send_dep(FIFTH, seq_base(epoch) + i);
            cluster_run(cluster, CLUSTER_DELAY_US);
        }
        cluster_forget(cluster, FIFTH);
        cluster_start(cluster, FIFTH, MEMORY_NEW);
        faulty_end();
    }
}

static void a_false_dep_counts_as_met_once_snapshots_lack_its_hash(void **state) {
    (void)state;
    faulty_begin(4, 0);
    cluster->lies = true; /* spares the harness its quadratic checks */
    for (uint32_t seq = 1; seq <= MACHINE_LANE_HASHES + 1; seq++) {
        char text[16];
        assert_int_equal(cluster_lane(cluster, 1, LIAR).tip.seq > 1,
                         cluster_lane(cluster, 1, 0).committed_seq > MACHINE_LANE_HASHES);
        (void)snprintf(text, sizeof text, "%u", seq);
        assert_int_equal(cluster_tell(cluster, 0, question, text), STATUS_OK);
        if (seq == 1) faulty_send_dep(0, 1);
        if (seq % 64 == 0) cluster_run(cluster, SECOND / 20);
    }
    cluster_run(cluster, SECOND);
    assert_int_equal(cluster_lane(cluster, 1, LIAR).committed_seq, 2);
    faulty_end();
}

static void only_a_fork_within_the_range_of_a_key_seals_its_lane(void **state) {
    (void)state;
    const uint64_t seqs[] = {2, seq_base(1), seq_base(2) + 1, seq_base(1) + 1};
    faulty_begin(4, 0);
    faulty_change(CHANGE_KEY, LIAR);
    for (size_t i = 0; i < sizeof seqs / sizeof *seqs; i++) {
        static uint8_t bytes[PROOF_BYTES_MAX];
        struct writer writer = writer_of(bytes, sizeof bytes);
        assert_false(cluster_lane(cluster, 0, LIAR).forked);
        faulty_draft(LIAR, "one", &batch);
        faulty_draft(LIAR, "other", &rival);
        batch.header.seq = rival.header.seq = seqs[i];
        forge_sign(cluster, &batch);
        forge_sign(cluster, &rival);
        proof_put(&writer, PROOF_FORK, batch.frame.batch.header, rival.frame.batch.header);
        faulty_send(&(struct frame){.type = FRAME_PROOF, .proof = writer_slice(&writer)});
        cluster_run(cluster, SECOND);
    }
    assert_true(cluster_lane(cluster, 0, LIAR).sealed);
    faulty_end();
}

static void a_badly_signed_copy_is_charged_to_its_sender_and_not_relayed(void **state) {
    (void)state;
    struct replica_peer peer;
    uint64_t charged = 0;
    faulty_begin(4, 0);
    faulty_draft(LIAR, NULL, &batch);
    forge_sign(cluster, &batch);
    faulty_send(&batch.frame);
    cluster_run(cluster, SECOND);
    uint64_t sent = cluster->frames[FRAME_BATCH];
    batch.header_bytes[batch.header_size - SIGNATURE_BYTES] ^= 1;
    faulty_send(&batch.frame);
    assert_int_equal(cluster->frames[FRAME_BATCH], sent);
    for (uint32_t m = 0; m < LIAR; m++) {
        replica_peer(cluster->nodes[m].replica, LIAR, &peer);
        charged += peer.forged;
    }
    assert_true(charged > 0);
    faulty_end();
}

static void an_attestation_of_six_eighths_stays_out_of_the_certificate(void **state) {
    (void)state;
    struct frame frame = {.type = FRAME_ATTESTATION};
    struct replica_share share;
    faulty_begin(4, 0);
    assert_int_equal(cluster_tell(cluster, 0, question, "first"), STATUS_OK);
    cluster_run(cluster, SECOND);
    for (uint32_t times = 2; times > 0; times--) {
        frame.attestation.checkpoint = cluster_status(cluster, 0).checkpoint;
        frame.attestation.checkpoint.threshold = (struct threshold){3 * times, 4 * times};
        checkpoint_sign(&frame.attestation.checkpoint, &cluster->chain, cluster->nodes[LIAR].secret,
                        frame.attestation.signature);
        faulty_send(&frame);
        replica_share(cluster->nodes[0].replica, cluster_height(cluster, 0), &share);
        assert_int_equal(member_set_has(&share.signers, LIAR), times == 1);
    }
    faulty_end();
}

static void stripped_contents_are_taken_from_a_later_copy(void **state) {
    (void)state;
    const struct slice file = slice_of_text("the supporting file");
    struct replica_batch own;
    struct slice header, body, contents;
    faulty_begin(4, 0);
    struct item item = cluster_make_tell(question, "with a file");
    item.tell.has_content = true;
    sha256_of(file, &item.tell.content);
    assert_int_equal(cluster_submit(cluster, 0, &item, file), STATUS_OK);
    assert_int_equal(replica_batch(cluster->nodes[0].replica, 0, 1, &own), STATUS_OK);
    cluster_inject(cluster, 1, LIAR,
                   &(struct frame){.type = FRAME_BATCH, .batch = {.header = own.header, .body = own.body}});
    cluster_run(cluster, SECOND);
    assert_int_equal(memory_ledger_read_batch(cluster->nodes[1].ledger, &own.hash, &header, &body, &contents),
                     STATUS_OK);
    assert_true(contents.bytes > file.bytes);
    faulty_end();
}

static void faulty_send_changes(uint32_t count) {
    static uint8_t bytes[BATCH_BYTES_MAX];
    struct writer body = writer_of(bytes, sizeof bytes);
    cbor_put_array(&body, count);
    for (uint32_t i = 0; i < count; i++)
        item_put(&body, &(struct item){.kind = ITEM_RECONFIGURE, .reconfigure.change = CHANGE_REMOVE});
    faulty_draft(LIAR, NULL, &batch);
    batch.header.count = count;
    batch.header.bytes = (uint32_t)body.bytes;
    assert_int_equal(items_check(writer_slice(&body), count, &batch.header.root), STATUS_OK);
    forge_sign(cluster, &batch);
    batch.frame.batch.body = writer_slice(&body);
    faulty_send(&batch.frame);
}

static void too_many_proposals_are_refused_and_their_sender_pays(void **state) {
    (void)state;
    faulty_begin(4, 0);
    faulty_send_changes(BATCH_CHANGES_MAX + 1);
    assert_int_equal(cluster_lane(cluster, 0, LIAR).tip.seq, 1);
    faulty_send_changes(BATCH_CHANGES_MAX);
    assert_int_equal(cluster_lane(cluster, 0, LIAR).tip.seq, 2);
    for (int i = 0; i < 5; i++) faulty_send_changes(BATCH_ITEMS_MAX / 8);
    assert_int_equal(cluster->nodes[0].events[EVENT_PEER_IGNORED], 1);
    faulty_end();
}

static void an_honest_member_spreads_its_proposals_over_batches(void **state) {
    (void)state;
    faulty_begin(4, 0);
    for (uint32_t i = 0; i <= BATCH_CHANGES_MAX; i++) {
        uint8_t bytes[ITEM_BYTES_MAX];
        struct writer writer = writer_of(bytes, sizeof bytes);
        struct replica_place place;
        item_put(&writer, &(struct item){.kind = ITEM_RECONFIGURE,
                                         .reconfigure = {.change = CHANGE_THRESHOLD, .threshold = {4 + i, 5 + i}}});
        assert_int_equal(replica_submit(cluster->nodes[0].replica, cluster_time(&cluster->nodes[0]),
                                        writer_slice(&writer), NOTHING, &place.seq, &place.index),
                         STATUS_OK);
        assert_int_equal(place.index, i % BATCH_CHANGES_MAX);
    }
    faulty_end();
}

static void a_replayed_void_batch_does_not_undo_a_retraction(void **state) {
    (void)state;
    faulty_begin(4, 0);
    cluster_start(cluster, LIAR, MEMORY_WHOLE);
    cluster_run(cluster, SECOND);
    question = cluster_ask(cluster, 1, MODE_POOL, 1000 * SECOND);
    faulty_draft(0, "forgotten", &batch);
    forge_sign(cluster, &batch);
    cluster_lose_ledger(cluster, 0);
    cluster_run(cluster, 5 * SECOND);
    cluster_inject(cluster, 0, LIAR, &batch.frame);
    cluster_run(cluster, SECOND);
    const struct item retract = {.kind = ITEM_RETRACT,
                                 .retract = {.question = question, .observation = slice_of_text("forgotten")}};
    assert_int_equal(cluster_submit(cluster, 0, &retract, NOTHING), STATUS_OK);
    cluster_run(cluster, SECOND);
    cluster_inject(cluster, 0, LIAR, &batch.frame);
    cluster_run(cluster, SECOND);
    assert_int_equal(cluster_items(cluster, 0, question), 0);
    faulty_end();
}

static void a_newcomer_names_the_batches_that_it_has_seen(void **state) {
    (void)state;
    faulty_begin(4, 1);
    faulty_change(CHANGE_ADD, FIFTH);
    cluster_start(cluster, FIFTH, MEMORY_NEW);
    cluster_run(cluster, 3 * SECOND);
    assert_int_equal(cluster_tell(cluster, FIFTH, question, "first"), STATUS_OK);
    cluster_run(cluster, SECOND);
    assert_int_equal(machine_lane_seen(replica_machine(cluster->nodes[0].replica), FIFTH, LIAR), 1);
    faulty_end();
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_batch_where_a_life_begins_is_no_rival),
        cmocka_unit_test(a_key_cannot_renew_the_lane_of_its_successor),
        cmocka_unit_test(a_final_renewal_does_not_excuse_a_future_date),
        cmocka_unit_test(a_leaving_member_completes_the_handover),
        cmocka_unit_test(deps_on_a_place_that_is_being_filled_block_nobody),
        cmocka_unit_test(a_false_dep_counts_as_met_once_snapshots_lack_its_hash),
        cmocka_unit_test(only_a_fork_within_the_range_of_a_key_seals_its_lane),
        cmocka_unit_test(a_badly_signed_copy_is_charged_to_its_sender_and_not_relayed),
        cmocka_unit_test(an_attestation_of_six_eighths_stays_out_of_the_certificate),
        cmocka_unit_test(stripped_contents_are_taken_from_a_later_copy),
        cmocka_unit_test(too_many_proposals_are_refused_and_their_sender_pays),
        cmocka_unit_test(an_honest_member_spreads_its_proposals_over_batches),
        cmocka_unit_test(a_replayed_void_batch_does_not_undo_a_retraction),
        cmocka_unit_test(a_newcomer_names_the_batches_that_it_has_seen),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
