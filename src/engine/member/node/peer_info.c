/* What peers report about themselves (node/peer_info.h). */
#include "node/peer_info.h"

#include <stdio.h>
#include <string.h>

enum { CHAIN_DIGITS = 2 * HASH_BYTES };

static bool peer_info_is_plain(const char *text) {
    for (; *text != '\0'; text++)
        if (*text <= ' ' || *text > '~') return false;
    return true;
}

void peer_info_words(const struct node_config *config, char ret_words[TRANSPORT_WORDS_BYTES]) {
    char chain[CHAIN_DIGITS + 1];
    const char *address = config->peers[config->member];
    bytes_to_hex(config->chain.bytes, HASH_BYTES, chain);
    (void)snprintf(ret_words, TRANSPORT_WORDS_BYTES, "%s %s", chain, peer_info_is_plain(address) ? address : "");
}

const char *peer_info_address(const struct transport_peer_info *info) {
    const char *words = info->words;
    char host[CONFIG_ADDRESS_BYTES];
    uint16_t port;
    if (!info->has_words || strlen(words) <= CHAIN_DIGITS + 1 || words[CHAIN_DIGITS] != ' ') return NULL;
    const char *address = words + CHAIN_DIGITS + 1;
    return peer_info_is_plain(address) && config_address_split(address, host, &port) == STATUS_OK ? address : NULL;
}

static bool is_of_another_group(const struct hash *chain, const char *words) {
    struct hash theirs;
    return strlen(words) >= CHAIN_DIGITS &&
           bytes_from_hex(slice_of(words, CHAIN_DIGITS), theirs.bytes, HASH_BYTES) == STATUS_OK &&
           !hash_equal(&theirs, chain);
}

const char *peer_info_trouble(const struct transport_peer_info *info, const struct hash *chain) {
    static const char *const words[] = {
        [TROUBLE_NONE] = NULL,
        [TROUBLE_NO_ADDRESS] = "no_address",
        [TROUBLE_NO_HOST] = "no_host",
        [TROUBLE_CLOSED] = "closed",
        [TROUBLE_SILENT] = "silent",
        [TROUBLE_STRANGER] = "stranger",
        [TROUBLE_OTHER_KEY] = "other_key",
        [TROUBLE_REFUSED] = "refused",
        [TROUBLE_OUT_OF_SCOPE] = "out_of_scope",
        [TROUBLE_OLDER] = "older",
    };
    if (info->trouble != TROUBLE_NONE) return words[info->trouble];
    return info->has_words && is_of_another_group(chain, info->words) ? "other_group" : NULL;
}
