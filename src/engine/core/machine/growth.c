/* More places than the genesis has (docs/trust/protocol.md 8).
 *
 * Invariant: afterwards the state is laid out and charged exactly as if it had been loaded with that many places, the
 * new ones vacant. The pass over the asked questions costs less than a snapshot, and places double, so a group makes
 * it at most six times. */
#include "base/check.h"
#include "machine/questions/entry_room.h"
#include "machine/state.h"

/* At most what a question adds: each of its tables may be new. */
static uint64_t growth_bytes_most(const struct question_entry *entry, uint32_t places) {
    return 3 * (entry_charge(entry) + places * sizeof *entry->paid);
}

/* Evidence can't be refused any more, so the ceiling gives way. */
static void growth_make_room(struct machine *machine, uint64_t bytes) {
    uint64_t budget = machine->setting.budget;
    while (machine->setting.charged + bytes > accounts_ceiling(machine->accounts.budget_most) &&
           machine->accounts.budget_most < STATE_BYTES_MAX)
        MUST(machine_set_budget(machine, num_min_u64(2 * machine->accounts.budget_most, STATE_BYTES_MAX)));
    MUST(machine_set_budget(machine, budget));
}

void growth_follow_roster(struct machine *machine) {
    uint32_t before = machine_places(machine), places = membership_coming(&machine->membership)->members;
    if (places == before) return;
    /* A member that can't get the memory can't go on. */
    MUST(machine_set_places(machine, places));
    for (uint32_t i = 0; i < machine->registry.count; i++) {
        growth_make_room(machine, growth_bytes_most(&machine->registry.entries[i], places));
        entry_widen(&machine->setting, &machine->registry.entries[i], before);
        forgetting_rebill(machine, i);
    }
}
