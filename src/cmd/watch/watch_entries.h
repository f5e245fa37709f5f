/* A verdict is about one subject, so a stream of them can't say what is cut out of a network, or listed below a name. A list's
 * entries can. This prints a member's answer to `certificate?since=` as lines of `credimus watch --entries`. */
#ifndef CMD_LISTS_WATCH_ENTRIES_H
#define CMD_LISTS_WATCH_ENTRIES_H

#include "publish/filter.h"

/* `answer` is a delta or a whole list, and `since` the height that was asked for. Nothing is printed unless all of it can be read. */
enum status watch_entries_print(struct slice answer, uint64_t since, struct filter *filter,
                                uint64_t *ret_height) MUST_USE;

#endif
