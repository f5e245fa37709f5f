/* A spot check needs all members' votes on the same rows. They come from models' files, or from a jury's certificates. */
#include "cmd/client/evidence.h"
#include "cmd/import/layout_options.h"
#include "cmd/spot/spot_job.h"
#include "import/jury/certified.h"
#include "import/jury/known.h"
#include "import/weigh/offline.h"

/* The subjects move out of their dictionary, whose table is not needed any more. */
static void spot_gather_votes(struct spot_job *job) {
    struct predictions *predictions = &job->predictions;
    const struct lineup *lineup = &predictions->lineup;
    _Static_assert(LINEUP_ABSTAINS == CREDIMUS_NO_ANSWER && LINEUP_MISSING == CREDIMUS_UNREADABLE,
                   "a lineup's columns are votes");
    job->subjects = dictionary_dissolve(&predictions->subjects, &job->offsets);
    job->crowd = lineup_crowd(lineup);
    for (uint32_t j = 0; j < lineup->judges_count && job->crowd == NULL; j++)
        job->members[j] = (struct credimus_guesses){lineup->judges[j].answers, lineup->judges[j].gaps, lineup->count};
    for (uint32_t c = 0; c < lineup->classes; c++)
        job->classes[c] = json_string_value(json_array_get(predictions->hypotheses, c));
    job->votes = (struct credimus_votes){job->members,  job->classes,         job->subjects,  job->offsets,
                                         lineup->count, lineup->judges_count, lineup->classes};
}

/* A member with a proof against it is taken to have said nothing, so it is no witness either. */
static enum status spot_load_certified(struct spot_job *job, struct input *first) {
    const struct invocation *invocation = job->run.invocation;
    const struct minutes_files files = {invocation->arguments, invocation->arguments_count, first, NULL,
                                        job->warnings};
    const struct lineup *lineup = &job->predictions.lineup;
    job->minutes.predictions = &job->predictions;
    enum status status =
        certified_load(&job->run.importer, &files, option_text(invocation, SPOT_GENESIS, NULL), &job->minutes);
    input_free(first);
    TRY(status);
    if (lineup->judges_count == 0)
        return importer_fail(&job->run.importer, STATUS_MISSING,
                             "there are no ballots here; save the table with `credimus certificate --ballots`");
    for (uint32_t j = 0; j < lineup->judges_count; j++) {
        if (!spot_has_proof(job, j)) continue;
        memset(lineup->judges[j].answers, (uint8_t)LINEUP_MISSING, lineup->count);
        known_warn(job->warnings, "the group holds a proof against %s, so its ballots get no weight",
                   json_string_value(job->predictions.names[j]));
    }
    return STATUS_OK;
}

enum status spot_load_votes(struct spot_job *job) {
    const struct invocation *invocation = job->run.invocation;
    struct importer *importer = &job->run.importer;
    struct input first;
    job->predictions = (struct predictions){
        .hypotheses = evidence_list(option_text(invocation, SPOT_HYPOTHESES, NULL), ','), .ignores_truth = true};
    TRY(input_load(importer, invocation->arguments[0], &first));
    const bool is_check = certified_is_check(&first);
    const char *misfit =
        is_check || !layout_options_is_dry(invocation) ? spot_find_misfit(invocation, is_check) : NULL;
    if (is_check || misfit != NULL) {
        const enum status status = misfit != NULL ? importer_fail(importer, STATUS_USAGE, "%s", misfit)
                                                  : spot_group_take_certificate(job, &first);
        input_free(&first);
        return status;
    }
    const bool is_certified = option_given(invocation, SPOT_GENESIS) || certified_is_named(&first);
    job->predictions.may_be_crowd = !is_certified && invocation->arguments_count == 1;
    if (is_certified)
        TRY(spot_load_certified(job, &first));
    else
        TRY(predictions_load(importer, invocation->arguments, invocation->arguments_count, &first, NULL,
                             &job->predictions));
    if (job->predictions.crowded != NULL)
        return importer_fail(
            importer, STATUS_CONFLICT,
            "%s holds more than one model, so its owner would count as several members. Give a file for each member, or one file with all",
            job->predictions.crowded);
    if (layout_options_is_dry(invocation) && option_given(invocation, SPOT_ANSWERS))
        return checked_try_file(importer, option_text(invocation, SPOT_ANSWERS, NULL), &job->predictions);
    spot_gather_votes(job);
    return option_given(invocation, SPOT_ANSWERS) ? STATUS_OK
                                                  : input_check_rules(importer, job->predictions.rules_met);
}
