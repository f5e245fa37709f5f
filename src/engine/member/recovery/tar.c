/* Each file is one header block followed by its bytes, padded to whole blocks. */
#include "recovery/tar.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "base/num.h"
#include "text/scan.h"

/* Offsets and sizes of the fields that a plain file needs. */
enum {
    NAME_AT = 0,
    MODE_AT = 100,
    OWNER_AT = 108,
    GROUP_AT = 116,
    SIZE_AT = 124,
    TIME_AT = 136,
    SUM_AT = 148,
    TYPE_AT = 156,
    MAGIC_AT = 257,
    PREFIX_AT = 345,
    SHORT_BYTES = 8,
    LONG_BYTES = 12
};

static uint8_t *tar_grow(struct tar *tar, size_t bytes) {
    if (bytes > tar->capacity - tar->bytes) {
        size_t capacity = tar->capacity == 0 ? (size_t)64 * 1024 : tar->capacity;
        while (capacity - tar->bytes < bytes) capacity *= 2;
        tar->data = realloc(tar->data, capacity);
        CHECK(tar->data != NULL);
        tar->capacity = capacity;
    }
    uint8_t *at = tar->data + tar->bytes;
    tar->bytes += bytes;
    memset(at, 0, bytes);
    return at;
}

/* Fills the field with octal digits and a final NUL. */
static void put_octal(uint8_t *field, size_t field_bytes, uint64_t value) {
    for (size_t i = field_bytes - 1; i-- > 0; value >>= 3) field[i] = (uint8_t)('0' + (value & 7));
    CHECK(value == 0);
}

/* Octal digits end at 8 GiB. From there on a size is GNU tar's: a mark, and the number in big-endian. */
enum { TAR_OCTAL_BITS = 33, TAR_BINARY_MARK = 0x80, TAR_DECIMAL_DIGITS_MAX = 18 };

static void tar_put_size(uint8_t *field, uint64_t bytes) {
    if (bytes >> TAR_OCTAL_BITS == 0) {
        put_octal(field, LONG_BYTES, bytes);
        return;
    }
    field[0] = TAR_BINARY_MARK;
    for (size_t i = LONG_BYTES; bytes > 0; bytes >>= 8) field[--i] = (uint8_t)bytes;
}

/* The sum of all header bytes, counting the checksum field as spaces. */
static uint64_t tar_sum(const uint8_t header[TAR_BLOCK_BYTES]) {
    uint64_t sum = 0;
    for (size_t i = 0; i < TAR_BLOCK_BYTES; i++) sum += i >= SUM_AT && i < SUM_AT + SHORT_BYTES ? ' ' : header[i];
    return sum;
}

void tar_put_header(const struct tar_file *file, uint8_t ret_header[TAR_BLOCK_BYTES]) {
    CHECK(strlen(file->name) <= TAR_NAME_CHARACTERS);
    memset(ret_header, 0, TAR_BLOCK_BYTES);
    memcpy(ret_header + NAME_AT, file->name, strlen(file->name));
    put_octal(ret_header + MODE_AT, SHORT_BYTES, file->mode);
    put_octal(ret_header + OWNER_AT, SHORT_BYTES, 0);
    put_octal(ret_header + GROUP_AT, SHORT_BYTES, 0);
    tar_put_size(ret_header + SIZE_AT, file->bytes);
    put_octal(ret_header + TIME_AT, LONG_BYTES, num_min_u64(file->time_s, (UINT64_C(1) << TAR_OCTAL_BITS) - 1));
    ret_header[TYPE_AT] = '0';
    memcpy(ret_header + MAGIC_AT,
           "ustar\0"
           "00",
           8);
    put_octal(ret_header + SUM_AT, SHORT_BYTES - 1, tar_sum(ret_header));
    ret_header[SUM_AT + SHORT_BYTES - 1] = ' ';
}

/* Octal digits, and then blanks or NULs. */
static bool tar_read_octal(const uint8_t *field, size_t field_bytes, uint64_t *ret_value) {
    size_t digits = 0;
    for (*ret_value = 0; digits < field_bytes && field[digits] >= '0' && field[digits] <= '7'; digits++)
        *ret_value = *ret_value << 3 | (uint64_t)(field[digits] - '0');
    for (size_t i = digits; i < field_bytes; i++)
        if (field[i] != '\0' && field[i] != ' ') return false;
    return digits > 0;
}

static bool tar_read_size(const uint8_t *field, uint64_t *ret_bytes) {
    if (field[0] != TAR_BINARY_MARK) return tar_read_octal(field, LONG_BYTES, ret_bytes);
    *ret_bytes = 0;
    for (size_t i = 1; i < LONG_BYTES; i++) {
        if (*ret_bytes > (uint64_t)INT64_MAX >> 8) return false;
        *ret_bytes = *ret_bytes << 8 | field[i];
    }
    return *ret_bytes >> TAR_OCTAL_BITS != 0;
}

static enum tar_kind tar_kind_of(uint8_t type) {
    switch (type) {
    case '0': return TAR_PLAIN;
    case '5': return TAR_FOLDER;
    case 'L': return TAR_LONG_NAME;
    case 'x': return TAR_EXTENSION;
    case 'g': return TAR_COMMENT;
    default: return TAR_OTHER;
    }
}

/* GNU tar has another magic, and no prefix. */
enum status tar_read_header(const uint8_t header[TAR_BLOCK_BYTES], struct tar_file *ret_file) {
    uint64_t sum, mode, bytes;
    if (!tar_read_octal(header + SUM_AT, SHORT_BYTES, &sum) || sum != tar_sum(header) ||
        memcmp(header + MAGIC_AT, "ustar", 5) != 0 || !tar_read_octal(header + MODE_AT, SHORT_BYTES, &mode) ||
        !tar_read_size(header + SIZE_AT, &bytes))
        return STATUS_BAD_FORMAT;
    const char *prefix = header[MAGIC_AT + 5] == '\0' ? (const char *)header + PREFIX_AT : "";
    *ret_file = (struct tar_file){.mode = (unsigned)mode, .bytes = bytes, .kind = tar_kind_of(header[TYPE_AT])};
    (void)snprintf(ret_file->name, sizeof ret_file->name, "%.155s%s%.100s", prefix, prefix[0] != '\0' ? "/" : "",
                   (const char *)header + NAME_AT);
    return STATUS_OK;
}

static enum status tar_rename(struct slice name, struct tar_file *file) {
    if (name.bytes >= sizeof file->name) return STATUS_BAD_FORMAT;
    (void)snprintf(file->name, sizeof file->name, "%.*s", (int)name.bytes, (const char *)name.data);
    return STATUS_OK;
}

static bool tar_take_decimal(struct slice *text, uint64_t *ret_value) {
    size_t digits = 0;
    for (*ret_value = 0; digits < text->bytes && digits < TAR_DECIMAL_DIGITS_MAX && isdigit(text->data[digits]);
         digits++)
        *ret_value = *ret_value * 10 + (uint64_t)(text->data[digits] - '0');
    *text = slice_of(text->data + digits, text->bytes - digits);
    return digits > 0;
}

/* Each record is "LENGTH KEY=VALUE\n", and its length counts all of that. */
enum status tar_extend(enum tar_kind kind, struct slice content, struct tar_file *file) {
    if (kind == TAR_LONG_NAME) return tar_rename(content, file);
    while (content.bytes > 0) {
        struct slice record = content;
        uint64_t bytes;
        if (!tar_take_decimal(&record, &bytes) || bytes > content.bytes || bytes <= content.bytes - record.bytes)
            return STATUS_BAD_FORMAT;
        record.bytes -= content.bytes - (size_t)bytes + 1;
        content = slice_of(content.data + bytes, content.bytes - (size_t)bytes);
        if (scan_prefix(&record, " path="))
            TRY(tar_rename(record, file));
        else if (scan_prefix(&record, " size=") && (!tar_take_decimal(&record, &file->bytes) || record.bytes > 0))
            return STATUS_BAD_FORMAT;
    }
    return STATUS_OK;
}

void tar_add(struct tar *tar, const char *name, uint64_t time_s, struct slice bytes) {
    struct tar_file file = {.mode = 0600, .bytes = bytes.bytes, .time_s = time_s};
    CHECK(strlen(name) <= TAR_NAME_CHARACTERS);
    memcpy(file.name, name, strlen(name));
    tar_put_header(&file, tar_grow(tar, TAR_BLOCK_BYTES));
    uint8_t *data = tar_grow(tar, bytes.bytes + tar_padding(bytes.bytes));
    if (bytes.bytes > 0) memcpy(data, bytes.data, bytes.bytes);
}

void tar_end(struct tar *tar) { (void)tar_grow(tar, TAR_END_BYTES); }

void tar_free(struct tar *tar) {
    free(tar->data);
    *tar = (struct tar){0};
}
