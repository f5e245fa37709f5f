#include "machine/juries/docket_log.h"

#include "base/check.h"
#include "base/planted_bug.h"
#include "machine/state.h"
#include "wire/juries/roll_call.h"

_Static_assert((int)DOCKET_ENTRY_BYTES_MAX + TRACK_RECORD_BYTES_MAX <= (int)LATER_BYTES_MAX, "both are later fields");

static void docket_log_name_jurors(struct machine *machine) {
    const struct roster *roster = &machine->membership.roster;
    struct roll_seal *seal = &machine->jurors;
    uint8_t text[ROLL_JURORS_BYTES_MAX];
    struct writer jurors = writer_of(text, sizeof text);
    member_set_clear(&seal->guilty);
    for (uint32_t m = 0; m < roster->members; m++)
        if (members_is_guilty(machine, m)) (void)member_set_add(&seal->guilty, m);
    roll_put_jurors(&jurors, roster, &seal->guilty);
    sha256_of(writer_slice(&jurors), &seal->jurors);
    machine->jurors_height = machine->setting.height;
}

static void docket_log_call_roll(struct machine *machine, struct docket *docket, const struct docket_entry *entry,
                                 struct writer *later) {
    if (machine->jurors_height != machine->setting.height) docket_log_name_jurors(machine);
    machine->jurors.before = docket->called;
    roll_seal_put(later, &machine->jurors);
    docket->called = roll_hash_after(&machine->jurors, entry);
}

uint64_t docket_log_append(struct machine *machine, struct topic_slot *topic, struct docket_entry *entry,
                           struct record_belief *verdict, const struct machine_ports *ports) {
    struct docket *docket = &topic->docket;
    const bool has_call = machine->setting.rules >= RULES_BALLOTS;
    uint8_t bytes[LATER_BYTES_MAX];
    struct writer writer = writer_of(bytes, sizeof bytes);
    entry->before = docket->sealed;
    entry->decided = docket->decided;
    entry->previous_leaf = docket_leaf(docket, docket->sealed.number);
    entry->skip_leaf = docket_leaf(docket, docket_skip(docket->sealed.number + 1));
    docket_entry_put(&writer, entry);
    if (record_belief_is_tracked(verdict))
        track_record_put(&writer, &topic->shown.record.terms.track, &topic->tracked.track.record);
    else if (has_call)
        docket_log_call_roll(machine, docket, entry, &writer);
    CHECK(writer_status(&writer) == STATUS_OK);
    verdict->later = (struct later_fields){has_call ? 2 : 1, writer_slice(&writer)};
    uint64_t leaf = machine_append_verdict(machine, verdict, ports);
    verdict->later = (struct later_fields){0};
    if (PLANTED_BUG(DOCKET_SKIPS_UNDECIDED) && verdict->status != QUESTION_DECIDED) return leaf;
    docket->sealed = docket_position_after(entry, verdict);
    docket->leaves[docket_leaves_count(docket->sealed.number) - 1] = leaf;
    return leaf;
}

OUTLET_COVERS(struct docket, 80 + 8 * 64 + sizeof(struct attendance));

void docket_log_save(const struct machine *machine, const struct docket *docket, struct outlet *outlet) {
    outlet_put_u64(outlet, docket->sealed.number);
    outlet_put_hash(outlet, &docket->sealed.hash);
    outlet_put_u64(outlet, docket->decided);
    if (machine->setting.rules >= RULES_BALLOTS) outlet_put_hash(outlet, &docket->called);
    outlet_put_u64s(outlet, docket->leaves, docket_leaves_count(docket->sealed.number));
}

enum status docket_log_load(const struct machine *machine, struct docket *docket, struct reader *reader) {
    TRY(reader_u64_to(reader, INT64_MAX, &docket->sealed.number));
    TRY(reader_hash(reader, &docket->sealed.hash));
    TRY(reader_u64_to(reader, docket->sealed.number, &docket->decided));
    if (machine->setting.rules >= RULES_BALLOTS) TRY(reader_hash(reader, &docket->called));
    TRY(reader_u64s(reader, machine->log.count, docket->leaves, docket_leaves_count(docket->sealed.number)));
    return STATUS_OK;
}
