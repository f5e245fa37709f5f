#include "figures/prose.h"

#include <math.h>
#include <stdarg.h>

#include "codec/utf8.h"

static const char *prose_escape(const struct prose *prose, char letter) {
    if (prose->is_plain) return (uint8_t)letter < ' ' ? " " : NULL;
    switch (letter) {
    case '"': return prose->is_html ? "&quot;" : "\\\"";
    case '\\': return prose->is_html ? NULL : "\\\\";
    case '<': return prose->is_html ? "&lt;" : NULL;
    case '>': return prose->is_html ? "&gt;" : NULL;
    case '&': return prose->is_html ? "&amp;" : NULL;
    default: return (uint8_t)letter < ' ' ? " " : NULL;
    }
}

static void prose_put_text(struct prose *prose, struct slice text) {
    const size_t end = prose->writer.bytes + PROSE_TEXT_BYTES_MAX;
    while (text.bytes > 0 && prose->writer.bytes < end) {
        struct slice letter = slice_of(text.data, 1);
        while (letter.data[0] >= 0xc0 && letter.bytes < text.bytes && (letter.data[letter.bytes] & 0xc0) == 0x80)
            letter.bytes++;
        const char *escape =
            !utf8_valid(letter) || utf8_reorders(letter) ? "?" : prose_escape(prose, (char)letter.data[0]);
        text = slice_of(text.data + letter.bytes, text.bytes - letter.bytes);
        if (escape != NULL) letter = slice_of_text(escape);
        writer_put(&prose->writer, letter.data, letter.bytes);
    }
    if (text.bytes > 0) writer_put_text(&prose->writer, "...");
}

static void prose_put_number(struct prose *prose, double value, int decimals, bool has_commas) {
    char digits[40], *at = digits + sizeof digits;
    for (int i = 0; i < decimals; i++) value *= 10;
    uint64_t rest = value > 0 ? (uint64_t)lround(value) : 0;
    for (int place = -decimals; place <= 0 || rest > 0; place++, rest /= 10) {
        if (place == 0 && decimals > 0) *--at = '.';
        if (place > 0 && place % 3 == 0 && has_commas) *--at = ',';
        *--at = (char)('0' + rest % 10);
    }
    writer_put(&prose->writer, at, (size_t)(digits + sizeof digits - at));
}

void prose_put(struct prose *prose, const char *format, ...) {
    va_list arguments;
    va_start(arguments, format);
    for (const char *at = format; *at != '\0'; at++) {
        if (*at == '`') {
            prose_put_text(prose, slice_of_text("\""));
        } else if (*at != '%') {
            writer_put(&prose->writer, *at == '\'' ? "\"" : at, 1);
        } else {
            switch (*++at) {
            case 's': prose_put_text(prose, slice_of_text(va_arg(arguments, const char *))); break;
            case 'd': prose_put_number(prose, va_arg(arguments, int), 0, false); break;
            case 'u': prose_put_number(prose, va_arg(arguments, unsigned), 0, true); break;
            case 'j':
                prose_put_number(prose, (double)va_arg(arguments, uintmax_t), 0, true);
                at++;
                break;
            case '.':
                if (at[1] == '*') {
                    const size_t bytes = (size_t)va_arg(arguments, int);
                    prose_put_text(prose, slice_of(va_arg(arguments, const char *), bytes));
                } else {
                    prose_put_number(prose, va_arg(arguments, double), at[1] - '0', false);
                }
                at += 2;
                break;
            default: writer_put(&prose->writer, at, 1);
            }
        }
    }
    va_end(arguments);
}
