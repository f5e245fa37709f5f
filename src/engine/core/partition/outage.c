#include "partition/outage.h"

#include "base/num.h"

static uint64_t outage_less(uint64_t a, uint64_t b) { return a - num_min_u64(a, b); }

/* For as long as the level remembers it. */
static bool outage_hides(const struct monitor *monitor, uint32_t member) {
    return monitor->level == LEVEL_MAJOR && monitor->now_us < monitor->healed_us[member] &&
           !member_set_has(&monitor->absent, member);
}

static uint64_t outage_spent_us(const struct outage *outage, const struct monitor *monitor, struct outage_terms terms,
                                uint32_t member) {
    uint64_t spent_us = outage->spent_us[member], passed_us = monitor->ears_us - outage->ears_us;
    if (member_set_has(&monitor->absent, member)) return 0;
    if (outage_hides(monitor, member)) {
        /* Otherwise a round of restarts would raise the threshold again. */
        bool was_spent = terms.is_told && spent_us == 0 && !member_set_has(&monitor->met, member) &&
                         terms.raise_for_us != UINT64_MAX;
        return was_spent ? terms.raise_for_us : num_min_u64(spent_us + passed_us, terms.raise_for_us);
    }
    if (monitor->now_us < num_max_u64(outage->earns_us, monitor->healed_us[member])) return spent_us;
    return num_min_u64(outage_less(spent_us, passed_us), outage_less(terms.raise_for_us, OUTAGE_ANEW_US));
}

void outage_tick(struct outage *outage, const struct monitor *monitor, struct outage_terms terms) {
    uint32_t members = monitor->level == LEVEL_MAJOR || outage->has_debts ? monitor->members : 0;
    uint64_t least_us = UINT64_MAX;
    if (terms.is_raised) outage->earns_us = monitor->now_us + MONITOR_HEAL_US;
    outage->has_debts = false;
    for (uint32_t m = 0; m < members; m++) {
        outage->spent_us[m] = outage_spent_us(outage, monitor, terms, m);
        outage->has_debts |= outage->spent_us[m] > 0;
        if (outage_hides(monitor, m)) least_us = num_min_u64(least_us, outage->spent_us[m]);
    }
    outage->ears_us = monitor->ears_us;
    /* The level can outlast the last member that it hides, and then the judgement stays. */
    if (monitor->level != LEVEL_MAJOR || terms.raise_for_us == UINT64_MAX)
        outage->left_us = UINT64_MAX;
    else if (least_us != UINT64_MAX)
        outage->left_us = terms.raise_for_us - least_us;
}
