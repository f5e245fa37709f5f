/* A damaged height stops the replay at a start, and leaves the newer votes and batches unread. They are not lost, so this
 * is no amnesia (docs/trust/protocol.md 9). The member runs without signing until the others have supplied what was damaged,
 * and then starts anew.
 *
 * Invariant: no run signs a vote or a batch unless it has loaded the whole ledger, or has amnesia. */
#include <inttypes.h>

#include "node/state.h"

/* The later heights may be in nobody's ledger but this one. */
#define MENDING_PATIENCE_US UINT64_C(2000000)

bool node_mending_begin(struct node *node, uint64_t height) {
    struct mending *mending = node->mending;
    bool was_in_vain = mending->is_complete && height == mending->height;
    bool is_possible = height > 0 && !was_in_vain && node->config->genesis.engine == ENGINE_NATIVE;
    *mending = (struct mending){.height = is_possible ? height : 0, .until = ledger_height(node->ledger)};
    if (is_possible)
        node_log(LOG_WARNING,
                 "height %" PRIu64 " of the ledger is damaged: fetching it from the others before signing anything",
                 height);
    return is_possible;
}

bool node_mending_is_done(struct node *node) {
    struct mending *mending = node->mending;
    if (mending->height == 0) return false;
    uint64_t executed = machine_height(replica_machine(node->replica)), now_us = uv_hrtime() / 1000;
    struct ledger_health health;
    ledger_health(node->ledger, &health);
    if (mending->moved_us == 0) mending->mended = health.mended;
    if (mending->moved_us == 0 || executed != mending->executed) mending->moved_us = now_us;
    mending->executed = executed;
    mending->is_complete = executed >= mending->until;
    bool has_gained = executed >= mending->height || (health.damaged == 0 && health.mended > mending->mended);
    return mending->is_complete || (has_gained && now_us >= mending->moved_us + MENDING_PATIENCE_US);
}
