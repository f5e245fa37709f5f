#include "transport/certificate.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include <openssl/x509v3.h>

#include "base/rules.h"

/* The widest possible validity period (RFC 5280 section 4.1.2.5), so that no clock decides whether two members can
 * talk. */
static const char valid_from[] = "19500101000000Z";
static const char valid_until[] = "99991231235959Z";
static const char common_name[] = "credimus";
static const char rules_prefix[] = "rules ";
enum { PREFIX_BYTES = sizeof rules_prefix - 1, RULES_TEXT_BYTES = 24, RULES_DIGITS_MAX = 9 };

EVP_PKEY *certificate_key(const uint8_t secret[SECRET_BYTES]) {
    return EVP_PKEY_new_raw_private_key(EVP_PKEY_ED25519, NULL, secret, SECRET_BYTES - KEY_BYTES);
}

static bool x509_add_name(X509_NAME *name, const char *field, const char *text) {
    return X509_NAME_add_entry_by_txt(name, field, MBSTRING_ASC, (const unsigned char *)text, -1, -1, 0) == 1;
}

static bool certificate_set_name(X509 *certificate) {
    char rules[RULES_TEXT_BYTES];
    X509_NAME *name = X509_get_subject_name(certificate);
    (void)snprintf(rules, sizeof rules, "%s%d", rules_prefix, RULES_NEWEST);
    return name != NULL && x509_add_name(name, "CN", common_name) && x509_add_name(name, "O", rules) &&
           x509_add_name(name, "description", CREDIMUS_VERSION) && X509_set_issuer_name(certificate, name) == 1;
}

/* Parses "rules 12": a few digits with no sign, space or leading zero. */
static uint32_t rules_of(const char *text, size_t bytes) {
    uint32_t rules = 0;
    if (bytes <= PREFIX_BYTES || bytes > PREFIX_BYTES + RULES_DIGITS_MAX) return RULES_FIRST;
    if (memcmp(text, rules_prefix, PREFIX_BYTES) != 0 || text[PREFIX_BYTES] == '0') return RULES_FIRST;
    for (size_t i = PREFIX_BYTES; i < bytes; i++) {
        if (text[i] < '0' || text[i] > '9') return RULES_FIRST;
        rules = rules * 10 + (uint32_t)(text[i] - '0');
    }
    return rules;
}

/* A field of the subject; empty when there is none. */
static struct slice x509_subject(const X509 *certificate, int field) {
    const X509_NAME *name = X509_get_subject_name(certificate);
    int at = name != NULL ? X509_NAME_get_index_by_NID(name, field, -1) : -1;
    if (at < 0) return slice_of("", 0);
    const ASN1_STRING *text = X509_NAME_ENTRY_get_data(X509_NAME_get_entry(name, at));
    return slice_of(ASN1_STRING_get0_data(text), (size_t)ASN1_STRING_length(text));
}

uint32_t certificate_rules(const X509 *certificate) {
    struct slice text = x509_subject(certificate, NID_organizationName);
    return rules_of((const char *)text.data, text.bytes);
}

uint64_t certificate_run_of(const X509 *certificate) {
    uint64_t run;
    return ASN1_INTEGER_get_uint64(&run, X509_get0_serialNumber(certificate)) == 1 && run >= CERTIFICATE_RUN_MIN ? run
                                                                                                                 : 0;
}

void certificate_release(const X509 *certificate, char ret_version[CERTIFICATE_VERSION_BYTES]) {
    static const char allowed[] = "0123456789.+-abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
    struct slice text = x509_subject(certificate, NID_description);
    ret_version[0] = '\0';
    if (text.bytes == 0 || text.bytes >= CERTIFICATE_VERSION_BYTES || text.data[0] < '0' || text.data[0] > '9')
        return;
    memcpy(ret_version, text.data, text.bytes);
    ret_version[text.bytes] = '\0';
    if (strspn(ret_version, allowed) != text.bytes) ret_version[0] = '\0';
}

/* Digits of the time, a space, the words. */
enum { COMMENT_BYTES = 20 + 1 + CERTIFICATE_WORDS_BYTES };

static bool certificate_set_comment(X509 *certificate, uint64_t wall_us, const char *words) {
    char text[COMMENT_BYTES];
    ASN1_IA5STRING *comment = ASN1_IA5STRING_new();
    (void)snprintf(text, sizeof text, "%" PRIu64 " %s", wall_us, words);
    bool is_set = comment != NULL && ASN1_STRING_set(comment, text, -1) == 1 &&
                  X509_add1_ext_i2d(certificate, NID_netscape_comment, comment, 0, 0) == 1;
    ASN1_IA5STRING_free(comment);
    return is_set;
}

static bool comment_read(struct slice text, uint64_t *ret_wall_us, char ret_words[CERTIFICATE_WORDS_BYTES]) {
    uint64_t wall_us = 0;
    size_t at = 0;
    for (; at < text.bytes && text.data[at] >= '0' && text.data[at] <= '9'; at++)
        if (__builtin_mul_overflow(wall_us, 10, &wall_us) ||
            __builtin_add_overflow(wall_us, text.data[at] - (uint64_t)'0', &wall_us))
            return false;
    if (at == 0 || at == text.bytes || text.data[at] != ' ') return false;
    struct slice words = slice_of(text.data + at + 1, text.bytes - at - 1);
    if (words.bytes >= CERTIFICATE_WORDS_BYTES) return false;
    for (size_t i = 0; i < words.bytes; i++)
        if (words.data[i] < ' ' || words.data[i] > '~') return false;
    if (words.bytes > 0) memcpy(ret_words, words.data, words.bytes);
    ret_words[words.bytes] = '\0';
    *ret_wall_us = wall_us;
    return true;
}

bool certificate_comment(const X509 *certificate, uint64_t *ret_wall_us, char ret_words[CERTIFICATE_WORDS_BYTES]) {
    ASN1_IA5STRING *comment = X509_get_ext_d2i(certificate, NID_netscape_comment, NULL, NULL);
    if (comment == NULL) return false;
    bool is_read = comment_read(slice_of(ASN1_STRING_get0_data(comment), (size_t)ASN1_STRING_length(comment)),
                                ret_wall_us, ret_words);
    ASN1_IA5STRING_free(comment);
    return is_read;
}

static bool certificate_fill(X509 *certificate, EVP_PKEY *key, uint64_t run, uint64_t wall_us, const char *words) {
    return X509_set_version(certificate, X509_VERSION_3) == 1 &&
           ASN1_INTEGER_set_uint64(X509_get_serialNumber(certificate), run != 0 ? run : 1) == 1 &&
           certificate_set_name(certificate) &&
           ASN1_TIME_set_string_X509(X509_getm_notBefore(certificate), valid_from) == 1 &&
           ASN1_TIME_set_string_X509(X509_getm_notAfter(certificate), valid_until) == 1 &&
           X509_set_pubkey(certificate, key) == 1 && certificate_set_comment(certificate, wall_us, words) &&
           X509_sign(certificate, key, NULL) > 0;
}

X509 *certificate_make(EVP_PKEY *key, uint64_t run, uint64_t wall_us, const char *words) {
    X509 *certificate = X509_new();
    if (certificate != NULL && certificate_fill(certificate, key, run, wall_us, words)) return certificate;
    X509_free(certificate);
    return NULL;
}

enum status certificate_raw_key(const EVP_PKEY *key, uint8_t ret_key[KEY_BYTES]) {
    if (key == NULL || EVP_PKEY_is_a(key, "ED25519") != 1) return STATUS_BAD_KEY;
    uint8_t raw[KEY_BYTES];
    size_t bytes = sizeof raw;
    if (EVP_PKEY_get_raw_public_key(key, raw, &bytes) != 1 || bytes != sizeof raw) return STATUS_BAD_KEY;
    memcpy(ret_key, raw, sizeof raw);
    return STATUS_OK;
}
