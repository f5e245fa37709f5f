/* Calibrated juries as JSON: a case has odds and ballots where a question has probabilities, and each member has a record. */
#ifndef API_JURY_H
#define API_JURY_H

#include "home/tokens.h"
#include "machine/juries/jury_reads.h"
#include "text/text.h"

/* , "jury": {...} for a calibrated jury's case; otherwise nothing. */
void jury_put_case(struct text *text, const struct record_belief *belief);
/* , "ballots": [...]. The roster is that of the verdict. */
void jury_put_ballots(struct text *text, const struct roster *roster, const struct record_belief *belief,
                      const struct docket_entry *entry);
/* The same for an open case. */
void jury_put_open_ballots(struct text *text, const struct machine *machine, const struct record_belief *belief);
/* An array of the juries among these topics, each with its members' records and warnings. Empty before RULES_CALIBRATED. */
void jury_put_all(struct text *text, const struct machine *machine, const struct token_topics *topics);

#endif
