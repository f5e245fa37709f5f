/* SIGHUP: the member's directory is read again, and what can change while the member runs is changed.
 *
 * Invariant: all or nothing. A directory that `credimus start` would refuse changes nothing, and the log says why;
 * settings that need a restart are logged and left unchanged in memory, so a later reload reports them again. The API's
 * certificate stands apart: a renewal that has failed must not keep an old token valid. */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "codec/rfc3339.h"
#include "home/keys.h"
#include "http/server/api_tls.h"
#include "node/state.h"

static bool has_changed(const struct node_config *old, const struct node_config *fresh, enum config_key key) {
    switch (key) {
    case CONFIG_MEMBER: return old->member != fresh->member;
    case CONFIG_LISTEN: return strcmp(old->listen, fresh->listen) != 0;
    case CONFIG_API: return strcmp(old->api, fresh->api) != 0;
    case CONFIG_PEERS: return memcmp(old->peers, fresh->peers, sizeof old->peers) != 0;
    case CONFIG_DIAL: return old->dial_announced != fresh->dial_announced;
    case CONFIG_LOG_LEVEL: return old->log_level != fresh->log_level;
    case CONFIG_LOG_FORMAT: return old->log_format != fresh->log_format;
    case CONFIG_REQUESTS: return old->requests_per_second != fresh->requests_per_second;
    case CONFIG_RETAIN:
        return old->retain.unit != fresh->retain.unit || old->retain.amount != fresh->retain.amount ||
               (old->lines[key] == 0) != (fresh->lines[key] == 0);
    case CONFIG_READERS: return old->readers != fresh->readers;
    case CONFIG_COMETBFT: return memcmp(&old->cometbft, &fresh->cometbft, sizeof old->cometbft) != 0;
    case CONFIG_PUBLIC_LISTS: return memcmp(&old->public_lists, &fresh->public_lists, sizeof old->public_lists) != 0;
    case CONFIG_TLS: return config_has_tls(old) != config_has_tls(fresh);
    case CONFIG_KEYS: break;
    }
    return false;
}

/* Links that are up stay up; a changed address counts from the next dial. */
static void take_peers(struct node *node, struct node_config *fresh) {
    memcpy(node->config->peers, fresh->peers, sizeof node->config->peers);
    node_transport_follow(node);
}

static void reload_apply_setting(struct node *node, struct node_config *fresh, enum config_key key) {
    struct node_config *config = node->config;
    if (config_keys[key].needs_restart || key == CONFIG_TLS) {
        node_log(LOG_WARNING, "\"%s\" in %s has changed: restart to apply it", config_keys[key].name, CONFIG_FILE);
        return;
    }
    if (key == CONFIG_DIAL) config->dial_announced = fresh->dial_announced;
    if (key == CONFIG_PEERS || key == CONFIG_DIAL) take_peers(node, fresh);
    if (key == CONFIG_LOG_LEVEL) config->log_level = fresh->log_level;
    if (key == CONFIG_LOG_FORMAT) config->log_format = fresh->log_format;
    if (key == CONFIG_REQUESTS) config->requests_per_second = fresh->requests_per_second;
    if (key == CONFIG_RETAIN) config->retain = fresh->retain;
    config->lines[key] = fresh->lines[key];
    if (key == CONFIG_READERS) config->readers = fresh->readers;
    if (key == CONFIG_PUBLIC_LISTS) config->public_lists = fresh->public_lists;
    log_configure(config->log_level, config->log_format);
    node_log(LOG_INFO, "\"%s\" in %s has changed and is now in effect", config_keys[key].name, CONFIG_FILE);
}

static bool reload_take_token(const char *name, char token[CONFIG_TOKEN_CHARACTERS + 1], const char *fresh) {
    if (strcmp(token, fresh) == 0) return false;
    memcpy(token, fresh, CONFIG_TOKEN_CHARACTERS + 1);
    node_log(LOG_INFO, "%s has changed: clients need the new one from now on", name);
    return true;
}

static bool same_secret(bool has_one, const uint8_t *one, bool has_other, const uint8_t *other) {
    return has_one == has_other && (!has_one || memcmp(one, other, SECRET_BYTES) == 0);
}

/* Loads the next key and offers it to peers that already expect it. If the roster already lists it, it is too late for
 * this epoch and takes effect after a restart, like any change of the active key. */
static bool take_next_key(struct node *node, const struct node_config *fresh) {
    struct node_config *config = node->config;
    if (same_secret(config->has_next_secret, config->next_secret, fresh->has_next_secret, fresh->next_secret))
        return false;
    config->has_next_secret = fresh->has_next_secret;
    memcpy(config->next_secret, fresh->next_secret, SECRET_BYTES);
    replica_set_next_secret(node->replica, fresh->has_next_secret ? fresh->next_secret : NULL);
    node_log(LOG_INFO,
             fresh->has_next_secret ? "%s is loaded: it will be used once the group approves it"
                                    : "%s was removed: there is no replacement key",
             KEY_NEXT_FILE);
    return true;
}

/* Retries a key rotation that took effect in memory but failed on disk. */
static bool finishes_rotation(const struct node *node, const struct node_config *fresh) {
    struct config_detail detail;
    if (!fresh->has_next_secret || memcmp(fresh->next_secret, node->config->secret, SECRET_BYTES) != 0) return false;
    enum status status = key_rotate(node->config->directory, node_own_key(node), &detail);
    if (status == STATUS_OK)
        node_log(LOG_INFO, "%s became %s", KEY_NEXT_FILE, KEY_FILE);
    else
        node_log(LOG_ERROR, "%s", detail.text);
    return true;
}

static bool take_keys(struct node *node, const struct node_config *fresh) {
    struct node_config *config = node->config;
    if (finishes_rotation(node, fresh)) return true;
    bool has_next = take_next_key(node, fresh);
    bool has_old = !same_secret(config->has_old_secret, config->old_secret, fresh->has_old_secret, fresh->old_secret);
    bool has_key = memcmp(config->secret, fresh->secret, SECRET_BYTES) != 0;
    if (has_old) {
        replica_set_old_secret(node->replica, fresh->has_old_secret ? fresh->old_secret : NULL);
        config->has_old_secret = fresh->has_old_secret;
        memcpy(config->old_secret, fresh->old_secret, SECRET_BYTES);
        node->old_key = (struct old_key){0};
        node_log(LOG_INFO, "%s has changed and is now in effect", KEY_OLD_FILE);
    }
    if (has_key) node_log(LOG_WARNING, "%s has changed: restart to apply it", KEY_FILE);
    if (has_next || has_old) node_transport_follow(node);
    return has_next || has_old || has_key;
}

/* Only if they reach a later epoch. */
static bool take_learned(struct node *node, const struct node_config *fresh) {
    if (fresh->learned.epoch <= node->config->learned.epoch) return false;
    node->config->learned = fresh->learned;
    replica_learn(node->replica, &fresh->learned);
    node_transport_follow(node);
    node_log(LOG_INFO, "%s lead to epoch %" PRIu64 ": its members may now connect", HANDOVERS_FILE,
             fresh->learned.epoch);
    return true;
}

bool node_take_certificate(struct node *node, const struct node_config *fresh) {
    struct config_detail detail;
    char until[RFC3339_BYTES];
    struct https_identity *identity = NULL;
    if (!config_has_tls(node->config) || !config_has_tls(fresh)) return false;
    enum status status = api_tls_load(fresh, &identity, &detail);
    if (status == STATUS_OK) status = api_tls_check_time(fresh, identity, node_now(node).wall_us, &detail);
    if (status != STATUS_OK) {
        node_log(LOG_ERROR, "keeping the old TLS certificate: %s", detail.text);
        https_identity_release(identity);
        return true;
    }
    const struct https_about *about = https_identity_about(identity);
    bool is_new = !slice_equal(about->pem, https_identity_about(http_identity(node->http))->pem);
    node->config->tls = fresh->tls;
    api_tls_announce(fresh, identity);
    http_set_identity(node->http, identity);
    if (is_new)
        node_log(LOG_INFO, "the new TLS certificate is in effect, and valid until %s",
                 rfc3339_put(about->until_us, RFC3339_SECONDS, until));
    https_identity_release(identity);
    return is_new;
}

static void tell_http(struct node *node) {
    const struct node_config *config = node->config;
    const struct http_config told = {.token = config->token,
                                     .token_write = config->token_write,
                                     .token_read = config->token_read,
                                     .readers = (enum http_readers)config->readers,
                                     .public_lists = config->public_lists,
                                     .requests_per_second = config->requests_per_second};
    enum status status = http_reconfigure(node->http, &told);
    CHECK(status == STATUS_OK); /* a configuration has a token */
}

static void reload_compare_settings(struct node *node, struct node_config *fresh) {
    bool has_news = false;
    for (unsigned key = 0; key < CONFIG_KEYS; key++) {
        if (!has_changed(node->config, fresh, (enum config_key)key)) continue;
        has_news = true;
        reload_apply_setting(node, fresh, (enum config_key)key);
    }
    has_news |= take_keys(node, fresh);
    has_news |= take_learned(node, fresh);
    has_news |= reload_take_token(TOKEN_FILE, node->config->token, fresh->token);
    has_news |= reload_take_token(TOKEN_WRITE_FILE, node->config->token_write, fresh->token_write);
    has_news |= reload_take_token(TOKEN_READ_FILE, node->config->token_read, fresh->token_read);
    has_news |= node_take_certificate(node, fresh);
    tell_http(node);
    if (!has_news) node_log(LOG_INFO, "configuration reloaded: nothing has changed");
}

void node_reload(struct node *node) {
    struct config_detail detail;
    struct node_config *fresh = calloc(1, sizeof *fresh);
    CHECK(fresh != NULL);
    enum status status = node_config_load(node->config->directory, fresh, &detail);
    /* Another group's settings don't apply. */
    if (status == STATUS_OK && !hash_equal(&node->config->chain, &fresh->chain)) {
        status = STATUS_WRONG_CHAIN;
        config_detail_set(&detail, "%s belongs to another group: use a separate directory for each group",
                          GENESIS_FILE);
    }
    if (status == STATUS_OK) {
        reload_compare_settings(node, fresh);
    } else {
        node_log(LOG_ERROR, "keeping the old configuration: %s", detail.text);
    }
    node_config_wipe(fresh);
    free(fresh);
}
