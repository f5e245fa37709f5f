/* The results of promptfoo, inspect_ai and Label Studio (reader/evidence/logs.h). Each verdict in them becomes a row with a judge, a
 * subject and a vote. The task's own data follows as further fields, for markings and for --column and --only. */
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"
#include "codec/utf8.h"
#include "crypto/sha256.h"
#include "reader/evidence/logs.h"
#include "reader/evidence/vote.h"
#include "text/scan.h"

enum { JUDGED_DATA_FIELDS_MAX = 128, JUDGED_NAME_BYTES_MAX = 80 };

struct judged_file {
    struct logs_reader reader;
    struct named_row record;
    json_t *texts; /* that the row borrows */
};

/* Rows. */

static const json_t *judged_get(const json_t *json, const char *key, const char *inner) {
    return json_object_get(json_object_get(json, key), inner);
}

/* Takes the reference. */
static const char *judged_keep(struct judged_file *judged, json_t *text) {
    if (text == NULL) return "";
    MUST(json_array_append_new(judged->texts, text));
    return json_string_value(text);
}

static const char *judged_text(struct judged_file *judged, const json_t *json) {
    if (json_is_string(json)) return json_string_value(json);
    if (json == NULL || json_is_null(json)) return "";
    char *dump = json_dumps(json, JSON_ENCODE_ANY | JSON_COMPACT | JSON_SORT_KEYS | JSON_REAL_PRECISION(15));
    CHECK(dump != NULL);
    const char *text = judged_keep(judged, json_string(dump));
    free(dump);
    return text;
}

static const char *judged_join(struct judged_file *judged, const char *first, const char *between,
                               const char *second) {
    if (*first == '\0' || *second == '\0') return *first != '\0' ? first : second;
    return judged_keep(judged, json_sprintf("%s%s%s", first, between, second));
}

static void judged_add_data(struct judged_file *judged, const char *name, const json_t *data) {
    for (void *at = json_object_iter((json_t *)(uintptr_t)data);
         at != NULL && judged->record.count < JUDGED_DATA_FIELDS_MAX;
         at = json_object_iter_next((json_t *)(uintptr_t)data, at))
        named_row_add_text(&judged->record, judged_join(judged, name, ".", json_object_iter_key(at)),
                           judged_text(judged, json_object_iter_value(at)), COLUMN_REMARK);
}

static enum status judged_emit(struct judged_file *judged) {
    enum status status = judged->reader.visit(judged->reader.context, &judged->record, judged->reader.blame);
    judged->record.count = 0;
    MUST(json_array_clear(judged->texts));
    return status;
}

/* Whether the rows differ in what `name` returns. */
static bool judged_vary(struct judged_file *judged, const json_t *rows,
                        const char *(*name)(struct judged_file *, const json_t *)) {
    bool varies = false;
    for (size_t i = 1; i < json_array_size(rows) && !varies; i++) {
        varies = strcmp(name(judged, json_array_get(rows, i - 1)), name(judged, json_array_get(rows, i))) != 0;
        MUST(json_array_clear(judged->texts));
    }
    return varies;
}

/* promptfoo. What is judged is a test's output, so with several providers or prompts they are part of the subject. */

static const char *promptfoo_provider(struct judged_file *judged, const json_t *row) {
    const char *label = judged_text(judged, judged_get(row, "provider", "label"));
    return *label != '\0' ? label : judged_text(judged, judged_get(row, "provider", "id"));
}

static const char *promptfoo_prompt(struct judged_file *judged, const json_t *row) {
    const char *label = judged_text(judged, judged_get(row, "prompt", "label"));
    return *label != '\0' ? label : judged_text(judged, judged_get(row, "prompt", "display"));
}

/* A long name is cut, and ends with a part of its hash. */
static const char *promptfoo_shorten(struct judged_file *judged, const char *name) {
    struct slice text = slice_of_text(name);
    struct hash hash;
    if (text.bytes <= JUDGED_NAME_BYTES_MAX / 2) return name;
    sha256_of(text, &hash);
    for (text.bytes = JUDGED_NAME_BYTES_MAX / 2 - 12; !utf8_valid(text);) text.bytes--;
    return judged_keep(judged, json_sprintf("%.*s~%02x%02x%02x%02x%02x", (int)text.bytes, name, hash.bytes[0],
                                            hash.bytes[1], hash.bytes[2], hash.bytes[3], hash.bytes[4]));
}

/* Its description, or else its variables. */
static const char *promptfoo_test(struct judged_file *judged, const json_t *row) {
    const char *name = judged_text(judged, judged_get(row, "testCase", "description"));
    const json_t *vars = json_object_get(row, "vars");
    if (*name == '\0') name = judged_text(judged, json_object_get(row, "description"));
    if (*name != '\0') return name;
    if (json_object_size(vars) == 0)
        return judged_join(judged, "test", " ", judged_text(judged, json_object_get(row, "testIdx")));
    if (json_object_size(vars) == 1) vars = json_object_iter_value(json_object_iter((json_t *)(uintptr_t)vars));
    return promptfoo_shorten(judged, judged_text(judged, vars));
}

/* `error` also holds the reason of a failed assertion. A test without assertions succeeds unjudged. */
static const char *promptfoo_vote(const json_t *row) {
    const json_t *grading = json_object_get(row, "gradingResult"),
                 *parts = json_object_get(grading, "componentResults");
    const char *reason = json_string_value(json_object_get(grading, "reason"));
    bool has_broken = json_integer_value(json_object_get(row, "failureReason")) == 2 ||
                      (!json_is_object(grading) && json_string_length(json_object_get(row, "error")) > 0);
    for (size_t i = 0; i < json_array_size(parts); i++)
        has_broken |= json_is_true(judged_get(json_array_get(parts, i), "metadata", "graderError"));
    if (has_broken) return "error";
    if (reason != NULL && strcmp(reason, "No assertions") == 0) return "unrated";
    const json_t *success = json_object_get(row, "success");
    return json_is_true(success) ? "pass" : json_is_false(success) ? "fail" : "";
}

/* Tests that share a description are told apart by their number. */
static json_t *promptfoo_find_twins(struct judged_file *judged, const json_t *rows) {
    json_t *numbers = json_object();
    for (size_t i = 0; i < json_array_size(rows); i++) {
        const char *test = promptfoo_test(judged, json_array_get(rows, i));
        json_t *number = json_object_get(json_array_get(rows, i), "testIdx"), *first = json_object_get(numbers, test);
        if (number != NULL)
            MUST(json_object_set(numbers, test, first == NULL || json_equal(first, number) ? number : json_null()));
        MUST(json_array_clear(judged->texts));
    }
    return numbers;
}

static enum status promptfoo_read(struct judged_file *judged, const json_t *rows) {
    struct named_row *record = &judged->record;
    bool has_providers = judged_vary(judged, rows, promptfoo_provider);
    bool has_prompts = judged_vary(judged, rows, promptfoo_prompt);
    json_t *twins = promptfoo_find_twins(judged, rows);
    enum status status = STATUS_OK;
    record->form = "promptfoo";
    for (size_t i = 0; i < json_array_size(rows) && status == STATUS_OK; i++) {
        const json_t *row = json_array_get(rows, i);
        const char *test = promptfoo_test(judged, row);
        if (json_is_null(json_object_get(twins, test)))
            test = judged_join(judged, test, " #", judged_text(judged, json_object_get(row, "testIdx")));
        named_row_add_text(record, "test", test, COLUMN_SUBJECT);
        named_row_add_text(record, "prompt", promptfoo_shorten(judged, promptfoo_prompt(judged, row)),
                           has_prompts ? COLUMN_SUBJECT : COLUMN_IGNORE);
        named_row_add_text(record, "provider", promptfoo_provider(judged, row),
                           has_providers ? COLUMN_SUBJECT : COLUMN_IGNORE);
        const char *vote = promptfoo_vote(row);
        named_row_add_text(record, "success", vote, COLUMN_VOTE);
        record->state = scan_is(slice_of_text(vote), "error unrated") ? WORK_FAILED : WORK_DONE;
        judged_add_data(judged, "metadata", judged_get(row, "testCase", "metadata"));
        judged_add_data(judged, "vars", json_object_get(row, "vars"));
        status = judged_emit(judged);
    }
    json_decref(twins);
    return status;
}

/* inspect_ai. Each epoch has an output of its own, and so is a subject of its own. */

static enum status inspect_emit(struct judged_file *judged, const json_t *log, const json_t *sample,
                                const char *scorer, const char *part, const json_t *value) {
    static const char *const grades[] = {"correct", "incorrect", "partial", "no answer"};
    struct named_row *record = &judged->record;
    const char *id = judged_text(judged, json_object_get(sample, "id")), *vote = judged_text(judged, value);
    const json_t *epoch = json_object_get(sample, "epoch");
    int grade = scan_rank(slice_of_text(vote), "C I P N");
    if (json_integer_value(epoch) > 1) id = judged_join(judged, id, " #", judged_text(judged, epoch));
    record->state = json_is_object(json_object_get(sample, "error")) ? WORK_FAILED : WORK_DONE;
    if (record->state == WORK_FAILED) vote = "error", grade = -1;
    named_row_add_text(record, "task", judged_text(judged, judged_get(log, "eval", "task")), COLUMN_SUBJECT);
    named_row_add_text(record, "id", id, COLUMN_SUBJECT);
    named_row_add_text(record, "scorer", judged_join(judged, scorer, ".", part), COLUMN_SOURCE);
    named_row_add_text(record, "score", grade >= 0 ? grades[grade] : vote, COLUMN_VOTE);
    judged_add_data(judged, "eval.metadata", judged_get(log, "eval", "metadata"));
    judged_add_data(judged, "metadata", json_object_get(sample, "metadata"));
    return judged_emit(judged);
}

/* A sample that nobody has scored has a row for each of the log's scorers. */
static enum status inspect_read_sample(struct judged_file *judged, const json_t *log, const json_t *sample) {
    const json_t *scorers = judged_get(log, "eval", "scorers");
    const char *scorer, *part;
    json_t *score, *value, *scores = json_object_get(sample, "scores");
    for (size_t i = 0; json_object_size(scores) == 0 && i < num_max_u64(json_array_size(scorers), 1); i++) {
        scorer = json_string_value(json_object_get(json_array_get(scorers, i), "name"));
        TRY(inspect_emit(judged, log, sample, scorer != NULL ? scorer : "", "", NULL));
    }
    json_object_foreach(scores, scorer, score) {
        json_t *whole = json_object_get(score, "value");
        if (!json_is_object(whole)) TRY(inspect_emit(judged, log, sample, scorer, "", whole));
        json_object_foreach(whole, part, value) TRY(inspect_emit(judged, log, sample, scorer, part, value));
    }
    return STATUS_OK;
}

static enum status inspect_read(struct judged_file *judged, const json_t *log) {
    const json_t *samples = json_object_get(log, "samples");
    judged->record.form = "inspect_ai";
    if (json_array_size(samples) == 0)
        return blame_line(judged->reader.blame, 0, STATUS_MISSING,
                          "this log of inspect_ai has no samples; run the task without --no-log-samples");
    for (size_t i = 0; i < json_array_size(samples); i++)
        TRY(inspect_read_sample(judged, log, json_array_get(samples, i)));
    return STATUS_OK;
}

/* Label Studio. Only a choice about the whole task is a vote. */

/* NULL if the result is of another kind. */
static const json_t *studio_choice(const json_t *result) {
    const json_t *value = json_object_get(result, "value"), *choices = json_object_get(value, "choices");
    if (json_object_get(value, "start") != NULL || json_object_get(value, "x") != NULL) return NULL;
    if (choices == NULL) return json_object_get(value, "selected");
    return json_array_size(choices) == 1 ? json_array_get(choices, 0) : choices;
}

static bool studio_is_class(const json_t *choice, const struct logs_answers *answers) {
    if (answers == NULL || !json_is_string(choice)) return false;
    const struct slice word = vote_map(answers->guide, (struct column){slice_of_text("choices"), 0},
                                       slice_of_text(json_string_value(choice)));
    return vote_find(answers->classes, word, PLAIN_NO_VOTE) != PLAIN_NO_VOTE;
}

/* The controls with choices, as keys. Each says whether one of its choices is a class of the answers. */
static json_t *studio_find_controls(const json_t *tasks, const struct logs_answers *answers) {
    json_t *controls = json_object();
    for (size_t t = 0; t < json_array_size(tasks); t++) {
        const json_t *annotations = json_object_get(json_array_get(tasks, t), "annotations");
        for (size_t a = 0; a < json_array_size(annotations); a++) {
            const json_t *results = json_object_get(json_array_get(annotations, a), "result");
            for (size_t r = 0; r < json_array_size(results); r++) {
                const char *name = json_string_value(json_object_get(json_array_get(results, r), "from_name"));
                const json_t *choice = studio_choice(json_array_get(results, r));
                if (name != NULL && choice != NULL && !json_is_true(json_object_get(controls, name)))
                    MUST(json_object_set(controls, name, json_boolean(studio_is_class(choice, answers))));
            }
        }
    }
    return controls;
}

/* Keeps the controls that may hold the answers: those that the user chooses, or else those that have the classes. */
static void studio_narrow_controls(json_t *controls, const struct guide *guide) {
    const struct column column = {slice_of_text("from_name"), 0};
    struct guide_rules chosen = {0};
    json_t *kept = json_object(), *has_class;
    const char *name;
    for (uint32_t r = 0; guide != NULL && r < guide->choices.count; r++)
        if (column_is(column, guide->choices.list[r].left)) chosen.list[chosen.count++] = guide->choices.list[r];
    json_object_foreach(controls, name, has_class) {
        const struct slice value = slice_of_text(name);
        if (chosen.count > 0 ? choices_admit(&chosen, &column, &value, 1) : json_is_true(has_class))
            MUST(json_object_set(kept, name, has_class));
    }
    if (json_object_size(kept) > 0) MUST(json_object_clear(controls));
    MUST(json_object_update(controls, kept));
    json_decref(kept);
}

/* Reviews have no documented order, so the last decides only if the last action was no review. */
static enum work_state studio_state(struct judged_file *judged, const json_t *annotation) {
    const json_t *reviews = json_object_get(annotation, "reviews");
    if (annotation == NULL) return WORK_OPEN;
    if (json_is_true(json_object_get(annotation, "was_cancelled"))) return WORK_SKIPPED;
    const struct slice action = slice_of_text(judged_text(judged, json_object_get(annotation, "last_action")));
    if (scan_is(action, "accepted fixed_and_accepted")) return WORK_DONE;
    return json_is_false(json_object_get(json_array_get(reviews, json_array_size(reviews) - 1), "accepted")) ||
                   scan_is(action, "rejected")
               ? WORK_REJECTED
               : WORK_DONE;
}

/* An annotation that is marked as the ground truth is the known answer, and nobody's vote. */
static enum status studio_emit(struct judged_file *judged, const json_t *task, const json_t *annotation,
                               const char *control, bool has_controls) {
    struct named_row *record = &judged->record;
    const json_t *results = json_object_get(annotation, "result"), *by = json_object_get(annotation, "completed_by");
    const char *choice = "";
    for (size_t i = 0; i < json_array_size(results); i++) {
        const json_t *result = json_array_get(results, i);
        if (studio_choice(result) != NULL &&
            strcmp(judged_text(judged, json_object_get(result, "from_name")), control) == 0)
            choice = judged_text(judged, studio_choice(result));
    }
    record->state = studio_state(judged, annotation);
    if (record->state == WORK_SKIPPED) choice = "cancelled";
    if (json_is_object(by)) by = json_object_get(by, json_object_get(by, "email") != NULL ? "email" : "id");
    bool is_truth = json_is_true(json_object_get(annotation, "ground_truth"));
    if (is_truth && judged->reader.answers == NULL) record->state = WORK_OPEN;
    /* The rows of a sample keep their subjects. */
    const json_t *drawn = judged_get(task, "data", "draw") != NULL ? judged_get(task, "data", "subject") : NULL;
    named_row_add_text(record, "id", judged_text(judged, json_object_get(task, "id")),
                       drawn != NULL ? COLUMN_IGNORE : COLUMN_SUBJECT);
    if (drawn != NULL) named_row_add_text(record, "subject", judged_text(judged, drawn), COLUMN_SUBJECT);
    named_row_add_text(record, "from_name", control, has_controls ? COLUMN_SUBJECT : COLUMN_IGNORE);
    named_row_add_text(record, "completed_by", judged_text(judged, by), COLUMN_SOURCE);
    named_row_add_text(record, "choices", record->state == WORK_OPEN ? LOGS_PENDING : choice, COLUMN_VOTE);
    if (is_truth) named_row_add_text(record, "ground_truth", choice, COLUMN_TRUTH);
    judged_add_data(judged, "meta", json_object_get(task, "meta"));
    judged_add_data(judged, "data", json_object_get(task, "data"));
    return judged_emit(judged);
}

static enum status studio_read_task(struct judged_file *judged, const json_t *task, json_t *controls) {
    const json_t *annotations = json_object_get(task, "annotations");
    for (size_t i = 0; i < num_max_u64(json_array_size(annotations), 1); i++)
        for (void *at = json_object_iter(controls); at != NULL; at = json_object_iter_next(controls, at))
            TRY(studio_emit(judged, task, json_array_get(annotations, i), json_object_iter_key(at),
                            json_object_size(controls) > 1));
    return STATUS_OK;
}

static enum status studio_read(struct judged_file *judged, const json_t *tasks) {
    enum { CONTROLS_MAX = 32 };
    const struct logs_answers *answers = judged->reader.answers;
    json_t *controls = studio_find_controls(tasks, answers);
    enum status status = STATUS_OK;
    if (answers != NULL && !answers->names_controls) studio_narrow_controls(controls, answers->guide);
    if (answers != NULL && !answers->is_pinned && json_object_size(controls) > 1 &&
        judged_get(json_array_get(tasks, 0), "data", "draw") != NULL) {
        status = blame_line(judged->reader.blame, 0, STATUS_CONFLICT,
                            "several controls may hold the answers to this sample; choose one, as with ");
        advice_only(judged->reader.blame, (struct column){slice_of_text("from_name"), 0},
                    slice_of_text(json_object_iter_key(json_object_iter(controls))));
    }
    judged->record.form = "Label Studio";
    if (json_object_size(controls) == 0 || json_object_size(controls) > CONTROLS_MAX)
        status = blame_line(
            judged->reader.blame, 0, STATUS_MISSING,
            "this export of Label Studio has annotations for %zu controls of the kind Choices or Pairwise; votes need 1 to %d",
            json_object_size(controls), CONTROLS_MAX);
    for (size_t i = 0; i < json_array_size(tasks) && status == STATUS_OK; i++)
        status = studio_read_task(judged, json_array_get(tasks, i), controls);
    json_decref(controls);
    return status;
}

/* The file. */

/* Python writes NaN and Infinity, which become empty texts of the same length. */
static void judged_mend(char *text, size_t bytes) {
    bool is_quoted = false;
    for (size_t i = 0; i < bytes; i++) {
        struct slice rest = slice_of(text + i, bytes - i);
        if (is_quoted || text[i] == '"') {
            is_quoted ^= text[i] == '"';
            i += text[i] == '\\';
        } else if (scan_begins(rest, "NI-") &&
                   (scan_prefix(&rest, "NaN") || scan_prefix(&rest, "Infinity") || scan_prefix(&rest, "-Infinity"))) {
            memset(text + i, ' ', bytes - i - rest.bytes);
            text[i] = text[i + 1] = '"';
            i++;
        }
    }
}

/* All documents in the text; NULL if it is no JSON, which the general reader will explain. */
static json_t *judged_load(struct slice text) {
    char *copy = malloc(text.bytes + 1);
    CHECK(copy != NULL);
    json_t *all = json_array();
    judged_mend(memcpy(copy, text.data, text.bytes), text.bytes);
    for (size_t at = 0; all != NULL && scan_trim(slice_of(copy + at, text.bytes - at)).bytes > 0;) {
        json_error_t error;
        json_t *json = json_loadb(copy + at, text.bytes - at, JSON_DISABLE_EOF_CHECK | JSON_ALLOW_NUL, &error);
        at += (size_t)error.position;
        if (json_array_append_new(all, json) == 0) continue;
        json_decref(all);
        all = NULL;
    }
    free(copy);
    return all;
}

static bool judged_has(struct slice text, const char *key) {
    return memmem(text.data, text.bytes, key, strlen(key)) != NULL;
}

static bool promptfoo_is_it(const json_t *rows) {
    const json_t *first = json_array_get(rows, 0);
    return json_is_boolean(json_object_get(first, "success")) &&
           (json_object_get(first, "gradingResult") != NULL || json_object_get(first, "testIdx") != NULL ||
            json_is_object(json_object_get(first, "vars")));
}

static enum status judged_read(struct judged_file *judged, const json_t *all) {
    const json_t *root = json_array_size(all) == 1 ? json_array_get(all, 0) : all;
    const json_t *results = json_object_get(root, "results");
    const json_t *const places[] = {json_object_get(results, "results"), results, root, all};
    for (size_t i = 0; i < sizeof places / sizeof places[0]; i++)
        if (promptfoo_is_it(places[i])) return promptfoo_read(judged, places[i]);
    if (json_is_string(judged_get(root, "eval", "task"))) return inspect_read(judged, root);
    const json_t *tasks = json_is_array(root) ? root : all, *first = json_array_get(tasks, 0);
    if (json_is_array(json_object_get(first, "annotations")) && json_is_object(json_object_get(first, "data")))
        return studio_read(judged, tasks);
    return STATUS_NOT_FOUND;
}

enum status logs_read_judged(struct slice text, struct logs_reader reader) {
    bool may_be = text.bytes > 0 && (judged_has(text, "\"success\"") || judged_has(text, "\"eval\"") ||
                                     judged_has(text, "\"annotations\""));
    json_t *all = may_be ? judged_load(text) : NULL;
    if (all == NULL) return STATUS_NOT_FOUND;
    struct judged_file *judged = calloc(1, sizeof *judged);
    CHECK(judged != NULL);
    judged->reader = reader;
    judged->texts = json_array();
    enum status status = judged_read(judged, all);
    json_decref(judged->texts);
    json_decref(all);
    free(judged);
    return status;
}
