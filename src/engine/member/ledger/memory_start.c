/* Restores a replica from a memory ledger, the way node/restore.c does from SQLite. */
#include <stdlib.h>

#include "base/check.h"
#include "ledger/journal.h"
#include "ledger/restorer.h"
#include "ledger/snapshot.h"

static struct slice memory_start_join_chunks(const struct memory_ledger *ledger, const struct journal_entry *snapshot,
                                             uint8_t *memory) {
    struct writer writer = writer_of(memory, snapshot->member);
    for (const struct journal_entry *chunk = snapshot; writer.bytes < snapshot->member;) {
        chunk = journal_next_chunk(ledger, chunk);
        CHECK(chunk != NULL);
        writer_put(&writer, chunk->blobs[0]->data, chunk->blobs[0]->bytes);
    }
    CHECK(writer_status(&writer) == STATUS_OK);
    return writer_slice(&writer);
}

static enum status memory_start_load_snapshot(struct memory_ledger *ledger, struct replica *replica,
                                              const struct record_snapshot *record) {
    struct slice block, finalization;
    TRY(memory_ledger_read_height(ledger, record->height, &block, &finalization));
    uint8_t *memory = malloc(record->bytes);
    CHECK(memory != NULL);
    struct slice bytes = memory_start_join_chunks(ledger, journal_snapshot(ledger, record->height), memory);
    enum status status = replica_restore_snapshot(replica, bytes, record, finalization);
    free(memory);
    if (status == STATUS_OK) replica_restore_past(replica);
    return status;
}

enum status memory_ledger_start(struct memory_ledger *ledger, struct replica *replica, uint64_t *ret_height) {
    const struct replica_storage storage = memory_ledger_storage(ledger);
    const struct ledger_visitor visitor = ledger_restorer(replica);
    struct record_snapshot record = {.height = 0};
    enum status status = STATUS_NOT_FOUND;
    if (ledger->state.has_certified) {
        uint64_t certified = ledger->journal[ledger->state.certified].checkpoint.height;
        status = snapshot_to_start(&storage, &ledger->chain, certified, &record);
    }
    if (status == STATUS_OK) TRY(memory_start_load_snapshot(ledger, replica, &record));
    *ret_height = status == STATUS_OK ? record.height : 0;
    return memory_ledger_visit_from(ledger, *ret_height + 1, &visitor);
}

static void memory_start_add_leaf(struct memory_ledger *ledger, struct slice bytes) {
    struct journal_entry entry = {.kind = ENTRY_LEAF, .blobs = {journal_blob(bytes)}};
    merkle_leaf(bytes, &entry.hash);
    journal_append(ledger, entry);
}

struct memory_ledger *memory_ledger_succeed(struct memory_ledger *earlier, const struct machine *founded) {
    struct memory_ledger *ledger = memory_ledger_open(machine_chain(founded));
    uint8_t genesis[GENESIS_BYTES_MAX];
    struct writer writer = writer_of(genesis, sizeof genesis);
    struct slice leaf;
    uint64_t last;
    for (uint64_t i = 0; memory_ledger_read_leaf(earlier, i, &leaf) == STATUS_OK; i++)
        memory_start_add_leaf(ledger, leaf);
    genesis_put(&writer, machine_genesis(founded));
    memory_start_add_leaf(ledger, writer_slice(&writer));
    MUST(machine_state_record(founded, &leaf, &last));
    CHECK(last == memory_ledger_leaves(ledger));
    memory_start_add_leaf(ledger, leaf);
    journal_append(ledger, (struct journal_entry){.kind = ENTRY_FOUNDING, .number = machine_height(founded)});
    MUST(memory_ledger_commit(ledger));
    return ledger;
}
