/* A member only observes what is wrong, and names such causes in its status (diagnosis/causes.h). This says how bad each is, and what to do. */
#ifndef HEALTH_REMEDIES_H
#define HEALTH_REMEDIES_H

#include "health/troubles.h"

struct remedy {
    const char *cause;
    /* Critical if the group stands still or takes no ban, or will soon. OK if it passes by itself, or is the members' choice. */
    enum health_level level;
    const char *title;
    const char *way_out;
    const char *members; /* label for the members it lists; NULL if none */
};

/* In display order. The last has no cause. */
extern const struct remedy remedies[];
/* A later release may report other causes. */
bool remedies_has(const char *name);

const json_t *remedies_find_cause(const json_t *status, const char *name);

enum { REMEDIES_LINE_BYTES = 2048 };
/* "m1: what it says; not heard: m2, m3 and 4 more", cleaned. `cause` and `label` may be NULL. */
const char *remedies_describe(const char *who, const json_t *cause, const char *label,
                              char ret_line[REMEDIES_LINE_BYTES]);

#endif
