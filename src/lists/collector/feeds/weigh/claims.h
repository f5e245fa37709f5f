/* What one source claims: each subject of a file once, with the sum of what its reports weigh. */
#ifndef IMPORT_CLAIMS_H
#define IMPORT_CLAIMS_H

#include "import/weigh/model.h"
#include "text/dictionary.h"
#include "wire/lists/cover.h"

struct claim {
    struct slice subject; /* canonical */
    /* For the first hypothesis, in quanta, within ITEM_LIMIT_QUANTA. 0 is an exception to a cover of the same source. */
    int64_t llr;
    enum reach_of_name reach;
    uint64_t until_us; /* the end that the file gives it (reports_end_us); 0: none */
    /* These are only set by `annotate` (feeds/convert.h). */
    struct slice content;
    bool has_new_content; /* so it is sent again */
};

struct claims {
    struct claim *list; /* the same file gives the same order */
    uint32_t count;
    uint32_t unexplained;     /* reports about an id that the file doesn't define */
    struct dictionary places; /* private: a claim's index plus one */
};

/* The model has two hypotheses. Subjects are borrowed from the reports. Fails as model_weigh does. Always call
 * claims_free. */
enum status claims_of(const struct reports *reports, const struct model *model, struct claims *ret_claims,
                      struct blame *ret_blame) MUST_USE;
/* NULL if there is none. */
const struct claim *claims_find(const struct claims *claims, struct slice subject);
/* The same for up to DICTIONARY_BATCH_MAX subjects, whose cache misses overlap. */
void claims_find_all(const struct claims *claims, const struct slice *subjects, size_t count,
                     const struct claim **ret_claims);
void claims_free(struct claims *claims);

struct claim_taker {
    /* A list may repeat a subject. Only its first claim counts. */
    void (*take)(void *context, const struct claim *claim);
    void *context;
    uint32_t unexplained; /* grows as in struct claims */
};

/* As claims_of, for a caller that has an index of its own. */
enum status claims_each(const struct reports *reports, const struct model *model, struct claim_taker *taker,
                        struct blame *ret_blame) MUST_USE;

#endif
