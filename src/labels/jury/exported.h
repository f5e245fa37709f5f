/* A member's odds are its own word until the truth is known. This reads the ballots that `credimus export` wrote, so that they
 * can be checked (fit/review.h). */
#ifndef IMPORT_EXPORTED_H
#define IMPORT_EXPORTED_H

#include "jury/minutes.h"

/* In the column "sealed_as". The class follows the first. */
#define EXPORTED_DECIDED   "decided: "
#define EXPORTED_UNDECIDED "undecided"

/* Whether it is a table with the columns subject, member, vote and odds, and not a plain jury's, whose votes have none. */
bool exported_is_ballots(struct slice text);
/* It takes no context. */
minutes_reader exported_read;

#endif
