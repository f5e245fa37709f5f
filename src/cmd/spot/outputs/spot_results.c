/* What a spot check leaves behind: its sheets, its table, its report and its summary. */
#include <stdlib.h>

#include "base/check.h"
#include "cmd/spot/spot_job.h"
#include "conformal/lottery.h"
#include "import/jury/known.h"
#include "publish/case_table.h"
#include "text/scan.h"
#include "text/stream.h"

/* What they would replace. */

static void spot_warn_of_redraw(struct spot_job *job, const char *path, struct slice old) {
    if (!spot_only_draws(job->run.invocation) || job->run.invocation->command->remote ||
        memmem(old.data, old.bytes, job->stamp, strlen(job->stamp)) != NULL)
        return;
    if (sample_is_stamped(old) || scan_prefix(&old, "subject,status,outcome,"))
        known_warn(
            job->warnings,
            "this replaces %s from an earlier draw. Drawing from the same cases until the result pleases voids the bound",
            path);
}

/* What can't be read may be a sample in a spreadsheet's own format. A report and a file of layouts are no sheets. */
enum status spot_spare_file(struct spot_job *job, const char *path, const char *option) {
    struct input old;
    path = spot_old_file(path);
    if (path == NULL) return STATUS_OK;
    const bool is_read = input_load(&job->run.importer, path, &old) == STATUS_OK && !old.is_workbook &&
                         memchr(old.text, '\0', old.bytes) == NULL;
    bool is_spared = !is_read;
    if (is_read) {
        struct slice text = slice_of(old.text, old.bytes);
        spot_warn_of_redraw(job, path, text);
        is_spared = !scan_prefix(&text, "<!doctype html>\n<html") && !scan_prefix(&text, "{\n  \"version\":") &&
                    sample_has_answers(old.text, old.bytes, &job->exhibits);
    }
    input_free(&old);
    return is_spared ? importer_fail(&job->run.importer, STATUS_CONFLICT,
                                     "%s %s answers, so it was not replaced; give %s another name", path,
                                     is_read ? "has" : "may have", option)
                     : STATUS_OK;
}

enum status spot_spare_answers(struct spot_job *job) {
    for (int file = 0; file < SPOT_FILE_SAMPLE; file++) {
        TRY(spot_spare_file(job, job->paths.of[file], spot_option_of(file)));
        /* An older table is held against the new one, once that is decided. A check that is yet to be opened has none. */
        if (file != SPOT_FILE_OUTPUT || spot_only_draws(job->run.invocation) || job->draw == NULL)
            TRY(spot_spare_labels(job, job->paths.of[file], spot_option_of(file), NULL));
    }
    return STATUS_OK;
}

/* Figures. */

const char *spot_name_batch(struct spot_job *job) {
    const char *const *values = job->run.invocation->values;
    const char *file = values[SPOT_OUTPUT] != NULL ? values[SPOT_OUTPUT] : values[SPOT_SAMPLE];
    if (values[SPOT_NAME] != NULL) return values[SPOT_NAME];
    if (job->group.json != NULL)
        (void)snprintf(job->name, sizeof job->name, "%s, spot check %lld", reply_text(job->group.json, "topic", ""),
                       reply_whole(job->group.json, "number"));
    else if (file != NULL && !options_is_url(file))
        return strrchr(file, '/') != NULL ? strrchr(file, '/') + 1 : file;
    else
        (void)snprintf(job->name, sizeof job->name, "draw %s", job->draw->stamp.seed);
    return job->name;
}

void spot_count_figures(struct spot_job *job) {
    const time_t now = time(NULL);
    struct tm date;
    (void)strftime(job->date, sizeof job->date, "%Y-%m-%d %H:%M UTC", gmtime_r(&now, &date));
    job->table = (struct credimus_spot_table){job->fates,
                                              &job->verdicts,
                                              &job->report,
                                              job->reviews,
                                              job->names.texts,
                                              job->notes.texts,
                                              json_array_size(job->notes.json)};
    figures_count(job->check, &job->table, job->stamp, &job->figures);
    job->figures.caption = (struct credimus_spot_caption){spot_name_batch(job), job->date};
    job->figures.remarks = job->group.remarks.texts;
    job->figures.remarks_count = json_array_size(job->group.remarks.json);
}

char *spot_render(struct spot_job *job, void (*put)(struct prose *prose, const struct figures *figures)) {
    const size_t members = job->votes.members_count, bytes = CREDIMUS_SPOT_TEXT_SIZE * (1 + members / MEMBERS_MAX);
    struct prose prose = {writer_of(malloc(bytes), bytes), put == figures_put_html};
    if (job->accuracies == NULL) job->accuracies = calloc(members, sizeof *job->accuracies);
    CHECK(prose.writer.data != NULL && job->accuracies != NULL);
    if (put != figures_put_warnings) figures_complete(&job->figures, job->accuracies);
    put(&prose, &job->figures);
    writer_put_u8(&prose.writer, 0);
    MUST(writer_status(&prose.writer));
    return (char *)prose.writer.data;
}

/* Files. */

static bool spot_is_reviewed(const struct spot_job *job, size_t row) {
    return job->reviews != NULL && job->reviews[row] != CREDIMUS_NO_ANSWER;
}

static bool spot_awaits_review(const struct spot_job *job, size_t row) {
    return spot_is_undecided(job, row) && !spot_is_reviewed(job, row);
}

static void spot_put_verdicts(FILE *out, const struct spot_job *job) {
    case_table_put_header(out);
    for (size_t at = 0; at < job->votes.rows; at++) {
        const bool is_reviewed = spot_is_reviewed(job, at);
        const int8_t answer = spot_label(job, at);
        const struct case_row row = {
            lottery_subject(&job->votes, at),         slice_of_text(answer >= 0 ? job->votes.classes[answer] : ""),
            is_reviewed ? 0 : job->verdicts.odds[at], job->draw->ballots[at],
            job->fates[at] == CREDIMUS_SPOT_CHECKED,  is_reviewed};
        if (job->fates[at] != CREDIMUS_SPOT_LEFT_OUT) case_table_put(out, &row);
    }
}

/* The page writes its sheets after each answer, so they have no exhibits, and its reviews have no blank rows. */
static void spot_put_sheet(FILE *out, const struct spot_job *job, enum spot_file file) {
    const bool is_sample = file == SPOT_FILE_OUTPUT || file == SPOT_FILE_SAMPLE;
    uint32_t count = job->draw->stamp.size;
    uint32_t *rows =
        is_sample ? NULL
                  : spot_list_rows(job, file == SPOT_FILE_REVIEW ? spot_is_reviewed : spot_awaits_review, &count);
    const struct sample_cases cases = spot_cases(job, is_sample ? job->draw->sample : rows, count);
    const char **words = calloc((size_t)count + 1, sizeof *words);
    CHECK(words != NULL);
    for (uint32_t i = 0; i < count && file >= SPOT_FILE_SAMPLE; i++) {
        const int8_t *truth = is_sample ? &job->checked.truths[i] : &job->reviews[rows[i]];
        words[i] = *truth >= 0 ? job->votes.classes[*truth] : is_sample ? job->checked.strangers[i] : SPOT_NO_CLASS;
    }
    sample_write(out, &cases, !is_sample, file >= SPOT_FILE_SAMPLE ? NULL : &job->exhibits, words);
    free(words);
    free(rows);
}

int spot_write(struct spot_job *job, enum spot_file file) {
    char *text = NULL;
    size_t bytes = 0;
    FILE *out = job->paths.of[file] != NULL ? stream_open(&text, &bytes) : stdout;
    if (file == SPOT_FILE_REPORT) {
        char *html = spot_render(job, figures_put_html);
        (void)fputs(html, out);
        free(html);
    } else if (file == SPOT_FILE_OUTPUT && job->fates != NULL) {
        spot_put_verdicts(out, job);
    } else {
        spot_put_sheet(out, job, file);
    }
    if (job->paths.of[file] == NULL) return fflush(out) == 0 ? COMMAND_DONE : COMMAND_REFUSED;
    MUST(fclose(out));
    const int code = spot_parent_write(file, slice_of(text, bytes), job->why);
    free(text);
    return code;
}

static int spot_write_extras(struct spot_job *job) {
    int code = job->paths.of[SPOT_FILE_REPORT] != NULL ? spot_write(job, SPOT_FILE_REPORT) : COMMAND_DONE;
    if (code == COMMAND_DONE && job->paths.of[SPOT_FILE_TO_REVIEW] != NULL)
        code = spot_write(job, SPOT_FILE_TO_REVIEW);
    return code;
}

int spot_write_results(struct spot_job *job) {
    spot_count_figures(job);
    const int code = spot_write_extras(job);
    return code == COMMAND_DONE ? spot_write(job, SPOT_FILE_OUTPUT) : code;
}

int spot_conclude(struct spot_job *job) {
    const struct invocation *invocation = job->run.invocation;
    const bool has_path = job->paths.of[SPOT_FILE_OUTPUT] != NULL;
    json_t *report = (job->fates != NULL ? spot_report_verdicts : spot_report_draw)(job);
    int code = spot_write_extras(job);
    predictions_free(&job->predictions); /* to make room for the table; the report keeps the classes */
    job->predictions = (struct predictions){0};
    const bool prints_table = !has_path && !invocation->json && job->numbers == NULL;
    if (code == COMMAND_DONE && (has_path || prints_table)) code = spot_write(job, SPOT_FILE_OUTPUT);
    if (code == COMMAND_DONE && invocation->json) {
        command_print_kept_json(report, JSON_REAL_PRECISION(6));
    } else if (code == COMMAND_DONE) {
        known_print_warnings(&job->run.importer, job->warnings, 0);
        (job->fates != NULL ? spot_view_verdicts : spot_view_draw)(prints_table ? stderr : stdout, report);
    }
    json_decref(report);
    return code;
}
