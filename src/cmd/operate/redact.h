/* Removes a member's secrets from files that will be shared.
 *
 * Nothing in a bundle should contain them; this is a safeguard in case one was pasted into a log or file. It finds
 * the raw bytes, hex in either case, base64 in both alphabets, and the text of the secret's file. */
#ifndef CMD_REDACT_H
#define CMD_REDACT_H

#include "base/bytes.h"

enum { REDACT_SECRETS_MAX = 16, REDACT_SECRET_BYTES_MAX = 64, REDACT_SECRET_BYTES_MIN = 16 };

struct redact {
    uint32_t count;
    struct {
        uint8_t data[REDACT_SECRET_BYTES_MAX];
        size_t bytes;
    } secrets[REDACT_SECRETS_MAX];
};

/* REDACT_SECRET_BYTES_MIN to REDACT_SECRET_BYTES_MAX bytes: a shorter one would be found everywhere. */
void redact_add(struct redact *redact, struct slice secret);
/* Overwrites every form of every secret with 'x'. Returns the number of matches. */
uint64_t redact_clean(const struct redact *redact, uint8_t *data, size_t bytes);
void redact_wipe(struct redact *redact);

#endif
