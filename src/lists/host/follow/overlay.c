#include "follow/overlay.h"

#include "base/planted_bug.h"

/* What an entry says of its subject and of all inside it, as enum blocklist_saying. All zeros: there is no entry. */
struct overlay_sayings {
    uint8_t itself, inside;
};

/* A value of the tree. One that neither list has is there only while it is due. */
struct overlay_subject {
    struct overlay_sayings sides[OVERLAY_SIDES];
    struct overlay_sayings shown;
    bool is_ended;
};

static struct overlay_subject *overlay_subject_of(const struct subject_node *node) {
    return subject_node_value(node);
}

void overlay_init(struct overlay *overlay) {
    *overlay = (struct overlay){.tree.value_bytes = sizeof(struct overlay_subject)};
}

void overlay_free(struct overlay *overlay) {
    subject_tree_free(&overlay->tree);
    filter_free(&overlay->filter);
}

/* The two lists. */

static bool overlay_clear_side(void *side, struct slice subject, void *value) {
    (void)subject;
    ((struct overlay_subject *)value)->sides[*(enum overlay_side *)side] = (struct overlay_sayings){0};
    return true;
}

void overlay_begin(struct overlay *overlay, enum overlay_side side, const struct blocklist_choice *choice) {
    (void)subject_tree_each_after(&overlay->tree, slice_of(NULL, 0), overlay_clear_side, &side);
    subject_tree_wake(&overlay->tree, NULL);
    overlay->choices[side] = *choice;
    overlay->entries[side] = 0;
}

static uint8_t overlay_read_place(const struct blocklist_choice *choice, enum list_place place, uint32_t support) {
    bool is_taken = place == LIST_LISTED || (place == LIST_DISPUTED && choice->takes_disputed);
    return is_taken && support >= choice->min_support ? BLOCKLIST_BLOCKS : BLOCKLIST_FREES;
}

/* Outlets make an exception of a name that the filter leaves out. It must be one only in the list that has it. */
static void overlay_filter_name(struct filter *filter, struct slice text, struct overlay_sayings *said) {
    struct subject name;
    enum filter_reason reason = filter_judge(filter, text, &name);
    if (reason == FILTER_SPELLING) {
        said->inside = BLOCKLIST_INHERITS;
        return;
    }
    if (reason != FILTER_PASSES) said->itself = BLOCKLIST_FREES;
    if (said->inside == BLOCKLIST_BLOCKS && (reason != FILTER_PASSES || filter_is_suffix(filter, name.text)))
        said->inside = BLOCKLIST_FREES;
}

static struct overlay_sayings overlay_read(struct overlay *overlay, const struct blocklist_choice *choice,
                                           enum cover_kind kind, const struct list_entry *entry) {
    struct overlay_sayings said = {overlay_read_place(choice, list_entry_place(entry), entry->support),
                                   BLOCKLIST_INHERITS};
    bool has_covered_name = kind == COVER_NAME && choice->has_covers;
    if (kind == COVER_NETWORK) said.inside = said.itself;
    if (has_covered_name && entry->below.is_said)
        said.inside = overlay_read_place(choice, entry->below.place, entry->below.support);
    if (kind == COVER_NAME) overlay_filter_name(&overlay->filter, entry->subject, &said);
    return said.itself == BLOCKLIST_BLOCKS || choice->has_covers ? said : (struct overlay_sayings){0};
}

void overlay_set(struct overlay *overlay, enum overlay_side side, struct slice subject,
                 const struct list_entry *entry) {
    struct subject_node *node = subject_tree_add(&overlay->tree, subject);
    struct overlay_sayings *said = &overlay_subject_of(node)->sides[side], was = *said;
    *said = entry != NULL ? overlay_read(overlay, &overlay->choices[side], (enum cover_kind)node->kind, entry)
                          : (struct overlay_sayings){0};
    if (PLANTED_BUG(REMOVAL_FREES_BOTH_LISTS) && entry == NULL) overlay_subject_of(node)->sides[OVERLAY_OWN] = *said;
    overlay->entries[side] += said->itself != BLOCKLIST_INHERITS;
    overlay->entries[side] -= was.itself != BLOCKLIST_INHERITS;
    if (said->inside != was.inside)
        subject_tree_wake(&overlay->tree, node);
    else
        subject_node_set_due(node, 0);
    subject_tree_pack(&overlay->tree, node);
}

void overlay_set_ended(struct overlay *overlay, struct slice subject, bool is_ended) {
    struct subject_node *node = subject_tree_add(&overlay->tree, subject);
    overlay_subject_of(node)->is_ended = is_ended;
    subject_tree_wake(&overlay->tree, node);
    subject_tree_pack(&overlay->tree, node);
}

/* A ban of a name says nothing of those below it. */
static struct overlay_sayings overlay_said(const struct overlay *overlay, const struct overlay_subject *subject,
                                           enum overlay_side side, bool is_network) {
    struct overlay_sayings said = subject->sides[side];
    if (side != OVERLAY_GROUP || !subject->is_ended) return said;
    said.itself = overlay->choices[side].has_covers ? BLOCKLIST_FREES : BLOCKLIST_INHERITS;
    if (is_network) said.inside = said.itself;
    return said;
}

/* Their union. */

/* No outlet nests URLs. */
static bool overlay_is_covered(const struct overlay *overlay, const struct subject_node *node,
                               enum overlay_side side) {
    while (node->kind != COVER_URL && (node = subject_node_above(node)) != NULL) {
        uint8_t inside = overlay_said(overlay, overlay_subject_of(node), side, node->kind == COVER_NETWORK).inside;
        if (inside != BLOCKLIST_INHERITS) return inside == BLOCKLIST_BLOCKS;
    }
    return false;
}

static bool overlay_blocks(uint8_t saying, bool is_covered) {
    return saying == BLOCKLIST_INHERITS ? is_covered : saying == BLOCKLIST_BLOCKS;
}

/* A subject that a list names keeps its entry inside a cover, for the formats without wildcards. */
static struct overlay_sayings overlay_unite(const struct overlay *overlay, const struct subject_node *node) {
    bool is_covered = false, is_named = false, itself = false, inside = false;
    for (enum overlay_side side = 0; side < OVERLAY_SIDES; side++) {
        const struct overlay_sayings said =
            overlay_said(overlay, overlay_subject_of(node), side, node->kind == COVER_NETWORK);
        bool is_covered_here = overlay_is_covered(overlay, node, side);
        is_covered |= is_covered_here;
        is_named |= said.itself == BLOCKLIST_BLOCKS;
        itself |= overlay_blocks(said.itself, is_covered_here);
        inside |= overlay_blocks(said.inside, is_covered_here);
    }
    struct overlay_sayings united = {0};
    if (node->kind == COVER_NAME && inside != is_covered) united.inside = inside ? BLOCKLIST_BLOCKS : BLOCKLIST_FREES;
    if (is_named || itself != is_covered || united.inside != BLOCKLIST_INHERITS)
        united.itself = itself ? BLOCKLIST_BLOCKS : BLOCKLIST_FREES;
    return united;
}

/* NULL if it says nothing. */
static struct list_entry *overlay_spell(struct slice subject, struct overlay_sayings shown,
                                        struct list_entry *ret_entry) {
    *ret_entry = (struct list_entry){.subject = subject,
                                     .support = MEMBERS_MAX,
                                     .is_free = shown.itself == BLOCKLIST_FREES,
                                     .has_witnesses = true,
                                     .witnesses = 1};
    if (shown.inside != BLOCKLIST_INHERITS)
        ret_entry->below =
            (struct list_below){true, shown.inside == BLOCKLIST_BLOCKS ? LIST_LISTED : LIST_ABSENT, MEMBERS_MAX, 1};
    return shown.itself != BLOCKLIST_INHERITS ? ret_entry : NULL;
}

bool overlay_settle(struct overlay *overlay, overlay_listener *tell, void *context) {
    bool has_changed = false;
    for (struct subject_node *node; (node = subject_tree_due(&overlay->tree, 0)) != NULL;) {
        struct overlay_subject *subject = overlay_subject_of(node);
        const struct overlay_sayings was = subject->shown;
        const struct slice text = subject_node_text(node);
        struct list_entry entry;
        subject->shown = overlay_unite(overlay, node);
        bool is_new = was.itself != subject->shown.itself || was.inside != subject->shown.inside;
        if (is_new && tell != NULL) tell(context, text, overlay_spell(text, subject->shown, &entry));
        has_changed |= is_new;
        if (subject->sides[OVERLAY_GROUP].itself == BLOCKLIST_INHERITS &&
            subject->sides[OVERLAY_OWN].itself == BLOCKLIST_INHERITS && !subject->is_ended) {
            subject_tree_remove(&overlay->tree, node);
        } else {
            subject_node_set_due(node, SUBJECT_NEVER_DUE);
            subject_tree_pack(&overlay->tree, node);
        }
    }
    return has_changed;
}

struct overlay_walk {
    void (*visit)(void *context, const struct list_entry *entry);
    void *context;
};

static bool overlay_visit(void *context, struct slice subject, void *value) {
    const struct overlay_walk *walk = context;
    struct list_entry entry;
    if (overlay_spell(subject, ((const struct overlay_subject *)value)->shown, &entry) != NULL)
        walk->visit(walk->context, &entry);
    return true;
}

void overlay_each(const struct overlay *overlay, void (*visit)(void *context, const struct list_entry *entry),
                  void *context) {
    (void)subject_tree_each_after(&overlay->tree, slice_of(NULL, 0), overlay_visit,
                                  &(struct overlay_walk){visit, context});
}

void overlay_each_within(struct overlay *overlay, const struct prefix *network,
                         void (*visit)(void *context, const struct list_entry *entry), void *context) {
    char text[PREFIX_TEXT_BYTES];
    prefix_text(network, text);
    subject_tree_each_within(&overlay->tree, slice_of_text(text), overlay_visit,
                             &(struct overlay_walk){visit, context});
}

bool overlay_find(const struct overlay *overlay, enum overlay_side side, struct slice subject,
                  struct list_entry *ret_entry) {
    const struct overlay_subject *found = subject_tree_value(&overlay->tree, subject);
    return found != NULL && overlay_spell(subject, overlay_said(overlay, found, side, false), ret_entry) != NULL;
}

unsigned overlay_sides_blocking(const struct overlay *overlay, struct slice subject) {
    const struct overlay_subject *found = subject_tree_value(&overlay->tree, subject);
    unsigned sides = 0;
    for (unsigned side = 0; found != NULL && side < OVERLAY_SIDES; side++)
        sides |= (unsigned)(overlay_said(overlay, found, side, false).itself == BLOCKLIST_BLOCKS) << side;
    return sides;
}
