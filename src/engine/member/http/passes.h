/* A periodic job that finds nothing to do leaves no trace, so nobody could tell whether it has looked yet, or still
 * runs at all. Each therefore counts its finished **passes**, and the metrics show them. */
#ifndef HTTP_PASSES_H
#define HTTP_PASSES_H

#include "http/http.h"
#include "text/text.h"

enum periodic_job { PERIODIC_ACCESS, PERIODIC_ALLOW, PERIODIC_FILES, PERIODIC_GOSSIP, PERIODIC_SCRUB, PERIODIC_JOBS };

void passes_count(struct http *http, enum periodic_job job);
void passes_put_metrics(struct text *text, const struct http *http);

#endif
