/* The machine: executes finalized cuts. A pure function of the genesis and of the blocks and batches executed so far
 * (docs/trust/protocol.md 5): no clock, no randomness, no floating point, no order that depends on memory. Two machines fed
 * the same blocks have the same log root, bit for bit; all higher floors rely on this.
 *
 * It owns the state (questions, members, parameters), the three state trees and the frontier of the log. Leaves are
 * passed to a callback as they are made; the ledger stores them. */
#ifndef MACHINE_MACHINE_H
#define MACHINE_MACHINE_H

#include "base/arena.h"
#include "base/outlet.h"
#include "belief/question.h"
#include "crypto/merkle.h"
#include "standing/standing.h"
#include "wire/block.h"
#include "wire/checkpoint.h"
#include "wire/genesis.h"
#include "wire/hashed_item.h"
#include "wire/header.h"
#include "wire/questions/calibrated.h"
#include "wire/record.h"
#include "wire/roster.h"
#include "wire/snapshot.h"
#include "wire/topic.h"

struct machine;

/* Size of the region that machine_init needs, bytes: mostly address space that is never touched, so callers should
 * map it lazily. Aligned to 16. */
size_t machine_bytes(const struct genesis *genesis);

/* Builds the state at height 0: leaf 0 of the log is the genesis. `genesis` is copied. `memory` must outlive the
 * machine; it must be zeroed (a fresh mapping is). */
struct machine *machine_init(void *memory, size_t bytes, const struct genesis *genesis);

/* Once a group has a larger budget or more places, its machine needs a further region like the first. `take` returns one, or NULL; then
 * loading fails with STATUS_NO_SPACE, and executing aborts. Before the machine's own memory is released,
 * machine_give_back passes each such region to `give`. */
typedef void *machine_take(size_t bytes);
void machine_supply(struct machine *machine, machine_take *take);
void machine_give_back(struct machine *machine, void (*give)(void *region, size_t bytes));
/* As the state grows, `announce` is told of the pages that it is about to write for the first time. */
void machine_announce_pages(struct machine *machine, void (*announce)(void *pages, size_t bytes));
/* Such a region for the machine's owner, with room for `bytes`; it is given back with the others. STATUS_NO_SPACE. */
enum status machine_take_region(struct machine *machine, size_t bytes, struct arena *ret_arena) MUST_USE;
/* The size of the region for a budget. */
size_t machine_extension_bytes(uint64_t budget);

/* Keys the hash tables with a secret, so that no member can choose names that collide. No result depends on it. Call it
 * before the first question is asked or loaded (checked). */
void machine_key_tables(struct machine *machine, struct slice secret);

/* One batch that a block newly includes. Everything is borrowed for the time of the call. */
struct machine_batch {
    uint32_t member;
    uint64_t seq;
    struct hash hash;
    uint64_t wall_us;
    const struct tip *deps;
    uint32_t deps_count;
};

/* The batch that an item came from. */
struct machine_origin {
    uint32_t member;
    uint64_t seq;
    uint64_t wall_us;
};

/* A page is a chunk that snapshots share, known by its leaf hash (crypto/merkle.h). This stores one that the state of
 * `height` has. Without `bytes`, it returns whether the page is stored already. */
typedef bool machine_page(void *context, uint64_t height, const struct hash *leaf, struct slice bytes);
/* The next chunk of a snapshot is this page. */
typedef void machine_shared(void *context, const struct hash *leaf);

struct machine_change;

/* Where the bytes of a batch come from and where the results go. The functions are called in the order of execution.
 */
struct machine_ports {
    void *context;
    /* The batch's COSE_Sign1 bytes and encoded items; valid until the next call. Must succeed (checked): the replica
     * executes only what it holds. */
    enum status (*read_batch)(void *context, const struct hash *hash, struct slice *ret_header,
                              struct slice *ret_body);
    /* Leaf `index` of the log. */
    void (*leaf)(void *context, uint64_t index, struct slice bytes, const struct hash *leaf_hash);
    /* A leaf of an earlier block; valid until the next call. Must succeed too. */
    enum status (*read_leaf)(void *context, uint64_t index, struct slice *ret_bytes);
    /* Reports a refused item and the reason, for the lane's owner. May be NULL. */
    void (*refused)(void *context, uint32_t member, uint64_t seq, uint32_t item, enum status why);
    /* For each question that the block changed; new ones in the order of creation. May be NULL. */
    void (*changed)(void *context, const struct machine_change *change);
    /* These items of the batch were executed, whether they were refused or not; an empty batch has one empty run.
     * Unlike the other ports, it must leave the batch's bytes valid. May be NULL. */
    void (*executed)(void *context, const struct machine_batch *batch, const struct hashed_run *run);
    /* A page of rows that later snapshots may refer to. The machine keeps no copy. May be NULL. */
    machine_page *page;
};

/* Executes one block. `batches` are all newly included batches in any order; they are sorted here: topologically by
 * deps, ties by (member, seq). Deps that are not among `batches` are already executed or waived. The block's time
 * follows from the wall_us of the entries' own batches, and is never before the previous block's. `ret_checkpoint`
 * is what this member must sign. The array is reordered in place. */
void machine_execute(struct machine *machine, const struct block *block, const struct hash *block_hash,
                     struct machine_batch *batches, size_t batches_count, const struct machine_ports *ports,
                     struct checkpoint *ret_checkpoint);

uint64_t machine_height(const struct machine *machine);
uint64_t machine_time_us(const struct machine *machine);
/* The number of places, including vacant ones. */
uint32_t machine_members(const struct machine *machine);
const struct hash *machine_chain(const struct machine *machine);
const struct genesis *machine_genesis(const struct machine *machine);
/* The roster at the last executed height, and the next roster, which is NULL unless that block ended the epoch. If it
 * did, the next block must belong to the new epoch (checked). Both are valid until the next execution. */
const struct roster *machine_roster(const struct machine *machine);
const struct roster *machine_next_roster(const struct machine *machine);
/* The log before an epoch's last two leaves, the next roster and the state record. Valid while machine_next_roster is
 * not NULL. */
const struct merkle_frontier *machine_handover_log(const struct machine *machine);
/* The number of current members, excluding vacant places. */
uint32_t machine_heads(const struct machine *machine);
/* The member's proposed roster change (docs/trust/protocol.md 8): STATUS_UNKNOWN_MEMBER, STATUS_NOT_FOUND. The name is
 * valid until the next execution. */
enum status machine_proposal(const struct machine *machine, uint32_t member, struct reconfigure *ret_change) MUST_USE;
/* A key that all members of a small group have proposed, and whose holder is not ready yet (wire/readiness.h). */
struct machine_admission {
    struct reconfigure change; /* its name is valid until the next execution */
    uint64_t height;           /* at which it was admitted */
    uint64_t until_us;
};
/* False if there is none. */
bool machine_admission(const struct machine *machine, struct machine_admission *ret_admission);
/* Whether conflicting votes in that epoch would be misbehaviour, judged for the next block. They are not in a small group. */
bool machine_votes_bind(const struct machine *machine, uint64_t epoch);
/* The effect of the members' partition levels (docs/trust/protocol.md 6) at the last executed height. */
struct machine_partition {
    struct threshold threshold; /* in force: raised, or the roster's own */
    bool is_raised;
    bool is_outage;             /* it would be, but for members who say that it has been so for long enough */
    bool is_enhanced;           /* stricter monitoring: during either, and for RECOVERY_WINDOW_US after */
    uint64_t enhanced_until_us; /* block time, in that window */
    uint32_t apart;             /* members at major or severe */
};
#define RECOVERY_WINDOW_US UINT64_C(120000000)
void machine_partition(const struct machine *machine, struct machine_partition *ret_partition);
/* What the member has committed, which may be LEVEL_OUTAGE. */
enum level machine_level(const struct machine *machine, uint32_t member);
/* RAISE_FOR_EVER before RULES_OUTAGES. */
uint32_t machine_raise_for_s(const struct machine *machine);
/* The parameters record of the last executed height. */
void machine_parameters(const struct machine *machine, struct record_parameters *ret_parameters);
/* The checkpoint of the last executed height (height 0: the log with the genesis alone). */
void machine_checkpoint(const struct machine *machine, struct checkpoint *ret_checkpoint);
/* The weight at the last executed height; 65536 is one full member. */
uint32_t machine_weight(const struct machine *machine, uint32_t member);
/* Reputation, suspicion with its reasons, proofs, probation. */
void machine_standing(const struct machine *machine, uint32_t member, struct standing_member *ret_standing);
/* The newest batch of `other` that the executed batches of `member` refer to: an entry of its vector clock. */
uint64_t machine_seen(const struct machine *machine, uint32_t member, uint32_t other);
/* The answer item [5, height, digest] that `member` owes for the running challenge, or STATUS_NOT_FOUND. */
enum status machine_challenge(const struct machine *machine, uint32_t member, uint64_t *ret_height,
                              struct hash *ret_digest) MUST_USE;
/* The i-th leaf that executing the next block, with this height and hash, may read; false past the last. A member
 * that can't read them all can't execute the block. */
bool machine_asks_for(const struct machine *machine, uint64_t height, const struct hash *block, uint32_t i,
                      uint64_t *ret_leaf) MUST_USE;
/* The state record of the last executed height and its index in the log (height 0: STATUS_NOT_FOUND). The bytes
 * belong to the machine and are valid until the next execution. */
enum status machine_state_record(const struct machine *machine, struct slice *ret_bytes,
                                 uint64_t *ret_index) MUST_USE;

/* The fields of a member's record that vary by height. */
struct machine_member {
    uint32_t weight;
    uint32_t reputation;
    uint32_t suspicion;
    uint32_t reason;
    uint32_t proof;
    enum level level; /* the last committed one */
};
/* As of the last executed height. */
struct machine_member machine_member(const struct machine *machine, uint32_t member);
/* Encodes the record of place `member` from the roster and the fields in `of`. */
void machine_record_member(const struct roster *roster, uint32_t member, const struct machine_member *of,
                           struct writer *ret_bytes);
/* The same with the roster of the last executed height. */
void machine_member_record(const struct machine *machine, uint32_t member, const struct machine_member *of,
                           struct writer *ret_bytes);

/* The earliest block time at which a window or deadline ends, or UINT64_MAX. A member whose wall clock has passed it
 * writes an empty batch, so that block time advances in an idle group. */
uint64_t machine_next_due_us(const struct machine *machine);

/* Checks whether execution would accept the item, given the state and time of the last block. Changes nothing. A
 * member calls this before it accepts a submission into its lane. */
enum status machine_check_item(const struct machine *machine, uint32_t member, const struct item *item,
                               struct slice item_bytes) MUST_USE;
enum status machine_check_hashed(const struct machine *machine, uint32_t member,
                                 const struct hashed_item *hashed) MUST_USE;
/* The most that the item can add to its member's account, in bytes. */
uint64_t machine_price(const struct machine *machine, const struct item *item);
/* The use of the state's budget, in bytes (machine/accounts.h). Before rules 5, all of it is common. */
struct machine_room {
    uint64_t budget;
    uint64_t common; /* anybody may write while `used` is below it */
    uint64_t used;
    bool is_tight;  /* four fifths of the common room are */
    uint64_t share; /* of each member */
    uint64_t held;  /* by this one */
    uint64_t left;  /* of its share */
};
struct machine_room machine_room(const struct machine *machine, uint32_t member);
/* Prefetches for an item that is about to be checked or executed: in a large question each tell misses the cache. The
 * item's encoding is not needed. */
void machine_foresee(const struct machine *machine, uint32_t member, const struct hashed_item *hashed);

/* Asked ones; machine/topic_reads.h has the subjects of topics. */
uint64_t machine_questions_count(const struct machine *machine);
/* In order of creation, until one is forgotten and the last takes its index. So an index, like the text slices, is valid
 * until the next execution. STATUS_UNKNOWN_QUESTION. */
enum status machine_belief_at(const struct machine *machine, uint64_t index,
                              struct record_belief *ret_belief) MUST_USE;
enum status machine_find_question(const struct machine *machine, const struct question_id *id,
                                  uint64_t *ret_index) MUST_USE;
/* An open question about a subject that differs from `first` only by a later round. Those before it may be forgotten. */
bool machine_find_round(const struct machine *machine, const struct question_id *first, struct question_id *ret_id);
/* A question's state that is not in its record. */
struct machine_question {
    /* Its place in the order of creation, subjects included. Before rules 5, its index. */
    uint64_t number;
    bool is_forgotten; /* seen from the port `changed`: it now leaves the state */
    uint32_t asker;    /* MEMBERS_MAX: no longer a member, or none */
    /* NULL once it has ended. Valid until the next execution; a subject's, until the next call. */
    const struct question *evidence;
    uint32_t contributors_wanted; /* for a verdict; these two are 0 once it has ended */
    uint32_t margin_wanted;
    uint64_t verdict_leaf; /* its newest verdict in the log; 0: none */
    uint64_t ended_us;     /* block time; 0 while it takes evidence */
};
/* What a block made of a question. */
struct machine_change {
    const struct record_belief *belief;
    struct slice record;              /* the same, encoded as RECORD_QUESTION */
    struct machine_question question; /* as machine_glance gives it */
    enum list_place was;              /* before the block */
    /* A subject's entry in its list, before the block and after it; NULL for none. Inside a cover, an entry can come and go
     * while the belief stays. */
    const struct list_entry *before, *after;
};
/* `index` must be valid (checked). */
struct machine_question machine_question(const struct machine *machine, uint64_t index);
/* The same, much faster, for a caller that needs neither the evidence nor what is wanted. */
struct machine_question machine_glance(const struct machine *machine, uint64_t index);
/* Whether this is an open question under the default rule that would have the lead for a verdict with independent evidence. */
bool machine_leads_if_independent(const struct machine *machine, const struct question_id *id);
/* The member's report in the question's current reading, in units of the last decimal. False if it has none that
 * counts, or if the question has ended or is not numeric. */
bool machine_reading(const struct machine *machine, uint64_t question, uint32_t member, int64_t *ret_value);
/* The question record and its inclusion in the questions tree of the last executed height. */
enum status machine_question_proof(const struct machine *machine, uint64_t index, struct writer *ret_record,
                                   struct hash ret_proof[MERKLE_PROOF_MAX], size_t *ret_proof_count,
                                   uint64_t *ret_questions) MUST_USE;
/* Index in the log of the verdict of a closed question; STATUS_NOT_FOUND while it is open. */
enum status machine_verdict_index(const struct machine *machine, uint64_t question, uint64_t *ret_leaf) MUST_USE;

/* A family of label questions. Texts belong to the machine. */
struct machine_family {
    struct slice name;
    uint32_t owner;
    uint32_t hypotheses;
    uint32_t questions;
    uint64_t leaf;       /* of its calibration record in the log; 0 while it is open */
    struct slice record; /* the calibration record; empty while it is open */
};
uint32_t machine_families_count(const struct machine *machine);
/* In creation order, until one is forgotten; STATUS_UNKNOWN_FAMILY. */
enum status machine_family_at(const struct machine *machine, uint32_t index,
                              struct machine_family *ret_family) MUST_USE;
enum status machine_find_family(const struct machine *machine, struct slice name, uint32_t *ret_index) MUST_USE;
/* Goes through the questions of a family in the order in which they were asked: `*question` is an index as in
 * machine_belief_at, UINT32_MAX before the first. False after the last. `ret_result` is filled once the family is
 * closed; `place` counts the calls from 0. */
bool machine_family_next(const struct machine *machine, uint32_t family, uint32_t place, uint32_t *question,
                         struct record_calibrated *ret_result);
/* The calibration result and version for a question, indexed as in machine_belief_at. False if it has no family or
 * the family is still open. */
bool machine_calibrated(const struct machine *machine, uint64_t question, struct record_calibrated *ret_result,
                        uint32_t *ret_version);

/* How many of a member's questions have a verdict, and how many of those it has revealed. This exposes a member that
 * asks canaries and never reveals them. */
struct machine_asked {
    uint64_t closed;
    uint64_t opened;
};
void machine_asked(const struct machine *machine, uint32_t member, struct machine_asked *ret_asked);

/* Counted from the genesis on, for metrics. */
struct machine_counts {
    uint64_t alarms; /* suspicion records */
    uint64_t answers_right;
    uint64_t answers_wrong;
    uint64_t answers_missing;
};
void machine_counts(const struct machine *machine, struct machine_counts *ret_counts);

/* --- Snapshots (docs/trust/protocol.md 9, docs/clients/formats.md) ---
 *
 * Every SNAPSHOT_INTERVAL blocks, and sooner after heavy work, the state commits to a snapshot of itself, which the
 * parameters record names until the next one. A machine that loads it has the same checkpoint as the one that saved
 * it, and computes the same roots from then on, bit for bit.
 *
 * Any height can be saved, but only those heights can be fully proven: other checkpoints do not cover the detectors
 * or open evidence.
 *
 * Usage:
 * - Save when the execution of such a height returns (machine_parameters names it), before the next block.
 * - A member that starts from a snapshot: machine_init, machine_load, compare, then blocks from height + 1 on.
 * - Compare the record that a certificate proves with machine_snapshot, or, when there is a certificate of this very
 *   height, its checkpoint with machine_checkpoint.
 * - The log continues from machine_log_before, whose peaks are needed to prove later leaves, and whose next
 *   leaf is the state record (machine_state_record). Challenges never ask for a leaf before that one, so earlier
 *   leaves may be gone. (Other heights need those from machine_challenge_from on.)
 * - The lanes continue from machine_lane; batches up to there may be gone. Their newest hashes are kept. */

/* For tests and simulations: sets the snapshot interval in blocks. Call it on all members, before the first block
 * (checked). */
void machine_snapshot_every(struct machine *machine, uint64_t blocks);
/* Likewise for the work that triggers an early snapshot (SNAPSHOT_WORK). */
void machine_snapshot_after(struct machine *machine, uint64_t work);
/* Likewise for the rows that fill a page. */
void machine_pack_after(struct machine *machine, uint32_t rows);
/* The newest snapshot that the state commits to; height 0: none. */
void machine_snapshot(const struct machine *machine, struct record_snapshot *ret_snapshot);
/* How many of its chunks, the last ones, are pages. */
uint32_t machine_snapshot_pages(const struct machine *machine);
/* Length of the snapshot of the last executed height, which is at least 1 and ends no epoch (checked). O(state). */
uint64_t machine_snapshot_bytes(const struct machine *machine);
/* Hands it over in chunks of SNAPSHOT_CHUNK_BYTES, the last one shorter: the leading ones to `chunk`, and the pages to
 * `shared`. Pages that did not go through the port `page` are first offered here. None of them may call the machine.
 * With many questions, leading chunks go as pages too. If `chunk` is NULL, they are left out. */
void machine_keep(struct machine *machine, outlet_piece *chunk, machine_page *page, machine_shared *shared,
                  void *context);
/* Whether pages of rows are part of it. Never so before rules 5, nor in a founding state. */
bool machine_has_row_pages(const struct machine *machine);
/* Writes all chunks of a state without such pages (checked). O(state). */
void machine_save(const struct machine *machine, outlet_piece *chunk, void *context);
/* Loads a snapshot into a machine that was just initialised with the genesis of the chain (checked). Strict: what
 * machine_save would not have written is refused, and sizes are bounded by the genesis before use: STATUS_VERSION,
 * STATUS_WRONG_CHAIN, STATUS_TRUNCATED, STATUS_TRAILING_BYTES, STATUS_BAD_VALUE, STATUS_BAD_HASH, STATUS_DUPLICATE,
 * STATUS_CONFLICT, STATUS_TOO_LARGE, STATUS_OVER_TOTAL_LIMIT, STATUS_STATE_FULL, STATUS_NOT_CANONICAL, or an error
 * from families_check_ask or from decoding a record. It does not check that the state is the agreed one: see above.
 *
 * After a refusal the machine is partly loaded: reads are safe but meaningless, and other calls abort. Only
 * machine_init over zeroed memory makes it usable. `bytes` is borrowed for the call. O(state). */
enum status machine_load(struct machine *machine, struct slice bytes) MUST_USE;
/* Loads a certified snapshot. Also returns snapshot_check's errors, or STATUS_CONFLICT if its height differs from the
 * record's. Takes half the time, because bytes that a quorum made need fewer checks. */
enum status machine_load_proven(struct machine *machine, const struct record_snapshot *record,
                                struct slice bytes) MUST_USE;

/* --- Successors (docs/trust/protocol.md 9) ---
 *
 * If too many members have amnesia at once, their chain cannot continue and a new one takes over its state.
 *
 * Builds a successor's genesis as of the last executed height, with the current members and the newest rules. The
 * founding state is left unset. */
void machine_heir(const struct machine *machine, struct genesis *ret_heir);
/* Turns the current state into a founding state, after which the machine is only good for machine_save. `heir` is the
 * successor's genesis, with the same number of places (checked); its `after` is ignored. Questions, evidence,
 * reputations, heights, block time and the log are kept. Lanes, epochs, proposals, levels and any running challenge
 * are dropped, being tied to the old chain id. Omitted members are treated as removed. */
void machine_refound(struct machine *machine, const struct genesis *heir);
/* Loads a founding state into a machine just initialised with the successor's genesis (checked), leaving it one
 * height past the predecessor. Returns STATUS_NOT_FOUND if the genesis has no predecessor, or an error from
 * snapshot_check if it names a different state. Otherwise it fails like machine_load, with the same effects. */
enum status machine_found(struct machine *machine, struct slice bytes) MUST_USE;

/* The log before the state record of the last executed height. */
const struct merkle_frontier *machine_log_before(const struct machine *machine);
/* The first leaf that a challenge of a later block can ask for. */
uint64_t machine_challenge_from(const struct machine *machine);
/* The last executed block, and its view. */
void machine_block(const struct machine *machine, struct hash *ret_block, uint64_t *ret_view);

/* How many executed batch hashes the state keeps per lane. A batch can name an older one only if its author was away
 * that long. */
#define MACHINE_LANE_HASHES 512
struct machine_lane {
    /* The newest executed batch, or `begun` if this life has none yet; 0: none. */
    uint64_t seq;
    uint64_t begun; /* the seq after which this life began; 0 for the first */
    struct hash hash;
    uint64_t wall_us;
    bool is_sealed;
};
void machine_lane(const struct machine *machine, uint32_t member, struct machine_lane *ret_lane);
/* The newest batch of `other` that the executed batches of this member's lane refer to; 0: none. */
uint64_t machine_lane_seen(const struct machine *machine, uint32_t member, uint32_t other);
/* STATUS_NOT_FOUND when it was not executed, or is older than what is remembered. */
enum status machine_lane_hash(const struct machine *machine, uint32_t member, uint64_t seq,
                              struct hash *ret_hash) MUST_USE;

/* Previews one question with uncommitted evidence applied, for `local` reads. It works on a private copy; the machine
 * is unchanged and must not execute until the preview ends. apply skips refused items and those of other questions.
 * An uncommitted ask creates the question. Only one preview can be open. */
void machine_preview_begin(struct machine *machine, const struct question_id *id);
void machine_preview_apply(struct machine *machine, const struct machine_origin *origin, const struct item *item,
                           struct slice item_bytes);
/* STATUS_UNKNOWN_QUESTION when neither the state nor an applied ask created it. Text slices are valid until the next
 * call of a function that changes the machine or begins a preview. */
enum status machine_preview_end(struct machine *machine, struct record_belief *ret_belief) MUST_USE;

#endif
