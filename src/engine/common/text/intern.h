/* Most subjects of a list have the very same reports and standing. **Interning** keeps each distinct string of bytes once, for as long
 * as somebody holds it. */
#ifndef TEXT_INTERN_H
#define TEXT_INTERN_H

#include "base/bytes.h"

/* All zeros is empty, and it is so again once all is released. */
struct interned_set {
    void *root;
};

/* A copy, aligned for 64-bit integers. Equal bytes give the same one, and empty ones NULL. */
const void *intern_hold(struct interned_set *set, struct slice bytes);
/* Once for each intern_hold. NULL is ignored. */
void intern_release(struct interned_set *set, const void *copy);
/* 0 for NULL. */
size_t intern_bytes(const void *copy);

#endif
