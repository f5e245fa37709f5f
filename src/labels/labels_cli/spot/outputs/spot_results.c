/* What a spot check leaves behind: its sheets, its table, its report and its summary. */
#include <stdlib.h>

#include "base/check.h"
#include "conformal/lottery.h"
#include "jury/known.h"
#include "labels_cli/spot/outputs/spot_outputs.h"
#include "publish/case_table.h"
#include "text/stream.h"

static bool spot_is_reviewed(const struct spot_table *table, size_t row) {
    return table->reviews != NULL && table->reviews[row] != CREDIMUS_NO_ANSWER;
}

static bool spot_awaits_review(const struct spot_table *table, size_t row) {
    return spot_is_undecided(table, row) && !spot_is_reviewed(table, row);
}

static void spot_put_verdicts(FILE *out, const struct spot_outputs *outputs) {
    case_table_put_header(out);
    for (size_t at = 0; at < outputs->votes->all.rows; at++) {
        const bool is_reviewed = spot_is_reviewed(outputs->table, at);
        const int8_t answer = spot_label(outputs->table, at);
        const struct case_row row = {lottery_subject(&outputs->votes->all, at),
                                     slice_of_text(answer >= 0 ? outputs->votes->all.classes[answer] : ""),
                                     is_reviewed ? 0 : outputs->table->verdicts.odds[at],
                                     outputs->sample->draw->ballots[at],
                                     outputs->table->fates[at] == CREDIMUS_SPOT_CHECKED,
                                     is_reviewed,
                                     NULL};
        if (outputs->table->fates[at] != CREDIMUS_SPOT_LEFT_OUT) case_table_put(out, &row);
    }
}

/* The page writes its sheets after each answer, so they have no exhibits, and its reviews have no blank rows. */
static void spot_put_sheet(FILE *out, const struct spot_outputs *outputs, enum spot_file file) {
    const bool is_sample = file == SPOT_FILE_OUTPUT || file == SPOT_FILE_SAMPLE;
    uint32_t count = outputs->sample->draw->stamp.size;
    uint32_t *rows = is_sample
                         ? NULL
                         : spot_list_rows(outputs->table,
                                          file == SPOT_FILE_REVIEW ? spot_is_reviewed : spot_awaits_review, &count);
    const struct sample_cases cases =
        spot_cases(outputs->sample, is_sample ? outputs->sample->draw->sample : rows, count);
    const char **words = calloc((size_t)count + 1, sizeof *words);
    CHECK(words != NULL);
    for (uint32_t i = 0; i < count && file >= SPOT_FILE_SAMPLE; i++) {
        const int8_t *truth = is_sample ? &outputs->answers->checked.truths[i] : &outputs->table->reviews[rows[i]];
        words[i] = *truth >= 0 ? outputs->votes->all.classes[*truth]
                   : is_sample ? outputs->answers->checked.strangers[i]
                               : SPOT_NO_CLASS;
    }
    sample_write(out, &cases, !is_sample, file >= SPOT_FILE_SAMPLE ? NULL : &outputs->sample->exhibits, words);
    free(words);
    free(rows);
}

int spot_write(struct spot_outputs *outputs, enum spot_file file) {
    char *text = NULL;
    size_t bytes = 0;
    FILE *out = outputs->session->paths.of[file] != NULL ? stream_open(&text, &bytes) : stdout;
    if (file == SPOT_FILE_REPORT) {
        char *html = spot_render(outputs, figures_put_html);
        (void)fputs(html, out);
        free(html);
    } else if (file == SPOT_FILE_OUTPUT && outputs->table->fates != NULL) {
        spot_put_verdicts(out, outputs);
    } else {
        spot_put_sheet(out, outputs, file);
    }
    if (outputs->session->paths.of[file] == NULL) return fflush(out) == 0 ? COMMAND_DONE : COMMAND_REFUSED;
    MUST(fclose(out));
    const int code = spot_parent_write(file, slice_of(text, bytes), outputs->session->why);
    free(text);
    return code;
}

static int spot_write_extras(struct spot_outputs *outputs) {
    int code =
        outputs->session->paths.of[SPOT_FILE_REPORT] != NULL ? spot_write(outputs, SPOT_FILE_REPORT) : COMMAND_DONE;
    if (code == COMMAND_DONE && outputs->session->paths.of[SPOT_FILE_TO_REVIEW] != NULL)
        code = spot_write(outputs, SPOT_FILE_TO_REVIEW);
    return code;
}

int spot_write_results(struct spot_outputs *outputs) {
    spot_count_figures(outputs);
    int code = spot_write_extras(outputs);
    if (code == COMMAND_DONE) code = spot_save_written(outputs->table);
    return code == COMMAND_DONE ? spot_write(outputs, SPOT_FILE_OUTPUT) : code;
}

int spot_conclude(struct spot_outputs *outputs, struct predictions *spent) {
    const struct invocation *invocation = outputs->session->run.invocation;
    const bool has_path = outputs->session->paths.of[SPOT_FILE_OUTPUT] != NULL;
    json_t *report = (outputs->table->fates != NULL ? spot_report_verdicts : spot_report_draw)(outputs);
    int code = spot_write_extras(outputs);
    if (code == COMMAND_DONE) code = spot_save_written(outputs->table);
    predictions_free(spent); /* to make room for the table; the report keeps the classes */
    *spent = (struct predictions){0};
    const bool prints_table = !has_path && !invocation->json && outputs->votes->numbers == NULL;
    if (code == COMMAND_DONE && (has_path || prints_table)) code = spot_write(outputs, SPOT_FILE_OUTPUT);
    if (code == COMMAND_DONE && invocation->json) {
        command_print_kept_json(report, JSON_REAL_PRECISION(6));
    } else if (code == COMMAND_DONE) {
        known_print_warnings(&outputs->session->run.importer, outputs->session->warnings, 0);
        (outputs->table->fates != NULL ? spot_view_verdicts : spot_view_draw)(prints_table ? stderr : stdout, report);
    }
    json_decref(report);
    return code;
}
