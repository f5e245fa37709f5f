/* What all submissions to a member share: levels of acknowledgement, and fields of text and decimals. */
#ifndef CLIENT_SUBMISSION_H
#define CLIENT_SUBMISSION_H

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>

/* The acknowledgement levels, weakest first; ends with NULL. */
extern const char *const evidence_acks[];

/* Whether `reached` is at least as safe as `wanted`. */
bool evidence_ack_reached(const char *reached, const char *wanted);
/* Describes an acknowledgement level, like "stored by this member". */
const char *evidence_ack_text(const char *ack);

/* Sets `name` to a text, unless it is NULL. */
void evidence_set_text(json_t *object, const char *name, const char *text);
/* value / 10^scale, exactly, and so as text. */
json_t *evidence_decimal(int64_t value, uint32_t scale);

#endif
