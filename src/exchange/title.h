/* What an asked question may be about, judging by its subject and its title. */
#ifndef EXCHANGE_TITLE_H
#define EXCHANGE_TITLE_H

#include "exchange/subject.h"

enum { TITLE_NAMES_MAX = 3 };

/* Best first: its subject if that is not empty, or else what the title names as "SUBJECT", "SUBJECT and more", or
 * "ID SUBJECT" like older imports. An id alone stands for what nobody has explained. Returns their number. */
uint32_t title_names(struct slice title, struct slice subject, struct subject ret_names[TITLE_NAMES_MAX]);

#endif
