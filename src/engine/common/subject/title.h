/* What an asked question may be about, judging by its subject and its title. */
#ifndef SUBJECT_TITLE_H
#define SUBJECT_TITLE_H

#include "subject/subject.h"
#include "wire/terms.h"

/* The prefix of names that are local to one server, such as attribute numbers. */
#define REPORT_LOCAL "attribute-"

enum { TITLE_NAMES_MAX = 3 };

/* Best first: its subject if that is not empty, or else what the title names as "SUBJECT", "SUBJECT and more", or
 * "ID SUBJECT" like older imports. An id alone stands for what nobody has explained. Returns their number. */
uint32_t title_names(struct slice title, struct slice subject, struct subject ret_names[TITLE_NAMES_MAX]);

/* A question outside any topic has its marking at the end of its title, as " (TLP:AMBER)". Green has no ending. */
const char *marking_title_ending(enum marking marking);
enum marking marking_take_from_title(struct slice *title);

#endif
