/* Which stations are off, for those who have to mend them. */
#ifndef MACHINE_ROUND_READS_H
#define MACHINE_ROUND_READS_H

#include "machine/machine.h"
#include "standing/straying.h"

/* All zeros comes before the first. */
struct machine_stray {
    uint32_t member;
    const struct stray *stray; /* valid until the next execution */
    uint32_t next;             /* private */
};

/* Goes through the series that bring suspicion on a member, by member. False after the last. */
bool machine_stray_next(const struct machine *machine, struct machine_stray *place);

#endif
