/* credimus group: builds the group file from the founders' cards, and rebuilds it for members who join later. */
#include <netdb.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/check.h"
#include "base/num.h"
#include "base/region.h"
#include "cli/client/succession.h"
#include "cli/options.h"
#include "cli/terminal/screen.h"
#include "cmd/group/card.h"
#include "cmd/group/group_about.h"
#include "codec/note.h"
#include "transport/scope.h"

/* A whole day's chat. */
enum { PASTE_BYTES_MAX = 1 << 20 };

static int group_print(const struct invocation *invocation, const struct group_file *group, const char *next,
                       const char *what) {
    if (invocation->json) {
        json_t *json = group_about_json(group);
        command_print_json(json, 0);
        return COMMAND_DONE;
    }
    group_about_print(stdout, group);
    group_about_print_fingerprint(stdout, group);
    if (next != NULL) (void)printf(next, what);
    return COMMAND_DONE;
}

/* --- group new --- */

enum { OPTION_NAME, OPTION_THRESHOLD, OPTION_VACANT, OPTION_ENGINE };

static const struct option_spec new_options[] = {
    {"name", "NAME", "the group's name (default: the file's name)", 0},
    {"threshold", "FRACTION", "the share of members that must agree: above 2/3 and at most 1 (default 3/4)", 0},
    {"vacant", "N", "places for members that join later (default: as many as there are members)", 0},
    {"engine", "native|cometbft", "what orders the blocks (default native)", 0},
    {0},
};

struct founding {
    const struct invocation *invocation;
    struct group_file group;
    uint32_t count;
};

/* A pasted chat may contain a card twice. */
static int add_card(struct founding *founding, const struct card *card) {
    struct group_file *group = &founding->group;
    const struct invocation *invocation = founding->invocation;
    for (uint32_t i = 0; i < founding->count; i++) {
        bool has_name = strcmp(group->genesis.member_names[i], card->name) == 0;
        bool has_key = memcmp(group->genesis.keys[i], card->key, KEY_BYTES) == 0;
        bool has_address = strcmp(group->addresses[i], card->address) == 0;
        if (has_name && has_key && has_address) return COMMAND_DONE;
        if (has_name)
            return command_refuse(
                invocation, status_name(STATUS_DUPLICATE),
                "there are two different lines for %s; ask which one is right, and leave out the other", card->name);
        if (has_key || (has_address && card->address[0] != '\0'))
            return command_refuse(invocation, status_name(STATUS_DUPLICATE), "%s and %s have the same %s",
                                  group->genesis.member_names[i], card->name, has_key ? "key" : "address");
    }
    if (founding->count == MEMBERS_MAX)
        return command_refuse(invocation, status_name(STATUS_TOO_MANY), "a group can have at most %d members",
                              MEMBERS_MAX);
    (void)snprintf(group->genesis.member_names[founding->count], MEMBER_NAME_BYTES_MAX + 1, "%s", card->name);
    (void)snprintf(group->addresses[founding->count], CONFIG_ADDRESS_BYTES, "%s", card->address);
    memcpy(group->genesis.keys[founding->count++], card->key, KEY_BYTES);
    return COMMAND_DONE;
}

static int add_cards(struct founding *founding, struct slice text) {
    struct config_detail detail;
    struct card card;
    for (;;) {
        enum status status = card_next(&text, &card, &detail);
        if (status == STATUS_NOT_FOUND) return COMMAND_DONE;
        if (status != STATUS_OK) return command_refuse(founding->invocation, status_name(status), "%s", detail.text);
        int code = add_card(founding, &card);
        if (code != COMMAND_DONE) return code;
    }
}

static int add_pasted(struct founding *founding) {
    if (isatty(STDIN_FILENO) == 1)
        (void)fprintf(stderr,
                      "Paste the lines of all members (anything between them is ignored), then press Ctrl-D:\n");
    char *text = malloc(PASTE_BYTES_MAX);
    CHECK(text != NULL);
    size_t bytes = fread(text, 1, PASTE_BYTES_MAX, stdin);
    int code =
        bytes < PASTE_BYTES_MAX
            ? add_cards(founding, slice_of(text, bytes))
            : command_refuse(founding->invocation, status_name(STATUS_TOO_LARGE),
                             "the input is longer than %d bytes; paste only the members' lines", PASTE_BYTES_MAX);
    free(text);
    return code;
}

static int add_all(struct founding *founding) {
    const struct invocation *invocation = founding->invocation;
    if (invocation->arguments_count == 1) return add_pasted(founding);
    for (uint32_t i = 1; i < invocation->arguments_count; i++) {
        const char *text = invocation->arguments[i];
        if (!card_is_meant(text))
            return command_misuse(invocation,
                                  "\"%.40s\" is not a member's line; "
                                  "`credimus member new` prints one, and it begins with credimus-member:",
                                  text);
        int code = add_cards(founding, slice_of_text(text));
        if (code != COMMAND_DONE) return code;
    }
    return COMMAND_DONE;
}

/* "there/indicators.json" is a group called indicators. */
static int name_group(struct founding *founding) {
    const struct invocation *invocation = founding->invocation;
    const char *slash = strrchr(invocation->arguments[0], '/');
    const char *name = slash != NULL ? slash + 1 : invocation->arguments[0];
    size_t bytes = strcspn(name, ".");
    if (option_given(invocation, OPTION_NAME)) {
        name = invocation->values[OPTION_NAME];
        bytes = strlen(name);
    }
    if (!note_name_valid(slice_of(name, bytes)))
        return command_misuse(
            invocation, "\"%.*s\" is not a valid group name: use 1 to %d bytes with no spaces or '+' (--name NAME)",
            (int)num_min_size(bytes, 80), name, MEMBER_NAME_BYTES_MAX);
    (void)snprintf(founding->group.genesis.name, MEMBER_NAME_BYTES_MAX + 1, "%.*s", (int)bytes, name);
    return COMMAND_DONE;
}

/* Members without an address can't connect to each other, so each of them hears only itself and those who have one. */
static int group_check_reach(const struct founding *founding) {
    uint32_t reachable = 0;
    for (uint32_t i = 0; i < founding->count; i++) reachable += founding->group.addresses[i][0] != '\0';
    const uint32_t needed = quorum_size(founding->count, founding->group.genesis.threshold) - 1;
    if (reachable >= needed) return COMMAND_DONE;
    return command_refuse(
        founding->invocation, status_name(STATUS_CONFLICT),
        "this group would halt although all run: members without an address can't connect to each other, so at least %u of the %u need one. Forward a port to more of them, and let those begin again with `credimus member new --address HOST`",
        needed, founding->count);
}

static int group_write_founded(struct founding *founding, uint32_t vacant) {
    struct genesis *genesis = &founding->group.genesis;
    struct config_detail detail;
    genesis->created_us = command_wall_us();
    genesis->members = founding->count + vacant;
    genesis->vacant = vacant;
    genesis->state_bytes_max = STATE_BYTES_DEFAULT;
    genesis->rules = RULES_NEWEST;
    enum status status = genesis_valid(genesis);
    if (status != STATUS_OK)
        return command_refuse(founding->invocation, status_name(status), "these members can't found a group: %s",
                              status_text(status));
    const int code = group_check_reach(founding);
    if (code != COMMAND_DONE) return code;
    genesis_chain(genesis, &founding->group.chain);
    roster_of(genesis, &founding->group.roster);
    status = group_file_write(founding->invocation->arguments[0], &founding->group, &detail);
    if (status != STATUS_OK) return command_refuse(founding->invocation, status_name(status), "%s", detail.text);
    return group_print(founding->invocation, &founding->group,
                       "send %s to all members; each runs: credimus member join DIR FILE\n",
                       founding->invocation->arguments[0]);
}

static int group_found(struct founding *founding) {
    const struct invocation *invocation = founding->invocation;
    uint64_t vacant;
    struct stat about;
    int code = name_group(founding);
    if (code == COMMAND_DONE)
        code = option_threshold(invocation, OPTION_THRESHOLD, THRESHOLD_DEFAULT, &founding->group.genesis.threshold);
    if (code == COMMAND_DONE) code = option_engine(invocation, OPTION_ENGINE, &founding->group.genesis.engine);
    if (code != COMMAND_DONE) return code;
    /* Before anybody pastes anything. */
    if (stat(invocation->arguments[0], &about) == 0)
        return command_refuse(invocation, status_name(STATUS_CONFLICT),
                              "%s already exists; move it away or choose another name", invocation->arguments[0]);
    code = add_all(founding);
    if (code != COMMAND_DONE) return code;
    if (founding->count == 0)
        return command_refuse(invocation, status_name(STATUS_NOT_FOUND),
                              "no member's line found in the input; "
                              "`credimus member new` prints one, and it begins with credimus-member:");
    if (founding->count < genesis_members_min(RULES_NEWEST, founding->group.genesis.engine))
        return command_refuse(invocation, status_name(STATUS_BAD_VALUE),
                              "a group on CometBFT needs at least %d members, but only %u %s given", MEMBERS_MIN,
                              founding->count, founding->count == 1 ? "line was" : "lines were");
    uint32_t room = MEMBERS_MAX - founding->count;
    code = option_number(invocation, OPTION_VACANT, 0, room, num_min_size(founding->count, room), &vacant);
    return code == COMMAND_DONE ? group_write_founded(founding, genesis_vacant_for(founding->count, (uint32_t)vacant))
                                : code;
}

static int group_run_new(const struct invocation *invocation) {
    struct founding *founding = calloc(1, sizeof *founding);
    CHECK(founding != NULL);
    founding->invocation = invocation;
    int code = group_found(founding);
    free(founding);
    return code;
}

/* --- group show --- */

/* Accepts a group file, a genesis or a member's directory. */
static int group_run_show(const struct invocation *invocation) {
    char path[CONFIG_PATH_BYTES];
    struct config_detail detail;
    struct group_file *group;
    struct stat about;
    const char *where = invocation->arguments[0];
    bool is_directory = stat(where, &about) == 0 && S_ISDIR(about.st_mode);
    if (is_directory && config_path(where, GENESIS_FILE, path, sizeof path) != STATUS_OK)
        return command_misuse(invocation, "the directory path is too long");
    enum status status = group_file_load(is_directory ? path : where, &group, &detail);
    if (status != STATUS_OK) return command_refuse(invocation, status_name(status), "%s", detail.text);
    int code = group_print(invocation, group, NULL, NULL);
    group_file_free(group);
    return code;
}

/* --- group save --- */

struct group_saving {
    struct succession succession;
    struct group_file group;
    char text[HANDOVER_FILE_BYTES_MAX];
    struct writer lines; /* into `text` */
};

/* Beside the bits of enum scope, which has none for it. */
enum { GROUP_NO_SCOPE = 1 << 8 };

/* The scopes of all that HOST:PORT leads to now. */
static unsigned group_scopes_at(const char *address) {
    char host[CONFIG_ADDRESS_BYTES];
    struct addrinfo *all;
    unsigned scopes = 0;
    uint16_t port;
    if (config_address_split(address, host, &port) != STATUS_OK ||
        getaddrinfo(host, NULL, &(struct addrinfo){.ai_socktype = SOCK_STREAM}, &all) != 0)
        return 0;
    for (const struct addrinfo *at = all; at != NULL; at = at->ai_next)
        scopes |= scope_of(at->ai_addr) != SCOPE_NONE ? (unsigned)scope_of(at->ai_addr) : GROUP_NO_SCOPE;
    freeaddrinfo(all);
    return scopes;
}

/* A newcomer dials its `peers` wherever they are. So what a member announces gets there only within this member's
 * "dial_announced". `own` is where this member is. */
static bool group_may_pass_on(const struct node_config *config, const char *own, const char *announced) {
    unsigned inner = group_scopes_at(announced) & ~(unsigned)SCOPE_PUBLIC;
    if (config->dial_announced == CONFIG_DIAL_ANY) return (inner & GROUP_NO_SCOPE) == 0;
    if (inner == 0 || config->dial_announced != CONFIG_DIAL_NEAR) return inner == 0;
    unsigned near = group_scopes_at(own);
    for (uint32_t i = 0; i < MEMBERS_MAX && (inner & ~near) != 0; i++) near |= group_scopes_at(config->peers[i]);
    return (inner & (~near | GROUP_NO_SCOPE)) == 0;
}

static void group_take_announced(struct group_saving *saving, const char *own, const json_t *peer) {
    char clean[CONFIG_ADDRESS_BYTES];
    struct group_file *group = &saving->group;
    const char *address = reply_text(peer, "address", NULL);
    long long place = reply_whole(peer, "member");
    if (address == NULL || place < 0 || place >= group->roster.members || strlen(address) >= CONFIG_ADDRESS_BYTES ||
        strcmp(address, group->addresses[place]) == 0)
        return;
    if (group_may_pass_on(client_config(saving->succession.client), own, address))
        (void)snprintf(group->addresses[place], CONFIG_ADDRESS_BYTES, "%s", address);
    else
        (void)fprintf(
            stderr, "credimus group save: %s announces %s, which is left out; if it is right, add it to \"peers\"\n",
            group->roster.names[place], screen_cleaned(address, clean, sizeof clean));
}

/* Addresses come from the member's configuration, and from what its peers have announced. */
static int group_take_addresses(struct group_saving *saving) {
    struct reply reply;
    const struct node_config *config = client_config(saving->succession.client);
    struct group_file *group = &saving->group;
    for (uint32_t i = 0; i < group->roster.members; i++)
        if (roster_has(&group->roster, i)) memcpy(group->addresses[i], config->peers[i], CONFIG_ADDRESS_BYTES);
    int code = client_get(saving->succession.client, "/v1/status", &reply);
    if (code != COMMAND_DONE) return code;
    const json_t *peers = json_object_get(reply.json, "peers");
    const char *own = reply_text(reply.json, "address", config->directory[0] == '\0' ? config->api : "");
    for (size_t i = 0; i < json_array_size(peers); i++) group_take_announced(saving, own, json_array_get(peers, i));
    reply_free(&reply);
    return COMMAND_DONE;
}

/* A small group's newcomer needs the file before it is in the roster. */
static int group_take_newcomers(struct group_saving *saving) {
    struct reply reply;
    if (!roster_is_small(&saving->group.roster)) return COMMAND_DONE;
    int code = client_get(saving->succession.client, "/v1/proposals", &reply);
    if (code != COMMAND_DONE) return code;
    const json_t *proposals = json_object_get(reply.json, "proposals");
    for (size_t i = 0; code == COMMAND_DONE && i < json_array_size(proposals); i++) {
        const json_t *proposal = json_array_get(proposals, i);
        if (strcmp(reply_text(proposal, "change", ""), "add") != 0) continue;
        enum status status = group_file_add_newcomer(&saving->group, proposal, "place");
        if (status != STATUS_OK)
            code = command_refuse(saving->succession.invocation, status_name(status),
                                  "the members have just changed; try again");
    }
    reply_free(&reply);
    return code;
}

/* A newcomer's own address is always unknown, and it learns the rest from the first member that it reaches. */
static void group_warn_of_addresses(const struct group_file *group) {
    for (uint32_t i = 0; i < group->roster.members; i++)
        if (roster_has(&group->roster, i) && group->addresses[i][0] != '\0') return;
    (void)fprintf(stderr, "credimus group save: no member has an address, so the new one can't find the group. "
                          "Give one: credimus member move DIR HOST\n");
}

static int group_save(struct group_saving *saving) {
    const struct invocation *invocation = saving->succession.invocation;
    struct config_detail detail;
    struct group_file *group = &saving->group;
    const struct node_config *config = client_config(saving->succession.client);
    /* Leave one byte for the NUL. */
    saving->lines = writer_of(saving->text, sizeof saving->text - 1);
    saving->succession.lines = &saving->lines;
    saving->succession.from = config->api;
    saving->succession.chain = group->chain = config->chain;
    group->genesis = config->genesis;
    roster_of(&config->genesis, &saving->succession.roster);
    int code = succession_follow(&saving->succession);
    if (code != COMMAND_DONE) return code;
    group->roster = saving->succession.roster;
    group->handovers = saving->text;
    code = group_take_addresses(saving);
    if (code == COMMAND_DONE) code = group_take_newcomers(saving);
    if (code == COMMAND_DONE) group_warn_of_addresses(group);
    if (code != COMMAND_DONE) return code;
    enum status status = group_file_write(invocation->arguments[1], group, &detail);
    if (status != STATUS_OK) return command_refuse(invocation, status_name(status), "%s", detail.text);
    return group_print(invocation, group, "send %s to the new member, who runs: credimus member join DIR FILE\n",
                       invocation->arguments[1]);
}

static int group_run_save(const struct invocation *invocation) {
    struct group_saving *saving = region_take(sizeof *saving);
    CHECK(saving != NULL);
    saving->succession.invocation = invocation;
    int code = client_open(invocation, invocation->arguments[0], false, &saving->succession.client);
    if (code == COMMAND_DONE) code = client_meet(saving->succession.client);
    if (code == COMMAND_DONE) code = group_save(saving);
    client_close(saving->succession.client);
    region_give(saving, sizeof *saving);
    return code;
}

const struct command command_group_new = {
    .name = "group new",
    .arguments = "FILE [CARD...]",
    .help = "Found a group from the lines that its members sent you",
    .more =
        "Each CARD is a line printed by `credimus member new`; one is enough to start, and it takes four to bear an outage. "
        "With no CARD, the lines are read from standard input: "
        "paste the whole chat, and everything else in it is ignored.\nSend FILE to every member. "
        "It contains no secrets.",
    .options = new_options,
    .arguments_min = 1,
    .arguments_max = COMMAND_ARGUMENTS_MAX,
    .json = true,
    .run = group_run_new,
};

const struct command command_group_show = {
    .name = "group show",
    .arguments = "FILE",
    .help = "Show who founded a group, and its fingerprint",
    .more = "FILE can be the output of `credimus group new`, a genesis.json or a member's directory.",
    .arguments_min = 1,
    .arguments_max = 1,
    .json = true,
    .run = group_run_show,
};

const struct command command_group_save = {
    .name = "group save",
    .arguments = "MEMBER_DIR FILE",
    .help = "Save the file that a new member needs to join a running group",
    .more = "The file holds the genesis, the current members with proof of each change, and their addresses.",
    .arguments_min = 2,
    .arguments_max = 2,
    .json = true,
    .remote = true,
    .saves = true,
    .run = group_run_save,
};
