/* Converts a file of evidence to JSON Lines for `import`. Each line remembers its origin, so that a refusal can name
 * FILE:LINE.
 *
 * Column names, numbers and times are normalised here; amounts stay text, so that no digit is lost. */
#ifndef IMPORT_UPLOAD_H
#define IMPORT_UPLOAD_H

#include <jansson.h>
#include <stddef.h>
#include <stdint.h>

#include "exchange/report.h"

struct upload_line {
    size_t end;    /* of the line in `text`, newline included */
    uint64_t line; /* in the file, from 1 */
};

struct upload {
    char *text;
    size_t bytes;
    size_t capacity;
    struct upload_line *lines;
    size_t count;
    size_t lines_capacity;
};

enum upload_side { UPLOAD_FOR, UPLOAD_AGAINST, UPLOAD_NEITHER, UPLOAD_SIDES };

/* How to read a file, and how it was read. */
struct upload_reading {
    const char *question; /* for lines that name none; may be NULL */
    const char *certain;  /* the probability that an all-or-nothing vote is right */
    const struct guide *guide;
    enum marking widest; /* the strictest marking that is shared */
    uint64_t now_us;
    /* Returns a question as the API has it, borrowed, or NULL if it is unavailable. */
    const json_t *(*belief)(void *context, const char *question);
    void *context;

    struct table_notes notes;
    struct omissions omitted;
    uint32_t kept_back[MARKINGS];
    uint32_t sides[UPLOAD_SIDES]; /* of the first hypothesis */
    uint32_t votes;               /* without a doubt */
    /* Private. */
    enum marking marking; /* of the whole file */
    json_t *sources;      /* by what they must not share */
};

/* Both readers take a whole file in UTF-8 and may modify it. On failure `blame` says where and why, and the status is
 * STATUS_BAD_VALUE, STATUS_BAD_TYPE, or one from tokens_next or sheet_next. Always call upload_free.
 *
 * JSON: objects with the fields of a tell, as JSON Lines or in arrays. */
enum status upload_from_json(const char *text, size_t bytes, struct upload_reading *reading,
                             struct upload *ret_upload, struct blame *ret_blame) MUST_USE;
/* Tables with a header: the same names, and "vote". The parts of a loglik are separated by ';' or '|'. */
enum status upload_from_csv(char *text, size_t bytes, struct upload_reading *reading, struct upload *ret_upload,
                            struct blame *ret_blame) MUST_USE;
/* Appends one object as a line that stands for the file's line `line`. */
void upload_add(struct upload *upload, const json_t *object, uint64_t line);
void upload_free(struct upload *upload);
/* Removes the lines for which `is_dropped` is set. */
void upload_drop(struct upload *upload, const bool *is_dropped);

/* Where line `index` begins in the text; `index` may be the count. */
size_t upload_begin(const struct upload *upload, size_t index);
/* The end of the longest run of lines from `from` of at most `bytes` bytes and `count` lines, at least one line. */
size_t upload_chunk(const struct upload *upload, size_t from, size_t bytes, size_t count);

#endif
