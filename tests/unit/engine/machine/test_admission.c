/* A small group's new key enters the roster only on its holder's word (machine/membership.h). */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include "machine/membership.h"

enum { ADMITTED_AT = 10, NEWCOMER = 9 };
static const struct hash admission_chain = {{7}};
static struct membership group;

static const uint8_t *admission_secret(uint32_t number, uint8_t ret_key[KEY_BYTES]) {
    static uint8_t secret[SECRET_BYTES];
    ed25519_from_seed((uint8_t[ED25519_SEED_BYTES]){(uint8_t)number}, secret, ret_key);
    return secret;
}

static void admission_found(struct membership *membership, uint32_t heads, uint32_t rules) {
    static struct genesis genesis;
    genesis = (struct genesis){.threshold = THRESHOLD_DEFAULT, .members = 5, .vacant = 5 - heads, .rules = rules};
    for (uint32_t m = 0; m < heads; m++) {
        snprintf(genesis.member_names[m], sizeof genesis.member_names[m], "m%u", (unsigned)m);
        admission_secret(m, genesis.keys[m]);
    }
    membership_init(membership, &genesis);
}

static enum status admission_say(uint32_t member, struct reconfigure change, uint64_t height) {
    change.epoch = group.roster.epoch;
    return membership_propose(&group, member, &change, (struct membership_moment){&admission_chain, height, height});
}

static void admission_all_say(struct reconfigure change) {
    for (uint32_t m = 0; m < group.roster.members && !group.is_decided; m++)
        if (roster_has(&group.roster, m)) assert_int_equal(admission_say(m, change, ADMITTED_AT), STATUS_OK);
}

static struct reconfigure admission_of_key(uint32_t place, uint32_t key) {
    struct reconfigure change = {.change = CHANGE_ADD, .member = place, .name = slice_of_text("new")};
    admission_secret(key, change.key);
    return change;
}

static struct reconfigure admission_ready(struct readiness_subject subject, uint32_t signer, uint64_t height) {
    uint8_t key[KEY_BYTES];
    return (struct reconfigure){.change = CHANGE_READY,
                                .readiness = readiness_sign(subject, height, admission_secret(signer, key))};
}

static void admitted_then_only_its_own_fresh_word_ends_the_epoch(void **state) {
    (void)state;
    for (uint32_t heads = 1; heads <= 3; heads++) {
        const struct readiness_subject right = {&admission_chain, 0, heads};
        const struct readiness_subject wrong[] = {
            {&(struct hash){{8}}, 0, heads}, {&admission_chain, 1, heads}, {&admission_chain, 0, 4}};
        const struct reconfigure ready = admission_ready(right, NEWCOMER, ADMITTED_AT);
        admission_found(&group, heads, RULES_NEWEST);
        assert_int_equal(admission_say(0, ready, 11), STATUS_NOT_FOUND);
        admission_all_say(admission_of_key(heads, NEWCOMER));
        for (size_t i = 0; i < 3; i++)
            assert_int_equal(admission_say(0, admission_ready(wrong[i], NEWCOMER, ADMITTED_AT), 11),
                             STATUS_BAD_SIGNATURE);
        assert_int_equal(admission_say(0, admission_ready(right, 0, ADMITTED_AT), 11), STATUS_BAD_SIGNATURE);
        assert_int_equal(admission_say(0, admission_ready(right, NEWCOMER, ADMITTED_AT - 1), 11), STATUS_STALE);
        assert_int_equal(admission_say(0, admission_ready(right, NEWCOMER, 11), 11), STATUS_STALE);
        assert_int_equal(admission_say(0, ready, ADMITTED_AT + READINESS_BLOCKS + 1), STATUS_STALE);
        assert_int_equal(admission_say(heads, ready, 11), STATUS_UNKNOWN_MEMBER);
        assert_false(group.is_decided);
        assert_int_equal(admission_say(0, ready, ADMITTED_AT + READINESS_BLOCKS), STATUS_OK);
        assert_true(group.is_decided);
        assert_int_equal(roster_heads(&group.next), heads + 1);
        assert_string_equal(group.next.names[heads], "new");
    }
}

static void four_members_then_a_newcomer_counts_at_once(void **state) {
    (void)state;
    admission_found(&group, 4, RULES_NEWEST);
    admission_all_say(admission_of_key(4, NEWCOMER));
    assert_true(group.is_decided);
    admission_found(&group, 4, RULES_SMALL_GROUPS - 1);
    assert_int_equal(admission_say(0, (struct reconfigure){.change = CHANGE_WITHDRAW}, 1), STATUS_OLDER_RULES);
    assert_int_equal(admission_say(0, (struct reconfigure){.change = CHANGE_REMOVE, .member = 1}, 1),
                     STATUS_BAD_VALUE);
}

static void withdrawn_replaced_or_lapsed_then_the_group_stays(void **state) {
    (void)state;
    const struct reconfigure ready =
        admission_ready((struct readiness_subject){&admission_chain, 0, 2}, NEWCOMER, ADMITTED_AT);
    for (int way = 0; way < 3; way++) {
        struct reconfigure admitted;
        admission_found(&group, 2, RULES_NEWEST);
        admission_all_say(admission_of_key(2, NEWCOMER));
        membership_expire(&group, ADMITTED_AT + ADMISSION_US - 1);
        assert_int_equal(membership_admitted(&group, &admitted), STATUS_OK);
        if (way == 0)
            assert_int_equal(admission_say(1, (struct reconfigure){.change = CHANGE_WITHDRAW}, 11), STATUS_OK);
        if (way == 1) assert_int_equal(admission_say(1, admission_of_key(2, NEWCOMER + 1), 11), STATUS_OK);
        if (way == 2) membership_expire(&group, ADMITTED_AT + ADMISSION_US);
        assert_int_equal(admission_say(0, ready, 12), STATUS_NOT_FOUND);
        /* The key is not used up, but what it said before is. */
        if (way == 2) assert_int_equal(admission_say(0, admission_of_key(2, NEWCOMER), 13), STATUS_OK);
        assert_int_equal(admission_say(1, admission_of_key(2, NEWCOMER), 13), STATUS_OK);
        assert_int_equal(admission_say(0, ready, 14), STATUS_STALE);
        assert_false(group.is_decided);
    }
}

static void admission_keep_chunk(void *context, struct slice chunk) { writer_put(context, chunk.data, chunk.bytes); }

static void admission_reload(uint32_t founders) {
    static uint8_t scratch[MEMBERSHIP_SCRATCH_BYTES], chunk[256], bytes[4096];
    struct writer writer = writer_of(bytes, sizeof bytes);
    struct outlet outlet;
    outlet_open(&outlet, chunk, sizeof chunk, admission_keep_chunk, &writer);
    uint64_t epoch = group.roster.epoch;
    membership_save(&group, scratch, &outlet);
    outlet_close(&outlet);
    struct reader reader = reader_of(writer_slice(&writer));
    admission_found(&group, founders, RULES_NEWEST);
    assert_int_equal(membership_load(&group, epoch, &reader), STATUS_OK);
    assert_int_equal(reader_end(&reader), STATUS_OK);
}

static bool admission_convicts_for_votes_in(uint64_t epoch) {
    uint8_t bytes[VOTE_BYTES_MAX];
    struct writer writer = writer_of(bytes, sizeof bytes);
    vote_put(&writer, &(struct vote){.epoch = epoch, .view = 1, .kind = VOTE_NULLIFY});
    bool convicts = membership_convicts(&group, &(struct proof){.kind = PROOF_VOTE, .a = writer_slice(&writer)});
    assert_int_equal(convicts, membership_votes_bind(&group, epoch));
    return convicts;
}

static void grown_through_snapshots_then_only_later_votes_bind(void **state) {
    (void)state;
    admission_found(&group, 3, RULES_NEWEST);
    assert_false(admission_convicts_for_votes_in(0));
    assert_true(membership_convicts(&group, &(struct proof){.kind = PROOF_FORK, .at = 1}));
    admission_all_say(admission_of_key(3, NEWCOMER));
    admission_reload(3);
    assert_int_equal(group.admission.until_us, ADMITTED_AT + ADMISSION_US);
    assert_int_equal(
        admission_say(1, admission_ready((struct readiness_subject){&admission_chain, 0, 3}, NEWCOMER, 11), 12),
        STATUS_OK);
    membership_begin(&group);
    admission_reload(3);
    assert_false(admission_convicts_for_votes_in(0));
    assert_true(admission_convicts_for_votes_in(1));
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(admitted_then_only_its_own_fresh_word_ends_the_epoch),
        cmocka_unit_test(four_members_then_a_newcomer_counts_at_once),
        cmocka_unit_test(withdrawn_replaced_or_lapsed_then_the_group_stays),
        cmocka_unit_test(grown_through_snapshots_then_only_later_votes_bind),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
