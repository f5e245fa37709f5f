/* Logs when ledger damage is found, and when all of it has been repaired. */
#include <inttypes.h>

#include "node/state.h"

static const char *health_name_of(enum damage_kind kind) {
    switch (kind) {
    case DAMAGE_BATCH: return "batch";
    case DAMAGE_BLOCK: return "block";
    case DAMAGE_LEAF: return "leaf";
    case DAMAGE_PAGE: return "a page of height";
    }
    return "row";
}

void node_tell_health(struct node *node) {
    struct ledger_health before = node->health, now;
    ledger_health(node->ledger, &now);
    if (now.damaged == before.damaged && now.mended == before.mended) return;
    node->health = now;
    if (now.damaged > 0 && before.damaged == 0)
        node_log(LOG_WARNING,
                 "the ledger is damaged on disk: %" PRIu32 " rows don't match their hashes (%s %" PRIu64
                 "); fetching them from the other members",
                 now.damaged, health_name_of(now.last.kind), now.last.number);
    if (now.damaged == 0)
        node_log(LOG_WARNING,
                 "the ledger was damaged on disk: %" PRIu64 " rows repaired since startup, most recently %s %" PRIu64,
                 now.mended, health_name_of(now.last.kind), now.last.number);
}
