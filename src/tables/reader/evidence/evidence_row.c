/* Rows of evidence (reader/evidence/evidence_row.h). */
#include "reader/evidence/evidence_row.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/check.h"
#include "codec/utf8.h"
#include "reader/evidence/row_work.h"
#include "reader/evidence/vote.h"
#include "text/fields.h"
#include "text/plain.h"
#include "text/scan.h"
#include "text/words.h"
#include "wire/juries/round.h"

/* "--map 1=spam" is about votes, and not about the subject or the judge that is called 1. */
static struct slice row_map(const struct row_work *work, uint32_t column, struct slice value) {
    const struct evidence_row *row = work->row;
    const struct guide *guide = work->reading->guide;
    enum column_role role = row->roles[column];
    struct slice meant = guide_map(guide, row->record->columns[column], value);
    if (meant.data == value.data || (role != COLUMN_SUBJECT && role != COLUMN_SOURCE && role != COLUMN_OBSERVATION))
        return meant;
    bool is_vote = vote_find(row->terms.hypotheses, meant, PLAIN_NO_VOTE) != PLAIN_NO_VOTE || meaning_abstains(meant);
    return is_vote && meant.data == guide_map(guide, (struct column){0}, value).data ? value : meant;
}

struct cell row_cell(struct row_work *work, enum column_role role) {
    const struct named_row *record = work->row->record;
    struct cell cell = {.role = role, .line = record->line, .value = slice_of_text("")};
    for (uint32_t i = 0; work->row->has[role] && i < record->count; i++) {
        if (work->row->roles[i] != role || (work->row->is_spread[i] && i != work->spread)) continue;
        struct slice value = record->values[i];
        if (role < COLUMN_CONTENT) value = row_map(work, i, scan_trim(value));
        if (cell.value.bytes == 0) cell.column = record->columns[i];
        cell.value = cell_join(role, cell.value, value, work->joined, ROW_JOINED_BYTES);
    }
    return cell;
}

enum status row_check_text(const struct row_work *work, const struct cell *cell) {
    if (!utf8_valid(cell->value))
        return advice_refuse(work->blame, cell, STATUS_BAD_FORMAT, "is not UTF-8: save the file as UTF-8");
    if (cell->role != COLUMN_CONTENT && plain_has_controls(cell->value))
        return advice_refuse(work->blame, cell, STATUS_BAD_FORMAT, "contains control characters");
    return STATUS_OK;
}

static enum status row_check_texts(const struct row_work *work) {
    const struct named_row *record = work->row->record;
    for (uint32_t i = 0; i < record->count; i++) {
        struct cell cell = {record->columns[i], work->row->roles[i], record->line, record->values[i]};
        bool is_name = cell.role == COLUMN_OBSERVATION || cell.role == COLUMN_SUBJECT || cell.role == COLUMN_TIME;
        if ((cell.role < COLUMN_QUESTION && !is_name) || (work->row->is_spread[i] && i != work->spread)) continue;
        TRY(row_check_text(work, &cell));
    }
    return STATUS_OK;
}

/* Names that look the same are the same (text/plain.h). */
static void row_set_name(struct row_work *work, enum column_role role) {
    size_t bytes;
    struct slice text = row_cell(work, role).value;
    if (text.bytes == 0) return;
    char *plain = plain_text(text, &bytes);
    evidence_set_text(work->tell, column_role_name(role), plain);
    free(plain);
}

enum status row_take_meaning(struct row_work *work) {
    const struct named_row *record = work->row->record;
    for (uint32_t i = 0; i < record->count && work->row->layout.has_meanings; i++) {
        struct cell cell = {record->columns[i], work->row->roles[i], record->line, record->values[i]};
        if (cell.role == COLUMN_REMARK || cell.role == COLUMN_CONTENT) {
            work->meaning.marking = marking_stricter(
                work->meaning.marking, marking_of_protocols(meaning_markings(row_meanings(work)), cell.value));
        } else if (cell.role == COLUMN_STATUS || cell.role == COLUMN_ERROR) {
            TRY(row_take_failure(work, i));
        } else {
            TRY(meaning_add(&work->meaning, row_meanings(work), &cell, work->blame));
        }
    }
    work->abstains = work->meaning.omission == OMISSION_SILENT;
    if (work->meaning.is_withdrawn) row_abstain(work, slice_of_text("withdrawn"));
    return STATUS_OK;
}

/* Of the rows that count for nothing, a jury still hears those of a judge that gave no answer. */
bool row_goes_on(const struct row_work *work) {
    return work->meaning.marking <= work->reading->widest &&
           (work->meaning.omission == OMISSION_NONE ||
            (work->reading->topic != NULL && work->row->terms.kind == EVIDENCE_VOTES &&
             (work->abstains || row_is_compared(work->reading))));
}

static struct slice row_field(const struct row_work *work, const char *name) {
    const struct named_row *record = work->row->record;
    for (uint32_t i = 0; i < record->count; i++)
        if (scan_is(record->columns[i].name, name)) return scan_trim(record->values[i]);
    return slice_of_text("");
}

/* Like the API's, a row may name a topic and a subject in place of a question. */
static bool row_names_topic(const struct row_work *work) {
    return work->reading->topic == NULL && json_object_get(work->tell, "question") == NULL &&
           topic_name_valid(row_field(work, "topic")) && row_field(work, "subject").bytes > 0;
}

/* Only the member knows that topic's terms, so it gets these fields as they are, and judges them. */
static enum status row_set_for_topic(struct row_work *work) {
    static const char *const names[] = {"topic", "subject", "vote", "value", "unit", "reach", "for", "until"};
    struct slice by_hand = row_field(work, "by_hand");
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        struct slice text = row_field(work, names[i]);
        uint64_t time_us;
        if (text.bytes == 0) continue;
        bool is_time = strcmp(names[i], "until") == 0 && moment_from_text(text, &time_us) == STATUS_OK;
        json_t *value =
            is_time ? json_integer((json_int_t)time_us) : json_stringn((const char *)text.data, text.bytes);
        if (json_object_set_new(work->tell, names[i], value) != 0)
            return blame_line(work->blame, work->row->record->line, STATUS_BAD_FORMAT,
                              "%s is not UTF-8: save the file as UTF-8", names[i]);
    }
    if (scan_is(by_hand, "true")) MUST(json_object_set_new(work->tell, "by_hand", json_true()));
    if (row_field(work, "vote").bytes + row_field(work, "value").bytes == 0) TRY(row_set_amounts(work));
    bool is_named = json_object_get(work->tell, "observation") != NULL;
    TRY(row_set_time(work));
    if (!is_named) (void)json_object_del(work->tell, "observation");
    return STATUS_OK;
}

static void row_set_content(struct row_work *work) {
    for (enum column_role role = COLUMN_CONTENT; role <= COLUMN_CONTENT_BASE64; role++) {
        struct slice content = row_cell(work, role).value;
        json_t *text = content.bytes > 0 ? json_stringn((const char *)content.data, content.bytes) : NULL;
        if (text != NULL) MUST(json_object_set_new(work->tell, column_role_name(role), text));
    }
}

static enum status row_fill(struct row_work *work) {
    TRY(row_check_texts(work));
    evidence_set_text(work->tell, "question", work->reading->question);
    row_set_name(work, COLUMN_QUESTION);
    row_set_name(work, COLUMN_OBSERVATION);
    TRY(row_take_meaning(work));
    if (row_names_topic(work) && row_goes_on(work)) {
        row_set_content(work);
        return row_set_for_topic(work);
    }
    size_t names = json_object_size(work->tell);
    if (work->meaning.omission == OMISSION_NONE && row_goes_on(work)) TRY(row_set_amounts(work));
    if (json_object_size(work->tell) == names && row_has_amount(work->row) && work->meaning.omission == OMISSION_NONE)
        row_abstain(work, slice_of(NULL, 0));
    if (!row_goes_on(work)) return STATUS_OK;
    TRY(row_check_subject(work));
    TRY(row_set_subject(work));
    if (work->reading->topic == NULL || work->row->has[COLUMN_VALUE]) TRY(row_set_time(work));
    TRY(row_check_unit(work));
    TRY(row_check_source(
        work, json_string_value(json_object_get(work->tell, work->reading->topic != NULL ? "subject" : "question"))));
    row_set_content(work);
    return STATUS_OK;
}

static enum status row_put_tell(struct row_work *work, struct upload *upload) {
    work->tell = json_object();
    TRY(row_fill(work));
    if (!row_goes_on(work)) return STATUS_OK;
    if (work->reading->topic != NULL) return row_put_reading(work, upload);
    if (work->reading->may_round) MUST(json_object_set_new(work->tell, "round", json_true()));
    upload_add(upload, work->tell, work->row->record->line);
    return STATUS_OK;
}

void row_note_sample(const struct row_work *work, const struct prediction *prediction) {
    const struct vote_layout *layout = &work->row->layout;
    if (work->reading->samples[UPLOAD_SAMPLES - 1][0] != '\0' || layout->count == 0) return;
    uint32_t at = 0;
    struct names subject = {""}, numbers = {""};
    char text[NAMES_ONE_BYTES + 1];
    while (work->reading->samples[at][0] != '\0') at++;
    (void)names_add(&subject, prediction->subject);
    (void)snprintf(text, sizeof text, "confidence %.6g", prediction->confidence);
    if (prediction->form == PREDICTION_CONFIDENCE) (void)names_add(&numbers, slice_of_text(text));
    for (uint32_t h = 0; h < layout->count && prediction->form >= PREDICTION_PROBABILITIES; h++) {
        (void)snprintf(text, sizeof text, "%.40s %.6g", (const char *)layout->names[h].data, prediction->scores[h]);
        (void)names_add(&numbers, slice_of_text(text));
    }
    bool has_numbers = prediction->form != PREDICTION_LABEL;
    (void)snprintf(work->reading->samples[at], UPLOAD_SAMPLE_BYTES, "\"%.60s\" is read as %.128s%s%s%s", subject.text,
                   prediction->vote != PLAIN_NO_VOTE ? (const char *)layout->names[prediction->vote].data
                                                     : "no answer",
                   has_numbers ? " (" : "", numbers.text, has_numbers ? ")" : "");
}

static void row_count(const struct row_work *work) {
    struct upload_reading *reading = work->reading;
    uint32_t favoured = work->favoured;
    if (work->meaning.marking > reading->widest) {
        reading->kept_back[work->meaning.marking]++;
    } else if (work->meaning.omission != OMISSION_NONE && !(work->abstains && row_goes_on(work))) {
        reading->omitted.counts[work->meaning.omission]++;
    } else {
        reading->sides[favoured == 0 ? UPLOAD_FOR : favoured == UINT32_MAX ? UPLOAD_NEITHER : UPLOAD_AGAINST]++;
        if (favoured < HYPOTHESES_MAX) reading->classes[favoured]++;
        reading->readings += work->tell != NULL && json_object_get(work->tell, "value") != NULL;
        reading->rounded += work->is_rounded;
    }
}

static enum status row_put_one(const struct evidence_row *row, uint32_t spread, struct upload_reading *reading,
                               struct upload *upload, struct blame *ret_blame) {
    reading->notes.rows++;
    if (!row_is_chosen(row, reading->guide)) {
        reading->omitted.counts[OMISSION_UNCHOSEN]++;
        return STATUS_OK;
    }
    char joined[ROW_JOINED_BYTES];
    struct row_work work = {.row = row,
                            .reading = reading,
                            .blame = ret_blame,
                            .joined = joined,
                            .favoured = PLAIN_NO_VOTE,
                            .meaning.marking = reading->marking,
                            .spread = spread};
    bool is_jury = reading->topic != NULL && row->terms.kind == EVIDENCE_VOTES;
    enum status status = (is_jury ? row_put_prediction : row_put_tell)(&work, upload);
    if (status == STATUS_OK) row_count(&work);
    reading->merged += status == STATUS_DUPLICATE;
    json_decref(work.tell);
    return status == STATUS_DUPLICATE ? STATUS_OK : status;
}

enum status row_put(const struct evidence_row *row, struct upload_reading *reading, struct upload *upload,
                    struct blame *ret_blame) {
    if (row->spreads == 0) return row_put_one(row, LAYOUT_NONE, reading, upload, ret_blame);
    for (uint32_t i = 0; i < row->record->count; i++)
        if (row->is_spread[i]) TRY(row_put_one(row, i, reading, upload, ret_blame));
    return STATUS_OK;
}
