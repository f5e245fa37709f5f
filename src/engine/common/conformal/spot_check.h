/* A calibration on old cases fails when new ones drift. A **spot check** calibrates on a random sample of the very cases that it decides,
 * drawn after all votes are fixed. The sample's first half weighs the members (conformal/opinion_pool.h). The second half measures that
 * pool as one model (conformal/conformal.h).
 *
 * Proof of the bound: fix the first half. The second half and any one unchecked case are then in random order, which is all that a
 * conformal p-value needs. So nothing but the calibration may see the second half's answers, or which cases are in it. */
#ifndef CONFORMAL_SPOT_CHECK_H
#define CONFORMAL_SPOT_CHECK_H

#include "conformal/opinion_pool.h"
#include "conformal/withholding.h"

struct spot_check {
    const struct credimus_votes *votes;
    const uint16_t *ballots;            /* by row: how many members name it */
    const uint32_t *ties;               /* by row: random, and independent of the sample */
    const struct opinion_known *sample; /* in the order of the draw */
    uint32_t size, cases, witnesses;
    struct credimus_spot_terms terms;
    int8_t *tested; /* NULL, or like `sample`: gets the verdict that each case of the second half would have had */
    const struct crowd_votes *crowd;          /* may be NULL */
    struct credimus_spot_member *ret_members; /* NULL, or it gets all members; a report has only the first 256 */
    struct withholding *ret_withheld; /* gets the reasons for withholding verdicts. NULL keeps the doubted ones */
};

/* As credimus_spot_reach. */
uint32_t spot_reach(uint32_t cases, uint32_t size, uint32_t confidence);

/* A multiple of 8. */
size_t spot_bytes(uint32_t members, uint32_t size);
/* As credimus_spot_decide. By class, every case of the sample has a truth. */
void spot_decide(const struct spot_check *check, void *memory, uint8_t *ret_fates,
                 const struct credimus_ballots *ret_verdicts, struct credimus_spot_report *ret_report);

#endif
