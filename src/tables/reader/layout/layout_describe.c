/* Writes down how a file is read, so that a person can check it and layout_pin.c can repeat it. */
#include "base/check.h"
#include "reader/evidence/vote.h"
#include "reader/guess/layout.h"
#include "reader/layout/layout_json.h"

const char *layout_format(const struct evidence_row *row) {
    return row->start.separator != 0 ? "table" : row->record->form != NULL ? row->record->form : "json";
}

static bool layout_has_numbers(const struct evidence_row *row, uint32_t i) {
    const enum column_role role = row->roles[i];
    return role == COLUMN_PROBABILITY || role == COLUMN_CONFIDENCE ||
           (role == COLUMN_LOGLIK && row->layout.shape != LAYOUT_LABELS) ||
           (role == COLUMN_VOTE && row->layout.has_shares[i]);
}

bool layout_is_in_range(const struct evidence_row *row, const struct upload_reading *reading) {
    uint64_t large = 0, negatives = 0, positives = 0;
    for (uint32_t i = 0; i < row->record->count; i++) {
        if (!layout_has_numbers(row, i)) continue;
        large += row->surveyed[i]->large;
        negatives += row->surveyed[i]->negatives;
        positives += row->surveyed[i]->positives;
    }
    switch (row->layout.scale) {
    case SCALE_PERCENTAGES: return negatives == 0 && (large > 0 || positives == 0);
    case SCALE_COUNTS: return negatives == 0;
    case SCALE_LOGARITHMS: return positives == 0;
    case SCALE_LOGITS:
        if (guide_release(reading->guide) == RELEASE_LATEST && layout_has_percentages(row)) return false;
        return row->layout.shape != LAYOUT_LABELS ? !layout_has_probabilities(row)
                                                  : large + negatives > 0 || positives < SURVEY_TELLING_ROWS;
    default: return large + negatives == 0;
    }
}

static const char *layout_role_name(const struct evidence_row *row, const struct upload_reading *reading,
                                    uint32_t i) {
    const enum column_role role = row->roles[i];
    const enum layout_shape shape = row->layout.shape;
    if (role == COLUMN_LOGLIK && shape != LAYOUT_LABELS)
        return shape == LAYOUT_LIST ? LAYOUT_SCORE_LIST : LAYOUT_CLASS_SCORE;
    if (role == COLUMN_TYPE && shape == LAYOUT_LIST) return LAYOUT_CLASS_LIST;
    const bool is_answer = reading->wants_answers && !row->has[COLUMN_TRUTH] &&
                           row->layout.places[COLUMN_VOTE] == i && row->record->form == NULL;
    return column_role_name(is_answer ? COLUMN_TRUTH : role);
}

static void layout_put_class(const struct evidence_row *row, const char *key, uint32_t h, json_t *column) {
    MUST(
        json_object_set(column, key, h < row->layout.count ? json_array_get(row->terms.hypotheses, h) : json_null()));
}

static void layout_put_flag(const char *key, bool is_set, json_t *object) {
    if (is_set) MUST(json_object_set_new(object, key, json_true()));
}

static void layout_describe_vote(const struct evidence_row *row, uint32_t i, json_t *column) {
    const struct vote_layout *layout = &row->layout;
    const uint32_t number = layout->numbers[i];
    if (row->is_spread[i]) MUST(json_object_set_new(column, "judge", layouts_text(row_judge(row, i))));
    if (number != layout->places[COLUMN_CONFIDENCE])
        MUST(json_object_set_new(column, "confidence",
                                 number != LAYOUT_NONE ? layouts_text(row->record->columns[number].name)
                                                       : json_null()));
    layout_put_flag("is_probability", layout->has_shares[i], column);
    layout_put_flag("overrules",
                    layout->is_outspoken &&
                        (row->has[COLUMN_PROBABILITY] || row->has[COLUMN_ERROR] || row->has[COLUMN_STATUS]),
                    column);
}

static json_t *layout_describe_column(const struct evidence_row *row, const struct upload_reading *reading,
                                      uint32_t i) {
    const struct vote_layout *layout = &row->layout;
    const enum column_role role = row->roles[i];
    const bool is_number = role == COLUMN_PROBABILITY || role == COLUMN_CONFIDENCE;
    json_t *column = json_pack("{s:o,s:s}", "name", layouts_text(row->record->columns[i].name), "role",
                               layout_role_name(row, reading, i));
    if (role == COLUMN_VOTE) layout_describe_vote(row, i, column);
    if (role == COLUMN_LOGLIK && layout->shape != LAYOUT_LABELS && layout->shape != LAYOUT_LIST) {
        const struct slice judge = row_judge(row, layout->leaders[i]);
        if (judge.bytes > 0) MUST(json_object_set_new(column, "judge", layouts_text(judge)));
        layout_put_class(row, "class", layout->classes[i], column);
    }
    if (is_number && layout->owners[i] != PLAIN_NO_VOTE) layout_put_class(row, "class", layout->owners[i], column);
    if ((is_number || role == COLUMN_VOTE || role == COLUMN_TRUTH || layout->is_watched[i]) &&
        layout->classes[i] != vote_affirmed(row->terms.hypotheses, slice_of_text(""), true))
        layout_put_class(row, "one_means", layout->classes[i], column);
    layout_put_flag("may_be_low", is_number && layout->may_be_low[i], column);
    layout_put_flag("repeats_vote", layout->is_watched[i], column);
    layout_put_flag("overrules", (role == COLUMN_STATUS || role == COLUMN_ERROR) && row->is_given[i], column);
    layout_put_flag("skips_others", role == COLUMN_TRUTH && layout->skips_odd_truths, column);
    return column;
}

static void layout_describe_choices(const struct evidence_row *row, const struct upload_reading *reading,
                                    json_t *layout) {
    json_t *own = layouts_list_rules(&row->layout.choices), *typed = layouts_list_rules(&reading->guide->choices),
           *rule;
    size_t i;
    json_array_foreach(typed, i, rule) {
        if (!layouts_lists(own, slice_of_text(json_string_value(rule)))) MUST(json_array_append(own, rule));
    }
    if (json_array_size(own) > 0) MUST(json_object_set(layout, "only", own));
    json_decref(own);
    json_decref(typed);
}

json_t *layout_describe(const struct evidence_row *row, const struct upload_reading *reading) {
    const enum score_scale scale = row->layout.scale != SCALE_UNKNOWN ? row->layout.scale : SCALE_PROBABILITIES;
    json_t *layout = json_pack("{s:s,s:s}", "holds", layout_holds(reading), "format", layout_format(row)),
           *columns = json_array();
    bool has_numbers = false;
    if (reading->sheet != NULL && reading->sheet[0] != '\0')
        MUST(json_object_set_new(layout, "sheet", layouts_text(slice_of_text(reading->sheet))));
    if (row->start.separator != 0) {
        MUST(json_object_set_new(layout, "separator", json_stringn(&row->start.separator, 1)));
        MUST(json_object_set_new(layout, row->start.has_header ? "header_row" : "first_row",
                                 json_integer((json_int_t)row->start.line)));
    } else if (row->anchor.bytes > 0) {
        MUST(json_object_set_new(layout, "rows_at", layouts_text(row->anchor)));
    }
    for (uint32_t i = 0; i < row->record->count; i++) {
        has_numbers |= layout_has_numbers(row, i);
        MUST(json_array_append_new(columns, layout_describe_column(row, reading, i)));
    }
    if (has_numbers)
        MUST(json_object_set_new(layout, "scale", json_string(score_scale_names[scale - SCALE_PROBABILITIES])));
    layout_put_flag("any_range",
                    has_numbers && scale != SCALE_PROBABILITIES &&
                        (scale == SCALE_LOGARITHMS ? row->layout.is_shifted : !layout_is_in_range(row, reading)),
                    layout);
    layout_describe_choices(row, reading, layout);
    layout_put_flag("ignore_others", row->layout.ignores_others, layout);
    MUST(json_object_set_new(layout, "columns", columns));
    return layout;
}
