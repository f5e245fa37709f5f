/* Builds the JSON for questions and evidence, and prints the member's reply. Amounts are sent as the user typed them;
 * only the member parses them. */
#ifndef CMD_EVIDENCE_H
#define CMD_EVIDENCE_H

#include <jansson.h>

#include "cli/client/client.h"
#include "client/submission.h"

/* Splits "a,b,c" into an array of strings. Empty parts are kept, for the member to refuse. NULL gives NULL. */
json_t *evidence_list(const char *text, char separator);
/* Like evidence_set_text, converting a duration such as "90d" or "30m" to seconds. */
void evidence_set_duration(json_t *object, const char *name, const char *text);
/* Sets "content_base64". */
void evidence_set_content_bytes(json_t *object, struct slice content);
/* The same with the bytes of a file, at most CONTENT_BYTES_MAX. */
enum status evidence_set_content(json_t *object, const char *path, struct config_detail *ret_detail) MUST_USE;

/* Posts `object` as JSON. As client_demand. */
int evidence_post(struct client *client, const char *path, const json_t *object, struct reply *ret_reply);

/* Prints the outcome of a submission, or the reply with --json. Returns COMMAND_REFUSED if it has not reached
 * `wanted`. */
int evidence_print_accepted(const struct invocation *invocation, const struct reply *reply, const char *wanted);

/* Adds what the second argument names to `object`: a "subject" if it has a "topic", otherwise a "question". Returns as question_parse does. */
int evidence_set_target(const struct invocation *invocation, json_t *object);
/* Runs a command whose first arguments are MEMBER_DIR and QUESTION: adds that to `object`, posts it to
 * /v1/`route` and prints the outcome. `option_ack` is the index of --ack. Takes ownership of `object`. */
int evidence_say(const struct invocation *invocation, const char *route, uint32_t option_ack, json_t *object);

#endif
