#include "ledger/begin.h"

#include <stdlib.h>

#include "base/check.h"
#include "wire/certificate.h"

/* Leaf 0, where `credimus log --check` finds the keys. */
static void put_genesis(const struct replica_storage *storage, const struct genesis *genesis) {
    uint8_t bytes[GENESIS_BYTES_MAX];
    struct writer writer = writer_of(bytes, sizeof bytes);
    struct hash leaf;
    genesis_put(&writer, genesis);
    CHECK(writer_status(&writer) == STATUS_OK);
    merkle_leaf(writer_slice(&writer), &leaf);
    storage->persist_leaf(storage->context, 0, writer_slice(&writer), &leaf);
}

static void put_seed(struct ledger *ledger, const struct ledger_beginning *beginning) {
    const struct machine *machine = beginning->machine;
    struct ledger_seed seed = {
        .record = beginning->record, .before = *machine_log_before(machine), .time_us = machine_time_us(machine)};
    uint64_t index, view;
    enum status status = machine_state_record(machine, &seed.state, &index);
    CHECK(status == STATUS_OK && index == seed.before.count); /* every height but 0 has one */
    machine_checkpoint(machine, &seed.checkpoint);
    machine_block(machine, &seed.block, &view);
    ledger_seed(ledger, &seed);
}

static void begin_put_page(struct ledger *ledger, uint64_t height, struct slice page) {
    struct hash leaf;
    merkle_leaf(page, &leaf);
    (void)ledger_persist_page(ledger, height, &leaf, page);
    ledger_persist_shared(ledger, &leaf);
}

/* Later snapshots will refer to the pages, which come last. */
static enum status put_chunks(struct ledger *ledger, const struct ledger_beginning *beginning) {
    const struct slice bytes = beginning->bytes;
    uint64_t first_page = snapshot_chunks(bytes.bytes) - machine_snapshot_pages(beginning->machine);
    for (uint64_t i = 0; i < snapshot_chunks(bytes.bytes); i++) {
        struct slice chunk = slice_of(bytes.data + i * SNAPSHOT_CHUNK_BYTES, snapshot_chunk_bytes(bytes.bytes, i));
        if (i < first_page)
            ledger_persist_snapshot_chunk(ledger, chunk);
        else
            begin_put_page(ledger, beginning->record.height, chunk);
        if (beginning->step != NULL && !beginning->step(beginning->context, chunk.bytes)) return STATUS_UNAVAILABLE;
    }
    return STATUS_OK;
}

/* Stores the handovers of epochs that ended before the snapshot, which this member's certificates need. It will see
 * later ones itself. */
static enum status put_handovers(const struct replica_storage *storage, const struct ledger_beginning *beginning,
                                 uint8_t *scratch, size_t scratch_bytes) {
    uint64_t epoch = machine_roster(beginning->machine)->epoch;
    if (epoch == 0) return STATUS_OK;
    struct certificate *certificate = calloc(1, sizeof *certificate);
    CHECK(certificate != NULL);
    enum status status = certificate_read(beginning->certificate, scratch, scratch_bytes, certificate);
    struct slice rest = certificate->handovers, handover, none;
    for (uint64_t i = 0; status == STATUS_OK && i < epoch; i++) {
        if (i >= certificate->first_epoch)
            status = rest.bytes > 0 ? certificate_next_handover(certificate, &rest, &handover) : STATUS_WRONG_EPOCH;
        else
            status = beginning->earlier != NULL ? ledger_read_epoch(beginning->earlier, i, 0, &handover, &none)
                                                : STATUS_WRONG_EPOCH;
        if (status == STATUS_OK) storage->persist_epoch(storage->context, i, 0, handover, slice_of(NULL, 0));
    }
    free(certificate);
    return status;
}

enum status ledger_begin(struct ledger *ledger, const struct ledger_beginning *beginning, uint8_t *scratch,
                         size_t scratch_bytes) {
    const struct replica_storage storage = ledger_storage(ledger);
    put_seed(ledger, beginning);
    put_genesis(&storage, machine_genesis(beginning->machine));
    TRY(put_chunks(ledger, beginning));
    return put_handovers(&storage, beginning, scratch, scratch_bytes);
}
