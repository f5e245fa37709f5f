#include "client/cleartext.h"

#include <arpa/inet.h>
#include <curl/curl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/check.h"
#include "client/connection.h"
#include "home/config.h"

static size_t cleartext_url_bytes(const char *url) {
    size_t bytes = strcspn(url, " \n");
    while (bytes > 0 && url[bytes - 1] == '/') bytes--;
    return bytes;
}

bool cleartext_is_allowed(const char *url) {
    const size_t bytes = cleartext_url_bytes(url);
    for (const char *named = getenv(CLEARTEXT_VARIABLE); named != NULL; named = strpbrk(named, " \n")) {
        named += strspn(named, " \n");
        if (cleartext_url_bytes(named) == bytes && strncmp(named, url, bytes) == 0) return true;
    }
    return false;
}

void cleartext_allow(const char *urls) {
    const char *named = getenv(CLEARTEXT_VARIABLE);
    char *all;
    const int bytes = asprintf(&all, "%s %s", named != NULL ? named : "", urls);
    CHECK(bytes > 0);
    MUST(setenv(CLEARTEXT_VARIABLE, all, 1));
    free(all);
}

static bool cleartext_host_is_loopback(const char *host) {
    struct in_addr four;
    return strcasecmp(host, "localhost") == 0 || strcmp(host, "::1") == 0 || strcmp(host, "[::1]") == 0 ||
           (inet_pton(AF_INET, host, &four) == 1 && ntohl(four.s_addr) >> 24 == IN_LOOPBACKNET);
}

bool cleartext_is_loopback(const char *url) {
    char *host = NULL;
    CURLU *parts = curl_url();
    CHECK(parts != NULL);
    const bool is_loopback = curl_url_set(parts, CURLUPART_URL, url, 0) == CURLUE_OK &&
                             curl_url_get(parts, CURLUPART_HOST, &host, 0) == CURLUE_OK &&
                             cleartext_host_is_loopback(host);
    curl_free(host);
    curl_url_cleanup(parts);
    return is_loopback;
}

bool cleartext_is_safe(const char *url) {
    char address[CONFIG_ADDRESS_BYTES], host[CONFIG_ADDRESS_BYTES];
    const char *proxy = getenv(CLIENT_PROXY_VARIABLE);
    uint16_t port;
    if (strncmp(url, "http://", strlen("http://")) != 0) return client_is_url(url);
    url += strlen("http://");
    (void)snprintf(address, sizeof address, "%.*s", (int)strcspn(url, "/"), url);
    if (proxy != NULL && *proxy != '\0') return false;
    if (config_address_split(address, host, &port) != STATUS_OK) {
        (void)snprintf(address, sizeof address, "%.*s:80", (int)strcspn(url, "/"), url);
        if (config_address_split(address, host, &port) != STATUS_OK) return false;
    }
    return cleartext_host_is_loopback(host);
}
