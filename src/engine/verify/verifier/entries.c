#include "verifier/entries.h"

#include "wire/certificate.h"

static void entries_note_witnesses(struct entries_tally *tally, uint32_t witnesses) {
    if (witnesses < tally->witnesses) tally->witnesses = witnesses;
}

void entries_count(struct entries_tally *tally, const struct record_topic *topic, const struct list_entry *entry) {
    bool is_listed = list_entry_place(entry) == LIST_LISTED;
    bool lists_below = record_topic_has_covers(topic) && entry->below.place == LIST_LISTED;
    tally->listed += is_listed;
    tally->disputed += entry->is_disputed;
    tally->free += entry->is_free;
    tally->listed_below += lists_below;
    if (is_listed) entries_note_witnesses(tally, entries_witnesses(entry));
    if (lists_below) entries_note_witnesses(tally, entry->below.witnesses);
}

/* The lines are in the order of their keys, so this halves them. */
static enum status entries_lookup(void *context, struct slice subject, struct list_entry *ret_entry) {
    struct slice lines = *(const struct slice *)context, text;
    const struct hash wanted = topic_key_of_text(subject);
    while (lines.bytes > 0) {
        size_t at = lines.bytes / 2;
        while (at > 0 && lines.data[at - 1] != '\n') at--;
        struct slice rest = slice_of(lines.data + at, lines.bytes - at);
        TRY(certificate_next_entry(&rest, &text, ret_entry));
        const struct hash key = topic_key_of_text(ret_entry->subject);
        int order = hash_compare(&wanted, &key);
        if (order == 0) return STATUS_OK;
        lines = order < 0 ? slice_of(lines.data, at) : rest;
    }
    return STATUS_NOT_FOUND;
}

struct nearest entries_find(struct slice lines, bool has_covers, struct slice subject) {
    const struct nearest_list list = {entries_lookup, &lines, has_covers};
    struct nearest nearest;
    return nearest_find(&list, subject, &nearest) == STATUS_OK ? nearest : (struct nearest){.place = LIST_ABSENT};
}
