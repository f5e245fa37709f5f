/* Fuzz target: block lists. The first line is a subject and the rest an allow list. Whatever they are, the subject is
 * counted once, and what is kept of it is not allowed and has no character that a firewall or a zone would act on. */
#include <stdlib.h>

#include "codec/utf8.h"
#include "publish/blocklist.h"
#include "require.h"
#include "wire/line.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes);

static void fuzz_blocklist_write(enum blocklist_format format, struct slice text, const struct allowlist *allowed) {
    struct blocklist list;
    size_t bytes;
    blocklist_begin(&list, &(struct blocklist_choice){.format = format}, allowed);
    blocklist_add(&list, &(struct list_entry){.subject = text});
    blocklist_settle(&list);
    require(list.counts[BLOCKLIST_LISTED] == (list.rows_count > 0));
    for (size_t i = 0; i < list.rows_count; i++) {
        struct subject subject;
        const char *row = list.rows[i].text;
        subject_of(slice_of_text(row), &subject);
        require(subject.kind != SUBJECT_TEXT && strpbrk(row, " \t\r\n\"") == NULL);
        require(list.cut > 0 || !allowlist_covers(allowed, &subject));
        require(format == BLOCKLIST_LIST || row[strspn(row, "abcdefghijklmnopqrstuvwxyz0123456789-_.:/")] == '\0');
    }
    free(blocklist_text(&list, &(struct blocklist_label){.topic = slice_of_text(TOPIC_THREATS)}, &bytes));
    blocklist_free(&list);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes) {
    char error[ALLOWLIST_ERROR_BYTES];
    struct allowlist allowed = {0};
    struct slice rest = slice_of(data, bytes), subject;
    if (!utf8_valid(rest) || line_take(&rest, &subject) != STATUS_OK) return 0;
    if (allowlist_read(&allowed, rest, error) != STATUS_OK) require(error[0] != '\0');
    allowlist_settle(&allowed);
    for (unsigned format = 0; format < BLOCKLIST_FORMATS; format++)
        fuzz_blocklist_write((enum blocklist_format)format, subject, &allowed);
    allowlist_free(&allowed);
    return 0;
}
