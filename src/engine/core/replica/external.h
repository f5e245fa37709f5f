/* What an external engine asks of a replica: ABCI 2.0 without its encoding (src/engine/member/abci/README.md). Only for a started replica
 * whose genesis names such an engine.
 *
 * A transaction is a frame (wire/frame.h): a batch without contents, a proof or a renewal. Heights here are the engine's. One
 * of its blocks that carries anything becomes one block of ours, whose view is that height; an empty one changes nothing.
 *
 * The ordering contract of replica/ports.h covers everything that is handed out here. Slices are valid until the next call. */
#ifndef REPLICA_EXTERNAL_H
#define REPLICA_EXTERNAL_H

#include "replica/replica.h"
#include "wire/report.h"

#define TRANSACTION_BYTES_MAX (BATCH_BYTES_MAX + HEADER_BYTES_MAX + 64)

/* The transactions of a block. `each` visits them in order, stops at the first refusal and returns it; it may be called
 * more than once. */
typedef enum status transaction_visit(struct replica *replica, struct slice transaction);
struct transactions {
    const void *context;
    enum status (*each)(const void *context, transaction_visit *visit, struct replica *replica);
};

/* Whether the engine still knows its own votes; until this is called, it does not. If so, a member with amnesia answers
 * the others that have it too: replies then only serve to bring batches back, and lanes are safe without them. */
void replica_engine_remembers(struct replica *replica, bool remembers);

/* --- The mempool --- */
/* Whether the engine should be handed a transaction now, so that it makes a block. Ask after each commit. */
bool replica_next_transaction(struct replica *replica, struct replica_time now, struct slice *ret_transaction);
/* CheckTx: a valid transaction is taken as if it had come over a link. After a block (`is_recheck`) only those that this
 * member would propose pass, since the engine makes blocks for as long as its mempool holds anything. */
enum status replica_check_transaction(struct replica *replica, struct replica_time now, struct slice transaction,
                                      bool is_recheck) MUST_USE;

/* --- Blocks --- */
/* PrepareProposal: hands `put` the transactions of the next block, until it has no room and returns false. */
typedef bool transaction_put(void *context, struct slice transaction);
void replica_prepare_block(struct replica *replica, struct replica_time now, transaction_put *put, void *context);
/* ProcessProposal. Apart from STATUS_CLOCK_AHEAD, the answer depends only on the block and the executed state. */
enum status replica_judge_block(struct replica *replica, struct replica_time now, struct transactions block) MUST_USE;
/* FinalizeBlock: executes the block, all or nothing. The newest executed block and the empty ones after it may be
 * presented again, which changes nothing. Besides what makes a block invalid:
 *     STATUS_BUSY      it waits for a damaged row of the ledger to be mended: present it again
 *     STATUS_STALE     this member is ahead of the engine
 *     STATUS_MISSING   it is behind: the engine has skipped a height
 *     STATUS_CONFLICT  it executed another block at this height
 *     STATUS_DIVERGED, STATUS_NEWER_RULES  it has stopped */
enum status replica_decide_block(struct replica *replica, struct replica_time now, uint64_t height,
                                 struct transactions block, const struct offence_report *report) MUST_USE;
/* The engine's height of the newest executed block; 0 before the first. */
uint64_t replica_executed_view(const struct replica *replica);

/* --- Vote extensions --- */
/* This member's attestation frame for its newest checkpoint; empty if it has none. */
struct slice replica_extend_vote(struct replica *replica);
/* Counts a peer's extension towards the certificate. */
enum status replica_take_extension(struct replica *replica, struct replica_time now, uint32_t member,
                                   struct slice extension) MUST_USE;

#endif
