/* Asks for shared questions that exist already. A client is told so at once, but its ask must still reach the log, to give the question a
 * slot in this member's window (machine/questions/opposition.h).
 *
 * A block of their own would slow every shared question down. So they wait for this member's next reports, or for a second. A crash in that
 * time costs only the slots. */
#ifndef HTTP_LATE_ASKS_H
#define HTTP_LATE_ASKS_H

#include "standing/dissent.h"
#include "text/text.h"

/* No more can get slots at once. */
enum { LATE_ASKS_MAX = 2 * DISSENT_RUN };

struct late_asks {
    uint32_t count;
    uint64_t since_ms; /* of the first, by the loop's clock */
    struct question_id ids[LATE_ASKS_MAX];
    struct text items; /* encoded */
};

struct http;

/* `id` is the question that joining_find has found for the ask. Does nothing unless it would get a slot. */
void late_asks_add(struct http *http, const struct question_id *id, const struct item *ask);
/* Puts them into the lane, which must be open for writes. */
void late_asks_submit(struct http *http);
/* The same in the background, once they have waited long enough. */
void late_asks_step(struct http *http);

#endif
