/* POST /v1/topics/{topic}/answers: a checker tells the group the truth about sealed questions (docs/use/track-record.md).
 *
 * Each row has a fate of its own, so a bad one is named and the rest is sent. Invariants: no answer is sent for a question that the draw
 * passes over, and no row is counted as taken that execution has refused. */
#ifndef HTTP_TRUTHS_H
#define HTTP_TRUTHS_H

#include "replica/ports.h"
#include "text/text.h"

struct request;
/* The rows of one request, until it is answered. */
struct truths;

void truths_handle(struct request *request);
/* Follows a row through a move or a refusal of its item. These two accept NULL. */
void truths_on_event(struct truths *truths, const struct replica_event *event);
void truths_free(struct truths *truths);
/* What has become of the rows, as an object that is left open. */
void truths_put(struct text *text, const struct request *request);

#endif
