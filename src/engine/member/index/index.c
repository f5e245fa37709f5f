/* Opening the index, and handing the member's events to its parts (index/index.h). */
#include "index/index.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"
#include "base/rules.h"
#include "index/assets.h"
#include "index/timeline.h"

enum { INDEX_MESSAGE_BYTES = 256 };

/* The member. */

struct replica *index_replica(const struct index *index) {
    return index->source.replica(index->source.context);
}

const struct machine *index_machine(const struct index *index) { return replica_machine(index_replica(index)); }

void index_log(const struct index *index, enum index_log_level level, const char *format, ...) {
    char message[INDEX_MESSAGE_BYTES];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(message, sizeof message, format, arguments);
    va_end(arguments);
    if (index->source.log != NULL) index->source.log(index->source.context, level, message);
}

struct replica_time index_now(const struct index *index) {
    struct replica_time now;
    index->source.now(index->source.context, &now);
    return now;
}

bool index_has_room(const struct index *index) {
    return index->source.has_room == NULL || index->source.has_room(index->source.context);
}

enum status index_read_batch(const struct index *index, uint32_t member, uint64_t seq,
                             struct replica_batch *ret_batch, struct header *ret_header) {
    struct hash hash;
    TRY(replica_batch(index_replica(index), member, seq, ret_batch));
    return header_read(ret_batch->header, machine_chain(index_machine(index)), ret_header, &hash);
}

/* Look-ups. */

static void index_prefer_sealed(struct index *index, struct index_question *question) {
    struct index_question sealed;
    if (ended_is_once(&question->belief) && follow_has_ended(index) &&
        ended_get_first(&index->store, &question->belief, question->verdict_leaf, index->record, &sealed))
        *question = sealed;
}

static bool index_look_outside_log(struct index *index, const struct question_id *id,
                                   struct index_question *ret_question) {
    const struct machine *machine = index_machine(index);
    uint64_t at;
    if (machine_find_question(machine, id, &at) == STATUS_OK) {
        struct machine_question question = machine_glance(machine, at);
        MUST(machine_belief_at(machine, at, &ret_question->belief));
        ret_question->number = (int64_t)question.number;
        ret_question->verdict_leaf = question.verdict_leaf;
        ret_question->is_own = question.asker == index->self;
        ret_question->ended_us = question.ended_us;
        index_prefer_sealed(index, ret_question);
        return true;
    }
    return follow_has_ended(index) && ended_get(&index->store, id, index->record, ret_question);
}

/* The state's record lacked the docket's entry. */
static enum status index_read_case(struct index *index, const struct question_id *id,
                                   struct index_question *ret_question) {
    struct writer copy = writer_of(index->record, sizeof index->record);
    struct sealed_case sealed;
    enum record_kind kind;
    struct slice bytes;
    if (!sealed_find(&index->sealed, id, &sealed)) return STATUS_NOT_FOUND;
    TRY(index->source.leaf(index->source.context, sealed.leaf, &bytes));
    writer_put(&copy, bytes.data, bytes.bytes);
    TRY(record_belief_read(writer_slice(&copy), &kind, &ret_question->belief));
    ret_question->belief.later = (struct later_fields){0};
    ret_question->number = sealed.number;
    ret_question->verdict_leaf = sealed.leaf;
    ret_question->is_own = false;
    ret_question->ended_us = ret_question->belief.verdict_time_us;
    return STATUS_OK;
}

/* A sealed case comes before a later round with its id. STATUS_NOT_FOUND, or the ledger's errors. */
static enum status index_read(struct index *index, const struct question_id *id,
                              struct index_question *ret_question) {
    bool is_found = index_look_outside_log(index, id, ret_question);
    if (is_found && !record_belief_is_round(&ret_question->belief)) return STATUS_OK;
    enum status status = index_read_case(index, id, ret_question);
    return is_found && status == STATUS_NOT_FOUND ? STATUS_OK : status;
}

bool index_look(struct index *index, const struct question_id *id, struct index_question *ret_question) {
    return index_read(index, id, ret_question) == STATUS_OK;
}

bool index_look_number(struct index *index, const struct question_id *id, int64_t *ret_number) {
    struct index_question question;
    struct sealed_case sealed;
    bool is_sealed = sealed_find(&index->sealed, id, &sealed);
    if (!is_sealed && !index_look_outside_log(index, id, &question)) return false;
    *ret_number = is_sealed ? sealed.number : question.number;
    return true;
}

/* Before rules 5 nothing leaves the state. */
static bool index_is_sure(const struct index *index) {
    return follow_is_whole(index) || machine_roster(index_machine(index))->rules < RULES_FORGETTING;
}

bool index_lacks_past(struct index *index) {
    struct slice leaf;
    struct checkpoint checkpoint;
    const struct store_position *position = &index->store.position;
    machine_checkpoint(index_machine(index), &checkpoint);
    if (machine_roster(index_machine(index))->rules < RULES_FORGETTING) return false;
    return position->lacked_leaves > 0 || position->kept_from > 0 ||
           (checkpoint.size > LOG_GAP_FLOOR &&
            index->source.leaf(index->source.context, LOG_GAP_FLOOR, &leaf) == STATUS_NOT_FOUND);
}

enum status index_find(struct index *index, const struct question_id *id, struct index_question *ret_question) {
    enum status status = index_read(index, id, ret_question);
    if (status != STATUS_NOT_FOUND) return status == STATUS_OK ? STATUS_OK : STATUS_UNAVAILABLE;
    return index_is_sure(index) ? STATUS_UNKNOWN_QUESTION : STATUS_BUSY;
}

enum status index_find_verdict(struct index *index, const struct question_id *id, uint64_t *ret_leaf) {
    struct index_question question;
    TRY(index_find(index, id, &question));
    if (!ended_is_final(&question.belief) || question.verdict_leaf == 0) return STATUS_TOO_EARLY;
    *ret_leaf = question.verdict_leaf;
    return STATUS_OK;
}

enum status index_find_family(struct index *index, struct slice name, struct machine_family *ret_family) {
    const struct machine *machine = index_machine(index);
    struct record_calibration record;
    struct slice bytes;
    uint64_t leaf;
    uint32_t at;
    if (machine_find_family(machine, name, &at) == STATUS_OK) return machine_family_at(machine, at, ret_family);
    if (!ended_get_family(&index->store, name, &leaf))
        return index_is_sure(index) ? STATUS_UNKNOWN_FAMILY : STATUS_BUSY;
    enum status status = index->source.leaf(index->source.context, leaf, &bytes);
    TRY(status == STATUS_NOT_FOUND ? STATUS_UNKNOWN_FAMILY : status);
    TRY(record_calibration_read(bytes, &record));
    *ret_family = (struct machine_family){.name = record.family,
                                          .owner = MEMBERS_MAX,
                                          .hypotheses = record.labels,
                                          .questions = record.questions,
                                          .leaf = leaf,
                                          .record = bytes};
    return STATUS_OK;
}

bool index_next_prefix(const struct index *index, bool is_ipv6, unsigned *bits) {
    const bool *has = index->store.position.has_prefix[is_ipv6], *last = memrchr(has, true, *bits);
    bool is_unsure = index->store.position.height == STORE_NO_HEIGHT;
    if (is_unsure ? *bits == 0 : last == NULL) return false;
    *bits = is_unsure ? *bits - 1 : (unsigned)(last - has);
    return true;
}

/* Provisional verdicts. A member starts from a certified snapshot, so the replay brings them all. */

static bool index_is_lower_leaf(const void *a, const void *b) { return *(const uint64_t *)a < *(const uint64_t *)b; }

static void index_note_verdict(struct index *index, const struct machine_change *change) {
    uint64_t leaf = change->question.verdict_leaf;
    if (!ended_is_final(change->belief) || leaf == 0 || leaf < index->uncovered_from) return;
    priority_push(&index->provisional, &leaf);
    index->uncovered_from = leaf + 1;
}

static void index_note_certified(struct index *index) {
    struct checkpoint certified;
    struct checkpoint_signature signatures[MEMBERS_MAX];
    uint32_t signers;
    if (replica_certified(index_replica(index), &certified, signatures, &signers) != STATUS_OK) return;
    index->uncovered_from = num_max_u64(index->uncovered_from, certified.size);
    for (uint64_t leaf;
         index->provisional.count > 0 && index_is_lower_leaf(priority_top(&index->provisional), &certified.size);)
        priority_pop(&index->provisional, &leaf);
    if (index->provisional.count == 0) priority_free(&index->provisional);
}

uint64_t index_count_provisional(const struct index *index) { return index->provisional.count; }

/* Opening and closing. */

struct index *index_open(const struct index_source *source, const char *directory) {
    struct index *index = calloc(1, sizeof *index);
    CHECK(index != NULL);
    index->source = *source;
    index->self = source->self;
    index->catalog.store = &index->store;
    index->sealed.catalog = &index->catalog;
    index->provisional = (struct priority_queue){.entry_bytes = sizeof(uint64_t), .is_above = index_is_lower_leaf};
    sidecar_init(&index->timeline, &timeline_layout, directory);
    sidecar_init(&index->publisher.collection, &collection_layout, directory);
    struct replica_time now = index_now(index);
    follow_open(index, store_open(&index->store, directory, &source->chain, source->self, now.wall_us - now.mono_us));
    return index;
}

uint64_t index_height(const struct index *index) { return index->follower.heard; }

static void index_note_durable(struct index *index) {
    struct replica_status status;
    replica_status(index_replica(index), &status);
    index->durable_height = status.checkpoint.height;
    index->certified_height = status.certified_height;
}

void index_start(struct index *index) {
    index->is_started = true;
    index_note_durable(index);
    index_note_certified(index);
    follow_start(index);
    publisher_start(index);
    remember_recall(index);
    recall_start(index);
}

void index_close(struct index *index) {
    if (index == NULL) return;
    follow_close(index);
    store_close(&index->store);
    priority_free(&index->provisional);
    sieve_free(&index->catalog.sieve);
    mentions_free(&index->mentions);
    moves_free(&index->moves);
    pruning_free(&index->pruning);
    filter_free(&index->filter);
    trimming_free(&index->publisher.trimming);
    sidecar_free(&index->timeline);
    sidecar_free(&index->publisher.collection);
    dedup_free(&index->dedup);
    recall_free(index);
    remember_free(index);
    free(index);
}

void index_drop_caches(struct index *index) {
    index->recall.passing_left = 0;
    sidecar_drop_cache(&index->store.file);
    sidecar_drop_cache(&index->timeline);
    sidecar_drop_cache(&index->publisher.collection);
}

uint64_t index_used_bytes(struct index *index) {
    return sidecar_used_bytes(&index->store.file) + sidecar_used_bytes(&index->timeline) +
           sidecar_used_bytes(&index->publisher.collection);
}

/* Events and background work. */

/* Refusals in replayed blocks are in the ledger's notes already, but those name only the newest few of a question. */
void index_on_event(struct index *index, const struct replica_event *event) {
    if (event->kind == EVENT_BELIEF) {
        follow_note(index, event->change, event->height);
        index_note_verdict(index, event->change);
        if (follow_hears(index, event->height)) moves_note(&index->moves, event->change);
    }
    if (event->kind == EVENT_EXECUTED) follow_executed(index, event->height);
    const bool is_own_refusal = event->kind == EVENT_REFUSED && event->member == index->self;
    if (is_own_refusal) dedup_refused(&index->dedup, (struct dedup_place){event->seq, event->item});
    if (!index->is_started) return;
    if (event->kind == EVENT_EXECUTED) remember_executed(index, event->height);
    if (is_own_refusal) remember_refused(index, event);
    recall_on_event(index, event);
    if (event->kind == EVENT_CERTIFIED) index_note_certified(index);
}

void index_on_executed(struct index *index, uint32_t member, uint64_t seq, const struct item *items, uint32_t count) {
    if (follow_hears(index, machine_height(index_machine(index))))
        mentions_note(&index->mentions, (struct store_lane_place){member, seq}, items, count);
    if (member == index->self && index->heard_from == 0) index->heard_from = seq;
    if (index->is_started && member == index->self) recall_executed(index, seq, items, count);
}

void index_committed(struct index *index) {
    index_note_durable(index);
    follow_commit(index);
}

bool index_is_due(const struct index *index) {
    return follow_is_due(index) || !recall_is_whole(index) || !index->publisher.has_stepped ||
           index->publisher.passes < index->publisher.passes_wanted;
}

void index_flush_timeline(struct index *index) {
    if (timeline_flush(&index->timeline))
        index_log(index, INDEX_LOG_WARNING, "%s is damaged: charts start again", timeline_layout.file);
    index->flushed_us = index_now(index).mono_us;
    index->flushed_changes = sidecar_changes(&index->timeline);
}

bool index_step(struct index *index) {
    bool has_failed = index->timeline.error != SQLITE_OK;
    int64_t changes = has_failed ? INT64_MAX : sidecar_changes(&index->timeline) - index->flushed_changes;
    if (sidecar_is_commit_due(changes, index_now(index).mono_us - index->flushed_us)) index_flush_timeline(index);
    if (follow_is_due(index)) follow_step(index);
    bool is_more = pruning_step(index);
    is_more |= index_has_room(index) && timeline_step(&index->timeline);
    is_more |= index_has_room(index) && sidecar_merge(&index->store.file);
    is_more |= follow_read_past(index);
    is_more |= mentions_read_old(index);
    is_more |= assets_step(index);
    is_more |= recall_step(index);
    is_more |= publisher_step(index);
    follow_commit(index);
    return is_more || follow_is_due(index);
}
