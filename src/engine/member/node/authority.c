#include "node/authority.h"

#include <arpa/inet.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/rand.h>
#include <openssl/x509v3.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "base/check.h"

/* A certificate is dated back, for clients whose clocks are slow. */
enum { AUTHORITY_EARLY_S = 3600, AUTHORITY_LIFE_S = 20 * 365 * 86400 };
enum { AUTHORITY_SERIAL_BYTES = 16 };

/* OpenSSL fails in these calls only if memory runs out. */
static void authority_expect(bool is_done) { CHECK(is_done); }

static bool authority_is_address(const char *name) {
    struct in6_addr address;
    return inet_pton(AF_INET, name, &address) == 1 || inet_pton(AF_INET6, name, &address) == 1;
}

/* A mistyped address, whose last label is a number, is no host name. */
static bool authority_is_host(const char *name) {
    static const char allowed[] = "-_0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
    for (const char *label = strncmp(name, "*.", 2) == 0 ? name + 2 : name;;) {
        size_t bytes = strspn(label, allowed);
        if (bytes == 0 || bytes > 63) return false;
        if (label[bytes] != '.') return label[bytes] == '\0' && strspn(label, "0123456789") < bytes;
        label += bytes + 1;
    }
}

enum status authority_add_name(struct authority_names *names, const char *name) {
    if (strlen(name) >= AUTHORITY_NAME_BYTES || !(authority_is_address(name) || authority_is_host(name)))
        return STATUS_BAD_FORMAT;
    for (uint32_t i = 0; i < names->count; i++)
        if (strcasecmp(names->names[i], name) == 0) return STATUS_OK;
    if (names->count == AUTHORITY_NAMES_MAX) return STATUS_TOO_LARGE;
    memcpy(names->names[names->count++], name, strlen(name) + 1);
    return STATUS_OK;
}

/* NULL if there is none. */
static X509 *authority_read_certificate(struct slice pem) {
    BIO *in = BIO_new_mem_buf(pem.data, (int)pem.bytes);
    X509 *certificate = in != NULL ? PEM_read_bio_X509(in, NULL, NULL, NULL) : NULL;
    BIO_free(in);
    return certificate;
}

/* With an empty passphrase, so that OpenSSL never asks for one. */
static EVP_PKEY *authority_read_key(struct slice pem) {
    char passphrase[] = "";
    BIO *in = BIO_new_mem_buf(pem.data, (int)pem.bytes);
    EVP_PKEY *key = in != NULL ? PEM_read_bio_PrivateKey(in, NULL, NULL, passphrase) : NULL;
    BIO_free(in);
    return key;
}

void authority_add_names_of(struct authority_names *names, struct slice certificate) {
    X509 *read = authority_read_certificate(certificate);
    GENERAL_NAMES *all = read != NULL ? X509_get_ext_d2i(read, NID_subject_alt_name, NULL, NULL) : NULL;
    for (int i = 0; i < sk_GENERAL_NAME_num(all); i++) {
        char name[AUTHORITY_NAME_BYTES] = "";
        int type;
        const ASN1_STRING *value = GENERAL_NAME_get0_value(sk_GENERAL_NAME_value(all, i), &type);
        if (type != GEN_DNS && type != GEN_IPADD) continue;
        const unsigned char *data = ASN1_STRING_get0_data(value);
        int bytes = ASN1_STRING_length(value);
        if (type == GEN_DNS)
            (void)snprintf(name, sizeof name, "%.*s", bytes, data);
        else if (bytes == 4 || bytes == 16)
            (void)inet_ntop(bytes == 4 ? AF_INET : AF_INET6, data, name, sizeof name);
        if (authority_add_name(names, name) == STATUS_TOO_LARGE) break;
    }
    GENERAL_NAMES_free(all);
    X509_free(read);
}

bool authority_days_of(struct slice certificate, uint64_t now_us, uint64_t *ret_whole, uint64_t *ret_left) {
    X509 *read = authority_read_certificate(certificate);
    ASN1_TIME *now = ASN1_TIME_set(NULL, (time_t)(now_us / 1000000));
    int whole = 0, left = 0, seconds;
    bool is_read = read != NULL && now != NULL &&
                   ASN1_TIME_diff(&whole, &seconds, X509_get0_notBefore(read), X509_get0_notAfter(read)) == 1 &&
                   ASN1_TIME_diff(&left, &seconds, now, X509_get0_notAfter(read)) == 1;
    *ret_whole = whole > 0 ? (uint64_t)whole : 0;
    *ret_left = left > 0 ? (uint64_t)left : 0;
    ASN1_TIME_free(now);
    X509_free(read);
    return is_read;
}

static void authority_number(X509 *certificate, uint8_t ret_serial[AUTHORITY_SERIAL_BYTES]) {
    authority_expect(RAND_bytes(ret_serial, AUTHORITY_SERIAL_BYTES) == 1);
    ret_serial[0] = (ret_serial[0] & 0x7f) | 0x40;
    authority_expect(ASN1_STRING_set(X509_get_serialNumber(certificate), ret_serial, AUTHORITY_SERIAL_BYTES) == 1);
}

/* The subject has part of the serial number, so that a client can trust the authorities of several members. */
static X509 *authority_begin(const char *kind, EVP_PKEY *key, uint64_t now_us, uint64_t until_us) {
    uint8_t serial[AUTHORITY_SERIAL_BYTES] = {0};
    char subject[64], hex[9];
    X509 *certificate = X509_new();
    authority_expect(key != NULL && certificate != NULL);
    authority_number(certificate, serial);
    bytes_to_hex(serial + 1, sizeof hex / 2, hex);
    (void)snprintf(subject, sizeof subject, "Credimus %s %s", kind, hex);
    authority_expect(
        X509_set_version(certificate, X509_VERSION_3) == 1 && X509_set_pubkey(certificate, key) == 1 &&
        X509_NAME_add_entry_by_txt(X509_get_subject_name(certificate), "CN", MBSTRING_ASC,
                                   (const unsigned char *)subject, -1, -1, 0) == 1 &&
        ASN1_TIME_set(X509_getm_notBefore(certificate), (time_t)(now_us / 1000000) - AUTHORITY_EARLY_S) != NULL &&
        ASN1_TIME_set(X509_getm_notAfter(certificate), (time_t)(until_us / 1000000)) != NULL);
    return certificate;
}

static void authority_extend(X509 *certificate, X509 *issuer, int kind, const char *value) {
    X509V3_CTX context;
    X509V3_set_ctx(&context, issuer, certificate, NULL, NULL, 0);
    X509_EXTENSION *extension = X509V3_EXT_nconf_nid(NULL, &context, kind, value);
    authority_expect(extension != NULL && X509_add_ext(certificate, extension, -1) == 1);
    X509_EXTENSION_free(extension);
}

static size_t authority_drain(BIO *out, char ret_pem[AUTHORITY_PEM_BYTES]) {
    int bytes = BIO_read(out, ret_pem, AUTHORITY_PEM_BYTES);
    CHECK(bytes > 0 && bytes < AUTHORITY_PEM_BYTES);
    return (size_t)bytes;
}

bool authority_unwrap(struct slice pem, uint8_t *ret_der, size_t capacity, size_t *ret_bytes) {
    X509 *certificate = authority_read_certificate(pem);
    int bytes = certificate != NULL ? i2d_X509(certificate, NULL) : 0;
    bool fits = bytes > 0 && (size_t)bytes <= capacity;
    if (fits) *ret_bytes = (size_t)i2d_X509(certificate, &ret_der);
    X509_free(certificate);
    return fits;
}

size_t authority_wrap(struct slice der, char ret_pem[AUTHORITY_PEM_BYTES]) {
    BIO *out = BIO_new(BIO_s_mem());
    authority_expect(out != NULL && PEM_write_bio(out, PEM_STRING_X509, "", der.data, (long)der.bytes) > 0);
    size_t bytes = authority_drain(out, ret_pem);
    BIO_free(out);
    return bytes;
}

/* Signs and writes the certificate. False if the issuer's key can't sign. */
static bool authority_finish(X509 *certificate, EVP_PKEY *key, X509 *issuer, EVP_PKEY *issuer_key,
                             struct authority_pair *ret_pair) {
    authority_expect(X509_set_issuer_name(certificate, X509_get_subject_name(issuer)) == 1);
    authority_extend(certificate, issuer, NID_ext_key_usage, "serverAuth");
    authority_extend(certificate, issuer, NID_subject_key_identifier, "hash");
    if (issuer != certificate) authority_extend(certificate, issuer, NID_authority_key_identifier, "keyid,issuer");
    if (X509_sign(certificate, issuer_key, EVP_sha256()) <= 0) return false;
    BIO *out = BIO_new(BIO_s_secmem());
    authority_expect(out != NULL && PEM_write_bio_X509(out, certificate) == 1);
    ret_pair->certificate_bytes = authority_drain(out, ret_pair->certificate);
    authority_expect(PEM_write_bio_PrivateKey(out, key, NULL, NULL, 0, NULL, NULL) == 1);
    ret_pair->key_bytes = authority_drain(out, ret_pair->key);
    BIO_free(out);
    return true;
}

static EVP_PKEY *authority_new_key(void) { return EVP_PKEY_Q_keygen(NULL, NULL, "EC", "P-256"); }

void authority_found(uint64_t now_us, struct authority_pair *ret_authority) {
    EVP_PKEY *key = authority_new_key();
    X509 *certificate = authority_begin("authority", key, now_us, now_us + AUTHORITY_LIFE_S * UINT64_C(1000000));
    authority_extend(certificate, certificate, NID_basic_constraints, "critical,CA:TRUE,pathlen:0");
    authority_extend(certificate, certificate, NID_key_usage, "critical,keyCertSign");
    authority_expect(authority_finish(certificate, key, certificate, key, ret_authority));
    X509_free(certificate);
    EVP_PKEY_free(key);
}

static enum status authority_sign_server(X509 *issuer, EVP_PKEY *issuer_key, const struct authority_names *names,
                                         uint64_t now_us, uint64_t until_us, struct authority_pair *ret_server) {
    char list[AUTHORITY_NAMES_MAX * (AUTHORITY_NAME_BYTES + sizeof ",DNS:")];
    size_t bytes = 0;
    if (issuer == NULL || issuer_key == NULL || X509_check_private_key(issuer, issuer_key) != 1)
        return STATUS_BAD_KEY;
    if (ASN1_TIME_cmp_time_t(X509_get0_notAfter(issuer), (time_t)(until_us / 1000000)) < 0) return STATUS_BAD_VALUE;
    for (uint32_t i = 0; i < names->count; i++)
        bytes += (size_t)snprintf(list + bytes, sizeof list - bytes, "%s%s:%s", i > 0 ? "," : "",
                                  authority_is_address(names->names[i]) ? "IP" : "DNS", names->names[i]);
    EVP_PKEY *key = authority_new_key();
    X509 *certificate = authority_begin("API", key, now_us, until_us);
    authority_extend(certificate, issuer, NID_basic_constraints, "critical,CA:FALSE");
    authority_extend(certificate, issuer, NID_key_usage, "critical,digitalSignature");
    authority_extend(certificate, issuer, NID_subject_alt_name, list);
    bool is_signed = authority_finish(certificate, key, issuer, issuer_key, ret_server);
    X509_free(certificate);
    EVP_PKEY_free(key);
    return is_signed ? STATUS_OK : STATUS_BAD_KEY;
}

enum status authority_issue(const struct authority_pair *authority, const struct authority_names *names,
                            uint64_t now_us, uint64_t until_us, struct authority_pair *ret_server) {
    CHECK(names->count > 0);
    X509 *issuer = authority_read_certificate(slice_of(authority->certificate, authority->certificate_bytes));
    EVP_PKEY *key = authority_read_key(slice_of(authority->key, authority->key_bytes));
    enum status status = authority_sign_server(issuer, key, names, now_us, until_us, ret_server);
    X509_free(issuer);
    EVP_PKEY_free(key);
    return status;
}

static enum status authority_redate(X509 *certificate, X509 *issuer, EVP_PKEY *issuer_key, time_t now, time_t until,
                                    bool keeps_beginning) {
    uint8_t serial[AUTHORITY_SERIAL_BYTES] = {0};
    if (issuer == NULL || issuer_key == NULL || X509_check_private_key(issuer, issuer_key) != 1)
        return STATUS_BAD_KEY;
    if (certificate == NULL || X509_verify(certificate, issuer_key) != 1) return STATUS_NOT_FOUND;
    const ASN1_TIME *last = X509_get0_notAfter(issuer);
    bool is_cut = ASN1_TIME_cmp_time_t(last, until) < 0;
    if (ASN1_TIME_cmp_time_t(X509_get0_notBefore(issuer), now) > 0 || ASN1_TIME_cmp_time_t(last, now) <= 0 ||
        (is_cut && ASN1_TIME_compare(last, X509_get0_notAfter(certificate)) <= 0))
        return STATUS_BAD_VALUE;
    authority_number(certificate, serial);
    authority_expect(
        (keeps_beginning || ASN1_TIME_set(X509_getm_notBefore(certificate), now - AUTHORITY_EARLY_S) != NULL) &&
        (is_cut ? X509_set1_notAfter(certificate, last) == 1
                : ASN1_TIME_set(X509_getm_notAfter(certificate), until) != NULL));
    return X509_sign(certificate, issuer_key, EVP_sha256()) > 0 ? STATUS_OK : STATUS_BAD_KEY;
}

enum status authority_renew(const struct authority_pair *authority, uint64_t now_us, uint64_t until_us,
                            bool keeps_beginning, struct authority_pair *server) {
    X509 *issuer = authority_read_certificate(slice_of(authority->certificate, authority->certificate_bytes));
    X509 *certificate = authority_read_certificate(slice_of(server->certificate, server->certificate_bytes));
    EVP_PKEY *key = authority_read_key(slice_of(authority->key, authority->key_bytes));
    enum status status = authority_redate(certificate, issuer, key, (time_t)(now_us / 1000000),
                                          (time_t)(until_us / 1000000), keeps_beginning);
    if (status == STATUS_OK) {
        BIO *out = BIO_new(BIO_s_mem());
        authority_expect(out != NULL && PEM_write_bio_X509(out, certificate) == 1);
        server->certificate_bytes = authority_drain(out, server->certificate);
        BIO_free(out);
    }
    X509_free(issuer);
    X509_free(certificate);
    EVP_PKEY_free(key);
    ERR_clear_error(); /* the transport reads this thread's errors */
    return status;
}
