/* Reads what the group holds of this member's reports in a topic. */
#ifndef IMPORT_HELD_H
#define IMPORT_HELD_H

#include "import/submit/destination.h"
#include "import/submit/own_page.h"

/* Waits until the group has executed all that the member has accepted so far, and fails if it doesn't. */
enum status held_settle(const struct destination *destination);

/* Visits each subject with a report on the observation, after held_settle. */
enum status held_each(const struct destination *destination, const char *observation, own_page_visit *visit,
                      void *context);

/* Asks about subjects, one a line. The reply's "subjects" has at least the first. */
enum status held_look_up(const struct destination *destination, struct slice lines, struct reply *ret_reply);
/* A subject's report on the observation, or NULL. */
const json_t *held_report(const json_t *subject, const char *observation);

#endif
