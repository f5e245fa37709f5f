/* A call for each case would cost Python a hundred times the work, so these loop over the calibrated jury's two halves. They
 * add no rule of their own. */
#include "credimus/arrays.h"

#include "conformal/doubts.h"
#include "conformal/shift.h"
#include "library/arguments.h"

struct credimus_calibration {
    struct conformal_calibration record;
    struct shift shift;
    bool is_by_class;
    struct conformal_step steps[];
};

static int arrays_refuse(const char *sentence, const char **ret_fault) {
    return (int)library_refuse(STATUS_BAD_VALUE, sentence, ret_fault);
}

int credimus_guess(const double *scores, size_t cases, uint32_t classes, int are_logarithms, int8_t *answers,
                   double *gaps, const char **fault) {
    if (classes < HYPOTHESES_MIN || classes > HYPOTHESES_MAX)
        return arrays_refuse("classes: expected 2 to 64", fault);
    const enum conformal_scale scale = are_logarithms ? CONFORMAL_LOGARITHMS : CONFORMAL_PROBABILITIES;
    for (size_t i = 0; i < cases; i++) {
        const struct conformal_guess guess = conformal_guess_scores(&scores[i * classes], classes, scale);
        answers[i] = (int8_t)(guess.answer < 0 ? CREDIMUS_UNREADABLE : guess.answer);
        gaps[i] = guess.gap;
    }
    return 0;
}

static struct conformal_guess arrays_guess_at(const struct credimus_guesses *guesses, size_t i) {
    if (guesses->answers[i] == CREDIMUS_NO_ANSWER) return (struct conformal_guess){.gap = 0};
    if (guesses->gaps == NULL) return conformal_guess_label(guesses->answers[i]);
    return conformal_guess_confident(guesses->answers[i], guesses->gaps[i]);
}

/* It borrows the room of the steps. */
static void arrays_begin_shift(const struct credimus_guesses *known, struct credimus_calibration *calibration) {
    _Static_assert(sizeof(struct conformal_guess) <= sizeof(struct conformal_step), "they have room");
    struct conformal_guess *guesses = (void *)calibration->steps;
    size_t count = 0;
    for (size_t i = 0; i < known->cases; i++) {
        guesses[count] = arrays_guess_at(known, i);
        count += guesses[count].answer >= 0;
    }
    shift_begin(guesses, count, &calibration->shift);
}

size_t credimus_calibration_size(size_t known_cases) {
    if (known_cases > CONFORMAL_KNOWN_MAX) return SIZE_MAX;
    return sizeof(struct credimus_calibration) + (known_cases + 1) * sizeof(struct conformal_step);
}

int credimus_calibrate(const struct credimus_guesses *known, const int8_t *truths, uint32_t classes, int is_by_class,
                       struct credimus_calibration *calibration, size_t size, const char **fault) {
    if (classes < HYPOTHESES_MIN || classes > HYPOTHESES_MAX)
        return arrays_refuse("classes: expected 2 to 64", fault);
    if (known->cases > CONFORMAL_KNOWN_MAX || size < credimus_calibration_size(known->cases))
        return (int)library_refuse(STATUS_NO_SPACE, "size: it is less than credimus_calibration_size", fault);
    if (!library_answers_are_within(known->answers, known->cases, CREDIMUS_UNREADABLE, classes))
        return arrays_refuse("answers: one is not among the classes", fault);
    if (!library_answers_are_within(truths, known->cases, 0, classes))
        return arrays_refuse("truths: one is not among the classes", fault);
    arrays_begin_shift(known, calibration);
    calibration->is_by_class = is_by_class != 0;
    conformal_begin(calibration->steps, classes, &calibration->record);
    for (size_t i = 0; i < known->cases; i++) {
        const struct conformal_guess guess = arrays_guess_at(known, i);
        if (guess.answer >= 0) conformal_add(&calibration->record, guess, (uint8_t)truths[i]);
    }
    conformal_finish(&calibration->record, is_by_class != 0);
    return 0;
}

int credimus_cast(const struct credimus_calibration *calibration, const struct credimus_guesses *guesses,
                  const struct credimus_ballots *ballots, const char **fault) {
    if (!library_answers_are_within(guesses->answers, guesses->cases, CREDIMUS_UNREADABLE,
                                    calibration->record.classes))
        return arrays_refuse("answers: one is not among the classes", fault);
    for (size_t i = 0; i < guesses->cases; i++) {
        const struct conformal_guess guess = arrays_guess_at(guesses, i);
        const struct conformal_ballot ballot = conformal_cast(&calibration->record, guess);
        ballots->answers[i] = (int8_t)(guess.answer < 0 ? CREDIMUS_UNREADABLE : ballot.answer);
        ballots->odds[i] = ballot.odds;
    }
    return 0;
}

int credimus_combine(const struct credimus_ballots *ballots, uint32_t members, size_t cases, uint32_t one_in,
                     const struct credimus_ballots *verdicts, const char **fault) {
    if (members < 1 || members > MEMBERS_MAX) return arrays_refuse("members: expected 1 to 256", fault);
    if (one_in < 2) return arrays_refuse("one_in: expected at least 2", fault);
    for (size_t i = 0; i < cases; i++) {
        struct conformal_ballot cast[MEMBERS_MAX];
        for (uint32_t m = 0; m < members; m++)
            cast[m] = ballots[m].answers == NULL
                          ? CONFORMAL_NO_BALLOT
                          : (struct conformal_ballot){ballots[m].answers[i], ballots[m].odds[i]};
        const struct conformal_ballot leader = conformal_leader(cast, members, members);
        verdicts->answers[i] = (int8_t)(leader.odds >= one_in ? leader.answer : CREDIMUS_NO_ANSWER);
        verdicts->odds[i] = leader.odds;
    }
    return 0;
}

uint64_t credimus_odds_needed(uint32_t members, uint32_t one_in) {
    return members >= 1 && members <= MEMBERS_MAX ? conformal_odds_needed(members, one_in) : 0;
}

uint32_t credimus_doubt_known(const struct credimus_calibration *calibration, uint32_t members, uint32_t one_in,
                              struct credimus_doubt doubts[CREDIMUS_DOUBTS_MAX]) {
    const uint64_t odds = credimus_odds_needed(members, one_in);
    return doubts_of_known(&calibration->record, calibration->is_by_class, odds > 0 ? odds - 1 : 0, doubts);
}

int credimus_doubt_new(const struct credimus_calibration *calibration, const struct credimus_guesses *guesses,
                       struct credimus_doubt *doubt, const char **fault) {
    struct shift shift = calibration->shift;
    if (!library_answers_are_within(guesses->answers, guesses->cases, CREDIMUS_UNREADABLE,
                                    calibration->record.classes))
        return arrays_refuse("answers: one is not among the classes", fault);
    for (size_t i = 0; i < guesses->cases; i++) {
        const struct conformal_guess guess = arrays_guess_at(guesses, i);
        if (guess.answer >= 0) shift_add(&shift, guess);
    }
    *doubt = shift_find(&shift, calibration->record.classes, calibration->is_by_class);
    return 0;
}
