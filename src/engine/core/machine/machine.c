/* Executes a block (docs/trust/protocol.md 5). The order of leaves is part of the log format: batch headers in execution
 * order, proofs, renewals, verdicts in the order of the questions, answers, the verdicts of subjects with full ballot boxes among them, each jury's
 * last box and ended spot check, calibrations of closed families, detector alarms, alarms of dissent, the next roster if the epoch ends, and one state record.
 *
 * Invariants: questions are evaluated once, at the end of the block and in the registry's order, so it does not matter how
 * evidence is split among its batches. Every block adds at least one leaf. */
#include "machine/machine.h"

#include "base/check.h"
#include "base/planted_bug.h"
#include "codec/cbor.h"
#include "machine/order.h"
#include "machine/questions/entry_room.h"
#include "machine/questions/opinions.h"
#include "machine/questions/opposition.h"
#include "machine/questions/ownerless.h"
#include "machine/questions/polls.h"
#include "machine/state.h"
#include "standing/straying.h"
#include "wire/proof.h"
#include "wire/report.h"

/* The log. */

uint64_t machine_append_leaf(struct machine *machine, const struct machine_ports *ports, struct slice bytes,
                             struct hash *ret_hash) {
    uint64_t index = machine->log.count;
    merkle_leaf(bytes, ret_hash);
    merkle_append(&machine->log, ret_hash);
    ports->leaf(ports->context, index, bytes, ret_hash);
    return index;
}

static uint64_t append_leaf(struct machine *machine, const struct machine_ports *ports, struct slice bytes) {
    struct hash hash;
    return machine_append_leaf(machine, ports, bytes, &hash);
}

/* The rules of the block decide, whenever the batch was signed. */
static void append_header(struct machine *machine, const struct machine_ports *ports, struct slice header) {
    uint8_t buffer[HEADER_BYTES_MAX];
    if (machine->setting.rules >= RULES_UNSIGNED_LEAVES) header = header_unsigned(header, buffer);
    append_leaf(machine, ports, header);
}

/* The offender has weight 0 from the next block on. A quorum verified the proof with the block. */
static void count_proof(struct machine *machine, struct slice bytes) {
    struct proof proof;
    if (proof_read(bytes, &machine->chain, &proof) != STATUS_OK) return;
    if (!membership_convicts(&machine->membership, &proof)) return;
    if (proof.kind == PROOF_FORK) lane_history_seal(&machine->history, proof.member);
    standing_on_proof(machine->standing, proof.member,
                      proof.kind == PROOF_FORK ? STANDING_PROOF_FORK : STANDING_PROOF_VOTE);
}

/* What an external engine has proven counts as conflicting votes do. */
static void machine_count_report(struct machine *machine, struct slice bytes) {
    struct offence_report report;
    if (machine->genesis.engine == ENGINE_NATIVE || offence_report_read(bytes, &report) != STATUS_OK) return;
    for (uint32_t m = 0; m < machine_places(machine); m++)
        if (report.offences[m] != OFFENCE_NONE && roster_has(&machine->membership.roster, m))
            standing_on_proof(machine->standing, m, STANDING_PROOF_VOTE);
}

static void append_proofs(struct machine *machine, const struct block *block, const struct machine_ports *ports) {
    for (uint32_t i = 0; i < block->proofs_count; i++) {
        count_proof(machine, block->proofs[i]);
        machine_count_report(machine, block->proofs[i]);
        struct writer writer = writer_of(machine->scratch, SCRATCH_BYTES);
        record_proof_put(&writer, block->proofs[i]);
        CHECK(writer_status(&writer) == STATUS_OK);
        append_leaf(machine, ports, writer_slice(&writer));
    }
}

static void append_renewals(struct machine *machine, const struct block *block, const struct machine_ports *ports) {
    for (uint32_t i = 0; i < block->renewals_count; i++) {
        uint32_t member = block->renewals[i].member;
        uint8_t bytes[RECORD_RENEWAL_BYTES_MAX];
        struct writer writer = writer_of(bytes, sizeof bytes);
        uint64_t last = machine->history.lanes[member].seq;
        lane_history_renew(&machine->history, member);
        record_renewal_put(&writer, &block->renewals[i], last, machine->history.lanes[member].seq);
        CHECK(writer_status(&writer) == STATUS_OK);
        append_leaf(machine, ports, writer_slice(&writer));
    }
}

/* Items. */

/* Like the budget, the last quarter of the registry is kept for the members in equal parts. */
static bool machine_has_place(const struct machine *machine, const struct setting *setting, uint32_t member) {
    if (registry_is_full(&machine->registry)) return false;
    return setting->rules < RULES_SHARES || machine->registry.count < accounts_common(QUESTIONS_MAX) ||
           machine->accounts.of[member].questions < QUESTIONS_MAX / 4 / setting->context.heads;
}

enum status machine_check_ask(const struct machine *machine, const struct setting *setting, uint32_t member,
                              const struct item_ask *ask) {
    if (setting->rules >= RULES_NO_PANELS && item_ask_is_retired(ask)) return STATUS_NOT_ALLOWED;
    if (!machine_has_place(machine, setting, member)) return STATUS_STATE_FULL;
    if (ask->family.bytes > 0) TRY(families_check_ask(&machine->families, member, ask));
    if (ask->family.bytes > 0 && setting->rules >= RULES_SHARED_WORK)
        TRY(families_check_share(&machine->families, member, ask->family));
    return entry_check_ask(setting, member, ask, families_charge(&machine->families, ask));
}

/* Set 0 is for questions without a family. Families get their own set of detectors until those run out. */
static uint32_t detectors_of(const struct question_entry *entry) {
    return entry->family == ENTRY_NO_FAMILY ? 0 : 1 + entry->family % (STANDING_FAMILIES_MAX - 1);
}

static enum status execute_ask(struct machine *machine, uint32_t member, const struct hashed_item *hashed) {
    const struct item_ask *ask = &hashed->item->ask;
    struct question_id id;
    struct question_entry entry;
    uint64_t index;
    item_question_id(member, hashed->bytes, &id);
    if (machine_find_question(machine, &id, &index) == STATUS_OK) {
        opposition_on_ask(machine, member, &id);
        return STATUS_QUESTION_EXISTS;
    }
    if (machine_ask_is_subject(machine, ask)) return subjects_execute(machine, &id, member, hashed);
    TRY(ownerless_check_ask(machine, &machine->membership.roster, &id, ask));
    TRY(machine_check_ask(machine, &machine->setting, member, ask));
    uint64_t charge = families_charge(&machine->families, ask);
    TRY(entry_ask(&machine->setting, member, &id, ask, &entry));
    registry_add(&machine->registry, &entry);
    machine->setting.charged += charge;
    if (ask->family.bytes > 0)
        families_add(&machine->families, &machine->registry, machine->registry.count - 1, member, ask);
    forgetting_review(machine, machine->registry.count - 1);
    opposition_on_ask(machine, member, &id);
    return STATUS_OK;
}

/* Scores the members that reported on a revealed canary. */
static void score_canary(struct machine *machine, const struct question_entry *entry) {
    struct record_belief belief;
    if (entry->opinions == NULL || entry->opening == OPENING_ORDINARY) return;
    entry_belief(entry, &belief);
    for (uint32_t m = 0; m < machine_places(machine); m++) {
        uint32_t probability[HYPOTHESES_MAX];
        if (m == entry->asker || opinions_label(entry->opinions, m) == OPINIONS_SILENT) continue;
        opinions_probabilities(entry->opinions, machine_places(machine), belief.hypotheses_count, m, probability);
        standing_on_canary(machine->standing, m, canary_gain(probability, belief.hypotheses_count, entry->opening));
    }
}

static enum status execute_reveal(struct machine *machine, const struct machine_origin *origin,
                                  struct question_entry *entry, const struct hashed_item *hashed) {
    bool is_changed;
    enum status status = entry_apply(&machine->setting, entry, origin, hashed, &is_changed);
    /* The ask and the opening are both signed by the asker, and one of them is a lie. */
    if (status == STATUS_WRONG_OPENING) standing_on_proof(machine->standing, origin->member, STANDING_PROOF_REVEAL);
    if (status == STATUS_OK) {
        machine->asked[entry->asker].opened++;
        score_canary(machine, entry);
        opposition_on_reveal(machine, entry);
    }
    return status;
}

/* False if the item is about a subject, or about nothing. */
static bool machine_find_entry(const struct machine *machine, const struct item *item, uint32_t *ret_index) {
    return item_subject_of(item) == NULL && registry_find(&machine->registry, entry_of_item(item), ret_index);
}

static enum status execute_about_question(struct machine *machine, const struct machine_origin *origin,
                                          const struct hashed_item *hashed) {
    const struct item *item = hashed->item;
    uint32_t index;
    bool is_changed = true;
    if (!machine_find_entry(machine, item, &index))
        return subjects_execute(machine, entry_of_item(item), origin->member, hashed);
    struct question_entry *entry = &machine->registry.entries[index];
    machine->registry.recent = index;
    machine->watch.family = detectors_of(entry);
    enum status status = item->kind == ITEM_REVEAL
                             ? execute_reveal(machine, origin, entry, hashed)
                             : entry_apply(&machine->setting, entry, origin, hashed, &is_changed);
    if (is_changed) bitset_set(&machine->registry.touched, index);
    return status;
}

/* New terms hold for the very next item. */
static enum status execute_topic(struct machine *machine, uint32_t member, const struct hashed_item *hashed) {
    TRY(topic_table_propose(&machine->topics, &machine->setting, member, hashed));
    track_roles_place(machine);
    return STATUS_OK;
}

static enum status execute_item(struct machine *machine, const struct machine_origin *origin,
                                const struct hashed_item *hashed) {
    const struct item *item = hashed->item;
    if (!roster_has(&machine->membership.roster, origin->member)) return STATUS_UNKNOWN_MEMBER;
    switch (item->kind) {
    case ITEM_ASK: return execute_ask(machine, origin->member, hashed);
    case ITEM_ANSWER:
        return challenge_round_answer(&machine->challenge, machine->standing, origin->member, item->answer.height,
                                      &item->answer.digest);
    case ITEM_LEVEL: return levels_take(machine, origin->member, item->level);
    case ITEM_RECONFIGURE: return epoch_propose(machine, origin->member, &item->reconfigure);
    case ITEM_CLOSE_FAMILY:
        if (machine->setting.rules >= RULES_SHARED_WORK) TRY(families_check_work(&machine->families, origin->member));
        return families_close(&machine->families, &machine->registry, origin->member, item->close_family.family);
    case ITEM_TOPIC: return execute_topic(machine, origin->member, hashed);
    case ITEM_CHECK: return checks_execute(machine, origin->member, &item->check);
    case ITEM_TRUTH: return polls_execute(machine, origin->member, &item->truth);
    case ITEM_TELL:
    case ITEM_RETRACT:
    case ITEM_CLOSE:
    case ITEM_REVEAL: break;
    }
    return execute_about_question(machine, origin, hashed);
}

enum status machine_check_item(const struct machine *machine, uint32_t member, const struct item *item,
                               struct slice item_bytes) {
    const struct hashed_item hashed = hashed_item_of(item, item_bytes);
    return machine_check_hashed(machine, member, &hashed);
}

static enum status machine_check_asking(const struct machine *machine, uint32_t member,
                                        const struct hashed_item *hashed) {
    struct question_id id;
    uint64_t index;
    item_question_id(member, hashed->bytes, &id);
    if (machine_find_question(machine, &id, &index) == STATUS_OK) return STATUS_QUESTION_EXISTS;
    if (machine_ask_is_subject(machine, &hashed->item->ask))
        return subjects_check(machine, NULL, &id, member, hashed);
    TRY(ownerless_check_ask(machine, membership_coming(&machine->membership), &id, &hashed->item->ask));
    /* Between two epochs, the next block has the new rules. */
    struct setting coming = machine->setting;
    coming.rules = membership_coming(&machine->membership)->rules;
    return machine_check_ask(machine, &coming, member, &hashed->item->ask);
}

enum status machine_check_hashed(const struct machine *machine, uint32_t member, const struct hashed_item *hashed) {
    const struct item *item = hashed->item;
    uint32_t index;
    if (!roster_has(membership_coming(&machine->membership), member)) return STATUS_UNKNOWN_MEMBER;
    if (item->kind == ITEM_ASK) return machine_check_asking(machine, member, hashed);
    if (item->kind == ITEM_ANSWER) return challenge_round_check(&machine->challenge, member, item->answer.height);
    if (item->kind == ITEM_TOPIC) return topic_table_check(&machine->topics, &item->topic);
    if (item->kind == ITEM_CHECK) return checks_check(machine, member, &item->check);
    if (item->kind == ITEM_TRUTH) return polls_check(machine, member, &item->truth);
    if (item->kind == ITEM_LEVEL) return levels_check(machine, member, item->level);
    if (item->kind == ITEM_RECONFIGURE) return epoch_check(machine, member, &item->reconfigure);
    if (item->kind == ITEM_CLOSE_FAMILY)
        return families_check_close(&machine->families, member, item->close_family.family);
    const struct question_id *id = entry_of_item(item);
    if (!machine_find_entry(machine, item, &index))
        return subjects_check(machine, subjects_find(machine, id), id, member, hashed);
    return entry_check(&machine->setting, &machine->registry.entries[index], member, hashed);
}

uint64_t machine_price(const struct machine *machine, const struct item *item) {
    uint32_t index;
    if (item->kind == ITEM_ASK)
        return entry_ask_price(&machine->setting, &item->ask) + families_charge(&machine->families, &item->ask);
    if (item->kind != ITEM_TELL) return 0;
    if (item_subject_of(item) != NULL) return subjects_price(machine, NULL, item);
    if (!machine_find_entry(machine, item, &index))
        return subjects_price(machine, subjects_find(machine, entry_of_item(item)), item);
    const struct question *question = machine->registry.entries[index].question;
    return question != NULL ? entry_tell_price(&machine->setting, question) : 0;
}

/* Batches. */

/* The batch was validated on arrival, so its array length can be trusted. */
static struct item_cursor open_body(struct slice body) {
    struct reader reader = reader_of(body);
    struct item_cursor cursor;
    uint64_t count;
    MUST(cbor_take_array(&reader, &count));
    CHECK(count <= BATCH_ITEMS_MAX);
    MUST(items_open(body, (uint32_t)count, &cursor));
    return cursor;
}

void machine_foresee(const struct machine *machine, uint32_t member, const struct hashed_item *hashed) {
    const struct item *item = hashed->item;
    uint32_t index;
    if (item->kind != ITEM_TELL || !machine_find_entry(machine, item, &index)) return;
    const struct question *question = machine->registry.entries[index].question;
    if (question != NULL) question_foresee(question, member, &hashed->observation);
}

static void machine_foresee_run(const struct machine *machine, uint32_t member, const struct hashed_run *run) {
    struct question_id ids[TRIE_FORESEE_MAX];
    uint32_t count = 0;
    for (uint32_t i = 0; i < run->count; i++) {
        const struct item *item = &run->items[i];
        machine_foresee(machine, member, &run->hashed[i]);
        if (item_subject_of(item) != NULL && count < TRIE_FORESEE_MAX) ids[count++] = *entry_of_item(item);
    }
    subjects_foresee(machine, ids, count);
}

struct machine_refusal {
    uint32_t item;
    enum status why;
};

_Static_assert(BATCH_ITEMS_MAX * sizeof(struct machine_refusal) <= SCRATCH_BYTES,
               "a batch's refusals fit the scratch");

/* Returns the number of refusals. */
static uint32_t execute_body(struct machine *machine, const struct machine_batch *batch, struct slice body,
                             const struct machine_ports *ports, struct machine_refusal *ret_refusals) {
    struct item_cursor cursor = open_body(body);
    machine->work += cursor.left + SNAPSHOT_SIGNATURE;
    struct machine_origin origin = {batch->member, batch->seq, batch->wall_us};
    struct hashed_run run;
    uint32_t refused = 0;
    uint32_t first = 0;
    do {
        (void)hashed_run_next(&cursor, &run);
        machine_foresee_run(machine, batch->member, &run);
        for (uint32_t i = 0; i < run.count; i++) {
            enum status status = execute_item(machine, &origin, &run.hashed[i]);
            if (status != STATUS_OK) ret_refusals[refused++] = (struct machine_refusal){first + i, status};
        }
        if (ports->executed != NULL) ports->executed(ports->context, batch, &run);
        first += run.count;
    } while (cursor.left > 0);
    return refused;
}

/* The body is read in place. The leaf and the refusals come after it, because their ports may invalidate it. */
static void execute_batch(struct machine *machine, const struct machine_batch *batch,
                          const struct machine_ports *ports) {
    struct machine_refusal *refusals = (struct machine_refusal *)(void *)machine->scratch;
    struct slice header, body;
    CHECK(batch->member < machine_places(machine));
    MUST(ports->read_batch(ports->context, &batch->hash, &header, &body));
    if (roster_has(&machine->membership.roster, batch->member)) {
        watch_batch(&machine->watch, batch, machine->setting.now_us);
        challenge_round_lane_moved(&machine->challenge, batch->member);
    }
    lane_history_add(&machine->history, batch);
    uint32_t refused = execute_body(machine, batch, body, ports, refusals);
    append_header(machine, ports, header);
    for (uint32_t i = 0; i < refused && ports->refused != NULL; i++)
        ports->refused(ports->context, batch->member, batch->seq, refusals[i].item, refusals[i].why);
}

/* `batches` are in execution order, so a lane's last one is its entry in the cut. Time stands still if no lane
 * advances. */
static uint64_t block_time_us(const struct machine *machine, const struct block *block,
                              const struct machine_batch *batches, size_t count) {
    const struct machine_batch *last[MEMBERS_MAX] = {NULL};
    struct order_clock clocks[MEMBERS_MAX];
    uint64_t time_us;
    for (size_t i = 0; i < count; i++) last[batches[i].member] = &batches[i];
    for (uint32_t e = 0; e < block->entries_count; e++) {
        uint32_t member = block->entries[e].member;
        CHECK(member < machine_places(machine) && last[member] != NULL);
        CHECK(hash_equal(&last[member]->hash, &block->entries[e].hash));
        clocks[e] = (struct order_clock){last[member]->wall_us, machine_weight(machine, member)};
    }
    if (machine->setting.rules >= RULES_LATEST_DATE && !PLANTED_BUG(MEDIAN_BLOCK_TIME))
        return order_latest(clocks, block->entries_count, machine->setting.now_us);
    if (!order_median(clocks, block->entries_count, &time_us)) return machine->setting.now_us;
    return num_max_u64(time_us, machine->setting.now_us);
}

/* The end of a block. */

uint64_t machine_append_verdict(struct machine *machine, const struct record_belief *belief,
                                const struct machine_ports *ports) {
    struct writer writer = writer_of(machine->scratch, SCRATCH_BYTES);
    record_belief_put(&writer, RECORD_VERDICT, belief);
    CHECK(writer_status(&writer) == STATUS_OK);
    return append_leaf(machine, ports, writer_slice(&writer));
}

void machine_tell_change(struct machine *machine, uint32_t index, const struct record_belief *belief,
                         const struct machine_ports *ports) {
    struct writer writer = writer_of(machine->scratch, SCRATCH_BYTES);
    if (ports->changed == NULL) return;
    record_belief_put(&writer, RECORD_QUESTION, belief);
    ports->changed(ports->context, &(struct machine_change){belief, writer_slice(&writer),
                                                            machine_glance(machine, index), LIST_ABSENT, NULL, NULL});
}

static void append_verdict(struct machine *machine, struct question_entry *entry, const struct record_belief *belief,
                           const struct machine_ports *ports) {
    entry->verdict = machine_append_verdict(machine, belief, ports);
    if (entry_has_owner(entry) && entry->question == NULL) machine->asked[entry->asker].closed++;
}

/* Each change of a standing question's verdict is a leaf, and so is its end. */
static bool machine_has_new_verdict(const struct machine *machine, const struct record_belief *belief) {
    if (belief->about.lifetime_us == 0) return belief->status != QUESTION_OPEN;
    return belief->verdict_height == machine->setting.height;
}

static void settle_questions(struct machine *machine, const struct machine_ports *ports) {
    struct registry *registry = &machine->registry;
    uint32_t index;
    registry_touch_due(registry, machine->setting.now_us,
                       machine->setting.rules >= RULES_STEPS ? SETTLE_STEP : UINT32_MAX);
    while (bitset_take(&registry->touched, &index)) {
        struct record_belief belief;
        struct question_entry *entry = &registry->entries[index];
        machine->watch.family = detectors_of(entry);
        bool was_open = entry->question != NULL;
        if (was_open) {
            const struct member_set opposers = entry_settle(&machine->setting, entry, &belief);
            if (entry->question == NULL) opposition_on_end(machine, entry, &belief, &opposers);
        } else {
            entry_rest(&machine->setting, entry, &belief);
        }
        registry_update(registry, index);
        forgetting_review(machine, index);
        if (was_open && machine_has_new_verdict(machine, &belief)) append_verdict(machine, entry, &belief, ports);
        bool has_changed = belief.height == machine->setting.height;
        if (has_changed) machine_tell_change(machine, index, &belief, ports);
    }
}

/* Calibrates the closing families and logs the results. */
static void close_families(struct machine *machine, const struct machine_ports *ports) {
    struct families *families = &machine->families;
    if (!families->any_closing) return;
    families->any_closing = false;
    for (uint32_t i = 0; i < families->count; i++) {
        struct record_calibration record;
        if (!families_calibrate(families, i, &machine->registry, &machine->setting, &record)) continue;
        struct writer writer = writer_of(machine->scratch, SCRATCH_BYTES);
        record_calibration_put(&writer, &record);
        CHECK(writer_status(&writer) == STATUS_OK);
        families_keep_record(&families->families[i], machine->setting.pool, writer_slice(&writer));
        families->families[i].leaf = append_leaf(machine, ports, writer_slice(&writer));
        for (uint32_t q = families->families[i].first; q != FAMILIES_NONE;
             q = machine->registry.entries[q].next_of_family)
            forgetting_review(machine, q);
    }
}

void machine_append_alarm(struct machine *machine, const struct record_suspicion *suspicion,
                          const struct machine_ports *ports) {
    uint8_t bytes[RECORD_SUSPICION_BYTES_MAX];
    struct writer writer = writer_of(bytes, sizeof bytes);
    record_suspicion_put(&writer, suspicion);
    CHECK(writer_status(&writer) == STATUS_OK);
    append_leaf(machine, ports, writer_slice(&writer));
    machine->alarms++;
}

static void append_alarms(struct machine *machine, const struct machine_ports *ports) {
    struct standing_alarm alarm;
    while (standing_take_alarm(machine->standing, &alarm)) {
        const struct record_suspicion suspicion = {.member = alarm.member,
                                                   .detector = 1 + (uint32_t)alarm.detector,
                                                   .family = alarm.family,
                                                   .ratio = alarm.ratio,
                                                   .height = machine->setting.height};
        machine_append_alarm(machine, &suspicion, ports);
    }
}

/* From here on the weights are those of the next block. */
static void settle_members(struct machine *machine, const struct hash *block_hash, uint64_t size,
                           const struct machine_ports *ports) {
    bool is_enhanced = levels_are_enhanced(machine);
    const struct challenge_block block = {.height = machine->setting.height,
                                          .now_us = machine->setting.now_us,
                                          .rules = machine->setting.rules,
                                          .beacon = block_hash,
                                          .from = machine->challenge_from,
                                          .size = size,
                                          .is_enhanced = is_enhanced};
    challenge_round_end_block(&machine->challenge, machine->standing, &block, ports);
    standing_expire_strays(machine->standing, machine->setting.now_us);
    standing_end_block(machine->standing, machine->setting.height, is_enhanced);
    append_alarms(machine, ports);
    opposition_end_block(machine, ports);
    members_update(machine);
    sweep_watch_weights(machine);
}

/* Logs the next epoch's roster. */
static void append_roster(struct machine *machine, const struct machine_ports *ports) {
    if (!machine->membership.is_decided) return;
    machine->handover_log = machine->log;
    struct writer writer = writer_of(machine->scratch, SCRATCH_BYTES);
    roster_put(&writer, &machine->membership.next);
    CHECK(writer_status(&writer) == STATUS_OK);
    append_leaf(machine, ports, writer_slice(&writer));
}

/* The state record is the last leaf that the block adds. */
static void machine_finish_log(struct machine *machine) {
    struct record_state state = {
        .height = machine->setting.height,
        .block = machine->block,
        .time_us = machine->setting.now_us,
        .parameters = machine->parameters,
        .has_topics = machine->setting.rules >= RULES_TOPICS,
        .subjects = trie_root(&machine->subjects.trie),
        .topics = trie_root(&machine->topics.trie),
        .settled_us = sweep_settled_us(machine),
    };
    struct writer writer = writer_of(machine->state_record, sizeof machine->state_record);
    struct hash leaf;
    merkle_tree_root(&machine->registry.tree, &state.questions);
    merkle_tree_root(&machine->members, &state.members);
    record_state_put(&writer, &state);
    CHECK(writer_status(&writer) == STATUS_OK);
    machine->state_bytes = (uint32_t)writer.bytes;
    machine->state_index = machine->log.count;
    merkle_leaf(writer_slice(&writer), &leaf);
    machine->before_log = machine->log;
    merkle_append(&machine->log, &leaf);
}

static void take_checkpoint(struct machine *machine) {
    machine->checkpoint = (struct checkpoint){
        .size = machine->log.count,
        .height = machine->setting.height,
        .epoch = machine->membership.roster.epoch,
        .threshold = machine->setting.threshold,
    };
    merkle_frontier_root(&machine->log, &machine->checkpoint.root);
}

void machine_finish_block(struct machine *machine) {
    levels_update_parameters(machine);
    machine_finish_log(machine);
    take_checkpoint(machine);
}

static void hand_out_state(const struct machine *machine, const struct machine_ports *ports) {
    struct slice record = slice_of(machine->state_record, machine->state_bytes);
    struct hash leaf;
    merkle_leaf(record, &leaf);
    ports->leaf(ports->context, machine->state_index, record, &leaf);
}

void machine_execute(struct machine *machine, const struct block *block, const struct hash *block_hash,
                     struct machine_batch *batches, size_t batches_count, const struct machine_ports *ports,
                     struct checkpoint *ret_checkpoint) {
    CHECK(!machine->preview.is_open && !machine->is_unusable);
    CHECK(block->height == machine->setting.height + 1);
    epoch_begin(machine, block);
    CHECK(batches_count <= order_batches_max(machine_places(machine)));
    order_batches(batches, batches_count, machine->order);
    machine->setting.now_us = block_time_us(machine, block, batches, batches_count);
    machine->setting.height = block->height;
    membership_expire(&machine->membership, machine->setting.now_us);
    dissent_expire(machine->dissent, machine->setting.now_us);
    machine->view = block->view;
    machine->block = *block_hash;
    machine->work += (uint64_t)machine_heads(machine) * SNAPSHOT_SIGNATURE;
    uint64_t size = machine->log.count;
    for (size_t i = 0; i < batches_count; i++) execute_batch(machine, &batches[i], ports);
    append_proofs(machine, block, ports);
    append_renewals(machine, block, ports);
    levels_settle(machine);
    sweep_step(machine);
    settle_questions(machine, ports);
    subjects_settle(machine, ports);
    close_families(machine, ports);
    forgetting_step(machine, ports);
    accounts_end_block(&machine->accounts, machine_places(machine));
    settle_members(machine, block_hash, size, ports);
    append_roster(machine, ports);
    extents_settle(machine, ports);
    machine_commit_snapshot(machine);
    machine_finish_block(machine);
    hand_out_state(machine, ports);
    growth_follow_roster(machine);
    *ret_checkpoint = machine->checkpoint;
}
