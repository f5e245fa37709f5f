/* Files of log-likelihoods and their answers are joined by subject, letter by letter, and no time in them is read. So a file in which
 * a time may be what names a question is refused, until its user has said what does (reader/guess/layout.h). */
#include "reader/guess/layout.h"
#include "reader/guess/survey.h"
#include "text/words.h"

static bool times_fill(const struct evidence_row *row, uint32_t i) {
    return survey_holds_times(row->surveyed[i]) || row->surveyed[i]->role == COLUMN_TIME;
}

static bool times_are_dropped(const struct evidence_row *row, uint32_t i) {
    return times_fill(row, i) && (row->roles[i] == COLUMN_TIME || layout_is_open(row, i));
}

/* An "id" of numbers may well count the rows. */
static bool times_yield_to(const struct evidence_row *row, uint32_t i) {
    return row->roles[i] == COLUMN_SUBJECT &&
           (row->is_given[i] || words_are(row->record->names[i], "subject") || !survey_is_numeric(row->surveyed[i]));
}

/* An asset comes again and again. */
static bool times_may_go_with(const struct evidence_row *row, uint32_t i) {
    const struct survey_column *column = row->surveyed[i];
    return (layout_is_open(row, i) || row->roles[i] == COLUMN_SUBJECT) && !times_fill(row, i) &&
           (column->kind == HEADING_ID || column->kind == HEADING_NAME) && column->words.count < column->counted;
}

static enum status times_refuse_dropped(const struct evidence_row *row, const struct upload_reading *reading,
                                        uint32_t time, struct blame *ret_blame) {
    const struct named_row *record = row->record;
    struct names name = {""};
    (void)names_add(&name, record->columns[time].name);
    (void)blame_line(ret_blame, record->line, STATUS_CONFLICT,
                     "the times in \"%s\" would be dropped; if they name the questions, add", name.text);
    for (uint32_t pass = 0; pass < 2; pass++)
        for (uint32_t i = 0; i < record->count; i++) {
            if (pass == 0 ? !times_may_go_with(row, i) : i != time && row->roles[i] != COLUMN_TIME) continue;
            advice_add(ret_blame, " ");
            advice_column(ret_blame, COLUMN_SUBJECT, record->columns[i]);
        }
    advice_add(ret_blame, ", and else ");
    advice_column(ret_blame, COLUMN_IGNORE, record->columns[time]);
    advice_add(ret_blame, reading->wants_answers ? "; " UPLOAD_ANSWERS_BY_TIME : "; " UPLOAD_RAW_READINGS);
    return STATUS_CONFLICT;
}

static enum status times_refuse_intervals(const struct evidence_row *row, uint32_t end, struct blame *ret_blame) {
    (void)blame_line(
        ret_blame, row->record->line, STATUS_CONFLICT,
        "these rows have two times, like intervals, but each would answer only one question; " UPLOAD_ANSWERS_BY_TIME
        "; if they are no intervals, add ");
    advice_column(ret_blame, COLUMN_IGNORE, row->record->columns[end]);
    return STATUS_CONFLICT;
}

enum status layout_check_times(const struct evidence_row *row, const struct upload_reading *reading,
                               struct blame *ret_blame) {
    uint32_t dropped = LAYOUT_NONE, end = LAYOUT_NONE, clocks = 0;
    bool is_named = reading->subject != NULL, is_named_by_time = false;
    if (guide_times(reading->guide).is_zoned)
        return blame_line(
            ret_blame, 0, STATUS_CONFLICT,
            "--timezone has no effect here, since subjects are compared letter by letter; write the times in UTC, as your partners do; " UPLOAD_RAW_READINGS);
    for (uint32_t i = 0; i < row->record->count; i++) {
        const bool is_dropped = times_are_dropped(row, i), is_subject = row->roles[i] == COLUMN_SUBJECT;
        if (!reading->wants_answers && reading->memory == NULL && (is_dropped || is_subject) &&
            row->surveyed[i]->falls > 0 && row->surveyed[i]->rises == 0)
            return blame_line(
                ret_blame, row->record->line, STATUS_CONFLICT,
                "the newest row comes first, so the record would run backwards; sort the rows by time, oldest first");
        is_named |= times_yield_to(row, i);
        is_named_by_time |=
            is_subject && survey_holds_times(row->surveyed[i]) && !words_are(row->record->names[i], "subject");
        if (is_dropped && dropped == LAYOUT_NONE) dropped = i;
        if (is_dropped && survey_holds_times(row->surveyed[i])) end = i, clocks++;
    }
    if (reading->wants_answers && (is_named ? is_named_by_time && clocks > 0 : clocks > 1))
        return times_refuse_intervals(row, end, ret_blame);
    return is_named || dropped == LAYOUT_NONE ? STATUS_OK : times_refuse_dropped(row, reading, dropped, ret_blame);
}
