/* A valid certificate proves what the group believes, not that liars had no hand in it. These warnings say where a question
 * without a promise falls short, and change no exit status. */
#ifndef CMD_DOUBTS_H
#define CMD_DOUBTS_H

#include "verifier/verify.h"

/* On standard error. Subjects of topics have their own words for this. */
void doubts_print(const struct verify_result *result);

#endif
