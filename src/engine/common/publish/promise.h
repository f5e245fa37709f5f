/* A trimmed question's promise as JSON, the same from a member and from a certificate. */
#ifndef PUBLISH_PROMISE_H
#define PUBLISH_PROMISE_H

#include "text/text.h"
#include "wire/record.h"
#include "wire/roster.h"

/* The probabilities that these log-odds stand for, as numbers and as a list. The largest of the log-odds is 0. */
void promise_posterior(const int64_t *log_odds, uint32_t count, double *ret_posterior);
void promise_render_posterior(struct text *text, const int64_t *log_odds, uint32_t count);

/* The further fields "promise" and "textbook", or nothing for a belief in another mode. A place may have changed hands, so
 * totals have names only if the belief was evaluated under this roster, which may be NULL. */
void promise_render(struct text *text, const struct record_belief *belief, const struct roster *roster);

#endif
