/* The handshake with a CometBFT node: where this member stands, and whether the node belongs to its group.
 *
 * A block is durable here before the node has stored the response to it. So until the node commits something, the
 * member announces the height before its newest block, and the node presents that block again. Invariant: whenever
 * either of them crashed, the member never appears to be ahead of its node. */
#include <inttypes.h>

#include "base/num.h"
#include "node/cometbft/methods.h"

#define HANDSHAKE_ABCI_VERSION "2.0."
enum { HANDSHAKE_QUOTED_BYTES = 64 };

/* The "%.*s" arguments for text from the node. */
#define HANDSHAKE_QUOTE(text)                                                                                        \
    (int)num_min_size((text).bytes, HANDSHAKE_QUOTED_BYTES), (text).bytes > 0 ? (const char *)(text).data : ""

struct handshake_position {
    uint64_t height; /* CometBFT's */
    struct hash root;
};

static enum status handshake_root_at(struct node *node, uint64_t height, struct hash *ret_root) {
    struct checkpoint checkpoint;
    uint64_t time_us;
    if (height == 0) return ledger_read_node(node->ledger, 0, 0, ret_root);
    TRY(ledger_read_checkpoint(node->ledger, height, &checkpoint, &time_us));
    *ret_root = checkpoint.root;
    return STATUS_OK;
}

/* A ledger that begins with its newest height got it from a snapshot, so there is no response to be lost. */
static struct handshake_position handshake_locate(struct node *node) {
    struct checkpoint newest;
    machine_checkpoint(replica_machine(node->replica), &newest);
    struct handshake_position position = {replica_executed_view(node->replica), newest.root};
    if (node->bridge->committed >= position.height)
        position.height = node->bridge->committed;
    else if (newest.height >= ledger_base(node->ledger) &&
             handshake_root_at(node, newest.height - 1, &position.root) == STATUS_OK)
        position.height--;
    return position;
}

enum abci_outcome handshake_info(struct node *node, const struct abci_request *request, struct writer *response) {
    const struct slice version = request->info.abci_version, known = slice_of_text(HANDSHAKE_ABCI_VERSION);
    if (version.bytes < known.bytes || !slice_equal(slice_of(version.data, known.bytes), known))
        return bridge_refuse(
            response,
            "the node has version \"%.*s\" and ABCI \"%.*s\", but Credimus needs CometBFT 0.38 with ABCI 2.0",
            HANDSHAKE_QUOTE(request->info.version), HANDSHAKE_QUOTE(version));
    const struct handshake_position position = handshake_locate(node);
    node->bridge->announced = position.height;
    abci_put_info(response, CREDIMUS_VERSION, COMETBFT_APP_VERSION, position.height,
                  slice_of(position.root.bytes, HASH_BYTES));
    return ABCI_ANSWERED;
}

static uint32_t handshake_founder(const struct genesis *genesis, struct slice key) {
    for (uint32_t m = 0; m < genesis->members; m++)
        if (genesis_has(genesis, m) && slice_equal(key, slice_of(genesis->keys[m], KEY_BYTES))) return m;
    return MEMBERS_MAX;
}

static enum abci_outcome handshake_check_validators(const struct genesis *genesis, struct abci_list validators,
                                                    struct writer *response) {
    struct member_set seen = {0};
    struct abci_validator validator;
    while (abci_next_validator(&validators, &validator)) {
        char key[2 * KEY_BYTES + 1] = "of another type";
        uint32_t member = handshake_founder(genesis, validator.key);
        if (validator.key.bytes == KEY_BYTES) bytes_to_hex(validator.key.data, KEY_BYTES, key);
        if (member == MEMBERS_MAX)
            return bridge_refuse(response, "the validator with the key %s is not a member of the group", key);
        if (validator.power != cometbft_power(genesis->rules) || !member_set_add(&seen, member))
            return bridge_refuse(response, "the validator %s must have the power %" PRIu32,
                                 genesis->member_names[member], cometbft_power(genesis->rules));
    }
    for (uint32_t m = 0; m < genesis->members; m++)
        if (genesis_has(genesis, m) && !member_set_has(&seen, m))
            return bridge_refuse(response, "the member %s is not a validator in the node's genesis",
                                 genesis->member_names[m]);
    return ABCI_ANSWERED;
}

enum abci_outcome handshake_init_chain(struct node *node, const struct abci_request *request,
                                       struct writer *response) {
    char chain_id[COMETBFT_CHAIN_ID_BYTES];
    const struct handshake_position position = handshake_locate(node);
    cometbft_chain_id(&node->config->chain, chain_id);
    if (!slice_equal(request->init_chain.chain_id, slice_of_text(chain_id)))
        return bridge_refuse(response, "the node belongs to another chain: \"%.*s\" instead of \"%s\"",
                             HANDSHAKE_QUOTE(request->init_chain.chain_id), chain_id);
    if (position.height > 0)
        return bridge_refuse(response, "this member is ahead of its node: at height %" PRIu64 ", not at the genesis",
                             position.height);
    if (request->init_chain.initial_height != 1) return bridge_refuse(response, "initial_height must be 1");
    if (request->init_chain.vote_extensions_height != 1)
        return bridge_refuse(response, "vote_extensions_enable_height must be 1");
    if (request->init_chain.block_bytes_max < COMETBFT_BLOCK_BYTES_MIN)
        return bridge_refuse(response, "block.max_bytes must be at least %d", COMETBFT_BLOCK_BYTES_MIN);
    enum abci_outcome outcome =
        handshake_check_validators(&node->config->genesis, request->init_chain.validators, response);
    if (outcome == ABCI_ANSWERED) abci_put_init_chain(response, slice_of(position.root.bytes, HASH_BYTES));
    return outcome;
}
