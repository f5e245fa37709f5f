#include "cmd/cometbft/settings.h"

#include <stdio.h>
#include <stdlib.h>

#include "abci/request.h"
#include "crypto/sha256.h"
#include "home/address.h"

#define SETTINGS_MARK " # credimus: "

enum { SETTINGS_ID_BYTES = 2 * ABCI_ADDRESS_BYTES + 1 };

const char cometbft_settings_template[] =
    "# The CometBFT node of a Credimus member. Settings that are not listed have CometBFT's defaults.\n"
    "# `credimus cometbft init` and `start` update the marked lines. Delete a mark to take its line over.\n"
    "\n"
    "proxy_app = \"\" # credimus: abci\n"
    "# Blocks hold the group's evidence, so the member decides who may connect.\n"
    "filter_peers = true\n"
    "log_level = \"main:info,statesync:info,evidence:info,*:error\"\n"
    "\n"
    "[rpc]\n"
    "laddr = \"\" # credimus: rpc\n"
    "max_body_bytes = 8388608\n"
    "\n"
    "[p2p]\n"
    "laddr = \"\" # credimus: listen\n"
    "persistent_peers = \"\" # credimus: peers\n"
    "persistent_peers_max_dial_period = \"30s\"\n"
    "addr_book_strict = false\n"
    "allow_duplicate_ip = true\n"
    "max_num_inbound_peers = 256\n"
    "flush_throttle_timeout = \"2ms\"\n"
    "max_packet_msg_payload_size = 32768\n"
    "send_rate = 67108864\n"
    "recv_rate = 67108864\n"
    "\n"
    "[mempool]\n"
    "# The largest batch must fit.\n"
    "max_tx_bytes = 5242880\n"
    "\n"
    "[consensus]\n"
    "create_empty_blocks = false\n"
    "# A full block of 8 MiB must reach the others in this time.\n"
    "timeout_propose = \"3s\"\n"
    "timeout_commit = \"0s\"\n"
    "peer_gossip_sleep_duration = \"10ms\"\n"
    "\n"
    "[tx_index]\n"
    "indexer = \"null\"\n";

/* A valid HOST:PORT of a member, with the port of its node. */
static void settings_put_beside(struct writer *out, const char *address) {
    const char *digits = strrchr(address, ':') + 1;
    unsigned long port = strtoul(digits, NULL, 10);
    writer_put(out, address, (size_t)(digits - address));
    writer_put_decimal(out, port + COMETBFT_PORT_OFFSET <= UINT16_MAX ? port + COMETBFT_PORT_OFFSET
                                                                      : port - 3 * COMETBFT_PORT_OFFSET);
}

void cometbft_settings_choose(struct node_config *config) {
    if (config->genesis.engine != ENGINE_COMETBFT) return;
    config->cometbft = (struct config_cometbft){.abci = "unix://abci.sock"};
    struct writer rpc = writer_of(config->cometbft.rpc, sizeof config->cometbft.rpc - 1);
    writer_put_text(&rpc, "tcp://127.0.0.1");
    settings_put_beside(&rpc, strrchr(config->api, ':'));
}

/* A relative path becomes absolute unless that is too long for a socket; `cometbft start` runs the node where it still works. */
static void settings_put_socket(struct writer *out, const char *directory, const char *address) {
    char absolute[2 * CONFIG_PATH_BYTES];
    struct abci_address parsed;
    const size_t scheme_bytes = strlen("unix://");
    bool is_relative = strncmp(address, "unix://", scheme_bytes) == 0 && address[scheme_bytes] != '/';
    char *base = is_relative ? realpath(directory, NULL) : NULL;
    if (base != NULL) {
        (void)snprintf(absolute, sizeof absolute, "unix://%s/%s", base, address + scheme_bytes);
        if (abci_address_parse(absolute, &parsed, NULL, 0) == STATUS_OK) address = absolute;
    }
    free(base);
    writer_put_text(out, address);
}

static void settings_put_abci(struct writer *out, const struct node_config *config) {
    settings_put_socket(out, config->directory, config->cometbft.abci);
}

static void settings_put_rpc(struct writer *out, const struct node_config *config) {
    settings_put_socket(out, config->directory, config->cometbft.rpc);
}

static void settings_put_listen(struct writer *out, const struct node_config *config) {
    writer_put_text(out, "tcp://");
    settings_put_beside(out, config->listen);
}

/* A node has its member's key, so its id follows from the roster. */
static void settings_put_peers(struct writer *out, const struct node_config *config) {
    for (uint32_t i = 0; i < config->learned.members; i++) {
        char id[SETTINGS_ID_BYTES];
        struct hash hash;
        if (i == config->member || !roster_has(&config->learned, i) || config->peers[i][0] == '\0') continue;
        sha256_of(slice_of(config->learned.keys[i], KEY_BYTES), &hash);
        bytes_to_hex(hash.bytes, ABCI_ADDRESS_BYTES, id);
        if (out->bytes > 0) writer_put_text(out, ",");
        writer_put_text(out, id);
        writer_put_text(out, "@");
        settings_put_beside(out, config->peers[i]);
    }
}

static const struct settings_line {
    const char *mark;
    const char *key;
    void (*put_value)(struct writer *out, const struct node_config *config);
} settings_lines[] = {
    {SETTINGS_MARK "abci", "proxy_app", settings_put_abci},
    {SETTINGS_MARK "rpc", "laddr", settings_put_rpc},
    {SETTINGS_MARK "listen", "laddr", settings_put_listen},
    {SETTINGS_MARK "peers", "persistent_peers", settings_put_peers},
};

static void settings_put_line(struct writer *out, const struct settings_line *line,
                              const struct node_config *config) {
    uint8_t room[MEMBERS_MAX * (SETTINGS_ID_BYTES + CONFIG_ADDRESS_BYTES + 4)];
    struct writer value = writer_of(room, sizeof room);
    line->put_value(&value, config);
    writer_put_text(out, line->key);
    writer_put_text(out, " = \"");
    for (size_t i = 0; i < value.bytes; i++) {
        char escaped[8];
        bool is_plain = room[i] >= ' ' && room[i] != '"' && room[i] != '\\' && room[i] != 0x7f;
        (void)snprintf(escaped, sizeof escaped, is_plain ? "%c" : "\\u%04x", room[i]);
        writer_put_text(out, escaped);
    }
    writer_put_text(out, "\"");
    writer_put_text(out, line->mark);
    writer_put_text(out, "\n");
}

/* NULL for a line of the operator's; a marked line that was commented out is one. */
static const struct settings_line *settings_find_mark(struct slice line) {
    const uint8_t *comment = memchr(line.data, '#', line.bytes);
    if (comment == NULL || memchr(line.data, '=', (size_t)(comment - line.data)) == NULL) return NULL;
    for (size_t i = 0; i < sizeof settings_lines / sizeof settings_lines[0]; i++) {
        const char *mark = settings_lines[i].mark;
        if (memmem(line.data, line.bytes, mark, strlen(mark)) != NULL) return &settings_lines[i];
    }
    return NULL;
}

void cometbft_settings_update(const struct node_config *config, struct slice text, struct writer *out) {
    while (text.bytes > 0) {
        const uint8_t *end = memchr(text.data, '\n', text.bytes);
        size_t bytes = end != NULL ? (size_t)(end - text.data) + 1 : text.bytes;
        const struct settings_line *marked = settings_find_mark(slice_of(text.data, bytes));
        if (marked != NULL) {
            settings_put_line(out, marked, config);
        } else {
            writer_put(out, text.data, bytes);
        }
        text = slice_of(text.data + bytes, text.bytes - bytes);
    }
}
