/* Hosts refuse a member whose certificate has ended, and nobody thinks of that after ten years. So a member renews the one from its
 * own authority when a third of its life is left, as ACME's clients do, and also one that a wrong clock has dated ahead.
 *
 * Invariant: the key stays, so one file is replaced, and a crash can't leave a pair that does not match. */
#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"
#include "crypto/secret.h"
#include "home/keys.h"
#include "node/authority.h"
#include "node/state.h"

#define TLS_RENEWAL_DAY_US (UINT64_C(86400) * 1000000)
enum { TLS_RENEWAL_PARTS = 3, TLS_RENEWAL_AGAIN_MS = 3600 * 1000 };

struct tls_renewal {
    const struct node_config *config;
    struct config_detail detail;
    struct authority_pair authority, server;
    char path[CONFIG_RESOLVED_BYTES];
};

/* As long as it was made for. */
static uint64_t tls_renewal_life_us(const struct https_about *about) {
    uint64_t days = (about->until_us - num_min_u64(about->until_us, about->from_us)) / TLS_RENEWAL_DAY_US;
    return num_max_u64(num_min_u64(days, TLS_DAYS_MAX), 1) * TLS_RENEWAL_DAY_US;
}

static enum status tls_renewal_read(struct tls_renewal *renewal, const char *name, bool is_secret, char *ret_pem,
                                    size_t *ret_bytes) {
    config_file_resolve(renewal->config, name, renewal->path);
    return file_read(renewal->path, is_secret, ret_pem, AUTHORITY_PEM_BYTES, ret_bytes, &renewal->detail);
}

/* A long one also keeps its beginning, so that hosts still reach a member whose clock is years ahead. STATUS_NOT_FOUND: it is not
 * the member's to renew. */
static enum status tls_renewal_write(struct tls_renewal *renewal, const struct https_about *about, uint64_t now_us) {
    struct authority_pair *authority = &renewal->authority, *server = &renewal->server;
    uint64_t life_us = tls_renewal_life_us(about);
    TRY(tls_renewal_read(renewal, TLS_AUTHORITY_FILE, false, authority->certificate, &authority->certificate_bytes));
    TRY(tls_renewal_read(renewal, TLS_AUTHORITY_KEY_FILE, true, authority->key, &authority->key_bytes));
    TRY(tls_renewal_read(renewal, TLS_CERTIFICATE_FILE, false, server->certificate, &server->certificate_bytes));
    bool keeps_beginning = life_us > TLS_DAYS_OF_APPLE * TLS_RENEWAL_DAY_US && about->from_us <= now_us;
    enum status status = authority_renew(authority, now_us, now_us + life_us, keeps_beginning, server);
    if (status == STATUS_OK)
        return file_replace(renewal->path, 0644, slice_of(server->certificate, server->certificate_bytes),
                            &renewal->detail);
    config_detail_set(&renewal->detail, TLS_AUTHORITY_FILE " %s",
                      status == STATUS_BAD_KEY ? "is not the certificate of " TLS_AUTHORITY_KEY_FILE
                                               : "ends too soon, or this machine's clock is wrong");
    return status;
}

void node_renew_certificate(struct node *node) {
    const struct https_identity *identity = http_identity(node->http);
    if (identity == NULL || node->clock.guard.is_in_doubt || uv_now(node->loop) < node->tls_again_ms ||
        strcmp(node->config->tls.certificate, TLS_CERTIFICATE_FILE) != 0)
        return;
    const struct https_about about = *https_identity_about(identity);
    uint64_t now_us = node_now(node).wall_us;
    if (about.from_us <= now_us && now_us + tls_renewal_life_us(&about) / TLS_RENEWAL_PARTS < about.until_us) return;
    struct tls_renewal *renewal = calloc(1, sizeof *renewal);
    CHECK(renewal != NULL);
    renewal->config = node->config;
    enum status status = tls_renewal_write(renewal, &about, now_us);
    if (status == STATUS_OK) (void)node_take_certificate(node, node->config);
    if (status != STATUS_OK && status != STATUS_NOT_FOUND)
        node_log(LOG_ERROR, "can't renew the TLS certificate: %s", renewal->detail.text);
    if (http_identity(node->http) == identity) node->tls_again_ms = uv_now(node->loop) + TLS_RENEWAL_AGAIN_MS;
    crypto_wipe(renewal, sizeof *renewal);
    free(renewal);
}
