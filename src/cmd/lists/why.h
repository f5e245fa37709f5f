/* credimus why. why.c gathers an account of each question concerned, and why_view.c prints it for people.
 *
 * An account is {"belief", "counted", "reports", "omitted"}, with the fields of the API. Each report also has its "fate",
 * and its content as "content_base64" and, if it is text, as "content_text". */
#ifndef CMD_WHY_H
#define CMD_WHY_H

#include <jansson.h>

/* `answer` is a subject of a look-up, with "topic"; it and each of its "networks" have an account's fields, unless
 * nobody reports on it. `members` are those of /v1/members. */
void why_print_subject(const json_t *answer, const json_t *members);
void why_print_question(const json_t *account, const json_t *members);

#endif
