/* The move to rules 5: open questions that imports asked become subjects of TOPIC_THREATS. They keep their ids, their
 * numbers and their reports with their ages. A row is smaller than its question, so even a full group can move. */
#include "base/check.h"
#include "machine/state.h"

struct subjects_conversion {
    struct row_home home;
    struct row *row;
};

/* With two hypotheses, the first centred value is the ratio. */
static void subjects_convert_report(void *context, uint32_t member, const struct hash *observation, const int64_t *y,
                                    uint64_t told_us) {
    struct subjects_conversion *conversion = context;
    struct machine_report report = {.member = member, .told_us = told_us, .ratios = {y[0]}};
    memcpy(report.tag, observation->bytes, OBSERVATION_TAG_BYTES);
    conversion->row = row_tell(conversion->home, conversion->row, &report);
}

/* An id covers all of a question's terms. */
static bool subjects_was_imported(const struct machine *machine, const struct record_belief *belief) {
    struct question_id id;
    if (belief->about.subject.bytes == 0 || belief->about.lifetime_us == 0) return false;
    if (belief->mode != MODE_POOL || belief->hypotheses_count != 2) return false;
    subjects_id(machine, 0, belief->about.subject, &id);
    return question_id_equal(&id, &belief->question);
}

static void subjects_convert_entry(struct machine *machine, uint32_t index) {
    const struct question_entry *entry = &machine->registry.entries[index];
    struct row_extra extra = {.number = machine->registry.numbers[index], .verdict_leaf = entry->verdict};
    struct subjects_conversion conversion = {.home = subjects_home(machine)};
    struct record_belief belief;
    entry_belief(entry, &belief);
    if (!subjects_was_imported(machine, &belief)) return;
    conversion.row = row_create(conversion.home, &entry->id, 0, 2, belief.about.subject);
    question_each_report(entry->question, subjects_convert_report, &conversion);
    struct row *row = row_set_belief(conversion.home, conversion.row, &belief, &extra);
    row->flags |= ROW_KEPT;
    row_belief(row, subjects_topic_of_belief(machine, row), &belief, &extra);
    subjects_admit(machine, row, &belief, &extra);
    subjects_touch(machine, row);
}

static bool subjects_release_entry(void *context, uint32_t index) {
    struct machine *machine = context;
    if (subjects_find(machine, &machine->registry.entries[index].id) == NULL) return false;
    forgetting_release(machine, index);
    return true;
}

void subjects_convert(struct machine *machine) {
    if (machine->setting.rules < RULES_TOPICS || machine->topics.used != 0) return;
    topic_table_adopt_threats(&machine->topics, machine->setting.rules, machine->setting.height + 1);
    subjects_place_terms(machine);
    for (uint32_t i = 0; i < machine->registry.count; i++)
        if (machine->registry.entries[i].question != NULL) subjects_convert_entry(machine, i);
    trie_run_finish(machine->subjects.unhashed);
    if (machine->subjects.trie.count == 0) return;
    registry_sift(&machine->registry, subjects_release_entry, machine);
    families_relink(&machine->families, &machine->registry);
}
