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
#include "wire/genesis_text.h"

enum { GENESIS_JSON_VERSION = 1 };

/* --- Reading --- */

/* Why fields that are each in order make no genesis. */
static const char *genesis_json_why(enum status status) {
    switch (status) {
    case STATUS_DUPLICATE: return "two members have the same name or the same key";
    case STATUS_BAD_KEY: return "a member's key is not a usable Ed25519 key";
    case STATUS_BAD_FORMAT:
        return "a name is empty or contains spaces, '+' or control characters, or a member is null";
    case STATUS_TOO_LARGE: return "a field is unknown";
    case STATUS_TOO_MANY: return "\"members\" and \"vacant\" make more than 256 places";
    default:
        return "\"members\" and \"vacant\" make fewer than 4 places, or the \"rules\" don't allow so few members, this \"engine\" or this \"after\"";
    }
}
_Static_assert(PLACES_MIN == 4 && MEMBERS_MAX == 256, "as the refusals say");

enum status genesis_take(const char *path, json_t *json, struct genesis *ret_genesis,
                         struct config_detail *ret_detail) {
    struct genesis_fault fault;
    if (json_object_get(json, "credimus") == NULL) {
        config_detail_set(ret_detail, "%s: %s", path,
                          json_object_get(json, "peers") != NULL
                              ? "this is a member's configuration; the genesis is beside it, in " GENESIS_FILE
                              : "this is no genesis or group file: it has no field \"credimus\"");
        return STATUS_BAD_FORMAT;
    }
    char *text = json_dumps(json, JSON_COMPACT);
    struct genesis *genesis = malloc(sizeof *genesis);
    const bool has_memory = text != NULL && genesis != NULL;
    const enum status status = has_memory ? genesis_text_read(slice_of_text(text), genesis, &fault) : STATUS_NO_SPACE;
    if (status == STATUS_OK)
        *ret_genesis = *genesis;
    else if (!has_memory)
        config_detail_set(ret_detail, "out of memory");
    else if (status == STATUS_NEWER_RULES)
        config_detail_set(ret_detail,
                          "%s: the group uses rules %u, but this release only supports rules 1 to %u: upgrade it",
                          path, genesis->rules, RULES_NEWEST);
    else if (fault.rule != NULL)
        config_detail_set(ret_detail, "%s: \"%s\" %s", path, fault.field, fault.rule);
    else
        config_detail_set(ret_detail, "%s: %s", path, genesis_json_why(status));
    free(genesis);
    free(text);
    /* To callers, STATUS_MISSING would say that something has yet to arrive. */
    return status == STATUS_MISSING ? STATUS_BAD_FORMAT : status;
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
