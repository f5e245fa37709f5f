/* The child's side of a fetcher (follow/fetcher.h). It loads its token, gives up its rights, and then makes one call after another.
 * It ends with _exit, since the sandbox would break the exit handlers of sanitizers. */
#include <malloc.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "confine/channel.h"
#include "confine/sandbox.h"
#include "follow/fetcher.h"
#include "home/machine_clock.h"
#include "home/owner.h"

enum { FETCHING_FRAME_BYTES_MAX = 65536, FETCHING_PATH_BYTES = 1024 };
/* A member answers a quiet request after 20 s, so one that fails much later was not cut short. */
enum { FETCHING_CUT_MS_MAX = 25000 };

static _Noreturn void fetching_fail(const struct channel *channel, const char *why) {
    _exit(channel_send(channel, FETCHER_FAILURE, slice_of_text(why), slice_of(NULL, 0), -1) == STATUS_OK ? 1 : 2);
}

static const char *fetching_or_null(const char *text) { return text[0] != '\0' ? text : NULL; }

/* The frame stays, for its texts. */
static enum status fetching_hear_target(const struct channel *channel, struct fetcher_target *ret_target) {
    struct channel_frame frame;
    const char *token, *ca, *proxy;
    TRY(channel_receive(channel, FETCHING_FRAME_BYTES_MAX, &frame));
    struct reader reader = channel_reader(&frame);
    TRY(reader_u64(&reader, &ret_target->bytes_max));
    TRY(channel_take_text(&reader, &ret_target->url));
    TRY(channel_take_text(&reader, &token));
    TRY(channel_take_text(&reader, &ca));
    TRY(channel_take_text(&reader, &proxy));
    ret_target->token = fetching_or_null(token);
    ret_target->ca = fetching_or_null(ca);
    return setenv(CLIENT_PROXY_VARIABLE, proxy, 1) == 0 ? STATUS_OK : STATUS_NO_SPACE;
}

static enum status fetching_enter(const struct channel *channel, const struct fetcher_target *target) {
    const struct sandbox sandbox = {.paths = {target->ca}, .paths_count = target->ca != NULL, .has_network = true};
    owner_stay_root();
    uint8_t missing = (uint8_t)sandbox_enter(&sandbox, channel->socket);
    return channel_send(channel, FETCHER_ENTERED, slice_of(&missing, 1), slice_of(NULL, 0), -1);
}

static enum status fetching_tell(const struct channel *channel, const struct reply *reply) {
    uint8_t head[2 + CLIENT_CONDITION_BYTES];
    struct writer writer = writer_of(head, sizeof head);
    struct slice body = slice_of(reply->text, reply->bytes);
    if (reply->status / 100 != 2) body = slice_of_text(reply_text(reply->json, "detail", ""));
    writer_put_u16(&writer, (uint16_t)reply->status);
    writer_put(&writer, reply->condition, strlen(reply->condition) + 1);
    return channel_send(channel, FETCHER_ANSWER, writer_slice(&writer), body, -1);
}

/* A proxy may give up on a quiet request before the member answers it. That is no failure if the member answers the same
 * request without the wait. */
static enum status fetching_get(struct client *client, const char *path, const char *condition, size_t bytes_max,
                                struct reply *ret_reply, struct config_detail *ret_detail) {
    static const char WAIT[] = "&wait=true";
    char hurried[FETCHING_PATH_BYTES];
    const char *wait = strstr(path, WAIT);
    uint64_t asked_ms = client_now_ms();
    enum status status = client_get_file(client, path, condition, bytes_max, ret_reply, ret_detail);
    uint64_t held_ms = client_now_ms() - asked_ms;
    bool is_cut = status != STATUS_OK || ret_reply->status == 408 || ret_reply->status >= 500;
    if (wait == NULL || !is_cut || held_ms < FETCHER_HELD_MS || held_ms > FETCHING_CUT_MS_MAX ||
        snprintf(hurried, sizeof hurried, "%.*s%s", (int)(wait - path), path, wait + strlen(WAIT)) >=
            (int)sizeof hurried)
        return status;
    if (status == STATUS_OK) reply_free(ret_reply);
    return client_get_file(client, hurried, condition, bytes_max, ret_reply, ret_detail);
}

static enum status fetching_serve_one(const struct channel *channel, struct client *client, size_t bytes_max) {
    struct channel_frame frame;
    struct config_detail detail;
    struct reply reply;
    const char *path, *condition, *remark, *lines;
    TRY(channel_receive(channel, FETCHING_FRAME_BYTES_MAX, &frame));
    struct reader reader = channel_reader(&frame);
    TRY(channel_take_text(&reader, &path));
    TRY(channel_take_text(&reader, &condition));
    TRY(channel_take_text(&reader, &remark));
    TRY(channel_take_text(&reader, &lines));
    client_set_remark(client, remark);
    enum status status = lines[0] != '\0'
                             ? client_call_text(client, path, slice_of_text(lines), "text/plain", &reply, &detail)
                             : fetching_get(client, path, condition, bytes_max, &reply, &detail);
    if (status != STATUS_OK) fetching_fail(channel, detail.text);
    status = fetching_tell(channel, &reply);
    reply_free(&reply);
    client_set_remark(client, NULL);
    free(frame.data);
#ifdef __GLIBC__
    (void)malloc_trim(0); /* a whole list leaves megabytes behind */
#endif
    return status;
}

void fetching_serve(int socket) {
    const struct channel channel = {.socket = socket};
    struct fetcher_target target;
    struct config_detail detail;
    struct client *client;
    if (fetching_hear_target(&channel, &target) != STATUS_OK) _exit(1);
    if (client_at_server(target.url, target.token, target.ca, &client, &detail) != STATUS_OK)
        fetching_fail(&channel, detail.text);
    /* Many systems resolve names through a local socket, which the sandbox has none of. */
    client_resolve(client);
    (void)machine_clock_read();
    enum status status = fetching_enter(&channel, &target);
    while (status == STATUS_OK) status = fetching_serve_one(&channel, client, (size_t)target.bytes_max);
    _exit(0);
}
