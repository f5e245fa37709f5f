/* A jury's ballot boxes and its spot checks lie in the log among all else. Each kind is numbered from 1, and links back as the
 * docket's entries do (wire/juries/docket.h), so any of them is found from the newest in O(log^2) reads. Both kinds begin alike:
 *
 *     [kind, topic, the jury's first height, number, previous leaf, skip leaf, ...] */
#ifndef WIRE_JURY_LINK_H
#define WIRE_JURY_LINK_H

#include "wire/juries/docket.h"

struct jury_link {
    char topic[TOPIC_NAME_BYTES_MAX + 1];
    uint64_t jury; /* its caseload's since_height, which tells apart the juries that one name has had */
    uint64_t number;
    uint64_t previous_leaf, skip_leaf; /* 0: none */
};
enum { JURY_LINK_BYTES_MAX = TOPIC_NAME_BYTES_MAX + 48 };

/* `fields` counts those that follow the link. */
void jury_link_put(struct writer *writer, enum record_kind kind, uint32_t fields, const struct jury_link *link);
/* STATUS_BAD_VALUE for another kind of record. `ret_link` is undefined on failure. */
enum status jury_link_take(struct reader *reader, enum record_kind kind, uint32_t fields,
                           struct jury_link *ret_link) MUST_USE;

#endif
