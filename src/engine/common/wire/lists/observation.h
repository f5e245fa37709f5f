/* To the group, an observation is any text. A member reserves these two, so that it knows its owner's and its hosts' words among its
 * other reports. */
#ifndef WIRE_OBSERVATION_H
#define WIRE_OBSERVATION_H

/* The observation under which `credimus unblock` objects. */
#define OBSERVATION_UNBLOCK "unblock"
/* The one observation under which a member reports for all its hosts. */
#define HOSTS_OBSERVATION "sightings"

#endif
