/* Applies the current roster (docs/trust/protocol.md 8): names for logging, keys for links, and this member's active key.
 *
 * Invariants: the transport switches rosters as soon as the end of an epoch is durable. A key is installed on disk
 * before anything it signed is sent, so the directory never has an unused key in place of a used one. */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "crypto/secret.h"
#include "home/keys.h"
#include "node/peer_info.h"
#include "node/state.h"

const char *node_member_name(const struct node *node, uint32_t member) {
    static char place[24];
    const struct roster *roster = replica_roster(node->replica);
    if (member < roster->members && roster_has(roster, member)) return roster->names[member];
    (void)snprintf(place, sizeof place, "place %" PRIu32, member);
    return place;
}

/* --- our key --- */

/* A secret is its seed and then its key (crypto/ed25519.h). */
static const uint8_t *members_key_of(const uint8_t secret[SECRET_BYTES]) { return secret + SECRET_BYTES - KEY_BYTES; }

const uint8_t *node_own_key(const struct node *node) { return members_key_of(node->config->secret); }

static bool next_is_due(const struct node *node) {
    const struct node_config *config = node->config;
    const struct roster *roster = replica_roster(node->replica);
    return config->has_next_secret && roster_has(roster, config->member) &&
           memcmp(members_key_of(config->next_secret), roster->keys[config->member], KEY_BYTES) == 0;
}

void node_take_key(struct node *node) {
    struct node_config *config = node->config;
    struct config_detail detail;
    if (!next_is_due(node)) return;
    node_keep_salts(node);
    enum status status = key_rotate(config->directory, members_key_of(config->next_secret), &detail);
    memcpy(config->old_secret, config->secret, SECRET_BYTES);
    memcpy(config->secret, config->next_secret, SECRET_BYTES);
    crypto_wipe(config->next_secret, sizeof config->next_secret);
    config->has_old_secret = true;
    node->old_key = (struct old_key){0};
    config->has_next_secret = false;
    if (status == STATUS_OK)
        node_log(LOG_INFO, "now signing with the new key: %s became %s, %s is kept", KEY_NEXT_FILE, KEY_FILE,
                 KEY_OLD_FILE);
    else
        node_log(LOG_ERROR,
                 "now signing with the new key, but the key files can't be renamed until the next start: %s",
                 detail.text);
}

/* --- the links --- */

static char hosts[MEMBERS_MAX][CONFIG_ADDRESS_BYTES];
static struct transport_member peers[MEMBERS_MAX];

/* A member that was away while the others changed keys recognises nobody. So members learned from signed handovers may
 * connect; their messages are still validated against our own epoch. */
const struct roster *node_link_roster(const struct node *node) {
    const struct roster *roster = replica_roster(node->replica);
    const struct roster *learned = &node->config->learned;
    return learned->epoch > roster->epoch ? learned : roster;
}

static struct machine_admission members_admission(const struct node *node) {
    struct machine_admission admission;
    bool is_any = machine_admission(replica_machine(node->replica), &admission);
    return is_any && admission.change.change == CHANGE_ADD ? admission : (struct machine_admission){.height = 0};
}

bool node_guests_have_changed(const struct node *node) {
    return (node->is_parting && replica_parting_roster(node->replica) == NULL) ||
           node->admitted_height != members_admission(node).height;
}

const struct roster *node_peer_roster(const struct node *node) {
    static struct roster widened;
    const struct roster *roster = node_link_roster(node);
    const struct machine_admission admission = members_admission(node);
    if (admission.height == 0 || admission.change.epoch != roster->epoch) return roster;
    widened = *roster;
    roster_apply(&widened, &admission.change, roster->height);
    widened.epoch = roster->epoch;
    return &widened;
}

/* The other peers, and a member whose handover is incomplete. Those without an address must dial us. */
static size_t fill_peers(struct node *node) {
    const struct roster *current = node_peer_roster(node), *parting = replica_parting_roster(node->replica);
    const struct roster *known = node_link_roster(node);
    bool is_newcomer = roster_is_small(known) && !roster_has(known, node->config->member);
    size_t count = 0;
    node->is_parting = parting != NULL && roster_heads(parting) > roster_heads(current);
    node->admitted_height = members_admission(node).height;
    for (uint32_t i = 0; i < current->members; i++) {
        const struct roster *roster = node->is_parting && !roster_has(current, i) ? parting : current;
        if (i == node->config->member || !roster_has(roster, i)) continue;
        struct transport_member *peer = &peers[count++];
        bool has_address = config_address_split(node->config->peers[i], hosts[i], &peer->port) == STATUS_OK;
        peer->number = i;
        peer->is_unaware = is_newcomer;
        peer->host = has_address ? hosts[i] : NULL;
        memcpy(peer->key, roster->keys[i], KEY_BYTES);
    }
    return count;
}

/* The key that peers in another epoch know us by: the next one, or else the previous one. */
static const uint8_t *spare_secret(const struct node_config *config) {
    if (config->has_next_secret) return config->next_secret;
    return config->has_old_secret ? config->old_secret : NULL;
}

void node_transport_config(struct node *node, struct transport_config *ret_config) {
    ret_config->self = node->config->member;
    ret_config->secret = node->config->secret;
    ret_config->spare_secret = spare_secret(node->config);
    ret_config->members = peers;
    ret_config->members_count = fill_peers(node);
}

void node_transport_follow(struct node *node) {
    char words[TRANSPORT_WORDS_BYTES];
    peer_info_words(node->config, words);
    transport_set_words(node->transport, words);
    enum status status = transport_set_identity(node->transport, node->config->secret, spare_secret(node->config));
    if (status != STATUS_OK) node_log(LOG_ERROR, "can't use this member's key for TLS: %s", status_text(status));
    status = transport_set_members(node->transport, peers, fill_peers(node));
    if (status != STATUS_OK) node_log(LOG_ERROR, "can't set up connections to the members: %s", status_text(status));
    node_gossip_follow(node);
}

void node_tell_membership(const struct node *node) {
    struct replica_status status;
    replica_status(node->replica, &status);
    if (status.is_member) return;
    node_log(LOG_WARNING, "this key is not in the roster of epoch %" PRIu64 ": following the log without signing",
             status.epoch);
}

void node_follow_roster(struct node *node) {
    node->roster_moved = false;
    /* Departing members still get what was signed in the old epoch. */
    transport_flush(node->transport);
    node_transport_follow(node);
    /* The replica forgets what a new key's owner supports, but a member that is catching up has its link already. */
    for (uint32_t m = 0; m < node_link_roster(node)->members; m++)
        if (m != node->config->member && transport_link_up(node->transport, m))
            replica_on_rules(node->replica, m, transport_rules(node->transport, m));
    node_tell_membership(node);
    node_lane_follow(node);
}

/* --- diagnostics --- */

void node_peer(void *context, uint32_t member, struct http_peer *ret_peer) {
    static struct transport_peer_info info;
    const struct node *node = context;
    const struct notice *notice = &node->addresses.notices[member];
    const char *announced = notice->address[0] != '\0' ? notice->address : NULL;
    transport_peer_info(node->transport, member, &info);
    *ret_peer = (struct http_peer){.trouble = peer_info_trouble(&info, &node->config->chain),
                                   .knows_clock = info.has_words,
                                   .clock_ahead_us = info.ahead_us,
                                   .trouble_is_announced = info.is_announced,
                                   .address = notice->serial > 0 ? announced : peer_info_address(&info),
                                   .version = info.version[0] != '\0' ? info.version : NULL};
}

void node_note_peer_info(const struct node *node, uint32_t member) {
    struct transport_peer_info info;
    transport_peer_info(node->transport, member, &info);
    if (!info.has_words) return;
    int64_t ahead_us = info.ahead_us;
    const char *trouble = peer_info_trouble(&info, &node->config->chain);
    if (trouble != NULL && strcmp(trouble, "other_group") == 0)
        node_log(LOG_ERROR,
                 "%s is in another group: its genesis differs from this one's. "
                 "Compare the fingerprints: credimus group show DIR",
                 node_member_name(node, member));
    if (ahead_us > PEER_INFO_APART_US || ahead_us < -PEER_INFO_APART_US)
        node_log(LOG_WARNING, "the clock of %s is %" PRId64 " s %s this one's: synchronise both with NTP",
                 node_member_name(node, member), ((ahead_us < 0 ? -ahead_us : ahead_us) + 500000) / 1000000,
                 ahead_us < 0 ? "behind" : "ahead of");
}
