/* Files of evidence as lines of JSON (reader/evidence/upload.h). */
#include "reader/evidence/upload.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"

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
    upload_append(upload, "\n", 1);
    free(text);
    end_line(upload, line);
}

void upload_add_line(struct upload *upload, struct slice text, uint64_t line) {
    upload_append(upload, text.data, text.bytes);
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

struct slice upload_line_at(const struct upload *upload, size_t index) {
    size_t begin = upload_begin(upload, index);
    return slice_of(upload->text + begin, upload->lines[index].end - begin);
}

size_t upload_chunk(const struct upload *upload, size_t from, size_t bytes, size_t count) {
    size_t begin = upload_begin(upload, from);
    size_t to = from + 1;
    while (to < upload->count && to - from < count && upload->lines[to].end - begin <= bytes) to++;
    return to;
}

void upload_drop(struct upload *upload, const bool *is_dropped) {
    size_t count = upload->count, begin = 0;
    upload->count = upload->bytes = 0;
    for (size_t i = 0; i < count; i++) {
        struct upload_line line = upload->lines[i];
        if (!is_dropped[i]) {
            memmove(upload->text + upload->bytes, upload->text + begin, line.end - begin);
            upload->bytes += line.end - begin;
            upload->lines[upload->count++] = (struct upload_line){upload->bytes, line.line};
        }
        begin = line.end;
    }
}

void upload_drop_first(struct upload *upload, size_t count) {
    bool *is_dropped = calloc(upload->count + 1, sizeof *is_dropped);
    CHECK(is_dropped != NULL);
    memset(is_dropped, true, count * sizeof *is_dropped);
    upload_drop(upload, is_dropped);
    free(is_dropped);
}
