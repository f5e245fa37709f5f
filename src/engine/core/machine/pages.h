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

/* Questions that have ended fill most of an old group's snapshot, and don't change. From rules 13 on, each `run` of them begins a
 * chunk, so that a change moves no bytes beyond its run, and the other chunks can be stored once, like pages. Call these before each. */
enum { PAGES_QUESTIONS_RUN = 2048, PAGES_ACCOUNTS_RUN = 32768 };
bool pages_are_aligned(const struct setting *setting, uint32_t questions);
void pages_align(const struct setting *setting, uint32_t questions, uint32_t index, uint32_t run,
                 struct outlet *outlet);
enum status pages_skip_alignment(const struct setting *setting, uint32_t questions, uint32_t index, uint32_t run,
                                 struct reader *reader) MUST_USE;

#endif
