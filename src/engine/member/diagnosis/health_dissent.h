/* The troubles and the metrics of members that keep opposing verdicts (docs/trust/belief.md, "Dissent"). One asker's counts are a trouble
 * only at that asker, or one liar could page everybody about an honest member. */
#ifndef DIAGNOSIS_HEALTH_DISSENT_H
#define DIAGNOSIS_HEALTH_DISSENT_H

#include <jansson.h>

#include "machine/machine.h"
#include "text/text.h"

void health_dissent_add(const struct machine *machine, uint32_t self, json_t *troubles);
void health_dissent_put_metrics(struct text *text, const struct machine *machine, uint32_t self);

#endif
