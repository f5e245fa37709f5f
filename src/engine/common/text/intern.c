#include "text/intern.h"

#include <search.h>
#include <stddef.h>
#include <stdlib.h>

#include "base/check.h"

/* The set has the addresses of `bytes`, so that a mere slice can be looked for. */
struct interned {
    struct slice bytes;
    uint64_t holders;
    uint8_t data[];
};

static struct interned *intern_head(const void *copy) {
    return (struct interned *)((uintptr_t)copy - offsetof(struct interned, data));
}

static int intern_compare(const void *first, const void *second) {
    const struct slice *a = first, *b = second;
    return a->bytes != b->bytes ? (a->bytes > b->bytes) - (a->bytes < b->bytes) : memcmp(a->data, b->data, a->bytes);
}

const void *intern_hold(struct interned_set *set, struct slice bytes) {
    if (bytes.bytes == 0) return NULL;
    struct interned *const *found = tfind(&bytes, &set->root, intern_compare);
    if (found == NULL) {
        struct interned *added = malloc(sizeof *added + bytes.bytes);
        CHECK(added != NULL);
        added->bytes = slice_of(memcpy(added->data, bytes.data, bytes.bytes), bytes.bytes);
        added->holders = 0;
        found = tsearch(added, &set->root, intern_compare);
        CHECK(found != NULL);
    }
    (*found)->holders++;
    return (*found)->data;
}

void intern_release(struct interned_set *set, const void *copy) {
    if (copy == NULL || --intern_head(copy)->holders > 0) return;
    (void)tdelete(intern_head(copy), &set->root, intern_compare);
    free(intern_head(copy));
}

size_t intern_bytes(const void *copy) { return copy != NULL ? intern_head(copy)->bytes.bytes : 0; }
