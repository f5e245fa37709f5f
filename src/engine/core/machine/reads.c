/* Read-only queries of the state. */
#include "base/check.h"
#include "machine/machine.h"
#include "machine/state.h"
#include "standing/challenge.h"

uint64_t machine_height(const struct machine *machine) { return machine->setting.height; }

uint64_t machine_time_us(const struct machine *machine) { return machine->setting.now_us; }

uint32_t machine_members(const struct machine *machine) { return machine_places(machine); }

const struct hash *machine_chain(const struct machine *machine) { return &machine->chain; }

const struct genesis *machine_genesis(const struct machine *machine) { return &machine->genesis; }

const struct roster *machine_roster(const struct machine *machine) { return &machine->membership.roster; }

const struct roster *machine_next_roster(const struct machine *machine) {
    return machine->membership.is_decided ? &machine->membership.next : NULL;
}

const struct merkle_frontier *machine_handover_log(const struct machine *machine) { return &machine->handover_log; }

uint32_t machine_heads(const struct machine *machine) { return roster_heads(&machine->membership.roster); }

bool machine_admission(const struct machine *machine, struct machine_admission *ret_admission) {
    const struct membership *membership = &machine->membership;
    if (membership_admitted(membership, &ret_admission->change) != STATUS_OK) return false;
    ret_admission->height = membership->admission.height;
    ret_admission->until_us = membership->admission.until_us;
    return true;
}

bool machine_votes_bind(const struct machine *machine, uint64_t epoch) {
    return membership_votes_bind(&machine->membership, epoch);
}

enum status machine_proposal(const struct machine *machine, uint32_t member, struct reconfigure *ret_change) {
    if (!roster_has(&machine->membership.roster, member)) return STATUS_UNKNOWN_MEMBER;
    return membership_proposal(&machine->membership, member, ret_change);
}

void machine_checkpoint(const struct machine *machine, struct checkpoint *ret_checkpoint) {
    *ret_checkpoint = machine->checkpoint;
}

uint32_t machine_weight(const struct machine *machine, uint32_t member) {
    CHECK(member < MEMBERS_MAX);
    return standing_weights(machine->standing)[member];
}

void machine_standing(const struct machine *machine, uint32_t member, struct standing_member *ret_standing) {
    *ret_standing = (struct standing_member){.reason = DETECTORS};
    if (member < machine_places(machine)) standing_member(machine->standing, member, ret_standing);
}

uint64_t machine_seen(const struct machine *machine, uint32_t member, uint32_t other) {
    const struct watch *watch = &machine->watch;
    CHECK(member < watch->members && other < watch->members);
    return watch->seen[(size_t)member * watch->members + other];
}

enum status machine_challenge(const struct machine *machine, uint32_t member, uint64_t *ret_height,
                              struct hash *ret_digest) {
    if (!roster_has(&machine->membership.roster, member)) return STATUS_UNKNOWN_MEMBER;
    return challenge_round_owed(&machine->challenge, member, ret_height, ret_digest);
}

bool machine_asks_for(const struct machine *machine, uint64_t height, const struct hash *block, uint32_t i,
                      uint64_t *ret_leaf) {
    if (height % CHALLENGE_INTERVAL_ENHANCED != 0 || i >= CHALLENGE_LEAVES) return false;
    uint64_t from = machine->challenge_from;
    *ret_leaf = from + challenge_leaf_index(block, machine->log.count - from, i);
    return true;
}

void machine_asked(const struct machine *machine, uint32_t member, struct machine_asked *ret_asked) {
    CHECK(member < MEMBERS_MAX);
    *ret_asked = machine->asked[member];
}

void machine_counts(const struct machine *machine, struct machine_counts *ret_counts) {
    const uint64_t *outcomes = machine->challenge.outcomes;
    *ret_counts = (struct machine_counts){
        .alarms = machine->alarms,
        .answers_right = outcomes[CHALLENGE_RIGHT],
        .answers_wrong = outcomes[CHALLENGE_WRONG],
        .answers_missing = outcomes[CHALLENGE_MISSING],
    };
}

uint32_t machine_families_count(const struct machine *machine) { return machine->families.count; }

enum status machine_find_family(const struct machine *machine, struct slice name, uint32_t *ret_index) {
    uint32_t number = families_find(&machine->families, name);
    if (number == FAMILIES_NONE) return STATUS_UNKNOWN_FAMILY;
    *ret_index = number;
    return STATUS_OK;
}

enum status machine_family_at(const struct machine *machine, uint32_t index, struct machine_family *ret_family) {
    if (index >= machine->families.count) return STATUS_UNKNOWN_FAMILY;
    const struct families_family *family = &machine->families.families[index];
    *ret_family = (struct machine_family){
        .name = slice_of(family->name, family->name_bytes),
        .owner = family->owner,
        .hypotheses = family->hypotheses,
        .questions = family->questions,
        .leaf = family->is_closed ? family->leaf : 0,
        .record = slice_of(family->record, family->record_bytes),
    };
    return STATUS_OK;
}

bool machine_family_next(const struct machine *machine, uint32_t family, uint32_t place, uint32_t *question,
                         struct record_calibrated *ret_result) {
    CHECK(family < machine->families.count);
    const struct families_family *of = &machine->families.families[family];
    uint32_t next = *question == FAMILIES_NONE ? of->first : machine->registry.entries[*question].next_of_family;
    if (next == FAMILIES_NONE) return false;
    if (of->is_closed) families_result(of, &machine->registry, place, next, ret_result);
    *question = next;
    return true;
}

bool machine_calibrated(const struct machine *machine, uint64_t question, struct record_calibrated *ret_result,
                        uint32_t *ret_version) {
    CHECK(question < machine->registry.count);
    const struct question_entry *entry = &machine->registry.entries[question];
    if (entry->family == ENTRY_NO_FAMILY) return false;
    const struct families_family *family = &machine->families.families[entry->family];
    if (!family->is_closed) return false;
    families_result(family, &machine->registry, entry->place_in_family, (uint32_t)question, ret_result);
    *ret_version = family->version;
    return true;
}

enum status machine_state_record(const struct machine *machine, struct slice *ret_bytes, uint64_t *ret_index) {
    if (machine->state_bytes == 0) return STATUS_NOT_FOUND;
    *ret_bytes = slice_of(machine->state_record, machine->state_bytes);
    *ret_index = machine->state_index;
    return STATUS_OK;
}

uint64_t machine_next_due_us(const struct machine *machine) {
    uint64_t due_us = num_min_u64(due_next_us(&machine->registry.due), checks_next_due_us(machine));
    due_us = num_min_u64(due_us, dissent_next_due_us(machine->dissent));
    return num_min_u64(num_max_u64(due_us, machine->setting.now_us + 1), subjects_next_due_us(machine));
}

struct machine_room machine_room(const struct machine *machine, uint32_t member) {
    CHECK(member < MEMBERS_MAX);
    const struct setting *setting = &machine->setting;
    uint64_t common = setting->rules >= RULES_SHARES ? accounts_common(setting->budget) : setting->budget;
    bool has_many = machine->registry.count > accounts_tight(QUESTIONS_MAX);
    return (struct machine_room){.budget = setting->budget,
                                 .common = common,
                                 .used = setting->charged,
                                 .is_tight = setting->charged > common / 5 * 4 || has_many,
                                 .share = accounts_share(setting),
                                 .held = machine->accounts.of[member].held,
                                 .left = accounts_left(setting, member)};
}

bool machine_find_round(const struct machine *machine, const struct question_id *first, struct question_id *ret_id) {
    uint32_t index;
    if (machine->setting.rules < RULES_FORGETTING || !registry_find_round(&machine->registry, first, &index))
        return false;
    *ret_id = machine->registry.entries[index].id;
    return true;
}

uint64_t machine_questions_count(const struct machine *machine) { return machine->registry.count; }

enum status machine_find_question(const struct machine *machine, const struct question_id *id, uint64_t *ret_index) {
    uint32_t index;
    if (registry_find(&machine->registry, id, &index)) {
        *ret_index = index;
        return STATUS_OK;
    }
    const struct row *row = subjects_find(machine, id);
    if (row == NULL) return STATUS_UNKNOWN_QUESTION;
    *ret_index = subjects_index(row);
    return STATUS_OK;
}

enum status machine_belief_at(const struct machine *machine, uint64_t index, struct record_belief *ret_belief) {
    if (machine_is_subject(index)) {
        subjects_belief_at(machine, index, ret_belief);
        return STATUS_OK;
    }
    if (index >= machine->registry.count) return STATUS_UNKNOWN_QUESTION;
    entry_belief(&machine->registry.entries[index], ret_belief);
    return STATUS_OK;
}

static struct machine_question machine_asked_question(const struct machine *machine, uint64_t index) {
    CHECK(index < machine->registry.count);
    const struct question_entry *entry = &machine->registry.entries[index];
    struct machine_question question = {.number = machine->registry.numbers[index],
                                        .is_forgotten = entry->is_forgotten,
                                        .asker = entry->is_orphan ? MEMBERS_MAX : entry->asker,
                                        .evidence = entry->question,
                                        .verdict_leaf = entry->verdict};
    if (entry->question == NULL) question.ended_us = entry->opening_until_us - OPENING_WINDOW_US;
    return question;
}

struct machine_question machine_glance(const struct machine *machine, uint64_t index) {
    return machine_is_subject(index) ? subjects_question_at(machine, index) : machine_asked_question(machine, index);
}

struct machine_question machine_question(const struct machine *machine, uint64_t index) {
    const struct question_context *context = &machine->setting.context;
    struct machine_question question = machine_glance(machine, index);
    if (machine_is_subject(index)) question.evidence = subjects_evidence_at(machine, index);
    if (question.evidence == NULL) return question;
    const struct question_parameters *parameters = question_parameters(question.evidence);
    question.contributors_wanted = question_contributors_wanted(question.evidence, context);
    question.margin_wanted = question_margin_wanted(parameters, context->heads);
    return question;
}

bool machine_leads_if_independent(const struct machine *machine, const struct question_id *id) {
    uint32_t index;
    return registry_find(&machine->registry, id, &index) &&
           entry_leads_if_independent(&machine->setting, &machine->registry.entries[index]);
}

bool machine_reading(const struct machine *machine, uint64_t question, uint32_t member, int64_t *ret_value) {
    struct machine_round round;
    if (machine_round(machine, question, &round) && member_set_has(&round.heard, member)) {
        *ret_value = round.values[member];
        return true;
    }
    if (question >= machine->registry.count) return false;
    const struct question *open = machine->registry.entries[question].question;
    if (open == NULL || !question_is_number(question_parameters(open))) return false;
    const int64_t *told = question_told_by(open, member);
    if (told == NULL) return false;
    *ret_value = told[0];
    return true;
}

enum status machine_question_proof(const struct machine *machine, uint64_t index, struct writer *ret_record,
                                   struct hash ret_proof[MERKLE_PROOF_MAX], size_t *ret_proof_count,
                                   uint64_t *ret_questions) {
    if (index >= machine->registry.count) return STATUS_UNKNOWN_QUESTION;
    const struct question_entry *entry = &machine->registry.entries[index];
    struct writer record = *ret_record;
    writer_put(&record, entry->record, entry->record_bytes);
    TRY(writer_status(&record));
    TRY(merkle_tree_inclusion(&machine->registry.tree, index, ret_proof, ret_proof_count));
    *ret_record = record;
    *ret_questions = merkle_tree_count(&machine->registry.tree);
    return STATUS_OK;
}

enum status machine_verdict_index(const struct machine *machine, uint64_t question, uint64_t *ret_leaf) {
    if (machine_is_subject(question)) return STATUS_NOT_FOUND;
    if (question >= machine->registry.count) return STATUS_UNKNOWN_QUESTION;
    const struct question_entry *entry = &machine->registry.entries[question];
    if (entry->question != NULL || entry->verdict == 0) return STATUS_NOT_FOUND;
    *ret_leaf = machine->registry.entries[question].verdict;
    return STATUS_OK;
}
