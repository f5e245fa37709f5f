#include "library/answers.h"

#include "wire/line.h"

_Static_assert(CREDIMUS_POSITION_SIZE >= DOCKET_POSITION_BYTES &&
                   sizeof((struct credimus_answers *)NULL)->hash == HASH_BYTES,
               "a position fits");

void library_fill_answers(struct credimus_answers *answers, const struct verify_result *result) {
    const struct verified_answers *verified = &result->answers;
    *answers = (struct credimus_answers){.count = verified->until.number - verified->after.number,
                                         .later = result->track.present.answers.number - verified->until.number,
                                         .as_of_us = result->state.time_us,
                                         .hypotheses_count = verified->hypotheses_count,
                                         .rows = {verified->rows.data, verified->rows.bytes},
                                         .number = verified->after.number};
    (void)docket_position_text(&verified->after, answers->after);
    (void)docket_position_text(&verified->until, answers->until);
    memcpy(answers->hash, verified->after.hash.bytes, HASH_BYTES);
    for (uint32_t h = 0; h < verified->hypotheses_count; h++)
        memcpy(answers->hypotheses[h], result->topic.terms.hypotheses[h].data,
               result->topic.terms.hypotheses[h].bytes);
}

static int32_t library_answer_value(uint32_t value) {
    if (value < TRACK_NONE) return (int32_t)value;
    return value == TRACK_OUTAGE    ? CREDIMUS_ANSWER_OUTAGE
           : value == TRACK_UNKNOWN ? CREDIMUS_ANSWER_UNKNOWN
                                    : CREDIMUS_ANSWER_NONE;
}

static void library_fill_checkers(struct credimus_answer *answer, struct slice names) {
    struct writer writer = writer_of(answer->checkers, sizeof answer->checkers - 1);
    for (; names.bytes > 0; answer->checkers_count++) {
        const struct slice name = line_take_until(&names, '\t');
        if (writer.bytes + 1 + name.bytes > writer.capacity) continue;
        if (writer.bytes > 0) writer_put_u8(&writer, ' ');
        writer_put(&writer, name.data, name.bytes);
    }
}

int credimus_answers_next(struct credimus_answers *answers, struct credimus_answer *answer) {
    struct verified_answers rest = {.after.number = answers->number,
                                    .hypotheses_count = answers->hypotheses_count,
                                    .rows = slice_of(answers->rows.rest, answers->rows.size)};
    struct verified_answer next;
    memcpy(rest.after.hash.bytes, answers->hash, HASH_BYTES);
    if (!verified_answer_next(&rest, &next) || next.subject.bytes >= sizeof answer->subject) return 0;
    const struct answer_row *row = &next.row;
    const struct slice truth =
        row->answer < TRACK_NONE ? slice_of_text(answers->hypotheses[row->answer]) : answer_name(NULL, row->answer);
    *answer = (struct credimus_answer){sizeof *answer,
                                       row->number,
                                       row->time_s,
                                       library_answer_value(row->answer),
                                       library_answer_value(row->earlier),
                                       .verdict = library_answer_value(row->verdict)};
    memcpy(answer->question, row->question.bytes, QUESTION_ID_BYTES);
    (void)docket_position_text(&rest.after, answer->position);
    memcpy(answer->subject, next.subject.data, next.subject.bytes);
    memcpy(answer->truth, truth.data, truth.bytes);
    library_fill_checkers(answer, row->checkers);
    answers->rows = (struct credimus_list){rest.rows.data, rest.rows.bytes};
    answers->number = rest.after.number;
    memcpy(answers->hash, rest.after.hash.bytes, HASH_BYTES);
    return 1;
}
