#include "reader/evidence/base_rates.h"

#include <math.h>

#include "reader/evidence/vote.h"
#include "reader/field/names.h"
#include "reader/field/score.h"
#include "text/scan.h"

/* Far from overflowing a quotient. */
#define BASE_RATES_SHARE_MIN 1e-12
/* For shares that were rounded. */
#define BASE_RATES_SLACK 0.021

/* A class's name may hold commas and equals signs, so it ends only before a number. */
static bool base_rates_take(struct slice *rest, struct slice *ret_class, double *ret_share) {
    for (size_t at = 1; at < rest->bytes; at++) {
        struct slice after = slice_of(rest->data + at + 1, rest->bytes - at - 1);
        if (rest->data[at] != '=' || !score_read(scan_until(&after, ","), false, ret_share)) continue;
        *ret_class = scan_trim(slice_of(rest->data, at));
        *rest = after;
        return *ret_share >= BASE_RATES_SHARE_MIN && *ret_share < 1;
    }
    return false;
}

bool base_rates_valid(const char *text) {
    struct slice rest = slice_of_text(text), name;
    double share;
    while (base_rates_take(&rest, &name, &share))
        if (rest.bytes == 0) return true;
    return false;
}

static enum status base_rates_refuse(const json_t *hypotheses, const char *fault, struct slice name,
                                     struct blame *ret_blame) {
    struct names classes = {""};
    for (uint32_t h = 0; h < json_array_size(hypotheses); h++)
        (void)names_add(&classes, vote_hypothesis(hypotheses, h));
    return blame_line(ret_blame, 0, STATUS_BAD_VALUE, "--base-rates %s \"%.*s\"; give one share for each of: %s",
                      fault, (int)name.bytes, (const char *)name.data, classes.text);
}

enum status base_rates_of(const struct guide *guide, const json_t *hypotheses, struct base_rates *ret_rates,
                          struct blame *ret_blame) {
    struct base_rates rates = {.classes = (uint32_t)json_array_size(hypotheses)};
    struct slice name;
    double share, sum = 0;
    uint32_t named = 0;
    ret_rates->classes = 0;
    if (!guide_has_base_rates(guide) || rates.classes == 0) return STATUS_OK;
    for (struct slice rest = slice_of_text(guide->base_rates); base_rates_take(&rest, &name, &share); named++) {
        uint32_t h = vote_find_name(hypotheses, name);
        if (h == PLAIN_NO_VOTE) h = vote_find_class(hypotheses, guide, name);
        if (h == PLAIN_NO_VOTE) return base_rates_refuse(hypotheses, "has the unknown class", name, ret_blame);
        if (rates.shares[h] > 0) return base_rates_refuse(hypotheses, "repeats", name, ret_blame);
        sum += rates.shares[h] = share;
    }
    for (uint32_t h = 0; h < rates.classes; h++) {
        if (rates.shares[h] > 0) continue;
        if (named + 1 < rates.classes || 1 - sum < BASE_RATES_SHARE_MIN)
            return base_rates_refuse(hypotheses, "has no share for", vote_hypothesis(hypotheses, h), ret_blame);
        sum += rates.shares[h] = 1 - sum;
    }
    if (fabs(sum - 1) > BASE_RATES_SLACK)
        return blame_line(ret_blame, 0, STATUS_BAD_VALUE, "the shares of --base-rates add up to %.4g, not 1", sum);
    *ret_rates = rates;
    return STATUS_OK;
}

enum status base_rates_divide(const struct base_rates *rates, struct prediction *prediction, double *scores,
                              struct blame *ret_blame) {
    const enum prediction_form form = prediction->form;
    if (rates->classes == 0 || (form == PREDICTION_LABEL && prediction->vote == PLAIN_NO_VOTE)) return STATUS_OK;
    if (!prediction_rates_all(form, rates->classes))
        return blame_line(
            ret_blame, prediction->line, STATUS_CONFLICT,
            "this is a label without a probability for each class, so --base-rates has nothing to divide; bring the model's scores, or leave the option out");
    if (form == PREDICTION_CONFIDENCE) {
        scores[prediction->vote] = fmax(prediction->confidence, 0.5); /* doubt is no vote for the other */
        scores[1 - prediction->vote] = 1 - scores[prediction->vote];
    }
    double sum = 0;
    for (uint32_t h = 0; h < rates->classes; h++)
        sum += scores[h] =
            form == PREDICTION_LOGARITHMS ? scores[h] - log(rates->shares[h]) : scores[h] / rates->shares[h];
    for (uint32_t h = 0; h < rates->classes && form != PREDICTION_LOGARITHMS; h++) scores[h] /= sum;
    prediction->vote = prediction_likeliest(scores, rates->classes);
    if (form == PREDICTION_CONFIDENCE) prediction->confidence = fmax(scores[0], scores[1]);
    return STATUS_OK;
}
