/* Topics of the kind "question" (docs/trust/protocol.md 5, "Track records"). Their questions are cases (machine/juries/caseload.h) that
 * belief/questions/track.h judges. After its seal, a question with a quorum waits for the checker's answer (machine/questions/waiting.h).
 *
 * Invariants: a track counts exactly the waiting and overdue verdicts of its queue. No answer is taken before the seal. */
#ifndef MACHINE_TRACKS_H
#define MACHINE_TRACKS_H

#include "machine/questions/packed_steps.h"
#include "machine/questions/track_reads.h"
#include "machine/row.h"
#include "wire/juries/docket.h"

/* A topic's part of the state. A record whose since_height is 0 begins anew within the block. */
struct topic_track {
    uint64_t joined[MEMBERS_MAX]; /* by place: the questions up to this number have an earlier holder's reports */
    struct track track;
};

/* Whether the record under the first terms holds under the second. */
bool tracks_go_on(const struct topic_terms *before, const struct topic_terms *after);
/* Gives a place's new holder the first reputation. */
void tracks_admit(struct machine *machine, uint32_t member);

/* STATUS_UNKNOWN_QUESTION, STATUS_NOT_SEALED, STATUS_NOT_DUE, STATUS_NOT_CHECKER and STATUS_UNKNOWN_HYPOTHESIS. STATUS_DUPLICATE if it
 * would change nothing, and STATUS_ANSWERED for another answer that is no correction. */
enum status tracks_check(const struct machine *machine, uint32_t member, const struct item_truth *truth) MUST_USE;
enum status tracks_execute(struct machine *machine, uint32_t member, const struct item_truth *truth) MUST_USE;

/* Once in a block, before its rows are settled: begins and ends records, and lets a step of the questions become overdue or leave. */
void tracks_step(struct machine *machine);
/* When the next answer becomes overdue; UINT64_MAX: never. */
uint64_t tracks_next_due_us(struct machine *machine);

/* A question between its judgement and its place in the queue. In between, its verdict is logged with the record as it was. */
struct track_seal {
    bool is_due;
    struct waiting_question one;
    uint8_t packed[PACKED_STEPS_BYTES_MAX];
};
/* As juries_judge. */
bool tracks_judge(const struct machine *machine, const struct row *row, bool has_quorum, struct record_belief *belief,
                  struct track_seal *ret_seal);
void tracks_await(struct machine *machine, const struct track_seal *seal);
/* What the docket keeps of a report: its favourite hypothesis, and by how many steps that leads. A tie is an abstention. */
struct docket_ballot tracks_leaning_of(const uint8_t *steps, uint32_t hypotheses_count);
struct row_ballot tracks_leaning(const struct machine *machine, const struct row *row, uint32_t i);

/* After the sealed ids. */
void tracks_save(const struct machine *machine, struct outlet *outlet);
enum status tracks_load(struct machine *machine, struct reader *reader, struct reader *pages) MUST_USE;

#endif
