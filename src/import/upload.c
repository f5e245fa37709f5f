/* Files of evidence as lines of JSON (import/upload.h). */
#include "import/upload.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "base/num.h"
#include "import/evidence_row.h"

static void upload_append(struct upload *upload, const void *data, size_t bytes) {
    if (upload->bytes + bytes > upload->capacity) {
        upload->capacity = 2 * (upload->bytes + bytes) + 4096;
        upload->text = realloc(upload->text, upload->capacity);
        CHECK(upload->text != NULL);
    }
    memcpy(upload->text + upload->bytes, data, bytes);
    upload->bytes += bytes;
}

static void end_line(struct upload *upload, uint64_t line) {
    upload_append(upload, "\n", 1);
    if (upload->count == upload->lines_capacity) {
        upload->lines_capacity = 2 * upload->lines_capacity + 64;
        upload->lines = realloc(upload->lines, upload->lines_capacity * sizeof *upload->lines);
        CHECK(upload->lines != NULL);
    }
    upload->lines[upload->count++] = (struct upload_line){upload->bytes, line};
}

void upload_add(struct upload *upload, const json_t *object, uint64_t line) {
    char *text = json_dumps(object, JSON_COMPACT);
    CHECK(text != NULL);
    upload_append(upload, text, strlen(text));
    free(text);
    end_line(upload, line);
}

void upload_free(struct upload *upload) {
    free(upload->text);
    free(upload->lines);
    *upload = (struct upload){0};
}

size_t upload_begin(const struct upload *upload, size_t index) {
    return index == 0 ? 0 : upload->lines[index - 1].end;
}

size_t upload_chunk(const struct upload *upload, size_t from, size_t bytes, size_t count) {
    size_t begin = upload_begin(upload, from);
    size_t to = from + 1;
    while (to < upload->count && to - from < count && upload->lines[to].end - begin <= bytes) to++;
    return to;
}

/* JSON. */

/* The object being read. Its strings are in `store`, valid until the next object. */
struct object {
    struct tokens *tokens;
    struct upload_reading *reading;
    char *store;
    size_t used;
    size_t capacity;
    size_t from[ROW_FIELDS];
    size_t bytes[ROW_FIELDS];
    uint64_t line;
};

static void upload_keep_text(struct object *object, struct slice text) {
    if (object->used + text.bytes > object->capacity) {
        object->capacity = 2 * (object->used + text.bytes) + 1024;
        object->store = realloc(object->store, object->capacity);
        CHECK(object->store != NULL);
    }
    if (text.bytes > 0) memcpy(object->store + object->used, text.data, text.bytes);
    object->used += text.bytes;
}

/* Lists each name once, while there is room. */
static void note_further(struct upload_reading *reading, struct slice name) {
    char shown[64];
    size_t used = strlen(reading->further);
    if (name.bytes == 0) return;
    (void)snprintf(shown, sizeof shown, "%.*s", (int)num_min_size(name.bytes, 40), (const char *)name.data);
    for (const char *at = reading->further; (at = strstr(at, shown)) != NULL; at++) {
        char after = at[strlen(shown)];
        if ((at == reading->further || at[-1] == ' ') && (after == '\0' || after == ',')) return;
    }
    if (used + strlen(shown) + 3 > sizeof reading->further) return;
    (void)snprintf(reading->further + used, sizeof reading->further - used, "%s%s", used > 0 ? ", " : "", shown);
}

/* Converts a scalar to text, as in a table. */
static enum status upload_take_scalar(struct object *object, enum token token) {
    switch (token) {
    case TOKEN_TEXT:
    case TOKEN_NUMBER:
        if (object->tokens->text_cut)
            return tokens_blame(object->tokens, STATUS_TOO_LARGE, "longer than %d bytes", TOKENS_TEXT_BYTES_MAX);
        upload_keep_text(object, tokens_text(object->tokens));
        return STATUS_OK;
    case TOKEN_TRUE: upload_keep_text(object, slice_of_text("1")); return STATUS_OK;
    case TOKEN_FALSE: upload_keep_text(object, slice_of_text("0")); return STATUS_OK;
    case TOKEN_NULL: return STATUS_OK;
    default: return tokens_blame(object->tokens, STATUS_BAD_TYPE, "a string or a number was expected");
    }
}

static enum status upload_take_list(struct object *object) {
    enum token token;
    for (bool is_first = true;; is_first = false) {
        TRY(tokens_next(object->tokens, &token));
        if (token == TOKEN_ARRAY_END) return STATUS_OK;
        if (!is_first) upload_keep_text(object, slice_of_text(";"));
        TRY(upload_take_scalar(object, token));
    }
}

static enum status upload_take_field(struct object *object) {
    struct tokens *tokens = object->tokens;
    enum token token;
    unsigned field = 0;
    while (field < ROW_FIELDS && !tokens_text_is(tokens, row_columns[field].names[0])) field++;
    if (field == ROW_FIELDS) note_further(object->reading, tokens_text(tokens));
    TRY(tokens_next(tokens, &token));
    if (field == ROW_FIELDS) return tokens_skip(tokens, token);
    object->from[field] = object->used;
    TRY(field == ROW_LOGLIK && token == TOKEN_ARRAY ? upload_take_list(object) : upload_take_scalar(object, token));
    object->bytes[field] = object->used - object->from[field];
    return STATUS_OK;
}

static enum status upload_take_object(struct object *object, struct upload *upload) {
    enum token token;
    struct evidence_row row = {.line = object->tokens->line};
    object->used = 0;
    memset(object->bytes, 0, sizeof object->bytes);
    for (;;) {
        TRY(tokens_next(object->tokens, &token));
        if (token == TOKEN_OBJECT_END) break;
        TRY(upload_take_field(object));
    }
    for (unsigned i = 0; i < ROW_FIELDS; i++)
        if (object->bytes[i] > 0) row.fields[i] = slice_of(object->store + object->from[i], object->bytes[i]);
    return row_put(&row, object->reading, upload, &object->tokens->blame);
}

static enum status upload_take_documents(struct object *object, struct upload *upload) {
    enum token token;
    for (bool is_list = false;;) {
        TRY(tokens_next(object->tokens, &token));
        if (token == TOKEN_END) return STATUS_OK;
        if (token == TOKEN_OBJECT) {
            TRY(upload_take_object(object, upload));
        } else if (token == TOKEN_ARRAY && !is_list) {
            is_list = true;
        } else if (token == TOKEN_ARRAY_END) {
            is_list = false;
        } else {
            return tokens_blame(object->tokens, STATUS_BAD_TYPE,
                                "evidence must be an object such as {\"observation\": \"a\", \"llr\": 1}");
        }
    }
}

enum status upload_from_json(const char *text, size_t bytes, struct upload_reading *reading,
                             struct upload *ret_upload, struct blame *ret_blame) {
    struct slice rest = slice_of(text, bytes);
    struct object object = {.tokens = malloc(sizeof *object.tokens), .reading = reading};
    CHECK(object.tokens != NULL);
    *ret_upload = (struct upload){0};
    tokens_init(object.tokens, source_of_slice(&rest));
    object.tokens->is_sequence = true;
    enum status status = upload_take_documents(&object, ret_upload);
    *ret_blame = object.tokens->blame;
    free(object.store);
    free(object.tokens);
    return status;
}

/* Tables. */

static const char *const values[] = {"llr", "loglik", "probability", "vote"};

static enum status check_columns(const struct sheet *sheet, struct blame *ret_blame) {
    if (sheet->has[ROW_LLR] || sheet->has[ROW_LOGLIK] || sheet->has[ROW_PROBABILITY] || sheet->has[ROW_VOTE])
        return STATUS_OK;
    *ret_blame = (struct blame){.line = sheet->line};
    (void)snprintf(ret_blame->text, sizeof ret_blame->text, "no column is called %s, %s, %s or %s%s%.100s", values[0],
                   values[1], values[2], values[3], sheet->further[0] != '\0' ? "; unknown: " : "", sheet->further);
    return STATUS_BAD_VALUE;
}

enum status upload_from_csv(char *text, size_t bytes, struct upload_reading *reading, struct upload *ret_upload,
                            struct blame *ret_blame) {
    struct sheet sheet;
    struct sheet_row found;
    *ret_upload = (struct upload){0};
    TRY(sheet_open(text, bytes, row_columns, ROW_FIELDS, &sheet, ret_blame));
    TRY(check_columns(&sheet, ret_blame));
    for (;;) {
        enum status status = sheet_next(&sheet, &found, ret_blame);
        if (status == STATUS_NOT_FOUND) break;
        if (status != STATUS_OK) return status;
        struct evidence_row row = {.line = found.line, .has_decimal_comma = sheet_has_decimal_comma(&sheet)};
        memcpy(row.fields, found.fields, sizeof row.fields);
        TRY(row_put(&row, reading, ret_upload, ret_blame));
    }
    reading->titles = sheet.titles;
    reading->totals = sheet.totals;
    (void)snprintf(reading->further, sizeof reading->further, "%s", sheet.further);
    return STATUS_OK;
}
