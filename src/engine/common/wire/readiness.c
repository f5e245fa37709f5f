#include "wire/readiness.h"

#include "base/check.h"
#include "codec/cbor.h"

#define READINESS_PREFIX "credimus/ready/1"

enum { READINESS_FIELDS = 2, READINESS_SIGNED_BYTES = sizeof READINESS_PREFIX - 1 + HASH_BYTES + 8 + 4 + 8 };

static struct slice readiness_signed_bytes(struct readiness_subject subject, uint64_t height,
                                           uint8_t buffer[READINESS_SIGNED_BYTES]) {
    struct writer writer = writer_of(buffer, READINESS_SIGNED_BYTES);
    writer_put_text(&writer, READINESS_PREFIX);
    writer_put(&writer, subject.chain->bytes, HASH_BYTES);
    writer_put_u64(&writer, subject.epoch);
    writer_put_u32(&writer, subject.place);
    writer_put_u64(&writer, height);
    CHECK(!writer.overflowed && writer.bytes == READINESS_SIGNED_BYTES);
    return writer_slice(&writer);
}

struct readiness readiness_sign(struct readiness_subject subject, uint64_t height,
                                const uint8_t secret[SECRET_BYTES]) {
    uint8_t buffer[READINESS_SIGNED_BYTES];
    struct readiness readiness = {.height = height};
    ed25519_sign(secret, readiness_signed_bytes(subject, height, buffer), readiness.signature);
    return readiness;
}

enum status readiness_verify(const struct readiness *readiness, struct readiness_subject subject,
                             const uint8_t key[KEY_BYTES]) {
    uint8_t buffer[READINESS_SIGNED_BYTES];
    return ed25519_verify(key, readiness_signed_bytes(subject, readiness->height, buffer), readiness->signature);
}

void readiness_put(struct writer *writer, const struct readiness *readiness) {
    cbor_put_array(writer, READINESS_FIELDS);
    cbor_put_uint(writer, readiness->height);
    cbor_put_bytes(writer, slice_of(readiness->signature, SIGNATURE_BYTES));
}

enum status readiness_take(struct reader *reader, struct readiness *ret_readiness) {
    struct readiness readiness;
    TRY(cbor_take_array_exactly(reader, READINESS_FIELDS));
    TRY(cbor_take_uint(reader, &readiness.height));
    TRY(cbor_take_bytes_exactly(reader, readiness.signature, SIGNATURE_BYTES));
    if (readiness.height == 0) return STATUS_BAD_VALUE;
    *ret_readiness = readiness;
    return STATUS_OK;
}
