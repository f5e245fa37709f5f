/* All counting and dividing is done once, for each mistake. A ballot is then one binary search, also by class. */
#include "conformal/conformal.h"

#include "base/heap.h"

void conformal_begin(struct conformal_step *steps, uint32_t classes, struct conformal_calibration *ret_calibration) {
    CHECK(classes >= HYPOTHESES_MIN && classes <= HYPOTHESES_MAX);
    *ret_calibration = (struct conformal_calibration){.steps = steps, .classes = classes};
}

void conformal_add(struct conformal_calibration *calibration, struct conformal_guess guess, uint32_t truth) {
    CHECK(truth < calibration->classes && calibration->known < CONFORMAL_KNOWN_MAX);
    calibration->known++;
    calibration->known_of[truth]++;
    if (conformal_guess_abstains(guess)) return;
    calibration->said_of[guess.answer]++;
    if ((uint32_t)guess.answer == truth)
        calibration->right++;
    else
        calibration->steps[calibration->mistakes++] = (struct conformal_step){.gap = guess.gap, .truth = truth};
}

/* The new case counts among the cases, and among the mistakes. */
static uint32_t conformal_odds(uint32_t known, uint32_t mistakes) { return (known + 1) / (mistakes + 1); }

/* An answer leaves out one class, its own, so the two least odds serve all answers. */
static void conformal_rate_by_class(const struct conformal_calibration *calibration, const uint32_t *mistakes_of,
                                    struct conformal_step *step) {
    step->odds = step->weakest_odds = UINT32_MAX;
    for (uint32_t truth = 0; truth < calibration->classes; truth++) {
        const uint32_t odds = conformal_odds(calibration->known_of[truth], mistakes_of[truth]);
        if (odds < step->odds) {
            step->weakest_odds = step->odds;
            step->weakest = (int32_t)truth;
            step->odds = odds;
        } else if (odds < step->weakest_odds) {
            step->weakest_odds = odds;
        }
    }
}

static bool conformal_is_surer(const void *a, const void *b) {
    return ((const struct conformal_step *)a)->gap > ((const struct conformal_step *)b)->gap;
}

void conformal_finish(struct conformal_calibration *calibration, bool is_by_class) {
    uint32_t mistakes_of[HYPOTHESES_MAX] = {0};
    heap_sort(calibration->steps, calibration->mistakes, sizeof *calibration->steps, conformal_is_surer);
    calibration->steps[calibration->mistakes] = (struct conformal_step){.gap = 0};
    for (uint32_t surer = 0; surer <= calibration->mistakes; surer++) {
        struct conformal_step *step = &calibration->steps[surer];
        step->weakest = -1;
        if (is_by_class)
            conformal_rate_by_class(calibration, mistakes_of, step);
        else
            step->odds = conformal_odds(calibration->known, surer);
        mistakes_of[step->truth]++;
    }
}

struct conformal_ballot conformal_cast(const struct conformal_calibration *calibration,
                                       struct conformal_guess guess) {
    if (conformal_guess_abstains(guess)) return CONFORMAL_NO_BALLOT;
    return (struct conformal_ballot){guess.answer,
                                     conformal_search(calibration->steps, calibration->mistakes, guess)};
}
