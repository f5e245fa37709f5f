#include "machine/juries/attendance.h"

#include "machine/state.h"

static bool attendance_is_noted(const struct machine *machine) { return machine->setting.rules >= RULES_INQUORATE; }

/* Ballots within a window of a shared case are only some further rows of the same batch. */
void attendance_on_ballot(struct machine *machine, const struct row *row, uint32_t member) {
    struct attendance *attendance = &machine->topics.slots[row->topic].docket.attendance;
    struct juror *juror = juries_juror(machine, row->topic, member);
    const uint64_t now_us = machine->setting.now_us, window_us = subjects_topic(machine, row)->terms.terms.window_us;
    if (!attendance_is_noted(machine)) return;
    if (row->reports > quorum_minority(machine->setting.context.heads))
        attendance->shared_us = now_us;
    else if (juror->alone_us <= attendance->shared_us && now_us > subjects_after(attendance->shared_us, window_us))
        juror->alone_us = now_us;
}

static void attendance_on_loss(struct machine *machine, const struct row *row, struct attendance *attendance) {
    struct machine_report report;
    attendance->inquorate++;
    attendance->shortfall++;
    attendance->run = 0;
    attendance->lost_us = machine->setting.now_us;
    for (uint32_t m = 0; m < machine_places(machine); m++)
        if (rounds_counts(machine, row, m) && !row_first_report(row, m, &report))
            juries_juror(machine, row->topic, m)->shortfall++;
}

static void attendance_on_quorum(struct machine *machine, uint32_t slot, struct attendance *attendance) {
    if (++attendance->run < num_max_u64(attendance->shortfall, ATTENDANCE_RUN_MIN) &&
        machine->setting.now_us < subjects_after(attendance->lost_us, ATTENDANCE_QUIET_US))
        return;
    attendance->shortfall = 0;
    for (uint32_t m = 0; m < machine_places(machine); m++) juries_juror(machine, slot, m)->shortfall = 0;
}

void attendance_on_end(struct machine *machine, const struct row *row, bool has_quorum) {
    struct attendance *attendance = &machine->topics.slots[row->topic].docket.attendance;
    if (!attendance_is_noted(machine)) return;
    if (!has_quorum)
        attendance_on_loss(machine, row, attendance);
    else if (attendance->shortfall > 0)
        attendance_on_quorum(machine, row->topic, attendance);
}

uint64_t machine_alone_since_us(const struct machine *machine, const struct record_topic *topic, uint32_t member) {
    const uint64_t alone_us = machine_juror(machine, topic->name, member)->alone_us;
    const bool is_alone = alone_us > machine_docket(machine, topic->name)->attendance.shared_us &&
                          machine->setting.now_us > subjects_after(alone_us, topic->terms.terms.window_us);
    return is_alone ? alone_us : 0;
}

/* Snapshots. */

OUTLET_COVERS(struct attendance, 40);

void attendance_save(const struct machine *machine, uint32_t slot, struct outlet *outlet) {
    const struct attendance *attendance = &machine->topics.slots[slot].docket.attendance;
    if (!attendance_is_noted(machine)) return;
    outlet_put_u64(outlet, attendance->inquorate);
    outlet_put_u64(outlet, attendance->shortfall);
    outlet_put_u64(outlet, attendance->run);
    outlet_put_u64(outlet, attendance->lost_us);
    outlet_put_u64(outlet, attendance->shared_us);
    for (uint32_t m = 0; m < machine->topics.members; m++) {
        outlet_put_u64(outlet, juries_juror(machine, slot, m)->shortfall);
        outlet_put_u64(outlet, juries_juror(machine, slot, m)->alone_us);
    }
}

enum status attendance_load(struct machine *machine, uint32_t slot, struct reader *reader) {
    struct attendance *attendance = &machine->topics.slots[slot].docket.attendance;
    if (!attendance_is_noted(machine)) return STATUS_OK;
    TRY(reader_u64_to(reader, INT64_MAX, &attendance->inquorate));
    TRY(reader_u64_to(reader, attendance->inquorate, &attendance->shortfall));
    TRY(reader_u64(reader, &attendance->run));
    TRY(reader_u64(reader, &attendance->lost_us));
    TRY(reader_u64(reader, &attendance->shared_us));
    for (uint32_t m = 0; m < machine->topics.members; m++) {
        TRY(reader_u64_to(reader, INT64_MAX, &juries_juror(machine, slot, m)->shortfall));
        TRY(reader_u64(reader, &juries_juror(machine, slot, m)->alone_us));
    }
    return STATUS_OK;
}
