#include "conformal/guess.h"

#include "conformal/rounding.h"

static const struct conformal_guess GUESS_UNREADABLE = {.answer = -1};

/* Six decimals make 0.3 - 0.1 and 0.2 one gap. From 2^33 on, doubles lie more than a millionth apart anyway. */
static double guess_round(double gap) { return gap < 0x1p33 ? rounding_product(gap, 1e6) / 1e6 : gap; }

double conformal_gap(double best, double second, enum conformal_scale scale) {
    if (!(best > second)) return 0;
    if (scale == CONFORMAL_LOGARITHMS) return guess_round(best - second);
    if (!(second > 0)) return INFINITY;
    /* One logarithm is within 1e-12 of the difference of two, so both round alike unless that lies almost halfway. */
    const double millionths = log(best / second) * 1e6, whole = millionths + 0x1p52 - 0x1p52;
    return fabs(millionths - whole) < 0.499 ? whole / 1e6 : guess_round(log(best) - log(second));
}

struct conformal_guess conformal_guess_scores(const double *scores, uint32_t classes, enum conformal_scale scale) {
    const double impossible = scale == CONFORMAL_LOGARITHMS ? -INFINITY : 0;
    double best = impossible, second = impossible;
    for (uint32_t j = 0; j < classes; j++) {
        if (!(scores[j] >= impossible)) return GUESS_UNREADABLE;
        const double lesser = scores[j] < best ? scores[j] : best;
        second = lesser > second ? lesser : second;
        best = scores[j] > best ? scores[j] : best;
    }
    if (best == impossible || (best == INFINITY && scale == CONFORMAL_PROBABILITIES)) return GUESS_UNREADABLE;
    int32_t answer = 0;
    for (int32_t j = (int32_t)classes; j-- > 0;) answer = scores[j] >= best ? j : answer;
    return (struct conformal_guess){conformal_gap(best, second, scale), answer};
}

struct conformal_guess conformal_guess_confident(int32_t label, double confidence) {
    return confidence >= 0 ? (struct conformal_guess){guess_round(confidence), label} : GUESS_UNREADABLE;
}
