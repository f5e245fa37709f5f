#include "machine/lists/covers.h"

#include "base/check.h"
#include "machine/state.h"

/* New rows. */

static void covers_plant_group(struct machine *machine, const struct trie_pending *touched, size_t touched_count) {
    struct subjects *subjects = &machine->subjects;
    struct cover_key keys[COVERS_GROUP];
    struct cover_walk walks[COVERS_GROUP];
    struct row *rows[COVERS_GROUP];
    size_t count = 0;
    for (size_t i = 0; i < touched_count; i++) {
        struct row *row = (struct row *)touched[i].leaf;
        if (row->is_case) continue; /* its subject is mere text */
        if (row->belief_bytes > 0 || row->node != NULL || cover_key_of(row_subject(row), &keys[count]) == COVER_NONE)
            continue;
        walks[count] =
            (struct cover_walk){.key = cover_bits_of(&keys[count]), .nodes = {subjects->covers[row->topic].root}};
        rows[count++] = row;
    }
    cover_tree_foresee(walks, count);
    for (size_t i = 0; i < count; i++) {
        rows[i]->node = cover_tree_add(&subjects->covers[rows[i]->topic], &machine->pool, &keys[i],
                                       cover_walk_near(&walks[i]), rows[i]);
        subjects->urls_touched += keys[i].kind == COVER_URL;
    }
}

void covers_plant(struct machine *machine) {
    const struct trie_pending *touched = machine->subjects.touched;
    for (uint64_t i = 0, count = machine->subjects.touched_count; i < count; i += COVERS_GROUP) {
        for (uint64_t next = i + COVERS_GROUP; next < num_min_u64(i + 2 * COVERS_GROUP, count); next++) {
            __builtin_prefetch(&((const struct row *)touched[next].leaf)->node);
            __builtin_prefetch(((const struct row *)touched[next].leaf)->data + 16);
        }
        covers_plant_group(machine, touched + i, num_min_u64(COVERS_GROUP, count - i));
    }
}

/* Kin. */

static struct row *covers_twin_of(const struct cover_tree *tree, struct cover_bits url) {
    struct cover_key key;
    struct cover_path path;
    key.bits = url.count;
    memcpy(key.bytes, url.bytes, cover_bytes(url.count));
    cover_key_twin(&key);
    cover_tree_search(tree, cover_bits_of(&key), &path);
    return path.own != NULL ? path.own->row : NULL;
}

void covers_find(const struct machine *machine, uint32_t topic, struct slice subject, const struct row *row,
                 struct kin *ret_kin) {
    const struct cover_tree *tree = &machine->subjects.covers[topic];
    const struct cover_node *node = row != NULL ? row->node : NULL;
    struct cover_key key;
    ret_kin->topic = topic;
    ret_kin->kind = COVER_NONE;
    ret_kin->row = row;
    ret_kin->twin = NULL;
    ret_kin->has_host = false;
    ret_kin->path.count = 0;
    if (!record_topic_has_covers(&machine->topics.slots[topic].shown.record)) return;
    ret_kin->kind = node != NULL ? (enum cover_kind)node->kind : cover_key_of(subject, &key);
    if (ret_kin->kind == COVER_NONE) return;
    struct cover_bits bits = node != NULL ? cover_node_bits(node) : cover_bits_of(&key);
    /* Only networks can lie above an address, so the search needn't go deeper than they do. */
    if (ret_kin->kind == COVER_ADDRESS) bits.count = (uint32_t)num_min_u64(bits.count, tree->network_bits_max + 1);
    if (node != NULL)
        cover_tree_above(tree, node, &ret_kin->path);
    else
        cover_tree_search(tree, bits, &ret_kin->path);
    if (ret_kin->kind != COVER_URL) return;
    ret_kin->twin = covers_twin_of(tree, bits);
    ret_kin->has_host =
        ret_kin->path.count > 0 && cover_is_host(cover_node_bits(ret_kin->path.above[ret_kin->path.count - 1]), bits);
}

struct row *covers_unsettled(const struct kin *kin) {
    for (uint32_t i = 0; i < kin->path.count; i++)
        if (kin->path.above[i]->row->flags & ROW_TOUCHED) return kin->path.above[i]->row;
    return NULL;
}

void covers_touch_twins(struct machine *machine) {
    const struct subjects *subjects = &machine->subjects;
    for (uint64_t i = 0, count = subjects->urls_touched > 0 ? subjects->touched_count : 0; i < count; i++) {
        const struct row *row = (const struct row *)subjects->touched[i].leaf;
        if (row->node == NULL || row->node->kind != COVER_URL) continue;
        if (!record_topic_has_covers(subjects_topic(machine, row))) continue;
        struct row *twin = covers_twin_of(&subjects->covers[row->topic], cover_node_bits(row->node));
        if (twin != NULL) subjects_touch(machine, twin);
    }
}

/* Judging. */

struct covers_court {
    const struct machine *machine;
    const struct kin *kin;
    struct hearing_case c;
};

/* Another row may not have dropped its expired reports yet. */
static void covers_hear_row(const struct covers_court *court, struct hearing *hearing, enum nearness nearness,
                            const struct row *row) {
    uint64_t lifetime_us = court->c.rule->terms.lifetime_us, now_us = court->machine->setting.now_us;
    for (uint32_t i = 0; row != NULL && i < row->reports;) {
        struct machine_report report;
        row_report(row, i, &report);
        struct heard_report heard = {report.member, 0, &report.marks, report.ratios};
        memcpy(&heard.source, report.tag, sizeof heard.source);
        bool has_ended =
            row != court->kin->row && machine_end_us(report.told_us, report.marks.until_us, lifetime_us) <= now_us;
        i = has_ended || hearing_take(hearing, nearness, &heard) ? i + 1 : row_first_of(row, report.member + 1);
    }
}
_Static_assert(OBSERVATION_TAG_BYTES == sizeof(uint64_t), "a tag is a source, and is only compared");

static void covers_hear(const void *context, struct hearing *hearing, bool with_covers) {
    const struct covers_court *court = context;
    const struct kin *kin = court->kin;
    covers_hear_row(court, hearing, NEAR_SUBJECT, kin->row);
    covers_hear_row(court, hearing, NEAR_SUBJECT, kin->twin);
    for (uint32_t i = kin->path.count; with_covers && i > 0; i--)
        covers_hear_row(court, hearing, kin->has_host && i == kin->path.count ? NEAR_HOST : NEAR_COVER,
                        kin->path.above[i - 1]->row);
}

/* A row without reports is about to go, so it must end without a verdict or an entry, whatever its kin say. */
static void covers_hear_nothing(const void *context, struct hearing *hearing, bool with_covers) {
    (void)context;
    (void)hearing;
    (void)with_covers;
}

static enum list_place covers_inherited(const struct kin *kin) {
    return kin->path.count > 0 ? row_inside(kin->path.above[kin->path.count - 1]->row, kin->has_host) : LIST_ABSENT;
}

static void covers_convene(const struct machine *machine, const struct kin *kin, struct covers_court *ret_court) {
    const struct topic_slot *topic = &machine->topics.slots[kin->topic];
    *ret_court = (struct covers_court){machine,
                                       kin,
                                       {.rule = &topic->rule,
                                        .context = &machine->topics.list_context,
                                        .source = covers_hear,
                                        .source_context = ret_court,
                                        .kind = kin->kind,
                                        .inherited = covers_inherited(kin),
                                        .held = topic->held}};
    if (machine->setting.rules >= RULES_BUDGETS)
        ret_court->c.claim = (struct budget_claim){
            .budgets = &topic->budgets, .terms = &topic->rule.terms.list, .heads = topic->rule_heads};
    for (uint32_t i = 0; i < kin->path.count; i++)
        ret_court->c.is_cover_in_transit |= row_is_in_transit(kin->path.above[i]->row);
}

const struct listing *covers_gather(const struct machine *machine, const struct kin *kin) {
    struct covers_court court;
    covers_convene(machine, kin, &court);
    hearing_gather(machine->subjects.hearing, &court.c, FACET_ITSELF, true);
    return hearing_listing(machine->subjects.hearing);
}

void covers_judge(const struct machine *machine, const struct kin *kin, struct memo *memo,
                  struct record_belief *belief, struct row_extra *extra) {
    struct hearing *hearing = machine->subjects.hearing;
    struct covers_court court;
    struct question_result result;
    struct finding finding;
    covers_convene(machine, kin, &court);
    if (kin->row->reports == 0) court.c.source = covers_hear_nothing;
    for (size_t i = 0; i < FACETS; i++)
        court.c.holders[i] = extra->is_placed ? extra->placement.facets[i].holder : WITNESSES_NOBODY;
    court.c.claim.subject = row_subject(kin->row);
    court.c.claim.paid = &extra->charges;
    bool has_objector = hearing_place(hearing, &court.c, &result, &finding, &extra->placement);
    extra->charges = *hearing_charges(hearing);
    entry_fill_numbers(&machine->setting, listing_question(hearing_listing(hearing)), &result, belief);
    belief->items = kin->row->reports;
    belief->status = result.decided ? QUESTION_DECIDED : QUESTION_OPEN;
    belief->is_disputed = finding.place == LIST_DISPUTED;
    extra->list_support = finding.support;
    extra->is_placed = true;
    if (memo != NULL && !has_objector) memo_fill(memo, belief, extra);
}

/* Spreading. */

static bool covers_count_row(void *context, struct row *row) {
    uint64_t *allowance = context;
    (void)row;
    if (*allowance == 0) return false;
    --*allowance;
    return true;
}

static bool covers_touch_row(void *context, struct row *row) {
    subjects_touch(context, row);
    return true;
}

/* All rows inside, or none. Counting them uses up the allowance too. */
static bool covers_touch_inside(struct machine *machine, const struct cover_node *node, bool has_reserve) {
    bool fits = cover_tree_each_inside(node, covers_count_row, &machine->subjects.allowance) ||
                (has_reserve && cover_tree_each_inside(node, covers_count_row, &machine->subjects.reserve));
    return fits && cover_tree_each_inside(node, covers_touch_row, machine);
}

/* What the rows inside have gone by so far. They saw through a row that is new, and nothing in one from older rules. */
static enum list_place covers_was_inside(const struct kin *kin, const struct row_extra *before, bool is_url_on_it) {
    if (before->is_placed) return placement_inside(&before->placement, is_url_on_it);
    return kin->row->belief_bytes == 0 ? covers_inherited(kin) : LIST_ABSENT;
}

static bool covers_differs_inside(const struct kin *kin, const struct row_extra *before,
                                  const struct row_extra *extra) {
    if ((kin->row->flags & ROW_CHANGED) && (extra->placement.reaches || before->placement.reaches)) return true;
    return covers_was_inside(kin, before, false) != placement_inside(&extra->placement, false) ||
           covers_was_inside(kin, before, true) != placement_inside(&extra->placement, true);
}

static void covers_keep_numbers(const struct placed_facet *listed, struct row_extra *extra) {
    extra->placement.facets[FACET_BELOW].support = listed->support;
    extra->placement.facets[FACET_BELOW].witnesses = listed->witnesses;
}

static enum facet covers_facet_inside(enum cover_kind kind) {
    return kind == COVER_NAME ? FACET_BELOW : FACET_ITSELF;
}

static void covers_set_transit(struct row_extra *extra, uint64_t since_us, enum transit transit) {
    extra->transit_us = since_us;
    extra->transit = transit;
}

/* A cover from older rules is in the list already, and one that only inherits its place goes with the cover above. */
static void covers_begin_transit(const struct machine *machine, const struct kin *kin, const struct row_extra *before,
                                 struct row_extra *extra) {
    enum facet facet = covers_facet_inside(kin->kind);
    enum list_place was = covers_was_inside(kin, before, false), is = placement_inside(&extra->placement, false);
    uint64_t now_us = num_max_u64(machine->setting.now_us, 1);
    if (!before->placement.facets[facet].is_said && !extra->placement.facets[facet].is_said) return;
    if (before->is_placed && was == LIST_LISTED && is != LIST_LISTED) {
        covers_set_transit(extra, now_us, TRANSIT_LISTED);
        covers_keep_numbers(&before->placement.facets[facet], extra);
    }
    if (!before->is_placed && kin->row->belief_bytes > 0) return;
    /* A hole that closes has no entry afterwards, but it would block the exceptions inside it just the same. */
    bool may_begin = extra->placement.facets[facet].is_said || machine->setting.rules >= RULES_BUDGETS;
    if (was == LIST_ABSENT && is != LIST_ABSENT && may_begin)
        covers_set_transit(extra, now_us, before->placement.facets[facet].is_said ? TRANSIT_FREE : TRANSIT_UNSAID);
}

/* Liars can use up the allowance with covers that change nothing. A small cover that begins or ends does not wait behind those. */
static bool covers_has_reserve(const struct machine *machine, const struct kin *kin, const struct row_extra *before,
                               const struct row_extra *extra) {
    uint64_t rows_max = COVERS_SMALL;
    if (before->transit_us > 0) return false;
    if (!(kin->row->flags & ROW_CHANGED)) return true;
    return machine->setting.rules >= RULES_BUDGETS &&
           covers_was_inside(kin, before, false) != placement_inside(&extra->placement, false) &&
           cover_tree_each_inside(kin->row->node, covers_count_row, &rows_max);
}

/* A transit also ends when the cover is again what the list has. */
void covers_spread(struct machine *machine, const struct kin *kin, const struct row_extra *before,
                   struct row_extra *extra) {
    const struct cover_node *node = kin->kind != COVER_NONE ? kin->row->node : NULL;
    enum list_place shown = before->transit == TRANSIT_LISTED ? LIST_LISTED : LIST_ABSENT;
    bool has_inside = node != NULL && !cover_node_is_leaf(node) && !machine->topics.slots[kin->topic].is_ending;
    bool is_back = before->transit_us > 0 && placement_inside(&extra->placement, false) == shown;
    bool is_through = is_back || (before->transit_us > 0 && sweep_has_passed(&machine->sweep, before->transit_us));
    if (is_through || !has_inside) covers_set_transit(extra, 0, 0);
    if (extra->transit_us > 0 && shown == LIST_LISTED)
        covers_keep_numbers(&before->placement.facets[FACET_BELOW], extra);
    if (!has_inside || (!is_through && !covers_differs_inside(kin, before, extra))) return;
    if (covers_touch_inside(machine, node, covers_has_reserve(machine, kin, before, extra))) {
        covers_set_transit(extra, 0, 0);
        return;
    }
    sweep_start(machine);
    if (before->transit_us == 0) covers_begin_transit(machine, kin, before, extra);
}

bool covers_entry(const struct row *row, const struct row_extra *extra, struct slice subject,
                  struct list_entry *ret_entry) {
    struct placement shown = extra->placement;
    if (extra->transit_us > 0) {
        struct placed_facet inside = shown.facets[FACET_BELOW];
        inside.place = extra->transit == TRANSIT_LISTED ? LIST_LISTED : LIST_ABSENT;
        inside.is_said = extra->transit != TRANSIT_UNSAID;
        shown.facets[covers_facet_inside(row->node != NULL ? (enum cover_kind)row->node->kind : COVER_NONE)] = inside;
    }
    return placement_entry(&shown, subject, ret_entry);
}
