/* Members who ask about one subject mean one question, but each writes its own ask. This finds the question that an ask joins,
 * also among those that have left the state, and says where that is not what the client may have expected. */
#ifndef HTTP_JOINING_H
#define HTTP_JOINING_H

#include "api/form.h"
#include "http/server/state.h"

/* Gives the ask its commitment and its round, and the submission its question and whether that existed.
 * STATUS_UNAVAILABLE while the index can't tell. */
enum status joining_find(struct request *request, struct draft *draft) MUST_USE;
/* Whether the submission's question is in the state by now. If so, it counts as executed. */
bool joining_is_executed(struct request *request);
/* Whether this member has asked the question. If another had asked first, it may have forgotten that. */
bool joining_is_asked_here(const struct http *http, const struct question_id *id);
/* After joining_find. The id of a shared question with an owner does not cover its title, which may say the opposite. */
bool joining_has_other_title(const struct request *request, const struct item_ask *ask);
/* After joining_find: warns of a new round, or an open twin with another order of hypotheses or other terms. */
void joining_warn(struct request *request, const struct item_ask *ask);
/* Adds "status" and "outcome" to an object if the submission's question has no owner, and has ended. */
void joining_put_verdict(struct text *text, const struct request *request);

/* Whether this member knows that the question has ended, even if the state has forgotten that. */
bool joining_has_ended(const struct request *request, const struct question_id *id);
/* A calibrated jury's case, even if it is sealed and has left the state. */
bool joining_find_case(const struct request *request, const struct question_id *id, struct record_belief *ret_belief);
/* Whether a question without an owner has outlived its tombstone, and was asked again. Reports must not go there. */
bool joining_is_reopened(struct request *request, const struct question_id *id);
/* A case's id has only its jury's name. Counts a ballot, and warns, if an ended jury of that name has sealed its case. */
void joining_note_former_jury(struct request *request, const struct item_tell *ballot);

#endif
