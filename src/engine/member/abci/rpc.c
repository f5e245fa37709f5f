/* libcurl speaks HTTP and keeps the connection; libuv watches its sockets and its timer. Only a member on CometBFT needs libcurl,
 * which brings some twenty libraries along, so it is loaded here and not linked. */
#include "abci/rpc.h"

#include <curl/curl.h>
#include <dlfcn.h>
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>

#include "codec/base64.h"
#include "home/address.h"
#include "home/owner.h"

enum { RPC_REPLY_BYTES_MAX = 4096, RPC_TIMEOUT_MS = 30000 };

struct rpc_call {
    struct rpc_call *next;
    size_t bytes;
    char body[];
};

struct rpc_curl {
    __typeof__(curl_easy_cleanup) *easy_cleanup;
    __typeof__(curl_easy_init) *easy_init;
    __typeof__(curl_easy_setopt) *easy_setopt;
    __typeof__(curl_easy_strerror) *easy_strerror;
    __typeof__(curl_multi_add_handle) *multi_add_handle;
    __typeof__(curl_multi_assign) *multi_assign;
    __typeof__(curl_multi_cleanup) *multi_cleanup;
    __typeof__(curl_multi_info_read) *multi_info_read;
    __typeof__(curl_multi_init) *multi_init;
    __typeof__(curl_multi_remove_handle) *multi_remove_handle;
    __typeof__(curl_multi_setopt) *multi_setopt;
    __typeof__(curl_multi_socket_action) *multi_socket_action;
    __typeof__(curl_slist_append) *slist_append;
    __typeof__(curl_slist_free_all) *slist_free_all;
};

struct abci_rpc {
    uv_timer_t timer;
    struct abci_rpc_host host;
    struct rpc_curl curl;
    CURLM *multi;
    CURL *easy;
    struct curl_slist *headers;
    struct rpc_call *first; /* under way */
    struct rpc_call *last;
    size_t queued_bytes;
    struct writer reply;
    char reply_room[RPC_REPLY_BYTES_MAX];
};

struct rpc_watch {
    uv_poll_t poll;
    struct abci_rpc *rpc;
    curl_socket_t socket;
};

static void rpc_on_closed(uv_handle_t *handle) { free(handle->data); }

static void rpc_begin(struct abci_rpc *rpc) {
    rpc->reply = writer_of(rpc->reply_room, sizeof rpc->reply_room);
    (void)rpc->curl.easy_setopt(rpc->easy, CURLOPT_POSTFIELDSIZE, (long)rpc->first->bytes);
    (void)rpc->curl.easy_setopt(rpc->easy, CURLOPT_POSTFIELDS, &rpc->first->body[0]);
    (void)rpc->curl.multi_add_handle(rpc->multi, rpc->easy);
}

static void rpc_drop_first(struct abci_rpc *rpc) {
    struct rpc_call *call = rpc->first;
    (void)rpc->curl.multi_remove_handle(rpc->multi, rpc->easy);
    rpc->first = call->next;
    rpc->queued_bytes -= call->bytes;
    free(call);
}

static enum status rpc_judge(json_t *reply, const char **ret_detail) {
    json_int_t code;
    if (json_unpack(reply, "{s:{s:I,s:s}}", "result", "code", &code, "log", ret_detail) == 0) {
        return code == 0 ? STATUS_OK : STATUS_NOT_ALLOWED;
    }
    if (json_unpack(reply, "{s:{s:s}}", "error", "data", ret_detail) == 0) {
        return strstr(*ret_detail, "already exists") != NULL ? STATUS_OK : STATUS_NOT_ALLOWED;
    }
    *ret_detail = "the answer is not that of a CometBFT node";
    return STATUS_UNAVAILABLE;
}

static void rpc_finish(struct abci_rpc *rpc, CURLcode result) {
    json_t *reply = json_loadb(rpc->reply_room, rpc->reply.bytes, 0, NULL);
    const char *detail = rpc->curl.easy_strerror(result);
    enum status status = result == CURLE_OK ? rpc_judge(reply, &detail) : STATUS_UNAVAILABLE;
    rpc_drop_first(rpc);
    if (rpc->first != NULL) rpc_begin(rpc);
    rpc->host.done(rpc->host.context, status, detail);
    json_decref(reply);
}

static void rpc_advance(struct abci_rpc *rpc, curl_socket_t socket) {
    int count;
    (void)rpc->curl.multi_socket_action(rpc->multi, socket, 0, &count);
    const CURLMsg *message = rpc->curl.multi_info_read(rpc->multi, &count);
    if (message != NULL) rpc_finish(rpc, message->data.result);
}

static void rpc_on_timer(uv_timer_t *timer) { rpc_advance(timer->data, CURL_SOCKET_TIMEOUT); }

static void rpc_on_ready(uv_poll_t *poll, int result, int events) {
    const struct rpc_watch *watch = poll->data;
    (void)result;
    (void)events;
    rpc_advance(watch->rpc, watch->socket);
}

static int rpc_set_timer(CURLM *multi, long timeout_ms, void *context) {
    struct abci_rpc *rpc = context;
    (void)multi;
    return timeout_ms < 0 ? uv_timer_stop(&rpc->timer)
                          : uv_timer_start(&rpc->timer, rpc_on_timer, (uint64_t)timeout_ms, 0);
}

static struct rpc_watch *rpc_watch_new(struct abci_rpc *rpc, curl_socket_t socket) {
    struct rpc_watch *watch = malloc(sizeof *watch);
    if (watch == NULL || uv_poll_init_socket(rpc->timer.loop, &watch->poll, socket) != 0) {
        free(watch);
        return NULL;
    }
    watch->poll.data = watch;
    watch->rpc = rpc;
    watch->socket = socket;
    (void)rpc->curl.multi_assign(rpc->multi, socket, watch);
    return watch;
}

/* A socket that cannot be watched lets its call time out. */
static int rpc_set_watch(CURL *easy, curl_socket_t socket, int wanted, void *context, void *assigned) {
    struct rpc_watch *watch = assigned;
    (void)easy;
    if (wanted == CURL_POLL_REMOVE) {
        if (watch != NULL) uv_close((uv_handle_t *)&watch->poll, rpc_on_closed);
        return 0;
    }
    int events = ((wanted & CURL_POLL_IN) != 0 ? UV_READABLE : 0) | ((wanted & CURL_POLL_OUT) != 0 ? UV_WRITABLE : 0);
    if (watch == NULL) watch = rpc_watch_new(context, socket);
    if (watch != NULL) (void)uv_poll_start(&watch->poll, events, rpc_on_ready);
    return 0;
}

static size_t rpc_on_reply(const char *data, size_t size, size_t count, void *context) {
    struct writer *reply = context;
    writer_put(reply, data, size * count);
    return reply->overflowed ? 0 : size * count;
}

static bool rpc_find(void *library, const char *name, void *ret_function) {
    void *found = dlsym(library, name);
    memcpy(ret_function, (const void *)&found, sizeof found);
    return found != NULL;
}

/* The library stays loaded, so a member that begins again after an upgrade gets the same. dlerror explains a failure. */
static bool rpc_load(const char *path, struct rpc_curl *ret_curl) {
    owner_enter(path);
    void *library = dlopen(path, RTLD_NOW);
    owner_leave();
#define RPC_FIND(name) rpc_find(library, "curl_" #name, (void *)&ret_curl->name)
    return library != NULL && RPC_FIND(easy_cleanup) && RPC_FIND(easy_init) && RPC_FIND(easy_setopt) &&
           RPC_FIND(easy_strerror) && RPC_FIND(multi_add_handle) && RPC_FIND(multi_assign) &&
           RPC_FIND(multi_cleanup) && RPC_FIND(multi_info_read) && RPC_FIND(multi_init) &&
           RPC_FIND(multi_remove_handle) && RPC_FIND(multi_setopt) && RPC_FIND(multi_socket_action) &&
           RPC_FIND(slist_append) && RPC_FIND(slist_free_all);
#undef RPC_FIND
}

static bool rpc_configure(struct abci_rpc *rpc, const char *place, bool is_file) {
    rpc->multi = rpc->curl.multi_init();
    rpc->easy = rpc->curl.easy_init();
    rpc->headers = rpc->curl.slist_append(rpc->curl.slist_append(NULL, "Content-Type: application/json"), "Expect:");
    if (rpc->multi == NULL || rpc->easy == NULL || rpc->headers == NULL) return false;
    (void)rpc->curl.multi_setopt(rpc->multi, CURLMOPT_SOCKETFUNCTION, rpc_set_watch);
    (void)rpc->curl.multi_setopt(rpc->multi, CURLMOPT_SOCKETDATA, rpc);
    (void)rpc->curl.multi_setopt(rpc->multi, CURLMOPT_TIMERFUNCTION, rpc_set_timer);
    (void)rpc->curl.multi_setopt(rpc->multi, CURLMOPT_TIMERDATA, rpc);
    (void)rpc->curl.easy_setopt(rpc->easy, CURLOPT_HTTPHEADER, rpc->headers);
    (void)rpc->curl.easy_setopt(rpc->easy, CURLOPT_WRITEFUNCTION, rpc_on_reply);
    (void)rpc->curl.easy_setopt(rpc->easy, CURLOPT_WRITEDATA, &rpc->reply);
    (void)rpc->curl.easy_setopt(rpc->easy, CURLOPT_TIMEOUT_MS, (long)RPC_TIMEOUT_MS);
    (void)rpc->curl.easy_setopt(rpc->easy, CURLOPT_NOSIGNAL, 1L);
    return rpc->curl.easy_setopt(rpc->easy, CURLOPT_PROXY, "") == CURLE_OK &&
           rpc->curl.easy_setopt(rpc->easy, CURLOPT_UNIX_SOCKET_PATH, is_file ? place : NULL) == CURLE_OK &&
           rpc->curl.easy_setopt(rpc->easy, CURLOPT_URL, is_file ? "localhost" : place) == CURLE_OK;
}

enum status abci_rpc_open(uv_loop_t *loop, const char *address, const struct abci_rpc_host *host,
                          struct abci_rpc **ret_rpc, char *ret_detail, size_t detail_bytes) {
    struct abci_address parsed;
    TRY(abci_address_parse(address, &parsed, ret_detail, detail_bytes));
    struct rpc_curl curl;
    if (!rpc_load(host->libcurl != NULL ? host->libcurl : "libcurl.so.4", &curl)) {
        (void)snprintf(ret_detail, detail_bytes, "a member on CometBFT needs libcurl: %s", dlerror());
        return STATUS_UNAVAILABLE;
    }
    struct abci_rpc *rpc = calloc(1, sizeof *rpc);
    if (rpc != NULL) {
        (void)uv_timer_init(loop, &rpc->timer);
        rpc->timer.data = rpc;
        rpc->host = *host;
        rpc->curl = curl;
    }
    if (rpc == NULL || !rpc_configure(rpc, strstr(address, "://") + 3, parsed.any.sa_family == AF_UNIX)) {
        (void)snprintf(ret_detail, detail_bytes, "cannot set up a client for %s", address);
        abci_rpc_close(rpc);
        return STATUS_UNAVAILABLE;
    }
    *ret_rpc = rpc;
    return STATUS_OK;
}

enum status abci_rpc_broadcast(struct abci_rpc *rpc, struct slice tx) {
    const char *head = "{\"jsonrpc\":\"2.0\",\"id\":0,\"method\":\"broadcast_tx_sync\",\"params\":{\"tx\":\"";
    const char *tail = "\"}}";
    size_t bytes = strlen(head) + base64_encoded_bytes(tx.bytes) + strlen(tail);
    struct rpc_call *call =
        bytes <= ABCI_RPC_QUEUE_BYTES_MAX - rpc->queued_bytes ? malloc(sizeof *call + bytes) : NULL;
    if (call == NULL) return STATUS_BUSY;
    *call = (struct rpc_call){.bytes = bytes};
    struct writer body = writer_of(call->body, bytes);
    writer_put_text(&body, head);
    base64_put(&body, tx);
    writer_put_text(&body, tail);
    *(rpc->first == NULL ? &rpc->first : &rpc->last->next) = call;
    rpc->last = call;
    rpc->queued_bytes += bytes;
    if (rpc->first == call) rpc_begin(rpc);
    return STATUS_OK;
}

bool abci_rpc_is_idle(const struct abci_rpc *rpc) { return rpc->first == NULL; }

void abci_rpc_close(struct abci_rpc *rpc) {
    if (rpc == NULL) return;
    while (rpc->first != NULL) rpc_drop_first(rpc);
    rpc->curl.easy_cleanup(rpc->easy);
    (void)rpc->curl.multi_cleanup(rpc->multi);
    rpc->curl.slist_free_all(rpc->headers);
    uv_close((uv_handle_t *)&rpc->timer, rpc_on_closed);
}
