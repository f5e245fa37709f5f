#include "machine/topics.h"

#include "base/check.h"
#include "base/rules.h"
#include "belief/huber.h"
#include "belief/juries/jury.h"
#include "belief/juries/series.h"
#include "belief/lists/listing.h"
#include "crypto/sha256.h"

size_t topic_table_bytes(uint32_t members) {
    return arena_rounded(TOPICS_MAX * sizeof(struct topic_slot)) +
           arena_rounded(members * sizeof(struct topic_voter)) +
           (size_t)members * TOPIC_PROPOSALS_MAX * arena_rounded(TOPIC_ITEM_BYTES_MAX);
}

void topic_table_init(struct topic_table *table, struct arena *arena, uint32_t members) {
    *table = (struct topic_table){.slots = arena_need(arena, TOPICS_MAX * sizeof *table->slots)};
    topic_table_widen(table, arena, members);
}

void topic_table_widen(struct topic_table *table, struct arena *arena, uint32_t members) {
    struct topic_voter *voters = arena_need(arena, members * sizeof *voters);
    for (uint32_t m = 0; m < table->members; m++) voters[m] = table->voters[m];
    for (uint32_t m = table->members; m < members; m++)
        for (uint32_t i = 0; i < TOPIC_PROPOSALS_MAX; i++)
            voters[m].proposals[i].item = arena_need(arena, TOPIC_ITEM_BYTES_MAX);
    table->voters = voters;
    table->members = members;
}

/* Topics. */

/* The record borrows its texts from the copy. */
static void topic_keep_item(struct slice bytes, uint8_t ret_copy[TOPIC_ITEM_BYTES_MAX], uint32_t *ret_bytes,
                            struct record_topic *record) {
    struct reader reader = reader_of(slice_of(ret_copy, bytes.bytes));
    struct item item;
    CHECK(bytes.bytes <= TOPIC_ITEM_BYTES_MAX);
    memcpy(ret_copy, bytes.data, bytes.bytes);
    *ret_bytes = (uint32_t)bytes.bytes;
    MUST(item_take(&reader, &item, NULL));
    record->name = item.topic.name;
    record->terms = item.topic.terms;
}

static void topic_adopt(struct topic_table *table, uint32_t slot, struct slice bytes, uint64_t height) {
    struct topic_slot *topic = &table->slots[slot];
    topic_keep_item(bytes, topic->item, &topic->item_bytes, &topic->shown.record);
    struct hash key = topic_key_of_text(topic->shown.record.name);
    topic->shown.record.height = height;
    topic->shown.record.witnesses = topic->rule_heads = 0;
    topic->leaf = trie_leaf_new(&key);
    topic->is_stale = true;
    if (topic_is_tracked(&topic->shown.record.terms)) topic->tracked.roles.is_placed = false;
    table->used |= UINT64_C(1) << slot;
}

void topic_table_adopt_threats(struct topic_table *table, uint32_t rules, uint64_t height) {
    uint8_t bytes[TOPIC_ITEM_BYTES_MAX];
    struct writer writer = writer_of(bytes, sizeof bytes);
    struct item item = {.kind = ITEM_TOPIC, .topic.name = slice_of_text(TOPIC_THREATS)};
    topic_terms_threats(&item.topic.terms);
    if (rules >= RULES_WITNESSES) item.topic.terms.list.witnesses = WITNESSES_AUTO;
    item_put(&writer, &item);
    topic_adopt(table, 0, writer_slice(&writer), height);
}

/* Also finds one that is ending. */
static enum status topic_table_search(const struct topic_table *table, struct slice name, uint32_t *ret_slot) {
    for (uint32_t slot = 0; slot < TOPICS_MAX; slot++) {
        if (!topic_table_has(table, slot) || !slice_equal(table->slots[slot].shown.record.name, name)) continue;
        *ret_slot = slot;
        return STATUS_OK;
    }
    return table->used == 0 ? STATUS_OLDER_RULES : STATUS_UNKNOWN_TOPIC;
}

enum status topic_table_find(const struct topic_table *table, struct slice name, uint32_t *ret_slot) {
    uint32_t slot;
    TRY(topic_table_search(table, name, &slot));
    if (table->slots[slot].is_ending) return STATUS_UNKNOWN_TOPIC;
    *ret_slot = slot;
    return STATUS_OK;
}

/* Proposals. */

/* Each question that has begun must get its row, so there is always a deadline. */
static enum status topic_check_tracked(const struct topic_terms *terms) {
    const bool has_times = terms->lifetime_us > 0 && terms->terms.window_us > 0 && terms->jury.deadline_us > 0;
    return has_times && !terms->jury.is_early ? STATUS_OK : STATUS_BAD_VALUE;
}

static enum status topic_check_kind(const struct topic_terms *terms) {
    if (topic_is_tracked(terms)) return topic_check_tracked(terms);
    return topic_is_jury(terms)     ? jury_check(terms)
           : topic_is_series(terms) ? series_check(terms)
                                    : listing_check(terms);
}

static bool topic_measures_alike(const struct series_terms *a, const struct series_terms *b) {
    return a->period_s == b->period_s && a->measure.decimals == b->measure.decimals &&
           slice_equal(a->measure.unit, b->measure.unit);
}

/* Reports stay, so they must keep their meaning and their audience. */
static enum status topic_check_change(const struct topic_terms *before, const struct topic_terms *after) {
    if (before->mode != after->mode || before->jury.is_secret != after->jury.is_secret) return STATUS_CONFLICT;
    if (topic_is_calibrated(before) != topic_is_calibrated(after) ||
        before->terms.is_by_class != after->terms.is_by_class)
        return STATUS_CONFLICT;
    if (topic_has_checkers(before) != topic_has_checkers(after)) return STATUS_CONFLICT;
    if (!topic_measures_alike(&before->series, &after->series)) return STATUS_CONFLICT;
    if (before->track.period.length_s != after->track.period.length_s ||
        before->track.period.offset_s != after->track.period.offset_s)
        return STATUS_CONFLICT;
    if (before->hypotheses_count != after->hypotheses_count) return STATUS_WRONG_HYPOTHESES;
    for (uint32_t j = 0; j < before->hypotheses_count; j++)
        if (!slice_equal(before->hypotheses[j], after->hypotheses[j])) return STATUS_WRONG_HYPOTHESES;
    return after->marking >= before->marking ? STATUS_OK : STATUS_NOT_ALLOWED;
}

enum status topic_table_check(const struct topic_table *table, const struct item_topic *proposal) {
    uint32_t slot;
    enum status found = topic_table_search(table, proposal->name, &slot);
    if (found == STATUS_OLDER_RULES) return found;
    if (proposal->is_end) return found == STATUS_OK && slot == 0 ? STATUS_NOT_ALLOWED : STATUS_OK;
    TRY(topic_check_kind(&proposal->terms));
    if (found != STATUS_OK) return table->used == UINT64_MAX ? STATUS_TOO_MANY : STATUS_OK;
    const struct topic_slot *topic = &table->slots[slot];
    if (topic->is_ending || topic->unrevised > 0) return STATUS_BUSY;
    return topic_check_change(&topic->shown.record.terms, &proposal->terms);
}

static void topic_voter_drop(struct topic_voter *voter, uint32_t i) {
    struct topic_proposal spare = voter->proposals[i];
    for (voter->count--; i < voter->count; i++) voter->proposals[i] = voter->proposals[i + 1];
    voter->proposals[voter->count] = spare;
}

static void topic_voter_withdraw(struct topic_voter *voter, const struct hash *name) {
    for (uint32_t i = voter->count; i > 0; i--)
        if (hash_equal(&voter->proposals[i - 1].name, name)) topic_voter_drop(voter, i - 1);
}

static const struct topic_proposal *topic_voter_add(struct topic_voter *voter, const struct hash *name,
                                                    struct slice bytes, uint64_t made_us) {
    CHECK(bytes.bytes <= TOPIC_ITEM_BYTES_MAX);
    topic_voter_withdraw(voter, name);
    if (voter->count == TOPIC_PROPOSALS_MAX) topic_voter_drop(voter, 0);
    struct topic_proposal *proposal = &voter->proposals[voter->count++];
    proposal->name = *name;
    proposal->made_us = made_us;
    proposal->item_bytes = (uint32_t)bytes.bytes;
    memcpy(proposal->item, bytes.data, bytes.bytes);
    sha256_of(bytes, &proposal->digest);
    return proposal;
}

static bool topic_has_lapsed(const struct topic_proposal *proposal, uint64_t now_us) {
    return now_us - proposal->made_us >= TOPIC_PROPOSAL_LIFETIME_US;
}

static uint32_t topic_count_votes(const struct topic_table *table, const struct topic_proposal *newest) {
    uint32_t votes = 0;
    for (uint32_t m = 0; m < table->members; m++) {
        for (uint32_t i = 0; i < table->voters[m].count; i++) {
            const struct topic_proposal *other = &table->voters[m].proposals[i];
            votes += hash_equal(&other->digest, &newest->digest) && !topic_has_lapsed(other, newest->made_us);
        }
    }
    return votes;
}

static bool topic_holds_already(const struct topic_table *table, const struct hashed_item *hashed) {
    uint32_t slot;
    if (topic_table_find(table, hashed->item->topic.name, &slot) != STATUS_OK) return hashed->item->topic.is_end;
    return slice_equal(hashed->bytes, slice_of(table->slots[slot].item, table->slots[slot].item_bytes));
}

/* Older rules save no dockets and records, so they must leave them at zeros. */
static void topic_begin(struct topic_table *table, const struct setting *setting, struct slice bytes) {
    uint32_t slot = (uint32_t)__builtin_ctzll(~table->used);
    topic_adopt(table, slot, bytes, setting->height);
    if (setting->rules < RULES_CALIBRATED) return;
    struct record_topic *record = &table->slots[slot].shown.record;
    bool has_caseload = setting->rules >= RULES_DOCKETS && topic_has_cases(&record->terms);
    record->caseload = (struct caseload){.since_height = has_caseload ? setting->height : 0};
    record->checks = (struct check_history){0};
    table->slots[slot].boxes = (struct boxes){0};
    table->slots[slot].checks = (struct checks){0};
    table->slots[slot].docket = (struct docket){.decided = 0};
    if (topic_is_tracked(&record->terms)) {
        table->slots[slot].tracked.track.record.since_height = 0;
        table->slots[slot].tracked.answers = (struct answer_list){0};
    }
    for (uint32_t m = 0; m < table->members; m++)
        table->voters[m].jurors[slot] = (struct juror){.since_height = setting->height};
}

/* Dissent was counted by the odds that held, and says nothing about others. */
static void topic_forget_dissent(struct topic_table *table, uint32_t slot) {
    for (uint32_t m = 0; m < table->members; m++) {
        struct juror *juror = &table->voters[m].jurors[slot];
        memset(juror->dissent, 0, sizeof juror->dissent);
    }
}

static void topic_carry_out(struct topic_table *table, const struct setting *setting,
                            const struct hashed_item *hashed) {
    uint32_t slot;
    if (topic_table_find(table, hashed->item->topic.name, &slot) != STATUS_OK) {
        topic_begin(table, setting, hashed->bytes);
        return;
    }
    struct topic_slot *topic = &table->slots[slot];
    table->is_revised = true;
    topic->is_ending = hashed->item->topic.is_end;
    if (topic->is_ending) return;
    topic->unrevised = topic->shown.subjects;
    topic_keep_item(slice_of(topic->item, topic->item_bytes), topic->former_item, &topic->former_bytes,
                    &topic->former);
    topic_adopt(table, slot, hashed->bytes, setting->height);
    if (topic->former.terms.terms.one_in != topic->shown.record.terms.terms.one_in) topic_forget_dissent(table, slot);
    if (!tracks_go_on(setting->rules, &topic->former.terms, &topic->shown.record.terms))
        topic->tracked.track.record.since_height = 0;
}

enum status topic_table_propose(struct topic_table *table, const struct setting *setting, uint32_t member,
                                const struct hashed_item *hashed) {
    TRY(topic_table_check(table, &hashed->item->topic));
    if (item_rules(hashed->item) > setting->rules) return STATUS_OLDER_RULES;
    struct hash name = topic_key_of_text(hashed->item->topic.name);
    if (topic_holds_already(table, hashed)) {
        topic_voter_withdraw(&table->voters[member], &name);
        return STATUS_OK;
    }
    const struct topic_proposal *made =
        topic_voter_add(&table->voters[member], &name, hashed->bytes, setting->now_us);
    if (topic_count_votes(table, made) < setting->context.quorum) return STATUS_OK;
    for (uint32_t m = 0; m < table->members; m++) topic_voter_withdraw(&table->voters[m], &name);
    topic_carry_out(table, setting, hashed);
    return STATUS_OK;
}

void topic_table_silence(struct topic_table *table, uint32_t member) { table->voters[member].count = 0; }

bool topic_table_take_revision(struct topic_table *table) {
    bool is_revised = table->is_revised;
    table->is_revised = false;
    return is_revised;
}

void topic_table_place_strengths(struct topic_table *table, const struct roster *roster) {
    for (uint32_t slot = 0; slot < TOPICS_MAX; slot++) {
        struct topic_slot *topic = &table->slots[slot];
        if (!topic_table_has(table, slot) || !topic_is_jury(&topic->shown.record.terms)) continue;
        for (uint32_t m = 0; m < roster->members; m++)
            topic->strengths[m] = jury_strength_of(&topic->shown.record.terms, slice_of_text(roster->names[m]));
    }
}

/* Lists. */

void topic_table_place_rules(struct topic_table *table, const struct setting *setting, struct listing *scratch) {
    const struct question_context *context = &setting->context;
    if (setting->rules < RULES_WITNESSES) return;
    table->list_context = *context;
    table->list_context.weights = table->list_weights;
    for (uint32_t m = 0; m < MEMBERS_MAX; m++)
        table->list_weights[m] = m < context->members && context->weights[m] > 0 ? HUBER_WEIGHT_ONE : 0;
    for (uint32_t slot = 0; slot < TOPICS_MAX; slot++) {
        struct topic_slot *topic = &table->slots[slot];
        if (!topic_table_has(table, slot) || !topic_is_list(&topic->shown.record.terms)) continue;
        if (topic->rule_heads == context->heads) continue;
        witnesses_rule(scratch, &topic->shown.record.terms, context->heads, &topic->rule);
        topic->rule_heads = context->heads;
        topic->shown.record.witnesses = topic->rule.witnesses;
        topic->is_stale = true;
    }
}

bool topic_table_review(struct topic_table *table) {
    bool has_changed = false;
    for (uint32_t slot = 0; slot < TOPICS_MAX; slot++) {
        struct topic_slot *topic = &table->slots[slot];
        if (!topic_table_has(table, slot) || topic->rule_heads == 0) continue;
        has_changed |= budgets_review(&topic->budgets, &topic->rule.terms.list, table->members, topic->rule.minority);
    }
    return has_changed;
}

struct list_entry topic_listed_entry(const struct trie_leaf *leaf) {
    const struct topic_listed *listed = (const struct topic_listed *)leaf;
    return (struct list_entry){.subject = slice_of(listed->subject, listed->subject_bytes),
                               .outcome = listed->outcome,
                               .support = listed->support,
                               .is_disputed = listed->is_disputed,
                               .is_free = listed->is_free,
                               .has_witnesses = listed->has_witnesses,
                               .witnesses = listed->witnesses,
                               .below = {listed->is_below_said, (enum list_place)listed->below_place,
                                         listed->below_support, listed->below_witnesses}};
}

static void topic_unlist(struct topic_slot *topic, struct pool *pool, const struct list_entry *entry) {
    struct hash key = topic_key_of_text(entry->subject);
    struct trie_leaf *leaf = trie_find(&topic->list, &key);
    trie_remove(&topic->list, pool, &key);
    pool_give(pool, leaf, sizeof(struct topic_listed) + entry->subject.bytes);
    topic->shown.disputed -= entry->is_disputed;
    topic->shown.listed -= list_entry_place(entry) == LIST_LISTED;
}

static void topic_enlist(struct topic_slot *topic, struct pool *pool, const struct question_id *id,
                         const struct list_entry *entry) {
    uint8_t line[LIST_ENTRY_BYTES_MAX];
    struct writer writer = writer_of(line, sizeof line);
    struct hash key = topic_key_of_text(entry->subject);
    struct topic_listed *listed = pool_take_raw(pool, sizeof *listed + entry->subject.bytes);
    CHECK(listed != NULL);
    *listed = (struct topic_listed){.leaf = trie_leaf_new(&key),
                                    .id = *id,
                                    .subject_bytes = (uint16_t)entry->subject.bytes,
                                    .support = (uint16_t)entry->support,
                                    .witnesses = (uint16_t)entry->witnesses,
                                    .below_support = (uint16_t)entry->below.support,
                                    .below_witnesses = (uint16_t)entry->below.witnesses,
                                    .outcome = (uint8_t)entry->outcome,
                                    .below_place = (uint8_t)entry->below.place,
                                    .is_disputed = entry->is_disputed,
                                    .is_free = entry->is_free,
                                    .has_witnesses = entry->has_witnesses,
                                    .is_below_said = entry->below.is_said};
    memcpy(listed->subject, entry->subject.data, entry->subject.bytes);
    list_entry_put(&writer, entry);
    trie_leaf_set(&listed->leaf, writer_slice(&writer), TRIE_NEVER);
    trie_put(&topic->list, pool, &listed->leaf);
    topic->shown.disputed += entry->is_disputed;
    topic->shown.listed += list_entry_place(entry) == LIST_LISTED;
}

void topic_relist(struct topic_slot *topic, struct pool *pool, const struct question_id *id,
                  const struct list_entry *before, const struct list_entry *after) {
    if (list_entries_equal(before, after)) return;
    if (before != NULL) topic_unlist(topic, pool, before);
    if (after != NULL) topic_enlist(topic, pool, id, after);
    topic->is_stale = true;
}

static void topic_update_leaf(struct topic_table *table, struct pool *pool, struct topic_slot *topic) {
    const struct topic_terms *terms = &topic->shown.record.terms;
    uint8_t bytes[RECORD_TOPIC_BYTES_MAX];
    struct writer writer = writer_of(bytes, sizeof bytes);
    trie_seal(&topic->list);
    topic->shown.record.list = trie_root(&topic->list);
    topic->shown.record.entries = topic->list.count;
    if (topic->shown.record.caseload.since_height > 0)
        topic->shown.record.caseload.sealed = topic->docket.sealed.number;
    topic->shown.record.later =
        topic_is_tracked(terms) && topic->tracked.track.record.has_stakes
            ? tracks_present(&topic->tracked, &terms->track, writer_of(topic->present, sizeof topic->present))
            : (struct later_fields){0};
    record_topic_put(&writer, &topic->shown.record);
    CHECK(writer_status(&writer) == STATUS_OK);
    trie_leaf_set(&topic->leaf, writer_slice(&writer), TRIE_NEVER);
    trie_put(&table->trie, pool, &topic->leaf);
}

/* An ending topic leaves the trie at once, so that nobody can prove a part of its list to be all of it. */
static void topic_seal(struct topic_table *table, struct pool *pool, uint32_t slot) {
    struct topic_slot *topic = &table->slots[slot];
    if (topic->is_stale && !topic->is_ending) topic_update_leaf(table, pool, topic);
    topic->is_stale = false;
    if (!topic->is_ending) return;
    if (trie_find(&table->trie, &topic->leaf.key) != NULL) trie_remove(&table->trie, pool, &topic->leaf.key);
    if (topic->shown.subjects > 0) return;
    CHECK(topic->list.count == 0);
    topic->unrevised = 0;
    table->used &= ~(UINT64_C(1) << slot);
    topic->is_ending = false;
}

void topic_table_seal(struct topic_table *table, const struct setting *setting) {
    for (uint32_t slot = 0; slot < TOPICS_MAX; slot++)
        if (topic_table_has(table, slot)) topic_seal(table, setting->pool, slot);
    trie_seal(&table->trie);
    for (struct topic_voter *voter = table->voters; voter < table->voters + table->members; voter++)
        while (voter->count > 0 && topic_has_lapsed(&voter->proposals[0], setting->now_us))
            topic_voter_drop(voter, 0);
}

/* Snapshots. Each item follows a height or a time. */

OUTLET_COVERS(struct topic_table, 32 + sizeof(struct trie) + sizeof(struct question_context) + 4 * MEMBERS_MAX);
OUTLET_COVERS(struct topic_proposal, 88);

void topic_table_save(const struct topic_table *table, struct outlet *outlet) {
    outlet_put_u64(outlet, table->used);
    for (uint32_t slot = 0; slot < TOPICS_MAX; slot++) {
        if (!topic_table_has(table, slot)) continue;
        const struct topic_slot *topic = &table->slots[slot];
        outlet_put_u64(outlet, topic->shown.record.height);
        outlet_put(outlet, topic->item, topic->item_bytes);
        outlet_put_flag(outlet, topic->is_ending);
        outlet_put_u64(outlet, topic->unrevised);
        if (topic->unrevised > 0) outlet_put(outlet, topic->former_item, topic->former_bytes);
    }
    for (const struct topic_voter *voter = table->voters; voter < table->voters + table->members; voter++) {
        outlet_put_u32(outlet, voter->count);
        for (uint32_t i = 0; i < voter->count; i++) {
            outlet_put_u64(outlet, voter->proposals[i].made_us);
            outlet_put(outlet, voter->proposals[i].item, voter->proposals[i].item_bytes);
        }
    }
}

static enum status topic_load_item(struct reader *reader, struct item *ret_item, struct slice *ret_bytes) {
    TRY(item_take(reader, ret_item, ret_bytes));
    if (ret_item->kind != ITEM_TOPIC) return STATUS_BAD_VALUE;
    return ret_item->topic.is_end ? STATUS_OK : topic_check_kind(&ret_item->topic.terms);
}

static enum status topic_load_former(struct topic_slot *topic, struct reader *reader) {
    struct item item;
    struct slice bytes;
    TRY(reader_u64(reader, &topic->unrevised));
    if (topic->unrevised == 0) return STATUS_OK;
    TRY(topic_load_item(reader, &item, &bytes));
    if (item.topic.is_end || !slice_equal(item.topic.name, topic->shown.record.name)) return STATUS_BAD_VALUE;
    topic_keep_item(bytes, topic->former_item, &topic->former_bytes, &topic->former);
    return topic_check_change(&topic->former.terms, &topic->shown.record.terms);
}

static enum status topic_load(struct topic_table *table, uint32_t slot, const struct setting *setting,
                              struct reader *reader) {
    uint64_t height;
    struct item item;
    struct slice bytes;
    uint32_t other;
    TRY(reader_u64_to(reader, setting->height, &height));
    TRY(topic_load_item(reader, &item, &bytes));
    if (item.topic.is_end || (slot == 0) != slice_equal(item.topic.name, slice_of_text(TOPIC_THREATS)))
        return STATUS_BAD_VALUE;
    if (topic_is_calibrated(&item.topic.terms) && setting->rules < RULES_CALIBRATED) return STATUS_BAD_VALUE;
    if (jury_has_timing(&item.topic.terms.jury) && setting->rules < RULES_DOCKETS) return STATUS_BAD_VALUE;
    if (topic_has_checkers(&item.topic.terms) && setting->rules < RULES_SPOT_CHECKS) return STATUS_BAD_VALUE;
    if (topic_is_tracked(&item.topic.terms) && setting->rules < item_rules(&item)) return STATUS_BAD_VALUE;
    if (slot == 0 && !topic_is_list(&item.topic.terms)) return STATUS_BAD_VALUE;
    if (topic_table_search(table, item.topic.name, &other) == STATUS_OK) return STATUS_DUPLICATE;
    topic_adopt(table, slot, bytes, height);
    TRY(reader_flag(reader, &table->slots[slot].is_ending));
    if (slot == 0 && table->slots[slot].is_ending) return STATUS_BAD_VALUE;
    return topic_load_former(&table->slots[slot], reader);
}

static enum status topic_voter_load(struct topic_voter *voter, uint32_t most, uint64_t now_us,
                                    struct reader *reader) {
    uint32_t count;
    TRY(reader_u32_to(reader, most, &count));
    for (uint32_t i = 0; i < count; i++) {
        struct item item;
        struct slice bytes;
        uint64_t made_us;
        TRY(reader_u64_to(reader, now_us, &made_us));
        TRY(topic_load_item(reader, &item, &bytes));
        struct hash name = topic_key_of_text(item.topic.name);
        (void)topic_voter_add(voter, &name, bytes, made_us);
    }
    return STATUS_OK;
}

enum status topic_table_load(struct topic_table *table, const struct setting *setting, const struct roster *roster,
                             struct reader *reader) {
    uint64_t used;
    TRY(reader_u64(reader, &used));
    if (used % 2 == 0) return STATUS_BAD_VALUE;
    table->used = 0;
    for (uint32_t slot = 0; slot < TOPICS_MAX; slot++)
        if (used >> slot & 1) TRY(topic_load(table, slot, setting, reader));
    for (uint32_t m = 0; m < table->members; m++)
        TRY(topic_voter_load(&table->voters[m], roster_has(roster, m) ? TOPIC_PROPOSALS_MAX : 0, setting->now_us,
                             reader));
    return STATUS_OK;
}
