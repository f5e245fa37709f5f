/* Whoever asks a shared question first words it, can close it, and can make it a canary. So a question can be asked without an
 * owner (docs/trust/protocol.md 5). Then the first asker chooses nothing that the others do not choose too:
 *
 * - its id covers the title and the members, whose digest stands in place of the commitment;
 * - nobody can close or reveal it, and its deadline waits for an honest report (belief/question.h);
 * - it has no later rounds, and leaves a tombstone.
 *
 * Until an honest report is sure, nothing would end it. So from RULES_LAPSING on it lapses: it leaves as if never asked. */
#ifndef MACHINE_OWNERLESS_H
#define MACHINE_OWNERLESS_H

#include "machine/machine.h"

/* Between blocks: the commitment that such an ask needs in the next one. It outlasts new keys, rules and budgets. */
void ownerless_commitment(const struct machine *machine, struct hash *ret_commitment);

/* For an ask whose question is not in the state, in a block with this roster. Any with an owner passes.
 * STATUS_OLDER_RULES; STATUS_WRONG_EPOCH: it names other members; STATUS_QUESTION_CLOSED: it has ended before. */
enum status ownerless_check_ask(const struct machine *machine, const struct roster *roster,
                                const struct question_id *id, const struct item_ask *ask) MUST_USE;

/* Between an entry's change and its review: sets the time at which it lapses, and whether that has come. */
void ownerless_watch(struct machine *machine, uint32_t index);
void ownerless_save(const struct machine *machine, uint32_t index, struct outlet *outlet);
enum status ownerless_load(struct machine *machine, uint32_t index, struct reader *reader) MUST_USE;

#endif
