/* Several models' files have the same cases in any order, and are too large to hold all at once. This joins them by subject into a
 * lineup (fit/lineup.h), one file after another.
 *
 * Invariant: a judge has at most one guess on a case, and a case at most one known answer. */
#ifndef IMPORT_PREDICTIONS_H
#define IMPORT_PREDICTIONS_H

#include "fit/lineup.h"
#include "import/input.h"
#include "reader/evidence/upload.h"
#include "text/dictionary.h"

/* All zeros is empty. */
struct predictions {
    json_t *hypotheses; /* may be set; the files give them otherwise */
    bool ignores_truth; /* may be set: no known answer is taken, and none is needed */
    bool may_be_crowd;  /* may be set, with that and one file: the lineup may become a crowd */
    size_t piece_bytes; /* may be set: of the short path, or SIZE_MAX to do without it */
    size_t short_rows;  /* that took it */
    struct lineup lineup;
    struct dictionary subjects;          /* in the order of the lineup's cases, each with its place from 1 */
    const struct dictionary_entry *last; /* that was asked for */
    json_t **names;                      /* of the judges */
    char *crowded;                       /* the first of several files that holds more than one model, or NULL */
    uint64_t rules_met;                  /* with `ignores_truth`, the caller checks them (import/weigh/offline.h) */
};

/* Reads files, URLs or "-", and says in notes how. `first` is the first of them, loaded already, and is used up. Known answers are
 * those of the file `answers`, or if that is NULL, of a column "truth". Always call predictions_free. */
enum status predictions_load(struct importer *importer, const char *const *places, size_t count, struct input *first,
                             const char *answers, struct predictions *predictions);
void predictions_free(struct predictions *predictions);

/* The parts, for other kinds of file. */

enum status predictions_read_answers(struct importer *importer, struct input *input, struct predictions *predictions);
/* Refuses files in which no judge has a known case. */
enum status predictions_check_known(struct importer *importer, const struct predictions *predictions,
                                    const char *answers);
/* Finds or adds a case, and adds a judge. */
enum status predictions_place_case(struct predictions *predictions, struct slice subject, uint64_t line,
                                   size_t *ret_at, struct blame *ret_blame) MUST_USE;
enum status predictions_add_judge(struct predictions *predictions, struct slice name, uint64_t line,
                                  struct blame *ret_blame) MUST_USE;
struct conformal_guess predictions_guess(const struct prediction *row, uint32_t classes);
static inline bool predictions_lacks_scores(const struct prediction *row, uint32_t classes) {
    return row->vote != PLAIN_NO_VOTE && !prediction_rates_all(row->form, classes);
}
/* A judge's gaps can be ranked together only if all its answers have one form: a bare label would pass for the surest. `form` is
 * NULL until the first. STATUS_CONFLICT. */
enum status predictions_keep_form(const char **form, const struct prediction *row, struct blame *ret_blame) MUST_USE;

#endif
