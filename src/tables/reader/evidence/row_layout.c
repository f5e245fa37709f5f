/* What every layout needs before rows are read by it, whether it is proposed or pinned (reader/evidence/evidence_row.h). */
#include "reader/evidence/evidence_row.h"
#include "reader/evidence/vote.h"

struct evidence_terms evidence_terms_of(const struct upload_reading *reading, const char *question) {
    const json_t *json = reading->topic;
    if (json == NULL && question != NULL && reading->belief != NULL)
        json = reading->belief(reading->context, question);
    const char *kind = json_string_value(json_object_get(json, "kind"));
    /* A question has its measure apart. */
    const bool is_series = kind != NULL && strcmp(kind, "series") == 0;
    const json_t *number = is_series ? json : json_object_get(json, "number");
    const json_t *decimals = json_object_get(number, "decimals");
    const char *unit = json_string_value(json_object_get(number, "unit"));
    struct evidence_terms terms = {.hypotheses = json_object_get(json, "hypotheses"),
                                   .unit = slice_of_text(unit != NULL ? unit : ""),
                                   .has_decimals = json_is_integer(decimals),
                                   .decimals = (uint32_t)json_integer_value(decimals)};
    double steps = json_number_value(json_object_get(number, "tolerance"));
    for (uint32_t i = 0; i < terms.decimals && i < DECIMALS_MAX; i++) steps *= 10;
    /* The least that a tolerance can be, one step of the last decimal, stands for none. */
    if (steps < 1.5) terms.share = json_number_value(json_object_get(number, "relative_tolerance"));
    terms.kind = json_is_object(number)                  ? EVIDENCE_READINGS
                 : json_array_size(terms.hypotheses) > 0 ? EVIDENCE_VOTES
                                                         : EVIDENCE_UNKNOWN;
    return terms;
}

void row_spread(struct evidence_row *row, uint32_t column, enum column_role role) {
    row->has[row->roles[column] = role] = true;
    row->is_spread[column] = true;
    row->name_bytes[column] = row->record->names[column].bytes;
    row->spreads++;
}

enum status row_begin_layout(struct evidence_row *row, struct blame *ret_blame) {
    struct vote_layout *layout = &row->layout;
    *layout =
        (struct vote_layout){.count = (uint32_t)json_array_size(row->terms.hypotheses), .nameless = LAYOUT_NONE};
    if (layout->count > HYPOTHESES_MAX)
        return blame_line(
            ret_blame, 0, STATUS_TOO_MANY,
            "there are more than %d classes; merge the rare ones, or if they are stray replies, add --hypotheses A,B,... --map '*=skip'",
            HYPOTHESES_MAX);
    for (uint32_t h = 0; h < layout->count; h++) layout->names[h] = vote_hypothesis(row->terms.hypotheses, h);
    return STATUS_OK;
}

void row_index_layout(struct evidence_row *row) {
    struct vote_layout *layout = &row->layout;
    memset(row->has, 0, sizeof row->has);
    for (uint32_t k = 0; k < 4; k++)
        layout->digits[k / 2][k % 2] = vote_find(row->terms.hypotheses, slice_of_text(k % 2 ? "1" : "0"), k / 2);
    for (unsigned role = 0; role < COLUMN_ROLES_COUNT; role++) layout->places[role] = LAYOUT_NONE;
    for (uint32_t i = 0; i < row->record->count; i++) {
        enum column_role role = row->roles[i];
        layout->places[role] = row->has[role] ? LAYOUT_NONE : i;
        row->has[role] = true;
        layout->has_meanings |=
            role == COLUMN_REMARK || role == COLUMN_CONTENT || (role >= COLUMN_MARKING && role <= COLUMN_ERROR);
    }
}
