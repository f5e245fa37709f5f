/* Room for later fields (docs/clients/formats.md, "Later fields"). Records of rules 5 may end with values that this release
 * doesn't know. They are signed with the rest and never change the meaning of the known fields, so verifiers skip
 * them. Items have no such room: members must understand all that they execute. */
#ifndef WIRE_LATER_H
#define WIRE_LATER_H

#include "base/bytes.h"
#include "base/status.h"

/* Enough for two numbers for each of MEMBERS_MAX members. */
enum { LATER_BYTES_MAX = 6144 };

/* All zeros: none. */
struct later_fields {
    uint32_t count;
    struct slice bytes; /* borrowed */
};

void later_put(struct writer *writer, const struct later_fields *later);
/* Takes `count` canonical values. STATUS_TOO_LARGE beyond LATER_BYTES_MAX. */
enum status later_take(struct reader *reader, uint64_t count, struct later_fields *ret_later) MUST_USE;

#endif
