/* An asker chooses a question's terms, so a verdict as such promises nothing. This is the one demand that covers all of those
 * choices: at most 1 question or case in K gets a wrong verdict, whatever the liars among the signing group do. */
#ifndef VERIFIER_BOUND_H
#define VERIFIER_BOUND_H

#include "verifier/verify.h"

enum bound_flaw {
    BOUND_HOLDS,
    BOUND_NO_VERDICT,
    BOUND_NOT_PROMISED, /* an older mode, a number, or a topic that is not calibrated */
    BOUND_WEAKER,
    BOUND_FEWER_LIARS, /* it is of a smaller group than has signed, or for a case, than the reader trusts */
    BOUND_OWNED,
    BOUND_INDEPENDENT,
};

/* The first reason why a valid certificate does not show that bound. `one_in` is at least 1. */
enum bound_flaw bound_judge(const struct verify_result *result, uint32_t one_in, bool allows_independent);
/* The members among whom its bound allows for liars; 0 if it has none. */
uint32_t bound_members(const struct verify_result *result);

#endif
