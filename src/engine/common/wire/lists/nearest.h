/* With covers, a subject's own entry is not all that a list says about it: the nearest entry decides (docs/clients/formats.md,
 * "The search for a subject"). This search looks entries up one by one, always in the same order. So a member can write down a
 * proof for each, and a verifier can repeat the search on those proofs alone. */
#ifndef WIRE_NEAREST_H
#define WIRE_NEAREST_H

#include "wire/topic.h"

/* The subject, its twin, and all above it. */
enum { NEAREST_LOOKUPS_MAX = COVERS_ABOVE_MAX + 2 };

struct nearest_list {
    /* STATUS_NOT_FOUND if the subject has no entry. Any other failure ends the search. */
    enum status (*lookup)(void *context, struct slice subject, struct list_entry *ret_entry);
    void *context;
    bool has_covers;
};

struct nearest {
    enum list_place place;
    struct list_entry entry; /* the one that decides; all zeros if there is none */
    bool has_own;            /* the subject itself has a verdict or a dispute */
};

static inline bool nearest_is_found(const struct nearest *nearest) { return nearest->entry.subject.bytes > 0; }
/* Whether the list neither blocks nor disputes the subject, and has no other verdict on it. */
static inline bool nearest_is_absence(const struct nearest *nearest) {
    return nearest->place == LIST_ABSENT && !nearest->has_own;
}

enum status nearest_find(const struct nearest_list *list, struct slice subject, struct nearest *ret_nearest) MUST_USE;

#endif
