/* Frames between a parent and its confined child (confine/channel.h). */
#include "confine/channel.h"

#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <sys/socket.h>

enum { CHANNEL_HEADER_BYTES = 5 };

union channel_control {
    struct cmsghdr header;
    char bytes[CMSG_SPACE(sizeof(int))];
};

/* After a call that has moved no bytes. */
static bool channel_may_retry(const struct channel *channel, ssize_t result, short events) {
    if (result == 0) return false;
    return errno == EINTR || (errno == EAGAIN && channel->wait != NULL && channel->wait(channel->context, events));
}

static int channel_flags(const struct channel *channel) { return channel->wait != NULL ? MSG_DONTWAIT : 0; }

static enum status channel_write(const struct channel *channel, struct slice rest) {
    while (rest.bytes > 0) {
        ssize_t sent = send(channel->socket, rest.data, rest.bytes, channel_flags(channel) | MSG_NOSIGNAL);
        if (sent <= 0 && !channel_may_retry(channel, sent, POLLOUT)) return STATUS_UNAVAILABLE;
        if (sent > 0) rest = slice_of(rest.data + sent, rest.bytes - (size_t)sent);
    }
    return STATUS_OK;
}

/* A descriptor travels with the first byte of its frame. */
static enum status channel_write_kind(const struct channel *channel, uint8_t kind, int file) {
    union channel_control control;
    struct iovec piece = {&kind, 1};
    struct msghdr message = {.msg_iov = &piece, .msg_iovlen = 1};
    if (file >= 0) {
        memset(&control, 0, sizeof control);
        control.header.cmsg_len = CMSG_LEN(sizeof file);
        control.header.cmsg_level = SOL_SOCKET;
        control.header.cmsg_type = SCM_RIGHTS;
        memcpy(control.bytes + CMSG_LEN(0), &file, sizeof file);
        message.msg_control = &control;
        message.msg_controllen = sizeof control;
    }
    for (;;) {
        ssize_t sent = sendmsg(channel->socket, &message, channel_flags(channel) | MSG_NOSIGNAL);
        if (sent > 0) return STATUS_OK;
        if (!channel_may_retry(channel, sent, POLLOUT)) return STATUS_UNAVAILABLE;
    }
}

enum status channel_send(const struct channel *channel, uint8_t kind, struct slice head, struct slice body,
                         int file) {
    uint8_t length[CHANNEL_HEADER_BYTES - 1];
    struct writer writer = writer_of(length, sizeof length);
    if ((uint64_t)head.bytes + body.bytes > UINT32_MAX) return STATUS_TOO_LARGE;
    writer_put_u32(&writer, (uint32_t)(head.bytes + body.bytes));
    TRY(channel_write_kind(channel, kind, file));
    TRY(channel_write(channel, writer_slice(&writer)));
    TRY(channel_write(channel, head));
    return channel_write(channel, body);
}

static enum status channel_read(const struct channel *channel, void *ret_data, size_t bytes, int *ret_file) {
    for (size_t done = 0; done < bytes;) {
        union channel_control control;
        struct iovec piece = {(char *)ret_data + done, bytes - done};
        struct msghdr message = {.msg_iov = &piece, .msg_iovlen = 1};
        if (channel->takes_files) {
            message.msg_control = &control;
            message.msg_controllen = sizeof control;
        }
        ssize_t got = recvmsg(channel->socket, &message, channel_flags(channel) | MSG_CMSG_CLOEXEC);
        if (got <= 0 && !channel_may_retry(channel, got, POLLIN)) return STATUS_UNAVAILABLE;
        if (got <= 0) continue;
        if (message.msg_controllen >= CMSG_LEN(sizeof *ret_file))
            memcpy(ret_file, control.bytes + CMSG_LEN(0), sizeof *ret_file);
        done += (size_t)got;
    }
    return STATUS_OK;
}

enum status channel_receive(const struct channel *channel, size_t bytes_max, struct channel_frame *ret_frame) {
    uint8_t header[CHANNEL_HEADER_BYTES];
    uint32_t bytes;
    struct channel_frame frame = {.file = -1};
    TRY(channel_read(channel, header, sizeof header, &frame.file));
    struct reader reader = reader_of(slice_of(header, sizeof header));
    TRY(reader_u8(&reader, &frame.kind));
    TRY(reader_u32(&reader, &bytes));
    if (bytes > bytes_max) return STATUS_TOO_LARGE;
    frame.bytes = bytes;
    frame.data = malloc(frame.bytes + 1);
    if (frame.data == NULL) return STATUS_TOO_LARGE;
    frame.data[frame.bytes] = '\0';
    enum status status = channel_read(channel, frame.data, frame.bytes, &frame.file);
    if (status == STATUS_OK)
        *ret_frame = frame;
    else
        free(frame.data);
    return status;
}

enum status channel_take_text(struct reader *reader, const char **ret_text) {
    struct slice text;
    const uint8_t *end = reader->bytes > 0 ? memchr(reader->data, '\0', reader->bytes) : NULL;
    if (end == NULL) return STATUS_TRUNCATED;
    TRY(reader_take(reader, (size_t)(end - reader->data) + 1, &text));
    *ret_text = (const char *)text.data;
    return STATUS_OK;
}
