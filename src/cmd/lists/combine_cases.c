#include "cmd/lists/combine_cases.h"

#include <stdlib.h>

#include "base/check.h"
#include "cmd/client/evidence.h"
#include "cmd/confined/confined.h"
#include "cmd/lists/combine_rounds.h"
#include "cmd/options.h"
#include "import/jury/known.h"
#include "import/jury/predictions.h"
#include "publish/case_table.h"
#include "reader/evidence/vote.h"

struct combined_cases {
    struct predictions predictions;
    struct known_terms terms;
    json_t *warnings;
    bool is_all_known;                  /* so the table has the known cases, since there are no others */
    size_t count, decided, wrong, thin; /* rows; the thin ones lack a quorum of ballots */
};

static enum status combine_cases_cast(struct importer *importer, struct combined_cases *cases) {
    struct lineup *lineup = &cases->predictions.lineup;
    cases->terms.hypotheses = cases->predictions.hypotheses;
    cases->terms.members = lineup->judges_count;
    cases->is_all_known = true;
    for (uint32_t j = 0; j < lineup->judges_count; j++) {
        struct lineup_judge *judge = &lineup->judges[j];
        const char *name = json_string_value(cases->predictions.names[j]);
        struct shift shift;
        if (!known_cast(&cases->terms, lineup, judge, name, cases->warnings))
            return known_refuse(importer, cases->warnings);
        shift_begin(lineup, judge, &shift);
        for (size_t at = 0; at < lineup->count; at++) {
            if (lineup->truths[at] >= 0 || judge->answers[at] == LINEUP_MISSING) continue;
            shift_add(&shift, lineup_guess(judge, at));
            cases->is_all_known = false;
        }
        known_warn_of_shift(&cases->terms, shift_find(&shift, lineup->classes, cases->terms.is_by_class), name,
                            cases->warnings);
        free(judge->gaps);
        judge->gaps = NULL;
    }
    return STATUS_OK;
}

static void combine_cases_put(struct combined_cases *cases, FILE *out) {
    const struct lineup *lineup = &cases->predictions.lineup;
    const uint32_t quorum = quorum_size(lineup->judges_count, THRESHOLD_DEFAULT);
    const struct dictionary_entry *subject = NULL;
    case_table_put_header(out);
    for (size_t at = 0; at < lineup->count; at++) {
        subject = dictionary_next(&cases->predictions.subjects, subject);
        if ((lineup->truths[at] >= 0) != cases->is_all_known) continue;
        struct case_row row = {.subject = dictionary_text(subject)};
        const struct conformal_ballot leader = lineup_leader(lineup, at, &row.ballots);
        const bool is_decided = leader.odds >= cases->terms.one_in;
        if (row.ballots == 0) continue;
        if (is_decided) row.outcome = vote_hypothesis(cases->terms.hypotheses, (uint32_t)leader.answer);
        row.one_in = leader.odds;
        case_table_put(out, &row);
        cases->count++;
        cases->decided += is_decided;
        cases->wrong += is_decided && leader.answer != lineup->truths[at];
        cases->thin += row.ballots < quorum;
    }
}

static int combine_cases_write(const struct invocation *invocation, struct combined_cases *cases) {
    const char *path = option_text(invocation, COMBINE_OUTPUT, NULL);
    char *text = NULL;
    size_t bytes = 0;
    FILE *out = path != NULL ? open_memstream(&text, &bytes) : stdout;
    CHECK(out != NULL);
    combine_cases_put(cases, out);
    if (path == NULL) return COMMAND_DONE;
    MUST(fclose(out));
    int code = confined_write(invocation, path, slice_of(text, bytes));
    free(text);
    return code;
}

static void combine_cases_sum_up(const struct importer *importer, const struct combined_cases *cases) {
    const struct known_terms *terms = &cases->terms;
    known_warn_of_base_rates(importer, terms, &cases->predictions.lineup, cases->warnings);
    if (cases->decided == 0)
        known_warn_of_no_verdict(terms, &cases->predictions.lineup, cases->is_all_known, cases->warnings);
    known_print_warnings(importer, cases->warnings, 0);
    if (cases->thin > 0)
        importer_note(
            importer,
            "cases that over a quarter of the models lack: %zu; a group would wait for more ballots on them",
            cases->thin);
    importer_note(importer, "%u model%s at 1 in %u%s: %zu of %zu cases decided", terms->members,
                  terms->members == 1 ? "" : "s", terms->one_in, terms->is_by_class ? " by class" : "",
                  cases->decided, cases->count);
    if (cases->is_all_known)
        importer_note(importer, "all answers are known, so each case was judged without its own; wrong verdicts: %zu",
                      cases->wrong);
}

int combine_cases(struct engine_run *run, struct input *first) {
    const struct invocation *invocation = run->invocation;
    uint64_t one_in;
    int code = option_number(invocation, COMBINE_ONE_IN, ONE_IN_MIN, ONE_IN_MAX, 0, &one_in);
    if (code != COMMAND_DONE) return code;
    struct combined_cases cases = {
        .predictions.hypotheses = evidence_list(option_text(invocation, COMBINE_HYPOTHESES, NULL), ','),
        .terms = {.one_in = (uint32_t)one_in, .is_by_class = option_given(invocation, COMBINE_BY_CLASS)},
        .warnings = json_array()};
    enum status status = predictions_load(&run->importer, invocation->arguments, invocation->arguments_count, first,
                                          option_text(invocation, COMBINE_ANSWERS, NULL), &cases.predictions);
    if (status == STATUS_OK) status = combine_cases_cast(&run->importer, &cases);
    code = status == STATUS_OK ? combine_cases_write(invocation, &cases) : engine_exit(run, status);
    if (code == COMMAND_DONE) combine_cases_sum_up(&run->importer, &cases);
    predictions_free(&cases.predictions);
    json_decref(cases.warnings);
    return code;
}
