/* `combine` and `fit` have no member to submit to, yet must understand a file exactly as `import` does. These read a loaded file
 * with the same readers, and hand over what it says. */
#ifndef IMPORT_OFFLINE_H
#define IMPORT_OFFLINE_H

#include "import/input.h"
#include "import/weigh/claims.h"
#include "reader/evidence/upload.h"

/* Reads, frees and weighs a loaded file of reports by the default model, and says on standard error what it left out. An
 * empty list has no claims. Always call claims_free and reports_free. */
enum status input_claims(struct importer *importer, struct input *input, struct reports *ret_reports,
                         struct claims *ret_claims);
/* Hands the votes or readings of a loaded file to `reading->take`, and says on standard error what it left out. The caller
 * sets only the topic, the subject and the receiver. */
enum status input_plain_rows(struct importer *importer, struct input *input, struct upload_reading *reading);

#endif
