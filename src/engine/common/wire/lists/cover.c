#include "wire/lists/cover.h"

#include "base/num.h"
#include "codec/ipv4.h"

enum { COVER_NAME_BYTES_MAX = 253, COVER_ADDRESS_TEXT_BYTES = 48, COVER_GROUPS = 8 };

const char *const reach_names[REACHES + 1] = {"itself", "and-below", "only-below", NULL};

static struct slice cover_from(struct slice text, size_t at) { return slice_of(text.data + at, text.bytes - at); }

/* The length of the text if it has none of those bytes. */
static size_t cover_find(struct slice text, const char *any) {
    size_t at = 0, count = strlen(any);
    while (at < text.bytes && memchr(any, text.data[at], count) == NULL) at++;
    return at;
}

/* Addresses. They are read loosely, and are canonical if writing them gives the same text. */

static uint32_t cover_take_number(struct slice text, size_t *at, uint32_t base) {
    uint32_t number = 0;
    for (; *at < text.bytes; ++*at) {
        uint8_t c = text.data[*at];
        uint32_t digit = c >= '0' && c <= '9' ? c - (uint32_t)'0' : c >= 'a' ? c - (uint32_t)'a' + 10 : base;
        if (digit >= base) break;
        number = (number * base + digit) & 0xffff;
    }
    return number;
}

static size_t cover_take_v6(struct slice text, uint8_t *ret_bytes) {
    uint32_t groups[COVER_GROUPS];
    size_t at = 0, count = 0, gap = COVER_GROUPS;
    while (at < text.bytes && text.data[at] != '/' && count < COVER_GROUPS) {
        if (text.data[at] != ':') groups[count++] = cover_take_number(text, &at, 16);
        if (at == text.bytes || text.data[at] != ':') break;
        if (++at == text.bytes || text.data[at] != ':') continue;
        gap = count;
        at++;
    }
    for (size_t i = 0; i < count; i++) {
        size_t place = i < gap ? i : i + COVER_GROUPS - count;
        ret_bytes[2 * place] = (uint8_t)(groups[i] >> 8);
        ret_bytes[2 * place + 1] = (uint8_t)groups[i];
    }
    return at;
}

static uint32_t cover_group(const uint8_t *bytes, size_t i) { return (uint32_t)bytes[2 * i] << 8 | bytes[2 * i + 1]; }

/* RFC 5952: the first of the longest runs of at least two zeros becomes "::". */
static void cover_put_v6(struct writer *writer, const uint8_t *bytes) {
    size_t gap = COVER_GROUPS, gap_end = COVER_GROUPS, longest = 1;
    for (size_t i = 0, run = 0; i < COVER_GROUPS; i++) {
        run = cover_group(bytes, i) == 0 ? run + 1 : 0;
        if (run <= longest) continue;
        longest = run;
        gap_end = i + 1;
        gap = gap_end - run;
    }
    for (size_t i = 0; i < COVER_GROUPS; i++) {
        uint32_t group = cover_group(bytes, i);
        if (i == gap) writer_put(writer, "::", 2);
        if (i >= gap && i < gap_end) continue;
        if (i > 0 && i != gap_end) writer_put_u8(writer, ':');
        for (int shift = 12; shift >= 0; shift -= 4)
            if (shift == 0 || group >> shift != 0) writer_put(writer, &"0123456789abcdef"[group >> shift & 15], 1);
    }
}

static uint32_t cover_width(const struct cover_key *key) { return key->bytes[0] == '6' ? 128 : 32; }

static void cover_put_address(struct writer *writer, const struct cover_key *key) {
    if (key->bytes[0] == '6') cover_put_v6(writer, key->bytes + 1);
    for (size_t i = 1; key->bytes[0] == '4' && i <= 4; i++) {
        if (i > 1) writer_put_u8(writer, '.');
        writer_put_decimal(writer, key->bytes[i]);
    }
    if (key->kind == COVER_ADDRESS) return;
    writer_put_u8(writer, '/');
    writer_put_decimal(writer, key->bits - 8);
}

/* Keeps that many bits of the address. False if a key can't have so many, or so few. */
static bool cover_cut_address(struct cover_key *key, uint32_t bits) {
    uint32_t width = cover_width(key);
    if (bits > width || bits < (width == 32 ? COVER_V4_BITS_MIN : COVER_V6_BITS_MIN)) return false;
    for (uint32_t bit = bits; bit < width; bit++) key->bytes[1 + bit / 8] &= (uint8_t) ~(0x80u >> bit % 8);
    key->bits = 8 + bits;
    key->kind = bits == width ? COVER_ADDRESS : COVER_NETWORK;
    return true;
}

static bool cover_read_address(struct slice text, struct cover_key *key) {
    uint8_t spelled[COVER_ADDRESS_TEXT_BYTES];
    struct writer writer = writer_of(spelled, sizeof spelled);
    bool is_v6 = memchr(text.data, ':', text.bytes) != NULL;
    if (text.bytes > sizeof spelled) return false;
    key->bytes[0] = is_v6 ? '6' : '4';
    memset(key->bytes + 1, 0, 16);
    size_t at = (is_v6 ? cover_take_v6 : ipv4_take)(text, key->bytes + 1) + 1;
    if (!cover_cut_address(key, at > text.bytes ? cover_width(key) : cover_take_number(text, &at, 10))) return false;
    cover_put_address(&writer, key);
    return slice_equal(writer_slice(&writer), text);
}

/* Names and URLs. */

static bool cover_is_name(struct slice text) {
    size_t labels = 1, length = 0;
    bool is_number = true;
    for (size_t i = 0; i < text.bytes; i++) {
        uint8_t c = text.data[i];
        bool is_digit = c >= '0' && c <= '9';
        if (c == '.' ? length == 0 : !is_digit && (c < 'a' || c > 'z') && c != '-' && c != '_') return false;
        is_number = c == '.' || (is_number && is_digit);
        labels += c == '.';
        length = c == '.' ? 0 : length + 1;
    }
    return labels > 1 && !is_number && text.bytes <= COVER_NAME_BYTES_MAX;
}

static void cover_put_name(struct writer *writer, struct slice name) {
    writer_put_u8(writer, 'n');
    for (size_t end = name.bytes, begin = end; end > 0; begin--) {
        if (begin > 0 && name.data[begin - 1] != '.') continue;
        writer_put(writer, name.data + begin, end - begin);
        writer_put_u8(writer, '.');
        if (begin == 0) break;
        end = begin - 1;
    }
}

/* What follows "http://" or "https://"; empty for any other text. */
static struct slice cover_after_scheme(struct slice text) {
    size_t at = text.bytes > 4 && text.data[4] == 's' ? 5 : 4;
    bool is_web = text.bytes > at + 3 && memcmp(text.data, "http", 4) == 0 && memcmp(text.data + at, "://", 3) == 0;
    return cover_from(text, is_web ? at + 3 : text.bytes);
}

/* Empty unless it is a name. With "a.example:x@b.example" it would be too easy to mistake. */
static struct slice cover_host(struct slice after_scheme) {
    struct slice authority = slice_of(after_scheme.data, cover_find(after_scheme, "/?#"));
    struct slice host = slice_of(authority.data, cover_find(authority, ":"));
    return cover_find(authority, "@") == authority.bytes && cover_is_name(host) ? host : slice_of(host.data, 0);
}

static void cover_put_url(struct writer *writer, struct slice url) {
    struct slice rest = cover_after_scheme(url), host = cover_host(rest);
    if (host.bytes > 0)
        cover_put_name(writer, host);
    else
        writer_put_u8(writer, 'u');
    writer_put_u8(writer, '/');
    writer_put(writer, rest.data, rest.bytes);
    writer_put_u16(writer, url.data[4] == 's');
}

/* Keys. */

enum cover_kind cover_key_of(struct slice subject, struct cover_key *ret_key) {
    struct writer writer = writer_of(ret_key->bytes, sizeof ret_key->bytes);
    enum cover_kind kind = COVER_NONE;
    if (ipv4_read(subject, ret_key->bytes + 1)) {
        ret_key->bytes[0] = '4';
        ret_key->bits = 8 + 8 * IPV4_BYTES;
        return ret_key->kind = COVER_ADDRESS;
    }
    if (subject.bytes > 0 && subject.bytes <= SUBJECT_BYTES_MAX) {
        if (cover_after_scheme(subject).bytes > 0 && memchr(subject.data, 0, subject.bytes) == NULL) {
            kind = COVER_URL;
            cover_put_url(&writer, subject);
        } else if (cover_is_name(subject)) {
            kind = COVER_NAME;
            cover_put_name(&writer, subject);
        } else if (cover_read_address(subject, ret_key)) {
            return ret_key->kind;
        }
    }
    ret_key->bits = 8 * (uint32_t)writer.bytes;
    return ret_key->kind = kind;
}

uint32_t cover_shared(struct cover_bits a, struct cover_bits b) {
    uint32_t most = a.count < b.count ? a.count : b.count;
    for (uint32_t at = 0; 8 * at < most; at++) {
        unsigned differing = (unsigned)(a.bytes[at] ^ b.bytes[at]);
        if (differing != 0) return (uint32_t)num_min_u64(most, 8 * at + (uint32_t)__builtin_clz(differing) - 24);
    }
    return most;
}

int cover_compare(struct cover_bits a, struct cover_bits b) {
    uint32_t shared = cover_shared(a, b);
    if (shared == a.count || shared == b.count) return (a.count > shared) - (b.count > shared);
    return cover_bit(a, shared) == 1 ? 1 : -1;
}

bool cover_twin(struct slice subject, struct writer *writer) {
    struct cover_key key;
    if (cover_key_of(subject, &key) != COVER_URL) return false;
    struct slice rest = cover_after_scheme(subject);
    bool is_secure = subject.data[4] == 's';
    if (!is_secure && subject.bytes == SUBJECT_BYTES_MAX) return false;
    writer_put_text(writer, is_secure ? "http://" : "https://");
    writer_put(writer, rest.data, rest.bytes);
    return true;
}

bool cover_above(struct slice subject, struct writer *writer) {
    struct cover_key key;
    enum cover_kind kind = cover_key_of(subject, &key);
    if (kind == COVER_NONE) return false;
    if (kind == COVER_ADDRESS || kind == COVER_NETWORK) {
        if (!cover_cut_address(&key, key.bits - 8 - 1)) return false;
        cover_put_address(writer, &key);
        return true;
    }
    struct slice name = kind == COVER_URL ? cover_host(cover_after_scheme(subject))
                                          : cover_from(subject, cover_find(subject, ".") + 1);
    if (!cover_is_name(name)) return false;
    writer_put(writer, name.data, name.bytes);
    return true;
}
