/* UTF-8 (RFC 3629 section 4). Invariant: nothing past the end is read. */
#include "codec/utf8.h"

/* The sequences of RFC 3629 section 4 by their first byte. Where overlong forms, surrogates or code points above
 * U+10FFFF would begin, it is the second byte whose range is narrower. */
struct sequence {
    uint8_t first_low, first_high;
    uint8_t second_low, second_high;
    uint8_t bytes;
};

static const struct sequence sequences[] = {
    {0x00, 0x7f, 0x00, 0x00, 1}, {0xc2, 0xdf, 0x80, 0xbf, 2}, {0xe0, 0xe0, 0xa0, 0xbf, 3},
    {0xe1, 0xec, 0x80, 0xbf, 3}, {0xed, 0xed, 0x80, 0x9f, 3}, {0xee, 0xef, 0x80, 0xbf, 3},
    {0xf0, 0xf0, 0x90, 0xbf, 4}, {0xf1, 0xf3, 0x80, 0xbf, 4}, {0xf4, 0xf4, 0x80, 0x8f, 4},
};

/* Bytes of the sequence that `text` begins with; 0 when invalid. `text` is not empty. */
static size_t sequence_bytes(struct slice text) {
    const struct sequence *found = NULL;
    for (size_t i = 0; i < sizeof sequences / sizeof sequences[0]; i++) {
        if (text.data[0] >= sequences[i].first_low && text.data[0] <= sequences[i].first_high) found = &sequences[i];
    }
    if (found == NULL || found->bytes > text.bytes) return 0;
    if (found->bytes == 1) return 1;
    if (text.data[1] < found->second_low || text.data[1] > found->second_high) return 0;
    for (size_t i = 2; i < found->bytes; i++) {
        if (text.data[i] >> 6 != 2) return 0;
    }
    return found->bytes;
}

bool utf8_valid(struct slice text) {
    while (text.bytes > 0) {
        size_t bytes = text.data[0] < 0x80 ? 1 : sequence_bytes(text);
        if (bytes == 0) return false;
        text = slice_of(text.data + bytes, text.bytes - bytes);
    }
    return true;
}

/* Decodes the first character of valid, non-empty text. */
static uint32_t character_of(struct slice text, size_t bytes) {
    static const uint8_t firsts[] = {0, 0x7f, 0x1f, 0x0f, 0x07};
    uint32_t character = text.data[0] & firsts[bytes];
    for (size_t i = 1; i < bytes; i++) character = character << 6 | (text.data[i] & 0x3fu);
    return character;
}

/* Unicode's White_Space and Default_Ignorable_Code_Point but for what only changes a neighbour, and the blank letters
 * of Hangul and Braille. Ascending. */
static bool is_unseen(uint32_t character) {
    static const struct {
        uint32_t first, last;
    } ranges[] = {
        {0x0000, 0x0020}, {0x007f, 0x00a0}, {0x00ad, 0x00ad}, {0x034f, 0x034f},   {0x061c, 0x061c},
        {0x115f, 0x1160}, {0x1680, 0x1680}, {0x17b4, 0x17b5}, {0x180b, 0x180e},   {0x2000, 0x200f},
        {0x2028, 0x202f}, {0x205f, 0x206f}, {0x2800, 0x2800}, {0x3000, 0x3000},   {0x3164, 0x3164},
        {0xfe00, 0xfe0f}, {0xfeff, 0xfeff}, {0xffa0, 0xffa0}, {0xe0000, 0xe0fff},
    };
    for (size_t i = 0; i < sizeof ranges / sizeof ranges[0]; i++)
        if (character >= ranges[i].first && character <= ranges[i].last) return true;
    return false;
}

bool utf8_blank(struct slice text) {
    while (text.bytes > 0) {
        size_t bytes = sequence_bytes(text);
        if (bytes == 0 || !is_unseen(character_of(text, bytes))) return false;
        text = slice_of(text.data + bytes, text.bytes - bytes);
    }
    return true;
}

bool utf8_reorders(struct slice text) {
    if (text.bytes < 3 || text.data[0] != 0xe2) return false;
    if (text.data[1] == 0x80) return text.data[2] >= 0xa8 && text.data[2] <= 0xae;
    return text.data[1] == 0x81 && text.data[2] >= 0xa6 && text.data[2] <= 0xa9;
}
