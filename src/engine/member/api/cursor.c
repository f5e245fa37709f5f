/* Cursors as text: three numbers in hex. Invariant: there is one text for each cursor. */
#include "api/cursor.h"

#include <inttypes.h>
#include <stdbool.h>

#include "base/check.h"

static int digit_of(char c) {
    if (c >= '0' && c <= '9') return c - '0';
    return c >= 'a' && c <= 'f' ? c - 'a' + 10 : -1;
}

/* Without leading zeros, up to `end`. */
static bool cursor_read_number(const char **at, char end, uint64_t *ret_number) {
    uint64_t number = 0;
    unsigned digits = 0;
    bool leads_with_zero = **at == '0';
    for (; digit_of(**at) >= 0 && digits < 16; (*at)++, digits++) number = number << 4 | (uint64_t)digit_of(**at);
    if (digits == 0 || (leads_with_zero && digits > 1) || **at != end) return false;
    *ret_number = number;
    return true;
}

struct cursor cursor_of_id(const struct question_id *id) {
    struct cursor cursor = {.least = 1};
    struct reader reader = reader_of(slice_of(id->bytes, QUESTION_ID_BYTES));
    MUST(reader_u64(&reader, &cursor.major));
    MUST(reader_u64(&reader, &cursor.minor));
    return cursor;
}

bool cursor_to_id(const struct cursor *cursor, struct question_id *ret_id) {
    struct writer writer = writer_of(ret_id->bytes, QUESTION_ID_BYTES);
    writer_put_u64(&writer, cursor->major);
    writer_put_u64(&writer, cursor->minor);
    return cursor->least > 0;
}

void cursor_put(struct text *text, const struct cursor *cursor) {
    text_format(text, "\"%" PRIx64 ".%" PRIx64 ".%" PRIx64 "\"", cursor->major, cursor->minor, cursor->least);
}

enum status cursor_read(const char *text, struct cursor *ret_cursor) {
    struct cursor cursor;
    if (!cursor_read_number(&text, '.', &cursor.major)) return STATUS_BAD_FORMAT;
    text++;
    if (!cursor_read_number(&text, '.', &cursor.minor)) return STATUS_BAD_FORMAT;
    text++;
    if (!cursor_read_number(&text, '\0', &cursor.least)) return STATUS_BAD_FORMAT;
    *ret_cursor = cursor;
    return STATUS_OK;
}
