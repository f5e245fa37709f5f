/* Logarithms are taken of exact integers in extended precision, so p and 1 - p lose nothing near 0 or 1. */
#include "api/number.h"

#include <math.h>

#include "base/decimal.h"
#include "base/limits.h"
#include "codec/rfc3339.h"
#include "text/scan.h"

enum { PROBABILITY_SCALE = 36, TIME_BYTES_MIN = 20 };

/* 10^36: probability one. */
static int128 number_one(void) { return (int128)UINT64_C(1000000000000000000) * UINT64_C(1000000000000000000); }

enum status number_take(struct json *json, uint32_t scale, int64_t low, int64_t high, int64_t *ret_value) {
    struct slice text;
    int64_t value;
    TRY(json_take_number(json, &text));
    TRY(decimal_parse(text, scale, &value));
    if (value < low || value > high) return STATUS_BAD_VALUE;
    *ret_value = value;
    return STATUS_OK;
}

static enum status number_take_probability(struct json *json, int128 *ret_value) {
    struct slice text;
    int128 value;
    TRY(json_take_number(json, &text));
    TRY(decimal_parse_wide(text, PROBABILITY_SCALE, &value));
    if (value <= 0 || value >= number_one()) return STATUS_BAD_VALUE;
    *ret_value = value;
    return STATUS_OK;
}

/* ln(a / b) in quanta, to nearest. Both are positive and below 2^127, so the result is below 90 nats. */
static int64_t log_ratio(int128 a, int128 b) {
    return (int64_t)llrintl((logl((long double)a) - logl((long double)b)) * (long double)QUANTA_PER_NAT);
}

enum status number_take_odds(struct json *json, int64_t *ret_quanta) {
    int128 value;
    TRY(number_take_probability(json, &value));
    *ret_quanta = log_ratio(value, number_one() - value);
    return STATUS_OK;
}

/* Moves to element `index` of an array of at most `most`; the first call opens it. */
static enum status number_next_element(struct json *json, uint32_t index, uint32_t most, bool *ret_more) {
    bool is_first = index == 0;
    if (is_first) TRY(json_open_array(json));
    TRY(json_next_element(json, &is_first, ret_more));
    return *ret_more && index == most ? STATUS_TOO_MANY : STATUS_OK;
}

enum status number_take_prior(struct json *json, uint32_t most, int64_t *ret_quanta, uint32_t *ret_count) {
    int128 values[HYPOTHESES_MAX];
    int128 sum = 0;
    int128 largest = 0;
    uint32_t count = 0;
    for (bool more;; count++) {
        TRY(number_next_element(json, count, most < HYPOTHESES_MAX ? most : HYPOTHESES_MAX, &more));
        if (!more) break;
        TRY(number_take_probability(json, &values[count]));
        sum += values[count];
        if (values[count] > largest) largest = values[count];
    }
    if (sum < number_one() - number_one() / 100 || sum > number_one() + number_one() / 100) return STATUS_BAD_VALUE;
    for (uint32_t i = 0; i < count; i++) ret_quanta[i] = log_ratio(values[i], largest);
    *ret_count = count;
    return STATUS_OK;
}

enum status number_take_many(struct json *json, uint32_t scale, uint32_t most, int64_t *ret_values,
                             uint32_t *ret_count) {
    uint32_t count = 0;
    for (bool more;; count++) {
        TRY(number_next_element(json, count, most, &more));
        if (!more) break;
        TRY(number_take(json, scale, INT64_MIN, INT64_MAX, &ret_values[count]));
    }
    *ret_count = count;
    return STATUS_OK;
}

enum status number_take_nearest(struct json *json, int64_t *ret_quanta, struct number_flaws *flaws) {
    struct slice text;
    enum status status = json_take_number(json, &text);
    flaws->is_infinite |= status == STATUS_NOT_A_NUMBER;
    TRY(status);
    status = decimal_parse(text, 9, ret_quanta);
    flaws->is_infinite |= status == STATUS_NOT_A_NUMBER && scan_is(text, "inf -inf +inf infinity -infinity nan -nan");
    if (status != STATUS_TOO_FINE) return status;
    flaws->is_rounded = true;
    return decimal_round(text, 9, ret_quanta);
}

enum status number_take_all_nearest(struct json *json, uint32_t most, int64_t *ret_quanta, uint32_t *ret_count,
                                    struct number_flaws *flaws) {
    uint32_t count = 0;
    for (bool more;; count++) {
        TRY(number_next_element(json, count, most, &more));
        if (!more) break;
        TRY(number_take_nearest(json, &ret_quanta[count], flaws));
    }
    *ret_count = count;
    return STATUS_OK;
}

enum status number_take_loglik(struct json *json, int64_t *ret_quanta) {
    struct slice text;
    TRY(json_take_number(json, &text));
    const enum status status = decimal_round(text, 9, ret_quanta);
    if (status == STATUS_OK) return STATUS_OK;
    if (status == STATUS_OVERFLOW ? text.data[0] != '-' : !scan_is(text, "-inf -infinity")) return status;
    *ret_quanta = INT64_MIN;
    return STATUS_OK;
}

enum status number_take_time(struct json *json, uint64_t *ret_us) {
    struct slice text;
    int64_t value;
    bool is_string = json_peek(json) == '"';
    TRY(json_take_number(json, &text));
    if (is_string && text.bytes >= TIME_BYTES_MIN && text.data[4] == '-') return rfc3339_read(text, ret_us);
    enum status status = decimal_parse(text, 0, &value);
    if (status == STATUS_TOO_FINE) return STATUS_BAD_VALUE;
    if (status != STATUS_OK) return is_string && status == STATUS_NOT_A_NUMBER ? STATUS_BAD_FORMAT : status;
    if (value < 0) return STATUS_BAD_VALUE;
    *ret_us = (uint64_t)value;
    return STATUS_OK;
}
