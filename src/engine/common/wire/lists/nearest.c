#include "wire/lists/nearest.h"

static enum status nearest_look(const struct nearest_list *list, struct slice subject, struct nearest *ret_nearest) {
    struct list_entry entry;
    enum status status = list->lookup(list->context, subject, &entry);
    *ret_nearest = (struct nearest){.place = LIST_ABSENT};
    if (status == STATUS_OK) *ret_nearest = (struct nearest){.place = list_entry_place(&entry), .entry = entry};
    return status == STATUS_NOT_FOUND ? STATUS_OK : status;
}

/* A network speaks for all within it, but a name only if it says so. */
static enum status nearest_above(const struct nearest_list *list, struct slice subject, bool is_name,
                                 struct nearest *ret_nearest) {
    uint8_t texts[2][SUBJECT_BYTES_MAX];
    for (size_t turn = 0;; turn ^= 1) {
        struct writer writer = writer_of(texts[turn], sizeof texts[turn]);
        *ret_nearest = (struct nearest){.place = LIST_ABSENT};
        if (!cover_above(subject, &writer)) return STATUS_OK;
        subject = writer_slice(&writer);
        TRY(nearest_look(list, subject, ret_nearest));
        if (is_name) ret_nearest->place = ret_nearest->entry.below.place;
        if (is_name ? ret_nearest->entry.below.is_said : nearest_is_found(ret_nearest)) return STATUS_OK;
    }
}

/* A URL stands like a name below its host, but no better than the host itself. */
static enum status nearest_by_host(const struct nearest_list *list, struct slice url, struct nearest *ret_nearest) {
    uint8_t text[SUBJECT_BYTES_MAX];
    struct writer writer = writer_of(text, sizeof text);
    struct nearest host = {.place = LIST_ABSENT};
    *ret_nearest = host;
    if (!cover_above(url, &writer)) return STATUS_OK;
    TRY(nearest_look(list, writer_slice(&writer), &host));
    *ret_nearest = host;
    if (nearest_is_found(&host) && host.place == LIST_ABSENT) return STATUS_OK;
    ret_nearest->place = host.entry.below.place;
    if (!host.entry.below.is_said) TRY(nearest_above(list, writer_slice(&writer), true, ret_nearest));
    if (host.place == LIST_DISPUTED && ret_nearest->place == LIST_LISTED) *ret_nearest = host;
    return STATUS_OK;
}

/* `nearest` has the URL's own entry, if there is one. No URL is cut out of a listed domain. */
static enum status nearest_of_url(const struct nearest_list *list, struct slice url, struct nearest *nearest) {
    uint8_t text[SUBJECT_BYTES_MAX];
    struct writer writer = writer_of(text, sizeof text);
    struct nearest by_host;
    if (!nearest_is_found(nearest) && cover_twin(url, &writer))
        TRY(nearest_look(list, writer_slice(&writer), nearest));
    if (nearest->place == LIST_LISTED) return STATUS_OK;
    TRY(nearest_by_host(list, url, &by_host));
    if (by_host.place == LIST_LISTED || !nearest_is_found(nearest)) *nearest = by_host;
    return STATUS_OK;
}

enum status nearest_find(const struct nearest_list *list, struct slice subject, struct nearest *ret_nearest) {
    struct nearest nearest;
    struct cover_key key;
    TRY(nearest_look(list, subject, &nearest));
    bool has_own = nearest_is_found(&nearest) && !nearest.entry.is_free;
    enum cover_kind kind = list->has_covers ? cover_key_of(subject, &key) : COVER_NONE;
    if (kind == COVER_URL)
        TRY(nearest_of_url(list, subject, &nearest));
    else if (kind != COVER_NONE && !nearest_is_found(&nearest))
        TRY(nearest_above(list, subject, kind == COVER_NAME, &nearest));
    nearest.has_own = has_own;
    *ret_nearest = nearest;
    return STATUS_OK;
}
