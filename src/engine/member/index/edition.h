/* Editions: the indicator that stands for one verdict in the TAXII collection, and its later versions (docs/clients/taxii.md).
 *
 * Revocation is permanent (STIX 2.1, 3.6), so a verdict that comes back is another edition, with another id. Every
 * version but a revocation or a trimmed one is the same at all members that have the verdict's leaf. */
#ifndef INDEX_EDITION_H
#define INDEX_EDITION_H

#include <jansson.h>

#include "machine/machine.h"
#include "publish/filter.h"

/* An edition is renewed once a period, and each version is valid for two. */
#define EDITION_PERIOD_MIN_US (UINT64_C(86400) * 1000000)
#define EDITION_PERIOD_MAX_US (15 * EDITION_PERIOD_MIN_US)

/* Without a filter, it also takes what no output should have. */
bool edition_is_threat(const struct record_belief *belief, struct filter *filter);
/* A new reference to the version that is due at `now_us`. The belief is a threat. */
json_t *edition_of(const struct machine *machine, const struct record_belief *belief, uint64_t now_us);
/* The same after trimming has revoked the verdict's edition: it has an id of its own, and no pattern until it is trimmed. */
json_t *edition_anew(const struct machine *machine, const struct record_belief *belief, uint64_t now_us);
/* A new reference to the identity that has created the editions of verdicts at this height. */
json_t *edition_creator(const struct machine *machine, uint64_t height);

/* NULL counts as revoked. */
bool edition_is_live(const json_t *edition);
/* Turns it into the version that is due at `now_us`; false if it is that already. */
bool edition_renew(json_t *edition, uint64_t now_us);
/* Turns it into its revocation, as of `time_us` or just after its last version. Steals `description`. */
void edition_revoke(json_t *edition, uint64_t time_us, json_t *description);
/* Turns it into a version with this pattern, or into its revocation if that is empty; false if it has it already. */
bool edition_trim(json_t *edition, const char *pattern, uint64_t now_us);
/* Gives it at least this confidence. */
void edition_raise(json_t *edition, json_int_t confidence);

#endif
