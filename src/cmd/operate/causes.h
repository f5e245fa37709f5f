/* Causes: what is wrong in a group, in the words of its members, and the way out. What a member says is http/causes.h. */
#ifndef CMD_CAUSES_H
#define CMD_CAUSES_H

#include <jansson.h>
#include <stddef.h>
#include <stdio.h>

/* A member that answered, and its status (GET /v1/status); both borrowed. */
struct causes_witness {
    const char *name;
    const json_t *status;
};

/* Each cause once, the gravest first, with whom it holds for and what to do. Nothing when all is well. */
void causes_print(FILE *out, const struct causes_witness *witnesses, size_t count);

/* Proofs against the member at this place: as many as the witness has that knows most. */
long long causes_proofs_against(const struct causes_witness *witnesses, size_t count, long long member);

/* A line for each member that any of them has a proof against. */
void causes_print_misbehaviour(FILE *out, const struct causes_witness *witnesses, size_t count);

#endif
