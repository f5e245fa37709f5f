/* Replays stored state for a restarting replica, in the order of ledger/visitor.h. Each table has a query and a row
 * callback. The visit owns its statements and buffer, so the visitor may read the same ledger meanwhile. */
#include "crypto/sha256.h"
#include "ledger/database.h"
#include "ledger/ledger.h"
#include "ledger/round.h"
#include "wire/header.h"

#include <stdlib.h>

struct visit {
    struct ledger *ledger;
    const struct ledger_visitor *visitor;
    struct ledger_buffer contents;
    uint64_t height; /* expected next */
};

/* Passes the current row to the visitor. */
typedef enum status visit_row(struct visit *visit, sqlite3_stmt *statement);

/* A query takes no parameter, or `from`, or the executed epoch and view. */
static enum status visit_rows(struct visit *visit, const char *text, uint64_t from, visit_row *row) {
    sqlite3 *database = visit->ledger->database;
    sqlite3_stmt *statement = NULL;
    TRY(database_status(database, sqlite3_prepare_v2(database, text, -1, &statement, NULL)));
    if (sqlite3_bind_parameter_count(statement) == 1) database_bind_number(statement, 1, from);
    if (sqlite3_bind_parameter_count(statement) == 2) round_bind_executed(visit->ledger, statement);
    enum status status;
    while ((status = database_row(statement)) == STATUS_OK) {
        status = row(visit, statement);
        if (status != STATUS_OK) break;
    }
    bool at_end = status == STATUS_NOT_FOUND && sqlite3_stmt_busy(statement) == 0;
    (void)sqlite3_finalize(statement);
    return at_end ? STATUS_OK : status;
}

/* If only the hash is damaged, a read repairs it. */
static enum status visit_check_block(struct ledger *ledger, uint64_t height, sqlite3_stmt *statement) {
    struct slice bytes = column_bytes(statement, 6), block, finalization;
    struct hash kept, found;
    sha256_of(bytes, &found);
    if (column_hash(statement, 8, &kept) == STATUS_OK && hash_equal(&kept, &found)) return STATUS_OK;
    enum status status = ledger_read_height(ledger, height, &block, &finalization);
    ledger_release(ledger);
    return status;
}

static enum status visit_height(struct visit *visit, sqlite3_stmt *statement) {
    struct checkpoint checkpoint;
    TRY(column_checkpoint(statement, 0, &checkpoint));
    if (checkpoint.height != visit->height) return STATUS_CORRUPT;
    TRY(damage_settle_root(visit->ledger, &checkpoint));
    TRY(visit_check_block(visit->ledger, checkpoint.height, statement));
    visit->height += 1;
    return visit->visitor->height(visit->visitor->context, checkpoint.height, column_bytes(statement, 6),
                                  column_bytes(statement, 7), &checkpoint);
}

/* Peers resend a damaged batch if it is needed. But if it is ours, nobody else may have it. */
static enum status visit_drop_batch(struct ledger *ledger, uint64_t id, const struct damage *damage) {
    damage_drop(ledger, id, damage);
    if (damage->member == ledger->member) ledger_raise_doubt(ledger, "a batch of its own is damaged");
    return STATUS_OK;
}

/* The stored hash, the stored prefix and the header's computed hash are compared: two of the three must agree. */
static enum status visit_batch(struct visit *visit, sqlite3_stmt *statement) {
    struct ledger *ledger = visit->ledger;
    uint64_t id = column_number(statement, 0);
    struct damage damage = {
        .kind = DAMAGE_BATCH, .member = (uint32_t)column_number(statement, 5), .number = column_number(statement, 6)};
    struct slice bytes = column_bytes(statement, 1), body = column_bytes(statement, 2), contents;
    struct header header;
    struct hash kept;
    enum status status = ledger_contents(ledger, id, &visit->contents, &contents);
    if (status != STATUS_OK && status != STATUS_CORRUPT) return status;
    bool is_whole = status == STATUS_OK && header_read(bytes, &ledger->chain, &header, &damage.hash) == STATUS_OK &&
                    batch_is_whole(ledger, &damage.hash, bytes, body, contents);
    bool is_same = column_hash(statement, 3, &kept) == STATUS_OK && hash_equal(&kept, &damage.hash);
    if (!is_whole || (!is_same && database_prefix(&damage.hash) != column_number(statement, 4)))
        return visit_drop_batch(ledger, id, &damage);
    if (!is_same) damage_mend_hash(ledger, id, &damage);
    return visit->visitor->batch(visit->visitor->context, bytes, body, contents);
}

static enum status visit_waiting_row(struct visit *visit, sqlite3_stmt *statement) {
    struct hash hash;
    TRY(column_hash(statement, 1, &hash));
    return visit->visitor->waiting(visit->visitor->context, column_number(statement, 0), &hash,
                                   column_bytes(statement, 2), column_bytes(statement, 3));
}

static enum status visit_block(struct visit *visit, sqlite3_stmt *statement) {
    struct hash hash;
    TRY(column_hash(statement, 0, &hash));
    return visit->visitor->block(visit->visitor->context, &hash, column_bytes(statement, 1));
}

static enum status visit_certificate(struct visit *visit, sqlite3_stmt *statement) {
    return visit->visitor->certificate(visit->visitor->context, column_bytes(statement, 0));
}

/* Obsolete votes and those of old epochs are skipped unverified, so neither the bytes nor the columns decide that alone. */
static enum status visit_vote_row(struct visit *visit, sqlite3_stmt *statement) {
    struct reader reader = reader_of(column_bytes(statement, 0));
    struct vote vote;
    if (vote_take(&reader, &vote) != STATUS_OK || reader_end(&reader) != STATUS_OK ||
        vote.epoch != column_number(statement, 1)) {
        ledger_raise_doubt(visit->ledger, "an own vote is damaged");
        return STATUS_OK;
    }
    if (vote.view == column_number(statement, 2) && round_is_obsolete(visit->ledger, vote.epoch, vote.view))
        return STATUS_OK;
    return visit->visitor->vote(visit->visitor->context, &vote);
}

static enum status visit_proof(struct visit *visit, sqlite3_stmt *statement) {
    return visit->visitor->proof(visit->visitor->context, column_bytes(statement, 0));
}

static enum status visit_certified_row(struct ledger *ledger, const struct ledger_visitor *visitor) {
    struct checkpoint checkpoint;
    struct checkpoint_signature signatures[MEMBERS_MAX];
    uint32_t count;
    enum status status = ledger_read_certified(ledger, &checkpoint, signatures, &count);
    if (status != STATUS_OK) return status == STATUS_NOT_FOUND ? STATUS_OK : status;
    return visitor->certified(visitor->context, &checkpoint, signatures, count);
}

enum status ledger_visit_heights(struct ledger *ledger, uint64_t from, const struct ledger_visitor *visitor) {
    ledger_release(ledger);
    struct visit visit = {.ledger = ledger, .visitor = visitor, .height = from > 0 ? from : 1};
    return visitor->height != NULL ? visit_rows(&visit, VISIT_HEIGHTS, visit.height, visit_height) : STATUS_OK;
}

enum status ledger_visit(struct ledger *ledger, const struct ledger_visitor *visitor) {
    return ledger_visit_from(ledger, 1, visitor);
}

enum status ledger_visit_from(struct ledger *ledger, uint64_t from, const struct ledger_visitor *visitor) {
    TRY(ledger_visit_heights(ledger, from, visitor));
    struct visit visit = {.ledger = ledger, .visitor = visitor};
    enum status status = STATUS_OK;
    if (visitor->batch != NULL) status = visit_rows(&visit, VISIT_BATCHES, 0, visit_batch);
    free(visit.contents.data);
    if (status != STATUS_OK) return status;
    if (visitor->waiting != NULL && ledger->now.version >= SCHEMA_VERSION_WAITING)
        TRY(visit_rows(&visit, VISIT_WAITING, 0, visit_waiting_row));
    if (ledger->failure == STATUS_OK) TRY(round_settle(ledger));
    if (visitor->block != NULL) TRY(visit_rows(&visit, VISIT_BLOCKS, 0, visit_block));
    if (visitor->certificate != NULL) TRY(visit_rows(&visit, VISIT_CERTIFICATES, 0, visit_certificate));
    if (visitor->vote != NULL) TRY(visit_rows(&visit, VISIT_VOTES, 0, visit_vote_row));
    if (visitor->certified != NULL) TRY(visit_certified_row(ledger, visitor));
    return visitor->proof != NULL ? visit_rows(&visit, VISIT_PROOFS, 0, visit_proof) : STATUS_OK;
}

/* Unreadable notes are lost. */
void ledger_each_note(struct ledger *ledger, void (*note)(void *context, uint32_t number, struct slice bytes),
                      void *context) {
    sqlite3_stmt *statement = NULL;
    ledger_release(ledger);
    if (sqlite3_prepare_v2(ledger->database, VISIT_NOTES, -1, &statement, NULL) != SQLITE_OK) return;
    while (database_row(statement) == STATUS_OK)
        note(context, (uint32_t)column_number(statement, 0), column_bytes(statement, 1));
    (void)sqlite3_finalize(statement);
}
