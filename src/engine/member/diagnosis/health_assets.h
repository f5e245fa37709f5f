/* Each asset's newest verdict as metrics, and a trouble for assets that are far over their topic's bound (index/assets.h). */
#ifndef DIAGNOSIS_HEALTH_ASSETS_H
#define DIAGNOSIS_HEALTH_ASSETS_H

#include <jansson.h>

#include "index/assets.h"
#include "text/text.h"

/* Of each topic, by their names. A scrape should not grow without end. */
enum { HEALTH_ASSETS_SCRAPED_MAX = 1000 };

/* For any topic of questions. */
void health_assets_add_of(struct index *index, const struct record_topic *topic, json_t *troubles);
void health_assets_add(struct index *index, json_t *troubles);
/* It leaves out the topics that are marked more strictly. */
void health_assets_put_metrics(struct text *text, struct index *index, enum marking clearance);

#endif
