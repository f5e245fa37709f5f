/* Validators are members: a validator's key is its member's key, and so is the key of its node. */
#include "crypto/sha256.h"
#include "node/cometbft/methods.h"

uint32_t validators_find(const struct roster *roster, struct slice address) {
    for (uint32_t m = 0; m < roster->members; m++) {
        struct hash hash;
        if (!roster_has(roster, m)) continue;
        sha256_of(slice_of(roster->keys[m], KEY_BYTES), &hash);
        if (slice_equal(address, slice_of(hash.bytes, ABCI_ADDRESS_BYTES))) return m;
    }
    return MEMBERS_MAX;
}

/* Gives `power` to the keys of `roster` that `other` does not have. A key never moves to another place. */
static void validators_put_difference(const struct roster *roster, const struct roster *other, uint64_t power,
                                      struct writer *response) {
    for (uint32_t m = 0; m < roster->members; m++) {
        bool is_shared = roster_has(other, m) && memcmp(roster->keys[m], other->keys[m], KEY_BYTES) == 0;
        if (roster_has(roster, m) && !is_shared)
            abci_put_validator_update(response, (struct abci_validator){slice_of(roster->keys[m], KEY_BYTES), power});
    }
}

/* A group that was founded with another power changes it in the first block of an epoch, not in the last one before:
 * a release that does not know the new rules still executes that one. */
void validators_put_updates(const struct machine *machine, struct writer *response) {
    static const struct roster nobody = {.members = 0};
    const struct roster *roster = machine_roster(machine), *next = machine_next_roster(machine);
    uint32_t power = cometbft_power(roster->rules);
    bool sets_all =
        power != cometbft_power(machine_genesis(machine)->rules) && machine_height(machine) == roster->height + 1;
    if (next == NULL) next = roster;
    validators_put_difference(roster, next, 0, response);
    validators_put_difference(next, sets_all ? &nobody : roster, power, response);
}

/* Admits peers allowed to connect, and members that just left, whose votes count for one more height. */
static enum status validators_admit(struct node *node, struct slice id) {
    uint8_t bytes[ABCI_ADDRESS_BYTES] = {0};
    const struct slice address = slice_of(bytes, sizeof bytes);
    TRY(bytes_from_hex(id, bytes, sizeof bytes));
    if (validators_find(node_link_roster(node), address) != MEMBERS_MAX) return STATUS_OK;
    bool is_leaving = node->bridge->finalized <= replica_executed_view(node->replica) &&
                      validators_find(machine_roster(replica_machine(node->replica)), address) != MEMBERS_MAX;
    return is_leaving ? STATUS_OK : STATUS_UNKNOWN_MEMBER;
}

static bool validators_strip_prefix(struct slice *path, const char *prefix) {
    size_t bytes = strlen(prefix);
    if (path->bytes < bytes || memcmp(path->data, prefix, bytes) != 0) return false;
    *path = slice_of(path->data + bytes, path->bytes - bytes);
    return true;
}

/* With filter_peers the node asks before it shares blocks with anybody. There are no other queries: reads go to the
 * API. */
enum abci_outcome validators_filter_peer(struct node *node, const struct abci_request *request,
                                         struct writer *response) {
    struct slice path = request->query.path;
    if (validators_strip_prefix(&path, "/p2p/filter/id/"))
        abci_put_status(response, validators_admit(node, path));
    else if (!validators_strip_prefix(&path, "/p2p/filter/addr/"))
        abci_put_status(response, STATUS_NOT_FOUND);
    return ABCI_ANSWERED;
}
