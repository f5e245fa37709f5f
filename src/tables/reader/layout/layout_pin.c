/* Tomorrow's files have other names, so a pinned layout is found by its columns. A file's values never change what a column means: they
 * can only show that a layout does not fit. */
#include <stdlib.h>
#include <strings.h>

#include "base/check.h"
#include "base/num.h"
#include "reader/evidence/vote.h"
#include "reader/guess/layout.h"
#include "reader/layout/layout_json.h"
#include "text/scan.h"

enum { PIN_HEAD_BYTES = 1 << 20 };

struct pin_trial {
    const json_t *layout;
    const struct upload_reading *reading;
    struct evidence_row *row;
    const json_t *columns[CSV_FIELDS_MAX]; /* the layout's, by those of the file; NULL where it has none */
    uint32_t likeness;
    struct blame why; /* it does not fit */
};

enum column_role layout_role_of(const json_t *column) {
    const struct slice name = layout_text(column, "role");
    enum column_role role = COLUMN_REMARK;
    if (scan_is(name, LAYOUT_CLASS_SCORE " " LAYOUT_SCORE_LIST)) return COLUMN_LOGLIK;
    if (scan_is(name, LAYOUT_CLASS_LIST)) return COLUMN_TYPE;
    while (role < COLUMN_ROLES_COUNT && !scan_is(name, column_role_name(role))) role++;
    return role;
}

static bool pin_is_set(const json_t *object, const char *key) { return json_is_true(json_object_get(object, key)); }

static bool pin_is_for(const json_t *layout, const struct upload_reading *reading, const char *format) {
    return scan_is(layout_text(layout, "holds"), layout_holds(reading)) &&
           slice_equal(layout_text(layout, "format"), slice_of_text(format));
}

static bool pin_names_file(const json_t *layout, const struct upload_reading *reading) {
    return layouts_lists(json_object_get(layout, "files"), slice_of_text(reading->name));
}

/* The layout's next column of that name that is not taken yet, or NULL. */
static const json_t *pin_take_column(const json_t *layout, struct slice name,
                                     int (*compare)(const char *, const char *), bool is_taken[LAYOUTS_MAX]) {
    const json_t *columns = json_object_get(layout, "columns");
    json_t *text = layouts_text(name);
    size_t at = 0;
    while (at < json_array_size(columns) &&
           (is_taken[at] || compare(json_string_value(text),
                                    (const char *)layout_text(json_array_get(columns, at), "name").data) != 0))
        at++;
    json_decref(text);
    if (at < json_array_size(columns)) is_taken[at] = true;
    return json_array_get(columns, at);
}

/* Finding the rows. */

static struct sheet_start pin_start_of(const json_t *layout) {
    const struct slice separator = layout_text(layout, "separator");
    const json_t *first = json_object_get(layout, "first_row");
    const uint64_t line = (uint64_t)json_integer_value(first != NULL ? first : json_object_get(layout, "header_row"));
    return (struct sheet_start){line > 0 ? line : 1, (char)(separator.bytes > 0 ? separator.data[0] : ','),
                                first == NULL};
}

enum { PIN_FITS = 2 * CSV_FIELDS_MAX };

/* A whole header goes before the mere width of a table without one, and that before a part of a header. From PIN_FITS on, all columns are there. */
static uint32_t pin_rate_start(const json_t *layout, struct sheet_start start, const struct upload_reading *reading,
                               char *text, size_t bytes) {
    const size_t count = json_array_size(json_object_get(layout, "columns"));
    bool is_taken[LAYOUTS_MAX] = {0};
    struct sheet sheet;
    struct blame unused;
    uint32_t found = 0;
    if (sheet_open_at(text, bytes, start, &sheet, &unused) != STATUS_OK) return 1;
    for (uint32_t i = 0; i < sheet.width && start.has_header; i++)
        found += pin_take_column(layout, sheet_name(sheet.header.fields[i]), strcasecmp, is_taken) != NULL;
    if (sheet.width < count || (sheet.width > count && !pin_is_set(layout, "ignore_others")) ||
        (start.has_header && found < count))
        return 1 + found;
    return PIN_FITS + 2u * start.has_header + pin_names_file(layout, reading);
}

/* The place of the best layout, if its table had this separator, or for 0 its own. */
static uint32_t pin_find_start(const struct upload_reading *reading, struct slice text, char separator,
                               uint32_t *ret_rate) {
    const json_t *all = layouts_pinned(reading->layouts, "layouts");
    const size_t bytes = num_min_size(text.bytes, PIN_HEAD_BYTES);
    uint32_t found = (uint32_t)json_array_size(all);
    char *copy = malloc(bytes + 1);
    CHECK(copy != NULL);
    *ret_rate = 0;
    for (uint32_t i = 0; i < json_array_size(all); i++) {
        const json_t *layout = json_array_get(all, i);
        struct sheet_start start = pin_start_of(layout);
        if (separator != 0) start.separator = separator;
        const uint32_t rate = pin_is_for(layout, reading, "table")
                                  ? pin_rate_start(layout, start, reading, memcpy(copy, text.data, bytes), bytes)
                                  : 0;
        if (rate <= *ret_rate) continue;
        *ret_rate = rate;
        found = i;
    }
    free(copy);
    return found;
}

struct sheet_start layout_find_start(const struct upload_reading *reading, struct slice text) {
    uint32_t rate;
    const json_t *layout =
        json_array_get(layouts_pinned(reading->layouts, "layouts"), pin_find_start(reading, text, 0, &rate));
    return layout != NULL ? pin_start_of(layout) : (struct sheet_start){0};
}

static const char *pin_separator_name(char separator) {
    static const char *const names[] = {"a comma", "a semicolon", "a tab",   "a bar",
                                        "a colon", "a blank",     "a caret", "a tilde"};
    static const char all[] = LAYOUT_SEPARATORS;
    return names[strchr(all, separator) - all];
}

enum status layout_check_separator(const struct upload_reading *reading, struct slice text, struct blame *ret_blame) {
    uint32_t rate;
    (void)pin_find_start(reading, text, 0, &rate);
    for (const char *separator = LAYOUT_SEPARATORS; rate > 0 && rate < PIN_FITS && *separator != '\0'; separator++) {
        uint32_t other_rate;
        const uint32_t at = pin_find_start(reading, text, *separator, &other_rate);
        const struct sheet_start start =
            pin_start_of(json_array_get(layouts_pinned(reading->layouts, "layouts"), at));
        if (other_rate >= PIN_FITS + 2u * (rate > 1))
            return blame_line(ret_blame, start.line, STATUS_CONFLICT,
                              "it fits nothing in --layout: its separator is %s, but that of layout %u is %s",
                              pin_separator_name(*separator), at + 1, pin_separator_name(start.separator));
    }
    return STATUS_OK;
}

uint32_t layout_rate_fields(const json_t *layout, const struct survey *survey, const struct upload_reading *reading) {
    bool is_taken[LAYOUTS_MAX] = {0};
    if (!pin_is_for(layout, reading, survey->form != NULL ? survey->form : "json")) return 0;
    size_t found = 0;
    for (uint32_t i = 0; i < survey->count; i++)
        found += pin_take_column(layout, survey->columns[i].column.name, strcasecmp, is_taken) != NULL;
    if (survey->form == NULL &&
        found < (pin_is_set(layout, "ignore_others") ? json_array_size(json_object_get(layout, "columns"))
                                                     : survey->count))
        return 1;
    return 2u + pin_names_file(layout, reading);
}

/* Trying one. */

static enum status pin_refuse(struct pin_trial *trial, struct slice column, const char *why) {
    return blame_line(&trial->why, 0, STATUS_CONFLICT, "the column \"%.*s\" %s",
                      (int)num_min_size(column.bytes, NAMES_ONE_BYTES), (const char *)column.data, why);
}

/* JSON leaves out what is empty, so there only the names and the votes must come. A tool's format has whatever fields its tasks have. */
static enum status pin_match_columns(struct pin_trial *trial) {
    const struct evidence_row *row = trial->row;
    const struct named_row *record = row->record;
    const json_t *columns = json_object_get(trial->layout, "columns");
    const bool is_table = row->start.separator != 0;
    bool is_taken[LAYOUTS_MAX] = {0};
    const bool ignores_others = pin_is_set(trial->layout, "ignore_others");
    for (uint32_t i = 0; i < record->count; i++)
        trial->columns[i] = is_table && !row->start.has_header
                                ? json_array_get(columns, i)
                                : pin_take_column(trial->layout, record->columns[i].name, strcmp, is_taken);
    for (uint32_t i = 0; i < record->count; i++) {
        if (trial->columns[i] == NULL && (!is_table || row->start.has_header))
            trial->columns[i] = pin_take_column(trial->layout, record->columns[i].name, strcasecmp, is_taken);
        trial->likeness += 2u * (trial->columns[i] != NULL);
    }
    trial->likeness += record->count == json_array_size(columns);
    if (is_table && !row->start.has_header)
        return record->count == json_array_size(columns) ||
                       (ignores_others && record->count > json_array_size(columns))
                   ? STATUS_OK
                   : blame_line(&trial->why, 0, STATUS_CONFLICT, "it should have %zu columns, not %u",
                                json_array_size(columns), record->count);
    for (uint32_t i = 0; i < record->count && record->form == NULL; i++) {
        bool is_any_taken[LAYOUTS_MAX] = {0};
        if (trial->columns[i] != NULL) continue;
        if (!ignores_others)
            return pin_refuse(trial, record->columns[i].name,
                              "is unknown; add it there, or set \"ignore_others\" to true");
        const json_t *twin = pin_take_column(trial->layout, record->columns[i].name, strcmp, is_any_taken);
        if (twin != NULL && layout_role_of(twin) > COLUMN_IGNORE)
            return pin_refuse(trial, record->columns[i].name, "appears twice");
    }
    for (size_t i = 0; i < json_array_size(columns); i++) {
        const json_t *column = json_array_get(columns, i);
        const enum column_role role = layout_role_of(column);
        const bool is_needed = role == COLUMN_SUBJECT || role == COLUMN_SOURCE || role == COLUMN_TYPE ||
                               role == COLUMN_CONFIDENCE || (role >= COLUMN_LLR && role <= COLUMN_VOTE);
        if (!is_taken[i] && (is_table || is_needed))
            return pin_refuse(trial, layout_text(column, "name"), "is missing");
    }
    return STATUS_OK;
}

static uint32_t pin_class(const struct evidence_row *row, const json_t *column, const char *key, uint32_t otherwise) {
    return json_object_get(column, key) != NULL ? vote_find_name(row->terms.hypotheses, layout_text(column, key))
                                                : otherwise;
}

static void pin_take_role(struct evidence_row *row, const struct guide *guide, uint32_t i, const json_t *column) {
    struct vote_layout *layout = &row->layout;
    enum column_role role = column != NULL ? layout_role_of(column) : row->record->roles[i];
    if (column == NULL && role == COLUMN_REMARK) role = meaning_role_in_log(row->record->names[i]);
    /* A marking keeps its rows back, whatever else is ignored. */
    if (column == NULL && layout->ignores_others && role != COLUMN_MARKING) role = COLUMN_IGNORE;
    layout->labels[i] = json_object_get(column, "labels");
    const uint32_t mapped = vote_mapped(row->terms.hypotheses, guide, row->record->columns[i]);
    const bool is_pair = layout->count == 2;
    row->roles[i] = role;
    row->is_spread[i] = false;
    row->is_given[i] = (role != COLUMN_STATUS && role != COLUMN_ERROR) || pin_is_set(column, "overrules");
    layout->leaders[i] = LAYOUT_NONE;
    layout->classes[i] =
        is_pair ? pin_class(row, column, "one_means",
                            mapped != PLAIN_NO_VOTE ? mapped
                                                    : vote_affirmed(row->terms.hypotheses, slice_of_text(""), true))
                : PLAIN_NO_VOTE;
    layout->owners[i] = is_pair ? pin_class(row, column, "class", PLAIN_NO_VOTE) : PLAIN_NO_VOTE;
    layout->judges[i] = json_string_value(json_object_get(column, "judge"));
    layout->has_shares[i] = pin_is_set(column, "is_probability");
    layout->may_be_low[i] = pin_is_set(column, "may_be_low");
    layout->has_watched |= layout->is_watched[i] = pin_is_set(column, "repeats_vote");
    layout->is_outspoken |= role == COLUMN_VOTE && pin_is_set(column, "overrules");
    layout->skips_odd_truths |= pin_is_set(column, "skips_others");
}

/* Gathers the scores of the judge whose first column is `leader`. */
static enum status pin_take_judge(struct pin_trial *trial, uint32_t leader, enum layout_shape *ret_shape) {
    struct evidence_row *row = trial->row;
    struct vote_layout *layout = &row->layout;
    const struct slice judge = layout_text(trial->columns[leader], "judge");
    bool has[HYPOTHESES_MAX] = {0};
    uint32_t count = 0;
    for (uint32_t i = leader; i < row->record->count; i++) {
        const json_t *column = trial->columns[i];
        if (!scan_is(layout_text(column, "role"), LAYOUT_CLASS_SCORE) ||
            !slice_equal(judge, layout_text(column, "judge")))
            continue;
        const uint32_t h = pin_class(row, column, "class", PLAIN_NO_VOTE);
        if (h == PLAIN_NO_VOTE || has[h])
            return pin_refuse(trial, row->record->columns[i].name, "is its judge's second for one class");
        has[h] = true;
        layout->classes[i] = h;
        layout->leaders[i] = leader;
        count++;
    }
    if (count < layout->count && layout->count > 2)
        return pin_refuse(trial, row->record->columns[leader].name,
                          "is of a judge that lacks a column for some class");
    row_spread(row, leader, COLUMN_LOGLIK);
    layout->judges[leader] = (const char *)judge.data;
    *ret_shape = count < layout->count ? LAYOUT_ONE_OF_TWO : LAYOUT_COLUMNS;
    return STATUS_OK;
}

static enum status pin_take_scores(struct pin_trial *trial) {
    struct evidence_row *row = trial->row;
    for (uint32_t i = 0, judges = 0; i < row->record->count; i++) {
        const struct slice role = layout_text(trial->columns[i], "role");
        enum layout_shape shape = scan_is(role, LAYOUT_SCORE_LIST) ? LAYOUT_LIST : LAYOUT_LABELS;
        if (row->roles[i] != COLUMN_LOGLIK || row->layout.leaders[i] != LAYOUT_NONE) continue;
        if (scan_is(role, LAYOUT_CLASS_SCORE)) TRY(pin_take_judge(trial, i, &shape));
        if (judges++ > 0 && (shape != row->layout.shape || !row->is_spread[i]))
            return pin_refuse(trial, row->record->columns[i].name, "has scores in a second form");
        row->layout.leaders[i] = i;
        row->layout.shape = shape;
    }
    return STATUS_OK;
}

static enum status pin_take_votes(struct pin_trial *trial) {
    struct evidence_row *row = trial->row;
    const uint32_t *places = row->layout.places;
    for (uint32_t i = 0; i < row->record->count; i++) {
        const json_t *named = json_object_get(trial->columns[i], "confidence");
        const enum column_role role = row->roles[i];
        uint32_t number = named == NULL ? places[COLUMN_CONFIDENCE] : LAYOUT_NONE;
        for (uint32_t n = 0; n < row->record->count && json_is_string(named); n++)
            if (row->roles[n] == COLUMN_CONFIDENCE && json_equal(named, json_object_get(trial->columns[n], "name")))
                number = n;
        if (json_is_string(named) && number == LAYOUT_NONE)
            return pin_refuse(trial, layout_text(trial->columns[i], "confidence"), "should have the role confidence");
        if (role == COLUMN_TRUTH && places[role] != i)
            return pin_refuse(trial, row->record->columns[i].name, "is one of several with the role truth");
        row->layout.numbers[i] = number;
        if (role == COLUMN_VOTE && (places[role] != i || row->layout.judges[i] != NULL)) row_spread(row, i, role);
    }
    return STATUS_OK;
}

/* The options that a layout was saved with may stay, but they change nothing. */
static enum status pin_check_guide(struct pin_trial *trial) {
    const struct evidence_row *row = trial->row;
    for (uint32_t i = 0; i < row->record->count; i++) {
        enum column_role told, role = row->roles[i];
        if (!guide_role(trial->reading->guide, row->record->columns[i], &told) || told == role) continue;
        const bool is_answer = trial->reading->wants_answers && told == COLUMN_TRUTH && role == COLUMN_VOTE;
        const bool is_score = role == COLUMN_LOGLIK ? told == COLUMN_VOTE || told == COLUMN_PROBABILITY
                                                    : role == COLUMN_IGNORE && row->has[COLUMN_LOGLIK] &&
                                                          (told == COLUMN_PROBABILITY || told == COLUMN_CONFIDENCE);
        if (!is_answer && !is_score)
            return pin_refuse(trial, row->record->columns[i].name, "has another role than --column gives it");
    }
    return STATUS_OK;
}

/* Rows refuse what is no probability or logarithm by themselves, but would take fractions for small percentages or logits. */
static enum status pin_take_scale(struct pin_trial *trial) {
    struct vote_layout *layout = &trial->row->layout;
    const struct slice name = layout_text(trial->layout, "scale");
    const bool is_free = pin_is_set(trial->layout, "any_range");
    layout->scale = SCALE_PROBABILITIES;
    for (unsigned i = 0; score_scale_names[i] != NULL; i++)
        if (scan_is(name, score_scale_names[i])) layout->scale = SCALE_PROBABILITIES + i;
    /* One --scores for logarithms serves files of probabilities too. */
    const enum score_scale told = trial->reading->guide->scale;
    if (told != SCALE_UNKNOWN && told != layout->scale && name.bytes > 0 &&
        (told < SCALE_LOGARITHMS || layout->scale != SCALE_PROBABILITIES))
        return blame_line(
            &trial->why, 0, STATUS_CONFLICT,
            "the scale is %s, and not that of --scores; change \"scale\" in the layout, or save a new one",
            (const char *)name.data);
    layout->is_shifted = layout->scale == SCALE_LOGITS || (layout->scale == SCALE_LOGARITHMS && is_free);
    const bool fits =
        layout->scale == SCALE_LOGARITHMS
            ? !layout_has_probabilities(trial->row) || !trial->reading->wants_scores
            : is_free || layout->scale == SCALE_PROBABILITIES || layout_is_in_range(trial->row, trial->reading);
    return fits ? STATUS_OK
                : blame_line(&trial->why, 0, STATUS_CONFLICT, "its numbers don't look like %s",
                             (const char *)name.data);
}

/* A rule for a column that is not there would drop every row. */
static enum status pin_take_choices(struct pin_trial *trial) {
    const struct named_row *record = trial->row->record;
    const json_t *only = json_object_get(trial->layout, "only");
    struct guide_rules *choices = &trial->row->layout.choices;
    for (uint32_t r = 0; r < json_array_size(only); r++) {
        const bool is_valid = choices_add(choices, json_string_value(json_array_get(only, r)));
        CHECK(is_valid);
        uint32_t at = 0;
        while (at < record->count && !column_is(record->columns[at], choices->list[r].left)) at++;
        if (at == record->count && record->form == NULL)
            return pin_refuse(trial, choices->list[r].left, "is missing, which \"only\" needs");
    }
    return STATUS_OK;
}

static enum status pin_try(struct pin_trial *trial) {
    struct evidence_row *row = trial->row;
    const char *sheet = (const char *)layout_text(trial->layout, "sheet").data;
    TRY(pin_match_columns(trial));
    if (trial->reading->sheet != NULL && strcasecmp(sheet, trial->reading->sheet) != 0)
        return blame_line(&trial->why, 0, STATUS_CONFLICT, "the workbook has no sheet \"%.100s\" to read", sheet);
    TRY(row_begin_layout(row, &trial->why));
    row->layout.pinned = trial->reading->layouts->pinned;
    row->layout.is_exact = json_integer_value(json_object_get(row->layout.pinned, "version")) > 1;
    row->layout.ignores_others = pin_is_set(trial->layout, "ignore_others");
    TRY(pin_take_choices(trial));
    row->spreads = 0;
    for (uint32_t i = 0; i < row->record->count; i++) pin_take_role(row, trial->reading->guide, i, trial->columns[i]);
    row_index_layout(row);
    /* A file of nothing but answers is read like one judge's. */
    if (trial->reading->wants_answers && !row_has_belief(row) && row->layout.places[COLUMN_TRUTH] != LAYOUT_NONE) {
        row->roles[row->layout.places[COLUMN_TRUTH]] = COLUMN_VOTE;
        row_index_layout(row);
    }
    if (!row_has_belief(row) && row->start.separator != 0)
        return blame_line(&trial->why, 0, STATUS_CONFLICT, "no column has the role %s",
                          trial->reading->wants_answers ? "truth" : "vote or " LAYOUT_CLASS_SCORE);
    TRY(pin_take_scores(trial));
    TRY(pin_take_votes(trial));
    TRY(pin_check_guide(trial));
    return pin_take_scale(trial);
}

/* Choosing. */

static bool pin_has_same_rows(const json_t *layout, const struct evidence_row *row) {
    const struct sheet_start start = pin_start_of(layout);
    if (row->start.separator == 0) return slice_equal(layout_text(layout, "rows_at"), row->anchor);
    return start.line == row->start.line && start.separator == row->start.separator &&
           start.has_header == row->start.has_header;
}

static bool pin_has_classes(const struct evidence_row *row, const json_t *classes) {
    for (uint32_t h = 0; h < json_array_size(classes); h++)
        if (vote_find_name(row->terms.hypotheses, vote_hypothesis(classes, h)) == PLAIN_NO_VOTE) return false;
    return json_array_size(classes) == json_array_size(row->terms.hypotheses);
}

/* Whether the row's layout lists all labels that the survey has met. */
static bool pin_lists_labels(const struct evidence_row *row) {
    for (uint32_t i = 0; i < row->record->count; i++) {
        const struct dictionary *words = &row->surveyed[i]->words;
        for (const struct dictionary_entry *entry = NULL; row->layout.labels[i] != NULL &&
                                                          !row->layout.has_shares[i] &&
                                                          (entry = dictionary_next(words, entry)) != NULL;)
            if (label_list_find(row->layout.labels[i], dictionary_text(entry)) == NULL) return false;
    }
    return true;
}

/* Whether two layouts differ only in which labels they list, so that a file which both can read means the same by either. */
static bool pin_are_alike(const json_t *one, const json_t *other) {
    json_t *both[] = {json_deep_copy(one), json_deep_copy(other)}, *class;
    const char *label;
    bool are_alike = true;
    for (size_t i = 0; i < json_array_size(json_object_get(one, "columns")); i++) {
        json_t *first = json_array_get(json_object_get(both[0], "columns"), i),
               *second = json_array_get(json_object_get(both[1], "columns"), i);
        json_object_foreach(json_object_get(first, "labels"), label, class) {
            const json_t *same = json_object_get(json_object_get(second, "labels"), label);
            are_alike &= same == NULL || json_equal(same, class);
        }
        are_alike &= (json_object_del(first, "labels") == 0) == (json_object_del(second, "labels") == 0);
    }
    for (size_t i = 0; i < 2; i++) (void)json_object_del(both[i], "files");
    are_alike &= json_equal(both[0], both[1]);
    json_decref(both[0]);
    json_decref(both[1]);
    return are_alike;
}

/* Of several that fit, one that names the file goes first, then the one with the same columns, then one that has the labels, and then one whose
 * scale suits the numbers. */
enum status layout_take_pinned(struct evidence_row *row, const struct upload_reading *reading,
                               struct blame *ret_blame) {
    const json_t *all = layouts_pinned(reading->layouts, "layouts");
    const uint64_t line = row->record->line;
    uint32_t best = 0, chosen = 0, rival = 0, nearest = 0;
    struct blame blame;
    if (!pin_has_classes(row, layouts_pinned(reading->layouts, "classes")))
        return blame_line(ret_blame, 0, STATUS_CONFLICT, "the classes in --layout are not the hypotheses");
    (void)blame_line(&blame, line, STATUS_CONFLICT,
                     "--layout has no layout for %s in the format \"%s\"; save one with this file among the others",
                     layout_holds(reading), layout_format(row));
    for (uint32_t i = 0; i < json_array_size(all); i++) {
        struct pin_trial trial = {.layout = json_array_get(all, i), .reading = reading, .row = row, .likeness = 1};
        if (!pin_is_for(trial.layout, reading, layout_format(row)) || !pin_has_same_rows(trial.layout, row)) continue;
        if (pin_try(&trial) == STATUS_OK) {
            const uint32_t rate = 16u * CSV_FIELDS_MAX * pin_names_file(trial.layout, reading) + 4 * trial.likeness +
                                  2u * pin_lists_labels(row) + layout_is_in_range(row, reading);
            if (rate > best ||
                (rate == best && !(row->layout.is_exact && pin_are_alike(json_array_get(all, chosen), trial.layout))))
                rival = i;
            if (rate > best) best = rate, chosen = i;
        } else if (trial.likeness > nearest) {
            nearest = trial.likeness;
            (void)blame_line(&blame, line, STATUS_CONFLICT,
                             "it fits nothing in --layout; for layout %u, which comes closest, %s", i + 1,
                             trial.why.text);
        }
    }
    if (rival != chosen)
        return blame_line(
            ret_blame, line, STATUS_CONFLICT,
            "it fits both layout %u and layout %u of --layout; put its name under \"files\" in one of them",
            chosen + 1, rival + 1);
    if (best > 0)
        return pin_try(&(struct pin_trial){.layout = json_array_get(all, chosen), .reading = reading, .row = row});
    *ret_blame = blame;
    return STATUS_CONFLICT;
}
