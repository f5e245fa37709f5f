/* Keyring: whose signatures count. */
#ifndef WIRE_KEYRING_H
#define WIRE_KEYRING_H

#include "crypto/ed25519.h"
#include "crypto/ed25519_tables.h"
#include "quorum/tally.h"

/* The keys of a member set by number: keys[i] is member i's. Borrowed. */
struct keyring {
    const uint8_t (*keys)[KEY_BYTES];
    uint32_t members;              /* places */
    struct member_set absent;      /* vacant places, whose signatures never verify */
    struct ed25519_tables *tables; /* optional, by place; affects only speed */
};

static inline bool keyring_has(const struct keyring *keyring, uint32_t member) {
    return member < keyring->members && !member_set_has(&keyring->absent, member);
}
/* The member count n, excluding vacant places. */
static inline uint32_t keyring_heads(const struct keyring *keyring) {
    return keyring->members - member_set_count(&keyring->absent);
}

/* STATUS_BAD_SIGNATURE unless ed25519_verify accepts every claim. Their places are those of members. */
MUST_USE static inline enum status keyring_verify_batch(const struct keyring *keyring, struct slice message,
                                                        const struct ed25519_claim *claims, uint32_t count) {
    uint32_t confirmed =
        keyring->tables != NULL ? ed25519_tables_confirm(keyring->tables, message, claims, count) : 0;
    for (uint32_t i = confirmed; i < count; i++) TRY(ed25519_verify(claims[i].key, message, claims[i].signature));
    return STATUS_OK;
}

/* STATUS_UNKNOWN_MEMBER, or the result of ed25519_verify with the member's key. */
MUST_USE static inline enum status keyring_verify(const struct keyring *keyring, uint32_t member,
                                                  struct slice message, const uint8_t signature[SIGNATURE_BYTES]) {
    if (!keyring_has(keyring, member)) return STATUS_UNKNOWN_MEMBER;
    return keyring_verify_batch(keyring, message, &(struct ed25519_claim){member, keyring->keys[member], signature},
                                1);
}

#endif
