/* Cards are parsed from the end, because a name may contain slashes but an address or key can't. */
#include "cmd/group/card.h"

#include <stdio.h>
#include <string.h>

#include "codec/note.h"
#include "crypto/sha256.h"

static const char prefix[] = "credimus-member:";
enum { PREFIX_BYTES = sizeof prefix - 1, CHECK_BYTES = 4 };

static void check_of(struct slice text, uint8_t ret_check[CHECK_BYTES]) {
    struct hash hash;
    sha256_of(text, &hash);
    memcpy(ret_check, hash.bytes, CHECK_BYTES);
}

void card_put(const struct card *card, char ret_text[CARD_BYTES]) {
    char key[2 * KEY_BYTES + 1];
    uint8_t check[CHECK_BYTES];
    bytes_to_hex(card->key, KEY_BYTES, key);
    int bytes = snprintf(ret_text, CARD_BYTES, "%s%s/%s/%s", prefix, card->name, card->address, key);
    check_of(slice_of(ret_text, (size_t)bytes), check);
    bytes_to_hex(check, CHECK_BYTES, ret_text + bytes);
}

static bool is_hex(uint8_t byte) {
    return (byte >= '0' && byte <= '9') || (byte >= 'a' && byte <= 'f') || (byte >= 'A' && byte <= 'F');
}

/* Splits off the part after the last slash. */
static bool take_last(struct slice *text, struct slice *ret_part) {
    size_t at = text->bytes;
    while (at > 0 && text->data[at - 1] != '/') at--;
    if (at == 0) return false;
    *ret_part = slice_of(text->data + at, text->bytes - at);
    text->bytes = at - 1;
    return true;
}

static bool card_copy_text(struct slice part, char *ret_text, size_t capacity) {
    if (part.bytes == 0 || part.bytes >= capacity || memchr(part.data, 0, part.bytes) != NULL) return false;
    memcpy(ret_text, part.data, part.bytes);
    ret_text[part.bytes] = '\0';
    return true;
}

/* `word` begins with the prefix. */
static bool card_take_word(struct slice word, struct card *ret_card) {
    uint8_t tail[KEY_BYTES + CHECK_BYTES], check[CHECK_BYTES];
    char host[CONFIG_ADDRESS_BYTES];
    uint16_t port;
    struct slice digits, address, rest = word;
    if (!take_last(&rest, &digits) || bytes_from_hex(digits, tail, sizeof tail) != STATUS_OK) return false;
    check_of(slice_of(word.data, word.bytes - 2 * (size_t)CHECK_BYTES), check);
    if (memcmp(check, tail + KEY_BYTES, CHECK_BYTES) != 0 || !take_last(&rest, &address)) return false;
    struct slice name = slice_of(rest.data + PREFIX_BYTES, rest.bytes - PREFIX_BYTES);
    memcpy(ret_card->key, tail, KEY_BYTES);
    if (!note_name_valid(name) || !card_copy_text(name, ret_card->name, sizeof ret_card->name)) return false;
    return address.bytes == 0 || (card_copy_text(address, ret_card->address, sizeof ret_card->address) &&
                                  config_address_split(ret_card->address, host, &port) == STATUS_OK);
}

/* The position of the prefix, or the end of the text if it is missing. */
static size_t find_prefix(struct slice text) {
    for (size_t at = 0; at + PREFIX_BYTES <= text.bytes; at++)
        if (memcmp(text.data + at, prefix, PREFIX_BYTES) == 0) return at;
    return text.bytes;
}

enum status card_next(struct slice *text, struct card *ret_card, struct config_detail *ret_detail) {
    size_t from = find_prefix(*text), to = from;
    if (from == text->bytes) return STATUS_NOT_FOUND;
    while (to < text->bytes && text->data[to] > ' ') to++;
    struct slice word = slice_of(text->data + from, to - from);
    *text = slice_of(text->data + to, text->bytes - to);
    /* Drop trailing punctuation, such as a full stop or a quote. */
    while (word.bytes > PREFIX_BYTES && !is_hex(word.data[word.bytes - 1])) word.bytes--;
    struct card card = {0};
    if (card_take_word(word, &card)) {
        *ret_card = card;
        return STATUS_OK;
    }
    config_detail_set(ret_detail,
                      "\"%.*s\" is damaged: part of it is missing or was changed. "
                      "Copy it again, or ask its owner to reprint it (credimus member card DIR)",
                      (int)(word.bytes < CARD_BYTES ? word.bytes : CARD_BYTES), (const char *)word.data);
    return STATUS_BAD_FORMAT;
}

bool card_is_meant(const char *text) { return strstr(text, prefix) != NULL; }

enum status card_read(const char *text, struct card *ret_card, struct config_detail *ret_detail) {
    struct slice rest = slice_of_text(text);
    config_detail_set(ret_detail, "\"%.64s\" is not a member's line; those begin with %s", text, prefix);
    return card_next(&rest, ret_card, ret_detail);
}
