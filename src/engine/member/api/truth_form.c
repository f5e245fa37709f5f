#include "api/truth_form.h"

#include <inttypes.h>
#include <stdlib.h>

#include "api/form.h"

struct truth_reading {
    struct truth_form *form;
    struct refusal refusal; /* of a row */
};

static enum status truth_form_take_subject(struct json *json, void *row) {
    return json_take_string(json, &((struct truth_form_row *)row)->subject);
}

static enum status truth_form_take_question(struct json *json, void *row) {
    struct slice text;
    TRY(json_take_string(json, &text));
    return form_read_question(text, &((struct truth_form_row *)row)->question);
}

static enum status truth_form_take_truth(struct json *json, void *row) {
    return json_peek(json) == 'n' ? json_take_null(json)
                                  : json_take_string(json, &((struct truth_form_row *)row)->truth);
}

static enum status truth_form_take_row(struct json *json, struct truth_form_row *ret_row,
                                       struct refusal *ret_refusal) {
    static const struct json_field fields[] = {
        {"subject", truth_form_take_subject, false, "expected text"},
        {"question", truth_form_take_question, false, "expected 32 hexadecimal digits"},
        {"truth", truth_form_take_truth, true,
         "expected a hypothesis, \"outage\", or null if it will never be known"},
    };
    uint64_t present;
    *ret_row = (struct truth_form_row){.subject.data = NULL};
    TRY(json_take_object(json, fields, sizeof fields / sizeof *fields, ret_row, &present, ret_refusal));
    if ((present & 1) != (present >> 1 & 1)) return STATUS_OK;
    return refusal_say(ret_refusal, STATUS_BAD_VALUE, "give either subject or question");
}

static enum status truth_form_take_rows(struct json *json, void *context) {
    struct truth_reading *reading = context;
    struct truth_form *form = reading->form;
    TRY(json_open_array(json));
    for (bool is_first = true, more;; form->count++) {
        TRY(json_next_element(json, &is_first, &more));
        if (!more) return STATUS_OK;
        if (form->count == TRUTH_FORM_ROWS_MAX) return STATUS_TOO_MANY;
        TRY(truth_form_take_row(json, &form->rows[form->count], &reading->refusal));
    }
}

static enum status truth_form_take_correct(struct json *json, void *context) {
    return json_take_bool(json, &((struct truth_reading *)context)->form->is_correction);
}

static enum status truth_form_take_dry_run(struct json *json, void *context) {
    return json_take_bool(json, &((struct truth_reading *)context)->form->is_dry_run);
}

enum status truth_form_take(struct json *json, struct truth_form *ret_form, struct refusal *ret_refusal) {
    static const struct json_field fields[] = {
        {"answers", truth_form_take_rows, true, "expected a list of at most 10000 objects"},
        {"correct", truth_form_take_correct, false, "expected true or false"},
        {"dry_run", truth_form_take_dry_run, false, "expected true or false"},
    };
    struct truth_reading reading = {.form = ret_form};
    uint64_t present;
    *ret_form = (struct truth_form){.rows = malloc(TRUTH_FORM_ROWS_MAX * sizeof *ret_form->rows)};
    if (ret_form->rows == NULL) return refusal_of(ret_refusal, STATUS_BUSY, NULL);
    const enum status status =
        json_take_object(json, fields, sizeof fields / sizeof *fields, &reading, &present, ret_refusal);
    if (reading.refusal.status != STATUS_OK)
        return refusal_say(ret_refusal, status, "answers[%" PRIu32 "]: %s", ret_form->count, reading.refusal.detail);
    TRY(status);
    return json_end(json) == STATUS_OK ? STATUS_OK
                                       : refusal_of(ret_refusal, STATUS_TRAILING_BYTES, "after the object");
}
