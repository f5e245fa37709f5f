#include "cmd/try/labels.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/check.h"
#include "base/num.h"
#include "cmd/import/engine.h"
#include "cmd/options.h"
#include "cmd/terminal/screen.h"
#include "reader/table/sheet.h"
#include "text/plain.h"

enum { LABEL_MAX = 1000000, SHOWN_BYTES = 80 };

enum labels_column { TASK, WORKER, LABEL, COLUMNS };

/* Column names used by published data sets. One file may hold both the answers and the truth. */
static const struct sheet_column truth_columns[COLUMNS] = {
    [TASK] = {{"task", "question", "item", "example", "object", "task_id", "item_id", "orig_id", "id"}},
    [WORKER] = {{"worker"}},
    [LABEL] = {{"truth", "gold", "label", "answer", "class", "category", "value"}},
};
static const struct sheet_column columns[COLUMNS] = {
    [TASK] = {{"task", "question", "item", "example", "object", "task_id", "item_id", "orig_id", "id"}},
    [WORKER] = {{"worker", "annotator", "performer", "labeler", "rater", "worker_id", "annotator_id",
                 "amt_worker_ids", "!amt_worker_ids"}},
    [LABEL] = {{"label", "answer", "response", "class", "category", "value"}},
};

/* A file being read, and where. */
struct labels_table {
    const struct invocation *invocation;
    const char *path;
    char *text;
    struct sheet sheet;
    struct sheet_row row;
};

/* A task of the truth. */
struct task {
    struct slice name;
    struct slice label;
    uint64_t line;
    uint32_t place; /* in the file: tasks are judged in its order */
    uint32_t index; /* among those that somebody answered */
    bool is_answered;
};

struct answer {
    uint32_t place; /* of the task */
    uint16_t worker;
    uint64_t line;
    struct slice label;
};

struct reading {
    struct labels_table labels;
    struct labels_table truth;
    struct task *tasks; /* by name, once sorted */
    uint32_t tasks_count;
    struct answer *answers;
    uint64_t answers_count;
    uint32_t without_truth; /* answers */
    struct slice workers[MEMBERS_MAX];
    uint32_t workers_count;
    bool is_text; /* labels are words rather than consecutive integers */
    struct slice names[HYPOTHESES_MAX];
    uint32_t names_count;
    uint32_t names_true; /* how many are the true label of some task */
    uint64_t lowest;     /* label, when they are numbers */
    uint64_t highest;
};

static int labels_refuse(const struct labels_table *table, enum status status, const char *what) {
    return command_refuse(table->invocation, status_name(status), "%s:%" PRIu64 ": %s", table->path, table->row.line,
                          what);
}

/* Quotes the offending field, sanitised and truncated. */
static int refuse_field(const struct labels_table *table, enum status status, const char *before, struct slice field,
                        const char *after) {
    char shown[SHOWN_BYTES + 1];
    size_t bytes = num_min_size(field.bytes, SHOWN_BYTES);
    if (bytes > 0) memcpy(shown, field.data, bytes);
    shown[bytes] = '\0';
    screen_clean(shown);
    return command_refuse(table->invocation, status_name(status), "%s:%" PRIu64 ": %s \"%s\" %s", table->path,
                          table->row.line, before, shown, after);
}

/* Tables. */

static int refuse_sheet(const struct labels_table *table, enum status status, const struct blame *blame) {
    return command_refuse(table->invocation, status_name(status), "%s:%" PRIu64 ": %s", table->path, blame->line,
                          blame->text);
}

/* Opens a file whose header has at least the columns in `needed`. */
static int labels_open_table(struct labels_table *table, const struct sheet_column *names,
                             const bool needed[COLUMNS]) {
    struct blame blame;
    struct input input;
    size_t bytes;
    int code = engine_load(table->invocation, table->path, &input);
    if (code != COMMAND_DONE) return code;
    table->text = plain_composed(slice_of(input.text, input.bytes), &bytes);
    free(input.text);
    enum status status = sheet_open(table->text, bytes, names, COLUMNS, &table->sheet, &blame);
    if (status != STATUS_OK) return refuse_sheet(table, status, &blame);
    table->row.line = table->sheet.line;
    for (unsigned i = 0; i < COLUMNS; i++)
        if (needed[i] && !table->sheet.has[i])
            return refuse_field(table, STATUS_MISSING, "the header has no column", slice_of_text(names[i].names[0]),
                                "");
    return COMMAND_DONE;
}

/* The next row; `ret_more` is false at the end. */
static int labels_next_row(struct labels_table *table, bool *ret_more) {
    struct blame blame;
    enum status status = sheet_next(&table->sheet, &table->row, &blame);
    *ret_more = status == STATUS_OK;
    return status == STATUS_OK || status == STATUS_NOT_FOUND ? COMMAND_DONE : refuse_sheet(table, status, &blame);
}

static int labels_take_name(const struct labels_table *table, enum labels_column column, const char *what,
                            struct slice *ret_name) {
    *ret_name = table->row.fields[column];
    if (ret_name->bytes >= 1 && ret_name->bytes <= LABELS_NAME_BYTES_MAX) return COMMAND_DONE;
    return refuse_field(table, STATUS_BAD_VALUE, what, *ret_name, "must have 1 to 64 characters");
}

static bool labels_read_number(struct slice name, uint64_t *ret_label) {
    char text[24];
    if (name.bytes == 0 || name.bytes >= sizeof text) return false;
    memcpy(text, name.data, name.bytes);
    text[name.bytes] = '\0';
    return strlen(text) == name.bytes && options_number(text, 0, LABEL_MAX, ret_label) == STATUS_OK;
}

/* The truth. */

static int by_name(const void *a, const void *b) {
    struct slice x = ((const struct task *)a)->name;
    struct slice y = ((const struct task *)b)->name;
    int order = memcmp(x.data, y.data, num_min_size(x.bytes, y.bytes));
    return order != 0 ? order : (x.bytes > y.bytes) - (x.bytes < y.bytes);
}

static int by_place(const void *a, const void *b) {
    uint32_t x = ((const struct task *)a)->place;
    uint32_t y = ((const struct task *)b)->place;
    return (x > y) - (x < y);
}

static int add_task(struct reading *reading, uint32_t *room) {
    struct labels_table *truth = &reading->truth;
    struct task task = {.line = truth->row.line, .place = reading->tasks_count};
    uint64_t number = 0;
    int code = labels_take_name(truth, TASK, "the task", &task.name);
    if (code == COMMAND_DONE && truth->row.fields[LABEL].bytes == 0) return COMMAND_DONE; /* nobody knows */
    if (code == COMMAND_DONE) code = labels_take_name(truth, LABEL, "the label", &task.label);
    if (code != COMMAND_DONE) return code;
    if (reading->tasks_count == LABELS_TASKS_MAX)
        return labels_refuse(truth, STATUS_TOO_MANY, "more than 524288 tasks");
    if (reading->tasks_count == *room) {
        *room = 2 * *room + 256;
        reading->tasks = realloc(reading->tasks, *room * sizeof task);
        CHECK(reading->tasks != NULL);
    }
    if (!labels_read_number(task.label, &number)) reading->is_text = true;
    if (reading->tasks_count == 0) reading->lowest = reading->highest = number;
    reading->lowest = num_min_u64(reading->lowest, number);
    reading->highest = num_max_u64(reading->highest, number);
    reading->tasks[reading->tasks_count++] = task;
    return COMMAND_DONE;
}

static int refuse_labels(const struct reading *reading) {
    if (reading->is_text)
        return command_refuse(reading->truth.invocation, status_name(STATUS_BAD_VALUE),
                              "%s: %" PRIu32 " labels; 2 to 64 labels are needed", reading->truth.path,
                              reading->names_count);
    return command_refuse(reading->truth.invocation, status_name(STATUS_BAD_VALUE),
                          "%s: labels from %" PRIu64 " to %" PRIu64 " in %" PRIu32
                          " tasks; 2 to 64 labels are needed, without gaps",
                          reading->truth.path, reading->lowest, reading->highest, reading->tasks_count);
}

/* The truth may be repeated with every answer. */
static int drop_repeated_tasks(struct reading *reading) {
    struct labels_table *truth = &reading->truth;
    uint32_t kept = 1;
    qsort(reading->tasks, reading->tasks_count, sizeof *reading->tasks, by_name);
    for (uint32_t i = 1; i < reading->tasks_count; i++) {
        const struct task *task = &reading->tasks[i];
        const struct task *last = &reading->tasks[kept - 1];
        if (!slice_equal(task->name, last->name)) {
            reading->tasks[kept++] = *task;
        } else if (!slice_equal(task->label, last->label)) {
            truth->row.line = num_max_u64(task->line, last->line);
            return refuse_field(truth, STATUS_DUPLICATE, "the truth of task", task->name, "is given twice");
        }
    }
    reading->tasks_count = kept;
    qsort(reading->tasks, kept, sizeof *reading->tasks, by_place);
    for (uint32_t i = 0; i < kept; i++) reading->tasks[i].place = i;
    qsort(reading->tasks, kept, sizeof *reading->tasks, by_name);
    return COMMAND_DONE;
}

static int check_truth(struct reading *reading) {
    if (reading->tasks_count == 0) return refuse_labels(reading);
    int code = drop_repeated_tasks(reading);
    uint64_t labels = reading->highest - reading->lowest + 1;
    if (code != COMMAND_DONE || reading->is_text || (labels >= HYPOTHESES_MIN && labels <= HYPOTHESES_MAX))
        return code;
    return refuse_labels(reading);
}

static int read_truth(struct reading *reading) {
    uint32_t room = 0;
    bool more;
    int code =
        labels_open_table(&reading->truth, truth_columns, (const bool[COLUMNS]){[TASK] = true, [LABEL] = true});
    while (code == COMMAND_DONE) {
        code = labels_next_row(&reading->truth, &more);
        if (code != COMMAND_DONE || !more) break;
        code = add_task(reading, &room);
    }
    return code != COMMAND_DONE ? code : check_truth(reading);
}

/* The labels. */

static int find_worker(struct reading *reading, struct slice name, uint16_t *ret_worker) {
    uint32_t w = 0;
    while (w < reading->workers_count && !slice_equal(reading->workers[w], name)) w++;
    if (w == MEMBERS_MAX)
        return refuse_field(&reading->labels, STATUS_TOO_MANY, "worker", name,
                            "is the 257th, but a group has at most 256 members");
    if (w == reading->workers_count) reading->workers[reading->workers_count++] = name;
    *ret_worker = (uint16_t)w;
    return COMMAND_DONE;
}

/* Answers to tasks without a known truth can't be scored. */
static int labels_add_answer(struct reading *reading, uint64_t *room) {
    struct labels_table *labels = &reading->labels;
    struct task wanted = {0};
    struct slice worker = {0};
    struct answer answer = {.line = labels->row.line};
    uint64_t number = 0;
    int code = labels_take_name(labels, TASK, "the task", &wanted.name);
    if (code == COMMAND_DONE) code = labels_take_name(labels, WORKER, "the worker", &worker);
    if (code == COMMAND_DONE) code = labels_take_name(labels, LABEL, "the label", &answer.label);
    if (code != COMMAND_DONE) return code;
    struct task *task = bsearch(&wanted, reading->tasks, reading->tasks_count, sizeof wanted, by_name);
    if (task == NULL) {
        reading->without_truth++;
        return COMMAND_DONE;
    }
    if (!reading->is_text && !labels_read_number(answer.label, &number))
        return refuse_field(labels, STATUS_NOT_A_NUMBER, "the label", answer.label,
                            "is not a whole number up to 1000000");
    if (!reading->is_text && (number < reading->lowest || number > reading->highest))
        return refuse_field(labels, STATUS_BAD_VALUE, "the label", answer.label,
                            "is outside the range in the truth file");
    task->is_answered = true;
    answer.place = task->place;
    if (reading->answers_count == *room) {
        *room = 2 * *room + 4096;
        reading->answers = realloc(reading->answers, *room * sizeof answer);
        CHECK(reading->answers != NULL);
    }
    code = find_worker(reading, worker, &answer.worker);
    reading->answers[reading->answers_count++] = answer;
    return code;
}

static int read_answers(struct reading *reading) {
    uint64_t room = 0;
    bool more;
    int code = labels_open_table(&reading->labels, columns, (const bool[COLUMNS]){true, true, true});
    while (code == COMMAND_DONE) {
        code = labels_next_row(&reading->labels, &more);
        if (code != COMMAND_DONE || !more) break;
        code = labels_add_answer(reading, &room);
    }
    if (code != COMMAND_DONE || reading->workers_count >= MEMBERS_MIN) return code;
    return command_refuse(reading->truth.invocation, status_name(STATUS_BAD_VALUE),
                          "%s: %" PRIu32 " workers; a group needs at least 4", reading->labels.path,
                          reading->workers_count);
}

/* Numbers for labels. */

/* Ignores letter case and a trailing full stop. */
static bool is_same_label(struct slice a, struct slice b) {
    if (a.bytes > 1 && a.data[a.bytes - 1] == '.') a.bytes--;
    if (b.bytes > 1 && b.data[b.bytes - 1] == '.') b.bytes--;
    return a.bytes == b.bytes && strncasecmp((const char *)a.data, (const char *)b.data, a.bytes) == 0;
}

/* False when there are more than 64 words. */
static bool labels_add_name(struct reading *reading, struct slice label) {
    for (uint32_t i = 0; i < reading->names_count; i++)
        if (is_same_label(reading->names[i], label)) return true;
    if (reading->names_count == HYPOTHESES_MAX) return false;
    reading->names[reading->names_count++] = label;
    return true;
}

/* Words are numbered in order of appearance, starting with the truth file. */
static int name_labels(struct reading *reading) {
    bool fits = true;
    if (!reading->is_text) return COMMAND_DONE;
    for (uint32_t i = 0; i < reading->tasks_count && fits; i++)
        if (reading->tasks[i].is_answered) fits = labels_add_name(reading, reading->tasks[i].label);
    reading->names_true = reading->names_count;
    for (uint64_t i = 0; i < reading->answers_count && fits; i++)
        fits = labels_add_name(reading, reading->answers[i].label);
    return fits && reading->names_count >= HYPOTHESES_MIN ? COMMAND_DONE : refuse_labels(reading);
}

static uint8_t labels_number_of(const struct reading *reading, struct slice label) {
    uint64_t number = 0;
    if (!reading->is_text) {
        bool is_number = labels_read_number(label, &number);
        CHECK(is_number);
        return (uint8_t)(number - reading->lowest);
    }
    while (!is_same_label(reading->names[number], label)) number++;
    return (uint8_t)number;
}

/* Together. */

/* Tasks in the order of the truth, without those that nobody answered. */
static uint32_t place_tasks(struct reading *reading) {
    uint32_t count = 0;
    qsort(reading->tasks, reading->tasks_count, sizeof *reading->tasks, by_place);
    for (uint32_t i = 0; i < reading->tasks_count; i++)
        if (reading->tasks[i].is_answered) reading->tasks[i].index = count++;
    return count;
}

static int labels_fill(struct reading *reading, struct labels *ret_labels) {
    uint32_t people = reading->workers_count;
    uint32_t tasks = place_tasks(reading);
    size_t bytes = (size_t)tasks * people;
    struct labels labels = {
        .answers = reading->answers_count, .answer = malloc(bytes + 1), .truth = malloc(tasks + 1)};
    CHECK(labels.answer != NULL && labels.truth != NULL);
    memset(labels.answer, CROWD_SILENT, bytes);
    for (uint32_t i = 0; i < reading->tasks_count; i++)
        if (reading->tasks[i].is_answered)
            labels.truth[reading->tasks[i].index] = labels_number_of(reading, reading->tasks[i].label);
    for (uint64_t i = 0; i < reading->answers_count; i++) {
        const struct answer *answer = &reading->answers[i];
        uint8_t *place = &labels.answer[(size_t)reading->tasks[answer->place].index * people + answer->worker];
        if (*place != CROWD_SILENT) {
            reading->labels.row.line = answer->line;
            labels_free(&labels);
            return refuse_field(&reading->labels, STATUS_DUPLICATE, "worker", reading->workers[answer->worker],
                                "answered this task already");
        }
        *place = labels_number_of(reading, answer->label);
    }
    labels.crowd = (struct crowd){.people = people,
                                  .tasks = tasks,
                                  .labels = reading->is_text ? reading->names_count
                                                             : (uint32_t)(reading->highest - reading->lowest + 1),
                                  .answer = labels.answer,
                                  .truth = labels.truth};
    *ret_labels = labels;
    return COMMAND_DONE;
}

/* Reports what was left out, so that a partial result isn't mistaken for a full one. */
static void say_left_out(const struct reading *reading, const struct labels *labels) {
    const struct invocation *invocation = reading->truth.invocation;
    if (invocation->json) return;
    if (reading->without_truth > 0)
        (void)fprintf(stderr, "credimus %s: left out: %" PRIu32 " answers to tasks that are not in the truth file\n",
                      invocation->command->name, reading->without_truth);
    for (uint32_t i = reading->names_true; i < reading->names_count; i++) {
        char shown[SHOWN_BYTES + 1];
        (void)snprintf(shown, sizeof shown, "%.*s", (int)reading->names[i].bytes,
                       (const char *)reading->names[i].data);
        screen_clean(shown);
        (void)fprintf(stderr, "credimus %s: a label that is never the truth: %s\n", invocation->command->name, shown);
    }
    if (labels->crowd.tasks < reading->tasks_count)
        (void)fprintf(stderr, "credimus %s: left out: %" PRIu32 " tasks that nobody answered\n",
                      invocation->command->name, reading->tasks_count - labels->crowd.tasks);
}

int labels_read(const struct invocation *invocation, const char *labels_path, const char *truth_path,
                struct labels *ret_labels) {
    struct reading *reading = calloc(1, sizeof *reading);
    CHECK(reading != NULL);
    reading->labels = (struct labels_table){.invocation = invocation, .path = labels_path};
    reading->truth = (struct labels_table){.invocation = invocation, .path = truth_path};
    int code = read_truth(reading);
    if (code == COMMAND_DONE) code = read_answers(reading);
    if (code == COMMAND_DONE) code = name_labels(reading);
    if (code == COMMAND_DONE) code = labels_fill(reading, ret_labels);
    if (code == COMMAND_DONE) say_left_out(reading, ret_labels);
    free(reading->labels.text);
    free(reading->truth.text);
    free(reading->tasks);
    free(reading->answers);
    free(reading);
    return code;
}

void labels_free(struct labels *labels) {
    free(labels->answer);
    free(labels->truth);
}
