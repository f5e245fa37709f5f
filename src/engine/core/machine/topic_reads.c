#include "machine/topic_reads.h"

#include "base/check.h"
#include "crypto/sha256.h"
#include "machine/state.h"
#include "wire/lists/nearest.h"

/* Topics. */

bool machine_topic_next(const struct machine *machine, struct slice after, struct machine_topic *ret_topic) {
    const struct machine_topic *next = NULL;
    for (uint32_t slot = 0; slot < TOPICS_MAX; slot++) {
        const struct machine_topic *topic = &machine->topics.slots[slot].shown;
        if (!topic_table_has(&machine->topics, slot) || machine->topics.slots[slot].is_ending) continue;
        if (!slice_precedes(after, topic->record.name)) continue;
        if (next == NULL || slice_precedes(topic->record.name, next->record.name)) next = topic;
    }
    if (next != NULL) MUST(machine_find_topic(machine, next->record.name, ret_topic));
    return next != NULL;
}

enum status machine_find_topic(const struct machine *machine, struct slice name, struct machine_topic *ret_topic) {
    uint32_t slot;
    TRY(topic_table_find(&machine->topics, name, &slot));
    *ret_topic = machine->topics.slots[slot].shown;
    ret_topic->subjects += machine->subjects.sealed.current[slot];
    return STATUS_OK;
}

bool machine_topic_proposal(const struct machine *machine, uint32_t member, uint32_t i, struct item *ret_item,
                            struct slice *ret_bytes) {
    if (member >= machine->topics.members || i >= machine->topics.voters[member].count) return false;
    const struct topic_proposal *proposal = &machine->topics.voters[member].proposals[i];
    struct reader reader = reader_of(slice_of(proposal->item, proposal->item_bytes));
    MUST(item_take(&reader, ret_item, ret_bytes));
    return true;
}

/* Subjects. An index is a mark and the row's address, which no result depends on. */

enum { SUBJECT_INDEX_BIT = 62 };

bool machine_is_subject(uint64_t index) { return index >> SUBJECT_INDEX_BIT == 1; }

uint64_t subjects_index(const struct row *row) { return UINT64_C(1) << SUBJECT_INDEX_BIT | (uintptr_t)row >> 4; }

static const struct row *subjects_row_at(uint64_t index) {
    CHECK(machine_is_subject(index));
    return (const struct row *)(uintptr_t)(index << 4);
}

void subjects_belief_at(const struct machine *machine, uint64_t index, struct record_belief *ret_belief) {
    const struct row *row = subjects_row_at(index);
    struct row_extra extra;
    row_belief(row, subjects_topic_of_belief(machine, row), ret_belief, &extra);
}

struct machine_question subjects_question_of(const struct row *row, const struct record_belief *belief,
                                             const struct row_extra *extra) {
    return (struct machine_question){.number = extra->number,
                                     .is_forgotten = row->reports == 0 && extra->kept_until_us == 0,
                                     .asker = MEMBERS_MAX,
                                     .verdict_leaf = extra->verdict_leaf,
                                     .ended_us = belief != NULL && belief->is_closed ? belief->verdict_time_us : 0};
}

struct machine_question subjects_question_at(const struct machine *machine, uint64_t index) {
    const struct row *row = subjects_row_at(index);
    const struct record_topic *topic = subjects_topic(machine, row);
    struct row_extra extra = row_glance(row);
    if (topic_is_list(&topic->terms) || (row->reports > 0 && row->stage != CASE_SEALED))
        return subjects_question_of(row, NULL, &extra);
    struct record_belief belief;
    row_belief(row, topic, &belief, &extra);
    return subjects_question_of(row, &belief, &extra);
}

const struct question *subjects_evidence_at(const struct machine *machine, uint64_t index) {
    const struct row *row = subjects_row_at(index);
    if (!topic_is_list(&subjects_topic(machine, row)->terms)) return NULL;
    return listing_question(subjects_unpack(machine, row));
}

void machine_foresee_subjects(const struct machine *machine, const struct question_id *ids, size_t count) {
    for (size_t at = 0; at < count; at += TRIE_FORESEE_MAX) subjects_foresee(machine, ids + at, count - at);
}

enum status machine_subject_id(const struct machine *machine, const struct item_subject *subject,
                               struct question_id *ret_id) {
    uint32_t slot;
    TRY(topic_table_find(&machine->topics, subject->topic, &slot));
    subjects_id(machine, slot, subject->text, ret_id);
    return STATUS_OK;
}

uint64_t machine_subjects_count(const struct machine *machine) { return machine->subjects.trie.count; }

bool machine_subject_next(const struct machine *machine, const struct question_id *after, uint64_t *ret_index) {
    struct hash key = after != NULL ? topic_key_of_question(after) : (struct hash){{0}};
    const struct trie_leaf *leaf = trie_next(&machine->subjects.trie, after != NULL ? &key : NULL);
    if (leaf != NULL) *ret_index = subjects_index((const struct row *)leaf);
    return leaf != NULL;
}

struct topic_reads_walk {
    machine_subject_visit *visit;
    void *context;
};

static bool topic_reads_visit_row(void *context, struct trie_leaf *leaf) {
    const struct topic_reads_walk *walk = context;
    return walk->visit(walk->context, subjects_index((const struct row *)leaf));
}

void machine_subjects_each(const struct machine *machine, const struct question_id *after,
                           machine_subject_visit *visit, void *context) {
    struct hash key = after != NULL ? topic_key_of_question(after) : (struct hash){{0}};
    trie_each_after(&machine->subjects.trie, after != NULL ? &key : NULL, topic_reads_visit_row,
                    &(struct topic_reads_walk){visit, context});
}

struct machine_subject machine_subject(const struct machine *machine, uint64_t index) {
    const struct row *row = subjects_row_at(index);
    return (struct machine_subject){
        row_id(row), {subjects_topic(machine, row)->name, row_subject(row)}, row->reports};
}

void machine_subject_report(const struct machine *machine, uint64_t index, uint32_t i,
                            struct machine_report *ret_report) {
    (void)machine;
    row_report(subjects_row_at(index), i, ret_report);
}

bool machine_round(const struct machine *machine, uint64_t index, struct machine_round *ret_round) {
    struct record_belief belief;
    struct row_extra extra;
    if (!machine_is_subject(index)) return false;
    const struct row *row = subjects_row_at(index);
    row_belief(row, subjects_topic(machine, row), &belief, &extra);
    if (!record_belief_is_round(&belief) || belief.is_closed) return false;
    rounds_read(machine, row, &extra, ret_round);
    return true;
}

bool machine_opening_next(const struct machine *machine, struct hash *place, struct question_id *ret_id) {
    return subjects_queue_next(&machine->subjects.opening, place, ret_id);
}

/* Lists. */

struct topic_walk {
    machine_list_visit *visit;
    void *context;
};

static bool topic_walk_leaf(void *context, struct trie_leaf *leaf) {
    const struct topic_walk *walk = context;
    const struct list_entry entry = topic_listed_entry(leaf);
    walk->visit(walk->context, &entry, &((const struct topic_listed *)leaf)->id);
    return true;
}

enum status machine_list_each(const struct machine *machine, struct slice topic, machine_list_visit *visit,
                              void *context) {
    struct topic_walk walk = {visit, context};
    uint32_t slot;
    TRY(topic_table_find(&machine->topics, topic, &slot));
    trie_each(&machine->topics.slots[slot].list, TRIE_NEVER, topic_walk_leaf, &walk);
    return STATUS_OK;
}

bool machine_subject_entry(const struct machine *machine, uint64_t index, struct list_entry *ret_entry) {
    const struct row *row = subjects_row_at(index);
    struct record_belief belief;
    struct row_extra extra;
    row_belief(row, subjects_topic(machine, row), &belief, &extra);
    return subjects_entry(row, &belief, &extra, ret_entry) != NULL;
}

uint32_t machine_subject_holder(const struct machine *machine, uint64_t index) {
    const struct row *row = subjects_row_at(index);
    struct record_belief belief;
    struct row_extra extra;
    row_belief(row, subjects_topic(machine, row), &belief, &extra);
    if (!extra.is_placed) return WITNESSES_NOBODY;
    uint32_t holder = extra.placement.facets[FACET_ITSELF].holder;
    return holder != WITNESSES_NOBODY ? holder : extra.placement.facets[FACET_BELOW].holder;
}

uint32_t machine_objections_held(const struct machine *machine, struct slice topic, uint32_t member) {
    uint32_t slot;
    CHECK(member < MEMBERS_MAX);
    return topic_table_find(&machine->topics, topic, &slot) == STATUS_OK ? machine->topics.slots[slot].held[member]
                                                                         : 0;
}

const struct budgets *machine_budgets(const struct machine *machine, struct slice topic) {
    uint32_t slot;
    if (machine->setting.rules < RULES_BUDGETS || topic_table_find(&machine->topics, topic, &slot) != STATUS_OK)
        return NULL;
    const struct topic_slot *found = &machine->topics.slots[slot];
    return topic_is_list(&found->shown.record.terms) ? &found->budgets : NULL;
}

struct topic_reads_search {
    const struct topic_slot *topic;
    const struct machine_finding *finding;
};

/* Only the finding's subjects can have an entry, and comparing with those few is quicker than hashing. */
static enum status topic_reads_look(void *context, struct slice subject, struct list_entry *ret_entry) {
    const struct topic_reads_search *search = context;
    for (uint32_t i = 0; i < search->finding->subjects_count; i++) {
        if (!slice_equal(row_subject(subjects_row_at(search->finding->subjects[i])), subject)) continue;
        const struct hash key = topic_key_of_text(subject);
        const struct trie_leaf *leaf = trie_find(&search->topic->list, &key);
        if (leaf == NULL) break;
        *ret_entry = topic_listed_entry(leaf);
        return STATUS_OK;
    }
    return STATUS_NOT_FOUND;
}

static void topic_reads_find_entry(const struct topic_slot *topic, const struct kin *kin, struct slice subject,
                                   struct machine_finding *finding) {
    struct topic_reads_search search = {topic, finding};
    const struct nearest_list list = {topic_reads_look, &search, kin->path.count > 0 || kin->twin != NULL};
    struct nearest nearest;
    MUST(nearest_find(&list, subject, &nearest));
    finding->place = nearest.place;
    if (nearest_is_found(&nearest)) finding->entry = nearest.entry;
}

/* Before RULES_WITNESSES, by the subject's own reports and the members' present weights. */
static void topic_reads_find_sides(const struct machine *machine, const struct kin *kin,
                                   struct machine_finding *finding) {
    const struct record_topic *topic = &machine->topics.slots[kin->topic].shown.record;
    finding->wanted = topic->witnesses;
    if (finding->subjects_count == 0) return;
    if (topic->witnesses > 0) {
        witnesses_sides(covers_gather(machine, kin), &machine->topics.list_context, &finding->witnesses,
                        &finding->objectors);
        return;
    }
    if (kin->row != NULL)
        witnesses_sides(subjects_unpack(machine, kin->row), &machine->setting.context, &finding->witnesses,
                        &finding->objectors);
}

enum status machine_list_find(const struct machine *machine, const struct item_subject *subject,
                              struct machine_finding *ret_finding) {
    struct question_id id;
    struct kin kin;
    uint32_t slot;
    TRY(topic_table_find(&machine->topics, subject->topic, &slot));
    if (!topic_is_list(&machine->topics.slots[slot].shown.record.terms)) return STATUS_BAD_TYPE;
    subjects_id(machine, slot, subject->text, &id);
    covers_find(machine, slot, subject->text, subjects_find(machine, &id), &kin);
    *ret_finding = (struct machine_finding){.place = LIST_ABSENT};
    if (kin.row != NULL) ret_finding->subjects[ret_finding->subjects_count++] = subjects_index(kin.row);
    if (kin.twin != NULL) ret_finding->subjects[ret_finding->subjects_count++] = subjects_index(kin.twin);
    for (uint32_t i = kin.path.count; i > 0; i--)
        ret_finding->subjects[ret_finding->subjects_count++] = subjects_index(kin.path.above[i - 1]->row);
    topic_reads_find_entry(&machine->topics.slots[slot], &kin, subject->text, ret_finding);
    topic_reads_find_sides(machine, &kin, ret_finding);
    return STATUS_OK;
}

/* Proofs. */

enum status machine_subject_proof(const struct machine *machine, uint64_t index, struct writer *ret_record,
                                  struct trie_path *ret_path) {
    struct record_belief belief;
    if (!machine_is_subject(index)) return STATUS_UNKNOWN_QUESTION;
    subjects_belief_at(machine, index, &belief);
    record_belief_put(ret_record, RECORD_QUESTION, &belief);
    (void)trie_prove(&machine->subjects.trie, &subjects_row_at(index)->leaf.key, ret_path);
    return writer_status(ret_record);
}

enum status machine_topic_proof(const struct machine *machine, struct slice topic, struct writer *ret_record,
                                struct trie_path *ret_path) {
    uint32_t slot;
    TRY(topic_table_find(&machine->topics, topic, &slot));
    if (machine->setting.height == 0) return STATUS_NOT_FINAL;
    record_topic_put(ret_record, &machine->topics.slots[slot].shown.record);
    (void)trie_prove(&machine->topics.trie, &machine->topics.slots[slot].leaf.key, ret_path);
    return writer_status(ret_record);
}

void machine_topic_absence(const struct machine *machine, struct slice topic, struct trie_absence *ret_absence) {
    const struct hash key = topic_key_of_text(topic);
    const struct topic_slot *neighbour =
        (const struct topic_slot *)trie_prove(&machine->topics.trie, &key, &ret_absence->path);
    uint8_t record[RECORD_TOPIC_BYTES_MAX];
    struct writer writer = writer_of(record, sizeof record);
    CHECK(neighbour != NULL && !hash_equal(&neighbour->leaf.key, &key));
    record_topic_put(&writer, &neighbour->shown.record);
    ret_absence->key = neighbour->leaf.key;
    sha256_of(writer_slice(&writer), &ret_absence->value);
}

enum status machine_absence_proof(const struct machine *machine, const struct item_subject *subject,
                                  struct trie_absence *ret_absence, struct list_entry *ret_entry) {
    uint8_t line[LIST_ENTRY_BYTES_MAX];
    struct writer writer = writer_of(line, sizeof line);
    struct hash key = topic_key_of_text(subject->text);
    uint32_t slot;
    TRY(topic_table_find(&machine->topics, subject->topic, &slot));
    const struct trie *list = &machine->topics.slots[slot].list;
    const struct trie_leaf *neighbour = trie_prove(list, &key, &ret_absence->path);
    ret_absence->key = ret_absence->value = (struct hash){{0}};
    if (neighbour == NULL) return STATUS_OK;
    *ret_entry = topic_listed_entry(neighbour);
    if (hash_equal(&neighbour->key, &key)) return STATUS_CONFLICT;
    list_entry_put(&writer, ret_entry);
    ret_absence->key = neighbour->key;
    sha256_of(writer_slice(&writer), &ret_absence->value);
    return STATUS_OK;
}
