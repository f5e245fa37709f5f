/* A list that comes back as evidence is an **echo**: it adds witnesses that have seen nothing, and keeps its entries alive for
 * ever. This recognises what Credimus writes. Without its first lines a list is just addresses, so this guards against
 * mistakes and not against liars. */
#ifndef READER_ECHO_H
#define READER_ECHO_H

#include "base/bytes.h"

enum echo {
    ECHO_NONE,     /* nothing of Credimus's, or another group's */
    ECHO_POSSIBLE, /* it does not say which group it is from, if any */
    ECHO_CERTAIN,
};

/* Of a whole file, which may be several in a row. `group` is how lists name this one (publish/blocklist.h). */
enum echo echo_in_file(struct slice text, const char *group);
/* Whether a stream with this line is any group's output. Only a list's header counts after the first line. */
bool echo_in_line(struct slice line, bool is_first);

#endif
