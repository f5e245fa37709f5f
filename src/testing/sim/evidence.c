/* Checks that acknowledged evidence survives --accidents: an item on any member's disk is eventually executed. A
 * renewed lane resubmits items in new batches, so they are tracked by their bytes.
 *
 * A batch is sent, and its clients answered, once its author has persisted it. So any stored batch was
 * acknowledged. */
#include <stdlib.h>

#include "base/check.h"
#include "crypto/sha256.h"
#include "sim/hosts/hosts.h"
#include "sim/world.h"

/* --- sets of hashes, open addressing --- */

static struct hash *hash_set_slot(const struct hashes *set, const struct hash *hash) {
    uint64_t at;
    memcpy(&at, hash->bytes, sizeof at);
    while (!hash_is_zero(&set->slots[at % set->capacity]) && !hash_equal(&set->slots[at % set->capacity], hash)) at++;
    return &set->slots[at % set->capacity];
}

static void hash_set_grow(struct hashes *set) {
    struct hashes wider = {.capacity = set->capacity == 0 ? 1024 : 2 * set->capacity, .count = set->count};
    wider.slots = calloc(wider.capacity, sizeof *wider.slots);
    CHECK(wider.slots != NULL);
    for (size_t i = 0; i < set->capacity; i++)
        if (!hash_is_zero(&set->slots[i])) *hash_set_slot(&wider, &set->slots[i]) = set->slots[i];
    free(set->slots);
    *set = wider;
}

/* True if it is new. */
static bool hash_set_add(struct hashes *set, const struct hash *hash) {
    if (2 * set->count >= set->capacity) hash_set_grow(set);
    struct hash *slot = hash_set_slot(set, hash);
    if (!hash_is_zero(slot)) return false;
    *slot = *hash;
    set->count++;
    return true;
}

static bool hash_set_has(const struct hashes *set, const struct hash *hash) {
    return set->capacity > 0 && !hash_is_zero(hash_set_slot(set, hash));
}

/* --- items --- */

/* Levels, answers, proposals and the steps of a spot check expire and are not resubmitted. Whoever still owes a step sends it anew. */
static bool is_of_client(const struct item *item) {
    return item->kind != ITEM_LEVEL && item->kind != ITEM_ANSWER && item->kind != ITEM_RECONFIGURE &&
           item->kind != ITEM_CHECK;
}

/* Equal bytes from two members are two items. */
static void name_item(uint32_t author, struct slice bytes, struct hash *ret_name) {
    struct sha256 sha256;
    sha256_begin(&sha256);
    sha256_add(&sha256, &author, sizeof author);
    sha256_add(&sha256, bytes.data, bytes.bytes);
    sha256_end(&sha256, ret_name);
}

struct word {
    uint32_t author;
    struct item item;
    struct slice bytes;
    struct hash name;
};

typedef bool on_item(struct sim_member *body, const struct word *word);

/* Calls `on` for each client item in a batch on `body`'s disk. Stops and returns false as soon as `on` does. */
static bool each_item(struct sim_member *body, const struct hash *batch, on_item *on) {
    struct slice header_bytes, items, contents;
    struct header header;
    struct item_cursor cursor;
    struct word word;
    struct hash hash;
    if (body->storage.read_batch(body->disk, batch, &header_bytes, &items, &contents) != STATUS_OK) return true;
    enum status read = header_read(header_bytes, &body->sim->chain, &header, &hash);
    if (read == STATUS_OK) read = items_open(items, header.count, &cursor);
    CHECK(read == STATUS_OK);
    /* A removed member's unexecuted items are void. */
    if (!sim_counts(body->sim, header.member)) return true;
    if (seq_epoch(header.seq) < sim_newest_epoch(body->sim)->since[header.member]) return true;
    /* So are those under a replaced key, unless the owner holds them: other copies may come from a stolen key. */
    const uint8_t *key = body->sim->epochs[seq_epoch(header.seq)]->keys[header.member];
    bool is_replaced = memcmp(key, sim_newest_epoch(body->sim)->keys[header.member], KEY_BYTES) != 0;
    if (is_replaced && body->number != header.member && !hash_set_has(&body->sim->executed_batches, batch))
        return true;
    word.author = header.member;
    while (items_next(&cursor, &word.item, &word.bytes) == STATUS_OK) {
        if (!is_of_client(&word.item)) continue;
        /* A checker has one answer to a question in flight, so an abandoned one gives way to its later word. */
        const bool is_truth = word.item.kind == ITEM_TRUTH && !truth_is_draw(word.item.truth.value);
        name_item(word.author, is_truth ? slice_of(word.item.truth.question.bytes, QUESTION_ID_BYTES) : word.bytes,
                  &word.name);
        if (!on(body, &word)) return false;
    }
    return true;
}

static bool evidence_execute(struct sim_member *body, const struct word *word) {
    hash_set_add(&body->sim->executed_items, &word->name);
    return true;
}

/* Evidence on a standing question can't be traced: it expires, or is replaced while it awaits resubmission. */
static bool is_passing(const struct machine *machine, const struct item *item) {
    struct record_belief belief;
    uint64_t index;
    return item->kind == ITEM_TELL && machine_find_question(machine, &item->tell.question, &index) == STATUS_OK &&
           machine_belief_at(machine, index, &belief) == STATUS_OK && belief.about.lifetime_us > 0;
}

static struct hash evidence_key_of(const struct question_id *id) {
    struct hash key = {{0}};
    memcpy(key.bytes, id->bytes, QUESTION_ID_BYTES);
    return key;
}

/* Whether the report's question or subject has left the state, after it had ended or as a standing one. */
static bool evidence_is_bygone(const struct sim *sim, const struct item *item) {
    if (item->kind != ITEM_TELL && item->kind != ITEM_RETRACT) return false;
    const struct hash key = evidence_key_of(item->kind == ITEM_TELL ? &item->tell.question : &item->retract.question);
    return hash_set_has(&sim->bygone_questions, &key);
}

/* Whether the item is in the state, or can no longer count: its window closed in the meantime, or someone else asked
 * the same question. */
static bool evidence_is_settled(struct sim_member *body, const struct word *word) {
    if (hash_set_has(&body->sim->executed_items, &word->name)) return true;
    if (body->replica == NULL) return false;
    const struct machine *machine = replica_machine(body->replica);
    if (is_passing(machine, &word->item)) return true;
    enum status status = machine_check_item(machine, word->author, &word->item, word->bytes);
    sim_trace(body->sim, "m%u holds an unexecuted item of kind %d by m%u: %s", body->number, (int)word->item.kind,
              word->author, status_text(status));
    if (status == STATUS_UNKNOWN_QUESTION) return evidence_is_bygone(body->sim, &word->item);
    /* A report's own end may pass while its lane is closed. */
    if (word->item.kind == ITEM_TELL && word->item.tell.marks.until_us != 0 && status == STATUS_EXPIRED) return true;
    /* Its author had seen the topic adopted, so that has ended since. */
    if (status == STATUS_UNKNOWN_TOPIC) return true;
    /* A retraction has its way if the report is not in the state. */
    if (word->item.kind == ITEM_RETRACT && status == STATUS_UNKNOWN_OBSERVATION) return true;
    if (sim_owner_objects_again(body->sim, word->author, &word->item)) return true;
    return status == STATUS_DUPLICATE_OBSERVATION || status == STATUS_SEALED || status == STATUS_QUESTION_CLOSED ||
           status == STATUS_QUESTION_EXISTS;
}

/* --- hooks for the ports --- */

void sim_evidence_kept(const struct sim_member *body, uint32_t author, const struct hash *batch) {
    if (body->sim->config.accidents > 0 && !body->sim->liar[author]) hash_set_add(&body->sim->kept_batches, batch);
}

void sim_evidence_executed(struct sim_member *body, const struct hash *batch) {
    if (body->sim->config.accidents > 0 && hash_set_add(&body->sim->executed_batches, batch))
        each_item(body, batch, evidence_execute);
}

void sim_evidence_changed(struct sim_member *body, const struct machine_change *change) {
    const struct record_belief *belief = change->belief;
    const struct hash key = evidence_key_of(&belief->question);
    if (body->sim->config.accidents == 0 || !change->question.is_forgotten) return;
    if (record_belief_is_open(belief) && belief->about.lifetime_us == 0 && !record_is_ownerless(belief)) return;
    hash_set_add(&body->sim->bygone_questions, &key);
}

bool sim_evidence_is_whole(struct sim *sim, uint32_t *ret_member) {
    for (size_t i = 0; i < sim->kept_batches.capacity; i++) {
        const struct hash *batch = &sim->kept_batches.slots[i];
        if (hash_is_zero(batch) || hash_set_has(&sim->executed_batches, batch)) continue;
        for (uint32_t m = 0; m < sim->config.members; m++) {
            *ret_member = m;
            if (sim_counts(sim, m) && !each_item(&sim->members[m], batch, evidence_is_settled)) return false;
        }
    }
    return true;
}

void sim_evidence_close(struct sim *sim) {
    free(sim->kept_batches.slots);
    free(sim->executed_batches.slots);
    free(sim->executed_items.slots);
    free(sim->bygone_questions.slots);
}
