/* Parses a request's items some way before they are submitted, so that their observations are hashed together and their
 * table slots are in the processor's cache by then. Items and errors come in the order of api/form.h. */
#ifndef HTTP_READ_AHEAD_H
#define HTTP_READ_AHEAD_H

#include "api/form.h"
#include "http/server/resource.h"

struct read_ahead {
    const struct http *http;
    struct form_list list; /* where parsing has got to */
    enum status ended;     /* what follows the last draft; STATUS_OK: more may */
    struct refusal refusal;
    uint32_t count;
    uint32_t next;
    struct read_ahead_item {
        struct draft draft;
        uint64_t index;
        uint64_t line;
    } items[HASHED_RUN_MAX];
};

/* `blank` has what the caller of form_list_next sets. */
void read_ahead_init(struct read_ahead *ahead, const struct http *http, const struct form_list *list,
                     const struct draft *blank);
/* Like form_list_next, but only `index` and `line` of `list` are kept current. The draft is valid until the next call. */
enum status read_ahead_next(struct read_ahead *ahead, struct form_list *list, struct draft **ret_draft,
                            struct refusal *ret_refusal) MUST_USE;

#endif
