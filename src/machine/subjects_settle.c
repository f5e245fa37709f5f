/* The end of a block for subjects: evaluates rows, logs changes of verdict, keeps the lists, and forgets empty rows.
 *
 * What one member can cause, expiry and changes of weight, is settled in steps of SUBJECTS_STEP rows. New terms reach
 * all of a topic's rows at once, so that no list mixes two sets of terms. */
#include "base/check.h"
#include "belief/huber.h"
#include "machine/state.h"

/* What settling a row costs a restart, in items (SNAPSHOT_WORK). */
enum { SUBJECT_WORK = 3 };

const struct record_topic *subjects_topic(const struct machine *machine, const struct row *row) {
    return &machine->topics.slots[row->topic].shown.record;
}

/* One row. */

const struct listing *subjects_unpack(const struct machine *machine, const struct row *row) {
    struct listing *listing = machine->subjects.listing;
    listing_begin(listing, &subjects_topic(machine, row)->terms, machine->genesis.members);
    for (uint32_t i = 0; i < row->reports; i++) {
        struct machine_report report;
        row_report(row, i, &report);
        listing_add(listing, report.member, report.ratios);
    }
    return listing;
}

static uint32_t subjects_verdict(const struct record_belief *belief) {
    return belief->status == QUESTION_DECIDED ? belief->top : HYPOTHESES_MAX;
}

bool subjects_evaluate(const struct machine *machine, const struct row *row, struct record_belief *belief,
                       struct row_extra *extra) {
    const struct setting *setting = &machine->setting;
    const struct listing *listing = subjects_unpack(machine, row);
    struct listing_result result;
    uint32_t verdict = subjects_verdict(belief);
    listing_evaluate(listing, &setting->context, &result);
    entry_fill_numbers(setting, listing_question(listing), &result.belief, belief);
    belief->status = result.belief.decided ? QUESTION_DECIDED : QUESTION_OPEN;
    belief->is_disputed = result.is_disputed;
    extra->list_support = result.support;
    if (!(row->flags & ROW_CHANGED) && !row_belief_differs(row, belief, extra)) return false;
    belief->threshold = setting->threshold;
    belief->height = setting->height;
    if (subjects_verdict(belief) == verdict) return true;
    belief->verdict_height = setting->height;
    belief->verdict_time_us = setting->now_us;
    return true;
}

/* Fills and returns `ret_entry`, or returns NULL if the list has no entry for such a belief. */
static const struct list_entry *subjects_entry(const struct record_belief *belief, const struct row_extra *extra,
                                               struct list_entry *ret_entry) {
    if (belief->status != QUESTION_DECIDED && !belief->is_disputed) return NULL;
    *ret_entry = (struct list_entry){.subject = belief->about.subject,
                                     .outcome = belief->is_disputed ? 0 : belief->top,
                                     .support = extra->list_support,
                                     .is_disputed = belief->is_disputed};
    return ret_entry;
}

static uint64_t subjects_after(uint64_t time_us, uint64_t duration_us) {
    return time_us + num_min_u64(duration_us, UINT64_MAX - time_us);
}

static void subjects_update_leaf(struct machine *machine, struct row *row, const struct record_belief *belief,
                                 const struct row_extra *extra) {
    struct writer writer = writer_of(machine->scratch, SCRATCH_BYTES);
    uint64_t expiry_us = subjects_after(row_oldest_us(row), belief->about.lifetime_us);
    record_belief_put(&writer, RECORD_QUESTION, belief);
    trie_leaf_set(&row->leaf, writer_slice(&writer), row->reports > 0 ? expiry_us : extra->kept_until_us);
    trie_put(&machine->subjects.trie, &machine->pool, &row->leaf);
}

void subjects_admit(struct machine *machine, struct row *row) {
    struct topic_slot *topic = &machine->topics.slots[row->topic];
    struct record_belief belief;
    struct row_extra extra;
    struct list_entry entry;
    row_belief(row, &topic->shown.record, &belief, &extra);
    subjects_update_leaf(machine, row, &belief, &extra);
    topic_relist(topic, &machine->pool, &belief.question, NULL, subjects_entry(&belief, &extra, &entry));
    topic->shown.subjects++;
}

static struct row *subjects_expire(struct machine *machine, const struct topic_slot *topic, struct row *row) {
    uint64_t now_us = machine->setting.now_us, lifetime_us = topic->shown.record.terms.lifetime_us;
    if (topic->is_ending) return row_expire(subjects_home(machine), row, UINT64_MAX);
    return now_us >= lifetime_us ? row_expire(subjects_home(machine), row, now_us - lifetime_us) : row;
}

/* 0 if the row has reports, or is to be forgotten. */
static uint64_t subjects_kept_until_us(const struct machine *machine, const struct row *row, uint64_t before_us) {
    uint64_t now_us = machine->setting.now_us;
    if (row->reports > 0 || machine->topics.slots[row->topic].is_ending) return 0;
    if (row->flags & ROW_KEPT) return subjects_after(now_us, SUBJECT_KEPT_US);
    return before_us > now_us ? before_us : 0;
}

/* Followers hear of a row's last change while they can still read it. */
static void subjects_store(struct machine *machine, struct row *row, struct record_belief *belief,
                           struct row_extra *extra, const struct machine_ports *ports) {
    struct machine_topic *topic = &machine->topics.slots[row->topic].shown;
    if (row->belief_bytes == 0) {
        extra->number = machine->registry.next_number++;
        topic->subjects++;
    }
    if (belief->verdict_height == machine->setting.height)
        extra->verdict_leaf = ports != NULL ? machine_append_verdict(machine, belief, ports) : 0;
    row = row_set_belief(subjects_home(machine), row, belief, extra);
    if (ports != NULL && ports->changed != NULL) ports->changed(ports->context, belief);
    if (row->reports > 0 || extra->kept_until_us > 0) {
        subjects_update_leaf(machine, row, belief, extra);
        return;
    }
    row_delete(subjects_home(machine), row);
    topic->subjects--;
}

static void subjects_settle_row(struct machine *machine, struct row *row, const struct machine_ports *ports) {
    struct topic_slot *topic = &machine->topics.slots[row->topic];
    struct record_belief belief;
    struct row_extra extra;
    struct list_entry entries[2];
    row = subjects_expire(machine, topic, row);
    row_belief(row, &topic->shown.record, &belief, &extra);
    const struct list_entry *before = subjects_entry(&belief, &extra, &entries[0]);
    extra.kept_until_us = subjects_kept_until_us(machine, row, extra.kept_until_us);
    bool has_changed = subjects_evaluate(machine, row, &belief, &extra);
    row->flags = 0;
    if (!has_changed) return;
    topic_relist(topic, &machine->pool, &belief.question, before, subjects_entry(&belief, &extra, &entries[1]));
    subjects_store(machine, row, &belief, &extra, ports);
}

/* Which rows. */

static bool subjects_touch_if_revised(void *context, struct trie_leaf *leaf) {
    struct machine *machine = context;
    struct row *row = (struct row *)leaf;
    if (!machine->topics.slots[row->topic].is_revised) return true;
    row->flags |= ROW_CHANGED;
    subjects_touch(machine, row);
    return true;
}

static bool subjects_are_revised(const struct topic_table *table) {
    for (uint32_t slot = 0; slot < TOPICS_MAX; slot++)
        if (topic_table_has(table, slot) && table->slots[slot].is_revised) return true;
    return false;
}

struct subjects_step {
    struct machine *machine;
    uint32_t left;
};

static bool subjects_touch_due(void *context, struct trie_leaf *leaf) {
    struct subjects_step *step = context;
    subjects_touch(step->machine, (struct row *)leaf);
    return --step->left > 0;
}

static void subjects_touch_swept(struct machine *machine) {
    struct subjects_sweep *sweep = &machine->subjects.sweep;
    for (uint32_t i = 0; i < SUBJECTS_STEP && sweep->passes > 0; i++) {
        struct trie_leaf *leaf = trie_next(&machine->subjects.trie, sweep->has_begun ? &sweep->after : NULL);
        sweep->has_begun = leaf != NULL;
        if (leaf == NULL) {
            sweep->passes--;
            sweep->since_us[0] = sweep->since_us[1];
            continue;
        }
        sweep->after = leaf->key;
        subjects_touch(machine, (struct row *)leaf);
    }
}

void subjects_seal(struct machine *machine) {
    trie_seal(&machine->subjects.trie);
    machine->subjects.due_us = trie_next_due_us(&machine->subjects.trie);
    topic_table_seal(&machine->topics, &machine->setting);
}

void subjects_settle(struct machine *machine, const struct machine_ports *ports) {
    struct subjects *subjects = &machine->subjects;
    struct subjects_step step = {machine, SUBJECTS_STEP};
    uint64_t now_us = machine->setting.now_us;
    if (subjects_are_revised(&machine->topics))
        trie_each(&subjects->trie, TRIE_NEVER, subjects_touch_if_revised, machine);
    if (subjects->due_us <= now_us) trie_each(&subjects->trie, now_us, subjects_touch_due, &step);
    subjects_touch_swept(machine);
    for (uint64_t i = 0; i < subjects->touched_count; i++)
        subjects_settle_row(machine, subjects_find(machine, &subjects->touched[i]), ports);
    machine->work += SUBJECT_WORK * subjects->touched_count;
    subjects->touched_count = 0;
    subjects_seal(machine);
}

/* A running pass is never restarted, so a weight that keeps moving can't keep it from the last rows. */
void subjects_start_sweep(struct machine *machine) {
    struct subjects_sweep *sweep = &machine->subjects.sweep;
    memcpy(sweep->weights, machine->setting.context.weights, machine->genesis.members * sizeof *sweep->weights);
    if (machine->subjects.trie.count > 0 && sweep->passes < 1u + sweep->has_begun)
        sweep->since_us[sweep->passes++] = machine->setting.now_us;
}

/* By a sixteenth of a full weight, or to either end. */
static bool subjects_weight_moved(uint32_t before, uint32_t now) {
    uint32_t distance = before > now ? before - now : now - before;
    return distance >= HUBER_WEIGHT_ONE / 16 || (distance > 0 && (now == 0 || now == HUBER_WEIGHT_ONE));
}

void subjects_watch_weights(struct machine *machine) {
    for (uint32_t m = 0; m < machine->genesis.members; m++)
        if (subjects_weight_moved(machine->subjects.sweep.weights[m], machine_weight(machine, m)))
            subjects_start_sweep(machine);
}

uint64_t subjects_settled_us(const struct machine *machine) {
    const struct subjects *subjects = &machine->subjects;
    uint64_t swept_us = subjects->sweep.passes > 0 ? subjects->sweep.since_us[0] : machine->setting.now_us;
    return num_min_u64(swept_us, subjects->due_us - 1);
}

/* Even an idle group needs the first block of an epoch that brings topics, or that may change a list. */
static bool subjects_await_epoch(const struct machine *machine) {
    const struct roster *next = machine_next_roster(machine);
    return next != NULL && next->rules >= RULES_TOPICS &&
           (machine->topics.used == 0 || machine->subjects.trie.count > 0);
}

uint64_t subjects_next_due_us(const struct machine *machine) {
    const struct subjects *subjects = &machine->subjects;
    uint64_t now_us = machine->setting.now_us;
    if (subjects->sweep.passes > 0 || subjects->due_us <= now_us || subjects_await_epoch(machine))
        return subjects_after(now_us, 1);
    if (subjects->trie.count == 0) return UINT64_MAX;
    return num_min_u64(subjects->due_us, subjects_after(now_us, SUBJECTS_PULSE_US));
}
