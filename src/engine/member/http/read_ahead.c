#include "http/read_ahead.h"

#include "base/check.h"
#include "crypto/sha256_many.h"
#include "http/server/state.h"

void read_ahead_init(struct read_ahead *ahead, const struct http *http, const struct form_list *list,
                     const struct draft *blank) {
    ahead->http = http;
    ahead->list = *list;
    ahead->ended = STATUS_OK;
    ahead->refusal = (struct refusal){.status = STATUS_OK};
    ahead->count = ahead->next = 0;
    for (uint32_t i = 0; i < HASHED_RUN_MAX; i++) ahead->items[i].draft = *blank;
}

/* Gives a list's subject its id. False for all whose id or observation is settled only when they are submitted. */
static bool read_ahead_identify(const struct machine *machine, struct draft *draft) {
    struct item *item = &draft->item;
    const struct item_subject *subject = item_subject_of(item);
    struct machine_topic topic;
    if (item->kind != ITEM_TELL && item->kind != ITEM_RETRACT) return false;
    if (subject == NULL) return true;
    if (draft->encoded.bytes > 0 || machine_find_topic(machine, subject->topic, &topic) != STATUS_OK) return false;
    if (!topic_is_list(&topic.record.terms)) return false;
    MUST(machine_subject_id(machine, subject,
                            item->kind == ITEM_TELL ? &item->tell.question : &item->retract.question));
    return true;
}

static void read_ahead_hash(struct read_ahead *ahead) {
    const struct machine *machine = http_machine(ahead->http);
    struct draft *drafts[HASHED_RUN_MAX];
    struct question_id subjects[HASHED_RUN_MAX];
    struct slice texts[HASHED_RUN_MAX];
    struct hash hashes[HASHED_RUN_MAX];
    uint32_t count = 0, subjects_count = 0;
    for (uint32_t i = 0; i < ahead->count; i++) {
        struct draft *draft = &ahead->items[i].draft;
        const struct item *item = &draft->item;
        draft->hashed.item = NULL;
        if (!read_ahead_identify(machine, draft)) continue;
        bool is_tell = item->kind == ITEM_TELL;
        if (item_subject_of(item) != NULL)
            subjects[subjects_count++] = is_tell ? item->tell.question : item->retract.question;
        drafts[count] = draft;
        texts[count++] = is_tell ? item->tell.observation : item->retract.observation;
    }
    if (count == 0) return;
    if (subjects_count > 0) machine_foresee_subjects(machine, subjects, subjects_count);
    sha256_many(SHA256_NO_PREFIX, texts, count, hashes);
    for (uint32_t i = 0; i < count; i++) {
        struct hashed_item *hashed = &drafts[i]->hashed;
        *hashed =
            (struct hashed_item){.item = &drafts[i]->item, .bytes = drafts[i]->encoded, .observation = hashes[i]};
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
