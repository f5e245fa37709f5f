#include "cmd/import/nameless.h"

#include <stdlib.h>

#include "base/check.h"
#include "client/connection.h"
#include "reader/layout/layouts.h"

struct nameless_trial {
    const struct upload_reading *real;
    json_t *rotated;
};

static const json_t *nameless_find_belief(void *context, const char *question) {
    const struct nameless_trial *trial = context;
    return strcmp(question, trial->real->question) == 0 ? trial->rotated
                                                        : trial->real->belief(trial->real->context, question);
}

void nameless_read(struct slice text, bool is_csv, const struct upload_reading *reading, const json_t *belief,
                   struct upload *ret_other) {
    struct nameless_trial trial = {reading, json_deep_copy(belief)};
    struct upload_reading other = *reading;
    struct blame unused = {.line = 1};
    json_t *hypotheses = json_object_get(trial.rotated, "hypotheses");
    char *copy = calloc(text.bytes + 1, 1);
    CHECK(copy != NULL);
    if (text.bytes > 0) memcpy(copy, text.data, text.bytes);
    if (json_array_append(hypotheses, json_array_get(hypotheses, 0)) == 0) MUST(json_array_remove(hypotheses, 0));
    other.belief = nameless_find_belief;
    other.context = &trial;
    other.spellings = NULL;
    if (!layouts_are_pinned(other.layouts)) other.layouts = NULL;
    *ret_other = (struct upload){0};
    if ((is_csv ? upload_from_csv(copy, text.bytes, &other, ret_other, &unused)
                : upload_from_json(copy, text.bytes, &other, ret_other, &unused)) != STATUS_OK)
        upload_free(ret_other);
    free(copy);
    json_decref(trial.rotated);
}

/* NULL beyond the last. */
static json_t *nameless_report(const struct upload *upload, size_t index) {
    if (index >= upload->count) return NULL;
    const struct slice line = upload_line_at(upload, index);
    return json_loadb((const char *)line.data, line.bytes, 0, NULL);
}

/* Such a report is the same in any order. */
static bool nameless_favours_none(const json_t *report) {
    const json_t *loglik = json_object_get(report, "loglik");
    for (size_t h = 1; h < json_array_size(loglik); h++)
        if (!json_equal(json_array_get(loglik, h), json_array_get(loglik, 0))) return false;
    return strtod(reply_text(report, "llr", "0"), NULL) == 0 &&
           strtod(reply_text(report, "probability", "0.5"), NULL) == 0.5;
}

static bool nameless_is(const json_t *report, const json_t *other, const json_t *belief) {
    if (strcmp(reply_text(report, "question", ""), reply_text(belief, "question", "")) != 0) return false;
    if (json_object_get(report, "value") != NULL)
        return json_object_get(report, "unit") == NULL &&
               reply_text(json_object_get(belief, "number"), "unit", "")[0] != '\0';
    return !nameless_favours_none(report) && (other == NULL || json_equal(report, other));
}

uint64_t nameless_find(const struct upload *upload, const struct upload *other, const json_t *belief) {
    for (size_t i = 0; i < upload->count; i++) {
        json_t *report = nameless_report(upload, i),
               *twin = other->count == upload->count ? nameless_report(other, i) : NULL;
        const bool is_nameless = nameless_is(report, twin, belief);
        json_decref(report);
        json_decref(twin);
        if (is_nameless) return upload->lines[i].line > 0 ? upload->lines[i].line : 1;
    }
    return 0;
}
