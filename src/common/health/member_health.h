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
void member_answers_free(struct member_answers *answers);

#endif
