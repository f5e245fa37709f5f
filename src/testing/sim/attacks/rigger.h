/* A liar's steps in a spot check, which the rigger and the improviser share. Each item's value is added to `value`, and borrowed from it. */
#ifndef SIM_ATTACKS_RIGGER_H
#define SIM_ATTACKS_RIGGER_H

#include "machine/juries/check_reads.h"
#include "sim/attacks/attack.h"

struct item rigger_opening(uint32_t member, const struct record_topic *jury, uint32_t size, const struct hash *nonce,
                           struct writer *value);
/* Its answers go by `dice`. All liars make up the same summary. */
struct item rigger_step(uint32_t member, const struct group_check *check, enum check_step step, uint64_t dice,
                        struct writer *value);

#endif
