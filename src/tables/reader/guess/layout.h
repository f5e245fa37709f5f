/* A number in a table of predictions may be for this class or that, and a column of classes may be a judge or the truth. Left to
 * each row, 0.99 and 1.0 would count for different sides. These rules propose a layout (reader/layout/layouts.h), once for a file, from
 * its headings and a survey of its values. The proposal is checked (reader/guess/proposal.h), and rows are then only read. Private to this room.
 *
 * Invariant: where a file can be meant in two ways, it is refused with an option that settles it. */
#ifndef READER_LAYOUT_H
#define READER_LAYOUT_H

#include "reader/guess/exports.h"
#include "reader/guess/survey.h"

/* Completes the roles that names have given (row_find_roles), and fills `row->layout`. STATUS_CONFLICT, STATUS_MISSING. */
enum status layout_propose(struct evidence_row *row, const struct upload_reading *reading,
                           struct blame *ret_blame) MUST_USE;

/* After a refusal of that: completes the layout as far as it has come, so that it can be written down. False if it can't. */
bool layout_draft(struct evidence_row *row, const struct upload_reading *reading);

/* For a layout without votes: STATUS_BAD_VALUE if several columns of numbers need only be named, with the options for that. */
enum status layout_check_unnamed(const struct evidence_row *row, struct blame *ret_blame) MUST_USE;

/* Its steps, in this order. layout_roles.c: takes back the roles that the values don't bear out. */
enum status layout_review_roles(struct evidence_row *row, const struct upload_reading *reading,
                                struct blame *ret_blame) MUST_USE;
/* layout_scores.c: a number for each class, in columns or in a list. */
enum status layout_find_scores(struct evidence_row *row, const struct guide *guide, struct blame *ret_blame) MUST_USE;
/* layout_labels.c: the judges' labels, the known answer, and the number that stands beside a label or in its place. */
enum status layout_find_labels(struct evidence_row *row, const struct upload_reading *reading,
                               struct blame *ret_blame) MUST_USE;
/* layout_times.c: for a topic of questions, before a subject is guessed. */
enum status layout_check_times(const struct evidence_row *row, const struct upload_reading *reading,
                               struct blame *ret_blame) MUST_USE;
/* layout_check.c: the last check. */
enum status layout_check(struct evidence_row *row, const struct upload_reading *reading,
                         struct blame *ret_blame) MUST_USE;

/* Whether its scores are probabilities, whatever they are said to be. */
bool layout_has_probabilities(const struct evidence_row *row);
/* The same for percentages. */
bool layout_has_percentages(const struct evidence_row *row);

/* precedent.c. A precedent, which may be NULL, completes the survey, gives roles before the labels are found, and then gives the
 * numbers their classes and scale. */
void precedent_set(const struct evidence_row *row, struct precedent *ret_precedent);
void precedent_inform(const struct precedent *precedent, struct survey *survey);
void precedent_give_roles(const struct precedent *precedent, struct evidence_row *row);
enum status precedent_give_numbers(const struct precedent *precedent, struct evidence_row *row,
                                   struct blame *ret_blame) MUST_USE;

/* Whether neither its name, the user nor an earlier step has given the column a role. */
static inline bool layout_is_open(const struct evidence_row *row, uint32_t column) {
    return row->roles[column] == COLUMN_REMARK && !row->is_given[column];
}

static inline void layout_assign(struct evidence_row *row, uint32_t column, enum column_role role) {
    row->has[row->roles[column] = role] = true;
    row->spreads -= row->is_spread[column];
    row->is_spread[column] = false;
}

/* After a column has lost its role. */
static inline void layout_recount(struct evidence_row *row) {
    memset(row->has, 0, sizeof row->has);
    for (uint32_t i = 0; i < row->record->count; i++) row->has[row->roles[i]] = true;
}

/* Says `why` of a column, and offers to give it a role, or to do without it. Returns STATUS_CONFLICT. */
enum status layout_refuse(const struct evidence_row *row, uint32_t column, const char *why, enum column_role role,
                          struct blame *ret_blame);

#endif
