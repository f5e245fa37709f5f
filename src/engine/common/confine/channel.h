/* A parent has to talk to a child that may have been taken over. They exchange frames over a stream socket: a byte for
 * the kind, a u32 for the length, and that many bytes. A frame is handed out only when it is whole, so a sender that
 * dies has said all of it or nothing. */
#ifndef CONFINE_CHANNEL_H
#define CONFINE_CHANNEL_H

#include "base/bytes.h"

struct channel {
    int socket;
    /* Waits for the events of poll, and returns false to give up. NULL: the channel blocks. */
    bool (*wait)(void *context, short events);
    void *context;
    bool takes_files; /* otherwise the kernel discards descriptors that come with a frame */
};

struct channel_frame {
    uint8_t kind;
    char *data; /* ends with a NUL that `bytes` does not count; the receiver frees it */
    size_t bytes;
    int file; /* -1: none came with it */
};

/* Sends `head` and `body` as one frame, with a copy of the descriptor `file` unless that is -1. STATUS_TOO_LARGE,
 * STATUS_UNAVAILABLE. */
enum status channel_send(const struct channel *channel, uint8_t kind, struct slice head, struct slice body,
                         int file) MUST_USE;
/* STATUS_TOO_LARGE, or STATUS_UNAVAILABLE if the other side has gone or `wait` has given up. */
enum status channel_receive(const struct channel *channel, size_t bytes_max,
                            struct channel_frame *ret_frame) MUST_USE;

static inline struct reader channel_reader(const struct channel_frame *frame) {
    return reader_of(slice_of(frame->data, frame->bytes));
}
/* Takes a text and its NUL. STATUS_TRUNCATED. */
enum status channel_take_text(struct reader *reader, const char **ret_text) MUST_USE;

#endif
