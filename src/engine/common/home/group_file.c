/* Group files (home/group_file.h). */
#include "home/group_file.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "base/check.h"
#include "base/num.h"
#include "home/keys.h"
#include "home/owner.h"

enum { GROUP_VERSION = 1 };

enum status json_file_load(const char *path, size_t bytes_max, json_t **ret_json, struct config_detail *ret_detail) {
    size_t bytes;
    json_error_t error;
    struct stat about;
    /* UTF-16 can grow by half as UTF-8. If there is no size, the read reports why. */
    bool has_size = OWNER_CALL(path, stat(path, &about)) == 0 && about.st_size > 0;
    size_t capacity = has_size ? num_min_size(2 * (size_t)about.st_size, bytes_max) : 1;
    char *text = malloc(capacity);
    if (text == NULL) return config_refuse(ret_detail, STATUS_NO_SPACE, "out of memory");
    enum status status = file_read_text(path, text, capacity, &bytes, ret_detail);
    if (status == STATUS_OK) {
        *ret_json = json_loadb(text, bytes, JSON_REJECT_DUPLICATES, &error);
        if (*ret_json == NULL) {
            config_detail_set(ret_detail, "%s, line %d: %s; expected the JSON of a genesis or group file", path,
                              error.line, error.text);
            status = STATUS_BAD_FORMAT;
        }
    }
    free(text);
    return status;
}

enum status json_file_create(const char *path, unsigned mode, json_t *json, struct config_detail *ret_detail) {
    char *text = json_dumps(json, JSON_INDENT(2));
    CHECK(text != NULL);
    json_decref(json);
    enum status status = file_create(path, mode, slice_of_text(text), ret_detail);
    free(text);
    return status;
}

static enum status group_file_take_address(const char *path, const json_t *address, uint32_t place,
                                           struct group_file *group, struct config_detail *ret_detail) {
    char host[CONFIG_ADDRESS_BYTES];
    uint16_t port;
    const char *text = json_is_string(address) ? json_string_value(address) : "";
    if (json_is_null(address)) return STATUS_OK;
    enum status status = config_address_split(text, host, &port);
    if (status == STATUS_OK)
        memcpy(group->addresses[place], text, strlen(text) + 1);
    else
        config_detail_set(ret_detail, "%s: address %u, \"%.64s\", should look like alpha.example:7100", path, place,
                          text);
    return status;
}

static enum status group_file_take_addresses(const char *path, const json_t *addresses, struct group_file *group,
                                             struct config_detail *ret_detail) {
    if (!json_is_array(addresses) || json_array_size(addresses) > group->roster.members) {
        config_detail_set(ret_detail, "%s: \"addresses\" must be an array of at most %u entries, one per place", path,
                          group->roster.members);
        return STATUS_BAD_VALUE;
    }
    for (uint32_t i = 0; i < json_array_size(addresses); i++)
        TRY(group_file_take_address(path, json_array_get(addresses, i), i, group, ret_detail));
    return STATUS_OK;
}

static enum status group_file_take_handovers(const char *path, const char *text, struct group_file *group,
                                             struct config_detail *ret_detail) {
    uint64_t lines;
    uint8_t *scratch = malloc(HANDOVER_BYTES_MAX);
    CHECK(scratch != NULL);
    enum status status = handover_file_follow(slice_of_text(text), &group->chain, scratch, &group->roster, &lines);
    free(scratch);
    if (status != STATUS_OK) {
        config_detail_set(ret_detail, "%s does not prove who the current members are: %s; ask another member for it",
                          path, status_text(status));
        return status;
    }
    group->handovers = strdup(text);
    CHECK(group->handovers != NULL);
    return STATUS_OK;
}

enum status group_file_add_newcomer(struct group_file *group, const json_t *json, const char *place_name) {
    const json_t *place = json_object_get(json, place_name);
    const char *key = json_string_value(json_object_get(json, "key"));
    json_int_t member = json_is_integer(place) ? json_integer_value(place) : -1;
    if (group->newcomers_count == GROUP_NEWCOMERS_MAX) return STATUS_TOO_MANY;
    bool is_full = roster_heads(&group->roster) == group->roster.members && group->roster.members < MEMBERS_MAX;
    if (key == NULL || member < 0 || member >= group->roster.members + is_full ||
        (member < group->roster.members && roster_has(&group->roster, (uint32_t)member)))
        return STATUS_BAD_VALUE;
    struct group_newcomer *newcomer = &group->newcomers[group->newcomers_count];
    TRY(bytes_from_hex(slice_of_text(key), newcomer->key, KEY_BYTES));
    newcomer->member = (uint32_t)member;
    group->newcomers_count++;
    return STATUS_OK;
}

static enum status group_file_take_newcomers(const char *path, const json_t *newcomers, struct group_file *group,
                                             struct config_detail *ret_detail) {
    enum status status = json_is_array(newcomers) ? STATUS_OK : STATUS_BAD_TYPE;
    for (size_t i = 0; status == STATUS_OK && i < json_array_size(newcomers); i++)
        status = group_file_add_newcomer(group, json_array_get(newcomers, i), "member");
    if (status != STATUS_OK)
        config_detail_set(
            ret_detail,
            "%s: \"newcomers\" must be an array of up to %d vacant places with keys; ask for the file again", path,
            GROUP_NEWCOMERS_MAX);
    return status;
}

static enum status group_file_take_group(const char *path, json_t *json, struct group_file *group,
                                         struct config_detail *ret_detail) {
    json_int_t version;
    json_t *genesis, *addresses, *newcomers = NULL;
    const char *handovers = NULL;
    json_error_t error;
    if (json_unpack_ex(json, &error, 0, "{s:I, s:o, s:o, s?s, s?o !}", GROUP_MARK, &version, "genesis", &genesis,
                       "addresses", &addresses, "handovers", &handovers, "newcomers", &newcomers) != 0) {
        config_detail_set(ret_detail, "%s: %s", path, error.text);
        return STATUS_BAD_FORMAT;
    }
    if (version != GROUP_VERSION) {
        config_detail_set(ret_detail, "%s was written by a newer release: upgrade credimus", path);
        return STATUS_VERSION;
    }
    TRY(genesis_take(path, genesis, &group->genesis, ret_detail));
    genesis_chain(&group->genesis, &group->chain);
    roster_of(&group->genesis, &group->roster);
    if (handovers != NULL) TRY(group_file_take_handovers(path, handovers, group, ret_detail));
    if (newcomers != NULL) TRY(group_file_take_newcomers(path, newcomers, group, ret_detail));
    return group_file_take_addresses(path, addresses, group, ret_detail);
}

static enum status group_file_take_genesis(const char *path, json_t *json, struct group_file *group,
                                           struct config_detail *ret_detail) {
    TRY(genesis_take(path, json, &group->genesis, ret_detail));
    genesis_chain(&group->genesis, &group->chain);
    roster_of(&group->genesis, &group->roster);
    return STATUS_OK;
}

enum status group_file_load(const char *path, struct group_file **ret_group, struct config_detail *ret_detail) {
    json_t *json;
    TRY(json_file_load(path, GROUP_BYTES_MAX, &json, ret_detail));
    struct group_file *group = calloc(1, sizeof *group);
    CHECK(group != NULL);
    bool is_group = json_object_get(json, GROUP_MARK) != NULL;
    enum status status = (is_group ? group_file_take_group : group_file_take_genesis)(path, json, group, ret_detail);
    json_decref(json);
    if (status == STATUS_OK)
        *ret_group = group;
    else
        group_file_free(group);
    return status;
}

static json_t *group_file_newcomers_json(const struct group_file *group) {
    char key[2 * KEY_BYTES + 1];
    json_t *newcomers = json_array();
    for (uint32_t i = 0; i < group->newcomers_count; i++) {
        bytes_to_hex(group->newcomers[i].key, KEY_BYTES, key);
        MUST(json_array_append_new(newcomers,
                                   json_pack("{s:i, s:s}", "member", (int)group->newcomers[i].member, "key", key)));
    }
    return newcomers;
}

enum status group_file_write(const char *path, const struct group_file *group, struct config_detail *ret_detail) {
    json_t *addresses = json_array();
    for (uint32_t i = 0; i < num_max_u64(group->genesis.members, group->roster.members); i++) {
        const char *address = group->addresses[i];
        MUST(json_array_append_new(addresses, address[0] != '\0' ? json_string(address) : json_null()));
    }
    json_t *json = json_pack("{s:i, s:o, s:o}", GROUP_MARK, GROUP_VERSION, "genesis", genesis_json(&group->genesis),
                             "addresses", addresses);
    CHECK(json != NULL);
    if (group->handovers != NULL && group->handovers[0] != '\0')
        MUST(json_object_set_new(json, "handovers", json_string(group->handovers)));
    if (group->newcomers_count > 0) MUST(json_object_set_new(json, "newcomers", group_file_newcomers_json(group)));
    return json_file_create(path, 0644, json, ret_detail);
}

void group_file_free(struct group_file *group) {
    if (group == NULL) return;
    free(group->handovers);
    free(group);
}
