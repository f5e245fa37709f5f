/* What a checker says of a topic's questions, as JSON (docs/clients/api.md, "Track records"):
 *
 *     {answers: [{subject | question, truth: a hypothesis, "outage" or null} ...], correct, dry_run} */
#ifndef API_TRUTH_FORM_H
#define API_TRUTH_FORM_H

#include "text/json.h"
#include "wire/item.h"

/* In one request, so that they fit the member's queue beside other writes. */
enum { TRUTH_FORM_ROWS_MAX = 10000 };

struct truth_form_row {
    struct slice subject; /* with NULL data, the question is named by its id */
    struct question_id question;
    struct slice truth; /* with NULL data, the checker will never know */
};

struct truth_form {
    bool is_correction;
    bool is_dry_run; /* the rows are judged, and none is sent */
    uint32_t count;
    struct truth_form_row *rows; /* malloc'ed, also on failure; they borrow from the JSON text */
};

/* Checks only the shape. Whether a row's question and hypothesis exist is for the caller to judge, row by row. */
enum status truth_form_take(struct json *json, struct truth_form *ret_form, struct refusal *ret_refusal) MUST_USE;

#endif
