/* A calibrated jury takes thousands of ballots at a time, and most of them change nothing but a count. So its open cases only
 * collect, and are judged once, as they are sealed. Then they enter its docket (wire/juries/docket.h) and its members' records
 * (standing/juror.h), for which a plain jury's rounds count too. */
#ifndef MACHINE_JURIES_H
#define MACHINE_JURIES_H

#include "machine/juries/jury_reads.h"
#include "machine/row.h"

/* Whether the slot holds a calibrated jury under RULES_DOCKETS, or a topic of questions. */
bool juries_have_caseload(const struct machine *machine, uint32_t slot);
struct juror *juries_juror(const struct machine *machine, uint32_t topic, uint32_t member);
/* Begins the records of a place's new holder. */
void juries_admit(struct machine *machine, uint32_t member);

/* For each touched case: those who have voted on it are as active as its latest ballot. */
void juries_note_activity(struct machine *machine, const struct row *row);
/* That, before RULES_DOCKETS. True if the case still waits for a quorum, and its record and due time stay. */
bool juries_collect(struct machine *machine, const struct row *row);
/* Whether so many further ballots can't change the outcome of a case. */
bool juries_is_settled(const struct machine *machine, const struct row *row, uint32_t awaited);
/* Fills the belief of a case that is about to be sealed. Returns whether it has a verdict. Without a quorum, no ballot counts. */
bool juries_judge(const struct machine *machine, const struct row *row, bool has_quorum,
                  struct record_belief *belief);
/* For any jury's round that is sealed and dated, while the row still has its ballots. A calibrated jury's verdict goes into the log
 * here, and its leaf is returned; otherwise 0. */
uint64_t juries_enter(struct machine *machine, const struct row *row, struct record_belief *verdict,
                      const struct machine_ports *ports);
/* For a ballot that came after that. */
void juries_count_answer(struct machine *machine, uint32_t topic, const struct record_belief *verdict,
                         struct row_ballot ballot);
/* Once such a round takes no more ballots. `begun_us` is 0 unless it is a case. */
void juries_count_misses(struct machine *machine, const struct row *row, uint64_t begun_us);

/* After the topics. Nothing before RULES_CALIBRATED. */
void juries_save(const struct machine *machine, struct outlet *outlet);
enum status juries_load(struct machine *machine, struct reader *reader) MUST_USE;

#endif
