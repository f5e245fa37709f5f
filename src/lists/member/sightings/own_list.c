#include "sightings/own_list.h"

#include "base/num.h"
#include "base/planted_bug.h"
#include "belief/huber.h"
#include "belief/lists/hearing.h"
#include "index/list_changes.h"
#include "subject/tree.h"
#include "text/array.h"
#include "text/intern.h"
#include "wire/lists/delta.h"

/* A report is packed into words: its source, its reach, then its ratios. */
enum { OWN_SOURCE, OWN_REACH, OWN_RATIOS };

struct own_reports_packed {
    int64_t *words; /* owned */
    size_t count;
};

/* A value of the tree. One without reports is there only while it is due. */
struct own_subject {
    const int64_t *reports;            /* interned; NULL: none */
    const struct placement *placement; /* likewise */
    uint64_t end_us;                   /* of the first of its reports to end */
    uint64_t version;                  /* the list's when they were read; 0: they may have changed */
};

struct own_list {
    struct subject_tree tree;
    struct subject_tree inbox; /* touched during the pass */
    struct interned_set interned;
    bool is_in_pass;
    uint64_t version; /* grows when all reports have to be read again */
    struct list_rule rule;
    bool has_covers;
    struct hearing *hearing;
    struct text journal;
    uint64_t floor;                      /* the position of its start */
    uint64_t now_us;                     /* when the pass began */
    uint64_t period_us, period_position; /* at which the present period began */
    /* While a subject is read. */
    struct own_reports_packed heard;
    uint64_t end_us;
};

static struct own_subject *own_subject_of(const struct subject_node *node) { return subject_node_value(node); }

static const struct placement *own_placement_of(const struct own_subject *own) {
    static const struct placement none;
    return own->placement != NULL ? own->placement : &none;
}

static size_t own_list_report_words(const struct own_list *list) {
    return OWN_RATIOS + list->rule.terms.hypotheses_count - 1;
}

struct own_list *own_list_new(uint64_t position) {
    struct own_list *list = malloc(sizeof *list);
    CHECK(list != NULL);
    *list = (struct own_list){
        .tree.value_bytes = sizeof(struct own_subject), .hearing = calloc(1, hearing_bytes()), .floor = position};
    CHECK(list->hearing != NULL);
    return list;
}

static bool own_list_forget_reports(void *interned, struct slice subject, void *value) {
    struct own_subject *own = value;
    (void)subject;
    intern_release(interned, own->reports);
    own->reports = NULL;
    return true;
}

static bool own_list_forget_all(void *interned, struct slice subject, void *value) {
    intern_release(interned, ((struct own_subject *)value)->placement);
    return own_list_forget_reports(interned, subject, value);
}

void own_list_free(struct own_list *list) {
    (void)subject_tree_each_after(&list->tree, slice_of(NULL, 0), own_list_forget_all, &list->interned);
    subject_tree_free(&list->tree);
    subject_tree_free(&list->inbox);
    text_free(&list->journal);
    free(list->hearing);
    free(list);
}

/* However many witnesses the group has voted for, a member alone is the only one. */
void own_list_set_terms(struct own_list *list, const struct record_topic *topic) {
    struct topic_terms terms = topic->terms;
    terms.list.witnesses = WITNESSES_AUTO;
    terms.terms.min_contributors = 1;
    terms.terms.min_margin = 0;
    if (terms.hypotheses_count != list->rule.terms.hypotheses_count)
        (void)subject_tree_each_after(&list->tree, slice_of(NULL, 0), own_list_forget_reports, &list->interned);
    witnesses_rule(hearing_listing(list->hearing), &terms, 1, &list->rule);
    list->has_covers = record_topic_has_covers(topic);
    list->version++;
    subject_tree_wake(&list->tree, NULL);
}

void own_list_touch(struct own_list *list, struct slice subject) {
    struct subject_node *node = subject_tree_add(list->is_in_pass ? &list->inbox : &list->tree, subject);
    if (list->is_in_pass) return;
    own_subject_of(node)->version = 0;
    subject_node_set_due(node, 0);
}

static bool own_list_note_touched(void *inbox, struct slice subject, void *value) {
    (void)value;
    (void)subject_tree_add(inbox, subject);
    return true;
}

static bool own_list_take_touched(void *list, struct slice subject, void *value) {
    (void)value;
    own_list_touch(list, subject);
    return true;
}

/* A network that is no subject is put in for a moment, to find those above it. The tree must not change while it is walked. */
bool own_list_touch_around(struct own_list *list, struct slice network) {
    struct subject_tree touched = {0};
    bool is_new = subject_tree_value(&list->tree, network) == NULL;
    subject_tree_each_within(&list->tree, network, own_list_note_touched, &touched);
    struct subject_node *top = subject_tree_add(&list->tree, network);
    bool has_key = top->kind != COVER_NONE;
    for (const struct subject_node *above = top; (above = subject_node_above(above)) != NULL;)
        (void)subject_tree_add(&touched, subject_node_text(above));
    if (is_new) subject_tree_remove(&list->tree, top);
    (void)subject_tree_each_after(&touched, slice_of(NULL, 0), own_list_take_touched, list);
    subject_tree_free(&touched);
    return has_key;
}

bool own_list_has(const struct own_list *list, struct slice subject) {
    return subject_tree_value(&list->tree, subject) != NULL || subject_tree_value(&list->inbox, subject) != NULL;
}

bool own_list_is_in_pass(const struct own_list *list) { return list->is_in_pass; }

/* The journal. */

uint64_t own_list_position(const struct own_list *list) { return list->floor + list->journal.bytes; }

static bool own_list_has_position(const struct own_list *list, uint64_t position) {
    if (position < list->floor || position > own_list_position(list)) return false;
    return position == list->floor || list->journal.data[position - list->floor - 1] == '\n';
}

bool own_list_changes(const struct own_list *list, uint64_t from, uint64_t to, struct slice *ret_lines) {
    if (from > to || !own_list_has_position(list, from) || !own_list_has_position(list, to)) return false;
    *ret_lines = slice_of(from < to ? list->journal.data + (from - list->floor) : NULL, (size_t)(to - from));
    return true;
}

static void own_list_put_line(struct text *text, struct slice subject, const struct list_entry *entry) {
    uint8_t line[CERTIFICATE_ENTRY_BYTES_MAX];
    struct writer writer = writer_of(line, sizeof line);
    if (entry != NULL)
        certificate_put_entry(&writer, entry);
    else
        delta_put_gone(&writer, subject);
    CHECK(writer_status(&writer) == STATUS_OK);
    text_put(text, line, writer.bytes);
}

/* Into new memory, so that the old is given back. */
static void own_list_forget_lines(struct own_list *list, size_t bytes) {
    struct text kept = {0};
    text_put(&kept, list->journal.data + bytes, list->journal.bytes - bytes);
    CHECK(!kept.failed);
    text_free(&list->journal);
    list->journal = kept;
    list->floor += bytes;
}

/* As the journals of the group's lists do. */
static void own_list_age(struct own_list *list) {
    if (list->now_us < list->period_us + LIST_CHANGES_PERIOD_US) return;
    if (list->journal.bytes > LIST_CHANGES_SMALL_BYTES && list->period_position > list->floor)
        own_list_forget_lines(list, (size_t)(list->period_position - list->floor));
    list->period_us = list->now_us;
    list->period_position = own_list_position(list);
}

static void own_list_note(struct own_list *list, struct slice subject, const struct placement *was,
                          const struct placement *is) {
    struct text *journal = &list->journal;
    struct list_entry entries[2];
    const struct list_entry *after = placement_entry(is, subject, &entries[1]) ? &entries[1] : NULL;
    if (list_entries_equal(placement_entry(was, subject, &entries[0]) ? &entries[0] : NULL, after)) return;
    own_list_put_line(journal, subject, after);
    CHECK(!journal->failed);
    if (journal->bytes <= OWN_JOURNAL_BYTES_MAX) return;
    size_t cut = journal->bytes / 2;
    while (journal->data[cut - 1] != '\n') cut++;
    own_list_forget_lines(list, cut);
}

/* Placing. */

/* NULL if it has none. */
static struct subject_node *own_list_twin(const struct own_list *list, const struct subject_node *node) {
    uint8_t text[SUBJECT_BYTES_MAX];
    struct writer writer = writer_of(text, sizeof text);
    bool may_have = list->has_covers && node->kind == COVER_URL && cover_twin(subject_node_text(node), &writer);
    return may_have ? subject_tree_find(&list->tree, writer_slice(&writer)) : NULL;
}

struct own_court {
    const struct own_list *list;
    const struct subject_node *node, *twin, *above;
    bool has_host; /* it is a URL on the name above it */
};

static void own_court_hear_node(const struct own_court *court, struct hearing *hearing, enum nearness nearness,
                                const struct subject_node *node) {
    const int64_t *reports = own_subject_of(node)->reports;
    for (size_t at = 0; at < intern_bytes(reports) / sizeof *reports; at += own_list_report_words(court->list)) {
        const int64_t *words = reports + at;
        const struct report_marks marks = {.reach = (enum reach_of_name)words[OWN_REACH]};
        if (!hearing_take(hearing, nearness,
                          &(struct heard_report){0, (uint64_t)words[OWN_SOURCE], &marks, words + OWN_RATIOS}))
            return;
    }
}

static void own_court_hear(const void *context, struct hearing *hearing, bool with_covers) {
    const struct own_court *court = context;
    own_court_hear_node(court, hearing, NEAR_SUBJECT, court->node);
    if (court->twin != NULL) own_court_hear_node(court, hearing, NEAR_SUBJECT, court->twin);
    for (const struct subject_node *above = court->above; with_covers && above != NULL;
         above = subject_node_above(above))
        own_court_hear_node(court, hearing, court->has_host && above == court->above ? NEAR_HOST : NEAR_COVER, above);
}

/* Field by field, so that equal ones have equal padding. */
static const struct placement *own_list_intern(struct own_list *list, const struct placement *placement) {
    struct placement plain;
    memset(&plain, 0, sizeof plain);
    for (size_t i = 0; i < FACETS; i++) {
        plain.facets[i].place = placement->facets[i].place;
        plain.facets[i].is_said = placement->facets[i].is_said;
        plain.facets[i].support = placement->facets[i].support;
        plain.facets[i].witnesses = placement->facets[i].witnesses;
        plain.facets[i].holder = placement->facets[i].holder;
    }
    plain.outcome = placement->outcome;
    plain.reaches = placement->reaches;
    return intern_hold(&list->interned, slice_of(&plain, sizeof plain));
}

/* Interned. */
static const struct placement *own_list_judge(struct own_list *list, const struct subject_node *node) {
    static const uint32_t weights[MEMBERS_MAX] = {HUBER_WEIGHT_ONE}, held[MEMBERS_MAX];
    static const struct question_context alone = {.members = 1, .heads = 1, .quorum = 1, .weights = weights};
    /* Alone it is never charged. But as in a group, only a doubt about the subject itself cuts a hole. */
    static struct budgets unused;
    static const struct charges unpaid;
    const struct subject_node *above = list->has_covers ? subject_node_above(node) : NULL;
    const struct own_court court = {
        list, node, own_list_twin(list, node), above,
        above != NULL && node->kind == COVER_URL &&
            cover_is_host((struct cover_bits){above->key, above->bits}, (struct cover_bits){node->key, node->bits})};
    const struct hearing_case c = {
        .rule = &list->rule,
        .context = &alone,
        .source = own_court_hear,
        .source_context = &court,
        .kind = list->has_covers ? (enum cover_kind)node->kind : COVER_NONE,
        .inherited =
            above != NULL ? placement_inside(own_placement_of(own_subject_of(above)), court.has_host) : LIST_ABSENT,
        .held = held,
        .holders = {WITNESSES_NOBODY, WITNESSES_NOBODY},
        .claim = {&unused, &list->rule.terms.list, 1, subject_node_text(node), &unpaid}};
    struct question_result belief;
    struct finding finding;
    struct placement placement;
    (void)hearing_place(list->hearing, &c, &belief, &finding, &placement);
    return own_list_intern(list, &placement);
}

void own_list_hear(struct own_list *list, const struct own_report *report) {
    struct own_reports_packed *heard = &list->heard;
    if (report->end_us <= list->now_us) return;
    list->end_us = num_min_u64(list->end_us, report->end_us);
    heard->words = reallocarray(heard->words, heard->count + own_list_report_words(list), sizeof *heard->words);
    CHECK(heard->words != NULL);
    int64_t *words = heard->words + heard->count;
    words[OWN_SOURCE] = (int64_t)report->source;
    words[OWN_REACH] = report->reach;
    memcpy(words + OWN_RATIOS, report->ratios, (own_list_report_words(list) - OWN_RATIOS) * sizeof *words);
    heard->count += own_list_report_words(list);
}

/* Takes the reports that were just heard. All that goes by them is due if they have changed. */
static void own_list_renew(struct own_list *list, struct subject_node *node) {
    const int64_t *reports =
        intern_hold(&list->interned, slice_of(list->heard.words, list->heard.count * sizeof *reports));
    bool is_same = reports == own_subject_of(node)->reports;
    struct subject_node *twin = is_same ? NULL : own_list_twin(list, node);
    free(list->heard.words);
    intern_release(&list->interned, own_subject_of(node)->reports);
    own_subject_of(node)->reports = reports;
    if (twin != NULL) subject_node_set_due(twin, 0);
    if (!is_same && list->has_covers) subject_tree_wake(&list->tree, node);
    own_subject_of(node)->end_us = list->end_us;
    own_subject_of(node)->version = list->version;
}

/* A subject that is due only for a cover's sake keeps its reports, so that it doesn't run ahead of the inbox. */
static void own_list_place(struct own_list *list, struct subject_node *node, own_reader *read, void *context) {
    struct own_subject *own = own_subject_of(node);
    const struct slice subject = subject_node_text(node);
    const struct placement was = *own_placement_of(own), *held = own->placement;
    if (own->version != list->version || own->end_us <= list->now_us) {
        list->heard = (struct own_reports_packed){0};
        list->end_us = SUBJECT_NEVER_DUE;
        read(context, list, subject);
        own_list_renew(list, node);
    }
    subject_node_set_due(node, PLANTED_BUG(OWN_LIST_MISSES_ENDS) ? SUBJECT_NEVER_DUE : own->end_us);
    own->placement = own->reports != NULL ? own_list_judge(list, node) : NULL;
    intern_release(&list->interned, held);
    own_list_note(list, subject, &was, own_placement_of(own));
    (own->reports != NULL ? subject_tree_pack : subject_tree_remove)(&list->tree, node);
}

uint64_t own_list_work(struct own_list *list, uint64_t now_us, uint32_t count, own_reader *read, void *context) {
    if (!list->is_in_pass) {
        (void)subject_tree_each_after(&list->inbox, slice_of(NULL, 0), own_list_take_touched, list);
        subject_tree_free(&list->inbox);
        list->now_us = now_us;
        own_list_age(list);
    }
    for (struct subject_node *node; count > 0 && (node = subject_tree_due(&list->tree, list->now_us)) != NULL;
         count--)
        own_list_place(list, node, read, context);
    list->is_in_pass = subject_tree_soonest_us(&list->tree) <= list->now_us;
    return list->is_in_pass || !subject_tree_is_empty(&list->inbox) ? 0 : subject_tree_soonest_us(&list->tree);
}

/* The whole list. */

struct own_walk {
    struct own_cursor *cursor;
    uint32_t left;
    own_visit *visit;
    void *context;
};

static bool own_list_visit(void *context, struct slice subject, void *value) {
    struct own_walk *walk = context;
    struct list_entry entry;
    if (walk->left-- == 0) return false;
    if (placement_entry(own_placement_of(value), subject, &entry)) walk->visit(walk->context, &entry);
    memcpy(walk->cursor->subject, subject.data, subject.bytes);
    walk->cursor->bytes = subject.bytes;
    return true;
}

bool own_list_each(struct own_list *list, struct own_cursor *cursor, uint32_t count, own_visit *visit,
                   void *context) {
    return subject_tree_each_after(&list->tree, slice_of(cursor->subject, cursor->bytes), own_list_visit,
                                   &(struct own_walk){cursor, count, visit, context});
}

static void own_list_put_entry(void *text, const struct list_entry *entry) {
    own_list_put_line(text, entry->subject, entry);
}

bool own_list_put(struct own_list *list, struct own_cursor *cursor, uint32_t count, struct text *text) {
    return own_list_each(list, cursor, count, own_list_put_entry, text);
}

bool own_list_entry(const struct own_list *list, struct slice subject, struct list_entry *ret_entry) {
    const struct own_subject *own = subject_tree_value(&list->tree, subject);
    return own != NULL && placement_entry(own_placement_of(own), subject, ret_entry);
}
