#include "http/server/https.h"

#include <gnutls/abstract.h>
#include <gnutls/gnutls.h>
#include <gnutls/x509.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"

struct https_identity {
    uint32_t holders;
    gnutls_certificate_credentials_t credentials;
    struct https_about about;
    uint8_t *pem;
};

/* GnuTLS only reads it, but its type has no const. */
static gnutls_datum_t https_datum(struct slice bytes) {
    gnutls_datum_t datum = {.size = (unsigned)bytes.bytes};
    memcpy(&datum.data, &bytes.data, sizeof datum.data);
    return datum;
}

static uint64_t https_time_us(time_t time) { return time > 0 ? (uint64_t)time * 1000000 : 0; }

static enum status https_describe(struct https_identity *identity, gnutls_x509_crt_t certificate) {
    gnutls_pubkey_t key;
    gnutls_datum_t first = {0}, second = {0};
    MUST(gnutls_pubkey_init(&key));
    bool is_good = gnutls_x509_crt_export2(certificate, GNUTLS_X509_FMT_PEM, &first) >= 0 &&
                   gnutls_pubkey_import_x509(key, certificate, 0) >= 0 &&
                   gnutls_pubkey_export2(key, GNUTLS_X509_FMT_PEM, &second) >= 0;
    if (is_good) {
        size_t bytes = (size_t)first.size + second.size;
        identity->pem = malloc(bytes);
        CHECK(identity->pem != NULL);
        memcpy(identity->pem, first.data, first.size);
        memcpy(identity->pem + first.size, second.data, second.size);
        identity->about = (struct https_about){https_time_us(gnutls_x509_crt_get_activation_time(certificate)),
                                               https_time_us(gnutls_x509_crt_get_expiration_time(certificate)),
                                               slice_of(identity->pem, bytes)};
    }
    gnutls_free(first.data);
    gnutls_free(second.data);
    gnutls_pubkey_deinit(key);
    return is_good ? STATUS_OK : STATUS_BAD_FORMAT;
}

static enum status https_take_key(struct https_identity *identity, gnutls_x509_crt_t *chain, unsigned count,
                                  struct slice pem) {
    gnutls_x509_privkey_t key;
    gnutls_datum_t datum = https_datum(pem);
    MUST(gnutls_x509_privkey_init(&key));
    enum status status = STATUS_OK;
    if (gnutls_x509_privkey_import2(key, &datum, GNUTLS_X509_FMT_PEM, NULL, GNUTLS_PKCS_PLAIN) < 0)
        status = STATUS_BAD_KEY;
    else if (gnutls_certificate_set_x509_key(identity->credentials, chain, (int)count, key) < 0)
        status = STATUS_CONFLICT;
    gnutls_x509_privkey_deinit(key);
    return status;
}

static enum status https_take_pair(struct https_identity *identity, struct slice pem, struct slice key) {
    gnutls_x509_crt_t *chain;
    unsigned count;
    gnutls_datum_t datum = https_datum(pem);
    if (gnutls_x509_crt_list_import2(&chain, &count, &datum, GNUTLS_X509_FMT_PEM, 0) < 0) return STATUS_BAD_FORMAT;
    enum status status = count > 0 ? https_describe(identity, chain[0]) : STATUS_BAD_FORMAT;
    if (status == STATUS_OK) status = https_take_key(identity, chain, count, key);
    for (unsigned i = 0; i < count; i++) gnutls_x509_crt_deinit(chain[i]);
    gnutls_free(chain);
    return status;
}

enum status https_identity_make(struct slice chain, struct slice key, struct https_identity **ret_identity) {
    struct https_identity *identity = calloc(1, sizeof *identity);
    CHECK(identity != NULL);
    identity->holders = 1;
    MUST(gnutls_certificate_allocate_credentials(&identity->credentials));
    enum status status = https_take_pair(identity, chain, key);
    if (status == STATUS_OK)
        *ret_identity = identity;
    else
        https_identity_release(identity);
    return status;
}

struct https_identity *https_identity_hold(struct https_identity *identity) {
    if (identity != NULL) identity->holders++;
    return identity;
}

void https_identity_release(struct https_identity *identity) {
    if (identity == NULL || --identity->holders > 0) return;
    gnutls_certificate_free_credentials(identity->credentials);
    free(identity->pem);
    free(identity);
}

const struct https_about *https_identity_about(const struct https_identity *identity) { return &identity->about; }

void https_identity_present(const struct https_identity *identity, void *session) {
    (void)gnutls_credentials_set(session, GNUTLS_CRD_CERTIFICATE, identity->credentials);
}
