/* The votes of several judges on many subjects, and the known answers, from any files that hold votes
 * (credimus-tables(5)): a row for each vote, a column for each judge, promptfoo, inspect_ai or Label Studio.
 *
 *     struct ballots ballots = {0};
 *     ballots_load(importer, "labels.csv", BALLOTS_VOTES, &ballots);     task,worker,label
 *     ballots_load(importer, "truth.csv", BALLOTS_ANSWERS, &ballots);    task,label
 *
 * Invariant: a judge has at most one vote on a subject, and a subject at most one known answer. */
#ifndef IMPORT_BALLOTS_H
#define IMPORT_BALLOTS_H

#include "import/importer.h"
#include "import/input.h"
#include "reader/evidence/upload.h"

/* More judges than a group has members may be compared. */
enum { BALLOTS_JUDGES_MAX = 4096, BALLOTS_MAX = 1 << 22 };

struct ballot {
    uint32_t judge;
    uint32_t subject;
    uint32_t vote; /* a hypothesis, or PLAIN_NO_VOTE for an abstention */
};

/* All zeros is empty. Names are in arrays of texts, in the order in which they first came. */
struct ballots {
    json_t *hypotheses;  /* may be set before the first file, which gives them otherwise */
    const char *subject; /* may be set: for files that name none */
    json_t *judges;
    json_t *subjects;
    uint32_t *truths; /* by subject: a hypothesis, or PLAIN_NO_VOTE */
    struct ballot *list;
    size_t count;
    /* Private. */
    json_t *places; /* of judges, subjects and votes */
};

/* In a file of answers, every vote is taken for its subject's known answer. A file of votes may have a column "truth". */
enum ballots_file { BALLOTS_VOTES, BALLOTS_ANSWERS };

/* Adds a file, URL or "-", under the importer's guide, and says in notes how it was read. The file's name stands for a judge
 * that it doesn't name, and "row N" for such a subject. Always call ballots_free. */
enum status ballots_load(struct importer *importer, const char *place, enum ballots_file file,
                         struct ballots *ballots);
/* The same for a text that is loaded, which is modified. `prefix`, unless it is NULL, goes before its judges' names. */
enum status ballots_add(struct importer *importer, struct input *input, enum ballots_file file, const char *prefix,
                        struct ballots *ballots);
void ballots_free(struct ballots *ballots);

#endif
