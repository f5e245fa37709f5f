#include "cmd/combine/combine_cases.h"

#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"
#include "cli/client/evidence.h"
#include "cli/options.h"
#include "cmd/combine/combine_rounds.h"
#include "jury/known.h"
#include "jury/predictions.h"
#include "labels_cli/layout_options.h"
#include "publish/case_table.h"
#include "reader/evidence/vote.h"
#include "tables_cli/confined/confined.h"
#include "text/cores.h"
#include "text/stream.h"
#include "text/text.h"

struct combined_counts {
    size_t rows, decided, wrong, thin; /* the thin ones lack a quorum of ballots */
};

/* The table's rows for a block of the lineup. */
struct combined_block {
    const struct dictionary_entry *before; /* the subject before its first */
    char *text;
    size_t bytes;
    struct combined_counts counts;
};

struct combined_cases {
    struct predictions predictions;
    struct known_terms terms;
    bool allows_drift;
    json_t *warnings;
    struct credimus_doubt shifts[MEMBERS_MAX];
    _Atomic bool has_new; /* cases; otherwise the table has the known ones */
    struct combined_block *blocks;
    struct combined_counts counts;
};

static void combine_cases_find_shift(void *context, size_t j) {
    struct combined_cases *cases = context;
    const struct lineup *lineup = &cases->predictions.lineup;
    const struct lineup_judge *judge = &lineup->judges[j];
    struct shift shift;
    bool has_new = false;
    lineup_begin_shift(lineup, judge, &shift);
    for (size_t at = 0; at < lineup->count; at++) {
        if (lineup->truths[at] >= 0 || judge->answers[at] == LINEUP_MISSING) continue;
        shift_add(&shift, lineup_guess(judge, at));
        has_new = true;
    }
    if (has_new) cases->has_new = true;
    cases->shifts[j] = shift_find(&shift, lineup->classes, cases->terms.is_by_class);
}

/* As many drifted models as may lie only lose their odds, or else one liar could refuse every table. */
static enum status combine_cases_judge_drift(struct importer *importer, struct combined_cases *cases) {
    struct lineup *lineup = &cases->predictions.lineup;
    uint32_t drifted = 0;
    for (uint32_t j = 0; j < lineup->judges_count; j++) drifted += cases->shifts[j].code != CREDIMUS_DOUBT_NONE;
    const bool refuses = !cases->allows_drift && drifted > quorum_minority(lineup->judges_count);
    const char *fate = cases->allows_drift ? KNOWN_DRIFT_WAIVED
                       : refuses           ? "so nothing was decided; " KNOWN_DRIFT_REMEDY
                                           : KNOWN_DRIFT_WITHOUT_ODDS;
    for (uint32_t j = 0; j < lineup->judges_count; j++) {
        uint32_t *odds = lineup->judges[j].odds;
        if (cases->shifts[j].code == CREDIMUS_DOUBT_NONE) continue;
        known_warn_of_shift(&cases->terms, cases->shifts[j], json_string_value(cases->predictions.names[j]), fate,
                            cases->warnings);
        if (refuses) return known_refuse(importer, STATUS_CONFLICT, cases->warnings);
        for (size_t at = 0; at < lineup->count && !cases->allows_drift; at++) odds[at] = odds[at] > 0;
    }
    return STATUS_OK;
}

static enum status combine_cases_cast(struct importer *importer, struct combined_cases *cases) {
    struct lineup *lineup = &cases->predictions.lineup;
    cases->terms.hypotheses = cases->predictions.hypotheses;
    cases->terms.has_base_rates = guide_has_base_rates(&importer->guide);
    cases->terms.members = lineup->judges_count;
    cores_run(lineup->judges_count, combine_cases_find_shift, cases);
    for (uint32_t j = 0; j < lineup->judges_count; j++) {
        struct lineup_judge *judge = &lineup->judges[j];
        const char *name = json_string_value(cases->predictions.names[j]);
        if (!known_cast(&cases->terms, lineup, judge, name, cases->warnings))
            return known_refuse(importer, STATUS_MISSING, cases->warnings);
        free(judge->gaps);
        judge->gaps = NULL;
    }
    return combine_cases_judge_drift(importer, cases);
}

static void combine_cases_put(void *context, size_t index) {
    const struct combined_cases *cases = context;
    const struct lineup *lineup = &cases->predictions.lineup;
    const uint32_t quorum = quorum_size(lineup->judges_count, THRESHOLD_DEFAULT);
    struct combined_block block = cases->blocks[index];
    const struct dictionary_entry *subject = block.before;
    FILE *out = stream_open(&block.text, &block.bytes);
    if (index == 0) case_table_put_header(out);
    for (size_t at = index * LINEUP_BLOCK, end = num_min_size(at + LINEUP_BLOCK, lineup->count); at < end; at++) {
        subject = dictionary_next(&cases->predictions.subjects, subject);
        if ((lineup->truths[at] >= 0) == cases->has_new) continue;
        struct case_row row = {.subject = dictionary_text(subject)};
        const struct conformal_ballot leader = lineup_leader(lineup, at, &row.ballots);
        const bool is_decided = leader.odds >= cases->terms.one_in;
        if (row.ballots == 0) continue;
        if (is_decided) row.outcome = vote_hypothesis(cases->terms.hypotheses, (uint32_t)leader.answer);
        row.one_in = leader.odds;
        case_table_put(out, &row);
        block.counts.rows++;
        block.counts.decided += is_decided;
        block.counts.wrong += is_decided && leader.answer != lineup->truths[at];
        block.counts.thin += row.ballots < quorum;
    }
    MUST(fclose(out));
    cases->blocks[index] = block;
}

static int combine_cases_write(const struct invocation *invocation, struct combined_cases *cases) {
    const char *path = option_text(invocation, COMBINE_OUTPUT, NULL);
    const size_t count = lineup_blocks(&cases->predictions.lineup);
    struct text whole = {.is_unbounded = true};
    cases->blocks = calloc(count, sizeof *cases->blocks);
    CHECK(cases->blocks != NULL);
    for (const struct dictionary_entry *entry = NULL;
         (entry = dictionary_next(&cases->predictions.subjects, entry)) != NULL;)
        if (entry->value % LINEUP_BLOCK == 0) cases->blocks[entry->value / LINEUP_BLOCK].before = entry;
    cores_run(count, combine_cases_put, cases);
    for (struct combined_block *block = cases->blocks; block < cases->blocks + count; block++) {
        if (path != NULL)
            text_put(&whole, block->text, block->bytes);
        else
            (void)fwrite(block->text, 1, block->bytes, stdout);
        CHECK(!whole.failed);
        free(block->text);
        cases->counts.rows += block->counts.rows;
        cases->counts.decided += block->counts.decided;
        cases->counts.wrong += block->counts.wrong;
        cases->counts.thin += block->counts.thin;
    }
    free(cases->blocks);
    int code = path != NULL ? confined_write(invocation, path, slice_of(whole.data, whole.bytes)) : COMMAND_DONE;
    text_free(&whole);
    return code;
}

static void combine_cases_promise(const struct importer *importer, const struct known_terms *terms) {
    const uint32_t liars = quorum_minority(terms->members);
    importer_note(importer, "if new cases are like the known ones, at most 1 in %u%s gets a wrong verdict",
                  terms->one_in, terms->is_by_class ? " of each class" : "");
    if (liars == 0)
        importer_note(importer, "that holds only if no model lies; it takes 4 models to tolerate a liar");
    else
        importer_note(importer, "that holds even if %u of the %u models lie%s", liars, terms->members,
                      liars == 1 ? "s" : "");
}

static void combine_cases_sum_up(const struct importer *importer, const struct combined_cases *cases) {
    const struct known_terms *terms = &cases->terms;
    const struct combined_counts *counts = &cases->counts;
    if (counts->decided == 0 &&
        known_warn_of_unshared(&cases->predictions.lineup, !cases->has_new, cases->warnings) > 0)
        known_warn_of_no_verdict(terms, &cases->predictions.lineup, !cases->has_new, cases->warnings);
    known_print_warnings(importer, cases->warnings, 0);
    if (cases->predictions.crowded != NULL)
        importer_note(importer,
                      "%s holds more than one model, and each has a vote; whoever wrote it could lie for them all",
                      cases->predictions.crowded);
    if (counts->thin > 0)
        importer_note(
            importer,
            "cases that over a quarter of the models lack: %zu; a group would wait for more ballots on them",
            counts->thin);
    if (!cases->has_new)
        importer_note(importer, "all answers are known, so each case was judged without its own; wrong verdicts: %zu",
                      counts->wrong);
    importer_note(importer, "%u model%s at 1 in %u%s: %zu of %zu cases decided", terms->members,
                  terms->members == 1 ? "" : "s", terms->one_in, terms->is_by_class ? " by class" : "",
                  counts->decided, counts->rows);
    combine_cases_promise(importer, terms);
}

int combine_cases(struct engine_run *run, struct input *first) {
    const struct invocation *invocation = run->invocation;
    uint64_t one_in;
    int code = option_number(invocation, COMBINE_ONE_IN, ONE_IN_MIN, ONE_IN_MAX, 0, &one_in);
    if (code != COMMAND_DONE) return code;
    struct combined_cases cases = {
        .predictions.hypotheses = evidence_list(option_text(invocation, COMBINE_HYPOTHESES, NULL), ','),
        .terms = {.one_in = (uint32_t)one_in, .is_by_class = option_given(invocation, COMBINE_BY_CLASS)},
        .allows_drift = option_given(invocation, COMBINE_DESPITE_DRIFT),
        .warnings = json_array()};
    enum status status = predictions_load(&run->importer, invocation->arguments, invocation->arguments_count, first,
                                          option_text(invocation, COMBINE_ANSWERS, NULL), &cases.predictions);
    code = layout_options_finish(run, status);
    if (code == COMMAND_DONE && !layout_options_is_dry(invocation)) {
        status = combine_cases_cast(&run->importer, &cases);
        code = status == STATUS_OK ? combine_cases_write(invocation, &cases) : engine_exit(run, status);
        if (code == COMMAND_DONE) combine_cases_sum_up(&run->importer, &cases);
    }
    predictions_free(&cases.predictions);
    json_decref(cases.warnings);
    return code;
}
