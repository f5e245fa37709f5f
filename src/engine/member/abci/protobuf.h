/* The Protocol Buffers wire format, as far as ABCI needs it (protobuf.dev, "Encoding").
 *
 * Reading is stricter than the format: a varint must be in its shortest form and groups are refused. CometBFT writes nothing else. */
#ifndef ABCI_PROTOBUF_H
#define ABCI_PROTOBUF_H

#include "base/bytes.h"

enum { PROTOBUF_VARINT_BYTES_MAX = 10 };

enum protobuf_type { PROTOBUF_VARINT = 0, PROTOBUF_FIXED64 = 1, PROTOBUF_BYTES = 2, PROTOBUF_FIXED32 = 5 };

struct protobuf_field {
    uint32_t number;
    enum protobuf_type type;
    uint64_t value;     /* of a varint */
    struct slice bytes; /* of the other types; borrowed from the reader */
};

/* STATUS_TRUNCATED, STATUS_OVERFLOW beyond 64 bits, STATUS_NOT_CANONICAL for a padded one. */
enum status protobuf_read_varint(struct reader *reader, uint64_t *ret_value) MUST_USE;
/* Also STATUS_BAD_VALUE for an impossible field number and STATUS_BAD_TYPE for a group or an unknown wire type. */
enum status protobuf_read_field(struct reader *reader, struct protobuf_field *ret_field) MUST_USE;

void protobuf_put_varint(struct writer *writer, uint64_t value);
/* Zero is left out, as proto3 has it. */
void protobuf_put_number(struct writer *writer, uint32_t number, uint64_t value);
/* Always written, because an empty element of a list counts. */
void protobuf_put_bytes(struct writer *writer, uint32_t number, struct slice bytes);
/* Begins a nested message; hand the result to protobuf_end once its fields are written. */
size_t protobuf_begin(struct writer *writer, uint32_t number);
/* Inserts the length of everything written from offset `start` on in front of it. */
void protobuf_end(struct writer *writer, size_t start);

#endif
