/* Why a topic of questions gives no verdicts, as troubles that each say what ends them, and its record as metrics
 * (docs/use/track-record.md). A low reputation is no trouble, since liars can lower an honest member's. */
#ifndef DIAGNOSIS_HEALTH_TRACKS_H
#define DIAGNOSIS_HEALTH_TRACKS_H

#include <jansson.h>

#include "machine/topic_reads.h"
#include "text/text.h"

/* The topic must be of the kind "question". */
void health_tracks_add_of(const struct machine *machine, const struct record_topic *topic, uint32_t self,
                          json_t *troubles);
/* For all such topics. */
void health_tracks_add(const struct machine *machine, uint32_t self, json_t *troubles);
void health_tracks_put_metrics(struct text *text, const struct machine *machine, enum marking clearance);

#endif
