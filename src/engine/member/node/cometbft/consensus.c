/* CometBFT's consensus and mempool calls, translated for the replica (replica/external.h). */
#include <inttypes.h>

#include "abci/protobuf.h"
#include "base/num.h"
#include "node/cometbft/methods.h"

static enum status consensus_each_tx(const void *context, transaction_visit *visit, struct replica *replica) {
    struct abci_list txs = *(const struct abci_list *)context;
    struct slice tx;
    while (abci_next_tx(&txs, &tx)) TRY(visit(replica, tx));
    return STATUS_OK;
}

static struct transactions consensus_txs(const struct abci_block *block) {
    return (struct transactions){&block->txs, consensus_each_tx};
}

enum abci_outcome consensus_check_tx(struct node *node, const struct abci_request *request, struct writer *response) {
    bool is_recheck = request->check_tx.recheck != 0;
    abci_put_status(response,
                    replica_check_transaction(node->replica, node_now(node), request->check_tx.tx, is_recheck));
    return ABCI_ANSWERED;
}

struct consensus_proposal {
    struct writer *response;
    uint64_t bytes_max;
};

/* The response encodes transactions exactly as the block will. */
static bool consensus_put_tx(void *context, struct slice tx) {
    const struct consensus_proposal *proposal = context;
    if (proposal->response->bytes + PROTOBUF_VARINT_BYTES_MAX + tx.bytes > proposal->bytes_max) return false;
    abci_put_payload(proposal->response, tx);
    return true;
}

enum abci_outcome consensus_prepare(struct node *node, const struct abci_request *request, struct writer *response) {
    struct consensus_proposal proposal = {response, num_min_u64(request->block.tx_bytes_max, BLOCK_BYTES_MAX)};
    replica_prepare_block(node->replica, node_now(node), consensus_put_tx, &proposal);
    return ABCI_ANSWERED;
}

/* Validator updates take effect one height after the roster does. */
static uint32_t consensus_voter(const struct node *node, struct slice address) {
    uint32_t member = validators_find(replica_roster(node->replica), address);
    return member != MEMBERS_MAX ? member : validators_find(replica_previous_roster(node->replica), address);
}

static const char *consensus_name(const struct node *node, uint32_t member) {
    return member != MEMBERS_MAX ? node_member_name(node, member) : "a validator that is not a member";
}

enum abci_outcome consensus_process(struct node *node, const struct abci_request *request, struct writer *response) {
    const struct abci_block *block = &request->block;
    enum status status = replica_judge_block(node->replica, node_now(node), consensus_txs(block));
    if (status != STATUS_OK)
        node_log(LOG_WARNING, "rejected the proposal of %s for CometBFT height %" PRIu64 ": %s",
                 consensus_name(node, consensus_voter(node, block->proposer)), block->height, status_text(status));
    abci_put_verdict(response, status == STATUS_OK);
    return ABCI_ANSWERED;
}

enum abci_outcome consensus_extend(struct node *node, const struct abci_request *request, struct writer *response) {
    (void)request;
    abci_put_payload(response, replica_extend_vote(node->replica));
    return ABCI_ANSWERED;
}

/* A member's vote counts even if its extension is useless: it could as well have sent none, and ABCI requires all
 * members to give the same verdict. */
enum abci_outcome consensus_verify(struct node *node, const struct abci_request *request, struct writer *response) {
    const struct abci_vote *vote = &request->verify_vote;
    uint32_t member = consensus_voter(node, vote->address);
    enum status status = replica_take_extension(node->replica, node_now(node), member, vote->extension);
    if (status != STATUS_OK)
        node_log(LOG_WARNING, "refused the vote extension of %s: %s", consensus_name(node, member),
                 status_text(status));
    abci_put_verdict(response, member != MEMBERS_MAX);
    return ABCI_ANSWERED;
}

/* Only a current key convicts: one that was replaced may be in a thief's hands. */
static void consensus_report(const struct node *node, struct abci_list evidence, struct offence_report *report) {
    struct abci_misbehaviour found;
    while (abci_next_misbehaviour(&evidence, &found)) {
        uint32_t member = validators_find(replica_roster(node->replica), found.address);
        bool is_vote = found.kind == ABCI_DUPLICATE_VOTE;
        if (!is_vote && found.kind != ABCI_LIGHT_CLIENT_ATTACK) continue;
        node_log(LOG_WARNING, "CometBFT has evidence against %s: %s at its height %" PRIu64,
                 consensus_name(node, member), is_vote ? "conflicting votes" : "an attack on a light client",
                 found.height);
        if (member == MEMBERS_MAX || report->offences[member] != OFFENCE_NONE) continue;
        report->offences[member] = is_vote ? OFFENCE_DUPLICATE_VOTE : OFFENCE_LIGHT_CLIENT_ATTACK;
        report->heights[member] = found.height;
    }
}

static const char *consensus_refusal(enum status status) {
    switch (status) {
    case STATUS_STALE: return "this member is ahead of its node";
    case STATUS_MISSING: return "this member is behind its node, which has skipped a height";
    case STATUS_CONFLICT: return "this member executed a different one, so the node belongs to another chain";
    case STATUS_BAD_SIGNATURE:
        return "a signature in it does not verify, so the node probably belongs to another chain";
    default: return status_text(status);
    }
}

enum abci_outcome consensus_finalize(struct node *node, const struct abci_request *request, struct writer *response) {
    const struct abci_block *block = &request->block;
    const struct machine *machine = replica_machine(node->replica);
    struct offence_report report = {0};
    struct checkpoint checkpoint;
    consensus_report(node, block->misbehaviours, &report);
    enum status status =
        replica_decide_block(node->replica, node_now(node), block->height, consensus_txs(block), &report);
    if (status == STATUS_BUSY) return ABCI_POSTPONED;
    if (status != STATUS_OK) {
        node->bridge->announced = 0;
        return bridge_refuse(response, "can't execute block %" PRIu64 ": %s", block->height,
                             consensus_refusal(status));
    }
    node->bridge->finalized = block->height;
    for (size_t i = 0; i < block->txs.count; i++) abci_put_tx_success(response);
    if (block->height == replica_executed_view(node->replica)) validators_put_updates(machine, response);
    machine_checkpoint(machine, &checkpoint);
    abci_put_app_hash(response, slice_of(checkpoint.root.bytes, HASH_BYTES));
    return ABCI_ANSWERED;
}

/* The block is durable already. The node may prune what the ledger has pruned. */
enum abci_outcome consensus_commit(struct node *node, const struct abci_request *request, struct writer *response) {
    struct bridge *bridge = node->bridge;
    uint64_t base = ledger_base(node->ledger);
    (void)request;
    bridge->committed = bridge->finalized;
    if (node->config->retain.unit == RETAIN_ALL || base <= 1) return ABCI_ANSWERED;
    if (base != bridge->base) bridge->base_view = state_sync_view(node, base - 1);
    bridge->base = base;
    abci_put_retain_height(response, bridge->base_view);
    return ABCI_ANSWERED;
}
