/* A member lists its troubles (http/health_list.h), but knows neither who asks nor by which path. This fits the list to its reader. */
#ifndef HEALTH_MEMBER_HEALTH_H
#define HEALTH_MEMBER_HEALTH_H

#include "health/troubles.h"

#define MEMBER_HEALTH_BACKUP "systemctl start credimus-backup@NAME"

/* Of GET /v1/status and /v1/health. Each may be NULL. */
struct member_answers {
    json_t *status, *health;
};

/* Adds the member's troubles. `directory` is the member's, for the advice, or NULL.
 * The host `own_name` has been judged at first hand, and its word is not repeated. */
void member_health_take(const struct member_answers *answers, const char *directory, const char *own_name,
                        json_t *troubles);
/* Adds the causes in a status with their remedies. `hosts` may be an object whose keys are the hosts that are judged otherwise. */
void member_health_add_causes(const json_t *status, const json_t *hosts, json_t *troubles);
/* Puts the member into a trouble's advice. */
void member_health_name_member(json_t *trouble, const char *directory, const char *name);
/* Whether a raised threshold takes more members than this one hears. Then the text follows "certificates pause", and says
 * until when and for whom. */
enum { MEMBER_HEALTH_PAUSE_BYTES = 400 };
bool member_health_is_paused(const json_t *status, char ret_text[MEMBER_HEALTH_PAUSE_BYTES]);
void member_answers_free(struct member_answers *answers);

#endif
