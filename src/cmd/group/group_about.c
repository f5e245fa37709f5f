#include "cmd/group/group_about.h"

#include "base/check.h"
#include "cli/terminal/screen.h"
#include "cmd/group/fingerprint.h"
#include "verifier/support.h"

enum { NAME_COLUMNS_MAX = 32, TEXT_BYTES = CONFIG_ADDRESS_BYTES };

static size_t name_columns(const struct roster *roster) {
    size_t columns = 0;
    for (uint32_t i = 0; i < roster->members; i++) {
        size_t width = screen_columns(roster->names[i]);
        if (width > columns) columns = width;
    }
    return columns < NAME_COLUMNS_MAX ? columns : NAME_COLUMNS_MAX;
}

void group_about_print(FILE *out, const struct group_file *group) {
    char text[TEXT_BYTES];
    const struct roster *roster = &group->roster;
    uint32_t heads = roster_heads(roster);
    size_t columns = name_columns(roster);
    (void)fprintf(out, "group \"%s\": %u member%s, room for %u more%s\n",
                  screen_cleaned(group->genesis.name, text, sizeof text), heads, heads == 1 ? "" : "s",
                  roster->members - heads, group->genesis.engine == ENGINE_COMETBFT ? ", on CometBFT" : "");
    for (uint32_t i = 0; i < roster->members; i++) {
        const char *address = group->addresses[i][0] != '\0' ? group->addresses[i] : "no address known";
        if (!roster_has(roster, i)) continue;
        (void)fprintf(out, "  ");
        screen_print_cell(out, screen_cleaned(roster->names[i], text, sizeof text), columns);
        (void)fprintf(out, "  %s\n", screen_cleaned(address, text, sizeof text));
    }
    if (quorum_is_small(heads)) (void)fprintf(out, "%s\n", support_small_group(heads));
}

void group_about_print_fingerprint(FILE *out, const struct group_file *group) {
    char fingerprint[FINGERPRINT_BYTES];
    fingerprint_of(&group->chain, fingerprint);
    (void)fprintf(out, "fingerprint, the same for every member (compare it by phone):\n  %s\n", fingerprint);
}

json_t *group_about_json(const struct group_file *group) {
    char fingerprint[FINGERPRINT_BYTES], chain[2 * HASH_BYTES + 1], key[2 * KEY_BYTES + 1];
    const struct roster *roster = &group->roster;
    json_t *members = json_array();
    for (uint32_t i = 0; i < roster->members; i++) {
        const char *address = group->addresses[i];
        if (!roster_has(roster, i)) continue;
        bytes_to_hex(roster->keys[i], KEY_BYTES, key);
        json_t *member = json_pack("{s:i, s:s, s:s, s:s?}", "member", (int)i, "name", roster->names[i], "key", key,
                                   "address", address[0] != '\0' ? address : NULL);
        CHECK(member != NULL);
        MUST(json_array_append_new(members, member));
    }
    fingerprint_of(&group->chain, fingerprint);
    bytes_to_hex(group->chain.bytes, HASH_BYTES, chain);
    json_t *json =
        json_pack("{s:s, s:s, s:s, s:s, s:I, s:i, s:o}", "name", group->genesis.name, "chain", chain, "fingerprint",
                  fingerprint, "engine", engine_name(group->genesis.engine), "epoch", (json_int_t)roster->epoch,
                  "vacant", (int)(roster->members - roster_heads(roster)), "members", members);
    CHECK(json != NULL);
    if (roster_is_small(roster))
        MUST(json_object_set_new(json, "small_group", json_string(support_small_group(roster_heads(roster)))));
    return json;
}
