/* Fuzz target: block lists. The first line is a subject and the rest an allow list. Whatever they are, the subject is
 * counted once, and what is kept of it is not allowed and has no character that a firewall or a zone would act on.
 *
 * The same lines are also the entries of a list with covers. No row of it blocks what the nearest entry frees. */
#include <stdlib.h>

#include "codec/utf8.h"
#include "feeds/allowed.h"
#include "publish/blocklist.h"
#include "publish/cutouts.h"
#include "require.h"
#include "wire/line.h"
#include "wire/lists/cover.h"

enum { FUZZ_ENTRIES_MAX = 16 };

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes);

static void fuzz_blocklist_finish(struct blocklist *list) {
    size_t bytes;
    for (size_t i = 0; i < list->rows_count; i++) {
        struct subject subject;
        const char *row = list->rows[i].text;
        subject_of(slice_of_text(row), &subject);
        require(strpbrk(row, " \t\r\n\"") == NULL);
        require(list->choice.format == BLOCKLIST_LIST ||
                row[strspn(row, "abcdefghijklmnopqrstuvwxyz0123456789-_.:/")] == '\0');
        if (list->choice.has_covers) continue;
        require(subject.kind != SUBJECT_TEXT && (list->cut > 0 || !allowlist_covers(list->allowed, &subject)));
    }
    free(blocklist_text(list, &(struct blocklist_label){.topic = slice_of_text(TOPIC_THREATS)}, &bytes));
    blocklist_free(list);
}

static void fuzz_blocklist_write(enum blocklist_format format, struct slice text, const struct allowlist *allowed) {
    struct blocklist list;
    blocklist_begin(&list, &(struct blocklist_choice){.format = format}, allowed);
    blocklist_add(&list, &(struct list_entry){.subject = text});
    blocklist_settle(&list);
    require(list.counts[BLOCKLIST_LISTED] == (list.rows_count > 0));
    fuzz_blocklist_finish(&list);
}

/* What a line says follows from its place, so that any list of names or networks nests in many ways. */
static size_t fuzz_blocklist_entries(struct slice rest, struct list_entry *ret_entries) {
    size_t count = 0;
    for (struct slice line; count < FUZZ_ENTRIES_MAX && line_take(&rest, &line) == STATUS_OK;) {
        size_t choice = count + rest.bytes, same = 0;
        while (same < count && !slice_equal(ret_entries[same].subject, line)) same++;
        if (same < count) continue;
        ret_entries[count++] = (struct list_entry){
            .subject = line,
            .is_disputed = choice % 3 == 0,
            .below = {.is_said = choice % 5 > 0, .place = choice % 2 ? LIST_LISTED : LIST_ABSENT}};
    }
    return count;
}

static bool fuzz_blocklist_blocks(const struct list_entry *entries, size_t count, struct slice subject) {
    struct cover_key key, other;
    uint32_t nearest = 0;
    bool blocks = false;
    if (cover_key_of(subject, &key) == COVER_NONE) return true;
    for (const struct list_entry *entry = entries; entry < entries + count; entry++) {
        if (cover_key_of(entry->subject, &other) == COVER_NONE || other.bits < nearest) continue;
        bool is_below = other.kind == COVER_NAME && other.bits < key.bits;
        if (!cover_contains(cover_bits_of(&other), cover_bits_of(&key)) || (is_below && !entry->below.is_said))
            continue;
        nearest = other.bits;
        blocks = (is_below ? entry->below.place : list_entry_place(entry)) == LIST_LISTED;
    }
    return blocks;
}

static void fuzz_blocklist_nest(struct blocklist_choice choice, const struct list_entry *entries, size_t count,
                                const struct allowlist *allowed) {
    struct blocklist list;
    blocklist_begin(&list, &choice, allowed);
    for (size_t i = 0; i < count; i++) blocklist_add_ranked(&list, &entries[i], (uint32_t)i % 3);
    blocklist_settle(&list);
    for (const struct blocklist_row *row = list.rows; list.rows_count > 0 && row < list.rows + list.rows_count; row++)
        require(row->itself != BLOCKLIST_BLOCKS || fuzz_blocklist_blocks(entries, count, slice_of_text(row->text)));
    fuzz_blocklist_finish(&list);
}

static void fuzz_blocklist_cut(const struct list_entry *entries, size_t count) {
    struct prefixes holes = {0};
    for (size_t i = 0; i < count; i++) cutouts_add(&holes, &entries[i]);
    cutouts_sort(&holes);
    for (size_t i = 0; i < count; i++) free(cutouts_pattern(&holes, entries[i].subject));
    free(holes.at);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes) {
    struct blame blame = {0};
    uint32_t narrower;
    struct allowlist allowed = {0};
    struct list_entry entries[FUZZ_ENTRIES_MAX];
    struct slice rest = slice_of(data, bytes), subject;
    size_t count = fuzz_blocklist_entries(rest, entries);
    if (!utf8_valid(rest) || line_take(&rest, &subject) != STATUS_OK) return 0;
    char *text = malloc(rest.bytes + 1);
    require(text != NULL);
    memcpy(text, rest.data, rest.bytes);
    if (allowed_read(&allowed, text, rest.bytes, &narrower, &blame) != STATUS_OK) require(blame.text[0] != '\0');
    free(text);
    allowlist_settle(&allowed);
    for (enum blocklist_format format = 0; format < BLOCKLIST_FORMATS; format++) {
        struct blocklist_choice choice = {.format = format, .has_covers = true, .best = (uint32_t)(bytes % 7)};
        fuzz_blocklist_write(format, subject, &allowed);
        fuzz_blocklist_nest(choice, entries, count, bytes % 2 ? &allowed : NULL);
    }
    fuzz_blocklist_cut(entries, count);
    allowlist_free(&allowed);
    return 0;
}
