#include "cmd/setup/own_addresses.h"

#include <arpa/inet.h>
#include <ifaddrs.h>
#include <netdb.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/check.h"
#include "home/config.h"

enum { OWN_ANCESTORS_MAX = 32, OWN_LINE_BYTES = 128 };

/* Only an address passes, in one spelling. A zone is dropped, and so is the wrapping of IPv4 in IPv6. */
static void own_addresses_add(struct text *list, const char *text, const char *whose) {
    char address[INET6_ADDRSTRLEN], line[OWN_LINE_BYTES];
    uint8_t bytes[16];
    if (strncmp(text, "::ffff:", 7) == 0 && strchr(text, '.') != NULL) text += 7;
    (void)snprintf(address, sizeof address, "%.*s", (int)strcspn(text, "% \t\n"), text);
    int family = strchr(address, ':') != NULL ? AF_INET6 : AF_INET;
    if (inet_pton(family, address, bytes) != 1 || inet_ntop(family, bytes, address, sizeof address) == NULL) return;
    int length = snprintf(line, sizeof line, "\n%s ", address);
    if (memmem(list->data, list->bytes, line, (size_t)length) != NULL) return;
    text_format(list, "%s # %s\n", address, whose);
    (void)printf("never blocked: %s, %s\n", address, whose);
}

static void own_addresses_add_socket(struct text *list, const struct sockaddr *address, const char *whose) {
    char text[NI_MAXHOST];
    if (address == NULL || (address->sa_family != AF_INET && address->sa_family != AF_INET6)) return;
    socklen_t bytes = address->sa_family == AF_INET ? sizeof(struct sockaddr_in) : sizeof(struct sockaddr_in6);
    if (getnameinfo(address, bytes, text, sizeof text, NULL, 0, NI_NUMERICHOST) != 0) return;
    if (strncmp(text, "127.", 4) != 0 && strcmp(text, "::1") != 0 && strncmp(text, "fe80:", 5) != 0)
        own_addresses_add(list, text, whose);
}

static void own_addresses_of_interfaces(struct text *list) {
    struct ifaddrs *all;
    if (getifaddrs(&all) != 0) return;
    for (const struct ifaddrs *at = all; at != NULL; at = at->ifa_next)
        own_addresses_add_socket(list, at->ifa_addr, "this host");
    freeifaddrs(all);
}

static void own_addresses_of_member(struct text *list, const char *api) {
    char host[CONFIG_ADDRESS_BYTES];
    struct addrinfo *all;
    uint16_t port;
    MUST(config_address_split(api, host, &port));
    if (getaddrinfo(host, NULL, &(struct addrinfo){.ai_socktype = SOCK_STREAM}, &all) != 0) return;
    for (const struct addrinfo *at = all; at != NULL; at = at->ai_next)
        own_addresses_add_socket(list, at->ai_addr, "its member");
    freeaddrinfo(all);
}

/* The address after `key` in each record of a file. */
static void own_addresses_of_file(struct text *list, const char *path, int separator, const char *key,
                                  const char *whose) {
    char *record = NULL;
    size_t capacity = 0, bytes = strlen(key);
    FILE *file = fopen(path, "re");
    if (file == NULL) return;
    while (getdelim(&record, &capacity, separator, file) > 0)
        if (strncmp(record, key, bytes) == 0)
            own_addresses_add(list, record + bytes + strspn(record + bytes, " \t"), whose);
    free(record);
    (void)fclose(file);
}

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

/* sudo and su drop the variable, but the shell that ran them still has it. */
static void own_addresses_of_session(struct text *list) {
    char path[64];
    long process = getpid();
    for (int i = 0; i < OWN_ANCESTORS_MAX && process > 1; i++, process = own_addresses_parent_of(process)) {
        (void)snprintf(path, sizeof path, "/proc/%ld/environ", process);
        own_addresses_of_file(list, path, '\0', "SSH_CONNECTION=", "the SSH session that set this up");
    }
}

/* systemd-resolved keeps the real resolvers in a file of its own. */
void own_addresses_put(struct text *list, const char *api) {
    own_addresses_of_interfaces(list);
    own_addresses_of_member(list, api);
    own_addresses_of_session(list);
    own_addresses_of_file(list, "/etc/resolv.conf", '\n', "nameserver", "a resolver");
    own_addresses_of_file(list, "/run/systemd/resolve/resolv.conf", '\n', "nameserver", "a resolver");
}
