/* Encodings (home/encoding.h). */
#include "home/encoding.h"

#include <stdlib.h>
#include <unistd.h>
#include <unistr.h>

#include "base/check.h"
#include "codec/utf8.h"

size_t encoding_room(struct slice file) { return file.bytes + (utf8_is_marked_as_utf16(file) ? file.bytes / 2 : 0); }

static const char *encoding_decode_utf16(char *text, size_t capacity, size_t *bytes) {
    const size_t units_bytes = *bytes;
    uint16_t *units = malloc(units_bytes);
    CHECK(units != NULL);
    memcpy(units, text, units_bytes);
    if (units[0] != 0xfeff) swab(text, units, (ssize_t)units_bytes);
    uint8_t *plain =
        units_bytes % 2 == 0 ? u16_to_u8(units + 1, units_bytes / 2 - 1, (uint8_t *)text, &capacity) : NULL;
    explicit_bzero(units, units_bytes);
    free(units);
    if (plain == NULL) return "the text is marked as UTF-16, but is damaged";
    if (plain == (uint8_t *)text) {
        *bytes = capacity;
        return NULL;
    }
    explicit_bzero(plain, capacity);
    free(plain);
    return "the text is UTF-16, and too long";
}

const char *encoding_decode(char *text, size_t capacity, size_t *bytes) {
    if (*bytes >= 4 && (memcmp(text, "\xff\xfe\0\0", 4) == 0 || memcmp(text, "\0\0\xfe\xff", 4) == 0))
        return "the text is UTF-32; save it as UTF-8";
    const char *refusal =
        utf8_is_marked_as_utf16(slice_of(text, *bytes)) ? encoding_decode_utf16(text, capacity, bytes) : NULL;
    if (refusal != NULL) return refusal;
    const struct slice rest = utf8_unmarked(slice_of(text, *bytes));
    if (rest.bytes < *bytes) memmove(text, rest.data, rest.bytes);
    *bytes = rest.bytes;
    return NULL;
}
