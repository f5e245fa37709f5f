#include "labels_cli/spot/page/spot_claims.h"

static bool spot_claims_is_of_other(const struct spot_claims *claims, const struct spot_claim *claim, uint64_t tab) {
    return claim->until_ms > claims->now_ms && claim->tab != tab;
}

bool spot_claims_is_taken(const struct spot_claims *claims, uint64_t tab, uint32_t place) {
    for (const struct spot_claim *claim = claims->of; claim < claims->of + SPOT_CLAIMS_MAX; claim++)
        if (spot_claims_is_of_other(claims, claim, tab) && claim->place == place) return true;
    return false;
}

uint32_t spot_claims_count_others(const struct spot_claims *claims, uint64_t tab, bool only_with_case) {
    uint32_t count = 0;
    for (const struct spot_claim *claim = claims->of; claim < claims->of + SPOT_CLAIMS_MAX; claim++)
        count +=
            spot_claims_is_of_other(claims, claim, tab) && (!only_with_case || claim->place != SPOT_CLAIMS_NO_PLACE);
    return count;
}

void spot_claims_release(struct spot_claims *claims, uint64_t tab) {
    for (struct spot_claim *claim = claims->of; claim < claims->of + SPOT_CLAIMS_MAX; claim++)
        if (claim->tab == tab) *claim = (struct spot_claim){0};
}

void spot_claims_take(struct spot_claims *claims, uint64_t tab, uint32_t place) {
    spot_claims_release(claims, tab);
    if (tab == 0) return;
    for (struct spot_claim *claim = claims->of; claim < claims->of + SPOT_CLAIMS_MAX; claim++) {
        if (claim->until_ms > claims->now_ms) continue;
        *claim = (struct spot_claim){tab, claims->now_ms + SPOT_CLAIMS_PATIENCE_MS, place};
        return;
    }
}

void spot_claims_forget_places(struct spot_claims *claims) {
    for (struct spot_claim *claim = claims->of; claim < claims->of + SPOT_CLAIMS_MAX; claim++)
        claim->place = SPOT_CLAIMS_NO_PLACE;
}
