#include "machine/questions/lone_answers.h"

#include "machine/questions/polls.h"
#include "machine/state.h"
#include "retired/credit/capped_credit.h"

enum status lone_answers_check(const struct machine *machine, uint32_t member, const struct item_truth *truth,
                               const struct waiting_question *one) {
    const struct topic_terms *terms = tracks_terms(machine, one->topic);
    if (!slice_equal(slice_of_text(machine->membership.roster.names[member]), track_lone_checker(&terms->track)))
        return STATUS_NOT_CHECKER;
    if (truth->value == TRUTH_OUTAGE) return STATUS_OLDER_RULES;
    if (truth_is_draw(truth->value)) return one->is_drawn ? STATUS_DUPLICATE : STATUS_OK;
    if (truth->value >= (int32_t)terms->hypotheses_count) return STATUS_UNKNOWN_HYPOTHESIS;
    if (one->question.answer == TRACK_PASSED_OVER) return STATUS_NOT_DUE;
    if (one->question.answer == polls_value_of(truth)) return STATUS_DUPLICATE;
    return waiting_is_awaited(one) || truth->is_correction ? STATUS_OK : STATUS_ANSWERED;
}

/* An overdue answer has cost its call credit already, whatever it is. */
static void lone_answers_score(struct track *track, const struct track_question *question, int32_t points) {
    if (question->call == TRACK_NONE || question->is_overdue || points == 0) return;
    capped_credit_add(&track->record.of[question->call].credit, &track->without_credit[question->call], track->newest,
                      points);
}

static void lone_answers_take(struct track *track, struct track_question *question, uint32_t answer) {
    track->missed = 0;
    lone_answers_score(track, question, answer == question->call ? CAPPED_CREDIT_GAIN : -CAPPED_CREDIT_LOSS);
    track_recount(track, question, answer, question->is_overdue);
}

/* What it has taught stays. */
static void lone_answers_correct(struct track *track, struct track_question *question, uint32_t answer) {
    const uint32_t call = question->call;
    if (call != TRACK_NONE)
        lone_answers_score(track, question,
                           capped_credit_of_correction(question->answer == call, answer == call, question->number,
                                                       track->without_credit[call]));
    track_recount(track, question, answer, question->is_overdue);
}

void lone_answers_execute(struct machine *machine, const struct item_truth *truth, struct waiting_question *one) {
    struct track *track = tracks_of(machine, one->topic);
    const uint32_t answer = polls_value_of(truth);
    uint8_t steps[MEMBERS_MAX * TRACK_HYPOTHESES_MAX];
    if (truth->value == TRUTH_PASSED_OVER)
        track_recount(track, &one->question, TRACK_PASSED_OVER, one->question.is_overdue);
    if (truth_is_draw(truth->value)) return;
    if (!waiting_is_awaited(one)) {
        lone_answers_correct(track, &one->question, answer);
        return;
    }
    lone_answers_take(track, &one->question, answer);
    if (answer == TRACK_UNKNOWN) return;
    const struct track_evidence evidence = tracks_lesson(machine, one, steps);
    track_learn(track, &evidence, answer, CAPPED_CREDIT_LEARNING_DIVISOR, machine->setting.now_us);
}

bool lone_answers_expire(struct track *track, struct track_question *question) {
    lone_answers_score(track, question, -CAPPED_CREDIT_LOSS);
    track->missed += !question->is_overdue;
    track_recount(track, question, TRACK_NONE, true);
    return question->is_verdict;
}

void lone_answers_forfeit(struct track *track, struct track_question *question) {
    lone_answers_take(track, question, TRACK_UNKNOWN);
}
