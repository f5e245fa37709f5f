/* Tells a reader how rarely a trimmed question's answer is wrong, and what a credulous sum would have said. */
#ifndef CMD_PROMISE_VIEW_H
#define CMD_PROMISE_VIEW_H

#include <jansson.h>
#include <stdbool.h>

static inline bool promise_view_is(const json_t *belief) {
    return json_is_object(json_object_get(belief, "promise"));
}

/* From the fields "promise", "textbook", "hypotheses" and "status". */
void promise_view_print(const json_t *belief);

#endif
