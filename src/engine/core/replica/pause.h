/* A batch is the only thing that a member signs with a date, and block time follows those dates. So a member that does not know
 * the time **pauses** its lane. It goes on voting, and what it has accepted waits in its queue. */
#ifndef REPLICA_PAUSE_H
#define REPLICA_PAUSE_H

#include "replica/replica.h"

/* May be called between any two steps, and from a port. After a pause, replica_flush sends what has waited. */
void replica_pause_lane(struct replica *replica, bool is_paused);

#endif
