/* credimus setup host. Nothing is written before the member has answered as the line says, and the follower, which drops
 * packets, starts only after its allow list is there. */
#include "cmd/setup/host.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <unistd.h>

#include "cli/client/client.h"
#include "cmd/setup/host_setup.h"
#include "cmd/setup/spared.h"
#include "cmd/setup/test_ban.h"
#include "enforce/wall.h"
#include "follow/stored.h"
#include "home/group_file.h"
#include "home/keys.h"
#include "lists_cli/report/courier.h"
#include "lists_cli/report/redirect.h"
#include "node/authority.h"

#define HOST_UNIT TEST_BAN_UNIT

static const struct option_spec host_options[] = {
    SITE_OPTION,
    {"name", "NAME", "the name of this host's token at the member (default: the host's name)", 0},
    {"replace", NULL, "take the place of this host's earlier member, and of a dead host of the same name", 0},
    {"mend", NULL, "only apply settings, and attach to fail2ban's jails again; needs no line and no member", 0},
    {"check-in", NULL, "only tell the member how this host is, and what fail2ban ignores; a timer does this", 0},
    {"for", "TIME", "how long a ban lasts, up to 14d (at first auto: an hour, then a day, then 14 days)", 0},
    {"observe", NULL, "drop nothing, and only record who would be dropped", 0},
    {"enforce", NULL, "end that, and drop", 0},
    {"ports", "LIST|all", "drop only what goes to these ports, like 22,6000-6010 (at first: all)", 0},
    {"spare-port", "LIST|none", "keep these TCP ports open to listed addresses, like 80,443", 0},
    {"jails", "LIST|all|none", "report the bans of only these jails (at first: all)", 0},
    {"skip-jails", "LIST|none", "report no ban of these jails", 0},
    {"track", "yes|no",
     "whether to know replies by connection tracking (at first: only if this machine tracks already)", 0},
    {0},
};
_Static_assert(sizeof host_options / sizeof *host_options == HOST_OPTIONS + 1, "each has its number");

int host_read(const struct site *site, struct host_setup *host, const char *path) {
    struct config_detail detail;
    size_t bytes = 0;
    enum status status = file_read(path, false, host->text, sizeof host->text - 1, &bytes, &detail);
    host->text[bytes] = '\0';
    return status == STATUS_NOT_FOUND ? COMMAND_DONE : site_check(site, status, &detail);
}

/* What an earlier run has left. */

/* False if there are none, or set-up has not written them. */
static bool host_load_settings(const struct site *site, struct host_settings *settings, enum status *ret_status,
                               struct config_detail *ret_detail) {
    size_t bytes = 0;
    *ret_status = file_read_text(site_path(site, HOST_SETTINGS).text, settings->text, sizeof settings->text - 1,
                                 &bytes, ret_detail);
    settings->text[*ret_status == STATUS_OK ? bytes : 0] = '\0';
    return strstr(settings->text, "# Written by `credimus setup host`") != NULL;
}

static int host_recall(const struct site *site, struct host_setup *host) {
    char fault[OPTIONS_ERROR_BYTES];
    struct host_settings *settings = &host->settings;
    struct config_detail detail;
    enum status status;
    const char *root = site->root;
    host->is_set_up = host_load_settings(site, settings, &status, &detail);
    if (status != STATUS_NOT_FOUND) STEP(site_check(site, status, &detail));
    if (!host->is_set_up && settings->text[0] != '\0')
        return site_refuse(site, STATUS_CONFLICT,
                           HOST_SETTINGS " was written by hand; give that follower another name first");
    if (!host->is_set_up)
        (void)snprintf(settings->text, sizeof settings->text,
                       HOST_NOTICE "MEMBERS=\nGENESIS=%s" HOST_GENESIS
                                   "\nOPTIONS=--nftables --own --ca %s" HOST_AUTHORITY " --allow %s" HOST_ALLOW "\n",
                       root, root, root);
    (void)host_settings_judge(settings, fault);
    if (settings->words.url != NULL && strncmp(settings->words.url, "https://", strlen("https://")) == 0)
        (void)snprintf(host->ticket.api, sizeof host->ticket.api, "%s", settings->words.url + strlen("https://"));
    return COMMAND_DONE;
}

static int host_judge_settings(const struct site *site, struct host_settings *settings) {
    char fault[OPTIONS_ERROR_BYTES];
    if (host_settings_judge(settings, fault)) return COMMAND_DONE;
    return site_refuse(site, STATUS_BAD_FORMAT,
                       "%s is broken, so nothing was changed: %s. Mend it, and run this again",
                       site_path(site, HOST_SETTINGS).text, fault);
}

/* Further sources stay, and so does the first while it is the same member. */
static int host_name_member(const struct site *site, struct host_setup *host) {
    char source[CONFIG_ADDRESS_BYTES + CONFIG_PATH_BYTES + 16];
    const char *earlier = host->settings.words.url;
    (void)snprintf(source, sizeof source, "https://%s", host->ticket.api);
    bool is_same = earlier != NULL && strcmp(earlier, source) == 0 && host->settings.words.token != NULL;
    (void)snprintf(source, sizeof source, "https://%s,%s", host->ticket.api, site_path(site, HOST_TOKEN).text);
    if (!is_same) host_settings_set_first(&host->settings, "MEMBERS", source);
    return host_judge_settings(site, &host->settings);
}

/* The follower may have gone on with its member since. */
static bool host_earlier_chain(const struct site *site, struct host_setup *host, struct hash *ret_chain) {
    struct config_detail detail;
    if (genesis_load(site_path(site, HOST_GENESIS).text, &host->genesis, &detail) != STATUS_OK) return false;
    *ret_chain = stored_chain(site_path(site, LOCAL_HOST_STATE).text, &host->genesis);
    return true;
}

/* A host that is set up needs no line for the same member, and an owner who only changes a setting is not asked for one. */
static int host_take_ticket(const struct site *site, struct host_setup *host) {
    struct ticket *ticket = &host->ticket;
    STEP(host_read(site, host, site_path(site, HOST_AUTHORITY).text));
    bool is_known = ticket_address_valid(ticket->api) && host_earlier_chain(site, host, &ticket->chain) &&
                    authority_unwrap(slice_of_text(host->text), ticket->authority, sizeof ticket->authority,
                                     &ticket->authority_bytes);
    bool changes = false;
    for (uint32_t option = HOST_OPTION_FOR; option < HOST_OPTIONS; option++)
        changes |= option_given(site->invocation, option);
    for (uint32_t option = HOST_OPTION_NAME; option <= HOST_OPTION_REPLACE; option++)
        changes &= !option_given(site->invocation, option);
    if (is_known && changes && site->invocation->arguments_count == 0 && isatty(STDIN_FILENO) == 1)
        return COMMAND_DONE;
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
    if (!host->is_new_member || option_given(site->invocation, HOST_OPTION_REPLACE)) return COMMAND_DONE;
    return site_refuse(site, STATUS_CONFLICT,
                       "this host is set up for another %s, and was left so; to change over, add --replace",
                       host->is_new_group ? "group" : "member");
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
    own_addresses_find(site,
                       host->text[0] != '\0' ? host->text
                                             : HOST_NOTICE
                           "# Put your own entries into other files of this folder.\n127.0.0.0/8\n",
                       host->ticket.api, &host->own);
    return COMMAND_DONE;
}

static int host_block(struct site *site, struct host_setup *host) {
    STEP(site_write(site, site_path(site, HOST_ALLOWED).text, host->own.list.data, NULL));
    STEP(site_write(site, site_path(site, HOST_SETTINGS).text, host->settings.text, NULL));
    if (!host->is_set_up) STEP(site_systemctl(site, WORDS("enable", "--now", SITE_CHECK_TIMER)));
    if (host->is_new_group || host->is_new_member) {
        STEP(site_systemctl(site, WORDS("stop", HOST_UNIT)));
        STEP(site_systemctl(site, WORDS("clean", "--what=state", HOST_UNIT)));
    }
    STEP(site_systemctl(site, WORDS("enable", HOST_UNIT)));
    return site_systemctl(site, WORDS("restart", HOST_UNIT));
}

/* A follower that the owner has stopped stays so. */
static int host_apply_settings(struct site *site, struct host_settings *settings) {
    struct host_settings earlier = {0};
    struct config_detail detail;
    enum status status;
    (void)host_load_settings(site, &earlier, &status, &detail);
    if (strcmp(earlier.text, settings->text) == 0) return COMMAND_DONE;
    STEP(host_judge_settings(site, settings));
    STEP(site_write(site, site_path(site, HOST_SETTINGS).text, settings->text, NULL));
    return site_systemctl(site, WORDS("try-restart", HOST_UNIT));
}

int host_spare_members(struct site *site) {
    struct host_settings settings = {0};
    struct config_detail detail;
    enum status status;
    if (!host_load_settings(site, &settings, &status, &detail)) return COMMAND_DONE;
    spared_add_members(site, &settings);
    return host_apply_settings(site, &settings);
}

static int host_report(struct site *site, struct host_setup *host, struct reporting *ret_reporting) {
    char member[CONFIG_ADDRESS_BYTES + 8];
    const struct invocation *invocation = site->invocation;
    (void)snprintf(member, sizeof member, "https://%s", host->ticket.api);
    (void)snprintf(host->text, sizeof host->text,
                   "credimus[actname=" JAILS_ACTION ", member=\"\", token=\"%s" HOST_TOKEN
                   "\", for=\"\", options=\"--ca %s" HOST_AUTHORITY "\"]",
                   site->root, site->root);
    const struct reporting_wish wish = {HOST_NOTICE,
                                        host->text,
                                        member,
                                        host->length,
                                        option_text(invocation, HOST_OPTION_JAILS, NULL),
                                        option_text(invocation, HOST_OPTION_SKIP_JAILS, NULL),
                                        option_given(invocation, HOST_OPTION_MEND)};
    return reporting_attach(site, &wish, ret_reporting);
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

static void host_print_way_back(const struct site *site) {
    site_print_notifying(site);
    if (site->is_brief) {
        (void)puts("Locked out? Note this, and run it on any of your machines: credimus unban ADDRESS");
        return;
    }
    (void)fputs("Locked out? Keep this where you can read it without this host:\n"
                "  on any of your machines:  credimus unban ADDRESS\n"
                "  if that does not help:    credimus why ADDRESS\n"
                "  while the member is away: echo ADDRESS >>" HOST_ALLOW "/mine\n"
                "  to stop all blocking:     credimus setup undo blocking\n"
                "  the whole page:           ",
                stdout);
    (void)puts(site_installed("share/doc/credimus/docs/use/locked-out.md").text);
}

static int host_mend(struct site *site, struct host_setup *host) {
    struct reporting reporting;
    STEP(host_choices_take(site, host));
    STEP(host_judge_settings(site, &host->settings));
    STEP(host_apply_settings(site, &host->settings));
    STEP(host_report(site, host, &reporting));
    if (reporting.gap != NULL) (void)printf("%s\n", reporting.gap);
    return COMMAND_DONE;
}

/* The way back is printed before anything can fail that leaves the host blocking. */
static int host_take_steps(struct site *site, struct host_setup *host) {
    struct reporting reporting;
    bool mends = option_given(site->invocation, HOST_OPTION_MEND),
         checks_in = option_given(site->invocation, HOST_OPTION_CHECK_IN);
    STEP(host_recall(site, host));
    if ((mends || checks_in) && host->is_set_up && host->settings.words.url == NULL)
        return host_judge_settings(site, &host->settings);
    if ((mends || checks_in) && !ticket_address_valid(host->ticket.api))
        return site_refuse(site, STATUS_NOT_FOUND, "this machine is not set up as a host; run `credimus setup host`");
    if (mends || checks_in) return mends ? host_mend(site, host) : enrolling_check_in(site, host);
    STEP(host_choices_take(site, host));
    STEP(host_take_ticket(site, host));
    STEP(host_check_earlier(site, host));
    STEP(host_name_member(site, host));
    host_choices_advise(site, host);
    STEP(host_judge_settings(site, &host->settings));
    STEP(host_find_addresses(site, host));
    STEP(enrolling_run(site, host));
    STEP(host_pin(site, host));
    STEP(host_block(site, host));
    int code = host_report(site, host, &reporting);
    if (code == COMMAND_DONE) code = host_move_spools(site, host);
    if (code == COMMAND_DONE && site->root[0] == '\0') code = test_ban_run(site, host->client, reporting.jail);
    host_choices_print(host);
    host_print_way_back(site);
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
    own_addresses_free(&host->own);
    return code;
}

static int host_run(const struct invocation *invocation) {
    return site_run(invocation, host_set_up, sizeof(struct host_setup));
}

/* Below a root the kernel is not set-up's to change. */
static int host_remove_table(const struct site *site) {
    char fault[OPTIONS_ERROR_BYTES];
    struct host_settings settings = {0};
    struct config_detail detail;
    enum status status;
    bool is_good = host_load_settings(site, &settings, &status, &detail) && host_settings_judge(&settings, fault);
    const char *name = is_good ? host_settings_wall(&settings) : TOPIC_THREATS;
    if (name == NULL) return COMMAND_DONE;
    int error = site->root[0] == '\0' ? wall_remove(name) : 0;
    if (error != 0 && error != ENOENT)
        return site_refuse(site, STATUS_IO,
                           "the table inet credimus_%s goes on blocking, since it can't be deleted: %s", name,
                           strerror(error));
    (void)printf(site->root[0] == '\0' ? "the table inet credimus_%s is gone, so nothing is blocked\n"
                                       : "left to you: nft delete table inet credimus_%s\n",
                 name);
    return COMMAND_DONE;
}

int host_stop_blocking(struct site *site) {
    STEP(site_systemctl(site, WORDS("stop", HOST_UNIT)));
    STEP(host_remove_table(site));
    (void)printf("blocking comes back at the next boot, or with: systemctl start " HOST_UNIT "\n");
    return COMMAND_DONE;
}

static int host_unblock(struct site *site) {
    STEP(site_systemctl(site, WORDS("disable", "--now", HOST_UNIT)));
    STEP(host_remove_table(site));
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
    (void)printf("at the member, retire this host too: credimus source remove NAME\n");
    return COMMAND_DONE;
}

const struct command command_setup_host = {
    .name = "setup host",
    .arguments = "[LINE]",
    .help = "Make this host report fail2ban's bans and block the list",
    .more =
        "LINE is from `credimus setup member`. It holds a secret, which as an argument would show in `ps` and the shell's history; "
        "without it, the line is read from standard input. A host that is set up needs none.\n"
        "The host gets a token of its own. It attaches to fail2ban's jails, starts the follower, and proves the whole way with a test ban.\n"
        "A further run changes only the settings that it names.",
    .options = host_options,
    .arguments_max = 1,
    .run = host_run,
};
