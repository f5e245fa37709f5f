#include "machine/accounts.h"

#include "base/check.h"
#include "base/rules.h"
#include "machine/questions/question_entry.h"
#include "quorum/quorum.h"

uint64_t accounts_share(const struct setting *setting) {
    return setting->rules >= RULES_SHARES ? setting->budget / 4 / setting->context.heads : 0;
}

uint64_t accounts_left(const struct setting *setting, uint32_t member) {
    const struct account *account = &setting->accounts->of[member];
    uint64_t share = member == ACCOUNT_NOBODY ? 0 : accounts_share(setting);
    return share - num_min_u64(share, account->held + account->freed);
}

/* The total up to which the member may write beyond its share. The last quarter has a step for each member of a minority, so those
 * who hold most can't take the last step. Members that hold about the same stop together.
 *
 * Liars who each hold little could take the steps below. So whoever holds no more than a step may take all of them, and as much
 * as a minority can add by hand. */
static uint64_t accounts_limit(const struct setting *setting, uint32_t member, uint64_t bytes) {
    const struct account *of = setting->accounts->of;
    uint64_t common = accounts_common(setting->budget), larger = 0;
    if (setting->rules < RULES_FAIR_ROOM || member == ACCOUNT_NOBODY) return common;
    uint64_t steps = num_max_u64(quorum_minority(setting->context.heads), 1);
    uint64_t held = of[member].held + of[member].freed + bytes, about = held + accounts_share(setting);
    if (held <= (setting->budget - common) / steps) return setting->budget + steps * (accounts_share(setting) / 2);
    for (uint32_t m = 0; m < setting->context.members && larger < steps; m++) larger += of[m].held > about;
    return common + (setting->budget - common) * larger / steps;
}

enum status accounts_check(const struct setting *setting, uint32_t member, uint64_t bytes) {
    uint64_t total = setting->charged + bytes;
    if (setting->rules < RULES_SHARES) return total <= setting->budget ? STATUS_OK : STATUS_STATE_FULL;
    if (total <= accounts_common(setting->budget) || total <= accounts_limit(setting, member, bytes))
        return STATUS_OK;
    bool fits = bytes <= accounts_left(setting, member) && total <= accounts_ceiling(setting->accounts->budget_most);
    return fits ? STATUS_OK : STATUS_STATE_FULL;
}

bool accounts_fit_by_hand(const struct setting *setting, uint32_t member, uint64_t bytes) {
    const struct account *account = &setting->accounts->of[member];
    return setting->rules >= RULES_FAIR_ROOM &&
           account->by_hand + account->by_hand_freed + bytes <= accounts_share(setting) / 2 &&
           setting->charged + bytes <= accounts_ceiling(setting->accounts->budget_most);
}

void accounts_rebill(struct account *account, uint64_t before, uint64_t after) {
    CHECK(account->held >= before);
    account->held = account->held - before + after;
    account->freed += before - num_min_u64(before, after);
}

void accounts_end_block(struct accounts *accounts, uint32_t members) {
    for (uint32_t m = 0; m < members; m++) accounts->of[m].freed = accounts->of[m].by_hand_freed = 0;
    accounts->of[ACCOUNT_NOBODY].freed = 0;
}
