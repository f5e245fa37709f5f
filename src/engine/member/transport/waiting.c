#include "transport/waiting.h"

#include <sys/ioctl.h>

#include "base/check.h"
#include "transport/peers.h"
#include "transport/state.h"
#include "wire/frame.h"

/* By then a link that was only half open has been replaced. */
enum { KNOCKS_BEFORE_LOG = PRESENCE_SILENCE_US / PRESENCE_KNOCK_US + 2 };

/* A process that hides its run takes no part in this. */
static void waiting_send(struct link *link, struct slice frame) {
    if (link == NULL || link->run == 0 || queue_put(&link->urgent, frame, TRANSPORT_URGENT_BYTES) != STATUS_OK)
        return;
    link_flush(link);
}

static void waiting_on_knock(uv_timer_t *timer) {
    struct link *link = timer->data;
    uint8_t bytes[16];
    struct writer writer = writer_of(bytes, sizeof bytes);
    if (link->peer->link == NULL) return;
    frame_put(&writer, &(struct frame){.type = FRAME_PRESENCE, .presence.member = link->peer->number});
    waiting_send(link, writer_slice(&writer));
    if (++link->knocks == KNOCKS_BEFORE_LOG) transport_tell_refused(link->transport, link->address, STATUS_DUPLICATE);
}

bool waiting_begin(struct link *link) {
    struct transport_peer *peer = link->peer;
    if (peer->link == NULL || peer->link->run == link->run) return false;
    if (peer->waiting != NULL) link_end(peer->waiting, STATUS_OK);
    if (peer->attempt == link) peer->attempt = NULL;
    peer->waiting = link;
    link->waits_since_us = uv_hrtime() / 1000;
    MUST(uv_timer_start(&link->deadline, waiting_on_knock, 0, PRESENCE_KNOCK_US / 1000));
    return true;
}

void waiting_note_life(struct link *link) { link->heard_us = uv_hrtime() / 1000; }

/* It may be this process that has stood still, and not read the link for that long. */
static bool waiting_finds_alive(const struct link *link) {
    uv_os_fd_t socket;
    int unread = 0;
    if (link == NULL) return false;
    if (link->heard_us != 0 && uv_hrtime() / 1000 < link->heard_us + PRESENCE_SILENCE_US) return true;
    return uv_fileno((const uv_handle_t *)&link->tcp, &socket) == 0 && ioctl(socket, FIONREAD, &unread) == 0 &&
           unread > 0;
}

bool waiting_admits(struct link *link, struct slice frame) {
    struct transport_peer *peer = link->peer;
    struct presence presence;
    if (frame_read_presence(frame, &presence) == STATUS_OK) {
        if (presence.member != peer->number) return link == peer->link;
        if (presence.step != PRESENCE_KNOCK) waiting_send(link == peer->link ? peer->waiting : peer->link, frame);
        return false;
    }
    waiting_note_life(link);
    if (link == peer->waiting && !waiting_finds_alive(peer->link)) {
        peer->waiting = NULL;
        (void)uv_timer_stop(&link->deadline);
        peers_take_link(link);
    }
    return link == peer->link;
}
