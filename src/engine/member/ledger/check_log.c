/* The offline check of the log: the tree is built again from the bytes of the leaves, and every kept node and every
 * height's root is compared with it. */
#include "ledger/checking.h"

#include "crypto/merkle.h"
#include "ledger/database.h"
#include "wire/block.h"
#include "wire/record.h"

struct log {
    struct checking *checking;
    sqlite3_stmt *leaves;
    sqlite3_stmt *node;
    sqlite3_stmt *last;
    struct merkle_frontier frontier;
    struct hash parent; /* block hash of the height before */
    uint64_t height;    /* the height before */
    /* Expected count: those completed so far above level 0, plus the initial peaks. */
    uint64_t nodes;
    uint64_t first;      /* the first height that is kept */
    bool leaves_ended;   /* stepping a finished statement would restart it */
    bool began_late;     /* from a snapshot or pruned, so the first leaves are absent */
    bool root_is_broken; /* reported once: all later roots differ as well */
};

static enum status check_log_read_node(struct log *log, uint32_t level, uint64_t index, struct hash *ret_hash) {
    database_bind_number(log->node, 1, level);
    database_bind_number(log->node, 2, index);
    enum status status = database_row(log->node);
    if (status == STATUS_OK) status = column_hash(log->node, 0, ret_hash);
    (void)sqlite3_reset(log->node);
    log->nodes += status == STATUS_OK;
    return status;
}

static void check_node(struct log *log, uint32_t level, uint64_t index, const struct hash *hash) {
    struct hash kept;
    bool same = check_log_read_node(log, level, index, &kept) == STATUS_OK && hash_equal(&kept, hash);
    (void)checking_require(log->checking, "node", index << level, same, "not the hash of its two children");
}

/* Where leaves were dropped or never there, the largest subtrees that fill the gap stand for them. */
static void check_log_bridge_gap(struct log *log, uint64_t end) {
    struct merkle_frontier *frontier = &log->frontier;
    while (frontier->count < end) {
        uint64_t at = frontier->count;
        uint32_t level = 63 - (uint32_t)__builtin_clzll(end - at);
        struct hash hash = {{0}};
        while (at % (UINT64_C(1) << level) != 0) level--;
        (void)checking_require(log->checking, "node", at,
                               check_log_read_node(log, level, at >> level, &hash) == STATUS_OK,
                               "a node is missing that stands for leaves which are not kept");
        frontier->count += UINT64_C(1) << level;
        for (; (at >> level & 1) != 0; level++) {
            merkle_node(&frontier->peaks[level], &hash, &hash);
            check_node(log, level + 1, at >> (level + 1), &hash);
        }
        frontier->peaks[level] = hash;
    }
}

/* Checks the statement's current row. */
static void check_leaf(struct log *log) {
    uint64_t index = column_number(log->leaves, 0);
    struct hash found, kept;
    struct hash nodes[MERKLE_LEVELS_MAX];
    log->checking->checked.leaves += 1;
    merkle_leaf(column_bytes(log->leaves, 2), &found);
    bool same = column_hash(log->leaves, 1, &kept) == STATUS_OK && hash_equal(&found, &kept);
    (void)checking_require(log->checking, "leaf", index, same, "the bytes do not match the hash");
    /* In a log that began with a snapshot, a gap follows the genesis. */
    if (index == 0 && log->began_late) return;
    if (log->first > 1 && log->height == log->first && index <= INT64_MAX) check_log_bridge_gap(log, index);
    (void)checking_require(log->checking, "leaf", index, index == log->frontier.count, "the leaves have a gap");
    uint64_t position = log->frontier.count;
    uint32_t levels = merkle_append_nodes(&log->frontier, &found, nodes);
    for (uint32_t level = 1; level < levels; level++) check_node(log, level, position >> level, &nodes[level]);
}

/* Takes leaves until there are `size`. STATUS_NOT_FOUND when they end before. */
static enum status take_leaves(struct log *log, uint64_t size) {
    while (log->frontier.count < size) {
        enum status status = log->leaves_ended ? STATUS_NOT_FOUND : database_row(log->leaves);
        log->leaves_ended = status != STATUS_OK;
        TRY(status);
        check_leaf(log);
    }
    return STATUS_OK;
}

static void check_height_block(struct log *log, sqlite3_stmt *statement, uint64_t height) {
    struct block block;
    struct hash hash, kept;
    bool is_first = height == log->first && height > 1;
    if (is_first && log->began_late && column_bytes(statement, 7).bytes == 0) {
        (void)checking_expect(log->checking, "height", height, column_hash(statement, 6, &log->parent),
                              "the block's hash");
        return;
    }
    enum status status = block_read(column_bytes(statement, 7), &log->checking->chain, &block, &hash);
    if (!checking_expect(log->checking, "height", height, status, "the block")) return;
    bool same = column_hash(statement, 6, &kept) == STATUS_OK && hash_equal(&kept, &hash) && block.height == height;
    (void)checking_require(log->checking, "height", height, same, "the block does not match its hash");
    (void)checking_require(log->checking, "height", height, is_first || hash_equal(&block.parent, &log->parent),
                           "the block does not extend the one before");
    log->parent = hash;
    struct slice finalization = column_bytes(statement, 8);
    struct vote_certificate certificate;
    if (finalization.bytes == 0 || !checking_certificate(log->checking, "height", height, finalization, &certificate))
        return;
    same = certificate.kind == VOTE_FINALIZE && hash_equal(&certificate.block, &hash);
    (void)checking_require(log->checking, "height", height, same, "the finalization is of another block");
}

/* The last leaf of a height is its state record. */
static void check_height_state(struct log *log, sqlite3_stmt *statement, uint64_t height, uint64_t size) {
    struct record_state state = {.height = 0};
    struct hash kept;
    database_bind_number(log->last, 1, size - 1);
    enum status status = database_row(log->last);
    if (status == STATUS_OK) status = record_state_read(column_bytes(log->last, 0), &state);
    (void)sqlite3_reset(log->last);
    if (!checking_expect(log->checking, "height", height, status, "the state record in its last leaf")) return;
    bool same = state.height == height && state.time_us == column_number(statement, 9) &&
                column_hash(statement, 6, &kept) == STATUS_OK && hash_equal(&kept, &state.block);
    (void)checking_require(log->checking, "height", height, same,
                           "the state record in its last leaf is another one's");
}

static void check_height_root(struct log *log, const struct checkpoint *checkpoint) {
    struct hash root;
    merkle_frontier_root(&log->frontier, &root);
    bool same = checkpoint->size == log->frontier.count && hash_equal(&root, &checkpoint->root);
    if (!same && !log->root_is_broken)
        checking_found(log->checking, "height", checkpoint->height,
                       "the leaves do not give the root (later heights are not compared)");
    log->root_is_broken = log->root_is_broken || !same;
}

static enum status check_height(struct log *log, sqlite3_stmt *statement) {
    struct checkpoint checkpoint = {.height = 0};
    log->checking->checked.heights += 1;
    enum status status = column_checkpoint(statement, 0, &checkpoint);
    uint64_t height = column_number(statement, 0);
    (void)checking_require(log->checking, "height", height, height == log->height + 1, "the heights have a gap");
    log->height = height;
    check_height_block(log, statement, height);
    if (!checking_expect(log->checking, "height", height, status, "size, root or threshold")) return STATUS_OK;
    if (!checking_require(log->checking, "height", height, checkpoint.size > log->frontier.count,
                          "it has no leaves of its own"))
        return STATUS_OK;
    status = take_leaves(log, checkpoint.size);
    if (status != STATUS_OK && status != STATUS_NOT_FOUND) return status;
    check_height_root(log, &checkpoint);
    if (status == STATUS_OK) check_height_state(log, statement, height, checkpoint.size);
    return STATUS_OK;
}

static enum status check_heights(struct log *log) {
    static const char TEXT[] =
        "SELECT height, size, root, epoch, threshold_numerator, threshold_denominator, block_hash, block, "
        "finalization, time_us FROM height ORDER BY height";
    sqlite3_stmt *statement = NULL;
    sqlite3 *database = log->checking->database;
    TRY(database_status(database, sqlite3_prepare_v2(database, TEXT, -1, &statement, NULL)));
    enum status status = STATUS_OK;
    while (status == STATUS_OK) {
        status = database_row(statement);
        if (status == STATUS_OK) status = check_height(log, statement);
    }
    status = checking_end(log->checking, "height", status);
    (void)sqlite3_finalize(statement);
    return status;
}

/* Every leaf except the genesis must belong to a height. */
static enum status check_log_remainder(struct log *log) {
    uint64_t covered = log->height == 0 ? 1 : log->frontier.count;
    enum status status = take_leaves(log, UINT64_MAX);
    status = checking_end(log->checking, "leaf", status);
    (void)checking_require(log->checking, "leaf", covered, log->frontier.count <= covered,
                           "leaves that no height covers");
    uint64_t nodes = 0;
    if (status == STATUS_OK) status = database_number(log->checking->database, "SELECT count(*) FROM node", &nodes);
    (void)checking_require(log->checking, "node", 0, nodes <= log->nodes, "nodes that no leaves complete");
    return status;
}

static enum status check_log_prepare(struct log *log) {
    static const char *const TEXTS[] = {"SELECT idx, hash, bytes FROM leaf ORDER BY idx",
                                        "SELECT hash FROM node WHERE level = ?1 AND idx = ?2",
                                        "SELECT bytes FROM leaf WHERE idx = ?1"};
    sqlite3_stmt **statements[] = {&log->leaves, &log->node, &log->last};
    sqlite3 *database = log->checking->database;
    for (size_t i = 0; i < sizeof TEXTS / sizeof TEXTS[0]; i++)
        TRY(database_status(database, sqlite3_prepare_v2(database, TEXTS[i], -1, statements[i], NULL)));
    return STATUS_OK;
}

/* A ledger that does not go back to the first block was pruned, or began with a snapshot. */
static enum status check_log_find_beginning(struct log *log) {
    sqlite3 *database = log->checking->database;
    uint64_t leaves = 0, snapshots = 0;
    TRY(database_number(database, "SELECT coalesce(min(height), 1) FROM height", &log->first));
    log->height = log->first - 1;
    if (log->first <= 1) return STATUS_OK;
    TRY(database_number(database, "SELECT count(*) FROM snapshot WHERE height >= (SELECT min(height) FROM height)",
                        &snapshots));
    (void)checking_require(log->checking, "height", log->first, snapshots > 0,
                           "the heights before are missing, and there is no snapshot to begin with");
    TRY(database_number(database, "SELECT coalesce(min(idx), 1) FROM leaf WHERE idx > 0", &leaves));
    log->began_late = leaves > 1;
    return STATUS_OK;
}

enum status checking_log(struct checking *checking) {
    struct log log = {.checking = checking, .parent = checking->chain};
    merkle_frontier_init(&log.frontier);
    enum status status = check_log_prepare(&log);
    if (status == STATUS_OK) status = check_log_find_beginning(&log);
    if (status == STATUS_OK) status = check_heights(&log);
    if (status == STATUS_OK) status = check_log_remainder(&log);
    (void)sqlite3_finalize(log.leaves);
    (void)sqlite3_finalize(log.node);
    (void)sqlite3_finalize(log.last);
    return status;
}
