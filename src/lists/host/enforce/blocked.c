/* The trie has a node for each entry, and one where two branches part. A change is found by noting the pieces near the entry as
 * gone, changing the trie, and noting them as come; most notes cancel. Every recursion here is at most 129 calls deep. */
#include "enforce/blocked.h"

#include "base/planted_bug.h"
#include "text/array.h"

struct blocked_node {
    struct prefix prefix;
    uint8_t saying; /* enum blocklist_saying */
    uint8_t holds;  /* what it is or has below it */
    uint32_t halves[2];
};
enum { BLOCKED_HOLE = 1, BLOCKED_NETWORK = 2 };

static unsigned blocked_bit(const struct prefix *prefix, unsigned place) {
    return (prefix->bytes[place / 8] >> (7 - place % 8)) & 1U;
}

/* The narrowest network that holds both. */
static struct prefix blocked_around(const struct prefix *a, const struct prefix *b) {
    struct prefix around = {.is_v6 = a->is_v6};
    while (around.bits < a->bits && around.bits < b->bits &&
           blocked_bit(a, around.bits) == blocked_bit(b, around.bits))
        around = prefix_half(&around, blocked_bit(a, around.bits));
    return around;
}

/* The trie. */

static uint32_t blocked_new_node(struct blocked *blocked, struct prefix prefix) {
    uint32_t at = blocked->spare;
    if (at != 0) {
        blocked->spare = blocked->nodes[at].halves[0];
    } else {
        blocked->nodes = array_extended(blocked->nodes, blocked->nodes_count, sizeof *blocked->nodes);
        at = blocked->nodes_count++;
    }
    blocked->nodes[at] = (struct blocked_node){.prefix = prefix};
    return at;
}

/* Returns what takes the node's place. */
static uint32_t blocked_mend(struct blocked *blocked, uint32_t at) {
    struct blocked_node *node = &blocked->nodes[at];
    uint32_t lower = node->halves[0], upper = node->halves[1];
    if (node->saying == BLOCKLIST_INHERITS && (lower == 0 || upper == 0)) {
        node->halves[0] = blocked->spare;
        blocked->spare = at;
        return lower | upper;
    }
    node->holds = blocked->nodes[lower].holds | blocked->nodes[upper].holds;
    if (node->saying == BLOCKLIST_FREES) node->holds |= BLOCKED_HOLE;
    if (node->saying == BLOCKLIST_BLOCKS && !prefix_is_address(&node->prefix)) node->holds |= BLOCKED_NETWORK;
    return at;
}

// NOLINTNEXTLINE(misc-no-recursion)
static uint32_t blocked_set_below(struct blocked *blocked, uint32_t at, const struct prefix *prefix, uint8_t saying) {
    if (at == 0) {
        at = blocked_new_node(blocked, *prefix);
    } else if (!prefix_contains(&blocked->nodes[at].prefix, prefix)) {
        struct prefix other = blocked->nodes[at].prefix, around = blocked_around(&other, prefix);
        uint32_t fork = blocked_new_node(blocked, around);
        blocked->nodes[fork].halves[blocked_bit(&other, around.bits)] = at;
        at = fork;
    }
    if (blocked->nodes[at].prefix.bits == prefix->bits) {
        blocked->nodes[at].saying = saying;
    } else {
        unsigned side = blocked_bit(prefix, blocked->nodes[at].prefix.bits);
        uint32_t half = blocked_set_below(blocked, blocked->nodes[at].halves[side], prefix, saying);
        blocked->nodes[at].halves[side] = half;
    }
    return blocked_mend(blocked, at);
}

static void blocked_set(struct blocked *blocked, const struct prefix *prefix, uint8_t saying) {
    blocked->roots[prefix->is_v6] = blocked_set_below(blocked, blocked->roots[prefix->is_v6], prefix, saying);
}

/* The node of this very prefix, or else the widest within it, or none; and whether the nearest entry above blocks. */
static const struct blocked_node *blocked_descend(const struct blocked *blocked, const struct prefix *prefix,
                                                  bool *ret_is_covered) {
    const struct blocked_node *none = blocked->nodes, *node = &blocked->nodes[blocked->roots[prefix->is_v6]];
    *ret_is_covered = false;
    while (node != none && node->prefix.bits < prefix->bits && prefix_contains(&node->prefix, prefix)) {
        if (node->saying != BLOCKLIST_INHERITS) *ret_is_covered = node->saying == BLOCKLIST_BLOCKS;
        node = &blocked->nodes[node->halves[blocked_bit(prefix, node->prefix.bits)]];
    }
    return node != none && prefix_contains(prefix, &node->prefix) ? node : none;
}

static uint8_t blocked_saying_at(const struct blocked_node *node, const struct prefix *prefix) {
    return node->prefix.bits == prefix->bits ? node->saying : BLOCKLIST_INHERITS;
}

static bool blocked_blocks(uint8_t saying, bool is_covered) {
    return saying == BLOCKLIST_INHERITS ? is_covered : saying == BLOCKLIST_BLOCKS;
}

/* Changes. */

/* Those that were netted before are in order already. */
static void blocked_sort(struct blocked *blocked) {
    struct blocked_change *at = blocked->changes.at;
    size_t old = blocked->netted_count, fresh = blocked->changes.count - old;
    if (fresh == 0) return;
    array_sort(at + old, fresh, sizeof *at, prefix_compare);
    if (old == 0) return;
    struct blocked_change *copy = malloc(fresh * sizeof *at);
    CHECK(copy != NULL);
    memcpy(copy, at + old, fresh * sizeof *at);
    for (size_t to = old + fresh; fresh > 0;)
        at[--to] = old > 0 && prefix_compare(&at[old - 1], &copy[fresh - 1]) > 0 ? at[--old] : copy[--fresh];
    free(copy);
}

static void blocked_net(struct blocked *blocked) {
    _Static_assert(offsetof(struct blocked_change, piece) == 0, "changes are compared as prefixes");
    struct blocked_change *at = blocked->changes.at;
    size_t kept = 0;
    if (blocked->netted_count == blocked->changes.count) return;
    blocked_sort(blocked);
    for (size_t i = 0, end = 0; i < blocked->changes.count; i = end) {
        int sum = 0;
        while (end < blocked->changes.count && prefix_compare(&at[i], &at[end]) == 0) sum += at[end++].step;
        CHECK(sum >= -1 && sum <= 1);
        if (sum != 0) at[kept++] = (struct blocked_change){at[i].piece, (int8_t)sum};
    }
    blocked->changes.count = blocked->netted_count = kept;
}

static void blocked_note(struct blocked *blocked, struct prefix piece, int8_t step) {
    struct blocked_changes *changes = &blocked->changes;
    changes->at = array_extended(changes->at, changes->count, sizeof *changes->at);
    changes->at[changes->count++] = (struct blocked_change){piece, step};
}

/* Pieces. */

/* How a part of the addresses stands: no entry blocks it, one does, or it even lies within a piece. */
enum blocked_state { BLOCKED_OPEN, BLOCKED_COVERED, BLOCKED_TAKEN };

struct blocked_walk {
    struct blocked *blocked;
    /* Notes only pieces that this entry can change: those beside the way down to it, and within it down to the next entries.
     * NULL: all. */
    const struct prefix *entry;
    int8_t step;
};

static bool blocked_is_near(const struct blocked_walk *walk, const struct prefix *part) {
    if (walk->entry == NULL || part->bits == 0 || prefix_contains(walk->entry, part)) return true;
    struct prefix parent = *part;
    parent.bits--;
    return prefix_contains(&parent, walk->entry);
}

static bool blocked_goes_into(const struct blocked_walk *walk, const struct prefix *part, uint8_t saying,
                              bool has_work) {
    if (prefix_is_address(part)) return false;
    if (walk->entry == NULL) return true;
    if (part->bits < walk->entry->bits) return prefix_contains(part, walk->entry);
    return has_work && prefix_contains(walk->entry, part) &&
           (saying == BLOCKLIST_INHERITS || part->bits == walk->entry->bits);
}

/* `at` is the widest node within `part`. */
// NOLINTNEXTLINE(misc-no-recursion)
static void blocked_walk(const struct blocked_walk *walk, struct prefix part, uint32_t at, enum blocked_state state) {
    const struct blocked_node *node = &walk->blocked->nodes[at];
    if (state != BLOCKED_COVERED && at == 0) return;
    if (state != BLOCKED_COVERED) part = node->prefix;
    if (!blocked_is_near(walk, &part)) return;
    uint8_t saying = blocked_saying_at(node, &part);
    if (saying == BLOCKLIST_BLOCKS && prefix_is_address(&part)) {
        if (walk->entry == NULL || prefix_compare(walk->entry, &part) == 0)
            blocked_note(walk->blocked, part, walk->step);
        return;
    }
    if (saying == BLOCKLIST_FREES) state = BLOCKED_OPEN;
    if (saying == BLOCKLIST_BLOCKS && state == BLOCKED_OPEN) state = BLOCKED_COVERED;
    if (state == BLOCKED_COVERED && (node->holds & BLOCKED_HOLE) == 0) {
        blocked_note(walk->blocked, part, walk->step);
        state = BLOCKED_TAKEN;
    }
    bool has_work = state == BLOCKED_COVERED || (node->holds & BLOCKED_NETWORK) != 0;
    if (at == 0 || !blocked_goes_into(walk, &part, saying, has_work)) return;
    for (unsigned side = 0; side < 2; side++) {
        uint32_t half = node->halves[side];
        if (part.bits < node->prefix.bits) half = blocked_bit(&node->prefix, part.bits) == side ? at : 0;
        blocked_walk(walk, prefix_half(&part, side), half, state);
    }
}

static void blocked_note_pieces(struct blocked *blocked, const struct prefix *entry, int8_t step) {
    struct blocked_walk walk = {blocked, entry, step};
    for (unsigned is_v6 = 0; is_v6 < 2; is_v6++)
        blocked_walk(&walk, (struct prefix){.is_v6 = is_v6}, blocked->roots[is_v6], BLOCKED_OPEN);
}

static void blocked_change(struct blocked *blocked, const struct prefix *prefix, uint8_t saying) {
    enum { UNNETTED_MIN = 1024 };
    bool is_covered = false, is_felt = !blocked->is_rebuilding;
    if (is_felt && !prefix_is_address(prefix)) {
        uint8_t said = blocked_saying_at(blocked_descend(blocked, prefix, &is_covered), prefix);
        is_felt = blocked_blocks(said, is_covered) != blocked_blocks(saying, is_covered);
    }
    if (is_felt) blocked_note_pieces(blocked, prefix, -1);
    blocked_set(blocked, prefix, saying);
    if (is_felt) blocked_note_pieces(blocked, prefix, 1);
    if (is_felt && blocked->changes.count > 2 * blocked->netted_count + UNNETTED_MIN) blocked_net(blocked);
}

/* The outlet. */

static void blocked_clear(struct blocked *blocked) {
    free(blocked->nodes);
    blocked->nodes = NULL;
    blocked->nodes_count = blocked->spare = blocked->roots[0] = blocked->roots[1] = 0;
    (void)blocked_new_node(blocked, (struct prefix){0});
}

/* No entry within such a network passes the judge, so nothing can fill these holes. */
static void blocked_bar(struct blocked *blocked, const struct prefixes *networks) {
    for (size_t i = 0; i < networks->count; i++) blocked_set(blocked, &networks->at[i], BLOCKLIST_FREES);
}

static void blocked_on_begin(struct list_outlet *outlet, const struct blocklist_choice *choice,
                             const struct allowlist *allowed) {
    struct blocked *blocked = (struct blocked *)outlet;
    struct blocklist_choice own = *choice;
    own.format = BLOCKLIST_NFT;
    own.types &= BLOCKLIST_IP;
    if (!blocked->is_rebuilding) blocked_note_pieces(blocked, NULL, -1);
    blocked->is_rebuilding = true;
    blocked->is_committed = false;
    blocked_clear(blocked);
    blocklist_free(&blocked->judge);
    blocklist_begin(&blocked->judge, &own, allowed);
    blocked_bar(blocked, filter_networks(&blocked->judge.filter));
    blocked_bar(blocked, &blocked->judge.allowed->networks);
}

static void blocked_tell(struct blocked *blocked, const struct list_entry *entry, bool is_gone) {
    struct prefix prefix;
    enum blocklist_saying saying;
    blocked->is_committed = false;
    if (!blocklist_judge_addresses(&blocked->judge, entry, &prefix, &saying)) return;
    if (PLANTED_BUG(BAN_WIDENED_TOO_FAR) && prefix.bits == 32 && prefix.bytes[3] % 2 == 0) prefix.bits--;
    blocked_change(blocked, &prefix, (uint8_t)(is_gone ? BLOCKLIST_INHERITS : saying));
}

static void blocked_on_put(struct list_outlet *outlet, const struct list_entry *entry) {
    blocked_tell((struct blocked *)outlet, entry, false);
}

static void blocked_on_drop(struct list_outlet *outlet, struct slice subject) {
    blocked_tell((struct blocked *)outlet, &(struct list_entry){.subject = subject}, true);
}

static bool blocked_is_reserved(struct blocked *blocked, const struct prefix *network) {
    const struct prefixes *reserved = filter_networks(&blocked->judge.filter);
    size_t after = prefixes_after(reserved, network);
    return after > 0 && prefix_compare(&reserved->at[after - 1], network) == 0;
}

static void blocked_on_allow(struct list_outlet *outlet, const struct prefix *network, bool is_allowed) {
    struct blocked *blocked = (struct blocked *)outlet;
    blocked->is_committed = false;
    if (blocked_is_reserved(blocked, network)) return;
    blocked_change(blocked, network, is_allowed ? BLOCKLIST_FREES : BLOCKLIST_INHERITS);
}

void blocked_on_see(struct list_outlet *outlet, const struct prefixes *addresses) {
    struct blocked *blocked = (struct blocked *)outlet;
    free(blocked->seen.at);
    blocked->seen = (struct prefixes){0};
    for (size_t i = 0; i < addresses->count; i++) prefixes_add(&blocked->seen, addresses->at[i]);
    for (size_t i = 0; i < blocked->extra.count; i++) prefixes_add(&blocked->seen, blocked->extra.at[i]);
    prefixes_settle(&blocked->seen);
    if (blocked->seen.count <= BLOCKED_SEEN_MAX) return;
    blocked->seen.count = 0;
    for (size_t i = 0; i < addresses->count; i++) prefixes_add(&blocked->seen, addresses->at[i]);
}

void blocked_init(struct blocked *blocked) {
    *blocked = (struct blocked){
        .outlet = {
            .begin = blocked_on_begin, .put = blocked_on_put, .drop = blocked_on_drop, .allow = blocked_on_allow}};
    blocked_clear(blocked);
}

void blocked_commit(struct blocked *blocked) {
    if (blocked->is_rebuilding) blocked_note_pieces(blocked, NULL, 1);
    if (blocked->is_rebuilding) blocked_net(blocked);
    blocked->is_rebuilding = false;
    blocked->is_committed = true;
}

void blocked_free(struct blocked *blocked) {
    free(blocked->nodes);
    free(blocked->changes.at);
    free(blocked->seen.at);
    free(blocked->extra.at);
    blocklist_free(&blocked->judge);
}

/* Consumers. */

/* A firewall takes a run of the same length in one message. */
static int blocked_by_turn(const void *left, const void *right) {
    const struct blocked_change *a = left, *b = right;
    if (a->step != b->step) return a->step - b->step;
    return a->piece.bits != b->piece.bits ? a->piece.bits - b->piece.bits : prefix_compare(a, b);
}

/* Whether it lies in a wider piece, and has no entry. Beside a hole, an address is a piece already. */
static bool blocked_is_extra(const struct blocked *blocked, const struct prefix *address) {
    struct prefix pair = *address;
    bool is_covered;
    pair.bits--;
    return blocked_saying_at(blocked_descend(blocked, address, &is_covered), address) == BLOCKLIST_INHERITS &&
           is_covered && (blocked_descend(blocked, &pair, &is_covered)->holds & BLOCKED_HOLE) == 0;
}

/* Only right before the changes are taken: while one of these notes waited, an entry for the same address would add a second. */
static void blocked_note_extra(struct blocked *blocked) {
    struct prefixes before = blocked->extra;
    size_t old = 0;
    blocked->extra = (struct prefixes){0};
    for (size_t i = 0; i < blocked->seen.count; i++) {
        const struct prefix *address = &blocked->seen.at[i];
        if (!blocked_is_extra(blocked, address)) continue;
        prefixes_add(&blocked->extra, *address);
        while (old < before.count && prefix_compare(&before.at[old], address) < 0)
            blocked_note(blocked, before.at[old++], -1);
        if (old < before.count && prefix_compare(&before.at[old], address) == 0)
            old++;
        else
            blocked_note(blocked, *address, 1);
    }
    while (old < before.count) blocked_note(blocked, before.at[old++], -1);
    free(before.at);
}

struct blocked_changes blocked_take(struct blocked *blocked) {
    CHECK(blocked->is_committed);
    blocked_note_extra(blocked);
    blocked_net(blocked);
    struct blocked_changes changes = blocked->changes;
    array_sort(changes.at, changes.count, sizeof *changes.at, blocked_by_turn);
    blocked->changes = (struct blocked_changes){0};
    blocked->netted_count = 0;
    return changes;
}

/* Moves the changes whose turn it is. Each run of them begins with a piece that contains the others. */
static void blocked_fill_portion(struct blocked *blocked, size_t count, struct blocked_changes *portion) {
    struct blocked_change *at = blocked->changes.at;
    const struct prefix from = blocked->resume;
    size_t kept = 0, taken = 0;
    bool is_full = false;
    blocked->resume = (struct prefix){0};
    for (size_t i = 0; i < blocked->changes.count;) {
        const struct prefix outer = at[i].piece;
        if (!is_full && taken >= count) blocked->resume = outer;
        is_full = taken >= count;
        bool has_turn = !is_full && prefix_compare(&outer, &from) >= 0;
        bool is_ban = prefix_is_address(&outer) || outer.bits == 64;
        for (; i < blocked->changes.count && prefix_contains(&outer, &at[i].piece); i++, taken += has_turn) {
            if (has_turn || is_ban) {
                portion->at = array_extended(portion->at, portion->count, sizeof *at);
                portion->at[portion->count++] = at[i];
            } else {
                at[kept++] = at[i];
            }
        }
    }
    blocked->changes.count = blocked->netted_count = kept;
}

struct blocked_changes blocked_take_portion(struct blocked *blocked, size_t count) {
    struct blocked_changes portion = {0};
    CHECK(blocked->is_committed && count > 0 && blocked->seen.count == 0);
    blocked_net(blocked);
    if (blocked->changes.count <= count) return blocked_take(blocked);
    while (portion.count == 0) blocked_fill_portion(blocked, count, &portion);
    array_sort(portion.at, portion.count, sizeof *portion.at, blocked_by_turn);
    return portion;
}

void blocked_restate(struct blocked *blocked) {
    CHECK(blocked->is_committed);
    blocked->changes.count = blocked->netted_count = blocked->extra.count = 0;
    blocked_note_pieces(blocked, NULL, 1);
}

void blocked_assume(struct blocked *blocked, struct prefix piece) {
    if (!PLANTED_BUG(KEPT_PIECES_FORGOTTEN)) blocked_note(blocked, piece, -1);
}

bool blocked_find(const struct blocked *blocked, const struct prefix *wanted, struct prefix *ret_piece) {
    CHECK(blocked->is_committed);
    for (struct prefix part = {.is_v6 = wanted->is_v6};; part = prefix_half(&part, blocked_bit(wanted, part.bits))) {
        bool is_covered;
        const struct blocked_node *node = blocked_descend(blocked, &part, &is_covered);
        if (blocked_blocks(blocked_saying_at(node, &part), is_covered) && (node->holds & BLOCKED_HOLE) == 0) {
            *ret_piece = part;
            return true;
        }
        if (part.bits == wanted->bits || node == blocked->nodes) return false;
    }
}
