/* The terminal and the page must give one verdict on a member, also on one of an earlier release. So it is judged in one place, from
 * nothing but its answers. */
#ifndef HEALTH_MEMBER_HEALTH_H
#define HEALTH_MEMBER_HEALTH_H

#include "health/troubles.h"

/* Of GET /v1/status, /v1/hosts and /v1/sources. Each may be NULL. */
struct member_answers {
    json_t *status, *hosts, *sources;
};

/* Adds the troubles of the member, its partners, its hosts and its feeds. `directory` is the member's, for the advice, or NULL.
 * The host `own_name` has been judged at first hand, and its word is not repeated. */
void member_health_judge(const struct member_answers *answers, const char *directory, const char *own_name,
                         json_t *troubles);
/* Whether a raised threshold takes more members than this one hears. Then the text follows "certificates pause", and says
 * until when and for whom. */
enum { MEMBER_HEALTH_PAUSE_BYTES = 400 };
bool member_health_is_paused(const json_t *status, char ret_text[MEMBER_HEALTH_PAUSE_BYTES]);
void member_answers_free(struct member_answers *answers);

#endif
