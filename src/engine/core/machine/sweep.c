#include "machine/sweep.h"

#include "belief/huber.h"
#include "machine/state.h"

static void sweep_start_if(struct machine *machine, bool has_any) {
    struct state_sweep *sweep = &machine->sweep;
    memcpy(sweep->weights, machine->setting.context.weights, machine_places(machine) * sizeof *sweep->weights);
    if (machine->setting.rules >= RULES_STEPS && has_any && sweep->passes < 1u + sweep->has_begun)
        sweep->since_us[sweep->passes++] = machine->setting.now_us;
}

void sweep_start(struct machine *machine) {
    sweep_start_if(machine, machine->subjects.trie.count > 0 || machine->registry.count > 0);
}

/* By a sixteenth of a full weight, or to either end. */
static bool sweep_weight_moved(uint32_t before, uint32_t now) {
    uint32_t distance = before > now ? before - now : now - before;
    return distance >= HUBER_WEIGHT_ONE / 16 || (distance > 0 && (now == 0 || now == HUBER_WEIGHT_ONE));
}

/* From RULES_STRAYING on, a list goes only by who has weight, and a round is weighed again before it is sealed. So a station
 * that breaks and is mended sends no sweep through the lists. */
void sweep_watch_weights(struct machine *machine) {
    bool has_moved = false, concerns_rows = machine->setting.rules < RULES_STRAYING;
    for (uint32_t m = 0; m < machine_places(machine); m++) {
        uint32_t before = machine->sweep.weights[m], now = machine_weight(machine, m);
        has_moved |= sweep_weight_moved(before, now);
        concerns_rows |= (before == 0) != (now == 0);
    }
    if (has_moved)
        sweep_start_if(machine,
                       (concerns_rows && machine->subjects.trie.count > 0) || machine->registry.standing > 0);
}

/* A question that would come out the same keeps its record. */
static void sweep_question(struct machine *machine, uint32_t index) {
    const struct question_entry *entry = &machine->registry.entries[index];
    if (entry->question != NULL && entry_is_outdated(&machine->setting, entry))
        bitset_set(&machine->registry.touched, index);
    else
        forgetting_review(machine, index);
    machine->work++;
}

/* False at the end of the pass. */
static bool sweep_visit_next(struct machine *machine) {
    struct state_sweep *sweep = &machine->sweep;
    if (!sweep->has_begun || sweep->questions > machine->registry.count) sweep->questions = machine->registry.count;
    sweep->has_begun = true;
    if (sweep->questions > 0) {
        sweep_question(machine, --sweep->questions);
        return true;
    }
    struct trie_leaf *leaf = trie_next(&machine->subjects.trie, sweep->has_row ? &sweep->after : NULL);
    sweep->has_begun = sweep->has_row = leaf != NULL;
    if (leaf == NULL) return false;
    sweep->after = leaf->key;
    subjects_touch(machine, (struct row *)leaf);
    return true;
}

void sweep_step(struct machine *machine) {
    struct state_sweep *sweep = &machine->sweep;
    if (topic_table_take_revision(&machine->topics)) sweep_start(machine);
    for (uint64_t i = 0, step = subjects_step(machine); i < step && sweep->passes > 0; i++) {
        if (sweep_visit_next(machine)) continue;
        sweep->passes--;
        sweep->since_us[0] = sweep->since_us[1];
    }
}

uint64_t sweep_settled_us(const struct machine *machine) {
    uint64_t due_us = num_min_u64(machine->subjects.due_us, due_next_us(&machine->registry.due));
    if (machine->sweep.passes > 0) due_us = num_min_u64(due_us, machine->sweep.since_us[0]);
    return num_min_u64(machine->setting.now_us, due_us - (due_us > 0));
}

OUTLET_COVERS(struct state_sweep, 72 + 4 * MEMBERS_MAX);

void sweep_save(const struct state_sweep *sweep, uint32_t members, struct outlet *outlet) {
    outlet_put_u32s(outlet, sweep->weights, members);
    outlet_put_u32(outlet, sweep->passes);
    outlet_put_u64s(outlet, sweep->since_us, sweep->passes);
    outlet_put_flag(outlet, sweep->has_begun);
    if (!sweep->has_begun) return;
    outlet_put_u32(outlet, sweep->questions);
    outlet_put_flag(outlet, sweep->has_row);
    if (sweep->has_row) outlet_put_hash(outlet, &sweep->after);
}

enum status sweep_load(struct state_sweep *sweep, uint32_t members, uint64_t now_us, struct reader *reader) {
    for (uint32_t m = 0; m < members; m++) TRY(reader_u32(reader, &sweep->weights[m]));
    TRY(reader_u32_to(reader, 2, &sweep->passes));
    TRY(reader_u64s(reader, now_us, sweep->since_us, sweep->passes));
    TRY(reader_flag(reader, &sweep->has_begun));
    if (!sweep->has_begun) return STATUS_OK;
    if (sweep->passes == 0) return STATUS_BAD_VALUE;
    TRY(reader_u32_to(reader, QUESTIONS_MAX, &sweep->questions));
    TRY(reader_flag(reader, &sweep->has_row));
    return sweep->has_row ? reader_hash(reader, &sweep->after) : STATUS_OK;
}
