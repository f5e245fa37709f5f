/* How a station's numbers are stored: the bits of IEEE 754, in the byte order of base/bytes.h. Only finite ones are read back. */
#ifndef LEARNING_STORED_H
#define LEARNING_STORED_H

#include <endian.h>
#include <math.h>

#include "base/bytes.h"

/* A writer without data only counts, so that one function gives both a part and its size. */
static inline void stored_put(struct writer *writer, const void *data, size_t bytes) {
    if (writer->data == NULL)
        writer->bytes += bytes;
    else
        writer_put(writer, data, bytes);
}

static inline void stored_put_u32(struct writer *writer, uint32_t value) {
    value = htobe32(value);
    stored_put(writer, &value, sizeof value);
}

static inline void stored_put_u64(struct writer *writer, uint64_t value) {
    value = htobe64(value);
    stored_put(writer, &value, sizeof value);
}

static inline void stored_put_floats(struct writer *writer, const float *values, size_t count) {
    for (size_t i = 0; i < count; i++) {
        uint32_t bits;
        memcpy(&bits, &values[i], sizeof bits);
        stored_put_u32(writer, bits);
    }
}

static inline void stored_put_double(struct writer *writer, double value) {
    uint64_t bits;
    memcpy(&bits, &value, sizeof bits);
    stored_put_u64(writer, bits);
}

/* STATUS_BAD_VALUE beyond +-`most`. */
static inline enum status stored_take_floats(struct reader *reader, size_t count, float most, float *ret_values) {
    struct slice all;
    bool are_within = true;
    TRY(reader_take(reader, count * sizeof(float), &all));
    for (size_t i = 0; i < count; i++) {
        uint32_t bits;
        memcpy(&bits, all.data + i * sizeof bits, sizeof bits);
        bits = be32toh(bits);
        memcpy(&ret_values[i], &bits, sizeof bits);
        are_within &= ret_values[i] >= -most && ret_values[i] <= most;
    }
    return are_within ? STATUS_OK : STATUS_BAD_VALUE;
}

static inline enum status stored_take_double(struct reader *reader, double *ret_value) {
    uint64_t bits;
    TRY(reader_u64(reader, &bits));
    memcpy(ret_value, &bits, sizeof bits);
    return isfinite(*ret_value) ? STATUS_OK : STATUS_BAD_VALUE;
}

/* STATUS_BAD_VALUE above `most`. */
static inline enum status stored_take_count(struct reader *reader, uint32_t most, uint32_t *ret_count) {
    TRY(reader_u32(reader, ret_count));
    return *ret_count <= most ? STATUS_OK : STATUS_BAD_VALUE;
}

#endif
