#include "session/requests.h"

#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <sys/eventfd.h>

#include "base/num.h"
#include "home/group_file.h"

/* The pauses between tries grow by a quarter, so a short trouble costs the caller little, and a long one the member. */
enum { REQUESTS_PAUSE_FIRST_MS = 4, REQUESTS_PAUSE_MAX_MS = 500 };
/* A member ends a wait up to 50 ms late, so with less time than this it is asked to answer at once. */
enum { REQUESTS_LISTEN_MIN_MS = 200 };
/* By so much a healthy member may lag behind another. */
enum { REQUESTS_MOMENT_MS = 2000 };

/* SIGPIPE. Some releases of libcurl write to TLS without MSG_NOSIGNAL. The signal's action belongs to the host, so it is blocked
 * in this thread instead, and taken if it came meanwhile. */

struct requests_shield {
    sigset_t pipe, before;
    bool was_pending;
};

static void requests_raise_shield(struct requests_shield *ret_shield) {
    sigset_t pending;
    (void)sigemptyset(&ret_shield->pipe);
    (void)sigaddset(&ret_shield->pipe, SIGPIPE);
    (void)pthread_sigmask(SIG_BLOCK, &ret_shield->pipe, &ret_shield->before);
    ret_shield->was_pending = sigpending(&pending) == 0 && sigismember(&pending, SIGPIPE) == 1;
}

static void requests_lower_shield(const struct requests_shield *shield) {
    while (!shield->was_pending && sigtimedwait(&shield->pipe, NULL, &(struct timespec){0}) < 0 && errno == EINTR)
        continue;
    (void)pthread_sigmask(SIG_SETMASK, &shield->before, NULL);
}

void requests_hang_up(struct credimus_client *client) {
    struct requests_shield shield;
    requests_raise_shield(&shield);
    client_close(client->connection);
    requests_lower_shield(&shield);
    client->connection = NULL;
}

/* One request. */

/* However many have come, they end one call. */
static int requests_take_cancel(struct credimus_client *client) {
    eventfd_t count;
    if (eventfd_read(client->bounds.cancel_file, &count) != 0) return 0;
    return session_say(client, CREDIMUS_E_CANCELLED, "the call was cancelled");
}

static int requests_explain_failure(struct credimus_client *client, bool needs_quorum,
                                    const struct config_detail *detail) {
    switch (client_last_failure(client->connection).cause) {
    case CLIENT_TIMED_OUT:
        (void)session_say(client, CREDIMUS_E_TIMEOUT, "no answer from %s in time%s", client_base(client->connection),
                          needs_quorum ? ", perhaps for want of a quorum" : "");
        return session_hope_for(client, SESSION_PASSING);
    case CLIENT_STRANGER:
    case CLIENT_OVERSIZED: return session_say(client, CREDIMUS_E_UNTRUSTED, "%s", detail->text);
    case CLIENT_OUT_OF_MEMORY: return session_lack_memory(client);
    case CLIENT_CANCELLED: SESSION_TRY(requests_take_cancel(client)); break;
    case CLIENT_UNANSWERED: break;
    }
    (void)session_say(client, CREDIMUS_E_UNREACHABLE, "%s", detail->text);
    return session_hope_for(client, SESSION_RETURN);
}

static int requests_doubt(struct credimus_client *client, const struct reply *reply) {
    return session_say(client, CREDIMUS_E_UNTRUSTED, "the answer of %s (HTTP %ld) is not a Credimus member's",
                       client_base(client->connection), reply->status);
}

static bool requests_is_pruned(const struct reply *reply) {
    return strcmp(reply_text(reply->json, "why", ""), "pruned") == 0 ||
           strcmp(reply_text(reply->json, "verdict", ""), "dropped") == 0;
}

/* A proxy in front of a member that is down or slow answers without a problem of ours. */
static int requests_explain_refusal(struct credimus_client *client, const struct reply *reply) {
    const bool is_passing =
        reply->status == 429 || reply->status == 503 || strcmp(reply_error(reply), status_name(STATUS_BUSY)) == 0;
    switch (reply_of_proxy(reply)) {
    case PROXY_DELAYS:
        (void)session_say(client, CREDIMUS_E_TIMEOUT, "the proxy at %s does not get through (HTTP %ld)",
                          client_base(client->connection), reply->status);
        return session_hope_for(client, SESSION_PASSING);
    case PROXY_REFUSES:
        (void)session_say(client, CREDIMUS_E_REFUSED, "%s (HTTP %ld)", reply_detail(reply), reply->status);
        memcpy(client->outcome.name, "PROXY", sizeof "PROXY");
        return CREDIMUS_E_REFUSED;
    case PROXY_NONE: break;
    }
    if (!reply_is_members_refusal(reply)) return requests_doubt(client, reply);
    if (requests_is_pruned(reply)) return session_quote(client, CREDIMUS_E_PRUNED, reply->json);
    const bool is_unknown = strcmp(reply_error(reply), status_name(STATUS_UNKNOWN_QUESTION)) == 0;
    (void)session_quote(client, is_passing ? CREDIMUS_E_TIMEOUT : CREDIMUS_E_REFUSED, reply->json);
    return session_hope_for(client, is_passing ? SESSION_PASSING : is_unknown ? SESSION_MOMENT : SESSION_HOPELESS);
}

static int requests_exchange(struct credimus_client *client, const struct requests_message *message,
                             struct reply *ret_reply) {
    struct requests_shield shield;
    struct config_detail detail;
    const bool is_write = message->body.data != NULL;
    client->bounds.reply_bytes_max = message->reply_bytes_max;
    requests_raise_shield(&shield);
    const enum status status =
        client_call_text(client->connection, message->path, message->body, message->content_type, ret_reply, &detail);
    requests_lower_shield(&shield);
    if (status != STATUS_OK) {
        client->has_met = false;
        client->may_have_landed |= is_write && client_last_failure(client->connection).was_sent;
        return requests_explain_failure(client, message->needs_quorum, &detail);
    }
    client->may_have_landed |= is_write && ret_reply->status / 100 != 4;
    return ret_reply->status / 100 == 2 ? 0 : requests_explain_refusal(client, ret_reply);
}

int requests_parse(struct credimus_client *client, struct reply *reply) {
    errno = 0;
    reply_parse(reply);
    if (reply->json == NULL && errno == ENOMEM) return session_lack_memory(client);
    return json_is_object(reply->json) ? 0 : requests_doubt(client, reply);
}

/* The server's group. This catches a wrong address before anything is written to it. A liar is caught by its certificates. */

static int requests_compare_group(struct credimus_client *client, struct reply *reply) {
    struct config_detail detail;
    struct hash chain;
    SESSION_TRY(requests_parse(client, reply));
    const enum status status = genesis_take("", reply->json, &client->genesis, &detail);
    if (status != STATUS_OK)
        return status == STATUS_NO_SPACE ? session_lack_memory(client) : requests_doubt(client, reply);
    genesis_chain(&client->genesis, &chain);
    if (hash_equal(&chain, &client->chain)) return 0;
    (void)session_say(client, CREDIMUS_E_UNTRUSTED, "the server at %s belongs to another group",
                      client_base(client->connection));
    memcpy(client->outcome.name, "WRONG_CHAIN", sizeof "WRONG_CHAIN");
    return CREDIMUS_E_UNTRUSTED;
}

static int requests_meet(struct credimus_client *client) {
    const struct requests_message message = {.path = "/v1/genesis", .reply_bytes_max = REQUESTS_ANSWER_BYTES_MAX};
    struct reply reply = {0};
    int code = requests_exchange(client, &message, &reply);
    if (code == 0) code = requests_compare_group(client, &reply);
    client->has_met = code == 0;
    reply_free(&reply);
    return code;
}

/* Half of the time is left for the answer's way. A request that the client gave up would keep its waiting place at the member. */
static int requests_listen(struct credimus_client *client, const struct requests_message *message,
                           struct reply *ret_reply) {
    const uint64_t began_ms = client_now_ms(),
                   left_ms = client->bounds.until_ms - num_min_u64(began_ms, client->bounds.until_ms);
    const uint64_t wait_ms = left_ms >= REQUESTS_LISTEN_MIN_MS ? left_ms / 2 : 0;
    char header[48];
    (void)snprintf(header, sizeof header, "Credimus-Wait: %" PRIu64, wait_ms);
    client_set_remark(client->connection, header);
    const int code = requests_exchange(client, message, ret_reply);
    client_set_remark(client->connection, NULL);
    client->has_listened |=
        wait_ms > 0 && client_now_ms() - began_ms >= num_min_u64(wait_ms / 2, REQUESTS_PAUSE_MAX_MS);
    return code;
}

int requests_send(struct credimus_client *client, const struct requests_message *message, struct reply *ret_reply) {
    *ret_reply = (struct reply){0};
    if (!client->has_met) SESSION_TRY(requests_meet(client));
    return (message->awaits_news ? requests_listen : requests_exchange)(client, message, ret_reply);
}

int requests_get_object(struct credimus_client *client, const char *path, struct reply *ret_reply) {
    const struct requests_message message = {.path = path, .reply_bytes_max = REQUESTS_ANSWER_BYTES_MAX};
    SESSION_TRY(requests_send(client, &message, ret_reply));
    return requests_parse(client, ret_reply);
}

int requests_await_object(struct credimus_client *client, const char *path, struct reply *ret_reply) {
    const struct requests_message message = {
        .path = path, .reply_bytes_max = REQUESTS_ANSWER_BYTES_MAX, .awaits_news = true};
    SESSION_TRY(requests_send(client, &message, ret_reply));
    return requests_parse(client, ret_reply);
}

/* Trying again. */

/* False: the time is up. A cancel ends the pause, and a signal does not. */
static bool requests_pause(const struct credimus_client *client, uint64_t pause_ms, uint64_t until_ms) {
    struct pollfd cancel = {.fd = client->bounds.cancel_file, .events = POLLIN};
    const uint64_t end_ms = num_min_u64(client_now_ms() + pause_ms, until_ms);
    for (uint64_t now_ms = client_now_ms(); now_ms < end_ms; now_ms = client_now_ms())
        if (poll(&cancel, 1, (int)(end_ms - now_ms)) > 0) return true;
    return client_now_ms() < until_ms;
}

static bool requests_is_worth_more(const struct credimus_client *client, uint64_t spent_ms) {
    switch (client->outcome.hope) {
    case SESSION_HOPELESS: return false;
    case SESSION_MOMENT: return spent_ms < REQUESTS_MOMENT_MS;
    case SESSION_RETURN: return client->may_have_landed;
    case SESSION_PASSING: break;
    }
    return true;
}

/* A last try that had only a moment tells less than the one before it. */
static int requests_try(struct credimus_client *client, uint64_t until_ms, requests_attempt *attempt, void *context) {
    const struct session_outcome before = client->outcome;
    const uint64_t began_ms = client_now_ms();
    SESSION_TRY(requests_take_cancel(client));
    (void)session_say(client, 0, "%s", "");
    client->has_listened = false;
    client->bounds.until_ms = num_min_u64(until_ms, began_ms + client->timeout_ms);
    const int code = attempt(client, context);
    const bool was_cut = code == CREDIMUS_E_TIMEOUT && !client->has_met && client_now_ms() >= until_ms;
    if (was_cut && before.code != 0 && until_ms < began_ms + REQUESTS_MOMENT_MS) client->outcome = before;
    return client->outcome.code;
}

static int requests_repeat(struct credimus_client *client, uint32_t most_ms, bool is_patient,
                           requests_attempt *attempt, void *context) {
    const uint64_t began_ms = client_now_ms(), until_ms = began_ms + most_ms;
    for (uint64_t pause_ms = REQUESTS_PAUSE_FIRST_MS;;) {
        const int code = requests_try(client, until_ms, attempt, context);
        if (client->outcome.hope == SESSION_HOPELESS) return code;
        if (!is_patient && !requests_is_worth_more(client, client_now_ms() - began_ms)) return code;
        if (client->has_listened) pause_ms = REQUESTS_PAUSE_FIRST_MS;
        if (!requests_pause(client, pause_ms, until_ms)) return code;
        pause_ms = num_min_u64(pause_ms + pause_ms / 4, REQUESTS_PAUSE_MAX_MS);
    }
}

int requests_persist(struct credimus_client *client, requests_attempt *attempt, void *context) {
    const int code = requests_repeat(client, client->timeout_ms, false, attempt, context);
    if (!client->may_have_landed || (code != CREDIMUS_E_UNREACHABLE && code != CREDIMUS_E_TIMEOUT)) return code;
    const struct session_outcome last = client->outcome;
    (void)session_say(client, CREDIMUS_E_TIMEOUT, "%s; the write may have landed, and repeating it is safe",
                      last.detail.text);
    if (code == CREDIMUS_E_TIMEOUT) memcpy(client->outcome.name, last.name, sizeof last.name);
    return CREDIMUS_E_TIMEOUT;
}

int requests_await(struct credimus_client *client, uint32_t wait_ms, requests_attempt *attempt, void *context) {
    if (wait_ms == 0) return requests_try(client, UINT64_MAX, attempt, context);
    return requests_repeat(client, wait_ms, true, attempt, context);
}
