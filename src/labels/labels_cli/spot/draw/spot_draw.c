#include "labels_cli/spot/draw/spot_draw.h"

#include <stdlib.h>

#include "arrays/draw.h"
#include "base/check.h"
#include "base/num.h"
#include "cli/terminal/named_files.h"
#include "jury/known.h"
#include "reader/evidence/base_rates.h"
#include "reader/guess/proposal.h"
#include "reader/layout/layouts.h"

enum status spot_advise_size(const struct spot_sample *sample, size_t cases, uint32_t *ret_size) {
    struct importer *importer = &sample->session->run.importer;
    struct base_rates rates;
    struct blame blame;
    double rarest = 1;
    const enum status status = base_rates_of(&importer->guide, sample->votes->predictions.hypotheses, &rates, &blame);
    if (status != STATUS_OK) return importer_fail(importer, status, "%s", blame.text);
    if (sample->terms.is_by_class && rates.classes == 0)
        return importer_fail(
            importer, STATUS_USAGE,
            "by class, the sample's size depends on the rarest class; give --base-rates, or a number after --draw");
    for (uint32_t c = 0; c < rates.classes; c++) rarest = rates.shares[c] < rarest ? rates.shares[c] : rarest;
    *ret_size = cases < 2 ? 2 : credimus_spot_advise(cases, &sample->terms, rarest);
    if (*ret_size > 0) return STATUS_OK;
    return importer_fail(
        importer, STATUS_MISSING,
        "by class, 1 in %u takes a sample of at least %.0f for the rarest class. Lower --one-in, or give a number after --draw",
        sample->terms.one_in, 2 * sample->terms.one_in / rarest);
}

/* The stamp has one digest for all files, so only their times can hint at the one that has changed. */
static const char *spot_find_newest(const struct invocation *invocation) {
    struct timespec newest = {0};
    const char *found = NULL;
    for (uint32_t i = 0; i < invocation->arguments_count && invocation->arguments_count > 1; i++) {
        const struct timespec time = spot_time_of(invocation->arguments[i]);
        if (!spot_is_later(time, newest)) continue;
        newest = time;
        found = invocation->arguments[i];
    }
    return found;
}

enum status spot_draw(struct spot_sample *sample) {
    struct importer *importer = &sample->session->run.importer;
    const struct credimus_stamp *stamp = &sample->sheet.stamp;
    const size_t bytes = draw_crowd_size(&sample->votes->all, sample->votes->crowd, stamp->size);
    const char *fault;
    if (stamp->members != 0 && stamp->members != sample->votes->all.members_count)
        return importer_fail(
            importer, STATUS_CONFLICT,
            "%s was drawn from the ballots of %u members, but these are of %u. Give the same files as for the draw",
            sample->input.name, stamp->members, sample->votes->all.members_count);
    if (stamp->witnesses > sample->votes->all.members_count)
        return importer_fail(importer, STATUS_USAGE, "--witnesses can be at most %u, the number of members",
                             sample->votes->all.members_count);
    sample->draw = malloc(bytes);
    CHECK(sample->draw != NULL);
    const enum status status =
        (enum status)draw_crowd(&sample->votes->all, sample->votes->crowd, stamp, sample->draw, bytes, &fault);
    const char *newest = status == STATUS_CONFLICT ? spot_find_newest(sample->session->run.invocation) : NULL;
    if (status == STATUS_CONFLICT)
        return importer_fail(
            importer, status,
            "the ballots have changed since %s was drawn, or it is of other files. Give the same files as for the draw, in the same order, with the same options for reading them%s%s",
            sample->input.name, newest != NULL ? ". The file that was changed last is " : "",
            newest != NULL ? newest : "");
    if (status == STATUS_TOO_MANY && sample->draw->cases < sample->votes->all.rows)
        return importer_fail(
            importer, status,
            "a sample of %u is larger than the table: only %zu of %zu subjects are named by %u members. Check that all files have the same ids; if few judge each case, lower --witnesses",
            stamp->size, sample->draw->cases, sample->votes->all.rows, sample->draw->stamp.witnesses);
    if (status == STATUS_TOO_MANY)
        return importer_fail(importer, status, "a sample of %u is larger than the table, which has %zu cases",
                             stamp->size, sample->draw->cases);
    return status == STATUS_OK ? STATUS_OK : importer_fail(importer, status, "%s", fault);
}

/* Whoever reads the report should know of --other-terms. */
static void spot_note_terms(struct spot_sample *sample) {
    const struct credimus_spot_terms *drawn = &sample->sheet.terms;
    char then[SAMPLE_TERMS_BYTES], now[SAMPLE_TERMS_BYTES];
    sample_write_terms(drawn, then);
    sample_write_terms(&sample->terms, now);
    if (drawn->one_in == 0 || strcmp(then, now) == 0) return;
    known_warn(sample->session->warnings,
               "%s was drawn for %s, but is now decided at %s. Choosing terms after seeing a result adds errors",
               sample->input.name, then, now);
    spot_texts_add(&sample->session->notes,
                   json_sprintf("The sample was drawn for %s, and decided at %s.", then, now));
}

static enum status spot_check_reach(struct spot_sample *sample, bool is_advised) {
    const size_t cases = sample->draw->cases;
    const uint32_t size = sample->draw->stamp.size,
                   reach = credimus_spot_reach(cases, size, sample->terms.confidence);
    const uint32_t end = (uint32_t)num_min_size(cases, CREDIMUS_SAMPLE_MAX + 1);
    uint32_t enough = size;
    char remedy[128] = "No sample of this table would do, so lower --one-in";
    if (reach >= sample->terms.one_in) return STATUS_OK;
    if (is_advised)
        return importer_fail(&sample->session->run.importer, STATUS_MISSING,
                             "%zu cases do not allow 1 in %u, but 1 in %u at best. %s", cases, sample->terms.one_in,
                             reach, remedy);
    while (enough < end && credimus_spot_reach(cases, enough, sample->terms.confidence) < sample->terms.one_in)
        enough += sample->terms.confidence > 0 ? 1 + enough / 32 : 1;
    if (enough < end)
        (void)snprintf(remedy, sizeof remedy,
                       "Lower --one-in, or draw at least %u cases, and several times that to decide much", enough);
    return importer_fail(&sample->session->run.importer, STATUS_MISSING,
                         "a sample of %u is too small for 1 in %u: it reaches 1 in %u at best. %s", size,
                         sample->terms.one_in, reach, remedy);
}

/* A drawn sample's stamp fixes how the votes are read, so no option could settle a doubt about them any more. One without terms is
 * older than the doubts, and keeps its table whatever they say of its answers too. */
static enum status spot_read_votes(const struct spot_sample *sample, struct spot_votes *votes,
                                   struct input *ret_certificate) {
    struct importer *importer = &sample->session->run.importer;
    const struct layouts *layouts = importer->layouts;
    if (spot_keeps_votes(sample) || (sample->sheet.count > 0 && !spot_can_read_again(sample)))
        importer->fingerprints = sample->session->fingerprints;
    proposal_waive_doubts(layouts->proposal, sample->sheet.count > 0);
    const enum status status = spot_load_votes(votes, ret_certificate);
    importer->fingerprints = NULL;
    proposal_waive_doubts(layouts->proposal, sample->sheet.count > 0 && sample->sheet.terms.one_in == 0 &&
                                                 ret_certificate->text == NULL);
    return status;
}

enum status spot_draw_from_files(struct spot_sample *sample, struct spot_votes *votes,
                                 struct input *ret_certificate) {
    sample->session->keeps_notes = true;
    TRY(spot_read_votes(sample, votes, ret_certificate));
    return ret_certificate->text != NULL ? STATUS_OK : spot_draw_from_votes(sample);
}

void spot_forget_votes(struct spot_sample *sample, struct spot_votes *votes) {
    spot_unload_votes(votes);
    free(sample->draw);
    sample->draw = NULL;
    sample->stamp[0] = '\0';
    (void)json_array_clear(sample->session->notes.json);
    (void)json_array_clear(sample->session->warnings);
    layouts_forget(sample->session->run.importer.layouts);
}

enum status spot_draw_from_votes(struct spot_sample *sample) {
    const struct invocation *invocation = sample->session->run.invocation;
    struct credimus_stamp *stamp = &sample->sheet.stamp;
    const bool is_advised = stamp->size == 0;
    spot_show_progress(sample->session, 0, 2);
    if (is_advised || spot_only_draws(invocation) || spot_has_page(sample->session))
        sample->outlook = draw_foresee(&sample->votes->all, sample->votes->crowd, stamp->witnesses);
    if (is_advised) TRY(spot_advise_size(sample, sample->outlook.cases, &stamp->size));
    if (stamp->members == 0) stamp->withholds = true; /* a new draw */
    TRY(spot_keeps_votes(sample) ? spot_draw_and_send(sample) : spot_draw(sample));
    if (option_given(invocation, SPOT_SEED))
        spot_texts_add(&sample->session->notes,
                       json_string("The draw's seed was chosen with --seed, and not at random."));
    credimus_stamp_write(&sample->draw->stamp, sample->stamp);
    if (option_given(invocation, SPOT_KEEP_DOUBTED)) sample->draw->stamp.withholds = false;
    spot_show_progress(sample->session, 1, 2);
    if (spot_only_draws(invocation) && !option_given(invocation, SPOT_ONE_IN) && !is_advised) {
        const uint32_t reach = credimus_spot_reach(sample->draw->cases, stamp->size, sample->terms.confidence);
        if (reach >= ONE_IN_MIN && reach < sample->terms.one_in) sample->terms.one_in = reach;
    }
    if (sample->sheet.count == 0) sample->sheet.terms = sample->terms;
    spot_note_terms(sample);
    return spot_check_reach(sample, is_advised);
}

uint32_t *spot_list_cases(const struct spot_sample *sample, uint32_t *ret_count) {
    uint32_t *rows = malloc(sample->votes->all.rows * sizeof *rows), count = 0;
    CHECK(rows != NULL);
    for (uint32_t row = 0; row < sample->votes->all.rows; row++)
        if (spot_is_case(sample, row)) rows[count++] = row;
    *ret_count = count;
    return rows;
}

enum status spot_load_exhibits(struct spot_sample *sample, const uint32_t *undecided, uint32_t count) {
    const struct invocation *invocation = sample->session->run.invocation;
    struct exhibits_request request = {invocation->values[SPOT_SHOW], &sample->votes->all, undecided, count,
                                       .hypotheses = sample->votes->predictions.hypotheses};
    if (request.place == NULL) return STATUS_OK;
    for (uint32_t i = 0; i < invocation->arguments_count; i++)
        request.holds_votes |= named_files_are_same(request.place, invocation->arguments[i]);
    if (undecided != NULL) return exhibits_check(&sample->session->run.importer, &request, &sample->exhibits);
    uint32_t *rows = spot_list_cases(sample, &request.count);
    request.rows = rows;
    const enum status status = exhibits_load(&sample->session->run.importer, &request, &sample->exhibits);
    free(rows);
    return status;
}
