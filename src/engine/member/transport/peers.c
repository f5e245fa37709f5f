#include "transport/peers.h"

#include <stdio.h>

#include "base/check.h"
#include "transport/dialer.h"
#include "transport/listener.h"
#include "transport/state.h"
#include "transport/waiting.h"

static enum status peers_check_one(uint32_t self, const uint8_t self_key[KEY_BYTES],
                                   const struct transport_member *members, size_t index) {
    const struct transport_member *member = &members[index];
    if (member->number >= MEMBERS_MAX) return STATUS_BAD_VALUE;
    bool is_self = member->number == self;
    bool has_self_key = memcmp(member->key, self_key, KEY_BYTES) == 0;
    if (is_self && !has_self_key) return STATUS_BAD_KEY;
    if (!is_self && has_self_key) return STATUS_DUPLICATE;
    for (size_t other = 0; other < index; other++) {
        if (members[other].number == member->number) return STATUS_DUPLICATE;
        if (memcmp(members[other].key, member->key, KEY_BYTES) == 0) return STATUS_DUPLICATE;
    }
    return STATUS_OK;
}

enum status peers_check(uint32_t self, const uint8_t self_key[KEY_BYTES], const struct transport_member *members,
                        size_t members_count, char *ret_detail, size_t detail_bytes) {
    if (members_count > MEMBERS_MAX || (members_count > 0 && members == NULL)) {
        (void)snprintf(ret_detail, detail_bytes, "there can be %d members at most", MEMBERS_MAX);
        return STATUS_BAD_VALUE;
    }
    for (size_t index = 0; index < members_count; index++) {
        enum status status = peers_check_one(self, self_key, members, index);
        if (status == STATUS_OK) continue;
        const char *what = status == STATUS_BAD_VALUE ? "its number is too large"
                           : status == STATUS_BAD_KEY ? "the secret is not the one of its key"
                                                      : "another one has the same number or key";
        (void)snprintf(ret_detail, detail_bytes, "member %u: %s", (unsigned int)members[index].number, what);
        return status;
    }
    return STATUS_OK;
}

struct transport_peer *peers_find(struct transport *transport, uint32_t number) {
    if (number >= MEMBERS_MAX || !transport->peers[number].known) return NULL;
    return &transport->peers[number];
}

/* Ends all connections for this peer. */
static void peers_disconnect(struct transport_peer *peer) {
    peer->stale = false;
    if (peer->waiting != NULL) link_end(peer->waiting, STATUS_OK);
    if (peer->link != NULL) link_end(peer->link, STATUS_OK);
    if (peer->attempt != NULL) link_end(peer->attempt, STATUS_OK);
    listener_end_claims(peer);
}

void peers_init(struct transport *transport) {
    for (uint32_t number = 0; number < MEMBERS_MAX; number++) {
        transport->peers[number].transport = transport;
        transport->peers[number].number = number;
    }
}

/* Resets the backoff, so that a new or changed member is dialled at once. */
static void peers_set_one(struct transport_peer *peer, const struct transport_member *member) {
    bool known_key = peer->known && memcmp(peer->key, member->key, KEY_BYTES) == 0;
    if (peer->known && !known_key) peer->stale = true;
    dialer_set_way(&peer->listed, member->host != NULL ? member->host : "", member->host != NULL ? member->port : 0);
    memcpy(peer->key, member->key, KEY_BYTES);
    peer->is_to_dial = member->number > peer->transport->self || member->is_unaware;
    peer->known = true;
    peer->backoff_ms = peer->transport->reconnect_min_ms;
}

static bool peers_listed(const struct transport_member *members, size_t members_count, uint32_t number) {
    for (size_t index = 0; index < members_count; index++) {
        if (members[index].number == number) return true;
    }
    return false;
}

/* Applies the list without callbacks; links that must end are only marked. */
static void peers_apply(struct transport *transport, const struct transport_member *members, size_t members_count) {
    for (uint32_t number = 0; number < MEMBERS_MAX; number++) {
        struct transport_peer *peer = &transport->peers[number];
        if (!peer->known || peers_listed(members, members_count, number)) continue;
        peer->known = false;
        peer->stale = true;
        dialer_stop(peer);
    }
    transport->members_count = 0;
    for (size_t index = 0; index < members_count; index++) {
        if (members[index].number == transport->self) continue;
        peers_set_one(&transport->peers[members[index].number], &members[index]);
        transport->members_count += 1;
    }
}

void peers_set(struct transport *transport, const struct transport_member *members, size_t members_count) {
    peers_apply(transport, members, members_count);
    /* The callbacks may set the members again, or close: the table is now consistent. */
    for (uint32_t number = 0; number < MEMBERS_MAX; number++) {
        if (transport->peers[number].stale) peers_disconnect(&transport->peers[number]);
    }
}

void peers_dial(struct transport *transport) {
    for (uint32_t number = 0; number < MEMBERS_MAX; number++) {
        if (transport->peers[number].known) dialer_begin(&transport->peers[number]);
    }
}

void peers_close(struct transport *transport) {
    for (uint32_t number = 0; number < MEMBERS_MAX; number++) {
        struct transport_peer *peer = &transport->peers[number];
        peers_disconnect(peer);
        dialer_close(peer);
    }
}

/* An incoming connection is identified by its key alone. */
static enum status peers_judge_accepted(struct link *link, const uint8_t *key) {
    struct transport *transport = link->transport;
    if (memcmp(transport->key, key, KEY_BYTES) == 0) return STATUS_NOT_ALLOWED;
    for (uint32_t number = 0; number < MEMBERS_MAX; number++) {
        struct transport_peer *peer = &transport->peers[number];
        if (!peer->known || memcmp(peer->key, key, KEY_BYTES) != 0) continue;
        link->peer = peer;
        return STATUS_OK;
    }
    return STATUS_UNKNOWN_MEMBER;
}

enum status peers_judge_key(struct link *link, const uint8_t *key) {
    if (key == NULL) return STATUS_BAD_KEY;
    if (!link->dialled) return peers_judge_accepted(link, key);
    return memcmp(link->peer->key, key, KEY_BYTES) == 0 ? STATUS_OK : STATUS_CONFLICT;
}

static void peers_read_info(struct transport_peer *peer, const struct link *link) {
    struct transport_peer_info *info = &peer->info;
    info->trouble = TROUBLE_NONE;
    info->has_words = tls_peer_words(link->session, &info->ahead_us, info->words);
    if (info->has_words && link->waits_since_us != 0) /* the clock was read before that */
        info->ahead_us += (int64_t)(uv_hrtime() / 1000 - link->waits_since_us);
    tls_peer_version(link->session, info->version);
}

/* Both ends may dial at once, and each may finish the other's connection first. They settle on that of the lower-numbered
 * member if it has sent its proof, since the other end then takes it. */
static bool peers_prevails(const struct link *link) {
    return link->dialled && link->peer->is_to_dial && (link->state == LINK_GREETING || link->state == LINK_UP);
}

void peers_on_link_up(struct link *link) {
    struct transport_peer *peer = link->peer;
    if (waiting_begin(link)) return;
    bool has_crossed = peer->link != NULL && peers_prevails(peer->link) && link->opened_at_ms <= peer->up_at_ms;
    if (has_crossed)
        link_end(link, STATUS_OK);
    else
        peers_take_link(link);
}

void peers_take_link(struct link *link) {
    struct transport_peer *peer = link->peer;
    if (peer->attempt != NULL && peer->attempt != link && !peers_prevails(peer->attempt))
        link_end(peer->attempt, STATUS_OK);
    if (peer->link != NULL) link_end(peer->link, STATUS_OK);
    /* The old link's down callback may have ended this one too. */
    if (link->state != LINK_UP) return;
    if (peer->attempt == link) peer->attempt = NULL;
    CHECK(peer->link == NULL);
    peer->link = link;
    link->transport->link_scopes |= link->scope;
    if (link->dialled) peer->announced_is_next = link->is_announced;
    peer->up_at_ms = uv_now(link->transport->loop);
    peer->rules = tls_peer_rules(link->session);
    peers_read_info(peer, link);
    peer->stats.links += 1;
    transport_tell_link(link->transport, peer->number, true);
}

void peers_on_link_end(struct link *link, enum link_state before) {
    struct transport_peer *peer = link->peer;
    if (peer == NULL) return;
    if (before == LINK_HANDSHAKING || before == LINK_GREETING) peer->stats.handshake_failures += 1;
    if (peer->attempt == link) {
        peer->attempt = NULL;
        peer->info.is_announced = link->is_announced;
    }
    if (peer->waiting == link) peer->waiting = NULL;
    bool was_up = peer->link == link;
    if (was_up) {
        peer->link = NULL;
        peer->stats.bytes_lost += link_waiting_bytes(link);
    }
    if (link->dialled || was_up) dialer_schedule(peer, was_up);
    if (was_up) transport_tell_link(link->transport, peer->number, false);
}
