#include "wire/later.h"

#include "codec/cbor.h"

void later_put(struct writer *writer, const struct later_fields *later) {
    if (later->count > 0) writer_put(writer, later->bytes.data, later->bytes.bytes);
}

enum status later_take(struct reader *reader, uint64_t count, struct later_fields *ret_later) {
    struct slice all = slice_of(count > 0 ? reader->data : NULL, 0), value;
    for (uint64_t i = 0; i < count; i++) {
        TRY(cbor_take_raw(reader, &value));
        all.bytes += value.bytes;
        if (all.bytes > LATER_BYTES_MAX) return STATUS_TOO_LARGE;
    }
    *ret_later = (struct later_fields){(uint32_t)count, all};
    return STATUS_OK;
}
