/* Merging (import/weigh/merge.h). Most subjects share their pattern of who claims what with thousands of others, so each
 * pattern is evaluated once. Patterns form a tree, in which each adds one source's claim to its parent's. Only the subjects
 * that can bear on others are sorted; any other finds the nearest of them by bisection. */
#include "import/weigh/merge.h"

#include <sys/random.h>

#include "belief/hearing.h"
#include "belief/huber.h"
#include "crypto/short_hash.h"
#include "publish/ranking.h"
#include "text/array.h"

struct merge_pattern {
    int64_t llr;
    struct report_marks marks;
    uint32_t source;
    uint32_t parent; /* 0 is the pattern without claims */
    uint32_t newest_child;
    uint32_t subjects;
    bool bears; /* some claim of it is more than a plain listing */
    /* The last placement that it got and that depended on nothing else but these. */
    bool is_placed;
    enum cover_kind kind;
    const struct merge_cover *above;
    struct placement placement;
};

struct merge_row {
    const struct claim *claim; /* the first on its subject */
    uint32_t pattern;
    uint32_t hash;
};

/* A row that can bear on others. */
struct merge_cover {
    struct cover_bits key; /* owned */
    enum cover_kind kind;
    const struct merge_row *row;
    const struct merge_cover *above; /* the nearest, or NULL */
    struct placement placement;
};

struct merge {
    struct merge_pattern *patterns;
    uint32_t patterns_count;
    struct merge_row *rows;
    uint32_t rows_count;
    uint32_t *slots; /* a row's index plus one, or 0; at most half are used */
    uint32_t mask;
    struct hash key;            /* random, so that no publisher can make subjects collide */
    struct merge_cover *covers; /* in the order of their keys */
    size_t covers_count;
    struct list_rule rule;
    struct question_context context;
    struct hearing *hearing;
    uint32_t weights[MEMBERS_MAX];
    uint32_t held[MEMBERS_MAX];
    struct merge_ranks *ranks; /* NULL: no entry is ranked */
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
static uint32_t merge_extend(struct merge *merge, uint32_t parent, uint32_t source, const struct claim *claim) {
    uint32_t child = merge->patterns[parent].newest_child;
    const struct merge_pattern *newest = &merge->patterns[child];
    if (child != 0 && newest->source == source && newest->llr == claim->llr && newest->marks.reach == claim->reach)
        return child;
    bool bears = merge->patterns[parent].bears || claim->llr <= 0 || claim->reach != REACH_ITSELF;
    child = merge->patterns_count++;
    merge->patterns = array_extended(merge->patterns, child, sizeof *merge->patterns);
    merge->patterns[child] = (struct merge_pattern){
        .llr = claim->llr, .marks.reach = claim->reach, .source = source, .parent = parent, .bears = bears};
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
            row->pattern = merge_extend(&merge, row->pattern, s, &sources[s].list[i]);
        }
    }
    for (uint32_t i = 0; i < merge.rows_count; i++) merge.patterns[merge.rows[i].pattern].subjects++;
    return merge;
}

/* Covers. */

/* Networks and URLs have a slash. */
static bool merge_bears(const struct merge *merge, const struct merge_row *row) {
    struct slice subject = row->claim->subject;
    return merge->patterns[row->pattern].bears || memchr(subject.data, '/', subject.bytes) != NULL;
}

static int merge_covers_compare(const void *a, const void *b) {
    return cover_compare(((const struct merge_cover *)a)->key, ((const struct merge_cover *)b)->key);
}

/* The nearest cover that contains a key which comes after `before`, and before the next. */
static const struct merge_cover *merge_climb(const struct merge_cover *before, struct cover_bits key) {
    while (before != NULL && !cover_contains(before->key, key)) before = before->above;
    return before;
}

static void merge_sort_covers(struct merge *merge) {
    for (const struct merge_row *row = merge->rows; row < merge->rows + merge->rows_count; row++) {
        struct cover_key key;
        if (!merge_bears(merge, row) || cover_key_of(row->claim->subject, &key) == COVER_NONE) continue;
        uint8_t *bytes = malloc(cover_bytes(key.bits));
        CHECK(bytes != NULL);
        merge->covers = array_extended(merge->covers, merge->covers_count, sizeof *merge->covers);
        merge->covers[merge->covers_count++] = (struct merge_cover){
            .key = {memcpy(bytes, key.bytes, cover_bytes(key.bits)), key.bits}, .kind = key.kind, .row = row};
    }
    array_sort(merge->covers, merge->covers_count, sizeof *merge->covers, merge_covers_compare);
    for (size_t i = 1; i < merge->covers_count; i++)
        merge->covers[i].above = merge_climb(&merge->covers[i - 1], merge->covers[i].key);
}

/* The last cover that doesn't come after the key, or NULL. */
static const struct merge_cover *merge_seek(const struct merge *merge, struct cover_bits key) {
    size_t low = 0, high = merge->covers_count;
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        if (cover_compare(merge->covers[middle].key, key) <= 0)
            low = middle + 1;
        else
            high = middle;
    }
    return low > 0 ? &merge->covers[low - 1] : NULL;
}

/* Twins differ in the last bit of their keys, so they are neighbours. */
static const struct merge_row *merge_twin(const struct merge *merge, const struct merge_cover *url) {
    bool is_second = cover_bit(url->key, url->key.count - 1) == 1;
    if (url == (is_second ? merge->covers : merge->covers + merge->covers_count - 1)) return NULL;
    const struct merge_cover *other = is_second ? url - 1 : url + 1;
    return cover_shared(url->key, other->key) == url->key.count - 1 ? other->row : NULL;
}

/* Placing. */

struct merge_case {
    struct merge *merge;
    const struct merge_row *row, *twin;
    enum cover_kind kind;
    const struct merge_cover *above;
    bool is_on_host;
};

static void merge_hear_row(const struct merge *merge, struct hearing *hearing, enum nearness nearness,
                           const struct merge_row *row) {
    for (uint32_t at = row != NULL ? row->pattern : 0; at != 0; at = merge->patterns[at].parent) {
        const struct merge_pattern *claim = &merge->patterns[at];
        (void)hearing_take(hearing, nearness, &(struct heard_report){claim->source, 0, &claim->marks, &claim->llr});
    }
}

static void merge_hear(const void *context, struct hearing *hearing, bool with_covers) {
    const struct merge_case *c = context;
    merge_hear_row(c->merge, hearing, NEAR_SUBJECT, c->row);
    merge_hear_row(c->merge, hearing, NEAR_SUBJECT, c->twin);
    for (const struct merge_cover *cover = c->above; with_covers && cover != NULL; cover = cover->above)
        merge_hear_row(c->merge, hearing, c->is_on_host && cover == c->above ? NEAR_HOST : NEAR_COVER, cover->row);
}

static struct placement merge_place(const struct merge_case *c) {
    struct merge *merge = c->merge;
    struct merge_pattern *pattern = &merge->patterns[c->row->pattern];
    if (pattern->is_placed && pattern->kind == c->kind && pattern->above == c->above && c->twin == NULL &&
        !c->is_on_host)
        return pattern->placement;
    const struct hearing_case heard = {
        .rule = &merge->rule,
        .context = &merge->context,
        .source = merge_hear,
        .source_context = c,
        .kind = c->kind,
        .inherited = c->above != NULL ? placement_inside(&c->above->placement, c->is_on_host) : LIST_ABSENT,
        .held = merge->held,
        .holders = {WITNESSES_NOBODY, WITNESSES_NOBODY}};
    struct question_result belief;
    struct finding finding;
    bool has_objector = hearing_place(merge->hearing, &heard, &belief, &finding, &pattern->placement);
    placement_count_holders(&pattern->placement, 1, merge->held);
    pattern->is_placed = !has_objector && c->twin == NULL && !c->is_on_host;
    pattern->kind = c->kind;
    pattern->above = c->above;
    return pattern->placement;
}

static struct merge_case merge_case_of_cover(struct merge *merge, const struct merge_cover *cover) {
    bool is_url = cover->kind == COVER_URL;
    return (struct merge_case){
        merge,       cover->row,   is_url ? merge_twin(merge, cover) : NULL,
        cover->kind, cover->above, is_url && cover->above != NULL && cover_is_host(cover->above->key, cover->key)};
}

/* Returns its cover, or NULL if the row is none. */
static const struct merge_cover *merge_case_of_row(struct merge *merge, const struct merge_row *row,
                                                   struct merge_case *ret_case) {
    struct cover_key key;
    *ret_case = (struct merge_case){.merge = merge, .row = row};
    if (merge->covers_count == 0 || cover_key_of(row->claim->subject, &key) == COVER_NONE) return NULL;
    const struct merge_cover *before = merge_seek(merge, cover_bits_of(&key));
    if (before != NULL && before->row == row) {
        *ret_case = merge_case_of_cover(merge, before);
        return before;
    }
    ret_case->kind = key.kind;
    ret_case->above = merge_climb(before, cover_bits_of(&key));
    return NULL;
}

/* Ranking. The consumer's own claims may be no source, so they get a merge of their own, which places nothing. */

struct merge_ranks {
    struct merge merge;
    uint32_t own;
    struct ranking ranking;
};

/* Returns whether the consumer reports it too. */
static bool merge_kind_of(struct merge_ranks *ranks, const struct merge_row *row, struct member_set *ret_others) {
    struct merge *merge = &ranks->merge;
    struct member_set objectors;
    struct merge_case c;
    (void)merge_case_of_row(merge, row, &c);
    const struct hearing_case heard = {
        .rule = &merge->rule, .context = &merge->context, .source = merge_hear, .source_context = &c, .kind = c.kind};
    hearing_gather(merge->hearing, &heard, FACET_ITSELF, true);
    witnesses_sides(hearing_listing(merge->hearing), &merge->context, ret_others, &objectors);
    bool is_own = member_set_has(ret_others, ranks->own);
    member_set_remove(ret_others, ranks->own);
    return is_own;
}

static void merge_count_kinds(struct merge_ranks *ranks) {
    for (uint32_t i = 0; i < ranks->merge.rows_count; i++) {
        struct member_set others;
        bool is_own = merge_kind_of(ranks, &ranks->merge.rows[i], &others);
        ranking_add(&ranks->ranking, &others, is_own, 1);
    }
}

static uint32_t merge_rank(struct merge_ranks *ranks, const struct claim *claim) {
    struct member_set others;
    if (ranks == NULL) return 0;
    (void)merge_kind_of(ranks, merge_row_of(&ranks->merge, claim), &others);
    return ranking_of(&ranks->ranking, &others);
}

/* The list. */

static void merge_list(const struct merge_case *c, const struct placement *placement, struct blocklist *list) {
    struct list_entry entry;
    if (placement_entry(placement, c->row->claim->subject, &entry))
        blocklist_add_ranked(list, &entry, merge_rank(c->merge->ranks, c->row->claim));
}

static void merge_place_covers(struct merge *merge, struct blocklist *list) {
    for (size_t i = 0; i < merge->covers_count; i++) {
        struct merge_case c = merge_case_of_cover(merge, &merge->covers[i]);
        merge->covers[i].placement = merge_place(&c);
        merge_list(&c, &merge->covers[i].placement, list);
    }
}

static void merge_place_others(struct merge *merge, struct blocklist *list) {
    for (const struct merge_row *row = merge->rows; row < merge->rows + merge->rows_count; row++) {
        struct merge_case c;
        if (merge_case_of_row(merge, row, &c) != NULL) continue;
        struct placement placement = merge_place(&c);
        merge_list(&c, &placement, list);
    }
}

static void merge_count_overlap(const struct merge *merge, struct overlap *overlap) {
    for (const struct merge_pattern *pattern = merge->patterns; pattern < merge->patterns + merge->patterns_count;
         pattern++) {
        struct member_set listers = {0};
        if (pattern->subjects == 0) continue;
        for (const struct merge_pattern *at = pattern; at != merge->patterns; at = &merge->patterns[at->parent])
            if (at->llr > 0) (void)member_set_add(&listers, at->source);
        overlap_add(overlap, &listers, pattern->subjects);
    }
}

static void merge_open(const struct claims *sources, uint32_t count, const struct topic_terms *terms,
                       struct merge *ret_merge) {
    CHECK(count > 0 && count <= MEMBERS_MAX && terms->hypotheses_count == 2);
    *ret_merge = merge_gather(sources, count);
    for (uint32_t s = 0; s < count; s++) ret_merge->weights[s] = HUBER_WEIGHT_ONE;
    ret_merge->context = (struct question_context){.members = count,
                                                   .heads = count,
                                                   .quorum = quorum_size(count, THRESHOLD_DEFAULT),
                                                   .weights = ret_merge->weights};
    ret_merge->hearing = malloc(hearing_bytes());
    CHECK(ret_merge->hearing != NULL);
    witnesses_rule(hearing_listing(ret_merge->hearing), terms, count > MERGE_HEADS_MIN ? count : MERGE_HEADS_MIN,
                   &ret_merge->rule);
    if (!terms->list.is_exact) merge_sort_covers(ret_merge);
}

static void merge_close(struct merge *merge) {
    for (size_t i = 0; i < merge->covers_count; i++) free((void *)(uintptr_t)merge->covers[i].key.bytes);
    free(merge->covers);
    free(merge->hearing);
    free(merge->patterns);
    free(merge->rows);
    free(merge->slots);
}

struct merged merge_sources(const struct claims *sources, uint32_t count, uint32_t own,
                            const struct topic_terms *terms, struct blocklist *list, struct overlap *overlap) {
    struct merge merge;
    struct merge_ranks ranks = {.own = own};
    merge_open(sources, count, terms, &merge);
    if (list->choice.best > 0) {
        merge_open(sources, own < count ? count : count + 1, terms, &ranks.merge);
        merge_count_kinds(&ranks);
        merge.ranks = &ranks;
    }
    blocklist_choose_topic(&list->choice, &(struct record_topic){.terms = *terms, .witnesses = merge.rule.witnesses});
    merge_place_covers(&merge, list);
    merge_place_others(&merge, list);
    merge_count_overlap(&merge, overlap);
    struct merged merged = {.witnesses = merge.rule.witnesses};
    for (uint32_t s = 0; s < count; s++)
        if (merge.held[s] >= hearing_bulk_budget(terms)) (void)member_set_add(&merged.spent, s);
    ranking_free(&ranks.ranking);
    merge_close(&ranks.merge);
    merge_close(&merge);
    return merged;
}
