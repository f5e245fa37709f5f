/* Each file is one header block followed by its bytes, padded to whole blocks. */
#include "recovery/tar.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "base/num.h"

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
enum { TAR_OCTAL_BITS = 33, TAR_BINARY_MARK = 0x80 };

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

/* A field of octal digits and a final NUL. */
static bool tar_read_octal(const uint8_t *field, size_t field_bytes, uint64_t *ret_value) {
    *ret_value = 0;
    for (size_t i = 0; i < field_bytes - 1; i++) {
        if (field[i] < '0' || field[i] > '7') return false;
        *ret_value = *ret_value << 3 | (uint64_t)(field[i] - '0');
    }
    return field[field_bytes - 1] == '\0';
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

enum status tar_read_header(const uint8_t header[TAR_BLOCK_BYTES], struct tar_file *ret_file) {
    uint64_t sum, mode, bytes;
    if (!tar_read_octal(header + SUM_AT, SHORT_BYTES - 1, &sum) || sum != tar_sum(header) ||
        memcmp(header + MAGIC_AT, "ustar", 5) != 0 || header[NAME_AT + TAR_NAME_CHARACTERS] != '\0' ||
        header[PREFIX_AT] != '\0' || !tar_read_octal(header + MODE_AT, SHORT_BYTES, &mode) ||
        !tar_read_size(header + SIZE_AT, &bytes))
        return STATUS_BAD_FORMAT;
    *ret_file = (struct tar_file){.mode = (unsigned)mode, .bytes = bytes};
    memcpy(ret_file->name, header + NAME_AT, TAR_NAME_CHARACTERS);
    return header[TYPE_AT] == '0' ? STATUS_OK : STATUS_NOT_ALLOWED;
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
