/* Neither probe takes a member's place in any link. The one that calls has a key that nobody knows, and the one that listens knows
 * nobody. */
#include "cmd/setup/signs.h"

#include <stdio.h>

#include "base/check.h"
#include "client/connection.h"
#include "crypto/ed25519.h"
#include "home/interrupt.h"
#include "home/keys.h"
#include "node/authority.h"
#include "transport/transport.h"

enum { SIGNS_CALL_MS = 3000, SIGNS_LISTEN_MS = TRANSPORT_RECONNECT_MAX_MS + 1500, SIGNS_LOOK_EVERY_MS = 50 };

struct signs_probe {
    const struct node_config *config;
    struct signs_seen *signs;
    uv_loop_t loop;
    uv_timer_t timer;
    struct transport *calling; /* NULL: the member has no address */
    struct transport *listening;
    uint64_t waited_ms;
};

/* Hosts reach the API at the first name of its certificate, and a lone member's firewall may open nothing else. */
static void signs_call_api(const struct node_config *config, struct signs_seen *signs) {
    char path[CONFIG_PATH_BYTES], pem[AUTHORITY_PEM_BYTES], url[CONFIG_ADDRESS_BYTES];
    struct authority_names names = {0};
    struct config_detail detail;
    struct client *client;
    struct reply reply;
    size_t bytes;
    if (config_path(config->directory, TLS_CERTIFICATE_FILE, path, sizeof path) != STATUS_OK ||
        file_read(path, false, pem, sizeof pem, &bytes, &detail) != STATUS_OK ||
        config_path(config->directory, TLS_AUTHORITY_FILE, path, sizeof path) != STATUS_OK)
        return;
    authority_add_names_of(&names, slice_of(pem, bytes));
    (void)snprintf(url, sizeof url, strchr(names.names[0], ':') != NULL ? "https://[%s]%.6s" : "https://%s%.6s",
                   names.names[0], strrchr(config->api, ':'));
    if (client_at_url(NULL, url, NULL, path, &client, &detail) != STATUS_OK) return;
    client_set_timeout(client, SIGNS_CALL_MS / 1000);
    if (client_get_text(client, "/healthz", &reply, &detail) == STATUS_OK) {
        /* A proxy with the same authority answers for a member that is gone, too. */
        if (reply.status != 502 && reply.status != 504) memcpy(signs->living, url, sizeof url);
        reply_free(&reply);
    }
    client_close(client);
}

static void signs_begin_call(struct signs_probe *probe) {
    const struct node_config *config = probe->config;
    char host[CONFIG_ADDRESS_BYTES], seed[CONFIG_TOKEN_CHARACTERS + 1];
    uint8_t secret[SECRET_BYTES], key[KEY_BYTES];
    struct transport_member member = {.number = 1, .host = host};
    if (config_address_split(config->peers[config->member], host, &member.port) != STATUS_OK) return;
    memcpy(member.key, config->secret + ED25519_SEED_BYTES, KEY_BYTES);
    token_draw(seed);
    ed25519_from_seed((const uint8_t *)seed, secret, key);
    const struct transport_config stranger = {
        .loop = &probe->loop, .secret = secret, .members = &member, .members_count = 1, .listen_host = "127.0.0.1"};
    if (transport_open(&stranger, &probe->calling, NULL, 0) != STATUS_OK) probe->calling = NULL;
}

/* A caller shows its own key only after it has accepted this one's. */
static void signs_on_refused(void *context, const char *address, enum status why) {
    struct signs_seen *signs = context;
    if (why == STATUS_UNKNOWN_MEMBER)
        (void)snprintf(signs->caller, sizeof signs->caller, "%.*s", (int)strcspn(address, " "), address);
}

static enum status signs_begin_listening(struct signs_probe *probe, struct config_detail *ret_detail) {
    char host[CONFIG_ADDRESS_BYTES];
    struct transport_config own = {.loop = &probe->loop,
                                   .secret = probe->config->secret,
                                   .listen_host = host,
                                   .callbacks = {.context = probe->signs, .on_refused = signs_on_refused}};
    MUST(config_address_split(probe->config->listen, host, &own.listen_port));
    return transport_open(&own, &probe->listening, ret_detail->text, sizeof ret_detail->text);
}

static void signs_on_look(uv_timer_t *timer) {
    struct signs_probe *probe = timer->data;
    struct transport_peer_info info = {.trouble = TROUBLE_NO_ADDRESS};
    probe->waited_ms += SIGNS_LOOK_EVERY_MS;
    if (probe->calling != NULL) transport_peer_info(probe->calling, 1, &info);
    if (info.trouble == TROUBLE_REFUSED)
        memcpy(probe->signs->living, probe->config->peers[probe->config->member], CONFIG_ADDRESS_BYTES);
    bool is_over = probe->listening != NULL ? probe->signs->caller[0] != '\0' || probe->waited_ms >= SIGNS_LISTEN_MS
                                            : info.trouble != TROUBLE_NONE || probe->waited_ms >= SIGNS_CALL_MS;
    if (is_over || interrupt_seen()) uv_stop(&probe->loop);
}

/* Until signs_on_look has seen enough. The two probes take turns, or the one would find the other. */
static void signs_wait(struct signs_probe *probe, struct transport **transport) {
    probe->waited_ms = 0;
    (void)uv_run(&probe->loop, UV_RUN_DEFAULT);
    if (*transport != NULL) transport_close(*transport, NULL, NULL);
    *transport = NULL;
}

enum status signs_look(const struct node_config *config, bool listens, struct signs_seen *ret_signs,
                       struct config_detail *ret_detail) {
    struct signs_probe probe = {.config = config, .signs = ret_signs, .timer.data = &probe};
    enum status status = STATUS_OK;
    *ret_signs = (struct signs_seen){0};
    signs_call_api(config, ret_signs);
    if (ret_signs->living[0] != '\0') return STATUS_OK;
    MUST(uv_loop_init(&probe.loop));
    MUST(uv_timer_init(&probe.loop, &probe.timer));
    MUST(uv_timer_start(&probe.timer, signs_on_look, SIGNS_LOOK_EVERY_MS, SIGNS_LOOK_EVERY_MS));
    signs_begin_call(&probe);
    signs_wait(&probe, &probe.calling);
    if (listens && ret_signs->living[0] == '\0') status = signs_begin_listening(&probe, ret_detail);
    if (probe.listening != NULL) signs_wait(&probe, &probe.listening);
    uv_close((uv_handle_t *)&probe.timer, NULL);
    (void)uv_run(&probe.loop, UV_RUN_DEFAULT);
    MUST(uv_loop_close(&probe.loop));
    return status;
}
