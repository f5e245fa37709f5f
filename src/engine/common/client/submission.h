/* How far a submission to a member has come: the levels of acknowledgement. */
#ifndef CLIENT_SUBMISSION_H
#define CLIENT_SUBMISSION_H

#include <stdbool.h>

/* The acknowledgement levels, weakest first; ends with NULL. */
extern const char *const evidence_acks[];

/* Whether `reached` is at least as safe as `wanted`. */
bool evidence_ack_reached(const char *reached, const char *wanted);
/* Describes an acknowledgement level, like "stored by this member". */
const char *evidence_ack_text(const char *ack);

/* The questions of one request. So many of the largest fit into a body and into a member's queue, and their answer into 1 MiB. */
enum { SUBMISSION_ASKS_MAX = 1000 };
/* Whether the group has refused a listed question with this `error` only because another member's ask or a change of members came first.
 * Send the list again then: a member names only the first few refusals, and the next answer shows whether all exist. */
bool submission_is_overtaken(const char *error);

#endif
