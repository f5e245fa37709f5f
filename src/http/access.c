/* Access: who is asking, and whether they may (http/origin.h says who counts as local). */
#include <arpa/inet.h>
#include <netinet/in.h>
#include <strings.h>

#include "codec/base64.h"
#include "crypto/secret.h"
#include "crypto/sha256.h"
#include "http/origin.h"
#include "http/state.h"

static const char *const access_role_names[] = {[ROLE_READ] = "read", [ROLE_WRITE] = "write", [ROLE_ADMIN] = "admin"};

/* Compares against every token, so that timing reveals nothing. */
static enum role access_role_of(const struct http *http, struct slice token) {
    enum role found = ROLE_NONE;
    struct hash hash;
    sha256_of(token, &hash);
    for (unsigned role = ROLE_READ; role <= ROLE_ADMIN; role++)
        if (crypto_equal(hash.bytes, http->tokens[role].bytes, HASH_BYTES) && http->has_token[role])
            found = (enum role)role;
    return found;
}

/* What follows the scheme in the Authorization header; NULL when it has another one. */
static const char *access_credentials(const struct request *request, const char *scheme) {
    const char *given = head_value(request, MHD_HTTP_HEADER_AUTHORIZATION);
    return given != NULL && strncasecmp(given, scheme, strlen(scheme)) == 0 ? given + strlen(scheme) : NULL;
}

/* RFC 7617: the token is the password, under any user name. */
static enum role access_basic_role(const struct http *http, const char *credentials) {
    uint8_t pair[512];
    size_t bytes;
    if (base64_decode(slice_of_text(credentials), pair, sizeof pair, &bytes) != STATUS_OK) return ROLE_NONE;
    const uint8_t *colon = memchr(pair, ':', bytes);
    return colon != NULL ? access_role_of(http, slice_of(colon + 1, bytes - (size_t)(colon + 1 - pair))) : ROLE_NONE;
}

/* Basic is for TAXII and lists: a browser remembers it, and would add it to a write that another site has forged. */
static enum role access_role(const struct request *request) {
    bool takes_basic = request->is_taxii || (request->route != NULL && request->route->takes_basic);
    const char *basic = takes_basic ? access_credentials(request, "Basic ") : NULL;
    if (basic != NULL) return access_basic_role(request->http, basic);
    const char *bearer = access_credentials(request, "Bearer ");
    return bearer != NULL ? access_role_of(request->http, slice_of_text(bearer)) : ROLE_NONE;
}

/* NULL when it is not known. */
static const struct sockaddr *access_address(const struct request *request) {
    const union MHD_ConnectionInfo *info =
        MHD_get_connection_info(request->connection, MHD_CONNECTION_INFO_CLIENT_ADDRESS);
    return info != NULL ? info->client_addr : NULL;
}

static bool access_is_local(const struct request *request) {
    const struct sockaddr *address = access_address(request);
    if (address == NULL || request->is_proxied) return false;
    if (address->sa_family == AF_INET) {
        struct sockaddr_in v4;
        memcpy(&v4, address, sizeof v4);
        return ntohl(v4.sin_addr.s_addr) >> 24 == IN_LOOPBACKNET;
    }
    if (address->sa_family != AF_INET6) return false;
    struct sockaddr_in6 v6;
    memcpy(&v6, address, sizeof v6);
    return IN6_IS_ADDR_LOOPBACK(&v6.sin6_addr);
}

/* Prevents DNS rebinding: a request without a token must address this machine by IP address or as localhost. */
static bool access_names_this_machine(const struct request *request) {
    const char *host = head_value(request, MHD_HTTP_HEADER_HOST);
    if (host == NULL || host[0] == '[') return true;
    size_t bytes = strcspn(host, ":");
    if (bytes == strlen("localhost") && strncasecmp(host, "localhost", bytes) == 0) return true;
    return bytes > 0 && strspn(host, "0123456789.") >= bytes;
}

/* Looked up once per connection, since the peer process doesn't change. */
static bool access_is_person(const struct request *request) {
    struct guard_link *link = request->link;
    if (link == NULL) return false;
    if (link->person == 0) link->person = origin_is_person(link->fd) ? 'y' : 'n';
    return link->person == 'y';
}

bool access_may_be_proxied(const struct request *request) {
    return request->is_proxied || (access_is_local(request) && !access_is_person(request));
}

static enum status access_check_stranger(const struct request *request, struct refusal *ret_refusal) {
    enum http_readers readers = request->http->readers;
    enum role needed = request->route->role;
    if (needed == ROLE_READ && request->is_proxied)
        return refusal_say(
            ret_refusal, STATUS_UNAUTHORIZED,
            "reading through a proxy needs a valid token, such as the one in the member's token-read file");
    if (needed > ROLE_READ || readers == HTTP_READERS_NOBODY || !access_is_local(request))
        return refusal_of(ret_refusal, STATUS_UNAUTHORIZED, NULL);
    if (!access_names_this_machine(request))
        return refusal_say(ret_refusal, STATUS_NOT_ALLOWED,
                           "send a token, or address this member as localhost or by its IP address");
    if (readers == HTTP_READERS_MACHINE || request->route->is_probe || access_is_person(request)) return STATUS_OK;
    return refusal_say(ret_refusal, STATUS_UNAUTHORIZED,
                       "system services need a token to read, because they could be proxies; "
                       "send one, or set \"reads_without_token\" to \"machine\"");
}

enum status access_check(const struct request *request, struct refusal *ret_refusal) {
    enum role role = access_role(request), needed = request->route->role;
    if (role >= needed) return STATUS_OK;
    if (role == ROLE_NONE) return access_check_stranger(request, ret_refusal);
    return refusal_say(ret_refusal, STATUS_NOT_ALLOWED, "this is the %s token, but the request needs the %s token",
                       access_role_names[role], access_role_names[needed]);
}

enum status access_check_rate(const struct request *request, struct refusal *ret_refusal) {
    struct http *http = request->http;
    bool is_admitted =
        guard_admits(&http->guard, access_address(request), access_is_local(request), uv_now(http->loop));
    return is_admitted ? STATUS_OK : refusal_of(ret_refusal, STATUS_TOO_OFTEN, NULL);
}

/* Other reads overlook a wrong token from this machine. Someone who is signing in has to hear about it. */
void access_handle_token(struct request *request) {
    enum role role = access_role(request);
    struct text text = {0};
    if (role == ROLE_NONE && head_value(request, MHD_HTTP_HEADER_AUTHORIZATION) != NULL) {
        answer_status(request, STATUS_UNAUTHORIZED, NULL);
        return;
    }
    if (role == ROLE_NONE)
        text_put_text(&text, "{\"role\": null}\n");
    else
        text_format(&text, "{\"role\": \"%s\"}\n", access_role_names[role]);
    answer_json(request, MHD_HTTP_OK, &text);
}
