/* Large regions of zeroed memory, mostly never touched (replica_bytes, machine_bytes, a maximum-size frame). They are
 * mapped directly, so a page costs nothing until written, even under MALLOC_PERTURB_, which Meson sets for every test.
 *
 * Inline, so that base itself makes no system calls. Rooms on floors 0 to 5 are given their memory, and
 * scripts/lint-floors rejects any that call these. */
#ifndef BASE_REGION_H
#define BASE_REGION_H

#include <stddef.h>
#include <sys/mman.h>

/* NULL if out of address space (ulimit -v, vm.overcommit_memory). Release with region_give. */
static inline void *region_take(size_t bytes) {
    void *region = mmap(NULL, bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
    return region != MAP_FAILED ? region : NULL;
}

/* From this much data on, huge pages are worth the memory they may waste. */
#define REGION_MUCH_BYTES ((size_t)64 << 20)

/* Requests huge pages, if available, before heavy random writes; they save a third of the time. */
static inline void region_expect_much(void *region, size_t bytes) {
#ifdef MADV_HUGEPAGE
    (void)madvise(region, bytes, MADV_HUGEPAGE);
#else
    (void)region;
    (void)bytes;
#endif
}

/* Maps pages that are about to be written in one call, if the kernel can, instead of one fault each. */
static inline void region_populate(void *pages, size_t bytes) {
#ifdef MADV_POPULATE_WRITE
    (void)madvise(pages, bytes, MADV_POPULATE_WRITE);
#else
    (void)pages;
    (void)bytes;
#endif
}

/* `bytes` must match region_take. NULL is ignored. */
static inline void region_give(void *region, size_t bytes) {
    if (region != NULL) (void)munmap(region, bytes);
}

#endif
