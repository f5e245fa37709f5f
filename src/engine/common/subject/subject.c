/* Subjects (subject/subject.h). */
#include "subject/subject.h"

#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#include "base/check.h"
#include "codec/ipv4.h"
#include "codec/utf8.h"
#include "crypto/sha256.h"
#include "subject/host.h"
#include "subject/pattern.h"
#include "subject/url.h"
#include "text/plain.h"
#include "wire/lists/cover.h"

enum { HASH_HEX_BYTES = 2 * HASH_BYTES, CUT_BYTES = SUBJECT_BYTES_MAX - HASH_HEX_BYTES - 16, LOCAL_BYTES_MAX = 64 };

const char *subject_kind_name(enum subject_kind kind) {
    static const char *const names[SUBJECT_KINDS] = {"text", "domain", "address", "network",
                                                     "url",  "email",  "hash",    "pattern"};
    return names[kind];
}

/* An overlong text becomes its prefix and hash. The separator occurs in no pattern, so the result is not a
 * pattern. */
static void subject_set(enum subject_kind kind, struct slice text, struct subject *ret_subject) {
    struct hash hash;
    char hex[HASH_HEX_BYTES + 1];
    if (text.bytes <= SUBJECT_BYTES_MAX) {
        if (text.bytes > 0) memmove(ret_subject->text, text.data, text.bytes);
        ret_subject->text[text.bytes] = '\0';
        ret_subject->kind = kind;
        ret_subject->bytes = (uint32_t)text.bytes;
        return;
    }
    sha256_of(text, &hash);
    bytes_to_hex(hash.bytes, HASH_BYTES, hex);
    struct slice cut = slice_of(text.data, CUT_BYTES);
    while (!utf8_valid(cut)) cut.bytes--;
    int bytes = snprintf(ret_subject->text, sizeof ret_subject->text, "%.*s\xe2\x80\xa6 (sha256 %s)", (int)cut.bytes,
                         (const char *)cut.data, hex);
    ret_subject->kind = SUBJECT_TEXT;
    ret_subject->bytes = (uint32_t)bytes;
}

bool subject_is_shortened(struct slice text) {
    static const char mark[] = "\xe2\x80\xa6 (sha256 ";
    return text.bytes > CUT_BYTES &&
           memcmp(text.data + text.bytes - (sizeof mark + HASH_HEX_BYTES), mark, sizeof mark - 1) == 0;
}

bool subject_is_huge(struct slice text) {
    char network[HOST_BYTES_MAX + 1];
    struct cover_key key;
    bool has_mask = text.bytes > 3 && (text.data[text.bytes - 2] == '/' || text.data[text.bytes - 3] == '/');
    return has_mask && cover_key_of(text, &key) == COVER_NONE && host_network(text, network);
}

/* Kinds. */

static bool read_url(struct slice text, struct subject *ret_subject) {
    if (text.bytes == 0 || memchr(text.data, ':', text.bytes) == NULL) return false;
    size_t room = url_room(text);
    struct writer writer = writer_of(malloc(room + text.bytes), room);
    CHECK(writer.data != NULL);
    /* The scheme may be all that is defanged. */
    uint8_t *copy = memcpy(writer.data + room, text.data, text.bytes);
    if (text.bytes > 4 && strncasecmp((const char *)copy, "hxxp", 4) == 0) copy[1] = copy[2] = 't';
    bool is_url = url_put(&writer, slice_of(copy, text.bytes));
    if (is_url) subject_set(SUBJECT_URL, writer_slice(&writer), ret_subject);
    free(writer.data);
    return is_url;
}

/* The local part may be case-sensitive in theory (RFC 5321, 2.4), but no known server treats it so. */
static bool read_email(struct slice text, struct subject *ret_subject) {
    char whole[LOCAL_BYTES_MAX + 1 + HOST_BYTES_MAX + 1];
    if (text.bytes > 7 && strncasecmp((const char *)text.data, "mailto:", 7) == 0)
        text = slice_of(text.data + 7, text.bytes - 7);
    const uint8_t *at = text.bytes > 0 ? memrchr(text.data, '@', text.bytes) : NULL;
    size_t local = at != NULL ? (size_t)(at - text.data) : 0;
    if (local == 0 || local > LOCAL_BYTES_MAX) return false;
    for (size_t i = 0; i < local; i++) {
        uint8_t byte = text.data[i];
        if (byte <= ' ' || strchr("@:/\\<>()[],;\"", byte) != NULL) return false;
        whole[i] = (char)(byte >= 'A' && byte <= 'Z' ? byte | 0x20 : byte);
    }
    whole[local] = '@';
    if (!host_domain(slice_of(at + 1, text.bytes - local - 1), whole + local + 1)) return false;
    /* A blank may have stood behind "mailto:" or a quote, and a small letter may compose where its capital did not. */
    size_t bytes;
    char *plain = plain_text(slice_of_text(whole), &bytes);
    bool has_local = plain[0] != '@';
    if (has_local) subject_set(SUBJECT_EMAIL, slice_of(plain, bytes), ret_subject);
    free(plain);
    return has_local;
}

static bool subject_read_hash(struct slice text, struct subject *ret_subject) {
    uint8_t digest[64];
    char hex[2 * sizeof digest + 1];
    bool has_length = text.bytes == 32 || text.bytes == 40 || text.bytes == 64 || text.bytes == 128;
    if (!has_length || bytes_from_hex(text, digest, text.bytes / 2) != STATUS_OK) return false;
    bytes_to_hex(digest, text.bytes / 2, hex);
    subject_set(SUBJECT_HASH, slice_of_text(hex), ret_subject);
    return true;
}

static bool read_host(enum subject_kind kind, struct slice text, struct subject *ret_subject) {
    char host[HOST_BYTES_MAX + 1];
    bool is_one = kind == SUBJECT_DOMAIN    ? host_domain(host_without_port(text), host)
                  : kind == SUBJECT_ADDRESS ? host_address(host_without_port(text), host)
                                            : host_network(text, host);
    if (is_one) subject_set(kind, slice_of_text(host), ret_subject);
    return is_one;
}

bool subject_read(enum subject_kind kind, struct slice text, struct subject *ret_subject) {
    switch (kind) {
    case SUBJECT_DOMAIN:
    case SUBJECT_ADDRESS:
    case SUBJECT_NETWORK: return read_host(kind, text, ret_subject);
    case SUBJECT_URL: return read_url(text, ret_subject);
    case SUBJECT_EMAIL: return read_email(text, ret_subject);
    case SUBJECT_HASH: return subject_read_hash(text, ret_subject);
    case SUBJECT_TEXT:
    case SUBJECT_PATTERN:
    case SUBJECT_KINDS: break;
    }
    return false;
}

/* Any text. */

static bool read_pattern(struct slice text, struct subject *ret_subject) {
    struct writer writer = writer_of(malloc(pattern_room(text)), pattern_room(text));
    CHECK(writer.data != NULL);
    enum status status = pattern_read(text, &writer, ret_subject);
    if (status == STATUS_NOT_FOUND) subject_set(SUBJECT_PATTERN, writer_slice(&writer), ret_subject);
    free(writer.data);
    return status == STATUS_OK || status == STATUS_NOT_FOUND;
}

static bool read_any(struct slice text, struct subject *ret_subject) {
    static const enum subject_kind kinds[] = {SUBJECT_ADDRESS, SUBJECT_NETWORK, SUBJECT_URL,
                                              SUBJECT_EMAIL,   SUBJECT_HASH,    SUBJECT_DOMAIN};
    for (size_t i = 0; i < text.bytes; i++)
        if (text.data[i] <= ' ') return false;
    for (size_t i = 0; i < sizeof kinds / sizeof kinds[0]; i++)
        if (subject_read(kinds[i], text, ret_subject)) return true;
    return false;
}

/* Undoes defanging, as in "hxxps://evil[.]example", in place. */
static struct slice subject_refang(char *text) {
    static const char *const written[] = {"[.]", "(.)",  "{.}",  "[dot]", "(dot)", "[@]",
                                          "(@)", "[at]", "(at)", "[:]",   "[://]", "[/]"};
    static const char *const meant[] = {".", ".", ".", ".", ".", "@", "@", "@", "@", ":", "://", "/"};
    size_t kept = 0;
    if (strncasecmp(text, "hxxp", 4) == 0) memcpy(text, "http", 4);
    for (size_t at = 0; text[at] != '\0';) {
        size_t i = strchr("[({", text[at]) != NULL ? 0 : sizeof written / sizeof written[0];
        while (i < sizeof written / sizeof written[0] && strncasecmp(text + at, written[i], strlen(written[i])) != 0)
            i++;
        bool is_plain = i == sizeof written / sizeof written[0];
        size_t bytes = is_plain ? 1 : strlen(meant[i]);
        memmove(text + kept, is_plain ? text + at : meant[i], bytes);
        kept += bytes;
        at += is_plain ? 1 : strlen(written[i]);
    }
    text[kept] = '\0';
    return slice_of(text, kept);
}

/* Printable ASCII without blanks needs no normalising. */
static bool subject_is_word(struct slice text) {
    for (size_t i = 0; i < text.bytes; i++)
        if (text.data[i] <= ' ' || text.data[i] > '~') return false;
    return text.bytes > 0 && text.data[0] != '[' && text.data[0] != '(';
}

bool subject_of_indicator(struct slice text, struct subject *ret_subject) {
    uint8_t address[IPV4_BYTES];
    if (ipv4_read(text, address)) {
        subject_set(SUBJECT_ADDRESS, text, ret_subject);
        return true;
    }
    if (subject_is_word(text) && read_any(text, ret_subject)) return true;
    size_t bytes;
    char *plain = plain_text(text, &bytes);
    struct slice whole = slice_of(plain, bytes);
    bool is_pattern = bytes > 0 && strchr("[(", plain[0]) != NULL && read_pattern(whole, ret_subject);
    bool is_indicator = is_pattern || read_any(whole, ret_subject);
    if (!is_indicator) {
        char *copy = strdup(plain);
        CHECK(copy != NULL);
        is_indicator = read_any(subject_refang(copy), ret_subject);
        if (!is_indicator) subject_set(SUBJECT_TEXT, whole, ret_subject);
        free(copy);
    }
    free(plain);
    return is_indicator;
}

void subject_of(struct slice text, struct subject *ret_subject) { (void)subject_of_indicator(text, ret_subject); }

void subject_of_property(const char *property, struct slice value, struct subject *ret_subject) {
    size_t room = strlen(property) + 2 * value.bytes + 16;
    struct writer writer = writer_of(malloc(room), room);
    CHECK(writer.data != NULL);
    writer_put_text(&writer, "[");
    writer_put_text(&writer, property);
    writer_put_text(&writer, " = ");
    pattern_put_value(&writer, value);
    writer_put_text(&writer, "]");
    subject_of(writer_slice(&writer), ret_subject);
    free(writer.data);
}

/* Back to STIX. */

static const char *subject_stix_property(const struct subject *subject) {
    bool is_v6 = memchr(subject->text, ':', subject->bytes) != NULL;
    switch (subject->kind) {
    case SUBJECT_DOMAIN: return "domain-name:value = ";
    case SUBJECT_ADDRESS: return is_v6 ? "ipv6-addr:value = " : "ipv4-addr:value = ";
    case SUBJECT_NETWORK: return is_v6 ? "ipv6-addr:value ISSUBSET " : "ipv4-addr:value ISSUBSET ";
    case SUBJECT_URL: return "url:value = ";
    case SUBJECT_EMAIL: return "email-addr:value = ";
    case SUBJECT_HASH:
        return subject->bytes == 32   ? "file:hashes.MD5 = "
               : subject->bytes == 40 ? "file:hashes.'SHA-1' = "
               : subject->bytes == 64 ? "file:hashes.'SHA-256' = "
                                      : "file:hashes.'SHA-512' = ";
    case SUBJECT_TEXT:
    case SUBJECT_PATTERN:
    case SUBJECT_KINDS: break;
    }
    return NULL;
}

size_t subject_pattern(const struct subject *subject, char ret_pattern[SUBJECT_PATTERN_BYTES]) {
    struct writer writer = writer_of(ret_pattern, SUBJECT_PATTERN_BYTES - 1);
    const char *property = subject_stix_property(subject);
    if (property != NULL) {
        writer_put_text(&writer, "[");
        writer_put_text(&writer, property);
        pattern_put_value(&writer, subject_text(subject));
        writer_put_text(&writer, "]");
    } else if (subject->kind == SUBJECT_PATTERN) {
        writer_put(&writer, subject->text, subject->bytes);
    }
    CHECK(writer_status(&writer) == STATUS_OK);
    ret_pattern[writer.bytes] = '\0';
    return writer.bytes;
}
