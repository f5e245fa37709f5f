#include "wire/presence.h"

#include "base/check.h"
#include "codec/cbor.h"
#include "wire/field.h"

#define PRESENCE_PREFIX "credimus/presence/1"

enum {
    KNOCK_FIELDS = 1,
    PRESENCE_FIELDS = 8,
    PRESENCE_SIGNED_BYTES = sizeof PRESENCE_PREFIX - 1 + HASH_BYTES + 4 + 2 + 4 * 8
};

static struct slice presence_signed_bytes(const struct presence *presence, const struct hash *chain,
                                          uint8_t buffer[PRESENCE_SIGNED_BYTES]) {
    struct writer writer = writer_of(buffer, PRESENCE_SIGNED_BYTES);
    writer_put_text(&writer, PRESENCE_PREFIX);
    writer_put(&writer, chain->bytes, HASH_BYTES);
    writer_put_u32(&writer, presence->member);
    writer_put_u8(&writer, (uint8_t)presence->step);
    writer_put_u8(&writer, (uint8_t)presence->rank);
    writer_put_u64(&writer, presence->run);
    writer_put_u64(&writer, presence->stamp_us);
    writer_put_u64(&writer, presence->heard_run);
    writer_put_u64(&writer, presence->heard_stamp_us);
    CHECK(!writer.overflowed && writer.bytes == PRESENCE_SIGNED_BYTES);
    return writer_slice(&writer);
}

void presence_sign(struct presence *presence, const struct hash *chain, const uint8_t secret[SECRET_BYTES]) {
    uint8_t buffer[PRESENCE_SIGNED_BYTES];
    ed25519_sign(secret, presence_signed_bytes(presence, chain, buffer), presence->signature);
}

enum status presence_verify(const struct presence *presence, const struct hash *chain, const uint8_t key[KEY_BYTES]) {
    uint8_t buffer[PRESENCE_SIGNED_BYTES];
    return ed25519_verify(key, presence_signed_bytes(presence, chain, buffer), presence->signature);
}

void presence_put(struct writer *writer, const struct presence *presence) {
    cbor_put_array(writer, presence->step == PRESENCE_KNOCK ? KNOCK_FIELDS : PRESENCE_FIELDS);
    cbor_put_uint(writer, presence->member);
    if (presence->step == PRESENCE_KNOCK) return;
    cbor_put_uint(writer, presence->step);
    cbor_put_uint(writer, presence->rank);
    cbor_put_uint(writer, presence->run);
    cbor_put_uint(writer, presence->stamp_us);
    cbor_put_uint(writer, presence->heard_run);
    cbor_put_uint(writer, presence->heard_stamp_us);
    cbor_put_bytes(writer, slice_of(presence->signature, SIGNATURE_BYTES));
}

static enum status presence_take_signed(struct reader *reader, struct presence *presence) {
    uint32_t step, rank;
    TRY(field_take_u32(reader, PRESENCE_LAST, &step));
    TRY(field_take_u32(reader, RANK_WORKING, &rank));
    TRY(cbor_take_uint(reader, &presence->run));
    TRY(cbor_take_uint(reader, &presence->stamp_us));
    TRY(cbor_take_uint(reader, &presence->heard_run));
    TRY(cbor_take_uint(reader, &presence->heard_stamp_us));
    TRY(cbor_take_bytes_exactly(reader, presence->signature, SIGNATURE_BYTES));
    presence->step = (enum presence_step)step;
    presence->rank = (enum presence_rank)rank;
    return step != PRESENCE_KNOCK && presence->run != 0 ? STATUS_OK : STATUS_BAD_VALUE;
}

enum status presence_take(struct reader *reader, struct presence *ret_presence) {
    struct presence presence = {0};
    uint64_t fields;
    TRY(cbor_take_array(reader, &fields));
    if (fields != KNOCK_FIELDS && fields != PRESENCE_FIELDS) return STATUS_BAD_FORMAT;
    TRY(field_take_u32(reader, MEMBERS_MAX - 1, &presence.member));
    if (fields == PRESENCE_FIELDS) TRY(presence_take_signed(reader, &presence));
    *ret_presence = presence;
    return STATUS_OK;
}
