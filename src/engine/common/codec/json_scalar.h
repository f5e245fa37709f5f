/* The strings and numbers of JSON (RFC 8259 sections 6 and 7), for every reader that builds no tree. Nothing from `end` on is read. */
#ifndef CODEC_JSON_SCALAR_H
#define CODEC_JSON_SCALAR_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum json_flaw {
    JSON_SOUND,
    /* The cursor has passed these, so a lenient reader can go on. */
    JSON_CONTROL,
    JSON_NUL,
    JSON_UNPAIRED,
    JSON_NOT_UTF8,
    /* The cursor stands at the wrong byte, or at the end. */
    JSON_BAD_ESCAPE,
    JSON_BAD_HEX,
};

/* In UTF-8, which is never longer than its spelling in a string. */
struct json_character {
    uint8_t data[4];
    size_t bytes;
};

/* Within a string, how many bytes are ASCII that stands for itself. */
size_t json_plain_bytes(const uint8_t *at, const uint8_t *end);
/* Takes one character or escape of a string. The cursor must be neither at the end nor at the closing quote. */
enum json_flaw json_take_character(const uint8_t **at, const uint8_t *end, struct json_character *ret_character);

static inline bool json_pass_either(const uint8_t **at, const uint8_t *end, char one, char other) {
    const bool is_there = *at < end && (**at == (uint8_t)one || **at == (uint8_t)other);
    *at += is_there;
    return is_there;
}

static inline bool json_pass_digits(const uint8_t **at, const uint8_t *end) {
    const uint8_t *first = *at;
    while (*at < end && **at >= '0' && **at <= '9') ++*at;
    return *at > first;
}

/* No sign but minus, no leading zero, and digits on both sides of a point. On false, the cursor is where a digit is missing. */
static inline bool json_pass_number(const uint8_t **at, const uint8_t *end) {
    (void)json_pass_either(at, end, '-', '-');
    if (!json_pass_either(at, end, '0', '0') && !json_pass_digits(at, end)) return false;
    if (json_pass_either(at, end, '.', '.') && !json_pass_digits(at, end)) return false;
    if (!json_pass_either(at, end, 'e', 'E')) return true;
    (void)json_pass_either(at, end, '+', '-');
    return json_pass_digits(at, end);
}

#endif
