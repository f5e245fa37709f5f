#include "client/resolve.h"

#include <arpa/inet.h>
#include <curl/curl.h>
#include <netdb.h>
#include <stdio.h>
#include <string.h>

/* libcurl takes no address with a zone here. */
static bool resolve_host(const char *host, const char *port, char ret_entry[RESOLVE_ENTRY_BYTES]) {
    const struct addrinfo hints = {.ai_socktype = SOCK_STREAM};
    struct addrinfo *found;
    struct in_addr number;
    unsigned count = 0;
    if (host[0] == '[' || inet_pton(AF_INET, host, &number) == 1 || getaddrinfo(host, NULL, &hints, &found) != 0)
        return false;
    size_t bytes = (size_t)snprintf(ret_entry, RESOLVE_ENTRY_BYTES, "%s:%s", host, port);
    for (const struct addrinfo *at = found; at != NULL && bytes + 128 < RESOLVE_ENTRY_BYTES; at = at->ai_next) {
        char address[96];
        if (getnameinfo(at->ai_addr, at->ai_addrlen, address, sizeof address, NULL, 0, NI_NUMERICHOST) != 0 ||
            strchr(address, '%') != NULL)
            continue;
        bytes += (size_t)snprintf(ret_entry + bytes, RESOLVE_ENTRY_BYTES - bytes,
                                  at->ai_family == AF_INET6 ? "%c[%s]" : "%c%s", count++ == 0 ? ':' : ',', address);
    }
    freeaddrinfo(found);
    return count > 0;
}

bool resolve_entry(const char *url, bool is_proxy, char ret_entry[RESOLVE_ENTRY_BYTES]) {
    CURLU *parts = curl_url();
    char *host = NULL, *port = NULL;
    bool is_tls = strncmp(url, "https://", 8) == 0;
    bool is_found =
        parts != NULL &&
        curl_url_set(parts, CURLUPART_URL, url, CURLU_DEFAULT_SCHEME | CURLU_NON_SUPPORT_SCHEME) == CURLUE_OK &&
        curl_url_get(parts, CURLUPART_HOST, &host, 0) == CURLUE_OK;
    if (is_found) {
        (void)curl_url_get(parts, CURLUPART_PORT, &port, 0);
        is_found = resolve_host(host, port != NULL ? port : is_tls ? "443" : is_proxy ? "1080" : "80", ret_entry);
    }
    curl_free(host);
    curl_free(port);
    curl_url_cleanup(parts);
    return is_found;
}
