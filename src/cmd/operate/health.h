/* An owner without a monitoring system needs one answer to "is all well?". Health is a list of **troubles**, from the member, its hosts
 * and this machine, each with a next step. The **verdict** is the level of the worst.
 *
 * A trouble is {"key", "level", "title", "detail", "next"}. All that comes of one fault has one key, and that does not change while
 * the fault lasts, so that its owner is told once. */
#ifndef CMD_HEALTH_H
#define CMD_HEALTH_H

#include <stdio.h>

#include "cmd/command.h"

/* As monitoring plugins exit. A trouble of the first level is only a notice. */
enum health_level { HEALTH_OK, HEALTH_WARNING, HEALTH_CRITICAL, HEALTH_UNKNOWN };

struct health_kind {
    const char *key;
    enum health_level level;
    const char *title; /* in capitals */
    const char *next;
};

/* The detail may hold anybody's text, and is cleaned. */
void health_add(json_t *troubles, struct health_kind kind, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
bool health_has(const json_t *troubles, const char *key);

/* Asks the member of the first argument, and looks at this machine if that is its host. Returns as client_open does. */
int health_gather(const struct invocation *invocation, json_t **ret_troubles);
enum health_level health_verdict(const json_t *troubles);
enum health_level health_level_of(const json_t *trouble);
/* {"verdict", "troubles"} */
json_t *health_json(json_t *troubles);
/* One line with the verdict, and then the troubles, the worst first. */
void health_print(FILE *out, const json_t *troubles, bool with_notices);

#endif
