#include "labels_cli/spot/parent/spot_server.h"

#include <arpa/inet.h>
#include <microhttpd.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/random.h>
#include <unistd.h>

#include "base/check.h"
#include "home/interrupt.h"
#include "text/page_file.h"
#include "text/scan.h"

enum {
    SPOT_TOKEN_BYTES = 16,
    SPOT_ROOT_BYTES = 2 * SPOT_TOKEN_BYTES + 2,
    SPOT_CALL_BYTES_MAX = 8192, /* an answer with the longest subject, escaped */
    SPOT_CONNECTIONS_MAX = 128,
    SPOT_IDLE_S = 30,
    SPOT_TICK_MS = 200,
};

#define SPOT_HTML   "text/html; charset=utf-8"
#define SPOT_POLICY "default-src 'none'; base-uri 'none'; form-action 'none'; "
static const char spot_page_policy[] =
    SPOT_POLICY "script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; frame-src 'self'; "
                "frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'";
static const char spot_report_policy[] = SPOT_POLICY "style-src 'unsafe-inline'; frame-ancestors 'self'";

/* Written by scripts/embed. */
extern const struct page_file checker_files[];
extern const size_t checker_files_count;

struct spot_call {
    struct spot_call *next;
    struct MHD_Connection *connection;
    struct MHD_Response *response;
    unsigned status;
    struct writer writer;
    char text[SPOT_CALL_BYTES_MAX];
};

struct spot_server {
    struct MHD_Daemon *daemon;
    char *folder;
    char root[SPOT_ROOT_BYTES + 1]; /* the token between slashes */
    char url[sizeof "http://127.0.0.1:65535" + SPOT_ROOT_BYTES];
    struct spot_call *waiting, *current; /* their connections are suspended */
    bool is_closing;
};

static void spot_call_settle(struct spot_call *call, unsigned status, struct MHD_Response *response, const char *type,
                             const char *policy) {
    const char *const headers[][2] = {{"Content-Type", type},
                                      {"Content-Security-Policy", policy},
                                      {"Cache-Control", "no-store"},
                                      {"X-Content-Type-Options", "nosniff"},
                                      {"Referrer-Policy", "same-origin"},
                                      {"Cross-Origin-Resource-Policy", "same-origin"},
                                      {"Cross-Origin-Opener-Policy", "same-origin"}};
    CHECK(response != NULL);
    for (size_t i = 0; i < sizeof headers / sizeof *headers; i++)
        (void)MHD_add_response_header(response, headers[i][0], headers[i][1]);
    call->response = response;
    call->status = status;
}

static struct MHD_Response *spot_response_of(struct slice body) {
    char *copy = malloc(body.bytes + 1);
    CHECK(copy != NULL);
    return MHD_create_response_from_buffer(body.bytes, memcpy(copy, body.data, body.bytes), MHD_RESPMEM_MUST_FREE);
}

static void spot_call_refuse(struct spot_call *call, unsigned status, const char *why) {
    spot_call_settle(call, status, spot_response_of(slice_of_text(why)), "text/plain", spot_page_policy);
}

/* Another name for this address is another site's. The port may differ, as it does behind ssh -L. */
static bool spot_server_admits(const struct spot_server *server, struct MHD_Connection *connection, const char *path,
                               bool only_reads) {
    const char *host = MHD_lookup_connection_value(connection, MHD_HEADER_KIND, "Host");
    const char *origin = MHD_lookup_connection_value(connection, MHD_HEADER_KIND, "Origin");
    if (host == NULL || !scan_is(scan_before(slice_of_text(host), ":"), "127.0.0.1 localhost")) return false;
    if (strlen(path) < SPOT_ROOT_BYTES || sodium_memcmp(path, server->root, SPOT_ROOT_BYTES) != 0) return false;
    if (origin == NULL) return only_reads;
    struct slice site = slice_of_text(origin);
    return scan_prefix(&site, "http://") && slice_equal(site, slice_of_text(host));
}

static struct spot_call *spot_call_begin(const struct spot_server *server, struct MHD_Connection *connection,
                                         const char *path, const char *method) {
    const bool only_reads = strcmp(method, "GET") == 0;
    struct spot_call *call = calloc(1, sizeof *call);
    CHECK(call != NULL);
    call->connection = connection;
    call->writer = writer_of(call->text, sizeof call->text);
    if (!spot_server_admits(server, connection, path, only_reads)) {
        spot_call_refuse(call, MHD_HTTP_FORBIDDEN, "Open the address that `credimus spot-check` has printed.\n");
        return call;
    }
    path += SPOT_ROOT_BYTES;
    for (const struct page_file *file = checker_files; only_reads && file < checker_files + checker_files_count;
         file++)
        if (strcmp(file->name, *path != '\0' ? path : "checker.html") == 0)
            spot_call_settle(call, MHD_HTTP_OK, spot_response_of(file->content), file->type, spot_page_policy);
    writer_put_text(&call->writer, method);
    writer_put_u8(&call->writer, ' ');
    writer_put(&call->writer, path, strlen(path) + 1);
    return call;
}

static enum MHD_Result spot_server_handle(void *context, struct MHD_Connection *connection, const char *path,
                                          const char *method, const char *version, const char *body, size_t *bytes,
                                          void **own) {
    struct spot_server *server = context;
    struct spot_call *call = *own, **last = &server->waiting;
    (void)version;
    if (call == NULL) {
        *own = spot_call_begin(server, connection, path, method);
        return MHD_YES;
    }
    writer_put(&call->writer, body, *bytes);
    if (call->writer.overflowed) return MHD_NO;
    if (*bytes > 0) {
        *bytes = 0;
        return MHD_YES;
    }
    if (call->response != NULL) return MHD_queue_response(connection, call->status, call->response);
    if (server->is_closing) return MHD_NO;
    while (*last != NULL) last = &(*last)->next;
    *last = call;
    MHD_suspend_connection(connection);
    return MHD_YES;
}

static void spot_call_end(void *context, struct MHD_Connection *connection, void **own,
                          enum MHD_RequestTerminationCode why) {
    struct spot_call *call = *own;
    (void)context;
    (void)connection;
    (void)why;
    if (call != NULL && call->response != NULL) MHD_destroy_response(call->response);
    free(call);
    *own = NULL;
}

struct spot_server *spot_server_open(uint16_t port, const char *folder) {
    struct sockaddr_in address = {
        .sin_family = AF_INET, .sin_port = htons(port), .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    uint8_t token[SPOT_TOKEN_BYTES];
    struct spot_server *server = calloc(1, sizeof *server);
    CHECK(server != NULL);
    server->daemon = MHD_start_daemon(
        MHD_USE_EPOLL | MHD_ALLOW_SUSPEND_RESUME, port, NULL, NULL, spot_server_handle, server, MHD_OPTION_SOCK_ADDR,
        &address, MHD_OPTION_NOTIFY_COMPLETED, spot_call_end, NULL, MHD_OPTION_CONNECTION_LIMIT,
        (unsigned)SPOT_CONNECTIONS_MAX, MHD_OPTION_CONNECTION_TIMEOUT, (unsigned)SPOT_IDLE_S, MHD_OPTION_END);
    if (server->daemon == NULL) {
        free(server);
        return NULL;
    }
    MUST(getentropy(token, sizeof token));
    bytes_to_hex(token, sizeof token, server->root + 1);
    server->root[0] = server->root[SPOT_ROOT_BYTES - 1] = '/';
    server->folder = folder != NULL ? realpath(folder, NULL) : NULL;
    (void)snprintf(server->url, sizeof server->url, "http://127.0.0.1:%u%s",
                   (unsigned)MHD_get_daemon_info(server->daemon, MHD_DAEMON_INFO_BIND_PORT)->port, server->root);
    return server;
}

const char *spot_server_url(const struct spot_server *server) { return server->url; }

bool spot_server_can_show(const struct spot_server *server, struct slice image) {
    const char *type;
    uint64_t bytes;
    const int file = spot_image_open(server->folder, image, &type, &bytes);
    return file >= 0 && close(file) == 0;
}

static struct slice spot_server_take(struct spot_server *server) {
    server->current = server->waiting;
    server->waiting = server->current->next;
    return writer_slice(&server->current->writer);
}

struct slice spot_server_next(struct spot_server *server) {
    spot_server_reply(server, SPOT_REPLY_NONE, slice_of(NULL, 0));
    while (server->waiting == NULL && !interrupt_seen()) (void)MHD_run_wait(server->daemon, SPOT_TICK_MS);
    return server->waiting == NULL || interrupt_seen() ? slice_of(NULL, 0) : spot_server_take(server);
}

void spot_server_reply(struct spot_server *server, enum spot_reply kind, struct slice body) {
    struct spot_call *call = server->current;
    const char *type = NULL;
    uint64_t bytes = 0;
    if (call == NULL) return;
    const int image = kind == SPOT_REPLY_IMAGE ? spot_image_open(server->folder, body, &type, &bytes) : -1;
    if (image >= 0)
        spot_call_settle(call, MHD_HTTP_OK, MHD_create_response_from_fd64(bytes, image), type, spot_page_policy);
    else if (kind == SPOT_REPLY_JSON)
        spot_call_settle(call, MHD_HTTP_OK, spot_response_of(body), "application/json", spot_page_policy);
    else if (kind == SPOT_REPLY_REPORT)
        spot_call_settle(call, MHD_HTTP_OK, spot_response_of(body), SPOT_HTML, spot_report_policy);
    else
        spot_call_refuse(call, MHD_HTTP_NOT_FOUND, "There is nothing to show here.\n");
    server->current = NULL;
    MHD_resume_connection(call->connection);
    (void)MHD_run(server->daemon);
}

/* The library must not be stopped with a suspended connection, and needs a few turns to send the last reply. */
void spot_server_close(struct spot_server *server) {
    if (server == NULL) return;
    server->is_closing = true;
    for (;; (void)spot_server_take(server)) {
        spot_server_reply(server, SPOT_REPLY_NONE, slice_of(NULL, 0));
        if (server->waiting == NULL) break;
    }
    for (int turn = 0; turn < 4; turn++) (void)MHD_run_wait(server->daemon, 10);
    MHD_stop_daemon(server->daemon);
    free(server->folder);
    free(server);
}
