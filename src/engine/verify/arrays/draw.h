/* The library's structs have room for 256 members. These are its functions for a crowd (conformal/crowd.h), which may be NULL, and whose
 * ballots are taken as valid. credimus_spot_decide takes such a draw too. */
#ifndef ARRAYS_DRAW_H
#define ARRAYS_DRAW_H

#include "conformal/spot_check.h"
#include "credimus/spot_report.h"

/* As credimus_draw_size and credimus_spot_draw. With more than 256 members, the default for `witnesses` is a third of the median case's ballots. */
size_t draw_crowd_size(const struct credimus_votes *votes, const struct crowd_votes *crowd, uint32_t sample_size);
int draw_crowd(const struct credimus_votes *votes, const struct crowd_votes *crowd,
               const struct credimus_stamp *stamp, struct credimus_draw *draw, size_t size, const char **fault);

uint32_t draw_usual_witnesses(const struct credimus_votes *votes, const struct crowd_votes *crowd);
/* As credimus_spot_foresee. */
struct credimus_spot_outlook draw_foresee(const struct credimus_votes *votes, const struct crowd_votes *crowd,
                                          uint32_t witnesses);

/* What credimus_spot_decide has decided last. */
const struct spot_check *draw_last_check(const struct credimus_draw *draw);

#endif
