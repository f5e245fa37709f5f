#include "cmd/setup/own_member.h"

#include <ctype.h>
#include <dirent.h>
#include <errno.h>
#include <netdb.h>
#include <netinet/in.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/check.h"
#include "cli/client/client.h"
#include "cli/options.h"
#include "cmd/commands.h"
#include "cmd/group/joining.h"
#include "cmd/setup/host.h"
#include "cmd/setup/public_lists.h"
#include "cmd/try/testnet.h"
#include "home/directory.h"
#include "home/keys.h"
#include "home/token_file.h"
#include "node/authority.h"

#define OWN_HOSTS_TOKEN "line-for-hosts"

/* Longer than a ban lasts, so that the history still tells where each came from. */
enum { OWN_MEMBER_RETAIN_DAYS = 21 };

/* Finding it. */

int own_member_name(const struct site *site, const char *name, struct own_member *member) {
    if (!ticket_name_valid(name))
        return command_misuse(
            site->invocation,
            "\"%.80s\" can't name a member here; use a lower-case letter, then up to %d such letters, digits and hyphens",
            name, TICKET_NAME_BYTES_MAX - 1);
    memmove(member->name, name, strlen(name) + 1);
    (void)snprintf(member->unit, sizeof member->unit, "credimus@%s", member->name);
    (void)snprintf(member->timer, sizeof member->timer, "credimus-backup@%s.timer", member->name);
    member->directory = site_path(site, OWN_MEMBERS_FOLDER "/%s", member->name);
    return COMMAND_DONE;
}

static struct site_path own_member_file(const struct own_member *member, const char *file) {
    struct site_path path;
    MUST(config_path(member->directory.text, file, path.text, sizeof path.text));
    return path;
}

bool own_member_has(const struct own_member *member, const char *file) {
    return site_has(own_member_file(member, file).text);
}

int own_member_load(const struct site *site, struct own_member *member) {
    struct config_detail detail;
    return site_check(site, node_config_load_public(member->directory.text, &member->config, &detail), &detail);
}

/* How many the site has, and the name of one. */
static uint32_t own_member_count(const struct site *site, char ret_name[TICKET_NAME_BYTES_MAX + 1]) {
    uint32_t count = 0;
    DIR *listing = opendir(site_path(site, OWN_MEMBERS_FOLDER).text);
    if (listing == NULL) return 0;
    for (const struct dirent *entry; (entry = readdir(listing)) != NULL;) {
        const char *name = entry->d_name;
        if (!ticket_name_valid(name) || !site_has(site_path(site, OWN_MEMBERS_FOLDER "/%s/" KEY_FILE, name).text))
            continue;
        memcpy(ret_name, name, strlen(name) + 1);
        count++;
    }
    (void)closedir(listing);
    return count;
}

int own_member_find(const struct site *site, const char *name, struct own_member *member) {
    uint32_t count = name != NULL ? 1 : own_member_count(site, member->name);
    if (count > 1)
        return command_misuse(site->invocation, "this machine has several members; choose one with --member NAME");
    if (count == 1) STEP(own_member_name(site, name != NULL ? name : member->name, member));
    if (count == 1 && own_member_has(member, KEY_FILE)) return COMMAND_DONE;
    return site_refuse(
        site, STATUS_NOT_FOUND,
        "this machine has no such member; run this where the member is, or make one: credimus setup member ADDRESS");
}

int own_member_ask(const struct site *site, const struct own_member *member, const char *path,
                   struct reply *ret_reply) {
    struct client *client;
    STEP(client_open(site->invocation, member->directory.text, true, &client));
    int code = client_get(client, path, ret_reply);
    client_close(client);
    return code;
}

/* Making it. */

struct own_address {
    char whole[CONFIG_ADDRESS_BYTES];
    char host[CONFIG_ADDRESS_BYTES];
    uint16_t port;
};

static int own_member_take_address(const struct site *site, const char *text, struct own_address *ret_address) {
    struct authority_names names = {0};
    if (text == NULL)
        return command_misuse(site->invocation,
                              "missing: the ADDRESS by which hosts and other members reach this machine");
    STEP(joining_take_address(site->invocation, text, TESTNET_PORT_DEFAULT, ret_address->whole));
    MUST(config_address_split(ret_address->whole, ret_address->host, &ret_address->port));
    /* The host becomes an argument of other commands, where a leading hyphen would make it an option. */
    if (ret_address->host[0] != '-' && ticket_address_valid(ret_address->whole) &&
        authority_add_name(&names, ret_address->host) == STATUS_OK &&
        ret_address->port <= UINT16_MAX - TESTNET_API_PORT_OFFSET)
        return COMMAND_DONE;
    return command_misuse(site->invocation, "\"%.80s\" is not an address like alpha.example or 192.0.2.1:7100", text);
}

bool own_member_is_port_taken(unsigned port) {
    const struct sockaddr_in any = {.sin_family = AF_INET, .sin_port = htons((uint16_t)port)};
    const int yes = 1, door = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (door < 0) return false;
    (void)setsockopt(door, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
    bool is_taken = bind(door, (const struct sockaddr *)&any, sizeof any) != 0 && errno == EADDRINUSE;
    (void)close(door);
    return is_taken;
}

static int own_member_check_port(const struct site *site, unsigned port) {
    if (!own_member_is_port_taken(port)) return COMMAND_DONE;
    return site_refuse(site, STATUS_CONFLICT,
                       "port %u is in use here; give the address another port, as in HOST:7200", port);
}

/* The name goes into the certificate and into every line. It is no error, since only others need to know it. */
static void own_member_doubt_name(const struct site *site, const char *host) {
    struct addrinfo *found;
    if (site->root[0] != '\0') return;
    if (getaddrinfo(host, NULL, NULL, &found) == 0)
        freeaddrinfo(found);
    else
        (void)printf(
            "warning: this machine finds no address for %s; if that is mistyped, start over with `credimus setup undo member`\n",
            host);
}

int own_member_create(struct site *site, struct own_member *member, const char *address, bool is_hidden) {
    char listen[32], api[32];
    struct own_address own = {0};
    const char *directory = member->directory.text;
    if (own_member_has(member, KEY_FILE)) return COMMAND_DONE;
    STEP(own_member_take_address(site, address, &own));
    unsigned api_port = own.port + (unsigned)TESTNET_API_PORT_OFFSET;
    STEP(own_member_check_port(site, own.port));
    STEP(own_member_check_port(site, api_port));
    /* A name may have addresses of both families, and [::] takes both. */
    const char *any = own.host[strspn(own.host, "0123456789.")] == '\0' ? "0.0.0.0" : "[::]";
    (void)snprintf(listen, sizeof listen, "%s:%u", any, own.port);
    (void)snprintf(api, sizeof api, "%s:%u", any, api_port);
    STEP(site_make_folder(site, directory, "credimus"));
    STEP(site_call(site, &command_member_new,
                   is_hidden ? WORDS(directory, "--listen", listen, "--api", api, "--no-address")
                             : WORDS(directory, "--listen", listen, "--api", api, "--address", own.whole)));
    (void)printf("made the member %s in %s\n", member->name, directory);
    own_member_doubt_name(site, own.host);
    return COMMAND_DONE;
}

/* It lasts as long as it can, since the member renews it only while it runs and has the authority's key. */
static int own_member_certify(struct site *site, struct own_member *member, const char *address) {
    struct own_address own = {0};
    if (own_member_has(member, STARTED_FILE))
        return site_refuse(
            site, STATUS_CONFLICT,
            "%s runs without TLS, and its clients may rely on that. Run `credimus tls new %s HOST`, restart it, and try again",
            member->name, member->directory.text);
    STEP(own_member_take_address(site, address, &own));
    STEP(site_call(site, &command_tls_new, WORDS(member->directory.text, own.host, "--days", "3650")));
    site_note(site, "made a TLS authority, and a certificate for %s\n", own.host);
    return own_member_load(site, member);
}

static int own_member_read(const struct site *site, const struct own_member *member, const char *file,
                           char ret_pem[AUTHORITY_PEM_BYTES], size_t *ret_bytes) {
    struct config_detail detail;
    if (file_read(own_member_file(member, file).text, false, ret_pem, AUTHORITY_PEM_BYTES, ret_bytes, &detail) ==
        STATUS_OK)
        return COMMAND_DONE;
    return site_refuse(site, STATUS_NOT_FOUND,
                       "%s. A line needs the member's own TLS authority: credimus tls new %s HOST", detail.text,
                       member->directory.text);
}

/* Where others reach the API: at the first name of its certificate. */
static int own_member_locate(const struct site *site, const struct own_member *member, struct own_address *ret_api) {
    char pem[AUTHORITY_PEM_BYTES];
    struct authority_names names = {0};
    size_t bytes = 0;
    STEP(own_member_read(site, member, TLS_CERTIFICATE_FILE, pem, &bytes));
    authority_add_names_of(&names, slice_of(pem, bytes));
    MUST(config_address_split(member->config.api, ret_api->host, &ret_api->port));
    bool is_local = strncmp(ret_api->host, "127.", 4) == 0 || strcmp(ret_api->host, "::1") == 0;
    memcpy(ret_api->host, names.names[0], AUTHORITY_NAME_BYTES);
    (void)snprintf(ret_api->whole, sizeof ret_api->whole, strchr(names.names[0], ':') != NULL ? "[%s]:%u" : "%s:%u",
                   names.names[0], ret_api->port);
    if (!is_local && ticket_address_valid(ret_api->whole)) return COMMAND_DONE;
    return site_refuse(
        site, STATUS_CONFLICT,
        "no other machine can reach the API of %s. Set \"api\" in its config.json to 0.0.0.0:%u, run `credimus tls new %s HOST`, and restart it",
        member->name, ret_api->port, member->directory.text);
}

static int own_member_check_address(const struct site *site, const struct own_member *member, const char *address) {
    struct own_address api = {0}, given = {0};
    STEP(own_member_locate(site, member, &api));
    if (address == NULL) return COMMAND_DONE;
    STEP(own_member_take_address(site, address, &given));
    if (strcmp(api.host, given.host) == 0) return COMMAND_DONE;
    return site_refuse(
        site, STATUS_CONFLICT,
        "%s is set up at %s, and was left so. To move it, use `credimus member move` and `credimus tls new`; to start over, `credimus setup undo member`",
        member->name, api.host);
}

static void own_member_print_backup(const struct site *site, const struct own_member *member) {
    const struct site_path file = site_path(site, "/var/backups/credimus/%s.tar", member->name);
    (void)printf("it is backed up daily to %s; copy that to another machine\n", file.text);
    if (!site_has(file.text))
        site_note(site, "the first backup comes within half an hour, or with: systemctl start credimus-backup@%s\n",
                  member->name);
}

int own_member_enable(struct site *site, const struct own_member *member) {
    if (!site_ask(site, WORDS("systemctl", "is-enabled", member->unit)))
        STEP(site_systemctl(site, WORDS("enable", "--now", SITE_CHECK_TIMER)));
    STEP(site_systemctl(site, WORDS("enable", "--now", member->unit)));
    STEP(site_systemctl(site, WORDS("enable", "--now", member->timer)));
    if (site->root[0] == '\0') own_member_print_backup(site, member);
    return host_spare_members(site);
}

/* A member that has run keeps its history, since somebody may rely on it. */
static int own_member_bound_history(const struct site *site, const struct own_member *member) {
    const struct retention retention = {RETAIN_SECONDS, UINT64_C(86400) * OWN_MEMBER_RETAIN_DAYS};
    struct config_detail detail;
    if (own_member_has(member, STARTED_FILE) || member->config.lines[CONFIG_RETAIN] != 0 ||
        site_has(member->config.ledger_path))
        return COMMAND_DONE;
    return site_check(site, node_config_save_retain(&member->config, retention, &detail), &detail);
}

int own_member_start(struct site *site, struct own_member *member, const char *address) {
    STEP(own_member_load(site, member));
    STEP(own_member_bound_history(site, member));
    STEP(config_has_tls(&member->config) ? own_member_check_address(site, member, address)
                                         : own_member_certify(site, member, address));
    return own_member_enable(site, member);
}

/* Its tickets. */

/* `ret_until_us` is 0 if it has no such token that is valid, and UINT64_MAX if that does not expire. */
static int own_member_find_token(const struct site *site, const struct own_member *member, const char *token,
                                 uint64_t *ret_until_us) {
    struct config_detail detail;
    struct token_table table;
    STEP(site_check(site, token_file_load(own_member_file(member, TOKENS_FILE).text, &table, &detail), &detail));
    *ret_until_us = 0;
    for (const struct api_token *at = table.at; at != NULL && at < table.at + table.count; at++)
        if (strcmp(at->name, token) == 0 && token_state_at(at, command_wall_us()) == TOKEN_VALID)
            *ret_until_us = at->expires_us != 0 ? at->expires_us : UINT64_MAX;
    free(table.at);
    return COMMAND_DONE;
}

int own_member_revoke(struct site *site, const struct own_member *member, const char *token) {
    uint64_t until_us = 0;
    STEP(own_member_find_token(site, member, token, &until_us));
    if (until_us == 0) return COMMAND_DONE;
    STEP(site_call(site, &command_token_revoke, WORDS(member->directory.text, token)));
    (void)printf("revoked the token %s, so the line that has it works no more\n", token);
    return COMMAND_DONE;
}

int own_member_issue(struct site *site, const struct own_member *member, const char *token, const char *const *terms,
                     const char *lifetime, struct ticket *ticket) {
    char pem[AUTHORITY_PEM_BYTES];
    struct own_address api = {0};
    size_t bytes = 0;
    const char *peer = member->config.peers[member->config.member];
    STEP(own_member_locate(site, member, &api));
    STEP(own_member_read(site, member, TLS_AUTHORITY_FILE, pem, &bytes));
    if (!authority_unwrap(slice_of(pem, bytes), ticket->authority, sizeof ticket->authority,
                          &ticket->authority_bytes))
        return site_refuse(site, STATUS_BAD_FORMAT, "%s is not a certificate from `credimus tls new`",
                           own_member_file(member, TLS_AUTHORITY_FILE).text);
    ticket->chain = member->config.chain;
    ticket->place = (uint16_t)member->config.member;
    memcpy(ticket->api, api.whole, sizeof ticket->api);
    if (ticket_address_valid(peer)) memcpy(ticket->peer, peer, sizeof ticket->peer);
    STEP(own_member_revoke(site, member, token));
    STEP(site_call(
        site, &command_token_add,
        WORDS(member->directory.text, token, terms[0], terms[1], terms[2], terms[3], "--expires", lifetime)));
    MUST(bytes_from_hex(slice_of(site->said, CONFIG_TOKEN_CHARACTERS), ticket->key, KEY_BYTES));
    site_note(site, "added the token %s, which lasts %s\n", token, lifetime);
    return COMMAND_DONE;
}

int own_member_offer(struct site *site, const struct own_member *member, const char *lifetime) {
    char text[TICKET_TEXT_BYTES];
    struct ticket ticket = {.kind = TICKET_HOST};
    memcpy(ticket.name, member->name, sizeof ticket.name);
    STEP(own_member_issue(site, member, OWN_HOSTS_TOKEN, WORDS("--role", "enrol", "--topics", TOPIC_THREATS),
                          lifetime, &ticket));
    ticket_put(&ticket, text);
    (void)printf(
        "\nOn each of your hosts, this one too, run `credimus setup host` and paste this line. Keep it secret.\n"
        "They must reach %s. For a new line, run `credimus setup member`.\n%s%s\n",
        ticket.api, site->is_brief ? "" : "\n", text);
    return COMMAND_DONE;
}

/* setup member */

enum { OPTION_MEMBER = SITE_OPTIONS, OPTION_NAT, OPTION_EXPIRES, OPTION_PUBLIC_LISTS, OPTION_KEEP_LINE };

static const struct option_spec own_member_options[] = {
    SITE_OPTION,
    {"member", "NAME", "the member's name (default: this machine's member, or the first label of ADDRESS)", 0},
    OWN_NAT_OPTION,
    {"expires", "TIME", "how long the line for hosts works (default 1h)", 0},
    {"public-lists", NULL, "also block what two of some public lists of attackers have; a terminal asks", 0},
    {"keep-line", NULL, "leave a line for hosts that is still valid as it is, and print no new one", 0},
    {0},
};

static int own_member_choose(const struct site *site, const char *address, struct own_member *member) {
    const char *name = option_text(site->invocation, OPTION_MEMBER, NULL);
    if (name != NULL) return own_member_name(site, name, member);
    if (own_member_count(site, member->name) > 0) return own_member_find(site, NULL, member);
    for (size_t i = 0; address != NULL && i < TICKET_NAME_BYTES_MAX && i < strcspn(address, "."); i++)
        member->name[i] = (char)tolower((unsigned char)address[i]);
    return own_member_name(site, ticket_name_valid(member->name) ? member->name : "first", member);
}

static int own_member_found(struct site *site, const struct own_member *member) {
    char card[CARD_BYTES];
    const struct site_path file = site_scratch(site, "group.json");
    STEP(site_call(site, &command_member_card, WORDS(member->directory.text)));
    (void)snprintf(card, sizeof card, "%.*s", (int)strcspn(site->said, "\n"), site->said);
    STEP(site_call(site, &command_group_new, WORDS(file.text, card, "--name", member->name)));
    STEP(site_call(site, &command_member_join, WORDS(member->directory.text, file.text)));
    site_note(site, "founded a group of one; `credimus setup invite` lets others in\n");
    return COMMAND_DONE;
}

/* Valid or not. */
static bool own_member_has_token(const struct own_member *member, const char *name) {
    struct config_detail detail;
    struct token_table table;
    bool has_it = false;
    if (token_file_load(own_member_file(member, TOKENS_FILE).text, &table, &detail) != STATUS_OK) return false;
    for (uint32_t i = 0; i < table.count; i++) has_it |= strcmp(table.at[i].name, name) == 0;
    free(table.at);
    return has_it;
}

/* No browser may trust the member's authority, which could vouch for any site. Through a tunnel, SSH vouches for the member. */
static int own_member_print_page(const struct site *site, const struct own_member *member) {
    struct own_address api = {0};
    char token[TOKEN_NAME_BYTES_MAX + 1] = "browser";
    const char *bound = member->config.api;
    STEP(own_member_locate(site, member, &api));
    for (unsigned number = 2; own_member_has_token(member, token); number++)
        (void)snprintf(token, sizeof token, "browser-%u", number);
    if (strncmp(bound, "0.0.0.0:", 8) == 0 || strncmp(bound, "[::]:", 5) == 0) bound = "127.0.0.1:";
    site_note(site, "its page is at https://%s/; a browser can't check its certificate there\n", api.whole);
    (void)printf("for its page, run `ssh -L %u:%.*s:%u %s`, open https://localhost:%u/ and let the browser go on\n"
                 "to sign in there, paste what this prints: credimus token add %s --role write\n",
                 api.port, (int)(strrchr(bound, ':') - bound), bound, api.port, api.host, api.port, token);
    site_print_notifying(site);
    return COMMAND_DONE;
}

static int own_member_set_up(struct site *site, void *work) {
    const struct invocation *invocation = site->invocation;
    struct own_member *member = work;
    const char *address = invocation->arguments_count > 0 ? invocation->arguments[0] : NULL;
    const char *lifetime = option_text(invocation, OPTION_EXPIRES, "1h");
    uint64_t lifetime_us;
    if (options_duration(lifetime, &lifetime_us) != STATUS_OK)
        return command_misuse(invocation, OPTIONS_DURATION_REFUSAL, "expires", lifetime);
    STEP(own_member_choose(site, address, member));
    /* A slip is refused before the owner has read through the question. */
    if (!own_member_has(member, KEY_FILE)) STEP(own_member_take_address(site, address, &(struct own_address){0}));
    bool is_given = option_given(invocation, OPTION_PUBLIC_LISTS);
    /* Only the first run asks. */
    bool is_agreed =
        !is_given && !own_member_has_token(member, OWN_HOSTS_TOKEN) && public_lists_are_wanted(site, member);
    if (is_given || is_agreed) STEP(public_lists_check(site, member, is_given));
    STEP(own_member_create(site, member, address, option_given(invocation, OPTION_NAT)));
    if (own_member_has(member, CONFIG_FILE))
        (void)printf("the member %s is set up already, and stays as it is\n", member->name);
    else
        STEP(own_member_found(site, member));
    STEP(own_member_start(site, member, address));
    if (is_given || is_agreed) STEP(public_lists_turn_on(site, member));
    STEP(own_member_print_page(site, member));
    uint64_t until_us = 0;
    if (option_given(invocation, OPTION_KEEP_LINE))
        STEP(own_member_find_token(site, member, OWN_HOSTS_TOKEN, &until_us));
    if (until_us == 0) return own_member_offer(site, member, lifetime);
    (void)printf("the line for hosts stays valid until %s\n",
                 until_us == UINT64_MAX ? "it is revoked"
                                        : rfc3339_put(until_us, RFC3339_SECONDS, (char[RFC3339_BYTES]){0}));
    return COMMAND_DONE;
}

static int own_member_run(const struct invocation *invocation) {
    return site_run(invocation, own_member_set_up, sizeof(struct own_member));
}

const struct command command_setup_member = {
    .name = "setup member",
    .arguments = "[ADDRESS]",
    .help = "Start a member as a group of one, and print its hosts' line",
    .more =
        "ADDRESS is the name or address by which hosts and other members reach this machine. "
        "Members use port 7100, or the one after a colon, and hosts the port 1000 above it, with TLS.\n"
        "If the machine has a member already, this only starts it, and prints a new line in place of the last one. "
        "--public-lists works then too; without it or a yes at the terminal, nothing is downloaded.",
    .options = own_member_options,
    .arguments_max = 1,
    .run = own_member_run,
};
