/* A jury's own bound fails when cases drift. A spot check of its ballots shows whether it was kept. */
#include <stdlib.h>

#include "cli/terminal/screen.h"
#include "fit/odds_trial.h"
#include "labels_cli/spot/outputs/spot_outputs.h"

static int spot_compare_rows(const void *a, const void *b) {
    return (*(const uint32_t *)a > *(const uint32_t *)b) - (*(const uint32_t *)a < *(const uint32_t *)b);
}

/* Counts the checked cases that were sealed with these odds, also into `all`, and the blank ones.
 * Returns the jury's next higher odds, or 0. */
static uint32_t spot_score_jury(const struct spot_answers *answers, uint32_t one_in, struct odds_trial *trial,
                                struct odds_score *all, uint32_t *blanks) {
    const struct review *review = &answers->votes->minutes.review;
    uint32_t next = 0;
    for (const struct review_case *one = review->cases; one < review->cases + review->count; one++) {
        if (one->one_in > one_in && (next == 0 || one->one_in < next)) next = one->one_in;
        if (one->one_in != one_in) continue;
        const uint32_t row = (uint32_t)one->at,
                       *drawn = bsearch(&row, answers->sample->draw->sample, answers->sample->draw->stamp.size,
                                        sizeof row, spot_compare_rows);
        if (drawn == NULL) continue;
        const int8_t truth = answers->checked.truths[drawn - answers->sample->draw->sample];
        if (truth < 0 && answers->checked.strangers[drawn - answers->sample->draw->sample] == NULL) {
            ++*blanks;
            continue;
        }
        odds_count_case(all, one->outcome >= 0, one->outcome == truth);
        odds_count_case(&trial->of[ODDS_ALL], one->outcome >= 0, one->outcome == truth);
        if (truth >= 0) odds_count_case(&trial->of[(uint8_t)truth], one->outcome >= 0, one->outcome == truth);
    }
    return next;
}

/* The certified verdicts owe nothing to the sample, so all of it that is filled in tests them. As in `fit`, each answers to the
 * bound of its time and class, and the one that fares worst is named. */
json_t *spot_judge_jury(const struct spot_answers *answers) {
    const uint32_t classes = answers->votes->minutes.is_by_class ? answers->votes->predictions.lineup.classes : 0;
    struct review_claim worst = {.odds = answers->votes->minutes.review.cases[0].one_in, .truth = ODDS_ALL};
    const struct review *review = &answers->votes->minutes.review;
    struct odds_score all = {0};
    uint32_t all_blanks = 0;
    for (uint32_t one_in = ONE_IN_MIN, next; one_in > 0; one_in = next) {
        struct odds_trial trial = {.is_exhaustive = false};
        uint32_t blanks = 0;
        next = spot_score_jury(answers, one_in, &trial, &all, &blanks);
        all_blanks += blanks;
        if (trial.of[ODDS_ALL].cases + blanks > 0)
            review_keep_worse(review_audit(review, &trial, one_in, classes, blanks), &worst);
    }
    return json_pack("{s:i, s:i, s:i, s:i, s:s, s:O*, s:o*, s:o*}", "cases", (int)all.cases, "decided",
                     (int)all.decided, "wrong", (int)all.wrong, "one_in", (int)worst.odds, "finding",
                     review_finding_name(worst.finding), "class",
                     json_array_get(answers->votes->predictions.hypotheses, worst.truth), "blank",
                     all_blanks > 0 ? json_integer(all_blanks) : NULL, "sealed_later",
                     review->sealed_later > 0 ? json_integer((json_int_t)review->sealed_later) : NULL);
}

void spot_view_jury(FILE *out, const json_t *jury) {
    const char *class = reply_text(jury, "class", NULL);
    (void)fprintf(out,
                  "\nThe jury itself decided %lld of %lld checked cases, and %lld wrongly.\nIts bound of 1 in %lld",
                  reply_whole(jury, "decided"), reply_whole(jury, "cases"), reply_whole(jury, "wrong"),
                  reply_whole(jury, "one_in"));
    if (class != NULL) (void)fprintf(out, ", in its worst class \"%s\"", screen_name(class));
    (void)fprintf(out, ": %s.\n", reply_text(jury, "finding", ""));
    if (reply_whole(jury, "blank") > 0)
        (void)fprintf(out, "Drawn cases without an answer, whose verdicts may be wrong: %lld.\n",
                      reply_whole(jury, "blank"));
    if (reply_whole(jury, "sealed_later") > 0)
        (void)fprintf(out, "Cases that were sealed after the last table, and could not be drawn: %lld.\n",
                      reply_whole(jury, "sealed_later"));
}
