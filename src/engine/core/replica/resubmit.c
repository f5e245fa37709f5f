/* Resubmits unexecuted items from an abandoned part of this member's lane (an old key or an earlier life), so that no
 * accepted item is lost (docs/trust/protocol.md 2, 8).
 *
 * Invariant: each old batch becomes one new batch, once, in order and ahead of queued items. An item that counts only
 * once is skipped if it is known. Where the latest word counts, all are said, unless a peer returns one so late that
 * it would overrule a newer one. A newcomer that replays the history never says what its place's earlier holder left. */
#include "base/check.h"
#include "codec/cbor.h"
#include "machine/topic_reads.h"
#include "replica/state.h"
#include "wire/lists/observation.h"

static void abandoned_drop_oldest(struct abandoned *abandoned) {
    memmove(abandoned->tips, abandoned->tips + 1, --abandoned->count * sizeof *abandoned->tips);
}

void replica_resubmit_note(struct replica *r, const struct tip *batch) {
    struct abandoned *abandoned = &r->abandoned;
    for (uint32_t i = 0; i < abandoned->count; i++)
        if (hash_equal(&abandoned->tips[i].hash, &batch->hash)) return;
    if (abandoned->count == sizeof abandoned->tips / sizeof *abandoned->tips) abandoned_drop_oldest(abandoned);
    uint32_t at = abandoned->count++;
    for (; at > 0 && abandoned->tips[at - 1].seq > batch->seq; at--) abandoned->tips[at] = abandoned->tips[at - 1];
    abandoned->tips[at] = *batch;
}

void replica_resubmit_collect(struct replica *r) {
    const struct lane *lane = &r->lanes.lanes[r->self];
    r->abandoned.ended_from = r->restoring ? 0 : lane->begun + 1;
    r->abandoned.said_seq = 0;
    r->abandoned.said_us = machine_time_us(r->machine);
    r->abandoned.is_overtaken = false;
    for (uint64_t seq = lane->base.seq + 1; lane->tip != NULL && seq <= lane->tip->seq; seq++)
        replica_resubmit_note(r, &(struct tip){r->self, seq, lane_ancestor(lane->tip, seq)->hash});
}

/* Heights that a busy group may add while a heartbeat is in transit. */
enum { HEIGHTS_ON_THE_WAY = 2 };

void replica_resubmit_executed(struct replica *r, uint64_t first_seq) {
    if (first_seq <= r->abandoned.said_seq) r->abandoned.said_us = machine_time_us(r->machine);
}

static bool resubmit_is_correction(const struct item *item) {
    return item->kind == ITEM_TRUTH && item->truth.is_correction;
}

void replica_resubmit_note_run(struct replica *r, const struct hashed_run *run) {
    for (uint32_t i = 0; i < run->count; i++) {
        if (!resubmit_is_correction(&run->items[i])) continue;
        const uint64_t at = r->corrections.count++ % CORRECTIONS_KEPT;
        r->corrections.of[at].question = run->items[i].truth.question;
        r->corrections.of[at].told_us = machine_time_us(r->machine);
    }
}

/* The block time of our last correction of that question's answer; 0 if none is remembered. */
static uint64_t resubmit_corrected_us(const struct own_corrections *corrections, const struct question_id *question) {
    for (uint64_t age = 1; age <= corrections->count && age <= CORRECTIONS_KEPT; age++) {
        const uint64_t at = (corrections->count - age) % CORRECTIONS_KEPT;
        if (question_id_equal(&corrections->of[at].question, question)) return corrections->of[at].told_us;
    }
    return 0;
}

/* A report that was executed this long after a batch of an older life was signed is taken for the newer one. */
#define CLEARLY_LATER_US UINT64_C(60000000)

/* Whether a later report on its observation, or a later correction, would replace it. */
static bool resubmit_is_standing(const struct replica *r, const struct item *item) {
    struct record_belief belief;
    uint64_t index;
    if (item->kind != ITEM_TELL && item->kind != ITEM_RETRACT) return resubmit_is_correction(item);
    const struct question_id *id = item->kind == ITEM_TELL ? &item->tell.question : &item->retract.question;
    if (machine_find_question(r->machine, id, &index) != STATUS_OK) return item_subject_of(item) != NULL;
    return machine_belief_at(r->machine, index, &belief) == STATUS_OK && belief.about.lifetime_us > 0 &&
           belief.mode == MODE_POOL;
}

/* The block time of our report on the item's subject and observation, or of our correction; 0 if there is none. */
static uint64_t resubmit_told_us(const struct replica *r, const struct hashed_item *hashed) {
    const struct item *item = hashed->item;
    if (resubmit_is_correction(item)) return resubmit_corrected_us(&r->corrections, &item->truth.question);
    const struct question_id *id = item->kind == ITEM_TELL ? &item->tell.question : &item->retract.question;
    struct machine_report report;
    uint64_t index;
    if (machine_find_question(r->machine, id, &index) != STATUS_OK || !machine_is_subject(index)) return 0;
    for (uint32_t i = 0; i < machine_subject(r->machine, index).reports; i++) {
        machine_subject_report(r->machine, index, i, &report);
        if (report.member == r->self && memcmp(report.tag, hashed->observation.bytes, sizeof report.tag) == 0)
            return report.told_us;
    }
    return 0;
}

/* An objection that is withdrawn by mistake can lock its owner out, so in doubt it stays. A withdrawal that was the last word after all
 * is submitted again only if the file of pending words has survived (sightings/own_objections.h). */
static uint64_t resubmit_margin_us(const struct item *item) {
    bool withdraws_objection =
        item->kind == ITEM_RETRACT && slice_equal(item->retract.observation, slice_of_text(OBSERVATION_UNBLOCK));
    return withdraws_objection ? 0 : CLEARLY_LATER_US;
}

/* The item is of the batch in r->header. */
static bool resubmit_is_superseded(const struct replica *r, const struct hashed_item *hashed) {
    const struct abandoned *abandoned = &r->abandoned;
    bool is_only_new_in_flight = r->lanes.lanes[r->self].base.seq >= abandoned->said_seq;
    if (resubmit_is_correction(hashed->item) && is_only_new_in_flight &&
        own_knows(&r->own, hashed->item, hashed->bytes))
        return true;
    if (abandoned->ended_from == 0 || r->header->seq < abandoned->ended_from)
        return resubmit_told_us(r, hashed) > r->header->wall_us + resubmit_margin_us(hashed->item);
    if (!abandoned->is_overtaken) return false;
    return is_only_new_in_flight &&
           (own_knows(&r->own, hashed->item, hashed->bytes) || resubmit_told_us(r, hashed) > abandoned->said_us);
}

enum status replica_moot(enum status predicted) {
    bool is_over = predicted == STATUS_QUESTION_CLOSED || predicted == STATUS_SEALED || predicted == STATUS_OPENED ||
                   predicted == STATUS_FAMILY_CLOSED || predicted == STATUS_EXPIRED;
    return is_over || replica_was_said(predicted) ? predicted : STATUS_OK;
}

static enum status resubmit_judge(struct replica *r, const struct hashed_item *hashed) {
    const struct item *item = hashed->item;
    if (!item_is_lasting(item->kind)) return STATUS_STALE;
    /* A subject that exists now may be forgotten before the reports that follow are executed. */
    if (item->kind == ITEM_ASK && machine_ask_is_subject(r->machine, &item->ask)) return STATUS_OK;
    enum status status = replica_moot(replica_check_own(r, item, hashed->bytes));
    if (!resubmit_is_standing(r, item)) return status;
    if (resubmit_is_superseded(r, hashed)) return STATUS_DUPLICATE;
    return replica_was_said(status) ? STATUS_OK : status;
}

/* An array whose head is written last, once the count is known. */
struct resubmit_list {
    uint8_t *memory; /* room for the head, then the items */
    struct writer items;
    uint32_t count;
};

static struct resubmit_list list_at(uint8_t *memory, size_t bytes) {
    return (struct resubmit_list){memory, writer_of(memory + CBOR_HEAD_BYTES_MAX, bytes), 0};
}

static struct slice list_end(struct resubmit_list *list) {
    uint8_t head[CBOR_HEAD_BYTES_MAX];
    struct writer writer = writer_of(head, sizeof head);
    cbor_put_array(&writer, list->count);
    uint8_t *begin = list->memory + CBOR_HEAD_BYTES_MAX - writer.bytes;
    memcpy(begin, head, writer.bytes);
    CHECK(writer_status(&list->items) == STATUS_OK);
    return slice_of(begin, writer.bytes + list->items.bytes);
}

/* Advances `contents` to item `index` and returns its content, or an empty slice. */
static struct slice resubmit_content_of(struct frame_contents *contents, uint32_t index, bool *has_next,
                                        uint32_t *next, struct slice *content) {
    while (*has_next && *next < index) *has_next = frame_contents_next(contents, next, content) == STATUS_OK;
    return *has_next && *next == index ? *content : slice_of(NULL, 0);
}

/* A peer may return the batch with more contents than it left with, up to the limit without their heads. */
enum { KEPT_BYTES_MAX = FRAME_BYTES_MAX - BATCH_BYTES_MAX - 2 * CBOR_HEAD_BYTES_MAX };
_Static_assert(BATCH_CONTENT_BYTES_MAX + BATCH_ITEMS_MAX * CBOR_HEAD_BYTES_MAX <= KEPT_BYTES_MAX,
               "a batch fits the scratch");

static void say_again(struct replica *r, struct slice header_bytes, struct slice body, struct slice encoded) {
    struct resubmit_list items = list_at(r->scratch, BATCH_BYTES_MAX);
    struct resubmit_list kept = list_at(r->scratch + CBOR_HEAD_BYTES_MAX + BATCH_BYTES_MAX, KEPT_BYTES_MAX);
    struct frame_contents contents;
    struct item_cursor cursor;
    struct item item;
    struct hash hash;
    struct slice bytes, content;
    uint32_t next = 0;
    if (header_read(header_bytes, &r->chain, r->header, &hash) != STATUS_OK) return;
    if (seq_epoch(r->header->seq) < r->abandoned.first_epoch) return;
    if (items_open(body, r->header->count, &cursor) != STATUS_OK) return;
    bool has_next = frame_contents_open(encoded, &contents) == STATUS_OK &&
                    frame_contents_next(&contents, &next, &content) == STATUS_OK;
    struct replica_event moved = {
        .kind = EVENT_ITEM_MOVED, .seq = r->header->seq, .to_seq = lanes_tip(&r->lanes, r->self).seq + 1};
    r->is_saying_again = true;
    for (uint32_t i = 0; items_next(&cursor, &item, &bytes) == STATUS_OK; i++) {
        struct slice own = resubmit_content_of(&contents, i, &has_next, &next, &content);
        const struct hashed_item hashed = hashed_item_of(&item, bytes);
        moved.item = i;
        moved.to_item = items.count;
        moved.moved = &hashed;
        moved.status = resubmit_judge(r, &hashed);
        replica_event(r, &moved);
        if (moved.status != STATUS_OK) continue;
        own_remember(&r->own, &item, bytes);
        if (own.bytes > 0) {
            frame_content_put(&kept.items, items.count, own);
            kept.count++;
        }
        writer_put(&items.items, bytes.data, bytes.bytes);
        items.count++;
    }
    r->is_saying_again = false;
    if (items.count == 0) return;
    if (!r->abandoned.is_overtaken) r->abandoned.said_seq = moved.to_seq;
    r->abandoned.last_seq = moved.to_seq;
    replica_emit_batch(r, list_end(&items), items.count, list_end(&kept));
}

/* Detecting duplicates needs a current state. Up to n - q peers may lie about being ahead. */
static bool is_up_to_date(const struct replica *r) {
    uint64_t height = machine_height(r->machine);
    uint32_t ahead = 0;
    for (uint32_t m = 0; m < r->members; m++)
        ahead += m != r->self && r->known[m].height > height + HEIGHTS_ON_THE_WAY;
    return r->queue_count == 0 && ahead <= r->heads - r->quorum;
}

/* A member that replays an old renewal may have batches on hold from the life that it began, which only look abandoned. */
static bool resubmit_is_in_lane(const struct replica *r, const struct tip *tip) {
    return !lanes_skipped(&r->lanes, r->self, tip->seq) && lanes_holds(&r->lanes, r->self, tip->seq, &tip->hash);
}

bool replica_is_resubmitting(const struct replica *r) { return r->abandoned.count > 0; }

void replica_resubmit(struct replica *r) {
    struct abandoned *abandoned = &r->abandoned;
    if (abandoned->count == 0 || !is_up_to_date(r)) return;
    while (abandoned->count > 0 && replica_may_write(r) &&
           lanes_outstanding(&r->lanes, r->self) < LANE_OUTSTANDING_MAX / 2) {
        struct slice header, body, contents;
        const struct tip tip = abandoned->tips[0];
        bool is_in_lane = resubmit_is_in_lane(r, &tip); /* reads the ledger, which would end the slices below */
        enum status read =
            r->ports.storage.read_batch(r->ports.storage.context, &tip.hash, &header, &body, &contents);
        if (read == STATUS_CORRUPT) return; /* until it is mended (heal.c) */
        abandoned_drop_oldest(abandoned);
        if (read != STATUS_OK || is_in_lane) continue;
        say_again(r, header, body, contents);
        r->ports.storage.persist_resubmitted(r->ports.storage.context, &tip.hash);
        replica_defer_write(r);
    }
}
