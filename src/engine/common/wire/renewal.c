/* Renewals: encode, sign, decode, verify (docs/trust/protocol.md 2).
 *
 * Invariant: a renewal signs a fixed-width, domain-separated encoding of chain, member, life and nonce. */
#include "wire/renewal.h"

#include "base/check.h"
#include "codec/cbor.h"
#include "crypto/ed25519.h"
#include "wire/field.h"
#include "wire/record.h"

#define RENEWAL_PREFIX "credimus/renewal/1"

enum {
    RENEWAL_FIELDS = 4,
    RECORD_FIELDS = 4,
    RENEWAL_PREFIX_BYTES = sizeof RENEWAL_PREFIX - 1,
    RENEWAL_SIGNED_BYTES = RENEWAL_PREFIX_BYTES + HASH_BYTES + 4 + 8 + 8,
};

static void renewal_signed_bytes(const struct renewal *renewal, const struct hash *chain,
                                 uint8_t ret_bytes[RENEWAL_SIGNED_BYTES]) {
    struct writer writer = writer_of(ret_bytes, RENEWAL_SIGNED_BYTES);
    writer_put_text(&writer, RENEWAL_PREFIX);
    writer_put(&writer, chain->bytes, HASH_BYTES);
    writer_put_u32(&writer, renewal->member);
    writer_put_u64(&writer, renewal->begun);
    writer_put_u64(&writer, renewal->nonce);
    CHECK(!writer.overflowed && writer.bytes == RENEWAL_SIGNED_BYTES);
}

void renewal_sign(struct renewal *renewal, const struct hash *chain, const uint8_t secret[SECRET_BYTES]) {
    uint8_t bytes[RENEWAL_SIGNED_BYTES];
    renewal_signed_bytes(renewal, chain, bytes);
    ed25519_sign(secret, slice_of(bytes, sizeof bytes), renewal->signature);
}

enum status renewal_verify(const struct renewal *renewal, const struct hash *chain, const struct keyring *keyring) {
    uint8_t bytes[RENEWAL_SIGNED_BYTES];
    if (!keyring_has(keyring, renewal->member)) return STATUS_UNKNOWN_MEMBER;
    renewal_signed_bytes(renewal, chain, bytes);
    return ed25519_verify(keyring->keys[renewal->member], slice_of(bytes, sizeof bytes), renewal->signature);
}

void renewal_put(struct writer *writer, const struct renewal *renewal) {
    cbor_put_array(writer, RENEWAL_FIELDS);
    cbor_put_uint(writer, renewal->member);
    cbor_put_uint(writer, renewal->begun);
    cbor_put_uint(writer, renewal->nonce);
    cbor_put_bytes(writer, slice_of(renewal->signature, SIGNATURE_BYTES));
}

enum status renewal_take(struct reader *reader, struct renewal *ret_renewal) {
    struct renewal renewal;
    TRY(cbor_take_array_exactly(reader, RENEWAL_FIELDS));
    TRY(field_take_u32(reader, MEMBERS_MAX - 1, &renewal.member));
    TRY(cbor_take_uint(reader, &renewal.begun));
    if (!seq_is_base(renewal.begun)) return STATUS_BAD_VALUE;
    TRY(cbor_take_uint(reader, &renewal.nonce));
    TRY(cbor_take_bytes_exactly(reader, renewal.signature, SIGNATURE_BYTES));
    *ret_renewal = renewal;
    return STATUS_OK;
}

void record_renewal_put(struct writer *writer, const struct renewal *renewal, uint64_t last, uint64_t next) {
    field_put_kind(writer, RECORD_FIELDS, RECORD_RENEWAL);
    renewal_put(writer, renewal);
    cbor_put_uint(writer, last);
    cbor_put_uint(writer, next);
}

enum status record_renewal_read(struct slice bytes, struct renewal *ret_renewal, uint64_t *ret_last,
                                uint64_t *ret_next) {
    struct reader reader = reader_of(bytes);
    struct renewal renewal;
    uint64_t last, next;
    TRY(field_take_kind(&reader, RECORD_FIELDS, RECORD_RENEWAL));
    TRY(renewal_take(&reader, &renewal));
    TRY(cbor_take_uint(&reader, &last));
    TRY(cbor_take_uint(&reader, &next));
    TRY(reader_end(&reader));
    if (!seq_is_base(next) || next <= last) return STATUS_BAD_VALUE;
    *ret_renewal = renewal;
    *ret_last = last;
    *ret_next = next;
    return STATUS_OK;
}
