/* What all of a client's writes share: the level of acknowledgement, and the spelling of JSON. */
#ifndef SESSION_WRITES_H
#define SESSION_WRITES_H

#include "session/requests.h"

/* Gives the level's name in the API. */
int session_take_ack(struct credimus_client *client, int ack, const char **ret_ack) MUST_USE;
/* Returns 0 if the member's answer accounts for all that was sent, and has reached `ack`. The outcome then has its warning. */
int session_judge_ack(struct credimus_client *client, const json_t *answer, bool is_whole, const char *ack) MUST_USE;

/* Each writes `before` as it is, and then a value. The text must have passed session_check_text. */
void session_put_string(struct writer *writer, const char *before, const char *text);
void session_put_number(struct writer *writer, const char *before, int64_t value, uint32_t decimals);

#endif
