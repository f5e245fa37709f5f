/* An owner may hear of a fault from `credimus status`, the page or an alert, and must hear the same from each. So all of them read this
 * one list of troubles (health/troubles.h): the member's causes, and what is wrong with its partners, juries, hosts and feeds. */
#ifndef HTTP_HEALTH_LIST_H
#define HTTP_HEALTH_LIST_H

#include "diagnosis/causes.h"

struct http;
struct request;

/* GET /v1/health */
void health_list_handle(struct request *request);
/* credimus_cause{cause="..."} 1 for each that applies, and the juries' counts. */
void health_list_put_metrics(struct text *text, struct http *http, const struct situation *situation,
                             enum marking clearance);

#endif
