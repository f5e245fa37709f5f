/* A large table falls into many tasks that don't depend on each other. This runs them on the cores that the process may use.
 *
 * Invariant: no thread outlives the call, so the caller may still fork or confine itself. */
#ifndef TEXT_CORES_H
#define TEXT_CORES_H

#include <stddef.h>

/* Calls `task` once for each index below `count`, in any order. If no thread can be started, the caller's does them all. */
void cores_run(size_t count, void (*task)(void *context, size_t index), void *context);

#endif
