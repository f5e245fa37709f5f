/* A real machine and the lanes that feed it. Items are encoded, batched and executed as in a member, but without
 * agreement and signatures, which the machine never sees. All verdicts, margins, alarms and weights come from the
 * machine.
 *
 * The results depend only on the calls. */
#ifndef LAB_GROUP_H
#define LAB_GROUP_H

#include "machine/machine.h"

struct group;

/* Optional callbacks for refusals, alarms and verdicts during execution. */
struct group_ears {
    void *context;
    void (*refused)(void *context, uint32_t member, const struct item *item, enum status why);
    void (*alarmed)(void *context, const struct record_suspicion *suspicion);
    void (*judged)(void *context, const struct record_belief *verdict);
};

/* A group with the default threshold. Aborts if out of memory. */
struct group *group_new(uint32_t members);
/* The same, beginning by these rules instead of the newest. */
struct group *group_new_by(uint32_t members, uint32_t rules);
/* The same, with a budget for the state. */
struct group *group_new_within(uint32_t members, uint32_t rules, uint64_t budget);
void group_free(struct group *group);
void group_listen(struct group *group, struct group_ears ears);
const struct machine *group_machine(const struct group *group);
/* That of the next block. */
const struct roster *group_roster(const struct group *group);

/* Adds an item to the batch that is being filled for `member`; returns the id of the question when it is an ask. */
struct question_id group_say(struct group *group, uint32_t member, const struct item *item);
/* Appends the current batch, which may be empty, to the member's lane. With `sees_others` it depends on every other
 * lane's tip. */
void group_emit_batch(struct group *group, uint32_t member, uint64_t wall_us, bool sees_others);
/* Executes the batches since the last call as one block. */
void group_block(struct group *group);

#endif
