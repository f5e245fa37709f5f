/* Applies a new roster to the state (docs/trust/protocol.md 8).
 *
 * Invariants: n, the quorum and the base threshold always come from the roster. A vacant place has no weight, no
 * level, and no evidence that could be attributed to its next holder. */
#include "base/check.h"
#include "machine/state.h"

/* A small group's certificates take all of its members, and none with a proof against it. */
static enum status epoch_check_removal(const struct machine *machine, const struct roster *roster, uint32_t leaver) {
    uint32_t left = roster_heads(roster) - 1;
    if (left < genesis_members_min(roster->rules, machine->genesis.engine)) return STATUS_BAD_VALUE;
    for (uint32_t m = 0; m < roster->members && left == MEMBERS_MIN - 1; m++)
        if (m != leaver && roster_has(roster, m) && machine_member(machine, m).proof != 0) return STATUS_FORKED;
    return STATUS_OK;
}

static enum status epoch_check_state(const struct machine *machine, const struct reconfigure *change) {
    const struct roster *roster = membership_coming(&machine->membership);
    uint64_t budget = machine->next_budget != 0 ? machine->next_budget : machine->setting.budget;
    if (change->change == CHANGE_ADD && machine->accounts.of[change->member].subjects > 0) return STATUS_HANDING_OVER;
    if (change->change == CHANGE_REMOVE) TRY(epoch_check_removal(machine, roster, change->member));
    /* More places can triple the charge, which must stay below the ceiling of the largest budget. */
    if (change->member == roster->members && machine->setting.charged > STATE_BYTES_MAX / 2) return STATUS_STATE_FULL;
    if (change->change == CHANGE_RAISE_FOR && roster->rules < RULES_OUTAGES) return STATUS_OLDER_RULES;
    if (change->change == CHANGE_RAISE_FOR && change->raise_for_s == machine->raise_for_s) return STATUS_DUPLICATE;
    if (change->change != CHANGE_BUDGET) return STATUS_OK;
    if (roster->rules < RULES_SHARES) return STATUS_OLDER_RULES;
    return change->budget == budget ? STATUS_DUPLICATE : STATUS_OK;
}

static enum status epoch_check_at(const struct machine *machine, uint32_t member, const struct reconfigure *change,
                                  struct membership_moment moment) {
    TRY(membership_check(&machine->membership, member, change, moment));
    return epoch_check_state(machine, change);
}

enum status epoch_check(const struct machine *machine, uint32_t member, const struct reconfigure *change) {
    const struct membership_moment next = {&machine->chain, machine->setting.height + 1, machine->setting.now_us};
    return epoch_check_at(machine, member, change, next);
}

enum status epoch_propose(struct machine *machine, uint32_t member, const struct reconfigure *change) {
    const struct membership_moment moment = {&machine->chain, machine->setting.height, machine->setting.now_us};
    if (!machine->membership.is_decided) TRY(epoch_check_at(machine, member, change, moment));
    TRY(membership_propose(&machine->membership, member, change, moment));
    if (machine->membership.is_decided) machine->next_budget = change->budget;
    if (machine->membership.is_decided && change->change == CHANGE_RAISE_FOR)
        machine->raise_for_s = change->raise_for_s;
    return STATUS_OK;
}

/* A member that can't get the memory can't go on. */
static void epoch_take_budget(struct machine *machine) {
    if (machine->next_budget != 0) MUST(machine_set_budget(machine, machine->next_budget));
    machine->next_budget = 0;
}

/* Eleven days of minutes with the default budget. */
static uint32_t epoch_readings_max(const struct setting *setting) {
    if (setting->rules < RULES_FORGETTING) return 0;
    return (uint32_t)num_max_u64(1024, num_min_u64(setting->budget, STATE_BYTES_DEFAULT) >> 16);
}

void epoch_resume(struct machine *machine) {
    const struct roster *roster = &machine->membership.roster;
    machine->setting.rules = roster->rules;
    if (roster->rules < RULES_OUTAGES || machine->raise_for_s == 0) machine->raise_for_s = RAISE_FOR_S_DEFAULT;
    member_set_clear(&machine->setting.present);
    for (uint32_t m = 0; m < roster->members; m++)
        if (roster_has(roster, m)) member_set_add(&machine->setting.present, m);
    machine->setting.context.heads = roster_heads(roster);
    machine->setting.context.quorum = quorum_size(roster_heads(roster), roster->threshold);
    machine->setting.context.readings_max = epoch_readings_max(&machine->setting);
    machine->setting.context.dates_readings = roster->rules >= RULES_READINGS;
    standing_begin_epoch(machine->standing, roster->rules);
    dissent_begin_epoch(machine->dissent, &machine->setting.present);
}

void epoch_init(struct machine *machine) {
    membership_init(&machine->membership, &machine->genesis);
    for (uint32_t m = 0; m < machine_places(machine); m++)
        if (!genesis_has(&machine->genesis, m)) standing_vacate(machine->standing, m);
    epoch_resume(machine);
}

static void epoch_remove_member(struct machine *machine, uint32_t member) {
    standing_vacate(machine->standing, member);
    watch_depart(&machine->watch, member);
    lane_history_seal(&machine->history, member);
    challenge_round_excuse(&machine->challenge, member);
    machine->levels[member] = LEVEL_CONNECTED;
    machine->asked[member] = (struct machine_asked){0};
    forgetting_depart(machine, member);
}

/* A running challenge predates the new member. */
static void epoch_add_member(struct machine *machine, uint32_t member, uint64_t height) {
    standing_fill(machine->standing, member, height);
    juries_admit(machine, member);
    challenge_round_excuse(&machine->challenge, member);
}

static void settle_place(struct machine *machine, const struct roster *before, uint32_t member, uint64_t height) {
    const struct roster *after = &machine->membership.roster;
    bool was_there = roster_has(before, member);
    bool is_there = roster_has(after, member);
    if (was_there && !is_there) epoch_remove_member(machine, member);
    if (!was_there && is_there) epoch_add_member(machine, member, height);
    bool has_other_key = memcmp(before->keys[member], after->keys[member], KEY_BYTES) != 0;
    if (has_other_key || !is_there) topic_table_silence(&machine->topics, member);
    if (has_other_key) checks_on_new_key(machine, member);
    if (is_there && has_other_key) lane_history_reopen(&machine->history, member, after->epoch);
    if (was_there && is_there && has_other_key) standing_admit(machine->standing, member, height);
}

/* Open questions are re-evaluated with the new n and q. */
static void touch_open(struct machine *machine) {
    sweep_start(machine);
    for (uint32_t i = 0; i < machine->registry.count && machine->setting.rules < RULES_STEPS; i++)
        if (machine->registry.entries[i].question != NULL) bitset_set(&machine->registry.touched, i);
}

/* We can't tell who had amnesia, so nobody is penalised for missing a challenge or resubmitting lost evidence. */
void epoch_refound(struct machine *machine, const struct genesis *heir) {
    struct roster before = machine->membership.roster;
    uint64_t height = machine->setting.height;
    struct member_set absent = before.absent;
    epoch_take_budget(machine);
    membership_init(&machine->membership, heir);
    for (uint32_t m = 0; m < heir->members; m++)
        if (!genesis_has(heir, m)) member_set_add(&absent, m);
    subjects_depart(machine, &absent);
    for (uint32_t m = 0; m < heir->members; m++) {
        bool was_there = roster_has(&before, m);
        bool is_there = genesis_has(heir, m);
        if (was_there && !is_there) epoch_remove_member(machine, m);
        if (!was_there && is_there) standing_fill(machine->standing, m, height);
        if (!was_there && is_there) juries_admit(machine, m);
        if (was_there && is_there && memcmp(before.keys[m], heir->keys[m], KEY_BYTES) != 0)
            standing_admit(machine->standing, m, height);
        machine->levels[m] = LEVEL_CONNECTED;
        topic_table_silence(&machine->topics, m);
    }
    machine->raised_us = 0;
    machine->challenge.height = 0;
    lane_history_forget(&machine->history);
    watch_forget(&machine->watch);
    for (uint32_t i = 0; i < machine->registry.count; i++)
        if (machine->registry.entries[i].question != NULL) question_restart(machine->registry.entries[i].question);
    epoch_resume(machine);
    if (machine->subjects.trie.count > 0) sweep_start(machine); /* asked questions wait for the first block */
    subjects_convert(machine);
    caseload_convert(machine);
    tracks_begin_epoch(machine, &before);
    checks_refound(machine);
    levels_settle(machine);
}

/* At a successor's first block, its questions were last evaluated under a different roster. */
static bool is_first_of_successor(const struct machine *machine) {
    const struct genesis *genesis = &machine->genesis;
    return genesis_succeeds(genesis) && machine->setting.height == genesis->after.height + 1;
}

void epoch_begin(struct machine *machine, const struct block *block) {
    if (is_first_of_successor(machine)) touch_open(machine);
    if (machine->membership.is_decided) {
        struct roster before = machine->membership.roster;
        epoch_take_budget(machine);
        membership_begin(&machine->membership);
        for (uint32_t m = 0; m < machine_places(machine); m++) settle_place(machine, &before, m, block->height);
        if (machine->membership.roster.rules != before.rules &&
            machine->membership.roster.rules >= RULES_MOVE_SNAPSHOT)
            machine_want_snapshot(machine);
        machine->is_relisted = true;
        epoch_resume(machine);
        touch_open(machine);
        subjects_convert(machine);
        caseload_convert(machine);
        tracks_begin_epoch(machine, &before);
    }
    CHECK(block->epoch == machine->membership.roster.epoch);
}
