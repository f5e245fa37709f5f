/* Passes over the side files (index/pruning.h). */
#include "index/pruning.h"

#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"
#include "index/docket_search.h"
#include "index/index.h"
#include "machine/juries/case_lifetime.h"
#include "machine/topic_reads.h"

enum { PRUNING_PORTION = 256 };
/* A pass reads all history, so the next one waits until this share of the kept heights is overdue, or of the rows
 * is gone. */
enum { PRUNING_SHARE = 16, PRUNING_ROWS_SHARE = 4 };

/* Marks for each subject, and subjects that are marked in one portion. */
enum { PRUNING_MARKS_EACH = 64, PRUNING_MARKS_MIN = 1 << 16, PRUNING_MARKED_AT_ONCE = 4096 };

void pruning_free(struct pruning *pruning) {
    free(pruning->marks);
    pruning->marks = NULL;
}

void pruning_sweep(struct index *index) {
    struct pruning *pruning = &index->pruning;
    pruning_free(pruning);
    *pruning = (struct pruning){.before_us = pruning->before_us,
                                .horizons = pruning->horizons,
                                .base = pruning->base,
                                .below = pruning->base,
                                .stage = PRUNING_SUBJECTS,
                                .rows = index->store.position.unswept_rows};
}

void pruning_forget(struct index *index, uint64_t base, uint64_t time_us) {
    struct checkpoint checkpoint;
    machine_checkpoint(index_machine(index), &checkpoint);
    /* Retention has been turned off, so what it dropped is wanted again. */
    if (time_us == 0 && index->store.position.kept_from > 0) index->store.position.lacked_leaves = checkpoint.size;
    /* What was being fetched now lies behind a gap of this member's own making. */
    if (time_us > 0 && base > index->store.position.kept_from) index->store.position.lacked_leaves = 0;
    const uint64_t horizons =
        case_horizons_digest(index_machine(index), time_us, machine_time_us(index_machine(index)));
    if (horizons != index->pruning.horizons) index->sealed.spared_leaf = 0;
    index->pruning.horizons = horizons;
    index->store.position.kept_from = time_us > 0 ? base : 0;
    index->pruning.base = base > 1 ? base : 0;
    index->pruning.before_us = time_us;
}

/* One whose leaf is damaged stays until that is repaired. */
static bool pruning_spares_case(void *context, uint64_t leaf) {
    struct index *index = context;
    const struct machine *machine = index_machine(index);
    struct docket_case sealed;
    const enum status status = docket_read(&index->source, leaf, &sealed);
    return status == STATUS_OK ? case_is_alive(machine, &sealed.verdict, machine_time_us(machine))
                               : status != STATUS_NOT_FOUND;
}

/* A verdict that is dropped lapses for subscribers. */
static bool pruning_drop_ended(struct index *index) {
    for (unsigned i = 0; i < PRUNING_PORTION; i++) {
        if (sealed_forget_below(&index->sealed, index->store.position.kept_from, pruning_spares_case, index))
            i += SHELF_ROWS;
        else if (!ended_drop_below(&index->catalog, index->store.position.kept_from))
            return false;
        index->store.position.forgotten_height = machine_height(index_machine(index));
    }
    return true;
}

static bool pruning_drop_moves(struct index *index) {
    for (unsigned i = 0; i < PRUNING_PORTION; i++)
        if (!moves_drop_oldest(&index->store, machine_time_us(index_machine(index)))) return false;
    return true;
}

void pruning_spare(struct pruning *pruning, int64_t number) {
    if (pruning->marks == NULL) return;
    uint64_t mark = (uint64_t)number % pruning->marks_count;
    pruning->marks[mark / 8] |= (uint8_t)(1U << mark % 8);
}

static bool pruning_mark_subject(void *context, uint64_t at) {
    struct index *index = context;
    index->pruning.marked = machine_subject(index_machine(index), at).id;
    pruning_spare(&index->pruning, (int64_t)machine_glance(index_machine(index), at).number);
    return ++index->pruning.looked < PRUNING_MARKED_AT_ONCE;
}

static bool pruning_mark_subjects(struct index *index) {
    struct pruning *pruning = &index->pruning;
    const struct machine *machine = index_machine(index);
    const struct question_id after = pruning->marked;
    bool is_first = pruning->marks == NULL;
    if (index->store.position.lists == STORE_LISTS_INDEXED) return false;
    if (is_first) {
        pruning->marks_count = PRUNING_MARKS_MIN + PRUNING_MARKS_EACH * machine_subjects_count(machine) +
                               machine_height(machine) % PRUNING_MARKS_MIN;
        pruning->marks = calloc(pruning->marks_count / 8 + 1, 1);
        CHECK(pruning->marks != NULL);
    }
    pruning->looked = 0;
    machine_subjects_each(machine, is_first ? NULL : &after, pruning_mark_subject, index);
    return pruning->looked == PRUNING_MARKED_AT_ONCE;
}

bool pruning_keeps_question(struct index *index, int64_t number) {
    const struct pruning *pruning = &index->pruning;
    struct catalog_row row;
    uint64_t mark = pruning->marks != NULL ? (uint64_t)number % pruning->marks_count : 0;
    return (pruning->marks != NULL && (pruning->marks[mark / 8] >> mark % 8 & 1) != 0) ||
           catalog_get(&index->catalog, number, &row);
}

static bool pruning_keeps_point(void *context, const struct chunk_key *key) {
    struct index *index = context;
    uint64_t height = (uint64_t)key->step;
    if (height < index->store.position.kept_from) return false;
    return height > index->store.position.height || pruning_keeps_question(index, key->number) ||
           store_failure(&index->store) != NULL;
}

static bool pruning_drop_revoked(struct index *index) {
    struct pruning *pruning = &index->pruning;
    struct sidecar *collection = &index->publisher.collection;
    if (pruning->before_us == 0 || !sidecar_exists(collection) || !sidecar_begin(collection)) return false;
    bool is_more = collection_forget(collection, pruning->before_us, PRUNING_PORTION, &pruning->added_us);
    return sidecar_commit(collection) && is_more;
}

/* A restart would forget them too. */
static void pruning_drop_retries(struct index *index) {
    struct replica *replica = index_replica(index);
    struct replica_lane lane;
    if (index->pruning.before_us == 0) return;
    replica_lane(replica, index->self, &lane);
    uint64_t first = replica_next_batch(replica, index->self, 0);
    dedup_forget_before(&index->dedup, first > 0 ? first : lane.committed_seq);
}

static bool pruning_has_lost_many_rows(struct index *index) {
    uint64_t counts[CATALOG_CLASSES], rows = follow_count_deferred(index), gone = index->store.position.unswept_rows;
    if (gone < PRUNING_PORTION) return false;
    catalog_count(&index->catalog, 0, counts);
    for (size_t i = 0; i < CATALOG_CLASSES; i++) rows += counts[i];
    return gone > rows / PRUNING_ROWS_SHARE;
}

static bool pruning_is_overdue(struct index *index) {
    uint64_t base = index->pruning.base, height = machine_height(index_machine(index));
    return base > index->store.position.swept_below + (height - num_min_u64(base, height)) / PRUNING_SHARE ||
           pruning_has_lost_many_rows(index);
}

bool pruning_step(struct index *index) {
    struct pruning *pruning = &index->pruning;
    bool is_more = false;
    if (!follow_is_whole(index) || !index_has_room(index)) return false;
    if (pruning_drop_ended(index) || pruning_drop_moves(index)) return true;
    if (pruning->stage == PRUNING_IDLE && pruning_is_overdue(index)) pruning_sweep(index);
    switch (pruning->stage) {
    case PRUNING_IDLE: return false;
    case PRUNING_SUBJECTS: is_more = pruning_mark_subjects(index); break;
    case PRUNING_MENTIONS: is_more = mentions_sweep(index, &pruning->place); break;
    case PRUNING_TIMELINE:
        is_more = timeline_sweep(&index->timeline, &pruning->place, (struct runs_sieve){pruning_keeps_point, index});
        break;
    case PRUNING_COLLECTION: is_more = pruning_drop_revoked(index); break;
    }
    if (is_more) return true;
    if (pruning->stage == PRUNING_COLLECTION) pruning_drop_retries(index);
    pruning->stage = pruning->stage == PRUNING_COLLECTION ? PRUNING_IDLE : pruning->stage + 1;
    pruning->place = (struct runs_place){0};
    if (pruning->stage != PRUNING_IDLE) return true;
    pruning_free(pruning);
    index->store.position.swept_below = pruning->below;
    index->store.position.unswept_rows -= num_min_u64(pruning->rows, index->store.position.unswept_rows);
    return true;
}
