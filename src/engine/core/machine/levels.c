/* The partition levels that members report, and the resulting threshold (docs/trust/protocol.md 6).
 *
 * Invariant: the threshold in force depends only on the roster and the levels in the member records, so verifiers can
 * recompute it. It is set after a block's items and before it is used, so all records of a height agree on it. */
#include "base/check.h"
#include "base/planted_bug.h"
#include "machine/state.h"

/* In a partition or an outage. */
static bool levels_are_troubled(const struct machine *machine) {
    uint32_t count = 0;
    for (uint32_t m = 0; m < machine_places(machine); m++) count += machine->levels[m] >= LEVEL_MAJOR;
    return level_raises(machine_heads(machine), machine_roster(machine)->threshold, count);
}

enum status levels_check(const struct machine *machine, uint32_t member, enum level level) {
    if (level == LEVEL_OUTAGE && machine->setting.rules < RULES_OUTAGES) return STATUS_OLDER_RULES;
    return machine->levels[member] == level ? STATUS_DUPLICATE : STATUS_OK;
}

enum status levels_take(struct machine *machine, uint32_t member, enum level level) {
    TRY(levels_check(machine, member, level));
    /* A quiet group may have had no block for longer than the window that begins with the members' return. */
    if (machine->levels[member] == LEVEL_OUTAGE && levels_are_troubled(machine))
        machine->raised_us = machine->setting.now_us;
    machine->levels[member] = level;
    return STATUS_OK;
}

/* Vacant places are at the lowest level. */
static uint32_t count_apart(const struct machine *machine) {
    uint32_t apart = 0;
    for (uint32_t m = 0; m < machine_places(machine); m++) apart += level_is_apart(machine->levels[m]);
    return apart;
}

static bool is_raised(const struct machine *machine) {
    return level_raises(machine_heads(machine), machine_roster(machine)->threshold, count_apart(machine));
}

enum level machine_level(const struct machine *machine, uint32_t member) {
    return member < machine_places(machine) ? machine->levels[member] : LEVEL_CONNECTED;
}

uint32_t machine_raise_for_s(const struct machine *machine) {
    return machine->setting.rules >= RULES_OUTAGES ? machine->raise_for_s : RAISE_FOR_EVER;
}

void levels_settle(struct machine *machine) {
    machine->setting.threshold =
        level_threshold(machine_heads(machine), machine_roster(machine)->threshold, count_apart(machine));
    if (PLANTED_BUG(THRESHOLD_NOT_RAISED)) machine->setting.threshold = machine_roster(machine)->threshold;
    if (levels_are_troubled(machine)) machine->raised_us = machine->setting.now_us;
}

void levels_update_parameters(struct machine *machine) {
    uint8_t bytes[RECORD_PARAMETERS_BYTES_MAX];
    struct writer writer = writer_of(bytes, sizeof bytes);
    struct record_parameters parameters;
    machine_parameters(machine, &parameters);
    record_parameters_put(&writer, &parameters);
    CHECK(writer_status(&writer) == STATUS_OK);
    /* The root of a tree of one leaf is the leaf's hash. */
    merkle_leaf(writer_slice(&writer), &machine->parameters);
}

/* Block time begins with the first batch, so a raised block has a time above 0. */
bool levels_are_enhanced(const struct machine *machine) {
    if (levels_are_troubled(machine)) return true;
    return machine->raised_us != 0 && machine->setting.now_us - machine->raised_us < RECOVERY_WINDOW_US;
}

void machine_partition(const struct machine *machine, struct machine_partition *ret_partition) {
    bool raised = is_raised(machine);
    *ret_partition = (struct machine_partition){
        .threshold = machine->setting.threshold,
        .is_raised = raised,
        .is_outage = !raised && levels_are_troubled(machine),
        .is_enhanced = levels_are_enhanced(machine),
        .apart = count_apart(machine),
    };
    if (ret_partition->is_enhanced && !levels_are_troubled(machine))
        ret_partition->enhanced_until_us = machine->raised_us + RECOVERY_WINDOW_US;
}

void machine_parameters(const struct machine *machine, struct record_parameters *ret_parameters) {
    *ret_parameters = (struct record_parameters){
        .threshold = machine->setting.threshold,
        .is_enhanced = levels_are_enhanced(machine),
        .snapshot = machine->snapshot,
    };
}
