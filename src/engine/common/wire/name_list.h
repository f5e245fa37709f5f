/* Some members, by their names, which outlast keys and don't pass to a place's next holder.
 *
 *     names  [name ...], strictly ascending by their bytes */
#ifndef WIRE_NAME_LIST_H
#define WIRE_NAME_LIST_H

#include "base/bytes.h"

/* All zeros: none. */
struct name_list {
    uint32_t count;
    struct slice encoded; /* without the head of the array; borrowed */
};

/* STATUS_TOO_LARGE if the encoded names take more than `bytes_max`. */
enum status name_list_valid(const struct name_list *list, size_t bytes_max) MUST_USE;
void name_list_put(struct writer *writer, const struct name_list *list);
/* `ret_list` is undefined on failure. */
enum status name_list_take(struct reader *reader, size_t bytes_max, struct name_list *ret_list) MUST_USE;

/* The rest is for valid lists. This takes the next name off a copy of one. False at its end. */
bool name_list_next(struct name_list *rest, struct slice *ret_name);
bool name_list_has(const struct name_list *list, struct slice name);
/* Appends the names that either list has to `room`, which the result borrows. The caller checks the writer's status. */
struct name_list name_list_unite(struct name_list a, struct name_list b, struct writer *room);

#endif
