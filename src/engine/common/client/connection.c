/* The API client, over libcurl. The usual proxy settings are ignored, and no redirect is followed with a token, so only the
 * member sees the token. Replies are limited in size before they are parsed. */
#include "client/connection.h"

#include <curl/curl.h>
#include <fcntl.h>
#include <inttypes.h>
#include <malloc.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <time.h>
#include <unistd.h>

#include "base/check.h"
#include "base/num.h"
#include "client/cleartext.h"
#include "client/resolve.h"
#include "crypto/secret.h"
#include "home/address.h"
#include "home/directory.h"
#include "home/group_file.h"
#include "home/keys.h"
#include "home/machine_clock.h"
#include "home/owner.h"
#include "wire/certificate.h"
#include "wire/field.h"
#include "wire/line.h"

enum { TIMEOUT_SECONDS = 60, CONNECT_TIMEOUT_MS = 3000, URL_BYTES = 1024, REDIRECTS_MAX = 5 };
/* libcurl counts the lookup of a name as connecting. Each of up to three name servers may be dead, and then takes five seconds. */
enum { LOOKUP_TIMEOUT_MS = 15000 };
enum { NOTICEABLE_MS = 3000, REMINDER_MS = 60000, TICK_MS = 1000 };
/* A list's download gets further time for what has arrived, so only a slower one than this times out. */
enum { LIST_BYTES_PER_MS = 1024 };

enum { FILE_DATE, FILE_MODIFIED, FILE_TAG, FILE_HEADERS };
enum { FILE_HEADER_BYTES = CLIENT_CONDITION_BYTES - 32 };

struct client {
    CURL *curl;
    CURLM *driver;       /* of that, from the first call on; it keeps the connection */
    client_relay *relay; /* instead of both */
    const void *owner;
    struct node_config config;
    client_progress *progress;
    void *progress_context;
    client_listener *listener;
    const char *awaited; /* by the present call, since `called_ms` */
    uint64_t called_ms;
    bool wants_list;  /* the present call does */
    const char *said; /* to the listener last, at `said_ms` */
    uint64_t said_ms;
    long timeout_seconds;
    const struct client_bounds *bounds; /* NULL: none */
    struct client_failure failure;
    struct reply *reply; /* of the present call, with room for so much: */
    size_t reply_bytes_max;
    char base[URL_BYTES / 2]; /* what comes before each path */
    bool is_url;              /* there is no directory */
    bool is_any_server;
    bool has_kept_token; /* the present call would have sent it in the clear */
    const char *remark;
    struct client_file {
        const char *condition; /* NULL but during client_get_file */
        size_t bytes_max;
        char headers[FILE_HEADERS][FILE_HEADER_BYTES];
    } file;
    const char *proxy;           /* NULL: none */
    struct curl_slist *resolved; /* for CURLOPT_RESOLVE */
    bool has_met;
    char error[CURL_ERROR_SIZE];
    char trust[CONFIG_RESOLVED_BYTES]; /* the file of authorities, or the directory's TLS_SERVED_FILE; empty: none */
};

size_t reply_append(char **text, size_t *bytes, size_t bytes_max, struct slice piece) {
    if (piece.bytes > bytes_max - *bytes) return 0;
    /* Growing by each piece would take quadratic time with an allocator that copies. */
    size_t needed = *bytes + piece.bytes + 1;
    char *grown = malloc_usable_size(*text) >= needed ? *text : realloc(*text, needed + needed / 8);
    if (grown == NULL) return 0;
    memcpy(grown + *bytes, piece.data, piece.bytes);
    *bytes += piece.bytes;
    grown[*bytes] = '\0';
    *text = grown;
    return piece.bytes;
}

static size_t take_reply(char *data, size_t size, size_t count, void *context) {
    struct client *client = context;
    struct reply *reply = client->reply;
    const size_t taken =
        reply_append(&reply->text, &reply->bytes, client->reply_bytes_max, slice_of(data, size * count));
    if (taken < size * count)
        client->failure.cause =
            size * count > client->reply_bytes_max - reply->bytes ? CLIENT_OVERSIZED : CLIENT_OUT_OF_MEMORY;
    return taken;
}

/* A list has no bound but the state's budget, which a client can't know for sure. So it may take half of this machine's memory. */
static size_t reply_list_bytes_max(void) {
    long pages = sysconf(_SC_PHYS_PAGES), page_bytes = sysconf(_SC_PAGESIZE);
    uint64_t half = pages > 0 && page_bytes > 0 ? (uint64_t)pages * (uint64_t)page_bytes / 2 : 0;
    return (size_t)num_min_u64(num_max_u64(half, CLIENT_REPLY_BYTES_MAX), CERTIFICATE_LIST_BYTES_MAX);
}

static size_t client_reply_bytes_max(const struct client *client) {
    if (client->file.condition != NULL) return client->file.bytes_max;
    if (client->wants_list) return reply_list_bytes_max();
    return client->bounds != NULL ? client->bounds->reply_bytes_max : CLIENT_REPLY_BYTES_MAX;
}

/* A subject in a query is escaped, so it can't match. */
static bool client_is_list_path(const char *path) {
    const char *resource = strrchr(path, '/');
    return resource != NULL && strncmp(path, "/v1/topics/", 11) == 0 && resource > path + 11 &&
           strstr(path, "subject=") == NULL &&
           (strncmp(resource, "/certificate", 12) == 0 || strncmp(resource, "/list", 5) == 0 ||
            strncmp(resource, "/table", 6) == 0);
}

uint64_t client_now_ms(void) {
    struct timespec now;
    MUST(clock_gettime(CLOCK_MONOTONIC, &now));
    return (uint64_t)now.tv_sec * 1000 + (uint64_t)now.tv_nsec / 1000000;
}

void client_set_listener(struct client *client, client_listener *listener) { client->listener = listener; }

void client_waits_for(struct client *client, const char *what, uint64_t since_ms) {
    uint64_t now_ms = client_now_ms();
    if (client->listener == NULL || now_ms - since_ms < NOTICEABLE_MS) return;
    if (what == client->said && now_ms - client->said_ms < REMINDER_MS) return;
    client->said = what;
    client->said_ms = now_ms;
    client->listener(client->owner, what);
}

/* What holds up a request with this path (docs/clients/api.md). A subject in a query is escaped, so it can't match. */
static const char *client_awaited_by(const char *path) {
    static const struct {
        const char *part;
        const char *what;
    } waits[] = {
        {"ack=final", "a quorum of the members to commit this and sign the result"},
        {"ack=committed", "a quorum of the members to commit this"},
        {"ack=available", "enough other members to store this"},
        {"/certificate", "the member to make the certificate"},
        {"/table?", "the member to make the certificate"},
        {"/overlap", "the member to read every subject"},
        {"/witnesses", "the member to read every subject"},
        {"/objections", "the member to read every subject"},
        {"text=", "the member to search every question"},
    };
    for (size_t i = 0; i < sizeof waits / sizeof *waits; i++)
        if (strstr(path, waits[i].part) != NULL) return waits[i].what;
    return "the member to answer";
}

/* libcurl calls this about once a second while nothing moves. */
static int report_progress(void *context, curl_off_t down_total, curl_off_t down, curl_off_t up_total,
                           curl_off_t up) {
    struct client *client = context;
    (void)down_total;
    if (down == 0) client_waits_for(client, client->awaited, client->called_ms);
    if (client->progress != NULL) client->progress(client->progress_context, (size_t)up, (size_t)up_total);
    uint64_t allowed_ms = 1000 * (uint64_t)client->timeout_seconds + (uint64_t)down / LIST_BYTES_PER_MS;
    return client->wants_list && client->timeout_seconds > 0 && client_now_ms() - client->called_ms > allowed_ms;
}

static enum status client_lack_memory(struct config_detail *ret_detail) {
    return config_refuse(ret_detail, STATUS_NO_SPACE, "out of memory");
}

/* NULL if memory runs out. */
static struct client *client_new(const void *owner) {
    struct client *client = calloc(1, sizeof *client);
    if (client == NULL) return NULL;
    client->owner = owner;
    client->timeout_seconds = TIMEOUT_SECONDS;
    return client;
}

/* If this fails, curl_easy_init tries again. */
static void client_start_curl(void) { (void)curl_global_init(CURL_GLOBAL_DEFAULT); }

void client_prepare(void) {
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    MUST(pthread_once(&once, client_start_curl));
}

/* Hands the client over, or frees it. Without NOSIGNAL, even closing one that was never used would change the action of SIGPIPE. */
static enum status client_finish(struct client *client, enum status status, struct client **ret_client,
                                 struct config_detail *ret_detail) {
    if (status == STATUS_OK) {
        client_prepare();
        client->curl = curl_easy_init();
        if (client->curl == NULL) status = client_lack_memory(ret_detail);
    }
    if (status != STATUS_OK) {
        client_close(client);
        return status;
    }
    (void)curl_easy_setopt(client->curl, CURLOPT_NOSIGNAL, 1L);
    *ret_client = client;
    return STATUS_OK;
}

enum status client_at_directory(const void *owner, const char *directory, client_loader *load, const char *token,
                                struct client **ret_client, struct config_detail *ret_detail) {
    struct client *client = client_new(owner);
    if (client == NULL) return client_lack_memory(ret_detail);
    enum status status = load(directory, &client->config, ret_detail);
    if (status == STATUS_OK && token != NULL) status = token_load(token, client->config.token, ret_detail);
    if (status != STATUS_OK) return client_finish(client, status, ret_client, ret_detail);
    config_file_resolve(&client->config, TLS_SERVED_FILE, client->trust);
    bool is_tls = config_has_tls(&client->config) || access(client->trust, F_OK) == 0;
    /* A member at "::" takes both families, and IPv6 may be switched off. */
    bool is_any = strncmp(client->config.api, "[::]:", 5) == 0;
    (void)snprintf(client->base, sizeof client->base, "%s://%s%s", is_tls ? "https" : "http",
                   is_any ? "127.0.0.1" : "", client->config.api + (is_any ? 4 : 0));
    return client_finish(client, STATUS_OK, ret_client, ret_detail);
}

/* Parses "http://HOST:PORT" or "https://HOST[:PORT][/PATH]". A trailing slash is dropped. */
static enum status take_url(const char *url, struct client *client) {
    char host[CONFIG_ADDRESS_BYTES];
    uint16_t port;
    bool is_plain = strncmp(url, "http://", 7) == 0;
    size_t bytes = strlen(url), before = is_plain ? 7 : 8;
    if (!client_is_url(url) || strpbrk(url, "?#@ ") != NULL) return STATUS_BAD_FORMAT;
    while (bytes > before && url[bytes - 1] == '/') bytes--;
    size_t address = strcspn(url + before, "/");
    if (bytes >= sizeof client->base || address >= CONFIG_ADDRESS_BYTES) return STATUS_TOO_LARGE;
    bool is_member = is_plain && !client->is_any_server;
    if (is_member && before + address < bytes) return STATUS_BAD_FORMAT; /* only a proxy has a path prefix */
    (void)snprintf(client->base, sizeof client->base, "%.*s", (int)bytes, url);
    (void)snprintf(client->config.api, sizeof client->config.api, "%.*s", (int)address, url + before);
    if (config_address_split(client->config.api, host, &port) == STATUS_OK) return STATUS_OK;
    return is_member || address == 0 || strchr(client->config.api, ':') != NULL ? STATUS_BAD_FORMAT : STATUS_OK;
}

static enum status client_take_authorities(struct client *client, const char *ca, struct config_detail *ret_detail) {
    int file;
    TRY(file_open(ca, false, &file, ret_detail));
    (void)close(file);
    (void)snprintf(client->trust, sizeof client->trust, "%s", ca);
    return STATUS_OK;
}

/* Through a proxy, HTTPS is a tunnel. */
static enum status client_take_proxy(struct client *client, bool has_token, struct config_detail *ret_detail) {
    const char *proxy = getenv(CLIENT_PROXY_VARIABLE);
    if (proxy == NULL || *proxy == '\0') return STATUS_OK;
    client->proxy = proxy;
    if (!has_token || strncmp(client->base, "https://", 8) == 0) return STATUS_OK;
    config_detail_set(ret_detail, "the proxy in " CLIENT_PROXY_VARIABLE " would see the token for %s; use https://",
                      client->base);
    return STATUS_USAGE;
}

/* Frees the client on failure. */
static enum status client_aim(struct client *client, const char *url, const char *token, const char *ca,
                              struct client **ret_client, struct config_detail *ret_detail) {
    if (client == NULL) return client_lack_memory(ret_detail);
    client->is_url = true;
    enum status status = take_url(url, client) == STATUS_OK ? STATUS_OK : STATUS_USAGE;
    if (status != STATUS_OK)
        config_detail_set(ret_detail, "%s is not a valid API address; use http://HOST:PORT or https://HOST[/PATH]",
                          url);
    if (status == STATUS_OK) status = client_take_proxy(client, token != NULL, ret_detail);
    if (status == STATUS_OK && ca != NULL) status = client_take_authorities(client, ca, ret_detail);
    if (status == STATUS_OK && token != NULL) status = token_load(token, client->config.token, ret_detail);
    return client_finish(client, status, ret_client, ret_detail);
}

enum status client_at_url(const void *owner, const char *url, const char *token, const char *ca,
                          struct client **ret_client, struct config_detail *ret_detail) {
    return client_aim(client_new(owner), url, token, ca, ret_client, ret_detail);
}

enum status client_at_server(const char *url, const char *token, const char *ca, struct client **ret_client,
                             struct config_detail *ret_detail) {
    struct client *client = client_new(NULL);
    if (client != NULL) client->is_any_server = true;
    return client_aim(client, url, token, ca, ret_client, ret_detail);
}

struct client *client_relayed(const void *owner, const char *name, const struct node_config *config,
                              client_relay *relay) {
    struct client *client = client_new(owner);
    CHECK(client != NULL);
    client->relay = relay;
    client->is_url = config == NULL;
    if (config != NULL) client->config = *config;
    (void)snprintf(client->base, sizeof client->base, "%s", name);
    return client;
}

void client_resolve(struct client *client) {
    char entry[RESOLVE_ENTRY_BYTES];
    if (resolve_entry(client->proxy != NULL ? client->proxy : client->base, client->proxy != NULL, entry))
        client->resolved = curl_slist_append(client->resolved, entry);
}

const char *client_base(const struct client *client) { return client->base; }

const void *client_owner(const struct client *client) { return client->owner; }

bool client_has_met(const struct client *client) { return !client->is_url || client->has_met; }

enum status client_introduce(struct client *client, json_t *genesis, const json_t *status,
                             struct config_detail *ret_detail) {
    TRY(genesis_take(client->base, genesis, &client->config.genesis, ret_detail));
    genesis_chain(&client->config.genesis, &client->config.chain);
    client->config.member = (uint32_t)reply_whole(status, "member");
    client->has_met = true;
    return STATUS_OK;
}

void client_close(struct client *client) {
    if (client == NULL) return;
    curl_easy_cleanup(client->curl);
    if (client->driver != NULL) (void)curl_multi_cleanup(client->driver);
    curl_slist_free_all(client->resolved);
    node_config_wipe(&client->config);
    free(client);
}

void client_disown(struct client *client) {
    client->curl = NULL;
    client->driver = NULL;
}

const struct node_config *client_config(const struct client *client) { return &client->config; }

void client_set_progress(struct client *client, client_progress *progress, void *context) {
    client->progress = progress;
    client->progress_context = context;
}

void client_set_timeout(struct client *client, long seconds) { client->timeout_seconds = seconds; }

void client_set_bounds(struct client *client, const struct client_bounds *bounds) { client->bounds = bounds; }

struct client_failure client_last_failure(const struct client *client) {
    return client->failure;
}

/* A program that the process starts must not inherit the connection. */
static int client_on_socket(void *context, curl_socket_t socket, curlsocktype purpose) {
    (void)context;
    (void)purpose;
    (void)fcntl(socket, F_SETFD, FD_CLOEXEC);
    return CURL_SOCKOPT_OK;
}

/* libcurl asks for each address that the name leads to. */
static curl_socket_t client_open_loopback(void *context, curlsocktype purpose, struct curl_sockaddr *address) {
    struct client *client = context;
    (void)purpose;
    if (address_is_loopback(&address->addr)) return socket(address->family, address->socktype, address->protocol);
    client->has_kept_token = true;
    return CURL_SOCKET_BAD;
}

static void client_guard_token(struct client *client) {
    client->has_kept_token = false;
    if (!client->is_url || client->config.token[0] == '\0' || strncmp(client->base, "http://", 7) != 0 ||
        cleartext_is_allowed(client->base))
        return;
    (void)curl_easy_setopt(client->curl, CURLOPT_OPENSOCKETFUNCTION, client_open_loopback);
    (void)curl_easy_setopt(client->curl, CURLOPT_OPENSOCKETDATA, client);
}

/* What libcurl moves at a time. With its own sizes, a list takes thousands of turns. */
enum { CLIENT_PIECE_BYTES = 256 << 10 };

static bool client_needs_lookup(const struct client *client) {
    const char *host = client->config.api;
    const bool is_address = host[0] == '[' || host[strspn(host, "0123456789.:")] == '\0';
    return client->resolved == NULL && (client->proxy != NULL || !is_address);
}

/* Options common to all requests. */
static void set_common(struct client *client, const char *url) {
    CURL *curl = client->curl;
    (void)curl_easy_setopt(curl, CURLOPT_URL, url);
    (void)curl_easy_setopt(curl, CURLOPT_PROXY, client->proxy);
    (void)curl_easy_setopt(curl, CURLOPT_NOPROXY, client->proxy != NULL ? "" : "*");
    (void)curl_easy_setopt(curl, CURLOPT_SUPPRESS_CONNECT_HEADERS, 1L);
    (void)curl_easy_setopt(curl, CURLOPT_FOLLOWLOCATION, 0L);
    (void)curl_easy_setopt(curl, CURLOPT_RESOLVE, client->resolved);
    (void)curl_easy_setopt(curl, CURLOPT_NOSIGNAL, 1L);
    (void)curl_easy_setopt(curl, CURLOPT_CONNECTTIMEOUT_MS,
                           (long)CONNECT_TIMEOUT_MS + (client_needs_lookup(client) ? LOOKUP_TIMEOUT_MS : 0));
    (void)curl_easy_setopt(curl, CURLOPT_BUFFERSIZE, (long)CLIENT_PIECE_BYTES);
    (void)curl_easy_setopt(curl, CURLOPT_UPLOAD_BUFFERSIZE, (long)CLIENT_PIECE_BYTES);
    (void)curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, take_reply);
    (void)curl_easy_setopt(curl, CURLOPT_WRITEDATA, client);
    (void)curl_easy_setopt(curl, CURLOPT_SOCKOPTFUNCTION, client_on_socket);
#if LIBCURL_VERSION_NUM >= 0x075700
    /* Otherwise a call that ends early still waits for the lookup of a name. Its thread then runs on, so a library with
     * this code must stay loaded. */
    (void)curl_easy_setopt(curl, CURLOPT_QUICK_EXIT, client->bounds != NULL ? 1L : 0L);
#endif
}

/* Each handshake goes by the file as it is then, so a client outlives a renewal. libcurl would keep the authorities for a day, and a
 * resumed session is not checked at all. */
static void client_set_trust(const struct client *client) {
    if (client->trust[0] == '\0') return;
    (void)curl_easy_setopt(client->curl, CURLOPT_SSL_SESSIONID_CACHE, 0L);
#if LIBCURL_VERSION_NUM >= 0x075700
    (void)curl_easy_setopt(client->curl, CURLOPT_CA_CACHE_TIMEOUT, 0L);
#endif
    if (client->is_url) {
        (void)curl_easy_setopt(client->curl, CURLOPT_CAINFO, client->trust);
        (void)curl_easy_setopt(client->curl, CURLOPT_CAPATH, NULL);
    } else if (curl_easy_setopt(client->curl, CURLOPT_PINNEDPUBLICKEY, client->trust) == CURLE_OK) {
        (void)curl_easy_setopt(client->curl, CURLOPT_SSL_VERIFYPEER, 0L);
        (void)curl_easy_setopt(client->curl, CURLOPT_SSL_VERIFYHOST, 0L);
        (void)curl_easy_setopt(client->curl, CURLOPT_CAINFO, NULL);
    }
}

/* A request must not go without one of its headers, so a failure leaves NULL, and that stays. */
static struct curl_slist *client_add_header(struct curl_slist *headers, const char *line) {
    if (headers == NULL || curl_slist_append(headers, line) != NULL) return headers;
    curl_slist_free_all(headers);
    return NULL;
}

static struct curl_slist *headers_of(const struct client *client, const char *content_type) {
    char line[256];
    /* Without this libcurl asks for permission before a large body, and waits. */
    struct curl_slist *headers = curl_slist_append(NULL, "Expect:");
    if (client->config.token[0] != '\0') {
        (void)snprintf(line, sizeof line, "Authorization: Bearer %s", client->config.token);
        headers = client_add_header(headers, line);
        crypto_wipe(line, sizeof line);
        const struct clock_reading now = machine_clock_read();
        (void)snprintf(line, sizeof line, MACHINE_CLOCK_HEADER ": %" PRIu64 " %" PRIu64, now.wall_us, now.boot);
        headers = client_add_header(headers, line);
    }
    if (content_type != NULL) {
        (void)snprintf(line, sizeof line, "Content-Type: %s", content_type);
        headers = client_add_header(headers, line);
    }
    if (client->remark != NULL && client->remark[0] != '\0') headers = client_add_header(headers, client->remark);
    if (client->file.condition != NULL && client->file.condition[0] != '\0')
        headers = client_add_header(headers, client->file.condition);
    return headers;
}

static void set_request(struct client *client, struct slice body) {
    CURL *curl = client->curl;
    const bool has_other_limit = client->wants_list || client->bounds != NULL;
    (void)curl_easy_setopt(curl, CURLOPT_TIMEOUT, has_other_limit ? 0L : client->timeout_seconds);
    if (body.data != NULL) {
        (void)curl_easy_setopt(curl, CURLOPT_POST, 1L);
        (void)curl_easy_setopt(curl, CURLOPT_POSTFIELDSIZE_LARGE, (curl_off_t)body.bytes);
        (void)curl_easy_setopt(curl, CURLOPT_POSTFIELDS, body.data);
    } else {
        (void)curl_easy_setopt(curl, CURLOPT_HTTPGET, 1L);
    }
    if (client->progress != NULL || client->listener != NULL || (client->wants_list && client->bounds == NULL)) {
        (void)curl_easy_setopt(curl, CURLOPT_NOPROGRESS, 0L);
        (void)curl_easy_setopt(curl, CURLOPT_XFERINFOFUNCTION, report_progress);
        (void)curl_easy_setopt(curl, CURLOPT_XFERINFODATA, client);
    }
}

/* False: the failure has nothing to do with TLS. */
static bool client_explain_tls(const struct client *client, CURLcode code, struct config_detail *ret_detail) {
    bool is_plain = strncmp(client->base, "http://", 7) == 0;
    if (code == CURLE_PEER_FAILED_VERIFICATION)
        config_detail_set(
            ret_detail, "the certificate of %s is refused (%s); %s", client->base, client->error,
            client->trust[0] != '\0' ? "check the address and the file of authorities"
            : client->bounds != NULL
                ? "for a private authority, give its certificate as ca_file"
                : "for a private authority, give its certificate with --ca FILE (for `feed`, --member-ca FILE)");
    else if (code == CURLE_SSL_CACERT_BADFILE && client->trust[0] != '\0')
        config_detail_set(ret_detail, "%s is not a certificate in PEM", client->trust);
    else if (code == CURLE_SSL_PINNEDPUBKEYNOTMATCH)
        config_detail_set(ret_detail, "the server at %s is not this member: it lacks the key in %s",
                          client->config.api, client->trust);
    else if (code == CURLE_SSL_CONNECT_ERROR)
        config_detail_set(ret_detail,
                          "no TLS connection to %s (%s); if \"tls\" is new in the member's %s, restart it",
                          client->base, client->error, CONFIG_FILE);
    else if (is_plain && client->is_url && (code == CURLE_GOT_NOTHING || code == CURLE_RECV_ERROR))
        config_detail_set(ret_detail, "no answer from %s (%s); if the member speaks TLS, use https://", client->base,
                          curl_easy_strerror(code));
    else
        return false;
    return true;
}

static void client_explain_failure(const struct client *client, CURLcode code, struct config_detail *ret_detail) {
    const struct node_config *config = &client->config;
    bool is_founder = genesis_has(&config->genesis, config->member);
    const char *name = is_founder ? config->genesis.member_names[config->member] : "this member";
    if (client_explain_tls(client, code, ret_detail)) return;
    if (client->has_kept_token) {
        config_detail_set(ret_detail,
                          "the token would cross the network in the clear; use https://, or set " CLEARTEXT_VARIABLE
                          "=%s",
                          client->base);
    } else if (code == CURLE_WRITE_ERROR) {
        config_detail_set(ret_detail, "the answer from %s is larger than this client can take", client->base);
    } else if (client->proxy != NULL) {
        config_detail_set(ret_detail, "no answer from %s through the proxy in " CLIENT_PROXY_VARIABLE " (%s)",
                          client->base, curl_easy_strerror(code));
    } else if (config->directory[0] == '\0') {
        config_detail_set(ret_detail, "no answer from %s (%s); check the address and that the member is running",
                          client->base, curl_easy_strerror(code));
    } else if (code == CURLE_COULDNT_CONNECT) {
        char start[DIRECTORY_COMMAND_BYTES];
        directory_start_command(config->directory, false, start);
        config_detail_set(ret_detail, "%s does not answer at %s; is it running? (%s)", name, config->api, start);
    } else if (code == CURLE_OPERATION_TIMEDOUT) {
        config_detail_set(ret_detail, "%s did not answer at %s in time; the request may or may not have gone through",
                          name, config->api);
    } else {
        config_detail_set(ret_detail, "the request to %s at %s failed: %s", name, config->api,
                          curl_easy_strerror(code));
    }
}

static bool client_is_header(struct slice line, const char *name, struct slice *ret_value) {
    size_t name_bytes = strlen(name);
    if (line.bytes <= name_bytes + 2 || strncasecmp((const char *)line.data, name, name_bytes) != 0) return false;
    *ret_value = slice_of(line.data + name_bytes, line.bytes - name_bytes - 2);
    return true;
}

static size_t client_take_header(char *data, size_t size, size_t count, void *context) {
    struct reply *reply = context;
    struct slice line = slice_of(data, size * count), value;
    uint8_t group[sizeof reply->group / 2];
    uint64_t number;
    if (client_is_header(line, "Credimus-Stale-Since: ", &value) && rfc3339_read(value, &number) == STATUS_OK)
        (void)rfc3339_put(number, RFC3339_SECONDS, reply->stale_since);
    if (client_is_header(line, "Credimus-Witnesses: ", &value) && line_decimal(value, &number) == STATUS_OK &&
        number <= MEMBERS_MAX)
        reply->witnesses = (uint32_t)number;
    if (client_is_header(line, "Credimus-Covers: ", &value))
        reply->has_covers = slice_equal(value, slice_of_text("true"));
    if (client_is_header(line, "Credimus-Group: ", &value) && bytes_from_hex(value, group, sizeof group) == STATUS_OK)
        bytes_to_hex(group, sizeof group, reply->group);
    return line.bytes;
}

static size_t client_take_file_header(char *data, size_t size, size_t count, void *context) {
    static const char *const names[FILE_HEADERS] = {"Date: ", "Last-Modified: ", "ETag: "};
    struct client *client = context;
    struct slice value;
    /* Those of a redirect are not the file's. */
    if (client_is_header(slice_of(data, size * count), "HTTP/", &value))
        memset(client->file.headers, 0, sizeof client->file.headers);
    for (size_t i = 0; i < FILE_HEADERS; i++)
        if (client_is_header(slice_of(data, size * count), names[i], &value) &&
            field_text_valid(value, FILE_HEADER_BYTES - 1))
            (void)snprintf(client->file.headers[i], FILE_HEADER_BYTES, "%.*s", (int)value.bytes,
                           (const char *)value.data);
    return size * count;
}

static void client_set_file(struct client *client) {
    (void)curl_easy_setopt(client->curl, CURLOPT_HEADERFUNCTION, client_take_file_header);
    (void)curl_easy_setopt(client->curl, CURLOPT_HEADERDATA, client);
    (void)curl_easy_setopt(client->curl, CURLOPT_ACCEPT_ENCODING, "gzip");
    if (client->config.token[0] != '\0') return;
    bool is_plain = strncmp(client->base, "http://", 7) == 0;
    (void)curl_easy_setopt(client->curl, CURLOPT_FOLLOWLOCATION, 1L);
    (void)curl_easy_setopt(client->curl, CURLOPT_MAXREDIRS, (long)REDIRECTS_MAX);
#if LIBCURL_VERSION_NUM >= 0x075500
    (void)curl_easy_setopt(client->curl, CURLOPT_REDIR_PROTOCOLS_STR, is_plain ? "http,https" : "https");
#else
    (void)curl_easy_setopt(client->curl, CURLOPT_REDIR_PROTOCOLS,
                           (long)(CURLPROTO_HTTPS | (is_plain ? CURLPROTO_HTTP : 0)));
#endif
}

/* Where the last call was sent or led, without the query, which may hold a signature. False: it met no redirect. */
static bool client_redirect_target(const struct client *client, char ret_target[URL_BYTES / 4]) {
    char *url = NULL;
    long followed = 0;
    (void)curl_easy_getinfo(client->curl, CURLINFO_REDIRECT_URL, &url);
    (void)curl_easy_getinfo(client->curl, CURLINFO_REDIRECT_COUNT, &followed);
    if (url == NULL && followed > 0) (void)curl_easy_getinfo(client->curl, CURLINFO_EFFECTIVE_URL, &url);
    if (url == NULL) return false;
    (void)snprintf(ret_target, URL_BYTES / 4, "%.*s", (int)strcspn(url, "?"), url);
    for (char *at = ret_target; *at != '\0'; at++)
        if (*at <= ' ' || *at > '~') *at = '?';
    return true;
}

static void client_name_redirect(const struct client *client, enum status status, struct reply *reply,
                                 struct config_detail *ret_detail) {
    char target[URL_BYTES / 4];
    if ((status == STATUS_OK && (reply->status / 100 == 2 || reply->status == 304)) ||
        !client_redirect_target(client, target))
        return;
    if (status != STATUS_OK) {
        const struct config_detail cause = *ret_detail;
        config_detail_set(ret_detail, "it redirects to %s: %s", target, cause.text);
        return;
    }
    json_decref(reply->json);
    reply->json =
        json_pack("{s:s++}", "detail", "it redirects to ", target,
                  client->config.token[0] != '\0' ? ", and a token is sent only to the address that you gave" : "");
}

/* A file can change again within its second, and the tags of many servers are no finer. The date comes first, because Apache
 * does not recognise the tag of a file that it has packed. */
static void client_note_condition(const struct client *client, struct reply *reply) {
    const char *modified = client->file.headers[FILE_MODIFIED], *tag = client->file.headers[FILE_TAG];
    if (modified[0] == '\0' && tag[0] != '\0')
        (void)snprintf(reply->condition, sizeof reply->condition, "If-None-Match: %s", tag);
    if (modified[0] != '\0' && curl_getdate(modified, NULL) < curl_getdate(client->file.headers[FILE_DATE], NULL))
        (void)snprintf(reply->condition, sizeof reply->condition, "If-Modified-Since: %s", modified);
}

/* Sleeps until libcurl has something to do, or one of the bounds is reached. */
static CURLcode client_sleep(struct client *client) {
    const struct client_bounds *bounds = client->bounds;
    struct curl_waitfd cancel = {.fd = bounds != NULL ? bounds->cancel_file : -1, .events = CURL_WAIT_POLLIN};
    const uint64_t now_ms = client_now_ms();
    if (bounds != NULL && now_ms >= bounds->until_ms) return CURLE_OPERATION_TIMEDOUT;
    const int most_ms = bounds != NULL ? (int)num_min_u64(bounds->until_ms - now_ms, TICK_MS) : TICK_MS;
    const CURLMcode code = curl_multi_poll(client->driver, &cancel, bounds != NULL ? 1 : 0, most_ms, NULL);
    if (code != CURLM_OK) return code == CURLM_OUT_OF_MEMORY ? CURLE_OUT_OF_MEMORY : CURLE_RECV_ERROR;
    if (cancel.revents == 0) return CURLE_OK;
    client->failure.cause = CLIENT_CANCELLED;
    return CURLE_ABORTED_BY_CALLBACK;
}

/* As curl_easy_perform, which can't be interrupted at once. */
static CURLcode client_perform(struct client *client) {
    if (client->driver == NULL) client->driver = curl_multi_init();
    if (client->driver == NULL || curl_multi_add_handle(client->driver, client->curl) != CURLM_OK)
        return CURLE_OUT_OF_MEMORY;
    CURLcode code = CURLE_OK;
    int running = 1;
    while (code == CURLE_OK && running > 0) {
        if (curl_multi_perform(client->driver, &running) != CURLM_OK) code = CURLE_OUT_OF_MEMORY;
        if (code == CURLE_OK && running > 0) code = client_sleep(client);
    }
    if (code == CURLE_OK) {
        const CURLMsg *end = curl_multi_info_read(client->driver, &running);
        code = end != NULL ? end->data.result : CURLE_RECV_ERROR;
    }
    (void)curl_multi_remove_handle(client->driver, client->curl);
    return code;
}

/* libcurl may have sent the request on a kept connection, and only then failed to make a new one. It counts all bytes. */
static void client_note_failure(struct client *client, CURLcode code) {
    static const struct {
        CURLcode code;
        enum client_cause cause;
    } causes[] = {
        {CURLE_OPERATION_TIMEDOUT, CLIENT_TIMED_OUT},      {CURLE_PEER_FAILED_VERIFICATION, CLIENT_STRANGER},
        {CURLE_SSL_PINNEDPUBKEYNOTMATCH, CLIENT_STRANGER}, {CURLE_SSL_CACERT_BADFILE, CLIENT_STRANGER},
        {CURLE_OUT_OF_MEMORY, CLIENT_OUT_OF_MEMORY},
    };
    long sent_bytes = 0;
    if (client->has_kept_token) client->failure.cause = CLIENT_STRANGER;
    client->failure.was_sent =
        curl_easy_getinfo(client->curl, CURLINFO_REQUEST_SIZE, &sent_bytes) != CURLE_OK || sent_bytes > 0;
    for (size_t i = 0; i < sizeof causes / sizeof *causes; i++)
        if (code == causes[i].code && client->failure.cause == CLIENT_UNANSWERED)
            client->failure.cause = causes[i].cause;
}

static enum status client_exchange(struct client *client, const char *path, struct slice body,
                                   const char *content_type, struct reply *ret_reply,
                                   struct config_detail *ret_detail) {
    if (client->relay != NULL)
        return client->relay(&(struct client_request){path, body, content_type, client->timeout_seconds,
                                                      client->progress, client->progress_context},
                             ret_reply, ret_detail);
    struct reply reply = {0};
    size_t bytes = strlen(client->base) + strlen(path) + 1;
    if (client->curl == NULL) client->curl = curl_easy_init();
    char *url = client->curl != NULL ? malloc(bytes) : NULL;
    client->failure = (struct client_failure){url != NULL ? CLIENT_UNANSWERED : CLIENT_OUT_OF_MEMORY, false};
    if (url == NULL) return config_refuse(ret_detail, STATUS_UNAVAILABLE, "out of memory");
    (void)snprintf(url, bytes, "%s%s", client->base, path);
    client->awaited = client_awaited_by(path);
    client->called_ms = client_now_ms();
    client->wants_list = client_is_list_path(path);
    client->reply = &reply;
    client->reply_bytes_max = client_reply_bytes_max(client);
    curl_easy_reset(client->curl);
    set_common(client, url);
    set_request(client, body);
    client_set_trust(client);
    client_guard_token(client);
    (void)curl_easy_setopt(client->curl, CURLOPT_ERRORBUFFER, client->error);
    (void)curl_easy_setopt(client->curl, CURLOPT_HEADERFUNCTION, client_take_header);
    (void)curl_easy_setopt(client->curl, CURLOPT_HEADERDATA, &reply);
    if (client->file.condition != NULL) client_set_file(client);
    struct curl_slist *headers = headers_of(client, content_type);
    (void)curl_easy_setopt(client->curl, CURLOPT_HTTPHEADER, headers);
    /* libcurl opens the file of authorities, which root may have named. */
    bool has_authorities = client->is_url && client->trust[0] != '\0';
    if (has_authorities) owner_enter(client->trust);
    CURLcode code = headers != NULL ? client_perform(client) : CURLE_OUT_OF_MEMORY;
    if (has_authorities) owner_leave();
    /* The member may have changed its certificate during the handshake. Nothing was sent yet. */
    if (code == CURLE_SSL_PINNEDPUBKEYNOTMATCH) code = client_perform(client);
    client->reply = NULL;
    if (code == CURLE_ABORTED_BY_CALLBACK) code = CURLE_OPERATION_TIMEDOUT;
    curl_slist_free_all(headers);
    free(url);
    if (code == CURLE_OK && reply.text == NULL && (reply.text = strdup("")) == NULL) code = CURLE_OUT_OF_MEMORY;
    if (code != CURLE_OK) {
        free(reply.text);
        client_note_failure(client, code);
        client_explain_failure(client, code, ret_detail);
        return STATUS_UNAVAILABLE;
    }
    (void)curl_easy_getinfo(client->curl, CURLINFO_RESPONSE_CODE, &reply.status);
    *ret_reply = reply;
    return STATUS_OK;
}

enum status client_forward(struct client *client, const struct client_request *request, struct reply *ret_reply,
                           struct config_detail *ret_detail) {
    client_set_timeout(client, request->timeout_seconds);
    client_set_progress(client, request->progress, request->progress_context);
    enum status status =
        client_exchange(client, request->path, request->body, request->content_type, ret_reply, ret_detail);
    client_set_progress(client, NULL, NULL);
    return status;
}

void reply_parse(struct reply *reply) {
    if (reply->text != NULL) reply->json = json_loadb(reply->text, reply->bytes, JSON_REJECT_DUPLICATES, NULL);
    /* This program asks only for what its own release has. */
    const char *detail = reply->status >= 400 ? reply_text(reply->json, "detail", "") : "";
    if (strstr(detail, "there is no such path") != NULL || strstr(detail, "there is no such argument") != NULL)
        (void)json_object_set_new(reply->json, "detail",
                                  json_sprintf("%s; if the member runs an older release, upgrade it", detail));
}

/* The routes that answer with a file (docs/clients/api.md). */
static bool client_wants_file(const char *path) {
    static const char *const parts[] = {"/certificate", "/list",      "/contents/", "/handovers/",
                                        "/snapshot",    "/receipts/", "/metrics",   "/table?"};
    const char *topics = "/v1/topics/";
    if (strncmp(path, topics, strlen(topics)) == 0) path = strchrnul(path + strlen(topics), '/');
    for (size_t i = 0; i < sizeof parts / sizeof *parts; i++)
        if (strstr(path, parts[i]) != NULL) return true;
    return false;
}

enum status client_call(struct client *client, const char *path, struct slice body, const char *content_type,
                        struct reply *ret_reply, struct config_detail *ret_detail) {
    TRY(client_exchange(client, path, body, content_type, ret_reply, ret_detail));
    reply_parse(ret_reply);
    if (ret_reply->json != NULL || ret_reply->status / 100 != 2 || client_wants_file(path)) return STATUS_OK;
    /* Every field of it would read as missing or zero, and that could pass for "not listed". */
    reply_free(ret_reply);
    config_detail_set(ret_detail,
                      "the answer of %s to %.*s can't be read as JSON; check that this is a Credimus member",
                      client->base, (int)strcspn(path, "?"), path);
    return STATUS_BAD_FORMAT;
}

enum status client_call_text(struct client *client, const char *path, struct slice body, const char *content_type,
                             struct reply *ret_reply, struct config_detail *ret_detail) {
    TRY(client_exchange(client, path, body, content_type, ret_reply, ret_detail));
    if (ret_reply->status / 100 != 2) reply_parse(ret_reply);
    return STATUS_OK;
}

enum status client_get_text(struct client *client, const char *path, struct reply *ret_reply,
                            struct config_detail *ret_detail) {
    return client_call_text(client, path, slice_of(NULL, 0), NULL, ret_reply, ret_detail);
}

void client_set_remark(struct client *client, const char *header) { client->remark = header; }

enum status client_get_file(struct client *client, const char *path, const char *condition, size_t bytes_max,
                            struct reply *ret_reply, struct config_detail *ret_detail) {
    client->file = (struct client_file){.condition = condition, .bytes_max = bytes_max};
    enum status status = client_get_text(client, path, ret_reply, ret_detail);
    client->file.condition = NULL;
    client_name_redirect(client, status, ret_reply, ret_detail);
    if (status == STATUS_OK) client_note_condition(client, ret_reply);
    return status;
}

void reply_free(struct reply *reply) {
    json_decref(reply->json);
    free(reply->text);
    *reply = (struct reply){0};
}

/* A gateway's own JSON may have an "error" too, which is then a sentence or an object, and no such name. */
bool reply_is_members_refusal(const struct reply *reply) {
    const char *error = reply_text(reply->json, "error", "");
    return error[0] != '\0' && error[strspn(error, "ABCDEFGHIJKLMNOPQRSTUVWXYZ_")] == '\0';
}

enum reply_proxy reply_of_proxy(const struct reply *reply) {
    if (reply_is_members_refusal(reply)) return PROXY_NONE;
    if (reply->status == 408 || reply->status == 429 || reply->status >= 500) return PROXY_DELAYS;
    return reply->status > 400 && reply->status != 404 ? PROXY_REFUSES : PROXY_NONE;
}

const char *reply_error(const struct reply *reply) {
    return reply_of_proxy(reply) == PROXY_NONE ? reply_text(reply->json, "error", "UNAVAILABLE") : "UNAVAILABLE";
}

const char *reply_detail(const struct reply *reply) {
    switch (reply_of_proxy(reply)) {
    case PROXY_DELAYS: return "a proxy does not get through to the member, or holds the request back; try again";
    case PROXY_REFUSES:
        return reply->status == 413
                   ? "a proxy, and not the member, refuses a request of this size; raise its limit, or send less at once"
                   : "a proxy, and not the member, refuses the request; check the address and the proxy's settings";
    case PROXY_NONE: break;
    }
    return reply_text(reply->json, "detail", "the reply did not come from a Credimus member; check the address");
}

void path_escape(const char *text, char *ret_path) {
    static const char plain[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~";
    static const char digits[] = "0123456789ABCDEF";
    for (; *text != '\0'; text++) {
        if (strchr(plain, *text) != NULL) {
            *ret_path++ = *text;
        } else {
            *ret_path++ = '%';
            *ret_path++ = digits[(unsigned char)*text >> 4];
            *ret_path++ = digits[(unsigned char)*text & 15];
        }
    }
    *ret_path = '\0';
}
