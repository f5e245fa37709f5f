/* The characters of JSON's strings (codec/json_scalar.h). */
#include "codec/json_scalar.h"

#include "codec/utf8.h"

typedef int8_t json_block __attribute__((vector_size(16)));

/* The first byte of the word that is set. */
static size_t json_first_marked(uint64_t marks) {
    return (size_t)(__BYTE_ORDER__ == __ORDER_BIG_ENDIAN__ ? __builtin_clzll(marks) : __builtin_ctzll(marks)) / 8;
}

/* Bytes from 0x80 on are negative here. */
size_t json_plain_bytes(const uint8_t *at, const uint8_t *end) {
    size_t bytes = 0, left = (size_t)(end - at);
    for (json_block block; left - bytes >= sizeof block; bytes += sizeof block) {
        uint64_t halves[2];
        memcpy(&block, at + bytes, sizeof block);
        json_block marks = (json_block)((block < 0x20) | (block == '"') | (block == '\\'));
        memcpy(halves, &marks, sizeof halves);
        if (halves[0] != 0) return bytes + json_first_marked(halves[0]);
        if (halves[1] != 0) return bytes + sizeof halves[0] + json_first_marked(halves[1]);
    }
    while (bytes < left && (int8_t)at[bytes] >= 0x20 && at[bytes] != '"' && at[bytes] != '\\') bytes++;
    return bytes;
}

/* The four digits after "\u". */
static bool json_take_unit(const uint8_t **at, const uint8_t *end, uint32_t *ret_unit) {
    *ret_unit = 0;
    for (unsigned i = 0; i < 4; i++, ++*at) {
        if (*at == end) return false;
        const uint32_t digit = **at - (uint32_t)'0', letter = (**at | 0x20U) - 'a';
        if (digit > 9 && letter > 5) return false;
        *ret_unit = *ret_unit << 4 | (digit <= 9 ? digit : letter + 10);
    }
    return true;
}

/* Above U+FFFF it takes two escapes. What follows half a pair is left to stand alone. */
static enum json_flaw json_take_code_point(const uint8_t **at, const uint8_t *end, struct json_character *character) {
    static const uint8_t leads[] = {0, 0, 0xc0, 0xe0, 0xf0};
    uint32_t point, low;
    if (!json_take_unit(at, end, &point)) return JSON_BAD_HEX;
    if (point == 0) return JSON_NUL;
    if (point >= 0xd800 && point <= 0xdfff) {
        const uint8_t *next = *at;
        if (point >= 0xdc00 || !json_pass_either(&next, end, '\\', '\\') || !json_pass_either(&next, end, 'u', 'u'))
            return JSON_UNPAIRED;
        const bool is_whole = json_take_unit(&next, end, &low);
        if (is_whole && (low < 0xdc00 || low > 0xdfff)) return JSON_UNPAIRED;
        *at = next;
        if (!is_whole) return JSON_BAD_HEX;
        point = 0x10000 + ((point - 0xd800) << 10 | (low - 0xdc00));
    }
    character->bytes = point < 0x80 ? 1 : point < 0x800 ? 2 : point < 0x10000 ? 3 : 4;
    for (size_t i = character->bytes; i-- > 1; point >>= 6) character->data[i] = (uint8_t)(0x80 | (point & 0x3f));
    character->data[0] = (uint8_t)(leads[character->bytes] | point);
    return JSON_SOUND;
}

static enum json_flaw json_take_escape(const uint8_t **at, const uint8_t *end, struct json_character *character) {
    static const char letters[] = "\"\\/bfnrt", meanings[] = "\"\\/\b\f\n\r\t";
    if (json_pass_either(at, end, 'u', 'u')) return json_take_code_point(at, end, character);
    const char *found = *at < end ? memchr(letters, **at, sizeof letters - 1) : NULL;
    if (found == NULL) return JSON_BAD_ESCAPE;
    ++*at;
    character->data[0] = (uint8_t)meanings[found - letters];
    return JSON_SOUND;
}

enum json_flaw json_take_character(const uint8_t **at, const uint8_t *end, struct json_character *ret_character) {
    const uint8_t first = *(*at)++;
    *ret_character = (struct json_character){{first}, 1};
    if (first == '\\') return json_take_escape(at, end, ret_character);
    if (first < 0x80) return first < ' ' ? JSON_CONTROL : JSON_SOUND;
    const size_t bytes = 1U + (first >= 0xc0) + (first >= 0xe0) + (first >= 0xf0);
    while (ret_character->bytes < bytes && *at != end && (**at & 0xc0) == 0x80)
        ret_character->data[ret_character->bytes++] = *(*at)++;
    return utf8_valid(slice_of(ret_character->data, ret_character->bytes)) ? JSON_SOUND : JSON_NOT_UTF8;
}
