#include "home/address.h"

#include <arpa/inet.h>
#include <stdio.h>
#include <stdlib.h>

static enum status address_parse_path(const char *path, struct abci_address *address) {
    if (path[0] == '\0') return STATUS_BAD_FORMAT;
    if (strlen(path) >= sizeof address->file.sun_path) return STATUS_TOO_LARGE;
    *address = (struct abci_address){.bytes = sizeof address->file, .file.sun_family = AF_UNIX};
    memcpy(address->file.sun_path, path, strlen(path));
    return STATUS_OK;
}

static enum status address_parse_tcp(const char *text, struct abci_address *address) {
    char host[INET6_ADDRSTRLEN];
    const char *colon = strrchr(text, ':');
    if (colon == NULL || colon[1 + strspn(colon + 1, "0123456789")] != '\0') return STATUS_BAD_FORMAT;
    unsigned long number = strtoul(colon + 1, NULL, 10);
    if (number == 0 || number > UINT16_MAX) return STATUS_BAD_FORMAT;
    in_port_t port = htons((uint16_t)number);
    (void)snprintf(host, sizeof host, "%.*s", (int)(colon - text), text);
    if (strcmp(host, "[::1]") == 0) {
        address->v6 =
            (struct sockaddr_in6){.sin6_family = AF_INET6, .sin6_port = port, .sin6_addr = in6addr_loopback};
        address->bytes = sizeof address->v6;
        return STATUS_OK;
    }
    *address = (struct abci_address){.bytes = sizeof address->v4, .v4 = {.sin_family = AF_INET, .sin_port = port}};
    bool numeric =
        inet_pton(AF_INET, strcmp(host, "localhost") == 0 ? "127.0.0.1" : host, &address->v4.sin_addr) == 1;
    return numeric && ntohl(address->v4.sin_addr.s_addr) >> 24 == IN_LOOPBACKNET ? STATUS_OK : STATUS_NOT_ALLOWED;
}

enum status abci_address_parse(const char *text, struct abci_address *ret_address, char *ret_detail,
                               size_t detail_bytes) {
    struct abci_address address;
    enum status status = STATUS_BAD_FORMAT;
    if (strncmp(text, "unix://", 7) == 0) status = address_parse_path(text + 7, &address);
    if (strncmp(text, "tcp://", 6) == 0) status = address_parse_tcp(text + 6, &address);
    const char *why = "expected unix://PATH or tcp://127.0.0.1:PORT";
    if (status == STATUS_TOO_LARGE) why = "the path of a socket can have at most 107 bytes";
    if (status == STATUS_NOT_ALLOWED) why = "the link to CometBFT is not authenticated, so it must stay on loopback";
    if (status == STATUS_OK) {
        *ret_address = address;
    } else {
        (void)snprintf(ret_detail, detail_bytes, "%s: %s", why, text);
    }
    return status;
}

bool address_is_loopback(const struct sockaddr *address) {
    if (address == NULL) return false;
    if (address->sa_family == AF_INET) {
        struct sockaddr_in v4;
        memcpy(&v4, address, sizeof v4);
        return ntohl(v4.sin_addr.s_addr) >> 24 == IN_LOOPBACKNET;
    }
    if (address->sa_family != AF_INET6) return false;
    struct sockaddr_in6 v6;
    memcpy(&v6, address, sizeof v6);
    /* So a listener for both families sees IPv4. */
    if (IN6_IS_ADDR_V4MAPPED(&v6.sin6_addr)) return v6.sin6_addr.s6_addr[12] == IN_LOOPBACKNET;
    return IN6_IS_ADDR_LOOPBACK(&v6.sin6_addr);
}
