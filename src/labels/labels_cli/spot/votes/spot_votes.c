#include "labels_cli/spot/votes/spot_votes.h"

#include <stdlib.h>

#include "cli/client/evidence.h"
#include "import/weigh/offline.h"
#include "jury/checked.h"
#include "jury/known.h"
#include "labels_cli/layout_options.h"
#include "tables_cli/confined/confined.h"

/* The subjects move out of their dictionary, whose table is not needed any more. */
static void spot_gather_votes(struct spot_votes *votes) {
    struct predictions *predictions = &votes->predictions;
    const struct lineup *lineup = &predictions->lineup;
    _Static_assert(LINEUP_ABSTAINS == CREDIMUS_NO_ANSWER && LINEUP_MISSING == CREDIMUS_UNREADABLE,
                   "a lineup's columns are votes");
    votes->subjects = dictionary_dissolve(&predictions->subjects, &votes->offsets);
    votes->crowd = lineup_crowd(lineup);
    for (uint32_t j = 0; j < lineup->judges_count && votes->crowd == NULL; j++)
        votes->members[j] =
            (struct credimus_guesses){lineup->judges[j].answers, lineup->judges[j].gaps, lineup->count};
    for (uint32_t c = 0; c < lineup->classes; c++)
        votes->classes[c] = json_string_value(json_array_get(predictions->hypotheses, c));
    votes->all = (struct credimus_votes){votes->members, votes->classes,       votes->subjects, votes->offsets,
                                         lineup->count,  lineup->judges_count, lineup->classes};
}

/* A member with a proof against it is taken to have said nothing, so it is no witness either. */
static enum status spot_load_certified(struct spot_votes *votes, struct input *first) {
    const struct invocation *invocation = votes->session->run.invocation;
    const struct minutes_files files = {invocation->arguments, invocation->arguments_count, first, NULL,
                                        votes->session->warnings};
    const struct lineup *lineup = &votes->predictions.lineup;
    votes->minutes.predictions = &votes->predictions;
    enum status status = certified_load(&votes->session->run.importer, &files,
                                        option_text(invocation, SPOT_GENESIS, NULL), &votes->minutes);
    input_free(first);
    TRY(status);
    confined_mark(votes->minutes.marking, false);
    if (lineup->judges_count == 0)
        return importer_fail(&votes->session->run.importer, STATUS_MISSING,
                             "there are no ballots here; save the table with `credimus certificate --ballots`");
    for (uint32_t j = 0; j < lineup->judges_count; j++) {
        if (!spot_has_proof(votes, j)) continue;
        memset(lineup->judges[j].answers, (uint8_t)LINEUP_MISSING, lineup->count);
        known_warn(votes->session->warnings, "the group holds a proof against %s, so its ballots get no weight",
                   json_string_value(votes->predictions.names[j]));
    }
    return STATUS_OK;
}

/* A member with a file of its own goes by that, since inside it could take another's name. A URL may hold a secret. */
static json_t *spot_name_member(const struct spot_votes *votes, uint32_t m) {
    const struct invocation *invocation = votes->session->run.invocation;
    if (votes->minutes.jury != NULL || invocation->arguments_count == 1 ||
        invocation->arguments_count != votes->all.members_count)
        return json_incref(votes->predictions.names[m]);
    return options_is_url(invocation->arguments[m]) ? json_sprintf("file %u", m + 1)
                                                    : command_json_text(invocation->arguments[m]);
}

void spot_adopt_votes(struct spot_votes *votes) {
    spot_gather_votes(votes);
    for (uint32_t m = 0; m < votes->all.members_count; m++) spot_texts_add(&votes->names, spot_name_member(votes, m));
    votes->session->rules_met = votes->predictions.rules_met;
}

enum status spot_load_votes(struct spot_votes *votes, struct input *ret_certificate) {
    const struct invocation *invocation = votes->session->run.invocation;
    struct importer *importer = &votes->session->run.importer;
    struct input first;
    votes->predictions = (struct predictions){
        .hypotheses = evidence_list(option_text(invocation, SPOT_HYPOTHESES, NULL), ','), .ignores_truth = true};
    TRY(input_load(importer, invocation->arguments[0], &first));
    const bool is_check = certified_is_check(&first);
    const char *misfit =
        is_check || !layout_options_is_dry(invocation) ? spot_find_misfit(invocation, is_check) : NULL;
    if (misfit != NULL) {
        input_free(&first);
        return importer_fail(importer, STATUS_USAGE, "%s", misfit);
    }
    if (is_check) {
        *ret_certificate = first;
        return STATUS_OK;
    }
    const bool is_certified = option_given(invocation, SPOT_GENESIS) || certified_is_named(&first);
    votes->predictions.may_be_crowd = !is_certified && invocation->arguments_count == 1;
    if (is_certified)
        TRY(spot_load_certified(votes, &first));
    else
        TRY(predictions_load(importer, invocation->arguments, invocation->arguments_count, &first, NULL,
                             &votes->predictions));
    if (votes->predictions.crowded != NULL)
        return importer_fail(
            importer, STATUS_CONFLICT,
            "%s holds more than one model, so its owner would count as several members. Give a file for each member, or one file with all",
            votes->predictions.crowded);
    if (layout_options_is_dry(invocation) && option_given(invocation, SPOT_ANSWERS))
        return checked_try_file(importer, option_text(invocation, SPOT_ANSWERS, NULL), &votes->predictions);
    spot_adopt_votes(votes);
    return option_given(invocation, SPOT_ANSWERS) ? STATUS_OK
                                                  : input_check_rules(importer, votes->predictions.rules_met);
}

void spot_unload_votes(struct spot_votes *votes) {
    predictions_free(&votes->predictions);
    free(votes->subjects);
    free(votes->offsets);
    votes->predictions = (struct predictions){0};
    votes->subjects = NULL;
    votes->offsets = NULL;
    votes->crowd = NULL;
    memset(votes->members, 0, sizeof votes->members);
    (void)json_array_clear(votes->names.json);
}
