/* An owner without a monitoring system needs one answer to "is all well?". Health is a list of **troubles**, from the member, its hosts
 * and this machine, each with a next step. The **verdict** is the level of the worst.
 *
 * A trouble is {"key", "level", "title", "detail", "next"}. All that comes of one fault has one key, and that does not change while
 * the fault lasts, so that its owner is told once. A member's own troubles also have a "cause", which is their label in its metrics. */
#ifndef HEALTH_TROUBLES_H
#define HEALTH_TROUBLES_H

#include <jansson.h>
#include <stdbool.h>

/* As monitoring plugins exit. A trouble of the first level is only a notice. */
enum health_level { HEALTH_OK, HEALTH_WARNING, HEALTH_CRITICAL, HEALTH_UNKNOWN };

/* The keys that several files know. */
#define HEALTH_MEMBER   "member"
#define HEALTH_FOLLOWER "follower"
#define HEALTH_NOTIFIER "notifier"
/* The cause of what a host says of itself. */
#define HEALTH_HOSTS_WORD "host_trouble"

struct health_kind {
    const char *key;
    enum health_level level;
    const char *title; /* in capitals */
    const char *next;
};

/* The detail may hold anybody's text, and is cleaned. Returns the trouble, which the list owns. */
json_t *health_add(json_t *troubles, struct health_kind kind, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* Gives it a cause, and returns it. */
json_t *health_label(const char *cause, json_t *trouble);
/* Advice is to be typed as printed. The first replaces words of the next step. The second gives a placeholder such as HOST its
 * value, quoted for a shell. */
void health_reword(json_t *trouble, const char *from, const char *to);
void health_fill(json_t *trouble, const char *placeholder, const char *value);

bool health_has(const json_t *troubles, const char *key);
enum health_level health_level_of(const json_t *trouble);
enum health_level health_verdict(const json_t *troubles);
/* {"verdict", "summary", "troubles"}. The summary is one line, such as "OK: all is well". */
json_t *health_json(json_t *troubles);

#endif
