/* Fields that several objects of this room share: tips, plain text, thresholds. Internal to wire/.
 *
 * Invariant: each take accepts exactly what the put beside it writes for a valid value. */
#ifndef WIRE_FIELD_H
#define WIRE_FIELD_H

#include <stdbool.h>

#include "base/bytes.h"
#include "base/limits.h"
#include "base/status.h"
#include "codec/cbor.h"
#include "quorum/quorum.h"
#include "wire/header.h"

/* True for 1 .. max bytes of UTF-8 without control characters: nothing below U+0020, no DEL, no U+0080 .. U+009F.
 * Such text can't control a terminal or start a new line. */
bool field_text_valid(struct slice text, size_t max);
/* True for a name that field_text_valid accepts and that may be the key name of a signed note. */
bool field_name_valid(struct slice name);
/* True when no two of the texts are equal. */
bool field_texts_distinct(const struct slice *texts, uint32_t count);

/* Borrows a text string without validating it. The caller must use field_text_valid, which also checks UTF-8. */
static inline enum status MUST_USE field_take_text(struct reader *reader, struct slice *ret_text) {
    struct reader after = *reader;
    uint64_t bytes;
    TRY(cbor_take_head(&after, CBOR_TEXT, &bytes));
    if (bytes > after.bytes) return STATUS_TRUNCATED;
    *ret_text = slice_of(after.data, (size_t)bytes);
    cbor_skip(&after, (size_t)bytes);
    *reader = after;
    return STATUS_OK;
}

/* An empty text is always encoded as null. */
void field_put_optional_text(struct writer *writer, struct slice text);
enum status field_take_optional_text(struct reader *reader, struct slice *ret_text) MUST_USE;
/* An unsigned integer of at most `max`; STATUS_BAD_VALUE above. */
static inline enum status MUST_USE field_take_u32(struct reader *reader, uint32_t max, uint32_t *ret_value) {
    uint64_t value;
    TRY(cbor_take_uint_max(reader, max, &value));
    *ret_value = (uint32_t)value;
    return STATUS_OK;
}

/* A count to which any other such can be added. */
static inline enum status MUST_USE field_take_u63(struct reader *reader, uint64_t *ret_value) {
    return cbor_take_uint_max(reader, INT64_MAX, ret_value);
}
/* 0 or 1. */
enum status field_take_flag(struct reader *reader, bool *ret_flag) MUST_USE;
/* Takes a text that field_text_valid accepts, and copies it with a NUL. */
enum status field_copy_text(struct reader *reader, size_t capacity, char *ret_text) MUST_USE;

/* The head of an array of at most `max` items; STATUS_TOO_MANY above. */
static inline enum status MUST_USE field_take_count(struct reader *reader, uint32_t max, uint32_t *ret_count) {
    struct reader after = *reader;
    uint64_t count;
    TRY(cbor_take_array(&after, &count));
    if (count > max) return STATUS_TOO_MANY;
    *ret_count = (uint32_t)count;
    *reader = after;
    return STATUS_OK;
}

/* A byte string of 1 .. max bytes, borrowed; STATUS_BAD_VALUE when empty, STATUS_TOO_LARGE above. */
enum status field_take_blob(struct reader *reader, size_t max, struct slice *ret_blob) MUST_USE;

/* The start of a record: the head of an array of `fields`, then its kind. STATUS_BAD_VALUE for another kind. */
void field_put_kind(struct writer *writer, uint32_t fields, uint32_t kind);
enum status field_take_kind(struct reader *reader, uint32_t fields, uint32_t kind) MUST_USE;
/* Likewise for a record with one optional trailing field. */
enum status field_take_kind_grown(struct reader *reader, uint32_t fields, uint32_t kind, bool *ret_has_more) MUST_USE;

void field_put_hash(struct writer *writer, const struct hash *hash);

/* Two integers in a row, without an array around them; takes what threshold_check accepts. */
void field_put_threshold(struct writer *writer, struct threshold threshold);
enum status field_take_threshold(struct reader *reader, struct threshold *ret_threshold) MUST_USE;

/* Members ascending and below MEMBERS_MAX, each seq >= 1. */
bool field_tips_valid(const struct tip *tips, uint32_t count);
/* [member, seq, hash] without the head of the array. */
void field_put_tip(struct writer *writer, const struct tip *tip);
enum status field_take_tip(struct reader *reader, struct tip *ret_tip) MUST_USE;
/* [[member, seq, hash] ...]; takes at most MEMBERS_MAX, valid ones only. `ret_tips` is undefined on failure. */
void field_put_tips(struct writer *writer, const struct tip *tips, uint32_t count);
enum status field_take_tips(struct reader *reader, struct tip ret_tips[MEMBERS_MAX], uint32_t *ret_count) MUST_USE;

#endif
