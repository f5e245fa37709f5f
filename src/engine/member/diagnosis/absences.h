/* A member can run while the program that reads its sensor has stopped, and asked questions then end without a quorum. The state keeps no
 * count of that, so each member counts it in memory, from its start on. No verdict or weight depends on this. */
#ifndef DIAGNOSIS_ABSENCES_H
#define DIAGNOSIS_ABSENCES_H

#include <jansson.h>

#include "machine/machine.h"

/* All zeros: nobody is missed. */
struct absences {
    uint32_t missed
        [MEMBERS_MAX]; /* default questions that have ended without a quorum, since the last with this member's report */
    uint64_t latest_us; /* when the latest of them did */
};

void absences_on_change(struct absences *absences, const struct machine *machine,
                        const struct machine_change *change);
/* Names those who keep missing such questions. */
void absences_add_trouble(const struct absences *absences, const struct machine *machine, uint32_t self,
                          uint64_t now_us, json_t *troubles);

#endif
