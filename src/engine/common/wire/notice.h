/* Members join and move, and the others must find them even while nothing can be agreed. So each signs a notice of its
 * address, which anyone may pass on (docs/trust/protocol.md 8). Of one key's notices, the highest serial holds.
 *
 * A notice signs, fixed width and big-endian:
 *     "credimus/notice/1" || chain (32) || member (4) || serial (8) || address
 * On the wire: [member, key, serial, address or null, signature]. The key lets a reader tell a notice of another epoch
 * from a forged one.
 *
 * Notices travel as [0, [notice ...]], members ascending. That is no frame of wire/frame.h: it never reaches the replica. */
#ifndef WIRE_NOTICE_H
#define WIRE_NOTICE_H

#include <stdbool.h>

#include "base/bytes.h"
#include "base/limits.h"
#include "base/status.h"

enum {
    NOTICE_ADDRESS_BYTES = 272, /* NUL included */
    NOTICE_BYTES_MAX = NOTICE_ADDRESS_BYTES + KEY_BYTES + SIGNATURE_BYTES + 24,
    NOTICES_BYTES_MAX = MEMBERS_MAX * NOTICE_BYTES_MAX + 8,
};

struct notice {
    uint32_t member;
    uint8_t key[KEY_BYTES];
    uint64_t serial;                    /* from 1 */
    char address[NOTICE_ADDRESS_BYTES]; /* empty: the member can't be dialled */
    uint8_t signature[SIGNATURE_BYTES];
};

/* Whether it fits, and has only letters, digits and ".-_:[]". */
bool notice_address_valid(struct slice address);
/* Sets the key as well. */
void notice_sign(struct notice *notice, const struct hash *chain, const uint8_t secret[SECRET_BYTES]);
/* Under the notice's own key. The caller must know whose that is. */
enum status notice_verify(const struct notice *notice, const struct hash *chain) MUST_USE;

/* Whether a message between members is one of notices, by its first two bytes. */
bool notices_are_meant(struct slice bytes);
/* The head of a message, which `count` notices must follow. */
void notices_put(struct writer *writer, uint32_t count);
void notice_put(struct writer *writer, const struct notice *notice);

struct notices {
    struct reader reader;
    uint32_t left;
    uint32_t least_member; /* of the next one */
};
enum status notices_open(struct slice bytes, struct notices *ret_notices) MUST_USE;
/* Strict. STATUS_NOT_FOUND at the end, or STATUS_TRAILING_BYTES. */
enum status notices_next(struct notices *notices, struct notice *ret_notice) MUST_USE;

#endif
