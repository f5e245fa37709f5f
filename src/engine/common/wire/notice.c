/* Notices of members' addresses: encode, sign, decode, verify.
 *
 * Invariant: the reader accepts exactly what the writers make of valid notices. */
#include "wire/notice.h"

#include "base/check.h"
#include "codec/cbor.h"
#include "crypto/ed25519.h"
#include "wire/field.h"

#define NOTICE_PREFIX "credimus/notice/1"

enum { NOTICE_FIELDS = 5, NOTICE_SIGNED_BYTES = sizeof NOTICE_PREFIX + HASH_BYTES + 4 + 8 + NOTICE_ADDRESS_BYTES };

/* An array of two, and the number 0. */
static const uint8_t notices_head[] = {0x82, 0x00};

bool notice_address_valid(struct slice address) {
    for (size_t i = 0; i < address.bytes; i++) {
        uint8_t byte = address.data[i], letter = byte | 0x20;
        bool is_mark = byte == '.' || byte == '-' || byte == '_' || byte == ':' || byte == '[' || byte == ']';
        if (!is_mark && !(byte >= '0' && byte <= '9') && !(letter >= 'a' && letter <= 'z')) return false;
    }
    return address.bytes < NOTICE_ADDRESS_BYTES;
}

static struct slice notice_signed(const struct notice *notice, const struct hash *chain,
                                  uint8_t buffer[NOTICE_SIGNED_BYTES]) {
    struct writer writer = writer_of(buffer, NOTICE_SIGNED_BYTES);
    writer_put_text(&writer, NOTICE_PREFIX);
    writer_put(&writer, chain->bytes, HASH_BYTES);
    writer_put_u32(&writer, notice->member);
    writer_put_u64(&writer, notice->serial);
    writer_put_text(&writer, notice->address);
    CHECK(!writer.overflowed);
    return writer_slice(&writer);
}

void notice_sign(struct notice *notice, const struct hash *chain, const uint8_t secret[SECRET_BYTES]) {
    uint8_t buffer[NOTICE_SIGNED_BYTES];
    memcpy(notice->key, secret + SECRET_BYTES - KEY_BYTES, KEY_BYTES);
    ed25519_sign(secret, notice_signed(notice, chain, buffer), notice->signature);
}

enum status notice_verify(const struct notice *notice, const struct hash *chain) {
    uint8_t buffer[NOTICE_SIGNED_BYTES];
    return ed25519_verify(notice->key, notice_signed(notice, chain, buffer), notice->signature);
}

bool notices_are_meant(struct slice bytes) {
    return bytes.bytes >= sizeof notices_head && memcmp(bytes.data, notices_head, sizeof notices_head) == 0;
}

void notices_put(struct writer *writer, uint32_t count) {
    writer_put(writer, notices_head, sizeof notices_head);
    cbor_put_array(writer, count);
}

void notice_put(struct writer *writer, const struct notice *notice) {
    cbor_put_array(writer, NOTICE_FIELDS);
    cbor_put_uint(writer, notice->member);
    cbor_put_bytes(writer, slice_of(notice->key, KEY_BYTES));
    cbor_put_uint(writer, notice->serial);
    field_put_optional_text(writer, slice_of_text(notice->address));
    cbor_put_bytes(writer, slice_of(notice->signature, SIGNATURE_BYTES));
}

enum status notices_open(struct slice bytes, struct notices *ret_notices) {
    if (!notices_are_meant(bytes)) return STATUS_BAD_FORMAT;
    struct notices notices = {
        .reader = reader_of(slice_of(bytes.data + sizeof notices_head, bytes.bytes - sizeof notices_head))};
    TRY(field_take_count(&notices.reader, MEMBERS_MAX, &notices.left));
    *ret_notices = notices;
    return STATUS_OK;
}

static enum status notice_take(struct reader *reader, struct notice *notice) {
    struct slice address;
    TRY(cbor_take_array_exactly(reader, NOTICE_FIELDS));
    TRY(field_take_u32(reader, MEMBERS_MAX - 1, &notice->member));
    TRY(cbor_take_bytes_exactly(reader, notice->key, KEY_BYTES));
    TRY(cbor_take_uint(reader, &notice->serial));
    TRY(field_take_optional_text(reader, &address));
    if (notice->serial == 0 || !notice_address_valid(address)) return STATUS_BAD_VALUE;
    if (address.bytes > 0) memcpy(notice->address, address.data, address.bytes);
    return cbor_take_bytes_exactly(reader, notice->signature, SIGNATURE_BYTES);
}

enum status notices_next(struct notices *notices, struct notice *ret_notice) {
    struct notice notice = {0};
    if (notices->left == 0) {
        TRY(reader_end(&notices->reader));
        return STATUS_NOT_FOUND;
    }
    TRY(notice_take(&notices->reader, &notice));
    if (notice.member < notices->least_member) return STATUS_BAD_VALUE;
    notices->least_member = notice.member + 1;
    notices->left--;
    *ret_notice = notice;
    return STATUS_OK;
}
