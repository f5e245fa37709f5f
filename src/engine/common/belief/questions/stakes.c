/* What becomes of a sealed question, in the record's counts and in its call's credit (docs/trust/belief.md, "Stakes").
 *
 * Invariants: the counts are a sum over the questions as they stand, whatever their history. Only the first fate of a question can raise
 * a credit. So no order of answers, and no correction, can forge either. */
#include "belief/questions/track.h"

#include "base/check.h"
#include "base/num.h"
#include "base/planted_bug.h"

/* What a question is worth to the credit of its call. */
static const int32_t stakes_worths[] = {
    [WORTH_NOTHING] = 0, [WORTH_CONFIRMED] = 1, [WORTH_UNANSWERED] = -2, [WORTH_STAKE] = -TRACK_STAKE};

/* Counts. */

/* Its answer is neither there nor late. */
static bool stakes_is_open(const struct track_question *question) {
    return question->answer == TRACK_NONE && !question->is_overdue;
}

/* `step` is 1, or minus 1 as it wraps. A record that began under rules 13 may have counted fewer confirmed calls than it had. */
static void stakes_count_call(struct track_counts *called, const struct track_question *question, uint64_t step) {
    if (stakes_is_open(question)) {
        called->staked += step;
        called->awaited += question->is_verdict ? step : 0;
    }
    if (question->answer == question->call && (step == 1 || called->confirmed > 0)) called->confirmed += step;
}

static void stakes_count(struct track_record *record, const struct track_question *question, uint64_t step) {
    const uint32_t answer = question->answer;
    if (answer < TRACK_NONE) record->of[answer].answered += step;
    if (question->call == TRACK_NONE || answer == TRACK_PASSED_OVER) return;
    struct track_counts *called = &record->of[question->call];
    if (record->has_stakes) stakes_count_call(called, question, step);
    if (!question->is_verdict) return;
    if (answer == TRACK_NONE) {
        record->waiting += step;
        called->overdue += question->is_overdue ? step : 0;
    } else if (answer == TRACK_UNKNOWN) {
        called->forfeited += step;
    } else if (answer == TRACK_OUTAGE) {
        called->excused += step;
    } else if (answer == question->call) {
        called->right += step;
    } else {
        called->mistaken += step;
        record->of[answer].wrong += step;
    }
}

void track_tally(struct track_record *record, const struct track_question *question) {
    stakes_count(record, question, 1);
}

void track_recount(struct track *track, struct track_question *question, uint32_t answer, bool is_overdue) {
    stakes_count(&track->record, question, UINT64_MAX);
    track->due -= track_is_due(question);
    question->answer = (uint8_t)answer;
    question->is_overdue = is_overdue;
    track->due += track_is_due(question);
    stakes_count(&track->record, question, 1);
}

void track_await(struct track *track, const struct track_question *question) {
    CHECK(stakes_is_open(question));
    track->newest = question->number;
    track->due++;
    stakes_count(&track->record, question, 1);
}

/* Credit. */

enum track_worth track_worth_of(const struct track_question *question) {
    if (question->call == TRACK_NONE || stakes_is_open(question) || question->answer == TRACK_PASSED_OVER)
        return WORTH_NOTHING;
    if (question->answer == question->call) return WORTH_CONFIRMED;
    return question->answer < TRACK_NONE || question->is_verdict ? WORTH_STAKE : WORTH_UNANSWERED;
}

/* peak = max(peak - 1/8, staked), at each first truth. If it never fell, one backlog would pay for as many verdicts after the checkers
 * have vanished. */
static void stakes_follow_peak(uint64_t *peak, uint64_t staked) {
    *peak = num_max_u64(*peak - (*peak > 0), TRACK_PEAK_ONE * staked);
}

/* -staked <= credit <= CREDIT_MAX + STAKE * peak. With a floor of 0, a coin whose wrong calls are answered first would lose nothing by them. */
static void stakes_bound_credit(struct track_counts *called, uint64_t peak) {
    const int64_t least = -(int64_t)called->staked,
                  most = TRACK_CREDIT_MAX + (int64_t)(TRACK_STAKE * peak / TRACK_PEAK_ONE);
    called->credit = called->credit < least ? least : called->credit > most ? most : called->credit;
}

/* Every change of a question comes through here. It stays worth the least that it has ever been. */
static void stakes_move(struct track *track, struct track_question *question, uint32_t answer, bool is_overdue) {
    const bool is_first = stakes_is_open(question);
    const uint32_t call = question->call;
    if (call != TRACK_NONE && is_first && answer < TRACK_NONE)
        stakes_follow_peak(&track->peaks[call], track->record.of[call].staked);
    track_recount(track, question, answer, is_overdue);
    if (call == TRACK_NONE) return;
    const enum track_worth worth = track_worth_of(question);
    const int32_t gain = stakes_worths[worth] - stakes_worths[question->worth];
    if (is_first || gain < 0 || PLANTED_BUG(LATE_ANSWER_EARNS_CREDIT)) {
        track->record.of[call].credit += gain;
        question->worth = (uint8_t)worth;
    }
    stakes_bound_credit(&track->record.of[call], track->peaks[call]);
}

void track_answer(struct track *track, const struct track_evidence *evidence, struct track_question *question,
                  uint32_t answer, uint64_t now_us) {
    CHECK(answer < track->record.hypotheses_count || answer == TRACK_UNKNOWN || answer == TRACK_OUTAGE);
    CHECK(question->answer != TRACK_PASSED_OVER);
    if (question->answer == TRACK_NONE) track->missed = 0;
    stakes_move(track, question, answer, question->is_overdue);
    if (answer >= TRACK_NONE || question->has_taught) return;
    question->has_taught = true;
    track_learn(track, evidence, answer, TRACK_LEARNING_DIVISOR, now_us);
}

void track_pass_over(struct track *track, struct track_question *question) {
    CHECK(question->answer == TRACK_NONE);
    stakes_move(track, question, TRACK_PASSED_OVER, question->is_overdue);
}

bool track_expire(struct track *track, struct track_question *question) {
    CHECK(question->answer == TRACK_NONE);
    track->missed += !question->is_overdue;
    stakes_move(track, question, TRACK_NONE, true);
    return question->is_verdict;
}
