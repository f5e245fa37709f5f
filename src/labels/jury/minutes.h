/* What a jury did is saved in many files, which come in any order, overlap and leave gaps. Its **minutes** join them by the cases' numbers,
 * into one review (fit/review.h) and one lineup.
 *
 * Invariant: once they are closed, no case is there twice. */
#ifndef IMPORT_MINUTES_H
#define IMPORT_MINUTES_H

#include "fit/review.h"
#include "jury/predictions.h"

/* Begin with `predictions`, whose `hypotheses` may be set, and zeros. */
struct minutes {
    struct predictions *predictions;
    struct review review;
    uint64_t *numbers; /* by place in the lineup: the case whose ballots it has, or 0 */
    size_t subjects;
    uint64_t counted_until; /* the last case that some count of begun cases includes */
    /* Only certificates tell these. */
    json_t *jury;       /* what all of them must have in common */
    json_t *guilty;     /* an object whose keys are the members with a proof against them */
    uint64_t missing;   /* cases without a row, by the newest count */
    uint64_t unsettled; /* cases whose late ballots they may lack */
    bool is_countable;  /* their rules count those */
    bool is_by_class;
    enum marking marking;
};
/* Leaves the predictions. */
void minutes_free(struct minutes *minutes);

/* Finds or adds a class. */
enum status minutes_place_class(struct minutes *minutes, struct slice name, uint64_t line, int8_t *ret_class,
                                struct blame *ret_blame) MUST_USE;
/* Sets the case's `at`, and clears `has_ballots` if another has its subject. With the number 0, it only places the subject. */
enum status minutes_add_case(struct minutes *minutes, struct slice subject, uint64_t line, struct review_case *one,
                             struct blame *ret_blame) MUST_USE;
/* The answer may be LINEUP_ABSTAINS, or LINEUP_MISSING for a member that cast nothing. */
enum status minutes_add_ballot(struct minutes *minutes, const struct review_case *one, struct slice member,
                               struct conformal_ballot ballot, uint64_t line, struct blame *ret_blame) MUST_USE;
void minutes_add_count(struct minutes *minutes, uint64_t sealed, uint64_t begun);

/* Orders the cases, and warns of those that are lacking. STATUS_CONFLICT if they are not of one docket. */
enum status minutes_close(struct minutes *minutes, json_t *warnings, struct blame *ret_blame) MUST_USE;

/* Adds one file, which it may modify. */
typedef enum status minutes_reader(void *context, char *text, size_t bytes, struct minutes *minutes,
                                   struct blame *ret_blame);
struct minutes_files {
    const char *const *places;
    size_t count;
    struct input *first; /* loaded already, and used up */
    const char *answers; /* may be NULL */
    json_t *warnings;
};
/* Reads all files and closes the minutes. */
enum status minutes_load(struct importer *importer, const struct minutes_files *files, minutes_reader *read,
                         void *context, struct minutes *minutes);

#endif
