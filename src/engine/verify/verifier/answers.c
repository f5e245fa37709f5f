#include "verifier/answers.h"

#include "base/check.h"
#include "wire/field.h"
#include "wire/line.h"

/* Another topic of this name has had a list of its own. */
static enum status verify_answer_record(const struct certificate *certificate, const struct checkpoint *checkpoint,
                                        const struct record_topic *topic, struct answer_record *ret_record) {
    const struct claim_leaf *claim = &certificate->answers;
    struct hash leaf;
    merkle_leaf(claim->record, &leaf);
    TRY(merkle_inclusion_check(&leaf, claim->index, checkpoint->size, claim->proof, claim->proof_count,
                               &checkpoint->root));
    TRY(answer_record_read(claim->record, ret_record));
    const bool is_its_own = slice_equal(slice_of_text(ret_record->link.topic), topic->name) &&
                            ret_record->link.jury == topic->caseload.since_height;
    return is_its_own ? STATUS_OK : STATUS_CONFLICT;
}

static enum status verify_take_answer(struct verified_answers *rest, struct verified_answer *ret_answer) {
    struct slice line;
    TRY(line_take_value(&rest->rows, "answer", &line));
    ret_answer->subject = line_take_until(&line, '\t');
    TRY(answer_row_read(line, rest->hypotheses_count, &ret_answer->row));
    docket_advance(&rest->after, line);
    return STATUS_OK;
}

bool verified_answer_next(struct verified_answers *rest, struct verified_answer *ret_answer) {
    return rest->rows.bytes > 0 && verify_take_answer(rest, ret_answer) == STATUS_OK;
}

static enum status verify_answer_subject(struct slice topic, const struct verified_answer *answer) {
    if (answer->subject.bytes == 0) return STATUS_OK;
    if (!field_text_valid(answer->subject, SUBJECT_BYTES_MAX)) return STATUS_BAD_FORMAT;
    const struct question_id id = topic_question_id(topic, answer->subject);
    return question_id_equal(&id, &answer->row.question) ? STATUS_OK : STATUS_BAD_HASH;
}

/* Where the list stands after so many rows, by the start of the list, by its signed end, or by a record in the log. */
static enum status verify_answer_position(const struct certificate *certificate, const struct checkpoint *checkpoint,
                                          const struct record_topic *topic, struct docket_position end,
                                          uint64_t number, struct docket_position *ret_position) {
    struct answer_record record;
    *ret_position = number == 0 ? (struct docket_position){0} : end;
    if (certificate->answers.record.bytes == 0) return STATUS_OK;
    TRY(verify_answer_record(certificate, checkpoint, topic, &record));
    *ret_position = record.before;
    while (ret_position->number < number && record.rows.bytes > 0)
        docket_advance(ret_position, line_take_until(&record.rows, '\n'));
    return STATUS_OK;
}

/* Each hash has one preimage that anybody knows, so the last one vouches for the rows, their number and the first hash. */
enum status verify_answers(const struct certificate *certificate, const struct checkpoint *checkpoint,
                           const struct record_topic *topic, struct docket_position end,
                           struct verified_answers *ret_answers) {
    struct verified_answers all = {certificate->after, .hypotheses_count = topic->terms.hypotheses_count,
                                   .rows = certificate->entries},
                            rest = all;
    if (all.after.number > end.number) return STATUS_BAD_PROOF;
    while (rest.rows.bytes > 0) {
        struct verified_answer answer;
        TRY(verify_take_answer(&rest, &answer));
        TRY(verify_answer_subject(topic->name, &answer));
    }
    TRY(verify_answer_position(certificate, checkpoint, topic, end, rest.after.number, &all.until));
    if (all.until.number != rest.after.number || !hash_equal(&all.until.hash, &rest.after.hash))
        return STATUS_BAD_PROOF;
    *ret_answers = all;
    return STATUS_OK;
}

enum status verify_answer_of(const struct certificate *certificate, const struct checkpoint *checkpoint,
                             const struct record_topic *topic, const struct record_belief *verdict,
                             struct answer_row *ret_row) {
    struct answer_record record;
    struct docket_entry entry;
    *ret_row = (struct answer_row){.answer = TRACK_NONE};
    if (certificate->answers.record.bytes == 0) return STATUS_OK;
    TRY(verify_answer_record(certificate, checkpoint, topic, &record));
    TRY(docket_entry_of(verdict, &entry));
    while (record.rows.bytes > 0) {
        struct answer_row row;
        TRY(answer_row_read(line_take_until(&record.rows, '\n'), verdict->hypotheses_count, &row));
        if (row.number == entry.before.number + 1 && question_id_equal(&row.question, &verdict->question))
            *ret_row = row;
    }
    return ret_row->answer != TRACK_NONE ? STATUS_OK : STATUS_CONFLICT;
}
