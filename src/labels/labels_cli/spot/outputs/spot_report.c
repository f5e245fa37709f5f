/* A table of verdicts does not say what it promises, or why it has so few. These are a spot check's reports, as --json prints them. */
#include <stdlib.h>

#include "base/check.h"
#include "cli/options.h"
#include "conformal/lottery.h"
#include "fit/odds_trial.h"
#include "jury/known.h"
#include "labels_cli/spot/outputs/spot_outputs.h"
#include "reader/layout/layouts.h"
#include "text/scan.h"
#include "text/shown.h"

/* Classes that a warning names. */
enum { SPOT_NAMED_MAX = 3 };

/* The draw. */

/* With one witness, a member's own subjects are cases. Unless it is alone, the ids may not match, or it may pad the table. */
static void spot_warn_of_lone_cases(struct spot_outputs *outputs) {
    size_t lone = 0;
    if (outputs->sample->draw->stamp.witnesses > 1 || outputs->votes->all.members_count == 1) return;
    for (size_t at = 0; at < outputs->votes->all.rows; at++) lone += outputs->sample->draw->ballots[at] == 1;
    if (lone > 0)
        known_warn(
            outputs->session->warnings,
            "cases that only one member names: %zu. The bound counts them too, unless you draw with --witnesses 2. Check that all files have the same ids",
            lone);
}

/* By class, one member's stray word is a class that no sample can rule out. */
static void spot_warn_of_stray_classes(struct spot_outputs *outputs) {
    const struct credimus_votes *votes = &outputs->votes->all;
    uint64_t *said = calloc(votes->members_count, sizeof *said); /* a bit for each class */
    CHECK(said != NULL);
    for (size_t row = 0; row < votes->rows; row++) {
        struct crowd_ballot room[MEMBERS_MAX];
        const struct crowd_row its = crowd_row(votes, outputs->votes->crowd, row, room);
        for (const struct crowd_ballot *ballot = its.ballots; ballot < its.ballots + its.count; ballot++)
            if (ballot->answer >= 0) said[ballot->member] |= UINT64_C(1) << ballot->answer;
    }
    for (uint32_t c = 0, named = 0; c < votes->classes_count && named < SPOT_NAMED_MAX; c++) {
        uint32_t voters = 0;
        for (uint32_t m = 0; m < votes->members_count; m++) voters += said[m] >> c & 1;
        if (2 * voters > votes->members_count || (voters > 1 && voters >= outputs->sample->draw->stamp.witnesses))
            continue;
        named++;
        known_warn(
            outputs->session->warnings,
            "%u of %u members ever answer \"%s\". If it is never true, --by-class decides nothing: draw with the real classes as --hypotheses, and --map WORD=skip",
            voters, votes->members_count, outputs->votes->classes[c]);
    }
    free(said);
}

/* The number of witnesses is part of the draw, so afterwards it would be too late to say this. */
static void spot_warn_of_backing(struct spot_outputs *outputs) {
    const struct credimus_spot_outlook *outlook = &outputs->sample->outlook;
    char remedy[256] =
        "The members abstain on the others. If a word that abstains is a class, name all classes with --hypotheses";
    if (2 * outlook->backed >= outlook->cases) return;
    if (outlook->fewer_witnesses > 0)
        (void)snprintf(
            remedy, sizeof remedy,
            "With --witnesses %u, up to %u could be, but fewer members could then force a verdict. If you want that, draw again before anybody answers%s",
            outlook->fewer_witnesses, outlook->backed_by_fewer,
            spot_has_page(outputs->session) ? ", with another -o" : "");
    known_warn(
        outputs->session->warnings,
        "at most %u of %u cases (%.1f %%) can be decided, since a verdict needs the votes of %u or more members. %s",
        outlook->backed, outlook->cases, 100 * figures_ratio(outlook->backed, outlook->cases),
        outputs->sample->draw->stamp.witnesses, remedy);
}

static json_t *spot_report_begin(struct spot_outputs *outputs) {
    const struct credimus_draw *draw = outputs->sample->draw;
    const size_t left_out = outputs->votes->numbers != NULL ? 0 : outputs->votes->all.rows - draw->cases;
    struct slice output = slice_of_text(option_text(outputs->session->run.invocation, SPOT_OUTPUT, ""));
    if (scan_suffix(&output, ".html"))
        known_warn(outputs->session->warnings, "-o writes a table in CSV; for a report in HTML, give --report FILE");
    if (left_out > 0 && draw->stamp.witnesses == 1)
        known_warn(outputs->session->warnings, "subjects that are left out, since no member names them: %zu",
                   left_out);
    else if (left_out > 0)
        known_warn(outputs->session->warnings,
                   "subjects that are left out, since fewer than %u members name them (--witnesses): %zu",
                   draw->stamp.witnesses, left_out);
    if (outputs->votes->numbers == NULL) spot_warn_of_lone_cases(outputs);
    if (outputs->sample->terms.is_by_class && outputs->votes->numbers == NULL) spot_warn_of_stray_classes(outputs);
    if (option_given(outputs->session->run.invocation, SPOT_SEED))
        known_warn(
            outputs->session->warnings,
            "--seed is only for repeating a draw. If a member could guess it before voting, the bound is void");
    const struct layouts *layouts = outputs->session->run.importer.layouts;
    return json_pack("{s:I, s:I, s:O, s:i, s:s, s:s, s:O, s:O*, s:o*, s:O*, s:O*}", "cases", (json_int_t)draw->cases,
                     "left_out", (json_int_t)left_out, "classes", outputs->votes->predictions.hypotheses, "witnesses",
                     (int)draw->stamp.witnesses, "seed", draw->stamp.seed, "draw", outputs->sample->stamp, "warnings",
                     outputs->session->warnings, "abstentions", layouts->abstentions, "reading",
                     layouts->classes != NULL ? layouts_report(layouts, &outputs->session->run.importer.guide) : NULL,
                     "spot_check", outputs->group->json, "remarks", outputs->group->remarks.json);
}

static void spot_put_word(struct text *line, const char *option, const char *text) {
    char *word = shown_word(text);
    if (option != NULL) text_format(line, " --%s", option);
    text_format(line, "%s%s", text[0] != '-' || text[1] == '\0' ? " " : option != NULL ? "=" : " ./", word);
    free(word);
}

/* The second step must read the files as the first did. */
static json_t *spot_next_command(const struct spot_outputs *outputs) {
    const struct invocation *invocation = outputs->session->run.invocation;
    const struct option_spec *specs = invocation->command->options;
    struct text line = {0};
    text_put_text(&line, "credimus spot-check");
    for (uint32_t i = 0; i < invocation->arguments_count; i++)
        spot_put_word(&line, NULL, options_is_url(invocation->arguments[i]) ? "URL" : invocation->arguments[i]);
    for (uint32_t option = SPOT_CONFIDENCE; specs[option].name != NULL; option++) {
        const size_t before = line.bytes;
        if (option == SPOT_SAVE_LAYOUT) continue;
        for (uint32_t i = 0; i < invocation->repeats_count; i++)
            if (invocation->repeats[i].option == option)
                spot_put_word(&line, specs[option].name, invocation->repeats[i].value);
        if (line.bytes > before || !option_given(invocation, option)) continue;
        if (specs[option].value == NULL)
            text_format(&line, " --%s", specs[option].name);
        else
            spot_put_word(&line, specs[option].name, invocation->values[option]);
    }
    spot_put_word(&line, "sample", invocation->values[SPOT_OUTPUT]);
    if (option_given(invocation, SPOT_SHOW) && strstr(invocation->values[SPOT_OUTPUT], "rest.csv") == NULL)
        spot_put_word(&line, "to-review", "rest.csv");
    if (invocation->token != NULL) spot_put_word(&line, "token", invocation->token);
    if (invocation->ca != NULL) spot_put_word(&line, "ca", invocation->ca);
    if (outputs->votes->numbers == NULL) text_format(&line, " --one-in %u", outputs->sample->terms.one_in);
    text_format(&line, " -o %s",
                strstr(invocation->values[SPOT_OUTPUT], "verdicts.csv") != NULL ? "decided.csv" : "verdicts.csv");
    json_t *command = json_stringn(line.data, line.bytes);
    text_free(&line);
    return command;
}

json_t *spot_report_draw(struct spot_outputs *outputs) {
    const struct credimus_draw *draw = outputs->sample->draw;
    const uint32_t confidence = outputs->sample->terms.confidence > 0 ? outputs->sample->terms.confidence : 95;
    json_t *report = spot_report_begin(outputs);
    spot_warn_of_backing(outputs);
    if (outputs->sample->outlook.cases > 0)
        MUST(json_object_set_new(report, "backed", json_integer(outputs->sample->outlook.backed)));
    if (outputs->sample->exhibits.count == 0 &&
        slice_equal(lottery_subject(&outputs->votes->all, 0), slice_of_text("row 1")))
        known_warn(outputs->session->warnings,
                   "\"row 1\" is the first case. Under a heading, a spreadsheet shows that as its row 2");
    if (outputs->sample->terms.is_by_class)
        known_warn(
            outputs->session->warnings,
            "by class, 1 in %u takes about %u drawn cases of the rarest class, and several times that to decide much",
            outputs->sample->terms.one_in, 2 * outputs->sample->terms.one_in);
    MUST(json_object_update_new(
        report,
        json_pack("{s:i, s:o, s:{s:i, s:i, s:i}, s:o}", "drawn", (int)draw->stamp.size, "sample",
                  command_json_text(outputs->session->run.invocation->values[SPOT_OUTPUT]), "reach", "on_average",
                  (int)credimus_spot_reach(draw->cases, draw->stamp.size, 0), "confidence", (int)confidence,
                  "with_confidence", (int)credimus_spot_reach(draw->cases, draw->stamp.size, confidence), "next",
                  spot_next_command(outputs))));
    return report;
}

/* Verdicts. */

static void spot_suggest_odds(const struct spot_outputs *outputs, size_t unchecked, json_t *reasons) {
    for (uint32_t rung = ODDS_RUNGS; rung-- > 0;) {
        const uint32_t one_in = odds_ladder(rung);
        size_t decided = 0;
        for (size_t at = 0; at < outputs->votes->all.rows && one_in < outputs->sample->terms.one_in; at++)
            decided += outputs->table->verdicts.odds[at] >= one_in;
        if (decided <= outputs->table->report.rows[CREDIMUS_SPOT_DECIDED] + unchecked / 10) continue;
        known_warn(reasons, "--one-in %u could decide %.0f %%.", one_in, 100.0 * (double)decided / (double)unchecked);
        return;
    }
}

/* Empty unless most cases are undecided. A cause is named if it holds back a quarter of them. */
static json_t *spot_find_reasons(const struct spot_outputs *outputs) {
    const struct credimus_spot_report *report = &outputs->table->report;
    const uint32_t size = outputs->sample->draw->stamp.size, unsure = report->rows[CREDIMUS_SPOT_UNSURE],
                   unbacked = report->rows[CREDIMUS_SPOT_UNBACKED];
    const uint64_t one_in = outputs->sample->terms.one_in;
    json_t *reasons = json_array();
    uint32_t lacking = 0;
    if (outputs->figures.undecided <= report->rows[CREDIMUS_SPOT_DECIDED]) return reasons;
    if (unbacked > unsure / 3)
        known_warn(reasons, "In %u cases, no one class leads with the votes of %u or more members (--witnesses).",
                   unbacked, outputs->sample->draw->stamp.witnesses);
    if (unsure <= unbacked / 3) return reasons;
    for (uint32_t i = 0; i < size; i++) lacking += outputs->answers->checked.truths[i] < 0;
    if (2 * one_in * lacking >= size)
        known_warn(reasons,
                   "Blank and unknown answers are %.0f %% of the sample, and use up the mistakes that are allowed.",
                   100.0 * lacking / size);
    if (outputs->sample->terms.is_by_class && report->rarest_tested + 1 < one_in)
        known_warn(reasons, "The sample's second half has %u of class \"%s\", and it takes %u to rule a class out.",
                   report->rarest_tested, outputs->votes->classes[report->rarest], outputs->sample->terms.one_in - 1);
    else
        known_warn(
            reasons,
            "The members together missed %u of the %u cases in the sample's second half, also some of which they were sure.",
            report->mistakes, report->tested);
    if (credimus_spot_reach(outputs->sample->draw->cases, size, outputs->sample->terms.confidence) < 3 * one_in)
        known_warn(reasons, "The sample is small for these odds. Draw more from the next batch.");
    if (outputs->votes->numbers == NULL) spot_suggest_odds(outputs, outputs->sample->draw->cases - size, reasons);
    return reasons;
}

/* The heaviest first. */
static json_t *spot_list_members(const struct spot_outputs *outputs) {
    const struct credimus_spot_member *all = outputs->table->check->ret_members;
    json_t *members = json_array();
    double *weights = calloc(outputs->votes->all.members_count, sizeof *weights);
    CHECK(weights != NULL);
    for (uint32_t m = 0; m < outputs->votes->all.members_count; m++) {
        size_t place = 0;
        weights[m] = spot_has_proof(outputs->votes, m) ? 0 : all[m].weight;
        for (uint32_t before = 0; before < m; before++) place += weights[before] >= weights[m];
        MUST(json_array_insert_new(members, place,
                                   json_pack("{s:o, s:f, s:i, s:i}", "member",
                                             json_incref(json_array_get(outputs->votes->names.json, m)), "weight",
                                             weights[m], "votes", (int)all[m].votes, "right", (int)all[m].right)));
    }
    free(weights);
    return members;
}

static json_t *spot_parse_figures(struct spot_outputs *outputs,
                                  void (*put)(struct prose *prose, const struct figures *figures)) {
    char *text = spot_render(outputs, put);
    json_t *json = json_loads(text, 0, NULL);
    CHECK(json != NULL);
    free(text);
    return json;
}

static void spot_report_figures(struct spot_outputs *outputs, json_t *report) {
    const struct figures *figures = &outputs->figures;
    const char *rest = outputs->session->paths.of[SPOT_FILE_TO_REVIEW];
    json_t *warnings = spot_parse_figures(outputs, figures_put_warnings);
    MUST(json_array_extend(outputs->session->warnings, warnings));
    json_decref(warnings);
    MUST(json_object_set_new(report, "table",
                             json_pack("{s:i, s:i, s:f}", "no_class", (int)figures->classless, "wrong_at_most",
                                       (int)figures_most_wrong(figures), "finished_accuracy_at_least",
                                       figures_down(figures_finished_accuracy(figures), 1e6))));
    MUST(json_object_update_new(
        report,
        json_pack("{s:i, s:I, s:o*, s:o*}", "reviewed", (int)figures->reviewed, "passed_over",
                  (json_int_t)(outputs->answers->passed_over + outputs->table->passed_over), "to_review",
                  rest != NULL ? command_json_text(rest) : NULL, "figures",
                  outputs->session->run.invocation->json ? spot_parse_figures(outputs, figures_put_json) : NULL)));
}

json_t *spot_report_verdicts(struct spot_outputs *outputs) {
    spot_count_figures(outputs);
    const struct credimus_spot_report *found = &outputs->table->report;
    json_t *report = spot_report_begin(outputs);
    MUST(json_object_update_new(
        report,
        json_pack("{s:i, s:i, s:i, s:i, s:b, s:o?, s:{s:i, s:i}}", "checked", (int)found->rows[CREDIMUS_SPOT_CHECKED],
                  "decided", (int)outputs->figures.decided, "undecided", (int)outputs->figures.undecided, "one_in",
                  (int)outputs->sample->terms.one_in, "by_class", outputs->sample->terms.is_by_class, "confidence",
                  outputs->sample->terms.confidence > 0 ? json_integer(outputs->sample->terms.confidence) : NULL,
                  "upper_limit", "wrong", (int)found->wrong_at_most, "confidence", (int)found->confidence)));
    MUST(json_object_update_new(
        report, json_pack("{s:o, s:o, s:o, s:o}", "blank", spot_list_lacking(outputs->answers, false, NULL),
                          "unknown", spot_list_lacking(outputs->answers, true, NULL), "members",
                          spot_list_members(outputs), "reasons", spot_find_reasons(outputs))));
    spot_report_figures(outputs, report);
    if (outputs->votes->minutes.jury != NULL)
        MUST(json_object_set_new(report, "jury", spot_judge_jury(outputs->answers)));
    return report;
}
