/* Spreads the members' addresses (node/address_book.h) over the links, whatever the agreement is doing. A new link gets
 * the whole book, and news goes to everyone. Now and then the next peer gets the whole book again, which makes up for
 * what it had to drop: notices of an epoch that it had not reached, or that came too fast. */
#include "base/check.h"
#include "http/passes.h"
#include "node/state.h"

/* News is gathered this long, for one write and one message. */
enum { GOSSIP_NEWS_MS = 100, GOSSIP_ROUND_MS = 10 * 1000 };

static bool gossip_reaches(const struct node *node, uint32_t member) {
    return !node_is_silent(node) && transport_link_up(node->transport, member);
}

/* Empty if there is nothing to say. Valid until the next call. */
static struct slice gossip_message(const struct node *node, const struct member_set *only) {
    static uint8_t message[NOTICES_BYTES_MAX];
    struct writer writer = writer_of(message, sizeof message);
    bool has_any = address_book_put(&writer, &node->addresses, node_peer_roster(node), only) > 0;
    return slice_of(message, has_any ? writer.bytes : 0);
}

static void gossip_send(struct node *node, uint32_t member, struct slice message) {
    if (message.bytes == 0 || !gossip_reaches(node, member)) return;
    enum status status = transport_send(node->transport, member, TRANSPORT_BULK, message);
    (void)status; /* a later round makes up for it */
}

static void gossip_save(struct node *node) {
    struct config_detail detail;
    bool has_failed = address_book_save(&node->addresses, node->config, &detail) != STATUS_OK;
    if (has_failed && !node->addresses_unsaved) node_log(LOG_WARNING, "can't save the addresses: %s", detail.text);
    node->addresses_unsaved = has_failed;
}

static void gossip_spread_news(struct node *node) {
    struct slice message = gossip_message(node, &node->addresses.news);
    node->addresses.news = (struct member_set){0};
    gossip_save(node);
    address_book_apply(&node->addresses, node->config, node->transport);
    for (uint32_t m = 0; m < MEMBERS_MAX; m++) gossip_send(node, m, message);
}

static void gossip_round(struct node *node) {
    for (uint32_t tried = 0; tried < MEMBERS_MAX; tried++) {
        node->gossip_peer = (node->gossip_peer + 1) % MEMBERS_MAX;
        if (gossip_reaches(node, node->gossip_peer)) break;
    }
    gossip_send(node, node->gossip_peer, gossip_message(node, NULL));
    if (node->addresses_unsaved) gossip_save(node);
    passes_count(node->http, PERIODIC_GOSSIP);
}

static void gossip_on_timer(uv_timer_t *timer) {
    struct node *node = timer->data;
    if (member_set_count(&node->addresses.news) > 0)
        gossip_spread_news(node);
    else
        gossip_round(node);
}

/* What the book has taken may be a notice that this member has forgotten. */
static void gossip_settle(struct node *node) {
    address_book_sign(&node->addresses, node->config, node_now(node).wall_us);
    bool has_news = member_set_count(&node->addresses.news) > 0;
    if (has_news && uv_timer_get_due_in(&node->gossip) > GOSSIP_NEWS_MS)
        MUST(uv_timer_start(&node->gossip, gossip_on_timer, GOSSIP_NEWS_MS, GOSSIP_ROUND_MS));
}

void node_gossip_begin(struct node *node) {
    struct config_detail detail;
    if (address_book_load(&node->addresses, node->config, &detail) != STATUS_OK)
        node_log(LOG_WARNING, "%s; the other members will send their addresses again", detail.text);
    node->gossip_peer = node->config->member;
    MUST(uv_timer_start(&node->gossip, gossip_on_timer, GOSSIP_ROUND_MS, GOSSIP_ROUND_MS));
    address_book_apply(&node->addresses, node->config, node->transport);
    gossip_settle(node);
}

void node_gossip_follow(struct node *node) {
    address_book_follow(&node->addresses, node_peer_roster(node), node->config->member);
    address_book_apply(&node->addresses, node->config, node->transport);
    /* A link may be older than this member's place in the roster. */
    (void)member_set_add(&node->addresses.news, node->config->member);
    gossip_settle(node);
}

void node_gossip_close(struct node *node) {
    if (member_set_count(&node->addresses.news) > 0) gossip_save(node);
    uv_close((uv_handle_t *)&node->gossip, NULL);
}

void node_gossip_greet(struct node *node, uint32_t member) { gossip_send(node, member, gossip_message(node, NULL)); }

void node_gossip_take(struct node *node, uint32_t from, struct slice message) {
    enum status status = address_book_take(&node->addresses, &node->config->chain, node_peer_roster(node), from,
                                           message, uv_now(node->loop));
    if (status != STATUS_OK && status != STATUS_BUSY)
        node_log(LOG_WARNING, "refused addresses from %s: %s", node_member_name(node, from), status_text(status));
    gossip_settle(node);
}
