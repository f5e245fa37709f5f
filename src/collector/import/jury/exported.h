/* A member's odds are its own word until the truth is known. This reads the ballots that `credimus export` wrote, with the answers
 * that have come since, so that they can be checked (fit/odds_trial.h). The lineup gets odds, and no gaps. */
#ifndef IMPORT_EXPORTED_H
#define IMPORT_EXPORTED_H

#include "import/jury/predictions.h"

/* Whether it is a table with the columns subject, member, vote and odds, and not a plain jury's, whose votes have none. */
bool exported_is_ballots(struct slice text);
/* Adds one such table, which is modified. `hypotheses` must be an array, and gains the classes that it lacks. */
enum status exported_read(char *text, size_t bytes, struct predictions *predictions,
                          struct blame *ret_blame) MUST_USE;
/* As predictions_load, but there must be `answers`. Files may overlap. */
enum status exported_load(struct importer *importer, const char *const *places, size_t count, struct input *first,
                          const char *answers, struct predictions *predictions);

#endif
