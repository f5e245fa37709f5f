/* Pages hold the old evidence of open questions, as separate chunks at the end of a snapshot (docs/clients/formats.md). A
 * page is identical in later snapshots, so its leaf is cached and a snapshot pays only for new data.
 *
 * The cache affects only speed: an evicted leaf is recomputed. */
#ifndef MACHINE_PAGES_H
#define MACHINE_PAGES_H

#include "base/arena.h"
#include "crypto/merkle.h"
#include "machine/questions/registry.h"

struct page_leaf {
    struct question_id question;
    uint64_t number;  /* a forgotten id can be asked again */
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
/* Visits all pages, in the questions' creation order, as machine_keep does. `store` may be NULL. */
struct pages_visitor {
    void *context;
    uint64_t height;
    machine_page *store;
    machine_shared *shared;
};
/* One whose leaf is known. Its bytes are handed over only if the store lacks them. */
void pages_visit(const struct pages_visitor *visitor, const struct hash *leaf, struct slice bytes);
void pages_each(struct pages *pages, const struct registry *registry, uint64_t epoch,
                const struct pages_visitor *visitor);

#endif
