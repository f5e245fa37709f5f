/* credimus tls new: a certificate for a member's API, from an authority of the member's own. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/check.h"
#include "base/num.h"
#include "cli/options.h"
#include "codec/rfc3339.h"
#include "crypto/secret.h"
#include "home/keys.h"
#include "node/authority.h"

enum { OPTION_DAYS, OPTION_REPLACE };

static const struct option_spec tls_new_options[] = {
    {"days", "N", "how long the certificate is valid (default 820, or as long as the last one if that was longer)",
     0},
    {"replace", NULL, "drop the names that the certificate had, and keep only those given", 0},
    {0},
};

struct issuing {
    struct node_config config;
    struct config_detail detail;
    struct authority_names names;
    struct authority_pair authority;
    struct authority_pair server;
    uint64_t now_us;
    uint64_t until_us;
    char path[CONFIG_RESOLVED_BYTES];
};

/* Valid until the next call. */
static const char *issuing_path(struct issuing *issuing, const char *name) {
    config_file_resolve(&issuing->config, name, issuing->path);
    return issuing->path;
}

static enum status issuing_read(struct issuing *issuing, const char *name, bool is_secret, char *ret_pem,
                                size_t *ret_bytes) {
    return file_read(issuing_path(issuing, name), is_secret, ret_pem, AUTHORITY_PEM_BYTES, ret_bytes,
                     &issuing->detail);
}

static enum status issuing_write(struct issuing *issuing, const struct authority_pair *pair, const char *certificate,
                                 const char *key) {
    TRY(file_replace(issuing_path(issuing, key), 0600, slice_of(pair->key, pair->key_bytes), &issuing->detail));
    return file_replace(issuing_path(issuing, certificate), 0644,
                        slice_of(pair->certificate, pair->certificate_bytes), &issuing->detail);
}

/* Hosts go on calling the member by its old name, so a renewal keeps the names that it had. */
static int issuing_take_names(struct issuing *issuing, const struct invocation *invocation) {
    char api[CONFIG_ADDRESS_BYTES];
    uint16_t port;
    struct authority_pair *old = &issuing->server;
    for (uint32_t i = 1; i < invocation->arguments_count; i++)
        if (authority_add_name(&issuing->names, invocation->arguments[i]) != STATUS_OK)
            return command_misuse(
                invocation,
                "\"%.80s\" is neither a host name in ASCII nor an IP address; leave out any scheme and port",
                invocation->arguments[i]);
    if (!option_given(invocation, OPTION_REPLACE) && old->certificate_bytes > 0)
        authority_add_names_of(&issuing->names, slice_of(old->certificate, old->certificate_bytes));
    MUST(config_address_split(issuing->config.api, api, &port));
    bool is_any = strcmp(api, "0.0.0.0") == 0 || strcmp(api, "::") == 0;
    const char *const usual[] = {"localhost", "127.0.0.1", "::1", is_any ? "localhost" : api};
    for (size_t i = 0; i < sizeof usual / sizeof usual[0]; i++)
        if (authority_add_name(&issuing->names, usual[i]) != STATUS_OK) break;
    return COMMAND_DONE;
}

static enum status issuing_take_authority(struct issuing *issuing) {
    struct authority_pair *pair = &issuing->authority;
    enum status status =
        issuing_read(issuing, TLS_AUTHORITY_FILE, false, pair->certificate, &pair->certificate_bytes);
    if (status == STATUS_OK) return issuing_read(issuing, TLS_AUTHORITY_KEY_FILE, true, pair->key, &pair->key_bytes);
    if (status != STATUS_NOT_FOUND) return status;
    authority_found(issuing->now_us, pair);
    return issuing_write(issuing, pair, TLS_AUTHORITY_FILE, TLS_AUTHORITY_KEY_FILE);
}

/* A pair from another authority may be the only copy. */
static enum status issuing_check_place(struct issuing *issuing) {
    const struct config_tls *tls = &issuing->config.tls;
    bool is_elsewhere = config_has_tls(&issuing->config) &&
                        (strcmp(tls->certificate, TLS_CERTIFICATE_FILE) != 0 || strcmp(tls->key, TLS_KEY_FILE) != 0);
    bool is_foreign = access(issuing_path(issuing, TLS_KEY_FILE), F_OK) == 0 &&
                      access(issuing_path(issuing, TLS_AUTHORITY_FILE), F_OK) != 0;
    if (is_elsewhere)
        config_detail_set(&issuing->detail,
                          CONFIG_FILE " names the certificate %s; to replace it, remove \"tls\" there",
                          tls->certificate);
    else if (is_foreign)
        config_detail_set(&issuing->detail,
                          "%s is not from this member's own authority; to replace it, move it away first",
                          issuing_path(issuing, TLS_KEY_FILE));
    return is_elsewhere || is_foreign ? STATUS_CONFLICT : STATUS_OK;
}

static enum status issuing_run(struct issuing *issuing) {
    TRY(issuing_check_place(issuing));
    TRY(issuing_take_authority(issuing));
    enum status status =
        authority_issue(&issuing->authority, &issuing->names, issuing->now_us, issuing->until_us, &issuing->server);
    if (status != STATUS_OK) {
        config_detail_set(&issuing->detail, "%s %s; to begin with a new authority, remove it and " TLS_KEY_FILE,
                          issuing_path(issuing, TLS_AUTHORITY_FILE),
                          status == STATUS_BAD_KEY ? "is not the certificate of " TLS_AUTHORITY_KEY_FILE
                                                   : "would expire before the new certificate");
        return status;
    }
    TRY(issuing_write(issuing, &issuing->server, TLS_CERTIFICATE_FILE, TLS_KEY_FILE));
    if (config_has_tls(&issuing->config)) return STATUS_OK;
    return node_config_add_tls(&issuing->config, TLS_CERTIFICATE_FILE, TLS_KEY_FILE, &issuing->detail);
}

static void issuing_print(struct issuing *issuing, bool is_json) {
    char until[RFC3339_BYTES];
    const struct authority_names *names = &issuing->names;
    bool is_first = !config_has_tls(&issuing->config);
    (void)rfc3339_put(issuing->until_us, RFC3339_SECONDS, until);
    if (is_json) {
        json_t *list = json_array();
        for (uint32_t i = 0; i < names->count; i++) MUST(json_array_append_new(list, json_string(names->names[i])));
        command_print_json(json_pack("{s:o, s:s, s:o, s:b}", "names", list, "expires", until, "ca",
                                     command_json_text(issuing_path(issuing, TLS_AUTHORITY_FILE)), "needs_restart",
                                     is_first),
                           0);
        return;
    }
    (void)printf("%s is valid until %s for", issuing_path(issuing, TLS_CERTIFICATE_FILE), until);
    for (uint32_t i = 0; i < names->count; i++) (void)printf("%s %s", i > 0 ? "," : "", names->names[i]);
    (void)printf("\nclients on other machines need a copy of %s, for --ca\n",
                 issuing_path(issuing, TLS_AUTHORITY_FILE));
    (void)printf(is_first ? CONFIG_FILE " now has \"tls\": start or restart the member\n"
                          : "reload the member to use it\n");
}

/* A long certificate stays long, as far as its authority lasts. */
static uint64_t issuing_usual_days(struct issuing *issuing) {
    struct authority_pair *old = &issuing->server, *authority = &issuing->authority;
    uint64_t days, limit, unused;
    if (old->certificate_bytes == 0 ||
        issuing_read(issuing, TLS_AUTHORITY_FILE, false, authority->certificate, &authority->certificate_bytes) !=
            STATUS_OK ||
        !authority_days_of(slice_of(old->certificate, old->certificate_bytes), issuing->now_us, &days, &unused) ||
        !authority_days_of(slice_of(authority->certificate, authority->certificate_bytes), issuing->now_us, &unused,
                           &limit) ||
        days <= TLS_DAYS_OF_APPLE)
        return TLS_DAYS_USUAL;
    return num_max_u64(num_min_u64(num_min_u64(days, limit), TLS_DAYS_MAX), TLS_DAYS_USUAL);
}

static int issuing_begin(struct issuing *issuing, const struct invocation *invocation) {
    uint64_t days;
    int code = option_number(invocation, OPTION_DAYS, 1, TLS_DAYS_MAX, 0, &days);
    if (code != COMMAND_DONE) return code;
    issuing->now_us = command_wall_us();
    enum status status = node_config_load_public(invocation->arguments[0], &issuing->config, &issuing->detail);
    if (status != STATUS_OK) return command_refuse(invocation, status_name(status), "%s", issuing->detail.text);
    struct authority_pair *old = &issuing->server;
    if (issuing_read(issuing, TLS_CERTIFICATE_FILE, false, old->certificate, &old->certificate_bytes) != STATUS_OK)
        old->certificate_bytes = 0;
    issuing->until_us = issuing->now_us + (days > 0 ? days : issuing_usual_days(issuing)) * 86400 * 1000000;
    return issuing_take_names(issuing, invocation);
}

static int tls_run_new(const struct invocation *invocation) {
    struct issuing *issuing = calloc(1, sizeof *issuing);
    CHECK(issuing != NULL);
    int code = issuing_begin(issuing, invocation);
    enum status status = code == COMMAND_DONE ? issuing_run(issuing) : STATUS_OK;
    if (status != STATUS_OK) code = command_refuse(invocation, status_name(status), "%s", issuing->detail.text);
    if (code == COMMAND_DONE) issuing_print(issuing, invocation->json);
    crypto_wipe(issuing, sizeof *issuing);
    free(issuing);
    return code;
}

const struct command command_tls_new = {
    .name = "tls new",
    .arguments = "MEMBER_DIR [HOST...]",
    .help = "Make or renew a TLS certificate for a member's API",
    .more =
        "Each HOST is a name or an IP address by which clients reach the member. "
        "The loopback names and the address of \"api\" are always included.\n"
        "The first run creates a private authority, tls-ca.crt, and adds \"tls\" to config.json. "
        "Later runs renew the certificate under that authority, so clients need no change, and add to the names that it had.\n"
        "A running member renews it automatically when a third of its life is left.",
    .options = tls_new_options,
    .arguments_min = 1,
    .arguments_max = 1 + AUTHORITY_NAMES_MAX - 4,
    .json = true,
    .directory = COMMAND_MEMBER_FIRST,
    .run = tls_run_new,
};
