/* The released structs can't grow, so spot checks and late ballots have plain C types of their own. */
#ifndef LIBRARY_AUDITED_H
#define LIBRARY_AUDITED_H

#include "credimus/group_check.h"
#include "verifier/verify.h"

/* Also gives `belief` a spot check's classes. */
void audited_fill(struct credimus_audit *audit, struct credimus_belief *belief, const struct verify_result *result,
                  struct slice file);

#endif
