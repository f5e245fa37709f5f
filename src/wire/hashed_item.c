#include "wire/hashed_item.h"

#include "base/check.h"
#include "crypto/sha256.h"
#include "crypto/sha256_pair.h"

static struct slice hashed_observation_text(const struct item *item) {
    if (item->kind == ITEM_TELL) return item->tell.observation;
    return item->kind == ITEM_RETRACT ? item->retract.observation : slice_of(NULL, 0);
}

struct hashed_item hashed_item_of(const struct item *item, struct slice bytes) {
    struct hashed_item hashed = {.item = item, .bytes = bytes};
    sha256_of(hashed_observation_text(item), &hashed.observation);
    return hashed;
}

bool hashed_run_next(struct item_cursor *cursor, struct hashed_run *ret_run) {
    struct slice texts[HASHED_RUN_MAX];
    uint32_t count = 0;
    for (; count < HASHED_RUN_MAX; count++) {
        enum status status = items_next(cursor, &ret_run->items[count], &ret_run->hashed[count].bytes);
        if (status == STATUS_NOT_FOUND) break;
        CHECK(status == STATUS_OK);
        ret_run->hashed[count].item = &ret_run->items[count];
        texts[count] = hashed_observation_text(&ret_run->items[count]);
    }
    for (uint32_t i = 0; i + 2 <= count; i += 2) {
        struct hash pair[2];
        sha256_pair(SHA256_NO_PREFIX, &texts[i], pair);
        ret_run->hashed[i].observation = pair[0];
        ret_run->hashed[i + 1].observation = pair[1];
    }
    if (count % 2 == 1) sha256_of(texts[count - 1], &ret_run->hashed[count - 1].observation);
    ret_run->count = count;
    return count > 0;
}
