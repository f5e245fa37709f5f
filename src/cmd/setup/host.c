/* credimus setup host. Nothing is written before the member has answered as the line says, and the follower, which drops
 * packets, starts only after its allow list is there. */
#include "cmd/setup/host.h"

#include <ctype.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/check.h"
#include "cmd/client/client.h"
#include "cmd/operate/authority.h"
#include "cmd/options.h"
#include "cmd/setup/own_addresses.h"
#include "crypto/sha256.h"
#include "home/group_file.h"
#include "home/keys.h"

/* packaging/debian/credimus.postrm removes the same. */
#define HOST_FOLDER    "/etc/credimus/host"
#define HOST_TOKEN     HOST_FOLDER "/token"
#define HOST_GENESIS   HOST_FOLDER "/genesis.json"
#define HOST_AUTHORITY HOST_FOLDER "/member.crt"
#define HOST_ALLOW     "/etc/credimus/allow"
#define HOST_ALLOWED   HOST_ALLOW "/setup"
#define HOST_SETTINGS  "/etc/credimus/lists/nftables.env"
#define HOST_UNIT      "credimus-follow@nftables"
#define HOST_JAIL      "/etc/fail2ban/jail.d/credimus.conf"
#define HOST_TABLE     "credimus_threats"
#define HOST_USER      "credimus-follow"
#define HOST_NOTICE    "# Written by `credimus setup host`, and removed by `credimus setup undo host`.\n"

enum { HOST_TEXT_BYTES = 1 << 16, HOST_PATIENCE_MS = 3000, HOST_PAUSE_MS = 100 };
enum { OPTION_NAME = 1 };

static const struct option_spec host_options[] = {
    SITE_OPTION,
    {"name", "NAME", "the name of this host's token at the member (default: the host's name)", 0},
    {0},
};

struct host_setup {
    struct ticket ticket;
    struct client *client;
    struct genesis genesis;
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

/* A line must not turn a host over to somebody else, or replace what its operator wrote. */
static int host_check_earlier(const struct site *site, struct host_setup *host) {
    char pem[AUTHORITY_PEM_BYTES];
    struct config_detail detail;
    struct hash chain = host->ticket.chain;
    STEP(host_read(site, host, site_path(site, HOST_SETTINGS).text));
    if (host->text[0] != '\0' && strncmp(host->text, HOST_NOTICE, strlen(HOST_NOTICE)) != 0)
        return site_refuse(site, STATUS_CONFLICT,
                           HOST_SETTINGS " was written by hand; give that follower another name first");
    if (genesis_load(site_path(site, HOST_GENESIS).text, &host->genesis, &detail) == STATUS_OK)
        genesis_chain(&host->genesis, &chain);
    STEP(host_read(site, host, site_path(site, HOST_AUTHORITY).text));
    size_t bytes = authority_wrap(slice_of(host->ticket.authority, host->ticket.authority_bytes), pem);
    bool is_same_member =
        host->text[0] == '\0' || (strlen(host->text) == bytes && memcmp(host->text, pem, bytes) == 0);
    if (is_same_member && hash_equal(&chain, &host->ticket.chain)) return COMMAND_DONE;
    return site_refuse(
        site, STATUS_CONFLICT,
        "this host is set up for another %s, and was left so; to change over, first run: credimus setup undo host",
        hash_equal(&chain, &host->ticket.chain) ? "member" : "group");
}

static int host_register(const struct site *site, struct host_setup *host) {
    char path[128], digits[2 * HASH_BYTES + 1];
    struct config_detail detail;
    struct reply reply;
    struct hash hash;
    sha256_of(slice_of_text(host->token), &hash);
    bytes_to_hex(hash.bytes, HASH_BYTES, digits);
    (void)snprintf(path, sizeof path, "/v1/hosts/%s", host->name);
    json_t *json = json_pack("{s:s}", "sha256", digits);
    size_t bytes = json_dumpb(json, host->text, sizeof host->text, 0);
    json_decref(json);
    STEP(site_check(site,
                    client_call(host->client, path, slice_of(host->text, bytes), "application/json", &reply, &detail),
                    &detail));
    int code = COMMAND_DONE;
    if (reply.status == 409)
        code = site_refuse(
            site, STATUS_CONFLICT,
            "the member has a token called %s already. Choose another --name, or revoke that one there: credimus token revoke /var/lib/credimus/%s %s",
            host->name, host->ticket.name, host->name);
    else if (reply.status != 200)
        code = client_refuse(site->invocation, &reply);
    reply_free(&reply);
    return code;
}

/* A token that the member still takes is kept, so that a second run needs no valid line. */
static bool host_has_token(const struct site *site, struct host_setup *host) {
    char url[CONFIG_ADDRESS_BYTES + 8];
    struct config_detail detail;
    struct client *client;
    struct reply reply;
    (void)snprintf(url, sizeof url, "https://%s", host->ticket.api);
    if (client_at_url(site->invocation, url, site_path(site, HOST_TOKEN).text, site_path(site, HOST_AUTHORITY).text,
                      &client, &detail) != STATUS_OK)
        return false;
    bool is_answered = client_call(client, "/v1/token", slice_of(NULL, 0), NULL, &reply, &detail) == STATUS_OK;
    bool is_taken = is_answered && reply.status == 200;
    if (is_answered) reply_free(&reply);
    client_close(client);
    return is_taken;
}

static int host_enrol(const struct site *site, struct host_setup *host) {
    static const char remedy[] =
        "this line has expired or was replaced; for a new one, run `credimus setup member` at the member";
    if (host_has_token(site, host)) {
        (void)printf("this host has its token already, and keeps it\n");
        return site_meet(site, &host->ticket, site_path(site, HOST_TOKEN).text, remedy, &host->client);
    }
    STEP(host_take_name(site, host));
    STEP(site_meet(site, &host->ticket, NULL, remedy, &host->client));
    token_draw(host->token);
    STEP(host_register(site, host));
    (void)printf("the member %s has added the token %s for this host\n", host->ticket.name, host->name);
    host->token[CONFIG_TOKEN_CHARACTERS] = '\n';
    return site_write(site, site_path(site, HOST_TOKEN).text, host->token, HOST_USER);
}

static int host_pin(const struct site *site, struct host_setup *host) {
    struct config_detail detail;
    const struct site_path genesis = site_scratch(site, GENESIS_FILE);
    STEP(host_read(site, host, site_scratch(site, SITE_AUTHORITY_FILE).text));
    STEP(site_write(site, site_path(site, HOST_AUTHORITY).text, host->text, NULL));
    STEP(site_check(site, genesis_write(genesis.text, &client_config(host->client)->genesis, &detail), &detail));
    STEP(host_read(site, host, genesis.text));
    return site_write(site, site_path(site, HOST_GENESIS).text, host->text, NULL);
}

/* Earlier entries stay, since the operator may come back from there. */
static int host_allow(const struct site *site, struct host_setup *host) {
    const struct site_path path = site_path(site, HOST_ALLOWED);
    struct text list = {0};
    STEP(host_read(site, host, path.text));
    text_put_text(&list, host->text[0] != '\0' ? host->text
                                               : HOST_NOTICE
                             "# Put your own entries into other files of this folder.\n127.0.0.0/8\n");
    own_addresses_put(&list, host->ticket.api);
    text_put(&list, "", 1);
    CHECK(list.data != NULL);
    int code = site_write(site, path.text, list.data, NULL);
    free(list.data);
    return code;
}

/* The table appears with the first verified list, which a new group does not have before its first report. */
static int host_check_blocking(struct site *site) {
    if (site->root[0] != '\0') return COMMAND_DONE;
    for (uint64_t from_ms = client_now_ms(); client_now_ms() - from_ms < HOST_PATIENCE_MS;
         (void)usleep(HOST_PAUSE_MS * 1000))
        if (site_ask(site, WORDS("nft", "list", "chain", "inet", HOST_TABLE, "block"))) return COMMAND_DONE;
    if (!site_ask(site, WORDS("systemctl", "is-active", HOST_UNIT)))
        return site_refuse(site, STATUS_UNAVAILABLE,
                           "this host blocks nothing, since its follower has stopped; `journalctl -u " HOST_UNIT
                           "` says why");
    (void)printf("blocking begins with the group's first list; `journalctl -u " HOST_UNIT "` shows when\n");
    return COMMAND_DONE;
}

static int host_block(struct site *site, struct host_setup *host) {
    const char *root = site->root;
    (void)snprintf(host->text, sizeof host->text,
                   HOST_NOTICE "MEMBERS=https://%s,%s" HOST_TOKEN "\nGENESIS=%s" HOST_GENESIS
                               "\nOPTIONS=--nftables --own --ca %s" HOST_AUTHORITY " --allow %s" HOST_ALLOW "\n",
                   host->ticket.api, root, root, root, root);
    STEP(site_write(site, site_path(site, HOST_SETTINGS).text, host->text, NULL));
    STEP(site_systemctl(site, WORDS("enable", HOST_UNIT)));
    return site_systemctl(site, WORDS("restart", HOST_UNIT));
}

/* A reload does not give a running jail a new action. */
static int host_restart_fail2ban(struct site *site) {
    if (!site_ask(site, WORDS("systemctl", "is-active", "fail2ban"))) return COMMAND_DONE;
    return site_systemctl(site, WORDS("restart", "fail2ban"));
}

/* fail2ban can't extend a default, so this restates `action_`, on which its other shortcuts build. The file is read before
 * jail.local, so the operator's own settings win. */
static int host_report(struct site *site, struct host_setup *host) {
    (void)snprintf(host->text, sizeof host->text,
                   HOST_NOTICE
                   "[DEFAULT]\n"
                   "action_ = %%(banaction)s[port=\"%%(port)s\", protocol=\"%%(protocol)s\", chain=\"%%(chain)s\"]\n"
                   "          credimus[member=\"https://%s\", token=\"%s" HOST_TOKEN
                   "\", options=\"--ca %s" HOST_AUTHORITY "\"]\n",
                   host->ticket.api, site->root, site->root);
    if (site->root[0] == '\0' && !site_has("/etc/fail2ban/action.d/credimus.conf")) {
        (void)printf(
            "nothing is reported, since /etc/fail2ban/action.d/credimus.conf is missing; copy it from share/credimus/fail2ban, and run this again\n");
        return COMMAND_DONE;
    }
    STEP(site_write(site, site_path(site, HOST_JAIL).text, host->text, NULL));
    STEP(site_systemctl(site, WORDS("enable", "--now", "credimus-report.timer")));
    STEP(host_restart_fail2ban(site));
    if (site->root[0] != '\0' ||
        site_ask(site, WORDS("sh", "-c", "fail2ban-client -d | grep -q \"'addaction', 'credimus'\"")))
        return COMMAND_DONE;
    (void)printf(
        "nothing is reported yet: fail2ban is not installed, has no jail, or its jails have actions of their own; see `man credimus-setup-host`\n");
    return COMMAND_DONE;
}

static int host_take_steps(struct site *site, struct host_setup *host) {
    STEP(site_take_ticket(site, TICKET_HOST, &host->ticket));
    STEP(host_check_earlier(site, host));
    STEP(host_enrol(site, host));
    STEP(host_pin(site, host));
    STEP(host_allow(site, host));
    STEP(host_block(site, host));
    STEP(host_report(site, host));
    STEP(host_check_blocking(site));
    (void)printf("this host is set up with the member %s; to take it back: credimus setup undo host\n",
                 host->ticket.name);
    return COMMAND_DONE;
}

static int host_set_up(struct site *site, void *work) {
    struct host_setup *host = work;
    int code = host_take_steps(site, host);
    client_close(host->client);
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
    STEP(site_remove(site, site_path(site, HOST_JAIL).text));
    STEP(host_restart_fail2ban(site));
    STEP(site_systemctl(site, WORDS("disable", "--now", "credimus-report.timer")));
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
        "without it, the line is read from standard input.\n"
        "The host gets a token of its own. Its addresses, its resolvers, the member and the client of this SSH session are never blocked, "
        "nor is anything in the files of /etc/credimus/allow.\n"
        "Every jail of fail2ban reports if its action builds on action_, as the usual ones do. "
        "To any other, add the last line of " HOST_JAIL ".",
    .options = host_options,
    .arguments_max = 1,
    .is_main = true,
    .run = host_run,
};
