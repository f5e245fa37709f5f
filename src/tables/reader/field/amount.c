/* Amounts (reader/field/amount.h). */
#include "reader/field/amount.h"

#include <stdlib.h>

#include "base/decimal.h"
#include "text/scan.h"

enum { GROUP_DIGITS = 3 };

/* Removes blanks, including thousands separators, and replaces the typographic minus sign. */
static size_t without_blanks(struct slice text, char *ret_text) {
    static const struct {
        const char *written;
        size_t bytes;
        char meant; /* NUL: nothing */
    } signs[] = {{" ", 1, 0}, {"\xc2\xa0", 2, 0}, {"\xe2\x80\xaf", 3, 0}, {"'", 1, 0}, {"\xe2\x88\x92", 3, '-'}};
    size_t kept = 0;
    for (size_t at = 0; at < text.bytes;) {
        size_t i = 0;
        while (i < sizeof signs / sizeof signs[0] &&
               (text.bytes - at < signs[i].bytes || memcmp(text.data + at, signs[i].written, signs[i].bytes) != 0))
            i++;
        bool is_sign = i < sizeof signs / sizeof signs[0];
        char meant = is_sign ? signs[i].meant : (char)text.data[at];
        at += is_sign ? signs[i].bytes : 1;
        if (meant != '\0') ret_text[kept++] = meant;
    }
    ret_text[kept] = '\0';
    return kept;
}

static void amount_drop_sign(char *text, char sign) {
    char *to = text;
    for (const char *at = text; *at != '\0'; at++)
        if (*at != sign) *to++ = *at;
    *to = '\0';
}

/* If there is both a point and a comma, the last is the decimal mark. A repeated mark never is. */
static enum status settle_commas(char *text, bool has_decimal_comma) {
    char *comma = strrchr(text, ',');
    const char *point = strrchr(text, '.');
    if (comma == NULL) return STATUS_OK;
    bool is_group = strspn(comma + 1, "0123456789") == GROUP_DIGITS && comma[1 + GROUP_DIGITS] == '\0';
    if ((point != NULL && comma < point) || strchr(text, ',') != comma) {
        amount_drop_sign(text, ',');
        return STATUS_OK;
    }
    if (point == NULL && !has_decimal_comma && is_group) return STATUS_BAD_VALUE;
    *comma = ';';
    amount_drop_sign(text, '.');
    *strchr(text, ';') = '.';
    return STATUS_OK;
}

static enum status take_percent(char *text, size_t bytes) {
    int64_t value;
    struct writer writer = writer_of(text, AMOUNT_BYTES_MAX);
    enum { SCALE = 12 };
    enum status status = decimal_parse(slice_of(text, bytes - 1), SCALE, &value);
    if (status != STATUS_OK) return status;
    decimal_put(&writer, value, SCALE + 2);
    text[writer.bytes] = '\0';
    return STATUS_OK;
}

enum status amount_read(struct slice text, bool has_decimal_comma, char ret_text[AMOUNT_BYTES_MAX + 1]) {
    char number[AMOUNT_BYTES_MAX + 1];
    if (text.bytes > AMOUNT_BYTES_MAX) return STATUS_TOO_LARGE;
    size_t bytes = without_blanks(text, number);
    bool is_number =
        bytes > 0 && strspn(number, "+-0123456789.,eE%") == bytes && strpbrk(number, "0123456789") != NULL;
    if (is_number) {
        TRY(settle_commas(number, has_decimal_comma));
        bytes = strlen(number);
        if (number[bytes - 1] == '%') TRY(take_percent(number, bytes));
        memcpy(ret_text, number, strlen(number) + 1);
        return STATUS_OK;
    }
    memcpy(ret_text, text.data, text.bytes);
    ret_text[text.bytes] = '\0';
    return STATUS_OK;
}

bool amount_round(char number[AMOUNT_BYTES_MAX + 1], uint32_t decimals) {
    struct slice text = slice_of_text(number);
    int64_t value;
    if (decimals > DECIMAL_SCALE_MAX || decimal_parse(text, decimals, &value) != STATUS_TOO_FINE ||
        decimal_round(text, decimals, &value) != STATUS_OK)
        return false;
    struct writer writer = writer_of(number, AMOUNT_BYTES_MAX);
    decimal_put(&writer, value, decimals);
    number[writer.bytes] = '\0';
    return true;
}

bool amount_moved_beyond(const char *exact, const char *rounded, double share) {
    if (share <= 0) return false;
    double value = strtod(exact, NULL), error = strtod(rounded, NULL) - value;
    return (error < 0 ? -error : error) > share * (value < 0 ? -value : value);
}

bool amount_is_marker(struct slice text) {
    if (scan_is(text, "inf -inf +inf infinity -infinity -nan -99.99 -99,99 #value! #div/0! --- ----")) return true;
    if (!scan_prefix(&text, "-")) return false;
    struct slice whole = scan_until(&text, ".,");
    return whole.bytes >= 3 && scan_only(whole, "9") && (text.bytes == 0 || scan_only(text, "09"));
}
