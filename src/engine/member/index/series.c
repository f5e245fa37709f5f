#include "index/series.h"

#include "base/check.h"
#include "base/num.h"

struct series_key series_key_of(struct slice topic, struct slice name) {
    struct series_key key;
    struct writer writer = writer_of(key.data, sizeof key.data);
    writer_put(&writer, topic.data, topic.bytes);
    writer_put_u8(&writer, '\n');
    if (name.bytes > 0) writer_put(&writer, name.data, name.bytes);
    CHECK(writer_status(&writer) == STATUS_OK);
    key.bytes = writer.bytes;
    return key;
}

bool series_next(struct index_store *store, struct series_key *key) {
    sqlite3_stmt *result = store->file.statements[STORE_SERIES_NEXT];
    size_t topic_bytes = (size_t)((const uint8_t *)memchr(key->data, '\n', key->bytes) - key->data) + 1;
    struct series_key next;
    store_bind_bytes(result, 1, slice_of(key->data, key->bytes));
    if (!store_step(store, result)) return false;
    struct slice found = store_column_bytes(result, 0);
    next.bytes = num_min_size(found.bytes, sizeof next.data);
    if (next.bytes > 0) memcpy(next.data, found.data, next.bytes);
    (void)sqlite3_reset(result);
    if (next.bytes <= topic_bytes || memcmp(next.data, key->data, topic_bytes) != 0) return false;
    *key = next;
    return true;
}

bool series_find(struct index_store *store, const struct series_key *key, uint64_t time_us, bool is_back,
                 uint8_t buffer[RECORD_BELIEF_BYTES_MAX], struct record_belief *ret_belief) {
    sqlite3_stmt *result =
        STORE_BIND(store, is_back ? STORE_ROUND_BEFORE : STORE_ROUND_AFTER, (int64_t)num_min_u64(time_us, INT64_MAX));
    store_bind_bytes(result, 2, slice_of(key->data, key->bytes));
    return store_step(store, result) && ended_take_record(store, result, 0, buffer, ret_belief);
}
