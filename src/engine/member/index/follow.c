/* Queues, writes and rebuilds the rows of index.db (index/follow.h). */
#include "index/follow.h"

#include <inttypes.h>
#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"
#include "base/rules.h"
#include "index/docket_search.h"
#include "index/index.h"
#include "index/timeline.h"
#include "machine/juries/case_lifetime.h"
#include "machine/topic_reads.h"
#include "subject/subject.h"

/* Questions in one portion: a few milliseconds. Under load a portion grows with what came since the last one, and in
 * the end with the queue, which bounds that. */
enum { FOLLOW_PORTION = 512, FOLLOW_PORTION_BUSY = 4096, FOLLOW_QUEUE_SHARE = 64 };
/* Questions that are looked up side by side. */
enum { FOLLOW_GROUP = 32 };
/* Unless a reader waits, changes are collected for this long, or until there are this many. The more there are, the more
 * of them share a page of the file. */
enum { FOLLOW_EVERY_US = 4000000, FOLLOW_COLLECTED_MAX = 1 << 17 };
/* Rows of all tables in one transaction, which bounds the pause of its commit. */
enum { FOLLOW_COMMIT_CHANGES = 8192 };
/* A small index is rebuilt before the first request. */
enum { FOLLOW_PORTIONS_AT_START = 16 };
/* Questions that are known from the log alone are numbered by their leaves, before all others. */
#define FOLLOW_FIRST_FROM_LOG (-(INT64_C(1) << 46))

/* A question whose row has to be brought up to date. */
struct follow_change {
    int64_t number;
    struct question_id id;
};

static bool follow_is_earlier(const void *first, const void *second) {
    const struct follow_change *a = first, *b = second;
    return a->number < b->number;
}

static void follow_note_prefix(struct index *index, const struct record_belief *belief) {
    struct slice text = belief->about.subject;
    struct subject network;
    if (list_place_of(belief) == LIST_ABSENT || memchr(text.data, '/', text.bytes) == NULL) return;
    const char *slash = subject_read(SUBJECT_NETWORK, text, &network) ? strchr(network.text, '/') : NULL;
    unsigned long bits = slash != NULL ? strtoul(slash + 1, NULL, 10) : STORE_PREFIX_BITS;
    if (bits < STORE_PREFIX_BITS) index->store.position.has_prefix[strchr(network.text, ':') != NULL][bits] = true;
}

static bool follow_is_of_list(const struct record_belief *belief) {
    return belief->topic.bytes > 0 && belief->mode == MODE_POOL;
}

static bool follow_defers(const struct index *index, const struct record_belief *belief) {
    return index->store.position.lists == STORE_LISTS_DEFERRED && follow_is_of_list(belief);
}

uint64_t follow_count_deferred(const struct index *index) {
    struct machine_topic topic;
    uint64_t count = 0;
    if (index->store.position.lists != STORE_LISTS_DEFERRED) return 0;
    for (struct slice name = {0}; machine_topic_next(index_machine(index), name, &topic); name = topic.record.name)
        count += topic_is_list(&topic.record.terms) ? topic.subjects : 0;
    return count;
}

/* Writing rows. */

bool follow_has_ended(struct index *index) {
    struct follower *follower = &index->follower;
    if (follower->knows_ended) return follower->has_ended;
    sqlite3_stmt *oldest = STORE_BIND(&index->store, STORE_ENDED_OLDEST, INT64_MAX);
    follower->has_ended = store_step(&index->store, oldest);
    follower->knows_ended = true;
    (void)sqlite3_reset(oldest);
    return follower->has_ended;
}

static void follow_supersede(struct index *index, const struct question_id *id, int64_t number, bool is_listed) {
    if (follow_has_ended(index)) ended_supersede(&index->catalog, id, number, is_listed);
    if (is_listed) sealed_forget(&index->sealed, id, number);
}

static void follow_add_row(struct index *index, const struct catalog_row *row, const struct record_belief *belief) {
    follow_supersede(index, &row->id, row->number, belief->mode == MODE_POOL);
    catalog_replace(&index->catalog, NULL, row);
}

/* False if the question is gone. */
static bool follow_look(struct index *index, const struct follow_change *change,
                        struct index_question *ret_question) {
    return index_look(index, &change->id, ret_question) && ret_question->number == change->number;
}

static bool follow_refresh(void *context, struct catalog_row *row) {
    struct index_question question;
    if (!follow_look(context, &(struct follow_change){row->number, row->id}, &question)) return false;
    catalog_describe(&question.belief, question.is_own, row);
    return true;
}

static void follow_write(struct index *index, const struct follow_change *change) {
    struct index_question question;
    struct catalog_row old, row;
    struct sealed_case sealed;
    bool is_known = catalog_get(&index->catalog, change->number, &old);
    if (!follow_look(index, change, &question)) {
        bool lacks_leaf = sealed_find(&index->sealed, &change->id, &sealed) && sealed.number == change->number;
        if (is_known && !lacks_leaf) catalog_replace(&index->catalog, &old, NULL);
        return;
    }
    row.number = change->number;
    catalog_describe(&question.belief, question.is_own, &row);
    follow_note_prefix(index, &question.belief);
    if (is_known)
        catalog_replace(&index->catalog, &old, &row);
    else
        follow_add_row(index, &row, &question.belief);
}

/* Under older rules a member may go back to a release that looks for cases in index/ended.h. */
static bool follow_is_sealed_case(const struct index *index, const struct record_belief *belief) {
    return record_belief_is_case(belief) && belief->is_closed &&
           machine_roster(index_machine(index))->rules >= RULES_DOCKETS;
}

/* It is not queued, since its record would then have to be read from the log. */
static void follow_write_case(struct index *index, const struct record_belief *belief, struct sealed_case sealed,
                              bool has_left) {
    struct catalog_row old, row;
    row.number = sealed.number;
    catalog_describe(belief, false, &row);
    catalog_replace(&index->catalog, catalog_get(&index->catalog, row.number, &old) ? &old : NULL, &row);
    if (has_left) sealed_put(&index->sealed, &row, sealed.leaf);
}

/* Hearing of blocks. */

bool follow_hears(const struct index *index, uint64_t height) { return height - 1 == index->follower.heard; }

/* A family leaves the state with the first of its questions. */
static void follow_note_family(struct index *index, struct slice name) {
    struct machine_family family;
    uint32_t at;
    if (name.bytes == 0 || machine_find_family(index_machine(index), name, &at) != STATUS_OK) return;
    MUST(machine_family_at(index_machine(index), at, &family));
    ended_put_family(&index->store, family.leaf, family.record);
}

static void follow_keep_ended(struct index *index, const struct machine_question *question,
                              const struct record_belief *belief) {
    ended_put(&index->catalog, &(struct index_question){(int64_t)question->number, question->verdict_leaf,
                                                        question->asker == index->self, question->ended_us, *belief});
    index->follower.knows_ended = index->follower.has_ended = true;
}

/* A round with the id of one that was sealed before. It gets no row, and is not kept. */
static bool follow_is_hidden(struct index *index, const struct machine_change *change) {
    struct index_question sealed;
    struct sealed_case first;
    if (record_belief_is_round(change->belief) && sealed_find(&index->sealed, &change->belief->question, &first))
        return first.number != (int64_t)change->question.number || !change->belief->is_closed;
    return ended_is_once(change->belief) && follow_has_ended(index) &&
           ended_get_first(&index->store, change->belief, change->question.verdict_leaf, index->record, &sealed);
}

/* Most reports on a list's subject, or a case, leave its verdict alone. New rules may move a question into a topic. */
static bool follow_spares_row(const struct index *index, int64_t number, const struct record_belief *belief) {
    return (follow_is_of_list(belief) || record_belief_is_case(belief)) && belief->verdict_height < belief->height &&
           index->follower.rules == machine_roster(index_machine(index))->rules &&
           !catalog_minds_fickle(&index->catalog, number);
}

/* Does what the coming or going of its row would do to others. */
static void follow_note_deferred(struct index *index, const struct question_id *id, int64_t number, bool is_gone) {
    index->store.position.unswept_rows += is_gone;
    if (is_gone || number < index->follower.newest) return;
    index->follower.newest = number;
    follow_supersede(index, id, number, true);
}

static void follow_note_row(struct index *index, const struct machine_change *change, bool is_gone) {
    const struct record_belief *belief = change->belief;
    struct catalog_row row;
    row.number = (int64_t)change->question.number;
    if (follow_defers(index, belief)) {
        follow_note_deferred(index, &belief->question, row.number, is_gone);
    } else if (!is_gone && row.number > catalog_last(&index->catalog)) {
        catalog_describe(belief, change->question.asker == index->self, &row);
        follow_add_row(index, &row, belief);
    } else if (is_gone || !follow_spares_row(index, row.number, belief)) {
        priority_push(&index->follower.filling, &(struct follow_change){row.number, belief->question});
        index->follower.queued++;
    }
}

/* A round is kept as soon as it is sealed, so that a series has all of its own in one place. A calibrated jury has its docket for
 * that, so its cases are written only once, as they leave the state. */
static bool follow_keeps_at_once(const struct record_belief *belief) {
    return record_belief_is_round(belief) && !record_belief_is_case(belief);
}

void follow_note(struct index *index, const struct machine_change *change, uint64_t height) {
    const struct machine_question *question = &change->question;
    const struct record_belief *belief = change->belief;
    if (!follow_hears(index, height)) return;
    bool is_hidden = follow_is_hidden(index, change), is_gone = question->is_forgotten || is_hidden;
    if (!is_gone && index->follower.has_room && !record_belief_is_case(belief))
        timeline_add(&index->timeline, question->number, belief, machine_time_us(index_machine(index)));
    (record_belief_is_case(belief) ? mentions_case_changed : mentions_changed)(index, &belief->question,
                                                                               (int64_t)question->number);
    if (!is_hidden && follow_is_sealed_case(index, belief) && question->verdict_leaf > 0) {
        follow_write_case(index, belief, (struct sealed_case){(int64_t)question->number, question->verdict_leaf},
                          is_gone);
        return;
    }
    follow_note_row(index, change, is_gone);
    if (!is_gone) pruning_spare(&index->pruning, (int64_t)question->number);
    follow_note_prefix(index, belief);
    if (question->is_forgotten) follow_note_family(index, belief->family);
    if (is_hidden) return;
    if ((question->is_forgotten || follow_keeps_at_once(belief)) && ended_is_final(belief) &&
        question->verdict_leaf > 0)
        follow_keep_ended(index, question, belief);
    else if (question->is_forgotten && belief->verdict_height > 0)
        index->store.position.forgotten_height = height;
}

void follow_executed(struct index *index, uint64_t height) {
    struct follower *follower = &index->follower;
    follower->rules = machine_roster(index_machine(index))->rules;
    follower->knows_ended = false;
    mentions_end_block(index);
    moves_end_block(&index->moves, &index->store, machine_time_us(index_machine(index)), height);
    if (height > follower->heard) follower->heard = follow_hears(index, height) ? height : STORE_NO_HEIGHT;
}

/* The queue. */

static void follow_begin_drain(struct index *index) {
    struct follower *follower = &index->follower;
    struct priority_queue empty = follower->draining;
    follower->draining = follower->filling;
    follower->filling = empty;
    follower->draining_height = follower->heard;
    follower->is_draining = true;
    follower->drained_us = index_now(index).mono_us;
}

static void follow_write_group(struct index *index) {
    struct priority_queue *queue = &index->follower.draining;
    struct follow_change changes[FOLLOW_GROUP];
    struct question_id ids[FOLLOW_GROUP];
    size_t count = 0;
    for (size_t i = 0; i < FOLLOW_GROUP && queue->count > 0; i++) {
        priority_pop(queue, &changes[count]);
        ids[count] = changes[count].id;
        count += count == 0 || changes[count].number != changes[count - 1].number;
    }
    machine_foresee_subjects(index_machine(index), ids, count);
    for (size_t i = 0; i < count; i++) follow_write(index, &changes[i]);
}

static void follow_drain(struct index *index) {
    struct follower *follower = &index->follower;
    struct priority_queue *queue = &follower->draining;
    size_t portion = num_max_u64(num_min_size(follower->queued, FOLLOW_PORTION_BUSY), FOLLOW_PORTION);
    portion = num_max_u64(portion, follower->filling.count / FOLLOW_QUEUE_SHARE);
    follower->queued = 0;
    follower->knows_ended = false;
    for (size_t done = 0; done < portion && queue->count > 0; done += FOLLOW_GROUP) follow_write_group(index);
    if (queue->count > 0) return;
    priority_free(queue);
    follower->is_draining = false;
    index->store.position.height = follower->draining_height;
    if (index->store.position.lists == STORE_LISTS_LOADING && !follower->is_loading)
        index->store.position.lists = STORE_LISTS_INDEXED;
}

/* Rebuilding. */

/* A file that fails while it is being rebuilt would fail again. */
static void follow_rebuild(struct index *index, const char *objection) {
    struct follower *follower = &index->follower;
    const struct machine *machine = index_machine(index);
    struct checkpoint checkpoint;
    bool is_in_memory = follower->is_rebuilding || !index_has_room(index);
    machine_checkpoint(machine, &checkpoint);
    if (checkpoint.height > 0 || is_in_memory || strcmp(objection, STORE_MISSING) != 0)
        index_log(index, INDEX_LOG_WARNING, STORE_FILE " %s: rebuilding it %s", objection,
                  is_in_memory ? "in memory, until the next start" : "from the ledger");
    store_renew(&index->store, is_in_memory);
    if (index->pruning.stage != PRUNING_IDLE) pruning_sweep(index);
    catalog_begin(&index->catalog);
    index->mentions = (struct mentions){0};
    index->store.position.moves_since_us = checkpoint.height > 0 ? machine_time_us(machine) + 1 : 0;
    if (machine_roster(machine)->rules >= RULES_FORGETTING) {
        index->store.position.unread_leaves = checkpoint.size;
        index->store.position.forgotten_height = checkpoint.height;
    } else {
        index->store.position.lists = STORE_LISTS_INDEXED; /* new rules will move questions with rows into a list */
    }
    priority_free(&follower->filling);
    priority_free(&follower->draining);
    *follower = (struct follower){.heard = checkpoint.height,
                                  .filling = follower->filling,
                                  .draining = follower->draining,
                                  .is_rebuilding = true,
                                  .is_loading = true,
                                  .asked_left = machine_questions_count(machine),
                                  .has_room = true,
                                  .committed_height = STORE_NO_HEIGHT};
    follow_begin_drain(index);
}

/* Asked questions are taken from the last position down, since a deletion can only move one to a lower position. */
static bool follow_load_next(struct index *index, uint64_t *ret_at) {
    struct follower *follower = &index->follower;
    const struct machine *machine = index_machine(index);
    follower->asked_left = num_min_u64(follower->asked_left, machine_questions_count(machine));
    if (follower->asked_left > 0) {
        *ret_at = --follower->asked_left;
        return true;
    }
    if (!machine_subject_next(machine, follower->has_after ? &follower->after : NULL, ret_at)) return false;
    follower->after = machine_subject(machine, *ret_at).id;
    follower->has_after = true;
    return true;
}

static void follow_load(struct index *index) {
    const struct machine *machine = index_machine(index);
    struct follower *follower = &index->follower;
    struct record_belief belief;
    uint64_t at;
    for (unsigned i = 0; i < 2 * FOLLOW_PORTION && follower->is_loading; i++) {
        follower->is_loading = follow_load_next(index, &at);
        if (!follower->is_loading || machine_belief_at(machine, at, &belief) != STATUS_OK) continue;
        follow_note_prefix(index, &belief);
        if (follow_defers(index, &belief)) continue;
        if (index->store.position.lists == STORE_LISTS_LOADING && !follow_is_of_list(&belief)) continue;
        struct machine_question question = machine_glance(machine, at);
        if (follow_keeps_at_once(&belief) && belief.is_closed) follow_keep_ended(index, &question, &belief);
        priority_push(&follower->draining, &(struct follow_change){(int64_t)question.number, belief.question});
    }
}

/* The rest of the index is whole, and is kept. Searches wait until the rows are there. */
static void follow_load_lists(struct index *index) {
    struct follower *follower = &index->follower;
    index->store.position.lists = STORE_LISTS_LOADING;
    if (!follower->is_draining) follow_begin_drain(index);
    follower->is_loading = true;
    follower->has_after = false;
}

/* False if the log lacks this leaf. A block's last leaf is its state. */
static bool follow_read_leaf(struct index *index, uint64_t leaf) {
    struct store_position *position = &index->store.position;
    struct index_question ended = {
        .number = FOLLOW_FIRST_FROM_LOG + (int64_t)leaf, .verdict_leaf = leaf, .ended_us = position->unread_time_us};
    struct record_state state;
    struct index_question known;
    enum record_kind kind;
    struct slice bytes;
    enum status status = index->source.leaf(index->source.context, leaf, &bytes);
    if (status == STATUS_NOT_FOUND) {
        position->lacked_leaves = leaf < LOG_GAP_FLOOR ? 0 : leaf + 1;
        return false;
    }
    if (status != STATUS_OK) {
        index_log(index, INDEX_LOG_WARNING,
                  STORE_FILE " lacks leaf %" PRIu64 " of the log (%s): remove the file once the ledger is repaired",
                  leaf, status_text(status));
        return true;
    }
    if (record_state_read(bytes, &state) == STATUS_OK) {
        position->unread_time_us = state.time_us;
        return true;
    }
    uint8_t record[RECORD_BELIEF_BYTES_MAX]; /* index_look may read another leaf */
    struct writer copy = writer_of(record, sizeof record);
    writer_put(&copy, bytes.data, bytes.bytes);
    if (record_belief_read(writer_slice(&copy), &kind, &ended.belief) != STATUS_OK) {
        ended_put_family(&index->store, leaf, bytes);
        return true;
    }
    if (!ended_is_final(&ended.belief)) return true;
    if (ended.belief.height < position->kept_from &&
        !case_is_alive(index_machine(index), &ended.belief, machine_time_us(index_machine(index))))
        return true;
    if (index_look(index, &ended.belief.question, &known) &&
        (!ended_is_once(&known.belief) || (!record_belief_is_open(&known.belief) && known.verdict_leaf <= leaf)))
        return true;
    sealed_forget(&index->sealed, &ended.belief.question, INT64_MAX);
    if (follow_is_sealed_case(index, &ended.belief)) {
        follow_supersede(index, &ended.belief.question, INT64_MAX, true);
        follow_write_case(index, &ended.belief, (struct sealed_case){ended.number, leaf}, true);
        return true;
    }
    ended_put(&index->catalog, &ended);
    index->follower.knows_ended = false;
    follow_write(index, &(struct follow_change){ended.number, ended.belief.question});
    return true;
}

/* Pruning leaves single verdicts behind a gap. Returns the end of what is still to be read. */
static uint64_t follow_skip_gap(struct index *index, uint64_t leaf) {
    const struct index_source *log = &index->source;
    uint64_t before = 0;
    if (index->store.position.kept_from == 0 || log->leaf_before == NULL ||
        log->leaf_before(log->context, leaf, &before) != STATUS_OK || before < LOG_GAP_FLOOR)
        return 0;
    return before + 1;
}

/* From the newest leaf back, so that the last use of an id is found first. Only a round gives way to an earlier one. */
static void follow_read_log(struct index *index) {
    struct store_position *position = &index->store.position;
    uint64_t *unread = &position->unread_leaves;
    for (unsigned i = 0; *unread > 0 && i < FOLLOW_PORTION; i++) {
        const uint64_t first_gap = position->lacked_leaves;
        if (!follow_read_leaf(index, --*unread)) *unread = follow_skip_gap(index, *unread);
        if (first_gap > 0 && position->kept_from > 0) position->lacked_leaves = first_gap;
    }
    /* A case behind the gap shows that this member has made the gap itself, and has spared what it needs. */
    if (*unread == 0 && position->kept_from > 0 && sealed_has_before(&index->sealed, position->lacked_leaves))
        position->lacked_leaves = 0;
}

bool follow_lacks_cases(struct index *index) {
    const struct machine *machine = index_machine(index);
    if (index->store.position.lacked_leaves == 0 || !follow_is_whole(index)) return false;
    for (struct machine_topic topic = {0}; machine_topic_next(machine, topic.record.name, &topic);) {
        uint64_t lacked = 0;
        if (case_horizon_us(&topic.record, machine_time_us(machine)) <= index->store.position.unread_time_us &&
            docket_count_before(&index->source, machine_docket(machine, topic.record.name), 0, 0, &lacked) ==
                STATUS_OK &&
            lacked > 0)
            return true;
    }
    return false;
}

/* Readers don't wait for this, since the leaves may take long to come, or never do. */
bool follow_read_past(struct index *index) {
    uint64_t *lacked = &index->store.position.lacked_leaves, before = *lacked;
    if (*lacked == 0 || !follow_is_whole(index) || !index_has_room(index)) return false;
    for (unsigned i = 0; *lacked > 0 && i < FOLLOW_PORTION; i++)
        if (!follow_read_leaf(index, --*lacked)) break;
    if (*lacked == before) return false;
    index->follower.is_dirty = true;
    if (*lacked == 0) publisher_start_over(index);
    return true;
}

bool follow_is_whole(const struct index *index) {
    const struct store_position *position = &index->store.position;
    return position->height != STORE_NO_HEIGHT && position->unread_leaves == 0 &&
           store_failure(&index->store) == NULL;
}

static void follow_end_rebuild(struct index *index) {
    index->follower.is_rebuilding = false;
    if (index->store.position.height == 0) return;
    index_log(index, INDEX_LOG_INFO, STORE_FILE " is rebuilt up to height %" PRIu64, index->store.position.height);
    pruning_sweep(index);
}

/* Steps. */

/* A restart replays only the blocks after the newest snapshot, so the position should not stay behind that. */
static uint64_t follow_snapshot_height(const struct index *index) {
    struct record_snapshot snapshot;
    machine_snapshot(index_machine(index), &snapshot);
    return snapshot.height;
}

bool follow_is_due(const struct index *index) {
    const struct follower *follower = &index->follower;
    uint64_t height = index->store.position.height;
    if (follower->is_draining || follower->is_rebuilding || !follow_is_whole(index)) return true;
    return height < follower->heard &&
           (follower->filling.count >= FOLLOW_COLLECTED_MAX || height < follow_snapshot_height(index) ||
            index_now(index).mono_us - follower->drained_us >= FOLLOW_EVERY_US);
}

static void follow_look_at_disk(struct index *index) {
    if (index->follower.has_room == index_has_room(index)) return;
    index->follower.has_room = !index->follower.has_room;
    store_set_room(&index->store, index->follower.has_room);
}

void follow_step(struct index *index) {
    struct follower *follower = &index->follower;
    if (store_failure(&index->store) != NULL) follow_rebuild(index, store_failure(&index->store));
    follow_look_at_disk(index);
    bool reads_log = index->store.position.unread_leaves > 0 && follower->filling.count < FOLLOW_COLLECTED_MAX;
    if (!follower->is_draining && !reads_log) follow_begin_drain(index);
    if (follower->is_loading)
        follow_load(index);
    else if (follower->is_draining)
        follow_drain(index);
    else
        follow_read_log(index);
    follower->is_dirty = true;
    follow_commit(index);
    if (follower->is_rebuilding && follow_is_whole(index)) follow_end_rebuild(index);
}

static void follow_commit_now(struct index *index) {
    struct follower *follower = &index->follower;
    if (machine_height(index_machine(index)) > index->durable_height || !index_has_room(index)) return;
    index_flush_timeline(index);
    sealed_settle(&index->sealed);
    catalog_settle(&index->catalog);
    store_commit(&index->store);
    follower->is_dirty = false;
    follower->committed_us = index_now(index).mono_us;
    follower->committed_height = index->store.position.height;
    follower->committed_changes = store_changes(&index->store);
}

void follow_commit(struct index *index) {
    const struct follower *follower = &index->follower;
    int64_t changes = store_changes(&index->store) - follower->committed_changes;
    if (!follower->is_dirty && changes == 0) return;
    uint64_t snapshot = follow_snapshot_height(index), height = index->store.position.height;
    bool is_first = follower->committed_height == STORE_NO_HEIGHT && height != STORE_NO_HEIGHT;
    if (changes >= FOLLOW_COMMIT_CHANGES || is_first ||
        (follower->committed_height < snapshot && snapshot <= height) ||
        sidecar_is_commit_due(changes, index_now(index).mono_us - follower->committed_us))
        follow_commit_now(index);
}

static bool follow_has_reached(const struct index *index, uint64_t height) {
    const struct store_position *position = &index->store.position;
    return follow_is_whole(index) && position->height >= height && position->lists != STORE_LISTS_LOADING;
}

bool follow_reach(struct index *index, uint64_t height, enum catalog_key key) {
    height = num_min_u64(height, index->follower.heard);
    if (!follow_has_reached(index, height)) follow_step(index);
    if (!follow_has_reached(index, height)) return false;
    follow_look_at_disk(index);
    bool is_ranked = catalog_rank_all(&index->catalog, key);
    if (!is_ranked) follow_commit(index);
    return is_ranked;
}

bool follow_reach_lists(struct index *index, uint64_t height, enum catalog_key key) {
    if (index->store.position.lists == STORE_LISTS_DEFERRED && follow_is_whole(index)) follow_load_lists(index);
    return follow_reach(index, height, key) && index->store.position.lists == STORE_LISTS_INDEXED;
}

/* Starting and stopping. */

void follow_open(struct index *index, const char *objection) {
    const struct priority_queue queue = {.entry_bytes = sizeof(struct follow_change), .is_above = follow_is_earlier};
    uint64_t height = objection == NULL ? index->store.position.height : STORE_NO_HEIGHT;
    index->catalog.refresh = follow_refresh;
    index->catalog.context = index;
    index->follower = (struct follower){.heard = height,
                                        .filling = queue,
                                        .draining = queue,
                                        .objection = objection,
                                        .has_room = true,
                                        .committed_height = height,
                                        .committed_changes = store_changes(&index->store)};
}

void follow_start(struct index *index) {
    struct follower *follower = &index->follower;
    uint64_t height = machine_height(index_machine(index));
    if (follower->objection != NULL)
        follow_rebuild(index, follower->objection);
    else if (follower->heard != height)
        follow_rebuild(index, index->store.position.height > height ? "is ahead of the ledger"
                                                                    : "is behind the ledger's snapshot");
    else
        follower->is_rebuilding = !follow_is_whole(index);
    if (index->store.position.lists == STORE_LISTS_LOADING) follow_load_lists(index);
    for (unsigned i = 0; i < FOLLOW_PORTIONS_AT_START && !follow_is_whole(index); i++) follow_step(index);
}

void follow_close(struct index *index) {
    struct follower *follower = &index->follower;
    const struct index_store *store = &index->store;
    while (index->is_started && store_failure(store) == NULL && store->position.height < follower->heard) {
        if (!follower->is_draining) follow_begin_drain(index);
        follow_drain(index);
    }
    if (index->is_started) follow_commit_now(index);
    priority_free(&follower->filling);
    priority_free(&follower->draining);
}
