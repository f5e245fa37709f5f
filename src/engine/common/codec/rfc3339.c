/* RFC 3339 timestamps and the Gregorian calendar. */
#include "codec/rfc3339.h"

static const uint64_t DAY_US = UINT64_C(86400) * 1000000;

/* Days from 1970-01-01 to the first of a month; month 13 is next January. Counting years from March puts the leap day
 * last. */
static uint64_t rfc3339_days_before(uint32_t year, uint32_t month) {
    uint64_t y = month > 2 ? year : year - 1;
    uint64_t m = month > 2 ? month - 3 : month + 9;
    return y * 365 + y / 4 - y / 100 + y / 400 + (153 * m + 2) / 5 - 719468;
}

/* Exactly `count` digits, at most 4. */
static enum status rfc3339_take_part(struct reader *reader, unsigned count, uint32_t least, uint32_t most,
                                     uint32_t *ret_part) {
    struct slice digits;
    uint32_t part = 0;
    if (reader_take(reader, count, &digits) != STATUS_OK) return STATUS_BAD_FORMAT;
    for (unsigned i = 0; i < count; i++) {
        if (digits.data[i] < '0' || digits.data[i] > '9') return STATUS_BAD_FORMAT;
        part = part * 10 + (digits.data[i] - '0');
    }
    if (part < least || part > most) return STATUS_BAD_VALUE;
    *ret_part = part;
    return STATUS_OK;
}

static enum status rfc3339_take_letter(struct reader *reader, char letter) {
    uint8_t c;
    if (reader_u8(reader, &c) != STATUS_OK || c != (uint8_t)letter) return STATUS_BAD_FORMAT;
    return STATUS_OK;
}

/* Days since 1970-01-01. */
static enum status rfc3339_take_date(struct reader *reader, uint64_t *ret_days) {
    uint32_t year;
    uint32_t month;
    uint32_t day;
    TRY(rfc3339_take_part(reader, 4, 1970, 9999, &year));
    TRY(rfc3339_take_letter(reader, '-'));
    TRY(rfc3339_take_part(reader, 2, 1, 12, &month));
    TRY(rfc3339_take_letter(reader, '-'));
    uint64_t first = rfc3339_days_before(year, month);
    TRY(rfc3339_take_part(reader, 2, 1, (uint32_t)(rfc3339_days_before(year, month + 1) - first), &day));
    *ret_days = first + day - 1;
    return STATUS_OK;
}

/* Microseconds since midnight. */
static enum status rfc3339_take_time_of_day(struct reader *reader, bool may_truncate, uint64_t *ret_us) {
    uint32_t hour;
    uint32_t minute;
    uint32_t second;
    uint64_t unit = 1000000;
    uint64_t fraction = 0;
    TRY(rfc3339_take_part(reader, 2, 0, 23, &hour));
    TRY(rfc3339_take_letter(reader, ':'));
    TRY(rfc3339_take_part(reader, 2, 0, 59, &minute));
    TRY(rfc3339_take_letter(reader, ':'));
    TRY(rfc3339_take_part(reader, 2, 0, 59, &second));
    if (reader->bytes > 0 && reader->data[0] == '.') {
        uint32_t digit;
        TRY(rfc3339_take_letter(reader, '.'));
        do {
            TRY(rfc3339_take_part(reader, 1, 0, 9, &digit));
            unit /= 10;
            if (unit == 0 && digit != 0 && !may_truncate) return STATUS_BAD_VALUE;
            fraction += unit * digit;
        } while (reader->bytes > 0 && reader->data[0] >= '0' && reader->data[0] <= '9');
    }
    *ret_us = (((uint64_t)hour * 60 + minute) * 60 + second) * 1000000 + fraction;
    return STATUS_OK;
}

/* What to add to local time for UTC. */
static enum status rfc3339_take_offset(struct reader *reader, int64_t *ret_us) {
    uint8_t sign;
    uint32_t hour;
    uint32_t minute;
    if (reader_u8(reader, &sign) != STATUS_OK) return STATUS_BAD_FORMAT;
    *ret_us = 0;
    if (sign == 'Z' || sign == 'z') return STATUS_OK;
    if (sign != '+' && sign != '-') return STATUS_BAD_FORMAT;
    TRY(rfc3339_take_part(reader, 2, 0, 23, &hour));
    TRY(rfc3339_take_letter(reader, ':'));
    TRY(rfc3339_take_part(reader, 2, 0, 59, &minute));
    int64_t offset_us = ((int64_t)hour * 60 + minute) * 60000000;
    *ret_us = sign == '+' ? -offset_us : offset_us;
    return STATUS_OK;
}

enum status rfc3339_read(struct slice text, uint64_t *ret_us) {
    struct reader reader = reader_of(text);
    uint64_t days;
    uint64_t time_us;
    int64_t offset_us;
    uint8_t separator;
    TRY(rfc3339_take_date(&reader, &days));
    if (reader_u8(&reader, &separator) != STATUS_OK) return STATUS_BAD_FORMAT;
    if (separator != 'T' && separator != 't' && separator != ' ') return STATUS_BAD_FORMAT;
    TRY(rfc3339_take_time_of_day(&reader, false, &time_us));
    TRY(rfc3339_take_offset(&reader, &offset_us));
    if (reader.bytes > 0) return STATUS_BAD_FORMAT;
    int64_t sum = (int64_t)(days * DAY_US + time_us) + offset_us;
    if (sum < 0) return STATUS_BAD_VALUE;
    *ret_us = (uint64_t)sum;
    return STATUS_OK;
}

enum status rfc3339_read_utc(struct slice text, uint64_t *ret_us) {
    struct reader reader = reader_of(text);
    uint64_t days;
    uint64_t time_us;
    TRY(rfc3339_take_date(&reader, &days));
    TRY(rfc3339_take_letter(&reader, 'T'));
    TRY(rfc3339_take_time_of_day(&reader, true, &time_us));
    TRY(rfc3339_take_letter(&reader, 'Z'));
    if (reader.bytes > 0) return STATUS_BAD_FORMAT;
    *ret_us = days * DAY_US + time_us;
    return STATUS_OK;
}

enum status rfc3339_read_strict(struct slice text, uint64_t *ret_us) {
    static const uint8_t shape[] = "0000-00-00T00:00:00.000000";
    if (text.bytes < sizeof "0000-00-00T00:00:00" || text.bytes > sizeof shape) return STATUS_BAD_FORMAT;
    size_t zone = text.bytes - 1;
    if (text.data[zone] != 'Z' || shape[zone - 1] == '.') return STATUS_BAD_FORMAT;
    for (size_t i = 0; i < zone; i++) {
        bool is_digit = text.data[i] >= '0' && text.data[i] <= '9';
        if (shape[i] != (is_digit ? '0' : text.data[i])) return STATUS_BAD_FORMAT;
    }
    return rfc3339_read_utc(text, ret_us);
}

/* Writes `count` digits and the letter that follows them; returns the end. */
static char *rfc3339_put_part(char *at, uint64_t part, unsigned count, char letter) {
    for (unsigned i = count; i > 0; i--, part /= 10) at[i - 1] = (char)('0' + part % 10);
    at[count] = letter;
    return at + count + 1;
}

const char *rfc3339_put(uint64_t time_us, enum rfc3339_decimals decimals, char ret_text[RFC3339_BYTES]) {
    uint64_t days = time_us / DAY_US;
    uint64_t seconds = time_us % DAY_US / 1000000;
    uint32_t year = (uint32_t)(1970 + days / 366);
    uint32_t month = 1;
    while (rfc3339_days_before(year + 1, 1) <= days) year++;
    while (rfc3339_days_before(year, month + 1) <= days) month++;
    char *at = rfc3339_put_part(ret_text, year, 4u + (year > 9999) + (year > 99999), '-');
    at = rfc3339_put_part(at, month, 2, '-');
    at = rfc3339_put_part(at, days - rfc3339_days_before(year, month) + 1, 2, 'T');
    at = rfc3339_put_part(at, seconds / 3600, 2, ':');
    at = rfc3339_put_part(at, seconds / 60 % 60, 2, ':');
    at = rfc3339_put_part(at, seconds % 60, 2, decimals == RFC3339_SECONDS ? 'Z' : '.');
    if (decimals != RFC3339_SECONDS)
        at = rfc3339_put_part(at, decimals == RFC3339_MILLIS ? time_us / 1000 : time_us, decimals, 'Z');
    *at = '\0';
    return ret_text;
}
