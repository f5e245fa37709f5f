/* Merging (feeds/weigh/merge.h). Most subjects share their pattern of who claims what with thousands of others, so each
 * pattern is evaluated once. Patterns form a tree, in which each adds one source's claim to its parent's. Only the subjects
 * that can bear on others are sorted; any other finds the nearest of them by bisection. */
#include "feeds/weigh/merge.h"

#include "belief/huber.h"
#include "belief/lists/hearing.h"
#include "publish/ranking.h"
#include "text/array.h"
#include "text/dictionary.h"

enum { MERGE_BITS = 32 };

struct merge_pattern {
    int64_t llr;
    struct report_marks marks;
    uint32_t source;
    uint32_t parent; /* 0 is the pattern without claims */
    uint32_t newest_child;
    uint32_t subjects;
    bool bears; /* some claim of it is more than a plain listing */
    /* The last placements that it got and that depended on nothing else but these: outside all covers, and within one. */
    struct merge_memo {
        bool is_placed;
        enum cover_kind kind;
        const struct merge_cover *above;
        struct placement placement;
    } memos[2];
};

/* A row that can bear on others. */
struct merge_cover {
    struct cover_bits key; /* owned */
    enum cover_kind kind;
    const struct dictionary_entry *row;
    const struct merge_cover *above; /* the nearest, or NULL */
    struct placement placement;
};

/* A key's **head** is its first 64 bits as a number. Keys with different heads are in the order of those. */
struct merge_span {
    uint64_t head; /* of a cover */
    uint64_t last; /* the highest head within it or any cover above it */
};

struct merge {
    struct merge_pattern *patterns;
    uint32_t patterns_count;
    struct dictionary rows;     /* each subject, with its pattern as the value */
    struct merge_cover *covers; /* in the order of their keys */
    struct merge_span *spans;   /* the same, in few cache lines */
    size_t covers_count;
    struct list_rule rule;
    struct question_context context;
    struct hearing *hearing;
    uint32_t weights[MEMBERS_MAX];
    uint32_t held[MEMBERS_MAX];
    struct merge_ranks *ranks; /* NULL: no entry is ranked */
    bool ranks_by_witnesses;
    bool has_kin;
    uint32_t earlier_kin[MERGE_BITS]; /* by source, as bits */
};
_Static_assert((uint64_t)MEMBERS_MAX *REPORTS_MAX <= UINT32_MAX / 2, "patterns are counted in 32 bits");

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

/* Sources come in their order, so a row that has this one's claim has it last. */
static void merge_gather(struct merge *merge, uint32_t source, const struct claim *claims, uint32_t count) {
    struct slice subjects[DICTIONARY_BATCH_MAX] = {{0}};
    struct dictionary_entry *rows[DICTIONARY_BATCH_MAX];
    for (uint32_t i = 0; i < count; i++) subjects[i] = claims[i].subject;
    dictionary_enter(&merge->rows, subjects, count, rows);
    for (uint32_t i = 0; i < count; i++) {
        uint32_t before = rows[i]->value;
        if (merge->patterns[before].source == source) continue;
        rows[i]->value = merge_extend(merge, before, source, &claims[i]);
        merge->patterns[before].subjects -= before != 0;
        merge->patterns[rows[i]->value].subjects++;
    }
}

/* Covers. */

/* Networks and URLs have a slash. */
static bool merge_bears(const struct merge *merge, const struct dictionary_entry *row) {
    struct slice subject = dictionary_text(row);
    return merge->patterns[row->value].bears || memchr(subject.data, '/', subject.bytes) != NULL;
}

static int merge_covers_compare(const void *a, const void *b) {
    return cover_compare(((const struct merge_cover *)a)->key, ((const struct merge_cover *)b)->key);
}

/* The nearest cover that contains a key which comes after `before`, and before the next. */
static const struct merge_cover *merge_climb(const struct merge_cover *before, struct cover_bits key) {
    while (before != NULL && !cover_contains(before->key, key)) before = before->above;
    return before;
}

static uint64_t merge_head(struct cover_bits key) {
    uint64_t head = 0;
    for (size_t i = 0; i < sizeof head && i < cover_bytes(key.count); i++)
        head |= (uint64_t)key.bytes[i] << (56 - 8 * i);
    return head;
}

static void merge_sort_covers(struct merge *merge) {
    for (const struct dictionary_entry *row = NULL; (row = dictionary_next(&merge->rows, row)) != NULL;) {
        struct cover_key key;
        if (!merge_bears(merge, row) || cover_key_of(dictionary_text(row), &key) == COVER_NONE) continue;
        uint8_t *bytes = malloc(cover_bytes(key.bits));
        CHECK(bytes != NULL);
        merge->covers = array_extended(merge->covers, merge->covers_count, sizeof *merge->covers);
        merge->covers[merge->covers_count++] = (struct merge_cover){
            .key = {memcpy(bytes, key.bytes, cover_bytes(key.bits)), key.bits}, .kind = key.kind, .row = row};
    }
    array_sort(merge->covers, merge->covers_count, sizeof *merge->covers, merge_covers_compare);
    merge->spans = calloc(merge->covers_count + 1, sizeof *merge->spans);
    CHECK(merge->spans != NULL);
    for (size_t i = 0; i < merge->covers_count; i++) {
        struct merge_cover *cover = &merge->covers[i];
        uint64_t head = merge_head(cover->key), rest = cover->key.count < 64 ? UINT64_MAX >> cover->key.count : 0;
        cover->above = merge_climb(i > 0 ? cover - 1 : NULL, cover->key);
        merge->spans[i] = (struct merge_span){
            head, cover->above != NULL ? merge->spans[cover->above - merge->covers].last : head | rest};
    }
}

/* The last cover that doesn't come after the key. NULL if there is none, or if its span shows that nothing contains the key. */
static const struct merge_cover *merge_seek(const struct merge *merge, struct cover_bits key) {
    uint64_t head = merge_head(key);
    size_t low = 0;
    for (size_t count = merge->covers_count; count > 0; count /= 2) {
        size_t middle = low + count / 2;
        bool is_before = merge->spans[middle].head < head;
        if (merge->spans[middle].head == head) is_before = cover_compare(merge->covers[middle].key, key) <= 0;
        low += is_before * (count - count / 2);
    }
    return low > 0 && head <= merge->spans[low - 1].last ? &merge->covers[low - 1] : NULL;
}

/* Twins differ in the last bit of their keys, so they are neighbours. */
static const struct dictionary_entry *merge_twin(const struct merge *merge, const struct merge_cover *url) {
    bool is_second = cover_bit(url->key, url->key.count - 1) == 1;
    if (url == (is_second ? merge->covers : merge->covers + merge->covers_count - 1)) return NULL;
    const struct merge_cover *other = is_second ? url - 1 : url + 1;
    return cover_shared(url->key, other->key) == url->key.count - 1 ? other->row : NULL;
}

/* Placing. */

struct merge_case {
    struct merge *merge;
    const struct dictionary_entry *row, *twin;
    enum cover_kind kind;
    const struct merge_cover *above;
    bool is_on_host;
};

/* `nearest` has the sources that have said something nearer, such as an exception. */
static uint32_t merge_listers_of_row(const struct merge *merge, const struct dictionary_entry *row, bool is_cover,
                                     const struct merge_case *c, uint32_t *nearest) {
    uint32_t listers = 0;
    for (uint32_t at = row != NULL ? row->value : 0; at != 0; at = merge->patterns[at].parent) {
        const struct merge_pattern *claim = &merge->patterns[at];
        uint32_t bit = UINT32_C(1) << claim->source % MERGE_BITS;
        bool is_own_host = c->is_on_host && row == c->above->row;
        bool reaches = !is_cover || c->kind == COVER_ADDRESS || c->kind == COVER_NETWORK || is_own_host ||
                       claim->marks.reach != REACH_ITSELF;
        if (!reaches || (*nearest & bit) != 0) continue;
        *nearest |= bit;
        if (claim->llr > 0) listers |= bit;
    }
    return listers;
}

/* The sources that list the subject, as bits. */
static uint32_t merge_listers(const struct merge_case *c, bool with_covers) {
    uint32_t nearest = 0, listers = merge_listers_of_row(c->merge, c->row, false, c, &nearest);
    listers |= merge_listers_of_row(c->merge, c->twin, false, c, &nearest);
    for (const struct merge_cover *cover = c->above; with_covers && cover != NULL; cover = cover->above)
        listers |= merge_listers_of_row(c->merge, cover->row, true, c, &nearest);
    return listers;
}

/* Those of them that only repeat an earlier one. */
static uint32_t merge_repeaters(const struct merge_case *c, bool with_covers) {
    uint32_t listers = merge_listers(c, with_covers), counted = 0;
    for (uint32_t source = 0; source < MERGE_BITS; source++)
        if ((c->merge->earlier_kin[source] & counted) == 0) counted |= listers & UINT32_C(1) << source;
    return listers & ~counted;
}

static void merge_hear_row(const struct merge *merge, struct hearing *hearing, enum nearness nearness,
                           const struct dictionary_entry *row, uint32_t unheard) {
    for (uint32_t at = row != NULL ? row->value : 0; at != 0; at = merge->patterns[at].parent) {
        const struct merge_pattern *claim = &merge->patterns[at];
        if ((unheard >> claim->source % MERGE_BITS & 1) != 0) continue;
        (void)hearing_take(hearing, nearness, &(struct heard_report){claim->source, 0, &claim->marks, &claim->llr});
    }
}

static void merge_hear(const void *context, struct hearing *hearing, bool with_covers) {
    const struct merge_case *c = context;
    uint32_t unheard = c->merge->has_kin ? merge_repeaters(c, with_covers) : 0;
    merge_hear_row(c->merge, hearing, NEAR_SUBJECT, c->row, unheard);
    merge_hear_row(c->merge, hearing, NEAR_SUBJECT, c->twin, unheard);
    for (const struct merge_cover *cover = c->above; with_covers && cover != NULL; cover = cover->above)
        merge_hear_row(c->merge, hearing, c->is_on_host && cover == c->above ? NEAR_HOST : NEAR_COVER, cover->row,
                       unheard);
}

/* Valid until the next call. */
static const struct placement *merge_place(const struct merge_case *c) {
    struct merge *merge = c->merge;
    struct merge_memo *memo = &merge->patterns[c->row->value].memos[c->above != NULL];
    if (memo->is_placed && memo->kind == c->kind && memo->above == c->above && c->twin == NULL && !c->is_on_host)
        return &memo->placement;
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
    bool has_objector = hearing_place(merge->hearing, &heard, &belief, &finding, &memo->placement);
    placement_count_holders(&memo->placement, 1, merge->held);
    memo->is_placed = !has_objector && c->twin == NULL && !c->is_on_host;
    memo->kind = c->kind;
    memo->above = c->above;
    return &memo->placement;
}

static struct merge_case merge_case_of_cover(struct merge *merge, const struct merge_cover *cover) {
    bool is_url = cover->kind == COVER_URL;
    return (struct merge_case){
        merge,       cover->row,   is_url ? merge_twin(merge, cover) : NULL,
        cover->kind, cover->above, is_url && cover->above != NULL && cover_is_host(cover->above->key, cover->key)};
}

/* Returns its cover, or NULL if the row is none. */
static const struct merge_cover *merge_case_of_row(struct merge *merge, const struct dictionary_entry *row,
                                                   struct merge_case *ret_case) {
    struct cover_key key;
    *ret_case = (struct merge_case){.merge = merge, .row = row};
    if (merge->covers_count == 0 || cover_key_of(dictionary_text(row), &key) == COVER_NONE) return NULL;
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
static bool merge_kind_of(struct merge_ranks *ranks, const struct dictionary_entry *row,
                          struct member_set *ret_others) {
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
    for (const struct dictionary_entry *row = NULL; (row = dictionary_next(&ranks->merge.rows, row)) != NULL;) {
        struct member_set others;
        bool is_own = merge_kind_of(ranks, row, &others);
        ranking_add(&ranks->ranking, &others, is_own, 1);
    }
}

static uint32_t merge_rank(struct merge_ranks *ranks, struct slice subject) {
    struct member_set others;
    if (ranks == NULL) return 0;
    (void)merge_kind_of(ranks, dictionary_find(&ranks->merge.rows, subject), &others);
    return ranking_of(&ranks->ranking, &others);
}

/* The list. */

static void merge_list(const struct merge_case *c, const struct placement *placement, struct blocklist *list) {
    struct list_entry entry;
    if (placement_entry(placement, dictionary_text(c->row), &entry))
        blocklist_add_ranked(list, &entry,
                             c->merge->ranks_by_witnesses ? merge_listers(c, true)
                                                          : merge_rank(c->merge->ranks, entry.subject));
}

static void merge_place_covers(struct merge *merge, struct blocklist *list) {
    for (size_t i = 0; i < merge->covers_count; i++) {
        struct merge_case c = merge_case_of_cover(merge, &merge->covers[i]);
        merge->covers[i].placement = *merge_place(&c);
        merge_list(&c, &merge->covers[i].placement, list);
    }
}

static void merge_place_others(struct merge *merge, struct blocklist *list) {
    for (const struct dictionary_entry *row = NULL; (row = dictionary_next(&merge->rows, row)) != NULL;) {
        struct merge_case c;
        if (merge_case_of_row(merge, row, &c) != NULL) continue;
        merge_list(&c, merge_place(&c), list);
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

static void merge_open(uint32_t count, const struct topic_terms *terms, struct merge *ret_merge) {
    CHECK(count > 0 && count <= MEMBERS_MAX && terms->hypotheses_count == 2);
    *ret_merge = (struct merge){
        .patterns = malloc(sizeof *ret_merge->patterns), .patterns_count = 1, .hearing = malloc(hearing_bytes())};
    CHECK(ret_merge->patterns != NULL && ret_merge->hearing != NULL);
    ret_merge->patterns[0] = (struct merge_pattern){.source = MEMBERS_MAX};
    for (uint32_t s = 0; s < count; s++) ret_merge->weights[s] = HUBER_WEIGHT_ONE;
    ret_merge->context = (struct question_context){.members = count,
                                                   .heads = count,
                                                   .quorum = quorum_size(count, THRESHOLD_DEFAULT),
                                                   .weights = ret_merge->weights};
    witnesses_rule(hearing_listing(ret_merge->hearing), terms, count > MERGE_HEADS_MIN ? count : MERGE_HEADS_MIN,
                   &ret_merge->rule);
}

static void merge_close(struct merge *merge) {
    for (size_t i = 0; i < merge->covers_count; i++) free((void *)(uintptr_t)merge->covers[i].key.bytes);
    free(merge->covers);
    free(merge->spans);
    free(merge->hearing);
    free(merge->patterns);
    dictionary_free(&merge->rows);
}

/* Sources. */

struct merger {
    struct merge merge;
    struct merge_ranks ranks;
    struct topic_terms terms;
    uint32_t source; /* that is being added */
    struct claim batch[DICTIONARY_BATCH_MAX];
    uint32_t batch_count;
    uint32_t speaking;
};

struct merger *merger_open(uint32_t count, uint32_t own, const struct topic_terms *terms) {
    struct merger *merger = calloc(1, sizeof *merger);
    CHECK(merger != NULL);
    merger->terms = *terms;
    merge_open(count, terms, &merger->merge);
    merger->merge.ranks_by_witnesses = own == MERGE_BY_WITNESSES;
    if (own == MERGE_UNRANKED || own == MERGE_BY_WITNESSES) return merger;
    merge_open(own < count ? count : count + 1, terms, &merger->ranks.merge);
    merger->ranks.own = own;
    merger->merge.ranks = &merger->ranks;
    return merger;
}

static void merger_flush(struct merger *merger) {
    if (merger->source < merger->merge.context.members)
        merge_gather(&merger->merge, merger->source, merger->batch, merger->batch_count);
    if (merger->merge.ranks != NULL)
        merge_gather(&merger->ranks.merge, merger->source, merger->batch, merger->batch_count);
    merger->batch_count = 0;
}

static void merger_take(void *context, const struct claim *claim) {
    struct merger *merger = context;
    if (merger->batch_count == DICTIONARY_BATCH_MAX) merger_flush(merger);
    merger->batch[merger->batch_count++] = *claim;
}

enum status merger_add(struct merger *merger, const struct reports *reports, const struct model *model,
                       uint32_t *ret_unexplained, struct blame *ret_blame) {
    struct claim_taker taker = {.take = merger_take, .context = merger};
    CHECK(merger->source < (merger->merge.ranks != NULL ? &merger->ranks.merge : &merger->merge)->context.members);
    TRY(claims_each(reports, model, &taker, ret_blame));
    merger->speaking += merger->batch_count > 0 && merger->source < merger->merge.context.members;
    merger_flush(merger);
    merger->source++;
    *ret_unexplained = taker.unexplained;
    return STATUS_OK;
}

void merger_relate(struct merger *merger, uint32_t earlier, uint32_t later) {
    CHECK(earlier < later && later < MERGE_BITS);
    merger->merge.earlier_kin[later] |= UINT32_C(1) << earlier;
    merger->merge.has_kin = true;
}

struct merged merger_list(struct merger *merger, struct blocklist *list, struct overlap *overlap) {
    struct merge *merge = &merger->merge;
    struct merged merged = {.witnesses = merge->rule.witnesses, .speaking = merger->speaking};
    if (!merger->terms.list.is_exact) {
        merge_sort_covers(merge);
        merge_sort_covers(&merger->ranks.merge);
    }
    merge_count_kinds(&merger->ranks);
    blocklist_choose_topic(&list->choice,
                           &(struct record_topic){.terms = merger->terms, .witnesses = merged.witnesses});
    merge_place_covers(merge, list);
    merge_place_others(merge, list);
    if (overlap != NULL) merge_count_overlap(merge, overlap);
    for (uint32_t s = 0; s < merge->context.members; s++)
        if (merge->held[s] >= hearing_bulk_budget(&merger->terms)) (void)member_set_add(&merged.spent, s);
    return merged;
}

void merger_close(struct merger *merger) {
    ranking_free(&merger->ranks.ranking);
    merge_close(&merger->ranks.merge);
    merge_close(&merger->merge);
    free(merger);
}
