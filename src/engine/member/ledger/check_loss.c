/* The signs of loss (ledger/loss.h) in a ledger that is only read. Its redo log can't be applied, so its records are only followed. */
#include "ledger/checking.h"
#include "ledger/database.h"
#include "ledger/mend.h"
#include "ledger/reach.h"
#include "wire/block.h"

struct check_reach {
    const struct checking *checking;
    struct ledger_reach reach;
    bool has_block; /* of the newest height; one that came with a snapshot has none */
};

static void check_reach_height(struct check_reach *found, uint64_t height, struct slice bytes) {
    struct block block;
    struct hash hash;
    if (height <= found->reach.height) return;
    found->reach.height = height;
    found->has_block = block_read(bytes, &found->checking->chain, &block, &hash) == STATUS_OK;
    if (found->has_block) ledger_reach_executed(&found->reach, block.epoch, block.view);
}

static enum status check_reach_write(void *context, const struct write *write) {
    struct check_reach *found = context;
    if (write->kind == WRITE_BATCH && write->batch.member == found->checking->member)
        reach_batch(&found->reach, write->batch.seq);
    if (write->kind == WRITE_VOTE) reach_vote(&found->reach, &write->vote);
    if (write->kind == WRITE_HEIGHT) check_reach_height(found, write->height.height, write->pieces[0]);
    return STATUS_OK;
}

static enum status check_reach_tables(struct check_reach *found) {
    static const char NEWEST[] = "SELECT height, block FROM height ORDER BY height DESC LIMIT 1";
    sqlite3 *database = found->checking->database;
    sqlite3_stmt *statement = NULL;
    TRY(reach_read_own(database, found->checking->member, &found->reach));
    enum status status = database_status(database, sqlite3_prepare_v2(database, NEWEST, -1, &statement, NULL));
    if (status == STATUS_OK) status = database_row(statement);
    if (status == STATUS_OK) check_reach_height(found, column_number(statement, 0), column_bytes(statement, 1));
    (void)sqlite3_finalize(statement);
    return status == STATUS_NOT_FOUND ? STATUS_OK : status;
}

/* A start takes some things from the state, which is not built here: the view of a snapshot, an epoch that has no block yet, the base of
 * a lane's new life, and the member's last batch once all its batches are pruned. For those, the witness is believed. */
static enum status check_reach_of_state(struct check_reach *found, const struct ledger_reach *known) {
    static const char CUT[] =
        "SELECT EXISTS (SELECT 1 FROM meta WHERE key = 'base' AND value > 1) OR "
        "coalesce((SELECT height > 1 OR length(block) = 0 FROM height ORDER BY height LIMIT 1), 0)";
    uint64_t lacks_history = 0;
    TRY(database_number(found->checking->database, CUT, &lacks_history));
    if (found->reach.height > 0 && (!found->has_block || known->epoch > found->reach.epoch))
        ledger_reach_executed(&found->reach, known->epoch, known->view);
    const bool is_new_life = seq_is_base(known->seq) && known->seq > found->reach.seq + 1;
    if (is_new_life || (lacks_history != 0 && found->reach.seq == 0)) reach_batch(&found->reach, known->seq);
    return STATUS_OK;
}

static enum status check_redo_log(struct checking *checking, struct loss_signs *signs, struct pending *writes) {
    struct redo redo;
    bool is_lagging;
    TRY(redo_init(&redo, sqlite3_db_filename(checking->database, "main")));
    TRY(database_is_lagging(checking->database, &is_lagging));
    TRY(database_filing(checking->database, &redo.filing));
    const enum status read = redo_read(&redo, writes);
    loss_look_at_redo(signs, is_lagging, read);
    return read == STATUS_CORRUPT || read == STATUS_NOT_FOUND ? STATUS_OK : read;
}

static enum status check_witness(struct checking *checking, struct loss_signs *signs, const struct pending *writes) {
    struct check_reach found = {.checking = checking};
    if (!signs->has_witness) return STATUS_OK;
    TRY(check_reach_tables(&found));
    TRY(pending_each(writes, check_reach_write, &found));
    TRY(check_reach_of_state(&found, &signs->witness.reach));
    loss_compare(signs, &checking->chain, &found.reach);
    return STATUS_OK;
}

enum status checking_loss(struct checking *checking, struct loss_signs *signs) {
    struct pending writes = {0};
    enum status status = check_redo_log(checking, signs, &writes);
    if (status == STATUS_OK) status = checking_end(checking, "height", check_witness(checking, signs, &writes));
    pending_clear(&writes);
    if (mend_read_doubt(checking->database, signs->doubt, sizeof signs->doubt)) signs->seen |= SIGN_DOUBT;
    (void)loss_judge(signs, checking->checked.loss);
    return status;
}
