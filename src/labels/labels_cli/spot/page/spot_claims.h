/* Which tab of the checker's page has which case, so that two people are never asked the same one. A claim ends when its tab moves on or is
 * closed, or has been silent for long, as after a crash.
 * A tab without a case claims no place, which still shows that it is open. An answer is safe without claims. */
#ifndef CMD_SPOT_CLAIMS_H
#define CMD_SPOT_CLAIMS_H

#include <stdbool.h>
#include <stdint.h>

/* A browser lets a hidden tab speak only once a minute. */
enum { SPOT_CLAIMS_MAX = 64, SPOT_CLAIMS_PATIENCE_MS = 90000 };

#define SPOT_CLAIMS_NO_PLACE UINT32_MAX

/* All zeros has none. A tab is a random number, and 0 is one that claims nothing. */
struct spot_claims {
    struct spot_claim {
        uint64_t tab, until_ms;
        uint32_t place;
    } of[SPOT_CLAIMS_MAX];
    uint64_t now_ms; /* the owner keeps it */
};

bool spot_claims_is_taken(const struct spot_claims *claims, uint64_t tab, uint32_t place);
/* The other tabs that are open, or just those that have a case. */
uint32_t spot_claims_count_others(const struct spot_claims *claims, uint64_t tab, bool only_with_case);
void spot_claims_release(struct spot_claims *claims, uint64_t tab);
/* In place of the tab's earlier one. It gets none if too many are open. */
void spot_claims_take(struct spot_claims *claims, uint64_t tab, uint32_t place);
/* The tabs stay open. */
void spot_claims_forget_places(struct spot_claims *claims);

#endif
