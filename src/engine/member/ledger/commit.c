#include "ledger/commit.h"

#include <sys/random.h>
#include <unistd.h>

#include "base/check.h"
#include "ledger/fold.h"
#include "ledger/loss.h"
#include "ledger/mend.h"
#include "ledger/round.h"

/* The transaction. */

static bool commit_has_lost_transaction(const struct ledger *ledger) {
    return ledger->has_transaction && sqlite3_get_autocommit(ledger->database) != 0;
}

static enum status commit_begin(struct ledger *ledger) {
    if (ledger->has_transaction) return commit_has_lost_transaction(ledger) ? STATUS_IO : STATUS_OK;
    TRY(database_run(ledger->statements[STATEMENT_BEGIN]));
    ledger->has_transaction = true;
    return STATUS_OK;
}

static void commit_roll_back(struct ledger *ledger) {
    ledger->has_transaction = false;
    ledger_release(ledger);
    /* SQLite has rolled back by itself after some failures; the file is right either way, so the outcome does not
     * matter. */
    if (sqlite3_get_autocommit(ledger->database) == 0)
        (void)sqlite3_exec(ledger->database, "ROLLBACK", NULL, NULL, NULL);
    ledger->height_begun = false;
    ledger->now = ledger->filed;
    cache_clear(&ledger->cache);
    segment_roll_back(&ledger->segment);
}

static enum status commit_apply(void *context, const struct write *write) {
    struct ledger *ledger = context;
    TRY(commit_begin(ledger));
    ledger->replay_bans++;
    const enum status status = write_apply(ledger, write);
    ledger->replay_bans--;
    return status;
}

/* Goes back to the last commit, or on an error to the last filing. */
static enum status commit_rewind(struct ledger *ledger) {
    commit_roll_back(ledger);
    enum status status = pending_each(&ledger->unfiled, commit_apply, ledger);
    if (status == STATUS_OK && ledger->height_begun) status = STATUS_CORRUPT;
    if (status != STATUS_OK) commit_roll_back(ledger);
    ledger->writing = ledger->pending.first != NULL;
    return status;
}

/* Applies all writes again, in a new transaction. */
static enum status commit_replay(struct ledger *ledger) {
    TRY(commit_rewind(ledger));
    return pending_each(&ledger->pending, commit_apply, ledger);
}

static void commit_drop_pending(struct ledger *ledger) {
    pending_clear(&ledger->pending);
    const enum status status = commit_rewind(ledger);
    if (status != STATUS_OK) ledger_fail(ledger, status, "putting committed writes back");
}

void commit_keep_transaction(struct ledger *ledger) {
    if (ledger->replay_bans > 0 || !commit_has_lost_transaction(ledger)) return;
    if (ledger->failure != STATUS_OK) pending_clear(&ledger->pending);
    const enum status status = commit_replay(ledger);
    if (status != STATUS_OK) ledger_fail(ledger, status, "putting writes back after an error in a read");
}

/* The write may borrow from the last read (a batch header that becomes a leaf), so copy it before releasing that. */
enum status commit_take_write(struct ledger *ledger, const struct write *write) {
    struct pending taken = {0};
    const struct write *copy;
    enum status status = pending_add(&taken, write, &copy);
    ledger_release(ledger);
    pending_move(&taken, &ledger->pending);
    ledger->writing = true;
    if (status == STATUS_OK) status = ledger->failure;
    if (status == STATUS_OK) status = commit_apply(ledger, copy);
    return status == STATUS_CORRUPT && ledger->replay_bans == 0 ? commit_replay(ledger) : status;
}

/* Filing. */

static enum status commit_store_filing(struct ledger *ledger, const struct redo_filing *filing, bool is_lagging) {
    sqlite3_stmt *statement = ledger->statements[STATEMENT_SET_FILING];
    database_bind_number(statement, 1, filing->number);
    database_bind_hash(statement, 2, &filing->key);
    TRY(database_run(statement));
    return is_lagging == ledger->is_lagging ? STATUS_OK : database_set_lagging(ledger->database, is_lagging);
}

/* A filing that reports an error may be durable all the same, and would then void later records. So none follows until one succeeds. */
static enum status commit_file(struct ledger *ledger, bool is_lagging) {
    struct redo_filing filing = {.number = ledger->redo.filing.number + 1};
    ledger->may_append = false;
    if (getentropy(filing.key.bytes, HASH_BYTES) != 0) return STATUS_IO;
    if (is_lagging) TRY(redo_open(&ledger->redo));
    TRY(commit_begin(ledger));
    TRY(round_settle(ledger));
    TRY(round_prune(ledger));
    TRY(mend_store_doubt(ledger));
    TRY(commit_store_filing(ledger, &filing, is_lagging));
    TRY(segment_sync(&ledger->segment));
    TRY(database_run(ledger->statements[STATEMENT_COMMIT]));
    const bool has_ended = sqlite3_get_autocommit(ledger->database) != 0;
    CHECK(has_ended);
    ledger->has_transaction = ledger->owes_doubt = false;
    ledger->may_append = ledger->is_lagging = is_lagging;
    ledger->filed = ledger->now;
    pending_clear(&ledger->pending);
    pending_clear(&ledger->unfiled);
    segment_committed(&ledger->segment);
    redo_restart(&ledger->redo, &filing);
    return STATUS_OK;
}

/* The commit. */

static enum status commit_append_or_file(struct ledger *ledger, bool is_lagging) {
    const bool has_bodies = ledger->segment.end != ledger->segment.committed_end;
    if (!is_lagging || !ledger->may_append || ledger->owes_doubt || has_bodies)
        return commit_file(ledger, is_lagging);
    TRY(commit_begin(ledger));
    TRY(round_prune(ledger));
    const enum status status = redo_append(&ledger->redo, &ledger->pending);
    if (status == STATUS_OK) pending_move(&ledger->pending, &ledger->unfiled);
    return status == STATUS_TOO_LARGE || status == STATUS_DISK_FULL ? commit_file(ledger, true) : status;
}

/* After a full disk, replays all into a new transaction, ready to commit. Any other error is final, unless a read has caused it. */
static enum status commit_make_durable(struct ledger *ledger, bool is_lagging) {
    enum status status = commit_append_or_file(ledger, is_lagging);
    if (status == STATUS_CORRUPT && commit_replay(ledger) == STATUS_OK)
        status = commit_append_or_file(ledger, is_lagging);
    if (status == STATUS_DISK_FULL && !database_sync_failed(ledger->database)) {
        ledger_say(ledger, STATUS_DISK_FULL, "committing");
        status = commit_replay(ledger);
        if (status == STATUS_OK) return STATUS_DISK_FULL;
        ledger_fail(ledger, status, "putting a step back that found no room on the disk");
    }
    if (status != STATUS_OK) ledger_fail(ledger, status, "committing");
    return ledger->failure;
}

/* What a member has signed or executed is never taken back, and no block is stored in part. */
static void commit_check_position(const struct ledger *ledger) {
    const struct ledger_position *now = &ledger->now, *before = &ledger->committed;
    CHECK(!ledger->height_begun);
    CHECK(now->height >= before->height && now->frontier.count >= before->frontier.count);
    CHECK(now->base <= now->height);
    CHECK(ledger_reach_covers(&now->reach, &before->reach));
}

/* A backup under way may still need what was pruned. */
static void commit_sweep(struct ledger *ledger) {
    if (!ledger->owes_sweep || !fold_keep_copies_away(ledger)) return;
    segment_sweep(&ledger->segment, ledger->database);
    fold_allow_copies(ledger);
    ledger->owes_sweep = false;
}

enum status ledger_commit(struct ledger *ledger) {
    ledger_release(ledger);
    enum status status = ledger->failure;
    if (status == STATUS_OK && ledger->writing) {
        commit_check_position(ledger);
        status = commit_make_durable(ledger, true);
    }
    if (status == STATUS_DISK_FULL) return status;
    if (status != STATUS_OK) {
        if (ledger->writing) commit_drop_pending(ledger);
        return status;
    }
    CHECK(ledger->pending.first == NULL && (ledger->has_transaction || ledger->unfiled.first == NULL));
    ledger->error[0] = '\0';
    ledger->writing = false;
    ledger->committed = ledger->now;
    commit_sweep(ledger);
    return STATUS_OK;
}

/* Starting and stopping. */

/* A new file's log is that of a ledger which is gone. */
enum status commit_recover(struct ledger *ledger) {
    struct loss_signs signs = {0};
    char why[LOSS_TEXT_BYTES];
    TRY(database_is_lagging(ledger->database, &ledger->is_lagging));
    TRY(database_filing(ledger->database, &ledger->redo.filing));
    const enum status status = ledger->is_new ? STATUS_NOT_FOUND : redo_read(&ledger->redo, &ledger->unfiled);
    if (status == STATUS_IO || status == STATUS_NO_SPACE) return status;
    loss_look_at_redo(&signs, ledger->is_lagging, status);
    if (loss_judge(&signs, why) != 0) mend_doubt(ledger, why);
    /* Loading the position may have mended rows. Those writes come first, as they are not in the log. */
    pending_move(&ledger->unfiled, &ledger->pending);
    pending_move(&ledger->pending, &ledger->unfiled);
    const enum status applied = commit_rewind(ledger);
    if (applied == STATUS_IO || applied == STATUS_NO_SPACE) return applied;
    ledger->committed = ledger->now;
    if (applied == STATUS_OK) return STATUS_OK;
    pending_clear(&ledger->unfiled);
    mend_doubt(ledger, "its tables are damaged, and don't take its newest commits");
    return STATUS_OK;
}

enum status commit_settle(struct ledger *ledger) {
    ledger_release(ledger);
    if (ledger->writing) commit_drop_pending(ledger);
    TRY(ledger->failure);
    if (ledger->is_lagging || ledger->has_transaction || ledger->owes_doubt) TRY(commit_make_durable(ledger, false));
    redo_close(&ledger->redo);
    (void)unlink(ledger->redo.path);
    return STATUS_OK;
}
