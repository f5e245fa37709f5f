/* A reader of libcredimus need not believe that the group has computed its table rightly. This is the public face of group_table_repeat. */
#include "arrays/group_table.h"
#include "credimus/group_check.h"

static enum status group_repeat_read(const struct credimus_check *check, struct group_check *ret_record) {
    uint8_t bytes[GROUP_CHECK_BYTES_MAX];
    struct writer scratch = writer_of(bytes, sizeof bytes);
    struct slice line = slice_of(check->record.rest, check->record.size), record;
    if (check->boxes.size == 0) return STATUS_MISSING;
    TRY(certificate_next_piece(&line, "belief", &scratch, &record));
    return group_check_read(record, ret_record);
}

size_t credimus_check_repeat_size(const struct credimus_check *check) {
    struct group_check record;
    if (group_repeat_read(check, &record) != STATUS_OK) return 0;
    return group_table_repeat_bytes(&record, slice_of(check->boxes.rest, check->boxes.size));
}

int credimus_check_since(const struct credimus_check *check, uint64_t since_s, void *memory, size_t memory_size,
                         struct credimus_immediate *immediate) {
    const struct slice boxes = slice_of(check->boxes.rest, check->boxes.size);
    struct group_check record;
    if (group_repeat_read(check, &record) != STATUS_OK) return CREDIMUS_UNEXPECTED;
    if (immediate == NULL || memory_size < group_table_repeat_bytes(&record, boxes)) return CREDIMUS_MISUSE;
    if (group_table_repeat(&record, boxes, memory) != STATUS_OK) return CREDIMUS_INVALID;
    const struct check_immediate found = group_table_finding_since(memory, since_s);
    *immediate = (struct credimus_immediate){found.one_in, found.decided, found.wrong,  found.blank,
                                             found.low,    found.high,    found.finding};
    return CREDIMUS_HOLDS;
}

int credimus_check_repeat(const struct credimus_check *check, void *memory, size_t memory_size) {
    struct credimus_immediate unused;
    return credimus_check_since(check, UINT64_MAX, memory, memory_size, &unused);
}
