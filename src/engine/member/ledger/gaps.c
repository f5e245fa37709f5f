#include "ledger/gaps.h"

#include "ledger/database.h"
#include "ledger/tree.h"

/* Leaves counted in one query: about a millisecond. */
enum { GAPS_SEARCH_LEAVES = 1 << 14 };

/* The number in the only row of a query over the leaves from `from` to before `end`. */
static enum status gaps_ask(struct ledger *ledger, enum statement which, uint64_t from, uint64_t end,
                            uint64_t *ret_number) {
    ledger_release(ledger);
    database_bind_number(ledger->statements[which], 1, from);
    database_bind_number(ledger->statements[which], 2, end);
    TRY(ledger_row(ledger, which));
    *ret_number = column_number(ledger->statements[which], 0);
    ledger_release(ledger);
    return STATUS_OK;
}

enum status ledger_leaf_before(struct ledger *ledger, uint64_t end, uint64_t *ret_index) {
    return gaps_ask(ledger, STATEMENT_LAST_LEAF, 1, end, ret_index);
}

/* Moves `whole_from` down over stored leaves. STATUS_BUSY if they may go on. */
static enum status gaps_search(struct ledger *ledger) {
    uint64_t *whole_from = &ledger->whole_from, count;
    for (uint64_t step = GAPS_SEARCH_LEAVES; step > 0 && *whole_from > LOG_GAP_FLOOR; step /= 2) {
        if (step > *whole_from - LOG_GAP_FLOOR) continue;
        TRY(gaps_ask(ledger, STATEMENT_COUNT_LEAVES, *whole_from - step, *whole_from, &count));
        if (count == step) *whole_from -= step;
        if (count == GAPS_SEARCH_LEAVES) return STATUS_BUSY;
    }
    return STATUS_OK;
}

enum status ledger_find_gap(void *context, struct log_gap *ret_gap) {
    struct ledger *ledger = context;
    struct checkpoint base;
    uint64_t time_us, last;
    if (ledger->now.base <= 1) return STATUS_NOT_FOUND;
    if (ledger->whole_from == 0) {
        TRY(ledger_read_checkpoint(ledger, ledger->now.base, &base, &time_us));
        ledger->whole_from = base.size - 1;
    }
    TRY(gaps_search(ledger));
    if (ledger->whole_from <= LOG_GAP_FLOOR) return STATUS_NOT_FOUND;
    TRY(ledger_leaf_before(ledger, ledger->whole_from, &last));
    if (last + 1 == ledger->whole_from) return STATUS_BUSY;
    *ret_gap = log_gap_of(last > 0 ? last + 1 : 0, ledger->whole_from);
    return STATUS_OK;
}

enum status ledger_fill_gap(void *context, uint64_t end, struct slice piece) {
    struct ledger *ledger = context;
    struct hash claimed, top;
    struct log_gap gap;
    if (ledger_find_gap(ledger, &gap) != STATUS_OK || gap.end != end) return STATUS_STALE;
    TRY(log_piece_walk(piece, gap, NULL, NULL, &claimed));
    TRY(tree_true(ledger, gap.top, (gap.end >> gap.top) - 1, &top));
    if (!hash_equal(&claimed, &top)) return STATUS_BAD_PROOF;
    ledger_persist(ledger, &(struct write){.kind = WRITE_PIECE, .gap = gap, .pieces = {piece}});
    return STATUS_OK;
}

/* A leaf takes the place of the node that stood for it. */
static enum status gaps_keep_row(void *context, uint32_t level, uint64_t index, const struct hash *hash,
                                 struct slice leaf) {
    struct ledger *ledger = context;
    sqlite3_stmt *drop = ledger->statements[STATEMENT_DROP_NODES];
    if (leaf.bytes == 0) return write_add_node(ledger, level, index, hash);
    database_bind_number(drop, 1, index);
    database_bind_number(drop, 2, index + 1);
    database_bind_number(drop, 3, 0);
    TRY(database_run(drop));
    return write_add_leaf(ledger, &(struct write){.leaf = {index, *hash}, .pieces = {leaf}});
}

enum status gaps_keep_piece(struct ledger *ledger, const struct write *write) {
    struct hash top;
    TRY(ledger_migrate(ledger, SCHEMA_VERSION_PAGES));
    return log_piece_walk(write->pieces[0], write->gap, gaps_keep_row, ledger, &top);
}
