/* Storing and finding ended questions (index/ended.h). */
#include "index/ended.h"

#include "base/check.h"
#include "index/series.h"
#include "wire/questions/calibrated.h"

bool ended_is_final(const struct record_belief *belief) {
    return (belief->topic.bytes == 0 || record_belief_is_round(belief)) && !record_belief_is_open(belief);
}

bool ended_is_once(const struct record_belief *belief) {
    return record_belief_is_round(belief) || record_is_ownerless(belief);
}

static sqlite3_stmt *ended_select(struct index_store *store, const struct question_id *id) {
    sqlite3_stmt *result = store->file.statements[STORE_ENDED_GET];
    store_bind_bytes(result, 1, slice_of(id->bytes, QUESTION_ID_BYTES));
    return store_step(store, result) ? result : NULL;
}

/* Takes the number from the first column of a result. */
static void ended_drop(struct catalog *catalog, sqlite3_stmt *result) {
    struct catalog_row row;
    int64_t number = sqlite3_column_int64(result, 0);
    (void)sqlite3_reset(result);
    (void)store_step(catalog->store, STORE_BIND(catalog->store, STORE_ENDED_DELETE, number));
    if (catalog_get(catalog, number, &row)) catalog_replace(catalog, &row, NULL);
}

void ended_supersede(struct catalog *catalog, const struct question_id *id, int64_t number, bool is_listed) {
    uint8_t buffer[RECORD_BELIEF_BYTES_MAX];
    struct index_question ended;
    if (!ended_get(catalog->store, id, buffer, &ended) || ended.number >= number) return;
    sqlite3_stmt *result = is_listed || !ended_is_once(&ended.belief) ? ended_select(catalog->store, id) : NULL;
    if (result != NULL) ended_drop(catalog, result);
}

bool ended_drop_below(struct catalog *catalog, uint64_t height) {
    int64_t changes = store_changes(catalog->store);
    (void)store_step(catalog->store, STORE_BIND(catalog->store, STORE_FAMILY_DROP, (int64_t)height));
    if (store_changes(catalog->store) > changes) return true;
    sqlite3_stmt *result = STORE_BIND(catalog->store, STORE_ENDED_OLDEST, (int64_t)height);
    if (!store_step(catalog->store, result)) return false;
    ended_drop(catalog, result);
    return true;
}

void ended_put(struct catalog *catalog, const struct index_question *question) {
    const struct record_belief *belief = &question->belief;
    uint8_t bytes[RECORD_BELIEF_BYTES_MAX];
    struct writer writer = writer_of(bytes, sizeof bytes);
    record_belief_put(&writer, RECORD_QUESTION, belief);
    CHECK(writer_status(&writer) == STATUS_OK);
    /* A replay may bring the same one again, which keeps its row and its mentions. */
    sqlite3_stmt *other = ended_select(catalog->store, &belief->question);
    if (other != NULL && sqlite3_column_int64(other, 0) != question->number) ended_drop(catalog, other);
    (void)sqlite3_reset(other);
    sqlite3_stmt *put = STORE_BIND(catalog->store, STORE_ENDED_PUT, question->number, (int64_t)question->verdict_leaf,
                                   question->is_own, (int64_t)question->ended_us, (int64_t)belief->height);
    store_bind_bytes(put, 6, slice_of(belief->question.bytes, QUESTION_ID_BYTES));
    store_bind_bytes(put, 7, writer_slice(&writer));
    const struct series_key key = series_key_of(belief->topic, belief->about.subject);
    (void)sqlite3_bind_null(put, 8);
    if (belief->topic.bytes > 0 && belief->about.is_number) store_bind_bytes(put, 8, slice_of(key.data, key.bytes));
    (void)sqlite3_bind_int64(put, 9, (int64_t)belief->observed_us);
    (void)store_step(catalog->store, put);
}

bool ended_take_record(struct index_store *store, sqlite3_stmt *result, int column,
                       uint8_t buffer[RECORD_BELIEF_BYTES_MAX], struct record_belief *ret_belief) {
    struct writer writer = writer_of(buffer, RECORD_BELIEF_BYTES_MAX);
    struct slice record = store_column_bytes(result, column);
    enum record_kind kind;
    writer_put(&writer, record.data, record.bytes);
    (void)sqlite3_reset(result);
    if (record_belief_read(writer_slice(&writer), &kind, ret_belief) == STATUS_OK) return true;
    store_fail(store);
    return false;
}

bool ended_get(struct index_store *store, const struct question_id *id, uint8_t buffer[RECORD_BELIEF_BYTES_MAX],
               struct index_question *ret_question) {
    sqlite3_stmt *result = ended_select(store, id);
    if (result == NULL) return false;
    ret_question->number = sqlite3_column_int64(result, 0);
    ret_question->verdict_leaf = (uint64_t)sqlite3_column_int64(result, 1);
    ret_question->is_own = sqlite3_column_int(result, 2) != 0;
    ret_question->ended_us = (uint64_t)sqlite3_column_int64(result, 3);
    return ended_take_record(store, result, 4, buffer, &ret_question->belief);
}

bool ended_get_first(struct index_store *store, const struct record_belief *belief, uint64_t verdict_leaf,
                     uint8_t buffer[RECORD_BELIEF_BYTES_MAX], struct index_question *ret_question) {
    return ended_is_once(belief) && ended_get(store, &belief->question, buffer, ret_question) &&
           (record_belief_is_open(belief) || ret_question->verdict_leaf < verdict_leaf);
}

bool ended_get_family(struct index_store *store, struct slice name, uint64_t *ret_leaf) {
    sqlite3_stmt *result = store->file.statements[STORE_FAMILY_GET];
    store_bind_bytes(result, 1, name);
    if (!store_step(store, result)) return false;
    *ret_leaf = (uint64_t)sqlite3_column_int64(result, 0);
    (void)sqlite3_reset(result);
    return true;
}

void ended_put_family(struct index_store *store, uint64_t leaf, struct slice record) {
    struct record_calibration calibration;
    uint64_t kept;
    if (record_calibration_read(record, &calibration) != STATUS_OK) return;
    if (ended_get_family(store, calibration.family, &kept) && kept >= leaf) return;
    sqlite3_stmt *put = STORE_BIND(store, STORE_FAMILY_PUT, (int64_t)leaf, (int64_t)calibration.height);
    store_bind_bytes(put, 3, calibration.family);
    (void)store_step(store, put);
}
