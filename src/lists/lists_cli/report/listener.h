/* What a detector logs is largely written by the attacker. So a confined child (tables_cli/confined/confined.h) reads standard input,
 * and hands sightings to the parent, which has the token and judges each line again. */
#ifndef CMD_LISTENER_H
#define CMD_LISTENER_H

#include "lists_cli/report/courier.h"
#include "lists_cli/report/from.h"
#include "reader/field/guide.h"

/* The parent's side: carries what comes until the input ends. Returns the child's exit status. */
int listener_run(struct courier *courier);
/* The child's side. */
int listener_read(const struct invocation *invocation, const struct guide *guide, const struct report_from *from);

#endif
