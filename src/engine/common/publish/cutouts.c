#include "publish/cutouts.h"

#include "publish/blocklist.h"
#include "text/array.h"
#include "text/stream.h"

static bool cutouts_read(enum subject_kind kind, struct slice text, struct subject *ret_subject) {
    return subject_read(kind, text, ret_subject) && slice_equal(subject_text(ret_subject), text);
}

void cutouts_add(struct prefixes *holes, const struct list_entry *entry) {
    struct subject subject;
    if (list_entry_place(entry) == LIST_LISTED) return;
    if (cutouts_read(SUBJECT_ADDRESS, entry->subject, &subject) ||
        cutouts_read(SUBJECT_NETWORK, entry->subject, &subject))
        prefixes_add(holes, prefix_of(subject.text));
}

void cutouts_sort(struct prefixes *holes) { array_sort(holes->at, holes->count, sizeof *holes->at, prefix_compare); }

static void cutouts_put_parts(FILE *out, const struct blocklist *rest) {
    for (size_t i = 0; i < rest->rows_count && i < CUTOUTS_PARTS_MAX; i++) {
        const struct blocklist_row *row = &rest->rows[i];
        (void)fprintf(out, "%sipv%d-addr:value %s '%s'", i == 0 ? "[" : " OR ", row->type == BLOCKLIST_IPV6 ? 6 : 4,
                      strchr(row->text, '/') != NULL ? "ISSUBSET" : "=", row->text);
    }
    if (rest->rows_count > 0) (void)fputc(']', out);
}

char *cutouts_pattern(const struct prefixes *holes, struct slice subject) {
    struct subject network;
    struct blocklist rest;
    char *pattern = NULL;
    size_t bytes;
    if (!cutouts_read(SUBJECT_NETWORK, subject, &network)) return NULL;
    struct prefix whole = prefix_of(network.text);
    blocklist_begin(&rest, &(struct blocklist_choice){.has_covers = true}, NULL);
    blocklist_add(&rest, &(struct list_entry){.subject = subject});
    for (size_t i = prefixes_after(holes, &whole); i < holes->count && prefix_contains(&whole, &holes->at[i]); i++)
        prefixes_add(&rest.holes, holes->at[i]);
    blocklist_settle(&rest);
    FILE *out = stream_open(&pattern, &bytes);
    cutouts_put_parts(out, &rest);
    MUST(fclose(out));
    blocklist_free(&rest);
    return pattern;
}
