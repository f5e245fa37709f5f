/* The state can't pay for the ballots of every sealed case. So only the log has a docket's entries (wire/juries/docket.h), and the state
 * keeps just enough to append the next. */
#ifndef MACHINE_DOCKET_LOG_H
#define MACHINE_DOCKET_LOG_H

#include "machine/juries/jury_reads.h"

struct topic_slot;

/* Completes an entry that has its ballots, and logs the verdict with it. Returns the leaf. */
uint64_t docket_log_append(struct machine *machine, struct topic_slot *topic, struct docket_entry *entry,
                           struct record_belief *verdict, const struct machine_ports *ports);

void docket_log_save(const struct machine *machine, const struct docket *docket, struct outlet *outlet);
enum status docket_log_load(const struct machine *machine, struct docket *docket, struct reader *reader) MUST_USE;

#endif
