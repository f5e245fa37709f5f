/* What one source claims: each subject of a file once, with the sum of what its reports weigh. */
#ifndef IMPORT_CLAIMS_H
#define IMPORT_CLAIMS_H

#include "import/weigh/model.h"

struct claim {
    struct slice subject; /* canonical */
    int64_t llr;          /* for the first hypothesis, in quanta; never 0, and within ITEM_LIMIT_QUANTA */
};

struct claims {
    struct claim *list; /* the same file gives the same order */
    uint32_t count;
    uint32_t unexplained; /* reports about an id that the file doesn't define */
    /* Private: an index by subject. */
    uint32_t *slots;
    uint32_t mask;
    uint64_t seed;
};

/* The model has two hypotheses. Subjects are borrowed from the reports. Fails as model_weigh does. Always call
 * claims_free. */
enum status claims_of(const struct reports *reports, const struct model *model, struct claims *ret_claims,
                      struct blame *ret_blame) MUST_USE;
/* NULL if there is none. */
const struct claim *claims_find(const struct claims *claims, struct slice subject);
void claims_free(struct claims *claims);

#endif
