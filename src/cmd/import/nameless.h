/* Numbers without names mean what the order of a question's hypotheses, or its unit, makes of them. If another member has chosen those, and
 * the user has not pinned them with the question's id, a file must say itself what its numbers mean.
 *
 * Columns, lists and labels can go by position in many ways. So the file is read a second time, with the hypotheses in another order:
 * a report that comes out the same has not used their names. */
#ifndef CMD_NAMELESS_H
#define CMD_NAMELESS_H

#include "reader/evidence/upload.h"

/* Reads the file in that other order, before the real reading changes its text. `belief` is the question, as the API has it. The upload
 * is empty if the file is refused then. */
void nameless_read(struct slice text, bool is_csv, const struct upload_reading *reading, const json_t *belief,
                   struct upload *ret_other);

/* The line in the file of the first report on that question that lacks names; 0 if there is none. */
uint64_t nameless_find(const struct upload *upload, const struct upload *other, const json_t *belief);

#endif
