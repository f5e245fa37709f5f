#include "machine/questions/opposition.h"

#include "base/check.h"
#include "machine/state.h"

bool machine_would_count_ask(const struct machine *machine, uint32_t member, const struct question_id *id) {
    uint32_t index;
    if (machine->setting.rules < RULES_DISSENT ||
        !dissent_has_room(machine->dissent, member, id, machine->setting.now_us) ||
        !registry_find(&machine->registry, id, &index))
        return false;
    const struct question *question = machine->registry.entries[index].question;
    return question != NULL && entry_counts_dissent(question_parameters(question));
}

void opposition_on_ask(struct machine *machine, uint32_t member, const struct question_id *id) {
    if (machine_would_count_ask(machine, member, id))
        dissent_on_ask(machine->dissent, member, id, machine->setting.now_us);
}

void opposition_on_end(struct machine *machine, const struct question_entry *entry,
                       const struct record_belief *belief, const struct member_set *opposers) {
    if (!mode_is_trimmed(belief->mode)) return;
    for (uint32_t asker = 0; asker < machine_places(machine); asker++)
        if (asker == entry->asker || belief->about.subject.bytes > 0)
            dissent_on_end(machine->dissent, asker, &entry->id, opposers);
}

/* The evidence is gone, and the record has only the totals of the top against its rival, after weights. They may understate an opposition,
 * but never overstate one. */
void opposition_on_reveal(struct machine *machine, const struct question_entry *entry) {
    struct member_set opposers = {{0}};
    struct record_belief belief;
    struct promise promise;
    if (entry->opening == OPENING_ORDINARY) return;
    entry_belief(entry, &belief);
    const bool is_top = entry->opening == belief.top;
    if (!record_promise(&belief, &promise) || (is_top && belief.status == QUESTION_DECIDED)) return;
    const int64_t least = entry_opposing_total(belief.hypotheses_count);
    for (uint32_t m = 0; m < promise.places && (is_top || entry->opening == promise.rival); m++) {
        const int64_t total = promise.totals[m];
        if (total != PROMISE_SILENT && (is_top ? -total : total) >= least) member_set_add(&opposers, m);
    }
    dissent_amend(machine->dissent, entry->asker, &entry->id, &opposers);
}

void opposition_end_block(struct machine *machine, const struct machine_ports *ports) {
    const struct member_set raised = dissent_end_block(machine->dissent);
    for (uint32_t m = member_set_next(&raised, 0); m < MEMBERS_MAX; m = member_set_next(&raised, m + 1)) {
        const uint64_t ratio = (uint64_t)dissent_strikes(machine->dissent, m) * STANDING_ONE / DISSENT_ALARM;
        const struct record_suspicion suspicion = {.member = m,
                                                   .detector = DISSENT_DETECTOR,
                                                   .ratio = (uint32_t)num_min_u64(ratio, STANDING_RATIO_MAX),
                                                   .height = machine->setting.height};
        machine_append_alarm(machine, &suspicion, ports);
    }
}

const struct dissent *machine_dissent(const struct machine *machine) { return machine->dissent; }

uint32_t machine_base_weight(const struct machine *machine, uint32_t member) {
    CHECK(member < MEMBERS_MAX);
    return machine->setting.base_weights[member];
}

void machine_question_weights(const struct machine *machine, uint32_t owner, uint32_t ret_weights[MEMBERS_MAX]) {
    const struct setting *setting = &machine->setting;
    const struct dissent_question question = {owner, setting->context.heads, &setting->present};
    dissent_weigh(machine->dissent, question, setting->base_weights, MEMBERS_MAX, ret_weights);
}
