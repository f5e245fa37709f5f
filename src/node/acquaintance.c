/* What peers report about themselves (node/acquaintance.h). */
#include "node/acquaintance.h"

#include <stdio.h>
#include <string.h>

enum { CHAIN_DIGITS = 2 * HASH_BYTES };

static bool peer_info_is_plain(const char *text) {
    for (; *text != '\0'; text++)
        if (*text <= ' ' || *text > '~') return false;
    return true;
}

void acquaintance_words(const struct node_config *config, char ret_words[TRANSPORT_WORDS_BYTES]) {
    char chain[CHAIN_DIGITS + 1];
    const char *address = config->peers[config->member];
    bytes_to_hex(config->chain.bytes, HASH_BYTES, chain);
    (void)snprintf(ret_words, TRANSPORT_WORDS_BYTES, "%s %s", chain, peer_info_is_plain(address) ? address : "");
}

const char *acquaintance_address(const struct transport_acquaintance *acquaintance) {
    const char *words = acquaintance->words;
    char host[CONFIG_ADDRESS_BYTES];
    uint16_t port;
    if (!acquaintance->has_words || strlen(words) <= CHAIN_DIGITS + 1 || words[CHAIN_DIGITS] != ' ') return NULL;
    const char *address = words + CHAIN_DIGITS + 1;
    return peer_info_is_plain(address) && config_address_split(address, host, &port) == STATUS_OK ? address : NULL;
}

static bool is_of_another_group(const struct hash *chain, const char *words) {
    struct hash theirs;
    return strlen(words) >= CHAIN_DIGITS &&
           bytes_from_hex(slice_of(words, CHAIN_DIGITS), theirs.bytes, HASH_BYTES) == STATUS_OK &&
           !hash_equal(&theirs, chain);
}

const char *acquaintance_trouble(const struct transport_acquaintance *acquaintance, const struct hash *chain) {
    static const char *const words[] = {
        [TROUBLE_NONE] = NULL,
        [TROUBLE_NO_ADDRESS] = "no_address",
        [TROUBLE_NO_HOST] = "no_host",
        [TROUBLE_CLOSED] = "closed",
        [TROUBLE_SILENT] = "silent",
        [TROUBLE_STRANGER] = "stranger",
        [TROUBLE_OTHER_KEY] = "other_key",
        [TROUBLE_REFUSED] = "refused",
    };
    if (acquaintance->trouble != TROUBLE_NONE) return words[acquaintance->trouble];
    return acquaintance->has_words && is_of_another_group(chain, acquaintance->words) ? "other_group" : NULL;
}
