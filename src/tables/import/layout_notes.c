#include "import/layout_notes.h"

#include <stdlib.h>

#include "base/check.h"
#include "import/weigh/offline.h"
#include "reader/guess/proposal.h"
#include "text/shown.h"

json_t *layouts_find_classes(struct importer *importer, const struct input *inputs, size_t count) {
    if (layouts_are_pinned(importer->layouts)) return json_deep_copy(layouts_pinned(importer->layouts, "classes"));
    if (importer->layouts != NULL) proposal_doubt_classes(importer->layouts->proposal);
    struct slice *texts = calloc(count, sizeof *texts);
    CHECK(texts != NULL);
    for (size_t i = 0; i < count; i++) texts[i] = slice_of(inputs[i].text, inputs[i].bytes);
    json_t *classes = upload_find_classes(texts, count, &importer->guide);
    free(texts);
    return classes;
}

void layouts_meet(struct importer *importer, const struct input *input) {
    if (importer->layouts != NULL)
        proposal_keep_head(importer->layouts->proposal, input->name, slice_of(input->text, input->bytes));
}

enum status layouts_judge_guesses(struct importer *importer) {
    if (importer->layouts == NULL) return STATUS_OK;
    json_t *warnings = proposal_warnings(importer->layouts->proposal);
    for (size_t i = 0; i < json_array_size(warnings); i++)
        importer_note(importer, "warning: %s", json_string_value(json_array_get(warnings, i)));
    (void)json_array_clear(warnings);
    json_t *doubts = proposal_doubts(importer->layouts->proposal);
    if (json_array_size(doubts) == 0) return STATUS_OK;
    for (size_t i = 1; i < json_array_size(doubts); i++)
        importer_note(importer, "%s", json_string_value(json_array_get(doubts, i)));
    const enum status status =
        importer_fail(importer, STATUS_CONFLICT, "%s", json_string_value(json_array_get(doubts, 0)));
    (void)json_array_clear(doubts);
    return status;
}

enum status layouts_conclude(struct importer *importer, enum status status) {
    struct blame blame = {0};
    const char *file = NULL;
    if (importer->layouts == NULL) return status;
    if (status == STATUS_OK) {
        status = proposal_check_classes(importer->layouts, &file, &blame);
        const enum status judged = layouts_judge_guesses(importer);
        if (status == STATUS_OK) return judged;
    } else if (strstr(importer->error.text, "--map") != NULL) {
        /* Every refusal that the classes can cause offers that option. */
        file = proposal_find_odd_file(importer->layouts, &importer->guide, &blame);
        if (file != NULL && strncmp(importer->error.text, file, strlen(file)) == 0) return status;
        if (file != NULL) importer_note(importer, "%s", importer->error.text);
    }
    return file != NULL ? input_refuse(importer, file, status, &blame, "") : status;
}

/* Showing. */

/* Labels are worth showing unless each is its class's name. */
static bool layouts_are_names(json_t *labels) {
    const char *label;
    json_t *class;
    json_object_foreach(labels, label, class) {
        if (json_is_string(class) && strcmp(label, json_string_value(class)) != 0) return false;
    }
    return true;
}

static void layouts_put_value(const json_t *value, FILE *out) {
    char *text = json_dumps(value, JSON_ENCODE_ANY | JSON_REAL_PRECISION(6));
    if (text == NULL) return;
    shown_clean(text);
    (void)fputs(text, out);
    free(text);
}

/* Ends the line with the object's keys and values, from its key at `first` on. */
static void layouts_put_keys(json_t *object, size_t first, const char *between, FILE *out) {
    const char *key;
    json_t *value;
    size_t at = 0;
    json_object_foreach(object, key, value) {
        if (at++ < first || (json_is_array(value) && strcmp(key, "only") != 0) ||
            (strcmp(key, "labels") == 0 && layouts_are_names(value)))
            continue;
        const bool abstains = json_is_null(value) && strcmp(key, "vote") == 0;
        (void)fprintf(out, "%s%s", between, abstains ? "abstains" : key);
        between = ", ";
        if (abstains || json_is_true(value)) continue;
        (void)fputc(' ', out);
        layouts_put_value(value, out);
    }
    (void)fputc('\n', out);
}

static void layouts_put_layout(json_t *layout, FILE *out) {
    json_t *column;
    size_t i;
    layouts_put_keys(layout, 0, "  ", out);
    json_array_foreach(json_object_get(layout, "columns"), i, column) {
        (void)fprintf(out, "    %-12s ", json_string_value(json_object_get(column, "role")));
        layouts_put_value(json_object_get(column, "name"), out);
        layouts_put_keys(column, 2, ": ", out);
    }
}

void layouts_print(const struct layouts *layouts, FILE *out) {
    json_t *file, *json, *before = NULL;
    size_t f, i;
    if (layouts->classes == NULL) return;
    (void)fputs("classes: ", out);
    layouts_put_value(layouts->classes, out);
    if (json_object_size(layouts->abstentions) > 0) {
        (void)fputs("\nwords that abstain, and how often: ", out);
        layouts_put_value(layouts->abstentions, out);
    }
    (void)fputc('\n', out);
    json_array_foreach(layouts->files, f, file) {
        json_t *own = json_object_get(file, "layouts");
        const bool is_same = json_equal(own, before);
        (void)fputc('\n', out);
        layouts_put_value(json_object_get(file, "file"), out);
        (void)fputs(is_same ? ": the same layout\n" : "\n", out);
        for (i = 0; i < json_array_size(own) && !is_same; i++) layouts_put_layout(json_array_get(own, i), out);
        json_array_foreach(json_object_get(file, "votes"), i, json) {
            layouts_put_keys(json, json_integer_value(json_object_get(json, "line")) == 0, "  ", out);
        }
        before = own;
    }
}

// NOLINTNEXTLINE(misc-no-recursion): the file, its layouts, one of them, its columns, and one of those.
static void layouts_write_part(json_t *json, int depth, FILE *out) {
    const bool is_list = json_is_object(json_array_get(json, 0));
    if (!is_list && (!json_is_object(json) || json_object_get(json, "role") != NULL)) {
        MUST(json_dumpf(json, out, JSON_ENCODE_ANY));
        return;
    }
    void *at = json_object_iter(json);
    (void)fputc(is_list ? '[' : '{', out);
    for (size_t i = 0; i < json_array_size(json) + json_object_size(json);
         i++, at = json_object_iter_next(json, at)) {
        (void)fprintf(out, "%s\n%*s", i > 0 ? "," : "", 2 * depth + 2, "");
        if (!is_list) (void)fprintf(out, "\"%s\": ", json_object_iter_key(at));
        layouts_write_part(is_list ? json_array_get(json, i) : json_object_iter_value(at), depth + 1, out);
    }
    (void)fprintf(out, "\n%*s%c", 2 * depth, "", is_list ? ']' : '}');
}

void layouts_write(json_t *saved, FILE *out) {
    layouts_write_part(saved, 0, out);
    (void)fputc('\n', out);
}
