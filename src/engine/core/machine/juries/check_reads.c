#include "machine/juries/check_reads.h"

#include "base/check.h"
#include "base/planted_bug.h"
#include "machine/state.h"

static const struct topic_slot *check_reads_find(const struct machine *machine, struct slice topic) {
    uint32_t slot;
    return topic_table_find(&machine->topics, topic, &slot) == STATUS_OK ? &machine->topics.slots[slot] : NULL;
}

static const struct topic_slot *check_reads_jury(const struct machine *machine, struct slice topic) {
    const struct topic_slot *jury = check_reads_find(machine, topic);
    CHECK(jury != NULL);
    return jury;
}

const struct jury_chain *machine_boxes(const struct machine *machine, struct slice topic) {
    return &check_reads_jury(machine, topic)->boxes.chain;
}

const struct jury_chain *machine_checks(const struct machine *machine, struct slice topic) {
    return &check_reads_jury(machine, topic)->checks.chain;
}

struct docket_position checks_start(const struct topic_slot *topic) {
    const struct docket_position *too_old = boxes_too_old(&topic->boxes);
    return too_old->number > topic->checks.taken.number ? *too_old : topic->checks.taken;
}

uint32_t machine_unchecked(const struct machine *machine, struct slice topic) {
    const struct topic_slot *jury = check_reads_jury(machine, topic);
    const uint64_t after = checks_start(jury).number;
    return (uint32_t)(boxes_reach(machine, &jury->boxes, after).at.number - after);
}

uint64_t machine_unchecked_since_us(const struct machine *machine, struct slice topic) {
    const struct topic_slot *jury = check_reads_jury(machine, topic);
    const uint64_t cases = jury->boxes.newest.number - jury->checks.taken.number;
    if (cases < check_sample_least(jury->shown.record.terms.terms.one_in)) return UINT64_MAX;
    if (jury->checks.waiting_us > 0) return jury->checks.waiting_us;
    for (const struct boxes_mark *one = jury->boxes.marks; one <= jury->boxes.marks + jury->boxes.marks_count; one++)
        if (one->mark.at.number > jury->checks.taken.number) return one->time_us;
    return UINT64_MAX;
}

bool machine_is_checker(const struct machine *machine, const struct record_topic *jury, uint32_t member) {
    return !members_is_guilty(machine, member) &&
           checkers_have(&jury->terms.jury.checkers, slice_of_text(machine->membership.roster.names[member]));
}

const struct open_check *machine_open_check(const struct machine *machine, struct slice topic) {
    const struct topic_slot *jury = check_reads_find(machine, topic);
    return jury != NULL && topic_has_open_check(jury) ? &jury->open : NULL;
}

const struct open_check *machine_open_check_next(const struct machine *machine, uint32_t *place) {
    while (*place < TOPICS_MAX && machine->topics.used >> *place != 0) {
        const uint32_t slot = (*place)++;
        if (topic_table_has(&machine->topics, slot) && topic_has_open_check(&machine->topics.slots[slot]))
            return &machine->topics.slots[slot].open;
    }
    return NULL;
}

bool open_check_awaits(const struct open_check *open, uint32_t member, enum check_step *ret_step) {
    static const enum check_step steps[CHECK_LAPSED + 1] = {CHECK_COMMIT, CHECK_REVEAL, CHECK_REVEAL, CHECK_ANSWER,
                                                            CHECK_SUM_UP};
    const struct group_check *check = &open->record;
    const uint32_t i = group_check_find(check, member);
    *ret_step = steps[check->stage];
    if (check->stage == CHECK_CERTIFYING) return !member_set_has(&open->summed, member);
    if (i == check->members_count || member_set_has(&open->gone, member)) return false;
    if (PLANTED_BUG(LATE_SECRET_TAKEN) && check->stage == CHECK_ANSWERING &&
        check->members[i].part == PART_COMMITTED) {
        *ret_step = CHECK_REVEAL;
        return true;
    }
    if (check->stage == CHECK_COMMITTING) return check->members[i].part == PART_NONE;
    if (i == check->checker) return check->stage == CHECK_DRAWING || check->stage == CHECK_ANSWERING;
    return check->stage == CHECK_REVEALING && check->members[i].part == PART_COMMITTED;
}

/* Cases stay until they are too old, and beyond that while they are in the open check or in the last final one. So do the records from that one on. */
bool machine_needs_linked(const struct machine *machine, struct slice leaf) {
    struct reader reader = reader_of(leaf);
    struct group_check check;
    struct ballot_box box;
    const bool is_box = ballot_box_take(&reader, &box) == STATUS_OK;
    if (!is_box && group_check_read(leaf, &check) != STATUS_OK) return false;
    const struct jury_link *link = is_box ? &box.link : &check.link;
    const struct topic_slot *jury = check_reads_find(machine, slice_of_text(link->topic));
    if (jury == NULL || jury->shown.record.caseload.since_height != link->jury) return false;
    const uint64_t last = is_box ? box.before.number + box.count : check.until.at.number;
    return last > boxes_too_old(&jury->boxes)->number ||
           (topic_has_open_check(jury) && last > jury->open.record.after.number) ||
           (last > jury->checks.final_after && (!is_box || last <= jury->checks.final_until));
}

uint64_t machine_linked_digest(const struct machine *machine, struct slice topic) {
    const struct topic_slot *jury = check_reads_jury(machine, topic);
    const uint64_t too_old = boxes_too_old(&jury->boxes)->number;
    const uint64_t open = topic_has_open_check(jury) ? num_min_u64(jury->open.record.after.number, too_old) : too_old;
    return (jury->boxes.chain.count > 0) + too_old + open + num_min_u64(jury->checks.final_after, too_old);
}
