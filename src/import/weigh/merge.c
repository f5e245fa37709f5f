/* Merging (import/weigh/merge.h). Most subjects share their pattern of who claims what with thousands of others, so each
 * pattern is evaluated once. Patterns form a tree, in which each adds one source's claim to its parent's. */
#include "import/weigh/merge.h"

#include <sys/random.h>

#include "belief/huber.h"
#include "belief/listing.h"
#include "crypto/short_hash.h"
#include "text/array.h"

struct merge_pattern {
    int64_t llr;
    uint32_t source;
    uint32_t parent; /* 0 is the pattern without claims */
    uint32_t newest_child;
    uint32_t subjects;
    uint32_t support;
    bool is_listed;
    bool is_disputed;
};

struct merge_row {
    const struct claim *claim; /* the first on its subject */
    uint32_t pattern;
    uint32_t hash;
};

struct merge {
    struct merge_pattern *patterns;
    uint32_t patterns_count;
    struct merge_row *rows;
    uint32_t rows_count;
    uint32_t *slots; /* a row's index plus one, or 0; at most half are used */
    uint32_t mask;
    struct hash key; /* random, so that no publisher can make subjects collide */
};
_Static_assert((uint64_t)MEMBERS_MAX *REPORTS_MAX <= UINT32_MAX / 4, "claims and slots are counted in 32 bits");

static struct merge_row *merge_row_of(struct merge *merge, const struct claim *claim) {
    uint32_t hash = (uint32_t)short_hash(&merge->key, claim->subject);
    for (uint32_t at = hash;; at++) {
        uint32_t *slot = &merge->slots[at & merge->mask];
        if (*slot == 0) {
            merge->rows[merge->rows_count] = (struct merge_row){.claim = claim, .hash = hash};
            *slot = ++merge->rows_count;
            return &merge->rows[*slot - 1];
        }
        struct merge_row *row = &merge->rows[*slot - 1];
        if (row->hash == hash && slice_equal(row->claim->subject, claim->subject)) return row;
    }
}

/* Only the newest child is tried. A source with mixed weights may so repeat a pattern, which only costs time. */
static uint32_t merge_extend(struct merge *merge, uint32_t parent, uint32_t source, int64_t llr) {
    uint32_t child = merge->patterns[parent].newest_child;
    if (child != 0 && merge->patterns[child].source == source && merge->patterns[child].llr == llr) return child;
    child = merge->patterns_count++;
    merge->patterns = array_extended(merge->patterns, child, sizeof *merge->patterns);
    merge->patterns[child] = (struct merge_pattern){.llr = llr, .source = source, .parent = parent};
    merge->patterns[parent].newest_child = child;
    return child;
}

static struct merge merge_gather(const struct claims *sources, uint32_t count) {
    uint32_t claims = 1, slots = 2;
    for (uint32_t s = 0; s < count; s++) claims += sources[s].count;
    while (slots < 2 * claims) slots *= 2;
    struct merge merge = {.patterns = calloc(1, sizeof *merge.patterns),
                          .patterns_count = 1,
                          .rows = calloc(claims, sizeof *merge.rows),
                          .slots = calloc(slots, sizeof *merge.slots),
                          .mask = slots - 1};
    CHECK(merge.patterns != NULL && merge.rows != NULL && merge.slots != NULL);
    MUST(getentropy(merge.key.bytes, sizeof merge.key.bytes));
    for (uint32_t s = 0; s < count; s++) {
        for (uint32_t i = 0; i < sources[s].count; i++) {
            struct merge_row *row = merge_row_of(&merge, &sources[s].list[i]);
            row->pattern = merge_extend(&merge, row->pattern, s, sources[s].list[i].llr);
        }
    }
    for (uint32_t i = 0; i < merge.rows_count; i++) merge.patterns[merge.rows[i].pattern].subjects++;
    return merge;
}

static void merge_evaluate(struct merge *merge, uint32_t count, const struct topic_terms *terms,
                           struct overlap *overlap) {
    uint32_t weights[MEMBERS_MAX];
    const struct question_context context = {
        .members = count, .heads = count, .quorum = quorum_size(count, THRESHOLD_DEFAULT), .weights = weights};
    struct listing *listing = malloc(listing_bytes());
    CHECK(listing != NULL);
    for (uint32_t s = 0; s < count; s++) weights[s] = HUBER_WEIGHT_ONE;
    for (struct merge_pattern *pattern = merge->patterns; pattern < merge->patterns + merge->patterns_count;
         pattern++) {
        struct member_set listers = {0};
        struct listing_result result;
        if (pattern->subjects == 0) continue;
        listing_begin(listing, terms, count);
        for (const struct merge_pattern *at = pattern; at != merge->patterns; at = &merge->patterns[at->parent]) {
            listing_add(listing, at->source, &at->llr);
            if (at->llr > 0) (void)member_set_add(&listers, at->source);
        }
        listing_evaluate(listing, &context, &result);
        pattern->is_listed = result.belief.decided && result.belief.top == 0;
        pattern->is_disputed = result.is_disputed;
        pattern->support = result.support;
        overlap_add(overlap, &listers, pattern->subjects);
    }
    free(listing);
}

void merge_sources(const struct claims *sources, uint32_t count, const struct topic_terms *terms,
                   struct blocklist *list, struct overlap *overlap) {
    CHECK(count > 0 && count <= MEMBERS_MAX && terms->hypotheses_count == 2);
    struct merge merge = merge_gather(sources, count);
    merge_evaluate(&merge, count, terms, overlap);
    for (uint32_t i = 0; i < merge.rows_count; i++) {
        const struct merge_pattern *pattern = &merge.patterns[merge.rows[i].pattern];
        if (!pattern->is_listed && !pattern->is_disputed) continue;
        struct list_entry entry = {.subject = merge.rows[i].claim->subject,
                                   .support = pattern->support,
                                   .is_disputed = pattern->is_disputed};
        blocklist_add(list, &entry);
    }
    free(merge.patterns);
    free(merge.rows);
    free(merge.slots);
}
