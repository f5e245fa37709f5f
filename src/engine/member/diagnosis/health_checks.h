/* A spot check is of no use unless somebody hears what it found, or that it never came. These are a jury's troubles with its checks. */
#ifndef DIAGNOSIS_HEALTH_CHECKS_H
#define DIAGNOSIS_HEALTH_CHECKS_H

#include <jansson.h>

#include "desk/check_notes.h"
#include "machine/machine.h"
#include "text/text.h"

void health_checks_add(const struct machine *machine, const struct check_notes *notes, uint64_t now_us,
                       json_t *troubles);
/* The counts of each jury's checks. */
void health_checks_put_metrics(struct text *text, const struct machine *machine);

#endif
