/* Renders a question's subject, lifetime and number (wire/about.h). */
#ifndef API_PURPOSE_H
#define API_PURPOSE_H

#include "machine/machine.h"
#include "text/text.h"

/* Writes a value with all its decimals, as a string, so that readers don't parse it as floating point. */
void purpose_put_value(struct text *text, const struct about *about, int64_t value);
/* The same for an end of a range; null if it is unbounded. */
void purpose_put_end(struct text *text, const struct record_belief *belief, int64_t value);
void purpose_put_string_or_null(struct text *text, struct slice string);
/* The outcome: a hypothesis, or the number, as a string; null without a verdict. */
void purpose_put_outcome(struct text *text, const struct record_belief *belief);
/* Further fields: topic, disputed, subject, standing, number; null where there is none. */
void purpose_put(struct text *text, const struct record_belief *belief);
/* , "readings": [{"member", "name", "value"} ...] for an open numeric question. Otherwise null, as it is when the
 * belief is not the machine's. */
void purpose_put_readings(struct text *text, const struct machine *machine, const struct record_belief *belief,
                          bool is_local);

#endif
