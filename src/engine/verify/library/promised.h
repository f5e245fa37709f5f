/* A certificate and a table of totals make the same promise, so both fill the public struct here. */
#ifndef LIBRARY_PROMISED_H
#define LIBRARY_PROMISED_H

#include "credimus/verify.h"
#include "wire/record.h"
#include "wire/roster.h"

/* Without a roster, the members have no names. */
void promised_fill(const struct record_belief *belief, const struct promise *promise, const struct roster *roster,
                   struct credimus_promise *ret_public);

#endif
