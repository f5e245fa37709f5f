#include "reader/layout/label_list.h"

#include "base/check.h"
#include "base/num.h"
#include "reader/layout/layout_json.h"
#include "text/scan.h"

/* A file of 256 judges may have 32 classes in several spellings each. */
enum { LABEL_LIST_MAX = 1 << 15, LABEL_LIST_TEXT_BYTES = 1024 };

/* The column's number, or 0 and its name; a NUL; and the label. */
struct label_key {
    uint8_t room[sizeof(uint32_t) + 2 * LABEL_LIST_TEXT_BYTES + 1];
    size_t bytes, label_at;
};

static void label_key_of(struct column column, struct slice label, struct label_key *ret_key) {
    struct writer writer = writer_of(ret_key->room, sizeof ret_key->room);
    writer_put(&writer, &column.number, sizeof column.number);
    if (column.number == 0)
        writer_put(&writer, column.name.data, num_min_size(column.name.bytes, LABEL_LIST_TEXT_BYTES));
    writer_put_u8(&writer, 0);
    ret_key->label_at = writer.bytes;
    writer_put(&writer, label.data, num_min_size(label.bytes, LABEL_LIST_TEXT_BYTES));
    ret_key->bytes = writer.bytes;
}

bool label_list_wants(const struct label_list *list, struct column column, struct slice label) {
    struct label_key key;
    if (label.bytes == 0 || label.bytes > LABEL_LIST_TEXT_BYTES || list->listed.count >= LABEL_LIST_MAX) return false;
    label_key_of(column, label, &key);
    return dictionary_find(&list->listed, slice_of(key.room, key.bytes)) == NULL;
}

void label_list_add(struct label_list *list, struct column column, struct slice label, uint32_t class) {
    struct label_key key;
    struct dictionary_entry *entry;
    label_key_of(column, label, &key);
    const struct slice text = slice_of(key.room, key.bytes);
    dictionary_enter(&list->listed, &text, 1, &entry);
    entry->value = class;
}

/* No label is empty, so that one can stand for the column itself. */
void label_list_doubt(struct label_list *list, struct column column) {
    label_list_add(list, column, slice_of_text(""), LABEL_LIST_UNKNOWN);
}

/* A column that calls its classes by their names will do so with those that it has not had yet. */
static void label_list_complete(json_t *labels, const json_t *classes) {
    const char *label;
    json_t *class;
    size_t h;
    json_object_foreach(labels, label, class) {
        if (json_is_string(class) && strcmp(label, json_string_value(class)) != 0 &&
            strcmp(json_string_value(class), LABEL_LIST_OPEN) != 0)
            return;
    }
    json_t *all = json_object();
    json_array_foreach(classes, h, class) MUST(json_object_set(all, json_string_value(class), class));
    MUST(json_object_update(all, labels));
    MUST(json_object_clear(labels));
    MUST(json_object_update(labels, all));
    json_decref(all);
}

static void label_list_write_column(const struct label_list *list, const json_t *classes, bool is_draft,
                                    struct column column, json_t *described) {
    enum { UNKNOWN_MAX = 32 }; /* more are no labels, and would only make the draft long */
    struct label_key key;
    json_t *labels = json_object();
    uint32_t unknown = 0;
    label_key_of(column, slice_of_text(""), &key);
    for (const struct dictionary_entry *entry = NULL; (entry = dictionary_next(&list->listed, entry)) != NULL;) {
        if (entry->bytes < key.bytes || memcmp(entry->text, key.room, key.bytes) != 0 ||
            (entry->value == LABEL_LIST_UNKNOWN && (!is_draft || unknown++ >= UNKNOWN_MAX)))
            continue;
        json_t *label = layouts_text(slice_of(entry->text + key.label_at, entry->bytes - key.label_at));
        json_t *class = entry->value == LABEL_LIST_UNKNOWN ? json_string(LABEL_LIST_OPEN)
                        : entry->value == PLAIN_NO_VOTE    ? json_null()
                                                           : json_incref(json_array_get(classes, entry->value));
        const bool is_role = entry->bytes == key.bytes;
        MUST(json_object_set_new(is_role ? described : labels, is_role ? "role" : json_string_value(label), class));
        json_decref(label);
    }
    if (json_object_size(labels) > 0 || (scan_is(layout_text(described, "role"), "vote truth") &&
                                         json_object_get(described, "is_probability") == NULL)) {
        label_list_complete(labels, classes);
        MUST(json_object_set(described, "labels", labels));
    }
    json_decref(labels);
}

void label_list_write(const struct label_list *list, const json_t *classes, bool is_draft, json_t *layout) {
    const bool is_table = json_object_get(layout, "separator") != NULL;
    json_t *column;
    size_t i;
    json_array_foreach(json_object_get(layout, "columns"), i, column) {
        label_list_write_column(list, classes, is_draft,
                                (struct column){layout_text(column, "name"), is_table ? (uint32_t)i + 1 : 0}, column);
    }
}

void label_list_free(struct label_list *list) {
    dictionary_free(&list->listed);
    dictionary_free(&list->inexact);
}

const json_t *label_list_find(const json_t *labels, struct slice label) {
    char key[LABEL_LIST_TEXT_BYTES + 1];
    if (label.bytes == 0 || label.bytes > LABEL_LIST_TEXT_BYTES) return NULL;
    memcpy(key, label.data, label.bytes);
    key[label.bytes] = '\0';
    const json_t *class = strlen(key) == label.bytes ? json_object_get(labels, key) : NULL;
    if (class != NULL) return class;
    json_t *text = layouts_text(label);
    class = json_object_get(labels, json_string_value(text));
    json_decref(text);
    return class;
}
