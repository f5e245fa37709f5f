#include "node/announce.h"

#include <inttypes.h>

#include "api/awaited.h"
#include "base/check.h"
#include "base/num.h"
#include "crypto/sha256.h"
#include "home/log.h"
#include "wire/roster.h"

#define ANNOUNCE_EVERY_US UINT64_C(600000000)
/* Twice as many as a member can have waiting. */
enum { ANNOUNCE_BURST = 2 * (1 + TOPIC_PROPOSALS_MAX) };

struct announce_look {
    struct announcer *announcer;
    const struct roster *roster;
    uint64_t now_us;
    uint32_t count;
    uint64_t logged[ANNOUNCED_MAX];
};

static uint64_t announce_digest(const struct awaited *awaited) {
    struct hash hash;
    uint64_t digest;
    sha256_of(slice_of_text(awaited->command), &hash);
    memcpy(&digest, hash.bytes, sizeof digest);
    return digest;
}

/* Returns the proposer that pays for the line, or MEMBERS_MAX if none can. */
static uint32_t announce_charge(struct announce_look *look, const struct member_set *proposers) {
    for (uint32_t m = member_set_next(proposers, 0); m < MEMBERS_MAX; m = member_set_next(proposers, m + 1)) {
        uint64_t until_us = num_max_u64(look->announcer->spent_until_us[m], look->now_us) + ANNOUNCE_EVERY_US;
        if (until_us > look->now_us + ANNOUNCE_BURST * ANNOUNCE_EVERY_US) continue;
        look->announcer->spent_until_us[m] = until_us;
        return m;
    }
    return MEMBERS_MAX;
}

static void announce_one(void *context, const struct awaited *awaited) {
    struct announce_look *look = context;
    uint64_t digest = announce_digest(awaited);
    bool is_logged = false;
    for (uint32_t i = 0; i < look->announcer->count; i++) is_logged |= look->announcer->logged[i] == digest;
    if (!is_logged) {
        uint32_t proposer = announce_charge(look, &awaited->proposers);
        if (proposer == MEMBERS_MAX) return;
        node_log(LOG_INFO,
                 "%s proposes to %s (%" PRIu32 " of %" PRIu32 " votes), and this member has not voted. To agree: %s",
                 look->roster->names[proposer], awaited->what, member_set_count(&awaited->proposers), awaited->needed,
                 awaited->command);
    }
    CHECK(look->count < ANNOUNCED_MAX);
    look->logged[look->count++] = digest;
}

void announcer_look(struct announcer *announcer, const struct machine *machine, uint32_t self, uint64_t mono_us) {
    struct announce_look look = {.announcer = announcer, .roster = machine_roster(machine), .now_us = mono_us};
    awaited_each(machine, self, announce_one, &look);
    announcer->count = look.count;
    memcpy(announcer->logged, look.logged, look.count * sizeof *look.logged);
}
