/* A random list whose entries crowd into a few small networks, so that they nest in every way; and a consumer of pieces. */
#ifndef TEST_ENFORCE_CROWD_H
#define TEST_ENFORCE_CROWD_H

#include "../../engine/crypto/seeded.h"
#include "enforce/blocked.h"

/* The third ends where a private network begins, and the fourth makes an interval's end carry. */
static const char *const crowd_places[] = {"198.51.100.0/26", "2001:db8::/122", "9.255.255.192/26",
                                           "2001:db8:0:ffff:ffff:ffff:ffff:ffc0/122"};
static const char *const crowd_others[] = {
    "8.0.0.0/7", "9.192.0.0/10",   "198.0.0.0/10", "2001:db8::/32", "2001:db8:0:ffff::/64",
    "10.0.0.1",  "192.128.0.0/10", "::/0",         "a.example",     "198.051.100.1"};
enum { CROWD_PLACES = 4, CROWD_OTHERS = 10, CROWD_ENTRIES_MAX = CROWD_PLACES * 128 + CROWD_OTHERS };

struct crowded {
    struct prng prng;
    struct list_outlet *outlet;
    struct blocklist_choice choice;
    struct allowlist allowed;
    struct crowd_entry {
        char subject[PREFIX_TEXT_BYTES];
        struct list_entry entry;
    } entries[CROWD_ENTRIES_MAX];
    size_t count;
};

static inline struct prefix crowd_prefix(struct crowded *crowd) {
    struct prefix prefix = prefix_of(crowd_places[prng_below(&crowd->prng, CROWD_PLACES)]);
    for (uint64_t depth = prng_below(&crowd->prng, 9); depth > 0 && !prefix_is_address(&prefix); depth--)
        prefix = prefix_half(&prefix, prng_chance(&crowd->prng, 1, 2));
    return prefix;
}

static inline struct list_entry crowd_entry_at(const struct crowded *crowd, size_t i) {
    struct list_entry entry = crowd->entries[i].entry;
    entry.subject = slice_of_text(crowd->entries[i].subject);
    return entry;
}

static inline void crowd_tell_all(struct crowded *crowd) {
    crowd->outlet->begin(crowd->outlet, &crowd->choice, &crowd->allowed);
    for (size_t i = 0; i < crowd->count; i++) {
        struct list_entry entry = crowd_entry_at(crowd, i);
        crowd->outlet->put(crowd->outlet, &entry);
    }
}

/* With other terms and another allow list. */
static inline void crowd_begin(struct crowded *crowd) {
    struct prng *prng = &crowd->prng;
    allowlist_free(&crowd->allowed);
    for (uint64_t i = prng_below(prng, 3); i > 0; i--)
        allowlist_keep_network(&crowd->allowed, crowd_prefix(crowd), ALLOW_ANY_KIND);
    if (prng_chance(prng, 1, 5)) allowlist_keep(&crowd->allowed, ALLOW_CONTAINING, ".100.1", ALLOW_ANY_KIND);
    allowlist_settle(&crowd->allowed);
    crowd->choice = (struct blocklist_choice){.format = BLOCKLIST_NFT,
                                              .types = prng_chance(prng, 1, 8) ? BLOCKLIST_IPV6 : 0,
                                              .min_support = (uint32_t)prng_below(prng, 3),
                                              .takes_disputed = prng_chance(prng, 1, 4),
                                              .has_covers = prng_chance(prng, 5, 6)};
    crowd_tell_all(crowd);
}

/* Keeps the list at about `size` entries. */
static inline void crowd_change(struct crowded *crowd, size_t size) {
    struct prng *prng = &crowd->prng;
    struct crowd_entry new = {.entry = {.support = (uint32_t)prng_below(prng, 6),
                                        .is_free = prng_chance(prng, 1, 4),
                                        .is_disputed = prng_chance(prng, 1, 10)}};
    size_t at = (size_t)prng_below(prng, 2 * size);
    if (at < crowd->count) {
        crowd->outlet->drop(crowd->outlet, slice_of_text(crowd->entries[at].subject));
        crowd->entries[at] = crowd->entries[--crowd->count];
        return;
    }
    struct prefix prefix = crowd_prefix(crowd);
    prefix_text(&prefix, new.subject);
    if (prng_chance(prng, 1, 12))
        (void)snprintf(new.subject, sizeof new.subject, "%s", crowd_others[prng_below(prng, CROWD_OTHERS)]);
    for (at = 0; at < crowd->count && strcmp(crowd->entries[at].subject, new.subject) != 0;) at++;
    crowd->count += at == crowd->count;
    crowd->entries[at] = new;
    struct list_entry entry = crowd_entry_at(crowd, at);
    crowd->outlet->put(crowd->outlet, &entry);
}

static inline void crowd_step(struct crowded *crowd, size_t size) {
    if (prng_chance(&crowd->prng, 1, 40)) crowd_begin(crowd);
    for (uint64_t i = prng_below(&crowd->prng, 3) + 1; i > 0; i--) crowd_change(crowd, size);
}

/* The fewest prefixes that hold the same addresses. */
static inline void crowd_merge(struct prefixes *set) {
    size_t kept = 0;
    prefixes_settle(set);
    for (size_t i = 0; i < set->count; i++) {
        set->at[kept++] = set->at[i];
        while (kept > 1 && set->at[kept - 2].bits == set->at[kept - 1].bits) {
            struct prefix parent = set->at[kept - 2];
            parent.bits--;
            if (!prefix_contains(&parent, &set->at[kept - 1])) break;
            set->at[--kept - 1] = parent;
        }
    }
    set->count = kept;
}

/* What a file of the list blocks, merged. */
static inline struct prefixes crowd_expected(const struct crowded *crowd) {
    struct prefixes set = {0};
    struct blocklist list;
    blocklist_begin(&list, &crowd->choice, &crowd->allowed);
    for (size_t i = 0; i < crowd->count; i++) {
        struct list_entry entry = crowd_entry_at(crowd, i);
        blocklist_add(&list, &entry);
    }
    blocklist_settle(&list);
    for (size_t i = 0; i < list.rows_count; i++) prefixes_add(&set, prefix_of(list.rows[i].text));
    blocklist_free(&list);
    crowd_merge(&set);
    return set;
}

static inline void crowd_assert_blocks(const struct crowded *crowd, const struct prefixes *held) {
    struct prefixes expected = crowd_expected(crowd), merged = {0};
    for (size_t i = 0; i < held->count; i++) prefixes_add(&merged, held->at[i]);
    crowd_merge(&merged);
    assert_int_equal(merged.count, expected.count);
    for (size_t i = 0; i < merged.count; i++) assert_int_equal(prefix_compare(&merged.at[i], &expected.at[i]), 0);
    free(expected.at);
    free(merged.at);
}

/* Returns whether it had the piece. */
static inline bool crowd_remove(struct prefixes *held, const struct prefix *piece) {
    for (size_t i = 0; i < held->count; i++) {
        if (prefix_compare(&held->at[i], piece) != 0) continue;
        held->at[i] = held->at[--held->count];
        return true;
    }
    return false;
}

#endif
