/* Receipts (docs/clients/formats.md): this member's signed statement that an entry is in the log at the newest certified
 * checkpoint.
 *
 * Invariant: only a root that a quorum has certified and our ledger holds is signed, so that a receipt never says what
 * a certificate would not say, and signing on demand gives nobody a signature over anything else. */
#include "verifier/receipt.h"

#include "base/check.h"
#include "ledger/scrub.h"
#include "node/state.h"

/* The leaves of a height begin where those of the one before end; leaf 0 is the genesis, of no height. */
static enum status leaves_of(struct node *node, uint64_t height, uint64_t *ret_first, uint64_t *ret_end) {
    struct checkpoint checkpoint;
    uint64_t time_us;
    *ret_first = 1;
    if (height > 1) {
        TRY(ledger_read_checkpoint(node->ledger, height - 1, &checkpoint, &time_us));
        *ret_first = checkpoint.size;
    }
    TRY(ledger_read_checkpoint(node->ledger, height, &checkpoint, &time_us));
    *ret_end = checkpoint.size;
    return STATUS_OK;
}

/* The leaf that the header of an executed batch became: with its signature or, from rules 4 on, without. */
static enum status receipt_find_leaf(struct node *node, const struct hash *batch, struct slice header,
                                     uint64_t *ret_leaf) {
    uint8_t buffer[HEADER_BYTES_MAX];
    struct hash with, without, leaf;
    uint64_t height, end;
    merkle_leaf(header, &with);
    merkle_leaf(header_unsigned(header, buffer), &without);
    TRY(ledger_read_executed(node->ledger, batch, &height));
    TRY(leaves_of(node, height, ret_leaf, &end));
    for (; *ret_leaf < end; (*ret_leaf)++) {
        TRY(ledger_read_node(node->ledger, 0, *ret_leaf, &leaf));
        if (hash_equal(&leaf, &with) || hash_equal(&leaf, &without)) return STATUS_OK;
    }
    return STATUS_CORRUPT;
}

enum status node_find_batch(struct node *node, uint32_t member, uint64_t seq, uint64_t *ret_leaf,
                            struct writer *ret_header) {
    struct tip batch = {.member = member, .seq = seq};
    struct slice header, body, contents;
    if (batch.member >= replica_roster(node->replica)->members) return STATUS_UNKNOWN_MEMBER;
    TRY(ledger_read_lane(node->ledger, batch.member, batch.seq, &batch.hash));
    TRY(ledger_read_batch(node->ledger, &batch.hash, &header, &body, &contents));
    if (ret_header != NULL) writer_put(ret_header, header.data, header.bytes);
    TRY(receipt_find_leaf(node, &batch.hash, header, ret_leaf));
    return ret_header != NULL ? ledger_check_signature(node->ledger, &batch, writer_slice(ret_header)) : STATUS_OK;
}

/* The newest checkpoint that a quorum certified, once it is durable here. */
static enum status receipt_newest_checkpoint(const struct node *node, struct checkpoint *ret_checkpoint) {
    struct checkpoint_signature signatures[MEMBERS_MAX];
    uint32_t count;
    if (replica_certified(node->replica, ret_checkpoint, signatures, &count) != STATUS_OK) return STATUS_NOT_FINAL;
    return ret_checkpoint->height == node->certified_height ? STATUS_OK : STATUS_NOT_FINAL;
}

static enum status receipt_sign_entry(struct node *node, const struct http_entry *entry,
                                      const struct checkpoint *checkpoint, uint64_t leaf, struct slice *ret_receipt) {
    struct receipt receipt = {.algorithm = cose_algorithm_of(replica_roster(node->replica)->rules),
                              .member = node->config->member,
                              .size = checkpoint->size,
                              .index = leaf};
    struct writer writer = writer_of(node->certificate, CERTIFICATE_BYTES_MAX);
    size_t count;
    if (entry->has_algorithm) receipt.algorithm = entry->algorithm;
    TRY(merkle_inclusion_make(leaf, checkpoint->size, ledger_read_node, node->ledger, receipt.proof, &count));
    receipt.proof_count = (uint32_t)count;
    receipt_sign(&receipt, &checkpoint->root, machine_chain(replica_machine(node->replica)), node->config->secret,
                 &writer);
    TRY(writer_status(&writer));
    *ret_receipt = writer_slice(&writer);
    return STATUS_OK;
}

enum status node_receipt(void *context, const struct http_entry *entry, struct slice *ret_receipt,
                         struct slice *ret_entry) {
    struct node *node = context;
    struct checkpoint checkpoint;
    struct slice bytes;
    uint64_t leaf;
    struct replica_status status;
    struct writer writer = writer_of(node->pieces, CERTIFICATE_BYTES_MAX);
    replica_status(node->replica, &status);
    if (!status.is_member) return STATUS_NOT_ALLOWED; /* only members can sign */
    TRY(entry->is_batch ? node_find_batch(node, entry->member, entry->seq, &leaf, entry->is_header ? &writer : NULL)
                        : index_find_verdict(node->index, &entry->question, &leaf));
    TRY(receipt_newest_checkpoint(node, &checkpoint));
    if (leaf >= checkpoint.size) return STATUS_NOT_FINAL;
    TRY(ledger_read_leaf(node->ledger, leaf, &bytes));
    if (!entry->is_header) writer_put(&writer, bytes.data, bytes.bytes);
    TRY(writer_status(&writer));
    TRY(receipt_sign_entry(node, entry, &checkpoint, leaf, ret_receipt));
    *ret_entry = writer_slice(&writer);
    return STATUS_OK;
}
