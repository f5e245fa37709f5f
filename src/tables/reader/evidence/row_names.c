/* All rows of an import become one member's, so a second judge, sensor or quantity must not slip in. This finds whose a row is
 * and what it is about, and checks both against the rows before it. */
#include <stdio.h>
#include <stdlib.h>

#include "base/check.h"
#include "codec/utf8.h"
#include "reader/evidence/row_work.h"
#include "reader/field/unit.h"
#include "text/fields.h"
#include "text/plain.h"
#include "text/scan.h"
#include "text/words.h"

/* The name of a column of votes is its judge's, unless the rows name one. That of a column of readings is its quantity,
 * unless the sensors of one subject are compared. */
static enum column_role row_spread_role(const struct row_work *work) {
    const struct evidence_row *row = work->row;
    if (work->spread == LAYOUT_NONE) return COLUMN_IGNORE;
    if (row->roles[work->spread] != COLUMN_VALUE)
        return !row->has[COLUMN_SOURCE] ? COLUMN_SOURCE : row->spreads > 1 ? COLUMN_SUBJECT : COLUMN_IGNORE;
    bool are_sensors = work->reading->has_sensor_columns && !row->has[COLUMN_SOURCE];
    return are_sensors ? COLUMN_SOURCE : COLUMN_SUBJECT;
}

/* Like row_cell, with the name of the column that is read now. The cell's role is that column's, if it has a part. */
struct cell row_name(struct row_work *work, enum column_role role) {
    struct cell cell = row_cell(work, role);
    if (row_spread_role(work) != role) return cell;
    struct column column = work->row->record->columns[work->spread];
    struct slice name = row_judge(work->row, work->spread);
    if (work->row->roles[work->spread] == COLUMN_VALUE) name = guide_map(work->reading->guide, column, name);
    cell.value =
        cell_join(role, cell.value, name.bytes > 0 ? name : slice_of_text("?"), work->joined, ROW_JOINED_BYTES);
    return (struct cell){column, work->row->has[COLUMN_VALUE] ? COLUMN_VALUE : COLUMN_VOTE, cell.line, cell.value};
}

/* The first row under `key`, which is taken over, sets the value. Returns what it set if this one differs, or NULL. */
static const json_t *row_disagrees(struct row_work *work, json_t *key, const struct cell *cell) {
    char *text = json_dumps(key, JSON_COMPACT);
    CHECK(text != NULL);
    const json_t *first = json_object_get(work->row->memory->agreed, text);
    if (first == NULL)
        MUST(json_object_set_new(work->row->memory->agreed, text,
                                 json_stringn_nocheck((const char *)cell->value.data, cell->value.bytes)));
    free(text);
    json_decref(key);
    return first == NULL || slice_equal(slice_of(json_string_value(first), json_string_length(first)), cell->value)
               ? NULL
               : first;
}

/* Ends a refusal of a second judge, sensor or quantity. */
static enum status row_advise_choice(struct row_work *work, const struct cell *cell, const json_t *first) {
    const struct evidence_row *row = work->row;
    struct slice other = slice_of(json_string_value(first), json_string_length(first));
    if (cell->role != COLUMN_VOTE && cell->role != COLUMN_VALUE) {
        advice_only(work->blame, cell->column, other);
        return STATUS_CONFLICT;
    }
    struct names names = {""};
    for (uint32_t i = 0; i < row->record->count; i++)
        if (row->is_spread[i])
            (void)names_add(&names, row->roles[i] == COLUMN_LOGLIK
                                        ? slice_of(row->record->names[i].data, row->name_bytes[i])
                                        : row->record->columns[i].name);
    char all[NAMES_ONE_BYTES + 1];
    struct column column = cell->column;
    size_t bytes = work->spread != LAYOUT_NONE ? row->name_bytes[work->spread] : 0;
    if (row->layout.shape == LAYOUT_COLUMNS && bytes > 0 && column.name.bytes > bytes) {
        (void)snprintf(all, sizeof all, "%.*s*", (int)bytes + (column.name.data[bytes] != '.'),
                       (const char *)column.name.data);
        column = (struct column){slice_of_text(all), 0};
    }
    advice_column(work->blame, cell->role, column);
    if (row->spreads > 1) advice_add(work->blame, " (of: %s)", names.text);
    for (uint32_t i = 0; i < row->record->count && row->spreads == 1; i++) {
        if (row->roles[i] != COLUMN_SUBJECT) continue;
        advice_add(work->blame, " ");
        advice_only(work->blame, row->record->columns[i], row->record->values[i]);
    }
    return STATUS_CONFLICT;
}

/* Several quantities are several subjects only if each is known to belong: by its unit, or because it was asked for. */
enum status row_check_subject(struct row_work *work) {
    const struct upload_reading *reading = work->reading;
    struct cell cell = row_name(work, COLUMN_SUBJECT);
    bool is_reading = json_object_get(work->tell, "value") != NULL;
    bool is_chosen = guide_has_columns(reading->guide) &&
                     (guide_assigns(reading->guide, cell.role) || reading->guide->choices.count > 0);
    bool may_differ = reading->topic == NULL
                          ? !is_reading
                          : reading->subject == NULL && (!is_reading || work->has_unit || is_chosen ||
                                                         words_are(cell.column.name, "subject"));
    if (cell.value.bytes == 0 || may_differ) return STATUS_OK;
    const json_t *first = row_disagrees(work, json_pack("[O?]", json_object_get(work->tell, "question")), &cell);
    if (first == NULL) return STATUS_OK;
    (void)advice_refuse(work->blame, &cell, STATUS_CONFLICT,
                        is_reading ? "is a second quantity; choose, as with "
                                   : "is a second subject; leave out --subject, or choose one, as with ");
    (void)row_advise_choice(work, &cell, first);
    if (!is_reading || reading->take == NULL || cell.role != COLUMN_SUBJECT) return STATUS_CONFLICT;
    advice_add(work->blame, ", or if these are sensors of one quantity, add ");
    advice_column(work->blame, COLUMN_SOURCE, cell.column);
    return STATUS_CONFLICT;
}

/* A number without a unit takes readings in any one. */
enum status row_check_unit(struct row_work *work) {
    struct cell cell = {row_cell(work, COLUMN_UNIT).column, COLUMN_UNIT, work->row->record->line, work->unit};
    if (cell.value.bytes == 0) return STATUS_OK;
    const json_t *first = row_disagrees(work,
                                        json_pack("{s:O?,s:O?}", "question", json_object_get(work->tell, "question"),
                                                  "subject", json_object_get(work->tell, "subject")),
                                        &cell);
    if (first == NULL || unit_same(slice_of(json_string_value(first), json_string_length(first)), cell.value))
        return STATUS_OK;
    (void)advice_refuse(work->blame, &cell, STATUS_CONFLICT, "is a second unit of one quantity");
    if (!work->row->has[COLUMN_UNIT]) return STATUS_CONFLICT;
    advice_add(work->blame, "; choose one, as with ");
    return row_advise_choice(work, &cell, first);
}

/* All rows become one member's. So two judges can't share an observation, nor two sensors a number. */
enum status row_check_source(struct row_work *work, const char *about) {
    if (row_is_compared(work->reading)) return STATUS_OK;
    struct cell cell = row_name(work, COLUMN_SOURCE);
    bool is_reading = json_object_get(work->tell, "value") != NULL, is_topic = work->reading->topic != NULL;
    if (cell.value.bytes == 0) return STATUS_OK;
    json_t *key =
        json_pack("[s?O?]", about, is_reading || is_topic ? NULL : json_object_get(work->tell, "observation"));
    const json_t *first = row_disagrees(work, key, &cell);
    if (first == NULL) return STATUS_OK;
    (void)advice_refuse(
        work->blame, &cell, STATUS_CONFLICT,
        is_reading ? "is a second source of readings, which would all count as this member's; choose one, as with "
        : is_topic || cell.role == COLUMN_VOTE ? "is a second judge, but a member has one vote; choose one, as with "
                                               : "is a second source for one observation; choose one, as with ");
    (void)row_advise_choice(work, &cell, first);
    if (cell.role == COLUMN_VOTE) return STATUS_CONFLICT;
    if (is_reading || is_topic || !work->row->has[COLUMN_OBSERVATION])
        return advice_remedy(work->blame, &cell, STATUS_CONFLICT, NULL);
    advice_add(work->blame, ", or count each with ");
    advice_column(work->blame, COLUMN_OBSERVATION, row_cell(work, COLUMN_OBSERVATION).column);
    advice_add(work->blame, " ");
    advice_column(work->blame, COLUMN_OBSERVATION, cell.column);
    return STATUS_CONFLICT;
}

/* Without its case, its accents and the punctuation at its end. The caller frees it. */
static char *row_fold(const char *subject) {
    char *folded = plain_folded(slice_of_text(subject));
    size_t bytes = strlen(folded);
    while (bytes > 0 && strchr(" .:", folded[bytes - 1]) != NULL) folded[--bytes] = '\0';
    for (size_t i = 0; i < bytes; i++)
        if (folded[i] == '_' || folded[i] == '-') folded[i] = ' ';
    return folded;
}

/* "level" and "Level" would be two series, of which neither has all readings. */
static enum status row_check_spelling(struct row_work *work, const char *subject) {
    json_t *spellings = work->row->memory->spellings;
    char *folded = row_fold(subject);
    const char *first = json_string_value(json_object_get(spellings, folded));
    if (first == NULL) MUST(json_object_set_new(spellings, folded, json_string(subject)));
    free(folded);
    if (first == NULL || strcmp(first, subject) == 0) return STATUS_OK;
    struct cell cell = row_name(work, COLUMN_SUBJECT);
    cell.value = slice_of_text(subject);
    (void)advice_refuse(work->blame, &cell, STATUS_CONFLICT, "would be another series than ");
    advice_add(work->blame, "\"%s\"; if they are one, add ", first);
    advice_map(work->blame, (struct column){0}, cell.value, first);
    advice_add(work->blame, "; if not, rename one");
    return STATUS_CONFLICT;
}

/* For a plain question, what is judged is the observation. */
enum status row_set_subject(struct row_work *work) {
    const struct upload_reading *reading = work->reading;
    size_t bytes;
    struct slice name =
        reading->subject != NULL ? slice_of_text(reading->subject) : row_name(work, COLUMN_SUBJECT).value;
    bool is_reading = work->row->has[COLUMN_VALUE];
    if (reading->topic == NULL && (is_reading || work->row->has[COLUMN_OBSERVATION])) return STATUS_OK;
    if (name.bytes == 0 && reading->take != NULL && !work->row->has[COLUMN_SUBJECT]) name = slice_of_text("value");
    if (!utf8_valid(name))
        return blame_line(work->blame, work->row->record->line, STATUS_BAD_FORMAT,
                          "a name is not UTF-8: save the file as UTF-8");
    char *plain = plain_text(name, &bytes);
    if (bytes > 0) evidence_set_text(work->tell, reading->topic != NULL ? "subject" : "observation", plain);
    free(plain);
    const char *subject = json_string_value(json_object_get(work->tell, "subject"));
    if (reading->topic == NULL) return STATUS_OK;
    if (subject == NULL) return row_refuse_nameless(work);
    json_t *agreed = work->row->memory->subjects;
    if (!is_reading || json_object_get(agreed, subject) != NULL) return STATUS_OK;
    TRY(row_check_spelling(work, subject));
    MUST(json_object_set_new(agreed, subject, json_null()));
    return STATUS_OK;
}

/* One subject for all rows is no cure where each is a case, or where a column has the subjects. */
enum status row_refuse_nameless(const struct row_work *work) {
    const struct evidence_row *row = work->row;
    const struct upload_reading *reading = work->reading;
    (void)blame_line(work->blame, row->record->line, STATUS_MISSING, "this row names no subject");
    if (reading->is_tracked) return STATUS_MISSING;
    if (row->has[COLUMN_VALUE] && !row->has[COLUMN_SUBJECT] && row->strays.quantity != LAYOUT_NONE) {
        advice_add(work->blame, "; if a column names the quantities, add ");
        advice_column(work->blame, COLUMN_SUBJECT, row->record->columns[row->strays.quantity]);
        advice_add(work->blame, "; if all rows are of one, add --subject NAME");
    } else if (row->has[COLUMN_SUBJECT]) {
        advice_add(work->blame, "; fill it in, or name another column with --column subject=COLUMN");
    } else {
        advice_add(work->blame, "; add %s--column subject=COLUMN",
                   reading->may_name_subject || row->has[COLUMN_VALUE] ? "--subject NAME, or " : "");
    }
    return STATUS_MISSING;
}
