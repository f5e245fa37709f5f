#include "http/read_ahead.h"

#include "crypto/sha256_many.h"
#include "http/state.h"

void read_ahead_init(struct read_ahead *ahead, const struct http *http, const struct form_list *list,
                     const struct draft *blank) {
    ahead->http = http;
    ahead->list = *list;
    ahead->ended = STATUS_OK;
    ahead->refusal = (struct refusal){.status = STATUS_OK};
    ahead->count = ahead->next = 0;
    for (uint32_t i = 0; i < HASHED_RUN_MAX; i++) ahead->items[i].draft = *blank;
}

/* Only tells that name their question by its id: the others get id and observation when they are submitted. */
static void read_ahead_hash(struct read_ahead *ahead) {
    struct draft *tells[HASHED_RUN_MAX];
    struct slice texts[HASHED_RUN_MAX];
    struct hash hashes[HASHED_RUN_MAX];
    uint32_t count = 0;
    for (uint32_t i = 0; i < ahead->count; i++) {
        struct draft *draft = &ahead->items[i].draft;
        draft->hashed.item = NULL;
        if (draft->item.kind != ITEM_TELL || item_subject_of(&draft->item) != NULL) continue;
        tells[count] = draft;
        texts[count++] = draft->item.tell.observation;
    }
    if (count == 0) return;
    sha256_many(SHA256_NO_PREFIX, texts, count, hashes);
    for (uint32_t i = 0; i < count; i++) {
        struct hashed_item *hashed = &tells[i]->hashed;
        *hashed = (struct hashed_item){.item = &tells[i]->item, .bytes = tells[i]->encoded, .observation = hashes[i]};
        hashed->key = hashed_item_key(hashed);
        replica_foresee(http_replica(ahead->http), hashed);
        dedup_foresee(&ahead->http->index->dedup, hashed);
    }
}

static void read_ahead_fill(struct read_ahead *ahead) {
    ahead->count = ahead->next = 0;
    while (ahead->ended == STATUS_OK && ahead->count < HASHED_RUN_MAX) {
        struct read_ahead_item *item = &ahead->items[ahead->count];
        ahead->ended = form_list_next(&ahead->list, &item->draft, &ahead->refusal);
        if (ahead->ended != STATUS_OK) break;
        item->index = ahead->list.index;
        item->line = ahead->list.line;
        ahead->count++;
        if (item->draft.content.data == item->draft.scratch) break; /* the next content would overwrite it */
    }
    read_ahead_hash(ahead);
}

enum status read_ahead_next(struct read_ahead *ahead, struct form_list *list, struct draft **ret_draft,
                            struct refusal *ret_refusal) {
    if (ahead->next == ahead->count) read_ahead_fill(ahead);
    if (ahead->count == 0) {
        *list = ahead->list;
        *ret_refusal = ahead->refusal;
        return ahead->ended;
    }
    struct read_ahead_item *item = &ahead->items[ahead->next++];
    list->index = item->index;
    list->line = item->line;
    *ret_draft = &item->draft;
    return STATUS_OK;
}
