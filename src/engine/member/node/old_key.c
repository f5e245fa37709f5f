/* Destroys the previous key as soon as it is no longer needed (docs/trust/protocol.md 8). Anyone holding the old keys of q
 * members could sign a different end to their epoch, and so forge all later history.
 *
 * Invariant: key.old is kept until
 * - everything that was asked under it is executed, and the salts of all that can still be revealed are kept
 *   (node/salts.h);
 * - the handover of the previous epoch is complete and durable here, so nobody needs this member's signature of it;
 * - every other member has begun the current epoch, and knows this one by its current key. */
#include <inttypes.h>
#include <string.h>

#include "base/check.h"
#include "crypto/secret.h"
#include "home/keys.h"
#include "node/commitment.h"
#include "node/salts.h"
#include "node/state.h"

/* Work limits per turn. */
enum { QUESTIONS_A_TURN = 4096, SALTS_A_TURN = 64 };

enum status node_open_commitment(const struct node *node, const uint8_t secret[SECRET_BYTES],
                                 const struct record_belief *belief, uint8_t ret_salt[COMMITMENT_SALT_BYTES],
                                 uint32_t *ret_hypothesis) {
    const struct commitment_question question = {.title = belief->title,
                                                 .hypotheses_count = belief->hypotheses_count,
                                                 .hypotheses = belief->hypotheses,
                                                 .mode = belief->mode,
                                                 .family = belief->family};
    struct config_detail detail;
    if (secret != NULL) return commitment_open(secret, &question, &belief->commitment, ret_salt, ret_hypothesis);
    if (salts_find(node->config->directory, &belief->commitment, ret_salt, &detail) != STATUS_OK)
        return STATUS_WRONG_OPENING;
    return commitment_open_salted(ret_salt, belief->hypotheses_count, &belief->commitment, ret_hypothesis);
}

/* Whether this member can reveal it with the previous key, now or once there is a verdict. */
static bool can_be_revealed(const struct node *node, const struct record_belief *belief, struct salt *ret_salt) {
    const struct machine *machine = replica_machine(node->replica);
    struct item item = {.kind = ITEM_REVEAL, .reveal = {.question = belief->question}};
    if (belief->opening != OPENING_NONE) return false;
    /* With no salt, our own questions give STATUS_WRONG_OPENING; others' don't. */
    enum status status = machine_check_item(machine, node->config->member, &item, slice_of(NULL, 0));
    if (status != STATUS_WRONG_OPENING) return false;
    if (node_open_commitment(node, node->config->old_secret, belief, item.reveal.salt, &item.reveal.hypothesis) !=
        STATUS_OK)
        return false;
    status = machine_check_item(machine, node->config->member, &item, slice_of(NULL, 0));
    ret_salt->commitment = belief->commitment;
    memcpy(ret_salt->salt, item.reveal.salt, sizeof ret_salt->salt);
    crypto_wipe(&item, sizeof item);
    return status == STATUS_OK || status == STATUS_TOO_EARLY;
}

/* Saves the salts of the next few questions, from the last to the first, since forgetting moves the last one down. False if more remain or the write fails. */
static bool keeps_salts(struct node *node) {
    static struct salt salts[SALTS_A_TURN];
    struct old_key *old = &node->old_key;
    struct config_detail detail;
    struct record_belief belief;
    size_t count = 0;
    uint64_t question = machine_questions_count(replica_machine(node->replica));
    if (old->questions > 0 && old->questions < question) question = old->questions;
    for (uint32_t i = 0; i < QUESTIONS_A_TURN && question > 0 && count < SALTS_A_TURN; i++) {
        MUST(machine_belief_at(replica_machine(node->replica), --question, &belief));
        count += can_be_revealed(node, &belief, &salts[count]);
    }
    enum status status = count == 0 ? STATUS_OK : salts_add(node->config->directory, salts, count, &detail);
    crypto_wipe(salts, sizeof salts);
    if (status != STATUS_OK) return false;
    old->questions = question;
    return question == 0;
}

/* Whether all batches that may ask under the old key are executed; later ones use the current key. */
static bool is_all_executed(struct node *node) {
    struct old_key *old = &node->old_key;
    struct replica_lane own;
    struct replica_status status;
    replica_lane(node->replica, node->config->member, &own);
    if (!old->has_begun) {
        replica_status(node->replica, &status);
        if (replica_mark(node->replica).items > 0 || status.abandoned > 0) return false;
        old->has_begun = true;
        old->until_seq = own.tip.seq;
    }
    return own.committed_seq >= old->until_seq;
}

static bool has_everybody_begun(const struct node *node, const struct roster *roster) {
    for (uint32_t m = 0; m < roster->members; m++) {
        struct replica_peer peer;
        if (m == node->config->member || !roster_has(roster, m)) continue;
        replica_peer(node->replica, m, &peer);
        if (peer.height < roster->height) return false;
    }
    return true;
}

/* A member that replays history passes epochs of its earlier keys, and epochs without it. One that was just removed is past
 * them all. */
static bool has_reached_own_key(const struct node *node) {
    uint32_t self = node->config->member;
    const struct roster *roster = replica_roster(node->replica);
    if (!roster_has(roster, self)) roster = replica_previous_roster(node->replica);
    return roster_has(roster, self) && memcmp(roster->keys[self], node_own_key(node), KEY_BYTES) == 0;
}

static bool has_everybody_followed(const struct node *node) {
    const struct roster *roster = replica_roster(node->replica);
    struct slice handover;
    if (!has_reached_own_key(node)) return false;
    if (roster->epoch == 0 || !has_everybody_begun(node, roster)) return false;
    return replica_handover(node->replica, roster->epoch - 1, &handover) == STATUS_OK;
}

static void old_key_destroy(struct node *node) {
    struct node_config *config = node->config;
    struct config_detail detail;
    char path[CONFIG_PATH_BYTES];
    enum status status = config_path(config->directory, KEY_OLD_FILE, path, sizeof path);
    if (status == STATUS_OK) status = secret_destroy(path, &detail);
    if (status != STATUS_OK) {
        if (!node->old_key.has_failed) node_log(LOG_ERROR, "%s: remove it by hand", detail.text);
        node->old_key.has_failed = true;
        return;
    }
    replica_drop_secret(node->replica, config->old_secret + SECRET_BYTES - KEY_BYTES);
    crypto_wipe(config->old_secret, sizeof config->old_secret);
    config->has_old_secret = false;
    node->old_key = (struct old_key){0};
    node_transport_follow(node);
    node_log(LOG_INFO, "%s is destroyed: the previous key is no longer needed", KEY_OLD_FILE);
}

void node_end_old_key(struct node *node) {
    if (!node->config->has_old_secret || node->transport == NULL) return;
    if (has_everybody_followed(node) && is_all_executed(node) && keeps_salts(node)) old_key_destroy(node);
}

void node_keep_salts(struct node *node) {
    uint64_t before;
    if (!node->config->has_old_secret) return;
    node->old_key.questions = 0;
    do {
        before = node->old_key.questions;
        if (keeps_salts(node)) return;
    } while (node->old_key.questions != before);
    node_log(LOG_ERROR,
             "can't save the salts derived from %s: questions asked with that key can no longer be revealed",
             KEY_OLD_FILE);
}
