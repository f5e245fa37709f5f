/* Purpose: what a question is about beside its words, as JSON (wire/about.h): its subject, the life of a standing one, the number. */
#ifndef API_PURPOSE_H
#define API_PURPOSE_H

#include "api/text.h"
#include "machine/machine.h"

/* A value of a number question with all its decimals, as a string: so no reader makes a binary fraction of it. */
void purpose_put_value(struct text *text, const struct about *about, int64_t value);
/* The outcome: a hypothesis, or the number, as a string; null without a verdict. */
void purpose_put_outcome(struct text *text, const struct record_belief *belief);
/* Further fields: subject, standing, number; null where there is none. */
void purpose_put(struct text *text, const struct record_belief *belief);
/* , "readings": [{"member", "name", "value"} ...]: what makes up the number of a question that is open; else null, and also when the belief is not that
 * of the machine. */
void purpose_put_readings(struct text *text, const struct machine *machine, const struct record_belief *belief,
                          bool is_local);

#endif
