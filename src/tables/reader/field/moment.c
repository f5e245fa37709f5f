/* Times (reader/field/moment.h). */
#include "reader/field/moment.h"

#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "base/decimal.h"
#include "codec/rfc3339.h"
#include "text/scan.h"

enum { MICROSECONDS = 1000000 };
static const int64_t EPOCH_SECONDS_MAX = INT64_C(253402300799); /* 9999-12-31T23:59:59Z */

enum status moment_from_epoch(struct slice text, uint64_t *ret_us) {
    int64_t seconds;
    for (size_t i = 0; i < text.bytes; i++) {
        if (text.data[i] < '0' || text.data[i] > '9') return STATUS_BAD_FORMAT;
    }
    if (text.bytes == 0) return STATUS_BAD_FORMAT;
    if (decimal_parse(text, 0, &seconds) != STATUS_OK || seconds > EPOCH_SECONDS_MAX) return STATUS_BAD_VALUE;
    *ret_us = (uint64_t)seconds * MICROSECONDS;
    return STATUS_OK;
}

/* Times of people. */

enum {
    TEXT_BYTES_MAX = 63,
    DAY_NUMBER_DIGITS = 5, /* a spreadsheet's date without its format: days since 1900, or since 1904 */
    SECONDS_DIGITS_MAX = 11,
    MILLISECONDS_DIGITS_MAX = 14,
    SECONDS_OF_MINUTE = 60,
    HALF_DAY = 12
};

/* A time in parts, as it is written. */
struct moment_parts {
    uint32_t year;
    uint32_t month;
    uint32_t day;
    uint32_t hour;
    uint32_t minute;
    uint32_t second;
    uint32_t us;
    struct moment_style style;
};

/* Consumes digits and returns how many. */
static size_t moment_take_digits(const char **at, uint32_t *ret_number) {
    size_t digits = strspn(*at, "0123456789");
    uint32_t number = 0;
    for (size_t i = 0; i < digits && i < 9; i++) number = number * 10 + (uint32_t)((*at)[i] - '0');
    *at += digits;
    *ret_number = number;
    return digits;
}

static void skip_blanks(const char **at) { *at += strspn(*at, " "); }

/* The length gives the unit: eleven digits of seconds cover three thousand years. */
static enum status moment_take_unix(const char *text, uint64_t *ret_us) {
    size_t digits = strspn(text, "0123456789");
    if (digits == DAY_NUMBER_DIGITS) return STATUS_BAD_VALUE;
    uint32_t scale = digits <= SECONDS_DIGITS_MAX ? 6 : digits <= MILLISECONDS_DIGITS_MAX ? 3 : 0;
    int64_t us;
    enum status status = decimal_parse(slice_of_text(text), scale, &us);
    if (status != STATUS_OK || us < 0 || us / MICROSECONDS > EPOCH_SECONDS_MAX) return STATUS_BAD_VALUE;
    *ret_us = (uint64_t)us;
    return STATUS_OK;
}

/* 20260301, 202603011200, 20260301120005. As Unix times these would be in the 1970s, or centuries away. */
static bool moment_is_compact(struct slice digits) {
    return (digits.bytes == 8 || digits.bytes == 12 || digits.bytes == 14) && memcmp(digits.data, "20", 2) == 0;
}

static enum status moment_from_compact(struct slice digits, uint64_t *ret_us) {
    char standard[] = "0000-00-00T00:00:00Z";
    for (size_t i = 0, at = 0; i < digits.bytes; at++)
        if (standard[at] == '0') standard[at] = (char)digits.data[i++];
    return rfc3339_read_utc(slice_of_text(standard), ret_us);
}

/* "Mar", "march": by the first three letters. */
static uint32_t moment_take_month(const char **at) {
    static const char names[] = "janfebmaraprmayjunjulaugsepoctnovdec";
    size_t letters = 0;
    char month[4] = "";
    for (; ((*at)[letters] | 0x20) >= 'a' && ((*at)[letters] | 0x20) <= 'z'; letters++)
        if (letters < 3) month[letters] = (char)((*at)[letters] | 0x20);
    const char *found = letters >= 3 ? strstr(names, month) : NULL;
    *at += letters;
    return found != NULL && (found - names) % 3 == 0 ? (uint32_t)(found - names) / 3 + 1 : 0;
}

/* "March 1, 2026". */
static enum status moment_take_named_date(const char **at, struct moment_parts *parts) {
    parts->month = moment_take_month(at);
    *at += strspn(*at, ". ");
    if (moment_take_digits(at, &parts->day) == 0) return STATUS_BAD_FORMAT;
    *at += strspn(*at, ", ");
    return moment_take_digits(at, &parts->year) == 4 ? STATUS_OK : STATUS_BAD_FORMAT;
}

/* Year first or day first. Except with points, the month may also come first, and only a number above 12 settles which. */
static enum status moment_take_date(const char **at, struct moment_parts *parts) {
    uint32_t first;
    uint32_t last;
    if ((**at | 0x20) >= 'a' && (**at | 0x20) <= 'z') return moment_take_named_date(at, parts);
    size_t first_digits = moment_take_digits(at, &first);
    char separator = **at;
    if (first_digits == 0 || separator == '\0' || strchr("-/. ", separator) == NULL) return STATUS_BAD_FORMAT;
    ++*at;
    bool has_name = moment_take_digits(at, &parts->month) == 0;
    if (has_name) parts->month = moment_take_month(at);
    if (**at == '\0' && first_digits == 4 && separator == '-') { /* a month */
        parts->year = first;
        parts->day = 1;
        return STATUS_OK;
    }
    if (**at != separator) return STATUS_BAD_FORMAT;
    ++*at;
    size_t last_digits = moment_take_digits(at, &last);
    bool is_year_first = first_digits == 4 || parts->style.order == MOMENT_YEAR_FIRST;
    size_t year_digits = is_year_first ? first_digits : last_digits;
    bool is_short = year_digits == 2 && parts->style.order != MOMENT_EITHER_FIRST;
    if (year_digits != 4 && !is_short) return STATUS_BAD_FORMAT;
    parts->year = (is_year_first ? first : last) + (is_short ? 2000 : 0);
    parts->day = is_year_first ? last : first;
    if (is_year_first || has_name || parts->style.order == MOMENT_DAY_FIRST) return STATUS_OK;
    if (parts->style.order == MOMENT_EITHER_FIRST) {
        const bool may_be_month = separator == '/' || (separator != '.' && !parts->style.doubts_only_slashes);
        if (!may_be_month || parts->day > HALF_DAY) return STATUS_OK;
        if (parts->month <= HALF_DAY && parts->month != parts->day) return STATUS_BAD_VALUE;
    }
    parts->day = parts->month;
    parts->month = first;
    return STATUS_OK;
}

static enum status moment_take_clock(const char **at, struct moment_parts *parts) {
    char fraction[] = "000000";
    if (moment_take_digits(at, &parts->hour) == 0) return STATUS_BAD_FORMAT;
    /* Only with its seconds is "18.00.00" no decimal number of hours. */
    const char mark = **at == '.' && strspn(*at + 1, "0123456789") == 2 && (*at)[3] == '.' ? '.' : ':';
    if (**at != mark) return STATUS_BAD_FORMAT;
    ++*at;
    if (moment_take_digits(at, &parts->minute) != 2) return STATUS_BAD_FORMAT;
    if (**at == mark) {
        ++*at;
        if (moment_take_digits(at, &parts->second) != 2) return STATUS_BAD_FORMAT;
    }
    if (**at == '.' || **at == ',') {
        size_t digits = strspn(++*at, "0123456789");
        const char *part = fraction;
        if (digits == 0) return STATUS_BAD_FORMAT;
        memcpy(fraction, *at, digits < 6 ? digits : 6);
        (void)moment_take_digits(&part, &parts->us);
        *at += digits;
    }
    skip_blanks(at);
    bool is_am = ((*at)[0] | 0x20) == 'a' && ((*at)[1] | 0x20) == 'm';
    bool is_pm = ((*at)[0] | 0x20) == 'p' && ((*at)[1] | 0x20) == 'm';
    if (!is_am && !is_pm) return STATUS_OK;
    *at += 2;
    if (parts->hour == 0 || parts->hour > HALF_DAY) return STATUS_BAD_VALUE;
    parts->hour = parts->hour % HALF_DAY + (is_pm ? HALF_DAY : 0);
    return STATUS_OK;
}

/* "Z", "UTC", "+02:00" or "-0130". */
static enum status moment_take_zone(const char **at, struct moment_parts *parts) {
    uint32_t number;
    skip_blanks(at);
    if (**at == '\0') return STATUS_OK;
    parts->style.is_local = false;
    parts->style.ahead_s = 0;
    if ((**at | 0x20) == 'z') ++*at;
    if (strncmp(*at, "UTC", 3) == 0 || strncmp(*at, "GMT", 3) == 0) *at += 3;
    if (**at != '+' && **at != '-') return **at == '\0' ? STATUS_OK : STATUS_BAD_FORMAT;
    int32_t sign = **at == '-' ? -1 : 1;
    ++*at;
    size_t digits = moment_take_digits(at, &number);
    uint32_t minutes = digits == 4 ? number % 100 : 0;
    if (digits == 4) number /= 100;
    if (digits == 2 && **at == ':') {
        ++*at;
        if (moment_take_digits(at, &minutes) != 2) return STATUS_BAD_FORMAT;
    }
    if (digits == 0 || digits == 3 || digits > 4 || **at != '\0' || number > 14 || minutes > 59)
        return STATUS_BAD_FORMAT;
    parts->style.ahead_s = sign * (int32_t)(number * 60 + minutes) * SECONDS_OF_MINUTE;
    return STATUS_OK;
}

static enum status moment_take_parts(const char *text, struct moment_parts *ret_parts) {
    TRY(moment_take_date(&text, ret_parts));
    if (*text == ',') text++;
    if (*text == 'T' || *text == 't') text++;
    skip_blanks(&text);
    if (*text == '\0') return STATUS_OK;
    TRY(moment_take_clock(&text, ret_parts));
    return moment_take_zone(&text, ret_parts);
}

bool moment_set_zone(struct moment_style *style, const char *name) {
    char path[256];
    const char *at = name, *folder = getenv("TZDIR");
    style->is_zoned = true;
    struct moment_parts parts = {.style = *style};
    if (*name != '\0' && moment_take_zone(&at, &parts) == STATUS_OK) {
        *style = parts.style;
        return true;
    }
    /* The C library takes an unknown name for UTC. */
    (void)snprintf(path, sizeof path, "%s/%s", folder != NULL ? folder : "/usr/share/zoneinfo", name);
    FILE *file = *name != '/' ? fopen(path, "re") : NULL;
    style->is_local =
        file != NULL && fread(path, 4, 1, file) == 1 && memcmp(path, "TZif", 4) == 0 && setenv("TZ", name, 1) == 0;
    if (file != NULL) (void)fclose(file);
    tzset();
    return style->is_local;
}

bool moment_set_order(struct moment_style *style, const char *word) {
    style->order = (unsigned)(MOMENT_DAY_FIRST + scan_rank(slice_of_text(word), "dmy mdy ymd"));
    return style->order != MOMENT_EITHER_FIRST;
}

bool moment_set_midnight(struct moment_style *style, const char *word) {
    style->midnight = (unsigned)(MOMENT_ENDS_DAY + scan_rank(slice_of_text(word), "end start"));
    return style->midnight != MOMENT_UNSAID;
}

static long moment_local_ahead_s(time_t at) {
    struct tm local;
    return localtime_r(&at, &local) != NULL ? local.tm_gmtoff : 0;
}

/* `us` is what the clock showed. Around a change of the clocks, the offset before it, after it, both or neither fits. */
static enum status moment_to_utc(uint64_t us, struct moment_style style, uint64_t *ret_us) {
    enum { DAY_S = 86400 };
    long ahead_s = style.ahead_s;
    if (style.is_local) {
        time_t shown = (time_t)(us / MICROSECONDS);
        long before_s = moment_local_ahead_s(shown - DAY_S), after_s = moment_local_ahead_s(shown + DAY_S);
        bool is_before = moment_local_ahead_s(shown - before_s) == before_s;
        bool is_after = before_s != after_s && moment_local_ahead_s(shown - after_s) == after_s;
        if (is_before == is_after && !style.settles_clock_changes) return STATUS_CONFLICT;
        ahead_s = is_before && !is_after ? before_s : after_s;
    }
    int64_t utc_us = (int64_t)us - (int64_t)ahead_s * MICROSECONDS;
    if (utc_us < 0) return STATUS_BAD_VALUE;
    *ret_us = (uint64_t)utc_us;
    return STATUS_OK;
}

enum status moment_in_style(struct slice text, struct moment_style style, uint64_t *ret_us) {
    char whole[TEXT_BYTES_MAX + 1];
    char standard[96];
    struct moment_parts parts = {.style = style};
    uint64_t us;
    if (text.bytes == 0 || text.bytes > TEXT_BYTES_MAX || memchr(text.data, '\0', text.bytes) != NULL)
        return STATUS_BAD_FORMAT;
    memcpy(whole, text.data, text.bytes);
    whole[text.bytes] = '\0';
    if (strspn(whole, "0123456789") == text.bytes && moment_is_compact(text)) {
        TRY(moment_from_compact(text, &us));
        return moment_to_utc(us, style, ret_us);
    }
    if (strspn(whole, "0123456789.") == text.bytes && strchr(whole, '.') == strrchr(whole, '.'))
        return moment_take_unix(whole, ret_us);
    TRY(moment_take_parts(whole, &parts));
    /* In ISO 8601, 24:00 ends a day. A clock that counts hours from 1 starts its day there, and goes on to 24:59. */
    const bool is_last_hour = parts.hour == 2 * HALF_DAY;
    const bool may_end = style.midnight == MOMENT_UNSAID ? !style.doubts_midnight : style.midnight == MOMENT_ENDS_DAY;
    const bool ends_day = is_last_hour && may_end && (parts.minute | parts.second | parts.us) == 0;
    if (ends_day || (is_last_hour && style.midnight == MOMENT_STARTS_DAY)) parts.hour = 0;
    (void)snprintf(standard, sizeof standard, "%04u-%02u-%02uT%02u:%02u:%02u.%06uZ", parts.year, parts.month,
                   parts.day, parts.hour, parts.minute, parts.second, parts.us);
    TRY(rfc3339_read_utc(slice_of_text(standard), &us));
    return moment_to_utc(us + (ends_day ? UINT64_C(86400) * 1000000 : 0), parts.style, ret_us);
}
