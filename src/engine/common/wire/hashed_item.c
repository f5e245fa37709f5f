#include "wire/hashed_item.h"

#include "crypto/sha256.h"
#include "crypto/sha256_many.h"
#include "crypto/short_hash.h"

static struct slice hashed_observation_text(const struct item *item) {
    if (item->kind == ITEM_TELL) return item->tell.observation;
    return item->kind == ITEM_RETRACT ? item->retract.observation : slice_of(NULL, 0);
}

struct hashed_item hashed_item_of(const struct item *item, struct slice bytes) {
    struct hashed_item hashed = {.item = item, .bytes = bytes};
    sha256_of(hashed_observation_text(item), &hashed.observation);
    return hashed;
}

uint64_t hashed_key_of(enum item_kind kind, const struct question_id *question, const struct hash *observation) {
    uint64_t key =
        short_hash_fold(short_hash_fold_16(question->bytes) ^ kind, short_hash_fold_16(observation->bytes));
    return key != 0 ? key : 1;
}

static uint64_t hashed_key_of_name(enum item_kind kind, struct slice name) {
    struct hash hash;
    sha256_of(name, &hash);
    return hashed_key_of(kind, &(struct question_id){{0}}, &hash);
}

uint64_t hashed_key_of_number(enum item_kind kind, uint64_t number) {
    return hashed_key_of_name(kind, slice_of(&number, sizeof number));
}

uint64_t hashed_item_key(const struct hashed_item *hashed) {
    const struct item *item = hashed->item;
    if (hashed->key != 0) return hashed->key;
    switch (item->kind) {
    case ITEM_TELL: return hashed_key_of(item->kind, &item->tell.question, &hashed->observation);
    case ITEM_RETRACT: return hashed_key_of(item->kind, &item->retract.question, &hashed->observation);
    case ITEM_CLOSE: return hashed_key_of(item->kind, &item->close.question, &hashed->observation);
    case ITEM_REVEAL: return hashed_key_of(item->kind, &item->reveal.question, &hashed->observation);
    case ITEM_ANSWER: return hashed_key_of_number(item->kind, item->answer.height);
    case ITEM_LEVEL: return hashed_key_of_number(item->kind, 0); /* one at a time, whatever it says */
    case ITEM_CLOSE_FAMILY: return hashed_key_of_name(item->kind, item->close_family.family);
    case ITEM_TRUTH: /* one answer to a question at a time, beside its draw */
        if (truth_is_draw(item->truth.value)) break;
        return hashed_key_of(item->kind, &item->truth.question, &hashed->observation);
    case ITEM_ASK:
    case ITEM_TOPIC:
    case ITEM_CHECK:
    case ITEM_RECONFIGURE: break;
    }
    return hashed_key_of_name(item->kind, hashed->bytes);
}

/* An encoding starts with kind, question and observation, so the key covers at least the observation's length of it. */
uint64_t hashed_item_digest(const struct hashed_item *hashed) {
    size_t covered = hashed_observation_text(hashed->item).bytes;
    return short_hash(&hashed->observation, slice_of(hashed->bytes.data + covered, hashed->bytes.bytes - covered));
}

/* A body has left the cache by the time it is executed. Hashing leaves time to fetch the next run. */
__attribute__((always_inline)) static inline void hashed_foresee_bytes(struct reader rest) {
    enum { LINE_BYTES = 64, AHEAD_BYTES = HASHED_RUN_MAX * 3 * LINE_BYTES };
    for (size_t at = 0; at < AHEAD_BYTES && at < rest.bytes; at += LINE_BYTES) __builtin_prefetch(rest.data + at);
}

bool hashed_run_next(struct item_cursor *cursor, struct hashed_run *ret_run) {
    struct slice texts[HASHED_RUN_MAX];
    struct hash hashes[HASHED_RUN_MAX];
    uint32_t count = 0;
    for (; count < HASHED_RUN_MAX; count++) {
        if (!items_next_checked(cursor, &ret_run->items[count], &ret_run->hashed[count].bytes)) break;
        ret_run->hashed[count].item = &ret_run->items[count];
        ret_run->hashed[count].key = 0;
        texts[count] = hashed_observation_text(&ret_run->items[count]);
    }
    ret_run->count = count;
    if (count == 0) return false;
    hashed_foresee_bytes(cursor->reader);
    sha256_many(SHA256_NO_PREFIX, texts, count, hashes);
    for (uint32_t i = 0; i < count; i++) ret_run->hashed[i].observation = hashes[i];
    return true;
}
