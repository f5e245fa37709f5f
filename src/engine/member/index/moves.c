/* The rows of moves (index/moves.h). */
#include "index/moves.h"

#include <stdlib.h>

#include "base/num.h"
#include "machine/topic_reads.h"
#include "publish/sighting.h"
#include "text/array.h"
#include "text/scan.h"
#include "text/text.h"

enum { MOVE_BEFORE, MOVE_COUNT, MOVE_TIME, MOVE_NAMES };

struct moves_of_topic {
    uint8_t name[TOPIC_NAME_BYTES_MAX];
    size_t name_bytes;
    uint64_t counts[MOVE_KINDS];
    struct text names[MOVE_KINDS]; /* one a line */
    uint64_t foretold[MEMBERS_MAX];
};

/* Writing. */

static struct moves_of_topic *moves_of(struct moves *moves, struct slice topic) {
    for (struct moves_of_topic *at = moves->topics; moves->count > 0 && at < moves->topics + moves->count; at++)
        if (slice_equal(slice_of(at->name, at->name_bytes), topic)) return at;
    moves->topics = array_extended(moves->topics, moves->count, sizeof *moves->topics);
    struct moves_of_topic *added = &moves->topics[moves->count++];
    *added = (struct moves_of_topic){.name_bytes = topic.bytes};
    memcpy(added->name, topic.data, topic.bytes);
    return added;
}

static void moves_add(struct moves *moves, const struct record_belief *belief, enum move_kind kind) {
    struct moves_of_topic *topic = moves_of(moves, belief->topic);
    if (topic->counts[kind]++ >= MOVES_NAMED_MAX) return;
    text_put(&topic->names[kind], belief->about.subject.data, belief->about.subject.bytes);
    text_put_text(&topic->names[kind], "\n");
}

static enum list_place moves_place(const struct list_entry *entry) {
    return entry != NULL ? list_entry_place(entry) : LIST_ABSENT;
}

void moves_note(struct moves *moves, const struct machine_change *change) {
    enum list_place was = moves_place(change->before), is = moves_place(change->after);
    if (is == was || sighting_is_test(change->belief->about.subject)) return;
    if (was == LIST_LISTED) moves_add(moves, change->belief, MOVE_DROPPED);
    if (is != LIST_ABSENT) moves_add(moves, change->belief, is == LIST_LISTED ? MOVE_ADDED : MOVE_DISPUTED);
}

bool moves_is_listing(const struct item_tell *tell) {
    if (tell->is_value || tell->marks.reach == REACH_ONLY_BELOW) return false;
    for (uint32_t i = 1; i < tell->loglik_count; i++)
        if (tell->loglik[i] >= tell->loglik[0]) return false;
    return tell->loglik_count > 1 || tell->loglik[0] > 0;
}

void moves_note_report(struct moves *moves, const struct machine *machine, uint32_t self,
                       const struct item_tell *tell) {
    struct item_subject subject = tell->subject;
    struct machine_finding finding;
    uint64_t index;
    if (!moves_is_listing(tell)) return;
    if (subject.topic.bytes == 0) {
        if (machine_find_question(machine, &tell->question, &index) != STATUS_OK || !machine_is_subject(index))
            return;
        subject = machine_subject(machine, index).name;
    }
    if (machine_list_find(machine, &subject, &finding) != STATUS_OK || member_set_has(&finding.witnesses, self))
        return;
    struct moves_of_topic *topic = moves_of(moves, subject.topic);
    topic->counts[MOVE_REPORTED]++;
    topic->counts[MOVE_FORESEEN] += finding.place == LIST_LISTED;
}

bool moves_meet(struct index_store *store, const struct question_id *subject) {
    const uint8_t *id = subject->bytes + QUESTION_ID_BYTES - 4;
    int64_t before = store_changes(store);
    (void)store_step(
        store, STORE_BIND(store, STORE_MET_PUT, id[0] << 12 | id[1] << 4 | id[2] >> 4, (id[2] & 15) << 8 | id[3]));
    return store_changes(store) > before;
}

void moves_note_foretellers(struct moves *moves, struct slice topic, const struct member_set *members) {
    uint64_t *foretold = moves_of(moves, topic)->foretold;
    for (uint32_t m = member_set_next(members, 0); m < MEMBERS_MAX; m = member_set_next(members, m + 1))
        foretold[m]++;
}

static sqlite3_stmt *moves_bind(struct index_store *store, enum store_statement name, struct moves_query query,
                                uint64_t time_us, uint64_t height) {
    sqlite3_stmt *statement =
        STORE_BIND(store, name, 0, query.kind, (int64_t)num_min_u64(time_us, INT64_MAX), (int64_t)height);
    store_bind_bytes(statement, 1, query.topic);
    return statement;
}

/* Of all blocks before this one. */
static uint64_t moves_total(struct index_store *store, struct moves_query query, uint64_t time_us, uint64_t height) {
    sqlite3_stmt *row = moves_bind(store, STORE_MOVES_BEFORE, query, time_us, height);
    if (!store_step(store, row)) return 0;
    int64_t total = sqlite3_column_int64(row, MOVE_BEFORE) + sqlite3_column_int64(row, MOVE_COUNT);
    (void)sqlite3_reset(row);
    return (uint64_t)total;
}

static void moves_put(struct index_store *store, struct moves_query query, uint64_t count, struct slice names,
                      uint64_t time_us, uint64_t height) {
    if (count == 0) return;
    uint64_t before = moves_total(store, query, time_us, height);
    sqlite3_stmt *put = moves_bind(store, STORE_MOVE_PUT, query, time_us, height);
    (void)sqlite3_bind_int64(put, 5, (int64_t)before);
    (void)sqlite3_bind_int64(put, 6, (int64_t)count);
    store_bind_bytes(put, 7, names.bytes > 0 ? names : slice_of_text(""));
    (void)store_step(store, put);
}

void moves_end_block(struct moves *moves, struct index_store *store, uint64_t time_us, uint64_t height) {
    for (size_t i = 0; i < moves->count; i++) {
        const struct moves_of_topic *topic = &moves->topics[i];
        struct slice name = slice_of(topic->name, topic->name_bytes);
        for (enum move_kind kind = 0; kind < MOVE_KINDS; kind++)
            moves_put(store, (struct moves_query){name, kind}, topic->counts[kind],
                      slice_of(topic->names[kind].data, topic->names[kind].bytes), time_us, height);
        for (enum move_kind kind = MOVE_FORETOLD; kind <= MOVE_FORETOLD_LAST; kind++)
            moves_put(store, (struct moves_query){name, kind}, topic->foretold[kind - MOVE_FORETOLD],
                      slice_of(NULL, 0), time_us, height);
    }
    moves_free(moves);
}

void moves_free(struct moves *moves) {
    for (size_t i = 0; i < moves->count; i++)
        for (enum move_kind kind = 0; kind < MOVE_KINDS; kind++) text_free(&moves->topics[i].names[kind]);
    free(moves->topics);
    *moves = (struct moves){0};
}

bool moves_drop_oldest(struct index_store *store, uint64_t time_us) {
    int64_t before_us = (int64_t)time_us - (int64_t)(MOVES_KEPT_DAYS * MOVES_DAY_US);
    sqlite3_stmt *row = STORE_BIND(store, STORE_MOVE_DROP, before_us, (int64_t)store->position.kept_from);
    if (!store_step(store, row)) return false;
    store->position.moves_since_us =
        num_max_u64(store->position.moves_since_us, (uint64_t)sqlite3_column_int64(row, 0) + 1);
    (void)sqlite3_reset(row);
    return true;
}

/* Reading. */

uint64_t moves_count_since(struct index_store *store, struct moves_query query, uint64_t since_us) {
    sqlite3_stmt *row = moves_bind(store, STORE_MOVE_FROM, query, since_us, 0);
    if (!store_step(store, row)) return 0;
    uint64_t before = (uint64_t)sqlite3_column_int64(row, MOVE_BEFORE);
    (void)sqlite3_reset(row);
    return moves_total(store, query, UINT64_MAX, 0) - before;
}

static uint64_t moves_count_kept(struct index_store *store, struct moves_query query, uint64_t now_us) {
    return moves_count_since(store, query, now_us - num_min_u64(now_us, MOVES_KEPT_DAYS * MOVES_DAY_US));
}

struct foresight moves_foresight(struct index_store *store, struct slice topic, uint64_t now_us) {
    return (struct foresight){moves_count_kept(store, (struct moves_query){topic, MOVE_REPORTED}, now_us),
                              moves_count_kept(store, (struct moves_query){topic, MOVE_FORESEEN}, now_us)};
}

uint64_t moves_foretold_by(struct index_store *store, struct slice topic, uint32_t member, uint64_t now_us) {
    return moves_count_kept(store, (struct moves_query){topic, (enum move_kind)(MOVE_FORETOLD + member)}, now_us);
}

void moves_each_named(struct index_store *store, struct moves_query query, moves_visit *visit, void *context) {
    sqlite3_stmt *row = moves_bind(store, STORE_MOVES_BEFORE, query, UINT64_MAX, 0);
    for (unsigned count = 0; count < MOVES_NAMED_MAX && store_step(store, row);)
        for (struct slice rest = store_column_bytes(row, MOVE_NAMES); rest.bytes > 0 && count < MOVES_NAMED_MAX;
             count++)
            visit(context, scan_line(&rest), (uint64_t)sqlite3_column_int64(row, MOVE_TIME));
    (void)sqlite3_reset(row);
}
