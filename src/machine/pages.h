/* Pages hold the old evidence of open questions, as separate chunks at the end of a snapshot (docs/formats.md). A
 * page is identical in later snapshots, so its leaf is cached and a snapshot pays only for new data.
 *
 * The cache affects only speed: an evicted leaf is recomputed. */
#ifndef MACHINE_PAGES_H
#define MACHINE_PAGES_H

#include "base/arena.h"
#include "crypto/merkle.h"
#include "machine/registry.h"

struct page_leaf {
    struct question_id question;
    uint64_t version; /* of its pages, in this epoch */
    uint32_t page;    /* plus one; 0: free */
    struct hash leaf;
};

struct pages {
    struct page_leaf *leaves;
    uint32_t mask;
    uint8_t *scratch; /* one page */
};

/* The arena bytes that pages_init needs for a state of this size. */
size_t pages_bytes(uint64_t state_bytes);
/* The arena must be zeroed and large enough (checked). */
void pages_init(struct pages *pages, struct arena *arena, uint64_t state_bytes);

uint32_t pages_count(const struct registry *registry);
/* Visits all pages, in the questions' creation order. `visit` is first called with empty `bytes`. If it returns
 * false, it is called again with the page, borrowed for that call. */
typedef bool pages_visit(void *context, const struct hash *leaf, struct slice bytes);
void pages_each(struct pages *pages, const struct registry *registry, uint64_t epoch, pages_visit *visit,
                void *context);

#endif
