/* Plain text (text/plain.h). */
#include "text/plain.h"

#include <stdlib.h>
#include <unicase.h>
#include <unictype.h>
#include <uninorm.h>
#include <unistr.h>

#include "base/check.h"
#include "codec/utf8.h"

/* Bytes of the control character that begins here, as wire/field.h knows them; 0: none does. */
static size_t control_at(const char *text, size_t left) {
    uint8_t first = (uint8_t)text[0];
    if (first < ' ' || first == 127) return 1;
    return left > 1 && first == 0xc2 && (uint8_t)text[1] < 0xa0 ? 2 : 0;
}

/* Bytes of the blank that begins here: space, no-break space, byte-order mark. */
static size_t blank_at(const char *text, size_t left) {
    if (left > 0 && text[0] == ' ') return 1;
    if (left > 1 && memcmp(text, "\xc2\xa0", 2) == 0) return 2;
    return left > 2 && memcmp(text, "\xef\xbb\xbf", 3) == 0 ? 3 : 0;
}

static size_t blank_before(const char *text, size_t bytes) {
    for (size_t back = 1; back <= 3 && back <= bytes; back++)
        if (blank_at(text + bytes - back, back) == back) return back;
    return 0;
}

static size_t without_controls(char *text, size_t bytes) {
    size_t kept = 0;
    for (size_t at = 0; at < bytes;) {
        size_t control = control_at(text + at, bytes - at);
        text[kept++] = control > 0 ? ' ' : text[at];
        at += control > 0 ? control : 1;
    }
    return kept;
}

static size_t plain_trimmed(char *text, size_t bytes) {
    size_t from = 0;
    size_t blank;
    while ((blank = blank_at(text + from, bytes - from)) > 0) from += blank;
    while (bytes > from && (blank = blank_before(text + from, bytes - from)) > 0) bytes -= blank;
    memmove(text, text + from, bytes - from);
    return bytes - from;
}

static char *plain_to_nfc(struct slice text, size_t *ret_bytes) {
    size_t bytes = 0;
    uint8_t *result = u8_normalize(UNINORM_NFC, text.data, text.bytes, NULL, &bytes);
    CHECK(result != NULL);
    result = realloc(result, bytes + 1);
    CHECK(result != NULL);
    *ret_bytes = bytes;
    return (char *)result;
}

char *plain_composed(struct slice text, size_t *ret_bytes) {
    char *result;
    size_t bytes = text.bytes;
    uint8_t bits = 0;
    for (size_t i = 0; i < bytes; i++) bits |= text.data[i];
    if (bits >= 0x80 && utf8_valid(text)) {
        result = plain_to_nfc(text, &bytes);
    } else {
        result = malloc(bytes + 1);
        CHECK(result != NULL);
        if (bytes > 0) memcpy(result, text.data, bytes);
    }
    result[bytes] = '\0';
    *ret_bytes = bytes;
    return result;
}

char *plain_text(struct slice text, size_t *ret_bytes) {
    size_t bytes;
    char *result = plain_composed(text, &bytes);
    if (utf8_valid(slice_of(result, bytes))) bytes = plain_trimmed(result, without_controls(result, bytes));
    result[bytes] = '\0';
    *ret_bytes = bytes;
    return result;
}

char *plain_folded(struct slice text) {
    size_t bytes, kept = 0;
    uint8_t *plain = (uint8_t *)plain_composed(text, &bytes), bits = 0;
    for (size_t i = 0; i < bytes; i++) {
        bits |= plain[i];
        if (plain[i] >= 'A' && plain[i] <= 'Z') plain[i] += 'a' - 'A';
    }
    if (bits < 0x80) return (char *)plain;
    uint8_t *folded = u8_casefold(plain, bytes + 1, NULL, UNINORM_NFKD, NULL, &bytes);
    CHECK(folded != NULL);
    free(plain);
    for (size_t at = 0, size; at < bytes; at += size) {
        ucs4_t letter;
        size = (size_t)u8_mbtouc(&letter, folded + at, bytes - at);
        if (uc_combining_class(letter) != UC_CCC_NR) continue;
        memmove(folded + kept, folded + at, size);
        kept += size;
    }
    return (char *)folded;
}

bool plain_has_controls(struct slice text) {
    for (size_t i = 0; i < text.bytes; i++)
        if (control_at((const char *)text.data + i, text.bytes - i) > 0 && strchr("\t\r\n", text.data[i]) == NULL)
            return true;
    return text.bytes > 0 && memchr(text.data, '\0', text.bytes) != NULL;
}
