/* Fuzz target: a jury's exported ballots, and what `fit` counts in them. Liars never make a jury look better. */
#include <stdlib.h>

#include "jury/exported.h"
#include "require.h"

enum { FUZZ_JUDGES_MAX = 10, FUZZ_ONE_IN = 3 };

static void fuzz_exported_count(struct lineup *lineup, struct review *review) {
    struct odds_trial trial;
    for (size_t at = 0; at < lineup->count; at++) lineup->truths[at] = (int8_t)(at % lineup->classes);
    odds_trial_run(lineup, FUZZ_ONE_IN, &trial);
    const struct odds_score all = trial.of[ODDS_ALL];
    require(all.cases == lineup->count && all.wrong <= all.worst_wrong && all.worst_wrong <= all.cases);
    require(all.worst_right <= all.decided - all.wrong);
    if (!review->is_recorded) review_decide(lineup, FUZZ_ONE_IN, review);
    const uint32_t one_in = review->cases[0].one_in;
    require(review_score(review, lineup, one_in, &trial) || review->is_recorded);
    require(review_jury(&trial, one_in, lineup->classes).surprise >= 0);
    require(review_judge(review, lineup, 0, true).surprise >= 0);
    require(review_worst_stretch(review, lineup, one_in).claim.wrong <= trial.of[ODDS_ALL].wrong);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes) {
    if (!exported_is_ballots(slice_of(data, bytes))) return 0;
    struct predictions predictions = {.hypotheses = json_array()};
    struct lineup *lineup = &predictions.lineup;
    struct minutes minutes = {.predictions = &predictions};
    json_t *warnings = json_array();
    struct blame blame = {0};
    char *copy = malloc(bytes);
    require(copy != NULL);
    enum status status = exported_read(NULL, memcpy(copy, data, bytes), bytes, &minutes, &blame);
    if (status == STATUS_OK) status = minutes_close(&minutes, warnings, &blame);
    require(status == STATUS_OK || blame.text[0] != '\0');
    if (status == STATUS_OK && lineup->classes > 0 && lineup->judges_count <= FUZZ_JUDGES_MAX)
        fuzz_exported_count(lineup, &minutes.review);
    minutes_free(&minutes);
    json_decref(warnings);
    predictions_free(&predictions);
    free(copy);
    return 0;
}
