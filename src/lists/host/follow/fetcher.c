/* The parent's side of a fetcher (follow/fetcher.h). It never waits for the child. */
#include "follow/fetcher.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/socket.h>

#include "base/check.h"
#include "confine/child.h"
#include "follow/host_clock.h"

enum { FETCHER_HEADER_BYTES = 5, FETCHER_EXTRA_BYTES = 4096 };
/* Only a broken child takes this long, since it has time limits of its own. */
enum { FETCHER_PATIENCE_MS = 120000, FETCHER_BYTES_PER_MS = 1024 };

struct fetcher {
    struct child child;
    uv_poll_t poll;
    uv_timer_t patience;
    unsigned handles;
    const struct fetcher_listener *listener;
    void *context;
    uint64_t bytes_max;
    bool has_entered;
    bool is_asked;

    /* The frame that is arriving. */
    uint8_t header[FETCHER_HEADER_BYTES];
    struct channel_frame frame;
    size_t arrived;
};

static void fetcher_fail(struct fetcher *fetcher, const char *why) {
    (void)uv_poll_stop(&fetcher->poll);
    fetcher->listener->on_failure(fetcher->context, why);
}

static enum status fetcher_read_answer(const struct channel_frame *frame, struct source_answer *ret_answer) {
    struct reader reader = channel_reader(frame);
    uint16_t status;
    TRY(reader_u16(&reader, &status));
    TRY(channel_take_text(&reader, &ret_answer->condition));
    ret_answer->status = status;
    ret_answer->body = slice_of(reader.data, reader.bytes);
    return STATUS_OK;
}

static void fetcher_deliver(struct fetcher *fetcher, const struct channel_frame *frame) {
    struct source_answer answer = {.heard_us = host_clock_us()};
    if (frame->kind == FETCHER_ENTERED && !fetcher->has_entered && frame->bytes == 1) {
        fetcher->has_entered = true;
        fetcher->listener->on_entered(fetcher->context, (uint8_t)frame->data[0]);
    } else if (frame->kind == FETCHER_ANSWER && fetcher->is_asked &&
               fetcher_read_answer(frame, &answer) == STATUS_OK) {
        fetcher->is_asked = false;
        (void)uv_timer_stop(&fetcher->patience);
        fetcher->listener->on_answer(fetcher->context, &answer);
    } else {
        fetcher_fail(fetcher, frame->kind == FETCHER_FAILURE ? frame->data : "its fetcher has broken the rules");
    }
}

static enum status fetcher_expect_frame(struct fetcher *fetcher) {
    struct reader reader = reader_of(slice_of(fetcher->header, sizeof fetcher->header));
    uint32_t bytes;
    TRY(reader_u8(&reader, &fetcher->frame.kind));
    TRY(reader_u32(&reader, &bytes));
    if (bytes > fetcher->bytes_max + FETCHER_EXTRA_BYTES) return STATUS_TOO_LARGE;
    fetcher->frame.bytes = bytes;
    fetcher->frame.data = malloc((size_t)bytes + 1);
    if (fetcher->frame.data == NULL) return STATUS_TOO_LARGE;
    fetcher->frame.data[bytes] = '\0';
    fetcher->arrived = 0;
    return STATUS_OK;
}

/* STATUS_TRUNCATED while more is to come. */
static enum status fetcher_fill(struct fetcher *fetcher, void *data, size_t bytes) {
    if (fetcher->arrived == bytes) return STATUS_OK;
    ssize_t got =
        recv(fetcher->child.channel.socket, (char *)data + fetcher->arrived, bytes - fetcher->arrived, MSG_DONTWAIT);
    if (got <= 0) return got < 0 && (errno == EAGAIN || errno == EINTR) ? STATUS_TRUNCATED : STATUS_UNAVAILABLE;
    fetcher->arrived += (size_t)got;
    return fetcher->arrived == bytes ? STATUS_OK : STATUS_TRUNCATED;
}

static enum status fetcher_receive(struct fetcher *fetcher) {
    if (fetcher->frame.data == NULL) {
        TRY(fetcher_fill(fetcher, fetcher->header, sizeof fetcher->header));
        TRY(fetcher_expect_frame(fetcher));
    }
    return fetcher_fill(fetcher, fetcher->frame.data, fetcher->frame.bytes);
}

static void fetcher_on_readable(uv_poll_t *poll, int error, int events) {
    struct fetcher *fetcher = poll->data;
    (void)events;
    enum status status = fetcher_receive(fetcher);
    if (status == STATUS_TRUNCATED && error == 0) return;
    if (status != STATUS_OK) {
        fetcher_fail(fetcher, status == STATUS_TOO_LARGE ? "its answer is too large" : "its fetcher has ended");
        return;
    }
    struct channel_frame frame = fetcher->frame;
    fetcher->frame.data = NULL;
    fetcher->arrived = 0;
    fetcher_deliver(fetcher, &frame);
    free(frame.data);
}

static void fetcher_on_late(uv_timer_t *timer) { fetcher_fail(timer->data, "its fetcher hangs"); }

static bool fetcher_never_wait(void *context, short events) {
    (void)context;
    (void)events;
    return false;
}

/* A child that takes no frame has ended or hangs, which is noticed anyway. */
static void fetcher_send(struct fetcher *fetcher, enum fetcher_kind kind, struct slice head, const char *const *texts,
                         size_t count) {
    size_t bytes = 0;
    for (size_t i = 0; i < count; i++) bytes += strlen(texts[i]) + 1;
    struct writer writer = writer_of(malloc(bytes), bytes);
    CHECK(writer.data != NULL);
    for (size_t i = 0; i < count; i++) writer_put(&writer, texts[i], strlen(texts[i]) + 1);
    if (channel_send(&fetcher->child.channel, (uint8_t)kind, head, writer_slice(&writer), -1) != STATUS_OK)
        (void)shutdown(fetcher->child.channel.socket, SHUT_WR);
    free(writer.data);
}

static const char *fetcher_or_empty(const char *text) { return text != NULL ? text : ""; }

struct fetcher *fetcher_start(uv_loop_t *loop, char *const *line, const struct fetcher_target *target,
                              const struct fetcher_listener *listener, void *context) {
    const char *const texts[] = {target->url, fetcher_or_empty(target->token), fetcher_or_empty(target->ca),
                                 fetcher_or_empty(getenv(CLIENT_PROXY_VARIABLE))};
    uint8_t head[8];
    struct writer writer = writer_of(head, sizeof head);
    struct fetcher *fetcher = malloc(sizeof *fetcher);
    CHECK(fetcher != NULL);
    *fetcher =
        (struct fetcher){.handles = 2, .listener = listener, .context = context, .bytes_max = target->bytes_max};
    if (child_start(&fetcher->child, line, false) != STATUS_OK) {
        free(fetcher);
        return NULL;
    }
    fetcher->child.channel.wait = fetcher_never_wait;
    MUST(uv_poll_init(loop, &fetcher->poll, fetcher->child.channel.socket));
    MUST(uv_timer_init(loop, &fetcher->patience));
    fetcher->poll.data = fetcher->patience.data = fetcher;
    MUST(uv_poll_start(&fetcher->poll, UV_READABLE, fetcher_on_readable));
    writer_put_u64(&writer, target->bytes_max);
    fetcher_send(fetcher, FETCHER_TARGET, writer_slice(&writer), texts, sizeof texts / sizeof *texts);
    return fetcher;
}

void fetcher_ask(struct fetcher *fetcher, const struct source_request *request) {
    CHECK(!fetcher->is_asked);
    fetcher->is_asked = true;
    MUST(uv_timer_start(&fetcher->patience, fetcher_on_late,
                        FETCHER_PATIENCE_MS + fetcher->bytes_max / FETCHER_BYTES_PER_MS, 0));
    fetcher_send(
        fetcher, FETCHER_ASK, slice_of(NULL, 0),
        (const char *const[]){request->path, request->condition, request->remark, fetcher_or_empty(request->lines)},
        4);
}

static void fetcher_on_closed(uv_handle_t *handle) {
    struct fetcher *fetcher = handle->data;
    if (--fetcher->handles > 0) return;
    free(fetcher->frame.data);
    free(fetcher);
}

void fetcher_close(struct fetcher *fetcher) {
    uv_close((uv_handle_t *)&fetcher->poll, fetcher_on_closed);
    uv_close((uv_handle_t *)&fetcher->patience, fetcher_on_closed);
    (void)child_end(&fetcher->child, true);
}
