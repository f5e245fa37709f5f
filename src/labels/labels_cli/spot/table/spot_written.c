/* The reviews that the page's tables have had, by subject. A spreadsheet that stays open keeps a row as it was, and saves it again over the
 * page's correction. Its content then tells it from a row that was retyped (table/spot_typed.c), which the files' times can't.
 *
 * The file is {"version": 1, "labels": {SUBJECT: [CLASS, ...]}}. */
#include <stdlib.h>

#include "base/check.h"
#include "client/connection.h"
#include "conformal/lottery.h"
#include "labels_cli/spot/table/spot_table.h"

enum { WRITTEN_VERSION = 1 };

enum status spot_load_written(struct spot_table *table, bool is_resumed) {
    struct importer *importer = &table->session->run.importer;
    const char *path = is_resumed ? spot_old_file(table->session->paths.of[SPOT_FILE_WRITTEN]) : NULL;
    struct input input;
    if (path == NULL) {
        table->written = json_object();
        return STATUS_OK;
    }
    TRY(input_load(importer, path, &input));
    json_t *file = json_loadb(input.text, input.bytes, 0, NULL), *labels = json_object_get(file, "labels");
    if (reply_whole(file, "version") == WRITTEN_VERSION && json_is_object(labels))
        table->written = json_incref(labels);
    json_decref(file);
    input_free(&input);
    if (table->written != NULL) return STATUS_OK;
    return importer_fail(
        importer, STATUS_BAD_FORMAT,
        "%s is damaged. Make sure that no spreadsheet has saved old labels into the table, and delete this file",
        path);
}

/* Jansson 2.13 takes no key with a length. The caller frees it. */
static char *written_key(const struct spot_table *table, size_t row) {
    const struct slice subject = lottery_subject(&table->votes->all, row);
    char *key = strndup((const char *)subject.data, subject.bytes);
    CHECK(key != NULL);
    return key;
}

static json_t *written_labels(const struct spot_table *table, size_t row) {
    char *key = written_key(table, row);
    json_t *labels = json_object_get(table->written, key);
    free(key);
    return labels;
}

/* The size of the array if it lacks the answer. */
static size_t written_find(const struct spot_table *table, const json_t *labels, int8_t answer) {
    size_t at = 0;
    for (const char *word; at < json_array_size(labels); at++)
        if ((word = json_string_value(json_array_get(labels, at))) != NULL &&
            strcmp(word, spot_word(table->votes, answer)) == 0)
            break;
    return at;
}

bool spot_was_written(const struct spot_table *table, size_t row, int8_t answer) {
    const json_t *labels = written_labels(table, row);
    return answer != CREDIMUS_NO_ANSWER && written_find(table, labels, answer) < json_array_size(labels);
}

void spot_forget_written(const struct spot_table *table, size_t row, int8_t answer) {
    json_t *labels = written_labels(table, row);
    (void)json_array_remove(labels, written_find(table, labels, answer));
}

static void written_add(const struct spot_table *table, size_t row) {
    char *key = written_key(table, row);
    if (!json_is_array(written_labels(table, row))) MUST(json_object_set_new(table->written, key, json_array()));
    free(key);
    MUST(
        json_array_append_new(written_labels(table, row), json_string(spot_word(table->votes, table->reviews[row]))));
}

int spot_save_written(const struct spot_table *table) {
    if (table->written == NULL || table->reviews == NULL) return COMMAND_DONE;
    for (size_t row = 0; row < table->votes->all.rows; row++)
        if (table->reviews[row] != CREDIMUS_NO_ANSWER && !spot_was_written(table, row, table->reviews[row]))
            written_add(table, row);
    if (json_object_size(table->written) == 0 && spot_old_file(table->session->paths.of[SPOT_FILE_WRITTEN]) == NULL)
        return COMMAND_DONE;
    json_t *file = json_pack("{s:i, s:O}", "version", WRITTEN_VERSION, "labels", table->written);
    char *text = json_dumps(file, JSON_COMPACT);
    CHECK(text != NULL);
    const int code = spot_parent_write(SPOT_FILE_WRITTEN, slice_of_text(text), table->session->why);
    free(text);
    json_decref(file);
    return code;
}
