/* A member that starts from a snapshot must go on with an open spot check, so the snapshot has all of it (docs/clients/formats.md). */
#include "base/check.h"
#include "machine/state.h"

OUTLET_COVERS(struct checks, sizeof(struct jury_chain) + 80);
OUTLET_COVERS(struct open_check, sizeof(struct group_check) + 112 + MEMBERS_MAX * sizeof(struct hash));

static void checks_save_open(const struct machine *machine, const struct open_check *open, struct outlet *outlet) {
    const uint32_t places = machine_places(machine);
    if (machine->setting.rules >= RULES_STRICT_FINDING) outlet_put_flag(outlet, open->record.is_strict);
    if (machine->setting.rules >= RULES_WITHHOLDING) outlet_put_flag(outlet, open->record.withholds);
    outlet_put_u64(outlet, open->lapses_us);
    outlet_put_u64(outlet, open->turn_ends_us);
    for (uint32_t m = 0; m < places; m++) {
        outlet_put_flag(outlet, member_set_has(&open->gone, m));
        if (machine->setting.rules >= RULES_LASTING_CHECKS)
            outlet_put_flag(outlet, member_set_has(&open->abandoning, m));
        outlet_put_flag(outlet, member_set_has(&open->summed, m));
        if (member_set_has(&open->summed, m)) outlet_put_hash(outlet, &open->summaries[m]);
    }
}

static void checks_save_jury(const struct machine *machine, const struct topic_slot *topic, struct outlet *outlet) {
    const struct checks *checks = &topic->checks;
    const uint64_t counts[] = {checks->taken.number, checks->skipped, checks->left_out, checks->final_after,
                               checks->final_until};
    uint8_t bytes[CHECK_HISTORY_BYTES_MAX + GROUP_CHECK_BYTES_MAX];
    struct writer writer = writer_of(bytes, sizeof bytes);
    jury_chain_save(&checks->chain, outlet);
    outlet_put_hash(outlet, &checks->taken.hash);
    outlet_put_u64s(outlet, counts, sizeof counts / sizeof *counts);
    if (machine->setting.rules >= RULES_LASTING_CHECKS) outlet_put_u64(outlet, checks->waiting_us);
    check_history_put(&writer, &topic->shown.record.checks);
    if (topic_has_open_check(topic)) group_check_put(&writer, &topic->open.record);
    CHECK(writer_status(&writer) == STATUS_OK);
    outlet_put(outlet, bytes, writer.bytes);
    if (topic_has_open_check(topic)) checks_save_open(machine, &topic->open, outlet);
}

void checks_save(const struct machine *machine, struct outlet *outlet) {
    for (uint32_t slot = 0; slot < TOPICS_MAX && machine->setting.rules >= RULES_LATE_BALLOTS; slot++) {
        const struct topic_slot *topic = &machine->topics.slots[slot];
        if (!juries_have_caseload(machine, slot)) continue;
        boxes_save(&topic->boxes, outlet);
        if (topic_has_checkers(&topic->shown.record.terms)) checks_save_jury(machine, topic, outlet);
    }
}

static enum status checks_load_open(const struct machine *machine, struct open_check *open, struct reader *reader) {
    const uint32_t places = machine_places(machine);
    const struct group_check *check = &open->record;
    TRY(group_check_take(reader, &open->record));
    if (check->stage >= CHECK_FINAL || check->members[check->members_count - 1].place >= places)
        return STATUS_BAD_VALUE;
    if (machine->setting.rules >= RULES_STRICT_FINDING) TRY(reader_flag(reader, &open->record.is_strict));
    if (machine->setting.rules >= RULES_WITHHOLDING) TRY(reader_flag(reader, &open->record.withholds));
    TRY(reader_u64(reader, &open->lapses_us));
    TRY(reader_u64(reader, &open->turn_ends_us));
    for (uint32_t m = 0; m < places; m++) {
        bool is_gone, abandons = false, has_summed;
        TRY(reader_flag(reader, &is_gone));
        if (machine->setting.rules >= RULES_LASTING_CHECKS) TRY(reader_flag(reader, &abandons));
        TRY(reader_flag(reader, &has_summed));
        if (is_gone) (void)member_set_add(&open->gone, m);
        if (abandons) (void)member_set_add(&open->abandoning, m);
        if (has_summed) (void)member_set_add(&open->summed, m);
        if (has_summed) TRY(reader_hash(reader, &open->summaries[m]));
    }
    return STATUS_OK;
}

static enum status checks_load_jury(const struct machine *machine, struct topic_slot *topic, struct reader *reader) {
    struct checks *checks = &topic->checks;
    uint64_t *const counts[] = {&checks->taken.number, &checks->skipped, &checks->left_out, &checks->final_after,
                                &checks->final_until};
    TRY(jury_chain_load(&checks->chain, machine->log.count, reader));
    TRY(reader_hash(reader, &checks->taken.hash));
    for (size_t i = 0; i < sizeof counts / sizeof *counts; i++) TRY(reader_u64_to(reader, INT64_MAX, counts[i]));
    if (machine->setting.rules >= RULES_LASTING_CHECKS) TRY(reader_u64_to(reader, INT64_MAX, &checks->waiting_us));
    TRY(check_history_take(reader, &topic->shown.record.checks));
    if (topic->shown.record.checks.ended != checks->chain.count || checks->taken.number > topic->boxes.newest.number)
        return STATUS_BAD_VALUE;
    return topic_has_open_check(topic) ? checks_load_open(machine, &topic->open, reader) : STATUS_OK;
}

enum status checks_load(struct machine *machine, struct reader *reader) {
    for (uint32_t slot = 0; slot < TOPICS_MAX && machine->setting.rules >= RULES_LATE_BALLOTS; slot++) {
        struct topic_slot *topic = &machine->topics.slots[slot];
        if (!juries_have_caseload(machine, slot)) continue;
        TRY(boxes_load(machine, &topic->boxes, reader));
        if (topic_has_checkers(&topic->shown.record.terms)) TRY(checks_load_jury(machine, topic, reader));
    }
    return STATUS_OK;
}
