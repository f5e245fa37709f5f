#include "transport/dialer.h"

#include <sodium.h>
#include <stdio.h>

#include "base/check.h"
#include "base/num.h"
#include "transport/state.h"

static void dialer_on_connected(uv_connect_t *request, int result) {
    struct link *link = request->data;
    if (link->state == LINK_ENDED) return;
    if (result != 0) {
        link->peer->info.trouble = result == UV_ECONNREFUSED ? TROUBLE_CLOSED : TROUBLE_SILENT;
        link_end(link, STATUS_OK);
        return;
    }
    link_begin(link);
}

static struct transport_way *dialer_way_of(const struct link *link) {
    return link->is_announced ? &link->peer->announced : &link->peer->listed;
}

static bool dialer_may_reach(const struct transport *transport, const struct sockaddr *address) {
    return (scope_of(address) & (transport->scopes | (transport->follows_links ? transport->link_scopes : 0))) != 0;
}

/* The scope is that of the address that a name has led to, so DNS is no way round it. */
static void dialer_connect(struct link *link, const struct sockaddr *address) {
    if (link->is_announced && !dialer_may_reach(link->transport, address)) {
        link->peer->info.trouble = TROUBLE_OUT_OF_SCOPE;
        link_end(link, STATUS_OK);
        return;
    }
    if (uv_tcp_connect(&link->connect, &link->tcp, address, dialer_on_connected) != 0) link_end(link, STATUS_OK);
}

/* A name may have addresses where nobody listens (both families of one host, say): each dial takes the next one. */
static const struct sockaddr *dialer_choose(const struct addrinfo *addresses, unsigned int dials) {
    unsigned int count = 0;
    for (const struct addrinfo *each = addresses; each != NULL; each = each->ai_next) count += 1;
    CHECK(count > 0);
    const struct addrinfo *chosen = addresses;
    for (unsigned int skip = dials % count; skip > 0; skip--) chosen = chosen->ai_next;
    return chosen->ai_addr;
}

static void dialer_on_resolved(uv_getaddrinfo_t *request, int result, struct addrinfo *addresses) {
    struct link *link = request->data;
    if (link->is_announced) link->transport->resolves_announced = false;
    if (link->state != LINK_ENDED && result == 0)
        dialer_connect(link, dialer_choose(addresses, dialer_way_of(link)->dials));
    if (link->state != LINK_ENDED && result != 0) {
        link->peer->info.trouble = TROUBLE_NO_HOST;
        link_end(link, STATUS_OK);
    }
    uv_freeaddrinfo(addresses);
    link_release(link);
}

/* Announced names are looked up one at a time. Slow name servers could otherwise hold all of libuv's threads. */
static void dialer_resolve(struct link *link) {
    struct transport *transport = link->transport;
    const struct transport_way *way = dialer_way_of(link);
    const struct addrinfo hints = {.ai_socktype = SOCK_STREAM, .ai_protocol = IPPROTO_TCP};
    char port[8];
    (void)snprintf(port, sizeof port, "%u", (unsigned int)way->port);
    if ((link->is_announced && transport->resolves_announced) ||
        uv_getaddrinfo(transport->loop, &link->resolve, dialer_on_resolved, way->host, port, &hints) != 0) {
        link_end(link, STATUS_OK);
        return;
    }
    transport->resolves_announced |= link->is_announced;
    link->parts += 1;
}

void dialer_set_way(struct transport_way *way, const char *host, uint16_t port) {
    int bytes = snprintf(way->host, sizeof way->host, "%s", host);
    way->port = (size_t)bytes < sizeof way->host ? port : 0;
}

static bool dialer_takes_announced(const struct transport_peer *peer) {
    const struct transport_way *listed = &peer->listed, *announced = &peer->announced;
    if (announced->port == 0 || listed->port == 0) return announced->port != 0;
    return peer->announced_is_next && (listed->port != announced->port || strcmp(listed->host, announced->host) != 0);
}

void dialer_dial(struct transport_peer *peer) {
    struct transport *transport = peer->transport;
    if (transport->closing || !peer->known || peer->link != NULL || peer->attempt != NULL) return;
    if (peer->listed.port == 0 && peer->announced.port == 0) return;
    struct link *link = link_new(transport, peer);
    if (link == NULL) {
        dialer_schedule(peer, false);
        return;
    }
    peer->attempt = link;
    link->is_announced = dialer_takes_announced(peer);
    peer->announced_is_next = !link->is_announced;
    struct transport_way *way = dialer_way_of(link);
    way->dials += 1;
    struct sockaddr_in ip4;
    struct sockaddr_in6 ip6;
    if (uv_ip4_addr(way->host, way->port, &ip4) == 0) {
        dialer_connect(link, (const struct sockaddr *)&ip4);
    } else if (uv_ip6_addr(way->host, way->port, &ip6) == 0) {
        dialer_connect(link, (const struct sockaddr *)&ip6);
    } else {
        dialer_resolve(link);
    }
}

void dialer_resume(struct transport_peer *peer) {
    bool is_due = peer->redial_ready && uv_is_active((uv_handle_t *)&peer->redial) != 0;
    if (peer->link == NULL && peer->attempt == NULL && !is_due) dialer_schedule(peer, false);
}

void dialer_begin(struct transport_peer *peer) {
    if (peer->is_to_dial)
        dialer_dial(peer);
    else if (peer->link == NULL && peer->attempt == NULL)
        dialer_schedule(peer, false);
}

static void dialer_on_redial(uv_timer_t *timer) { dialer_dial(timer->data); }

/* A random 75 to 100 % of the backoff. The accepting side waits long enough for its peer to dial first. */
static uint64_t dialer_next_wait_ms(struct transport_peer *peer) {
    uint64_t whole = peer->is_to_dial ? peer->backoff_ms : peer->transport->fallback_ms;
    uint64_t spread = num_min_u64(whole / 4, UINT32_MAX - 1);
    peer->backoff_ms = num_min_u64(2 * whole, peer->transport->reconnect_max_ms);
    return whole - randombytes_uniform((uint32_t)spread + 1);
}

void dialer_schedule(struct transport_peer *peer, bool was_up) {
    struct transport *transport = peer->transport;
    if (transport->closing || !peer->known) return;
    bool stable = was_up && uv_now(transport->loop) - peer->up_at_ms >= LINK_STABLE_MS;
    if (stable) peer->backoff_ms = transport->reconnect_min_ms;
    if (!peer->redial_ready) {
        MUST(uv_timer_init(transport->loop, &peer->redial));
        peer->redial.data = peer;
        peer->redial_ready = true;
        transport->parts += 1;
    }
    MUST(uv_timer_start(&peer->redial, dialer_on_redial, dialer_next_wait_ms(peer), 0));
}

void dialer_stop(struct transport_peer *peer) {
    if (peer->redial_ready) (void)uv_timer_stop(&peer->redial);
}

static void dialer_on_closed(uv_handle_t *handle) {
    const struct transport_peer *peer = handle->data;
    transport_release(peer->transport);
}

void dialer_close(struct transport_peer *peer) {
    if (!peer->redial_ready) return;
    peer->redial_ready = false;
    uv_close((uv_handle_t *)&peer->redial, dialer_on_closed);
}
