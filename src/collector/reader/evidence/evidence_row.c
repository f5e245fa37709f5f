/* Rows of evidence (reader/evidence/evidence_row.h). */
#include "reader/evidence/evidence_row.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/check.h"
#include "base/decimal.h"
#include "base/limits.h"
#include "base/num.h"
#include "codec/rfc3339.h"
#include "codec/utf8.h"
#include "reader/evidence/logs.h"
#include "reader/evidence/vote.h"
#include "reader/field/amount.h"
#include "reader/field/unit.h"
#include "text/fields.h"
#include "text/plain.h"
#include "text/scan.h"
#include "text/words.h"
#include "wire/field.h"
#include "wire/round.h"

struct row_work {
    const struct evidence_row *row;
    struct upload_reading *reading;
    struct blame *blame;
    json_t *tell;
    struct meaning meaning;
    uint32_t spread; /* the one of several votes or values that is read now; CSV_FIELDS_MAX: none */
    bool abstains;   /* unlike a vote that is pending, or that the user skips */
    bool is_rounded;
    struct slice unit; /* of a reading, if the terms have none */
    bool has_unit;     /* the terms', and it says so */
    char joined[2 * SUBJECT_BYTES_MAX];
};

static struct meaning_reader row_meanings(const struct row_work *work) {
    return (struct meaning_reader){work->reading->guide, work->reading->now_us, &work->reading->omitted, NULL};
}

/* After the guide's mapping, and valid until the next call. */
static struct cell row_cell(struct row_work *work, enum column_role role) {
    const struct named_row *record = work->row->record;
    struct cell cell = {.role = role, .line = record->line, .value = slice_of_text("")};
    for (uint32_t i = 0; work->row->has[role] && i < record->count; i++) {
        if (work->row->roles[i] != role || (work->row->is_spread[i] && i != work->spread)) continue;
        struct slice value = record->values[i];
        if (role < COLUMN_CONTENT) value = guide_map(work->reading->guide, record->columns[i], scan_trim(value));
        if (cell.value.bytes == 0) cell.column = record->columns[i];
        cell.value = cell_join(role, cell.value, value, work->joined, sizeof work->joined);
    }
    return cell;
}

static struct evidence_terms row_terms(const struct row_work *work) {
    return evidence_terms_of(work->reading, json_string_value(json_object_get(work->tell, "question")));
}

static enum status row_check_texts(const struct row_work *work) {
    const struct named_row *record = work->row->record;
    for (uint32_t i = 0; i < record->count; i++) {
        struct cell cell = {record->columns[i], work->row->roles[i], record->line, record->values[i]};
        bool is_name = cell.role == COLUMN_OBSERVATION || cell.role == COLUMN_SUBJECT || cell.role == COLUMN_TIME;
        if ((cell.role < COLUMN_QUESTION && !is_name) || (work->row->is_spread[i] && i != work->spread)) continue;
        if (!utf8_valid(cell.value))
            return advice_refuse(work->blame, &cell, STATUS_BAD_FORMAT, "is not UTF-8: save the file as UTF-8");
        if (cell.role != COLUMN_CONTENT && plain_has_controls(cell.value))
            return advice_refuse(work->blame, &cell, STATUS_BAD_FORMAT, "contains control characters");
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

/* Numbers. */

static enum status row_spell(const struct row_work *work, const struct cell *cell, struct slice text,
                             char ret_number[AMOUNT_BYTES_MAX + 1]) {
    enum status status = amount_read(text, work->row->has_decimal_comma, ret_number);
    if (status == STATUS_OK) return status;
    return advice_refuse(work->blame, cell, status,
                         status == STATUS_BAD_VALUE ? "is ambiguous (decimal or thousands comma): use a decimal point"
                                                    : "is not a valid number");
}

/* Whether it is a number. Beyond the range or the scale, only its sign and rough size are kept. */
static bool row_parse(const char *number, int64_t *ret_value) {
    enum status status = decimal_parse(slice_of_text(number), VOTE_SCALE, ret_value);
    if (status == STATUS_OK || status == STATUS_NOT_A_NUMBER) return status == STATUS_OK;
    double value = strtod(number, NULL);
    *ret_value = value > 9 ? INT64_MAX : value < -9 ? -INT64_MAX : (int64_t)(value * (double)VOTE_ONE) | 1;
    return true;
}

/* The cell has a number unless `ret_number` is empty. */
static enum status row_take_number(struct row_work *work, enum column_role role,
                                   char ret_number[AMOUNT_BYTES_MAX + 1]) {
    struct cell cell = row_cell(work, role);
    ret_number[0] = '\0';
    if (role == COLUMN_PROBABILITY && words_are(cell.value, "true|false"))
        cell.value = slice_of_text(meaning_truth(cell.value) == 1 ? "1" : "0");
    return meaning_abstains(cell.value) ? STATUS_OK : row_spell(work, &cell, cell.value, ret_number);
}

static enum status row_set_number(struct row_work *work, enum column_role role) {
    char number[AMOUNT_BYTES_MAX + 1];
    TRY(row_take_number(work, role, number));
    if (number[0] != '\0') evidence_set_text(work->tell, column_role_name(role), number);
    return STATUS_OK;
}

/* Tasmota has one unit for all temperatures of a message, and one for all pressures. Empty if there is none. */
static struct cell row_shared_unit(const struct row_work *work, struct column column) {
    static const char *const quantities[][2] = {{"temp unit", "temp*|dew point"},
                                                {"pressure unit", "pressure|sea pressure"}};
    const struct named_row *record = work->row->record;
    for (size_t q = 0; q < sizeof quantities / sizeof *quantities && column.number == 0; q++)
        for (uint32_t i = 0; i < record->count && words_occur(column.name, quantities[q][1]); i++)
            if (work->row->roles[i] == COLUMN_REMARK && words_occur(record->names[i], quantities[q][0]))
                return (struct cell){record->columns[i], COLUMN_UNIT, record->line,
                                     guide_map(work->reading->guide, record->columns[i], record->values[i])};
    return (struct cell){.value = slice_of_text("")};
}

/* A wrong one is refused and not skipped, or the humidity beside it would be left as the only quantity. */
static enum status row_take_shared_unit(const struct row_work *work, struct column column, struct slice wanted,
                                        struct slice *unit) {
    struct cell shared = row_shared_unit(work, column);
    if (wanted.bytes == 0) *unit = shared.value;
    if (shared.value.bytes == 0 || wanted.bytes == 0 || unit_same(shared.value, wanted)) return STATUS_OK;
    struct names names = {""};
    (void)names_add(&names, shared.value);
    return row_refuse_units(work->reading, names.text, wanted, shared.line, work->blame);
}

enum status row_refuse_units(const struct upload_reading *reading, const char *units, struct slice wanted,
                             uint64_t line, struct blame *ret_blame) {
    char text[sizeof ret_blame->text];
    (void)snprintf(
        text, sizeof text,
        "the readings are in %s, but the %s uses %.*s; units are not converted, but --map 'UNIT=OTHER' says that two are the same",
        units, reading->topic != NULL ? "series" : "question", (int)wanted.bytes, (const char *)wanted.data);
    enum status status = blame_line(ret_blame, line, STATUS_BAD_VALUE, "%s", text);
    /* That has kept only ASCII, which "°C" is not. */
    if (field_text_valid(slice_of_text(text), sizeof text)) memcpy(ret_blame->text, text, sizeof text);
    return status;
}

static enum status row_round(struct row_work *work, const struct cell *cell, struct evidence_terms terms,
                             char number[AMOUNT_BYTES_MAX + 1]) {
    char exact[AMOUNT_BYTES_MAX + 1];
    memcpy(exact, number, strlen(number) + 1);
    work->is_rounded = terms.has_decimals && amount_round(number, terms.decimals);
    if (!work->is_rounded || !amount_moved_beyond(exact, number, terms.share)) return STATUS_OK;
    (void)advice_refuse(work->blame, cell, STATUS_BAD_VALUE, "would be rounded by more than the tolerance");
    advice_add(work->blame,
               ", to the series' %u decimals: propose a topic with more --decimals, or an absolute --tolerance",
               terms.decimals);
    return STATUS_BAD_VALUE;
}

/* A value that the user has mapped is taken at its word. Percent stays percent where that is the unit. */
static enum status row_set_value(struct row_work *work) {
    char number[AMOUNT_BYTES_MAX + 1];
    const struct named_row *record = work->row->record;
    struct evidence_terms terms = row_terms(work);
    struct slice unit = row_cell(work, COLUMN_UNIT).value;
    struct cell cell = row_cell(work, COLUMN_VALUE);
    bool is_mapped = true;
    for (uint32_t i = 0; i < record->count; i++) {
        if (work->row->roles[i] != COLUMN_VALUE || (work->row->is_spread[i] && i != work->spread)) continue;
        is_mapped = cell.value.data != scan_trim(record->values[i]).data;
        if (unit.bytes == 0) unit = guide_map(work->reading->guide, cell.column, record->units[i]);
    }
    if (meaning_abstains(cell.value) ||
        (!is_mapped && (amount_is_marker(cell.value) || logger_lacks(record, cell.value)))) {
        if (!row_has_belief(work->row)) meaning_omit(&work->meaning, row_meanings(work), OMISSION_SILENT, cell.value);
        return STATUS_OK;
    }
    struct slice bare = cell.value, own = unit_take_from_value(&bare, terms.unit);
    if (own.bytes > 0 && (terms.unit.bytes > 0 || !scan_is(own, "%")))
        unit = guide_map(work->reading->guide, cell.column, own);
    else
        bare = cell.value;
    if (unit.bytes == 0) TRY(row_take_shared_unit(work, cell.column, terms.unit, &unit));
    if (unit.bytes > 0 && terms.unit.bytes > 0 && !unit_same(unit, terms.unit)) {
        meaning_omit(&work->meaning, row_meanings(work), OMISSION_UNIT, utf8_valid(unit) ? unit : cell.column.name);
        return STATUS_OK;
    }
    TRY(row_spell(work, &cell, bare, number));
    int64_t unused;
    if (terms.kind == EVIDENCE_READINGS && !row_parse(number, &unused))
        return advice_remedy(work->blame, &cell,
                             advice_refuse(work->blame, &cell, STATUS_BAD_VALUE, "is not a number"), "skip");
    TRY(row_round(work, &cell, terms, number));
    work->has_unit = unit.bytes > 0 && terms.unit.bytes > 0;
    evidence_set_text(work->tell, "value", number);
    if (work->has_unit) unit = terms.unit;
    if (!work->has_unit && terms.has_decimals) work->unit = unit;
    json_t *text = unit.bytes > 0 && (work->has_unit || !terms.has_decimals)
                       ? json_stringn((const char *)unit.data, unit.bytes)
                       : NULL;
    if (text != NULL) MUST(json_object_set_new(work->tell, "unit", text));
    return STATUS_OK;
}

static enum status row_set_loglik(struct row_work *work) {
    struct cell cell = row_cell(work, COLUMN_LOGLIK);
    if (meaning_abstains(cell.value)) return STATUS_OK;
    json_t *list = json_array();
    MUST(json_object_set_new(work->tell, "loglik", list));
    struct slice rest = cell.value;
    for (bool has_more = true; has_more;) {
        char number[AMOUNT_BYTES_MAX + 1];
        has_more = scan_has(rest, ";") || scan_has(rest, "|");
        TRY(row_spell(work, &cell, scan_until(&rest, ";|"), number));
        json_t *value = json_string(number);
        MUST(json_array_append_new(list, value != NULL ? value : json_string("")));
    }
    return STATUS_OK;
}

/* A certain vote would be a proof, so it counts as right with a given probability. */
static void row_set_certain(struct row_work *work, uint32_t hypotheses, uint32_t hypothesis) {
    int64_t right = 0;
    MUST(decimal_parse(slice_of_text(work->reading->certain), VOTE_SCALE, &right));
    work->reading->votes++;
    vote_weigh(hypotheses, hypothesis, right, work->tell);
}

static void row_set_probability(struct row_work *work, const char *number) {
    int64_t value = -1;
    if (row_parse(number, &value) && (value == 0 || value == VOTE_ONE))
        row_set_certain(work, 2, value == 0);
    else if (number[0] != '\0')
        evidence_set_text(work->tell, "probability", number);
}

/* The hypothesis that a tell is for; UINT32_MAX if there is no single one. */
static uint32_t row_favoured(const json_t *tell) {
    const json_t *list = json_object_get(tell, "loglik");
    const char *llr = json_string_value(json_object_get(tell, "llr"));
    const char *single = llr != NULL ? llr : json_string_value(json_object_get(tell, "probability"));
    double most = single == NULL ? 0 : strtod(single, NULL) - (llr != NULL ? 0 : 0.5);
    uint32_t favoured = most > 0 ? 0 : most < 0 ? 1 : UINT32_MAX;
    for (uint32_t h = 0; h < json_array_size(list); h++) {
        double value = strtod(json_string_value(json_array_get(list, h)), NULL);
        if (h == 0 || value >= most) favoured = h == 0 || value > most ? h : UINT32_MAX;
        if (h == 0 || value > most) most = value;
    }
    return favoured;
}

/* Votes. */

static enum status row_contradict(struct row_work *work, enum column_role role) {
    struct cell cell = row_cell(work, role);
    return advice_remedy(work->blame, &cell,
                         advice_refuse(work->blame, &cell, STATUS_CONFLICT, "contradicts the vote beside it"), NULL);
}

/* Beside a vote, a number says how sure the judge is of it. A confidence may be in percent. */
static enum status row_weigh_vote(struct row_work *work, const json_t *hypotheses, uint32_t hypothesis) {
    char number[AMOUNT_BYTES_MAX + 1];
    uint32_t count = (uint32_t)num_max_u64(json_array_size(hypotheses), 2);
    enum column_role role =
        meaning_abstains(row_cell(work, COLUMN_PROBABILITY).value) ? COLUMN_CONFIDENCE : COLUMN_PROBABILITY;
    int64_t right = VOTE_ONE;
    TRY(row_take_number(work, role, number));
    bool is_number = number[0] == '\0' || row_parse(number, &right);
    if (is_number && right > VOTE_ONE && role == COLUMN_CONFIDENCE)
        is_number = decimal_parse(slice_of_text(number), VOTE_SCALE - 2, &right) == STATUS_OK;
    if (!is_number || right < 0 || right > VOTE_ONE) {
        struct cell cell = row_cell(work, role);
        return advice_remedy(work->blame, &cell,
                             advice_refuse(work->blame, &cell, STATUS_BAD_VALUE, "is not a probability"),
                             "0.8|any other probability");
    }
    if (right < VOTE_ONE / count) {
        if (count > 2 || role == COLUMN_CONFIDENCE || !vote_is_objection(hypotheses, hypothesis))
            return row_contradict(work, role);
        right = VOTE_ONE - right;
    }
    if (right == VOTE_ONE)
        row_set_certain(work, count, hypothesis);
    else
        vote_weigh(count, hypothesis, right, work->tell);
    return STATUS_OK;
}

static void row_abstain(struct row_work *work, struct slice cause) {
    work->abstains = !words_are(cause, LOGS_PENDING "|skip|withdrawn");
    meaning_omit(&work->meaning, row_meanings(work), OMISSION_SILENT, cause);
}

/* Where -1 is a vote, 0 may as well be a tie as "false". */
static bool row_is_unclear_zero(const struct row_work *work, const struct cell *cell) {
    struct slice minus = slice_of_text("-1"), zero = slice_of_text("0");
    struct slice meant = guide_map(work->reading->guide, cell->column, minus);
    return scan_is(cell->value, "0") && meant.data != minus.data && !meaning_abstains(meant) &&
           guide_map(work->reading->guide, cell->column, zero).data == zero.data;
}

/* A name of a hypothesis is a vote, even "unknown". So is "failed" if failing is one of them. */
static enum status row_set_vote(struct row_work *work, struct cell cell) {
    char number[AMOUNT_BYTES_MAX + 1];
    int64_t value = 0;
    uint32_t hypothesis;
    const json_t *hypotheses = row_terms(work).hypotheses;
    bool has_ratio = json_object_get(work->tell, "llr") != NULL || json_object_get(work->tell, "loglik") != NULL;
    bool is_number =
        amount_read(cell.value, work->row->has_decimal_comma, number) == STATUS_OK && row_parse(number, &value);
    struct cell plain = cell;
    if (is_number && (value == 0 || value == VOTE_ONE)) plain.value = slice_of_text(value == 0 ? "0" : "1");
    if (row_is_unclear_zero(work, &cell))
        return advice_remedy(work->blame, &cell,
                             advice_refuse(work->blame, &cell, STATUS_BAD_VALUE, "may be a tie, since -1 is a vote"),
                             "skip|a hypothesis");
    enum status status = vote_find(hypotheses, &plain, &hypothesis, work->blame);
    if (status != STATUS_OK && is_number && value > 0 && value < VOTE_ONE) {
        if (has_ratio) return STATUS_OK;
        char given[AMOUNT_BYTES_MAX + 1];
        TRY(row_take_number(work, COLUMN_PROBABILITY, given));
        row_set_probability(work, given[0] != '\0' ? given : number);
        return STATUS_OK;
    }
    struct slice rest = guide_map_rest(work->reading->guide, cell.column);
    if (status != STATUS_OK && !meaning_abstains(cell.value) && rest.bytes > 0) {
        plain.value = rest;
        status = vote_find(hypotheses, &plain, &hypothesis, work->blame);
    }
    if (status != STATUS_OK && vote_abstains(hypotheses, plain.value)) {
        row_abstain(work, cell.value);
        return STATUS_OK;
    }
    if (status == STATUS_MISSING && has_ratio) return STATUS_OK;
    TRY(status);
    if (!has_ratio) return row_weigh_vote(work, hypotheses, hypothesis);
    uint32_t favoured = row_favoured(work->tell);
    if (favoured == hypothesis || favoured == UINT32_MAX) return STATUS_OK;
    return row_contradict(work, json_object_get(work->tell, "llr") != NULL ? COLUMN_LLR : COLUMN_LOGLIK);
}

static enum status row_set_amounts(struct row_work *work) {
    char number[AMOUNT_BYTES_MAX + 1];
    TRY(row_set_number(work, COLUMN_LLR));
    TRY(row_set_loglik(work));
    if (work->row->has[COLUMN_VALUE]) TRY(row_set_value(work));
    struct cell vote = row_cell(work, COLUMN_VOTE);
    if (vote.value.bytes > 0) return row_set_vote(work, vote);
    TRY(row_take_number(work, COLUMN_PROBABILITY, number));
    row_set_probability(work, number);
    return STATUS_OK;
}

/* Of when. */

/* A device's local time, taken for UTC, is hours ahead or behind. Only for a recent reading can that be seen. */
static enum status row_check_zone(const struct row_work *work, const struct cell *cell, uint64_t us) {
    const uint64_t zones_us = UINT64_C(15) * 3600 * 1000000;
    struct upload_reading *reading = work->reading;
    struct moment_style style = guide_times(work->row->timing);
    uint64_t apart_us = us > reading->now_us ? us - reading->now_us : reading->now_us - us, shifted_us;
    if (style.is_zoned || apart_us <= ROUND_EARLY_US || apart_us > zones_us) return STATUS_OK;
    style.ahead_s = 3600;
    if (moment_in_style(cell->value, style, &shifted_us) != STATUS_OK || shifted_us == us) return STATUS_OK;
    reading->notes.lacks_zone = true;
    if (us < reading->now_us || reading->topic == NULL || reading->take != NULL) return STATUS_OK;
    return advice_refuse(
        work->blame, cell, STATUS_CONFLICT,
        "names no zone, and is in the future if it is UTC: give the device's, as in --timezone Europe/Berlin");
}

/* A small number under a name such as "time" is a duration. Without an observation, the time names it. */
static enum status row_set_time(struct row_work *work) {
    struct upload_reading *reading = work->reading;
    uint64_t us = reading->now_us;
    struct cell cell = row_cell(work, COLUMN_TIME);
    bool is_guessed = !words_are(cell.column.name, "observed at") && !guide_assigns(reading->guide, COLUMN_TIME);
    bool is_reading = json_object_get(work->tell, "value") != NULL;
    bool is_duration =
        is_guessed && scan_only(cell.value, SCAN_DIGITS ".") && scan_before(cell.value, ".").bytes < strlen("46097");
    bool has_time = !is_duration && !meaning_is_blank(cell.value);
    if (!has_time && (!is_reading || !reading->is_fresh)) return STATUS_OK;
    if (has_time) TRY(advice_take_time(work->row->timing, &cell, &us, work->blame));
    if (has_time && is_reading) TRY(row_check_zone(work, &cell, us));
    MUST(json_object_set_new(work->tell, "observed_at", json_integer((json_int_t)us)));
    if (work->row->has[COLUMN_OBSERVATION] || json_object_get(work->tell, "observation") != NULL) return STATUS_OK;
    char name[RFC3339_BYTES];
    evidence_set_text(work->tell, "observation",
                      rfc3339_put(us, us % 1000000 > 0 ? RFC3339_MICROS : RFC3339_SECONDS, name));
    return STATUS_OK;
}

/* Whose, and about what. */

/* The name of a column of votes is its judge's, unless the rows name one. That of a column of readings is its quantity,
 * unless the sensors of one subject are compared. */
static enum column_role row_spread_role(const struct row_work *work) {
    const struct evidence_row *row = work->row;
    if (work->spread == CSV_FIELDS_MAX) return COLUMN_IGNORE;
    if (row->roles[work->spread] == COLUMN_VOTE)
        return !row->has[COLUMN_SOURCE] ? COLUMN_SOURCE : row->spreads > 1 ? COLUMN_SUBJECT : COLUMN_IGNORE;
    bool are_sensors = work->reading->has_sensor_columns && !row->has[COLUMN_SOURCE];
    return are_sensors ? COLUMN_SOURCE : COLUMN_SUBJECT;
}

/* Like row_cell, with the name of the column that is read now. The cell's role is that column's, if it has a part. */
static struct cell row_name(struct row_work *work, enum column_role role) {
    struct cell cell = row_cell(work, role);
    if (row_spread_role(work) != role) return cell;
    struct column column = work->row->record->columns[work->spread];
    struct slice name = work->row->record->names[work->spread];
    cell.value =
        cell_join(role, cell.value, name.bytes > 0 ? name : slice_of_text("?"), work->joined, sizeof work->joined);
    return (struct cell){column, work->row->roles[work->spread], cell.line, cell.value};
}

/* The first row under `key`, which is taken over, sets the value. Returns what it set if this one differs, or NULL. */
static const json_t *row_disagrees(struct row_work *work, json_t *key, const struct cell *cell) {
    char *text = json_dumps(key, JSON_COMPACT);
    CHECK(text != NULL);
    const json_t *first = json_object_get(work->reading->agreed, text);
    if (first == NULL)
        MUST(json_object_set_new(work->reading->agreed, text,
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
        if (row->is_spread[i]) (void)names_add(&names, row->record->columns[i].name);
    advice_column(work->blame, cell->role, cell->column);
    if (row->spreads > 1) advice_add(work->blame, " (of: %s)", names.text);
    for (uint32_t i = 0; i < row->record->count && row->spreads == 1; i++) {
        if (row->roles[i] != COLUMN_SUBJECT) continue;
        advice_add(work->blame, " ");
        advice_only(work->blame, row->record->columns[i], row->record->values[i]);
    }
    return STATUS_CONFLICT;
}

/* Several quantities are several subjects only if each is known to belong: by its unit, or because it was asked for. */
static enum status row_check_subject(struct row_work *work) {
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
static enum status row_check_unit(struct row_work *work) {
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
static enum status row_check_source(struct row_work *work) {
    struct cell cell = row_name(work, COLUMN_SOURCE);
    bool is_reading = json_object_get(work->tell, "value") != NULL, is_topic = work->reading->topic != NULL;
    if (cell.value.bytes == 0 || work->reading->take != NULL) return STATUS_OK;
    json_t *key = json_pack("[O?O?]", json_object_get(work->tell, is_topic ? "subject" : "question"),
                            is_reading || is_topic ? NULL : json_object_get(work->tell, "observation"));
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

/* For a plain question, what is judged is the observation. Where judges are compared, a row's place will do. */
static enum status row_set_subject(struct row_work *work) {
    const struct upload_reading *reading = work->reading;
    char place[32];
    size_t bytes;
    struct slice name =
        reading->subject != NULL ? slice_of_text(reading->subject) : row_name(work, COLUMN_SUBJECT).value;
    bool is_reading = work->row->has[COLUMN_VALUE];
    if (reading->topic == NULL && (is_reading || work->row->has[COLUMN_OBSERVATION])) return STATUS_OK;
    (void)snprintf(place, sizeof place, "row %" PRIu64, work->row->number);
    if (name.bytes == 0 && reading->take != NULL && !work->row->has[COLUMN_SUBJECT] &&
        (is_reading || !work->row->has[COLUMN_SOURCE]))
        name = slice_of_text(is_reading ? "value" : place);
    if (!utf8_valid(name))
        return blame_line(work->blame, work->row->record->line, STATUS_BAD_FORMAT,
                          "a name is not UTF-8: save the file as UTF-8");
    char *plain = plain_text(name, &bytes);
    if (bytes > 0) evidence_set_text(work->tell, reading->topic != NULL ? "subject" : "observation", plain);
    free(plain);
    if (reading->topic == NULL || json_is_string(json_object_get(work->tell, "subject"))) return STATUS_OK;
    return blame_line(work->blame, work->row->record->line, STATUS_MISSING,
                      "this row names no subject; add --subject NAME, or --column subject=COLUMN");
}

/* Topics. */

static enum status row_take_truth(struct row_work *work, uint32_t *ret_truth) {
    const json_t *hypotheses = row_terms(work).hypotheses;
    struct cell cell = row_cell(work, COLUMN_TRUTH);
    *ret_truth = PLAIN_NO_VOTE;
    if (cell.value.bytes == 0 || work->reading->take == NULL) return STATUS_OK;
    enum status status = vote_find(hypotheses, &cell, ret_truth, work->blame);
    return vote_abstains(hypotheses, cell.value) ? STATUS_OK : status;
}

/* STATUS_DUPLICATE: it repeats the judge's vote. */
static enum status row_check_vote(struct row_work *work, const struct plain_row *plain) {
    struct cell vote = {.value = slice_of(&plain->vote, sizeof plain->vote)};
    size_t before = json_object_size(work->reading->agreed);
    if (row_disagrees(work, json_pack("[ssn]", plain->subject, plain->source), &vote) == NULL)
        return json_object_size(work->reading->agreed) > before ? STATUS_OK : STATUS_DUPLICATE;
    struct cell cell = row_cell(work, COLUMN_SUBJECT);
    cell.value = slice_of_text(plain->subject);
    return advice_refuse(
        work->blame, &cell, STATUS_CONFLICT,
        "has a second, different vote of one judge; name what tells them apart, with --column source=NAME or more than one --column subject=NAME");
}

static void row_add_plain(const struct row_work *work, const struct plain_row *plain, struct upload *upload) {
    json_t *line =
        json_pack("{s:O?,s:s}", "topic", json_object_get(work->reading->topic, "topic"), "subject", plain->subject);
    json_t *vote = json_array_get(row_terms(work).hypotheses, plain->vote);
    if (plain->value == NULL)
        MUST(json_object_set(line, "vote", vote != NULL ? vote : json_null()));
    else
        MUST(json_object_update_new(
            line, json_pack("{s:s,s:I}", "value", plain->value, "observed_at", (json_int_t)plain->at_us)));
    upload_add(upload, line, plain->line);
    json_decref(line);
}

/* A jury takes only the side, however sure the judge is. */
static enum status row_put_plain(struct row_work *work, struct upload *upload) {
    const struct upload_reading *reading = work->reading;
    const json_t *tell = work->tell;
    size_t bytes;
    struct plain_row plain = {.line = work->row->record->line,
                              .subject = json_string_value(json_object_get(tell, "subject")),
                              .is_pending = work->meaning.omission != OMISSION_NONE && !work->abstains,
                              .vote = row_favoured(tell),
                              .value = json_string_value(json_object_get(tell, "value")),
                              .unit = json_string_value(json_object_get(tell, "unit")),
                              .at_us = (uint64_t)json_integer_value(json_object_get(tell, "observed_at"))};
    if ((plain.value != NULL) != (row_terms(work).kind == EVIDENCE_READINGS))
        return blame_line(work->blame, plain.line, STATUS_BAD_VALUE,
                          plain.value != NULL ? "this is a reading, but a jury takes votes"
                                              : "this is a vote, but a series takes readings");
    if (plain.vote != PLAIN_NO_VOTE && plain.vote >= json_array_size(row_terms(work).hypotheses))
        return blame_line(work->blame, plain.line, STATUS_WRONG_HYPOTHESES,
                          "loglik has more parts than there are hypotheses");
    if (plain.value != NULL && plain.at_us == 0)
        return blame_line(work->blame, plain.line, STATUS_MISSING,
                          "this reading has no time; name its column with --column time=NAME");
    TRY(row_take_truth(work, &plain.truth));
    char *source = plain_text(row_name(work, COLUMN_SOURCE).value, &bytes);
    plain.source = source;
    enum status status =
        !utf8_valid(slice_of(source, bytes))
            ? blame_line(work->blame, plain.line, STATUS_BAD_FORMAT, "a name is not UTF-8: save the file as UTF-8")
        : plain.value != NULL || plain.is_pending ? STATUS_OK
                                                  : row_check_vote(work, &plain);
    if (status == STATUS_OK && reading->take != NULL) status = reading->take(reading->context, &plain, work->blame);
    if (status == STATUS_OK && reading->take == NULL && !plain.is_pending) row_add_plain(work, &plain, upload);
    free(source);
    return status;
}

/* The whole row. */

/* "status: failed" beside the vote "fail" is that vote once more, and not a judge that broke down. */
static enum status row_take_meaning(struct row_work *work) {
    const struct named_row *record = work->row->record;
    for (uint32_t i = 0; i < record->count; i++) {
        struct cell cell = {record->columns[i], work->row->roles[i], record->line, record->values[i]};
        if (cell.role == COLUMN_REMARK || cell.role == COLUMN_CONTENT) {
            work->meaning.marking = marking_stricter(
                work->meaning.marking, marking_of_protocols(meaning_markings(row_meanings(work)), cell.value));
        } else if (cell.role != COLUMN_STATUS || !words_are(cell.value, "failed|failure") ||
                   !words_are(row_cell(work, COLUMN_VOTE).value, "fail*|reject*") ||
                   !vote_can_fail(row_terms(work).hypotheses)) {
            TRY(meaning_add(&work->meaning, row_meanings(work), &cell, work->blame));
        }
    }
    return STATUS_OK;
}

/* Of the rows that count for nothing, a jury still hears those of a judge that gave no answer. */
static bool row_goes_on(const struct row_work *work) {
    return work->meaning.marking <= work->reading->widest &&
           (work->meaning.omission == OMISSION_NONE ||
            (work->reading->topic != NULL && row_terms(work).kind == EVIDENCE_VOTES &&
             (work->abstains || work->reading->take != NULL)));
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
    work->abstains = work->meaning.omission == OMISSION_SILENT;
    if (work->meaning.is_withdrawn) row_abstain(work, slice_of_text("withdrawn"));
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
    TRY(row_check_source(work));
    row_set_content(work);
    return STATUS_OK;
}

static void row_count(const struct row_work *work) {
    struct upload_reading *reading = work->reading;
    uint32_t favoured = row_favoured(work->tell);
    if (work->meaning.marking > reading->widest) {
        reading->kept_back[work->meaning.marking]++;
    } else if (work->meaning.omission != OMISSION_NONE && !(work->abstains && row_goes_on(work))) {
        reading->omitted.counts[work->meaning.omission]++;
    } else {
        reading->sides[favoured == 0 ? UPLOAD_FOR : favoured == UINT32_MAX ? UPLOAD_NEITHER : UPLOAD_AGAINST]++;
        reading->readings += json_object_get(work->tell, "value") != NULL;
        reading->rounded += work->is_rounded;
    }
}

static enum status row_put_one(const struct evidence_row *row, uint32_t spread, struct upload_reading *reading,
                               struct upload *upload, struct blame *ret_blame) {
    const struct named_row *record = row->record;
    reading->notes.rows++;
    if (!guide_chooses(reading->guide, record->columns, record->values, record->count)) {
        reading->omitted.counts[OMISSION_UNCHOSEN]++;
        return STATUS_OK;
    }
    struct row_work work = {.row = row,
                            .reading = reading,
                            .blame = ret_blame,
                            .tell = json_object(),
                            .meaning.marking = reading->marking,
                            .spread = spread};
    enum status status = row_fill(&work);
    if (status == STATUS_OK && row_goes_on(&work) && reading->topic != NULL) status = row_put_plain(&work, upload);
    if (reading->may_round) MUST(json_object_set_new(work.tell, "round", json_true()));
    if (status == STATUS_OK && row_goes_on(&work) && reading->topic == NULL)
        upload_add(upload, work.tell, record->line);
    if (status == STATUS_OK) row_count(&work);
    reading->merged += status == STATUS_DUPLICATE;
    json_decref(work.tell);
    return status == STATUS_DUPLICATE ? STATUS_OK : status;
}

enum status row_put(const struct evidence_row *row, struct upload_reading *reading, struct upload *upload,
                    struct blame *ret_blame) {
    if (row->spreads == 0) return row_put_one(row, CSV_FIELDS_MAX, reading, upload, ret_blame);
    for (uint32_t i = 0; i < row->record->count; i++)
        if (row->is_spread[i]) TRY(row_put_one(row, i, reading, upload, ret_blame));
    return STATUS_OK;
}
