/* A member's card: the one line by which a new member tells the others who it is and where it listens. It is one word, so that it survives a
 * chat window and needs no quotes in a shell:
 *
 *     credimus-member:NAME/HOST:PORT/<64 hex digits of the key><8 hex digits of a checksum>
 *
 * HOST:PORT is empty for a member that can't be dialled.
 * The checksum is the start of the SHA-256 of everything before it. It catches truncation and autocorrection but
 * proves nothing; for that, people compare the group's fingerprint (cmd/group/fingerprint.h). */
#ifndef CMD_CARD_H
#define CMD_CARD_H

#include "home/config.h"

struct card {
    char name[MEMBER_NAME_BYTES_MAX + 1];
    char address[CONFIG_ADDRESS_BYTES];
    uint8_t key[KEY_BYTES];
};

enum { CARD_BYTES = 16 + MEMBER_NAME_BYTES_MAX + 1 + CONFIG_ADDRESS_BYTES + 2 * KEY_BYTES + 8 + 2 };

/* Name and address are valid. */
void card_put(const struct card *card, char ret_text[CARD_BYTES]);
/* Finds the next card in arbitrary text, such as a saved chat, and advances `text` past it. STATUS_NOT_FOUND if there
 * is none; STATUS_BAD_FORMAT if it is damaged, with the reason in `ret_detail`. */
enum status card_next(struct slice *text, struct card *ret_card, struct config_detail *ret_detail) MUST_USE;
/* Whether an argument looks like a card. */
bool card_is_meant(const char *text);
/* Reads a single card, allowing only quotes or spaces around it. Statuses as above. */
enum status card_read(const char *text, struct card *ret_card, struct config_detail *ret_detail) MUST_USE;

#endif
