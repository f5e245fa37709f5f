/* Whether a checker's answers look like a spoiled sheet rather than the truth. The group takes them only once, so a client can have
 * them held against the members' votes first. */
#ifndef API_CHECK_DOUBT_H
#define API_CHECK_DOUBT_H

#include "text/refusal.h"
#include "wire/juries/group_check.h"

/* `votes` is PRODUCT_VOTES of index/check_file.h. STATUS_CONFLICT if three quarters of the members with enough votes look wrong:
 * they would be much better with the answers a row further up or down, or they are often wrong and no better than by chance. */
enum status check_doubt_answers(const struct group_check *check, const int8_t *answers, struct slice votes,
                                struct refusal *ret_refusal) MUST_USE;

#endif
