/* Runs the partition monitor and announces this member's level in its lane (docs/trust/protocol.md 6).
 *
 * Invariant: at most one level item is in flight, and only if it differs from the committed level, so flapping links
 * produce few. The monitor's delay also applies to lowering a level committed before a restart, so restarting cannot
 * fake a recovery. */
#include "replica/state.h"

/* Four heartbeats, at any interval. */
static uint64_t reach_us(const struct replica *r) { return num_max_u64(MONITOR_REACH_US, 4 * r->heartbeat_us); }

void replica_watch_start(struct replica *r) {
    monitor_init(&r->monitor, r->roster.members, r->self, reach_us(r), r->now.mono_us);
    outage_init(&r->outage);
    r->monitor.is_stalled = replica_link_is_stalled;
    r->monitor.context = r;
    replica_watch_roster(r);
}

void replica_watch_roster(struct replica *r) {
    monitor_widen(&r->monitor, r->roster.members);
    monitor_set_group(&r->monitor, &r->roster.absent, r->roster.threshold, r->now.mono_us);
}

static enum level level_to_tell(const struct replica *r) {
    return r->outage.left_us == 0 ? LEVEL_OUTAGE : r->monitor.level;
}

/* An outage has had its own delay, and stands between degraded and major. */
static bool is_told(const struct replica *r) {
    enum level committed = machine_level(r->machine, r->self), level = level_to_tell(r);
    if (level == committed) return true;
    bool falls = level < (committed == LEVEL_OUTAGE ? LEVEL_MAJOR : committed);
    return falls && r->now.mono_us < monitor_calm_since_us(&r->monitor) + MONITOR_HEAL_US;
}

static void tell_level(struct replica *r) {
    struct item item = {.kind = ITEM_LEVEL, .level = level_to_tell(r)};
    if (!is_told(r)) replica_say(r, &item);
}

static struct outage_terms level_outage_terms(const struct replica *r) {
    uint32_t seconds = machine_raise_for_s(r->machine);
    return (struct outage_terms){.raise_for_us = seconds == RAISE_FOR_EVER ? UINT64_MAX : seconds * UINT64_C(1000000),
                                 .is_raised = threshold_compare(r->threshold, r->roster.threshold) > 0,
                                 .is_told = machine_level(r->machine, r->self) == LEVEL_OUTAGE};
}

static void level_tick(struct replica *r) {
    uint32_t missing = member_set_count(&r->monitor.missing);
    bool has_changed = monitor_tick(&r->monitor, r->now.mono_us);
    outage_tick(&r->outage, &r->monitor, level_outage_terms(r));
    /* The others wait for this report before they count the member as cut off. */
    if (member_set_count(&r->monitor.missing) > missing) replica_missed_tick(r);
    if (!has_changed) return;
    replica_event(r, &(struct replica_event){.kind = EVENT_LEVEL, .member = r->self, .level = r->monitor.level});
    tell_level(r);
}

/* After this many missed heartbeats, assume other frames were lost too. */
enum { LOST_HEARTBEATS = 2 };

/* Frames can be lost one way while the link stays up. Treat the end of such a silence as a reconnect, so that both
 * sides soon resend. */
void replica_watch_heard(struct replica *r, uint32_t from) {
    struct replica_peer *peer = &r->known[from];
    uint64_t silence_us = monitor_silence_us(&r->monitor, from, r->now.mono_us);
    bool was_silent = peer->heard_us != 0 && silence_us > LOST_HEARTBEATS * r->heartbeat_us;
    peer->heard_us = r->now.mono_us;
    monitor_heard(&r->monitor, from, r->now.mono_us);
    if (!was_silent || !peer->link_up) return;
    replica_greet(r, from);
    agreement_on_link(r->agreement, r->now.mono_us, from, true);
}

/* Fetched batches may be old, so skip them. */
void replica_watch_clock(struct replica *r, uint32_t from, const struct tip *tip, uint64_t dated_us) {
    if (from == tip->member && !replica_asked_for(r, tip)) clocks_heard(&r->clocks, from, dated_us, r->now.mono_us);
}

/* Adds delta, because transit time makes peers' clocks look slow. */
void replica_watch_dates(struct replica *r) {
    struct member_set others = {{0}};
    for (uint32_t m = 0; m < r->members; m++)
        if (m != r->self && roster_has(&r->roster, m) && !member_set_has(&r->monitor.missing, m))
            member_set_add(&others, m);
    int64_t taken_us = clocks_taken_us(&r->clocks, &others, r->quorum);
    int64_t more_us = CLOCK_AHEAD_MAX_US + (int64_t)r->delta_us;
    r->taken_us = taken_us == INT64_MAX ? taken_us : taken_us + more_us;
}

void replica_watch_tick(struct replica *r) {
    level_tick(r);
    tell_level(r);
}

/* Tells observers if the executed block changed the threshold. */
void replica_watch_threshold(struct replica *r, const struct checkpoint *checkpoint) {
    bool same = threshold_compare(checkpoint->threshold, r->threshold) == 0;
    r->threshold = checkpoint->threshold;
    if (same || r->restoring) return;
    replica_event(r, &(struct replica_event){.kind = EVENT_THRESHOLD, .height = checkpoint->height});
}

void replica_reach(const struct replica *r, struct replica_reach *ret_reach) {
    struct member_set others = {{0}};
    for (uint32_t m = 0; m < r->members; m++)
        if (m != r->self && roster_has(&r->roster, m)) member_set_add(&others, m);
    *ret_reach = (struct replica_reach){.level = r->monitor.level,
                                        .since_us = r->monitor.since_us,
                                        .seen = r->monitor.seen,
                                        .outage_in_us = r->outage.left_us,
                                        .carried = r->carried,
                                        .unreachable = r->monitor.missing};
    for (uint32_t m = member_set_next(&others, 0); m < r->members; m = member_set_next(&others, m + 1))
        if (r->known[m].heard_us == 0) member_set_add(&ret_reach->unmet, m);
    ret_reach->knows_clocks =
        clocks_ahead_us(&r->clocks, &others, r->now.mono_us, r->now.wall_us, &ret_reach->clock_ahead_us);
}
