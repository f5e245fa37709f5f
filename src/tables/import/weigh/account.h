/* How a file was read: which column was taken for what, and what became of each row.
 *
 * Invariant: each row is counted once, so the fates add up to the rows. */
#ifndef IMPORT_ACCOUNT_H
#define IMPORT_ACCOUNT_H

#include "import/importer.h"
#include "import/weigh/model.h"
#include "reader/evidence/upload.h"

enum row_fate { ROW_FOR, ROW_AGAINST, ROW_NEITHER, ROW_WITHDRAWN, ROW_WITHHELD, ROW_MERGED, ROW_SKIPPED, ROW_FATES };

/* All zeros: nothing was read. */
struct import_account {
    const char *noun;         /* of a row */
    const char *hypothesis;   /* that "for" and "against" are about; borrowed */
    const json_t *hypotheses; /* of votes, which are counted for each instead; borrowed */
    uint32_t classes[HYPOTHESES_MAX];
    uint64_t rows;
    uint64_t fates[ROW_FATES];
    struct table_notes notes;
    struct remarks_view remarks;
};

void account_of_reports(const struct reports *reports, const struct model *model, struct import_account *ret_account);
void account_of_evidence(const struct upload_reading *reading, struct import_account *ret_account);
/* For a list, whose repeated entries are found only when it is weighed: `distinct` of them counted. */
void account_merge_entries(struct import_account *account, uint64_t distinct);

/* A few notes. `file` may be NULL. */
void account_print(const struct import_account *account, const struct importer *importer, const char *file);
/* Those of them that say how it is read, each after `before`. */
void account_print_columns(const struct import_account *account, const struct importer *importer, const char *before);
/* Files of one layout get one note together. All zeros has none. */
struct account_groups {
    struct account_group *list;
    size_t count;
};
/* Prints only what is peculiar to this file. */
void account_groups_add(struct account_groups *groups, const struct import_account *account,
                        const struct importer *importer, const char *file);
/* Prints the rest, and frees it. */
void account_groups_print(struct account_groups *groups, const struct importer *importer);
/* For a dry run: how the first votes were understood. */
void account_print_samples(const struct upload_reading *reading, const struct importer *importer);
/* A new reference; the account must have a noun. */
json_t *account_json(const struct import_account *account);

#endif
