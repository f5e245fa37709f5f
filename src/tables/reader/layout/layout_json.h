/* One layout (reader/layout/layouts.h), between the reader's own form and JSON. What a column has by default is left out of the latter.
 * Private to this room. */
#ifndef READER_LAYOUT_JSON_H
#define READER_LAYOUT_JSON_H

#include "reader/guess/survey.h"
#include "reader/layout/layouts.h"

/* Version 1 does not list its labels. */
enum { LAYOUTS_VERSION = 2 };

#define LAYOUT_SEPARATORS ",;\t|: ^~"

/* The roles that --column lacks: a number for one class, all of them in one cell, and their classes in another. */
#define LAYOUT_CLASS_SCORE "class_score"
#define LAYOUT_SCORE_LIST  "score_list"
#define LAYOUT_CLASS_LIST  "class_list"

/* layout_describe.c. */
json_t *layout_describe(const struct evidence_row *row, const struct upload_reading *reading);
const char *layout_format(const struct evidence_row *row);
/* Whether the file's numbers lie where those of its scale usually do. */
bool layout_is_in_range(const struct evidence_row *row, const struct upload_reading *reading);

/* layout_pin.c. COLUMN_ROLES_COUNT if a column has no valid role. */
enum column_role layout_role_of(const json_t *column);
/* Where the rows begin, by the pinned layout whose header fits the table best. Its separator is 0 if none is for a table. */
struct sheet_start layout_find_start(const struct upload_reading *reading, struct slice text);
/* STATUS_CONFLICT if the table would have the header of a layout, but for its separator. */
enum status layout_check_separator(const struct upload_reading *reading, struct slice text,
                                   struct blame *ret_blame) MUST_USE;
/* Gives the row the pinned layout that fits its file. STATUS_CONFLICT if none does, or several do. */
enum status layout_take_pinned(struct evidence_row *row, const struct upload_reading *reading,
                               struct blame *ret_blame) MUST_USE;
/* How well a pinned layout suits the surveyed fields of JSON; 0: not at all. */
uint32_t layout_rate_fields(const json_t *layout, const struct survey *survey, const struct upload_reading *reading);

/* layouts.c: rules as they are typed, in a new array. */
json_t *layouts_list_rules(const struct guide_rules *rules);

/* Empty if it is none. */
static inline struct slice layout_text(const json_t *object, const char *key) {
    const char *text = json_string_value(json_object_get(object, key));
    return slice_of_text(text != NULL ? text : "");
}

static inline const char *layout_holds(const struct upload_reading *reading) {
    return reading->wants_answers ? "answers" : "predictions";
}

#endif
