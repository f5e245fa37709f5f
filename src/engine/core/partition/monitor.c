/* The partition monitor (docs/trust/protocol.md 6).
 *
 * Invariant: `level` is the highest seen in the last MONITOR_HEAL_US, including now. Each level records when it or a
 * higher one was last seen, so a repeated rise restarts the delay, and a fall stops at the worst level seen
 * meanwhile. */
#include "partition/monitor.h"

#include "base/check.h"
#include "base/num.h"

void monitor_init(struct monitor *monitor, uint32_t members, uint32_t self, uint64_t reach_us, uint64_t now_us) {
    CHECK(members >= 1 && members <= MEMBERS_MAX && reach_us > 0);
    *monitor = (struct monitor){.members = members,
                                .self = self,
                                .base = THRESHOLD_DEFAULT,
                                .reach_us = reach_us,
                                .started_us = now_us,
                                .now_us = now_us,
                                .turn_us = now_us,
                                .since_us = now_us};
    monitor->next_us = num_max_u64(reach_us, MONITOR_GRACE_US);
    for (uint32_t m = 0; m < members; m++) monitor->due_us[m] = monitor->next_us;
}

static uint64_t turn_max_us(const struct monitor *monitor) { return num_max_u64(monitor->reach_us / 4, 1); }

/* The capped clock. */
static uint64_t ears_us(const struct monitor *monitor) {
    return monitor->ears_us + num_min_u64(monitor->now_us - monitor->turn_us, turn_max_us(monitor));
}

/* Stamps the instantaneous level, and all below it, with the current time. */
static void monitor_record_level(struct monitor *monitor) {
    for (int level = LEVEL_CONNECTED; level <= (int)monitor->seen; level++) {
        monitor->seen_us[level] = monitor->now_us;
        monitor->has_seen[level] = true;
    }
}

static enum level highest_of_late(const struct monitor *monitor) {
    int level = LEVEL_SEVERE;
    while (level > LEVEL_CONNECTED &&
           (!monitor->has_seen[level] || monitor->now_us >= monitor->seen_us[level] + MONITOR_HEAL_US))
        level--;
    return (enum level)level;
}

static uint32_t monitor_count_cut_off(struct monitor *monitor) {
    const struct member_set *missing = &monitor->missing;
    uint32_t count = 0;
    for (uint32_t m = member_set_next(missing, 0); m < MEMBERS_MAX; m = member_set_next(missing, m + 1)) {
        if (monitor->is_stalled != NULL && monitor_silence_us(monitor, m, monitor->now_us) < MONITOR_STALL_US &&
            monitor->is_stalled(monitor->context, m))
            continue;
        monitor->healed_us[m] = monitor->now_us + MONITOR_HEAL_US;
        count++;
    }
    return count;
}

static void monitor_measure_level(struct monitor *monitor) {
    uint32_t heads = monitor->members - member_set_count(&monitor->absent);
    monitor->seen = level_of(heads, monitor->base, monitor_count_cut_off(monitor));
    monitor_record_level(monitor);
}

/* Members already missing before a long turn stay missing. */
static void monitor_spare_members(struct monitor *monitor) {
    for (uint32_t m = 0; m < monitor->members; m++) {
        if (member_set_has(&monitor->missing, m) || member_set_has(&monitor->spared, m)) continue;
        monitor->due_us[m] = num_max_u64(monitor->due_us[m], monitor->ears_us + monitor->reach_us);
        member_set_add(&monitor->spared, m);
    }
}

static void monitor_advance(struct monitor *monitor, uint64_t now_us) {
    monitor->now_us = num_max_u64(monitor->now_us, now_us);
}

static void begin_turn(struct monitor *monitor) {
    bool was_long = monitor->now_us - monitor->turn_us > monitor->reach_us / 2;
    monitor->read_us = monitor->ears_us;
    monitor->ears_us = ears_us(monitor);
    monitor->turn_us = monitor->now_us;
    if (was_long) monitor_spare_members(monitor);
}

/* Who is missing now, and when the next one may be. */
static void look_round(struct monitor *monitor) {
    member_set_clear(&monitor->missing);
    monitor->next_us = UINT64_MAX;
    for (uint32_t m = 0; m < monitor->members; m++) {
        if (m == monitor->self || member_set_has(&monitor->absent, m)) continue;
        if (monitor->due_us[m] <= monitor->read_us) {
            member_set_add(&monitor->missing, m);
        } else {
            monitor->next_us = num_min_u64(monitor->next_us, monitor->due_us[m]);
        }
    }
}

void monitor_widen(struct monitor *monitor, uint32_t members) {
    CHECK(members <= MEMBERS_MAX);
    while (monitor->members < members) member_set_add(&monitor->absent, monitor->members++);
}

void monitor_set_group(struct monitor *monitor, const struct member_set *absent, struct threshold base,
                       uint64_t now_us) {
    CHECK(member_set_next(absent, monitor->members) == MEMBERS_MAX && member_set_count(absent) < monitor->members);
    monitor_advance(monitor, now_us);
    for (uint32_t m = 0; m < monitor->members; m++) {
        if (member_set_has(absent, m)) member_set_remove(&monitor->missing, m);
        if (!member_set_has(&monitor->absent, m) || member_set_has(absent, m)) continue;
        monitor->due_us[m] = ears_us(monitor) + num_max_u64(monitor->reach_us, MONITOR_GRACE_US);
    }
    monitor->absent = *absent;
    monitor->base = base;
    monitor->next_us = 0;
}

static bool monitor_watches(const struct monitor *monitor, uint32_t member) {
    return member < monitor->members && member != monitor->self && !member_set_has(&monitor->absent, member);
}

void monitor_heard(struct monitor *monitor, uint32_t member, uint64_t now_us) {
    if (!monitor_watches(monitor, member)) return;
    monitor_advance(monitor, now_us);
    monitor->due_us[member] = ears_us(monitor) + monitor->reach_us;
    monitor->next_us = num_min_u64(monitor->next_us, monitor->due_us[member]);
    member_set_remove(&monitor->spared, member);
    member_set_add(&monitor->met, member);
    if (!member_set_has(&monitor->missing, member)) return;
    monitor_record_level(monitor);
    member_set_remove(&monitor->missing, member);
    monitor_measure_level(monitor);
}

uint64_t monitor_silence_us(const struct monitor *monitor, uint32_t member, uint64_t now_us) {
    if (!monitor_watches(monitor, member)) return 0;
    uint64_t turn_us = num_max_u64(now_us, monitor->now_us) - monitor->turn_us;
    uint64_t ears_us = monitor->ears_us + num_min_u64(turn_us, turn_max_us(monitor));
    uint64_t unheard_us = ears_us + monitor->reach_us;
    return unheard_us > monitor->due_us[member] ? unheard_us - monitor->due_us[member] : 0;
}

bool monitor_tick(struct monitor *monitor, uint64_t now_us) {
    monitor_advance(monitor, now_us);
    begin_turn(monitor);
    monitor_record_level(monitor);
    if (monitor->read_us >= monitor->next_us) look_round(monitor);
    monitor_measure_level(monitor);
    enum level level = highest_of_late(monitor);
    if (level == monitor->level) return false;
    monitor->level = level;
    monitor->since_us = monitor->now_us;
    return true;
}

/* Tick often enough that the cap loses no time. */
static uint64_t next_turn_us(const struct monitor *monitor) {
    if (monitor->next_us == UINT64_MAX) return UINT64_MAX;
    if (monitor->next_us <= monitor->ears_us) return monitor->now_us;
    return monitor->turn_us + num_min_u64(monitor->next_us - monitor->ears_us, turn_max_us(monitor));
}

uint64_t monitor_deadline_us(const struct monitor *monitor) {
    if (monitor->level == monitor->seen) return next_turn_us(monitor);
    return num_min_u64(next_turn_us(monitor), monitor->seen_us[monitor->level] + MONITOR_HEAL_US);
}

uint64_t monitor_calm_since_us(const struct monitor *monitor) {
    int worse = (int)monitor->level + 1;
    bool was_worse = worse < LEVELS && monitor->has_seen[worse];
    return was_worse ? monitor->seen_us[worse] : monitor->started_us;
}
