/* Topics and subjects in a snapshot (docs/clients/formats.md). Ids, lists and hashes are derived, and are computed again. */
#include "machine/state.h"
#include "wire/field.h"
#include "wire/juries/round.h"

OUTLET_COVERS(struct subjects, 3 * sizeof(struct trie) + 96 + sizeof(struct sealed_ids) + sizeof(struct waiting) +
                                   TOPICS_MAX * sizeof(struct cover_tree));

size_t subjects_saved_bytes(const struct row *row) { return 1 + 2 + row->subject_bytes + row_saved_bytes(row); }

void subjects_save_row(const struct row *row, struct outlet *outlet) {
    outlet_put_u8(outlet, row->topic);
    outlet_put_u16(outlet, row->subject_bytes);
    outlet_put(outlet, row->data, row->subject_bytes);
    row_save(row, outlet);
}

void subjects_save(const struct machine *machine, struct outlet *outlet) {
    if (machine->setting.rules < RULES_TOPICS) return;
    outlet_put_u64(outlet, machine->registry.next_number);
    outlet_put_u64s(outlet, machine->registry.numbers, machine->registry.count);
    topic_table_save(&machine->topics, outlet);
    juries_save(machine, outlet);
    checks_save(machine, outlet);
    for (uint32_t kind = 0; kind < 2 && machine->setting.rules >= RULES_ONE_VERDICT; kind++)
        tombstones_save(&machine->tombstones[kind], outlet);
    if (machine->setting.rules >= RULES_DOCKETS) sealed_ids_save(&machine->subjects.sealed, outlet);
    tracks_save(machine, outlet);
    sweep_save(&machine->sweep, machine_places(machine), outlet);
    extents_save(&machine->extents, outlet);
}

static enum status subjects_load_numbers(struct registry *registry, struct reader *reader) {
    TRY(reader_u64_to(reader, INT64_MAX, &registry->next_number));
    if (registry->next_number < registry->count) return STATUS_BAD_VALUE;
    return reader_u64s(reader, registry->next_number - 1, registry->numbers, registry->count);
}

static enum status subjects_admit_loaded(struct machine *machine, struct row *row) {
    struct record_belief belief;
    struct row_extra extra;
    row_belief(row, subjects_topic_of_belief(machine, row), &belief, &extra);
    if (belief.height > machine->setting.height || extra.verdict_leaf >= machine->log.count) return STATUS_BAD_VALUE;
    if ((row->reports == 0) != (extra.kept_until_us > 0)) return STATUS_BAD_VALUE;
    if (extra.number >= machine->registry.next_number) return STATUS_BAD_VALUE;
    struct waiting_question twin;
    if (machine_find_waiting(machine, &belief.question, &twin)) return STATUS_DUPLICATE;
    if (record_belief_is_round(&belief))
        TRY(rounds_check_loaded(&subjects_topic(machine, row)->terms, row, &belief, &extra));
    subjects_admit(machine, row, &belief, &extra);
    return STATUS_OK;
}

enum status subjects_load_row(struct machine *machine, struct reader *reader) {
    const struct setting *setting = &machine->setting;
    uint64_t charged_max = accounts_ceiling(machine->accounts.budget_most);
    struct question_id id;
    struct slice subject, name;
    uint64_t index, start_us;
    uint16_t subject_bytes;
    uint8_t topic;
    TRY(reader_u8(reader, &topic));
    TRY(reader_u16(reader, &subject_bytes));
    TRY(reader_take(reader, subject_bytes, &subject));
    if (!topic_table_has(&machine->topics, topic) || !field_text_valid(subject, SUBJECT_BYTES_MAX))
        return STATUS_BAD_VALUE;
    if (machine->subjects.touched_count == machine->subjects.capacity) return STATUS_STATE_FULL;
    subjects_id(machine, topic, subject, &id);
    if (machine_find_question(machine, &id, &index) == STATUS_OK) return STATUS_DUPLICATE;
    const struct topic_terms *terms = &machine->topics.slots[topic].shown.record.terms;
    if (topic_is_series(terms)) TRY(round_subject_read(&terms->series, subject, &name, &start_us));
    if (terms->track.period.length_s > 0) TRY(period_subject_read(terms->track.period, subject, &name, &start_us));
    struct row_home home = subjects_home(machine);
    if (topic_has_cases(terms)) home.covers = NULL;
    struct row *row = row_create(home, &id, topic, subjects_words(terms), subject);
    row_take_kind(row, terms);
    if (setting->charged > charged_max) return STATUS_STATE_FULL;
    TRY(row_load(subjects_home(machine), &row, terms, machine_roster(machine), setting->now_us,
                 charged_max - setting->charged, reader));
    TRY(subjects_admit_loaded(machine, row));
    /* Each row is loaded as if it were the only one, and waits here until the trie is built from all of them. */
    machine->subjects.touched[machine->subjects.touched_count++] = trie_pending_of(&row->leaf);
    machine->subjects.trie = (struct trie){.count = 0};
    return STATUS_OK;
}

static enum status subjects_load_rows(struct machine *machine, struct reader *reader, struct reader *pages) {
    struct subjects *subjects = &machine->subjects;
    enum status status = extents_load(machine, reader, pages);
    size_t count = (size_t)subjects->touched_count;
    subjects->touched_count = 0;
    TRY(status);
    return trie_build(&subjects->trie, &machine->pool, subjects->touched, count) ? STATUS_OK : STATUS_DUPLICATE;
}

enum status subjects_load(struct machine *machine, struct reader *reader, struct reader *pages) {
    if (machine->setting.rules < RULES_TOPICS) return machine->topics.used == 0 ? STATUS_OK : STATUS_CONFLICT;
    TRY(subjects_load_numbers(&machine->registry, reader));
    TRY(topic_table_load(&machine->topics, &machine->setting, machine_roster(machine), reader));
    TRY(juries_load(machine, reader));
    TRY(checks_load(machine, reader));
    for (uint32_t kind = 0; kind < 2 && machine->setting.rules >= RULES_ONE_VERDICT; kind++)
        TRY(tombstones_load(&machine->tombstones[kind], reader));
    if (machine->setting.rules >= RULES_DOCKETS) TRY(sealed_ids_load(&machine->subjects.sealed, reader, pages));
    TRY(tracks_load(machine, reader, pages));
    TRY(sweep_load(&machine->sweep, machine_places(machine), machine->setting.now_us, reader));
    TRY(subjects_load_rows(machine, reader, pages));
    subjects_place_terms(machine);
    subjects_seal(machine);
    return STATUS_OK;
}
