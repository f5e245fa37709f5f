/* A report in a list may say how far it reaches and when it ends (struct report_marks). The machine takes any that is well
 * formed, since it knows neither the time of day nor the Public Suffix List. An honest member is stricter with its own. */
#ifndef API_MARKS_H
#define API_MARKS_H

#include "api/form.h"
#include "text/text.h"
#include "wire/topic.h"

/* A client's clock may be ahead of the member's by this much. */
#define MARKS_CLOCK_AHEAD_US UINT64_C(300000000)

/* Judges a tell on a subject of the topic, and turns its "for" into an end. STATUS_OLDER_RULES, STATUS_BAD_VALUE, or
 * STATUS_EXPIRED for one that would count for nothing by now. */
enum status marks_settle(struct draft *draft, const struct topic_terms *terms, uint64_t now_us,
                         struct refusal *ret_refusal) MUST_USE;
/* Whether a report that is taken says more than the topic will make of it. */
bool marks_warning(const struct item_tell *tell, const struct record_topic *topic, struct refusal *ret_warning);
/* As further fields of an object; none if they are plain. */
void marks_render(struct text *text, const struct report_marks *marks);

#endif
