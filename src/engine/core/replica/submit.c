/* This member's lane: submitted items are packed into batches, persisted and sent (docs/trust/protocol.md 2).
 *
 * A lane has limited slots for unexecuted batches. To keep accepting evidence while nothing becomes final, batches
 * grow as slots run out. Items still queued at the end of a turn, also while the lane is unwritable, are persisted.
 *
 * Invariants: each position is signed once; a batch is persisted before it is sent; items keep their order. */
#include "base/check.h"
#include "base/num.h"
#include "base/planted_bug.h"
#include "crypto/sha256.h"
#include "machine/questions/opposition.h"
#include "machine/topic_reads.h"
#include "replica/pause.h"
#include "replica/state.h"

/* A member that waits for block time to pass a window writes an empty batch at most this often. */
#define TICK_BATCH_US UINT64_C(1000000)
/* The same while the machine has steps of a sweep or of expiry to do, which leaves time for other work between them. */
#define STEP_BATCH_US UINT64_C(100000)
/* Minimum interval between partial batches once slots are scarce. */
#define SHARE_US UINT64_C(1000000)

/* Used slots at which batching slows down, and at which only full batches leave; and slots reserved for automatic
 * items. */
enum {
    PLACES_SCARCE = LANE_OUTSTANDING_MAX / 2,
    PLACES_FULL_ONLY = LANE_OUTSTANDING_MAX / 4 * 3,
    PLACES_KEPT = 5,
};

/* A step of a spot check's draw is the largest automatic item. */
enum { SAID_BYTES_MAX = 128 };

bool replica_may_write(const struct replica *r) {
    const struct lane *lane = &r->lanes.lanes[r->self];
    struct tip next = {.member = r->self, .seq = lanes_tip(&r->lanes, r->self).seq + 1};
    const bool is_unsure = r->recovering && !PLANTED_BUG(BATCH_SIGNED_WHILE_RECOVERING);
    return r->signer != NULL && !r->diverged && !is_unsure && !r->lane_closed && !lane->forked && !lane->sealed &&
           !r->lane_doubted && !r->leaves_lane_alone && !r->is_lane_paused && !replica_holds_back(r, &next);
}

void replica_pause_lane(struct replica *r, bool is_paused) { r->is_lane_paused = is_paused; }

bool replica_will_write(const struct replica *r) {
    const struct lane *lane = &r->lanes.lanes[r->self];
    bool stays_closed = r->leaves_lane_alone || (r->lane_closed && r->roster.rules < 2);
    return r->signer != NULL && !r->diverged && !lane->forked && !lane->sealed && !stays_closed;
}

static enum status why_not(const struct replica *r) {
    if (r->diverged) return replica_why_stopped(r);
    if (r->signer == NULL) return STATUS_NOT_ALLOWED;
    if (r->lanes.lanes[r->self].forked || r->lanes.lanes[r->self].sealed) return STATUS_FORKED;
    return r->lane_closed ? STATUS_LANE_CLOSED : STATUS_BUSY;
}

static enum status submit_check_content(const struct item *item, struct slice content) {
    struct hash hash;
    if (content.bytes == 0) return STATUS_OK;
    if (content.bytes > CONTENT_BYTES_MAX) return STATUS_TOO_LARGE;
    sha256_of(content, &hash);
    bool named = item->kind == ITEM_TELL && item->tell.has_content && hash_equal(&hash, &item->tell.content);
    return named ? STATUS_OK : STATUS_BAD_HASH;
}

static bool submit_joins_question(const struct replica *r, const struct hashed_item *ask) {
    struct question_id id;
    item_question_id(r->self, ask->bytes, &id);
    return ask->item->ask.about.subject.bytes > 0 && machine_would_count_ask(r->machine, r->self, &id);
}

/* Predicts the execution status. A retract may follow a tell that is still in flight, and an ask may join a question (machine/questions/opposition.h). */
static enum status check_item(const struct replica *r, const struct hashed_item *hashed) {
    const struct item *item = hashed->item;
    enum status status = machine_check_hashed(r->machine, r->self, hashed);
    if (status == STATUS_QUESTION_EXISTS && submit_joins_question(r, hashed)) return STATUS_OK;
    if (status != STATUS_UNKNOWN_OBSERVATION || item->kind != ITEM_RETRACT) return status;
    return own_has_told(&r->own, &item->retract.question, item->retract.observation) ? STATUS_OK : status;
}

enum status replica_check_own(const struct replica *r, const struct item *item, struct slice bytes) {
    const struct hashed_item hashed = hashed_item_of(item, bytes);
    TRY(check_item(r, &hashed));
    return own_knows(&r->own, item, bytes) ? STATUS_DUPLICATE : STATUS_OK;
}

/* The seq of the first queued batch: after everything signed, including batches on hold. */
static uint64_t next_seq(const struct replica *r) {
    const struct hold *hold = &r->holds[r->self];
    uint64_t seq = lanes_tip(&r->lanes, r->self).seq;
    for (uint32_t i = 0; i < HELD_LANE_MAX && hold->count > 0; i++)
        if (hold->places[i].header != NULL) seq = num_max_u64(seq, hold->places[i].header->seq);
    return seq + 1 + r->is_saying_again;
}

void replica_follow_queue(struct replica *r) {
    uint64_t from = r->promised_seq;
    r->promised_seq = r->own.filled.items > 0 ? next_seq(r) : 0;
    if (from == 0 || r->promised_seq == 0 || r->promised_seq == from) return;
    r->has_queue_moved = true;
    replica_event(r, &(struct replica_event){.kind = EVENT_QUEUE_MOVED, .seq = from, .to_seq = r->promised_seq});
}

static enum status submit_judge(const void *context, const struct hashed_item *item) {
    return replica_moot(check_item(context, item));
}

static void submit_sifted(void *context, const struct hashed_item *item, struct replica_place from,
                          struct replica_place to, enum status verdict) {
    struct replica *r = context;
    replica_event(r, &(struct replica_event){.kind = EVENT_ITEM_MOVED,
                                             .seq = next_seq(r) + from.seq,
                                             .item = from.index,
                                             .to_seq = next_seq(r) + to.seq,
                                             .to_item = to.index,
                                             .moved = item,
                                             .status = verdict});
}

/* A truncated ledger may still queue items that were batched and sent long ago. */
static void sift_waiting(struct replica *r) {
    uint64_t forget = own_sift(&r->own, submit_judge, submit_sifted, r);
    if (r->own.kept > 1) r->ports.storage.forget_waiting(r->ports.storage.context, forget);
}

void replica_lane_began(struct replica *r) {
    own_forget_emitted(&r->own);
    if (r->lane_closed) sift_waiting(r);
}

enum status replica_restore_waiting(struct replica *r, uint64_t number, const struct hash *hash, struct slice bytes,
                                    struct slice content) {
    CHECK(r->restoring);
    struct reader reader = reader_of(bytes);
    struct item item;
    struct hash found;
    sha256_of(bytes, &found);
    if (!hash_equal(&found, hash) || item_take(&reader, &item, NULL) != STATUS_OK || reader_end(&reader) != STATUS_OK)
        return STATUS_CORRUPT;
    if (submit_check_content(&item, content) != STATUS_OK) return STATUS_BAD_HASH;
    return own_restore(&r->own, number, &item, bytes, content);
}

static enum status submit_check_rules(const struct replica *r, const struct item *item) {
    if (item_rules(item) > r->roster.rules) return STATUS_OLDER_RULES;
    if (item->kind != ITEM_RECONFIGURE || item->reconfigure.change != CHANGE_RULES) return STATUS_OK;
    if (!rules_known(item->reconfigure.rules)) return STATUS_NEWER_RULES;
    struct member_set unready = replica_unready(r, item->reconfigure.rules);
    return member_set_count(&unready) > 0 ? STATUS_OLDER_RELEASE : STATUS_OK;
}

enum status replica_submit(struct replica *r, struct replica_time now, struct slice bytes, struct slice content,
                           uint64_t *ret_seq, uint32_t *ret_index) {
    struct reader reader = reader_of(bytes);
    struct item item;
    if (!replica_will_write(r)) return why_not(r);
    TRY(item_take(&reader, &item, NULL));
    TRY(reader_end(&reader));
    const struct hashed_item hashed = hashed_item_of(&item, bytes);
    return replica_submit_hashed(r, now, &hashed, content, ret_seq, ret_index);
}

enum status replica_submit_hashed(struct replica *r, struct replica_time now, const struct hashed_item *hashed,
                                  struct slice content, uint64_t *ret_seq, uint32_t *ret_index) {
    const struct item *item = hashed->item;
    uint64_t key = hashed_item_key(hashed);
    uint32_t batch;
    r->now = now;
    if (!replica_will_write(r)) return why_not(r);
    TRY(submit_check_content(item, content));
    /* Ensures that an honest member has every epoch's handover, which light clients need. */
    if (item->kind == ITEM_RECONFIGURE && r->pending.is_open) return STATUS_HANDING_OVER;
    TRY(check_item(r, hashed));
    TRY(submit_check_rules(r, item));
    if (r->own.keys_count == 0) r->own.promised_bytes = 0;
    replica_follow_queue(r);
    TRY(own_append(&r->own, item->kind, key, hashed->bytes, content, &batch, ret_index));
    r->own.promised_bytes += machine_price(r->machine, item);
    r->promised_seq = next_seq(r);
    *ret_seq = r->promised_seq + batch;
    return STATUS_OK;
}

void replica_foresee(const struct replica *r, const struct hashed_item *hashed) {
    machine_foresee(r->machine, r->self, hashed);
    own_foresee(&r->own, hashed_item_key(hashed));
}

bool replica_is_sure_of_room(const struct replica *r) {
    struct machine_room room = machine_room(r->machine, r->self);
    return !room.is_tight && r->own.promised_bytes <= (room.share > 0 ? room.left : room.common - room.used);
}

struct replica_mark replica_mark(const struct replica *r) {
    return r->own.filled;
}

void replica_rewind(struct replica *r, struct replica_mark mark) { own_rewind(&r->own, mark); }

struct replica_place replica_kept(const struct replica *r) {
    const struct replica_mark *waiting = &r->own.filled;
    if (waiting->batches == 0) return (struct replica_place){next_seq(r) - 1, UINT32_MAX};
    return (struct replica_place){next_seq(r) + waiting->batches - 1, waiting->last_items - 1};
}

struct submit_visit {
    uint64_t seq;
    replica_visit_waiting *visit;
    void *context;
};

static void visit_one(void *context, uint32_t batch, uint32_t index, struct slice bytes) {
    const struct submit_visit *visit = context;
    visit->visit(visit->context, (struct replica_place){visit->seq + batch, index}, bytes);
}

void replica_each_waiting(const struct replica *r, replica_visit_waiting *visit, void *context) {
    struct submit_visit each = {next_seq(r), visit, context};
    own_each(&r->own, visit_one, &each);
}

/* The ordering contract requires persisting before sending. */
void replica_emit_batch(struct replica *r, struct slice body, uint32_t count, struct slice contents) {
    struct header *header = r->header;
    lanes_next_header(&r->lanes, r->self, r->now.wall_us, header);
    header->algorithm = cose_algorithm_of(r->roster.rules);
    header->count = count;
    header->bytes = (uint32_t)body.bytes;
    enum status checked = items_check(body, count, &header->root);
    CHECK(checked == STATUS_OK);
    uint8_t bytes[HEADER_BYTES_MAX];
    struct writer writer = writer_of(bytes, sizeof bytes);
    struct hash hash;
    replica_assert_batch(r, header);
    header_sign(header, &r->chain, r->signer, &writer, &hash);
    CHECK(writer_status(&writer) == STATUS_OK);
    struct batch *batch;
    struct tip missing;
    struct hash rival;
    enum status offered = lanes_offer(&r->lanes, header, &hash, header->wall_us, &batch, &missing, &rival);
    CHECK(offered == STATUS_OK);
    r->ports.storage.persist_batch(r->ports.storage.context, header, &hash, writer_slice(&writer), body, contents);
    r->counters.batches++;
    r->counters.items += count;
    replica_accepted(r, batch);
    r->out->type = FRAME_BATCH;
    r->out->batch.header = writer_slice(&writer);
    r->out->batch.body = body;
    r->out->batch.contents = contents;
    replica_send_frame(r, REPLICA_EVERYONE, r->out);
}

/* Emits the first queued batch, encoding body and contents side by side in the scratch. */
static void submit_emit_first(struct replica *r) {
    struct writer body = writer_of(r->scratch, BATCH_BYTES_MAX);
    struct writer contents = writer_of(r->scratch + BATCH_BYTES_MAX, BATCH_CONTENT_BYTES_MAX);
    uint64_t forget;
    replica_follow_queue(r);
    if (r->has_queue_moved) replica_event(r, &(struct replica_event){.kind = EVENT_QUEUE_LEAVES});
    r->has_queue_moved = false;
    r->abandoned.is_overtaken = true;
    r->promised_seq = 0;
    uint32_t count = own_take_batch(&r->own, &body, &contents, &forget);
    CHECK(count > 0 && writer_status(&body) == STATUS_OK && writer_status(&contents) == STATUS_OK);
    replica_emit_batch(r, writer_slice(&body), count, writer_slice(&contents));
    r->promised_seq = next_seq(r);
    if (forget > 0) r->ports.storage.forget_waiting(r->ports.storage.context, forget);
}

/* While slots are scarce, a partial batch leaves each time the backlog's age grows by a quarter. Peers still get
 * copies, and 64 slots last a month. */
static bool has_shared_enough(const struct replica *r) {
    const struct lane *lane = &r->lanes.lanes[r->self];
    uint64_t last_us = lane->tip->wall_us;
    uint64_t waited_us = last_us - lane_ancestor(lane->tip, lane->base.seq + 1)->wall_us;
    return r->now.wall_us > last_us && r->now.wall_us - last_us >= num_max_u64(SHARE_US, waited_us / 4);
}

/* Whether to emit the first queued batch now. */
static bool submit_is_due(const struct replica *r) {
    uint32_t used = lanes_outstanding(&r->lanes, r->self);
    if (used >= LANE_OUTSTANDING_MAX - PLACES_KEPT) return false;
    if (used < PLACES_SCARCE || r->own.filled.batches > 1) return true;
    return used < PLACES_FULL_ONLY && has_shared_enough(r);
}

/* Resubmitted items go first. */
void replica_emit_due(struct replica *r) {
    if (r->abandoned.count > 0) return;
    while (r->own.filled.batches > 0 && replica_may_write(r) && submit_is_due(r)) submit_emit_first(r);
}

/* Automatic items are urgent, so they and anything queued before them may use the reserved slots. */
static void submit_emit_all(struct replica *r) {
    while (r->own.filled.batches > 0 && lanes_outstanding(&r->lanes, r->self) < LANE_OUTSTANDING_MAX)
        submit_emit_first(r);
}

/* We know which items we owe only once every final block is executed. */
void replica_say(struct replica *r, const struct item *item) {
    uint8_t bytes[SAID_BYTES_MAX];
    struct writer writer = writer_of(bytes, sizeof bytes);
    uint64_t seq;
    uint32_t index;
    if (r->queue_count > 0 || r->abandoned.count > 0 || !replica_may_write(r)) return;
    item_put(&writer, item);
    CHECK(writer_status(&writer) == STATUS_OK);
    /* Refused if already in flight. */
    enum status status = replica_submit(r, r->now, writer_slice(&writer), slice_of(NULL, 0), &seq, &index);
    if (status == STATUS_OK) submit_emit_all(r);
}

/* Answers the running challenge in our lane (docs/trust/protocol.md 7). An answer emitted before a restart is restored with
 * the lane. */
void replica_answer_challenge(struct replica *r) {
    struct item item = {.kind = ITEM_ANSWER};
    enum status owed = machine_challenge(r->machine, r->self, &item.answer.height, &item.answer.digest);
    if (owed == STATUS_OK) replica_say(r, &item);
}

/* Block time advances only with lanes, so write an empty batch if something is due while ours is idle. */
void replica_tell_time(struct replica *r) {
    uint64_t due_us = machine_next_due_us(r->machine);
    if (!machine_needs_block(r->machine, r->now.wall_us) || machine_time_us(r->machine) >= due_us ||
        !replica_may_write(r))
        return;
    if (r->own.filled.items > 0 || lanes_outstanding(&r->lanes, r->self) > 0) return;
    uint64_t pause_us = due_us == machine_time_us(r->machine) + 1 ? STEP_BATCH_US : TICK_BATCH_US;
    if (r->tick_batch_us != 0 && r->now.mono_us < r->tick_batch_us + pause_us) return;
    r->tick_batch_us = r->now.mono_us;
    static const uint8_t empty_array[] = {0x80};
    replica_emit_batch(r, slice_of(empty_array, 1), 0, slice_of(empty_array, 1));
}
