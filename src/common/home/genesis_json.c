/* Reads and writes genesis.json (home/config.h). The chain id is the hash of the canonical form (wire/genesis.h), so
 * whitespace and key order do not matter. */
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "codec/rfc3339.h"
#include "home/config.h"
#include "home/group_file.h"
#include "home/keys.h"

enum { GENESIS_JSON_VERSION = 1 };

/* --- Reading --- */

static enum status genesis_json_refuse(const char *path, const char *what, enum status status,
                                       struct config_detail *ret_detail) {
    config_detail_set(ret_detail, "%s: %s", path, what);
    return status;
}

static enum status copy_name(const char *name, size_t bytes, char ret_name[MEMBER_NAME_BYTES_MAX + 1]) {
    if (bytes > MEMBER_NAME_BYTES_MAX) return STATUS_TOO_LARGE;
    memcpy(ret_name, name, bytes);
    ret_name[bytes] = '\0';
    return STATUS_OK;
}

static enum status member_from_json(const char *path, json_t *json, uint32_t index, struct genesis *genesis,
                                    struct config_detail *ret_detail) {
    if (json_is_null(json) && genesis_succeeds(genesis)) return STATUS_OK;
    const char *name;
    const char *key;
    size_t name_bytes;
    size_t key_bytes;
    json_error_t error;
    if (json_unpack_ex(json, &error, 0, "{s:s%, s:s% !}", "name", &name, &name_bytes, "key", &key, &key_bytes) != 0) {
        config_detail_set(ret_detail, "%s: member %u: %s", path, index, error.text);
        return STATUS_BAD_FORMAT;
    }
    enum status status = copy_name(name, name_bytes, genesis->member_names[index]);
    if (status != STATUS_OK) {
        config_detail_set(ret_detail, "%s: member %u: the name is longer than %u bytes", path, index,
                          MEMBER_NAME_BYTES_MAX);
        return status;
    }
    status = bytes_from_hex(slice_of(key, key_bytes), genesis->keys[index], KEY_BYTES);
    if (status != STATUS_OK) {
        config_detail_set(ret_detail, "%s: member %u: the key is not 64 hex digits", path, index);
    }
    return status;
}

static enum status members_from_json(const char *path, json_t *members, struct genesis *genesis,
                                     struct config_detail *ret_detail) {
    size_t count = json_array_size(members);
    uint32_t least = genesis_members_min(genesis->rules, genesis->engine);
    if (!json_is_array(members) || count < least || count > MEMBERS_MAX) {
        config_detail_set(ret_detail, "%s: \"members\" must be an array of %u to %u members", path, least,
                          MEMBERS_MAX);
        return STATUS_BAD_VALUE;
    }
    genesis->members = (uint32_t)count;
    for (uint32_t i = 0; i < count; i++) {
        TRY(member_from_json(path, json_array_get(members, i), i, genesis, ret_detail));
    }
    return STATUS_OK;
}

/* Vacant places follow the members; the default is none. */
static enum status vacant_from_json(const char *path, json_int_t vacant, struct genesis *genesis,
                                    struct config_detail *ret_detail) {
    json_int_t room = (json_int_t)(MEMBERS_MAX - genesis->members);
    uint32_t least = genesis_vacant_for(genesis->members, 0);
    if (vacant < least || vacant > room) {
        config_detail_set(ret_detail, "%s: \"vacant\" must be from %u to %lld, so that there are %u to %u places",
                          path, least, (long long)room, PLACES_MIN, MEMBERS_MAX);
        return STATUS_BAD_VALUE;
    }
    genesis->vacant = (uint32_t)vacant;
    genesis->members += genesis->vacant;
    return STATUS_OK;
}

/* The default is rules 1. */
static enum status rules_from_json(const char *path, json_int_t rules, struct genesis *genesis,
                                   struct config_detail *ret_detail) {
    if (rules < RULES_FIRST || rules > UINT32_MAX)
        return genesis_json_refuse(path, "\"rules\" must be 1 or higher", STATUS_BAD_VALUE, ret_detail);
    genesis->rules = (uint32_t)rules;
    if (rules_known(genesis->rules)) return STATUS_OK;
    config_detail_set(ret_detail,
                      "%s: the group uses rules %lld, but this release only supports rules 1 to %u: upgrade it", path,
                      (long long)rules, RULES_NEWEST);
    return STATUS_NEWER_RULES;
}

static enum status engine_from_json(const char *path, const char *name, struct genesis *genesis,
                                    struct config_detail *ret_detail) {
    if (engine_parse(slice_of_text(name), &genesis->engine) != STATUS_OK)
        return genesis_json_refuse(path, "\"engine\" must be \"native\" or \"cometbft\"", STATUS_BAD_VALUE,
                                   ret_detail);
    if (genesis->engine == ENGINE_NATIVE || genesis->rules >= ENGINE_RULES_MIN) return STATUS_OK;
    return genesis_json_refuse(path, "this \"engine\" needs \"rules\" 3 or higher", STATUS_BAD_VALUE, ret_detail);
}

/* A successor's predecessor; optional. */
static enum status after_from_json(const char *path, json_t *json, struct predecessor *after,
                                   struct config_detail *ret_detail) {
    json_int_t height, state_bytes;
    const char *texts[3]; /* chain, root, state */
    size_t bytes[3];
    uint8_t *const hashes[] = {after->chain.bytes, after->root.bytes, after->state.bytes};
    json_error_t error;
    if (json == NULL) return STATUS_OK;
    if (json_unpack_ex(json, &error, 0, "{s:s%, s:I, s:s%, s:I, s:s% !}", "chain", &texts[0], &bytes[0], "height",
                       &height, "root", &texts[1], &bytes[1], "state_bytes", &state_bytes, "state", &texts[2],
                       &bytes[2]) != 0) {
        config_detail_set(ret_detail, "%s: \"after\": %s", path, error.text);
        return STATUS_BAD_FORMAT;
    }
    for (size_t i = 0; i < 3; i++)
        if (bytes_from_hex(slice_of(texts[i], bytes[i]), hashes[i], HASH_BYTES) != STATUS_OK)
            return genesis_json_refuse(path, "a hash in \"after\" is not 64 hex digits", STATUS_BAD_FORMAT,
                                       ret_detail);
    if (height < 1 || state_bytes < 1)
        return genesis_json_refuse(path, "a number in \"after\" is below 1", STATUS_BAD_VALUE, ret_detail);
    after->height = (uint64_t)height;
    after->state_bytes = (uint64_t)state_bytes;
    return STATUS_OK;
}

static enum status genesis_from_json(const char *path, json_t *json, struct genesis *genesis,
                                     struct config_detail *ret_detail) {
    json_int_t version;
    json_int_t state_bytes;
    json_int_t vacant = 0;
    json_int_t rules = RULES_FIRST;
    const char *texts[3]; /* name, created, threshold */
    size_t bytes[3];
    json_t *members;
    json_t *after = NULL;
    const char *engine = engine_name(ENGINE_NATIVE);
    json_error_t error;
    if (json_object_get(json, "credimus") == NULL)
        return genesis_json_refuse(
            path,
            json_object_get(json, "peers") != NULL
                ? "this is a member's configuration; the genesis is beside it, in " GENESIS_FILE
                : "this is no genesis or group file: it has no field \"credimus\"",
            STATUS_BAD_FORMAT, ret_detail);
    if (json_unpack_ex(json, &error, 0, "{s:I, s:s%, s:s%, s:s%, s:I, s:o, s?I, s?I, s?o, s?s !}", "credimus",
                       &version, "name", &texts[0], &bytes[0], "created", &texts[1], &bytes[1], "threshold",
                       &texts[2], &bytes[2], "state_bytes_max", &state_bytes, "members", &members, "vacant", &vacant,
                       "rules", &rules, "after", &after, "engine", &engine) != 0) {
        return genesis_json_refuse(path, error.text, STATUS_BAD_FORMAT, ret_detail);
    }
    if (version != GENESIS_JSON_VERSION)
        return genesis_json_refuse(path, "\"credimus\" must be 1", STATUS_VERSION, ret_detail);
    if (copy_name(texts[0], bytes[0], genesis->name) != STATUS_OK) {
        return genesis_json_refuse(path, "the name is longer than 64 bytes", STATUS_TOO_LARGE, ret_detail);
    }
    enum status status = rfc3339_read_strict(slice_of(texts[1], bytes[1]), &genesis->created_us);
    if (status != STATUS_OK) {
        return genesis_json_refuse(path, "\"created\" must be a time like 2026-01-02T03:04:05.000006Z", status,
                                   ret_detail);
    }
    status = threshold_parse(slice_of(texts[2], bytes[2]), &genesis->threshold);
    if (status != STATUS_OK) {
        return genesis_json_refuse(path, "\"threshold\" must be a fraction like 3/4, above 2/3 and at most 1", status,
                                   ret_detail);
    }
    if (state_bytes < (json_int_t)STATE_BYTES_MIN || state_bytes > (json_int_t)STATE_BYTES_MAX) {
        return genesis_json_refuse(path, "\"state_bytes_max\" is out of range", STATUS_BAD_VALUE, ret_detail);
    }
    genesis->state_bytes_max = (uint64_t)state_bytes;
    TRY(rules_from_json(path, rules, genesis, ret_detail));
    TRY(engine_from_json(path, engine, genesis, ret_detail));
    TRY(after_from_json(path, after, &genesis->after, ret_detail));
    TRY(members_from_json(path, members, genesis, ret_detail));
    return vacant_from_json(path, vacant, genesis, ret_detail);
}

/* Validates the genesis and explains any error to whoever edits the file. */
static enum status genesis_judge(const char *path, const struct genesis *genesis, struct config_detail *ret_detail) {
    enum status status = genesis_valid(genesis);
    if (status == STATUS_DUPLICATE) {
        return genesis_json_refuse(path, "two members have the same name or the same key", status, ret_detail);
    }
    if (status == STATUS_BAD_KEY)
        return genesis_json_refuse(path, "a member's key is not a usable Ed25519 key", status, ret_detail);
    if (status == STATUS_BAD_FORMAT) {
        return genesis_json_refuse(path, "a name is empty or contains spaces, '+' or control characters", status,
                                   ret_detail);
    }
    return status == STATUS_OK ? status : genesis_json_refuse(path, status_text(status), status, ret_detail);
}

enum status genesis_take(const char *path, json_t *json, struct genesis *ret_genesis,
                         struct config_detail *ret_detail) {
    struct genesis *genesis = calloc(1, sizeof *genesis);
    if (genesis == NULL) return config_refuse(ret_detail, STATUS_NO_SPACE, "out of memory");
    enum status status = genesis_from_json(path, json, genesis, ret_detail);
    if (status == STATUS_OK) status = genesis_judge(path, genesis, ret_detail);
    if (status == STATUS_OK) *ret_genesis = *genesis;
    free(genesis);
    return status;
}

enum status genesis_load(const char *path, struct genesis *ret_genesis, struct config_detail *ret_detail) {
    json_t *json;
    TRY(json_file_load(path, GROUP_BYTES_MAX, &json, ret_detail));
    json_t *inside = json_object_get(json, GROUP_MARK) != NULL ? json_object_get(json, "genesis") : json;
    enum status status = genesis_take(path, inside, ret_genesis, ret_detail);
    json_decref(json);
    return status;
}

/* --- Writing --- */

static json_t *members_to_json(const struct genesis *genesis) {
    json_t *members = json_array();
    for (uint32_t i = 0; i < genesis_heads(genesis); i++) {
        char key[2 * KEY_BYTES + 1];
        if (!genesis_has(genesis, i)) {
            MUST(json_array_append_new(members, json_null()));
            continue;
        }
        bytes_to_hex(genesis->keys[i], KEY_BYTES, key);
        json_t *member = json_pack("{s:s, s:s}", "name", genesis->member_names[i], "key", key);
        MUST(json_array_append_new(members, member));
    }
    return members;
}

static json_t *after_to_json(const struct predecessor *after) {
    char chain[2 * HASH_BYTES + 1], root[2 * HASH_BYTES + 1], state[2 * HASH_BYTES + 1];
    bytes_to_hex(after->chain.bytes, HASH_BYTES, chain);
    bytes_to_hex(after->root.bytes, HASH_BYTES, root);
    bytes_to_hex(after->state.bytes, HASH_BYTES, state);
    json_t *json = json_pack("{s:s, s:I, s:s, s:I, s:s}", "chain", chain, "height", (json_int_t)after->height, "root",
                             root, "state_bytes", (json_int_t)after->state_bytes, "state", state);
    CHECK(json != NULL);
    return json;
}

json_t *genesis_json(const struct genesis *genesis) {
    char created[RFC3339_BYTES];
    char threshold[24];
    rfc3339_put(genesis->created_us, RFC3339_MICROS, created);
    (void)snprintf(threshold, sizeof threshold, "%u/%u", genesis->threshold.numerator,
                   genesis->threshold.denominator);
    json_t *json = json_pack("{s:i, s:s, s:s, s:s, s:I, s:o}", "credimus", GENESIS_JSON_VERSION, "name",
                             genesis->name, "created", created, "threshold", threshold, "state_bytes_max",
                             (json_int_t)genesis->state_bytes_max, "members", members_to_json(genesis));
    CHECK(json != NULL);
    if (genesis->vacant > 0) MUST(json_object_set_new(json, "vacant", json_integer(genesis->vacant)));
    if (genesis->rules > RULES_FIRST) MUST(json_object_set_new(json, "rules", json_integer(genesis->rules)));
    if (genesis->engine != ENGINE_NATIVE) {
        int failed = json_object_set_new(json, "engine", json_string(engine_name(genesis->engine)));
        CHECK(failed == 0);
    }
    if (genesis_succeeds(genesis)) MUST(json_object_set_new(json, "after", after_to_json(&genesis->after)));
    return json;
}

enum status genesis_write(const char *path, const struct genesis *genesis, struct config_detail *ret_detail) {
    return json_file_create(path, 0644, genesis_json(genesis), ret_detail);
}
