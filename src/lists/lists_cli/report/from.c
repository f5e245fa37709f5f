#include "lists_cli/report/from.h"

#include <arpa/inet.h>
#include <ifaddrs.h>

#include "cli/options.h"
#include "text/scan.h"

/* IPv6 has no private side: the machines of a LAN have public addresses in one /64, and change them often. */
static void from_add_own_addresses(struct detector_home *home) {
    struct ifaddrs *all;
    if (getifaddrs(&all) != 0) return;
    for (const struct ifaddrs *at = all; at != NULL; at = at->ifa_next) {
        char address[INET6_ADDRSTRLEN], text[INET6_ADDRSTRLEN + 4];
        struct sockaddr_in v4;
        struct sockaddr_in6 v6;
        int family = at->ifa_addr != NULL ? at->ifa_addr->sa_family : AF_UNSPEC;
        if (family == AF_INET) {
            memcpy(&v4, at->ifa_addr, sizeof v4);
            (void)inet_ntop(family, &v4.sin_addr, address, sizeof address);
        } else if (family == AF_INET6) {
            memcpy(&v6, at->ifa_addr, sizeof v6);
            memset(v6.sin6_addr.s6_addr + 8, 0, 8);
            (void)inet_ntop(family, &v6.sin6_addr, address, sizeof address);
        } else {
            continue;
        }
        (void)snprintf(text, sizeof text, "%s%s", address, family == AF_INET6 ? "/64" : "");
        (void)detector_home_add(home, slice_of_text(text));
    }
    freeifaddrs(all);
}

/* Suricata's HOME_NET has brackets around it. */
static int from_take_home(const struct invocation *invocation, const char *given, struct detector_home *home) {
    struct slice rest = slice_of_text(given);
    if (scan_prefix(&rest, "[")) (void)scan_suffix(&rest, "]");
    do {
        struct slice network = scan_until(&rest, ",");
        if (!detector_home_add(home, network))
            return command_misuse(invocation, "--home takes up to %d addresses or networks, and \"%.*s\" is none",
                                  DETECTOR_HOMES_MAX, (int)network.bytes, (const char *)network.data);
    } while (rest.bytes > 0);
    home->is_complete = true;
    return COMMAND_DONE;
}

int from_take(const struct invocation *invocation, uint32_t option, const struct guide *guide, bool is_piped,
              struct report_from *ret_from) {
    const char *name = option_text(invocation, option, NULL), *home = option_text(invocation, option + 1, NULL);
    const struct detector_log *detector = name != NULL ? detector_named(name) : NULL;
    *ret_from = (struct report_from){.detector = detector};
    if (name != NULL && detector == NULL)
        return command_misuse(invocation, "--from takes " DETECTOR_NAMES ", not \"%s\"; for other logs, use --column",
                              name);
    if (home != NULL && (detector == NULL || !detector->has_home))
        return command_misuse(invocation, "--home needs --from suricata");
    if (detector == NULL) return COMMAND_DONE;
    if (!is_piped) return command_misuse(invocation, "--from needs - as the subject");
    if (guide->columns.count > 0)
        return command_misuse(invocation, "--from knows the columns, so it takes no --column");
    int code = home != NULL ? from_take_home(invocation, home, &ret_from->home) : COMMAND_DONE;
    if (detector->has_home) from_add_own_addresses(&ret_from->home);
    return code;
}
