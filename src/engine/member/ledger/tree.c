#include "ledger/tree.h"

#include "ledger/damage.h"
#include "ledger/database.h"

static enum status tree_read_hash(struct ledger *ledger, enum statement statement, struct hash *ret_hash) {
    TRY(ledger_row(ledger, statement));
    enum status status = column_hash(ledger->statements[statement], 0, ret_hash);
    ledger_release(ledger);
    return status;
}

enum status tree_kept(struct ledger *ledger, uint32_t level, uint64_t index, struct hash *ret_hash) {
    ledger_release(ledger);
    if (level == 0) {
        database_bind_number(ledger->statements[STATEMENT_READ_LEAF_HASH], 1, index);
        enum status status = tree_read_hash(ledger, STATEMENT_READ_LEAF_HASH, ret_hash);
        if (status != STATUS_NOT_FOUND) return status;
    }
    database_bind_number(ledger->statements[STATEMENT_READ_NODE], 1, level);
    database_bind_number(ledger->statements[STATEMENT_READ_NODE], 2, index);
    return tree_read_hash(ledger, STATEMENT_READ_NODE, ret_hash);
}

enum status tree_made(struct ledger *ledger, uint32_t level, uint64_t index, struct hash *ret_hash) {
    struct hash left, right;
    ledger_release(ledger);
    if (level == 0) {
        database_bind_number(ledger->statements[STATEMENT_READ_LEAF], 1, index);
        TRY(ledger_row(ledger, STATEMENT_READ_LEAF));
        merkle_leaf(column_bytes(ledger->statements[STATEMENT_READ_LEAF], 0), ret_hash);
        ledger_release(ledger);
        return STATUS_OK;
    }
    TRY(tree_kept(ledger, level - 1, 2 * index, &left));
    TRY(tree_kept(ledger, level - 1, 2 * index + 1, &right));
    merkle_node(&left, &right, ret_hash);
    return STATUS_OK;
}

/* The level of the peak at or above this node; MERKLE_LEVELS_MAX if none. */
static uint32_t peak_above(const struct merkle_frontier *frontier, uint32_t level, uint64_t index) {
    for (uint32_t at = level; at < MERKLE_LEVELS_MAX; at++) {
        bool is_peak = (frontier->count >> at & 1) != 0 && index >> (at - level) == (frontier->count >> at) - 1;
        if (is_peak) return at;
    }
    return MERKLE_LEVELS_MAX;
}

/* If several levels are damaged, a node is rebuilt from its leaves, or from the nodes this many levels down. */
enum { REBUILT_LEVELS = 12 };

typedef enum status make_hash(struct ledger *ledger, uint32_t level, uint64_t index, struct hash *ret_hash);

static enum status tree_rebuild_node(struct ledger *ledger, make_hash *make, uint32_t level, uint64_t index,
                                     struct hash *ret_hash) {
    uint32_t levels = level < REBUILT_LEVELS ? level : REBUILT_LEVELS;
    struct merkle_frontier frontier;
    struct hash hash;
    merkle_frontier_init(&frontier);
    for (uint64_t i = index << levels; i < (index + 1) << levels; i++) {
        TRY(make(ledger, level - levels, i, &hash));
        merkle_append(&frontier, &hash);
    }
    merkle_frontier_root(&frontier, ret_hash);
    return STATUS_OK;
}

static enum status from_hashes(struct ledger *ledger, uint32_t level, uint64_t index, struct hash *ret_hash) {
    return tree_rebuild_node(ledger, tree_kept, level, index, ret_hash);
}

/* Whether the leaf and its sibling, stored or recomputed, hash to their parent. */
static bool is_below(struct ledger *ledger, uint64_t index, const struct hash *leaf) {
    static make_hash *const NEIGHBOUR[] = {tree_kept, tree_made};
    struct hash parent, pair[2], node;
    pair[index & 1] = *leaf;
    if (tree_kept(ledger, 1, index >> 1, &parent) != STATUS_OK) return false;
    for (size_t i = 0; i < sizeof NEIGHBOUR / sizeof NEIGHBOUR[0]; i++) {
        if (NEIGHBOUR[i](ledger, 0, index ^ 1, &pair[~index & 1]) != STATUS_OK) continue;
        merkle_node(&pair[0], &pair[1], &node);
        if (hash_equal(&node, &parent)) return true;
    }
    return false;
}

/* If a leaf's bytes and hash disagree, the parent decides which is right. */
static enum status make_surely(struct ledger *ledger, uint32_t level, uint64_t index, struct hash *ret_hash) {
    struct hash kept, made;
    TRY(tree_made(ledger, level, index, &made));
    bool is_other = level == 0 && tree_kept(ledger, 0, index, &kept) == STATUS_OK && !hash_equal(&kept, &made);
    *ret_hash = is_other && is_below(ledger, index, &kept) ? kept : made;
    return STATUS_OK;
}

static enum status from_bytes(struct ledger *ledger, uint32_t level, uint64_t index, struct hash *ret_hash) {
    return tree_rebuild_node(ledger, make_surely, level, index, ret_hash);
}

static enum status tree_make_left(struct ledger *ledger, uint32_t level, uint64_t index, struct hash *ret_hash) {
    return (index % 2 == 0 ? tree_made : tree_kept)(ledger, level, index, ret_hash);
}

static enum status tree_make_right(struct ledger *ledger, uint32_t level, uint64_t index, struct hash *ret_hash) {
    return (index % 2 == 1 ? tree_made : tree_kept)(ledger, level, index, ret_hash);
}

static enum status from_left_bytes(struct ledger *ledger, uint32_t level, uint64_t index, struct hash *ret_hash) {
    return tree_rebuild_node(ledger, tree_make_left, level, index, ret_hash);
}

static enum status from_right_bytes(struct ledger *ledger, uint32_t level, uint64_t index, struct hash *ret_hash) {
    return tree_rebuild_node(ledger, tree_make_right, level, index, ret_hash);
}

/* Candidates for a node's hash: as stored, or computed from its children, its leaves' hashes or their bytes. The last
 * two take the bytes of one leaf of each pair and the hash of the other, for a pair whose parent can't decide. */
static make_hash *const GUESSES[] = {tree_kept,  tree_made,       from_hashes,
                                     from_bytes, from_left_bytes, from_right_bytes};
enum { GUESS_FROM_BYTES = 3, GUESSES_COUNT = sizeof GUESSES / sizeof GUESSES[0] };
struct guesses {
    struct hash hashes[GUESSES_COUNT];
    uint32_t count;
};

static enum status tree_guess_node(struct ledger *ledger, uint32_t level, uint64_t index, struct guesses *guesses) {
    enum status status = GUESSES[guesses->count](ledger, level, index, &guesses->hashes[guesses->count]);
    /* One more wrong guess is harmless. */
    if (status != STATUS_OK) guesses->hashes[guesses->count] = (struct hash){{0}};
    guesses->count++;
    return status;
}

static bool find_pair(const struct guesses guesses[2], const struct hash *parent, struct hash ret_pair[2]) {
    for (uint32_t i = 0; i < guesses[0].count * guesses[1].count; i++) {
        struct hash node;
        ret_pair[0] = guesses[0].hashes[i % guesses[0].count];
        ret_pair[1] = guesses[1].hashes[i / guesses[0].count];
        merkle_node(&ret_pair[0], &ret_pair[1], &node);
        if (hash_equal(&node, parent)) return true;
    }
    return false;
}

/* Finds the children of `parent`, at `left` and `left` + 1. */
static enum status find_children(struct ledger *ledger, const struct hash *parent, uint32_t level, uint64_t left,
                                 struct hash ret_pair[2]) {
    struct guesses guesses[2] = {{.count = 0}, {.count = 0}};
    while (guesses[0].count < GUESSES_COUNT) {
        for (uint64_t i = 0; i < 2; i++)
            if (tree_guess_node(ledger, level, left + i, &guesses[i]) == STATUS_NOT_FOUND && guesses[i].count == 1)
                return STATUS_NOT_FOUND;
        if (find_pair(guesses, parent, ret_pair)) return STATUS_OK;
    }
    return STATUS_CORRUPT;
}

/* A row that is not there can't be damaged. */
static void set_right(struct ledger *ledger, uint32_t level, uint64_t index, const struct hash *hash) {
    struct hash kept;
    enum status status = tree_kept(ledger, level, index, &kept);
    bool is_damaged = status == STATUS_CORRUPT || (status == STATUS_OK && !hash_equal(&kept, hash));
    if (is_damaged) damage_mend_node(ledger, level, index, hash);
}

enum status tree_true(struct ledger *ledger, uint32_t level, uint64_t index, struct hash *ret_hash) {
    uint32_t at = peak_above(&ledger->now.frontier, level, index);
    if (at == MERKLE_LEVELS_MAX) return STATUS_NOT_FOUND;
    struct hash hash = ledger->now.frontier.peaks[at];
    set_right(ledger, at, index >> (at - level), &hash);
    while (at > level) {
        struct hash pair[2];
        uint64_t child = index >> (--at - level), left = child & ~UINT64_C(1);
        TRY(find_children(ledger, &hash, at, left, pair));
        for (uint64_t i = 0; i < 2; i++) set_right(ledger, at, left + i, &pair[i]);
        hash = pair[child & 1];
    }
    *ret_hash = hash;
    return STATUS_OK;
}

/* --- the peaks --- */

/* A few flipped bits won't damage more peaks. */
enum { SUSPECTS_MAX = 6 };

/* A peak that does not match its children. */
struct suspect {
    uint32_t level;
    struct guesses guesses;
};

static uint32_t find_suspects(struct ledger *ledger, struct suspect suspects[SUSPECTS_MAX]) {
    const struct merkle_frontier *frontier = &ledger->now.frontier;
    uint32_t count = 0;
    for (uint32_t level = 0; level < MERKLE_LEVELS_MAX && count < SUSPECTS_MAX; level++) {
        uint64_t index = (frontier->count >> level) - 1;
        struct guesses *guesses = &suspects[count].guesses;
        struct hash made;
        if ((frontier->count >> level & 1) == 0 || tree_made(ledger, level, index, &made) != STATUS_OK) continue;
        if (hash_equal(&made, &frontier->peaks[level])) continue;
        for (guesses->count = 0; guesses->count < GUESSES_COUNT;)
            if (tree_guess_node(ledger, level, index, guesses) == STATUS_NOT_FOUND) continue;
        suspects[count++].level = level;
    }
    return count;
}

/* `choice` has a digit for each suspect. */
static void tree_try_choice(struct merkle_frontier *frontier, const struct suspect *suspects, uint32_t count,
                            uint32_t choice) {
    for (uint32_t i = 0; i < count; i++, choice /= GUESSES_COUNT)
        frontier->peaks[suspects[i].level] = suspects[i].guesses.hashes[choice % GUESSES_COUNT];
}

static bool choose_by_root(struct merkle_frontier *frontier, const struct suspect *suspects, uint32_t count,
                           const struct hash *root) {
    uint32_t choices = 1;
    struct hash found;
    for (uint32_t i = 0; i < count; i++) choices *= GUESSES_COUNT;
    for (uint32_t choice = 0; choice < choices; choice++) {
        tree_try_choice(frontier, suspects, count, choice);
        merkle_frontier_root(frontier, &found);
        if (hash_equal(&found, root)) return true;
    }
    return false;
}

static bool is_among(const struct hash *hash, const struct hash *others, uint32_t count) {
    uint32_t i = 0;
    while (i < count && !hash_equal(hash, &others[i])) i++;
    return i < count && !hash_is_zero(hash);
}

/* Picks a guess without the root: the stored hash if another guess confirms it, else the hash from the bytes if
 * a guess that read no bytes confirms it. A leaf has only its bytes to compare with, so it can't be decided. */
static bool find_sure(const struct suspect *suspect, struct hash *ret_hash) {
    const struct hash *kept = &suspect->guesses.hashes[0], *of_bytes = &kept[GUESS_FROM_BYTES];
    bool is_kept = is_among(kept, kept + 1, GUESSES_COUNT - 1);
    *ret_hash = is_kept ? *kept : *of_bytes;
    return suspect->level > 0 && (is_kept || is_among(of_bytes, kept + 1, GUESS_FROM_BYTES - 1));
}

/* The root may be damaged as well. */
static bool choose_by_rows(struct merkle_frontier *frontier, const struct suspect *suspects, uint32_t count) {
    for (uint32_t i = 0; i < count; i++)
        if (!find_sure(&suspects[i], &frontier->peaks[suspects[i].level])) return false;
    return true;
}

enum status tree_settle_peaks(struct ledger *ledger, const struct hash *root) {
    struct merkle_frontier *frontier = &ledger->now.frontier;
    struct suspect suspects[SUSPECTS_MAX];
    struct hash found;
    merkle_frontier_root(frontier, &found);
    if (hash_equal(&found, root)) return STATUS_OK;
    uint32_t count = find_suspects(ledger, suspects);
    bool is_root_right = choose_by_root(frontier, suspects, count, root);
    if (!is_root_right && !choose_by_rows(frontier, suspects, count)) return STATUS_CORRUPT;
    for (uint32_t i = 0; i < count; i++)
        set_right(ledger, suspects[i].level, (frontier->count >> suspects[i].level) - 1,
                  &frontier->peaks[suspects[i].level]);
    return is_root_right ? STATUS_OK : STATUS_CONFLICT;
}
