#include "reader/table/plain_line.h"

enum { PLAIN_LINE_AHEAD_BYTES = 1024 };

#ifdef __SSE2__
#include <emmintrin.h>

/* A bit for each of 16 bytes that is no stop. Adding 1 makes those above '~' negative or 0. */
static inline uint32_t plain_line_passed(const char *at, char separator) {
    const __m128i bytes = _mm_loadu_si128((const __m128i *)(const void *)at);
    const __m128i plain = _mm_cmpgt_epi8(_mm_add_epi8(bytes, _mm_set1_epi8(1)), _mm_set1_epi8('#'));
    return (uint32_t)_mm_movemask_epi8(_mm_andnot_si128(_mm_cmpeq_epi8(bytes, _mm_set1_epi8(separator)), plain));
}
#endif

/* The next stop: a separator, the end, or a byte outside '#' to '~'. One step covers the longest double. */
static inline const char *plain_line_seek(const char *at, const char *end, char separator) {
#ifdef __SSE2__
    for (; __builtin_expect(end - at >= 32, 1); at += 32) {
        const uint32_t stops = ~(plain_line_passed(at, separator) | plain_line_passed(at + 16, separator) << 16);
        if (__builtin_expect(stops != 0, 1)) return at + (unsigned)__builtin_ctz(stops);
    }
#endif
    while (at < end && *at != separator && *at >= '#' && *at <= '~') at++;
    return at;
}

/* A field that may have quotes, blanks or foreign letters, or stand before CR LF. Returns the byte that should end it, or `end`. */
__attribute__((noinline)) static const char *plain_line_take_other(const char *at, const char *end, char separator,
                                                                   bool is_unread, struct slice *ret_field,
                                                                   bool *is_ascii) {
    const bool is_quoted = at < end && *at == '"';
    const char *from = at + is_quoted;
    for (at = from; (at = plain_line_seek(at, end, separator)) < end; at++) {
        if ((*at == ' ' && separator != ' ') || *at == '!') continue;
        if (is_quoted && is_unread && end - at >= 2 && at[0] == '"' && at[1] == '"') {
            at++;
            continue;
        }
        if ((int8_t)*at >= 0 && !(is_quoted && *at == separator)) break;
        *is_ascii = false;
    }
    *ret_field = sheet_trim(slice_of(from, (size_t)(at - from)));
    if (is_quoted && (at == end || *at++ != '"')) return end;
    return at + (end - at >= 2 && at[0] == '\r' && at[1] == '\n');
}

/* A narrow table has all of a line's stops in one step. Takes its first fields as far as they are bare, and returns how many. */
static inline uint32_t plain_line_take_near(const char **at, const char *end, char separator, uint32_t width,
                                            struct slice *ret_fields) {
    uint32_t taken = 0;
#ifdef __SSE2__
    const char *line = *at;
    if (end - line < 32) return 0;
    for (uint32_t stops = ~(plain_line_passed(line, separator) | plain_line_passed(line + 16, separator) << 16);
         stops != 0 && taken < width; stops &= stops - 1) {
        const char *stop = line + (unsigned)__builtin_ctz(stops);
        if (*stop != (taken + 1 < width ? separator : '\n')) break;
        ret_fields[taken++] = slice_of(*at, (size_t)(stop - *at));
        *at = stop + 1;
    }
#else
    (void)at, (void)end, (void)separator, (void)width, (void)ret_fields;
#endif
    return taken;
}

size_t plain_line_split(const struct sheet *sheet, const char *line, struct slice *ret_fields, bool *ret_is_ascii) {
    const char *at = line, *end = sheet->csv.end, separator = sheet->csv.separator;
    const uint32_t width = sheet->width;
    *ret_is_ascii = true;
    if (end - at > PLAIN_LINE_AHEAD_BYTES) __builtin_prefetch(at + PLAIN_LINE_AHEAD_BYTES);
    for (uint32_t i = plain_line_take_near(&at, end, separator, width, ret_fields); i < width; i++) {
        const char *stop = plain_line_seek(at, end, separator), wanted = i + 1 < width ? separator : '\n';
        ret_fields[i] = slice_of(at, (size_t)(stop - at));
        if (__builtin_expect(stop == end || *stop != wanted, 0)) {
            stop = plain_line_take_other(at, end, separator, sheet->is_unread[i], &ret_fields[i], ret_is_ascii);
            if (stop == end || *stop != wanted) return 0;
        }
        at = stop + 1;
    }
    for (const struct slice *first = ret_fields; first < ret_fields + width; first++)
        if (first->bytes > 0)
            return first->data[first->bytes - 1] > '9' && sheet_is_total(*first) ? 0 : (size_t)(at - line);
    return 0;
}
