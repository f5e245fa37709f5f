/* A model's new cases are ranked among its known ones, so both must be read alike. Yet a small batch says little about its columns: 0
 * and 1 may be labels or probabilities, and 0.4 a percentage. A **precedent** is how the file of known cases was read. It settles
 * the columns of the same name in a file of new ones. */
#ifndef READER_PRECEDENT_H
#define READER_PRECEDENT_H

#include "reader/field/guide.h"
#include "reader/table/csv.h"

/* All zeros is none. It has no pointers, and its fields are the reader's. */
struct precedent {
    uint32_t count, spreads;
    enum score_scale scale;
    struct precedent_column {
        uint64_t name; /* a hash */
        enum column_role role;
        uint32_t affirmed, owner; /* as in a layout */
        bool is_spread, is_unused, has_fractions, may_be_confidence;
    } columns[CSV_FIELDS_MAX];
};

#endif
