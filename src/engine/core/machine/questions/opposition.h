/* What execution tells the count of dissent (standing/dissent.h) about questions, and what readers may ask of that count.
 *
 * A question about a subject gets a slot with each member that asks it while it is open, or a liar would hide by asking first. So such an
 * ask is worth submitting although the question exists, and although execution still answers STATUS_QUESTION_EXISTS. */
#ifndef MACHINE_OPPOSITION_H
#define MACHINE_OPPOSITION_H

#include "machine/machine.h"
#include "standing/dissent.h"

struct question_entry;

/* The member has asked this question, which is now in the state. */
void opposition_on_ask(struct machine *machine, uint32_t member, const struct question_id *id);
/* The question has ended, or leaves the state while it is open. */
void opposition_on_end(struct machine *machine, const struct question_entry *entry,
                       const struct record_belief *belief, const struct member_set *opposers);
/* A canary's answer stands in for the verdict, but only in the window of its asker, who may have made it up. */
void opposition_on_reveal(struct machine *machine, const struct question_entry *entry);
/* Settles the counts for the next block, and logs new alarms. */
void opposition_end_block(struct machine *machine, const struct machine_ports *ports);

/* Whether asking this question again would give it a slot in the member's window. */
bool machine_would_count_ask(const struct machine *machine, uint32_t member, const struct question_id *id);
/* Empty before RULES_DISSENT. */
const struct dissent *machine_dissent(const struct machine *machine);
/* What a weight on a trimmed question starts from: standing_base_weights. */
uint32_t machine_base_weight(const struct machine *machine, uint32_t member);
/* By place, the weights on a trimmed question that is asked now, under RULES_DISSENT. `owner` is its asker if it has no subject, and
 * otherwise DISSENT_NO_OWNER. */
void machine_question_weights(const struct machine *machine, uint32_t owner, uint32_t ret_weights[MEMBERS_MAX]);

#endif
