#include "reader/layout/layouts.h"

#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#include "base/check.h"
#include "codec/utf8.h"
#include "reader/evidence/vote.h"
#include "reader/guess/proposal.h"
#include "reader/layout/layout_json.h"
#include "text/scan.h"

enum { LAYOUTS_BYTES_MAX = 16 << 20, LAYOUTS_ABSTENTIONS_MAX = 1024 };

struct layouts *layouts_open(void) {
    struct layouts *layouts = malloc(sizeof *layouts);
    CHECK(layouts != NULL);
    *layouts = (struct layouts){.files = json_array(), .abstentions = json_object(), .proposal = proposal_open()};
    return layouts;
}

void layouts_close(struct layouts *layouts) {
    if (layouts == NULL) return;
    json_decref(layouts->pinned);
    json_decref(layouts->files);
    json_decref(layouts->classes);
    json_decref(layouts->abstentions);
    proposal_close(layouts->proposal);
    free(layouts);
}

json_t *layouts_text(struct slice text) {
    const bool is_valid = utf8_valid(text);
    uint8_t *copy = malloc(text.bytes + 1);
    CHECK(copy != NULL);
    for (size_t i = 0; i < text.bytes; i++)
        copy[i] = text.data[i] == 0 || (!is_valid && text.data[i] > '~') ? '?' : text.data[i];
    json_t *json = json_stringn_nocheck((const char *)copy, text.bytes);
    free(copy);
    return json;
}

bool layouts_lists(const json_t *texts, struct slice text) {
    for (uint32_t i = 0; i < json_array_size(texts) && text.bytes > 0; i++) {
        const struct slice listed = vote_hypothesis(texts, i);
        if (listed.bytes == text.bytes &&
            strncasecmp((const char *)listed.data, (const char *)text.data, text.bytes) == 0)
            return true;
    }
    return false;
}

/* Pinning. A person edits the file, so a misspelled key must not pass for a default. */

enum layouts_type {
    LAYOUTS_TEXT,
    LAYOUTS_NAME,
    LAYOUTS_CLASS,
    LAYOUTS_TEXTS,
    LAYOUTS_LIST,
    LAYOUTS_FLAG,
    LAYOUTS_LABELS,
    LAYOUTS_NUMBER
};

struct layouts_key {
    const char *name;
    enum layouts_type type;
    bool is_required;
    const char *words; /* NULL, or all that a text may be */
};

static bool layouts_is_of_type(const json_t *value, const struct layouts_key *key, const json_t *classes) {
    const struct slice text = slice_of_text(json_is_string(value) ? json_string_value(value) : "");
    size_t texts = 0;
    while (json_string_length(json_array_get(value, texts)) > 0) texts++;
    switch (key->type) {
    case LAYOUTS_TEXT: return json_is_string(value) && (key->words == NULL || scan_is(text, key->words));
    case LAYOUTS_NAME: return json_is_null(value) || json_is_string(value);
    case LAYOUTS_CLASS: return json_is_null(value) || vote_find_name(classes, text) != PLAIN_NO_VOTE;
    case LAYOUTS_TEXTS: return json_is_array(value) && texts == json_array_size(value);
    case LAYOUTS_LIST: return json_array_size(value) > 0 && json_array_size(value) <= LAYOUTS_MAX;
    case LAYOUTS_FLAG: return json_is_boolean(value);
    case LAYOUTS_LABELS: return json_is_object(value);
    default: return json_integer_value(value) > 0;
    }
}

static enum status layouts_check_keys(json_t *object, const struct layouts_key *keys, const json_t *classes,
                                      const char *where, struct blame *ret_blame) {
    static const char *const wanted[] = {"a text",
                                         "a column's name, or null",
                                         "one of the classes",
                                         "a list of texts",
                                         "a list of 1 to 1024 objects",
                                         "true or false",
                                         "an object with the class of each label",
                                         "a number from 1"};
    const char *name;
    json_t *value;
    json_object_foreach(object, name, value) {
        const struct layouts_key *key = keys;
        while (key->name != NULL && strcmp(key->name, name) != 0) key++;
        if (key->name == NULL)
            return blame_line(ret_blame, 0, STATUS_BAD_FORMAT, "%sunknown key \"%.60s\"", where, name);
        if (!layouts_is_of_type(value, key, classes))
            return blame_line(ret_blame, 0, STATUS_BAD_FORMAT, "%s\"%s\" must be %s%s", where, name,
                              key->words != NULL ? "one of: " : "",
                              key->words != NULL ? key->words : wanted[key->type]);
    }
    for (; keys->name != NULL; keys++)
        if (keys->is_required && json_object_get(object, keys->name) == NULL)
            return blame_line(ret_blame, 0, STATUS_BAD_FORMAT, "%s\"%s\" is missing", where, keys->name);
    return STATUS_OK;
}

static enum status layouts_check_labels(json_t *labels, const json_t *classes, const char *where,
                                        struct blame *ret_blame) {
    const char *label;
    json_t *class;
    json_object_foreach(labels, label, class) {
        if (!json_is_null(class) &&
            (!json_is_string(class) ||
             vote_find_name(classes, slice_of_text(json_string_value(class))) == PLAIN_NO_VOTE))
            return blame_line(ret_blame, 0, STATUS_BAD_FORMAT,
                              "%sunder \"labels\", give \"%.60s\" one of the classes, or null if it abstains", where,
                              label);
    }
    return STATUS_OK;
}

static enum status layouts_check_column(json_t *column, const json_t *classes, const char *where,
                                        struct blame *ret_blame) {
    static const struct layouts_key keys[] = {{"name", LAYOUTS_TEXT, true, NULL},
                                              {"role", LAYOUTS_TEXT, true, NULL},
                                              {"judge", LAYOUTS_TEXT, false, NULL},
                                              {"class", LAYOUTS_CLASS, false, NULL},
                                              {"labels", LAYOUTS_LABELS, false, NULL},
                                              {"one_means", LAYOUTS_CLASS, false, NULL},
                                              {"confidence", LAYOUTS_NAME, false, NULL},
                                              {"is_probability", LAYOUTS_FLAG, false, NULL},
                                              {"may_be_low", LAYOUTS_FLAG, false, NULL},
                                              {"repeats_vote", LAYOUTS_FLAG, false, NULL},
                                              {"overrules", LAYOUTS_FLAG, false, NULL},
                                              {"skips_others", LAYOUTS_FLAG, false, NULL},
                                              {0}};
    TRY(layouts_check_keys(column, keys, classes, where, ret_blame));
    if (scan_is(layout_text(column, "role"), LABEL_LIST_OPEN))
        return blame_line(ret_blame, 0, STATUS_BAD_FORMAT,
                          "%sthis is a draft; give \"%.60s\" its role, such as subject, vote, truth or ignore", where,
                          (const char *)layout_text(column, "name").data);
    if (scan_is(layout_text(column, "role"), "vote truth"))
        TRY(layouts_check_labels(json_object_get(column, "labels"), classes, where, ret_blame));
    if (layout_role_of(column) == COLUMN_ROLES_COUNT)
        return blame_line(
            ret_blame, 0, STATUS_BAD_FORMAT,
            "%sunknown role \"%.60s\"; the usual ones are subject, source, vote, confidence, " LAYOUT_CLASS_SCORE
            ", truth and ignore",
            where, (const char *)layout_text(column, "role").data);
    if (scan_is(layout_text(column, "role"), LAYOUT_CLASS_SCORE) && layout_text(column, "class").bytes == 0)
        return blame_line(ret_blame, 0, STATUS_BAD_FORMAT, "%s\"class\" is missing", where);
    return STATUS_OK;
}

static enum status layouts_check_one(json_t *layout, size_t number, const json_t *classes, bool is_exact,
                                     struct blame *ret_blame) {
    static const struct layouts_key keys[] = {
        {"files", LAYOUTS_TEXTS, false, NULL},
        {"holds", LAYOUTS_TEXT, true, "predictions answers"},
        {"format", LAYOUTS_TEXT, true, NULL},
        {"sheet", LAYOUTS_TEXT, false, NULL},
        {"only", LAYOUTS_TEXTS, false, NULL},
        {"ignore_others", LAYOUTS_FLAG, false, NULL},
        {"separator", LAYOUTS_TEXT, false, NULL},
        {"header_row", LAYOUTS_NUMBER, false, NULL},
        {"first_row", LAYOUTS_NUMBER, false, NULL},
        {"rows_at", LAYOUTS_TEXT, false, NULL},
        {"scale", LAYOUTS_TEXT, false, "probabilities percentages counts logarithms logits"},
        {"any_range", LAYOUTS_FLAG, false, NULL},
        {"columns", LAYOUTS_LIST, true, NULL},
        {0}};
    char where[64];
    (void)snprintf(where, sizeof where, "layout %zu: ", number);
    TRY(layouts_check_keys(layout, keys, classes, where, ret_blame));
    const struct slice separator = layout_text(layout, "separator");
    const json_t *columns = json_object_get(layout, "columns");
    if (separator.bytes > 1 || (separator.bytes == 1 && !scan_only(separator, LAYOUT_SEPARATORS)))
        return blame_line(ret_blame, 0, STATUS_BAD_FORMAT,
                          "%s\"separator\" must be \"\\t\", a blank, or one of ,;|:^~", where);
    if (json_object_get(layout, "header_row") != NULL && json_object_get(layout, "first_row") != NULL)
        return blame_line(ret_blame, 0, STATUS_BAD_FORMAT, "%s\"first_row\" is for a table without a \"header_row\"",
                          where);
    struct guide_rules choices = {0};
    for (uint32_t i = 0; i < json_array_size(json_object_get(layout, "only")); i++)
        if (!choices_add(&choices, json_string_value(json_array_get(json_object_get(layout, "only"), i))))
            return blame_line(ret_blame, 0, STATUS_BAD_FORMAT, "%s\"only\" takes up to %d rules like COLUMN=VALUE",
                              where, GUIDE_RULES_MAX);
    for (size_t i = 0; i < json_array_size(columns); i++) {
        (void)snprintf(where, sizeof where, "layout %zu, column %zu: ", number, i + 1);
        if (!is_exact && json_object_get(json_array_get(columns, i), "labels") != NULL)
            return blame_line(ret_blame, 0, STATUS_BAD_FORMAT, "%s\"labels\" needs \"version\": 2", where);
        TRY(layouts_check_column(json_array_get(columns, i), classes, where, ret_blame));
    }
    return STATUS_OK;
}

json_t *layouts_list_rules(const struct guide_rules *rules) {
    json_t *texts = json_array();
    for (const struct guide_pair *rule = rules->list; rule < rules->list + rules->count; rule++)
        (void)json_array_append_new(texts,
                                    json_sprintf("%.*s=%.*s", (int)rule->left.bytes, (const char *)rule->left.data,
                                                 (int)rule->right.bytes, (const char *)rule->right.data));
    return texts;
}

static enum status layouts_take_rules(const json_t *texts, bool are_maps, struct guide *guide,
                                      struct blame *ret_blame) {
    json_t *typed = layouts_list_rules(are_maps ? &guide->maps : &guide->choices);
    enum status status = STATUS_OK;
    for (size_t i = 0; i < json_array_size(texts) && status == STATUS_OK; i++) {
        const char *text = json_string_value(json_array_get(texts, i));
        if (!layouts_lists(typed, slice_of_text(text)) && !(are_maps ? guide_add_map : guide_add_choice)(guide, text))
            status = blame_line(ret_blame, 0, STATUS_BAD_FORMAT,
                                "\"%.60s\" is no rule like those of --%s, or one too many", text,
                                are_maps ? "map" : "only");
    }
    json_decref(typed);
    return status;
}

enum status layouts_pin(struct layouts *layouts, struct slice text, struct guide *guide, struct blame *ret_blame) {
    static const struct layouts_key keys[] = {
        {"version", LAYOUTS_NUMBER, true, NULL}, {"refusal", LAYOUTS_TEXT, false, NULL},
        {"classes", LAYOUTS_TEXTS, true, NULL},  {"abstain", LAYOUTS_TEXTS, false, NULL},
        {"map", LAYOUTS_TEXTS, false, NULL},     {"only", LAYOUTS_TEXTS, false, NULL},
        {"layouts", LAYOUTS_LIST, true, NULL},   {0}};
    json_error_t error;
    if (text.bytes == 0 || text.bytes > LAYOUTS_BYTES_MAX)
        return blame_line(ret_blame, 0, STATUS_BAD_FORMAT, "it is %s",
                          text.bytes == 0 ? "empty" : "too large for layouts");
    layouts->pinned = json_loadb((const char *)text.data, text.bytes, JSON_REJECT_DUPLICATES, &error);
    if (layouts->pinned == NULL)
        return blame_line(ret_blame, (uint64_t)error.line, STATUS_BAD_FORMAT,
                          "this is no JSON as --save-layout writes it: %s", error.text);
    if (json_integer_value(layouts_pinned(layouts, "version")) > LAYOUTS_VERSION)
        return blame_line(ret_blame, 0, STATUS_VERSION, "these layouts are of a later version of Credimus");
    TRY(layouts_check_keys(layouts->pinned, keys, NULL, "", ret_blame));
    const json_t *classes = layouts_pinned(layouts, "classes"), *all = layouts_pinned(layouts, "layouts");
    bool are_valid = json_array_size(classes) >= HYPOTHESES_MIN && json_array_size(classes) <= HYPOTHESES_MAX;
    for (uint32_t h = 0; are_valid && h < json_array_size(classes); h++)
        are_valid = vote_find_name(classes, vote_hypothesis(classes, h)) == h &&
                    !layouts_lists(layouts_pinned(layouts, "abstain"), vote_hypothesis(classes, h));
    if (!are_valid)
        return blame_line(ret_blame, 0, STATUS_BAD_FORMAT,
                          "\"classes\" must be %d to %d different names, none of which is under \"abstain\"",
                          HYPOTHESES_MIN, HYPOTHESES_MAX);
    for (size_t i = 0; i < json_array_size(all); i++)
        TRY(layouts_check_one(json_array_get(all, i), i + 1, classes,
                              json_integer_value(layouts_pinned(layouts, "version")) > 1, ret_blame));
    TRY(layouts_take_rules(layouts_pinned(layouts, "map"), true, guide, ret_blame));
    return layouts_take_rules(layouts_pinned(layouts, "only"), false, guide, ret_blame);
}

/* Noting. */

static json_t *layouts_of_last(const struct layouts *layouts, const char *key) {
    return json_object_get(json_array_get(layouts->files, json_array_size(layouts->files) - 1), key);
}

/* Takes the reference, and returns the place of its like. */
static size_t layouts_add_once(json_t *array, json_t *json) {
    size_t at = 0;
    while (at < json_array_size(array) && !json_equal(json_array_get(array, at), json)) at++;
    if (at == json_array_size(array)) MUST(json_array_append(array, json));
    json_decref(json);
    return at;
}

static void layouts_drop_labels(json_t *layout) {
    const json_t *columns = json_object_get(layout, "columns");
    for (size_t i = 0; i < json_array_size(columns); i++) (void)json_object_del(json_array_get(columns, i), "labels");
}

/* A pipe comes in many pieces. */
void layouts_begin_file(const struct upload_reading *reading) {
    struct layouts *layouts = reading->layouts;
    if (layouts == NULL) return;
    json_t *name = layouts_text(slice_of_text(reading->name));
    if (reading->wants_answers || reading->sheet != NULL || !json_equal(name, layouts_of_last(layouts, "file"))) {
        MUST(json_array_append_new(layouts->files, json_pack("{s:O,s:[],s:[]}", "file", name, "layouts", "votes")));
        layouts->shown = layouts->shown_row = 0;
    }
    json_decref(name);
    if (layouts->classes == NULL) layouts->classes = json_deep_copy(reading->hypotheses);
    layouts->wants_scores = reading->wants_scores;
    /* The next piece's layout is compared with these. */
    const json_t *known = layouts_of_last(layouts, "layouts");
    for (size_t i = 0; i < json_array_size(known); i++) layouts_drop_labels(json_array_get(known, i));
}

void layouts_end_file(const struct upload_reading *reading, struct label_list *labels, bool is_refused) {
    json_t *layout;
    size_t i;
    if (reading->layouts == NULL) return;
    const bool is_draft = is_refused || proposal_has_doubts(reading->layouts->proposal);
    json_array_foreach(layouts_of_last(reading->layouts, "layouts"), i, layout) {
        if (reading->layouts->lists_labels) label_list_write(labels, reading->layouts->classes, is_draft, layout);
    }
    if (labels->interpreted[0] == '\0') return;
    struct blame warning;
    char line[32] = "";
    if (labels->interpreted_line > 0) (void)snprintf(line, sizeof line, ":%" PRIu64, labels->interpreted_line);
    (void)blame_line(
        &warning, 0, STATUS_OK,
        "%.200s%s: --layout does not list its labels, so this reads %s; if that is right, add --save-layout once, and use the new file",
        reading->name, line, labels->interpreted);
    /* Whoever has the labels listed has asked to see this reading. */
    MUST(json_array_append_new(
        (reading->layouts->lists_labels ? proposal_warnings : proposal_doubts)(reading->layouts->proposal),
        json_string(warning.text)));
    labels->interpreted[0] = '\0';
}

void layouts_forget(struct layouts *layouts) {
    MUST(json_array_clear(layouts->files));
    MUST(json_object_clear(layouts->abstentions));
    json_decref(layouts->classes);
    layouts->classes = NULL;
    proposal_close(layouts->proposal);
    layouts->proposal = proposal_open();
}

static bool layouts_holds_answers(const json_t *layout) { return scan_is(layout_text(layout, "holds"), "answers"); }

bool layouts_have_file(const struct layouts *layouts, const char *name, bool is_answers) {
    json_t *file;
    size_t i;
    json_array_foreach(layouts->files, i, file) {
        const json_t *layout = json_array_get(json_object_get(file, "layouts"), 0);
        if (layout != NULL && slice_equal(layout_text(file, "file"), slice_of_text(name)) &&
            layouts_holds_answers(layout) == is_answers)
            return true;
    }
    return false;
}

struct slice layouts_role_in_votes(const struct layouts *layouts, struct slice column) {
    for (size_t f = 0; layouts != NULL && f < json_array_size(layouts->files); f++) {
        const json_t *layout = json_array_get(json_object_get(json_array_get(layouts->files, f), "layouts"), 0),
                     *json;
        size_t c;
        json_array_foreach(json_object_get(layout, "columns"), c, json) {
            if (!layouts_holds_answers(layout) && slice_equal(layout_text(json, "name"), column))
                return layout_text(json, "role");
        }
    }
    return slice_of_text("");
}

json_t *layouts_find_sheets(const struct layouts *layouts, const char *name, bool is_answers) {
    json_t *sheets = json_array(), *layout;
    bool is_named = false;
    size_t i;
    json_array_foreach(layouts_pinned(layouts, "layouts"), i, layout) {
        const bool names = layouts_lists(json_object_get(layout, "files"), slice_of_text(name));
        if (layouts_holds_answers(layout) != is_answers || (is_named && !names)) continue;
        if (names && !is_named) MUST(json_array_clear(sheets));
        is_named = names;
        if (layout_text(layout, "sheet").bytes > 0 && !layouts_lists(sheets, layout_text(layout, "sheet")))
            MUST(json_array_append(sheets, json_object_get(layout, "sheet")));
    }
    return sheets;
}

/* The rows of a tool's own format differ in their fields, but have one layout. */
void layouts_note_layout(const struct evidence_row *row, const struct upload_reading *reading) {
    json_t *known = reading->layouts != NULL ? layouts_of_last(reading->layouts, "layouts") : NULL;
    if (known == NULL || json_array_size(known) == LAYOUTS_MAX) return;
    json_t *layout = layout_describe(row, reading), *columns = json_object_get(layout, "columns");
    if (row->record->form == NULL || json_array_size(known) == 0)
        (void)layouts_add_once(known, json_incref(layout));
    else
        for (size_t i = 0; i < json_array_size(columns); i++)
            (void)layouts_add_once(json_object_get(json_array_get(known, 0), "columns"),
                                   json_incref(json_array_get(columns, i)));
    json_decref(layout);
}

void layouts_note_vote(const struct evidence_row *row, const struct upload_reading *reading,
                       const struct prediction *prediction) {
    struct layouts *layouts = reading->layouts;
    if (layouts == NULL || layouts->shown > LAYOUTS_ROWS_SHOWN) return;
    layouts->shown += layouts->shown_row != row->number;
    layouts->shown_row = row->number;
    if (layouts->shown > LAYOUTS_ROWS_SHOWN) return;
    const json_t *classes = row->terms.hypotheses;
    json_t *scores = prediction->form >= PREDICTION_PROBABILITIES ? json_object() : NULL;
    for (uint32_t h = 0; h < row->layout.count && scores != NULL; h++)
        MUST(json_object_set_new(scores, (const char *)row->layout.names[h].data,
                                 isfinite(prediction->scores[h]) ? json_real(prediction->scores[h]) : json_null()));
    json_t *vote = json_pack("{s:I,s:o,s:o*,s:O?,s:o*,s:o*,s:O*}", "line", (json_int_t)prediction->line, "subject",
                             layouts_text(prediction->subject), "judge",
                             prediction->judge.bytes > 0 ? layouts_text(prediction->judge) : NULL, "vote",
                             json_array_get(classes, prediction->vote), "confidence",
                             prediction->form == PREDICTION_CONFIDENCE ? json_real(prediction->confidence) : NULL,
                             "scores", scores, "truth", json_array_get(classes, prediction->truth));
    if (reading->wants_answers) MUST(json_object_del(vote, "vote"));
    MUST(json_array_append_new(layouts_of_last(layouts, "votes"), vote));
}

void layouts_note_abstention(const struct upload_reading *reading, struct slice word) {
    if (reading->layouts == NULL) return;
    /* Jansson 2.13, as in Ubuntu 22.04, takes only keys that end with a NUL. */
    char *key = strndup(word.bytes > 0 ? (const char *)word.data : "", word.bytes);
    CHECK(key != NULL);
    json_t *words = reading->layouts->abstentions, *count = json_object_get(words, key);
    if (count != NULL)
        MUST(json_integer_set(count, json_integer_value(count) + 1));
    else if (json_object_size(words) < LAYOUTS_ABSTENTIONS_MAX)
        (void)json_object_set_new(words, key, json_integer(1));
    free(key);
}

/* Saving. */

/* A new reference. What `abstain` says need not be repeated, and listed digits need no side, unless a rule makes numbers of words. */
static json_t *layouts_trim(const json_t *layout, const json_t *abstain, bool has_maps) {
    json_t *trimmed = json_deep_copy(layout), *column, *class;
    const char *label;
    void *next;
    size_t i;
    json_array_foreach(json_object_get(trimmed, "columns"), i, column) {
        json_t *labels = json_object_get(column, "labels");
        json_object_foreach_safe(labels, next, label, class) {
            if (json_is_null(class) && layouts_lists(abstain, slice_of_text(label)))
                MUST(json_object_del(labels, label));
        }
        if (labels != NULL && !has_maps && json_object_get(column, "is_probability") == NULL)
            (void)json_object_del(column, "one_means");
    }
    return trimmed;
}

static json_t *layouts_without_labels(const json_t *layout) {
    json_t *copy = json_deep_copy(layout);
    layouts_drop_labels(copy);
    return copy;
}

static json_t *layouts_gather(const struct layouts *layouts, const struct guide *guide, int version,
                              const char *refusal) {
    json_t *distinct = json_array(), *saved = json_array(), *words = json_array(), *file, *layout, *count;
    const char *word;
    size_t f, i;
    (void)json_array_extend(words, layouts_pinned(layouts, "abstain"));
    json_object_foreach(layouts->abstentions, word, count) {
        if (!layouts_lists(words, slice_of_text(word))) MUST(json_array_append_new(words, json_string(word)));
    }
    json_array_foreach(layouts->files, f, file) {
        json_array_foreach(json_object_get(file, "layouts"), i, layout) {
            const size_t at =
                layouts_add_once(distinct, version > 1 ? layouts_trim(layout, words, guide->maps.count > 0)
                                                       : layouts_without_labels(layout));
            if (at == json_array_size(saved)) MUST(json_array_append_new(saved, json_pack("{s:[]}", "files")));
            MUST(json_object_update(json_array_get(saved, at), json_array_get(distinct, at)));
            (void)layouts_add_once(json_object_get(json_array_get(saved, at), "files"),
                                   json_incref(json_object_get(file, "file")));
        }
    }
    json_decref(distinct);
    return json_pack("{s:i,s:o*,s:O?,s:o,s:o,s:o*,s:o}", "version", version, "refusal",
                     refusal != NULL ? layouts_text(slice_of_text(refusal)) : NULL, "classes", layouts->classes,
                     "abstain", words, "map", layouts_list_rules(&guide->maps), "only",
                     version > 1 ? NULL : layouts_list_rules(&guide->choices), "layouts", saved);
}

json_t *layouts_save(const struct layouts *layouts, const struct guide *guide, const char *refusal) {
    CHECK(layouts->lists_labels);
    return layouts_gather(layouts, guide, LAYOUTS_VERSION, refusal);
}

json_t *layouts_report(const struct layouts *layouts, const struct guide *guide) {
    return json_integer_value(layouts_pinned(layouts, "version")) > 1 ? json_incref(layouts->pinned)
                                                                      : layouts_gather(layouts, guide, 1, NULL);
}
