#include "machine/juries/case_lifetime.h"

#include "base/num.h"
#include "machine/juries/check_reads.h"

enum { CASE_LIFETIME_STEPS = 8 };

uint64_t case_horizon_us(const struct record_topic *topic, uint64_t now_us) {
    const uint64_t lifetime_us = topic->terms.lifetime_us, exact_us = now_us - num_min_u64(now_us, lifetime_us);
    if (topic->caseload.since_height == 0) return UINT64_MAX;
    return exact_us - exact_us % num_max_u64(lifetime_us / CASE_LIFETIME_STEPS, 1);
}

bool case_is_alive(const struct machine *machine, const struct record_belief *verdict, uint64_t now_us) {
    struct machine_topic topic;
    return record_belief_is_case(verdict) && verdict->is_closed &&
           machine_find_topic(machine, verdict->topic, &topic) == STATUS_OK &&
           verdict->verdict_time_us >= case_horizon_us(&topic.record, now_us);
}

uint64_t case_horizons_digest(const struct machine *machine, uint64_t until_us, uint64_t now_us) {
    uint64_t digest = 0;
    for (struct machine_topic topic = {0}; machine_topic_next(machine, topic.record.name, &topic);) {
        const uint64_t horizon_us = case_horizon_us(&topic.record, now_us);
        if (horizon_us <= until_us) digest += horizon_us + topic.record.caseload.since_height;
        digest += machine_linked_digest(machine, topic.record.name);
    }
    return digest;
}
