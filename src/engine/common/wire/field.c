/* Fields shared by the objects of this room. Invariant: one value, one encoding. */
#include "wire/field.h"

#include "base/check.h"
#include "codec/cbor.h"
#include "codec/note.h"
#include "codec/utf8.h"

/* U+0080 .. U+009F are C2 80 .. C2 9F, and in well-formed UTF-8 these pairs mean nothing else. */
static bool has_late_control(struct slice text) {
    for (size_t at = 0; at + 1 < text.bytes; at++) {
        if (text.data[at] == 0xc2 && text.data[at + 1] < 0xa0) return true;
    }
    return false;
}

typedef uint8_t field_block __attribute__((vector_size(16)));

/* Sets the top bit of each byte outside 0x20 .. 0x7e. */
static field_block field_unprintable(const uint8_t *bytes) {
    field_block block;
    memcpy(&block, bytes, sizeof block);
    return (block - 0x20) | (block + 1);
}

/* Whether a text of at least one block is all printable ASCII. The last block may overlap the one before it. */
static bool field_is_long_ascii(struct slice text) {
    uint64_t halves[2];
    if (text.bytes < sizeof(field_block)) return false;
    size_t last = text.bytes - sizeof(field_block);
    field_block wrong = field_unprintable(text.data + last);
    for (size_t at = 0; at < last; at += sizeof wrong) wrong |= field_unprintable(text.data + at);
    memcpy(halves, &wrong, sizeof halves);
    return ((halves[0] | halves[1]) & UINT64_C(0x8080808080808080)) == 0;
}

bool field_text_valid(struct slice text, size_t max) {
    if (text.bytes == 0 || text.bytes > max) return false;
    if (field_is_long_ascii(text)) return true;
    uint8_t seen = 0;
    for (size_t at = 0; at < text.bytes; at++) {
        uint8_t byte = text.data[at];
        if (byte < 0x20 || byte == 0x7f) return false;
        seen |= byte;
    }
    if (seen < 0x80) return true;
    return utf8_valid(text) && !has_late_control(text);
}

bool field_name_valid(struct slice name) {
    return field_text_valid(name, MEMBER_NAME_BYTES_MAX) && note_name_valid(name);
}

/* By binary insertion, since a question's record is read several times whenever it is touched. */
bool field_texts_distinct(const struct slice *texts, uint32_t count) {
    uint8_t sorted[HYPOTHESES_MAX];
    CHECK(count <= HYPOTHESES_MAX);
    for (uint32_t i = 0; i < count; i++) {
        uint32_t low = 0, high = i;
        while (low < high) {
            uint32_t middle = (low + high) / 2;
            const struct slice other = texts[sorted[middle]];
            int order = other.bytes == texts[i].bytes  ? memcmp(other.data, texts[i].data, other.bytes)
                        : other.bytes < texts[i].bytes ? -1
                                                       : 1;
            if (order == 0) return false;
            if (order < 0)
                low = middle + 1;
            else
                high = middle;
        }
        memmove(sorted + low + 1, sorted + low, i - low);
        sorted[low] = (uint8_t)i;
    }
    return true;
}

void field_put_optional_text(struct writer *writer, struct slice text) {
    if (text.bytes > 0) {
        cbor_put_text(writer, text);
    } else {
        cbor_put_null(writer);
    }
}

enum status field_take_optional_text(struct reader *reader, struct slice *ret_text) {
    struct slice text;
    *ret_text = slice_of(NULL, 0);
    if (cbor_next_is_null(reader)) return cbor_take_null(reader);
    TRY(field_take_text(reader, &text));
    if (text.bytes == 0) return STATUS_NOT_CANONICAL;
    *ret_text = text;
    return STATUS_OK;
}

enum status field_take_blob(struct reader *reader, size_t max, struct slice *ret_blob) {
    struct reader after = *reader;
    struct slice blob;
    TRY(cbor_take_bytes(&after, &blob));
    if (blob.bytes == 0) return STATUS_BAD_VALUE;
    if (blob.bytes > max) return STATUS_TOO_LARGE;
    *ret_blob = blob;
    *reader = after;
    return STATUS_OK;
}

void field_put_kind(struct writer *writer, uint32_t fields, uint32_t kind) {
    cbor_put_array(writer, fields);
    cbor_put_uint(writer, kind);
}

enum status field_take_kind(struct reader *reader, uint32_t fields, uint32_t kind) {
    uint64_t found;
    TRY(cbor_take_array_exactly(reader, fields));
    TRY(cbor_take_uint(reader, &found));
    return found == kind ? STATUS_OK : STATUS_BAD_VALUE;
}

enum status field_take_kind_grown(struct reader *reader, uint32_t fields, uint32_t kind, bool *ret_has_more) {
    uint64_t count;
    uint64_t found;
    TRY(cbor_take_array(reader, &count));
    TRY(cbor_take_uint(reader, &found));
    if (found != kind || (count != fields && count != (uint64_t)fields + 1)) return STATUS_BAD_VALUE;
    *ret_has_more = count > fields;
    return STATUS_OK;
}

void field_put_hash(struct writer *writer, const struct hash *hash) {
    cbor_put_bytes(writer, slice_of(hash->bytes, HASH_BYTES));
}

void field_put_threshold(struct writer *writer, struct threshold threshold) {
    CHECK(threshold_check(threshold) == STATUS_OK);
    cbor_put_uint(writer, threshold.numerator);
    cbor_put_uint(writer, threshold.denominator);
}

enum status field_take_threshold(struct reader *reader, struct threshold *ret_threshold) {
    struct reader after = *reader;
    struct threshold threshold;
    TRY(field_take_u32(&after, UINT32_MAX, &threshold.numerator));
    TRY(field_take_u32(&after, UINT32_MAX, &threshold.denominator));
    TRY(threshold_check(threshold));
    *ret_threshold = threshold;
    *reader = after;
    return STATUS_OK;
}

bool field_tips_valid(const struct tip *tips, uint32_t count) {
    if (count > MEMBERS_MAX) return false;
    for (uint32_t i = 0; i < count; i++) {
        if (tips[i].member >= MEMBERS_MAX || tips[i].seq == 0) return false;
        if (i > 0 && tips[i].member <= tips[i - 1].member) return false;
    }
    return true;
}

void field_put_tip(struct writer *writer, const struct tip *tip) {
    cbor_put_uint(writer, tip->member);
    cbor_put_uint(writer, tip->seq);
    cbor_put_bytes(writer, slice_of(tip->hash.bytes, HASH_BYTES));
}

enum status field_take_tip(struct reader *reader, struct tip *ret_tip) {
    struct reader after = *reader;
    struct tip tip;
    TRY(field_take_u32(&after, MEMBERS_MAX - 1, &tip.member));
    TRY(cbor_take_uint(&after, &tip.seq));
    TRY(cbor_take_hash(&after, &tip.hash));
    *ret_tip = tip;
    *reader = after;
    return STATUS_OK;
}

void field_put_tips(struct writer *writer, const struct tip *tips, uint32_t count) {
    cbor_put_array(writer, count);
    for (uint32_t i = 0; i < count; i++) {
        cbor_put_array(writer, 3);
        field_put_tip(writer, &tips[i]);
    }
}

enum status field_take_tips(struct reader *reader, struct tip ret_tips[MEMBERS_MAX], uint32_t *ret_count) {
    struct reader after = *reader;
    uint32_t count;
    TRY(field_take_count(&after, MEMBERS_MAX, &count));
    for (uint32_t i = 0; i < count; i++) {
        TRY(cbor_take_array_exactly(&after, 3));
        TRY(field_take_tip(&after, &ret_tips[i]));
    }
    if (!field_tips_valid(ret_tips, count)) return STATUS_BAD_VALUE;
    *ret_count = count;
    *reader = after;
    return STATUS_OK;
}

enum status field_copy_text(struct reader *reader, size_t capacity, char *ret_text) {
    struct slice text;
    TRY(field_take_text(reader, &text));
    if (!field_text_valid(text, capacity - 1)) return STATUS_BAD_FORMAT;
    memcpy(ret_text, text.data, text.bytes);
    ret_text[text.bytes] = '\0';
    return STATUS_OK;
}

enum status field_take_flag(struct reader *reader, bool *ret_flag) {
    uint32_t flag;
    TRY(field_take_u32(reader, 1, &flag));
    *ret_flag = flag == 1;
    return STATUS_OK;
}
