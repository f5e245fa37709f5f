/* A calibrated jury's case has odds where a belief has probabilities, a question of a topic has a track record, and a table of
 * either has rows. These are their plain C types. */
#ifndef LIBRARY_CASES_H
#define LIBRARY_CASES_H

#include "credimus/track.h"
#include "verifier/verify.h"

/* The findings' `jury` and `docket`. Each is all zeros where the claim has none. */
void library_fill_cases(struct credimus_findings *findings, const struct verify_result *result);
struct credimus_account library_account_of(const struct verified_table *table);
void library_fill_track(struct credimus_track *track, const struct verify_result *result);

#endif
