/* Fuzz target: a jury's exported ballots, and what `fit` counts in them. Liars never make a jury look better. */
#include <stdlib.h>

#include "fit/odds_trial.h"
#include "import/jury/exported.h"
#include "require.h"

enum { FUZZ_JUDGES_MAX = 10, FUZZ_ONE_IN = 3 };

static void fuzz_exported_count(struct lineup *lineup) {
    struct odds_trial trial;
    for (size_t at = 0; at < lineup->count; at++) lineup->truths[at] = (int8_t)(at % lineup->classes);
    odds_trial_run(lineup, FUZZ_ONE_IN, &trial);
    const struct odds_score all = trial.of[ODDS_ALL];
    require(all.cases == lineup->count && all.wrong <= all.worst_wrong && all.worst_wrong <= all.cases);
    require(all.worst_right <= all.decided - all.wrong);
    require(odds_check_jury(lineup, FUZZ_ONE_IN, &trial, true).surprise >= 0);
    require(odds_check_judge(lineup, lineup->judges, true).surprise >= 0);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes) {
    if (!exported_is_ballots(slice_of(data, bytes))) return 0;
    struct predictions predictions = {.hypotheses = json_array()};
    struct lineup *lineup = &predictions.lineup;
    struct blame blame = {0};
    char *copy = malloc(bytes);
    require(copy != NULL);
    enum status status = exported_read(memcpy(copy, data, bytes), bytes, &predictions, &blame);
    require(status == STATUS_OK || blame.text[0] != '\0');
    lineup->classes = (uint32_t)json_array_size(predictions.hypotheses);
    if (status == STATUS_OK && lineup->classes > 0 && lineup->judges_count <= FUZZ_JUDGES_MAX)
        fuzz_exported_count(lineup);
    predictions_free(&predictions);
    free(copy);
    return 0;
}
