/* The votes of several judges on many subjects, and the known answers, from any files that hold votes
 * (credimus-tables(5)): a row for each vote, a column for each judge, promptfoo, inspect_ai or Label Studio.
 *
 * Invariant: a judge has at most one vote on a subject, and a subject at most one known answer. */
#ifndef IMPORT_BALLOTS_H
#define IMPORT_BALLOTS_H

#include "import/importer.h"
#include "import/input.h"
#include "reader/evidence/upload.h"

/* More judges than a group has members may be compared. */
enum { BALLOTS_JUDGES_MAX = 4096, BALLOTS_MAX = 1 << 24 };

struct ballot {
    uint32_t judge;
    uint32_t subject;
    uint32_t vote; /* a hypothesis, or PLAIN_NO_VOTE for an abstention */
};

/* All zeros is empty. Names are in arrays of texts, in the order in which they first came. */
struct ballots {
    json_t *hypotheses;    /* may be set; the files give them otherwise */
    const char *subject;   /* may be set: for files that name none */
    bool may_name_subject; /* the command has --subject */
    bool names_files;      /* may be set: a file's name goes before its judges' */
    bool takes_truth;      /* may be set: the known answers will be used */
    json_t *judges;
    json_t *subjects;
    uint32_t *truths; /* by subject: a hypothesis, or PLAIN_NO_VOTE */
    struct ballot *list;
    size_t count;
};

/* Reads loaded files, which are modified, under the importer's guide, and says in notes how each was read. With `has_answers`,
 * every vote of the last is its subject's known answer; the others may have a column "truth". A file's name stands for a judge
 * that it doesn't name, and "row N" for such a subject. Always call ballots_free. */
enum status ballots_read(struct importer *importer, struct input *inputs, size_t count, bool has_answers,
                         struct ballots *ballots);
/* The same for files, URLs or "-". `first`, unless it is NULL, is the first of them, loaded already. `answers` may be NULL. */
enum status ballots_load(struct importer *importer, const char *const *places, size_t count,
                         const struct input *first, const char *answers, struct ballots *ballots);
void ballots_free(struct ballots *ballots);

#endif
