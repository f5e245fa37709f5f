/* A jury's immediate verdicts keep their bound only while cases don't drift. They owe nothing to a spot check's sample, so all of it tests
 * them. Members must agree on the result, and gates obey it, so it is computed in integers. */
#ifndef VERIFIER_FINDING_H
#define VERIFIER_FINDING_H

#include "wire/juries/group_check.h"

/* Drawn cases, which were sealed with a bound of at least `one_in`. */
struct finding_sample {
    const struct finding_case {
        int8_t verdict, truth; /* -1: undecided, and blank */
        bool has_odds;         /* a majority of the members gave odds above 1, so that it could have had a verdict */
    } * cases;
    uint32_t count, one_in;
};

/* If it `is_strict`, "kept" also needs enough cases that could have shown otherwise: those with odds, and by class those of each class.
 * That only ever turns "kept" into "unclear". */
struct check_immediate finding_judge(const struct group_check *check, struct finding_sample sample, bool is_strict);

#endif
