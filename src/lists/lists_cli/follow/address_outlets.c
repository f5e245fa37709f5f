/* The options of the outlets for addresses: nftables and CrowdSec's bouncers (src/lists/host/enforce). */
#include <stdlib.h>

#include "base/check.h"
#include "cli/options.h"
#include "client/connection.h"
#include "enforce/bouncers.h"
#include "enforce/firewall.h"
#include "home/config.h"
#include "home/listen.h"
#include "lists_cli/follow/outlet_kinds.h"
#include "lists_cli/lookup/list_output.h"

enum { BOUNCERS_LEASE_S_MIN = 2, BOUNCERS_LEASE_S_MAX = 366 * 86400 };

/* A --type of names is for the file; without one, it would be passed over in silence. */
static int outlet_check_type(const struct outlet_site *site, const char *option) {
    uint32_t types = site->outlets->choice.types;
    if (types == 0 || (types & BLOCKLIST_IP) != 0 || list_output_value(site->invocation, "output") != NULL)
        return COMMAND_DONE;
    return command_misuse(site->invocation, "--%s blocks only addresses, so --type must be ip, ipv4 or ipv6", option);
}

bool nftables_read_spares(const struct invocation *invocation, struct spares *spares,
                          char ret_error[OPTIONS_ERROR_BYTES]) {
    static const struct {
        const char *option, *takes;
        enum status (*take)(struct spares *spares, struct slice text);
    } options[] = {
        {"spare", "words between commas: replies, untracked-replies, ssh or ssh:PORT", spares_take_kinds},
        {"spare-port", "ports from 1 to 65535 between commas, like 80,443", spares_take_ports},
        {"ports", "ports from 1 to 65535 or ranges between commas, like 22,6000-6010, or all", spares_take_guarded},
        {"observe", NULL, NULL},
    };
    for (size_t i = 0; i < sizeof options / sizeof *options; i++) {
        const char *value = list_output_value(invocation, options[i].option);
        if (value == NULL) continue;
        if (list_output_value(invocation, "nftables-table") != NULL)
            (void)snprintf(
                ret_error, OPTIONS_ERROR_BYTES,
                "--%s makes rules in the follower's own table, so it needs --nftables without --nftables-table",
                options[i].option);
        else if (options[i].take != NULL && options[i].take(spares, slice_of_text(value)) != STATUS_OK)
            (void)snprintf(ret_error, OPTIONS_ERROR_BYTES, "--%s takes up to %d %s, not \"%.80s\"", options[i].option,
                           SPARES_PORTS_MAX, options[i].takes, value);
        else
            continue;
        return false;
    }
    spares->observes = list_output_value(invocation, "observe") != NULL;
    return true;
}

/* Without a firewall nothing is dropped, so a host's settings can be tried with a file in its place. */
static int nftables_take_spares(const struct invocation *invocation, struct spares *spares) {
    char error[OPTIONS_ERROR_BYTES];
    const char *proxy = getenv(CLIENT_PROXY_VARIABLE);
    bool has_proxy = proxy != NULL && proxy[0] != '\0';
    if (!nftables_read_spares(invocation, spares, error)) return command_misuse(invocation, "%s", error);
    if (list_output_value(invocation, "own") != NULL)
        spares_take_member(spares, has_proxy ? proxy : invocation->arguments[0], has_proxy);
    return COMMAND_DONE;
}

int nftables_outlet_open(const struct outlet_site *site, struct list_outlet **ret_outlet) {
    const struct invocation *invocation = site->invocation;
    struct firewall_settings settings = {.name = list_output_value(invocation, "nftables-name"),
                                         .table = list_output_value(invocation, "nftables-table")};
    char topic[TOPIC_NAME_BYTES_MAX + 1], detail[FIREWALL_DETAIL_BYTES];
    bool is_wanted =
        list_output_value(invocation, "nftables") != NULL || settings.name != NULL || settings.table != NULL;
    int code = nftables_take_spares(invocation, &settings.spares);
    if (code != COMMAND_DONE || !is_wanted) return code;
    if (outlet_check_type(site, "nftables") != COMMAND_DONE) return COMMAND_USAGE;
    (void)snprintf(topic, sizeof topic, "%.*s", (int)site->topic.bytes, (const char *)site->topic.data);
    if (settings.name == NULL) settings.name = topic;
    enum status status = firewall_open(site->loop, &settings, ret_outlet, detail);
    if (status == STATUS_BAD_VALUE) return command_misuse(invocation, "%s", detail);
    return status == STATUS_OK ? COMMAND_DONE : command_refuse(invocation, status_name(status), "%s", detail);
}

static int bouncers_take_lease(const struct invocation *invocation, uint64_t *ret_s) {
    const char *text = list_output_value(invocation, "bouncer-lease");
    uint64_t lease_us;
    if (options_duration(text != NULL ? text : "24h", &lease_us) != STATUS_OK)
        return command_misuse(invocation, OPTIONS_DURATION_REFUSAL, "bouncer-lease", text);
    *ret_s = lease_us / 1000000;
    if (*ret_s >= BOUNCERS_LEASE_S_MIN && *ret_s <= BOUNCERS_LEASE_S_MAX) return COMMAND_DONE;
    return command_misuse(invocation, "--bouncer-lease must be between 2 seconds and a year");
}

static int bouncers_listen(const struct invocation *invocation, const char *address, int *ret_socket) {
    char host[CONFIG_ADDRESS_BYTES], detail[BOUNCERS_DETAIL_BYTES];
    uint16_t port;
    if (config_address_split(address, host, &port) != STATUS_OK)
        return command_misuse(invocation, "--bouncers takes HOST:PORT, like 127.0.0.1:8081, not \"%s\"", address);
    enum status status = listen_open(host, port, ret_socket, &port, detail, sizeof detail);
    return status == STATUS_OK ? COMMAND_DONE : command_refuse(invocation, status_name(status), "%s", detail);
}

int bouncers_outlet_open(const struct outlet_site *site, struct list_outlet **ret_outlet) {
    const struct invocation *invocation = site->invocation;
    const char *address = list_output_value(invocation, "bouncers");
    struct bouncers_settings settings = {.keys_path = list_output_value(invocation, "bouncer-keys"),
                                         .may_keep = list_output_value(invocation, "bouncer-keep") != NULL,
                                         .directory = site->state,
                                         .topic = site->topic};
    char detail[BOUNCERS_DETAIL_BYTES];
    if (address == NULL && settings.keys_path == NULL && !settings.may_keep &&
        list_output_value(invocation, "bouncer-lease") == NULL)
        return COMMAND_DONE;
    if (address == NULL || settings.keys_path == NULL)
        return command_misuse(invocation, "bouncers need both --bouncers ADDRESS and --bouncer-keys FILE");
    if (site->is_once) return command_misuse(invocation, "--bouncers is a server, so it can't go with --once");
    int code = outlet_check_type(site, "bouncers");
    if (code == COMMAND_DONE) code = bouncers_take_lease(invocation, &settings.lease_s);
    if (code == COMMAND_DONE) code = bouncers_listen(invocation, address, &settings.listener);
    if (code != COMMAND_DONE) return code;
    enum status status = bouncers_open(site->loop, &settings, ret_outlet, detail);
    return status == STATUS_OK ? COMMAND_DONE : command_refuse(invocation, status_name(status), "%s", detail);
}
