/* The queue of spent questions is a trie that is never hashed. Its keys order them by account, age and number. */
#include "machine/questions/forgetting.h"

#include "base/check.h"
#include "machine/questions/entry_room.h"
#include "machine/questions/opposition.h"
#include "machine/questions/ownerless.h"
#include "machine/state.h"

struct spent_question {
    struct trie_leaf leaf;
    struct question_id id;
    uint64_t since_us;
    uint64_t bytes;
    uint32_t account;
    bool has_lapsed;
};

static uint32_t forgetting_account_of(const struct question_entry *entry) {
    return entry->is_orphan ? ACCOUNT_NOBODY : entry->asker;
}

/* The queue. */

/* With zeros, the key comes just before all of the account's. */
static struct hash forgetting_key(uint32_t account, uint64_t since_us, uint64_t number_plus_one) {
    struct hash key = {{0}};
    struct writer writer = writer_of(key.bytes, sizeof key.bytes);
    writer_put_u32(&writer, account);
    writer_put_u64(&writer, since_us);
    writer_put_u64(&writer, number_plus_one);
    return key;
}

static struct hash forgetting_key_of(const struct registry *registry, uint32_t index) {
    const struct question_entry *entry = &registry->entries[index];
    return forgetting_key(forgetting_account_of(entry), entry->spent_us, registry->numbers[index] + 1);
}

static void forgetting_enqueue(struct machine *machine, uint32_t index) {
    const struct question_entry *entry = &machine->registry.entries[index];
    const struct hash key = forgetting_key_of(&machine->registry, index);
    uint64_t bytes = entry_charge(entry) + families_charge_of(&machine->families, entry);
    struct spent_question *spent = pool_take_raw(&machine->pool, sizeof *spent);
    CHECK(spent != NULL);
    *spent = (struct spent_question){trie_leaf_new(&key),          entry->id,        entry->spent_us, bytes,
                                     forgetting_account_of(entry), entry->has_lapsed};
    trie_put(&machine->spent, &machine->pool, &spent->leaf);
    machine->accounts.of[spent->account].spent += spent->bytes;
    machine->accounts.spent += spent->bytes;
}

static void forgetting_dequeue(struct machine *machine, uint32_t index) {
    const struct hash key = forgetting_key_of(&machine->registry, index);
    struct spent_question *spent = (struct spent_question *)trie_find(&machine->spent, &key);
    trie_remove(&machine->spent, &machine->pool, &key);
    machine->accounts.of[spent->account].spent -= spent->bytes;
    machine->accounts.spent -= spent->bytes;
    pool_give(&machine->pool, spent, sizeof *spent);
}

/* Accounts. */

static void forgetting_enter(struct machine *machine, uint32_t index) {
    struct question_entry *entry = &machine->registry.entries[index];
    struct account *account = &machine->accounts.of[forgetting_account_of(entry)];
    uint64_t bill = entry_bill(entry) + families_charge_of(&machine->families, entry);
    account->questions += entry->billed == 0;
    accounts_rebill(account, entry->billed, bill);
    entry->billed = bill;
    if (entry->is_spent) forgetting_enqueue(machine, index);
}

static void forgetting_leave(struct machine *machine, uint32_t index) {
    struct question_entry *entry = &machine->registry.entries[index];
    struct account *account = &machine->accounts.of[forgetting_account_of(entry)];
    if (entry->is_spent) forgetting_dequeue(machine, index);
    account->questions--;
    accounts_rebill(account, entry->billed, 0);
    entry->billed = 0;
}

/* Nobody can close the questions of a member that has left. A standing question that never had evidence is still waiting
 * for it. */
static bool forgetting_is_spent(const struct machine *machine, const struct question_entry *entry) {
    struct record_belief belief;
    if (machine->setting.rules < RULES_FORGETTING || (entry->is_wanted_by_family && !entry->is_orphan)) return false;
    if (entry->question == NULL && entry->opinions != NULL && !entry->is_orphan) return false;
    if (entry->question != NULL && !entry->is_orphan) {
        struct question_counts counts = question_counts(entry->question);
        if (question_parameters(entry->question)->lifetime_us == 0) return false;
        if (counts.told == 0 || counts.told > counts.retracted) return false;
    }
    entry_belief(entry, &belief);
    if (entry->question == NULL) return !subjects_need_ended(machine, &belief);
    return entry->is_orphan ? belief.contributors == 0 : belief.about.subject.bytes > 0;
}

void forgetting_rebill(struct machine *machine, uint32_t index) {
    if (machine->registry.entries[index].is_spent) forgetting_dequeue(machine, index);
    forgetting_enter(machine, index);
}

void forgetting_review(struct machine *machine, uint32_t index) {
    struct question_entry *entry = &machine->registry.entries[index];
    const bool had_lapsed = entry->has_lapsed;
    ownerless_watch(machine, index);
    bool is_spent = entry->has_lapsed || forgetting_is_spent(machine, entry);
    if (entry->is_spent) forgetting_dequeue(machine, index);
    if (is_spent != entry->is_spent || had_lapsed != entry->has_lapsed)
        entry->spent_us = is_spent && !entry->has_lapsed ? machine->setting.now_us : 0;
    entry->is_spent = is_spent;
    forgetting_enter(machine, index);
}

void forgetting_depart(struct machine *machine, uint32_t member) {
    for (uint32_t i = 0; i < machine->registry.count; i++) {
        struct question_entry *entry = &machine->registry.entries[i];
        bool was_its = forgetting_account_of(entry) == member;
        if (was_its) forgetting_leave(machine, i);
        entry_depart(&machine->setting, entry, member);
        if (was_its) forgetting_enter(machine, i);
        if (entry->question != NULL) registry_schedule(&machine->registry, i);
    }
}

void forgetting_release(struct machine *machine, uint32_t index) {
    struct question_entry *entry = &machine->registry.entries[index];
    forgetting_leave(machine, index);
    if (entry_has_owner(entry)) {
        machine->asked[entry->asker].closed -= entry->question == NULL;
        machine->asked[entry->asker].opened -= entry->opening != OPENING_NONE;
    }
    entry_free(&machine->setting, entry);
}

/* Forgetting. */

/* An eighth of the budget, but few enough questions to leave most of QUESTIONS_MAX. */
static uint64_t forgetting_allowance(const struct setting *setting) {
    return num_min_u64(setting->budget, STATE_BYTES_DEFAULT) / 8;
}

static bool forgetting_has_too_many(const struct machine *machine, uint32_t account) {
    const struct setting *setting = &machine->setting;
    uint64_t allowance = forgetting_allowance(setting);
    bool is_short = machine->accounts.spent > allowance || setting->charged > accounts_tight(setting->budget);
    if (is_short && machine->accounts.of[account].spent > allowance / setting->context.heads) return true;
    return account != ACCOUNT_NOBODY && families_crowd_out(&machine->families, account);
}

/* The account's next question to forget, or NULL. */
static const struct spent_question *forgetting_next(const struct machine *machine, uint32_t account) {
    if (machine->accounts.of[account].spent == 0) return NULL;
    const struct hash before = forgetting_key(account, 0, 0);
    const struct spent_question *oldest = (const struct spent_question *)trie_next(&machine->spent, &before);
    bool is_old = oldest->has_lapsed || machine->setting.now_us - oldest->since_us >= SPENT_KEPT_US;
    return is_old || forgetting_has_too_many(machine, account) ? oldest : NULL;
}

/* A family goes with the first of its questions that does. The others stay as questions without one. */
static void forgetting_dissolve(struct machine *machine, uint32_t family) {
    struct registry *registry = &machine->registry;
    uint32_t index = families_remove(&machine->families, registry, &machine->setting, family);
    for (; index != FAMILIES_NONE; index = registry->entries[index].next_of_family) {
        entry_leave_family(&registry->entries[index], &machine->setting);
        registry_schedule(registry, index);
        forgetting_review(machine, index);
    }
}

/* Followers hear of it while they can still read it. */
static void forgetting_forget(struct machine *machine, const struct question_id *id,
                              const struct machine_ports *ports) {
    struct registry *registry = &machine->registry;
    struct record_belief belief;
    uint32_t index;
    bool is_there = registry_find(registry, id, &index);
    CHECK(is_there);
    struct question_entry *entry = &registry->entries[index];
    entry->is_forgotten = true;
    if (entry->is_ownerless && entry->question == NULL) tombstones_add(machine->tombstones, id);
    entry_belief(entry, &belief);
    if (entry->question != NULL) opposition_on_end(machine, entry, &belief, &(struct member_set){{0}});
    machine_tell_change(machine, index, &belief, ports);
    if (entry->family != ENTRY_NO_FAMILY) forgetting_dissolve(machine, entry->family);
    forgetting_release(machine, index);
    registry_remove(registry, index);
    if (index < registry->count) families_follow(&machine->families, registry, index);
    machine->work++;
}

static uint32_t forgetting_account_at(const struct machine *machine, uint32_t i) {
    return i < machine_places(machine) ? i : ACCOUNT_NOBODY;
}

void forgetting_step(struct machine *machine, const struct machine_ports *ports) {
    uint32_t each = SETTLE_STEP / (machine->setting.context.heads + 1);
    for (uint32_t i = 0; i <= machine_places(machine) && machine->spent.count > 0; i++) {
        for (uint32_t done = 0; done < each; done++) {
            const struct spent_question *next = forgetting_next(machine, forgetting_account_at(machine, i));
            if (next == NULL) break;
            const struct question_id id = next->id;
            forgetting_forget(machine, &id, ports);
        }
    }
}

bool forgetting_is_behind(const struct machine *machine) {
    for (uint32_t i = 0; i <= machine_places(machine) && machine->spent.count > 0; i++)
        if (forgetting_next(machine, forgetting_account_at(machine, i)) != NULL) return true;
    return false;
}

/* Snapshots. */

void forgetting_save(const struct machine *machine, struct outlet *outlet) {
    if (machine->setting.rules < RULES_FORGETTING) return;
    for (uint32_t i = 0; i < machine->registry.count; i++) {
        const struct question_entry *entry = &machine->registry.entries[i];
        pages_align(&machine->setting, machine->registry.count, i, PAGES_ACCOUNTS_RUN, outlet);
        outlet_put_flag(outlet, entry->is_spent);
        if (entry->is_spent) outlet_put_u64(outlet, entry->spent_us);
        ownerless_save(machine, i, outlet);
        entry_save_paid(entry, machine_places(machine), outlet);
    }
}

static enum status forgetting_load_entry(struct machine *machine, uint32_t index, struct reader *reader) {
    struct question_entry *entry = &machine->registry.entries[index];
    TRY(pages_skip_alignment(&machine->setting, machine->registry.count, index, PAGES_ACCOUNTS_RUN, reader));
    TRY(reader_flag(reader, &entry->is_spent));
    if (entry->is_spent) TRY(reader_u64_to(reader, machine->setting.now_us, &entry->spent_us));
    const struct hash key = forgetting_key_of(&machine->registry, index);
    if (entry->is_spent && trie_find(&machine->spent, &key) != NULL) return STATUS_DUPLICATE;
    TRY(ownerless_load(machine, index, reader));
    return entry_load_paid(&machine->setting, entry, reader);
}

enum status forgetting_load(struct machine *machine, struct reader *reader) {
    for (uint32_t i = 0; i < machine->registry.count; i++) {
        if (machine->setting.rules >= RULES_FORGETTING) TRY(forgetting_load_entry(machine, i, reader));
        forgetting_enter(machine, i);
    }
    accounts_end_block(&machine->accounts, machine_places(machine));
    return STATUS_OK;
}
