/* Members that share a mistake still agree. So here is a topic's track record a second time, as plainly as can be: a list of all sealed
 * questions, counted anew for every verdict (docs/trust/belief.md, "Track records"). It has rules 13 and 14, and the move between them.
 *
 * It follows the items and verdicts of one machine. From the state it takes only the terms, the roster, who has weight, and the
 * thresholds and reputations, on which no promise rests. It knows neither full pages nor blocks that expire more than SETTLE_STEP. */
#ifndef ORACLE_TRACK_ORACLE_H
#define ORACLE_TRACK_ORACLE_H

#include "machine/machine.h"

struct track_oracle;

/* The topic's name is borrowed. Aborts if out of memory. */
struct track_oracle *track_oracle_new(const char *topic);
void track_oracle_free(struct track_oracle *oracle);

/* For each item of a block, even a refused one, and for each verdict as it is logged. */
void track_oracle_hear_item(struct track_oracle *oracle, const struct machine *machine, uint32_t member,
                            const struct item *item);
void track_oracle_hear_verdict(struct track_oracle *oracle, const struct machine *machine,
                               const struct record_belief *verdict);
/* After the block. Returns what differs, or NULL. Each verdict must keep both promises, and each answer must have the votes of
 * more than may lie, or of checkers whom the record names. If the liars are a minority, the others' evidence alone must reach each call. */
const char *track_oracle_check(struct track_oracle *oracle, const struct machine *machine,
                               const struct member_set *liars);

/* What it has confirmed so far, over all records. */
struct track_oracle_tally {
    uint64_t sealed[TRACK_REASONS]; /* by their reason, so the first are the verdicts */
    uint64_t corrections, late_answers, passed_over, records, outages, undone;
};
struct track_oracle_tally track_oracle_tally(const struct track_oracle *oracle);

#endif
