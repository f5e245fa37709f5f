/* Prints the problems that members report (diagnosis/causes.h), each with its remedy. */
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

/* Prints each cause once, most serious first, with who is affected and what to do. Prints nothing if all is well. */
void causes_print(FILE *out, const struct causes_witness *witnesses, size_t count);

/* The largest number of proofs that any witness holds against this member. */
long long causes_proofs_against(const struct causes_witness *witnesses, size_t count, long long member);

/* A line for each member that any of them has a proof against. */
void causes_print_misbehaviour(FILE *out, const struct causes_witness *witnesses, size_t count);

#endif
