#include "reader/guess/exports.h"

#include "reader/guess/layout.h"
#include "text/scan.h"
#include "text/words.h"

uint32_t exports_find(const struct named_row *record, const char *names) {
    for (uint32_t i = 0; i < record->count; i++)
        if (scan_is(record->columns[i].name, names)) return i;
    return LAYOUT_NONE;
}

/* What the user has said goes first. */
static void exports_give(struct evidence_row *row, uint32_t i, enum column_role role) {
    if (i == LAYOUT_NONE || row->is_given[i] || (role > COLUMN_IGNORE && row->has[role])) return;
    layout_assign(row, i, role);
    row->is_given[i] = true;
}

static bool exports_is_of_turk(const struct named_row *record) {
    return exports_find(record, "hitid") != LAYOUT_NONE && exports_find(record, "workerid") != LAYOUT_NONE &&
           exports_find(record, "approve assignmentstatus") != LAYOUT_NONE;
}

/* How many columns begin so, and the last of them. */
static uint32_t exports_count(const struct named_row *record, const char *prefix, uint32_t *ret_last) {
    uint32_t count = 0;
    for (uint32_t i = 0; i < record->count; i++) {
        struct slice name = record->columns[i].name;
        if (!scan_prefix(&name, prefix)) continue;
        *ret_last = i;
        count++;
    }
    return count;
}

/* A batch has its tasks' own columns under "Input.", and the form's under "Answer.". In a file of answers, the workers have the last word. */
static void exports_take_turk(struct evidence_row *row, const struct upload_reading *reading) {
    const struct named_row *record = row->record;
    uint32_t answer = LAYOUT_NONE, answers = 0;
    const bool has_one_field = exports_count(record, "Answer.", &answer) == 1;
    exports_give(row, exports_find(record, "input.subject"),
                 exports_find(record, "input.draw") != LAYOUT_NONE ? COLUMN_SUBJECT : COLUMN_REMARK);
    exports_give(row, exports_find(record, "input.id"), COLUMN_SUBJECT);
    exports_give(row, exports_find(record, "hitid"), COLUMN_SUBJECT);
    exports_give(row, exports_find(record, "workerid"), COLUMN_SOURCE);
    for (uint32_t i = 0; i < record->count; i++) {
        struct slice name = record->columns[i].name;
        if (scan_prefix(&name, "Answer.") && !row->is_given[i] &&
            ((has_one_field && !guide_assigns(reading->guide, COLUMN_VOTE)) ||
             !words_occur(name, "comment*|feedback|submit"))) {
            answer = i;
            answers++;
        } else if ((heading_kind_of(name) != HEADING_TRUTH || upload_takes_answers(reading)) &&
                   meaning_role_in_log(name) != COLUMN_MARKING) {
            exports_give(row, i, COLUMN_REMARK);
        }
    }
    if (answers == 1) exports_give(row, answer, COLUMN_VOTE);
}

/* A pool's results have the tasks' data under "INPUT:", the form's under "OUTPUT:", and the answers to control tasks under "GOLDEN:". */
static void exports_take_toloka(struct evidence_row *row, const struct upload_reading *reading) {
    const struct named_row *record = row->record;
    uint32_t output = LAYOUT_NONE, input = LAYOUT_NONE;
    if (exports_count(record, "OUTPUT:", &output) != 1 || guide_assigns(reading->guide, COLUMN_VOTE)) return;
    if (exports_find(record, "input:draw") != LAYOUT_NONE)
        exports_give(row, exports_find(record, "input:subject"), COLUMN_SUBJECT);
    exports_give(row, exports_find(record, "input:id"), COLUMN_SUBJECT);
    exports_give(row, exports_find(record, "assignment:task_id"), COLUMN_SUBJECT);
    if (exports_count(record, "INPUT:", &input) == 1) exports_give(row, input, COLUMN_SUBJECT);
    exports_give(row, exports_find(record, "assignment:worker_id"), COLUMN_SOURCE);
    exports_give(row, output, COLUMN_VOTE);
    for (uint32_t i = 0; i < record->count && row->has[COLUMN_SUBJECT]; i++)
        if (meaning_role_in_log(record->names[i]) != COLUMN_MARKING) exports_give(row, i, COLUMN_REMARK);
}

bool exports_is_of_studio(const struct named_row *record) {
    return exports_find(record, "annotation_id") != LAYOUT_NONE && exports_find(record, "annotator") != LAYOUT_NONE;
}

/* The tasks of a sample have its stamp, and its empty column "truth" unless the control has that name. */
static void exports_take_studio(struct evidence_row *row) {
    const bool is_sample = exports_find(row->record, "draw") != LAYOUT_NONE;
    for (uint32_t i = 0; i < row->record->count; i++) {
        const struct slice name = row->record->columns[i].name;
        if (scan_is(name, "annotation_id created_at updated_at lead_time agreement") ||
            (is_sample && scan_is(name, "truth") && row->surveyed[i]->filled == 0))
            exports_give(row, i, COLUMN_REMARK);
    }
}

void exports_give_roles(struct evidence_row *row, const struct upload_reading *reading) {
    const struct named_row *record = row->record;
    const enum reading_release release = guide_release(reading->guide);
    if (record->form != NULL || release == RELEASE_0_7) return;
    if (exports_is_of_turk(record))
        exports_take_turk(row, reading);
    else if (exports_is_of_studio(record))
        exports_take_studio(row);
    else if (release < RELEASE_0_8 && exports_find(record, "assignment:worker_id") != LAYOUT_NONE)
        exports_take_toloka(row, reading);
}

/* Reviewing. */

/* The workers fill in no task that is open, and JSON-MIN has their fields between the task's number and their own. */
static void exports_set_data_aside(struct evidence_row *row) {
    const struct named_row *record = row->record;
    const uint32_t id = exports_find(record, "id"), annotator = exports_find(record, "annotator"),
                   annotations = row->surveyed[exports_find(record, "annotation_id")]->filled;
    bool is_data[CSV_FIELDS_MAX] = {0}, has_control = false;
    for (uint32_t i = 0; i < record->count; i++) {
        if (row->is_given[i] || survey_spelling_of(row->surveyed[i], row->terms.hypotheses) == SPELLED_OTHERWISE ||
            i == id || i == annotator)
            continue;
        is_data[i] =
            row->surveyed[i]->filled > annotations ||
            (record->columns[i].number == 0 && i < id && id < annotator && !scan_is(record->names[i], "truth"));
        has_control |= !is_data[i] && survey_has_hypotheses(row->surveyed[i], row->terms.hypotheses);
    }
    for (uint32_t i = 0; i < record->count && has_control; i++)
        if (is_data[i]) exports_give(row, i, COLUMN_REMARK);
    layout_recount(row);
}

static enum status exports_check_turk(const struct evidence_row *row, struct blame *ret_blame) {
    for (uint32_t i = 0; i < row->record->count; i++) {
        struct slice name = row->record->columns[i].name;
        if (!scan_prefix(&name, "Answer.") || row->roles[i] == COLUMN_IGNORE) continue;
        const bool is_packed = scan_is(name, "taskanswers");
        if (is_packed || (scan_suffix(&name, ".on") && !row->has[COLUMN_VOTE]))
            return blame_line(
                ret_blame, row->record->line, STATUS_BAD_FORMAT,
                "this batch of Mechanical Turk has %s; put each worker's class into one column, such as Answer.label",
                is_packed ? "each answer as JSON, under Answer.taskAnswers"
                          : "a column of true and false for each radio button");
    }
    return STATUS_OK;
}

enum status exports_review(struct evidence_row *row, const struct upload_reading *reading, struct blame *ret_blame) {
    if (guide_release(reading->guide) >= RELEASE_0_8 || guide_assigns(reading->guide, COLUMN_VOTE) ||
        (reading->wants_answers && guide_assigns(reading->guide, COLUMN_TRUTH)))
        return STATUS_OK;
    if (exports_is_of_turk(row->record)) return exports_check_turk(row, ret_blame);
    if (exports_is_of_studio(row->record) && reading->wants_answers) exports_set_data_aside(row);
    return STATUS_OK;
}

/* What has become of a task. */

struct work_columns exports_find_work(const struct named_row *record) {
    const bool is_studio = record->form == NULL && exports_is_of_studio(record);
    return (struct work_columns){
        .status = exports_find(record, is_studio ? "last_action" : "assignmentstatus assignment:status"),
        .rejection = exports_is_of_turk(record) ? exports_find(record, "reject") : LAYOUT_NONE,
        .annotation = is_studio ? exports_find(record, "annotation_id") : LAYOUT_NONE,
        .cancellation = is_studio ? exports_find(record, "was_cancelled") : LAYOUT_NONE,
        .reviews = is_studio ? exports_find(record, "reviews reviews.accepted") : LAYOUT_NONE};
}

static struct slice exports_cell(const struct evidence_row *row, uint32_t column) {
    return column != LAYOUT_NONE ? scan_trim(row->record->values[column]) : slice_of_text("");
}

/* A cell has the reviews as JSON, or just whether each has accepted the work. The last decides. */
static bool exports_is_turned_down(struct slice reviews) {
    const bool is_json = scan_has(reviews, "accepted");
    bool is_down = false, is_wanted = !is_json;
    while (reviews.bytes > 0) {
        const struct slice word = scan_until(&reviews, ";:,{}[]\"' ");
        if (word.bytes == 0) continue;
        if (is_wanted) is_down = scan_is(word, "false");
        is_wanted = !is_json || scan_is(word, "accepted");
    }
    return is_down;
}

uint32_t exports_find_rejection(const struct evidence_row *row) {
    const struct work_columns *work = &row->work;
    if (scan_is(exports_cell(row, work->status), "rejected")) return work->status;
    if (exports_cell(row, work->rejection).bytes > 0) return work->rejection;
    return exports_is_turned_down(exports_cell(row, work->reviews)) ? work->reviews : LAYOUT_NONE;
}

enum work_state exports_state(const struct evidence_row *row) {
    const struct work_columns *work = &row->work;
    const uint32_t answer = row_answer_column(row);
    const bool is_empty = answer != LAYOUT_NONE && exports_cell(row, answer).bytes == 0;
    if (row->record->form != NULL)
        return row->record->state == WORK_DONE && is_empty ? WORK_SKIPPED : row->record->state;
    if (work->status == LAYOUT_NONE && work->rejection == LAYOUT_NONE && work->annotation == LAYOUT_NONE)
        return WORK_DONE;
    const struct slice status = exports_cell(row, work->status);
    if (exports_find_rejection(row) != LAYOUT_NONE) return WORK_REJECTED;
    if (scan_is(status, "skipped expired") || scan_is(exports_cell(row, work->cancellation), "true"))
        return WORK_SKIPPED;
    if (!is_empty) return WORK_DONE;
    return work->annotation != LAYOUT_NONE && exports_cell(row, work->annotation).bytes == 0 ? WORK_OPEN
                                                                                             : WORK_SKIPPED;
}
