/* `combine` and `fit` have no member to submit to, yet must understand a file exactly as `import` does. These read a loaded file
 * with the same readers, and hand over what it says. */
#ifndef IMPORT_OFFLINE_H
#define IMPORT_OFFLINE_H

#include "import/input.h"
#include "import/weigh/account.h"
#include "reader/evidence/upload.h"

/* Hands the votes or readings of a loaded file to `reading->predict` or `take`, and says on standard error what it left out. The caller
 * sets only the topic, the subject and the receiver. */
enum status input_plain_rows(struct importer *importer, struct input *input, struct upload_reading *reading);
/* The same for one of several files of votes, whose columns and counts go to `groups`. */
enum status input_grouped_rows(struct importer *importer, struct input *input, struct upload_reading *reading,
                               struct account_groups *groups);
/* Where the files gave the classes: says so if a reading has put words for their 0 and 1. */
void input_note_digits(struct importer *importer, const struct upload_reading *reading);
/* After files that share a guide: refuses a column that none of them had. */
enum status input_check_rules(struct importer *importer, uint64_t rules_met);

#endif
