/* Without a group there is no topic to name the hypotheses, and no single file need have them all. This gathers the **classes**
 * that files name in their headings and labels. It only proposes: reading a file checks every row. Private to this room. */
#ifndef READER_CLASSES_H
#define READER_CLASSES_H

#include "reader/guess/survey.h"

/* Begin with three empty arrays. */
struct classes {
    json_t *headed; /* by columns of scores; these are complete, so they go before the labels */
    json_t *labelled;
    json_t *numbered; /* by columns of numbers that are no valid scores: the last resort, so that a row can say why */
    json_t
        *spellings;  /* may be an object: how often each word has come, so that a class gets its commonest spelling */
    bool is_open;    /* there are numbers for a first hypothesis that has no name */
    bool has_shares; /* the same for a 1 */
    bool keeps_digits;  /* may be set, as in the guide */
    bool wants_logliks; /* may be set: only `headed` is filled, from a question's log-likelihoods */
    bool are_unmarked;  /* then: no heading says that they are */
    bool is_signed;     /* -1 is a known answer, and so no abstention */
};

/* Returns whether the file has a column for each class. `is_sure`: it is known to hold votes. */
bool classes_add_headings(struct classes *classes, const struct survey *survey, const struct guide *guide,
                          bool is_sure);
void classes_add_labels(struct classes *classes, const struct survey *survey, bool is_sure);
/* Frees them, and returns the hypotheses; NULL if there are too few. */
json_t *classes_settle(struct classes *classes);

#endif
