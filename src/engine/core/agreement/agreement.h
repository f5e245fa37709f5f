/* Simplex consensus (Chan & Pass, TCC 2023) with a configurable quorum and one vote per member. See docs/trust/protocol.md
 * 4, and src/engine/core/agreement/README.md for the events and the deviations from the paper.
 *
 * The agreement only orders blocks; the host interprets their payloads. Inputs are messages and time. Writes and
 * frames go to the host under the ordering contract of replica/ports.h: persist before sending.
 *
 * Safety: with f < 2q - n Byzantine members, each height has at most one final block. The "Never" rules forbid:
 * - two different notarize votes in one view;
 * - both nullify and finalize in one view.
 * They hold across restarts: each vote is either restored before anything is signed, or was cast in a reserved view,
 * where a restarted member does not notarize. */
#ifndef AGREEMENT_AGREEMENT_H
#define AGREEMENT_AGREEMENT_H

#include "agreement/trace.h"
#include "base/pool.h"
#include "quorum/tally.h"
#include "wire/block.h"
#include "wire/frame.h"
#include "wire/vote.h"

/* A block that is held, encoded. Owned by the agreement; borrowed by the host during a call. */
struct agreement_block {
    struct hash hash;
    struct hash parent;
    uint64_t view;
    uint64_t height;
    struct slice bytes;
    bool empty; /* no entries, proofs or renewals */
    bool is_persisted;
};

/* Callbacks into the replica. They may call back only the queries at the end of this file. Slices and pointers are
 * borrowed during the call. */
struct agreement_host {
    void *context;
    void (*persist_vote)(void *context, const struct vote *vote);
    void (*persist_certificate)(void *context, uint64_t view, enum vote_kind kind, struct slice certificate);
    void (*persist_block)(void *context, const struct agreement_block *block);
    void (*broadcast)(void *context, struct slice frame);
    void (*send)(void *context, uint32_t to, struct slice frame);
    /* Fills entries and proofs of a block that extends the block `parent`. Here and in `check` every block between
     * the newest final one and `parent` is held (agreement_block_of). */
    void (*build)(void *context, const struct hash *parent, struct block *block);
    /* Validates the payload of a block on top of `block->parent`. On STATUS_MISSING the host fetches what it lacks
     * and calls agreement_payload_changed. Any other error is permanent. */
    enum status (*check)(void *context, const struct block *block);
    /* Whether the payloads of a notarized block and of its ancestors, which are all held, are persisted here. */
    bool (*holds)(void *context, const struct hash *block);
    /* Fetches those payloads, possibly abandoning the previous request. */
    void (*fetch)(void *context, const struct hash *block);
    /* Called once per final block, in height order. `finalization` is empty if a later block's covers it. */
    void (*finalized)(void *context, const struct agreement_block *block, struct slice finalization);
    /* Two conflicting votes by one member. */
    void (*misbehaved)(void *context, const struct vote *a, const struct vote *b);
    /* A peer showed a vote of ours that we don't remember, in a view we would sign in. May be NULL. */
    void (*reminded)(void *context);
    void (*trace)(void *context, const struct agreement_trace *trace);
};

struct agreement_config {
    uint32_t members; /* places, including vacant ones */
    uint32_t self;
    struct threshold threshold;
    uint64_t epoch;
    struct hash chain;
    const uint8_t *secret;  /* SECRET_BYTES; must outlive the agreement */
    struct keyring keyring; /* must outlive the agreement */
    uint64_t delta_us;      /* expected bound on message delay */
};

struct agreement;

/* Region for agreement_init: zeroed, aligned to 16, mostly untouched. */
size_t agreement_bytes(uint32_t members);
struct agreement *agreement_init(void *memory, size_t bytes, const struct agreement_config *config,
                                 const struct agreement_host *host);

/* Starts an epoch at view 1 on top of block `hash` at `height`, and forgets the previous one (docs/trust/protocol.md 8).
 * `secret` is NULL if this member does not sign in it. The keyring's keys must stay valid. */
struct agreement_epoch {
    uint64_t epoch;
    struct threshold threshold;
    struct keyring keyring;
    uint64_t height;
    struct hash hash;
    const uint8_t *secret;
};
void agreement_begin_epoch(struct agreement *agreement, uint64_t now_us, const struct agreement_epoch *epoch,
                           bool muted);
/* Drops all views, and takes a further region of agreement_bytes for more places. agreement_begin_epoch must follow. */
void agreement_widen(struct agreement *a, void *memory, size_t bytes, uint32_t members);

/* --- Restoring, before agreement_start --- */
/* The newest final block, to resume from. `finalization` may be empty. */
void agreement_restore_final(struct agreement *agreement, uint64_t view, uint64_t height, const struct hash *hash,
                             struct slice finalization);
enum status agreement_restore_block(struct agreement *agreement, struct slice block) MUST_USE;
enum status agreement_restore_certificate(struct agreement *agreement, struct slice certificate) MUST_USE;
enum status agreement_restore_vote(struct agreement *agreement, const struct vote *vote) MUST_USE;
/* `muted`: nothing is signed until agreement_unmute. */
void agreement_start(struct agreement *agreement, uint64_t now_us, bool muted);
/* Until agreement_unmute nothing is signed, and no earlier vote is repeated: a twin may have voted otherwise. */
void agreement_mute(struct agreement *agreement);
/* Resumes signing from `view`, which must be above every forgotten vote (docs/trust/protocol.md 2, amnesia). A small group
 * can't reach that view without this member, which therefore signs in the lower ones too. */
void agreement_unmute(struct agreement *agreement, uint64_t now_us, uint64_t view);
/* The first view in which this member signs; 0 while it remembers all its votes. */
uint64_t agreement_signs_from(const struct agreement *agreement);

/* Each nullify or finalize vote reserves the next view: a notarize vote there may be sent before it is durable, as long
 * as the vote that reserved it is (src/engine/core/replica/README.md, "Ordering contract"). */
bool agreement_is_reserved(const struct agreement *agreement, const struct vote *vote);
/* The last view in which such a vote may have been lost before this start; 0: none. */
uint64_t agreement_abstains_to(const struct agreement *agreement);

/* --- Messages. The caller counts refusals; STATUS_STALE and STATUS_DUPLICATE are not the sender's fault. `from` is
 * the peer that delivered the message. --- */
enum status agreement_on_proposal(struct agreement *agreement, uint64_t now_us, uint32_t from,
                                  const struct frame *frame) MUST_USE;
enum status agreement_on_vote(struct agreement *agreement, uint64_t now_us, uint32_t from,
                              const struct vote *vote) MUST_USE;
/* Keeps a notarize vote beyond the quorum without verifying it, until a proof or a reminder needs it. False: this one
 * matters now, so pass it to agreement_on_vote. */
bool agreement_shelve_vote(struct agreement *agreement, uint32_t from, const struct vote *vote) MUST_USE;
enum status agreement_on_certificate(struct agreement *agreement, uint64_t now_us, uint32_t from,
                                     struct slice certificate) MUST_USE;
enum status agreement_on_block(struct agreement *agreement, uint64_t now_us, struct slice block) MUST_USE;
enum status agreement_on_fetch_block(struct agreement *agreement, uint32_t from, const struct hash *hash) MUST_USE;
enum status agreement_on_fetch_views(struct agreement *agreement, uint32_t from, uint64_t from_view,
                                     uint64_t to_view) MUST_USE;
/* Returns a member's votes in unfinalized views, in case it forgot them. Votes in final views are gone, so it also
 * gets the newest finalization. */
void agreement_remind(struct agreement *agreement, uint32_t member);
/* Sends a lagging peer the certificates it needs to catch up. */
void agreement_on_heartbeat(struct agreement *agreement, uint64_t now_us, uint32_t from, uint64_t view,
                            uint64_t height);
/* Sends a peer the certificates that justify this member's current view, and returns the view that they lead to. That
 * is an earlier one if a member of a larger group has restarted from a forgotten vote that came back without its certificate. */
uint64_t agreement_prove_view(struct agreement *agreement, uint32_t to);
/* The newest view whose certificate or block this member lacks to propose a block, or 0. Asks the peers for it. */
uint64_t agreement_seek_gap(struct agreement *agreement, uint64_t now_us);
/* Catching up: `blocks` must directly follow the newest final one, and `finalization` must name the last. All or
 * nothing. Fails with STATUS_STALE, STATUS_MISSING (a gap before them), STATUS_NOT_LINKED or a certificate error. */
enum status agreement_on_range(struct agreement *agreement, uint64_t now_us, const struct slice *blocks,
                               uint32_t count, struct slice finalization) MUST_USE;

/* --- Time and host events --- */
void agreement_on_tick(struct agreement *agreement, uint64_t now_us);
uint64_t agreement_deadline_us(const struct agreement *agreement);
void agreement_on_link(struct agreement *agreement, uint64_t now_us, uint32_t member, bool up);
/* Whether anything outside the newest cut is waiting to be ordered. */
void agreement_set_work(struct agreement *agreement, uint64_t now_us, bool work);
/* Skips empty views up to `view`, which a recovering member needs to reach before it can vote. */
void agreement_turn(struct agreement *agreement, uint64_t now_us, uint64_t view);
/* From the next input, nullifies views led by these proven liars at once, unless they number more than n - q. */
void agreement_pass_over(struct agreement *agreement, const struct member_set *liars);
/* A payload that was STATUS_MISSING may now be complete. */
void agreement_payload_changed(struct agreement *agreement, uint64_t now_us);

/* --- Queries --- */
uint64_t agreement_view(const struct agreement *agreement);
uint64_t agreement_final_view(const struct agreement *agreement);
uint64_t agreement_final_height(const struct agreement *agreement);
/* Whether we lack blocks that are final for a peer in `view`, which has sent its finalization. */
bool agreement_is_behind(const struct agreement *agreement, uint64_t view);
const struct hash *agreement_final_hash(const struct agreement *agreement);
uint32_t agreement_leader(const struct agreement *agreement, uint64_t view);
uint64_t agreement_nullified(const struct agreement *agreement); /* views seen nullified */
/* A held, not yet final block by hash; NULL. Valid until the next call that changes the agreement. */
const struct agreement_block *agreement_block_of(const struct agreement *agreement, const struct hash *hash);
/* The next block's parent: the newest notarized block held, or NULL for the final one. Its ancestors may be
 * missing. */
const struct agreement_block *agreement_head(const struct agreement *agreement);

#endif
