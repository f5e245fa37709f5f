/* A member's card: the one line by which a new member tells the others who it is and where it listens. It is one word, so that it survives a
 * chat window and needs no quotes in a shell:
 *
 *     credimus-member:NAME/HOST:PORT/<64 hex digits of the key><8 hex digits of a checksum>
 *
 * The checksum begins the SHA-256 of all that stands before it. It finds what was cut off or "corrected" on the way, and proves nothing: what
 * people compare is the fingerprint of the group (cmd/group/fingerprint.h). */
#ifndef CMD_CARD_H
#define CMD_CARD_H

#include "node/config.h"

struct card {
    char name[MEMBER_NAME_BYTES_MAX + 1];
    char address[CONFIG_ADDRESS_BYTES];
    uint8_t key[KEY_BYTES];
};

enum { CARD_BYTES = 16 + MEMBER_NAME_BYTES_MAX + 1 + CONFIG_ADDRESS_BYTES + 2 * KEY_BYTES + 8 + 2 };

/* Name and address are valid. */
void card_put(const struct card *card, char ret_text[CARD_BYTES]);
/* The next card in a text that may have anything around its cards: a saved chat, say. `text` goes on behind it.
 * STATUS_NOT_FOUND when there is none; STATUS_BAD_FORMAT for one that was changed on its way, and `ret_detail` says what is wrong. */
enum status card_next(struct slice *text, struct card *ret_card, struct config_detail *ret_detail) MUST_USE;
/* Whether the text of an argument means to be a card. */
bool card_is_meant(const char *text);
/* A text that is one card, and at most quotes or spaces around it. Statuses as above. */
enum status card_read(const char *text, struct card *ret_card, struct config_detail *ret_detail) MUST_USE;

#endif
