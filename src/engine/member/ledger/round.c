#include "ledger/round.h"

#include "ledger/reach.h"

/* A view's worth, so that in a small group each table stays within one page. */
enum { ROWS_PER_PRUNE = 4 };

static enum status round_add_row(struct ledger *ledger, sqlite3_stmt *statement) {
    if (ledger->now.rows_until_prune > 0) ledger->now.rows_until_prune--;
    return database_run(statement);
}

/* A repeated vote of one kind and view must equal the first, so a conflicting one can never be sent. */
static enum status round_same_vote(struct ledger *ledger, const struct vote *vote) {
    sqlite3_stmt *statement = ledger->statements[STATEMENT_FIND_VOTE];
    database_bind_number(statement, 1, vote->epoch);
    database_bind_number(statement, 2, vote->view);
    database_bind_number(statement, 3, (uint64_t)vote->kind);
    TRY(ledger_row(ledger, STATEMENT_FIND_VOTE));
    struct hash block;
    enum status status = column_hash(statement, 0, &block);
    ledger_release(ledger);
    if (status != STATUS_OK) return status;
    return hash_equal(&block, &vote->block) ? STATUS_OK : STATUS_CONFLICT;
}

enum status round_keep_vote(struct ledger *ledger, const struct write *write) {
    const struct vote *vote = &write->vote;
    uint8_t bytes[VOTE_BYTES_MAX];
    struct writer writer = writer_of(bytes, sizeof bytes);
    vote_put(&writer, vote);
    TRY(writer_status(&writer));
    sqlite3_stmt *statement = ledger->statements[STATEMENT_ADD_VOTE];
    database_bind_number(statement, 1, vote->epoch);
    database_bind_number(statement, 2, vote->view);
    database_bind_number(statement, 3, (uint64_t)vote->kind);
    database_bind_hash(statement, 4, &vote->block);
    database_bind_bytes(statement, 5, writer_slice(&writer));
    TRY(round_add_row(ledger, statement));
    reach_vote(&ledger->now.reach, vote);
    return sqlite3_changes(ledger->database) == 1 ? STATUS_OK : round_same_vote(ledger, vote);
}

enum status round_keep_block(struct ledger *ledger, const struct write *write) {
    struct block block;
    struct hash found;
    TRY(block_read(write->pieces[0], &ledger->chain, &block, &found));
    if (block.view != write->block.view || !hash_equal(&found, &write->block.hash)) return STATUS_CONFLICT;
    sqlite3_stmt *statement = ledger->statements[STATEMENT_ADD_BLOCK];
    database_bind_hash(statement, 1, &write->block.hash);
    database_bind_number(statement, 2, block.epoch);
    database_bind_number(statement, 3, block.view);
    database_bind_bytes(statement, 4, write->pieces[0]);
    return round_add_row(ledger, statement);
}

static enum status round_read_certificate(const struct write *write, uint64_t *ret_epoch) {
    struct vote_certificate certificate;
    struct reader reader = reader_of(write->pieces[0]);
    TRY(vote_certificate_take(&reader, &certificate));
    if (certificate.view != write->certificate.view || certificate.kind != write->certificate.kind)
        return STATUS_CONFLICT;
    *ret_epoch = certificate.epoch;
    return STATUS_OK;
}

enum status round_keep_certificate(struct ledger *ledger, const struct write *write) {
    (void)ledger;
    uint64_t epoch;
    return round_read_certificate(write, &epoch);
}

static enum status round_add_if_certificate(void *context, const struct write *write) {
    struct ledger *ledger = context;
    if (write->kind != WRITE_CERTIFICATE) return STATUS_OK;
    uint64_t epoch, view = write->certificate.view;
    TRY(round_read_certificate(write, &epoch));
    if (round_is_obsolete(ledger, epoch, view)) return STATUS_OK;
    sqlite3_stmt *statement = ledger->statements[STATEMENT_ADD_CERTIFICATE];
    database_bind_number(statement, 1, epoch);
    database_bind_number(statement, 2, view);
    database_bind_number(statement, 3, (uint64_t)write->certificate.kind);
    database_bind_bytes(statement, 4, write->pieces[0]);
    return round_add_row(ledger, statement);
}

void round_executed(struct ledger *ledger, const struct block *block) {
    ledger->now.epoch = block->epoch;
    ledger->now.view = block->view;
    ledger_reach_executed(&ledger->now.reach, block->epoch, block->view);
}

bool round_is_obsolete(const struct ledger *ledger, uint64_t epoch, uint64_t view) {
    return epoch < ledger->now.epoch || (epoch == ledger->now.epoch && view <= ledger->now.view);
}

void round_bind_executed(const struct ledger *ledger, sqlite3_stmt *statement) {
    database_bind_number(statement, 1, ledger->now.epoch);
    database_bind_number(statement, 2, ledger->now.view);
}

enum status round_settle(struct ledger *ledger) {
    TRY(pending_each(&ledger->unfiled, round_add_if_certificate, ledger));
    return pending_each(&ledger->pending, round_add_if_certificate, ledger);
}

enum status round_prune(struct ledger *ledger) {
    static const enum statement PRUNES[] = {STATEMENT_PRUNE_VOTES, STATEMENT_PRUNE_CERTIFICATES,
                                            STATEMENT_PRUNE_BLOCKS};
    if (ledger->now.rows_until_prune > 0) return STATUS_OK;
    for (size_t i = 0; i < sizeof PRUNES / sizeof PRUNES[0]; i++) {
        round_bind_executed(ledger, ledger->statements[PRUNES[i]]);
        TRY(database_run(ledger->statements[PRUNES[i]]));
    }
    ledger->now.rows_until_prune = ROWS_PER_PRUNE;
    return STATUS_OK;
}
