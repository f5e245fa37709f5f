#include "reader/field/score.h"

#include <endian.h>
#include <math.h>
#include <stdlib.h>
#ifdef __x86_64__
#include <emmintrin.h>
#endif

#include "base/num.h"
#include "reader/field/amount.h"
#include "text/scan.h"

/* Five to this power still fits into 64 bits. */
enum { SCORE_PLACES_MAX = 27 };

/* Powers of five, each with the first 64 bits of its inverse. */
#define SCORE_POWER(power)                                                                                           \
    { power, (uint64_t)((((uint128)1 << (127 - __builtin_clzll(power))) - 1) / (power)), 62 - __builtin_clzll(power) }
#define SCORE_POWERS(first)                                                                                          \
    SCORE_POWER(UINT64_C(1) * first), SCORE_POWER(UINT64_C(5) * first), SCORE_POWER(UINT64_C(25) * first),           \
        SCORE_POWER(UINT64_C(125) * first)
static const struct {
    uint64_t power, inverse;
    int shift;
} score_fives[SCORE_PLACES_MAX + 1] = {SCORE_POWERS(1),
                                       SCORE_POWERS(625),
                                       SCORE_POWERS(390625),
                                       SCORE_POWERS(244140625),
                                       SCORE_POWERS(152587890625),
                                       SCORE_POWERS(95367431640625),
                                       SCORE_POWERS(59604644775390625)};

/* The nearest double to digits / 10^places. The quotient has 62 or 63 bits, so its rounding turns at multiples of 256. By the
 * inverse it is less than 2 short, and only near such a multiple does it take a division, whose remainder goes into the lowest bit. */
static inline double score_divide(uint64_t digits, unsigned places) {
    if (digits == 0) return 0;
    uint64_t divisor = score_fives[places].power;
    int shift = __builtin_clzll(digits) + score_fives[places].shift;
    uint64_t quotient = (uint64_t)((uint128)(digits << __builtin_clzll(digits)) * score_fives[places].inverse >> 65);
    if (__builtin_expect((quotient + 2) % 256 <= 2, 0)) {
        uint128 dividend = (uint128)digits << shift;
        quotient = (uint64_t)(dividend / divisor);
        quotient |= (uint128)quotient * divisor != dividend;
    }
    uint64_t bits = (uint64_t)(1023 - shift - (int)places) << 52;
    double scale;
    memcpy(&scale, &bits, sizeof scale);
    return (double)(int64_t)quotient * scale;
}

#define SCORE_ONES (UINT64_MAX / UINT8_MAX)

/* Eight bytes, the first lowest, with each digit as its value. */
static inline uint64_t score_word(const uint8_t *bytes) {
    uint64_t word;
    memcpy(&word, bytes, sizeof word);
    return le64toh(word) ^ SCORE_ONES * '0';
}

/* 0 if all are digits. */
static inline uint64_t score_faults(uint64_t word) { return (word | (word + SCORE_ONES * 6)) & SCORE_ONES * 0xf0; }

/* In pairs, then in fours. */
static inline uint64_t score_eight(uint64_t word) {
    word = (word * (10 << 8 | 1) >> 8) & UINT64_C(0x00ff00ff00ff00ff);
    word = (word * (100 << 16 | 1) >> 16) & UINT64_C(0x0000ffff0000ffff);
    return word * (UINT64_C(10000) << 32 | 1) >> 32;
}

/* If all eight bytes are digits, appends them at once. */
static inline bool score_take_eight(const uint8_t *bytes, uint64_t *sum) {
    const uint64_t word = score_word(bytes);
    if (score_faults(word) != 0 || *sum >= INT64_MAX / 100000000) return false;
    *sum = *sum * 100000000 + score_eight(word);
    return true;
}

/* Appends them to `value`, as far as it holds them: `ret_is_cut` is set otherwise. Returns how many there were. */
static inline size_t score_take_digits(struct slice text, size_t *at, uint64_t *value, bool *ret_is_cut) {
    size_t from = *at, to = from;
    uint64_t sum = *value;
    while (text.bytes - to >= 8 && score_take_eight(text.data + to, &sum)) to += 8;
    for (; to < text.bytes && text.data[to] >= '0' && text.data[to] <= '9'; to++) {
        if (sum < INT64_MAX / 10)
            sum = 10 * sum + (uint64_t)(text.data[to] - '0');
        else
            *ret_is_cut = true;
    }
    *value = sum;
    *at = to;
    return to - from;
}

static inline bool score_take_sign(struct slice text, size_t *at) {
    if (*at == text.bytes || (text.data[*at] != '-' && text.data[*at] != '+')) return false;
    return text.data[(*at)++] == '-';
}

/* Of at most AMOUNT_BYTES_MAX. */
static bool score_read_plain(struct slice text, double *ret_score) {
    size_t at = 0, decimals = 0;
    uint64_t digits = 0, exponent = 0;
    bool is_cut = false, is_small = true, is_negative = score_take_sign(text, &at);
    size_t wholes = score_take_digits(text, &at, &digits, &is_cut);
    if (at < text.bytes && text.data[at] == '.') {
        at++;
        decimals = score_take_digits(text, &at, &digits, &is_cut);
    }
    if (at < text.bytes && (text.data[at] | 0x20) == 'e') {
        at++;
        is_small = score_take_sign(text, &at);
        if (score_take_digits(text, &at, &exponent, &is_cut) == 0) return false;
    }
    if (at < text.bytes || wholes + decimals == 0) return false;
    if (!is_cut && is_small && exponent <= SCORE_PLACES_MAX && decimals + exponent <= SCORE_PLACES_MAX) {
        double size = score_divide(digits, (unsigned)(decimals + exponent));
        *ret_score = is_negative ? -size : size;
        return true;
    }
    char copy[AMOUNT_BYTES_MAX + 1];
    copy[text.bytes] = '\0';
    double score = strtod(memcpy(copy, text.data, text.bytes), NULL);
    if (score < HUGE_VAL) *ret_score = score;
    return score < HUGE_VAL;
}

__attribute__((noinline)) static bool score_read_any(struct slice text, bool has_decimal_comma, double *ret_score) {
    char number[AMOUNT_BYTES_MAX + 1];
    if (text.bytes == 0 || text.bytes > AMOUNT_BYTES_MAX || (text.data[0] > '9' && text.data[0] < 0x80)) return false;
    if (score_read_plain(text, ret_score)) return true;
    if (scan_is(text, "-inf -infinity")) {
        *ret_score = -HUGE_VAL;
        return true;
    }
    bool is_percent = scan_suffix(&text, "%");
    if (memchr(text.data, '\0', text.bytes) != NULL || amount_read(text, has_decimal_comma, number) != STATUS_OK ||
        !score_read_plain(slice_of_text(number), ret_score))
        return false;
    if (is_percent) *ret_score /= 100;
    return true;
}

/* Most scores are one digit, a point, and 6 to 21 digits. How many can't be predicted, so this takes no loop over them. */
__attribute__((noinline)) bool score_read(struct slice text, bool has_decimal_comma, double *ret_score) {
    const bool is_negative = text.bytes > 0 && text.data[0] == '-';
    const uint8_t *at = text.data;
    const size_t bytes = text.bytes - is_negative, odd = bytes % 8;
    if (bytes < 8 || bytes >= 24 || at[is_negative + 1] != '.')
        return score_read_any(text, has_decimal_comma, ret_score);
    at += is_negative;
    /* The first digit takes the point's place, and the last word loses what it shares with the one before. */
    const uint64_t head = (score_word(at) & ~UINT64_C(0xffff)) | (score_word(at) & 0xff) << 8;
    const uint64_t tail = score_word(at + bytes - 8) & ~(UINT64_MAX >> 8 * odd);
    uint64_t faults = score_faults(head) | score_faults(tail), digits = score_eight(head);
    if (bytes >= 16) {
        faults |= score_faults(score_word(at + 8));
        digits = digits * 100000000 + score_eight(score_word(at + 8));
    }
    if (faults != 0 || __builtin_mul_overflow(digits, score_fives[odd].power << odd, &digits) ||
        digits > INT64_MAX / 2)
        return score_read_any(text, has_decimal_comma, ret_score);
    *ret_score = score_divide(digits + score_eight(tail), (unsigned)bytes - 2) * (1 - 2 * is_negative);
    return true;
}

/* A probability with all the digits of a double. The last 16 bytes are summed at once. */
static inline bool score_read_long(struct slice text, double *ret_score) {
#ifdef __x86_64__
    static const uint8_t zero[] = "0.0000000000000000000000";
    if (text.bytes <= 16 || text.bytes > 24 || memcmp(text.data, zero, 2) != 0) return false;
    const uint64_t head = (score_word(text.data) ^ score_word(zero)) << 8 * (24 - text.bytes),
                   high = score_eight(head);
    __m128i tail = _mm_xor_si128(_mm_loadu_si128((const void *)(text.data + text.bytes - 16)),
                                 _mm_loadu_si128((const void *)(zero + text.bytes - 16)));
    if (score_faults(head) != 0 || high >= 900 ||
        _mm_movemask_epi8(_mm_adds_epu8(tail, _mm_set1_epi8(128 - 10))) != 0)
        return false;
    tail = _mm_srli_epi16(_mm_mullo_epi16(tail, _mm_set1_epi16(10 << 8 | 1)), 8);
    tail = _mm_madd_epi16(tail, _mm_set1_epi32(1 << 16 | 100));
    tail = _mm_madd_epi16(_mm_packs_epi32(tail, tail), _mm_set1_epi32(1 << 16 | 10000));
    const uint64_t eights = (uint64_t)_mm_cvtsi128_si64(tail);
    *ret_score =
        score_divide((high * 100000000 + (uint32_t)eights) * 100000000 + (eights >> 32), (unsigned)text.bytes - 2);
    return true;
#else
    (void)text, (void)ret_score;
    return false;
#endif
}

/* What a logger writes: 0, or 4 to 8 bytes with a point. So few digits and their power of ten are exact, so one division rounds rightly. */
static inline bool score_read_short(struct slice text, double *ret_score) {
    static const double tens[] = {1e7, 1e6, 1e5, 1e4, 1e3, 1e2, 1e1, 1e0};
    uint32_t head, tail;
    if (text.bytes == 1 && text.data[0] == '0') {
        *ret_score = 0;
        return true;
    }
    if (text.bytes < 4 || text.bytes > 8) return false;
    memcpy(&head, text.data, sizeof head);
    memcpy(&tail, text.data + text.bytes - 4, sizeof tail);
    const bool is_negative = text.data[0] == '-';
    /* The sign becomes a 0, and the text moves to the word's end. */
    uint64_t word = (le32toh(head) | (uint64_t)le32toh(tail) << 8 * (text.bytes - 4)) ^ SCORE_ONES * '0';
    word = (word ^ (uint64_t)is_negative * ('-' ^ '0')) << 8 * (8 - text.bytes);
    if (score_faults(word) == 0) return false;
    const unsigned point = (unsigned)__builtin_ctzll(score_faults(word)) / 8;
    const uint64_t from_point = UINT64_MAX << 8 * point, digits = (word & from_point << 8) | (word & ~from_point)
                                                                                                 << 8;
    if ((uint8_t)(word >> 8 * point) != ('.' ^ '0') || score_faults(digits) != 0) return false;
    *ret_score = (double)(int64_t)score_eight(digits) / tens[point] * (1 - 2 * is_negative);
    return true;
}

bool score_read_all(const struct slice *fields, const uint8_t *places, uint32_t count, bool has_decimal_comma,
                    double *ret_scores) {
    for (uint32_t i = 0; i < count; i++)
        if (__builtin_expect(!score_read_long(fields[places[i]], &ret_scores[i]), 0) &&
            !score_read_short(fields[places[i]], &ret_scores[i]) &&
            !score_read(fields[places[i]], has_decimal_comma, &ret_scores[i]))
            return false;
    return true;
}

uint32_t score_split(struct slice list, uint32_t most, struct slice *ret_parts) {
    struct slice inner = list;
    const char *ends = ";|";
    uint32_t count = 0;
    if (scan_prefix(&inner, "[") && scan_suffix(&inner, "]")) {
        list = inner;
        ends = scan_has(list, ";") ? ";" : scan_has(list, ",") ? "," : " \n";
    }
    for (bool has_more = true; has_more; count++) {
        list = scan_trim(list);
        bool ends_open = list.bytes > 0 && scan_begins(slice_of(list.data + list.bytes - 1, 1), ends);
        struct slice part = scan_unquote(scan_until(&list, ends));
        if (count < most) ret_parts[count] = part;
        has_more = list.bytes > 0 || ends_open;
    }
    return count;
}
