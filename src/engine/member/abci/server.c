#include "abci/server.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "abci/protobuf.h"
#include "base/num.h"
#include "base/region.h"
#include "home/address.h"

enum {
    /* With this much unsent, a connection's further requests wait. */
    ABCI_BACKLOG_BYTES = 1024 * 1024,
    ABCI_BUFFER_BYTES = ABCI_MESSAGE_BYTES_MAX + ABCI_BACKLOG_BYTES,
    ABCI_EXCEPTION = 1,
};

union abci_socket {
    uv_handle_t handle;
    uv_stream_t stream;
    uv_pipe_t pipe;
    uv_tcp_t tcp;
};

struct abci_connection {
    union abci_socket socket;
    uv_write_t write;
    struct abci_server *server;
    uint8_t *input;
    size_t input_bytes;
    struct writer output;
    size_t released_bytes; /* of the output: these may leave */
    size_t sent_bytes;     /* and these were handed to the socket */
    bool writing;
    bool postponed;
    bool refused;
    enum status cause;
};

struct abci_server {
    union abci_socket socket;
    struct abci_server_host host;
    struct abci_connection *connections[ABCI_CONNECTIONS_MAX];
    uint32_t count;
};

static void abci_connection_serve(struct abci_connection *connection);

static void abci_socket_init(uv_loop_t *loop, union abci_socket *socket, bool tcp, void *owner) {
    (void)(tcp ? uv_tcp_init(loop, &socket->tcp) : uv_pipe_init(loop, &socket->pipe, 0));
    if (tcp) (void)uv_tcp_nodelay(&socket->tcp, 1);
    socket->handle.data = owner;
    uv_unref(&socket->handle);
}

static void abci_connection_on_closed(uv_handle_t *handle) {
    struct abci_connection *connection = handle->data;
    struct abci_server *server = connection->server;
    if (server != NULL) {
        uint32_t index = 0;
        while (server->connections[index] != connection) index++;
        server->connections[index] = server->connections[--server->count];
        server->host.connections(server->host.context, server->count, connection->cause);
    }
    region_give(connection->input, ABCI_BUFFER_BYTES);
    region_give(connection->output.data, ABCI_BUFFER_BYTES);
    free(connection);
}

static bool abci_connection_is_open(const struct abci_connection *connection) {
    return uv_is_closing(&connection->socket.handle) == 0;
}

static void abci_connection_close(struct abci_connection *connection) {
    if (abci_connection_is_open(connection)) uv_close(&connection->socket.handle, abci_connection_on_closed);
}

static void abci_connection_on_written(uv_write_t *write, int result) {
    struct abci_connection *connection = write->handle->data;
    bool drained = connection->sent_bytes == connection->output.bytes;
    connection->writing = false;
    if (drained) connection->output.bytes = connection->released_bytes = connection->sent_bytes = 0;
    if (result != 0 || (drained && connection->refused)) abci_connection_close(connection);
    abci_connection_serve(connection);
}

static void abci_connection_send(struct abci_connection *connection) {
    size_t bytes = connection->released_bytes - connection->sent_bytes;
    if (connection->writing || bytes == 0 || !abci_connection_is_open(connection)) return;
    uv_buf_t buffer = uv_buf_init((char *)connection->output.data + connection->sent_bytes, (unsigned int)bytes);
    connection->sent_bytes += bytes;
    connection->writing = true;
    if (uv_write(&connection->write, &connection->socket.stream, &buffer, 1, abci_connection_on_written) != 0) {
        abci_connection_close(connection);
    }
}

/* Where the fields of the next response go: far enough into the output to leave room for any envelope. */
static struct writer abci_connection_draft(struct abci_connection *connection) {
    const size_t envelope_bytes = 4 * PROTOBUF_VARINT_BYTES_MAX;
    return writer_of(connection->output.data + connection->output.bytes + envelope_bytes,
                     ABCI_MESSAGE_BYTES_MAX - envelope_bytes);
}

/* Appends a draft to the output. `own` responses say nothing of the ledger, so they only wait for those before them. */
static void abci_connection_respond(struct abci_connection *connection, uint32_t number, struct slice draft,
                                    bool own) {
    struct writer *output = &connection->output;
    size_t start = output->bytes;
    size_t fields = protobuf_begin(output, number);
    if (number == ABCI_EXCEPTION) {
        (void)protobuf_begin(output, 1);
        protobuf_put_varint(output, draft.bytes);
        connection->refused = true;
    }
    memmove(output->data + output->bytes, draft.data, draft.bytes);
    output->bytes += draft.bytes;
    protobuf_end(output, fields);
    protobuf_end(output, start);
    if (own && connection->released_bytes == start) connection->released_bytes = output->bytes;
}

static void abci_connection_refuse(struct abci_connection *connection, enum status cause) {
    struct writer draft = abci_connection_draft(connection);
    writer_put_text(&draft, "Credimus speaks ABCI 2.0 (CometBFT 0.38) and cannot handle this request: ");
    writer_put_text(&draft, status_text(cause));
    connection->cause = cause;
    abci_connection_respond(connection, ABCI_EXCEPTION, writer_slice(&draft), true);
}

static enum status abci_connection_answer(struct abci_connection *connection, struct slice message) {
    const struct abci_server_host *host = &connection->server->host;
    struct writer draft = abci_connection_draft(connection);
    struct abci_request request;
    TRY(abci_request_decode(message, &request));
    bool own = request.method == ABCI_ECHO || request.method == ABCI_FLUSH;
    if (request.method == ABCI_ECHO) protobuf_put_bytes(&draft, 1, request.echo);
    enum abci_outcome outcome = own ? ABCI_ANSWERED : host->request(host->context, &request, &draft);
    TRY(writer_status(&draft));
    for (uint32_t i = 0; outcome == ABCI_HUNG_UP && i < connection->server->count; i++)
        abci_connection_close(connection->server->connections[i]);
    connection->postponed = outcome == ABCI_POSTPONED || outcome == ABCI_HUNG_UP;
    /* Responses are numbered as their requests are, moved up by one to make room for the exception. */
    uint32_t number = outcome == ABCI_REFUSED ? ABCI_EXCEPTION : (uint32_t)request.method + 1;
    if (!connection->postponed) abci_connection_respond(connection, number, writer_slice(&draft), own);
    return STATUS_OK;
}

/* STATUS_TRUNCATED until all of the message has arrived. */
static enum status abci_take_message(struct reader *input, struct slice *ret_message) {
    uint64_t bytes;
    TRY(protobuf_read_varint(input, &bytes));
    return bytes > ABCI_MESSAGE_BYTES_MAX ? STATUS_TOO_LARGE : reader_take(input, (size_t)bytes, ret_message);
}

static void abci_connection_on_allocate(uv_handle_t *handle, size_t suggested_bytes, uv_buf_t *ret_buffer) {
    struct abci_connection *connection = handle->data;
    size_t bytes = num_min_size(suggested_bytes, ABCI_BUFFER_BYTES - connection->input_bytes);
    *ret_buffer = uv_buf_init((char *)connection->input + connection->input_bytes, (unsigned int)bytes);
}

static void abci_connection_on_read(uv_stream_t *stream, ssize_t bytes, const uv_buf_t *buffer) {
    struct abci_connection *connection = stream->data;
    (void)buffer;
    if (bytes == UV_ENOBUFS) {
        (void)uv_read_stop(stream);
    } else if (bytes < 0) {
        abci_connection_close(connection);
    } else {
        connection->input_bytes += (size_t)bytes;
        abci_connection_serve(connection);
    }
}

/* Answers as many of the requests that have arrived as it can. */
static void abci_connection_serve(struct abci_connection *connection) {
    if (!abci_connection_is_open(connection)) return;
    struct reader left = reader_of(slice_of(connection->input, connection->input_bytes));
    while (!connection->postponed && !connection->refused && connection->output.bytes < ABCI_BACKLOG_BYTES) {
        struct reader after = left;
        struct slice message;
        enum status status = abci_take_message(&after, &message);
        if (status == STATUS_TRUNCATED) break;
        if (status == STATUS_OK) status = abci_connection_answer(connection, message);
        if (status != STATUS_OK) abci_connection_refuse(connection, status);
        if (!connection->postponed) left = after;
    }
    if (left.data != connection->input) memmove(connection->input, left.data, left.bytes);
    connection->input_bytes = left.bytes;
    (void)uv_read_start(&connection->socket.stream, abci_connection_on_allocate, abci_connection_on_read);
    abci_connection_send(connection);
}

static void abci_server_on_connection(uv_stream_t *listener, int result) {
    struct abci_server *server = listener->data;
    struct abci_connection *connection = result == 0 ? calloc(1, sizeof *connection) : NULL;
    if (connection == NULL) return;
    abci_socket_init(listener->loop, &connection->socket, listener->type == UV_TCP, connection);
    if (uv_accept(listener, &connection->socket.stream) == 0 && server->count < ABCI_CONNECTIONS_MAX) {
        connection->input = region_take(ABCI_BUFFER_BYTES);
        connection->output = writer_of(region_take(ABCI_BUFFER_BYTES), ABCI_BUFFER_BYTES);
    }
    if (connection->input == NULL || connection->output.data == NULL) {
        abci_connection_close(connection);
        return;
    }
    connection->server = server;
    server->connections[server->count++] = connection;
    server->host.connections(server->host.context, server->count, STATUS_OK);
    abci_connection_serve(connection);
}

/* A member that was killed leaves its socket file behind. */
static void abci_remove_stale_socket(const struct abci_address *address) {
    struct stat file;
    if (lstat(address->file.sun_path, &file) != 0 || !S_ISSOCK(file.st_mode)) return;
    int probe = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    if (probe < 0) return;
    if (connect(probe, &address->any, address->bytes) != 0 && errno == ECONNREFUSED)
        (void)unlink(address->file.sun_path);
    (void)close(probe);
}

/* 0, or an error of libuv. Nobody can connect before uv_listen, so the file's mode is set in time. */
static int abci_server_bind(struct abci_server *server, const struct abci_address *address) {
    if (address->any.sa_family != AF_UNIX) return uv_tcp_bind(&server->socket.tcp, &address->any, 0);
    abci_remove_stale_socket(address);
    int error = uv_pipe_bind(&server->socket.pipe, address->file.sun_path);
    if (error != 0) return error;
    return chmod(address->file.sun_path, 0600) == 0 ? 0 : uv_translate_sys_error(errno);
}

enum status abci_server_open(uv_loop_t *loop, const char *address, const struct abci_server_host *host,
                             struct abci_server **ret_server, char *ret_detail, size_t detail_bytes) {
    struct abci_address parsed;
    TRY(abci_address_parse(address, &parsed, ret_detail, detail_bytes));
    struct abci_server *server = calloc(1, sizeof *server);
    int error = UV_ENOMEM;
    if (server != NULL) {
        server->host = *host;
        abci_socket_init(loop, &server->socket, parsed.any.sa_family != AF_UNIX, server);
        error = abci_server_bind(server, &parsed);
        if (error == 0)
            error = uv_listen(&server->socket.stream, 2 * ABCI_CONNECTIONS_MAX, abci_server_on_connection);
    }
    if (error != 0) {
        (void)snprintf(ret_detail, detail_bytes, "cannot listen for CometBFT on %s: %s", address, uv_strerror(error));
        abci_server_close(server);
        return STATUS_UNAVAILABLE;
    }
    *ret_server = server;
    return STATUS_OK;
}

void abci_server_release(struct abci_server *server) {
    for (uint32_t i = 0; i < server->count; i++) {
        server->connections[i]->released_bytes = server->connections[i]->output.bytes;
        abci_connection_send(server->connections[i]);
    }
}

void abci_server_resume(struct abci_server *server) {
    for (uint32_t i = 0; i < server->count; i++) {
        if (!server->connections[i]->postponed) continue;
        server->connections[i]->postponed = false;
        abci_connection_serve(server->connections[i]);
    }
}

static void abci_server_on_closed(uv_handle_t *handle) { free(handle->data); }

void abci_server_close(struct abci_server *server) {
    if (server == NULL) return;
    for (uint32_t i = 0; i < server->count; i++) {
        server->connections[i]->server = NULL;
        abci_connection_close(server->connections[i]);
    }
    uv_close(&server->socket.handle, abci_server_on_closed);
}
