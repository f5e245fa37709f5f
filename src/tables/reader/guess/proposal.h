/* The rules in this folder only **propose** a layout and classes. Whichever rules made it, a proposal must pass four checks, which all go through this header:
 *
 * 1. The truth is not picked from several plausible columns, and is no prediction. The values decide that, and no heading is exempt.
 * 2. Rows are joined by their places only if no shared column contradicts that.
 * 3. Where nobody has named the classes, words that the answers or most members tell apart are not one class.
 * 4. No minority of the files names the classes against the others.
 *
 * Invariant: a check never changes how a file is read. It refuses on evidence in the files, and names the options that settle it. So
 * does a **doubt** that could change a vote or an answer; any other is a warning. Only the second applies to pinned layouts, since it is about rows. */
#ifndef READER_PROPOSAL_H
#define READER_PROPOSAL_H

#include "reader/evidence/upload.h"

struct proposal_review *proposal_open(void);
void proposal_close(struct proposal_review *proposal);

/* Before any file is read, if the classes are the files' own. */
void proposal_doubt_classes(struct proposal_review *proposal);
/* After all files of votes. STATUS_CONFLICT is about `ret_file`. */
enum status proposal_check_classes(struct layouts *layouts, const char **ret_file, struct blame *ret_blame) MUST_USE;

/* For answers that come by no reading, as those of a sample do: each word as it is mapped, and then the check. */
void proposal_hear_answer(struct proposal_review *proposal, struct slice word);
enum status proposal_check_answers(struct layouts *layouts, struct blame *ret_blame) MUST_USE;

/* Classes that one odd file has brought make the others unreadable. This keeps the beginning of a file of votes before it is read, and after a
 * refusal returns the odd file, or NULL. */
void proposal_keep_head(struct proposal_review *proposal, const char *name, struct slice text);
const char *proposal_find_odd_file(const struct layouts *layouts, const struct guide *guide, struct blame *ret_blame);

/* An array of sentences, which the caller may empty. */
json_t *proposal_warnings(struct proposal_review *proposal);
/* The same for the doubts, any of which must refuse the run. */
json_t *proposal_doubts(struct proposal_review *proposal);
bool proposal_has_doubts(const struct proposal_review *proposal);
/* While they are waived, new doubts are only warnings. */
void proposal_waive_doubts(struct proposal_review *proposal, bool are_waived);

/* The rest is private to this room, and follows the reading of one file. Without layouts, only the first check is made. */

struct evidence_row;
struct row_memory;
struct rivals;

enum status proposal_check_columns(struct evidence_row *row, const struct upload_reading *reading,
                                   struct blame *ret_blame) MUST_USE;
enum status proposal_check_row(const struct evidence_row *row, const struct upload_reading *reading,
                               struct blame *ret_blame) MUST_USE;
/* Whether the rows from here on are of any use to proposal_hear_row. */
bool proposal_wants_rows(const struct evidence_row *row, const struct upload_reading *reading);
void proposal_hear_row(const struct evidence_row *row, const struct upload_reading *reading);
/* For each row, if its layout `has_rivals`; and after the last. */
void proposal_hear_rivals(const struct evidence_row *row, const struct upload_reading *reading, struct slice subject);
enum status proposal_check_rivals(struct row_memory *memory, const struct upload_reading *reading,
                                  struct blame *ret_blame) MUST_USE;
/* Also for NULL. */
void proposal_free_rivals(struct rivals *rivals);
enum status proposal_check_file(const struct upload_reading *reading, struct blame *ret_blame) MUST_USE;

#endif
