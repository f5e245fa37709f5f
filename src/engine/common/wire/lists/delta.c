/* Writes and parses deltas. Invariant: delta_read accepts only what the writers here and in certificate.c can write. */
#include "wire/lists/delta.h"

#include "wire/field.h"
#include "wire/line.h"

#define DELTA_NAME       "credimus/delta/"
#define DELTA_FIRST_LINE DELTA_NAME "1"

_Static_assert(sizeof DELTA_FIRST_LINE + sizeof "since 18446744073709551615" <= DELTA_HEAD_BYTES_MAX,
               "any height fits");

void delta_put_head(struct writer *writer, uint64_t since) {
    writer_put_text(writer, DELTA_FIRST_LINE "\n");
    line_put_decimal(writer, "since", since);
}

void delta_put_gone(struct writer *writer, struct slice subject) {
    writer_put_text(writer, "gone ");
    writer_put(writer, subject.data, subject.bytes);
    writer_put_u8(writer, '\n');
}

bool delta_is_named(struct slice bytes) {
    return bytes.bytes >= sizeof DELTA_NAME - 1 && memcmp(bytes.data, DELTA_NAME, sizeof DELTA_NAME - 1) == 0;
}

enum status delta_next_change(struct slice *rest, struct delta_change *ret_change) {
    struct delta_change change = {0};
    if (line_next_is(*rest, "gone")) {
        TRY(line_take_value(rest, "gone", &change.subject));
        if (!field_text_valid(change.subject, SUBJECT_BYTES_MAX)) return STATUS_BAD_FORMAT;
    } else {
        TRY(certificate_next_entry(rest, &change.text, &change.entry));
        change.subject = change.entry.subject;
    }
    change.key = topic_key_of_text(change.subject);
    *ret_change = change;
    return STATUS_OK;
}

/* Keys ascend strictly, so no subject comes twice. */
static enum status delta_take_changes(struct slice *rest, struct delta *to) {
    const struct slice all = *rest;
    struct hash previous = {{0}};
    for (; line_next_is(*rest, "entry") || line_next_is(*rest, "gone"); to->changes_count++) {
        struct delta_change change;
        if (to->changes_count == DELTA_CHANGES_MAX) return STATUS_TOO_MANY;
        TRY(delta_next_change(rest, &change));
        if (to->changes_count > 0 && memcmp(previous.bytes, change.key.bytes, HASH_BYTES) >= 0)
            return STATUS_BAD_FORMAT;
        previous = change.key;
    }
    to->changes = slice_of(all.data, all.bytes - rest->bytes);
    return STATUS_OK;
}

enum status delta_read(struct slice bytes, uint8_t *scratch, size_t scratch_bytes, struct delta *ret_delta) {
    struct delta delta = {0};
    struct certificate certificate;
    struct slice line;
    TRY(line_take(&bytes, &line));
    if (!slice_equal(line, slice_of_text(DELTA_FIRST_LINE))) return STATUS_VERSION;
    TRY(line_take_decimal(&bytes, "since", &delta.since));
    TRY(delta_take_changes(&bytes, &delta));
    TRY(certificate_read(bytes, scratch, scratch_bytes, &certificate));
    if (certificate.claim != CLAIM_LIST || certificate.entries.bytes > 0) return STATUS_BAD_FORMAT;
    delta.certificate = bytes;
    *ret_delta = delta;
    return STATUS_OK;
}
