#include "verifier/checked_table.h"

#include "wire/field.h"

static enum status verify_checked_rows(const struct group_check *check, struct slice rows) {
    uint32_t count = 0, checked = 0, decided = 0;
    struct hash digest;
    sha256_of(rows, &digest);
    if (!hash_equal(&digest, &check->summary.digest)) return STATUS_BAD_PROOF;
    for (struct check_row row; rows.bytes > 0; count++) {
        TRY(check_row_take(&rows, &row));
        if (row.outcome >= (int32_t)check->classes_count) return STATUS_BAD_VALUE;
        if (row.is_checked ? checked == check->size || row.outcome != check->answers[checked++]
                           : (row.outcome >= 0) != (row.odds >= check->one_in))
            return STATUS_BAD_PROOF;
        decided += !row.is_checked && row.outcome >= 0;
    }
    const bool adds_up =
        count == group_check_cases(check) && checked == check->size && decided == check->summary.decided;
    return adds_up ? STATUS_OK : STATUS_BAD_PROOF;
}

static enum status verify_checked_boxes(const struct certificate *certificate, const struct group_check *check) {
    struct box_mark mark = check->until;
    for (struct slice rest = certificate->calls, bytes; rest.bytes > 0;) {
        struct writer scratch = certificate->spare;
        struct ballot_box box;
        TRY(certificate_next_piece(&rest, "box", &scratch, &bytes));
        TRY(ballot_box_step_back(&mark, bytes, &box));
    }
    return mark.at.number == check->after.number && hash_equal(&mark.at.hash, &check->after.hash) ? STATUS_OK
                                                                                                  : STATUS_BAD_PROOF;
}

/* The record that was read has only a copy. */
static enum status verify_borrow_topic(struct reader record, struct slice *ret_topic) {
    uint64_t fields, kind;
    TRY(cbor_take_array(&record, &fields));
    TRY(cbor_take_uint(&record, &kind));
    return field_take_text(&record, ret_topic);
}

enum status verify_checked_table(const struct certificate *certificate, struct verified_check *ret_check,
                                 struct verified_table *ret_table) {
    struct group_check check;
    struct slice topic;
    TRY(group_check_read(certificate->belief, &check));
    if (check.stage != CHECK_FINAL) return STATUS_NOT_FINAL;
    TRY(verify_borrow_topic(reader_of(certificate->belief), &topic));
    TRY(verify_checked_rows(&check, certificate->entries));
    if (certificate->calls.bytes > 0) TRY(verify_checked_boxes(certificate, &check));
    *ret_check = (struct verified_check){.record = certificate->belief,
                                         .topic = topic,
                                         .jury = check.link.jury,
                                         .number = check.link.number,
                                         .newest_s = check.summary.newest_s,
                                         .rows = certificate->entries,
                                         .boxes = certificate->calls};
    *ret_table = (struct verified_table){.after = check.after,
                                         .until = check.until.at,
                                         .decided = check.summary.decided,
                                         .one_in = check.one_in,
                                         .heads = check.members_count,
                                         .first_time_s = check.summary.oldest_s};
    return STATUS_OK;
}

enum status verify_checked_history(const struct certificate *certificate, const struct verified_check *check,
                                   const struct hash *topics, struct verified_table *table) {
    struct verified_jury jury;
    TRY(verify_jury(certificate, check->topic, topics, &jury));
    if (jury.caseload.since_height != check->jury || jury.checks.ended < check->number) return STATUS_CONFLICT;
    table->jury = jury;
    return STATUS_OK;
}
