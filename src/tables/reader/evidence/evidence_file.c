/* Files of evidence (reader/evidence/upload.h). Each is read twice: for a survey, from which the meaning of its columns
 * is settled, and then row by row. */
#include <stdio.h>
#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"
#include "codec/utf8.h"
#include "reader/evidence/logs.h"
#include "reader/evidence/upload.h"
#include "reader/evidence/vote.h"
#include "reader/field/advice.h"
#include "reader/field/score.h"
#include "reader/guess/classes.h"
#include "reader/guess/layout.h"
#include "reader/guess/proposal.h"
#include "reader/layout/layout_json.h"
#include "reader/sniff.h"
#include "reader/table/json_lines.h"
#include "text/plain.h"
#include "text/scan.h"
#include "text/words.h"

enum { EVIDENCE_SURVEY_BYTES = 1 << 20, EVIDENCE_AGREED_MAX = 100000 };

struct evidence_file {
    struct upload_reading *reading;
    struct upload *upload; /* NULL during the survey */
    struct evidence_terms terms;
    struct survey survey;
    struct guide timing;
    bool is_thorough; /* the survey goes beyond the first rows */
    struct row_memory memory;
    uint32_t settled; /* the number of columns that have their meaning; 0: none has */
    uint32_t filled;  /* those that had values then */
    struct evidence_row row;
    struct named_row record; /* of a table, or all fields of a jury's JSON */
    bool is_table;
    char *lines; /* NULL, or lines of JSON as a table, whose columns are `keys` */
    uint32_t keys_count;
    struct column keys[CSV_FIELDS_MAX];
    bool is_skimmed;               /* the survey takes only the rows that have a new label */
    struct short_path *short_path; /* may be NULL */
    struct blame lack;             /* about the first row that has no amount */
    enum status refusal;           /* that waits until a draft of the layout has all labels */
    struct blame why;
    uint32_t count; /* of the fields seen so far */
    struct column columns[CSV_FIELDS_MAX];
};

/* By its address, the value of a field that an object leaves out. */
static const char evidence_absent[] = "";

/* Rows. */

static enum status evidence_refuse_lack(const struct evidence_file *file, struct blame *ret_blame) {
    const struct evidence_row *row = &file->row;
    struct names names = {""};
    for (uint32_t i = 0; i < row->record->count; i++)
        if (row->roles[i] == COLUMN_REMARK) (void)names_add(&names, row->record->columns[i].name);
    if (file->reading->is_tracked && file->reading->wants_answers)
        return blame_line(
            ret_blame, row->record->line, STATUS_MISSING,
            "no column has the answers; call it \"truth\", or add --column truth=NAME; " UPLOAD_ANSWERS_BY_TIME);
    TRY(layout_check_unnamed(row, ret_blame));
    bool is_evidence = row->has[COLUMN_OBSERVATION] || row->has[COLUMN_QUESTION] || row->record->form != NULL ||
                       file->reading->topic != NULL;
    bool is_reading = file->terms.kind == EVIDENCE_READINGS || row->record->form != NULL;
    return blame_line(
        ret_blame, row->record->line, STATUS_BAD_VALUE,
        "%sno column is called llr, loglik, probability, vote or value%s%s; %sname one, as in --column %s=NAME",
        is_evidence ? "" : "this is a file of an unknown kind: ", names.text[0] != '\0' ? "; unknown: " : "",
        names.text, file->is_table ? "if this line is no header, add one above it; else " : "",
        is_reading ? "value" : "vote");
}

/* Notes each column when it is first seen. */
static void evidence_note_columns(struct evidence_file *file) {
    const struct named_row *record = file->row.record;
    const struct vote_layout *layout = &file->row.layout;
    struct table_notes *notes = &file->reading->notes;
    struct names scores = {""};
    notes->form = record->form;
    for (uint32_t i = 0; i < record->count; i++) {
        struct column column = record->columns[i];
        uint32_t at = 0;
        while (at < file->count && !survey_is_same(file->columns[at], column)) at++;
        if (at < file->count || at == CSV_FIELDS_MAX) continue;
        enum column_role role = file->row.roles[i];
        const struct survey_column *surveyed = file->row.surveyed[i];
        if ((role == COLUMN_VOTE || role == COLUMN_TRUTH) && layout->classes[i] < layout->count &&
            surveyed->scores == surveyed->filled && survey_has_flags(surveyed) &&
            scan_is(layout->names[layout->classes[i]], "yes pass"))
            file->reading->name_of_one = (const char *)layout->names[layout->classes[i]].data;
        if (layout->shape != LAYOUT_LABELS && (role == COLUMN_LOGLIK || role == COLUMN_TYPE))
            (void)names_add(&scores, column.name);
        else
            table_notes_add(notes, column, role);
        file->columns[file->count++] = survey_keep_column(column);
    }
    size_t used = strlen(notes->columns);
    if (scores.text[0] != '\0' && used + strlen(scores.text) + sizeof ", probabilities ()" <= sizeof notes->columns)
        (void)snprintf(notes->columns + used, sizeof notes->columns - used, "%s%s (%s)", used > 0 ? ", " : "",
                       score_scale_names[layout->scale > SCALE_UNKNOWN ? layout->scale - 1 : 0], scores.text);
}

/* Whether it has any column that only hypotheses or a unit give a meaning. */
static bool evidence_needs_terms(const struct evidence_row *row) {
    bool has_others =
             row->has[COLUMN_REMARK] || row->has[COLUMN_STATUS] || row->has[COLUMN_ERROR] || row->has[COLUMN_SOURCE],
         is_renamed = false;
    for (uint32_t i = 0; i < row->record->count; i++)
        is_renamed |= row->is_given[i] && (row->roles[i] == COLUMN_LLR || row->roles[i] == COLUMN_PROBABILITY);
    return row->has[COLUMN_VOTE] || row->has[COLUMN_VALUE] || row->has[COLUMN_CONFIDENCE] ||
           (has_others && !row->has[COLUMN_LLR] && !row->has[COLUMN_LOGLIK]) || is_renamed ||
           row->layout.shape != LAYOUT_LABELS;
}

/* A row may name a question of its own, which has other terms. */
static struct evidence_terms evidence_terms_of_row(const struct evidence_file *file) {
    const struct evidence_row *row = &file->row;
    struct evidence_terms terms = file->terms;
    for (uint32_t i = 0; row->has[COLUMN_QUESTION] && i < row->record->count; i++) {
        size_t bytes;
        if (row->roles[i] != COLUMN_QUESTION ||
            !(evidence_needs_terms(row) || guide_has_base_rates(file->reading->guide)))
            continue;
        char *question =
            plain_text(guide_map(file->reading->guide, row->record->columns[i], row->record->values[i]), &bytes);
        if (bytes > 0 && utf8_valid(slice_of(question, bytes))) terms = evidence_terms_of(file->reading, question);
        free(question);
    }
    return terms;
}

static bool evidence_is_drafted(const struct evidence_file *file) {
    return file->upload != NULL && layouts_list_labels(file->reading->layouts) && file->reading->memory == NULL;
}

/* For a draft, the first refusal is put off, and the other rows are only looked at. */
static enum status evidence_put_off(struct evidence_file *file, enum status status, const struct blame *blame) {
    if (status == STATUS_OK || !evidence_is_drafted(file)) return status;
    if (file->refusal == STATUS_OK) {
        file->refusal = status;
        file->why = *blame;
    }
    return STATUS_OK;
}

static enum status evidence_propose(struct evidence_file *file, enum status named, struct blame *ret_blame) {
    if (named != STATUS_OK) file->row.layout.count = 0;
    const enum status status = named != STATUS_OK ? named : layout_propose(&file->row, file->reading, ret_blame);
    return status != STATUS_OK && evidence_is_drafted(file) && layout_draft(&file->row, file->reading)
               ? evidence_put_off(file, status, ret_blame)
               : status;
}

static enum status evidence_settle(struct evidence_file *file, struct blame *ret_blame) {
    struct upload_reading *reading = file->reading;
    struct evidence_row *row = &file->row;
    file->settled = 0;
    for (uint32_t i = 0; i < row->record->count; i++)
        row->surveyed[i] = survey_column_of(&file->survey, row->record->columns[i], i);
    const bool is_pinned = layouts_are_pinned(reading->layouts);
    const enum status named = row_find_roles(row, reading, file->terms.kind, ret_blame);
    if (!is_pinned && !evidence_is_drafted(file)) TRY(named);
    if (file->upload != NULL) {
        row->terms = evidence_terms_of_row(file);
        if (file->terms.kind == EVIDENCE_READINGS) survey_find_quantities(row);
        /* What comes through a pipe is from now, whatever other times it mentions. */
        if (reading->topic != NULL && reading->memory == NULL && !reading->is_fresh) survey_find_time(row);
        TRY(is_pinned ? layout_take_pinned(row, reading, ret_blame) : evidence_propose(file, named, ret_blame));
        row_find_strays(row);
        if (reading->wants_answers) row->work = exports_find_work(row->record);
        if (row->record->form == NULL || row->record->count > file->count) layouts_note_layout(row, reading);
        if (file->refusal == STATUS_OK)
            TRY(evidence_put_off(file, proposal_check_columns(row, reading, ret_blame), ret_blame));
        if (row->has[COLUMN_QUESTION]) reading->hypotheses = NULL;
        if (!reading->wants_answers)
            TRY(base_rates_of(reading->guide, row->terms.hypotheses, &row->rates, ret_blame));
    }
    file->settled = row->record->count;
    return STATUS_OK;
}

/* Only other fields, or another question, call for it again. A format gives each row its roles itself. */
static bool evidence_keeps_layout(struct evidence_file *file) {
    const struct named_row *record = file->row.record;
    if (file->settled != record->count || record->count == 0 || (!file->is_table && record->form != NULL))
        return false;
    for (uint32_t i = 0; i < record->count && record != &file->record; i++)
        if (!survey_is_same(file->row.surveyed[i]->column, record->columns[i])) return false;
    if (file->upload == NULL || !file->row.has[COLUMN_QUESTION]) return true;
    const json_t *before = file->row.terms.hypotheses;
    file->row.terms = evidence_terms_of_row(file);
    return before == file->row.terms.hypotheses || json_equal(before, file->row.terms.hypotheses);
}

/* A jury's JSON is one table, so that a field means the same whichever others an object leaves out. */
static const struct named_row *evidence_as_table(struct evidence_file *file, const struct named_row *object) {
    struct named_row *record = &file->record;
    if (file->is_table || file->upload == NULL || object->form != NULL || file->reading->topic == NULL ||
        file->terms.kind != EVIDENCE_VOTES || file->survey.count == CSV_FIELDS_MAX)
        return object;
    /* Unless objects have other names for the same thing, as "vote" and "verdict". */
    bool has[COLUMN_ROLES_COUNT] = {0};
    for (uint32_t i = 0; i < file->survey.count; i++) {
        enum column_role role = file->survey.columns[i].role;
        if (has[role] && (role == COLUMN_VOTE || role == COLUMN_SUBJECT || role == COLUMN_SOURCE) &&
            !guide_assigns(file->reading->guide, role))
            return object;
        has[role] = true;
    }
    record->line = object->line;
    record->count = file->survey.count;
    for (uint32_t i = 0; i < record->count; i++) {
        record->columns[i] = file->survey.columns[i].column;
        record->names[i] = file->survey.columns[i].name;
        record->values[i] = slice_of_text(evidence_absent);
    }
    for (uint32_t i = 0; i < object->count; i++) {
        const struct survey_column *column = survey_column_of(&file->survey, object->columns[i], i);
        if (column->name.data == NULL) return object;
        record->values[column - file->survey.columns] = object->values[i];
    }
    return record;
}

static bool evidence_has_amount(const struct evidence_file *file) {
    const struct evidence_row *row = &file->row;
    if (file->is_table || row->record != &file->record) return row_has_amount(row);
    for (uint32_t i = 0; i < row->record->count; i++)
        if (row->roles[i] >= COLUMN_LLR && row->roles[i] <= COLUMN_VOTE &&
            row->record->values[i].data != (const uint8_t *)evidence_absent)
            return true;
    return false;
}

/* Counts a task that is open, or whose work was skipped or rejected. */
static bool evidence_passes_over_task(struct evidence_file *file) {
    struct upload_reading *reading = file->reading;
    const enum work_state state = upload_takes_answers(reading) ? exports_state(&file->row) : WORK_DONE;
    if (state == WORK_DONE || !row_is_chosen(&file->row, reading->guide)) return false;
    reading->unanswered[state]++;
    reading->notes.rows++;
    reading->omitted.counts[OMISSION_SILENT]++;
    return true;
}

/* A row that lacks an amount is refused last, since a fault in the syntax says more. STATUS_TOO_MANY ends a survey. */
static enum status evidence_take_row(void *context, const struct named_row *record, struct blame *ret_blame) {
    struct evidence_file *file = context;
    struct upload_reading *reading = file->reading;
    const struct named_row *before = file->row.record;
    file->row.record = evidence_as_table(file, record);
    bool is_new = file->row.record != before || !evidence_keeps_layout(file);
    if (is_new) TRY(evidence_settle(file, ret_blame));
    if (file->upload != NULL && (is_new || file->count == 0)) evidence_note_columns(file);
    if (file->upload == NULL) {
        survey_add(&file->survey, &file->row, reading->guide);
        return file->is_thorough || file->survey.rows % SURVEY_ROWS > 0 ? STATUS_OK : STATUS_TOO_MANY;
    }
    size_t count = file->upload->count;
    file->row.number++;
    if (evidence_passes_over_task(file)) return STATUS_OK;
    if (layouts_list_labels(reading->layouts)) row_list_labels(&file->row, reading);
    if (file->refusal != STATUS_OK) return STATUS_OK;
    bool is_bare = !evidence_has_amount(file), is_among_others = file->reading->topic != NULL || record->form != NULL;
    if (is_bare && record->form != NULL && upload_takes_logliks(reading))
        return blame_line(
            ret_blame, record->line, STATUS_CONFLICT,
            "%s give no log-likelihoods; send plain JSON, as mosquitto_sub does without -v; " UPLOAD_RAW_READINGS,
            record->form);
    /* Devices send other messages too. */
    if (is_bare && is_among_others) {
        reading->notes.rows++;
        reading->omitted.counts[OMISSION_SILENT]++;
        if (file->lack.text[0] == '\0') (void)evidence_refuse_lack(file, &file->lack);
        return STATUS_OK;
    }
    enum status status = proposal_check_row(&file->row, reading, ret_blame);
    if (status == STATUS_OK) status = row_put(&file->row, reading, file->upload, ret_blame);
    if (status != STATUS_OK) return evidence_put_off(file, status, ret_blame);
    /* Of a row that has nothing else, the member says what it lacks. */
    bool has_others =
        file->row.has[COLUMN_REMARK] || file->row.has[COLUMN_SUBJECT] || !file->row.has[COLUMN_QUESTION];
    if (file->upload->count > count && is_bare && has_others && file->lack.text[0] == '\0')
        (void)evidence_refuse_lack(file, &file->lack);
    return STATUS_OK;
}

/* JSON. */

/* The rows are where the votes or numbers are. */
static struct slice evidence_anchor(const struct guide *guide) {
    for (uint32_t i = 0; guide != NULL && i < guide->columns.count; i++) {
        enum column_role role = guide->columns.list[i].role;
        if (column_is_many(guide->columns.list[i].right)) continue;
        if (role == COLUMN_VOTE || role == COLUMN_LLR || role == COLUMN_PROBABILITY || role == COLUMN_VALUE)
            return guide->columns.list[i].right;
    }
    return slice_of(NULL, 0);
}

/* `import` reads the answers before the votes, which it can only take from one control. */
static bool evidence_names_controls(const struct upload_reading *reading) {
    const struct column control = {slice_of_text("from_name"), 0};
    for (uint32_t r = 0; reading->votes_on == NULL && r < reading->guide->choices.count; r++)
        if (column_is(control, reading->guide->choices.list[r].left)) return true;
    return scan_is(layouts_role_in_votes(reading->layouts, control.name), "subject");
}

/* A path to the votes or numbers overrides what a format would give. */
static enum status evidence_read_json(struct evidence_file *file, struct slice text, struct blame *ret_blame) {
    const struct upload_reading *reading = file->reading;
    const bool takes_answers = upload_takes_answers(reading);
    const struct logs_answers answers = {file->terms.hypotheses, reading->guide,
                                         takes_answers && evidence_names_controls(reading),
                                         layouts_are_pinned(reading->layouts) || file->upload == NULL};
    struct logs_reader reader = {
        evidence_take_row, file, reading->now_us, ret_blame, takes_answers ? &answers : NULL, false};
    if (!layouts_are_pinned(file->reading->layouts)) file->row.anchor = evidence_anchor(file->reading->guide);
    const struct slice anchor = file->row.anchor;
    file->is_table = false;
    enum status status = anchor.bytes > 0 ? STATUS_NOT_FOUND : logs_read_senml(text, reader);
    if (status == STATUS_NOT_FOUND && anchor.bytes == 0) status = logs_read_judged(text, reader);
    return status != STATUS_NOT_FOUND ? status : records_read(text, anchor, evidence_take_row, file, ret_blame);
}

/* Tables. */

static uint32_t evidence_judge_header(void *context, const struct csv_record *record) {
    const struct upload_reading *reading = context;
    uint32_t found = 0, filled = 0;
    bool is_jury = reading->topic != NULL && evidence_terms_of(reading, NULL).kind != EVIDENCE_READINGS;
    for (uint32_t i = 0; i < record->count; i++) {
        struct slice name = sheet_name(record->fields[i]);
        double number;
        /* A row of scores may hold a word such as "test", and a title may be "Model". */
        if (is_jury && score_read(name, true, &number) && number > 0 && number < 1 &&
            evidence_terms_of(reading, NULL).kind == EVIDENCE_VOTES)
            return 0;
        found +=
            row_knows(reading->guide, name) || row_knows(NULL, logger_bare_name(name)) ||
            (is_jury && record->count > 1 &&
             words_are(
                 name,
                 "image id|row id|file name|prediction|predicted|y pred|y true|predicted label|predicted class|pred label|pred class|uid|worker id|hitid"));
        filled += name.bytes > 0;
    }
    return found > 0 && is_jury ? 2 * found + (filled > 1) : found;
}

bool upload_has_header(char *text, size_t bytes) {
    static const struct guide unguided;
    struct upload_reading reading = {.guide = &unguided};
    struct sheet sheet;
    struct blame blame;
    return sheet_open_judged(text, bytes, evidence_judge_header, &reading, &sheet, &blame) == STATUS_OK;
}

/* Without any known name, either the guide gives columns by number and there is no header, or it names judges. */
static enum status evidence_open_table(struct evidence_file *file, char *text, size_t bytes, struct sheet *ret_sheet,
                                       struct blame *ret_blame) {
    if (layouts_are_pinned(file->reading->layouts)) {
        const struct sheet_start start = layout_find_start(file->reading, slice_of(text, bytes));
        TRY(layout_check_separator(file->reading, slice_of(text, bytes), ret_blame));
        return start.separator != 0
                   ? sheet_open_at(text, bytes, start, ret_sheet, ret_blame)
                   : blame_line(ret_blame, 1, STATUS_CONFLICT,
                                "--layout has no layout for a table of %s; save one with this file among the others",
                                layout_holds(file->reading));
    }
    const bool is_nameless = file->reading->topic != NULL && file->terms.kind == EVIDENCE_VOTES &&
                             guide_release(file->reading->guide) != RELEASE_0_7 &&
                             sheet_would_take_row(text, bytes, evidence_judge_header, file->reading);
    enum status status =
        is_nameless ? STATUS_MISSING
                    : sheet_open_judged(text, bytes, evidence_judge_header, file->reading, ret_sheet, ret_blame);
    if (status != STATUS_MISSING) return status;
    TRY(sheet_check_first_line(slice_of(text, bytes), ret_blame));
    bool is_guided = evidence_anchor(file->reading->guide).bytes > 0;
    if ((!is_guided && file->reading->topic == NULL) || !sheet_open_plain(text, bytes, ret_sheet))
        return blame_line(
            ret_blame, 1, status,
            "this is a file of an unknown kind: there is no header row with llr, loglik, probability, vote or value; name a column, as in --column vote=2");
    if (is_guided) return STATUS_OK;
    TRY(sheet_take_header(ret_sheet, ret_blame));
    /* A spreadsheet fills a title's row with empty cells. */
    for (; ret_sheet->width <= 1 && ret_sheet->header.count > 1 && ret_sheet->csv.at < ret_sheet->csv.end;
         ret_sheet->titles++)
        TRY(sheet_take_header(ret_sheet, ret_blame));
    return STATUS_OK;
}

static enum status evidence_take_zone(struct evidence_file *file, struct blame *ret_blame) {
    const struct named_row *record = &file->record;
    struct moment_style *times = &file->timing.times;
    for (uint32_t i = 0; i < record->count; i++)
        if (file->row.roles[i] == COLUMN_TIME) TRY(logger_take_zone(record, i, times, ret_blame));
    file->reading->notes.lacks_zone = record->form != NULL && !times->is_zoned;
    return STATUS_OK;
}

/* Loggers leave out the columns for events at the end of a row, and Mechanical Turk those for the requester. */
static enum status evidence_take_values(struct evidence_file *file, const struct sheet *sheet,
                                        struct blame *ret_blame) {
    struct named_row *record = &file->record;
    bool is_fit = sheet->record.count < record->count;
    for (uint32_t i = 0; i < record->count; i++) {
        record->values[i] = i < sheet->record.count ? sheet_trim(sheet->record.fields[i]) : slice_of_text("");
        is_fit &= i < sheet->record.count || (file->row.roles[i] <= COLUMN_IGNORE &&
                                              (record->form != NULL || scan_is(record->names[i], "approve reject")));
    }
    return is_fit ? STATUS_OK : sheet_check_width(sheet, ret_blame);
}

static enum status evidence_take_rows(struct evidence_file *file, struct sheet *sheet, struct blame *ret_blame) {
    struct named_row *record = &file->record;
    file->row.has_decimal_comma = sheet_has_decimal_comma(sheet);
    sheet->is_ragged = true;
    TRY(guide_check(file->reading->guide, record->columns, record->count, ret_blame));
    file->row.record = record;
    if (!evidence_keeps_layout(file)) TRY(evidence_settle(file, ret_blame));
    if (file->upload != NULL && !row_has_amount(&file->row) &&
        !(file->row.has[COLUMN_QUESTION] && file->survey.rows > 0 && file->row.has[COLUMN_REMARK])) {
        /* A broken first row has left nothing to survey. */
        enum status status = sheet_next(sheet, &(struct sheet_row){0}, ret_blame);
        if (status == STATUS_NOT_FOUND && file->reading->predict != NULL)
            return blame_line(ret_blame, record->line, STATUS_BAD_VALUE, "the table has no rows below this header");
        return status == STATUS_OK || status == STATUS_NOT_FOUND ? evidence_refuse_lack(file, ret_blame) : status;
    }
    if (file->upload != NULL) TRY(evidence_take_zone(file, ret_blame));
    file->reading->first_line = sheet->csv.line;
    bool may_have_units =
        file->terms.kind == EVIDENCE_READINGS && file->reading->memory == NULL && record->form == NULL;
    if (file->upload != NULL && file->refusal == STATUS_OK)
        file->short_path = short_path_open(&file->row, file->reading, sheet);
    for (struct sheet_row row;; may_have_units = false) {
        enum status status = sheet_next(sheet, &row, ret_blame);
        if (status != STATUS_OK) return status == STATUS_NOT_FOUND ? STATUS_OK : status;
        record->line = row.line;
        TRY(evidence_take_values(file, sheet, ret_blame));
        if (may_have_units && !file->row.has[COLUMN_UNIT] && logger_take_units(record)) continue;
        TRY(evidence_take_row(file, record, ret_blame));
        if (file->short_path != NULL && file->refusal == STATUS_OK) short_path_run(file->short_path);
        if (file->is_skimmed && file->survey.rows >= SURVEY_ROWS) survey_skim(&file->survey, sheet);
    }
}

/* A marking in a title or in any comment is the whole file's. */
static void evidence_find_marking(struct upload_reading *reading, struct slice text, const char *rows) {
    struct marking_reader reader = {reading->guide, &reading->omitted.restrictions};
    if (text.bytes == 0 || (rows == (const char *)text.data && memchr(text.data, '#', text.bytes) == NULL)) return;
    while (text.bytes > 0) {
        bool is_above = (const char *)text.data < rows;
        struct slice line = scan_line(&text);
        if (is_above || scan_begins(line, "#"))
            reading->marking = marking_stricter(reading->marking, marking_in_text(reader, line));
    }
}

static bool evidence_is_of_fasttext(struct slice text) {
    struct slice line = scan_line(&text);
    return scan_prefix(&line, "__label__") && scan_before(line, ",;\t").bytes == line.bytes;
}

static enum status evidence_read_lines(struct evidence_file *file, char *text, size_t bytes,
                                       struct blame *ret_blame) {
    struct sheet sheet = {.csv = csv_of(text, bytes), .width = file->keys_count, .key = 1};
    memset(sheet.place, -1, sizeof sheet.place);
    file->record = (struct named_row){.line = 1, .count = file->keys_count};
    for (uint32_t i = 0; i < file->keys_count; i++) {
        file->record.columns[i] = file->keys[i];
        file->record.names[i] = file->keys[i].name;
    }
    return evidence_take_rows(file, &sheet, ret_blame);
}

/* Columns that are lined up with blanks look like one. */
static enum status evidence_advise_separator(struct slice text, enum status status, struct blame *ret_blame) {
    struct slice line = slice_of_text("");
    for (int i = 0; i < 2 * SURVEY_TELLING_ROWS && text.bytes > 0; i++) {
        const struct slice next = scan_line(&text);
        if (next.bytes > 0) line = next;
    }
    if (scan_before(line, ",;\t|").bytes < line.bytes) return status;
    (void)scan_word(&line);
    if (scan_before(line, SCAN_DIGITS).bytes < line.bytes)
        advice_add(ret_blame, "; blanks don't separate columns, so save the table with commas or tabs");
    return status;
}

static enum status evidence_read_text(struct evidence_file *file, char *text, size_t bytes, struct blame *ret_blame) {
    struct sheet sheet = {0};
    struct logs_reader reader = {evidence_take_row, file, file->reading->now_us, ret_blame, NULL, false};
    bool is_numbered = scan_only(evidence_anchor(file->reading->guide), SCAN_DIGITS) ||
                       (layouts_are_pinned(file->reading->layouts) &&
                        layout_find_start(file->reading, slice_of(text, bytes)).separator != 0);
    if (file->lines != NULL) return evidence_read_lines(file, text, bytes, ret_blame);
    evidence_find_marking(file->reading, slice_of(text, bytes), text);
    file->is_table = false;
    if (!is_numbered && evidence_is_of_fasttext(slice_of(text, bytes)))
        return blame_line(
            ret_blame, 1, STATUS_BAD_FORMAT,
            "this is fastText's output, which names no cases; with their ids in a file IDS, make a table: (echo id,prediction,confidence; awk '{print substr($1,10) \",\" ($2>1?1:$2)}' FILE | paste -d, IDS -)");
    enum status status = is_numbered ? STATUS_NOT_FOUND : logs_read_lines(slice_of(text, bytes), reader);
    if (status != STATUS_NOT_FOUND) return status;
    if (file->reading->lacks_header)
        return blame_line(ret_blame, 1, STATUS_BAD_FORMAT, "this is neither JSON, nor a number, nor line protocol");
    file->is_table = true;
    status = evidence_open_table(file, text, bytes, &sheet, ret_blame);
    if (status != STATUS_OK) return evidence_advise_separator(slice_of(text, bytes), status, ret_blame);
    file->row.start = (struct sheet_start){sheet.line, sheet.csv.separator, sheet.header.count > 0};
    logger_take_columns(slice_of(text, bytes), &sheet, &file->record);
    evidence_find_marking(file->reading, slice_of(text, (size_t)(sheet.csv.at - text)), sheet.csv.at);
    status = evidence_take_rows(file, &sheet, ret_blame);
    file->reading->notes.titles = file->record.form == NULL ? sheet.titles : 0;
    file->reading->notes.totals = sheet.totals;
    return status != STATUS_OK && sheet.width == 1 && file->row.number <= 1
               ? evidence_advise_separator(slice_of(text, bytes), status, ret_blame)
               : status;
}

/* The file. */

static struct evidence_file *evidence_file_open(struct upload_reading *reading) {
    struct evidence_file *file = calloc(1, sizeof *file);
    CHECK(file != NULL);
    file->reading = reading;
    file->terms = evidence_terms_of(reading, reading->question);
    file->timing.times = guide_times(reading->guide);
    file->row.timing = &file->timing;
    file->row.terms = file->terms;
    file->row.memory = &file->memory;
    file->memory.agreed = json_object();
    file->memory.subjects = json_object();
    file->memory.spellings = reading->spellings != NULL ? json_incref(reading->spellings) : json_object();
    reading->hypotheses = file->terms.hypotheses;
    return file;
}

static void evidence_file_close(struct evidence_file *file) {
    for (uint32_t i = 0; i < file->count; i++) free((void *)(uintptr_t)file->columns[i].name.data);
    for (uint32_t i = 0; i < file->keys_count; i++) free((void *)(uintptr_t)file->keys[i].name.data);
    free(file->lines);
    survey_free(&file->survey);
    json_decref(file->memory.agreed);
    json_decref(file->memory.subjects);
    json_decref(file->memory.spellings);
    dictionary_free(&file->memory.votes);
    label_list_free(&file->memory.labels);
    proposal_free_rivals(file->memory.rivals);
    free(file);
}

/* What is wrong with the file is left to the second reading. A table is copied, because reading unquotes in place. */
static void evidence_survey(struct evidence_file *file, struct slice text, bool is_json) {
    struct upload_reading *reading = file->reading, scratch = *reading;
    struct blame unused;
    file->reading = &scratch;
    file->upload = NULL;
    struct evidence_row row = file->row;
    uint32_t settled = file->settled, filled = 0;
    file->settled = 0;
    if (is_json) {
        (void)evidence_read_json(file, text, &unused);
    } else if (text.bytes > 0) {
        size_t bytes = file->is_thorough ? text.bytes : num_min_size(text.bytes, EVIDENCE_SURVEY_BYTES);
        while (bytes < text.bytes && bytes > 1 && text.data[bytes - 1] != '\n') bytes--;
        char *copy = malloc(bytes);
        CHECK(copy != NULL);
        (void)evidence_read_text(file, memcpy(copy, text.data, bytes), bytes, &unused);
        free(copy);
    }
    file->reading = reading;
    reading->surveyed = file->survey.rows;
    survey_settle_order(&file->survey, &file->timing.times);
    /* A pipe's votes keep their layout, until a column has its first value. */
    for (uint32_t i = 0; i < file->survey.count; i++) filled += file->survey.columns[i].filled > 0;
    bool is_kept = file->terms.kind == EVIDENCE_VOTES && filled == file->filled && row.record == &file->record &&
                   reading->sides[UPLOAD_FOR] + reading->sides[UPLOAD_AGAINST] > 0;
    file->row = row;
    file->row.record = &file->record;
    file->settled = is_kept ? settled : 0;
    file->filled = filled;
}

/* After a first survey of JSON: if it is a jury's many lines with the same keys, `text` becomes their table. */
static bool evidence_take_lines(struct evidence_file *file, struct slice *text) {
    const struct survey *survey = &file->survey;
    if (survey->rows < SURVEY_ROWS || survey->form != NULL || file->row.anchor.bytes > 0 ||
        file->reading->topic == NULL || file->terms.kind != EVIDENCE_VOTES || file->reading->memory != NULL)
        return false;
    file->lines = json_lines_as_table(*text, survey->count, &text->bytes);
    if (file->lines == NULL) return false;
    text->data = (const uint8_t *)file->lines;
    file->is_table = true;
    file->keys_count = survey->count;
    for (uint32_t i = 0; i < survey->count; i++) file->keys[i] = survey_keep_column(survey->columns[i].column);
    return true;
}

/* Labels may be sorted, so their first rows don't speak for the rest. */
static void evidence_survey_rest(struct evidence_file *file, struct slice text, bool is_json) {
    if (file->survey.rows < SURVEY_ROWS && (is_json || text.bytes <= EVIDENCE_SURVEY_BYTES)) return;
    survey_free(&file->survey);
    file->is_thorough = true;
    evidence_survey(file, text, is_json);
}

/* The first rows are enough for readings, for a question's own fields, and for a jury's table that leaves no doubt. */
static bool evidence_needs_rest(const struct evidence_file *file) {
    const struct survey *survey = &file->survey;
    size_t scored = 0;
    if (file->reading->memory != NULL || file->terms.kind == EVIDENCE_READINGS) return false;
    if (file->reading->topic == NULL)
        return !survey_has_role(survey, COLUMN_LLR) && !survey_has_role(survey, COLUMN_LOGLIK) &&
               !survey_has_role(survey, COLUMN_VALUE);
    if (file->is_table && file->reading->wants_scores && survey_is_conclusive(survey, file->terms.hypotheses))
        return false;
    for (const struct survey_column *column = survey->columns; column < survey->columns + survey->count; column++) {
        if (column->filled == 0 && column->role == COLUMN_REMARK) return true;
        scored += column->fractions > 0 && vote_find_class(file->terms.hypotheses, file->reading->guide,
                                                           heading_of_class(column->name).word) != PLAIN_NO_VOTE;
    }
    return !file->is_table || scored < json_array_size(file->terms.hypotheses);
}

/* Keeps the rules that name one of the survey's columns, and returns a bit for each of them. */
static uint64_t evidence_keep_rules(const struct survey *survey, bool is_left, struct guide_rules *rules) {
    uint64_t met = 0;
    uint32_t kept = 0;
    for (uint32_t r = 0; r < rules->count; r++) {
        struct slice name = is_left ? rules->list[r].left : rules->list[r].right;
        bool is_met = survey->count == 0 || (survey->columns[0].column.number == 0 &&
                                             ((survey->form != NULL && !is_left) || scan_has(name, "*")));
        for (uint32_t i = 0; i < survey->count; i++) is_met |= column_is(survey->columns[i].column, name);
        if (!is_met) continue;
        rules->list[kept++] = rules->list[r];
        met |= UINT64_C(1) << r;
    }
    rules->count = kept;
    return met;
}

/* Of a guide for several files, the part that is about this one. JSON may have a field only in its later objects, and a pipe in later pieces. */
static void evidence_narrow_guide(struct upload_reading *reading, struct slice text, bool is_json,
                                  struct guide *ret_guide) {
    reading->choices_met = UINT64_MAX;
    if (!reading->shares_guide || !guide_has_columns(reading->guide)) return;
    struct upload_reading unguided = {.topic = reading->topic,
                                      .layouts = reading->layouts,
                                      .name = reading->name,
                                      .wants_answers = reading->wants_answers};
    struct evidence_file *file = evidence_file_open(&unguided);
    evidence_survey(file, text, is_json);
    *ret_guide = *reading->guide;
    reading->rules_met = evidence_keep_rules(&file->survey, false, &ret_guide->columns);
    if (reading->memory == NULL) reading->choices_met = evidence_keep_rules(&file->survey, true, &ret_guide->choices);
    if (is_json && ret_guide->choices.count < reading->guide->choices.count) {
        evidence_survey_rest(file, text, true);
        ret_guide->choices = reading->guide->choices;
        reading->choices_met = evidence_keep_rules(&file->survey, true, &ret_guide->choices);
    }
    reading->guide = ret_guide;
    evidence_file_close(file);
}

/* A file of which nothing fits is a mistake. What a pipe brings at one time may well be about something else. */
static enum status evidence_conclude(const struct evidence_file *file, struct blame *ret_blame) {
    const struct upload_reading *reading = file->reading;
    uint32_t taken = reading->sides[UPLOAD_FOR] + reading->sides[UPLOAD_AGAINST] + reading->sides[UPLOAD_NEITHER];
    bool is_among_others = reading->topic != NULL || reading->notes.form != NULL;
    if (reading->memory != NULL && is_among_others) return STATUS_OK;
    if (!file->is_table && reading->memory == NULL)
        TRY(guide_check(reading->guide, file->columns, file->count, ret_blame));
    if (file->lack.text[0] != '\0' && (taken == 0 || !is_among_others)) {
        *ret_blame = file->lack;
        return STATUS_BAD_VALUE;
    }
    if (taken > 0 || reading->omitted.counts[OMISSION_UNIT] == 0) return STATUS_OK;
    return row_refuse_units(reading, reading->omitted.causes[OMISSION_UNIT].text, file->terms.unit, 0, ret_blame);
}

/* Pinned layouts may find the rows of JSON at different paths. */
static void evidence_choose_anchor(struct evidence_file *file, struct slice text) {
    const json_t *all = layouts_pinned(file->reading->layouts, "layouts");
    struct slice chosen = slice_of_text("");
    bool has_any = false;
    for (size_t i = 0; i < json_array_size(all); i++)
        has_any |= layout_text(json_array_get(all, i), "rows_at").bytes > 0;
    for (uint32_t i = 0, best = 0; i < json_array_size(all) && has_any; i++) {
        file->row.anchor = layout_text(json_array_get(all, i), "rows_at");
        evidence_survey(file, text, true);
        const uint32_t rate = layout_rate_fields(json_array_get(all, i), &file->survey, file->reading);
        if (rate > best) best = rate, chosen = file->row.anchor;
        survey_free(&file->survey);
    }
    file->row.anchor = chosen;
}

static enum status evidence_read(char *table, struct slice text, struct upload_reading *reading,
                                 struct upload *ret_upload, struct blame *ret_blame) {
    struct evidence_file *file = reading->memory != NULL ? reading->memory : evidence_file_open(reading);
    *ret_upload = (struct upload){0};
    const struct guide *shared = reading->guide;
    struct guide own;
    evidence_narrow_guide(reading, text, table == NULL, &own);
    layouts_begin_file(reading);
    if (table == NULL && file->survey.rows == 0) evidence_choose_anchor(file, text);
    evidence_survey(file, text, table == NULL);
    if (table == NULL && evidence_take_lines(file, &text)) table = file->lines;
    if (evidence_needs_rest(file)) evidence_survey_rest(file, text, table == NULL);
    precedent_inform(reading->precedent, &file->survey);
    file->upload = ret_upload;
    file->lack.text[0] = '\0';
    /* A pipe may bring votes for ever. The member still refuses a second one. */
    if (json_object_size(file->memory.agreed) > EVIDENCE_AGREED_MAX) MUST(json_object_clear(file->memory.agreed));
    if (json_object_size(file->memory.subjects) > EVIDENCE_AGREED_MAX) {
        MUST(json_object_clear(file->memory.subjects));
        MUST(json_object_clear(file->memory.spellings));
    }
    if (file->memory.votes.count > EVIDENCE_AGREED_MAX) dictionary_free(&file->memory.votes);
    enum status status = table != NULL ? evidence_read_text(file, table, text.bytes, ret_blame)
                                       : evidence_read_json(file, text, ret_blame);
    short_path_close(file->short_path);
    file->short_path = NULL;
    if (file->refusal != STATUS_OK) {
        status = file->refusal;
        *ret_blame = file->why;
    }
    if (status == STATUS_OK) status = evidence_conclude(file, ret_blame);
    if (status == STATUS_OK) status = proposal_check_rivals(&file->memory, reading, ret_blame);
    if (status == STATUS_OK) status = proposal_check_file(reading, ret_blame);
    layouts_end_file(reading, &file->memory.labels, status != STATUS_OK);
    reading->guide = shared;
    if (reading->memory == NULL) evidence_file_close(file);
    return status;
}

void upload_remember(struct upload_reading *reading) { reading->memory = evidence_file_open(reading); }

void upload_forget(struct upload_reading *reading) {
    evidence_file_close(reading->memory);
    reading->memory = NULL;
}

enum status upload_from_json(const char *text, size_t bytes, struct upload_reading *reading,
                             struct upload *ret_upload, struct blame *ret_blame) {
    enum status status = evidence_read(NULL, slice_of(text, bytes), reading, ret_upload, ret_blame);
    /* Python writes these words into JSON. */
    if (status == STATUS_BAD_FORMAT && scan_is(scan_before(slice_of_text(ret_blame->path), "["), "llr loglik") &&
        (strstr(ret_blame->text, "'I'") != NULL || strstr(ret_blame->text, "'N'") != NULL))
        advice_add(
            ret_blame,
            ". For -Infinity give -50, or in a loglik 50 less than the largest: one report carries at most 50 nats. For NaN, leave the report out");
    return status;
}

enum status upload_from_csv(char *text, size_t bytes, struct upload_reading *reading, struct upload *ret_upload,
                            struct blame *ret_blame) {
    char empty[1] = "";
    return evidence_read(text != NULL ? text : empty, slice_of(text, bytes), reading, ret_upload, ret_blame);
}

static enum status evidence_stop(void *context, const struct prediction *row, struct upload *upload,
                                 struct blame *ret_blame) {
    (void)context, (void)row, (void)upload, (void)ret_blame;
    return STATUS_TOO_MANY;
}

void upload_find_precedent(struct slice text, struct upload_reading reading) {
    struct upload upload;
    struct blame unused = {0};
    if (text.bytes == 0) return;
    char *copy = malloc(text.bytes);
    CHECK(copy != NULL);
    text.data = memcpy(copy, text.data, text.bytes);
    reading.predict = evidence_stop;
    (void)evidence_read(sniff_format(text) == SNIFFED_TABLE ? copy : NULL, text, &reading, &upload, &unused);
    free(copy);
}

/* Guessing. */

/* Where the first rows leave no doubt about the columns, the rest can only bring further classes. */
static void evidence_survey_labels(struct evidence_file *file, struct slice text, bool is_json) {
    if (is_json) is_json = !evidence_take_lines(file, &text);
    struct classes first = {.headed = json_array(), .labelled = json_array(), .numbered = json_array()};
    classes_add_labels(&first, &file->survey, true);
    json_t *classes = classes_settle(&first);
    file->is_skimmed = survey_is_conclusive(&file->survey, classes);
    json_decref(classes);
    evidence_survey_rest(file, text, is_json);
}

/* Returns whether the file has readings. Votes go to `classes` instead. */
static bool evidence_guess_as(struct slice text, const struct guide *guide, enum row_kind kind, bool is_sure,
                              struct classes *classes) {
    struct upload_reading reading = {
        .guide = guide, .topic = json_null(), .shares_guide = is_sure, .wants_answers = true};
    struct guide own;
    bool is_json = sniff_format(text) != SNIFFED_TABLE;
    evidence_narrow_guide(&reading, text, is_json, &own);
    struct evidence_file *file = evidence_file_open(&reading);
    const struct survey *survey = &file->survey;
    file->row.terms.kind = file->terms.kind = kind;
    evidence_survey(file, text, is_json);
    bool is_evidence = is_sure || !survey_has_indicators(survey, guide);
    if (is_evidence && kind == EVIDENCE_VOTES && !classes_add_headings(classes, survey, reading.guide, is_sure)) {
        if (is_sure) evidence_survey_labels(file, text, is_json);
        classes_add_labels(classes, survey, is_sure);
    }
    bool has_values = survey_has_numbers(survey, COLUMN_VALUE);
    bool has_readings = is_evidence && survey_has_times(survey) && !survey_has_role(survey, COLUMN_VOTE) &&
                        (has_values || (survey_has_numbers(survey, COLUMN_REMARK) &&
                                        (kind == EVIDENCE_READINGS || survey->form != NULL)));
    evidence_file_close(file);
    return has_readings;
}

static json_t *evidence_guess_classes(const struct slice *texts, size_t count, const struct guide *guide,
                                      bool is_sure) {
    struct classes classes = {.headed = json_array(),
                              .labelled = json_array(),
                              .numbered = json_array(),
                              .spellings = guide_release(guide) == RELEASE_LATEST ? json_object() : NULL,
                              .keeps_digits = guide != NULL && guide->keeps_digits};
    for (size_t i = 0; i < count; i++)
        if (texts[i].bytes > 0) (void)evidence_guess_as(texts[i], guide, EVIDENCE_VOTES, is_sure, &classes);
    return classes_settle(&classes);
}

json_t *upload_find_classes(const struct slice *texts, size_t count, const struct guide *guide) {
    json_t *classes = evidence_guess_classes(texts, count, guide, true);
    return classes != NULL ? classes : json_pack("[ss]", "pass", "fail");
}

json_t *upload_find_hypotheses(struct slice text, const struct guide *guide, bool *ret_are_unmarked) {
    struct classes classes = {.headed = json_array(), .wants_logliks = true};
    if (text.bytes > 0) (void)evidence_guess_as(text, guide, EVIDENCE_VOTES, true, &classes);
    *ret_are_unmarked = classes.are_unmarked;
    return classes.headed;
}

bool upload_is_broken(struct slice text) {
    struct blame unused;
    if (text.bytes == 0 || sniff_format(text) != SNIFFED_TABLE) return false;
    char *copy = malloc(text.bytes);
    CHECK(copy != NULL);
    struct sheet sheet;
    (void)sheet_open_plain(memcpy(copy, text.data, text.bytes), text.bytes, &sheet);
    enum status status = sheet_check_first_line(text, &unused);
    while (status == STATUS_OK) status = csv_next(&sheet.csv, &sheet.record);
    free(copy);
    return status == STATUS_TOO_MANY || status == STATUS_TRUNCATED;
}

/* A value or a logger's format says more than a few columns of 0 and 1, and those say more than any other numbers. */
json_t *upload_guess_topic(struct slice text, const struct guide *guide) {
    enum sniffed format = sniff_format(text);
    /* Models write these, and reading one says how to convert it. */
    if ((format >= SNIFFED_PARQUET && format <= SNIFFED_NUMPY) || (text.bytes > 0 && evidence_is_of_fasttext(text)))
        return json_pack("{s:[ss]}", "hypotheses", "pass", "fail");
    if (text.bytes == 0 || (format != SNIFFED_EVIDENCE && format != SNIFFED_JSON && format != SNIFFED_TABLE))
        return NULL;
    if (evidence_guess_as(text, guide, EVIDENCE_UNKNOWN, false, NULL)) return json_pack("{s:{}}", "number");
    json_t *hypotheses = evidence_guess_classes(&text, 1, guide, false);
    if (hypotheses != NULL) return json_pack("{s:o}", "hypotheses", hypotheses);
    return evidence_guess_as(text, guide, EVIDENCE_READINGS, false, NULL) ? json_pack("{s:{}}", "number") : NULL;
}
