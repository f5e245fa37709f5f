/* credimus member new, card and join: turn an empty directory into a member without editing any file. The member's
 * addresses are kept in joining.json, so its card can be printed again. */
#include "cmd/group/joining.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include <uv.h>

#include "base/check.h"
#include "base/num.h"
#include "cli/options.h"
#include "cli/terminal/output.h"
#include "cmd/cometbft/settings.h"
#include "cmd/group/group_about.h"
#include "cmd/try/testnet.h"
#include "codec/note.h"
#include "crypto/secret.h"
#include "home/directory.h"
#include "home/keys.h"
#include "transport/scope.h"

#define JOINING_FILE "joining.json"
enum { JOINING_BYTES_MAX = 8192 };

static int joining_fail(const struct invocation *invocation, enum status status, const struct config_detail *detail) {
    return command_refuse(invocation, status_name(status), "%s", detail->text);
}

/* The path of a file of the member's directory. */
static int joining_path_of(const struct invocation *invocation, const char *name, char ret_path[CONFIG_PATH_BYTES]) {
    if (config_path(invocation->arguments[0], name, ret_path, CONFIG_PATH_BYTES) == STATUS_OK) return COMMAND_DONE;
    return command_misuse(invocation, "the directory path is too long");
}

/* --- member new --- */

enum { OPTION_ADDRESS, OPTION_NAME, OPTION_LISTEN, OPTION_API, OPTION_NO_ADDRESS };

static const struct option_spec new_options[] = {
    {"address", "HOST[:PORT]", "where the other members reach this one (default port 7100)", 0},
    {"name", "NAME", "the member's name (default: the directory's name)", 0},
    {"listen", "HOST:PORT", "where to listen for other members (default: all interfaces, on the port of --address)",
     0},
    {"api", "HOST:PORT", "where to serve the API and web page (default 127.0.0.1, port + 1000)", 0},
    {"no-address", NULL, "instead of --address: this member is behind NAT, and dials the others", 0},
    {0},
};

/* The last part of "here/alpha/". */
static struct slice last_part(const char *path) {
    size_t bytes = strlen(path);
    while (bytes > 1 && path[bytes - 1] == '/') bytes--;
    size_t from = bytes;
    while (from > 0 && path[from - 1] != '/') from--;
    return slice_of(path + from, bytes - from);
}

static int joining_take_name(const struct invocation *invocation, char ret_name[MEMBER_NAME_BYTES_MAX + 1]) {
    const char *given = option_text(invocation, OPTION_NAME, NULL);
    struct slice name = given != NULL ? slice_of_text(given) : last_part(invocation->arguments[0]);
    bool is_dots = given == NULL && name.data[0] == '.';
    if (is_dots || !note_name_valid(name))
        return command_misuse(
            invocation, "\"%.*s\" is not a valid member name: use 1 to %d bytes with no spaces or '+' (--name NAME)",
            (int)num_min_size(name.bytes, 80), (const char *)name.data, MEMBER_NAME_BYTES_MAX);
    (void)snprintf(ret_name, MEMBER_NAME_BYTES_MAX + 1, "%.*s", (int)name.bytes, (const char *)name.data);
    return COMMAND_DONE;
}

uint16_t joining_port_of(const char *address) {
    char host[CONFIG_ADDRESS_BYTES];
    uint16_t port;
    return config_address_split(address, host, &port) == STATUS_OK ? port : 0;
}

static bool joining_is_unreachable(const char *host) {
    uint8_t bytes[16];
    bool is_number = uv_inet_pton(AF_INET, host, bytes) == 0 || uv_inet_pton(AF_INET6, host, bytes) == 0;
    return is_number ? scope_of_host(host) == SCOPE_NONE : host[strspn(host, "0123456789.")] == '\0';
}

int joining_take_address(const struct invocation *invocation, const char *text, uint16_t port,
                         char ret_address[CONFIG_ADDRESS_BYTES]) {
    char host[CONFIG_ADDRESS_BYTES];
    bool is_bare_ip6 = text[0] != '[' && strchr(text, ':') != strrchr(text, ':');
    int bytes = joining_port_of(text) != 0
                    ? snprintf(ret_address, CONFIG_ADDRESS_BYTES, "%s", text)
                    : snprintf(ret_address, CONFIG_ADDRESS_BYTES, is_bare_ip6 ? "[%s]:%u" : "%s:%u", text, port);
    if (bytes >= CONFIG_ADDRESS_BYTES || config_address_split(ret_address, host, &port) != STATUS_OK)
        return command_misuse(invocation, "\"%.80s\" is not an address like alpha.example or 192.0.2.1:7100", text);
    if (joining_is_unreachable(host))
        (void)fprintf(stderr,
                      "warning: other members can't reach a host at %s. "
                      "Give its name or public address, or --no-address if it has none (credimus member move)\n",
                      host);
    return COMMAND_DONE;
}

static int joining_take_announced(const struct invocation *invocation, char ret_address[CONFIG_ADDRESS_BYTES]) {
    const char *text = option_text(invocation, OPTION_ADDRESS, NULL);
    if (option_given(invocation, OPTION_NO_ADDRESS))
        return text == NULL ? COMMAND_DONE : command_misuse(invocation, "give either --address or --no-address");
    if (text != NULL) return joining_take_address(invocation, text, TESTNET_PORT_DEFAULT, ret_address);
    return command_misuse(
        invocation,
        "missing option: --address HOST, the name or address at which other members can reach this host, or --no-address");
}

int joining_take_own(const struct invocation *invocation, uint32_t option, const char *otherwise,
                     char ret_address[CONFIG_ADDRESS_BYTES]) {
    char host[CONFIG_ADDRESS_BYTES];
    uint16_t port;
    const char *text = option_text(invocation, option, otherwise);
    if (config_address_split(text, host, &port) != STATUS_OK)
        return command_misuse(invocation, "--%s needs an address with a port, like %s, not \"%.80s\"",
                              invocation->command->options[option].name, otherwise, text);
    (void)snprintf(ret_address, CONFIG_ADDRESS_BYTES, "%s", text);
    return COMMAND_DONE;
}

static int joining_take_newcomer(const struct invocation *invocation, struct newcomer *newcomer) {
    char listen[32], api[32];
    int code = joining_take_name(invocation, newcomer->card.name);
    if (code == COMMAND_DONE) code = joining_take_announced(invocation, newcomer->card.address);
    if (code != COMMAND_DONE) return code;
    uint16_t port =
        joining_port_of(option_given(invocation, OPTION_NO_ADDRESS) ? option_text(invocation, OPTION_LISTEN, "")
                                                                    : newcomer->card.address);
    if (port == 0) port = TESTNET_PORT_DEFAULT;
    bool is_ip6 = newcomer->card.address[0] == '[';
    unsigned api_port = port <= UINT16_MAX - TESTNET_API_PORT_OFFSET ? port + TESTNET_API_PORT_OFFSET
                                                                     : port - TESTNET_API_PORT_OFFSET;
    (void)snprintf(listen, sizeof listen, is_ip6 ? "[::]:%u" : "0.0.0.0:%u", port);
    (void)snprintf(api, sizeof api, "127.0.0.1:%u", api_port);
    code = joining_take_own(invocation, OPTION_LISTEN, listen, newcomer->listen);
    return code == COMMAND_DONE ? joining_take_own(invocation, OPTION_API, api, newcomer->api) : code;
}

static int joining_make_directory(const struct invocation *invocation) {
    char path[CONFIG_PATH_BYTES];
    const char *directory = invocation->arguments[0];
    int code = joining_path_of(invocation, KEY_FILE, path);
    if (code != COMMAND_DONE) return code;
    if (mkdir(directory, 0700) != 0 && errno != EEXIST)
        return command_refuse(invocation, status_name(STATUS_IO), "%s cannot be created: %s", directory,
                              strerror(errno));
    if (access(path, F_OK) != 0) return COMMAND_DONE;
    return command_refuse(
        invocation, status_name(STATUS_CONFLICT),
        "%s already holds a member, which was left unchanged; to print its line again: credimus member card %s",
        directory, directory);
}

int joining_save(const struct invocation *invocation, const struct newcomer *newcomer) {
    char path[CONFIG_PATH_BYTES];
    struct config_detail detail;
    int code = joining_path_of(invocation, JOINING_FILE, path);
    if (code != COMMAND_DONE) return code;
    json_t *json = json_pack("{s:s, s:s, s:s, s:s}", "name", newcomer->card.name, "address", newcomer->card.address,
                             "listen", newcomer->listen, "api", newcomer->api);
    if (json == NULL) return command_misuse(invocation, "an address is not valid UTF-8");
    char *text = json_dumps(json, JSON_INDENT(2));
    CHECK(text != NULL);
    enum status status = file_replace(path, 0600, slice_of_text(text), &detail);
    free(text);
    json_decref(json);
    return status == STATUS_OK ? COMMAND_DONE : joining_fail(invocation, status, &detail);
}

static int print_card(const struct invocation *invocation, const struct card *card) {
    char text[CARD_BYTES];
    card_put(card, text);
    if (invocation->json)
        command_print_json(json_pack("{s:s}", "card", text), 0);
    else
        (void)printf("%s\n", text);
    return COMMAND_DONE;
}

/* The key is written last, so an interrupted command can simply be run again. */
static int make_newcomer(const struct invocation *invocation, struct newcomer *newcomer) {
    char token[CONFIG_PATH_BYTES], key[CONFIG_PATH_BYTES];
    struct config_detail detail;
    int code = joining_save(invocation, newcomer);
    if (code == COMMAND_DONE) code = joining_path_of(invocation, TOKEN_FILE, token);
    if (code == COMMAND_DONE) code = joining_path_of(invocation, KEY_FILE, key);
    if (code != COMMAND_DONE) return code;
    enum status status = token_create(token, &detail);
    if (status == STATUS_CONFLICT) status = STATUS_OK; /* somebody's own */
    if (status == STATUS_OK) status = key_create(key, newcomer->card.key, &detail);
    if (status != STATUS_OK) return joining_fail(invocation, status, &detail);
    if (!invocation->json)
        (void)fprintf(stderr,
                      "Created %s; keep this directory private. "
                      "Send the line below, which is not secret, to the group's founder or to an existing member.\n",
                      invocation->arguments[0]);
    return print_card(invocation, &newcomer->card);
}

static int joining_run_new(const struct invocation *invocation) {
    struct newcomer newcomer = {0};
    int code = joining_take_newcomer(invocation, &newcomer);
    if (code == COMMAND_DONE) code = joining_make_directory(invocation);
    return code == COMMAND_DONE ? make_newcomer(invocation, &newcomer) : code;
}

/* --- member card --- */

static enum status joining_take_text(const json_t *json, const char *name, const char *path, char *ret_text,
                                     size_t capacity, struct config_detail *ret_detail) {
    const char *text = json_string_value(json_object_get(json, name));
    if (text != NULL && strlen(text) < capacity) {
        (void)snprintf(ret_text, capacity, "%s", text);
        return STATUS_OK;
    }
    config_detail_set(ret_detail, "%s has no valid \"%s\"; start over in a new directory: credimus member new", path,
                      name);
    return STATUS_BAD_FORMAT;
}

static enum status read_newcomer(const char *path, struct newcomer *newcomer, struct config_detail *ret_detail) {
    static const char *const names[] = {"address", "listen", "api"};
    json_t *json;
    TRY(json_file_load(path, JOINING_BYTES_MAX, &json, ret_detail));
    char *const addresses[] = {newcomer->card.address, newcomer->listen, newcomer->api};
    enum status status =
        joining_take_text(json, "name", path, newcomer->card.name, sizeof newcomer->card.name, ret_detail);
    for (size_t i = 0; status == STATUS_OK && i < 3; i++) {
        status = joining_take_text(json, names[i], path, addresses[i], CONFIG_ADDRESS_BYTES, ret_detail);
        if (status != STATUS_OK || joining_port_of(addresses[i]) != 0 || (i == 0 && addresses[i][0] == '\0'))
            continue;
        config_detail_set(ret_detail, "%s: \"%s\" is not an address like 192.0.2.1:7100", path, names[i]);
        status = STATUS_BAD_FORMAT;
    }
    json_decref(json);
    return status;
}

int joining_load(const struct invocation *invocation, struct newcomer *newcomer) {
    char path[CONFIG_PATH_BYTES];
    uint8_t secret[SECRET_BYTES];
    struct config_detail detail;
    int code = joining_path_of(invocation, KEY_FILE, path);
    if (code != COMMAND_DONE) return code;
    enum status status = key_load(path, secret, newcomer->card.key, &detail);
    crypto_wipe(secret, sizeof secret);
    if (status == STATUS_NOT_FOUND && options_is_url(invocation->arguments[0]) &&
        node_config_is_misplaced(invocation->arguments[0], &detail))
        return command_refuse(invocation, status_name(status), "%s", detail.text);
    if (status == STATUS_NOT_FOUND)
        return command_refuse(invocation, status_name(status),
                              "there is no member in %s; create one: credimus member new %s --address HOST",
                              invocation->arguments[0], invocation->arguments[0]);
    if (status == STATUS_OK) code = joining_path_of(invocation, JOINING_FILE, path);
    if (status == STATUS_OK && code == COMMAND_DONE) status = read_newcomer(path, newcomer, &detail);
    if (status == STATUS_NOT_FOUND)
        return command_refuse(invocation, status_name(status),
                              "%s was not created by `credimus member new`, so its public address is unknown; "
                              "`credimus key show` prints its key",
                              invocation->arguments[0]);
    return status == STATUS_OK ? code : joining_fail(invocation, status, &detail);
}

bool joining_is_done(const char *directory) {
    char path[CONFIG_PATH_BYTES];
    return config_path(directory, CONFIG_FILE, path, sizeof path) == STATUS_OK && access(path, F_OK) == 0;
}

static int joining_take_current(const struct invocation *invocation, char ret_address[CONFIG_ADDRESS_BYTES]) {
    struct config_detail detail;
    struct node_config *config = malloc(sizeof *config);
    CHECK(config != NULL);
    enum status status = node_config_load_public(invocation->arguments[0], config, &detail);
    if (status == STATUS_OK) memcpy(ret_address, config->peers[config->member], CONFIG_ADDRESS_BYTES);
    free(config);
    return status == STATUS_OK ? COMMAND_DONE : joining_fail(invocation, status, &detail);
}

static int run_card(const struct invocation *invocation) {
    struct newcomer newcomer = {0};
    int code = joining_load(invocation, &newcomer);
    if (code == COMMAND_DONE && joining_is_done(invocation->arguments[0]))
        code = joining_take_current(invocation, newcomer.card.address);
    return code == COMMAND_DONE ? print_card(invocation, &newcomer.card) : code;
}

/* --- member join --- */

struct joining {
    const struct invocation *invocation;
    struct newcomer newcomer;
    struct group_file *group;
    struct node_config config;
};

static int joining_find_place(struct joining *joining) {
    const struct roster *roster = &joining->group->roster;
    char card[CARD_BYTES];
    for (uint32_t i = 0; i < roster->members; i++) {
        if (!roster_has(roster, i) || memcmp(roster->keys[i], joining->newcomer.card.key, KEY_BYTES) != 0) continue;
        joining->config.member = i;
        return COMMAND_DONE;
    }
    for (uint32_t i = 0; i < joining->group->newcomers_count; i++) {
        if (memcmp(joining->group->newcomers[i].key, joining->newcomer.card.key, KEY_BYTES) != 0) continue;
        joining->config.member = joining->group->newcomers[i].member;
        return COMMAND_DONE;
    }
    card_put(&joining->newcomer.card, card);
    return command_refuse(
        joining->invocation, status_name(STATUS_UNKNOWN_MEMBER),
        "the key in %s is not in this group. "
        "For a new group, ask the founder to recreate the file with the current line of %s. "
        "For a running group, ask its members to add you (credimus member propose DIR add CARD) and send you a new file (credimus group save). "
        "Your line: %s",
        joining->invocation->arguments[0], joining->newcomer.card.name, card);
}

/* Without a config.json, existing files are left over from a failed attempt. */
static int joining_write_group(const struct joining *joining) {
    const struct invocation *invocation = joining->invocation;
    char path[CONFIG_PATH_BYTES];
    struct config_detail detail;
    int code = joining_path_of(invocation, GENESIS_FILE, path);
    if (code != COMMAND_DONE) return code;
    (void)unlink(path);
    enum status status = genesis_write(path, &joining->group->genesis, &detail);
    if (status != STATUS_OK) return joining_fail(invocation, status, &detail);
    if (joining->group->handovers == NULL) return COMMAND_DONE;
    code = joining_path_of(invocation, HANDOVERS_FILE, path);
    return code == COMMAND_DONE ? output_write(invocation, path, slice_of_text(joining->group->handovers)) : code;
}

static int write_config(struct joining *joining) {
    struct node_config *config = &joining->config;
    struct config_detail detail;
    config->genesis = joining->group->genesis;
    (void)snprintf(config->directory, sizeof config->directory, "%s", joining->invocation->arguments[0]);
    (void)snprintf(config->listen, sizeof config->listen, "%s", joining->newcomer.listen);
    (void)snprintf(config->api, sizeof config->api, "%s", joining->newcomer.api);
    cometbft_settings_choose(config);
    memcpy(config->peers, joining->group->addresses, sizeof config->peers);
    (void)snprintf(config->peers[config->member], CONFIG_ADDRESS_BYTES, "%s", joining->newcomer.card.address);
    enum status status = node_config_write(config, &detail);
    return status == STATUS_OK ? COMMAND_DONE : joining_fail(joining->invocation, status, &detail);
}

static int joining_print(const struct joining *joining) {
    char start[DIRECTORY_COMMAND_BYTES];
    const struct invocation *invocation = joining->invocation;
    if (invocation->json) {
        json_t *json = group_about_json(joining->group);
        MUST(json_object_set_new(json, "member", json_integer(joining->config.member)));
        command_print_json(json, 0);
        return COMMAND_DONE;
    }
    bool is_member = roster_has(&joining->group->roster, joining->config.member);
    (void)printf("%s %s ", joining->newcomer.card.name, is_member ? "has joined" : "is about to join");
    group_about_print(stdout, joining->group);
    group_about_print_fingerprint(stdout, joining->group);
    directory_start_command(invocation->arguments[0], false, start);
    (void)printf("if the fingerprints match, start the member: %s\n", start);
    if (!is_member)
        (void)printf("it takes its place once all members have voted for it, and it has caught up with them\n");
    directory_start_command(invocation->arguments[0], true, start);
    if (joining->config.genesis.engine == ENGINE_COMETBFT) (void)printf("and beside it, its node: %s\n", start);
    return COMMAND_DONE;
}

static int joining_join(struct joining *joining) {
    const struct invocation *invocation = joining->invocation;
    struct config_detail detail;
    int code = joining_load(invocation, &joining->newcomer);
    if (code != COMMAND_DONE) return code;
    if (joining_is_done(invocation->arguments[0]))
        return command_refuse(
            invocation, status_name(STATUS_CONFLICT),
            "%s has already joined a group (credimus group show %s); use a separate directory for each group",
            invocation->arguments[0], invocation->arguments[0]);
    enum status status = group_file_load(invocation->arguments[1], &joining->group, &detail);
    if (status != STATUS_OK) return joining_fail(invocation, status, &detail);
    code = joining_find_place(joining);
    if (code == COMMAND_DONE) code = joining_write_group(joining);
    if (code == COMMAND_DONE) code = write_config(joining);
    return code == COMMAND_DONE ? joining_print(joining) : code;
}

static int run_join(const struct invocation *invocation) {
    struct joining *joining = calloc(1, sizeof *joining);
    CHECK(joining != NULL);
    joining->invocation = invocation;
    int code = joining_join(joining);
    group_file_free(joining->group);
    free(joining);
    return code;
}

const struct command command_member_new = {
    .name = "member new",
    .arguments = "DIR",
    .help = "Create a member and print the line to share with the others",
    .more = "Creates a key and a token in DIR, which you should keep private. "
            "The printed line holds the member's name, address and public key, and is not secret. "
            "The founder passes everyone's lines to `credimus group new`.",
    .options = new_options,
    .arguments_min = 1,
    .arguments_max = 1,
    .json = true,
    .directory = COMMAND_NEW_FIRST,
    .run = joining_run_new,
};

const struct command command_member_card = {
    .name = "member card",
    .arguments = "MEMBER_DIR",
    .help = "Print a member's line again",
    .arguments_min = 1,
    .arguments_max = 1,
    .json = true,
    .directory = COMMAND_MEMBER_FIRST,
    .run = run_card,
};

const struct command command_member_join = {
    .name = "member join",
    .arguments = "MEMBER_DIR FILE",
    .help = "Join a group, using the file from its founder or a member",
    .more = "Writes the member's configuration and prints the group's fingerprint. "
            "Before you start, compare the fingerprint with the other members by phone or in person: "
            "the file could have been altered on its way to you.",
    .arguments_min = 2,
    .arguments_max = 2,
    .json = true,
    .directory = COMMAND_MEMBER_FIRST,
    .run = run_join,
};
