#include "cmd/cometbft/home.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/check.h"
#include "cmd/cometbft/settings.h"
#include "codec/base64.h"
#include "codec/rfc3339.h"
#include "crypto/secret.h"
#include "home/group_file.h"
#include "home/keys.h"
#include "node/cometbft_terms.h"
#include "node/signing_record.h"

enum { HOME_FILE_BYTES_MAX = 1 << 20, HOME_KEY_FILE_BYTES = 512 };

struct home_path {
    char text[CONFIG_PATH_BYTES + 64];
};

static struct home_path home_path_of(const struct node_config *config, const char *name) {
    struct home_path path;
    (void)snprintf(path.text, sizeof path.text, "%s/" COMETBFT_HOME "%s", config->directory, name);
    return path;
}

static json_t *home_validators(const struct genesis *genesis) {
    json_t *validators = json_array();
    struct roster roster;
    roster_of(genesis, &roster);
    for (uint32_t i = 0; i < roster.members; i++) {
        char key[2 * KEY_BYTES] = "";
        if (!roster_has(&roster, i)) continue;
        base64_encode(slice_of(roster.keys[i], KEY_BYTES), key);
        int failed =
            json_array_append_new(validators, json_pack("{s:s, s:o, s:{s:s, s:s}}", "name", roster.names[i], "power",
                                                        json_sprintf("%u", cometbft_power(genesis->rules)), "pub_key",
                                                        "type", "tendermint/PubKeyEd25519", "value", key));
        CHECK(failed == 0);
    }
    return validators;
}

/* CometBFT's defaults, but with vote extensions, and with blocks small enough to arrive within a round. All nodes of a
 * group must have the same, so these never change. */
static const char home_parameters[] =
    "{\"block\": {\"max_bytes\": \"8388608\", \"max_gas\": \"-1\"},"
    " \"evidence\": {\"max_age_num_blocks\": \"100000\", \"max_age_duration\": \"172800000000000\","
    " \"max_bytes\": \"1048576\"},"
    " \"validator\": {\"pub_key_types\": [\"ed25519\"]}, \"version\": {\"app\": \"1\"},"
    " \"abci\": {\"vote_extensions_enable_height\": \"1\"}}";

static enum status home_found(const struct node_config *config, const char *path, const char *chain_id,
                              struct config_detail *ret_detail) {
    char created[RFC3339_BYTES];
    TRY(signing_record_found(config->directory, ret_detail));
    rfc3339_put(config->genesis.created_us, RFC3339_MICROS, created);
    json_t *genesis = json_pack("{s:s, s:s, s:s, s:o, s:o}", "genesis_time", created, "chain_id", chain_id,
                                "initial_height", "1", "consensus_params", json_loads(home_parameters, 0, NULL),
                                "validators", home_validators(&config->genesis));
    char *text = json_dumps(genesis, JSON_INDENT(2));
    CHECK(text != NULL);
    enum status status = file_replace(path, 0600, slice_of_text(text), ret_detail);
    free(text);
    json_decref(genesis);
    return status;
}

static enum status home_write_genesis(const struct node_config *config, struct config_detail *ret_detail) {
    struct home_path path = home_path_of(config, "/config/genesis.json");
    char chain_id[COMETBFT_CHAIN_ID_BYTES];
    json_t *genesis;
    cometbft_chain_id(&config->chain, chain_id);
    if (access(path.text, F_OK) != 0) return home_found(config, path.text, chain_id, ret_detail);
    TRY(json_file_load(path.text, HOME_FILE_BYTES_MAX, &genesis, ret_detail));
    const char *found = json_string_value(json_object_get(genesis, "chain_id"));
    bool is_ours = found != NULL && strcmp(found, chain_id) == 0;
    json_decref(genesis);
    if (is_ours) return STATUS_OK;
    config_detail_set(ret_detail, "%s belongs to another chain than %s; move %s/" COMETBFT_HOME " away", path.text,
                      chain_id, config->directory);
    return STATUS_WRONG_CHAIN;
}

/* CometBFT derives the public key and the address, so one text serves as both of its key files. */
static enum status home_write_key(const struct node_config *config, const char *name,
                                  const uint8_t secret[SECRET_BYTES], struct config_detail *ret_detail) {
    struct home_path path = home_path_of(config, name);
    char wanted[HOME_KEY_FILE_BYTES], found[HOME_KEY_FILE_BYTES];
    struct writer text = writer_of(wanted, sizeof wanted);
    size_t bytes;
    writer_put_text(&text, "{\"priv_key\": {\"type\": \"tendermint/PrivKeyEd25519\", \"value\": \"");
    base64_put(&text, slice_of(secret, SECRET_BYTES));
    writer_put_text(&text, "\"}}\n");
    enum status status = file_read(path.text, true, found, sizeof found, &bytes, ret_detail);
    if (status != STATUS_OK || !slice_equal(slice_of(found, bytes), writer_slice(&text))) {
        status = secret_destroy(path.text, ret_detail);
        if (status == STATUS_OK) status = file_replace(path.text, 0600, writer_slice(&text), ret_detail);
    }
    crypto_wipe(wanted, sizeof wanted);
    crypto_wipe(found, sizeof found);
    return status;
}

enum status cometbft_home_write_node_key(const struct node_config *config, const uint8_t secret[SECRET_BYTES],
                                         struct config_detail *ret_detail) {
    return home_write_key(config, "/config/node_key.json", secret, ret_detail);
}

static enum status home_write_settings(const struct node_config *config, char *room,
                                       struct config_detail *ret_detail) {
    struct home_path path = home_path_of(config, "/config/config.toml");
    struct slice before = slice_of_text(cometbft_settings_template);
    struct writer after = writer_of(room + HOME_FILE_BYTES_MAX, HOME_FILE_BYTES_MAX);
    if (access(path.text, F_OK) == 0) {
        before = slice_of(room, 0);
        TRY(file_read(path.text, false, room, HOME_FILE_BYTES_MAX, &before.bytes, ret_detail));
    }
    cometbft_settings_update(config, before, &after);
    if (after.overflowed)
        config_detail_set(ret_detail, "%s would be larger than %d bytes", path.text, HOME_FILE_BYTES_MAX);
    TRY(writer_status(&after));
    return slice_equal(before, writer_slice(&after))
               ? STATUS_OK
               : file_replace(path.text, 0600, writer_slice(&after), ret_detail);
}

enum status cometbft_home_write(const struct node_config *config, struct config_detail *ret_detail) {
    TRY(home_write_genesis(config, ret_detail));
    TRY(home_write_key(config, "/config/priv_validator_key.json", config->secret, ret_detail));
    TRY(cometbft_home_write_node_key(config, config->secret, ret_detail));
    char *room = malloc(2 * (size_t)HOME_FILE_BYTES_MAX);
    CHECK(room != NULL);
    enum status status = home_write_settings(config, room, ret_detail);
    free(room);
    return status;
}
