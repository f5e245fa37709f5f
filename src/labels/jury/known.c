#include "jury/known.h"

#include <inttypes.h>
#include <math.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"
#include "conformal/doubts.h"
#include "fit/odds_trial.h"
#include "text/shown.h"

/* A file's name may be any bytes. */
void known_warn(json_t *warnings, const char *format, ...) {
    char sentence[IMPORT_SENTENCE_BYTES];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(sentence, sizeof sentence, format, arguments);
    va_end(arguments);
    shown_clean(sentence);
    MUST(json_array_append_new(warnings, json_string(sentence)));
}

static const char *known_class(const struct known_terms *terms, uint32_t place) {
    return json_string_value(json_array_get(terms->hypotheses, place));
}

static void known_warn_of_count(const struct known_terms *terms, struct credimus_doubt doubt, const char *name,
                                json_t *warnings) {
    if (doubt.code == CREDIMUS_DOUBT_UNKNOWN_CLASS)
        known_warn(
            warnings,
            "too few known answers: %s has none that is \"%s\", and the bound is to hold within each class. Bring at least %.0f of each",
            name, known_class(terms, (uint32_t)doubt.answer), doubt.against);
    else if (doubt.found > 0)
        known_warn(warnings,
                   "too few known answers: %s has %.0f, and 1 in %u in a jury of %u takes at least %.0f%s. "
                   "Bring several times that to decide much, or lower the jury's --one-in",
                   name, doubt.found, terms->one_in, terms->members, doubt.against,
                   terms->is_by_class ? " of each class" : "");
    else
        known_warn(
            warnings,
            "too few known answers: %s has none. Name a model's files like a-known.csv and a-new.csv, or put its cases into one file",
            name);
}

/* A class without known cases counts as having one. */
static void known_advise_base_rates(const struct known_terms *terms, const struct conformal_calibration *calibration,
                                    struct credimus_doubt doubt, json_t *warnings) {
    struct text shares = {0};
    double all = 0;
    for (uint32_t h = 0; h < calibration->classes; h++) all += fmax(calibration->known_of[h], 1);
    for (uint32_t h = 0; h < calibration->classes; h++)
        text_format(&shares, "%s%s=%.3g", h > 0 ? "," : "", known_class(terms, h),
                    fmin(fmax(calibration->known_of[h], 1) / all, 0.999));
    text_put(&shares, "", 1);
    CHECK(!shares.failed);
    char *word = shown_word(shares.data);
    known_warn(
        warnings,
        "\"%s\" is hardly ever a model's answer: in %.0f known cases, while it is true in %.0f. To let a rare class win, add --base-rates %s",
        known_class(terms, (uint32_t)doubt.answer), doubt.found, doubt.against, word);
    free(word);
    text_free(&shares);
}

static void known_warn_of_class(struct known_terms *terms, const struct conformal_calibration *calibration,
                                struct credimus_doubt doubt, json_t *warnings) {
    const char *answer = known_class(terms, (uint32_t)doubt.answer);
    if (terms->told[doubt.code] >> doubt.answer & 1) return;
    /* Base rates mend all classes at once. */
    terms->told[doubt.code] |=
        doubt.code == CREDIMUS_DOUBT_NEGLECTED_CLASS ? UINT64_MAX : UINT64_C(1) << doubt.answer;
    if (doubt.code == CREDIMUS_DOUBT_SHORT_CLASS)
        known_warn(
            warnings,
            "only %.0f known answers are \"%s\", so no ballot for another class can count. By class, 1 in %u takes at least %.0f of each",
            doubt.found, answer, terms->one_in, doubt.against);
    else if (doubt.code == CREDIMUS_DOUBT_RARE_CLASS)
        known_warn(
            warnings,
            "\"%s\" is rare, at %.0f of %.0f known answers. The bound counts all cases, so up to %.0f %% of this class could get a wrong verdict. "
            "A jury with --by-class bounds each class",
            answer, doubt.found, doubt.against,
            doubt.found > 0 ? fmin(100, 100 * doubt.against / terms->one_in / doubt.found) : 100);
    else
        known_advise_base_rates(terms, calibration, doubt, warnings);
}

bool known_warn_of_record(struct known_terms *terms, const struct lineup *lineup,
                          const struct conformal_calibration *calibration, const char *name, json_t *warnings) {
    struct credimus_doubt doubts[CREDIMUS_DOUBTS_MAX];
    const uint32_t count = doubts_of_known(calibration, terms->is_by_class,
                                           conformal_odds_needed(terms->members, terms->one_in) - 1, doubts);
    for (const struct credimus_doubt *doubt = doubts; doubt < doubts + count; doubt++) {
        if (doubt->code <= CREDIMUS_DOUBT_UNKNOWN_CLASS) {
            known_warn_of_count(terms, *doubt, name, warnings);
            return false;
        }
        if (doubt->code == CREDIMUS_DOUBT_NO_MISTAKE)
            known_warn(warnings,
                       "%s has not a single mistake in %.0f known answers, so every guess gets the highest odds. "
                       "If the model was trained on these cases, the bound is void: use others",
                       name, doubt->against);
        else if (doubt->code == CREDIMUS_DOUBT_CHANCE)
            known_warn(
                warnings,
                "%s does no better than chance on its known answers; check that its columns name the right classes",
                name);
        else if (doubt->code != CREDIMUS_DOUBT_NEGLECTED_CLASS || !(lineup->lacks_scores || terms->has_base_rates))
            known_warn_of_class(terms, calibration, *doubt, warnings);
    }
    return true;
}

void known_warn_of_shift(const struct known_terms *terms, struct credimus_doubt finding, const char *name,
                         const char *fate, json_t *warnings) {
    if (finding.code == CREDIMUS_DOUBT_NONE) return;
    const char *answer = finding.answer >= 0 ? known_class(terms, (uint32_t)finding.answer) : "its answers";
    json_t *how =
        finding.code == CREDIMUS_DOUBT_OTHER_ANSWERS
            ? json_sprintf("says %s in %.0f %% of them, against %.0f %%", answer, 100 * finding.found,
                           100 * finding.against)
            : json_sprintf("is %s of %s", finding.code == CREDIMUS_DOUBT_SURER ? "surer" : "less sure", answer);
    known_warn(warnings, "the new cases look unlike the known ones: %s %s, %s", name, json_string_value(how), fate);
    json_decref(how);
}

void known_warn_of_ids(uint64_t repeated, uint64_t known, uint64_t cases, json_t *warnings) {
    /* A few can be chance, where only the known cases go by their rows. */
    if (repeated < 2 || 2 * repeated <= num_min_u64(known, cases)) return;
    known_warn(
        warnings,
        "%" PRIu64
        " cases have the id of a known one. Row numbers won't do: an id must mean the same case at every member, and be new each day",
        repeated);
}

size_t known_warn_of_unshared(const struct lineup *lineup, bool is_known, json_t *warnings) {
    size_t cases = 0, shared = 0;
    for (size_t at = 0; at < lineup->count; at++) {
        uint32_t ballots = 0;
        if ((lineup->truths[at] >= 0) == is_known) (void)lineup_leader(lineup, at, &ballots);
        cases += ballots > 0;
        shared += ballots > lineup->judges_count / 2;
    }
    if (shared < cases)
        known_warn(warnings, "%zu of %zu %s cases can't be decided, since no majority of the models has them. %s",
                   cases - shared, cases, is_known ? "known" : "new",
                   is_known ? "Each model may have its own, but only shared ones show what the jury would decide"
                            : "Check that all files have the same ids");
    return shared;
}

void known_warn_of_no_verdict(const struct known_terms *terms, const struct lineup *lineup, bool is_known,
                              json_t *warnings) {
    double share = 0;
    const uint32_t lower = odds_that_decide(lineup, is_known, terms->one_in, &share);
    if (lower > 0)
        known_warn(warnings, "nothing is decided at 1 in %u; --one-in %u would decide %.1f %%", terms->one_in, lower,
                   100 * share);
    else
        known_warn(warnings,
                   "nothing is decided at any odds: a majority of these models is never sure enough of one answer. "
                   "They can still hold a plain jury, without --one-in, which promises nothing");
}

bool known_cast(struct known_terms *terms, const struct lineup *lineup, struct lineup_judge *judge, const char *name,
                json_t *warnings) {
    struct conformal_calibration calibration;
    lineup_calibrate(lineup, judge, terms->is_by_class, &calibration);
    lineup_cast(lineup, &calibration, terms->is_by_class, judge);
    const bool has_enough = known_warn_of_record(terms, lineup, &calibration, name, warnings);
    free(calibration.steps);
    return has_enough;
}

enum status known_refuse(struct importer *importer, enum status status, const json_t *warnings) {
    return importer_fail(importer, status, "%s",
                         json_string_value(json_array_get(warnings, json_array_size(warnings) - 1)));
}

void known_print_warnings(const struct importer *importer, const json_t *warnings, size_t from) {
    for (; from < json_array_size(warnings); from++)
        importer_note(importer, "warning: %s", json_string_value(json_array_get(warnings, from)));
}
