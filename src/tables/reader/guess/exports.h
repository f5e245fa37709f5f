/* What is known of the flat exports of Mechanical Turk, Toloka and Label Studio. These tools put dozens of columns of their own around the few
 * that matter, and several of those look like ids or labels. Their headers are fixed, so nothing here is guessed. Private to this room. */
#ifndef READER_EXPORTS_H
#define READER_EXPORTS_H

#include "reader/evidence/evidence_row.h"

/* The roles that a tool's header gives, before any other name does. */
void exports_give_roles(struct evidence_row *row, const struct upload_reading *reading);
/* Once the values are known: sets a task's own data aside, and refuses a form that can't be read. STATUS_BAD_FORMAT. */
enum status exports_review(struct evidence_row *row, const struct upload_reading *reading,
                           struct blame *ret_blame) MUST_USE;
/* Whether it is a row of Label Studio's CSV or JSON-MIN. */
bool exports_is_of_studio(const struct named_row *record);
/* The first column with one of these names, which have blanks between them; or LAYOUT_NONE. */
uint32_t exports_find(const struct named_row *record, const char *names);

/* These also hold under a pinned layout. */
struct work_columns exports_find_work(const struct named_row *record);
/* The column of a table that says that this row's work is rejected; LAYOUT_NONE if none does. */
uint32_t exports_find_rejection(const struct evidence_row *row);
enum work_state exports_state(const struct evidence_row *row);

#endif
