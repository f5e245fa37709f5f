/* JSON as rows (reader/table/records.h). One top-level value at a time is held as a tree, in preorder. */
#include "reader/table/records.h"

#include <stdlib.h>

#include "base/check.h"
#include "reader/field/meaning.h"
#include "text/scan.h"
#include "text/words.h"

enum {
    RECORDS_NODES_MAX = 1 << 24,
    RECORDS_PATH_BYTES = 256,
    /* Only markings and the like may take the last places of a row. */
    RECORDS_PLAIN_FIELDS_MAX = CSV_FIELDS_MAX - 32,
    RECORDS_BESIDE_NODES_MAX = 256,
};
/* Rows repeat what is around them, so a small file could make them endless. */
#define RECORDS_WORK_MAX (UINT64_C(4) * TOKENS_BYTES_MAX)

struct records_text {
    uint32_t at, bytes;
};

struct records_node {
    enum token token;
    uint32_t end; /* the first node that is not within it */
    uint32_t line;
    struct records_text key, value;
};

struct records_buffer {
    uint8_t *data;
    size_t bytes, capacity;
};

struct records {
    struct tokens tokens;
    struct records_buffer nodes, texts;
    struct slice anchor;
    records_visit *visit;
    void *context;
    uint64_t work;
    uint32_t count;
    char names[CSV_FIELDS_MAX][RECORDS_PATH_BYTES];
    struct records_buffer values[CSV_FIELDS_MAX];
    struct named_row record;
};

static void records_append(struct records_buffer *buffer, const void *data, size_t bytes) {
    if (buffer->data == NULL || buffer->bytes + bytes > buffer->capacity) {
        buffer->capacity = 2 * (buffer->bytes + bytes) + 64;
        buffer->data = realloc(buffer->data, buffer->capacity);
        CHECK(buffer->data != NULL);
    }
    if (bytes > 0) memcpy(buffer->data + buffer->bytes, data, bytes);
    buffer->bytes += bytes;
}

void named_row_add(struct named_row *record, struct slice name, struct slice value, enum column_role role) {
    if (record->count == CSV_FIELDS_MAX) return;
    uint32_t at = record->count++;
    record->columns[at] = (struct column){name, 0};
    record->names[at] = name;
    record->values[at] = value;
    record->roles[at] = role;
}

/* The tree. */

static struct records_node *records_node(const struct records *records, uint32_t index) {
    return (struct records_node *)(void *)records->nodes.data + index;
}

static struct slice records_text(const struct records *records, struct records_text text) {
    return slice_of(records->texts.data + text.at, text.bytes);
}

static struct records_text records_keep(struct records *records, struct slice text) {
    struct records_text kept = {(uint32_t)records->texts.bytes, (uint32_t)text.bytes};
    records_append(&records->texts, text.data, text.bytes);
    return kept;
}

/* Reads the value that begins with `token`. */
static enum status records_take_tree(struct records *records, enum token token) {
    struct tokens *tokens = &records->tokens;
    struct records_text key = {0};
    uint32_t open[TOKENS_DEPTH_MAX + 1], depth = 0, count = 0;
    records->nodes.bytes = records->texts.bytes = 0;
    for (;;) {
        if (token == TOKEN_KEY) {
            key = records_keep(records, tokens_text(tokens));
        } else if (token == TOKEN_OBJECT_END || token == TOKEN_ARRAY_END) {
            CHECK(depth > 0);
            records_node(records, open[--depth])->end = count;
        } else {
            if (count == RECORDS_NODES_MAX)
                return tokens_blame(tokens, STATUS_TOO_MANY, "too many values; split the file");
            struct slice text = slice_of_text(token == TOKEN_TRUE ? "true" : token == TOKEN_FALSE ? "false" : "");
            if (token == TOKEN_TEXT || token == TOKEN_NUMBER) text = tokens_text(tokens);
            struct records_node node = {token, count + 1, (uint32_t)tokens->line, key, records_keep(records, text)};
            records_append(&records->nodes, &node, sizeof node);
            if (token == TOKEN_OBJECT || token == TOKEN_ARRAY) open[depth++] = count;
            count++;
        }
        if (depth == 0) return STATUS_OK;
        TRY(tokens_next(tokens, &token));
    }
}

/* Fields. */

/* Returns the new length. A path that is too long loses its beginning, because its end says what the field is. */
static size_t records_extend(char path[RECORDS_PATH_BYTES], size_t bytes, struct slice key) {
    if (key.bytes > RECORDS_PATH_BYTES / 2) key.bytes = RECORDS_PATH_BYTES / 2;
    if (bytes + key.bytes + 2 > RECORDS_PATH_BYTES) bytes = 0;
    if (bytes > 0) path[bytes++] = '.';
    if (key.bytes > 0) memcpy(path + bytes, key.data, key.bytes);
    path[bytes + key.bytes] = '\0';
    return bytes + key.bytes;
}

/* `from` is the first field that it may be joined with. */
static enum status records_add(struct records *records, uint32_t from, const char *name, struct slice value,
                               bool is_minor) {
    uint32_t at = from;
    while (at < records->count && strcmp(records->names[at], name) != 0) at++;
    records->work += value.bytes + 1 + (at - from);
    bool is_spare = at == records->count && at >= RECORDS_PLAIN_FIELDS_MAX &&
                    meaning_role_of(slice_of_text(name)) == COLUMN_REMARK;
    if ((is_minor || is_spare) && !marking_is_field(slice_of_text(name)) && !marking_restricts(value))
        return STATUS_OK;
    if (at == CSV_FIELDS_MAX)
        return tokens_blame(&records->tokens, STATUS_TOO_MANY, "a row has more than %d fields", CSV_FIELDS_MAX);
    if (at == records->count) {
        memcpy(records->names[records->count++], name, strlen(name) + 1);
        records->values[at].bytes = 0;
    } else {
        records_append(&records->values[at], ";", 1);
    }
    records_append(&records->values[at], value.data, value.bytes);
    return STATUS_OK;
}

struct records_place {
    uint32_t node;
    char path[RECORDS_PATH_BYTES];
};

static struct records_place records_enter(const struct records_place *around, uint32_t node, struct slice key) {
    struct records_place place = *around;
    place.node = node;
    (void)records_extend(place.path, strlen(place.path), key);
    return place;
}

// NOLINTNEXTLINE(misc-no-recursion): as deep as the JSON, which is at most TOKENS_DEPTH_MAX.
static enum status records_flatten(struct records *records, const struct records_place *place, uint32_t from,
                                   bool is_minor) {
    const struct records_node *node = records_node(records, place->node);
    if (node->token != TOKEN_OBJECT && node->token != TOKEN_ARRAY)
        return records_add(records, from, place->path, records_text(records, node->value), is_minor);
    for (uint32_t i = place->node + 1; i < node->end; i = records_node(records, i)->end) {
        struct records_place inner = *place;
        inner.node = i;
        if (node->token == TOKEN_OBJECT)
            inner = records_enter(place, i, records_text(records, records_node(records, i)->key));
        TRY(records_flatten(records, &inner, from, is_minor));
    }
    return STATUS_OK;
}

/* Rows. */

static enum status records_emit(struct records *records, uint32_t node) {
    struct named_row *record = &records->record;
    record->line = records_node(records, node)->line;
    record->count = records->count;
    const uint8_t *dot = records->anchor.bytes > 0 ? memrchr(records->anchor.data, '.', records->anchor.bytes) : NULL;
    for (uint32_t i = 0; i < records->count; i++) {
        record->columns[i] = (struct column){slice_of_text(records->names[i]), 0};
        const char *leaf = strrchr(records->names[i], '.');
        bool is_beside =
            dot != NULL && leaf != NULL &&
            column_is((struct column){slice_of(records->names[i], (size_t)(leaf - records->names[i])), 0},
                      slice_of(records->anchor.data, (size_t)(dot - records->anchor.data)));
        record->names[i] = slice_of_text(is_beside ? leaf + 1 : records->names[i]);
        record->values[i] = slice_of(records->values[i].data, records->values[i].bytes);
        records->work += record->values[i].bytes + record->columns[i].name.bytes;
    }
    if (records->work > RECORDS_WORK_MAX)
        return tokens_blame(&records->tokens, STATUS_TOO_LARGE, "too large as a table; split the file");
    return records->visit(records->context, record, &records->tokens.blame);
}

/* Whether the path is the anchor or leads to it. */
static bool records_leads(const struct records *records, const char *path, bool *ret_is_anchor) {
    struct column column = {slice_of_text(path), 0};
    *ret_is_anchor = column_is(column, records->anchor);
    for (size_t bytes = 1; bytes < records->anchor.bytes && !*ret_is_anchor; bytes++)
        if (records->anchor.data[bytes] == '.' && column_is(column, slice_of(records->anchor.data, bytes)))
            return true;
    return *ret_is_anchor;
}

static bool records_has_rows_below(const struct records *records, const struct records_place *place) {
    bool is_anchor;
    for (uint32_t i = place->node + 1; i < records_node(records, place->node)->end;
         i = records_node(records, i)->end) {
        struct records_place inner = records_enter(place, i, records_text(records, records_node(records, i)->key));
        if (records_leads(records, inner.path, &is_anchor)) return records_node(records, i)->end > i + 1;
    }
    return false;
}

/* What the entries of another list say is not about these rows, except that a marking may be. */
static bool records_is_other_list(const struct records *records, uint32_t index, bool has_rows_below) {
    const struct records_node *node = records_node(records, index);
    bool has_entries = node->token == TOKEN_ARRAY && node->end > index + 1 && node[1].token == TOKEN_OBJECT;
    return has_rows_below && (has_entries || node->end - index > RECORDS_BESIDE_NODES_MAX);
}

static enum status records_descend(struct records *records, const struct records_place *place, bool is_anchor);

/* The keys are the values, and what stands under each belongs to its row. */
static enum status records_descend_key(struct records *records, const struct records_place *place) {
    uint32_t count = records->count;
    struct records_place under = *place;
    TRY(records_add(records, count, place->path, records_text(records, records_node(records, place->node)->key),
                    false));
    if (records_node(records, place->node)->token != TOKEN_OBJECT)
        under = records_enter(place, place->node, slice_of_text("label"));
    TRY(records_flatten(records, &under, count, false));
    TRY(records_emit(records, place->node));
    records->count = count;
    return STATUS_OK;
}

/* Among the keys that a "*" stands for, a marking or a status is about all the others. Where the keys are the values, only
 * a marking's name tells it from them. */
static enum status records_add_among_keys(struct records *records, const struct records_place *place,
                                          bool are_values) {
    const uint32_t end = records_node(records, place->node)->end, from = records->count;
    for (uint32_t i = place->node + 1; i < end; i = records_node(records, i)->end) {
        const struct records_node *node = records_node(records, i);
        const struct slice key = records_text(records, node->key);
        const bool is_marking = !scan_has(key, ".") && marking_is_field(key);
        const bool is_entry = (node->token == TOKEN_OBJECT || (node->end > i + 1 && node[1].token == TOKEN_OBJECT)) &&
                              !words_are(key, "meta|metadata|info|header");
        if (!is_marking && (are_values || is_entry)) continue;
        const struct records_place inner = records_enter(place, i, key);
        TRY(records_flatten(records, &inner, from, meaning_role_of(key) == COLUMN_REMARK));
    }
    return STATUS_OK;
}

// NOLINTNEXTLINE(misc-no-recursion): as above.
static enum status records_descend_object(struct records *records, const struct records_place *place) {
    uint32_t end = records_node(records, place->node)->end, from = records->count;
    struct records_place any = records_enter(place, 0, slice_of_text("*")), next = {0};
    bool is_anchor, is_next_anchor = false;
    bool has_rows_below = records_has_rows_below(records, place);
    bool is_any = records_leads(records, any.path, &is_anchor);
    if (is_any) TRY(records_add_among_keys(records, place, is_anchor));
    for (any.node = place->node + 1; is_any && any.node < end; any.node = records_node(records, any.node)->end)
        TRY(is_anchor ? records_descend_key(records, &any) : records_descend(records, &any, false));
    for (uint32_t i = place->node + 1; !is_any && i < end; i = records_node(records, i)->end) {
        struct records_place inner = records_enter(place, i, records_text(records, records_node(records, i)->key));
        if (next.node == 0 && records_leads(records, inner.path, &is_next_anchor))
            next = inner;
        else
            TRY(records_flatten(records, &inner, from, records_is_other_list(records, i, has_rows_below)));
    }
    if (is_any) return STATUS_OK;
    return next.node != 0 ? records_descend(records, &next, is_next_anchor) : records_emit(records, place->node);
}

// NOLINTNEXTLINE(misc-no-recursion): as above.
static enum status records_descend(struct records *records, const struct records_place *place, bool is_anchor) {
    const struct records_node *node = records_node(records, place->node);
    uint32_t count = records->count;
    if (node->token == TOKEN_ARRAY) {
        struct records_place inner = *place;
        for (inner.node++; inner.node < node->end; inner.node = records_node(records, inner.node)->end) {
            records->record.outer = count;
            TRY(records_descend(records, &inner, is_anchor));
        }
    } else if (node->token == TOKEN_OBJECT && !is_anchor) {
        TRY(records_descend_object(records, place));
    } else {
        TRY(records_flatten(records, place, count, false));
        TRY(records_emit(records, place->node));
    }
    records->count = count;
    return STATUS_OK;
}

static enum status records_take_all(struct records *records) {
    static const struct records_place root = {0};
    struct tokens *tokens = &records->tokens;
    uint32_t depth = 0, deepest = 1;
    for (uint64_t count = 0;; count++) {
        enum token token;
        TRY(tokens_next(tokens, &token));
        if (token == TOKEN_END) return STATUS_OK;
        if (count == 1 && depth == 1 && token == TOKEN_ARRAY && records->anchor.bytes == 0) deepest = 2;
        if (token == TOKEN_ARRAY_END || (token == TOKEN_ARRAY && depth < deepest)) {
            depth = token == TOKEN_ARRAY ? depth + 1 : depth - 1;
            continue;
        }
        if (token != TOKEN_OBJECT && records->anchor.bytes == 0)
            return tokens_blame(tokens, STATUS_BAD_TYPE,
                                "a row must be an object, such as {\"observation\": \"a\", \"llr\": 1}");
        records->record.outer = 0;
        TRY(records_take_tree(records, token));
        TRY(records_descend(records, &root, records->anchor.bytes == 0));
    }
}

static enum status records_read_as(struct slice text, bool is_lenient, struct slice anchor, records_visit *visit,
                                   void *context, struct blame *ret_blame) {
    struct records *records = calloc(1, sizeof *records);
    CHECK(records != NULL);
    records->anchor = anchor;
    records->visit = visit;
    records->context = context;
    tokens_init(&records->tokens, text);
    records->tokens.is_sequence = true;
    records->tokens.is_lenient = is_lenient;
    enum status status = records_take_all(records);
    *ret_blame = records->tokens.blame;
    for (uint32_t i = 0; i < CSV_FIELDS_MAX; i++) free(records->values[i].data);
    free(records->nodes.data);
    free(records->texts.data);
    free(records);
    return status;
}

enum status records_read(struct slice text, struct slice anchor, records_visit *visit, void *context,
                         struct blame *ret_blame) {
    return records_read_as(text, false, anchor, visit, context, ret_blame);
}

enum status records_read_leniently(struct slice text, struct slice anchor, records_visit *visit, void *context,
                                   struct blame *ret_blame) {
    return records_read_as(text, true, anchor, visit, context, ret_blame);
}
