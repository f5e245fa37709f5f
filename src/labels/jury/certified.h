/* Exported ballots are one member's word, and members prune them. A saved table's certificate is the group's word, and lasts. This
 * verifies such files as `credimus verify` does, and takes their verdicts and any ballots. */
#ifndef IMPORT_CERTIFIED_H
#define IMPORT_CERTIFIED_H

#include "arrays/group_table.h"
#include "jury/minutes.h"

/* Whether it begins like a certificate. */
bool certified_is_named(const struct input *input);
/* As minutes_load. `genesis` is the path of a genesis or a trust file; NULL is refused. */
enum status certified_load(struct importer *importer, const struct minutes_files *files, const char *genesis,
                           struct minutes *minutes);

/* A group's spot check, whose table was computed again from its ballots. */
struct certified_check {
    struct group_check record;
    struct check_history history;
    enum marking marking;
    struct group_table *table;
};

bool certified_is_check(const struct input *input);
/* Without `genesis`, that of the importer's member is trusted. */
enum status certified_load_check(struct importer *importer, const struct input *input, const char *genesis,
                                 struct certified_check **ret_check) MUST_USE;
/* Also for NULL. */
void certified_check_free(struct certified_check *check);

#endif
