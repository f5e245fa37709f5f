/* What fails again and again must not fill the log. But its cause may change, as when a member is back and refuses the token, and
 * the first line would then mislead. A **complaint** lets each new cause through, up to a limit, since the other side words them. */
#ifndef HOME_COMPLAINT_H
#define HOME_COMPLAINT_H

#include <stdbool.h>
#include <stdio.h>
#include <string.h>

enum { COMPLAINT_CAUSES_MAX = 8, COMPLAINT_BYTES = 256 };

/* All zeros: all is well. */
struct complaint {
    unsigned count;
    char last[COMPLAINT_BYTES];
};

/* Whether this is worth a line. `why` is NULL for a success, which is worth one after a failure. */
static inline bool complaint_is_news(struct complaint *complaint, const char *why) {
    bool has_failed = complaint->count > 0;
    if (why == NULL) {
        complaint->count = 0;
        return has_failed;
    }
    bool is_same = has_failed && strncmp(complaint->last, why, sizeof complaint->last - 1) == 0;
    if (is_same || complaint->count == COMPLAINT_CAUSES_MAX) return false;
    (void)snprintf(complaint->last, sizeof complaint->last, "%.*s", COMPLAINT_BYTES - 1, why);
    complaint->count++;
    return true;
}

#endif
