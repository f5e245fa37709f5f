/* A running member keeps its small databases, such as sightings.db, locked for itself, so SQLite's own backup can't read them.
 * But SQLite recovers from any state that a crash can leave. A **live copy** is such a state: the file, and then its log. */
#ifndef RECOVERY_LIVE_COPY_H
#define RECOVERY_LIVE_COPY_H

#include "base/status.h"

/* Leaves one checked file at `target`, which is in a private folder. STATUS_BUSY: the source never rested. STATUS_CORRUPT: it is
 * damaged. STATUS_NOT_ALLOWED: it can't be read. STATUS_IO, with errno: the copy can't be written. */
enum status live_copy(const char *source, const char *target) MUST_USE;

#endif
