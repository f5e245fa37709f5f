/* A day's votes are too many for one request, and may take the group longer than a member lets a request wait. This sends them
 * in pieces, for as long as the group gets on. The member skips and counts those that come too late. */
#ifndef IMPORT_VOTES_H
#define IMPORT_VOTES_H

#include "import/submit/deliver.h"

/* A piece: enough to fill batches, and few enough for the progress bar to move. */
enum { VOTES_BYTES = 1 << 20, VOTES_LINES = 8192 };

/* `name` is the file's. If it `is_dry`, the member only checks and counts. */
enum status votes_send(struct delivery *delivery, const char *name, const struct upload *upload, bool is_dry);

#endif
