/* A spot check's bound counts all unchecked cases, so a table can keep it while its verdicts are mostly wrong, or give nearly all
 * cases of a rare class to another. This finds such verdicts by the sample, so that they can be withheld. Fewer verdicts keep every bound. */
#ifndef CONFORMAL_WITHHOLDING_H
#define CONFORMAL_WITHHOLDING_H

#include "base/bytes.h"
#include "base/limits.h"

_Static_assert(HYPOTHESES_MAX <= 64, "a set of classes is one word");

/* A table and its sample, without blank answers. "Tested" is the sample's second half, with the verdicts that it would have had. */
struct withholding_tally {
    uint32_t cases, answered, verdicts, undecided; /* of the table; the answered cases are those of the sample */
    uint32_t tested_undecided;
    struct withholding_class {
        uint32_t hits, labels;             /* the sample's cases of this class, and the table's */
        uint32_t found, missed, undecided; /* its tested cases, by their verdict */
        uint32_t mistaken;                 /* tested cases of other classes that got this one as their verdict */
        uint64_t taken_for;                /* the classes that its missed cases got */
    } classes[HYPOTHESES_MAX];
};

/* All but the count are sets of classes. */
struct withholding {
    uint64_t missed;       /* the verdicts give most of their cases to other classes */
    uint64_t mostly_wrong; /* as a verdict, each is wrong at least as often as right */
    uint64_t doubted;      /* the verdicts that have one of these faults */
    uint32_t verdicts;     /* how many of those the table had; whoever withholds them counts them */
};

/* `verdict` is negative if there is none. */
void withholding_test(struct withholding_tally *tally, uint32_t truth, int8_t verdict);
/* Whether the table lacks more than half of the class, even once a person has answered the undecided cases. */
bool withholding_is_missed(const struct withholding_tally *tally, uint32_t class);
/* A bound by class finds a rare class at the price of many false alarms, so there only all verdicts together can be mostly wrong. */
struct withholding withholding_find(const struct withholding_tally *tally, uint32_t classes, bool is_by_class);

#endif
