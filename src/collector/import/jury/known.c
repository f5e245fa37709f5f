#include "import/jury/known.h"

#include <inttypes.h>
#include <math.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"
#include "codec/utf8.h"
#include "fit/odds_trial.h"
#include "text/scan.h"
#include "text/text.h"

/* A class is rare if an even share would be over so many times its own. */
enum { KNOWN_RARITY = 3 };
/* A model hardly ever answers a class that is true over so many times as often, in enough cases to tell. */
enum { KNOWN_NEGLECT = 3, KNOWN_NEGLECTED_MIN = 10 };

static bool known_has_warned(const json_t *warnings, const char *start) {
    for (size_t i = 0; i < json_array_size(warnings); i++)
        if (strncmp(json_string_value(json_array_get(warnings, i)), start, strlen(start)) == 0) return true;
    return false;
}

/* Models that share their known answers earn the same warning, which is kept once. A file's name may be any bytes. */
static void known_warn(json_t *warnings, const char *format, ...) __attribute__((format(printf, 2, 3)));
static void known_warn(json_t *warnings, const char *format, ...) {
    char sentence[IMPORT_SENTENCE_BYTES];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(sentence, sizeof sentence, format, arguments);
    va_end(arguments);
    if (!utf8_valid(slice_of_text(sentence)))
        for (char *at = sentence; *at != '\0'; at++)
            if ((uint8_t)*at > '~') *at = '?';
    if (!known_has_warned(warnings, sentence)) MUST(json_array_append_new(warnings, json_string(sentence)));
}

static const char *known_class(const struct known_terms *terms, uint32_t place) {
    return json_string_value(json_array_get(terms->hypotheses, place));
}

static uint32_t known_rarest(const struct conformal_calibration *calibration) {
    uint32_t rarest = 0;
    for (uint32_t truth = 1; truth < calibration->classes; truth++)
        if (calibration->known_of[truth] < calibration->known_of[rarest]) rarest = truth;
    return rarest;
}

static uint64_t known_least(const struct known_terms *terms) {
    return conformal_odds_needed(terms->members, terms->one_in) - 1;
}

bool known_warn_of_count(const struct known_terms *terms, const struct conformal_calibration *calibration,
                         const char *name, json_t *warnings) {
    const uint32_t rarest = known_rarest(calibration);
    if (calibration->known == 0)
        known_warn(
            warnings,
            "too few known answers: %s has none. Name a model's files like a-known.csv and a-new.csv, or put its cases into one file",
            name);
    else if (calibration->known < known_least(terms))
        known_warn(warnings,
                   "too few known answers: %s has %u, and 1 in %u in a jury of %u takes at least %" PRIu64
                   "%s. Bring several times that to decide much, or lower the jury's --one-in",
                   name, calibration->known, terms->one_in, terms->members, known_least(terms),
                   terms->is_by_class ? " of each class" : "");
    else if (terms->is_by_class && calibration->known_of[rarest] == 0)
        known_warn(
            warnings,
            "too few known answers: %s has none that is \"%s\", and the bound is to hold within each class. Bring at least %" PRIu64
            " of each",
            name, known_class(terms, rarest), known_least(terms));
    else
        return false;
    return true;
}

void known_warn_of_record(const struct known_terms *terms, const struct conformal_calibration *calibration,
                          const char *name, json_t *warnings) {
    const uint32_t rarest = known_rarest(calibration), count = calibration->known_of[rarest];
    if (terms->is_by_class && count < known_least(terms))
        known_warn(
            warnings,
            "only %u known answers are \"%s\", so no ballot for another class can count. By class, 1 in %u takes at least %" PRIu64
            " of each",
            count, known_class(terms, rarest), terms->one_in, known_least(terms));
    char rare[IMPORT_SENTENCE_BYTES];
    (void)snprintf(rare, sizeof rare, "\"%s\" is rare", known_class(terms, rarest));
    if (!terms->is_by_class && (uint64_t)count * calibration->classes * KNOWN_RARITY < calibration->known &&
        !known_has_warned(warnings, rare))
        known_warn(
            warnings,
            "%s, at %u of %u known answers. The bound counts all cases, so up to %.0f %% of this class could get a wrong verdict. "
            "A jury with --by-class bounds each class",
            rare, count, calibration->known,
            count > 0 ? fmin(100, 100.0 * calibration->known / terms->one_in / count) : 100);
    if (calibration->mistakes == 0 && calibration->right > 0)
        known_warn(warnings,
                   "%s has not a single mistake in %u known answers, so every guess gets the highest odds. "
                   "If the model was trained on these cases, the bound is void: use others",
                   name, calibration->known);
    if ((uint64_t)calibration->right * (calibration->classes - 1) <= calibration->mistakes)
        known_warn(
            warnings,
            "%s does no better than chance on its known answers; check that its columns name the right classes",
            name);
}

/* As a shell takes it. A class without known cases counts as having one. */
static void known_put_base_rates(const struct known_terms *terms, const struct lineup *lineup, struct text *out) {
    double counts[HYPOTHESES_MAX] = {0}, all = 0;
    bool is_plain = true;
    for (size_t at = 0; at < lineup->count; at++)
        if (lineup->truths[at] >= 0) counts[lineup->truths[at]]++;
    for (uint32_t h = 0; h < lineup->classes; h++) {
        all += counts[h] = fmax(counts[h], 1);
        is_plain &= scan_only(slice_of_text(known_class(terms, h)),
                              "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ_-." SCAN_DIGITS);
    }
    text_put_text(out, is_plain ? "--base-rates " : "--base-rates '");
    for (uint32_t h = 0; h < lineup->classes; h++) {
        for (const char *at = known_class(terms, h); *at != '\0'; at++)
            text_put_text(out, *at == '\'' ? "'\\''" : (char[]){*at, '\0'});
        text_format(out, "=%.3g%s", fmin(counts[h] / all, 0.999),
                    h + 1 < lineup->classes ? ","
                    : is_plain              ? ""
                                            : "'");
    }
    CHECK(!out->failed);
}

void known_warn_of_base_rates(const struct importer *importer, const struct known_terms *terms,
                              const struct lineup *lineup, json_t *warnings) {
    if (lineup->lacks_scores || guide_has_base_rates(&importer->guide)) return;
    for (const struct lineup_judge *judge = lineup->judges; judge < lineup->judges + lineup->judges_count; judge++) {
        size_t said[HYPOTHESES_MAX] = {0}, right[HYPOTHESES_MAX] = {0}, known = 0;
        for (size_t at = 0; at < lineup->count; at++) {
            if (lineup->truths[at] < 0 || judge->answers[at] < 0) continue;
            said[judge->answers[at]]++;
            right[lineup->truths[at]]++;
            known++;
        }
        for (uint32_t h = 0; h < lineup->classes; h++) {
            if (right[h] < KNOWN_NEGLECTED_MIN || said[h] * KNOWN_NEGLECT >= right[h] ||
                3 * right[h] * lineup->classes > 2 * known)
                continue;
            struct text option = {0};
            known_put_base_rates(terms, lineup, &option);
            known_warn(
                warnings,
                "\"%s\" is hardly ever a model's answer: in %zu known cases, while it is true in %zu. To let a rare class win, add %.*s",
                known_class(terms, h), said[h], right[h], (int)option.bytes, option.data);
            text_free(&option);
            return;
        }
    }
}

void known_warn_of_shift(const struct known_terms *terms, struct shift_finding finding, const char *name,
                         json_t *warnings) {
    if (finding.kind == SHIFT_NONE) return;
    const char *answer = finding.answer >= 0 ? known_class(terms, (uint32_t)finding.answer) : "its answers";
    json_t *how = finding.kind == SHIFT_ANSWERS
                      ? json_sprintf("says %s in %.0f %% of them, against %.0f %%", answer, 100 * finding.fresh,
                                     100 * finding.known)
                      : json_sprintf("is %s of %s", finding.kind == SHIFT_SURER ? "surer" : "less sure", answer);
    known_warn(
        warnings,
        "the new cases look unlike the known ones: %s %s. The bound holds only for like cases, so bring recent known answers, scored by the same model",
        name, json_string_value(how));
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
    if (known_warn_of_unshared(lineup, is_known, warnings) == 0) return;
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

bool known_cast(const struct known_terms *terms, const struct lineup *lineup, struct lineup_judge *judge,
                const char *name, json_t *warnings) {
    struct conformal_calibration calibration;
    lineup_calibrate(lineup, judge, terms->is_by_class, &calibration);
    lineup_cast(lineup, &calibration, terms->is_by_class, judge);
    const bool has_enough = !known_warn_of_count(terms, &calibration, name, warnings);
    if (has_enough) known_warn_of_record(terms, &calibration, name, warnings);
    free(calibration.steps);
    return has_enough;
}

enum status known_refuse(struct importer *importer, const json_t *warnings) {
    return importer_fail(importer, STATUS_MISSING, "%s",
                         json_string_value(json_array_get(warnings, json_array_size(warnings) - 1)));
}

void known_print_warnings(const struct importer *importer, const json_t *warnings, size_t from) {
    for (; from < json_array_size(warnings); from++)
        importer_note(importer, "warning: %s", json_string_value(json_array_get(warnings, from)));
}
