/* Tests of wire/renewal.h. */
#include "wire/renewal.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>

#include <cmocka.h>

#include "sample.h"

struct signed_renewal {
    struct genesis genesis;
    struct hash chain;
    struct keyring keyring;
    struct renewal renewal;
};

static void sign_one(struct signed_renewal *ret) {
    uint8_t secret[SECRET_BYTES];
    uint8_t key[KEY_BYTES];
    sample_genesis(4, &ret->genesis);
    genesis_chain(&ret->genesis, &ret->chain);
    ret->keyring = sample_keyring(&ret->genesis);
    sample_key(2, secret, key);
    ret->renewal = (struct renewal){.member = 2, .begun = 3 * SEQ_STRIDE, .nonce = 77};
    renewal_sign(&ret->renewal, &ret->chain, secret);
}

static void signed_by_its_owner_then_verified_and_by_nobody_else(void **state) {
    (void)state;
    struct signed_renewal s;
    sign_one(&s);
    assert_int_equal(renewal_verify(&s.renewal, &s.chain, &s.keyring), STATUS_OK);
    struct renewal forged = s.renewal;
    forged.member = 1;
    assert_int_equal(renewal_verify(&forged, &s.chain, &s.keyring), STATUS_BAD_SIGNATURE);
    forged.member = 4;
    assert_int_equal(renewal_verify(&forged, &s.chain, &s.keyring), STATUS_UNKNOWN_MEMBER);
    forged = s.renewal;
    forged.begun += SEQ_STRIDE;
    assert_int_equal(renewal_verify(&forged, &s.chain, &s.keyring), STATUS_BAD_SIGNATURE);
    forged = s.renewal;
    forged.nonce++;
    assert_int_equal(renewal_verify(&forged, &s.chain, &s.keyring), STATUS_BAD_SIGNATURE);
    struct hash other = s.chain;
    other.bytes[0] ^= 1;
    assert_int_equal(renewal_verify(&s.renewal, &other, &s.keyring), STATUS_BAD_SIGNATURE);
}

static enum status renewal_round_trip(void *context, struct slice bytes, struct writer *ret_again) {
    (void)context;
    struct reader reader = reader_of(bytes);
    struct renewal renewal;
    TRY(renewal_take(&reader, &renewal));
    TRY(reader_end(&reader));
    renewal_put(ret_again, &renewal);
    return STATUS_OK;
}

static void any_renewal_then_one_encoding(void **state) {
    (void)state;
    struct prng prng = sample_prng();
    for (int i = 0; i < 50; i++) {
        uint8_t buffer[RENEWAL_BYTES_MAX];
        struct renewal renewal;
        sample_renewal(&prng, &renewal);
        struct writer writer = writer_of(buffer, sizeof buffer);
        renewal_put(&writer, &renewal);
        assert_int_equal(writer_status(&writer), STATUS_OK);
        sample_check_strict(writer_slice(&writer), renewal_round_trip, NULL);
    }
}

static void a_place_behind_which_no_life_begins_then_refused(void **state) {
    (void)state;
    uint8_t buffer[RENEWAL_BYTES_MAX];
    struct renewal renewal = {.begun = SEQ_STRIDE + 1}, taken;
    struct writer writer = writer_of(buffer, sizeof buffer);
    renewal_put(&writer, &renewal);
    struct reader reader = reader_of(writer_slice(&writer));
    assert_int_equal(renewal_take(&reader, &taken), STATUS_BAD_VALUE);
}

static enum status rewrite_record(void *context, struct slice bytes, struct writer *ret_again) {
    (void)context;
    struct renewal renewal;
    uint64_t last, next;
    TRY(record_renewal_read(bytes, &renewal, &last, &next));
    record_renewal_put(ret_again, &renewal, last, next);
    return STATUS_OK;
}

static void record_of_a_new_life_then_one_encoding_and_no_life_begins_in_the_last_one(void **state) {
    (void)state;
    struct prng prng = sample_prng();
    struct renewal renewal, taken;
    uint8_t buffer[RECORD_RENEWAL_BYTES_MAX];
    uint64_t last, next;
    sample_renewal(&prng, &renewal);
    struct writer writer = writer_of(buffer, sizeof buffer);
    record_renewal_put(&writer, &renewal, 700, 2 * SEQ_STRIDE);
    assert_int_equal(writer_status(&writer), STATUS_OK);
    sample_check_strict(writer_slice(&writer), rewrite_record, NULL);
    static const uint64_t refused[][2] = {{700, SEQ_STRIDE}, {2 * SEQ_STRIDE, 2 * SEQ_STRIDE}, {700, 1025}};
    for (size_t i = 0; i < sizeof refused / sizeof refused[0]; i++) {
        writer = writer_of(buffer, sizeof buffer);
        record_renewal_put(&writer, &renewal, refused[i][0], refused[i][1]);
        assert_int_equal(record_renewal_read(writer_slice(&writer), &taken, &last, &next), STATUS_BAD_VALUE);
    }
}

/* Nobody signs more than LANE_OUTSTANDING_MAX places ahead of what is executed. */
static void whatever_ended_then_the_next_life_begins_above_all_that_was_signed(void **state) {
    (void)state;
    struct prng prng = sample_prng();
    for (int i = 0; i < 10000; i++) {
        uint64_t last = i < 2000 ? (uint64_t)i : sample_u64(&prng) / 4;
        uint64_t next = seq_renewed(last);
        assert_true(next > last + LANE_OUTSTANDING_MAX && next <= last + LANE_OUTSTANDING_MAX + SEQ_STRIDE);
        assert_true(seq_is_base(next) && seq_is_first(next + 1));
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(signed_by_its_owner_then_verified_and_by_nobody_else),
        cmocka_unit_test(any_renewal_then_one_encoding),
        cmocka_unit_test(a_place_behind_which_no_life_begins_then_refused),
        cmocka_unit_test(record_of_a_new_life_then_one_encoding_and_no_life_begins_in_the_last_one),
        cmocka_unit_test(whatever_ended_then_the_next_life_begins_above_all_that_was_signed),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
