/* Timeline: how each belief has moved, one point for each block that changed it, in the sidecar history.db.
 *
 * It is for charts and proves nothing. It lacks the blocks that this member did not execute itself. */
#ifndef INDEX_TIMELINE_H
#define INDEX_TIMELINE_H

#include "api/text.h"
#include "index/sidecar.h"
#include "wire/record.h"

/* Thinning leaves TIMELINE_POINTS points of a question, and is due after every TIMELINE_THIN_EVERY new ones. */
enum { TIMELINE_POINTS = 192, TIMELINE_THIN_EVERY = 128 };

extern const struct sidecar_layout timeline_layout;

/* `number` is the question's place in the order of creation. */
void timeline_add(struct sidecar *timeline, uint64_t number, const struct record_belief *belief, uint64_t time_us);
/* Drops points where they are closest in time. The first and the last stay; changes of status go last. */
void timeline_thin(struct sidecar *timeline, uint64_t number, const struct record_belief *belief);
void timeline_forget(struct sidecar *timeline, uint64_t number, const struct record_belief *belief);
/* Looks at a portion of the points after `place`, which starts as zeros, and drops those that `keeps` refuses. True while
 * there are more. */
struct timeline_place {
    int64_t question;
    int64_t height;
};
bool timeline_sweep(struct sidecar *timeline, struct timeline_place *place,
                    bool (*keeps)(void *context, uint64_t number, uint64_t height), void *context);
/* Commits, and recovers from a failure: a damaged file is replaced by an empty one. */
void timeline_flush(struct sidecar *timeline);
/* A JSON array of points, oldest first. The last one is always `belief`. */
void timeline_put(struct sidecar *timeline, uint64_t number, const struct record_belief *belief, struct text *text);

#endif
