#include "machine/docket_log.h"

#include "base/check.h"
#include "base/planted_bug.h"
#include "machine/state.h"

uint64_t docket_log_append(struct machine *machine, struct docket *docket, struct docket_entry *entry,
                           struct record_belief *verdict, const struct machine_ports *ports) {
    uint8_t bytes[DOCKET_ENTRY_BYTES_MAX];
    struct writer writer = writer_of(bytes, sizeof bytes);
    entry->before = docket->sealed;
    entry->decided = docket->decided;
    entry->previous_leaf = docket_leaf(docket, docket->sealed.number);
    entry->skip_leaf = docket_leaf(docket, docket_skip(docket->sealed.number + 1));
    docket_entry_put(&writer, entry);
    CHECK(writer_status(&writer) == STATUS_OK);
    verdict->later = (struct later_fields){1, writer_slice(&writer)};
    uint64_t leaf = machine_append_verdict(machine, verdict, ports);
    verdict->later = (struct later_fields){0};
    if (PLANTED_BUG(DOCKET_SKIPS_UNDECIDED) && verdict->status != QUESTION_DECIDED) return leaf;
    docket->sealed = docket_position_after(entry, verdict);
    docket->leaves[docket_leaves_count(docket->sealed.number) - 1] = leaf;
    return leaf;
}

OUTLET_COVERS(struct docket, 48 + 8 * 64);

void docket_log_save(const struct docket *docket, struct outlet *outlet) {
    outlet_put_u64(outlet, docket->sealed.number);
    outlet_put_hash(outlet, &docket->sealed.hash);
    outlet_put_u64(outlet, docket->decided);
    outlet_put_u64s(outlet, docket->leaves, docket_leaves_count(docket->sealed.number));
}

enum status docket_log_load(const struct machine *machine, struct docket *docket, struct reader *reader) {
    TRY(reader_u64_to(reader, INT64_MAX, &docket->sealed.number));
    TRY(reader_hash(reader, &docket->sealed.hash));
    TRY(reader_u64_to(reader, docket->sealed.number, &docket->decided));
    TRY(reader_u64s(reader, machine->log.count, docket->leaves, docket_leaves_count(docket->sealed.number)));
    return STATUS_OK;
}
