/* A member's dissent and its weights on default questions, as one member sees them (standing/dissent.h). The API, the metrics and the
 * troubles all read them here, so that they agree. */
#ifndef API_DISSENT_RENDER_H
#define API_DISSENT_RENDER_H

#include "machine/questions/opposition.h"
#include "text/text.h"

/* Shared figures hold on every default question. Those "here" hold on the viewer's own questions without a subject. */
struct dissent_view {
    const struct machine *machine;
    const struct dissent *dissent; /* NULL before RULES_DISSENT; then nothing below is set */
    uint32_t self;
    struct member_set alarms;
    struct member_set alarms_here;
    uint32_t weights[MEMBERS_MAX];
    uint32_t weights_here[MEMBERS_MAX];
};

/* Valid until the next execution. */
void dissent_view_of(const struct machine *machine, uint32_t self, struct dissent_view *ret_view);
/* , "dissent": the member's figures, or null. */
void dissent_view_put(struct text *text, const struct dissent_view *view, uint32_t member);

#endif
