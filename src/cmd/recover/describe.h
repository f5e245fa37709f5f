/* Describes items and records of a ledger, as text and as JSON. */
#ifndef CMD_DESCRIBE_H
#define CMD_DESCRIBE_H

#include <jansson.h>
#include <stdbool.h>
#include <stdio.h>

#include "wire/questions/calibrated.h"
#include "wire/roster.h"

/* Quanta as an exact decimal number of nats, with a sign: "+1.5", "-0.000000001", "0". */
enum { QUANTA_TEXT_BYTES = 32 };
void describe_quanta(int64_t quanta, char ret_text[QUANTA_TEXT_BYTES]);

/* One line for an item of `member`. `bytes` is the item's encoding. */
void describe_print_item(FILE *out, uint32_t member, const struct item *item, struct slice bytes);
/* A new reference. */
json_t *describe_item(uint32_t member, const struct item *item, struct slice bytes);

/* Prints one indented line for a verdict, suspicion, calibration, new roster or reopened lane. `roster` is that of
 * the leaf's epoch. For any other leaf, prints nothing and returns false. */
bool describe_print_record(FILE *out, const char *indent, const struct roster *roster, struct slice leaf);
/* A new reference; NULL for any other. */
json_t *describe_record(struct slice leaf);

#endif
