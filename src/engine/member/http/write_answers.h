/* The ends of a write whose items have gone into the lane. */
#ifndef HTTP_WRITE_ANSWERS_H
#define HTTP_WRITE_ANSWERS_H

#include "text/refusal.h"

struct request;

/* Lets the request wait, unless it is answered already or too many wait. */
void writes_hold(struct request *request);
/* Answers now, or once the acknowledgement is reached. */
void writes_await(struct request *request);
/* For a list that one of its items has ended. */
void writes_answer_cut_short(struct request *request);
/* Why the state has no room. The figures cover all topics, so a token that is limited to some gets none. */
enum status writes_explain_room(const struct request *request, struct refusal *ret_refusal);

#endif
