#include "node/list_copies.h"

#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"
#include "machine/topic_reads.h"
#include "wire/certificate.h"

/* Copying may take a tenth of the loop's time, and run ahead of that by a burst. The debt is capped so that a caller's
 * turn comes while it still waits. */
enum {
    LIST_COST_FACTOR = 10,
    LIST_BURST_US = 2000000,
    LIST_DEBT_US_MAX = LIST_BURST_US + HTTP_READ_WAIT_MS * 1000,
    LIST_KEPT_US = 60 * 1000000,
};

static uint64_t list_copies_now_us(void) { return uv_hrtime() / 1000; }

/* A copy that is being made. */
struct list_copying {
    struct http_list *list; /* NULL once memory has run out */
    size_t capacity;
};

static void list_copies_put(void *context, const struct list_entry *entry, const struct question_id *id) {
    struct list_copying *draft = context;
    (void)id;
    if (draft->list != NULL && draft->capacity - draft->list->bytes < CERTIFICATE_ENTRY_BYTES_MAX) {
        draft->capacity += draft->capacity / 2 + CERTIFICATE_ENTRY_BYTES_MAX;
        struct http_list *grown = realloc(draft->list, sizeof *grown + draft->capacity);
        if (grown == NULL) free(draft->list);
        draft->list = grown;
    }
    if (draft->list == NULL) return;
    struct writer writer = writer_of(draft->list->lines + draft->list->bytes, CERTIFICATE_ENTRY_BYTES_MAX);
    certificate_put_entry(&writer, entry);
    CHECK(writer_status(&writer) == STATUS_OK);
    draft->list->bytes += writer.bytes;
    draft->list->has_free |= entry->is_free;
}

static enum status list_copies_make(const struct machine *machine, const struct record_topic *topic,
                                    struct http_list **ret_list) {
    struct list_copying draft = {calloc(1, sizeof *draft.list), 0};
    MUST(machine_list_each(machine, topic->name, list_copies_put, &draft));
    if (draft.list == NULL) return STATUS_BUSY;
    draft.list->holders = 1;
    struct http_list *fitted = realloc(draft.list, sizeof *fitted + draft.list->bytes);
    *ret_list = fitted != NULL ? fitted : draft.list;
    return STATUS_OK;
}

/* Downloads keep an outdated copy at their callers' cost (http/server/shares.h), so that they take no room here. `renewed` is the topic
 * that gets a new one, or NULL. */
static void list_copies_drop(struct list_copies *copies, const struct hash *renewed) {
    uint64_t now_us = list_copies_now_us();
    for (uint32_t i = 0; i < LIST_COPIES_MAX; i++) {
        struct list_copy *copy = &copies->copies[i];
        if (copy->list == NULL || copy->list->holders > 1 + copy->list->downloads) continue;
        bool is_in_the_way = renewed != NULL && (copy->list->downloads == 0 || hash_equal(&copy->topic, renewed));
        if (!is_in_the_way && now_us - copy->asked_us < LIST_KEPT_US) continue;
        http_list_release(copy->list);
        copy->list = NULL;
    }
}

static struct list_copy *list_copies_find(struct list_copies *copies, const struct hash *root) {
    for (uint32_t i = 0; i < LIST_COPIES_MAX; i++)
        if (copies->copies[i].list != NULL && hash_equal(&copies->copies[i].root, root)) return &copies->copies[i];
    return NULL;
}

/* No copy is begun while others of this size are held. It is more than all current lists take. */
static uint64_t list_copies_room(const struct machine *machine) {
    return num_max_u64(machine_room(machine, 0).budget, CERTIFICATE_BARE_BYTES_MAX);
}

static enum status list_copies_add(struct list_copies *copies, const struct machine *machine,
                                   const struct record_topic *topic, struct list_copy **ret_copy) {
    struct list_copy *vacant = NULL;
    size_t held = 0;
    const struct hash name = topic_key_of_text(topic->name);
    list_copies_drop(copies, &name);
    for (uint32_t i = 0; i < LIST_COPIES_MAX; i++) {
        if (copies->copies[i].list == NULL)
            vacant = &copies->copies[i];
        else
            held += copies->copies[i].list->bytes;
    }
    if (vacant == NULL || held >= list_copies_room(machine)) return STATUS_BUSY;
    uint64_t begun_us = list_copies_now_us();
    enum status status = list_copies_make(machine, topic, &vacant->list);
    uint64_t ended_us = list_copies_now_us();
    uint64_t paid_us = num_max_u64(copies->paid_us, begun_us) + LIST_COST_FACTOR * (ended_us - begun_us);
    copies->paid_us = num_min_u64(paid_us, ended_us + LIST_DEBT_US_MAX);
    vacant->topic = name;
    vacant->root = topic->list;
    *ret_copy = vacant;
    return status;
}

enum status list_copies_get(struct list_copies *copies, const struct machine *machine, struct slice topic,
                            struct http_list **ret_list) {
    struct machine_topic found;
    TRY(machine_find_topic(machine, topic, &found));
    struct list_copy *copy = list_copies_find(copies, &found.record.list);
    if (copy == NULL && list_copies_now_us() + LIST_BURST_US < copies->paid_us) return STATUS_NOT_FINAL;
    if (copy == NULL) TRY(list_copies_add(copies, machine, &found.record, &copy));
    copy->asked_us = list_copies_now_us();
    *ret_list = copy->list;
    return STATUS_OK;
}

void list_copies_expire(struct list_copies *copies) { list_copies_drop(copies, NULL); }

void list_copies_free(struct list_copies *copies) {
    for (uint32_t i = 0; i < LIST_COPIES_MAX; i++) http_list_release(copies->copies[i].list);
    *copies = (struct list_copies){0};
}
