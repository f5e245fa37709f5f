/* Topics of the kind "question" (docs/trust/protocol.md 5, "Track records"). Their questions are cases (machine/juries/caseload.h) that
 * belief/questions/track.h judges. After its seal, a question with a quorum waits (machine/questions/waiting.h) for the checkers' answer
 * (machine/questions/polls.h).
 *
 * Invariant: a track counts exactly the waiting calls and the overdue verdicts of its queue. */
#ifndef MACHINE_TRACKS_H
#define MACHINE_TRACKS_H

#include "machine/questions/packed_steps.h"
#include "machine/questions/track_reads.h"
#include "machine/row.h"
#include "wire/juries/docket.h"

/* A topic's part of the state. A record whose since_height is 0 begins anew within the block. */
struct topic_track {
    uint64_t joined[MEMBERS_MAX]; /* by place: the questions up to this number have an earlier holder's reports */
    struct track_roles roles;
    struct answer_list answers;
    uint8_t trusted[TRACK_CHECKERS_BYTES_MAX]; /* the names that the record borrows */
    struct track track;
};

/* A waiting question keeps its time in these. */
enum { TRACKS_SECOND_US = 1000000 };

bool tracks_have_slot(const struct machine *machine, uint32_t slot);
const struct topic_terms *tracks_terms(const struct machine *machine, uint32_t slot);
struct track *tracks_of(const struct machine *machine, uint32_t slot);
/* How many votes each waiting question has room for; 0 under rules 13. */
uint32_t tracks_voters(const struct machine *machine);
/* Gives an entry that was read the whole of its number. */
void tracks_widen_number(const struct machine *machine, struct waiting_question *one);
/* Its reports, as far as they may teach. They are unpacked into `room`. */
struct track_evidence tracks_lesson(const struct machine *machine, const struct waiting_question *one,
                                    uint8_t room[MEMBERS_MAX * TRACK_HYPOTHESES_MAX]);

/* Whether the record under the first terms holds under the second. */
bool tracks_go_on(uint32_t rules, const struct topic_terms *before, const struct topic_terms *after);
/* Begins a record. The list of answers goes on. */
void tracks_begin(struct machine *machine, uint32_t slot);
/* What the topic's record says of it from RULES_STAKES on. That is written into `room`, which has TRACK_PRESENT_BYTES_MAX. */
struct later_fields tracks_present(const struct topic_track *tracked, const struct track_terms *terms,
                                   struct writer room);
/* Gives a place's new holder the first reputation. */
void tracks_admit(struct machine *machine, uint32_t member);
/* Once a new roster holds: follows its rules, its places and its members. O(waiting questions). */
void tracks_begin_epoch(struct machine *machine, const struct roster *before);
/* track_roles.c: places the roles that are not, after each change of terms or members. */
void track_roles_place(struct machine *machine);

/* Once in a block, before its rows are settled: logs the answers, begins and ends records, and lets a step of the questions become
 * overdue or leave. Without ports, there must be no new answer. */
void tracks_step(struct machine *machine, const struct machine_ports *ports);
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

/* tracks_snapshot.c: after the sealed ids. */
void tracks_save(const struct machine *machine, struct outlet *outlet);
enum status tracks_load(struct machine *machine, struct reader *reader, struct reader *pages) MUST_USE;

#endif
