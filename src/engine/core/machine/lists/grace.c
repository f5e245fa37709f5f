/* A block costs every member and follower some syncs, and a ban that has lasted for days may end a little late. So such an end has
 * a **grace**, in which it waits for a block that comes anyway. */
#include "machine/state.h"

/* Shorter reports have none. */
#define GRACE_LENGTH_MIN_US (UINT64_C(1800) * 1000000)
/* The part of a report's length; and the reports to look at, beyond which a block is worth its cost. */
enum { GRACE_PARTS = 64, GRACE_REPORTS_MAX = 256 };

struct grace_search {
    const struct machine *machine;
    uint64_t time_us;
    uint64_t reports;
    bool may_wait;
};

/* A row that is due for another reason than an end can't wait. */
static bool grace_visit_due(void *context, struct trie_leaf *leaf) {
    struct grace_search *search = context;
    const struct row *row = (const struct row *)leaf;
    const struct topic_terms *terms = &subjects_topic(search->machine, row)->terms;
    search->reports += row->reports;
    search->may_wait = topic_is_list(terms) && row->reports > 0 && search->reports <= GRACE_REPORTS_MAX;
    for (uint32_t i = 0; search->may_wait && i < row->reports; i++) {
        struct machine_report report;
        row_report(row, i, &report);
        uint64_t end_us = machine_end_us(report.told_us, report.marks.until_us, terms->lifetime_us);
        uint64_t length_us = end_us - report.told_us;
        search->may_wait =
            search->time_us < subjects_after(end_us, length_us < GRACE_LENGTH_MIN_US ? 0 : length_us / GRACE_PARTS);
    }
    return search->may_wait;
}

bool machine_needs_block(const struct machine *machine, uint64_t time_us) {
    struct grace_search search = {.machine = machine, .time_us = time_us};
    uint64_t due_us = machine_next_due_us(machine), now_us = machine->setting.now_us;
    if (due_us > time_us) return false;
    if (due_us <= now_us + 1 || due_next_us(&machine->registry.due) <= time_us ||
        subjects_after(now_us, SUBJECTS_PULSE_US) <= time_us)
        return true;
    trie_each(&machine->subjects.trie, time_us, grace_visit_due, &search);
    return !search.may_wait;
}
