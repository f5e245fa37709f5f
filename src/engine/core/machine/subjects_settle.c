/* The end of a block for subjects: evaluates rows, logs changes of verdict, keeps the lists, and forgets empty rows.
 *
 * A row is brought up to date whenever it is touched: by an item, by its due time, or by a sweep. */
#include "base/check.h"
#include "machine/questions/oldest_first.h"
#include "machine/state.h"

/* What settling a row costs a restart, in items (SNAPSHOT_WORK). */
enum { SUBJECT_WORK = 14 };

const struct record_topic *subjects_topic(const struct machine *machine, const struct row *row) {
    return &machine->topics.slots[row->topic].shown.record;
}

/* New terms change every row, so its height tells. */
static bool subjects_is_unrevised(const struct topic_slot *topic, const struct row *row) {
    return topic->unrevised > 0 && row->belief_bytes > 0 && row_height(row) < topic->shown.record.height;
}

const struct record_topic *subjects_topic_of_belief(const struct machine *machine, const struct row *row) {
    const struct topic_slot *topic = &machine->topics.slots[row->topic];
    return subjects_is_unrevised(topic, row) ? &topic->former : &topic->shown.record;
}

uint64_t subjects_step(const struct machine *machine) {
    return SETTLE_STEP + (machine->setting.rules >= RULES_FRESH ? machine->subjects.items : 0);
}

void subjects_place_terms(struct machine *machine) {
    topic_table_place_strengths(&machine->topics, &machine->membership.roster);
    topic_table_place_rules(&machine->topics, &machine->setting, hearing_listing(machine->subjects.hearing));
    (void)topic_table_review(&machine->topics); /* new terms and members bring their own sweep */
}

/* One row. */

static bool subjects_has_witnesses(const struct machine *machine, const struct row *row) {
    return subjects_topic(machine, row)->witnesses > 0;
}

const struct listing *subjects_unpack(const struct machine *machine, const struct row *row) {
    struct listing *listing = hearing_listing(machine->subjects.hearing);
    if (subjects_has_witnesses(machine, row)) {
        struct kin kin;
        covers_find(machine, row->topic, row_subject(row), row, &kin);
        return covers_gather(machine, &kin);
    }
    listing_begin(listing, &subjects_topic(machine, row)->terms, machine_places(machine));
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

/* `memo` may be NULL. */
static void subjects_weigh_listing(const struct machine *machine, const struct kin *kin, struct memo *memo,
                                   struct record_belief *belief, struct row_extra *extra) {
    if (subjects_has_witnesses(machine, kin->row)) {
        covers_judge(machine, kin, memo, belief, extra);
        return;
    }
    const struct listing *listing = subjects_unpack(machine, kin->row);
    struct listing_result result;
    listing_evaluate(listing, &machine->setting.context, &result);
    entry_fill_numbers(&machine->setting, listing_question(listing), &result.belief, belief);
    belief->status = result.belief.decided ? QUESTION_DECIDED : QUESTION_OPEN;
    belief->is_disputed = result.is_disputed;
    extra->list_support = result.support;
    if (memo != NULL) memo_fill(memo, belief, extra);
}

/* Returns the memo, if the row has one. */
static struct memo *subjects_recall_listing(struct machine *machine, const struct kin *kin,
                                            struct record_belief *belief, struct row_extra *extra) {
    bool may_share = machine->subjects.touched_count > 1 && kin->path.count == 0 && kin->twin == NULL;
    struct memo *memo = may_share ? memos_find(machine->subjects.memos, kin->row) : NULL;
    if (memo != NULL && memo->is_filled)
        memo_recall(memo, belief, extra);
    else
        subjects_weigh_listing(machine, kin, memo, belief, extra);
    return memo != NULL && memo->is_filled ? memo : NULL;
}

/* False if nothing about the row has changed. */
static bool subjects_date(const struct setting *setting, const struct row *row, bool has_new_verdict,
                          struct record_belief *belief, const struct row_extra *extra) {
    if (!(row->flags & ROW_CHANGED) && !row_belief_differs(row, belief, extra)) return false;
    belief->threshold = setting->threshold;
    belief->height = setting->height;
    if (!has_new_verdict) return true;
    belief->verdict_height = setting->height;
    belief->verdict_time_us = setting->now_us;
    return true;
}

bool subjects_evaluate(const struct machine *machine, const struct row *row, struct record_belief *belief,
                       struct row_extra *extra) {
    uint32_t verdict = subjects_verdict(belief);
    struct kin kin;
    if (row->stage == CASE_SEALED) return false;
    covers_find(machine, row->topic, row_subject(row), row, &kin);
    if (record_belief_is_round(belief))
        (void)rounds_evaluate(machine, row, extra, belief);
    else
        subjects_weigh_listing(machine, &kin, NULL, belief, extra);
    return subjects_date(&machine->setting, row, subjects_verdict(belief) != verdict, belief, extra);
}

struct list_entry *subjects_entry(const struct row *row, const struct record_belief *belief,
                                  const struct row_extra *extra, struct list_entry *ret_entry) {
    if (extra->is_placed) return covers_entry(row, extra, belief->about.subject, ret_entry) ? ret_entry : NULL;
    if (belief->mode != MODE_POOL || (belief->status != QUESTION_DECIDED && !belief->is_disputed)) return NULL;
    *ret_entry = (struct list_entry){.subject = belief->about.subject,
                                     .outcome = belief->is_disputed ? 0 : belief->top,
                                     .support = extra->list_support,
                                     .is_disputed = belief->is_disputed};
    return ret_entry;
}

/* Ballots no longer expire once they are being opened. A cover in transit stays due, and so holds settled_us back. */
uint64_t subjects_due_us(const struct row *row, const struct record_belief *belief, const struct row_extra *extra) {
    if (extra->clock.stage != CASE_NAMED) return extra->clock.due_us;
    if (extra->transit_us > 0) return extra->transit_us;
    if (row->reports == 0) return extra->kept_until_us;
    if (extra->closed_height > 0) return extra->until_us;
    uint64_t expiry_us = row_next_end_us(row, belief->about.lifetime_us);
    return extra->until_us > 0 ? num_min_u64(expiry_us, extra->until_us) : expiry_us;
}

/* In the scratch. `memo` may be NULL. */
static struct slice subjects_record(struct machine *machine, struct memo *memo, const struct record_belief *belief) {
    struct writer writer = writer_of(machine->scratch, SCRATCH_BYTES);
    if (memo != NULL)
        record_belief_put_by(&writer, &memo->stencil, belief);
    else
        record_belief_put(&writer, RECORD_QUESTION, belief);
    return writer_slice(&writer);
}

/* The key is a time or a height, then the row's id. */
static struct hash subjects_queue_key(const struct row *row, uint64_t rank) {
    struct hash key = {{0}};
    struct writer writer = writer_of(key.bytes, sizeof key.bytes);
    writer_put_u64(&writer, rank);
    writer_put(&writer, row_id(row).bytes, QUESTION_ID_BYTES);
    return key;
}

/* Moves the row within `empty` or `opening`. 0 stands for not being in it. */
static void subjects_requeue(struct machine *machine, struct trie *queue, const struct row *row, uint64_t before,
                             uint64_t after) {
    if (before == after) return;
    if (before > 0) {
        struct hash key = subjects_queue_key(row, before);
        struct trie_leaf *leaf = trie_find(queue, &key);
        trie_remove(queue, &machine->pool, &key);
        pool_give(&machine->pool, leaf, sizeof *leaf);
    }
    if (after == 0) return;
    struct hash key = subjects_queue_key(row, after);
    struct trie_leaf *leaf = pool_take_raw(&machine->pool, sizeof *leaf);
    CHECK(leaf != NULL);
    *leaf = trie_leaf_new(&key);
    trie_put(queue, &machine->pool, leaf);
}

bool subjects_queue_next(const struct trie *queue, struct hash *place, struct question_id *ret_id) {
    const struct trie_leaf *leaf = trie_next(queue, place);
    if (leaf == NULL) return false;
    *place = leaf->key;
    memcpy(ret_id->bytes, leaf->key.bytes + sizeof(uint64_t), QUESTION_ID_BYTES);
    return true;
}

void subjects_admit(struct machine *machine, struct row *row, const struct record_belief *belief,
                    const struct row_extra *extra) {
    struct topic_slot *topic = &machine->topics.slots[row->topic];
    struct list_entry entry;
    trie_run_add(machine->subjects.unhashed, &row->leaf, subjects_record(machine, NULL, belief),
                 subjects_due_us(row, belief, extra));
    topic_relist(topic, &machine->pool, &belief->question, NULL, subjects_entry(row, belief, extra, &entry));
    if (extra->is_placed) placement_count_holders(&extra->placement, 1, topic->held);
    budgets_recharge(&topic->budgets, row_subject(row), &(struct charges){.is_hole = false}, &extra->charges);
    subjects_requeue(machine, &machine->subjects.empty, row, 0, extra->kept_until_us);
    subjects_requeue(machine, &machine->subjects.opening, row, 0, extra->closed_height);
    caseload_count(machine, row, true);
    topic->shown.subjects++;
}

struct row *subjects_expire(struct machine *machine, const struct topic_slot *topic, struct row *row, bool may_age) {
    if (topic->is_ending) return row_clear(subjects_home(machine), row);
    return row_expire(subjects_home(machine), row, may_age ? machine->setting.now_us : 0,
                      topic->shown.record.terms.lifetime_us, &machine->membership.roster.absent);
}

/* 0 if the row has reports, or is to be forgotten. */
static uint64_t subjects_kept_until_us(const struct machine *machine, const struct row *row,
                                       const struct row_extra *extra) {
    uint64_t now_us = machine->setting.now_us, before_us = extra->kept_until_us;
    if (row->reports > 0 || machine->topics.slots[row->topic].is_ending) return 0;
    if (row->flags & ROW_KEPT) return subjects_after(now_us, SUBJECT_KEPT_US);
    return before_us > now_us && !(row->flags & ROW_EVICTED) ? before_us : extra->transit_us;
}

/* What settling a list's row has found out. All zeros for a round. */
struct subjects_listed {
    enum list_place was;
    struct memo *memo;
    struct list_entry *before, *after;
};

/* Followers hear of a row's last change while they can still read it. */
static void subjects_store(struct machine *machine, struct row *row, struct record_belief *belief,
                           struct row_extra *extra, struct subjects_listed listed,
                           const struct machine_ports *ports) {
    struct machine_topic *topic = &machine->topics.slots[row->topic].shown;
    if (row->belief_bytes == 0) {
        extra->number = machine->registry.next_number++;
        topic->subjects++;
    }
    if (belief->verdict_height == machine->setting.height && !record_belief_is_case(belief))
        extra->verdict_leaf = ports != NULL ? machine_append_verdict(machine, belief, ports) : 0;
    row = row_set_belief(subjects_home(machine), row, belief, extra);
    if (listed.before != NULL) listed.before->subject = row_subject(row); /* it may have moved */
    if (listed.after != NULL) listed.after->subject = row_subject(row);
    const struct machine_change change = {belief,
                                          subjects_record(machine, listed.memo, belief),
                                          subjects_question_of(row, belief, extra),
                                          listed.was,
                                          listed.before,
                                          listed.after};
    if (ports != NULL && ports->changed != NULL) ports->changed(ports->context, &change);
    if (!change.question.is_forgotten) {
        trie_run_add(machine->subjects.unhashed, &row->leaf, change.record, subjects_due_us(row, belief, extra));
        return;
    }
    row_delete(subjects_home(machine), row);
    topic->subjects--;
}

void subjects_store_round(struct machine *machine, struct row *row, struct record_belief *belief,
                          struct row_extra *extra, const struct machine_ports *ports) {
    subjects_store(machine, row, belief, extra, (struct subjects_listed){0}, ports);
}

static void subjects_settle_listed(struct machine *machine, struct topic_slot *topic, struct row *row,
                                   struct kin *kin, const struct machine_ports *ports) {
    struct record_belief belief;
    struct row_extra extra;
    struct list_entry entries[2];
    kin->row = row = subjects_expire(machine, topic, row, true);
    row_belief(row, &topic->shown.record, &belief, &extra);
    const struct row_extra was = extra;
    struct subjects_listed listed = {.was = list_place_of(&belief),
                                     .before = subjects_entry(row, &belief, &extra, &entries[0])};
    uint32_t verdict = subjects_verdict(&belief);
    listed.memo = subjects_recall_listing(machine, kin, &belief, &extra);
    if (was.is_placed) placement_count_holders(&was.placement, -1, topic->held);
    if (extra.is_placed) {
        placement_count_holders(&extra.placement, 1, topic->held);
        covers_spread(machine, kin, &was, &extra);
        if (extra.transit_us > 0) charges_keep(&extra.charges, &was.charges);
        budgets_recharge(&topic->budgets, row_subject(row), &was.charges, &extra.charges);
    }
    extra.kept_until_us = subjects_kept_until_us(machine, row, &extra);
    subjects_requeue(machine, &machine->subjects.empty, row, was.kept_until_us, extra.kept_until_us);
    bool has_changed = subjects_date(&machine->setting, row, subjects_verdict(&belief) != verdict, &belief, &extra);
    row->flags = 0;
    if (!has_changed) return;
    listed.after = subjects_entry(row, &belief, &extra, &entries[1]);
    topic_relist(topic, &machine->pool, &belief.question, listed.before, listed.after);
    subjects_store(machine, row, &belief, &extra, listed, ports);
}

static struct row *subjects_seal_round(struct machine *machine, struct row *row, bool is_decided,
                                       struct record_belief *belief, struct row_extra *extra,
                                       const struct machine_ports *ports) {
    if (record_belief_is_case(belief)) is_decided = juries_judge(machine, row, true, belief);
    rounds_judge_readings(machine, row, extra, belief, is_decided);
    belief->is_closed = true;
    belief->status = is_decided ? QUESTION_DECIDED : QUESTION_UNDECIDED;
    belief->verdict = is_decided ? belief->value : 0;
    extra->until_us = 0;
    extra->kept_until_us =
        subjects_after(machine->setting.now_us, belief->about.is_number ? ROUND_KEPT_US : belief->about.lifetime_us);
    subjects_requeue(machine, &machine->subjects.empty, row, 0, extra->kept_until_us);
    row_point_texts(row, belief);
    (void)subjects_date(&machine->setting, row, true, belief, extra);
    extra->verdict_leaf = juries_enter(machine, row, belief, ports);
    uint32_t begun = quorum_minority(machine->setting.context.heads) + 1;
    juries_count_misses(machine, row, row->is_case ? rounds_enough_us(machine, row, begun) : 0);
    return row_clear(subjects_home(machine), row);
}

/* A round that loses all its reports leaves without a verdict. Without a log, none is sealed. */
static void subjects_settle_round(struct machine *machine, const struct topic_slot *topic, struct row *row,
                                  const struct machine_ports *ports) {
    struct record_belief belief;
    struct row_extra extra;
    row_belief(row, &topic->shown.record, &belief, &extra);
    if (row->is_case && row->belief_bytes > 0) trie_put(&machine->subjects.trie, &machine->pool, &row->leaf);
    uint64_t closed_height = extra.closed_height;
    row = subjects_expire(machine, topic, row, closed_height == 0);
    bool is_decided = rounds_evaluate(machine, row, &extra, &belief);
    bool is_sealed = ports != NULL && row->reports > 0 && rounds_advance(machine, row, &belief, &extra);
    if (is_sealed) row = subjects_seal_round(machine, row, is_decided, &belief, &extra, ports);
    if (row->reports == 0) extra.closed_height = 0;
    subjects_requeue(machine, &machine->subjects.opening, row, closed_height, extra.closed_height);
    row_point_texts(row, &belief);
    bool has_changed = subjects_date(&machine->setting, row, is_sealed, &belief, &extra);
    row->flags = 0;
    if (has_changed) subjects_store_round(machine, row, &belief, &extra, ports);
}

/* A sealed round never changes. Under new terms its record would, so then it leaves too. */
static void subjects_settle_sealed(struct machine *machine, const struct record_topic *topic, struct row *row,
                                   const struct machine_ports *ports) {
    struct record_belief belief;
    struct row_extra extra;
    row_belief(row, topic, &belief, &extra);
    bool stays = !(row->flags & (ROW_CHANGED | ROW_EVICTED)) && extra.kept_until_us > machine->setting.now_us;
    row->flags = 0;
    if (stays) return;
    if (juries_have_caseload(machine, row->topic))
        sealed_ids_add(&machine->subjects.sealed, row->topic, &belief.question, extra.kept_until_us, false);
    else if (machine->setting.rules >= RULES_ONE_VERDICT)
        tombstones_add(rounds_tombstones(machine, &topic->terms), &belief.question);
    subjects_requeue(machine, &machine->subjects.empty, row, extra.kept_until_us, 0);
    extra.kept_until_us = 0;
    subjects_store_round(machine, row, &belief, &extra, ports);
}

static bool subjects_is_sealed(const struct record_topic *topic, const struct row *row) {
    struct record_belief belief;
    struct row_extra extra;
    if (row->reports > 0 || row->stage != CASE_NAMED) return false;
    row_belief(row, topic, &belief, &extra);
    return belief.is_closed;
}

static void subjects_settle_row(struct machine *machine, struct row *row, struct kin *kin,
                                const struct machine_ports *ports) {
    struct trie_pending *touched = &machine->subjects.touched[row->leaf.head.tag];
    struct topic_slot *topic = &machine->topics.slots[row->topic];
    bool is_unrevised = subjects_is_unrevised(topic, row);
    if (is_unrevised || topic->is_ending) row->flags |= ROW_CHANGED;
    topic->unrevised -= is_unrevised;
    if (topic_is_list(&topic->shown.record.terms))
        subjects_settle_listed(machine, topic, row, kin, ports);
    else if (subjects_is_sealed(&topic->shown.record, row))
        subjects_settle_sealed(machine, is_unrevised ? &topic->former : &topic->shown.record, row, ports);
    else if (juries_have_caseload(machine, row->topic))
        caseload_settle(machine, row, is_unrevised, ports);
    else if (row->is_case && juries_collect(machine, row))
        row->flags = 0;
    else
        subjects_settle_round(machine, topic, row, ports);
    touched->leaf = NULL;
}

/* Settles the row or, since it goes by them, first the widest one above it that is touched too. */
static void subjects_settle_towards(struct machine *machine, struct row *row, const struct machine_ports *ports) {
    struct kin kin;
    covers_find(machine, row->topic, row_subject(row), row, &kin);
    struct row *cover = covers_unsettled(&kin);
    if (cover != NULL) covers_find(machine, cover->topic, row_subject(cover), cover, &kin);
    subjects_settle_row(machine, cover != NULL ? cover : row, &kin, ports);
}

/* Which rows. */

struct subjects_due {
    struct machine *machine;
    uint64_t left;
};

static bool subjects_touch_due(void *context, struct trie_leaf *leaf) {
    struct subjects_due *step = context;
    subjects_touch(step->machine, (struct row *)leaf);
    return --step->left > 0;
}

static void subjects_touch_evicted(struct machine *machine) {
    const struct trie *empty = &machine->subjects.empty;
    uint64_t tight = accounts_tight(machine->setting.budget), charged = machine->setting.charged;
    uint64_t count = num_min_u64(SETTLE_STEP, (charged - num_min_u64(charged, tight)) / ROW_CHARGE);
    struct hash place = {{0}};
    for (struct question_id id; count > 0 && subjects_queue_next(empty, &place, &id); count--) {
        struct row *row = subjects_find(machine, &id);
        row->flags |= ROW_EVICTED;
        subjects_touch(machine, row);
    }
}

/* Fetches the nodes of a group of touched rows, and the ways to those that are likely to be deleted or sealed. */
static void subjects_foresee_settling(const struct subjects *subjects, uint64_t from, uint32_t quorum) {
    struct hash keys[COVERS_GROUP];
    struct cover_walk walks[COVERS_GROUP];
    size_t count = 0, keys_count = 0;
    for (uint64_t i = from; i < num_min_u64(from + COVERS_GROUP, subjects->touched_count); i++) {
        const struct row *row = (const struct row *)subjects->touched[i].leaf;
        if (row != NULL && row->is_case && row->reports >= quorum) keys[keys_count++] = row->leaf.key;
        if (row == NULL || row->node == NULL) continue;
        __builtin_prefetch(row->node->key);
        if (row->reports > 0) continue;
        keys[keys_count++] = row->leaf.key;
        walks[count++] =
            (struct cover_walk){.key = cover_node_bits(row->node), .nodes = {subjects->covers[row->topic].root}};
    }
    trie_foresee(&subjects->trie, keys, keys_count);
    cover_tree_foresee(walks, count);
}

void subjects_seal(struct machine *machine) {
    CHECK(machine->subjects.touched_count == 0);
    trie_run_finish(machine->subjects.unhashed);
    trie_seal(&machine->subjects.trie);
    machine->subjects.due_us = num_min_u64(trie_next_due_us(&machine->subjects.trie), tracks_next_due_us(machine));
    topic_table_seal(&machine->topics, &machine->setting);
}

void subjects_settle(struct machine *machine, const struct machine_ports *ports) {
    struct subjects *subjects = &machine->subjects;
    struct subjects_due step = {machine, subjects_step(machine)};
    uint64_t now_us = machine->setting.now_us;
    covers_plant(machine);
    caseload_expire(machine);
    tracks_step(machine, ports);
    if (subjects->due_us <= now_us && machine->setting.rules >= RULES_OLDEST_FIRST)
        oldest_first_touch_due(machine, step.left);
    else if (subjects->due_us <= now_us)
        trie_each(&subjects->trie, now_us, subjects_touch_due, &step);
    subjects_touch_evicted(machine);
    subjects_place_terms(machine);
    covers_touch_twins(machine);
    subjects->allowance = COVERS_STEP + subjects->items;
    subjects->reserve = COVERS_RESERVE;
    if (subjects->touched_count > 0) memos_clear(subjects->memos);
    for (uint64_t i = 0; i < subjects->touched_count; i++) {
        if (i + COVERS_GROUP < subjects->touched_count && subjects->touched[i + COVERS_GROUP].leaf != NULL)
            row_prefetch((struct row *)subjects->touched[i + COVERS_GROUP].leaf);
        if (i % COVERS_GROUP == 0) subjects_foresee_settling(subjects, i, machine->setting.context.quorum);
        while (subjects->touched[i].leaf != NULL)
            subjects_settle_towards(machine, (struct row *)subjects->touched[i].leaf, ports);
    }
    checks_end_block(machine, ports);
    if (topic_table_review(&machine->topics)) sweep_start(machine);
    machine->work += SUBJECT_WORK * subjects->touched_count;
    subjects->touched_count = subjects->urls_touched = subjects->items = 0;
    subjects_seal(machine);
}

/* Even an idle group needs the first block of an epoch that brings topics or a budget, or that may change a list. */
static bool subjects_await_epoch(const struct machine *machine) {
    const struct roster *next = machine_next_roster(machine);
    if (next == NULL || next->rules < RULES_TOPICS) return false;
    bool may_change_witnesses = next->rules != machine->setting.rules || roster_heads(next) != machine_heads(machine);
    return machine->topics.used == 0 || machine->subjects.trie.count > 0 || machine->next_budget != 0 ||
           (next->rules >= RULES_WITNESSES && may_change_witnesses);
}

uint64_t subjects_next_due_us(const struct machine *machine) {
    const struct subjects *subjects = &machine->subjects;
    uint64_t now_us = machine->setting.now_us;
    /* Nobody has signed a successor's founding state, so its lists have no certificate before its first block. */
    bool is_founding =
        genesis_succeeds(&machine->genesis) && machine->setting.height == machine->genesis.after.height;
    if (is_founding || machine->sweep.passes > 0 || forgetting_is_behind(machine) || subjects->due_us <= now_us ||
        subjects_await_epoch(machine))
        return subjects_after(now_us, 1);
    uint32_t pulses_from = machine->setting.height > 0 ? RULES_TOPICS : RULES_FRESH;
    if (subjects->trie.count == 0 && machine->setting.rules < pulses_from) return UINT64_MAX;
    uint64_t last_us = machine->setting.height > 0 ? now_us : machine->genesis.created_us;
    return num_min_u64(subjects->due_us, subjects_after(last_us, SUBJECTS_PULSE_US));
}
