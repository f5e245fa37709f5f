/* credimus setup host. Nothing is written before the member has answered as the line says, and the follower, which drops
 * packets, starts only after its allow list is there. */
#include "cmd/setup/host.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/check.h"
#include "cmd/client/client.h"
#include "cmd/client/local.h"
#include "cmd/client/succession.h"
#include "cmd/options.h"
#include "cmd/report/courier.h"
#include "cmd/report/redirect.h"
#include "cmd/setup/own_addresses.h"
#include "cmd/setup/reporting.h"
#include "cmd/setup/spared.h"
#include "cmd/setup/test_ban.h"
#include "crypto/sha256.h"
#include "follow/stored.h"
#include "home/group_file.h"
#include "home/keys.h"
#include "node/authority.h"

/* packaging/debian/credimus.postrm removes the same. */
#define HOST_FOLDER    "/etc/credimus/host"
#define HOST_TOKEN     HOST_FOLDER "/token"
#define HOST_GENESIS   HOST_FOLDER "/genesis.json"
#define HOST_AUTHORITY HOST_FOLDER "/member.crt"
#define HOST_ALLOW     "/etc/credimus/allow"
#define HOST_ALLOWED   HOST_ALLOW "/setup"
#define HOST_SETTINGS  LOCAL_HOST_SETTINGS
#define HOST_UNIT      TEST_BAN_UNIT
#define HOST_TABLE     TEST_BAN_TABLE
#define HOST_USER      "credimus-follow"
#define HOST_NOTICE    "# Written by `credimus setup host`, and removed by `credimus setup undo host`.\n"
/* With this length a host gets what release 0.3 gave: no connection is spared but those with a member. */
#define HOST_FIRST_LENGTH "14d"

#define HOST_LENGTH_MAX_US (UINT64_C(14) * 86400 * 1000000)
enum { HOST_TEXT_BYTES = 1 << 16, HOST_LENGTH_BYTES = 24 };
enum { OPTION_NAME = 1, OPTION_FOR, OPTION_REPLACE, OPTION_MEND };

static const struct option_spec host_options[] = {
    SITE_OPTION,
    {"name", "NAME", "the name of this host's token at the member (default: the host's name)", 0},
    {"for", "TIME",
     "how long a ban lasts, up to 14d (default: as before, or auto: an hour, then a day, then 14 days)", 0},
    {"replace", NULL, "take the place of this host's earlier member, and of a host's token of the same name", 0},
    {"mend", NULL, "only attach to fail2ban's jails again; needs no line and no member", 0},
    {0},
};

struct host_setup {
    struct ticket ticket;
    bool has_line;     /* otherwise the ticket is made from the earlier settings, and has no token */
    bool is_set_up;    /* by an earlier run */
    bool is_new_group; /* the follower's stored list is of another group */
    bool is_new_member;
    bool spares;
    char length[HOST_LENGTH_BYTES];
    struct client *client;
    struct genesis genesis;
    struct succession succession;
    struct text allowed;
    json_t *declared;
    char name[TOKEN_NAME_BYTES_MAX + 1];
    char token[CONFIG_TOKEN_CHARACTERS + 2];
    char text[HOST_TEXT_BYTES];
};

static int host_take_name(const struct site *site, struct host_setup *host) {
    char own[256] = "";
    (void)gethostname(own, sizeof own - 1);
    own[strcspn(own, ".")] = '\0';
    for (char *at = own; *at != '\0'; at++) *at = (char)tolower((unsigned char)*at);
    const char *name = option_text(site->invocation, OPTION_NAME, own);
    if (!token_name_valid(name))
        return command_misuse(
            site->invocation,
            "\"%.80s\" can't name a token; give --name a lower-case letter, then up to %d such letters, digits and any of -_.@",
            name, TOKEN_NAME_BYTES_MAX - 1);
    memcpy(host->name, name, strlen(name) + 1);
    return COMMAND_DONE;
}

/* Empty if there is no such file. */
static int host_read(const struct site *site, struct host_setup *host, const char *path) {
    struct config_detail detail;
    size_t bytes = 0;
    enum status status = file_read(path, false, host->text, sizeof host->text - 1, &bytes, &detail);
    host->text[bytes] = '\0';
    return status == STATUS_NOT_FOUND ? COMMAND_DONE : site_check(site, status, &detail);
}

/* What an earlier run has left. */

/* What follows `key` in the text that was read last, up to one of `ends`. */
static void host_recall_value(const struct host_setup *host, const char *key, const char *ends, char *ret_value,
                              size_t capacity) {
    const char *at = strstr(host->text, key);
    if (at != NULL)
        (void)snprintf(ret_value, capacity, "%.*s", (int)strcspn(at + strlen(key), ends), at + strlen(key));
}

static bool host_length_valid(const char *length) {
    uint64_t length_us;
    return strcmp(length, "auto") == 0 ||
           (strlen(length) < HOST_LENGTH_BYTES && length[strspn(length, "0123456789.smhdw")] == '\0' &&
            options_duration(length, &length_us) == STATUS_OK && length_us >= 1000000 &&
            length_us <= HOST_LENGTH_MAX_US);
}

/* A host keeps the length of its bans and its rules, until --for names others. */
static int host_recall(const struct site *site, struct host_setup *host) {
    const char *given = option_text(site->invocation, OPTION_FOR, NULL);
    if (given != NULL && !host_length_valid(given))
        return command_misuse(site->invocation, "--for takes auto, or a time of at most 14d, such as 12h");
    STEP(host_read(site, host, site_path(site, HOST_SETTINGS).text));
    host->is_set_up = host->text[0] != '\0';
    if (host->is_set_up && strncmp(host->text, HOST_NOTICE, strlen(HOST_NOTICE)) != 0)
        return site_refuse(site, STATUS_CONFLICT,
                           HOST_SETTINGS " was written by hand; give that follower another name first");
    host_recall_value(host, "MEMBERS=https://", ",\n", host->ticket.api, sizeof host->ticket.api);
    host->spares = given != NULL ? strcmp(given, HOST_FIRST_LENGTH) != 0
                                 : !host->is_set_up || strstr(host->text, " --spare ") != NULL;
    STEP(host_read(site, host, site_path(site, REPORTING_SETTINGS).text));
    host_recall_value(host, " for=\"", "\"", host->length, sizeof host->length);
    if (given != NULL || !host_length_valid(host->length))
        (void)snprintf(host->length, sizeof host->length, "%s",
                       given != NULL  ? given
                       : host->spares ? "auto"
                                      : HOST_FIRST_LENGTH);
    return COMMAND_DONE;
}

/* The follower may have gone on with its member since. */
static bool host_earlier_chain(const struct site *site, struct host_setup *host, struct hash *ret_chain) {
    struct config_detail detail;
    if (genesis_load(site_path(site, HOST_GENESIS).text, &host->genesis, &detail) != STATUS_OK) return false;
    *ret_chain = stored_chain(site_path(site, LOCAL_HOST_STATE).text, &host->genesis);
    return true;
}

/* A host that is set up needs no line for the same member. */
static int host_take_ticket(const struct site *site, struct host_setup *host) {
    struct ticket *ticket = &host->ticket;
    STEP(host_read(site, host, site_path(site, HOST_AUTHORITY).text));
    bool is_known = ticket_address_valid(ticket->api) && host_earlier_chain(site, host, &ticket->chain) &&
                    authority_unwrap(slice_of_text(host->text), ticket->authority, sizeof ticket->authority,
                                     &ticket->authority_bytes);
    host->has_line = true;
    return is_known ? site_offer_ticket(site, TICKET_HOST, ticket, &host->has_line)
                    : site_take_ticket(site, TICKET_HOST, ticket);
}

/* A line must not turn a host over to somebody else unasked. Whoever answers under the same authority is the same member, also
 * with a new genesis, as after a restore. */
static int host_check_earlier(const struct site *site, struct host_setup *host) {
    char pem[AUTHORITY_PEM_BYTES];
    struct hash chain;
    host->is_new_group = host_earlier_chain(site, host, &chain) && !hash_equal(&chain, &host->ticket.chain);
    STEP(host_read(site, host, site_path(site, HOST_AUTHORITY).text));
    size_t bytes = authority_wrap(slice_of(host->ticket.authority, host->ticket.authority_bytes), pem);
    host->is_new_member = host->text[0] == '\0' ? host->is_new_group
                                                : strlen(host->text) != bytes || memcmp(host->text, pem, bytes) != 0;
    if (!host->is_new_member || option_given(site->invocation, OPTION_REPLACE)) return COMMAND_DONE;
    return site_refuse(site, STATUS_CONFLICT,
                       "this host is set up for another %s, and was left so; to change over, add --replace",
                       host->is_new_group ? "group" : "member");
}

/* Enrolling. */

static int host_post(const struct site *site, struct host_setup *host, struct client *client, bool is_plain,
                     struct reply *ret_reply) {
    char path[128], digits[2 * HASH_BYTES + 1];
    struct config_detail detail;
    struct hash hash;
    sha256_of(slice_of(host->token, CONFIG_TOKEN_CHARACTERS), &hash);
    bytes_to_hex(hash.bytes, HASH_BYTES, digits);
    (void)snprintf(path, sizeof path, "/v1/hosts/%s", host->name);
    json_t *json =
        json_pack("{s:s, s:O*, s:o*}", "sha256", digits, "addresses", is_plain ? NULL : host->declared, "replace",
                  !is_plain && option_given(site->invocation, OPTION_REPLACE) ? json_true() : NULL);
    size_t bytes = json_dumpb(json, host->text, sizeof host->text, 0);
    json_decref(json);
    return site_check(site,
                      client_call(client, path, slice_of(host->text, bytes), "application/json", ret_reply, &detail),
                      &detail);
}

/* The words are the member's. */
static void host_print_plainly(const char *text) {
    for (size_t i = 0; text != NULL && text[i] != '\0' && i < 200; i++)
        (void)putchar(text[i] >= ' ' && text[i] < 127 ? text[i] : '?');
}

static void host_print_declared(const json_t *answer) {
    const json_t *taken = json_object_get(answer, "addresses"), *refused = json_object_get(answer, "refused");
    if (taken == NULL)
        (void)printf(
            "the member's release keeps no addresses of hosts, so only this host spares them; upgrade the member, and run this again with a line\n");
    for (size_t i = 0; i < json_array_size(taken); i++) {
        (void)fputs(i == 0 ? "never blocked on any of your hosts: " : ", ", stdout);
        host_print_plainly(json_string_value(json_array_get(taken, i)));
    }
    if (json_array_size(taken) > 0) (void)putchar('\n');
    for (size_t i = 0; i < json_array_size(refused); i++) {
        (void)fputs("spared by this host only: ", stdout);
        host_print_plainly(reply_text(json_array_get(refused, i), "address", ""));
        (void)fputs(", since the member says: ", stdout);
        host_print_plainly(reply_text(json_array_get(refused, i), "detail", ""));
        (void)putchar('\n');
    }
}

/* A member of release 0.3 takes nothing but the hash. */
static int host_register(const struct site *site, struct host_setup *host, struct client *client) {
    struct reply reply;
    STEP(host_post(site, host, client, false, &reply));
    if (reply.status == 400 || reply.status == 413) {
        reply_free(&reply);
        STEP(host_post(site, host, client, true, &reply));
    }
    int code = COMMAND_DONE;
    if (reply.status == 409)
        code = site_refuse(
            site, STATUS_CONFLICT,
            "the member has a token called %s already. Choose another --name, add --replace if it was this host's, or revoke it there: credimus token revoke /var/lib/credimus/%s %s",
            host->name, host->ticket.name, host->name);
    else if (reply.status != 200)
        code = client_refuse(site->invocation, &reply);
    else
        host_print_declared(reply.json);
    reply_free(&reply);
    return code;
}

/* Whether the member takes a token of this host's or the line's. `ret_name` may be NULL. */
static bool host_is_known_by(const struct site *site, const struct host_setup *host, const char *token,
                             char ret_name[TOKEN_NAME_BYTES_MAX + 1]) {
    struct config_detail detail;
    struct client *client;
    struct reply reply;
    if (site_dial(site, &host->ticket, token, &client, &detail) != STATUS_OK) return false;
    bool is_answered = client_call(client, "/v1/token", slice_of(NULL, 0), NULL, &reply, &detail) == STATUS_OK;
    bool is_taken = is_answered && reply.status == 200;
    if (is_taken && ret_name != NULL)
        (void)snprintf(ret_name, TOKEN_NAME_BYTES_MAX + 1, "%s", reply_text(reply.json, "name", ""));
    if (is_answered) reply_free(&reply);
    client_close(client);
    return is_taken;
}

#define HOST_NEW_LINE "run `credimus setup member` at the member"

static int host_register_by_line(const struct site *site, struct host_setup *host) {
    struct client *client;
    STEP(site_meet(site, &host->ticket, NULL, "this line has expired or was replaced; for a new one, " HOST_NEW_LINE,
                   &client));
    int code = host_register(site, host, client);
    client_close(client);
    return code;
}

/* Only a line's token may declare addresses, so a host that was broken into can't shield its attacker. */
static int host_declare_again(const struct site *site, struct host_setup *host) {
    struct config_detail detail;
    (void)printf("this host has its token already, and keeps it\n");
    if (host->has_line && token_name_valid(host->name) && host_is_known_by(site, host, NULL, NULL)) {
        STEP(site_check(site, token_load(site_path(site, HOST_TOKEN).text, host->token, &detail), &detail));
        return host_register_by_line(site, host);
    }
    (void)printf(
        "the member keeps the addresses that this host has declared before; to declare others takes a new line\n");
    return COMMAND_DONE;
}

/* A token that the member still takes is kept. No other member gets to see it. */
static int host_enrol(const struct site *site, struct host_setup *host) {
    const struct site_path token = site_path(site, HOST_TOKEN);
    if (!host->is_new_member && host_is_known_by(site, host, token.text, host->name)) {
        STEP(host_declare_again(site, host));
    } else if (host->has_line) {
        STEP(host_take_name(site, host));
        token_draw(host->token);
        STEP(host_register_by_line(site, host));
        (void)printf("the member %s has added the token %s for this host\n", host->ticket.name, host->name);
        host->token[CONFIG_TOKEN_CHARACTERS] = '\n';
        STEP(site_write(site, token.text, host->token, HOST_USER));
    }
    return site_meet(site, &host->ticket, token.text,
                     "the member takes this host's token no more; for a new line, " HOST_NEW_LINE, &host->client);
}

static int host_pin(const struct site *site, struct host_setup *host) {
    char *text;
    STEP(host_read(site, host, site_scratch(site, SITE_AUTHORITY_FILE).text));
    STEP(site_write(site, site_path(site, HOST_AUTHORITY).text, host->text, NULL));
    host->succession.invocation = site->invocation;
    host->succession.client = host->client;
    STEP(succession_trust_file(&host->succession, true, &text));
    int code = site_write(site, site_path(site, HOST_GENESIS).text, text, NULL);
    free(text);
    return code;
}

/* Blocking and reporting. */

static int host_find_addresses(const struct site *site, struct host_setup *host) {
    STEP(host_read(site, host, site_path(site, HOST_ALLOWED).text));
    host->declared = own_addresses_put(site,
                                       host->text[0] != '\0' ? host->text
                                                             : HOST_NOTICE
                                           "# Put your own entries into other files of this folder.\n127.0.0.0/8\n",
                                       host->ticket.api, &host->allowed);
    text_put(&host->allowed, "", 1);
    CHECK(!host->allowed.failed);
    return COMMAND_DONE;
}

static int host_block(struct site *site, struct host_setup *host) {
    const char *root = site->root;
    struct text settings = {0};
    STEP(site_write(site, site_path(site, HOST_ALLOWED).text, host->allowed.data, NULL));
    text_format(&settings, HOST_NOTICE "MEMBERS=https://%s,%s" HOST_TOKEN "\n", host->ticket.api, root);
    text_format(&settings, "GENESIS=%s" HOST_GENESIS "\n", root);
    text_format(&settings, "OPTIONS=--nftables --own --ca %s" HOST_AUTHORITY, root);
    text_format(&settings, " --allow %s" HOST_ALLOW, root);
    if (host->spares) {
        text_put_text(&settings, " --log-changes");
        spared_put_connections(site, &settings);
    }
    spared_put_members(site, &settings);
    text_put(&settings, "\n", 2);
    CHECK(!settings.failed);
    int code = site_write(site, site_path(site, HOST_SETTINGS).text, settings.data, NULL);
    text_free(&settings);
    STEP(code);
    if (host->is_new_group || host->is_new_member) {
        STEP(site_systemctl(site, WORDS("stop", HOST_UNIT)));
        STEP(site_systemctl(site, WORDS("clean", "--what=state", HOST_UNIT)));
    }
    STEP(site_systemctl(site, WORDS("enable", HOST_UNIT)));
    return site_systemctl(site, WORDS("restart", HOST_UNIT));
}

/* Where the options lack the members' ports, the end of their line; otherwise NULL. */
static const char *host_unspared_end(const char *settings) {
    const char *line = strstr(settings, "\nOPTIONS=--nftables --own ");
    if (line == NULL || strncmp(settings, HOST_NOTICE, strlen(HOST_NOTICE)) != 0 ||
        strstr(line, " --spare-port") != NULL || strstr(line, " --nftables-table") != NULL)
        return NULL;
    const char *end = line + 1 + strcspn(line + 1, "\r\n");
    return end[-1] != '\\' ? end : NULL;
}

int host_spare_members(struct site *site) {
    const struct site_path path = site_path(site, HOST_SETTINGS);
    char earlier[LOCAL_SETTINGS_BYTES];
    struct config_detail detail;
    struct text settings = {0};
    size_t bytes;
    if (file_read(path.text, false, earlier, sizeof earlier - 1, &bytes, &detail) != STATUS_OK) return COMMAND_DONE;
    earlier[bytes] = '\0';
    const char *end = host_unspared_end(earlier);
    if (end == NULL) return COMMAND_DONE;
    text_put(&settings, earlier, (size_t)(end - earlier));
    spared_put_members(site, &settings);
    text_put(&settings, end, strlen(end) + 1);
    CHECK(!settings.failed);
    bool is_changed = strcmp(settings.data, earlier) != 0;
    int code = site_write(site, path.text, settings.data, NULL);
    text_free(&settings);
    STEP(code);
    return is_changed ? site_systemctl(site, WORDS("try-restart", HOST_UNIT)) : COMMAND_DONE;
}

static int host_report(struct site *site, struct host_setup *host, struct reporting *ret_reporting) {
    (void)snprintf(host->text, sizeof host->text,
                   "credimus[actname=" JAILS_ACTION ", member=\"https://%s\", token=\"%s" HOST_TOKEN
                   "\", for=\"%s\", options=\"--ca %s" HOST_AUTHORITY "\"]",
                   host->ticket.api, site->root, host->length, site->root);
    return reporting_attach(site, HOST_NOTICE, host->text, ret_reporting);
}

/* After fail2ban has the new name, so that nothing more is spooled for the old one. */
static int host_move_spools(const struct site *site, const struct host_setup *host) {
    char member[CONFIG_ADDRESS_BYTES + 8];
    struct config_detail detail;
    uint64_t lines;
    (void)snprintf(member, sizeof member, "https://%s", host->ticket.api);
    enum status status = redirect_spools(site_path(site, COURIER_SPOOL_OF_ROOT).text,
                                         site_path(site, HOST_TOKEN).text, member, &lines, &detail);
    if (lines > 0)
        (void)printf("what has waited for the member's earlier address now goes to %s: %" PRIu64 " in all\n", member,
                     lines);
    return site_check(site, status, &detail);
}

static void host_print_way_back(const struct host_setup *host) {
    if (strcmp(host->length, "auto") == 0)
        (void)printf("a ban lasts an hour on all your hosts, the next one a day, and then 14 days\n");
    else
        (void)printf("a ban lasts %s on all your hosts; `credimus setup host --for auto` begins with an hour\n",
                     host->length);
    (void)fputs("Locked out? Keep this where you can read it without this host:\n"
                "  on any of your machines:  credimus unban ADDRESS\n"
                "  if that does not help:    credimus why ADDRESS\n"
                "  while the member is away: echo ADDRESS >>" HOST_ALLOW "/mine\n"
                "  to stop all blocking:     systemctl stop " HOST_UNIT "; nft delete table inet " HOST_TABLE "\n"
                "  the whole page:           ",
                stdout);
    (void)puts(site_installed("share/doc/credimus/docs/use/locked-out.md").text);
}

static int host_mend(struct site *site, struct host_setup *host) {
    struct reporting reporting;
    if (!ticket_address_valid(host->ticket.api))
        return site_refuse(site, STATUS_NOT_FOUND, "this machine is not set up as a host; run `credimus setup host`");
    STEP(host_spare_members(site));
    STEP(host_report(site, host, &reporting));
    if (reporting.gap != NULL) (void)printf("%s\n", reporting.gap);
    return COMMAND_DONE;
}

/* The way back is printed before anything can fail that leaves the host blocking. */
static int host_take_steps(struct site *site, struct host_setup *host) {
    struct reporting reporting;
    STEP(host_recall(site, host));
    if (option_given(site->invocation, OPTION_MEND)) return host_mend(site, host);
    STEP(host_take_ticket(site, host));
    STEP(host_check_earlier(site, host));
    STEP(host_find_addresses(site, host));
    STEP(host_enrol(site, host));
    STEP(host_pin(site, host));
    STEP(host_block(site, host));
    int code = host_report(site, host, &reporting);
    if (code == COMMAND_DONE) code = host_move_spools(site, host);
    if (code == COMMAND_DONE && site->root[0] == '\0') code = test_ban_run(site, host->client, reporting.jail);
    host_print_way_back(host);
    STEP(code);
    (void)printf("this host is set up with the member %s; to take it back: credimus setup undo host\n",
                 host->has_line ? host->ticket.name : host->ticket.api);
    if (reporting.gap != NULL) (void)printf("but %s\n", reporting.gap);
    return COMMAND_DONE;
}

static int host_set_up(struct site *site, void *work) {
    struct host_setup *host = work;
    int code = host_take_steps(site, host);
    client_close(host->client);
    text_free(&host->allowed);
    json_decref(host->declared);
    return code;
}

static int host_run(const struct invocation *invocation) {
    return site_run(invocation, host_set_up, sizeof(struct host_setup));
}

static int host_unblock(struct site *site) {
    STEP(site_systemctl(site, WORDS("disable", "--now", HOST_UNIT)));
    if (site_ask(site, WORDS("nft", "delete", "table", "inet", HOST_TABLE)))
        (void)printf("deleted the table inet " HOST_TABLE ", so nothing is blocked\n");
    else if (!site_ask(site, WORDS("nft", "--version")))
        (void)printf("left to you: nft delete table inet " HOST_TABLE "\n");
    (void)site_ask(site, WORDS("systemctl", "clean", "--what=state", HOST_UNIT));
    return COMMAND_DONE;
}

/* The folder goes last, so that a run that fails can be repeated. */
int host_undo(struct site *site) {
    static const char *const files[] = {HOST_SETTINGS, HOST_ALLOWED,   HOST_TOKEN,
                                        HOST_GENESIS,  HOST_AUTHORITY, HOST_FOLDER};
    if (!site_has(site_path(site, HOST_FOLDER).text)) {
        (void)printf("this machine is not set up as a host, so nothing was changed\n");
        return COMMAND_DONE;
    }
    STEP(host_unblock(site));
    STEP(reporting_detach(site));
    for (size_t i = 0; i < sizeof files / sizeof *files; i++)
        STEP(site_remove(site, site_path(site, "%s", files[i]).text));
    (void)printf("at the member, end this host's token too: credimus token revoke MEMBER_DIR NAME\n");
    return COMMAND_DONE;
}

const struct command command_setup_host = {
    .name = "setup host",
    .arguments = "[LINE]",
    .help = "Make this host report fail2ban's bans and block the list",
    .more =
        "LINE is from `credimus setup member`. It holds a secret, which as an argument would show in `ps` and the shell's history; "
        "without it, the line is read from standard input. A host that is set up needs none.\n"
        "The host gets a token of its own. It attaches to fail2ban's jails, starts the follower, and proves the whole way with a test ban.",
    .options = host_options,
    .arguments_max = 1,
    .is_main = true,
    .run = host_run,
};
