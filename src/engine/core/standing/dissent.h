/* The count of the verdicts that each member has opposed on trimmed questions, and the weights that follow from it (docs/trust/belief.md,
 * "Dissent"). A member with true likelihoods opposes at most 2 verdicts in 99, so one that keeps doing it is faulty or lies.
 *
 * Each asker has a **window**: a slot for each of its latest 64 questions, which says who opposed the verdict. A slot is taken when the
 * question is asked, so liars gain nothing by choosing which questions get verdicts. Unlike a juror's record (standing/juror.h), which
 * costs no weight, it does not follow the member's own reports, which a liar could dilute.
 *
 * A member's **count** at an asker is the number of slots in which it opposed. An asker can forge those. So its **strikes** are the
 * (f + 1)-th highest of its counts, which f askers can't raise above the highest count at an honest one.
 *
 * Invariants: counts, strikes and alarms change only in dissent_end_block and dissent_begin_epoch. Nothing grows with history. */
#ifndef STANDING_DISSENT_H
#define STANDING_DISSENT_H

#include "base/outlet.h"
#include "quorum/tally.h"
#include "standing/standing.h"
#include "wire/item.h"

enum {
    DISSENT_SLOTS = 64, /* the bits of a word */
    /* Suspicion rises evenly between these strikes. An alarm is raised at the second, and ends at the first. */
    DISSENT_CALM = 6,
    DISSENT_ALARM = 12,
    /* Slots are given out in runs of so many, and no run begins while so many wait for their verdicts. Otherwise a batch of questions
     * would push its own out. If single slots were given out, liars could free one just before each question on which a member is unlucky. */
    DISSENT_RUN = 16,
    /* In the log's suspicion records, after the detectors of panels. */
    DISSENT_DETECTOR = DETECTORS + 1,
    DISSENT_NO_OWNER = MEMBERS_MAX,
};
/* A slot that has waited so long holds up no run. */
#define DISSENT_PATIENCE_US (UINT64_C(86400) * 1000000)
/* A window is cleared so long after its newest slot was taken, or an asker that has stopped would hold a member down for ever. */
#define DISSENT_LIFETIME_US (30 * DISSENT_PATIENCE_US)

/* Zeroed memory of dissent_bytes is one without members. That is 1 MB of address space, of which each asker touches 4 KB. */
struct dissent;
size_t dissent_bytes(void);

/* Call at the start of each epoch, and before dissent_load. If the members are others than before, all is forgotten: with a smaller f,
 * counts that liars have planted would become strikes. A new key clears nothing. */
void dissent_begin_epoch(struct dissent *dissent, const struct member_set *members);
/* Call at the start of each block, with its time. */
void dissent_expire(struct dissent *dissent, uint64_t now_us);

/* Whether the question would get a slot in the asker's window. It gets no second one. */
bool dissent_has_room(const struct dissent *dissent, uint32_t asker, const struct question_id *id, uint64_t now_us);
/* Gives it one, if so. */
void dissent_on_ask(struct dissent *dissent, uint32_t asker, const struct question_id *id, uint64_t now_us);
/* The question has ended, with or without a verdict. Nothing happens unless it waits in this asker's window. */
void dissent_on_end(struct dissent *dissent, uint32_t asker, const struct question_id *id,
                    const struct member_set *opposers);
/* Replaces the opposers of a question that has ended, if it is still in this asker's window. */
void dissent_amend(struct dissent *dissent, uint32_t asker, const struct question_id *id,
                   const struct member_set *opposers);

/* Brings counts and strikes up to date, and returns the members whose strikes have just raised an alarm. O(n) for each window and each
 * member whose counts have changed. */
struct member_set dissent_end_block(struct dissent *dissent);

/* What the weights depend on in a question. */
struct dissent_question {
    uint32_t owner; /* whose counts apply where they exceed the strikes, or DISSENT_NO_OWNER */
    uint32_t heads; /* n at the time of asking */
    const struct member_set *asked;
};
/* Gives `places` weights, base * (1 - suspicion). Only the f asked members with the most strikes lose any, the lower place first among
 * equals. f is today's or the question's, whichever is less. Members with a base of 0 are not ranked. */
void dissent_weigh(const struct dissent *dissent, struct dissent_question question, const uint32_t *base,
                   uint32_t places, uint32_t *ret_weights);
/* From 0 to STANDING_ONE. */
uint32_t dissent_suspicion(uint32_t strikes);

uint32_t dissent_count(const struct dissent *dissent, uint32_t asker, uint32_t member);
uint32_t dissent_strikes(const struct dissent *dissent, uint32_t member);
/* The members under an alarm by their strikes, and by one asker's counts. The second proves nothing to anybody else. */
struct member_set dissent_alarms(const struct dissent *dissent);
struct member_set dissent_alarms_at(const struct dissent *dissent, uint32_t asker);
/* The questions in the asker's window. */
uint32_t dissent_questions(const struct dissent *dissent, uint32_t asker);
/* The block time at which that window is cleared unless the asker goes on; UINT64_MAX if it is empty. */
uint64_t dissent_lapses_us(const struct dissent *dissent, uint32_t asker);
/* The earliest such time of a window that costs weight; UINT64_MAX if none does. */
uint64_t dissent_next_due_us(const struct dissent *dissent);

/* For snapshots, between blocks. STATUS_BAD_VALUE for an impossible window; STATUS_CONFLICT if alarms disagree with the counts. */
void dissent_save(const struct dissent *dissent, struct outlet *outlet);
enum status dissent_load(struct dissent *dissent, uint64_t now_us, struct reader *reader) MUST_USE;

#endif
