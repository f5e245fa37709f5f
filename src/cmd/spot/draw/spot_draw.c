/* The steps of a spot check: draw the sample, take its answers, and decide the other cases. */
#include <stdlib.h>

#include "arrays/draw.h"
#include "base/check.h"
#include "base/num.h"
#include "cmd/spot/spot_job.h"
#include "import/jury/known.h"
#include "reader/evidence/base_rates.h"

uint32_t *spot_list_rows(const struct spot_job *job, bool (*is_wanted)(const struct spot_job *job, size_t row),
                         uint32_t *ret_count) {
    uint32_t *rows = malloc(job->votes.rows * sizeof *rows), count = 0;
    CHECK(rows != NULL);
    for (uint32_t row = 0; row < job->votes.rows; row++)
        if (is_wanted(job, row)) rows[count++] = row;
    *ret_count = count;
    return rows;
}

void spot_show_progress(struct spot_job *job, size_t done, size_t total) {
    importer_progress(&job->run.importer, spot_only_draws(job->run.invocation) ? "drawing" : "deciding", done, total);
}

enum status spot_advise_size(struct spot_job *job, size_t cases, uint32_t *ret_size) {
    struct importer *importer = &job->run.importer;
    struct base_rates rates;
    struct blame blame;
    double rarest = 1;
    const enum status status = base_rates_of(&importer->guide, job->predictions.hypotheses, &rates, &blame);
    if (status != STATUS_OK) return importer_fail(importer, status, "%s", blame.text);
    if (job->terms.is_by_class && rates.classes == 0)
        return importer_fail(
            importer, STATUS_USAGE,
            "by class, the sample's size depends on the rarest class; give --base-rates, or a number after --draw");
    for (uint32_t c = 0; c < rates.classes; c++) rarest = rates.shares[c] < rarest ? rates.shares[c] : rarest;
    *ret_size = cases < 2 ? 2 : credimus_spot_advise(cases, &job->terms, rarest);
    if (*ret_size > 0) return STATUS_OK;
    return importer_fail(
        importer, STATUS_MISSING,
        "by class, 1 in %u takes a sample of at least %.0f for the rarest class. Lower --one-in, or give a number after --draw",
        job->terms.one_in, 2 * job->terms.one_in / rarest);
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

static enum status spot_draw(struct spot_job *job) {
    struct importer *importer = &job->run.importer;
    const struct credimus_stamp *stamp = &job->sheet.stamp;
    const size_t bytes = draw_crowd_size(&job->votes, job->crowd, stamp->size);
    const char *fault;
    if (stamp->members != 0 && stamp->members != job->votes.members_count)
        return importer_fail(
            importer, STATUS_CONFLICT,
            "%s was drawn from the ballots of %u members, but these are of %u. Give the same files as for the draw",
            job->sample.name, stamp->members, job->votes.members_count);
    if (stamp->witnesses > job->votes.members_count)
        return importer_fail(importer, STATUS_USAGE, "--witnesses can be at most %u, the number of members",
                             job->votes.members_count);
    job->draw = malloc(bytes);
    CHECK(job->draw != NULL);
    const enum status status = (enum status)draw_crowd(&job->votes, job->crowd, stamp, job->draw, bytes, &fault);
    const char *newest = status == STATUS_CONFLICT ? spot_find_newest(job->run.invocation) : NULL;
    if (status == STATUS_CONFLICT)
        return importer_fail(
            importer, status,
            "the ballots have changed since %s was drawn, or it is of other files. Give the same files as for the draw, in the same order, with the same options for reading them%s%s",
            job->sample.name, newest != NULL ? ". The file that was changed last is " : "",
            newest != NULL ? newest : "");
    if (status == STATUS_TOO_MANY && job->draw->cases < job->votes.rows)
        return importer_fail(
            importer, status,
            "a sample of %u is larger than the table: only %zu of %zu subjects are named by %u members. Check that all files have the same ids; if few judge each case, lower --witnesses",
            stamp->size, job->draw->cases, job->votes.rows, job->draw->stamp.witnesses);
    if (status == STATUS_TOO_MANY)
        return importer_fail(importer, status, "a sample of %u is larger than the table, which has %zu cases",
                             stamp->size, job->draw->cases);
    return status == STATUS_OK ? STATUS_OK : importer_fail(importer, status, "%s", fault);
}

/* Terms that are chosen with an eye on the result void the bound, and those that were forgotten are not what the user wants. */
static void spot_warn_of_terms(struct spot_job *job) {
    const struct credimus_spot_terms *drawn = &job->sheet.terms;
    char then[SAMPLE_TERMS_BYTES], now[SAMPLE_TERMS_BYTES], more[32] = "";
    sample_write_terms(drawn, then);
    sample_write_terms(&job->terms, now);
    if (drawn->one_in == 0 || strcmp(then, now) == 0) return;
    if (drawn->confidence > 0) (void)snprintf(more, sizeof more, " --confidence %u", drawn->confidence);
    known_warn(
        job->warnings,
        "%s was drawn for %s, but is now decided at %s. For its own terms, give --one-in %u%s. Choosing others after seeing a result adds errors",
        job->sample.name, then, now, drawn->one_in, drawn->is_by_class ? " --by-class" : more);
    spot_texts_add(&job->notes, json_sprintf("The sample was drawn for %s, and decided at %s.", then, now));
}

static enum status spot_check_reach(struct spot_job *job, bool is_advised) {
    const size_t cases = job->draw->cases;
    const uint32_t size = job->draw->stamp.size, reach = credimus_spot_reach(cases, size, job->terms.confidence);
    const uint32_t end = (uint32_t)num_min_size(cases, CREDIMUS_SAMPLE_MAX + 1);
    uint32_t enough = size;
    char remedy[128] = "No sample of this table would do, so lower --one-in";
    if (reach >= job->terms.one_in) return STATUS_OK;
    if (is_advised)
        return importer_fail(&job->run.importer, STATUS_MISSING,
                             "%zu cases do not allow 1 in %u, but 1 in %u at best. %s", cases, job->terms.one_in,
                             reach, remedy);
    while (enough < end && credimus_spot_reach(cases, enough, job->terms.confidence) < job->terms.one_in)
        enough += job->terms.confidence > 0 ? 1 + enough / 32 : 1;
    if (enough < end)
        (void)snprintf(remedy, sizeof remedy,
                       "Lower --one-in, or draw at least %u cases, and several times that to decide much", enough);
    return importer_fail(&job->run.importer, STATUS_MISSING,
                         "a sample of %u is too small for 1 in %u: it reaches 1 in %u at best. %s", size,
                         job->terms.one_in, reach, remedy);
}

/* A member with a file of its own goes by that, since inside it could take another's name. A URL may hold a secret. */
static json_t *spot_name_member(const struct spot_job *job, uint32_t m) {
    const struct invocation *invocation = job->run.invocation;
    if (job->minutes.jury != NULL || invocation->arguments_count == 1 ||
        invocation->arguments_count != job->votes.members_count)
        return json_incref(job->predictions.names[m]);
    return options_is_url(invocation->arguments[m]) ? json_sprintf("file %u", m + 1)
                                                    : command_json_text(invocation->arguments[m]);
}

static enum status spot_draw_from_files(struct spot_job *job) {
    const struct invocation *invocation = job->run.invocation;
    struct credimus_stamp *stamp = &job->sheet.stamp;
    const bool is_advised = stamp->size == 0;
    job->keeps_notes = true;
    TRY(spot_load_votes(job));
    if (job->group.certified != NULL) return STATUS_OK;
    for (uint32_t m = 0; m < job->votes.members_count; m++) spot_texts_add(&job->names, spot_name_member(job, m));
    spot_show_progress(job, 0, 2);
    if (is_advised || spot_only_draws(invocation) || spot_has_page(job))
        job->outlook = draw_foresee(&job->votes, job->crowd, stamp->witnesses);
    if (is_advised) TRY(spot_advise_size(job, job->outlook.cases, &stamp->size));
    TRY(spot_draw(job));
    if (option_given(invocation, SPOT_SEED))
        spot_texts_add(&job->notes, json_string("The draw's seed was chosen with --seed, and not at random."));
    credimus_stamp_write(&job->draw->stamp, job->stamp);
    spot_show_progress(job, 1, 2);
    if (spot_only_draws(invocation) && !option_given(invocation, SPOT_ONE_IN) && !is_advised) {
        const uint32_t reach = credimus_spot_reach(job->draw->cases, stamp->size, job->terms.confidence);
        if (reach >= ONE_IN_MIN && reach < job->terms.one_in) job->terms.one_in = reach;
    }
    if (job->sheet.count == 0) job->sheet.terms = job->terms;
    spot_warn_of_terms(job);
    return spot_check_reach(job, is_advised);
}

/* Of a group's open check only the drawn cases are known, so this comes again for its undecided ones. */
static enum status spot_load_exhibits(struct spot_job *job) {
    const struct invocation *invocation = job->run.invocation;
    struct exhibits_request request = {invocation->values[SPOT_SHOW], &job->votes,
                                       .hypotheses = job->predictions.hypotheses};
    if (request.place == NULL) return STATUS_OK;
    for (uint32_t i = 0; i < invocation->arguments_count; i++)
        request.holds_votes |= spot_is_same_file(request.place, invocation->arguments[i]);
    uint32_t *rows = spot_list_rows(job, job->fates != NULL ? spot_is_undecided : spot_is_case, &request.count);
    request.rows = rows;
    const enum status status =
        (job->fates != NULL ? exhibits_check : exhibits_load)(&job->run.importer, &request, &job->exhibits);
    free(rows);
    return status;
}

void spot_make_table(struct spot_job *job) {
    const size_t rows = job->votes.rows;
    job->fates = malloc(rows);
    job->reviews = malloc(rows);
    job->verdicts = (struct credimus_ballots){malloc(rows), calloc(rows, sizeof(uint32_t))};
    CHECK(job->fates != NULL && job->reviews != NULL && job->verdicts.answers != NULL && job->verdicts.odds != NULL);
    memset(job->reviews, (uint8_t)CREDIMUS_NO_ANSWER, rows);
}

enum status spot_decide_table(struct spot_job *job) {
    if (job->numbers != NULL) {
        TRY(spot_group_decide(job));
        const enum status status =
            spot_has_page(job) || job->paths.of[SPOT_FILE_TO_REVIEW] != NULL ? spot_load_exhibits(job) : STATUS_OK;
        return status == STATUS_OK
                   ? status
                   : importer_fail(&job->run.importer, status,
                                   "the spot check is final, but its undecided cases can't be shown: %s",
                                   job->run.importer.error.text);
    }
    TRY(spot_check_answers(job));
    spot_make_table(job);
    MUST(credimus_spot_decide(job->draw, job->checked.truths, &job->terms, job->fates, &job->verdicts, &job->report,
                              NULL));
    job->check = draw_last_check(job->draw);
    return STATUS_OK;
}

enum status spot_compute(struct spot_job *job) {
    const struct invocation *invocation = job->run.invocation;
    TRY(spot_load_sample(job));
    TRY(invocation->command->remote ? spot_member_draw(job) : spot_draw_as_drawn(job, spot_draw_from_files));
    TRY(spot_load_exhibits(job));
    TRY(spot_spare_answers(job));
    if (spot_only_draws(invocation)) return STATUS_OK;
    TRY(spot_load_answers(job));
    if (spot_has_page(job)) return STATUS_OK;
    TRY(spot_decide_table(job));
    TRY(spot_load_reviews(job, NULL));
    return spot_spare_labels(job, job->paths.of[SPOT_FILE_OUTPUT], "-o", NULL);
}
