/* Files of evidence (reader/evidence/upload.h). Each is read twice: its first rows for a survey, and then all of it. */
#include <stdio.h>
#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"
#include "reader/evidence/evidence_survey.h"
#include "reader/evidence/logs.h"
#include "reader/evidence/upload.h"
#include "reader/field/advice.h"
#include "reader/sniff.h"
#include "text/scan.h"

enum { EVIDENCE_SURVEY_BYTES = 1 << 20, EVIDENCE_AGREED_MAX = 100000 };

struct evidence_file {
    struct upload_reading *reading;
    struct upload *upload; /* NULL during the survey */
    struct evidence_terms terms;
    struct survey survey;
    struct guide timing;
    json_t *agreed;
    struct evidence_row row;
    struct named_row record; /* of a table */
    bool is_table;
    struct blame lack; /* about the first row that has no amount */
    uint32_t count;    /* of the fields seen so far */
    struct column columns[CSV_FIELDS_MAX];
};

/* Rows. */

static enum status evidence_refuse_lack(const struct evidence_file *file, struct blame *ret_blame) {
    const struct evidence_row *row = &file->row;
    struct names names = {""};
    for (uint32_t i = 0; i < row->record->count; i++)
        if (row->roles[i] == COLUMN_REMARK) (void)names_add(&names, row->record->columns[i].name);
    bool is_evidence = row->has[COLUMN_OBSERVATION] || row->has[COLUMN_QUESTION] || row->record->form != NULL ||
                       file->reading->topic != NULL;
    bool is_reading = file->terms.kind == EVIDENCE_READINGS || row->record->form != NULL;
    return blame_line(
        ret_blame, row->record->line, STATUS_BAD_VALUE,
        "%sno column is called llr, loglik, probability, vote or value%s%s; name one, as in --column %s=NAME",
        is_evidence ? "" : "this is a file of an unknown kind: ", names.text[0] != '\0' ? "; unknown: " : "",
        names.text, is_reading ? "value" : "vote");
}

/* Notes each column when it is first seen. */
static void evidence_note_columns(struct evidence_file *file) {
    const struct named_row *record = file->row.record;
    file->reading->notes.form = record->form;
    for (uint32_t i = 0; i < record->count; i++) {
        struct column column = record->columns[i];
        uint32_t at = 0;
        while (at < file->count && !survey_is_same(file->columns[at], column)) at++;
        if (at < file->count || at == CSV_FIELDS_MAX) continue;
        enum column_role role = file->row.roles[i];
        table_notes_add(&file->reading->notes, column,
                        role == COLUMN_TRUTH && file->reading->take == NULL ? COLUMN_IGNORE : role);
        file->columns[file->count++] = survey_keep_column(column);
    }
}

static enum status evidence_find_roles(struct evidence_file *file, const struct named_row *record,
                                       struct blame *ret_blame) {
    file->row.record = record;
    TRY(row_find_roles(&file->row, file->reading->guide, file->terms.kind, file->reading->topic != NULL, ret_blame));
    if (file->upload == NULL) return STATUS_OK;
    for (uint32_t i = 0; i < record->count && file->reading->wants_answers && !row_has_amount(&file->row); i++)
        if (file->row.roles[i] == COLUMN_TRUTH) file->row.has[file->row.roles[i] = COLUMN_VOTE] = true;
    survey_spread(&file->survey, file->terms, &file->row);
    /* What comes through a pipe is from now, whatever other times it mentions. */
    if (file->reading->topic != NULL && file->reading->memory == NULL && !file->reading->is_fresh)
        survey_find_time(&file->survey, &file->row);
    evidence_note_columns(file);
    return STATUS_OK;
}

/* A row that lacks an amount is refused last, since a fault in the syntax says more. STATUS_TOO_MANY ends a survey. */
static enum status evidence_take_row(void *context, const struct named_row *record, struct blame *ret_blame) {
    struct evidence_file *file = context;
    struct upload_reading *reading = file->reading;
    if (!file->is_table) TRY(evidence_find_roles(file, record, ret_blame));
    if (file->upload == NULL) {
        survey_add(&file->survey, &file->row, reading->guide);
        return file->survey.rows % SURVEY_ROWS > 0 ? STATUS_OK : STATUS_TOO_MANY;
    }
    size_t count = file->upload->count;
    file->row.number++;
    bool is_bare = !row_has_amount(&file->row),
         is_among_others = file->reading->topic != NULL || record->form != NULL;
    /* Devices send other messages too. */
    if (is_bare && is_among_others) {
        reading->notes.rows++;
        reading->omitted.counts[OMISSION_SILENT]++;
        if (file->lack.text[0] == '\0') (void)evidence_refuse_lack(file, &file->lack);
        return STATUS_OK;
    }
    TRY(row_put(&file->row, reading, file->upload, ret_blame));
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
        if (role == COLUMN_VOTE || role == COLUMN_LLR || role == COLUMN_PROBABILITY || role == COLUMN_VALUE)
            return guide->columns.list[i].right;
    }
    return slice_of(NULL, 0);
}

/* A path to the votes or numbers overrides what a format would give. */
static enum status evidence_read_json(struct evidence_file *file, struct slice text, struct blame *ret_blame) {
    struct logs_reader reader = {evidence_take_row, file, file->reading->now_us, ret_blame};
    struct slice anchor = evidence_anchor(file->reading->guide);
    file->is_table = false;
    enum status status = anchor.bytes > 0 ? STATUS_NOT_FOUND : logs_read_senml(text, reader);
    if (status == STATUS_NOT_FOUND && anchor.bytes == 0) status = logs_read_judged(text, reader);
    return status != STATUS_NOT_FOUND ? status : records_read(text, anchor, evidence_take_row, file, ret_blame);
}

/* Tables. */

static uint32_t evidence_judge_header(void *context, const struct csv_record *record) {
    const struct upload_reading *reading = context;
    uint32_t found = 0;
    for (uint32_t i = 0; i < record->count; i++) {
        struct slice name = sheet_name(record->fields[i]);
        found += row_knows(reading->guide, name) || row_knows(NULL, logger_bare_name(name));
    }
    return found;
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
    enum status status = sheet_open_judged(text, bytes, evidence_judge_header, file->reading, ret_sheet, ret_blame);
    if (status != STATUS_MISSING) return status;
    bool is_guided = evidence_anchor(file->reading->guide).bytes > 0;
    if ((!is_guided && file->reading->topic == NULL) || !sheet_open_plain(text, bytes, ret_sheet))
        return blame_line(
            ret_blame, 1, status,
            "this is a file of an unknown kind: there is no header row with llr, loglik, probability, vote or value; name a column, as in --column vote=2");
    return is_guided ? STATUS_OK : sheet_take_header(ret_sheet, ret_blame);
}

/* The user's zone goes before the header's. */
static enum status evidence_take_zone(struct evidence_file *file, struct blame *ret_blame) {
    const struct named_row *record = &file->record;
    struct moment_style *times = &file->timing.times;
    for (uint32_t i = 0; i < record->count && !times->is_zoned; i++) {
        char name[NAMES_ONE_BYTES + 1];
        struct slice zone = logger_zone(record->columns[i].name), rest = zone;
        if (file->row.roles[i] != COLUMN_TIME || zone.bytes == 0) continue;
        (void)snprintf(name, sizeof name, "%.*s", (int)num_min_size(zone.bytes, NAMES_ONE_BYTES),
                       (const char *)zone.data);
        if (!(scan_prefix(&rest, "GMT") || scan_prefix(&rest, "UTC")) || !moment_set_zone(times, name))
            return blame_line(
                ret_blame, record->line, STATUS_BAD_VALUE,
                "the zone \"%s\" is ambiguous; give it, as in --timezone -05:00 or --timezone America/New_York",
                name);
    }
    file->reading->notes.lacks_zone = record->form != NULL && !times->is_zoned;
    return STATUS_OK;
}

/* Loggers leave out the columns for events at the end of a row. */
static enum status evidence_take_values(struct evidence_file *file, const struct sheet *sheet,
                                        struct blame *ret_blame) {
    struct named_row *record = &file->record;
    bool is_fit = record->form != NULL && sheet->record.count < record->count;
    for (uint32_t i = 0; i < record->count; i++) {
        record->values[i] = i < sheet->record.count ? sheet_trim(sheet->record.fields[i]) : slice_of_text("");
        is_fit &= i < sheet->record.count || file->row.roles[i] <= COLUMN_IGNORE;
    }
    return is_fit ? STATUS_OK : sheet_check_width(sheet, ret_blame);
}

static enum status evidence_take_rows(struct evidence_file *file, struct sheet *sheet, struct blame *ret_blame) {
    struct named_row *record = &file->record;
    file->row.has_decimal_comma = sheet_has_decimal_comma(sheet);
    sheet->is_ragged = true;
    TRY(guide_check(file->reading->guide, record->columns, record->count, ret_blame));
    TRY(evidence_find_roles(file, record, ret_blame));
    if (file->upload != NULL && !row_has_amount(&file->row)) return evidence_refuse_lack(file, ret_blame);
    if (file->upload != NULL) TRY(evidence_take_zone(file, ret_blame));
    file->reading->first_line = sheet->csv.line;
    for (struct sheet_row row;;) {
        enum status status = sheet_next(sheet, &row, ret_blame);
        if (status != STATUS_OK) return status == STATUS_NOT_FOUND ? STATUS_OK : status;
        record->line = row.line;
        TRY(evidence_take_values(file, sheet, ret_blame));
        TRY(evidence_take_row(file, record, ret_blame));
    }
}

/* A marking in a title or in any comment is the whole file's. */
static void evidence_find_marking(struct upload_reading *reading, struct slice text, const char *rows) {
    struct marking_reader reader = {reading->guide, &reading->omitted.restrictions};
    while (text.bytes > 0) {
        bool is_above = (const char *)text.data < rows;
        struct slice line = scan_line(&text);
        if (is_above || scan_begins(line, "#"))
            reading->marking = marking_stricter(reading->marking, marking_in_text(reader, line));
    }
}

static enum status evidence_read_text(struct evidence_file *file, char *text, size_t bytes, struct blame *ret_blame) {
    struct sheet sheet;
    struct logs_reader reader = {evidence_take_row, file, file->reading->now_us, ret_blame};
    bool is_numbered = scan_only(evidence_anchor(file->reading->guide), SCAN_DIGITS);
    evidence_find_marking(file->reading, slice_of(text, bytes), text);
    file->is_table = false;
    enum status status = is_numbered ? STATUS_NOT_FOUND : logs_read_lines(slice_of(text, bytes), reader);
    if (status != STATUS_NOT_FOUND) return status;
    if (file->reading->lacks_header)
        return blame_line(ret_blame, 1, STATUS_BAD_FORMAT, "this is neither JSON, nor a number, nor line protocol");
    file->is_table = true;
    TRY(evidence_open_table(file, text, bytes, &sheet, ret_blame));
    logger_take_columns(slice_of(text, bytes), &sheet, &file->record);
    evidence_find_marking(file->reading, slice_of(text, (size_t)(sheet.csv.at - text)), sheet.csv.at);
    status = evidence_take_rows(file, &sheet, ret_blame);
    file->reading->notes.titles = file->record.form == NULL ? sheet.titles : 0;
    file->reading->notes.totals = sheet.totals;
    return status;
}

/* The file. */

static struct evidence_file *evidence_file_open(struct upload_reading *reading) {
    struct evidence_file *file = calloc(1, sizeof *file);
    CHECK(file != NULL);
    file->reading = reading;
    file->terms = evidence_terms_of(reading, reading->question);
    file->timing.times = guide_times(reading->guide);
    file->row.timing = &file->timing;
    file->agreed = json_object();
    return file;
}

static void evidence_file_close(struct evidence_file *file) {
    for (uint32_t i = 0; i < file->count; i++) free((void *)(uintptr_t)file->columns[i].name.data);
    survey_free(&file->survey);
    json_decref(file->agreed);
    free(file);
}

/* What is wrong with the file is left to the second reading. A table is copied, because reading unquotes in place. */
static void evidence_survey(struct evidence_file *file, struct slice text, bool is_json) {
    struct upload_reading *reading = file->reading, scratch = *reading;
    struct blame unused;
    file->reading = &scratch;
    file->upload = NULL;
    if (is_json) {
        (void)evidence_read_json(file, text, &unused);
    } else if (text.bytes > 0) {
        size_t bytes = num_min_size(text.bytes, EVIDENCE_SURVEY_BYTES);
        while (bytes < text.bytes && bytes > 1 && text.data[bytes - 1] != '\n') bytes--;
        char *copy = malloc(bytes);
        CHECK(copy != NULL);
        (void)evidence_read_text(file, memcpy(copy, text.data, bytes), bytes, &unused);
        free(copy);
    }
    file->reading = reading;
    reading->surveyed = file->survey.rows;
    survey_settle_order(&file->survey, &file->timing.times);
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

static enum status evidence_read(char *table, struct slice text, struct upload_reading *reading,
                                 struct upload *ret_upload, struct blame *ret_blame) {
    struct evidence_file *file = reading->memory != NULL ? reading->memory : evidence_file_open(reading);
    *ret_upload = (struct upload){0};
    evidence_survey(file, text, table == NULL);
    file->upload = ret_upload;
    file->lack.text[0] = '\0';
    /* A pipe may bring votes for ever. The member still refuses a second one. */
    if (json_object_size(file->agreed) > EVIDENCE_AGREED_MAX) MUST(json_object_clear(file->agreed));
    reading->agreed = file->agreed;
    enum status status = table != NULL ? evidence_read_text(file, table, text.bytes, ret_blame)
                                       : evidence_read_json(file, text, ret_blame);
    if (status == STATUS_OK) status = evidence_conclude(file, ret_blame);
    reading->agreed = NULL;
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

/* Guessing. */

static json_t *evidence_guess_as(struct slice text, const struct guide *guide, enum row_kind kind, bool is_sure) {
    struct upload_reading reading = {.guide = guide, .topic = json_null()};
    struct evidence_file *file = evidence_file_open(&reading);
    const struct survey *survey = &file->survey;
    json_t *topic = NULL;
    file->terms.kind = kind;
    evidence_survey(file, text, sniff_format(text) != SNIFFED_TABLE);
    if (is_sure || !survey_has_indicators(survey)) {
        bool has_readings = survey_has_times(survey) &&
                            (survey_has_numbers(survey, COLUMN_VALUE) || survey_has_numbers(survey, COLUMN_REMARK));
        json_t *hypotheses = kind == EVIDENCE_VOTES ? survey_hypotheses(survey) : NULL;
        if (hypotheses != NULL) topic = json_pack("{s:o}", "hypotheses", hypotheses);
        if (kind != EVIDENCE_VOTES && has_readings && !survey_has_role(survey, COLUMN_VOTE) &&
            (kind == EVIDENCE_READINGS || survey->form != NULL || survey_has_numbers(survey, COLUMN_VALUE)))
            topic = json_pack("{s:{}}", "number");
    }
    evidence_file_close(file);
    return topic;
}

/* A value or a logger's format says more than a few columns of 0 and 1, and those say more than any other numbers. */
json_t *upload_guess_topic(struct slice text, const struct guide *guide, bool wants_votes) {
    enum sniffed format = sniff_format(text);
    if (text.bytes == 0 || (format != SNIFFED_EVIDENCE && format != SNIFFED_JSON && format != SNIFFED_TABLE))
        return NULL;
    json_t *topic = wants_votes ? NULL : evidence_guess_as(text, guide, EVIDENCE_UNKNOWN, false);
    if (topic == NULL) topic = evidence_guess_as(text, guide, EVIDENCE_VOTES, wants_votes);
    return topic != NULL || wants_votes ? topic : evidence_guess_as(text, guide, EVIDENCE_READINGS, false);
}
