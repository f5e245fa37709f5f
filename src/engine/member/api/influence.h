/* Budgets bound what a member can do to a list, but within them it can still hold back, cut out and second a lot. A member's
 * **influence** on a list is the figures that show this, for /v1/members and the metrics. */
#ifndef API_INFLUENCE_H
#define API_INFLUENCE_H

#include "api/render.h"
#include "machine/topic_reads.h"

enum { INFLUENCE_FIGURES = 8 };

struct influence_figure {
    const char *field;
    const char *metric;
    const char *help;
};
extern const struct influence_figure influence_figures[INFLUENCE_FIGURES];

/* In that order. False unless the topic is a list under RULES_BUDGETS. */
bool influence_of(const struct machine *machine, const struct record_topic *topic, uint32_t member,
                  double ret_values[INFLUENCE_FIGURES]);
/* The fields `room_used` and `lists`, after others of a member's. */
void influence_put(struct text *text, const struct machine *machine, uint32_t member);

#endif
