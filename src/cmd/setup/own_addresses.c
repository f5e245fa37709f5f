#include "cmd/setup/own_addresses.h"

#include <ifaddrs.h>
#include <netdb.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/check.h"
#include "cli/terminal/screen.h"
#include "fail2ban/fail2ban_socket.h"
#include "fail2ban/jails.h"
#include "subject/subject.h"
#include "text/scan.h"

#define OWN_HOST    "this host"
#define OWN_SUBNET  "its own subnet"
#define OWN_CLIENT  "the SSH session that set this up"
#define OWN_IGNORED "fail2ban's ignoreip"

/* A wider network in ignoreip would switch off much of the list. The member takes at most OWN_DECLARED_MAX. */
enum {
    OWN_ANCESTORS_MAX = 32,
    OWN_LINE_BYTES = 128,
    OWN_DECLARED_MAX = 256,
    OWN_V4_BITS_MIN = 16,
    OWN_V6_BITS_MIN = 32,
    OWN_SUBNET_BITS = 64,
};

/* One spelling. A zone is dropped, and so is the wrapping of IPv4 in IPv6. */
static bool own_addresses_parse(struct slice text, struct prefix *ret_prefix) {
    struct subject subject;
    text = scan_before(text, "% \t\n");
    if (scan_has(text, ".")) (void)scan_prefix(&text, "::ffff:");
    if (text.bytes >= PREFIX_TEXT_BYTES || !scan_only(text, "0123456789abcdefABCDEF.:/")) return false;
    subject_of(text, &subject);
    if (subject.kind != SUBJECT_ADDRESS && subject.kind != SUBJECT_NETWORK) return false;
    *ret_prefix = prefix_of(subject.text);
    return true;
}

/* No list has these. */
static bool own_addresses_is_private(const struct prefix *prefix) {
    static const char *const ranges[] = {"10.0.0.0/8",     "127.0.0.0/8", "169.254.0.0/16", "172.16.0.0/12",
                                         "192.168.0.0/16", "::1",         "fc00::/7",       "fe80::/10"};
    for (size_t i = 0; i < sizeof ranges / sizeof *ranges; i++) {
        const struct prefix range = prefix_of(ranges[i]);
        if (prefix_contains(&range, prefix)) return true;
    }
    return false;
}

static bool own_addresses_has(const json_t *array, struct slice text) {
    for (size_t i = 0; i < json_array_size(array); i++) {
        const char *each = json_string_value(json_array_get(array, i));
        if (each != NULL && slice_equal(slice_of_text(each), text)) return true;
    }
    return false;
}

/* `kind` is the array that it is declared in, `all` if only there, or NULL. */
static void own_addresses_add(struct own_addresses *own, const struct prefix *prefix, const char *whose,
                              json_t *kind) {
    char text[PREFIX_TEXT_BYTES], line[OWN_LINE_BYTES];
    prefix_text(prefix, text);
    if (kind != NULL && !own_addresses_is_private(prefix) && json_array_size(own->all) < OWN_DECLARED_MAX) {
        if (!own_addresses_has(kind, slice_of_text(text))) MUST(json_array_append_new(kind, json_string(text)));
        if (!own_addresses_has(own->all, slice_of_text(text)))
            MUST(json_array_append_new(own->all, json_string(text)));
    }
    int length = snprintf(line, sizeof line, "\n%s ", text);
    if (whose == NULL || memmem(own->list.data, own->list.bytes, line, (size_t)length) != NULL) return;
    text_format(&own->list, "%s # %s\n", text, whose);
    if (!own->is_quiet && !own->is_brief && kind != own->sessions && strstr(own->earlier, line) == NULL)
        (void)printf("never blocked: %s, %s\n", text, whose);
}

static bool own_addresses_of_socket(const struct sockaddr *address, struct prefix *ret_prefix) {
    char text[NI_MAXHOST];
    if (address == NULL || (address->sa_family != AF_INET && address->sa_family != AF_INET6)) return false;
    socklen_t bytes = address->sa_family == AF_INET ? sizeof(struct sockaddr_in) : sizeof(struct sockaddr_in6);
    return getnameinfo(address, bytes, text, sizeof text, NULL, 0, NI_NUMERICHOST) == 0 &&
           strncmp(text, "127.", 4) != 0 && strcmp(text, "::1") != 0 && strncmp(text, "fe80:", 5) != 0 &&
           own_addresses_parse(slice_of_text(text), ret_prefix);
}

static struct prefix own_addresses_widen(struct prefix address) {
    return own_addresses_is_private(&address) ? address : prefix_subnet(address);
}

/* One ban of a neighbour would drop all on the link, the router too. Only this host spares them. */
static void own_addresses_of_link(struct own_addresses *own, const struct ifaddrs *link, struct prefix address) {
    struct sockaddr_in6 mask;
    const struct prefix subnet = own_addresses_widen(address);
    if (prefix_is_address(&subnet) || link->ifa_netmask == NULL) return;
    memcpy(&mask, link->ifa_netmask, sizeof mask);
    if (mask.sin6_addr.s6_addr[OWN_SUBNET_BITS / 8] == 0) own_addresses_add(own, &subnet, OWN_SUBNET, NULL);
}

/* Whether the machine has a public address of IPv6. */
static bool own_addresses_of_interfaces(struct own_addresses *own) {
    struct ifaddrs *all;
    struct prefix prefix;
    bool has_v6 = false;
    if (getifaddrs(&all) != 0) return false;
    for (const struct ifaddrs *at = all; at != NULL; at = at->ifa_next) {
        if (!own_addresses_of_socket(at->ifa_addr, &prefix)) continue;
        own_addresses_add(own, &prefix, own->is_quiet ? NULL : OWN_HOST, own->lasting);
        if (!own->is_quiet) own_addresses_of_link(own, at, prefix);
        has_v6 |= prefix.is_v6 && !own_addresses_is_private(&prefix);
    }
    freeifaddrs(all);
    return has_v6;
}

/* The caller frees the addresses. */
static struct prefixes own_addresses_resolve(const char *name) {
    struct prefixes found = {0};
    struct addrinfo *all;
    struct prefix prefix;
    if (getaddrinfo(name, NULL, &(struct addrinfo){.ai_socktype = SOCK_STREAM}, &all) != 0) return found;
    for (const struct addrinfo *at = all; at != NULL; at = at->ai_next)
        if (own_addresses_of_socket(at->ai_addr, &prefix)) prefixes_add(&found, prefix);
    freeaddrinfo(all);
    return found;
}

static void own_addresses_of_member(struct own_addresses *own, const char *api) {
    char host[CONFIG_ADDRESS_BYTES];
    uint16_t port;
    MUST(config_address_split(api, host, &port));
    const struct prefixes found = own_addresses_resolve(host);
    for (size_t i = 0; i < found.count; i++) own_addresses_add(own, &found.at[i], "its member", NULL);
    free(found.at);
}

static void own_addresses_of_resolvers(struct own_addresses *own, const char *path) {
    char line[OWN_LINE_BYTES];
    struct prefix prefix;
    FILE *file = fopen(path, "re");
    if (file == NULL) return;
    while (fgets(line, sizeof line, file) != NULL) {
        struct slice rest = slice_of_text(line);
        if (scan_prefix(&rest, "nameserver") && own_addresses_parse(scan_trim(rest), &prefix))
            own_addresses_add(own, &prefix, "a resolver", NULL);
    }
    (void)fclose(file);
}

/* The SSH client. */

/* 0 if it is unknown. A process's name may hold anything, so the fields are counted from its end. */
static long own_addresses_parent_of(long process) {
    char text[512];
    (void)snprintf(text, sizeof text, "/proc/%ld/stat", process);
    FILE *file = fopen(text, "re");
    if (file == NULL) return 0;
    text[fread(text, 1, sizeof text - 1, file)] = '\0';
    (void)fclose(file);
    const char *end = strrchr(text, ')');
    return end != NULL && strlen(end) > 4 ? strtol(end + 4, NULL, 10) : 0;
}

static bool own_session_of(long process, struct own_session *ret_session) {
    char path[64], *record = NULL;
    size_t capacity = 0;
    bool is_found = false;
    (void)snprintf(path, sizeof path, "/proc/%ld/environ", process);
    FILE *file = fopen(path, "re");
    if (file == NULL) return false;
    while (!is_found && getdelim(&record, &capacity, '\0', file) > 0)
        is_found = sscanf(record, "SSH_CONNECTION=%63s %*s %*s %7s", ret_session->client, ret_session->port) == 2;
    free(record);
    (void)fclose(file);
    return is_found;
}

/* sudo and su drop the variable, but the shell that ran them still has it. */
bool own_session_find(struct own_session *ret_session) {
    long process = getpid();
    for (int i = 0; i < OWN_ANCESTORS_MAX && process > 1; i++, process = own_addresses_parent_of(process))
        if (own_session_of(process, ret_session)) return true;
    return false;
}

/* A client changes its IPv6 address daily, within its /64. */
static void own_addresses_add_client(struct own_addresses *own, struct prefix client) {
    client = own_addresses_widen(client);
    own_addresses_add(own, &client, OWN_CLIENT, own->sessions);
}

/* A connection shows one family. The client's name may show the other, and counts only if it leads back to the client. */
static bool own_addresses_of_twin(struct own_addresses *own, const struct prefix *client) {
    char text[PREFIX_TEXT_BYTES], name[NI_MAXHOST];
    struct addrinfo *numeric;
    prefix_text(client, text);
    if (getaddrinfo(text, NULL, &(struct addrinfo){.ai_flags = AI_NUMERICHOST}, &numeric) != 0) return false;
    bool is_named = getnameinfo(numeric->ai_addr, numeric->ai_addrlen, name, sizeof name, NULL, 0, NI_NAMEREQD) == 0;
    freeaddrinfo(numeric);
    const struct prefixes found = is_named ? own_addresses_resolve(name) : (struct prefixes){0};
    const struct prefix *twin = NULL;
    bool leads_back = false;
    for (size_t i = 0; i < found.count; i++) {
        leads_back |= prefix_compare(&found.at[i], client) == 0;
        if (twin == NULL && found.at[i].is_v6 != client->is_v6) twin = &found.at[i];
    }
    bool is_found = leads_back && twin != NULL;
    if (is_found) own_addresses_add_client(own, *twin);
    free(found.at);
    return is_found;
}

static void own_addresses_of_session(struct own_addresses *own, const struct site *site, bool has_v6) {
    struct own_session session;
    struct prefix client;
    if (!own_session_find(&session) || !own_addresses_parse(slice_of_text(session.client), &client) ||
        !prefix_is_address(&client))
        return;
    own_addresses_add_client(own, client);
    if (site->root[0] != '\0' || own_addresses_of_twin(own, &client) || (!client.is_v6 && !has_v6)) return;
    (void)printf("your %s address is unknown here; to keep it free too, run this once more from `ssh -%c`\n",
                 client.is_v6 ? "IPv4" : "IPv6", client.is_v6 ? '4' : '6');
}

/* fail2ban's ignoreip. */

static void own_addresses_of_ignored(struct own_addresses *own, struct slice word, json_t *seen) {
    char text[OWN_LINE_BYTES];
    struct prefix prefix;
    if (word.bytes == 0 || word.bytes >= sizeof text) return;
    (void)snprintf(text, sizeof text, "%.*s", (int)word.bytes, word.data);
    if (json_object_get(seen, text) != NULL || scan_is(word, "localhost")) return;
    MUST(json_object_set_new_nocheck(seen, text, json_true()));
    bool is_address = own_addresses_parse(word, &prefix);
    if (is_address && own_addresses_is_private(&prefix)) return;
    if (is_address && prefix.bits >= (prefix.is_v6 ? OWN_V6_BITS_MIN : OWN_V4_BITS_MIN))
        own_addresses_add(own, &prefix, OWN_IGNORED, own->lasting);
    else if (!own->is_quiet)
        (void)printf(is_address ? "not taken from " OWN_IGNORED ", since it is very wide: %s\n"
                                : "not taken from " OWN_IGNORED
                                  ": %s; for a name, run at the member: credimus allow --add NAME\n",
                     text);
}

/* False if it does not run, or has not answered for every jail. */
static bool own_addresses_of_server(struct own_addresses *own, const struct site *site) {
    const struct fail2ban_socket server = fail2ban_socket_in_haste(site_path(site, FAIL2BAN_FOLDER).text);
    json_t *jails = fail2ban_jails(&server), *seen = json_object();
    bool is_whole = json_array_size(jails) > 0;
    for (size_t i = 0; is_whole && i < json_array_size(jails); i++) {
        json_t *words = fail2ban_ask(&server, WORDS("get", json_string_value(json_array_get(jails, i)), "ignoreip"));
        is_whole = words != NULL;
        for (size_t w = 0; w < json_array_size(words); w++)
            own_addresses_of_ignored(own, slice_of_text(json_string_value(json_array_get(words, w))), seen);
        json_decref(words);
    }
    json_decref(seen);
    json_decref(jails);
    return is_whole;
}

static void own_addresses_of_jails(struct own_addresses *own, const struct site *site) {
    json_t *jails = jails_read(site_path(site, FAIL2BAN_FOLDER).text, false), *seen = json_object(), *section;
    const char *name;
    json_object_foreach(jails, name, section) {
        if (strcmp(name, "DEFAULT") != 0 && !jails_is_enabled(jails, name)) continue;
        char *ignored = fail2ban_config_value(jails, name, "ignoreip");
        for (struct slice rest = slice_of_text(ignored != NULL ? ignored : ""); rest.bytes > 0;)
            own_addresses_of_ignored(own, scan_until(&rest, " ,\t\n"), seen);
        free(ignored);
    }
    json_decref(seen);
    json_decref(jails);
}

/* The list. */

/* Whether a line has an address or subnet that was this host's, and is now somebody else's. */
static bool own_addresses_is_given_up(struct slice line) {
    struct ifaddrs *all;
    struct prefix earlier, present;
    bool is_held = false;
    if (!(scan_suffix(&line, "# " OWN_HOST) || scan_suffix(&line, "# " OWN_SUBNET)) ||
        !own_addresses_parse(line, &earlier) || getifaddrs(&all) != 0)
        return false;
    for (const struct ifaddrs *at = all; at != NULL; at = at->ifa_next)
        is_held |= own_addresses_of_socket(at->ifa_addr, &present) && prefix_contains(&earlier, &present);
    freeifaddrs(all);
    return !is_held;
}

/* Earlier entries stay, since the operator may come back from there. Those of ignoreip follow their source. So do the host's own, but
 * not at a check-in, which may come while a link is down. */
static void own_addresses_keep(struct own_addresses *own, const char *earlier, bool is_quiet) {
    struct prefix prefix;
    *own = (struct own_addresses){.lasting = json_array(),
                                  .sessions = json_array(),
                                  .all = json_array(),
                                  .earlier = earlier,
                                  .is_quiet = is_quiet};
    for (struct slice rest = slice_of_text(earlier); rest.bytes > 0;) {
        const struct slice line = scan_line(&rest);
        if (scan_has(line, "# " OWN_IGNORED) || (!is_quiet && own_addresses_is_given_up(line))) continue;
        if (scan_has(line, "# " OWN_CLIENT) && own_addresses_parse(line, &prefix))
            own_addresses_add(own, &prefix, NULL, own->all);
        if (line.bytes > 0) text_put(&own->list, line.data, line.bytes);
        text_put_text(&own->list, "\n");
    }
}

static void own_addresses_end(struct text *list) {
    text_put(list, "", 1);
    CHECK(!list->failed);
}

/* systemd-resolved keeps the real resolvers in a file of its own. */
void own_addresses_find(const struct site *site, const char *earlier, const char *api, struct own_addresses *own) {
    own_addresses_keep(own, earlier, false);
    own->is_brief = site->is_brief;
    bool has_v6 = own_addresses_of_interfaces(own);
    own_addresses_of_member(own, api);
    own_addresses_of_session(own, site, has_v6);
    own_addresses_of_resolvers(own, "/etc/resolv.conf");
    own_addresses_of_resolvers(own, "/run/systemd/resolve/resolv.conf");
    own_addresses_of_jails(own, site);
    own_addresses_end(&own->list);
}

bool own_addresses_renew(const struct site *site, const char *earlier, struct own_addresses *own) {
    own_addresses_keep(own, earlier, true);
    (void)own_addresses_of_interfaces(own);
    bool is_whole = own_addresses_of_server(own, site);
    own_addresses_end(&own->list);
    return is_whole;
}

static void own_addresses_print_answer(const struct own_addresses *own, const json_t *answer) {
    const json_t *taken = json_object_get(answer, "addresses"), *refused = json_object_get(answer, "refused");
    char text[OWN_LINE_BYTES], why[2 * OWN_LINE_BYTES];
    for (size_t i = 0; i < json_array_size(taken); i++) {
        const char *address = json_string_value(json_array_get(taken, i));
        (void)printf("%s%s", i == 0 ? "never blocked on any of your hosts: " : ", ",
                     screen_cleaned(address != NULL ? address : "", text, sizeof text));
    }
    if (json_array_size(taken) > 0) (void)putchar('\n');
    for (size_t i = 0; i < json_array_size(refused); i++)
        (void)printf("spared by this host only: %s, since the member says: %s\n",
                     screen_cleaned(reply_text(json_array_get(refused, i), "address", ""), text, sizeof text),
                     screen_cleaned(reply_text(json_array_get(refused, i), "detail", ""), why, sizeof why));
    for (size_t i = 0; i < json_array_size(own->sessions); i++) {
        const char *client = json_string_value(json_array_get(own->sessions, i));
        if (own_addresses_has(taken, slice_of_text(client)) &&
            !own_addresses_has(own->lasting, slice_of_text(client)))
            (void)printf(
                "%s, from which you run this, is allowed for 30 days; to keep it, run at the member: credimus allow --add %s\n",
                client, client);
    }
}

void own_addresses_settle(struct own_addresses *own, const json_t *answer) {
    const json_t *taken = json_object_get(answer, "addresses"), *removed = json_object_get(answer, "removed");
    struct text list = {0};
    if (!own->is_quiet) own_addresses_print_answer(own, answer);
    if (own->list.data == NULL) return;
    for (struct slice rest = slice_of_text(own->list.data); rest.bytes > 0;) {
        const struct slice line = scan_line(&rest), address = scan_before(line, " ");
        if ((scan_has(line, "# " OWN_IGNORED) || scan_has(line, "# " OWN_CLIENT)) &&
            (own_addresses_has(taken, address) || own_addresses_has(removed, address)))
            continue;
        if (line.bytes > 0) text_put(&list, line.data, line.bytes);
        text_put_text(&list, "\n");
    }
    own_addresses_end(&list);
    text_free(&own->list);
    own->list = list;
}

void own_addresses_free(struct own_addresses *own) {
    text_free(&own->list);
    json_decref(own->lasting);
    json_decref(own->sessions);
    json_decref(own->all);
}
