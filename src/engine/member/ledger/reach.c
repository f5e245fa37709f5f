#include "ledger/reach.h"

#include "ledger/database.h"
#include "ledger/round.h"

enum { ALL_VOTES = 1 << VOTE_NOTARIZE | 1 << VOTE_NULLIFY | 1 << VOTE_FINALIZE };

static void reach_note_vote(struct ledger_reach *reach, uint64_t epoch, uint64_t view, uint32_t votes) {
    bool is_same = epoch == reach->epoch && view == reach->view;
    if (epoch < reach->epoch || (epoch == reach->epoch && view < reach->view)) return;
    reach->votes = is_same ? reach->votes | votes : votes;
    reach->epoch = epoch;
    reach->view = view;
}

void reach_batch(struct ledger_reach *reach, uint64_t own_seq) {
    if (own_seq > reach->seq) reach->seq = own_seq;
}

void reach_vote(struct ledger_reach *reach, const struct vote *vote) {
    reach_note_vote(reach, vote->epoch, vote->view, UINT32_C(1) << vote->kind);
}

void ledger_reach_executed(struct ledger_reach *reach, uint64_t epoch, uint64_t view) {
    reach_note_vote(reach, epoch, view, ALL_VOTES);
}

static enum status load_votes(sqlite3 *database, struct ledger_reach *reach) {
    static const char TEXT[] = "SELECT epoch, view, kind FROM vote";
    sqlite3_stmt *statement = NULL;
    enum status status = database_status(database, sqlite3_prepare_v2(database, TEXT, -1, &statement, NULL));
    while (status == STATUS_OK && (status = database_row(statement)) == STATUS_OK) {
        uint64_t kind = column_number(statement, 2);
        if (kind >= VOTE_NOTARIZE && kind <= VOTE_FINALIZE)
            reach_note_vote(reach, column_number(statement, 0), column_number(statement, 1), UINT32_C(1) << kind);
    }
    (void)sqlite3_finalize(statement);
    return status == STATUS_NOT_FOUND ? STATUS_OK : status;
}

/* Loads the newest block. A ledger has none at the height of its initial snapshot. A damaged one is refetched, and its
 * view is unknown until then. */
static enum status reach_load_block(struct ledger *ledger) {
    struct slice bytes, finalization;
    struct block block;
    struct hash hash;
    enum status status = ledger_read_height(ledger, ledger->now.height, &bytes, &finalization);
    if (status == STATUS_OK && block_read(bytes, &ledger->chain, &block, &hash) == STATUS_OK)
        round_executed(ledger, &block);
    ledger_release(ledger);
    if (status == STATUS_CORRUPT && ledger->damages.count > 0) return STATUS_OK;
    return status == STATUS_NOT_FOUND ? STATUS_OK : status;
}

/* Executed batches are indexed by lane; the others are few. */
static enum status load_lane(sqlite3 *database, uint64_t member, struct ledger_reach *reach) {
    static const char TEXT[] =
        "SELECT max(seq) FROM batch INDEXED BY batch_lane WHERE member = ?1 AND height IS NOT NULL "
        "UNION ALL "
        "SELECT max(seq) FROM batch INDEXED BY batch_pending WHERE member = ?1 AND height IS NULL";
    sqlite3_stmt *statement = NULL;
    TRY(database_status(database, sqlite3_prepare_v2(database, TEXT, -1, &statement, NULL)));
    enum status status;
    database_bind_number(statement, 1, member);
    while ((status = database_row(statement)) == STATUS_OK)
        reach_batch(reach, column_number(statement, 0)); /* 0 for NULL: there is none */
    (void)sqlite3_finalize(statement);
    return status == STATUS_NOT_FOUND ? STATUS_OK : status;
}

enum status reach_read_own(sqlite3 *database, uint64_t member, struct ledger_reach *reach) {
    TRY(load_votes(database, reach));
    return load_lane(database, member, reach);
}

enum status reach_load(struct ledger *ledger) {
    ledger->now.reach = (struct ledger_reach){0};
    TRY(reach_read_own(ledger->database, ledger->member, &ledger->now.reach));
    return reach_load_block(ledger);
}

void ledger_reach(const struct ledger *ledger, struct ledger_reach *ret_reach) {
    *ret_reach = ledger->committed.reach;
    ret_reach->height = ledger->committed.height;
}

bool ledger_reach_equal(const struct ledger_reach *a, const struct ledger_reach *b) {
    return a->epoch == b->epoch && a->view == b->view && a->votes == b->votes && a->seq == b->seq &&
           a->height == b->height;
}

bool ledger_reach_covers(const struct ledger_reach *reach, const struct ledger_reach *known) {
    bool is_later = reach->epoch > known->epoch || (reach->epoch == known->epoch && reach->view > known->view);
    bool is_same = reach->epoch == known->epoch && reach->view == known->view;
    bool has_votes = is_later || (is_same && (known->votes & ~reach->votes) == 0);
    return has_votes && reach->seq >= known->seq && reach->height >= known->height;
}
