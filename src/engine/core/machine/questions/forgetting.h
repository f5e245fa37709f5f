/* Asked questions leave the state (docs/trust/protocol.md 5, "Forgetting").
 *
 * A question is spent once it has ended and can no longer be revealed to any effect, or once its evidence has lapsed
 * and nobody but a new ask is needed to bring it back. Spent questions stay for a year, or until there are too many;
 * then each asker's oldest go first, so that one member's questions never push out another's. One that has lapsed
 * (machine/questions/ownerless.h) counts as oldest, and goes at once.
 *
 * Invariant: between blocks, each entry is in its asker's account with what it is billed, and in the queue if it is
 * spent. */
#ifndef MACHINE_FORGETTING_H
#define MACHINE_FORGETTING_H

#include "machine/questions/question_entry.h"

#define SPENT_KEPT_US (UINT64_C(365) * 86400 * 1000000)

/* Call after every change of an entry, or of its family: bills its asker, and judges whether it is spent. */
void forgetting_review(struct machine *machine, uint32_t index);
/* Only the bill, after the entry has grown. */
void forgetting_rebill(struct machine *machine, uint32_t index);
/* Withdraws a removed member from all entries (entry_depart). O(questions), but evaluates none. */
void forgetting_depart(struct machine *machine, uint32_t member);
/* Takes an entry out of its account, and frees all that it holds. */
void forgetting_release(struct machine *machine, uint32_t index);
/* The end of a block: forgets up to SETTLE_STEP questions. Others move to their indexes. */
void forgetting_step(struct machine *machine, const struct machine_ports *ports);
/* Whether a further step would forget any. */
bool forgetting_is_behind(const struct machine *machine);

/* For snapshots, after the registry and the families: which entries are spent, and who has paid for their evidence.
 * Nothing is written before RULES_FORGETTING, but loading always fills the accounts. */
void forgetting_save(const struct machine *machine, struct outlet *outlet);
enum status forgetting_load(struct machine *machine, struct reader *reader) MUST_USE;

#endif
