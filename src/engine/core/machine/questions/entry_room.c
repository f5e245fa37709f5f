#include "machine/questions/entry_room.h"

#include "base/check.h"
#include "machine/questions/opinions.h"

enum { ENTRY_REPORT_PRICE_MIN = 96 };

/* What a new question, or one tell beyond the doubling of its tables, can add at most: sums and reports of n members
 * with k values, bounds for n / 2 coalitions and for n numbers of members left out, a chunk of the table of what
 * was told; each may be rounded up by a half. */
uint64_t entry_growth_bytes(uint32_t members, const struct question_parameters *parameters) {
    uint64_t n = members;
    uint64_t k = parameters->hypotheses;
    uint64_t support = parameters->tracks_support && question_is_panel(parameters) ? 24 * n * k : 0;
    return support + 36 * n * k + 48 * n + 256 * k + 4096;
}

static size_t entry_paid_bytes(uint32_t members) { return members * sizeof(uint64_t); }

static uint64_t entry_price_of_growth(uint32_t members, uint64_t growth_bytes) {
    return growth_bytes + pool_rounded(entry_paid_bytes(members));
}

uint64_t entry_tell_price(const struct setting *setting, const struct question *question) {
    uint32_t members = setting->context.members;
    return entry_price_of_growth(members, entry_growth_bytes(members, question_parameters(question)));
}

/* A question's reserve is kept for the members in equal parts. What one has paid bounds the number of its reports. */
static bool entry_keeps_reserve(const struct setting *setting, const struct question_entry *entry, uint32_t member,
                                const struct hash *observation) {
    if (setting->rules < RULES_OWN_ROOM || entry->paid == NULL) return true;
    uint64_t reserve = question_reserve(entry->question, observation);
    return reserve == 0 || entry->paid[member] / ENTRY_REPORT_PRICE_MIN < reserve / setting->context.heads;
}

/* Tables double when they are full, so a tell may double the charge, rarely as that happens. Under RULES_SHARES that only
 * has to fit the memory, and a report that replaces another needs no room at all. Before RULES_OWN_ROOM, every tell
 * had to leave room for twice the question, so one member could fill it for all. */
enum status entry_check_room(const struct setting *setting, const struct question_entry *entry, uint32_t member,
                             const struct hash *observation) {
    const struct question *question = entry->question;
    uint32_t members = setting->context.members;
    uint64_t growth = entry_growth_bytes(members, question_parameters(question));
    uint64_t most = growth + (setting->rules >= RULES_OWN_ROOM ? question_doubling_bytes : question_charge)(question);
    if (setting->rules < RULES_SHARES) return accounts_check(setting, member, most);
    bool fits = setting->charged + most <= accounts_ceiling(setting->accounts->budget_most) &&
                accounts_check(setting, member, entry_price_of_growth(members, growth)) == STATUS_OK &&
                entry_keeps_reserve(setting, entry, member, observation);
    return fits || question_would_replace(question, member, observation) ? STATUS_OK : STATUS_STATE_FULL;
}

static void entry_take_paid(struct setting *setting, struct question_entry *entry) {
    entry->paid = pool_take(setting->pool, entry_paid_bytes(setting->context.members));
    CHECK(entry->paid != NULL);
    setting->charged += pool_rounded(entry_paid_bytes(setting->context.members));
}

void entry_set_paid(struct setting *setting, struct question_entry *entry, uint32_t member, uint64_t bytes) {
    accounts_rebill(&setting->accounts->of[member], entry->paid[member], bytes);
    entry->paid[member] = bytes;
}

/* Tables never shrink, so a report costs its author until the question ends: at least its average part of them, but
 * not the doubling of what others have filled. Nobody pays more than the whole question takes. */
void entry_pay(struct setting *setting, struct question_entry *entry, uint32_t member, uint64_t grown_bytes) {
    const struct question_parameters *parameters = question_parameters(entry->question);
    uint64_t k = parameters->hypotheses,
             average = question_is_pool(parameters) ? ENTRY_REPORT_PRICE_MIN + 12 * k : 352 + 48 * k;
    uint64_t paid_bytes = pool_rounded(entry_paid_bytes(setting->context.members)), price = average;
    if (entry->paid == NULL) {
        entry_take_paid(setting, entry);
        grown_bytes += paid_bytes;
    }
    if (grown_bytes > average)
        price = num_max_u64(average, num_min_u64(grown_bytes, entry_tell_price(setting, entry->question)));
    uint64_t before = entry->paid[member], whole = question_charge(entry->question) + paid_bytes;
    entry_set_paid(setting, entry, member, num_max_u64(before, num_min_u64(before + price, whole)));
}

void entry_refund(struct setting *setting, struct question_entry *entry) {
    if (entry->paid == NULL) return;
    for (uint32_t m = 0; m < setting->context.members; m++) entry_set_paid(setting, entry, m, 0);
    pool_give(setting->pool, entry->paid, entry_paid_bytes(setting->context.members));
    setting->charged -= pool_rounded(entry_paid_bytes(setting->context.members));
    entry->paid = NULL;
}

static void entry_widen_opinions(struct setting *setting, struct question_entry *entry, uint32_t before) {
    uint32_t members = setting->context.members, bytes = entry->opinions_bytes / before * members;
    uint8_t *opinions = pool_take(setting->pool, bytes);
    CHECK(opinions != NULL);
    opinions_widen(opinions, members, slice_of(entry->opinions, entry->opinions_bytes), before);
    pool_give(setting->pool, entry->opinions, entry->opinions_bytes);
    setting->charged += pool_rounded(bytes) - pool_rounded(entry->opinions_bytes);
    entry->opinions = opinions;
    entry->opinions_bytes = bytes;
}

void entry_widen(struct setting *setting, struct question_entry *entry, uint32_t before) {
    uint64_t *paid = entry->paid;
    if (entry->opinions != NULL) entry_widen_opinions(setting, entry, before);
    if (entry->question == NULL) return;
    setting->charged -= question_charge(entry->question);
    MUST(question_widen(entry->question, setting->pool, setting->context.members));
    setting->charged += question_charge(entry->question);
    if (paid == NULL) return;
    entry_take_paid(setting, entry);
    memcpy(entry->paid, paid, entry_paid_bytes(before));
    pool_give(setting->pool, paid, entry_paid_bytes(before));
    setting->charged -= pool_rounded(entry_paid_bytes(before));
}

static uint64_t entry_kept_bytes(const struct question_entry *entry) {
    uint64_t opinions = entry->opinions != NULL ? pool_rounded(entry->opinions_bytes) : 0;
    return ENTRY_CHARGE + pool_rounded(entry->record_capacity) + opinions;
}

uint64_t entry_charge(const struct question_entry *entry) {
    return entry_kept_bytes(entry) + (entry->question != NULL ? question_charge(entry->question) : 0);
}

uint64_t entry_bill(const struct question_entry *entry) {
    return entry_kept_bytes(entry) + (entry->question != NULL ? QUESTION_EMPTY_CHARGE_MAX : 0);
}

void entry_save_paid(const struct question_entry *entry, uint32_t members, struct outlet *outlet) {
    if (entry->question == NULL) return;
    outlet_put_flag(outlet, entry->paid != NULL);
    if (entry->paid != NULL) outlet_put_u64s(outlet, entry->paid, members);
}

enum status entry_load_paid(struct setting *setting, struct question_entry *entry, struct reader *reader) {
    bool has_paid = false;
    if (entry->question != NULL) TRY(reader_flag(reader, &has_paid));
    if (!has_paid) return STATUS_OK;
    if (setting->charged > accounts_ceiling(setting->accounts->budget_most)) return STATUS_STATE_FULL;
    entry_take_paid(setting, entry);
    for (uint32_t m = 0; m < setting->context.members; m++) {
        uint64_t bytes;
        TRY(reader_u64_to(reader, accounts_ceiling(STATE_BYTES_MAX), &bytes));
        entry_set_paid(setting, entry, m, bytes);
    }
    return STATUS_OK;
}
