/* Reads what the group holds of this member's reports in a topic. */
#ifndef IMPORT_HELD_H
#define IMPORT_HELD_H

#include "feeds/submit/destination.h"
#include "feeds/submit/own_page.h"

/* Waits until the group has executed all that the member has accepted so far, and fails if it doesn't. */
enum status held_settle(const struct destination *destination);

/* Visits the subjects with a report on the observation, a page at a time, after held_settle. */
typedef void held_visit(void *context, const struct own_page *page);
enum status held_each(const struct destination *destination, const char *observation, held_visit *visit,
                      void *context);

/* An answer, and the text from which it borrows. */
struct held_answer {
    struct reply reply;
    struct own_page page;
};
/* Asks about subjects, one a line. The page has at least the first. */
enum status held_look_up(const struct destination *destination, struct slice lines, struct held_answer *ret_answer);
void held_free(struct held_answer *answer);
/* A subject's report on the observation, or NULL. */
const struct own_page_report *held_report(const struct own_page *page, const struct own_page_subject *subject,
                                          const char *observation);

#endif
