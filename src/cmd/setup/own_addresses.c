#include "cmd/setup/own_addresses.h"

#include <ifaddrs.h>
#include <netdb.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/check.h"
#include "fail2ban/jails.h"
#include "subject/subject.h"
#include "text/scan.h"

#define OWN_HOST    "this host"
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

struct own_addresses {
    const char *earlier;
    struct text *list;
    json_t *declared;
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

static void own_addresses_declare(struct own_addresses *own, const char *text) {
    for (size_t i = 0; i < json_array_size(own->declared); i++)
        if (strcmp(json_string_value(json_array_get(own->declared, i)), text) == 0) return;
    if (json_array_size(own->declared) < OWN_DECLARED_MAX)
        MUST(json_array_append_new(own->declared, json_string(text)));
}

static void own_addresses_add(struct own_addresses *own, const struct prefix *prefix, const char *whose) {
    char text[PREFIX_TEXT_BYTES], line[OWN_LINE_BYTES];
    prefix_text(prefix, text);
    if (!own_addresses_is_private(prefix) &&
        (strcmp(whose, OWN_HOST) == 0 || strcmp(whose, OWN_CLIENT) == 0 || strcmp(whose, OWN_IGNORED) == 0))
        own_addresses_declare(own, text);
    int length = snprintf(line, sizeof line, "\n%s ", text);
    if (memmem(own->list->data, own->list->bytes, line, (size_t)length) != NULL) return;
    text_format(own->list, "%s # %s\n", text, whose);
    if (strstr(own->earlier, line) == NULL) (void)printf("never blocked: %s, %s\n", text, whose);
}

static bool own_addresses_of_socket(const struct sockaddr *address, struct prefix *ret_prefix) {
    char text[NI_MAXHOST];
    if (address == NULL || (address->sa_family != AF_INET && address->sa_family != AF_INET6)) return false;
    socklen_t bytes = address->sa_family == AF_INET ? sizeof(struct sockaddr_in) : sizeof(struct sockaddr_in6);
    return getnameinfo(address, bytes, text, sizeof text, NULL, 0, NI_NUMERICHOST) == 0 &&
           strncmp(text, "127.", 4) != 0 && strcmp(text, "::1") != 0 && strncmp(text, "fe80:", 5) != 0 &&
           own_addresses_parse(slice_of_text(text), ret_prefix);
}

/* The /64 of a public address of IPv6, which is what a ban drops; any other address as it is. */
static struct prefix own_addresses_widen(struct prefix address) {
    if (!address.is_v6 || own_addresses_is_private(&address)) return address;
    memset(address.bytes + OWN_SUBNET_BITS / 8, 0, sizeof address.bytes - OWN_SUBNET_BITS / 8);
    address.bits = OWN_SUBNET_BITS;
    return address;
}

/* One ban of a neighbour would drop all on the link, the router too. Only this host spares them. */
static void own_addresses_of_link(struct own_addresses *own, const struct ifaddrs *link, struct prefix address) {
    struct sockaddr_in6 mask;
    const struct prefix subnet = own_addresses_widen(address);
    if (prefix_is_address(&subnet) || link->ifa_netmask == NULL) return;
    memcpy(&mask, link->ifa_netmask, sizeof mask);
    if (mask.sin6_addr.s6_addr[OWN_SUBNET_BITS / 8] == 0) own_addresses_add(own, &subnet, "its own subnet");
}

/* Whether the machine has a public address of IPv6. */
static bool own_addresses_of_interfaces(struct own_addresses *own) {
    struct ifaddrs *all;
    struct prefix prefix;
    bool has_v6 = false;
    if (getifaddrs(&all) != 0) return false;
    for (const struct ifaddrs *at = all; at != NULL; at = at->ifa_next) {
        if (!own_addresses_of_socket(at->ifa_addr, &prefix)) continue;
        own_addresses_add(own, &prefix, OWN_HOST);
        own_addresses_of_link(own, at, prefix);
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
    for (size_t i = 0; i < found.count; i++) own_addresses_add(own, &found.at[i], "its member");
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
            own_addresses_add(own, &prefix, "a resolver");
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
    own_addresses_add(own, &client, OWN_CLIENT);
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
    if (!own_addresses_parse(word, &prefix))
        (void)printf("not taken from " OWN_IGNORED ": %s; for a name, run at the member: credimus allow --add NAME\n",
                     text);
    else if (own_addresses_is_private(&prefix))
        return;
    else if (prefix.bits < (prefix.is_v6 ? OWN_V6_BITS_MIN : OWN_V4_BITS_MIN))
        (void)printf("not taken from " OWN_IGNORED ", since it is very wide: %s\n", text);
    else
        own_addresses_add(own, &prefix, OWN_IGNORED);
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

/* Earlier entries stay, since the operator may come back from there. Only those of ignoreip follow their source. */
static void own_addresses_keep(struct own_addresses *own) {
    struct prefix prefix;
    for (struct slice rest = slice_of_text(own->earlier); rest.bytes > 0;) {
        const struct slice line = scan_line(&rest);
        if (scan_has(line, "# " OWN_IGNORED)) continue;
        if (scan_has(line, "# " OWN_CLIENT) && own_addresses_parse(line, &prefix)) {
            own_addresses_add(own, &prefix, OWN_CLIENT);
            continue;
        }
        if (line.bytes > 0) text_put(own->list, line.data, line.bytes);
        text_put_text(own->list, "\n");
    }
}

/* systemd-resolved keeps the real resolvers in a file of its own. */
json_t *own_addresses_put(const struct site *site, const char *earlier, const char *api, struct text *list) {
    struct own_addresses own = {.earlier = earlier, .list = list, .declared = json_array()};
    own_addresses_keep(&own);
    bool has_v6 = own_addresses_of_interfaces(&own);
    own_addresses_of_member(&own, api);
    own_addresses_of_session(&own, site, has_v6);
    own_addresses_of_resolvers(&own, "/etc/resolv.conf");
    own_addresses_of_resolvers(&own, "/run/systemd/resolve/resolv.conf");
    own_addresses_of_jails(&own, site);
    return own.declared;
}
