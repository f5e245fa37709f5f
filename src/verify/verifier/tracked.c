#include "verifier/tracked.h"

#include "base/num.h"

enum status verify_track(const struct record_belief *question, struct verified_track *ret_track) {
    struct verified_track track = {.record.waiting = 0};
    if (question->is_closed) TRY(record_track_of(question, &track.terms, &track.record));
    if (question->status == QUESTION_DECIDED &&
        (!question->is_closed || track_record_judge(&track.record, question->terms.one_in, track.terms.waiting_max,
                                                    question->top) != REASON_NONE))
        return STATUS_BAD_PROOF;
    *ret_track = track;
    return STATUS_OK;
}

/* Scaling a long record down only lowers its bound. */
struct measured_accuracy verify_track_accuracy(const struct verified_track *track, uint32_t outcome) {
    const struct track_counts *of = &track->record.of[outcome];
    const uint64_t verdicts = of->right + of->mistaken + of->overdue + of->forfeited + of->excused;
    if (verdicts <= ACCURACY_VERDICTS_MAX) return (struct measured_accuracy){(uint32_t)verdicts, (uint32_t)of->right};
    return (struct measured_accuracy){ACCURACY_VERDICTS_MAX,
                                      (uint32_t)((uint128)of->right * ACCURACY_VERDICTS_MAX / verdicts)};
}

struct track_words verify_track_words(const struct record_belief *question, const struct verified_track *track) {
    return (struct track_words){&track->record, question->hypotheses, question->terms.one_in,
                                track_lone_checker(&track->terms), track->terms.check_one_in};
}
