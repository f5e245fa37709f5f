/* Timeline: how each belief has moved, one point for each block that changed it, in the sidecar history.db.
 *
 * It is for charts and proves nothing. It lacks the blocks that this member did not execute itself. */
#ifndef INDEX_TIMELINE_H
#define INDEX_TIMELINE_H

#include "index/sidecar.h"
#include "text/text.h"
#include "wire/record.h"

/* Thinning drops a question's points where they are closest in time, and leaves this many. The first and the last stay;
 * changes of status go last. */
enum { TIMELINE_POINTS = 192 };

extern const struct sidecar_layout timeline_layout;

/* `number` is the question's place in the order of creation. */
void timeline_add(struct sidecar *timeline, uint64_t number, const struct record_belief *belief, uint64_t time_us);
/* As runs_sweep. The step of a key is the point's height. */
bool timeline_sweep(struct sidecar *timeline, struct runs_place *place, struct runs_sieve sieve);
/* Does a portion of merging and thinning. True while there is more. */
bool timeline_step(struct sidecar *timeline);
/* Commits, and recovers from a failure. True if the file was damaged, and is replaced by an empty one. */
bool timeline_flush(struct sidecar *timeline);
/* A JSON array of points, oldest first. The last one is always `belief`. */
void timeline_put(struct sidecar *timeline, uint64_t number, const struct record_belief *belief, struct text *text);

#endif
