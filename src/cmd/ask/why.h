/* credimus why. why.c gathers an account of each question concerned, and why_view.c prints it for people.
 *
 * An account is {"belief", "counted", "reports", "omitted"}, with the fields of the API. Each report also has its "fate",
 * and its content as "content_base64" and, if it is text, as "content_text". */
#ifndef CMD_WHY_H
#define CMD_WHY_H

#include <jansson.h>
#include <stdbool.h>

struct why_view {
    const json_t *members; /* those of /v1/members */
    bool has_odds;         /* also where members can be counted instead */
};

/* `answer` is a subject of a look-up, with "topic". It, its "networks" and the "covers" of its "list" have an account's
 * fields, unless nobody reports on them. */
void why_print_subject(const json_t *answer, const struct why_view *view);
void why_print_question(const json_t *account, const struct why_view *view);

#endif
