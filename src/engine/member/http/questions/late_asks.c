#include "http/questions/late_asks.h"

#include "http/server/state.h"
#include "machine/questions/opposition.h"

enum { LATE_ASKS_WAIT_MS = 1000, LATE_ASKS_ROUNDS_MAX = 1024 };

/* If earlier rounds are forgotten, joining_find has the id, but not the round that gives it. */
static bool late_asks_find_round(const struct question_id *id, struct item_ask *ask) {
    struct question_id tried;
    for (uint32_t i = 0; i < LATE_ASKS_ROUNDS_MAX; i++, ask->round++) {
        item_shared_id(ask, &tried);
        if (question_id_equal(&tried, id)) return true;
    }
    return false;
}

void late_asks_add(struct http *http, const struct question_id *id, const struct item *ask) {
    struct late_asks *late = &http->late_asks;
    uint8_t bytes[ITEM_BYTES_MAX];
    struct writer writer = writer_of(bytes, sizeof bytes);
    if (late->count == LATE_ASKS_MAX || ask->ask.about.subject.bytes == 0 ||
        !machine_would_count_ask(http_machine(http), http->self, id))
        return;
    for (uint32_t i = 0; i < late->count; i++)
        if (question_id_equal(&late->ids[i], id)) return;
    struct item item = *ask;
    if (!late_asks_find_round(id, &item.ask)) return;
    item_put(&writer, &item);
    text_put(&late->items, bytes, writer.bytes);
    if (late->count == 0) late->since_ms = uv_now(http->loop);
    late->ids[late->count++] = *id;
}

/* A question may have ended meanwhile, or have lapsed; it must not be asked anew then. */
void late_asks_submit(struct http *http) {
    struct late_asks *late = &http->late_asks;
    struct reader reader = reader_of(slice_of(late->items.data, late->items.bytes));
    struct dedup_place place;
    struct slice bytes;
    struct item item;
    if (late->count == 0) return;
    submitting_begin(http);
    for (uint32_t i = 0; i < late->count && !late->items.failed && item_take(&reader, &item, &bytes) == STATUS_OK;
         i++) {
        const struct hashed_item hashed = hashed_item_of(&item, bytes);
        if (machine_would_count_ask(http_machine(http), http->self, &late->ids[i]) &&
            submitting_add(http, http_now(http), &hashed, slice_of(NULL, 0), &place) == STATUS_OK)
            submitting_announce(http, 0);
    }
    text_free(&late->items);
    late->count = 0;
}

void late_asks_step(struct http *http) {
    enum status why;
    if (http->late_asks.count > 0 && uv_now(http->loop) - http->late_asks.since_ms >= LATE_ASKS_WAIT_MS &&
        http->backend.accepting(http->backend.context, &why))
        late_asks_submit(http);
}
