/* An import leaves full page caches, and megabytes of freed buffers that glibc would keep. Under load they are better
 * reused, so they are given back only once no block has come for a while. */
#include <malloc.h>

#include "base/check.h"
#include "node/state.h"

enum { IDLE_AFTER_MS = 1000, IDLE_BUFFER_BYTES_MAX = 8 << 20, IDLE_FREE_BYTES_MAX = 64 << 20 };

void node_reuse_buffers(void) {
#ifdef __GLIBC__
    (void)mallopt(M_MMAP_THRESHOLD, IDLE_BUFFER_BYTES_MAX);
    (void)mallopt(M_TRIM_THRESHOLD, IDLE_FREE_BYTES_MAX);
#endif
}

static void idle_on_timer(uv_timer_t *timer) {
    struct node *node = timer->data;
    index_drop_caches(node->index);
    ledger_drop_cache(node->ledger);
#ifdef __GLIBC__
    (void)malloc_trim(0);
#endif
}

void node_await_idle(struct node *node) {
    uint64_t height = ledger_height(node->ledger);
    if (height == node->idle_height || node->closing) return;
    node->idle_height = height;
    MUST(uv_timer_start(&node->idle, idle_on_timer, IDLE_AFTER_MS, 0));
}
