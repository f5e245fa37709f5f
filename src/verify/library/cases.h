/* A calibrated jury's case has odds where a belief has probabilities, and its table has rows. These are their plain C types. */
#ifndef LIBRARY_CASES_H
#define LIBRARY_CASES_H

#include "credimus/verify.h"
#include "verifier/verify.h"

/* The findings' `jury` and `docket`. Each is all zeros where the claim has none. */
void library_fill_cases(struct credimus_findings *findings, const struct verify_result *result);
struct credimus_account library_account_of(const struct verified_table *table);

#endif
