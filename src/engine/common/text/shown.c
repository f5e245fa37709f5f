#include "text/shown.h"

#include "base/check.h"
#include "codec/utf8.h"
#include "text/scan.h"

/* Some terminals also act on U+0080 to U+009F, which are C2 80 to C2 9F in UTF-8. */
static bool shown_is_control(const char *at) {
    unsigned char byte = (unsigned char)at[0];
    if (byte < 0x20 || byte == 0x7f) return true;
    return byte == 0xc2 && (unsigned char)at[1] >= 0x80 && (unsigned char)at[1] <= 0x9f;
}

void shown_clean(char *text) {
    static const char replacement[] = "\uFFFD";
    bool valid = utf8_valid(slice_of_text(text));
    for (char *at = text; *at != '\0'; at++) {
        if (valid && (unsigned char)*at == 0xe2 && utf8_reorders(slice_of(at, 3))) {
            memcpy(at, replacement, sizeof replacement - 1);
            at += sizeof replacement - 2;
            continue;
        }
        bool foreign = !valid && (unsigned char)*at >= 0x80;
        if (!foreign && !shown_is_control(at)) continue;
        if ((unsigned char)*at == 0xc2 && !foreign) *at++ = '?';
        *at = '?';
    }
}

char *shown_word(const char *text) {
    bool is_plain = scan_only(slice_of_text(text),
                              "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ" SCAN_DIGITS "_-.,:/@+=") &&
                    text[0] != '=';
    struct text word = {0};
    if (!is_plain) text_put_text(&word, "'");
    for (; *text != '\0'; text++) *text == '\'' ? text_put_text(&word, "'\\''") : text_put(&word, text, 1);
    if (!is_plain) text_put_text(&word, "'");
    text_put(&word, "", 1);
    CHECK(!word.failed);
    shown_clean(word.data);
    return word.data;
}
