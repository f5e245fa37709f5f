/* Sources cut the same ground differently: one lists a network where another lists an address in it. To let them meet, a subject
 * has a **key**, a string of bits that begins with the key of everything that contains it (docs/clients/formats.md, "Covers").
 *
 *     network, address   '4' or '6', then its significant bits
 *     name               'n', then its labels from last to first, each with a dot
 *     URL                its host's key if that is a name, else 'u'; then '/', all after "://", a zero, and 1 for https or 0
 *
 * Only canonical spellings have keys, so no two texts share one. This needs neither IDNA nor the Public Suffix List, whose
 * answers differ between versions. Any other text contains nothing and lies within nothing. */
#ifndef WIRE_COVER_H
#define WIRE_COVER_H

#include "base/bytes.h"
#include "base/limits.h"

/* Anything wider is the space of a whole country or carrier, not of an attacker. It has no key, and nor has a single label. */
enum { COVER_V4_BITS_MIN = 10, COVER_V6_BITS_MIN = 20 };
enum { COVER_KEY_BYTES_MAX = 2 * SUBJECT_BYTES_MAX };
/* The most subjects that can contain another: a name has at most 127 labels, and an address 108 networks. */
enum { COVERS_ABOVE_MAX = 127 };

enum cover_kind { COVER_NONE, COVER_ADDRESS, COVER_NETWORK, COVER_NAME, COVER_URL };

struct cover_key {
    enum cover_kind kind;
    uint32_t bits;
    uint8_t bytes[COVER_KEY_BYTES_MAX]; /* highest bit first, zeros up to the next byte, and undefined from there */
};

/* Also returns the kind. With COVER_NONE, the key is empty. */
enum cover_kind cover_key_of(struct slice subject, struct cover_key *ret_key);

/* The rest works on a key's bytes, so that its holders can pack them. */
struct cover_bits {
    const uint8_t *bytes;
    uint32_t count;
};

static inline struct cover_bits cover_bits_of(const struct cover_key *key) {
    return (struct cover_bits){key->bytes, key->bits};
}
static inline size_t cover_bytes(uint32_t bits) { return (bits + 7) / 8; }
static inline unsigned cover_bit(struct cover_bits key, uint32_t bit) {
    return (unsigned)key.bytes[bit / 8] >> (7 - bit % 8) & 1;
}
/* How many bits they share from the start. */
uint32_t cover_shared(struct cover_bits a, struct cover_bits b);
/* A key contains itself. */
static inline bool cover_contains(struct cover_bits outer, struct cover_bits inner) {
    return cover_shared(outer, inner) == outer.count;
}
/* An order in which each key is followed by all that it contains. */
int cover_compare(struct cover_bits a, struct cover_bits b);

/* Whether a name that contains a URL is its very host. */
static inline bool cover_is_host(struct cover_bits name, struct cover_bits url) {
    return url.bytes[name.count / 8] == '/';
}

/* Makes a URL's key that of its **twin**, the same URL under the other scheme. */
static inline void cover_key_twin(struct cover_key *key) { key->bytes[key->bits / 8 - 1] ^= 1; }
/* Writes the twin's text. False unless the subject is a URL with a key, and the twin fits a subject. */
bool cover_twin(struct slice subject, struct writer *writer);
/* Writes the next wider subject that has a key: a network of twice the size, the parent domain, a URL's host. False if there is
 * none. */
bool cover_above(struct slice subject, struct writer *writer);

/* What a report on a name is about. A report on anything else is about its subject, and so about all of a network. */
enum reach_of_name {
    REACH_ITSELF,
    REACH_AND_BELOW,
    REACH_ONLY_BELOW,
    REACHES,
};
/* "itself", "and-below", "only-below", NULL. */
extern const char *const reach_names[REACHES + 1];

#endif
