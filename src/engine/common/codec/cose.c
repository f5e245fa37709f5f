/* COSE_Sign1 (RFC 9052 sections 4.2 and 4.4). Invariant: reading and writing again reproduces the same bytes. */
#include "codec/cose.h"

#include "base/check.h"
#include "codec/cbor.h"

/* Header parameters of RFC 9052 table 3, and the numbers of the algorithms. */
enum { HEADER_ALGORITHM = 1, HEADER_KEY_ID = 4, ALGORITHM_EDDSA = -8, ALGORITHM_ED25519 = -19 };

enum { KEY_ID_BYTES = 2, PROTECTED_BYTES = 7 };

void cose_put_signer(struct writer *writer, enum cose_algorithm algorithm, uint32_t member) {
    CHECK(member <= COSE_MEMBER_MAX && algorithm <= COSE_ED25519);
    uint8_t key_id[KEY_ID_BYTES] = {(uint8_t)(member >> 8), (uint8_t)member};
    cbor_put_uint(writer, HEADER_ALGORITHM);
    cbor_put_int(writer, algorithm == COSE_ED25519 ? ALGORITHM_ED25519 : ALGORITHM_EDDSA);
    cbor_put_uint(writer, HEADER_KEY_ID);
    cbor_put_bytes(writer, slice_of(key_id, sizeof key_id));
}

static void put_protected(struct writer *writer, enum cose_algorithm algorithm, uint32_t member) {
    uint8_t content[PROTECTED_BYTES];
    struct writer header = writer_of(content, sizeof content);
    cbor_put_map(&header, 2);
    cose_put_signer(&header, algorithm, member);
    CHECK(writer_status(&header) == STATUS_OK);
    cbor_put_bytes(writer, writer_slice(&header));
}

void cose_sign1_put(struct writer *writer, enum cose_algorithm algorithm, uint32_t member, struct slice payload,
                    const uint8_t signature[SIGNATURE_BYTES]) {
    cbor_put_tag(writer, CBOR_TAG_COSE_SIGN1);
    cbor_put_array(writer, 4);
    put_protected(writer, algorithm, member);
    cbor_put_map(writer, 0);
    cbor_put_bytes(writer, payload);
    cbor_put_bytes(writer, slice_of(signature, SIGNATURE_BYTES));
}

void cose_sign1_put_to_be_signed(struct writer *writer, enum cose_algorithm algorithm, uint32_t member,
                                 struct slice payload, struct slice external_aad) {
    cbor_put_array(writer, 4);
    cbor_put_text(writer, slice_of_text("Signature1"));
    put_protected(writer, algorithm, member);
    cbor_put_bytes(writer, external_aad);
    cbor_put_bytes(writer, payload);
}

enum status cose_take_exactly(struct reader *reader, int64_t expected) {
    int64_t value;
    TRY(cbor_take_int(reader, &value));
    return value == expected ? STATUS_OK : STATUS_BAD_VALUE;
}

static enum status take_map_exactly(struct reader *reader, uint64_t expected) {
    uint64_t count;
    TRY(cbor_take_map(reader, &count));
    return count == expected ? STATUS_OK : STATUS_BAD_VALUE;
}

enum status cose_take_signer(struct reader *reader, enum cose_algorithm *ret_algorithm, uint32_t *ret_member) {
    uint8_t key_id[KEY_ID_BYTES];
    int64_t algorithm;
    TRY(cose_take_exactly(reader, HEADER_ALGORITHM));
    TRY(cbor_take_int(reader, &algorithm));
    if (algorithm != ALGORITHM_EDDSA && algorithm != ALGORITHM_ED25519) return STATUS_BAD_VALUE;
    TRY(cose_take_exactly(reader, HEADER_KEY_ID));
    TRY(cbor_take_bytes_exactly(reader, key_id, sizeof key_id));
    *ret_algorithm = algorithm == ALGORITHM_ED25519 ? COSE_ED25519 : COSE_EDDSA;
    *ret_member = (uint32_t)key_id[0] << 8 | key_id[1];
    return STATUS_OK;
}

static enum status protected_read(struct cose_sign1 *object) {
    struct reader reader = reader_of(object->protected_header);
    TRY(take_map_exactly(&reader, 2));
    TRY(cose_take_signer(&reader, &object->algorithm, &object->member));
    return reader_end(&reader);
}

enum status cose_sign1_read(struct slice data, struct cose_sign1 *ret_object) {
    struct reader reader = reader_of(data);
    struct cose_sign1 object;
    struct slice signature;
    TRY(cbor_take_tag(&reader, CBOR_TAG_COSE_SIGN1));
    TRY(cbor_take_array_exactly(&reader, 4));
    TRY(cbor_take_bytes(&reader, &object.protected_header));
    TRY(protected_read(&object));
    TRY(take_map_exactly(&reader, 0));
    TRY(cbor_take_bytes(&reader, &object.payload));
    TRY(cbor_take_bytes(&reader, &signature));
    if (signature.bytes != SIGNATURE_BYTES) return STATUS_BAD_VALUE;
    TRY(reader_end(&reader));
    object.signature = signature.data;
    *ret_object = object;
    return STATUS_OK;
}
