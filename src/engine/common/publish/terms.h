/* The terms of a question or topic as JSON, and a warning about terms that can't be met. */
#ifndef PUBLISH_TERMS_H
#define PUBLISH_TERMS_H

#include "text/refusal.h"
#include "wire/item.h"

/* {"prior", "prior_quanta", "cap", "rho", "decide_at", "min_margin", "min_support", "min_contributors", "window",
 * "deadline"} and, where they apply, "track_record" and "compat", in the units of an ask.
 * `about` matters only for a number, and may be NULL. */
void terms_render(struct text *text, const struct terms *terms, uint32_t hypotheses_count, const struct about *about);

/* A further field with an exact decimal. */
void terms_render_amount(struct text *text, const char *name, int64_t value, uint32_t decimals);

/* True if no evidence from `heads` members can reach a verdict under these valid terms. The warning's detail then
 * says what would work. */
bool terms_warning(const struct terms *terms, uint32_t hypotheses_count, enum question_mode mode, uint32_t heads,
                   struct refusal *ret_warning);
/* The same for a question that is asked under these rules. It also warns of a term that has no effect in its mode. */
bool terms_warning_of_ask(const struct item_ask *ask, uint32_t rules, uint32_t heads, struct refusal *ret_warning);

#endif
