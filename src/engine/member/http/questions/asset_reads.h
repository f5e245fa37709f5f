/* Reads of the assets of a topic with a period: all of them with their counts, and the question of one's newest period. */
#ifndef HTTP_ASSET_READS_H
#define HTTP_ASSET_READS_H

#include "http/server/resource.h"

/* GET /v1/topics/{topic}/assets */
void asset_reads_handle(struct request *request);
/* Whether the request's subject, which may be missing, is an asset's name and not a question's. */
bool asset_reads_name_one(const struct request *request, const struct machine_topic *topic);
/* Sets the request's id to that asset's period `at` a time, or else to its newest that has ended and has a question. False: it is refused. */
bool asset_reads_find(struct request *request, const struct machine_topic *topic);

#endif
