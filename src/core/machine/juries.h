/* A calibrated jury takes thousands of ballots at a time, and most of them change nothing but a count. So its open cases only
 * collect, and are judged once, as they are sealed. Then they enter its docket (wire/docket.h) and its members' records
 * (standing/juror.h), for which a plain jury's rounds count too. */
#ifndef MACHINE_JURIES_H
#define MACHINE_JURIES_H

#include "machine/jury_reads.h"
#include "machine/row.h"

/* Each ballot rewrites its row's page, so it is kept small: its word has the odds above the vote plus one, and its tag is its
 * number among its member's ballots. */
void juries_fill_report(const struct juror *juror, const struct item_tell *tell, struct machine_report *report);
struct docket_ballot juries_ballot(const struct machine_report *report);

struct juror *juries_juror(const struct machine *machine, uint32_t topic, uint32_t member);
/* Begins the records of a place's new holder. */
void juries_admit(struct machine *machine, uint32_t member);

/* For each touched row of a calibrated jury. True if the case still waits for a quorum, and its record and due time stay. */
bool juries_collect(struct machine *machine, const struct row *row);
/* Fills the belief of a case that is about to be sealed. Returns whether it has a verdict. */
bool juries_judge(const struct machine *machine, const struct row *row, struct record_belief *belief);
/* For any jury's round that is sealed and dated, while the row still has its ballots. A calibrated jury's verdict goes into the log
 * here, and its leaf is returned; otherwise 0. */
uint64_t juries_enter(struct machine *machine, const struct row *row, struct record_belief *verdict,
                      const struct machine_ports *ports);

/* After the topics. Nothing before RULES_CALIBRATED. */
void juries_save(const struct machine *machine, struct outlet *outlet);
enum status juries_load(struct machine *machine, struct reader *reader) MUST_USE;

#endif
