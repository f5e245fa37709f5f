#include "abci/protobuf.h"

enum { PROTOBUF_NUMBER_MAX = (1 << 29) - 1 };

enum status protobuf_read_varint(struct reader *reader, uint64_t *ret_value) {
    struct reader rest = *reader;
    uint64_t value = 0;
    uint8_t byte = 0x80;
    for (unsigned shift = 0; byte >= 0x80; shift += 7) {
        TRY(reader_u8(&rest, &byte));
        if (shift == 63 && byte > 1) return STATUS_OVERFLOW;
        if (shift > 0 && byte == 0) return STATUS_NOT_CANONICAL;
        value |= (uint64_t)(byte & 0x7f) << shift;
    }
    *reader = rest;
    *ret_value = value;
    return STATUS_OK;
}

static enum status protobuf_read_payload(struct reader *reader, struct protobuf_field *field) {
    uint64_t bytes;
    switch (field->type) {
    case PROTOBUF_VARINT: return protobuf_read_varint(reader, &field->value);
    case PROTOBUF_FIXED64: return reader_take(reader, 8, &field->bytes);
    case PROTOBUF_FIXED32: return reader_take(reader, 4, &field->bytes);
    case PROTOBUF_BYTES:
        TRY(protobuf_read_varint(reader, &bytes));
        return bytes > reader->bytes ? STATUS_TRUNCATED : reader_take(reader, (size_t)bytes, &field->bytes);
    }
    return STATUS_BAD_TYPE;
}

enum status protobuf_read_field(struct reader *reader, struct protobuf_field *ret_field) {
    struct reader rest = *reader;
    uint64_t tag;
    TRY(protobuf_read_varint(&rest, &tag));
    if (tag >> 3 == 0 || tag >> 3 > PROTOBUF_NUMBER_MAX) return STATUS_BAD_VALUE;
    struct protobuf_field field = {.number = (uint32_t)(tag >> 3), .type = (enum protobuf_type)(tag & 7)};
    TRY(protobuf_read_payload(&rest, &field));
    *reader = rest;
    *ret_field = field;
    return STATUS_OK;
}

void protobuf_put_varint(struct writer *writer, uint64_t value) {
    for (; value >= 0x80; value >>= 7) writer_put_u8(writer, (uint8_t)(value | 0x80));
    writer_put_u8(writer, (uint8_t)value);
}

void protobuf_put_number(struct writer *writer, uint32_t number, uint64_t value) {
    if (value == 0) return;
    protobuf_put_varint(writer, (uint64_t)number << 3 | PROTOBUF_VARINT);
    protobuf_put_varint(writer, value);
}

size_t protobuf_begin(struct writer *writer, uint32_t number) {
    protobuf_put_varint(writer, (uint64_t)number << 3 | PROTOBUF_BYTES);
    return writer->bytes;
}

void protobuf_put_bytes(struct writer *writer, uint32_t number, struct slice bytes) {
    (void)protobuf_begin(writer, number);
    protobuf_put_varint(writer, bytes.bytes);
    writer_put(writer, bytes.data, bytes.bytes);
}

void protobuf_end(struct writer *writer, size_t start) {
    uint8_t digits[PROTOBUF_VARINT_BYTES_MAX];
    struct writer length = writer_of(digits, sizeof digits);
    size_t bytes = writer->bytes - start;
    protobuf_put_varint(&length, bytes);
    writer_put(writer, digits, length.bytes);
    if (writer->overflowed) return;
    memmove(writer->data + start + length.bytes, writer->data + start, bytes);
    memcpy(writer->data + start, digits, length.bytes);
}
