/* Whoever can choose among samples voids a spot check's bound. So the group draws once, by secrets that its members commit to and then
 * reveal, the checker last. The checker answers, and more members than can lie agree on the table (docs/trust/protocol.md 5, "Spot checks").
 *
 * Invariant: nobody has a choice left once the seed is known. The opening fixes the cases, ballots, members, proofs and terms; a draw
 * begins again only if the checker has lost its secret unseen; and a check that is not finished lapses on record, with its cases. */
#ifndef MACHINE_CHECKS_H
#define MACHINE_CHECKS_H

#include "machine/juries/boxes.h"

/* What a jury keeps between its checks, besides the history in its record. */
struct checks {
    struct jury_chain chain;
    struct docket_position taken;      /* the boxed cases up to here were in a check, or were skipped */
    uint64_t skipped, left_out;        /* since then, without being boxed */
    uint64_t final_after, final_until; /* the cases of the last final check */
    uint64_t waiting_us;               /* when the first case after `taken` was boxed; 0: not known */
};

/* STATUS_UNKNOWN_TOPIC; STATUS_NOT_ALLOWED: no checker, or not its turn to answer; STATUS_STALE: another check, or a step out of turn;
 * STATUS_BAD_VALUE: too small a sample, or malformed answers or summary; STATUS_TOO_MANY: a sample larger than the table;
 * STATUS_WRONG_OPENING: not the secret that it committed to. None of them is held against the member. */
enum status checks_check(const struct machine *machine, uint32_t member, const struct item_check *item) MUST_USE;
enum status checks_execute(struct machine *machine, uint32_t member, const struct item_check *item) MUST_USE;

/* The key at a place has changed, which includes joining and leaving. */
void checks_on_new_key(struct machine *machine, uint32_t member);
/* Secrets derive from the chain id, so in a successor an unfinished draw begins again. A check from before RULES_LASTING_CHECKS lapses.
 * The state can't tell whether anybody still has the ballots of the cases that wait, so from those rules on they are skipped. */
void checks_refound(struct machine *machine);
/* After a block's rows: logs the boxes, moves checks to their next stages, and logs those that have ended. */
void checks_end_block(struct machine *machine, const struct machine_ports *ports);
uint64_t checks_next_due_us(const struct machine *machine);

/* check_reads.c: where the next check begins. */
struct docket_position checks_start(const struct topic_slot *topic);

/* checks_snapshot.c: after the juries, and with their boxes. Nothing before RULES_LATE_BALLOTS. */
void checks_save(const struct machine *machine, struct outlet *outlet);
enum status checks_load(struct machine *machine, struct reader *reader) MUST_USE;

#endif
