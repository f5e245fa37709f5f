/* Ballot boxes and spot checks link back alike (wire/juries/jury_link.h). The state keeps just enough to append the next. */
#ifndef MACHINE_JURY_CHAIN_H
#define MACHINE_JURY_CHAIN_H

#include "machine/juries/check_reads.h"

struct jury_link jury_chain_next(const struct jury_chain *chain, const struct record_topic *topic);
void jury_chain_add(struct jury_chain *chain, uint64_t leaf);

void jury_chain_save(const struct jury_chain *chain, struct outlet *outlet);
enum status jury_chain_load(struct jury_chain *chain, uint64_t leaves, struct reader *reader) MUST_USE;

#endif
