/* A streaming writer for output too large for one buffer: it passes on chunks of a fixed size, except that the last may
 * be shorter. Also the range-checked readers for the arrays it writes. Big-endian, two's complement.
 *
 * Invariant: the output depends only on the bytes and the chunk size, not on how the writes were split. */
#ifndef BASE_OUTLET_H
#define BASE_OUTLET_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/bytes.h"
#include "base/status.h"

/* Place next to a struct's save and load functions: adding a field breaks the build until they are updated. Checked
 * only with 8-byte pointers, so one size suffices. */
#define OUTLET_COVERS(type, size)                                                                                    \
    _Static_assert(sizeof(void *) != 8 || sizeof(type) == (size), "a field of " #type " that is not saved yet")

/* Receives a non-empty chunk, valid during the call. */
typedef void outlet_piece(void *context, struct slice piece);

struct outlet {
    uint8_t *data;
    size_t capacity;
    size_t filled;  /* in the current chunk */
    uint64_t bytes; /* total written */
    outlet_piece *piece;
    void *context;
};

/* `buffer` holds one piece of `capacity` bytes, at least 1. `piece` may be NULL: then bytes are only counted. */
void outlet_open(struct outlet *outlet, void *buffer, size_t capacity, outlet_piece *piece, void *context);
/* Flushes the rest. */
void outlet_close(struct outlet *outlet);

/* Completes the current chunk with zeros, if it has begun. */
void outlet_fill(struct outlet *outlet);

void outlet_put(struct outlet *outlet, const void *data, size_t bytes);
void outlet_put_u8(struct outlet *outlet, uint8_t value);
void outlet_put_u16(struct outlet *outlet, uint16_t value);
void outlet_put_u32(struct outlet *outlet, uint32_t value);
void outlet_put_u64(struct outlet *outlet, uint64_t value);
void outlet_put_flag(struct outlet *outlet, bool flag);
void outlet_put_hash(struct outlet *outlet, const struct hash *hash);
void outlet_put_i16s(struct outlet *outlet, const int16_t *values, size_t count);
void outlet_put_i32s(struct outlet *outlet, const int32_t *values, size_t count);
void outlet_put_i64s(struct outlet *outlet, const int64_t *values, size_t count);
void outlet_put_u32s(struct outlet *outlet, const uint32_t *values, size_t count);
void outlet_put_u64s(struct outlet *outlet, const uint64_t *values, size_t count);

/* STATUS_TRUNCATED, or STATUS_BAD_VALUE for a value outside its inclusive range. Arrays may be left partly filled. */
enum status reader_flag(struct reader *reader, bool *ret_flag) MUST_USE;
enum status reader_u32_to(struct reader *reader, uint32_t most, uint32_t *ret_value) MUST_USE;
enum status reader_u64_to(struct reader *reader, uint64_t most, uint64_t *ret_value) MUST_USE;
enum status reader_i16s(struct reader *reader, int16_t least, int16_t most, int16_t *ret_values,
                        size_t count) MUST_USE;
enum status reader_i32s(struct reader *reader, int32_t least, int32_t most, int32_t *ret_values,
                        size_t count) MUST_USE;
enum status reader_i64s(struct reader *reader, int64_t least, int64_t most, int64_t *ret_values,
                        size_t count) MUST_USE;
enum status reader_u64s(struct reader *reader, uint64_t most, uint64_t *ret_values, size_t count) MUST_USE;

#endif
