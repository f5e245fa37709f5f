/* Requests missing data, and serves such requests (docs/trust/protocol.md 3, 9).
 *
 * Invariant: the fetches that one member can cause are bounded and cannot crowd out others. Each lane has a row of
 * slots: one for each of the next FETCH_WINDOW seqs, one for each lane that refers to it by hash, and one each for
 * final and proposed blocks. Peers are asked in turn. A batch that nobody has is dropped until it is named again.
 *
 * Flow control: only the slots within a lane's window are requested. The window grows with each prompt answer and is
 * halved when the next batch is overdue. What is overdue depends on how long that peer has been taking.
 * A peer that has kept us waiting is not asked first, or one liar could set the pace of an honest lane. */
#include "base/check.h"
#include "base/num.h"
#include "codec/cbor.h"
#include "replica/state.h"

/* Slots for fetches by hash follow the window: one per lane, then final blocks, then proposals. */
enum { WANT_KINDS = 2, WANT_TURNS = 2 };

/* Half of what a lane can put on hold, since answers come from several peers in any order. */
#define WINDOW_BYTES_MAX (HELD_LANE_BYTES_MAX / 2)
/* A peer can't make us wait longer for it by being slow. */
#define PACE_MAX_US UINT64_C(2000000)
/* A peer that is passed over can't show that it is quick again, so its lag is forgotten. */
#define LAG_KEPT_US UINT64_C(60000000)

uint32_t replica_want_row(uint32_t members) { return FETCH_WINDOW + members + WANT_KINDS; }

static struct want *fetch_row_of(const struct replica *r, uint32_t member) {
    return r->wants + (size_t)member * replica_want_row(r->members);
}

static struct want *fetch_place_of(const struct replica *r, const struct tip *tip, uint32_t why) {
    struct want *row = fetch_row_of(r, tip->member);
    if (why == WANTED_BY_ACK) return &row[tip->seq % FETCH_WINDOW];
    if (why < r->members) return &row[FETCH_WINDOW + why];
    return &row[FETCH_WINDOW + r->members + (why - WANTED_BY_FINAL)];
}

void replica_move_wants(struct replica *r, struct want *wants, uint32_t members) {
    for (uint32_t m = 0; m < r->members; m++) {
        const struct want *old = fetch_row_of(r, m);
        struct want *row = wants + (size_t)m * replica_want_row(members);
        memcpy(row, old, (FETCH_WINDOW + r->members) * sizeof *old);
        memcpy(row + FETCH_WINDOW + members, old + FETCH_WINDOW + r->members, WANT_KINDS * sizeof *old);
    }
    r->wants = wants;
}

static void drop_want(struct replica *r, struct want *want) {
    r->wants_by_lane[want->tip.member]--;
    *want = (struct want){0};
}

void replica_drop_wants(struct replica *r, uint32_t member) {
    struct want *row = fetch_row_of(r, member);
    for (uint32_t i = 0; i < replica_want_row(r->members); i++) {
        if (row[i].tip.seq != 0) drop_want(r, &row[i]);
    }
}

static bool same_tip(const struct tip *a, const struct tip *b) {
    return a->seq == b->seq && a->member == b->member && hash_equal(&a->hash, &b->hash);
}

static struct want *find_want(struct replica *r, const struct tip *tip) {
    struct want *want = fetch_row_of(r, tip->member);
    for (uint32_t left = r->wants_by_lane[tip->member]; left > 0; want++) {
        if (want->tip.seq == 0) continue;
        if (same_tip(&want->tip, tip)) return want;
        left--;
    }
    return NULL;
}

/* Whether the batch is accepted, executed or on hold. */
static bool fetch_is_held(const struct replica *r, const struct tip *tip) {
    bool held = hash_is_zero(&tip->hash) ? lanes_tip(&r->lanes, tip->member).seq >= tip->seq
                                         : lanes_holds(&r->lanes, tip->member, tip->seq, &tip->hash);
    return held || replica_holds_back(r, tip);
}

/* How many batches ahead of its lane a request by seq is; 0 for one by hash, which no window holds back. */
static uint64_t fetch_lead_of(const struct replica *r, const struct want *want) {
    uint64_t tip = lanes_tip(&r->lanes, want->tip.member).seq;
    return hash_is_zero(&want->tip.hash) && want->tip.seq > tip ? want->tip.seq - tip : 0;
}

static uint32_t fetch_window_of(const struct replica *r, uint32_t member) {
    return r->peers[member].window != 0 ? r->peers[member].window : FETCH_WINDOW_FIRST;
}

void replica_want(struct replica *r, const struct tip *tip, uint32_t why, uint64_t delay_us) {
    if (tip->member >= r->members || tip->seq == 0 || fetch_is_held(r, tip)) return;
    uint64_t due_us = r->now.mono_us + delay_us;
    struct want *want = find_want(r, tip);
    if (want == NULL) {
        want = fetch_place_of(r, tip, why);
        /* The occupant gets its turns before it is replaced. Window slots are not contested. */
        if (want->tip.seq != 0 && want->attempts < WANT_TURNS && why != WANTED_BY_ACK) return;
        if (want->tip.seq != 0) drop_want(r, want);
        *want = (struct want){.tip = *tip, .due_us = due_us, .asked = tip->member};
        r->wants_by_lane[tip->member]++;
    } else if (want->attempts == 0) {
        want->due_us = num_min_u64(want->due_us, due_us);
    }
    if (fetch_lead_of(r, want) <= fetch_window_of(r, tip->member))
        r->wants_due_us = num_min_u64(r->wants_due_us, want->due_us);
}

/* Fetches a lane's next batches by seq. That is ambiguous in a forked lane, which is fetched by hash. */
void replica_want_lane(struct replica *r, uint32_t member, uint64_t seq, uint64_t delay_us) {
    if (r->lanes.lanes[member].forked || r->lanes.lanes[member].sealed) return;
    uint64_t tip = lanes_tip(&r->lanes, member).seq;
    for (uint64_t next = tip + 1; next <= seq && next <= tip + FETCH_WINDOW; next++)
        replica_want(r, &(struct tip){.member = member, .seq = next}, WANTED_BY_ACK, delay_us);
}

/* Any executed position counts, even the start of a life that links to no batch. */
static bool fetch_reached(const struct replica *r, const struct tip *goal) {
    return goal->seq <= r->lanes.lanes[goal->member].base.seq ||
           lanes_holds(&r->lanes, goal->member, goal->seq, &goal->hash);
}

/* Fetches `entry` for a final or notarized block. As the lane may be forked, this walks down by hash, one goal at a
 * time, until it meets a held batch. Intermediate batches need not be kept: each pass accepts one more ancestor, so
 * the final version arrives however much space a liar's versions take. */
static void fetch_goal(struct replica *r, const struct tip *entry, bool is_final) {
    struct tip *goal = &r->goals[entry->member];
    if (fetch_reached(r, goal) || !hash_equal(&r->goal_entries[entry->member], &entry->hash)) *goal = *entry;
    r->goal_entries[entry->member] = entry->hash;
    for (const struct held *held; (held = replica_held(r, goal)) != NULL;) {
        const struct tip parent = {goal->member, held->header->seq - 1, held->header->prev};
        /* It may be on hold only for lack of room, which it gets as the goal. */
        if (fetch_reached(r, &parent)) {
            r->retry = true;
            break;
        }
        *goal = parent;
    }
    lanes_expect(&r->lanes, goal->member, &goal->hash, is_final);
    replica_want(r, goal, WANTED_BY_FINAL, 0);
}

void replica_want_final(struct replica *r, const struct tip *entry) { fetch_goal(r, entry, true); }

/* Final blocks come first. */
void replica_want_notarized(struct replica *r, const struct tip *entry) {
    replica_want_up_to(r, entry, WANTED_BY_PROPOSAL, replica_transit_us(r));
    if (r->lanes.lanes[entry->member].forked && r->queue_count == 0) fetch_goal(r, entry, false);
}

/* If the offered batch is the goal but lacks something, its parent becomes the goal. */
void replica_goal_came(struct replica *r, const struct header *header, const struct hash *hash, enum status offered) {
    struct tip *goal = &r->goals[header->member];
    if (goal->seq != header->seq || !hash_equal(&goal->hash, hash)) return;
    if (offered == STATUS_OK) *goal = (struct tip){0};
    if (offered == STATUS_MISSING && header->seq > 1)
        *goal = (struct tip){header->member, header->seq - 1, header->prev};
}

void replica_want_up_to(struct replica *r, const struct tip *tip, uint32_t why, uint64_t delay_us) {
    if (tip->member >= r->members || tip->seq == 0) return;
    replica_want(r, tip, why, delay_us);
    replica_want_lane(r, tip->member, tip->seq - 1, delay_us);
}

bool replica_asked_for(struct replica *r, const struct tip *tip) {
    struct tip any = {.member = tip->member, .seq = tip->seq};
    const struct want *exact = find_want(r, tip), *by_seq = find_want(r, &any);
    return (exact != NULL && exact->attempts > 0) || (by_seq != NULL && by_seq->attempts > 0);
}

/* Slows down at once, and speeds up gradually. */
static void fetch_smooth(uint64_t *usual_us, uint64_t taken_us) {
    *usual_us = taken_us > *usual_us ? taken_us : *usual_us - (*usual_us - taken_us) / 4;
}

static uint64_t fetch_lag_us(const struct replica *r, uint32_t peer) {
    return r->now.mono_us < r->peers[peer].lag_noted_us + LAG_KEPT_US ? r->peers[peer].lag_us : 0;
}

/* Only for a batch that the peer has promised, or a liar could make it look slow by withholding one of its own. */
static void fetch_note_lag(struct replica *r, const struct want *want) {
    struct peer_state *peer = &r->peers[want->first_asked];
    if (!want->was_promised) return;
    peer->lag_us = fetch_lag_us(r, want->first_asked);
    fetch_smooth(&peer->lag_us, r->now.mono_us - want->first_asked_us);
    peer->lag_noted_us = r->now.mono_us;
}

void replica_answered(struct replica *r, uint32_t from, const struct tip *tip, size_t bytes) {
    const struct want *want = find_want(r, &(struct tip){.member = tip->member, .seq = tip->seq});
    if (want == NULL || want->attempts == 0) want = find_want(r, tip);
    if (want == NULL || want->attempts == 0 || (from != want->asked && from != want->first_asked)) return;
    uint64_t taken_us = r->now.mono_us - (from == want->asked ? want->asked_us : want->first_asked_us);
    fetch_smooth(&r->peers[from].pace_us, num_min_u64(taken_us, PACE_MAX_US));
    fetch_note_lag(r, want);
    uint64_t most = num_min_u64(FETCH_WINDOW, num_max_u64(WINDOW_BYTES_MAX / (bytes + 1), 2));
    r->peers[tip->member].window =
        (uint32_t)num_min_u64(fetch_window_of(r, tip->member) + (want->attempts == 1), most);
}

void replica_got(struct replica *r, const struct tip *tip) {
    struct tip any = {.member = tip->member, .seq = tip->seq};
    for (int i = 0; i < 2; i++) {
        struct want *want = find_want(r, i == 0 ? tip : &any);
        if (want != NULL) drop_want(r, want);
    }
    /* The window may have moved. */
    if (r->wants_by_lane[tip->member] > 0) r->wants_due_us = num_min_u64(r->wants_due_us, r->now.mono_us);
}

/* A peer that has executed further holds the final batches we lack. */
static bool may_hold(const struct replica *r, uint32_t peer, const struct tip *tip) {
    bool is_final =
        tip->seq <= r->final_cut.tips[tip->member].seq && r->known[peer].height > machine_height(r->machine);
    return is_final || lanes_peer_claims(&r->lanes, peer, tip->member, tip->seq);
}

static bool fetch_is_much_quicker(const struct replica *r, uint32_t peer, uint32_t than) {
    return 2 * fetch_lag_us(r, peer) + r->delta_us / 2 < fetch_lag_us(r, than);
}

/* The next peer after the one last asked, or MEMBERS_MAX. For the first attempt, a much quicker one goes before it. */
static uint32_t next_to_ask(const struct replica *r, const struct want *want, bool is_anybody) {
    uint32_t next = MEMBERS_MAX;
    for (uint32_t i = 1; i <= r->members; i++) {
        uint32_t peer = (want->asked + i) % r->members;
        if (peer == r->self || !r->known[peer].link_up) continue;
        if (!is_anybody && !may_hold(r, peer, &want->tip)) continue;
        if (want->attempts > 0) return peer;
        if (next == MEMBERS_MAX || fetch_is_much_quicker(r, peer, next)) next = peer;
    }
    return next;
}

/* Prefers a likely holder, then the owner, then anyone, since acknowledgements reach non-owners late. */
static uint32_t whom_to_ask(const struct replica *r, const struct want *want) {
    uint32_t owner = want->tip.member, peer = next_to_ask(r, want, false);
    if (peer == MEMBERS_MAX && (want->attempts > 0 || !r->known[owner].link_up)) peer = next_to_ask(r, want, true);
    return peer != MEMBERS_MAX ? peer : owner;
}

static void fetch_request(struct replica *r, struct want *want) {
    uint32_t peer = whom_to_ask(r, want);
    if (want->attempts++ == 0) {
        want->first_asked = peer;
        want->was_promised = hash_is_zero(&want->tip.hash) && may_hold(r, peer, &want->tip);
        want->first_asked_us = r->now.mono_us;
    }
    want->asked = peer;
    want->asked_us = r->now.mono_us;
    want->due_us = r->now.mono_us + r->delta_us * num_min_u64(want->attempts, 8) + 2 * r->peers[peer].pace_us;
    /* Acknowledgements name one version of a forked lane, so they do not tell who holds another. */
    uint32_t lane = want->tip.member;
    if (want->attempts >= WANT_TURNS && r->lanes.lanes[lane].forked && same_tip(&want->tip, &r->goals[lane]))
        peer = REPLICA_EVERYONE;
    if (peer == r->self) return;
    r->counters.fetches++;
    r->out->type = FRAME_FETCH_BATCH;
    r->out->fetch_batch = want->tip;
    replica_send_frame(r, peer, r->out);
}

static void fetch_due(struct replica *r, struct want *want) {
    uint32_t window = fetch_window_of(r, want->tip.member);
    uint64_t lead = fetch_lead_of(r, want);
    if (lead > window) return;
    if (r->now.mono_us >= want->due_us) {
        if (fetch_is_held(r, &want->tip) || want->attempts >= WANT_ATTEMPTS_MAX) {
            drop_want(r, want);
            return;
        }
        if (lead == 1 && want->attempts > 0) r->peers[want->tip.member].window = (window + 1) / 2;
        fetch_request(r, want);
    }
    r->wants_due_us = num_min_u64(r->wants_due_us, want->due_us);
}

/* Sends the requests that are due and computes the next deadline. */
void replica_fetch_tick(struct replica *r) {
    if (r->now.mono_us < r->wants_due_us) return;
    r->wants_due_us = UINT64_MAX;
    for (uint32_t m = 0; m < r->members; m++) {
        struct want *want = fetch_row_of(r, m);
        for (uint32_t left = r->wants_by_lane[m]; left > 0; want++) {
            if (want->tip.seq == 0) continue;
            fetch_due(r, want);
            left--;
        }
    }
}

/* --- answering --- */

static enum status hash_of_own_version(struct replica *r, const struct tip *tip, struct hash *ret_hash) {
    const struct lane *lane = &r->lanes.lanes[tip->member];
    if (tip->seq <= lane->base.seq)
        return r->ports.storage.read_lane(r->ports.storage.context, tip->member, tip->seq, ret_hash);
    if (lane->tip == NULL || tip->seq > lane->tip->seq) return STATUS_NOT_FOUND;
    *ret_hash = lane_ancestor(lane->tip, tip->seq)->hash;
    return STATUS_OK;
}

enum status replica_on_fetch_batch(struct replica *r, uint32_t from, const struct tip *tip) {
    if (tip->member >= r->members) return STATUS_UNKNOWN_MEMBER;
    struct hash hash = tip->hash;
    if (hash_is_zero(&hash)) TRY(hash_of_own_version(r, tip, &hash));
    r->out->type = FRAME_BATCH;
    TRY(r->ports.storage.read_batch(r->ports.storage.context, &hash, &r->out->batch.header, &r->out->batch.body,
                                    &r->out->batch.contents));
    replica_send_frame(r, from, r->out);
    return STATUS_OK;
}

/* --- ranges of finalized blocks --- */

/* Walks one epoch's final blocks for a peer still in that epoch: the executed ones, then any void ones up to the
 * finalization. */
struct chain_walk {
    struct replica *replica;
    bool is_begun;
    uint64_t epoch; /* of the first */
    uint64_t end;   /* the epoch's last height, once known */
};

/* The epoch of a block that the ledger holds. */
static uint64_t epoch_of(struct replica *r, struct slice block) {
    struct hash hash;
    enum status read = block_read(block, &r->chain, r->block, &hash);
    CHECK(read == STATUS_OK);
    return r->block->epoch;
}

/* Reads the block at this height in the epoch where the walk began. */
static enum status read_chain(struct chain_walk *walk, uint64_t height, struct slice *ret_block,
                              struct slice *ret_finalization) {
    struct replica *r = walk->replica;
    if (walk->end == 0) {
        enum status read =
            r->ports.storage.read_height(r->ports.storage.context, height, ret_block, ret_finalization);
        if (!walk->is_begun) TRY(read);
        uint64_t epoch = read == STATUS_OK ? epoch_of(r, *ret_block) : r->roster.epoch;
        if (!walk->is_begun) walk->epoch = epoch;
        walk->is_begun = true;
        if (epoch == walk->epoch) return read;
        /* The next epoch may have no block yet. */
        walk->end = height - 1;
    }
    return r->ports.storage.read_epoch(r->ports.storage.context, walk->epoch, (uint32_t)(height - walk->end),
                                       ret_block, ret_finalization);
}

/* A range ends at its last block with a finalization of its own. Each read invalidates the previous one, so the
 * blocks are copied into the scratch, with the finalization at its far end. */
static uint32_t join_range(struct replica *r, uint64_t height, struct slice *ret_blocks,
                           struct slice *ret_finalization) {
    struct chain_walk walk = {.replica = r};
    size_t capacity = FRAME_BYTES_MAX - 2 * VOTE_CERTIFICATE_BYTES_MAX;
    size_t used = 0;
    uint32_t count = 0, proven = 0;
    for (; count < RANGE_BLOCKS_MAX; count++) {
        struct slice block, finalization;
        if (read_chain(&walk, height + count, &block, &finalization) != STATUS_OK) break;
        size_t needed = block.bytes + CBOR_HEAD_BYTES_MAX;
        if (needed > capacity - used || finalization.bytes > VOTE_CERTIFICATE_BYTES_MAX) break;
        memcpy(r->scratch + used, block.data, block.bytes);
        ret_blocks[count] = slice_of(r->scratch + used, block.bytes);
        used += needed;
        if (finalization.bytes == 0) continue;
        memcpy(r->scratch + capacity, finalization.data, finalization.bytes);
        *ret_finalization = slice_of(r->scratch + capacity, finalization.bytes);
        proven = count + 1;
    }
    return proven;
}

enum status replica_send_range(struct replica *r, uint32_t to, uint64_t height) {
    if (height == 0 || height > machine_height(r->machine)) return STATUS_NOT_FOUND;
    r->out->type = FRAME_RANGE;
    r->out->range.count = join_range(r, height, r->out->range.blocks, &r->out->range.finalization);
    if (r->out->range.count == 0) return STATUS_NOT_FOUND;
    replica_send_frame(r, to, r->out);
    return STATUS_OK;
}

/* Sends the first finalization at or above `height` and returns its height, or 0. Each height uses at least one view,
 * so the window bounds the search. */
static uint64_t send_next_finalization(struct chain_walk *walk, uint32_t to, uint64_t height) {
    struct replica *r = walk->replica;
    for (uint64_t h = height; h < height + VIEWS_UNFINALIZED_MAX; h++) {
        struct slice block, finalization;
        if (read_chain(walk, h, &block, &finalization) != STATUS_OK) return 0;
        if (finalization.bytes == 0) continue;
        r->out->type = FRAME_CERTIFICATE;
        r->out->certificate = finalization;
        replica_send_frame(r, to, r->out);
        return h;
    }
    return 0;
}

/* For a finalization that covers more than a range: sends it, then its blocks from the newest down. The receiver
 * accepts only blocks it has requested, and each message makes it request the next one just in time. */
static enum status send_long_chain(struct replica *r, uint32_t to, uint64_t height) {
    struct chain_walk walk = {.replica = r};
    uint64_t last = send_next_finalization(&walk, to, height);
    if (last == 0) return STATUS_NOT_FOUND;
    for (uint64_t h = last; h >= height; h--) {
        struct slice block, finalization;
        if (h <= walk.end) walk.end = 0; /* executed blocks again */
        TRY(read_chain(&walk, h, &block, &finalization));
        r->out->type = FRAME_BLOCK;
        r->out->block = block;
        replica_send_frame(r, to, r->out);
    }
    return STATUS_OK;
}

enum status replica_on_fetch_range(struct replica *r, uint32_t from, uint64_t height) {
    if (height == 0 || height > machine_height(r->machine)) return STATUS_NOT_FOUND;
    enum status sent = replica_send_range(r, from, height);
    return sent == STATUS_NOT_FOUND ? send_long_chain(r, from, height) : sent;
}

/* A gap of a few heights usually closes by itself. We are behind if it is larger, or if we stall. */
enum { FAR_BEHIND_HEIGHTS = 8, BEHIND_DELTAS = 2, RANGE_DELTAS = 4 };

static bool fetch_is_behind(struct replica *r, uint64_t highest) {
    uint64_t final = agreement_final_height(r->agreement);
    if (highest <= final) return false;
    if (r->range_behind_us == 0 || r->range_height != final) {
        r->range_height = final;
        r->range_behind_us = r->now.mono_us;
    }
    return highest - final >= FAR_BEHIND_HEIGHTS ||
           r->now.mono_us >= r->range_behind_us + BEHIND_DELTAS * r->delta_us;
}

/* Requests the next range from one peer at a time, rotating among those that claim to be ahead, so a silent one
 * cannot block us. Pauses while the execution backlog is full. */
void replica_ask_range(struct replica *r) {
    uint64_t final = agreement_final_height(r->agreement), highest = 0;
    if (!r->engine->is_native || r->queue_count >= EXECUTION_BACKLOG_MAX || replica_awaits_snapshot(r)) return;
    uint64_t patience_us = RANGE_DELTAS * r->delta_us + r->peers[r->range_peer].pace_us;
    if (r->range_asked_us != 0 && r->now.mono_us < r->range_asked_us + patience_us) return;
    for (uint32_t m = 0; m < r->members; m++) highest = num_max_u64(highest, r->known[m].height);
    if (!fetch_is_behind(r, highest)) return;
    for (uint32_t i = 1; i <= r->members; i++) {
        uint32_t peer = (r->range_peer + i) % r->members;
        if (peer == r->self || r->known[peer].height <= final || !r->known[peer].link_up) continue;
        r->range_peer = peer;
        r->range_asked_us = r->now.mono_us;
        r->out->type = FRAME_FETCH_RANGE;
        r->out->fetch_range = final + 1;
        replica_send_frame(r, peer, r->out);
        return;
    }
}

/* A peer that delivered is asked again next. */
void replica_got_range(struct replica *r, uint32_t from) {
    r->range_asked_us = 0;
    r->range_peer = (from + r->members - 1) % r->members;
}
