/* The newest notice (wire/notice.h) of each member, kept in the file `addresses`. Any member may send any notices at any
 * rate, so the book decides what is worth a signature check, and how often a member's address may change.
 *
 * A notice under a key that has since been replaced stays until its member sends another, but is not passed on: the
 * links end with the key, and that address may be the only way to meet again. */
#ifndef NODE_ADDRESS_BOOK_H
#define NODE_ADDRESS_BOOK_H

#include "home/config.h"
#include "quorum/tally.h"
#include "transport/transport.h"
#include "wire/notice.h"

#define ADDRESSES_FILE "addresses"

/* A member's address changes this often in a row, which allows for typing errors, and then once in a pause. Whoever
 * sends a malformed or forged notice is not listened to for a pause. */
enum { ADDRESS_BOOK_BURST = 8, ADDRESS_BOOK_PAUSE_MS = 60 * 1000 };

struct address_book {
    struct notice notices[MEMBERS_MAX]; /* serial 0: none */
    uint64_t rested_ms[MEMBERS_MAX];    /* when a member has its whole burst again */
    uint64_t muted_until_ms[MEMBERS_MAX];
    struct member_set news; /* changed since the owner last cleared it */
};

/* Takes the notices of the roster's keys that are newer than those in the book. STATUS_BUSY: `from` is muted. With any
 * other status it has lied, and is muted from now on. */
enum status address_book_take(struct address_book *book, const struct hash *chain, const struct roster *roster,
                              uint32_t from, struct slice message, uint64_t now_ms) MUST_USE;
/* Signs a notice unless the book has this member's present key and address. Its serial is the time, or one more than that
 * of the notice that it replaces. So a member that has forgotten a notice outbids it when the others show it. */
void address_book_sign(struct address_book *book, const struct node_config *config, uint64_t wall_us);
/* Forgets the addresses of vacant places, but for this member's own. */
void address_book_follow(struct address_book *book, const struct roster *roster, uint32_t self);
/* A message, of at most NOTICES_BYTES_MAX, with the notices of the roster's keys: all, or those among `only`. Returns
 * their count. */
uint32_t address_book_put(struct writer *writer, const struct address_book *book, const struct roster *roster,
                          const struct member_set *only);

/* Lets the transport dial the addresses, as far as the configuration allows. */
void address_book_apply(const struct address_book *book, const struct node_config *config,
                        struct transport *transport);

/* Into an empty book. Keeps the notices that are signed for this group, up to any damage. A missing file is empty. */
enum status address_book_load(struct address_book *book, const struct node_config *config,
                              struct config_detail *ret_detail) MUST_USE;
enum status address_book_save(const struct address_book *book, const struct node_config *config,
                              struct config_detail *ret_detail) MUST_USE;

#endif
