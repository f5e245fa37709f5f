/* credimus roster: saves the current members to a file that verifiers can trust instead of the genesis. They then
 * reject replaced keys, even stolen ones (docs/trust/THREATS.md). */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/check.h"
#include "cli/client/pinned.h"
#include "cli/client/succession.h"
#include "cli/options.h"
#include "cli/terminal/output.h"
#include "cli/terminal/screen.h"
#include "crypto/sha256.h"
#include "home/group_file.h"
#include "home/trust.h"

/* Hashes the whole file, so that any other tool gives the same result. */
static void roster_fingerprint(const struct hash *chain, const struct roster *roster,
                               char ret_hex[2 * HASH_BYTES + 1]) {
    uint8_t text[ROSTER_FILE_BYTES_MAX];
    struct writer writer = writer_of(text, sizeof text);
    struct hash hash;
    roster_file_put(&writer, chain, roster);
    CHECK(writer_status(&writer) == STATUS_OK);
    sha256_of(writer_slice(&writer), &hash);
    bytes_to_hex(hash.bytes, HASH_BYTES, ret_hex);
}

static json_t *members_json(const struct roster *roster) {
    json_t *members = json_array();
    for (uint32_t m = 0; m < roster->members; m++) {
        char key[2 * KEY_BYTES + 1];
        if (!roster_has(roster, m)) continue;
        bytes_to_hex(roster->keys[m], KEY_BYTES, key);
        json_t *member = json_pack("{s:i, s:s, s:s}", "member", (int)m, "name", roster->names[m], "key", key);
        CHECK(member != NULL);
        MUST(json_array_append_new(members, member));
    }
    return members;
}

static void roster_print_json(const struct hash *chain, const struct roster *roster) {
    char fingerprint[2 * HASH_BYTES + 1];
    char threshold[32];
    roster_fingerprint(chain, roster, fingerprint);
    (void)snprintf(threshold, sizeof threshold, "%u/%u", roster->threshold.numerator, roster->threshold.denominator);
    json_t *json = json_pack("{s:I, s:I, s:s, s:i, s:o, s:s}", "epoch", (json_int_t)roster->epoch, "height",
                             (json_int_t)roster->height, "threshold", threshold, "rules", (int)roster->rules,
                             "members", members_json(roster), "sha256", fingerprint);
    command_print_json(json, 0);
}

static void roster_print_text(const struct hash *chain, const struct roster *roster, bool is_trust_file) {
    char hex[2 * HASH_BYTES + 1];
    (void)printf("the members of epoch %" PRIu64 ", after height %" PRIu64 ": %u, threshold %u/%u, rules %u\n",
                 roster->epoch, roster->height, roster_heads(roster), roster->threshold.numerator,
                 roster->threshold.denominator, roster->rules);
    for (uint32_t m = 0; m < roster->members; m++) {
        if (!roster_has(roster, m)) continue;
        bytes_to_hex(roster->keys[m], KEY_BYTES, hex);
        (void)printf("  %s  %s\n", hex, screen_name(roster->names[m]));
    }
    roster_fingerprint(chain, roster, hex);
    (void)printf("SHA-256 of the %s, to compare with other members:\n  %s\n", is_trust_file ? "roster" : "file", hex);
}

static void roster_print(const struct invocation *invocation, const struct hash *chain, const struct roster *roster,
                         bool is_trust_file) {
    if (invocation->json)
        roster_print_json(chain, roster);
    else
        roster_print_text(chain, roster, is_trust_file);
}

/* --- save --- */

enum { OPTION_OUTPUT, OPTION_WITH_GENESIS };

static const struct option_spec save_options[] = {
    {"output", "FILE", "the file to write", 'o'},
    {"with-genesis", NULL, "write a trust file, which followers and verifiers take as --genesis", 0},
    {0},
};

static int roster_write_file(const struct succession *succession, const char *path) {
    const struct invocation *invocation = succession->invocation;
    uint8_t text[ROSTER_FILE_BYTES_MAX];
    struct writer writer = writer_of(text, sizeof text);
    if (succession->roster.epoch == 0)
        return command_refuse(
            invocation, status_name(STATUS_NOT_FOUND),
            "the members have not changed since the genesis, so no roster is needed: verify with --genesis alone");
    roster_file_put(&writer, &succession->chain, &succession->roster);
    CHECK(writer_status(&writer) == STATUS_OK);
    return output_write(invocation, path, writer_slice(&writer));
}

static int roster_run_save(const struct invocation *invocation) {
    const char *path = option_text(invocation, OPTION_OUTPUT, NULL);
    if (path == NULL) return command_misuse(invocation, "missing option: -o FILE");
    struct succession *succession = calloc(1, sizeof *succession);
    CHECK(succession != NULL);
    int code = client_open(invocation, invocation->arguments[0], false, &succession->client);
    if (code == COMMAND_DONE) code = client_meet_group(succession->client);
    succession->invocation = invocation;
    bool is_trust_file = option_given(invocation, OPTION_WITH_GENESIS);
    char *text = NULL;
    if (code == COMMAND_DONE)
        code = succession_trust_file(succession, options_is_url(invocation->arguments[0]), &text);
    if (code == COMMAND_DONE)
        code =
            is_trust_file ? output_write(invocation, path, slice_of_text(text)) : roster_write_file(succession, path);
    if (code == COMMAND_DONE) roster_print(invocation, &succession->chain, &succession->roster, is_trust_file);
    free(text);
    client_close(succession->client);
    free(succession);
    return code;
}

/* --- check --- */

enum { OPTION_GENESIS };

static const struct option_spec check_options[] = {
    {"genesis", "FILE", "the group's genesis.json, from a source you trust", 0},
    {0},
};

static bool roster_is_in_group_file(const char *path) {
    struct config_detail detail;
    json_t *json = NULL;
    bool is_group = json_file_load(path, GROUP_BYTES_MAX, &json, &detail) == STATUS_OK &&
                    json_object_get(json, GROUP_MARK) != NULL;
    json_decref(json);
    return is_group;
}

static int roster_read_trust_file(const struct invocation *invocation, const struct hash *chain,
                                  struct roster *ret_roster) {
    static struct genesis genesis;
    static struct trust trust;
    struct config_detail detail;
    bool is_trust_file;
    enum status status = trust_file_load(invocation->arguments[0], &genesis, &trust, &is_trust_file, &detail);
    if (status != STATUS_OK) return command_refuse(invocation, status_name(status), "%s", detail.text);
    *ret_roster = trust.newest;
    trust_free(&trust);
    if (hash_equal(&trust.chain, chain)) return COMMAND_DONE;
    return command_refuse(invocation, status_name(STATUS_WRONG_CHAIN), "%s belongs to another group",
                          invocation->arguments[0]);
}

static int roster_run_check(const struct invocation *invocation) {
    static struct genesis genesis;
    static struct roster roster;
    struct config_detail detail;
    struct hash chain;
    if (!option_given(invocation, OPTION_GENESIS))
        return command_misuse(invocation, "missing option: --genesis FILE, the group's genesis.json");
    enum status status = genesis_load(option_text(invocation, OPTION_GENESIS, ""), &genesis, &detail);
    if (status != STATUS_OK) {
        (void)command_refuse(invocation, status_name(status), "%s", detail.text);
        return COMMAND_USAGE;
    }
    genesis_chain(&genesis, &chain);
    bool is_trust_file = roster_is_in_group_file(invocation->arguments[0]);
    int code = is_trust_file ? roster_read_trust_file(invocation, &chain, &roster)
                             : pinned_read(invocation, invocation->arguments[0], &genesis, &roster);
    if (code == COMMAND_DONE) roster_print(invocation, &chain, &roster, is_trust_file);
    return code;
}

const struct command command_roster_save = {
    .name = "roster save",
    .arguments = "MEMBER_DIR -o FILE",
    .help = "Save the current list of members, for offline verification",
    .more = "Give the file to anyone who verifies this group's certificates. "
            "With --roster FILE they trust the current members and reject keys that have been replaced. "
            "Save a new roster after every key change.",
    .options = save_options,
    .arguments_min = 1,
    .arguments_max = 1,
    .json = true,
    .remote = true,
    .run = roster_run_save,
};

const struct command command_roster_check = {
    .name = "roster check",
    .arguments = "FILE --genesis FILE",
    .help = "Show the members listed in a roster or trust file",
    .more = "This does not prove that the file is genuine. "
            "Get it from a source you trust, or compare its SHA-256 with several members.",
    .options = check_options,
    .arguments_min = 1,
    .arguments_max = 1,
    .json = true,
    .run = roster_run_check,
};
