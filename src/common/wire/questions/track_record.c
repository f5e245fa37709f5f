#include "wire/questions/track_record.h"

#include "base/check.h"
#include "base/num.h"
#include "wire/field.h"

enum { TRACK_TERMS_FIELDS = 4, TRACK_COUNTS_FIELDS = 7, TRACK_RECORD_FIELDS = 5 };
/* So that all counts of a record can be added. */
#define TRACK_COUNT_MAX (UINT64_C(1) << 53)

/* Terms. */

enum status track_terms_valid(const struct track_terms *terms) {
    if (!field_name_valid(terms->checker)) return STATUS_BAD_FORMAT;
    if (terms->check_one_in < 1 || terms->check_one_in > TRACK_CHECK_ONE_IN_MAX) return STATUS_BAD_VALUE;
    if (terms->waiting_max < 1 || terms->waiting_max > TRACK_WAITING_MAX) return STATUS_BAD_VALUE;
    const uint64_t within_us = terms->answer_within_us;
    return within_us >= TRACK_ANSWER_WITHIN_MIN_US && within_us <= TRACK_ANSWER_WITHIN_MAX_US ? STATUS_OK
                                                                                              : STATUS_BAD_VALUE;
}

void track_terms_put(struct writer *writer, const struct track_terms *terms) {
    cbor_put_array(writer, TRACK_TERMS_FIELDS);
    cbor_put_text(writer, terms->checker);
    cbor_put_uint(writer, terms->check_one_in);
    cbor_put_uint(writer, terms->answer_within_us);
    cbor_put_uint(writer, terms->waiting_max);
}

enum status track_terms_take(struct reader *reader, struct track_terms *ret_terms) {
    TRY(cbor_take_array_exactly(reader, TRACK_TERMS_FIELDS));
    TRY(field_take_text(reader, &ret_terms->checker));
    TRY(field_take_u32(reader, UINT32_MAX, &ret_terms->check_one_in));
    TRY(cbor_take_uint(reader, &ret_terms->answer_within_us));
    TRY(field_take_u32(reader, UINT32_MAX, &ret_terms->waiting_max));
    return track_terms_valid(ret_terms);
}

/* Records. */

enum status track_record_valid(const struct track_record *record) {
    uint64_t wrong = 0, mistaken = 0, overdue = 0;
    if (record->since_height == 0 || record->waiting > TRACK_WAITING_MAX) return STATUS_BAD_VALUE;
    for (const struct track_counts *of = record->of; of < record->of + record->hypotheses_count; of++) {
        if ((of->answered | of->wrong | of->right | of->mistaken | of->overdue | of->forfeited) >= TRACK_COUNT_MAX)
            return STATUS_BAD_VALUE;
        if (of->wrong + of->right > of->answered || of->credit > TRACK_CREDIT_MAX) return STATUS_BAD_VALUE;
        wrong += of->wrong;
        mistaken += of->mistaken;
        overdue += of->overdue;
    }
    return wrong == mistaken && overdue <= record->waiting ? STATUS_OK : STATUS_BAD_VALUE;
}

void track_record_put(struct writer *writer, const struct track_terms *terms, const struct track_record *record) {
    cbor_put_array(writer, TRACK_RECORD_FIELDS);
    track_terms_put(writer, terms);
    cbor_put_uint(writer, record->since_height);
    cbor_put_uint(writer, record->since_us);
    cbor_put_uint(writer, record->waiting);
    cbor_put_array(writer, record->hypotheses_count);
    for (const struct track_counts *of = record->of; of < record->of + record->hypotheses_count; of++) {
        const uint64_t counts[] = {of->answered, of->wrong,     of->right, of->mistaken,
                                   of->overdue,  of->forfeited, of->credit};
        cbor_put_array(writer, TRACK_COUNTS_FIELDS);
        for (size_t i = 0; i < TRACK_COUNTS_FIELDS; i++) cbor_put_uint(writer, counts[i]);
    }
}

enum status track_record_take(struct reader *reader, struct track_terms *ret_terms, struct track_record *ret_record) {
    TRY(cbor_take_array_exactly(reader, TRACK_RECORD_FIELDS));
    TRY(track_terms_take(reader, ret_terms));
    TRY(cbor_take_uint(reader, &ret_record->since_height));
    TRY(cbor_take_uint(reader, &ret_record->since_us));
    TRY(cbor_take_uint(reader, &ret_record->waiting));
    TRY(field_take_count(reader, TRACK_HYPOTHESES_MAX, &ret_record->hypotheses_count));
    for (struct track_counts *of = ret_record->of; of < ret_record->of + ret_record->hypotheses_count; of++) {
        uint64_t *const counts[] = {&of->answered, &of->wrong,   &of->right,
                                    &of->mistaken, &of->overdue, &of->forfeited};
        TRY(cbor_take_array_exactly(reader, TRACK_COUNTS_FIELDS));
        for (size_t i = 0; i < sizeof counts / sizeof *counts; i++) TRY(cbor_take_uint(reader, counts[i]));
        TRY(field_take_u32(reader, UINT32_MAX, &of->credit));
    }
    return track_record_valid(ret_record);
}

/* The test. */

struct track_errors track_record_errors(const struct track_record *record, uint32_t truth) {
    uint64_t unconfirmed = 0;
    for (uint32_t h = 0; h < record->hypotheses_count; h++)
        if (h != truth) unconfirmed += record->of[h].overdue + record->of[h].forfeited;
    return (struct track_errors){record->of[truth].wrong + unconfirmed, record->of[truth].answered + unconfirmed};
}

bool track_errors_are_within(struct track_errors errors, uint32_t one_in) {
    return (uint128)errors.wrong * one_in <= errors.questions;
}

enum track_reason track_record_judge(const struct track_record *record, uint32_t one_in, uint32_t waiting_max,
                                     uint32_t call) {
    CHECK(call < record->hypotheses_count);
    for (uint32_t rival = 0; rival < record->hypotheses_count; rival++)
        if (rival != call && !track_errors_are_within(track_record_errors(record, rival), one_in))
            return REASON_OVER_BOUND;
    if (record->waiting >= waiting_max) return REASON_TOO_MANY_WAITING;
    return record->of[call].credit >= TRACK_CREDIT_NEEDED ? REASON_NONE : REASON_LOW_CREDIT;
}

const char *track_reason_name(enum track_reason reason) {
    static const char *const names[TRACK_REASONS] = {"-",          "no_quorum",        "weak_evidence",
                                                     "over_bound", "too_many_waiting", "low_credit"};
    CHECK(reason < TRACK_REASONS);
    return names[reason];
}

const char *track_reason_text(enum track_reason reason) {
    static const char *const texts[TRACK_REASONS] = {
        [REASON_NO_QUORUM] = "too few members reported before the deadline",
        [REASON_WEAK_EVIDENCE] = "the evidence did not single out one hypothesis",
        [REASON_OVER_BOUND] = "the record had more wrong or overdue verdicts than its bound allows",
        [REASON_TOO_MANY_WAITING] = "too many verdicts were waiting for their answers",
        [REASON_LOW_CREDIT] = "too few answers had confirmed such calls",
    };
    CHECK(reason > REASON_NONE && reason < TRACK_REASONS);
    return texts[reason];
}
