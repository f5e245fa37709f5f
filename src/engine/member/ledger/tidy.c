#include "ledger/tidy.h"

#include "base/num.h"
#include "ledger/database.h"
#include "ledger/snapshot.h"
#include "ledger/write.h"

/* A step is measured in bytes, and a row counts for some more than it holds. */
enum { TIDY_BYTES_MIN = 1 << 21, TIDY_BYTES_MAX = 1 << 24, TIDY_ROW_BYTES = 256, TIDY_KEPT_FEW = 1024 };

static enum status tidy_run(struct ledger *ledger, enum statement which, uint64_t first, uint64_t second) {
    sqlite3_stmt *statement = ledger->statements[which];
    database_bind_number(statement, 1, first);
    if (sqlite3_bind_parameter_count(statement) > 1) database_bind_number(statement, 2, second);
    return database_run(statement);
}

/* The first three columns of a query with one parameter. STATUS_NOT_FOUND. */
static enum status tidy_find(struct ledger *ledger, enum statement which, uint64_t parameter, uint64_t ret_row[3]) {
    sqlite3_stmt *statement = ledger->statements[which];
    ledger_release(ledger);
    database_bind_number(statement, 1, parameter);
    TRY(ledger_row(ledger, which));
    for (int i = 0; i < 3; i++) ret_row[i] = column_number(statement, i);
    ledger_release(ledger);
    return STATUS_OK;
}

/* Pages, blocks and batches. Each function takes what it deletes off `left`, and stops when that is used up. */

static enum status tidy_pages(struct ledger *ledger, int64_t *left) {
    for (uint64_t row[3] = {(uint64_t)INT64_MIN}; *left > 0; *left -= SNAPSHOT_CHUNK_BYTES) {
        enum status status = tidy_find(ledger, STATEMENT_UNUSED_PAGE, row[0], row);
        if (status != STATUS_OK) return status == STATUS_NOT_FOUND ? STATUS_OK : status;
        TRY(tidy_run(ledger, STATEMENT_DROP_PAGE, row[0], 0));
        TRY(tidy_run(ledger, STATEMENT_DROP_PAGE_ENTRY, row[0], 0));
    }
    return STATUS_OK;
}

static enum status tidy_heights(struct ledger *ledger, int64_t *left) {
    while (*left > 0) {
        uint64_t row[3];
        enum status status = tidy_find(ledger, STATEMENT_OLDEST_HEIGHT, ledger->now.base, row);
        if (status != STATUS_OK) return status == STATUS_NOT_FOUND ? STATUS_OK : status;
        TRY(tidy_run(ledger, STATEMENT_DROP_HEIGHT, row[0], 0));
        *left -= TIDY_ROW_BYTES + (int64_t)row[1];
    }
    return STATUS_OK;
}

/* A lane is executed in the order of its seqs. */
static enum status tidy_lane(struct ledger *ledger, uint32_t member, int64_t *left) {
    while (*left > 0) {
        uint64_t row[3];
        enum status status = tidy_find(ledger, STATEMENT_OLDEST_BATCH, member, row);
        if (status != STATUS_OK || row[1] > ledger->now.base) return status == STATUS_NOT_FOUND ? STATUS_OK : status;
        TRY(write_apply(ledger, &(struct write){.kind = WRITE_DROP, .dropped = row[0]}));
        *left -= 4 * TIDY_ROW_BYTES + (int64_t)row[2];
        ledger->tidy.has_bodies_gone = true;
    }
    return STATUS_OK;
}

enum status tidy_rows(struct ledger *ledger, const struct write *write) {
    int64_t left = (int64_t)write->step_bytes;
    TRY(tidy_pages(ledger, &left));
    TRY(tidy_heights(ledger, &left));
    for (uint32_t m = 0; m < MEMBERS_MAX && ledger->now.base > 1; m++) TRY(tidy_lane(ledger, m, &left));
    ledger->tidy.is_due = left <= 0;
    if (ledger->tidy.is_due || !ledger->tidy.has_bodies_gone) return STATUS_OK;
    ledger->tidy.has_bodies_gone = false;
    ledger->owes_sweep = true;
    return STATUS_OK;
}

enum status tidy_move_base(struct ledger *ledger, const struct write *write) {
    struct record_snapshot record;
    if (write->below <= ledger->now.base) return STATUS_OK;
    TRY(ledger_find_snapshot(ledger, write->below, &record));
    if (record.height != write->below) return STATUS_CONFLICT;
    TRY(ledger_migrate(ledger, SCHEMA_VERSION_PAGES));
    TRY(tidy_run(ledger, STATEMENT_SET_BASE, write->below, 0));
    ledger->now.base = write->below;
    return tidy_rows(ledger, &(struct write){.step_bytes = TIDY_BYTES_MIN});
}

/* The log. */

/* A node goes if its parent lies within the gap. The leaves at its two ends may be needed as nodes. */
enum status tidy_gap(struct ledger *ledger, const struct write *write) {
    uint64_t from = write->forget.from, below = write->forget.below;
    TRY(ledger_migrate(ledger, SCHEMA_VERSION_PAGES));
    if (from % 2 == 1) TRY(tidy_run(ledger, STATEMENT_LEAF_TO_NODE, from, 0));
    if (below % 2 == 1) TRY(tidy_run(ledger, STATEMENT_LEAF_TO_NODE, below - 1, 0));
    ledger->whole_from = 0;
    TRY(tidy_run(ledger, STATEMENT_DROP_LEAVES, num_max_u64(from, 1), below));
    for (uint32_t level = 0; level + 1 < MERKLE_LEVELS_MAX; level++) {
        uint64_t first = (from + (UINT64_C(2) << level) - 1) >> (level + 1), end = below >> (level + 1);
        if (first >= end) break;
        database_bind_number(ledger->statements[STATEMENT_DROP_NODES], 3, level);
        TRY(tidy_run(ledger, STATEMENT_DROP_NODES, 2 * first, 2 * end));
    }
    return STATUS_OK;
}

/* The genesis stays, but needs no proof: a gap after it counts from 0. */
static void tidy_drop_until(struct ledger *ledger, uint64_t below) {
    uint64_t kept = ledger->tidy.kept_leaf;
    ledger_persist(ledger, &(struct write){.kind = WRITE_GAP, .forget = {kept > 0 ? kept + 1 : 0, below}});
}

/* Goes through the leaves below `end`, and returns whether it came there. A damaged one is kept until it is repaired. */
static bool tidy_log(struct ledger *ledger, uint64_t end, int64_t left, tidy_needs *needs, void *context) {
    uint64_t index = ledger->tidy.kept_leaf;
    bool has_dropped = false;
    while (ledger_next_leaf(ledger, index + 1, &index) == STATUS_OK) {
        struct slice leaf = slice_of(NULL, 0);
        bool stops = index >= end || left <= 0;
        bool stays = stops || ledger_read_leaf(ledger, index, &leaf) != STATUS_OK || needs(context, index, leaf);
        left -= TIDY_ROW_BYTES + (int64_t)leaf.bytes;
        if (stays && has_dropped) tidy_drop_until(ledger, index);
        if (stops) return index >= end;
        if (stays) ledger->tidy.kept_leaf = index;
        (*(stays ? &ledger->tidy.kept_count : &ledger->tidy.dropped_count))++;
        has_dropped = !stays;
    }
    return true;
}

void tidy_rewind(struct tidy *tidy) { tidy->kept_leaf = tidy->kept_count = tidy->dropped_count = 0; }

bool ledger_tidy(struct ledger *ledger, tidy_needs *needs, void *context) {
    struct tidy *tidy = &ledger->tidy;
    uint64_t step_bytes = num_min_u64(TIDY_BYTES_MIN + 2 * tidy->written_bytes, TIDY_BYTES_MAX), time_us;
    bool has_rows = tidy->is_due && ledger->now.version >= SCHEMA_VERSION_PAGES;
    struct checkpoint base;
    if (ledger->failure != STATUS_OK) return false;
    if (tidy->owes_marks && !has_rows) {
        tidy->owes_marks = false;
        ledger_persist(ledger, &(struct write){.kind = WRITE_MARK});
        return true;
    }
    tidy->written_bytes = 0;
    if (has_rows) ledger_persist(ledger, &(struct write){.kind = WRITE_TIDY, .step_bytes = step_bytes});
    if (needs == NULL || ledger->now.base <= num_max_u64(tidy->log_base, 1)) return has_rows;
    /* The blocks go first, since each is checked against its leaves. */
    uint64_t oldest[3];
    if (tidy_find(ledger, STATEMENT_OLDEST_HEIGHT, ledger->now.base, oldest) != STATUS_NOT_FOUND) return has_rows;
    if (ledger_read_checkpoint(ledger, ledger->now.base, &base, &time_us) != STATUS_OK) return has_rows;
    if (!tidy_log(ledger, base.size - 1, (int64_t)step_bytes, needs, context)) return true;
    tidy->log_base = ledger->now.base;
    /* What was kept may no longer be needed. Looking again must not cost more than the dropping did. */
    if (tidy->kept_count <= TIDY_KEPT_FEW || tidy->dropped_count >= tidy->kept_count / 2) tidy_rewind(tidy);
    return true;
}

uint64_t ledger_used_bytes(struct ledger *ledger) {
    uint64_t pages = 0, free_pages = 0, page_bytes = 0;
    ledger_release(ledger);
    if (database_number(ledger->database, "PRAGMA page_count", &pages) != STATUS_OK ||
        database_number(ledger->database, "PRAGMA freelist_count", &free_pages) != STATUS_OK ||
        database_number(ledger->database, "PRAGMA page_size", &page_bytes) != STATUS_OK)
        return 0;
    return (pages - free_pages) * page_bytes + segment_total_bytes(ledger->segment.ledger_path);
}
