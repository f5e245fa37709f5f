/* A question's subject in one canonical spelling, so that reports from any program reach the same question. Pure: the
 * same text gives the same subject everywhere.
 *
 *     Login-Harbor.Example.    login-harbor.example:443    hxxp-free: login-harbor[.]example
 *     [ domain-name:value='LOGIN-HARBOR.example' ]
 *
 * are all the domain login-harbor.example.
 *
 * Invariant: the text alone tells the kind, and is its own canonical spelling: subject_of(text) gives it back. So a title
 * that begins with the text of a subject names it. */
#ifndef SUBJECT_SUBJECT_H
#define SUBJECT_SUBJECT_H

#include <stdbool.h>

#include "base/bytes.h"
#include "base/limits.h"

enum subject_kind {
    SUBJECT_TEXT,   /* anything else, as it is (text/plain.h) */
    SUBJECT_DOMAIN, /* lower case, internationalised labels as xn--... (RFC 5891), no dot at the end */
    /* IPv4, or IPv6 as RFC 5952 writes it; an IPv4 address within IPv6 is the IPv4 address. */
    SUBJECT_ADDRESS,
    SUBJECT_NETWORK, /* ADDRESS/BITS, the other bits zero */
    SUBJECT_URL,     /* as RFC 3986, section 6.2, makes them equal (subject/url.h) */
    SUBJECT_EMAIL,   /* lower case, its domain as above */
    SUBJECT_HASH,    /* of a file: MD5, SHA-1, SHA-256 or SHA-512, in lower-case hex */
    SUBJECT_PATTERN, /* a STIX pattern that says more than one of the above (subject/pattern.h) */
    SUBJECT_KINDS,
};

/* Anything longer than SUBJECT_BYTES_MAX becomes plain text: its prefix and its SHA-256. */
struct subject {
    enum subject_kind kind;
    uint32_t bytes; /* 0 only for a text of nothing but blanks */
    char text[SUBJECT_BYTES_MAX + 1];
};

/* "domain", "address", ... */
const char *subject_kind_name(enum subject_kind kind);

/* Normalises free text, dropping a host's port and any defanging. */
void subject_of(struct slice text, struct subject *ret_subject);
/* The same, and whether it is more than free text. A URL that had to be shortened is. */
bool subject_of_indicator(struct slice text, struct subject *ret_subject);
/* Reads a text of a given kind, other than text or pattern. Returns false, setting nothing, if it is invalid. */
bool subject_read(enum subject_kind kind, struct slice text, struct subject *ret_subject);
/* The value of an object that has no kind here, as STIX names its property: "mutex:name". */
void subject_of_property(const char *property, struct slice value, struct subject *ret_subject);

/* Whether a canonical text is the prefix and hash of a longer one. */
bool subject_is_shortened(struct slice text);
/* Whether a canonical text is a network that is too wide to cover anything (wire/lists/cover.h). */
bool subject_is_huge(struct slice text);

static inline struct slice subject_text(const struct subject *subject) {
    return slice_of(subject->text, subject->bytes);
}

/* The STIX pattern that matches it; 0 bytes for a text, which has none. Ends with a NUL that is not counted. */
enum { SUBJECT_PATTERN_BYTES = 2 * SUBJECT_BYTES_MAX + 64 };
size_t subject_pattern(const struct subject *subject, char ret_pattern[SUBJECT_PATTERN_BYTES]);

#endif
