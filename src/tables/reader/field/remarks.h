/* The free text of a file that was searched for objections and had none that is known. No program understands all of it, so
 * the rarest remarks are kept for the user to read: a warning on one row differs from what the others say. */
#ifndef READER_REMARKS_H
#define READER_REMARKS_H

#include "reader/field/guide.h"
#include "reader/field/names.h"

enum { REMARKS_KEPT = 256, REMARKS_SHOWN = 5, REMARK_BYTES = 100 };

/* Remarks that differ only in digits, case and punctuation are one. */
struct remark {
    uint64_t digest;
    uint32_t count;
    char text[REMARK_BYTES + 1]; /* the end of a long one, where a caution usually stands */
};

/* All zeros is empty. */
struct remarks {
    struct names columns;
    uint32_t count;
    bool has_more;
    struct remark list[REMARKS_KEPT];
};

/* What is shown of them. */
struct remarks_view {
    struct names columns;
    uint32_t distinct; /* 0: there are none */
    bool has_more;
    struct remark rarest[REMARKS_SHOWN];
};

/* Counts the text if it is prose, or if its column is named like a remark or has no name. Returns it, for counting it again,
 * or NULL. */
struct remark *remarks_add(struct remarks *remarks, struct column column, struct slice text);
void remarks_view(const struct remarks *remarks, struct remarks_view *ret_view);

#endif
