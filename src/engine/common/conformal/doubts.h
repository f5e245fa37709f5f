/* A calibrated jury's bound rests on each model's known answers, and some ways of getting them wrong can be seen. Each is a **doubt**: a
 * code with its numbers, which the commands and Python put into words. conformal/shift.h has those about new cases. */
#ifndef CONFORMAL_DOUBTS_H
#define CONFORMAL_DOUBTS_H

#include "conformal/conformal.h"
#include "credimus/arrays.h"

/* Returns how many it has written. The jury takes at least `needed` known answers; 0 if that is not known. */
uint32_t doubts_of_known(const struct conformal_calibration *calibration, bool is_by_class, uint64_t needed,
                         struct credimus_doubt ret_doubts[CREDIMUS_DOUBTS_MAX]);

#endif
