#include "http/server/api_tls.h"

#include <stdlib.h>
#include <unistd.h>

#include "base/check.h"
#include "codec/rfc3339.h"
#include "crypto/secret.h"
#include "home/keys.h"

/* Several times a long chain of RSA certificates. */
enum { API_TLS_FILE_BYTES_MAX = 64 * 1024 };

struct api_tls_file {
    char path[CONFIG_RESOLVED_BYTES];
    char text[API_TLS_FILE_BYTES_MAX];
    size_t bytes;
};

static enum status api_tls_read_pair(struct api_tls_file *chain, struct api_tls_file *key,
                                     struct https_identity **ret_identity, struct config_detail *ret_detail) {
    TRY(file_read(chain->path, false, chain->text, sizeof chain->text, &chain->bytes, ret_detail));
    TRY(file_read(key->path, true, key->text, sizeof key->text, &key->bytes, ret_detail));
    enum status status =
        https_identity_make(slice_of(chain->text, chain->bytes), slice_of(key->text, key->bytes), ret_identity);
    if (status == STATUS_BAD_FORMAT)
        config_detail_set(ret_detail, "%s is not a certificate in PEM, which begins with -----BEGIN CERTIFICATE-----",
                          chain->path);
    if (status == STATUS_BAD_KEY)
        config_detail_set(ret_detail, "%s is not a private key in PEM, or it has a passphrase", key->path);
    if (status == STATUS_CONFLICT)
        config_detail_set(ret_detail, "%s is not the key of the first certificate in %s", key->path, chain->path);
    return status;
}

enum status api_tls_load(const struct node_config *config, struct https_identity **ret_identity,
                         struct config_detail *ret_detail) {
    return api_tls_load_pair(config, &config->tls, ret_identity, ret_detail);
}

enum status api_tls_load_pair(const struct node_config *config, const struct config_tls *pair,
                              struct https_identity **ret_identity, struct config_detail *ret_detail) {
    struct api_tls_file *files = calloc(2, sizeof *files);
    CHECK(files != NULL);
    config_file_resolve(config, pair->certificate, files[0].path);
    config_file_resolve(config, pair->key, files[1].path);
    enum status status = api_tls_read_pair(&files[0], &files[1], ret_identity, ret_detail);
    crypto_wipe(&files[1], sizeof files[1]);
    free(files);
    return status;
}

enum status api_tls_check_time(const struct node_config *config, const struct https_identity *identity,
                               uint64_t now_us, struct config_detail *ret_detail) {
    const struct https_about *about = https_identity_about(identity);
    char path[CONFIG_RESOLVED_BYTES], time[RFC3339_BYTES];
    if (about->from_us <= now_us && now_us <= about->until_us) return STATUS_OK;
    config_file_resolve(config, config->tls.certificate, path);
    if (now_us < about->from_us)
        config_detail_set(ret_detail, "%s is not valid before %s; check this machine's clock", path,
                          rfc3339_put(about->from_us, RFC3339_SECONDS, time));
    else
        config_detail_set(ret_detail, "%s expired at %s, so clients refuse it; renew it", path,
                          rfc3339_put(about->until_us, RFC3339_SECONDS, time));
    return STATUS_BAD_VALUE;
}

void api_tls_announce(const struct node_config *config, const struct https_identity *identity) {
    struct config_detail detail;
    char path[CONFIG_RESOLVED_BYTES];
    config_file_resolve(config, TLS_SERVED_FILE, path);
    if (identity == NULL)
        (void)unlink(path);
    else if (file_replace(path, 0644, https_identity_about(identity)->pem, &detail) != STATUS_OK)
        node_log(LOG_ERROR, "%s; commands may not recognise this member until it is reloaded", detail.text);
}
