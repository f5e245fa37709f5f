/* Exact decimals. Invariant: parse gives the value that the text says, or says why it cannot. */
#include "base/decimal.h"

#include <stdbool.h>

#include "base/check.h"

/* Beyond this an exponent only says "too large" or "too small", whatever the digits. */
enum { EXPONENT_MAX = 1000000 };
/* Any number of this many digits fits an int64_t. */
enum { DECIMAL_SAFE_DIGITS = 18 };

/* The parts of the text: the value is sign * (the digits of whole and fraction in a row) * 10^(exponent - fraction).
 */
struct decimal_parts {
    bool is_negative;
    struct slice whole;
    struct slice fraction;
    int64_t exponent;
};

static bool decimal_take_one_of(struct reader *reader, char a, char b, char *ret_taken) {
    if (reader->bytes == 0 || (reader->data[0] != (uint8_t)a && reader->data[0] != (uint8_t)b)) return false;
    *ret_taken = (char)reader->data[0];
    reader->data++;
    reader->bytes--;
    return true;
}

/* Leading digits, if any. */
static struct slice decimal_take_digits(struct reader *reader) {
    struct slice digits = slice_of(reader->data, 0);
    while (reader->bytes > 0 && reader->data[0] >= '0' && reader->data[0] <= '9') {
        digits.bytes++;
        reader->data++;
        reader->bytes--;
    }
    return digits;
}

static enum status decimal_take_exponent(struct reader *reader, int64_t *ret_exponent) {
    char sign = '+';
    (void)decimal_take_one_of(reader, '+', '-', &sign);
    struct slice digits = decimal_take_digits(reader);
    if (digits.bytes == 0) return STATUS_NOT_A_NUMBER;
    int64_t exponent = 0;
    for (size_t i = 0; i < digits.bytes && exponent < EXPONENT_MAX; i++) {
        exponent = exponent * 10 + (digits.data[i] - '0');
    }
    *ret_exponent = sign == '-' ? -exponent : exponent;
    return STATUS_OK;
}

static enum status decimal_take_parts(struct slice text, struct decimal_parts *ret_parts) {
    struct reader reader = reader_of(text);
    struct decimal_parts parts = {.fraction = {text.data, 0}};
    char taken = '+';
    (void)decimal_take_one_of(&reader, '+', '-', &taken);
    parts.is_negative = taken == '-';
    parts.whole = decimal_take_digits(&reader);
    if (parts.whole.bytes == 0) return STATUS_NOT_A_NUMBER;
    if (decimal_take_one_of(&reader, '.', '.', &taken)) {
        parts.fraction = decimal_take_digits(&reader);
        if (parts.fraction.bytes == 0) return STATUS_NOT_A_NUMBER;
    }
    if (decimal_take_one_of(&reader, 'e', 'E', &taken)) TRY(decimal_take_exponent(&reader, &parts.exponent));
    if (reader.bytes > 0) return STATUS_NOT_A_NUMBER;
    *ret_parts = parts;
    return STATUS_OK;
}

/* Ten times the value plus a digit of its sign; false when it does not fit. */
static bool push_digit(int128 *value, int digit, bool is_negative) {
    int added = is_negative ? -digit : digit;
    if (*value < INT64_MIN || *value > INT64_MAX)
        return num_mul_i128(*value, 10, value) && num_add_i128(*value, added, value);
    *value = *value * 10 + added; /* far from the limits, where checking would take most of the time */
    return true;
}

/* Digits from place `kept` on lie beyond the scale and must be zeros. */
static enum status push_digits(struct slice digits, int64_t kept, bool is_negative, int128 *value) {
    for (size_t i = 0; i < digits.bytes; i++) {
        int digit = digits.data[i] - '0';
        if ((int64_t)i >= kept) {
            if (digit != 0) return STATUS_TOO_FINE;
        } else if (!push_digit(value, digit, is_negative)) {
            return STATUS_OVERFLOW;
        }
    }
    return STATUS_OK;
}

/* How many digits stand before the point once the value is scaled. */
static int64_t decimal_places(const struct decimal_parts *parts, uint32_t scale) {
    return (int64_t)parts->whole.bytes + parts->exponent + scale;
}

enum status decimal_parse_wide(struct slice text, uint32_t scale, int128 *ret_value) {
    CHECK(scale <= DECIMAL_WIDE_SCALE_MAX);
    struct decimal_parts parts;
    TRY(decimal_take_parts(text, &parts));
    int64_t kept = decimal_places(&parts, scale);
    int128 value = 0;
    TRY(push_digits(parts.whole, kept, parts.is_negative, &value));
    TRY(push_digits(parts.fraction, kept - (int64_t)parts.whole.bytes, parts.is_negative, &value));
    int64_t missing = kept - (int64_t)parts.whole.bytes - (int64_t)parts.fraction.bytes;
    for (int64_t i = 0; i < missing && value != 0; i++) {
        if (!push_digit(&value, 0, false)) return STATUS_OVERFLOW;
    }
    *ret_value = value;
    return STATUS_OK;
}

/* The usual number has too few digits to overflow or to be too fine. False for any other. */
static bool decimal_scale_short(const struct decimal_parts *parts, uint32_t scale, int64_t *ret_value) {
    int64_t places = decimal_places(parts, scale), given = (int64_t)(parts->whole.bytes + parts->fraction.bytes);
    if (places < given || places > DECIMAL_SAFE_DIGITS) return false;
    int64_t value = 0;
    for (size_t i = 0; i < parts->whole.bytes; i++) value = value * 10 + (parts->whole.data[i] - '0');
    for (size_t i = 0; i < parts->fraction.bytes; i++) value = value * 10 + (parts->fraction.data[i] - '0');
    for (int64_t i = given; i < places; i++) value *= 10;
    *ret_value = parts->is_negative ? -value : value;
    return true;
}

enum status decimal_parse(struct slice text, uint32_t scale, int64_t *ret_value) {
    CHECK(scale <= DECIMAL_SCALE_MAX);
    struct decimal_parts parts;
    TRY(decimal_take_parts(text, &parts));
    if (decimal_scale_short(&parts, scale, ret_value)) return STATUS_OK;
    int128 value;
    TRY(decimal_parse_wide(text, scale, &value));
    if (value < INT64_MIN || value > INT64_MAX) return STATUS_OVERFLOW;
    *ret_value = (int64_t)value;
    return STATUS_OK;
}

/* The digits are cut as text, since there may be more of them than any integer holds. */
enum status decimal_round(struct slice text, uint32_t scale, int64_t *ret_value) {
    enum status status = decimal_parse(text, scale, ret_value);
    if (status != STATUS_TOO_FINE) return status;
    struct decimal_parts parts;
    TRY(decimal_take_parts(text, &parts));
    int64_t kept = decimal_places(&parts, scale);
    int128 value = 0;
    int first_cut = 0;
    bool has_more = false;
    for (size_t i = 0; i < parts.whole.bytes + parts.fraction.bytes; i++, kept--) {
        int digit = (i < parts.whole.bytes ? parts.whole.data[i] : parts.fraction.data[i - parts.whole.bytes]) - '0';
        if (kept > 0) value = value * 10 + digit;
        if (kept == 0) first_cut = digit;
        has_more |= kept < 0 && digit != 0;
        if (value >= INT64_MAX) return STATUS_OVERFLOW;
    }
    value += first_cut > 5 || (first_cut == 5 && (has_more || value % 2 == 1));
    *ret_value = (int64_t)(parts.is_negative ? -value : value);
    return STATUS_OK;
}

/* Omits trailing zeros unless `is_full`. */
static void decimal_put_digits(struct writer *writer, int64_t value, uint32_t scale, bool is_full) {
    CHECK(scale <= DECIMAL_SCALE_MAX);
    uint64_t magnitude = value < 0 ? 0 - (uint64_t)value : (uint64_t)value;
    uint64_t unit = 1;
    for (uint32_t i = 0; i < scale; i++) unit *= 10;
    uint64_t rest = magnitude % unit;
    if (value < 0) writer_put_u8(writer, '-');
    writer_put_decimal(writer, magnitude / unit);
    if (is_full ? scale == 0 : rest == 0) return;
    writer_put_u8(writer, '.');
    while (is_full ? unit > 1 : rest > 0) {
        unit /= 10;
        writer_put_u8(writer, (uint8_t)('0' + rest / unit));
        rest %= unit;
    }
}

void decimal_put(struct writer *writer, int64_t value, uint32_t scale) {
    decimal_put_digits(writer, value, scale, false);
}

void decimal_put_full(struct writer *writer, int64_t value, uint32_t scale) {
    decimal_put_digits(writer, value, scale, true);
}
