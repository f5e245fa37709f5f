/* What the checker's page (web/checker.js) may see and do: first the sample, then the result, then the undecided cases.
 *
 * Invariants: an answer counts only once it is on disk. Nothing of the votes leaves before the sample's closing is on disk, and after
 * that the sample never changes, since answers that lean towards the result would void the bound. */
#include <stdlib.h>
#include <unistd.h>

#include "base/check.h"
#include "base/num.h"
#include "cmd/spot/spot_job.h"
#include "conformal/lottery.h"
#include "import/jury/known.h"
#include "text/scan.h"

/* An answer is a class, or one of these. */
enum { DESK_BLANK = CREDIMUS_NO_ANSWER, DESK_NO_CLASS = -2 };
enum { DESK_NEARBY = 11, DESK_EXCERPT_BYTES = 120 };

/* Its pile is the sample until there is a result, and then the undecided cases. */
struct spot_desk {
    struct spot_job *job;
    uint32_t *undecided; /* NULL without a result */
    uint32_t count;      /* of the pile */
    bool is_closed, is_written, has_ended;
};

static uint32_t desk_row(const struct spot_desk *desk, uint32_t place) {
    return (desk->undecided != NULL ? desk->undecided : desk->job->draw->sample)[place];
}

static struct slice desk_subject(const struct spot_desk *desk, uint32_t place) {
    return lottery_subject(&desk->job->votes, desk_row(desk, place));
}

static const char *desk_stage(const struct spot_desk *desk) { return desk->undecided != NULL ? "review" : "sample"; }

static bool desk_needs_classes(const struct spot_desk *desk) {
    return desk->undecided != NULL || desk->job->terms.is_by_class;
}

static int desk_answer_at(const struct spot_desk *desk, uint32_t place) {
    const struct spot_job *job = desk->job;
    if (desk->undecided != NULL) return job->reviews[desk->undecided[place]];
    return job->checked.strangers[place] != NULL && !desk_needs_classes(desk) ? DESK_NO_CLASS
                                                                              : job->checked.truths[place];
}

/* The first blank from there on, going round; `count` if there is none. */
static uint32_t desk_find_blank(const struct spot_desk *desk, uint32_t from) {
    for (uint32_t i = 0; i < desk->count; i++)
        if (desk_answer_at(desk, (from + i) % desk->count) == DESK_BLANK) return (from + i) % desk->count;
    return desk->count;
}

static uint32_t desk_count_answers(const struct spot_desk *desk) {
    uint32_t answers = 0;
    for (uint32_t place = 0; place < desk->count; place++) answers += desk_answer_at(desk, place) != DESK_BLANK;
    return answers;
}

/* What the page sees. */

static json_t *desk_show_case(const struct spot_desk *desk, uint32_t place) {
    const struct spot_job *job = desk->job;
    const struct slice subject = desk_subject(desk, place);
    json_t *cells = json_array();
    for (uint32_t column = 0; column < job->exhibits.count; column++) {
        const char *text = exhibits_cell(&job->exhibits, subject, column);
        MUST(json_array_append_new(
            cells, json_pack("{s:s, s:s, s:o*}", "name", job->exhibits.names[column], "text", text, "image",
                             exhibits_is_image(text) ? json_sprintf("image/%s/%u/%u", desk_stage(desk), place, column)
                                                     : NULL)));
    }
    return json_pack("{s:s%, s:o*, s:i, s:o}", "subject", (const char *)subject.data, subject.bytes, "number",
                     job->numbers != NULL ? json_integer((json_int_t)job->numbers[desk_row(desk, place)]) : NULL,
                     "answer", desk_answer_at(desk, place), "cells", cells);
}

/* The start of its longest text, or else its subject. */
static struct slice desk_excerpt(const struct spot_desk *desk, uint32_t place) {
    struct slice longest = {0};
    for (uint32_t column = 0; column < desk->job->exhibits.count; column++) {
        const char *text = exhibits_cell(&desk->job->exhibits, desk_subject(desk, place), column);
        if (strlen(text) > longest.bytes && !exhibits_is_image(text)) longest = slice_of_text(text);
    }
    if (longest.bytes == 0) return desk_subject(desk, place);
    longest.bytes = num_min_size(longest.bytes, DESK_EXCERPT_BYTES);
    while ((longest.data[longest.bytes] & 0xc0) == 0x80) longest.bytes--;
    return longest;
}

static json_t *desk_list_nearby(const struct spot_desk *desk, uint32_t place) {
    const uint32_t end = (uint32_t)num_min_size(desk->count, place + 3 > DESK_NEARBY ? place + 3 : DESK_NEARBY);
    json_t *nearby = json_array();
    for (uint32_t at = end > DESK_NEARBY ? end - DESK_NEARBY : 0; at < end; at++) {
        const struct slice text = desk_excerpt(desk, at);
        MUST(json_array_append_new(nearby,
                                   json_pack("{s:i, s:s%, s:i}", "place", (int)at, "text", (const char *)text.data,
                                             text.bytes, "answer", desk_answer_at(desk, at))));
    }
    return nearby;
}

static void desk_reply(const struct spot_desk *desk, uint32_t place) {
    const struct spot_job *job = desk->job;
    const char *const *paths = job->paths.of;
    json_t *view = json_pack(
        "{s:s, s:O, s:i, s:i, s:i, s:o?, s:o, s:b, s:b, s:b, s:b, s:o}", "stage", desk_stage(desk), "classes",
        job->predictions.hypotheses, "count", (int)desk->count, "answered", (int)desk_count_answers(desk), "place",
        (int)place, "case", place < desk->count ? desk_show_case(desk, place) : NULL, "nearby",
        desk_list_nearby(desk, place), "needs_classes", desk_needs_classes(desk), "for_group", job->numbers != NULL,
        "written", desk->is_written, "ended", desk->has_ended, "error", command_json_text(job->why));
    MUST(json_object_update_new(
        view,
        json_pack("{s:o, s:o, s:o?}", "table", command_json_text(paths[SPOT_FILE_OUTPUT]), "sheet",
                  command_json_text(paths[desk->undecided != NULL ? SPOT_FILE_REVIEW : SPOT_FILE_SAMPLE]), "report",
                  paths[SPOT_FILE_REPORT] != NULL ? command_json_text(paths[SPOT_FILE_REPORT]) : NULL)));
    char *text = json_dumps(view, JSON_COMPACT);
    spot_parent_reply(SPOT_REPLY_JSON, slice_of_text(text));
    free(text);
    json_decref(view);
}

/* `path` is STAGE/PLACE/COLUMN. */
static void desk_reply_image(const struct spot_desk *desk, char *path) {
    uint64_t place, column;
    if (strcmp(strsep(&path, "/"), desk_stage(desk)) != 0 || path == NULL) return;
    if (options_number(strsep(&path, "/"), 0, UINT32_MAX, &place) != STATUS_OK || place >= desk->count ||
        path == NULL)
        return;
    if (options_number(path, 0, EXHIBITS_COLUMNS_MAX, &column) != STATUS_OK) return;
    const char *cell = exhibits_cell(&desk->job->exhibits, desk_subject(desk, (uint32_t)place), (uint32_t)column);
    if (exhibits_is_image(cell)) spot_parent_reply(SPOT_REPLY_IMAGE, slice_of_text(cell));
}

/* What the page does. A failure is in the job's `why`. */

static bool desk_refuse(const struct spot_desk *desk, const char *why) {
    (void)snprintf(desk->job->why, sizeof desk->job->why, "%.*s", SPOT_WHY_BYTES - 1, why);
    return false;
}

static bool desk_save_answer(struct spot_desk *desk, uint32_t place, int answer) {
    struct spot_job *job = desk->job;
    const bool is_review = desk->undecided != NULL;
    char *none = NULL, **word = is_review ? &none : &job->checked.strangers[place], *old_word = *word;
    int8_t *truth = is_review ? &job->reviews[desk->undecided[place]] : &job->checked.truths[place];
    const int8_t old_truth = *truth;
    *truth = (int8_t)(answer >= 0 ? answer : CREDIMUS_NO_ANSWER);
    *word = answer == DESK_NO_CLASS && !is_review ? strdup(SPOT_NO_CLASS) : NULL;
    if (spot_write(job, is_review ? SPOT_FILE_REVIEW : SPOT_FILE_SAMPLE) != COMMAND_DONE) {
        free(*word);
        *word = old_word;
        *truth = old_truth;
        return false;
    }
    free(old_word);
    desk->is_written = false;
    return true;
}

/* An answer names its case, and the answer that the tab has shown there, so that no tab undoes another's work unseen. */
static bool desk_take_answer(struct spot_desk *desk, json_t *call, uint32_t place) {
    const char *stage, *subject;
    json_int_t was, answer;
    if (json_unpack(call, "{s:s, s:s, s:I, s:I}", "stage", &stage, "subject", &subject, "was", &was, "answer",
                    &answer) != 0)
        return desk_refuse(desk, "this is no answer");
    if (desk->is_closed && strcmp(stage, "sample") == 0)
        return desk_refuse(desk, "the sample is closed, so its answers can't be changed");
    if (strcmp(stage, desk_stage(desk)) != 0 || place >= desk->count || reply_whole(call, "place") != place ||
        !slice_equal(desk_subject(desk, place), slice_of_text(subject)))
        return desk_refuse(desk, "it was meant for another case");
    if (answer < (desk_needs_classes(desk) ? DESK_BLANK : DESK_NO_CLASS) || answer >= desk->job->votes.classes_count)
        return desk_refuse(desk, "it is none of the classes");
    if (desk_answer_at(desk, place) == answer) return true;
    if (desk_answer_at(desk, place) != was)
        return desk_refuse(desk, "another tab has answered this case meanwhile. Answer again to change that");
    return desk_save_answer(desk, place, (int)answer);
}

static void desk_write_results(struct spot_desk *desk) {
    if (desk->undecided != NULL && !desk->is_written)
        desk->is_written = spot_write_results(desk->job) == COMMAND_DONE;
}

static enum status desk_decide(struct spot_desk *desk) {
    TRY(spot_decide_table(desk->job));
    desk->undecided = spot_list_rows(desk->job, spot_is_undecided, &desk->count);
    return STATUS_OK;
}

static bool desk_close(struct spot_desk *desk) {
    uint32_t classes = 0;
    if (desk->undecided != NULL) return true;
    for (uint32_t place = 0; place < desk->count; place++) classes += desk_answer_at(desk, place) >= 0;
    if (desk_count_answers(desk) < desk->count) return desk_refuse(desk, "the sample is unfinished");
    if (classes == 0) return desk_refuse(desk, "no case of the sample has one of the classes");
    if (!desk->is_closed && spot_write(desk->job, SPOT_FILE_REVIEW) != COMMAND_DONE) return false;
    desk->is_closed = true;
    return desk_decide(desk) == STATUS_OK || desk_refuse(desk, desk->job->run.importer.error.text);
}

static void desk_act(struct spot_desk *desk, const char *action, json_t *call) {
    const json_int_t wanted = reply_whole(call, "place");
    desk->job->why[0] = '\0';
    if (strcmp(action, "close") == 0 ? desk_close(desk) : scan_is(slice_of_text(action), "write end"))
        desk_write_results(desk);
    desk->has_ended = strcmp(action, "end") == 0 && desk->is_written;
    const bool has_place =
        strcmp(reply_text(call, "stage", ""), desk_stage(desk)) == 0 && wanted >= 0 && wanted < desk->count;
    uint32_t place = has_place ? (uint32_t)wanted : desk_find_blank(desk, 0);
    if (strcmp(action, "answer") == 0 && desk_take_answer(desk, call, place)) place = desk_find_blank(desk, place);
    desk_reply(desk, place);
}

static void desk_serve(struct spot_desk *desk, char *call) {
    const char *body = call + strlen(call) + 1;
    struct slice rest = slice_of_text(call);
    if (scan_prefix(&rest, "POST ")) {
        json_t *json = json_loads(body, JSON_REJECT_DUPLICATES, NULL);
        if (json_is_object(json)) desk_act(desk, (const char *)rest.data, json);
        json_decref(json);
    } else if (scan_prefix(&rest, "GET image/")) {
        desk_reply_image(desk, strchr(call, '/') + 1);
    } else if (strcmp(call, "GET report") == 0 && desk->undecided != NULL) {
        spot_count_figures(desk->job);
        char *html = spot_render(desk->job, figures_put_html);
        spot_parent_reply(SPOT_REPLY_REPORT, slice_of_text(html));
        free(html);
    }
}

/* The result of a sample that arrives finished may have been seen, so that is closed at once. Nobody has seen that of a
 * group's open check. */
static int desk_open(struct spot_desk *desk) {
    struct spot_job *job = desk->job;
    const char *reviews = job->paths.of[SPOT_FILE_REVIEW];
    desk->is_closed = access(reviews, F_OK) == 0;
    int code = job->is_resumed ? COMMAND_DONE : spot_write(job, SPOT_FILE_SAMPLE);
    if (code != COMMAND_DONE) return code;
    if (desk->is_closed || job->group.certified != NULL) {
        code = engine_exit(&job->run, desk_decide(desk));
        if (code == COMMAND_DONE && desk->is_closed) code = engine_exit(&job->run, spot_load_reviews(job, reviews));
        desk->is_closed = true;
        return code;
    }
    json_t *report = spot_report_draw(job);
    known_print_warnings(&job->run.importer, job->warnings, 0);
    spot_view_outlook(stderr, report);
    json_decref(report);
    MUST(json_array_clear(job->warnings));
    if (!job->is_resumed && job->numbers == NULL) (void)desk_close(desk);
    return COMMAND_DONE;
}

int spot_serve_page(struct spot_job *job) {
    struct spot_desk desk = {job, .count = job->draw->stamp.size};
    int code = desk_open(&desk);
    for (char *call; code == COMMAND_DONE && !desk.has_ended && (call = spot_parent_next()) != NULL; free(call))
        desk_serve(&desk, call);
    if (code == COMMAND_DONE && desk.undecided == NULL)
        code = command_refuse(
            job->run.invocation, status_name(STATUS_MISSING),
            "the spot check is unfinished, so there is no table yet. %u of its %u answers are saved in %s; the same command resumes",
            desk_count_answers(&desk), desk.count, job->paths.of[SPOT_FILE_SAMPLE]);
    free(desk.undecided);
    return code;
}
