/* What the checker's page (web/checker.js) may see and do: first the sample, then the result, then the undecided cases and any
 * verdict that is looked up.
 *
 * Invariants: an answer counts only once it is on disk. Nothing of the votes leaves before the sample's closing is on disk, and after
 * that the sample never changes, since answers that lean towards the result would void the bound. */
#include <stdlib.h>
#include <unistd.h>

#include "base/check.h"
#include "base/num.h"
#include "cli/client/client.h"
#include "conformal/lottery.h"
#include "jury/known.h"
#include "labels_cli/spot/page/spot_claims.h"
#include "labels_cli/spot/page/spot_page.h"
#include "text/scan.h"

/* An answer is a class, or one of these. */
enum { DESK_BLANK = CREDIMUS_NO_ANSWER, DESK_NO_CLASS = CREDIMUS_SPOT_NO_CLASS };
enum { DESK_NEARBY = 11, DESK_FOUND_MAX = 50, DESK_EXCERPT_BYTES = 120 };
/* Of a larger table, only the images of the pile are tried. */
enum { DESK_PROBED_ROWS_MAX = 100000 };

/* Its pile is the sample until there is a result, and then the undecided cases. A place below `count` is in the pile, and `count` is none.
 * The places above that are the table's rows, for cases that are looked up. */
struct spot_desk {
    struct spot_session *session;
    const struct spot_votes *votes;
    const struct spot_sample *sample;
    struct spot_answers *answers;
    struct spot_table *table;
    struct spot_outputs *outputs;
    uint32_t *undecided; /* NULL without a result */
    uint32_t count;      /* of the pile */
    uint32_t changes;    /* answers since the start, by which a tab sees that its report is old */
    bool is_closed, is_written, has_ended, has_tried_images;
    struct spot_claims claims;
    uint64_t tab;           /* that has called */
    json_t *missing_images; /* a sentence, or NULL */
};

static uint32_t desk_row(const struct spot_desk *desk, uint32_t place) {
    if (place > desk->count) return place - desk->count - 1;
    return (desk->undecided != NULL ? desk->undecided : desk->sample->draw->sample)[place];
}

static bool desk_has_place(const struct spot_desk *desk, int64_t place) {
    const int64_t row = place - desk->count - 1;
    if (row < 0) return place >= 0 && place < desk->count;
    return desk->undecided != NULL && row < (int64_t)desk->votes->all.rows &&
           spot_is_case(desk->sample, (size_t)row) && !spot_is_undecided(desk->table, (size_t)row);
}

static uint32_t desk_place_of(const struct spot_desk *desk, uint32_t row) {
    uint32_t low = 0;
    if (!spot_is_undecided(desk->table, row)) return desk->count + 1 + row;
    for (uint32_t left = desk->count; left > 1; left -= left / 2)
        if (desk->undecided[low + left / 2] <= row) low += left / 2;
    return low;
}

static struct slice desk_subject(const struct spot_desk *desk, uint32_t place) {
    return lottery_subject(&desk->votes->all, desk_row(desk, place));
}

static const char *desk_stage(const struct spot_desk *desk) { return desk->undecided != NULL ? "review" : "sample"; }

static bool desk_needs_classes(const struct spot_desk *desk) {
    return desk->undecided == NULL && desk->sample->terms.is_by_class;
}

static int desk_answer_at(const struct spot_desk *desk, uint32_t place) {
    if (desk->undecided != NULL) return desk->table->reviews[desk_row(desk, place)];
    return desk->answers->checked.strangers[place] != NULL && !desk_needs_classes(desk)
               ? DESK_NO_CLASS
               : desk->answers->checked.truths[place];
}

/* The first blank from there on that no other tab has, going round; `count` if there is none. */
static uint32_t desk_find_blank(const struct spot_desk *desk, uint32_t from) {
    for (uint32_t i = 0; i < desk->count; i++) {
        const uint32_t place = (from + i) % desk->count;
        if (desk_answer_at(desk, place) == DESK_BLANK && !spot_claims_is_taken(&desk->claims, desk->tab, place))
            return place;
    }
    return desk->count;
}

static uint32_t desk_count_answers(const struct spot_desk *desk) {
    uint32_t answers = 0;
    for (uint32_t place = 0; place < desk->count; place++) answers += desk_answer_at(desk, place) != DESK_BLANK;
    return answers;
}

/* What the page sees. */

/* What the table has for a case outside the pile, before any review. */
static json_t *desk_show_origin(const struct spot_desk *desk, uint32_t place) {
    if (place < desk->count) return NULL;
    const uint32_t row = desk_row(desk, place);
    return json_pack("{s:b, s:i}", "checked", desk->table->fates[row] == CREDIMUS_SPOT_CHECKED, "label",
                     (int)desk->table->verdicts.answers[row]);
}

static json_t *desk_show_case(const struct spot_desk *desk, uint32_t place) {
    const struct slice subject = desk_subject(desk, place);
    json_t *cells = json_array();
    for (uint32_t column = 0; column < desk->sample->exhibits.count; column++) {
        const char *text = exhibits_cell(&desk->sample->exhibits, subject, column);
        MUST(json_array_append_new(
            cells, json_pack("{s:s, s:s, s:o*}", "name", desk->sample->exhibits.names[column], "text", text, "image",
                             exhibits_is_image(text) ? json_sprintf("image/%s/%u/%u", desk_stage(desk), place, column)
                                                     : NULL)));
    }
    return json_pack(
        "{s:s%, s:o*, s:i, s:o, s:o*, s:b}", "subject", (const char *)subject.data, subject.bytes, "number",
        desk->votes->numbers != NULL ? json_integer((json_int_t)desk->votes->numbers[desk_row(desk, place)]) : NULL,
        "answer", desk_answer_at(desk, place), "cells", cells, "origin", desk_show_origin(desk, place), "taken",
        spot_claims_is_taken(&desk->claims, desk->tab, place));
}

/* The start of its longest text, or else its subject. */
static struct slice desk_excerpt(const struct spot_desk *desk, uint32_t place) {
    struct slice longest = {0};
    for (uint32_t column = 0; column < desk->sample->exhibits.count; column++) {
        const char *text = exhibits_cell(&desk->sample->exhibits, desk_subject(desk, place), column);
        if (strlen(text) > longest.bytes && !exhibits_is_image(text)) longest = slice_of_text(text);
    }
    if (longest.bytes == 0) return desk_subject(desk, place);
    longest.bytes = num_min_size(longest.bytes, DESK_EXCERPT_BYTES);
    while ((longest.data[longest.bytes] & 0xc0) == 0x80) longest.bytes--;
    return longest;
}

static json_t *desk_list_case(const struct spot_desk *desk, uint32_t place) {
    const struct slice text = desk_excerpt(desk, place), subject = desk_subject(desk, place);
    return json_pack("{s:i, s:s%, s:s%, s:i, s:o*}", "place", (int)place, "subject", (const char *)subject.data,
                     subject.bytes, "text", (const char *)text.data, text.bytes, "answer",
                     desk_answer_at(desk, place), "origin", desk_show_origin(desk, place));
}

static json_t *desk_list_nearby(const struct spot_desk *desk, uint32_t place) {
    const uint32_t end = (uint32_t)num_min_size(desk->count, place + 3 > DESK_NEARBY ? place + 3 : DESK_NEARBY);
    json_t *nearby = json_array();
    for (uint32_t at = end > DESK_NEARBY ? end - DESK_NEARBY : 0; at < end; at++)
        MUST(json_array_append_new(nearby, desk_list_case(desk, at)));
    return nearby;
}

/* NULL until there is a result. */
static json_t *desk_list_found(const struct spot_desk *desk, const char *words) {
    uint32_t rows[DESK_FOUND_MAX + 1];
    if (desk->undecided == NULL || words == NULL) return NULL;
    const uint32_t count = spot_look_up(desk->table, words, DESK_FOUND_MAX + 1, rows);
    json_t *cases = json_array();
    for (uint32_t i = 0; i < count && i < DESK_FOUND_MAX; i++)
        MUST(json_array_append_new(cases, desk_list_case(desk, desk_place_of(desk, rows[i]))));
    return json_pack("{s:o, s:b}", "cases", cases, "more", count > DESK_FOUND_MAX);
}

/* `more` has the fields that only this call gets; it takes the reference. */
static void desk_reply(const struct spot_desk *desk, uint32_t place, json_t *more) {
    const char *const *paths = desk->session->paths.of;
    json_t *view = json_pack(
        "{s:s, s:O, s:i, s:i, s:i, s:o?, s:o, s:b, s:b, s:b, s:o}", "stage", desk_stage(desk), "classes",
        desk->votes->predictions.hypotheses, "count", (int)desk->count, "answered", (int)desk_count_answers(desk),
        "place", (int)place, "case", place != desk->count ? desk_show_case(desk, place) : NULL, "nearby",
        desk_list_nearby(desk, place), "needs_classes", desk_needs_classes(desk), "for_group",
        desk->votes->numbers != NULL, "written", desk->is_written, "error", command_json_text(desk->session->why));
    MUST(json_object_update_new(
        view,
        json_pack("{s:o, s:o, s:o?, s:o, s:i, s:i, s:i, s:O?}", "table", command_json_text(paths[SPOT_FILE_OUTPUT]),
                  "sheet", command_json_text(paths[desk->undecided != NULL ? SPOT_FILE_REVIEW : SPOT_FILE_SAMPLE]),
                  "report", paths[SPOT_FILE_REPORT] != NULL ? command_json_text(paths[SPOT_FILE_REPORT]) : NULL,
                  "name", command_json_text(spot_name_batch(desk->outputs)), "others",
                  (int)spot_claims_count_others(&desk->claims, desk->tab, false), "working",
                  (int)spot_claims_count_others(&desk->claims, desk->tab, true), "changes", (int)desk->changes,
                  "missing_images", desk->missing_images)));
    MUST(json_object_update_new(view, more));
    char *text = json_dumps(view, JSON_COMPACT);
    spot_parent_reply(SPOT_REPLY_JSON, slice_of_text(text));
    free(text);
    json_decref(view);
}

/* `path` is STAGE/PLACE/COLUMN. */
static void desk_reply_image(const struct spot_desk *desk, char *path) {
    uint64_t place, column;
    if (strcmp(strsep(&path, "/"), desk_stage(desk)) != 0 || path == NULL) return;
    if (options_number(strsep(&path, "/"), 0, UINT32_MAX, &place) != STATUS_OK ||
        !desk_has_place(desk, (int64_t)place) || path == NULL)
        return;
    if (options_number(path, 0, EXHIBITS_COLUMNS_MAX, &column) != STATUS_OK) return;
    const char *cell = exhibits_cell(&desk->sample->exhibits, desk_subject(desk, (uint32_t)place), (uint32_t)column);
    if (exhibits_is_image(cell)) spot_parent_reply(SPOT_REPLY_IMAGE, slice_of_text(cell));
}

/* What the page does. A failure is in the session's `why`. */

static bool desk_refuse(const struct spot_desk *desk, const char *why) {
    (void)snprintf(desk->session->why, sizeof desk->session->why, "%.*s", SPOT_WHY_BYTES - 1, why);
    return false;
}

static bool desk_save_answer(struct spot_desk *desk, uint32_t place, int answer) {
    const bool is_review = desk->undecided != NULL;
    char *none = NULL, **word = is_review ? &none : &desk->answers->checked.strangers[place], *old_word = *word;
    int8_t *truth = is_review ? &desk->table->reviews[desk_row(desk, place)] : &desk->answers->checked.truths[place];
    const int8_t old_truth = *truth;
    *truth = (int8_t)(answer >= 0 || is_review ? answer : CREDIMUS_NO_ANSWER);
    *word = answer == DESK_NO_CLASS && !is_review ? strdup(SPOT_NO_CLASS) : NULL;
    if (spot_write(desk->outputs, is_review ? SPOT_FILE_REVIEW : SPOT_FILE_SAMPLE) != COMMAND_DONE) {
        free(*word);
        *word = old_word;
        *truth = old_truth;
        return false;
    }
    free(old_word);
    desk->is_written = false;
    desk->changes++;
    return true;
}

static void desk_write_results(struct spot_desk *desk) {
    if (desk->undecided != NULL && !desk->is_written)
        desk->is_written = spot_write_results(desk->outputs) == COMMAND_DONE;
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
    if (strcmp(stage, desk_stage(desk)) != 0 || !desk_has_place(desk, place) || reply_whole(call, "place") != place ||
        !slice_equal(desk_subject(desk, place), slice_of_text(subject)))
        return desk_refuse(desk, "it was meant for another case");
    if (place > desk->count && desk->table->fates[desk_row(desk, place)] == CREDIMUS_SPOT_CHECKED)
        return desk_refuse(desk, "the sample is closed, so its answers can't be changed");
    if (answer < (desk_needs_classes(desk) ? DESK_BLANK : DESK_NO_CLASS) || answer >= desk->votes->all.classes_count)
        return desk_refuse(desk, "it is none of the classes");
    if (desk_answer_at(desk, place) == answer) return true;
    if (desk_answer_at(desk, place) != was)
        return desk_refuse(desk, "another tab has answered this case meanwhile. Answer again to change that");
    if (!desk_save_answer(desk, place, (int)answer)) return false;
    /* A gap in the table can wait for the result, but a label that is known to be wrong can't. */
    if (was != DESK_BLANK || place > desk->count) desk_write_results(desk);
    return true;
}

/* As early as its cases are known: of a group's open check, only the drawn ones are. */
static void desk_try_images(struct spot_desk *desk) {
    const bool tries_all = desk->votes->numbers == NULL && desk->votes->all.rows <= DESK_PROBED_ROWS_MAX;
    uint32_t count = desk->count, *all = NULL;
    if (tries_all && desk->has_tried_images) return;
    if (tries_all) all = spot_list_cases(desk->sample, &count);
    json_decref(desk->missing_images);
    desk->missing_images = spot_find_missing_images(desk->sample,
                                                    tries_all                 ? all
                                                    : desk->undecided != NULL ? desk->undecided
                                                                              : desk->sample->draw->sample,
                                                    count);
    desk->has_tried_images = true;
    free(all);
}

static enum status desk_decide(struct spot_desk *desk) {
    TRY(spot_decide_table(desk->table));
    desk->undecided = spot_list_rows(desk->table, spot_is_undecided, &desk->count);
    spot_claims_forget_places(&desk->claims);
    desk_try_images(desk);
    return STATUS_OK;
}

/* A group keeps the closing itself. If the member doubts the answers, nothing was sent or seen, so they can still be mended. */
static bool desk_close(struct spot_desk *desk) {
    const bool is_groups = desk->votes->numbers != NULL;
    uint32_t classes = 0;
    if (desk->undecided != NULL) return true;
    for (uint32_t place = 0; place < desk->count; place++) classes += desk_answer_at(desk, place) >= 0;
    if (desk_count_answers(desk) < desk->count) return desk_refuse(desk, "the sample is unfinished");
    if (spot_claims_count_others(&desk->claims, desk->tab, true) > 0)
        return desk_refuse(
            desk, "another tab has a case open, and may be mending its answer, so the sample was not closed");
    if (classes == 0) return desk_refuse(desk, "no case of the sample has one of the classes");
    if (!desk->is_closed && !is_groups && spot_write(desk->outputs, SPOT_FILE_REVIEW) != COMMAND_DONE) return false;
    const enum status status = desk_decide(desk);
    desk->is_closed = !is_groups || status != STATUS_CONFLICT || desk->table->group->certified != NULL;
    if (status != STATUS_OK) return desk_refuse(desk, desk->session->run.importer.error.text);
    return !is_groups || spot_write(desk->outputs, SPOT_FILE_REVIEW) == COMMAND_DONE;
}

/* The case that a call names. With a `step`, it passes over those that other tabs have. */
static uint32_t desk_find_place(const struct spot_desk *desk, const json_t *call) {
    const json_int_t step = reply_whole(call, "step");
    json_int_t wanted = reply_whole(call, "place");
    if (strcmp(reply_text(call, "stage", ""), desk_stage(desk)) != 0 || wanted < 0 || wanted >= SPOT_CLAIMS_NO_PLACE)
        return desk_find_blank(desk, 0);
    while ((step == 1 || step == -1) && wanted >= 0 && wanted < desk->count &&
           spot_claims_is_taken(&desk->claims, desk->tab, (uint32_t)wanted))
        wanted += step;
    return desk_has_place(desk, wanted) ? (uint32_t)wanted : desk_find_blank(desk, 0);
}

/* A tab has a case only while that is on its screen. The command goes on as long as another tab is open. */
static void desk_act(struct spot_desk *desk, const char *action, json_t *call) {
    desk->session->why[0] = '\0';
    desk->tab = (uint64_t)reply_whole(call, "tab");
    desk->claims.now_ms = client_now_ms();
    /* Only writing shows whether another program has changed the table since. */
    if (strcmp(action, "end") == 0) desk->is_written = false;
    if (strcmp(action, "close") == 0 ? desk_close(desk) : scan_is(slice_of_text(action), "write end"))
        desk_write_results(desk);
    const bool ends = strcmp(action, "end") == 0 && desk->is_written;
    desk->has_ended = ends && spot_claims_count_others(&desk->claims, desk->tab, false) == 0;
    uint32_t place = desk_find_place(desk, call);
    const bool is_saved = strcmp(action, "answer") == 0 && desk_take_answer(desk, call, place);
    if (is_saved && place < desk->count) place = desk_find_blank(desk, place);
    const bool shows_case = place != desk->count && scan_is(slice_of_text(action), "view answer");
    if (ends || strcmp(action, "leave") == 0)
        spot_claims_release(&desk->claims, desk->tab);
    else
        spot_claims_take(&desk->claims, desk->tab, shows_case ? place : SPOT_CLAIMS_NO_PLACE);
    desk_reply(desk, place,
               json_pack("{s:b, s:b, s:o*}", "ended", ends, "saved", is_saved, "found",
                         desk_list_found(desk, reply_text(call, "words", NULL))));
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
        spot_count_figures(desk->outputs);
        char *html = spot_render(desk->outputs, figures_put_html);
        spot_parent_reply(SPOT_REPLY_REPORT, slice_of_text(html));
        free(html);
    }
}

/* The answers that were given beside the page: in the sheets of --reviewed, and in the table. They go into its own sheet at once. */
static int desk_take_sheets(struct spot_desk *desk, const char *own_sheet) {
    const bool has_sheets = option_given(desk->session->run.invocation, SPOT_REVIEWED);
    const char *table = desk->session->paths.of[SPOT_FILE_OUTPUT];
    size_t taken = 0;
    if (desk->undecided == NULL && has_sheets)
        return command_refuse(desk->session->run.invocation, status_name(STATUS_MISSING),
                              "--reviewed needs a closed sample; leave it out until the page has shown the result");
    enum status status = spot_load_written(desk->table, own_sheet != NULL);
    if (status == STATUS_OK) status = spot_load_reviews(desk->table, own_sheet);
    if (status == STATUS_OK)
        status = spot_spare_labels(desk->table, SPOT_FILE_OUTPUT, desk->undecided != NULL ? &taken : NULL);
    int code = engine_exit(&desk->session->run, status);
    if (code == COMMAND_DONE && (taken > 0 || has_sheets)) code = spot_write(desk->outputs, SPOT_FILE_REVIEW);
    if (code != COMMAND_DONE || taken == 0) return code;
    importer_note(&desk->session->run.importer, "%s: labels that were typed in, and are now reviews: %zu", table,
                  taken);
    desk_write_results(desk);
    return code;
}

/* The result of a sample that arrives finished may have been seen, so that is closed at once. Nobody has seen that of a
 * group's open check. */
static int desk_open(struct spot_desk *desk) {
    const char *reviews = access(desk->session->paths.of[SPOT_FILE_REVIEW], F_OK) == 0
                              ? desk->session->paths.of[SPOT_FILE_REVIEW]
                              : NULL;
    int code = desk->sample->is_resumed ? COMMAND_DONE : spot_write(desk->outputs, SPOT_FILE_SAMPLE);
    if (code != COMMAND_DONE) return code;
    if (reviews != NULL || desk->table->group->certified != NULL) {
        desk->is_closed = true;
        code = engine_exit(&desk->session->run, desk_decide(desk));
        if (code == COMMAND_DONE) code = desk_take_sheets(desk, reviews);
        if (code == COMMAND_DONE) known_print_warnings(&desk->session->run.importer, desk->session->warnings, 0);
        return code;
    }
    json_t *report = spot_report_draw(desk->outputs);
    known_print_warnings(&desk->session->run.importer, desk->session->warnings, 0);
    spot_view_outlook(stderr, report);
    json_decref(report);
    MUST(json_array_clear(desk->session->warnings));
    desk_try_images(desk);
    if (!desk->sample->is_resumed && desk->votes->numbers == NULL) (void)desk_close(desk);
    return desk_take_sheets(desk, NULL);
}

int spot_serve_page(struct spot_answers *answers, struct spot_table *table, struct spot_outputs *outputs) {
    struct spot_desk desk = {outputs->session,
                             outputs->votes,
                             outputs->sample,
                             answers,
                             table,
                             outputs,
                             .count = outputs->sample->draw->stamp.size};
    int code = desk_open(&desk);
    for (char *call; code == COMMAND_DONE && !desk.has_ended && (call = spot_parent_next()) != NULL; free(call))
        desk_serve(&desk, call);
    if (code == COMMAND_DONE && desk.undecided == NULL)
        code = command_refuse(
            outputs->session->run.invocation, status_name(STATUS_MISSING),
            "the spot check is unfinished, so there is no table yet. %u of its %u answers are saved in %s; the same command resumes",
            desk_count_answers(&desk), desk.count, outputs->session->paths.of[SPOT_FILE_SAMPLE]);
    free(desk.undecided);
    json_decref(desk.missing_images);
    return code;
}
