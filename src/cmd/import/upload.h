/* A file of evidence as lines of JSON, each of which remembers its line in the file: what `import` sends, and how it
 * can name FILE:LINE when the member refuses one.
 *
 * What people call their columns and how they write numbers and times is put right here; amounts keep their digits, as texts. */
#ifndef CMD_UPLOAD_H
#define CMD_UPLOAD_H

#include <jansson.h>
#include <stddef.h>
#include <stdint.h>

#include "cmd/command.h"
#include "exchange/sheet.h"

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

enum { UPLOAD_FILE_BYTES_MAX = 256 << 20 };
/* A whole file as UTF-8. COMMAND_DONE, or COMMAND_REFUSED after saying why. The text is the caller's to free. */
int upload_read_file(const struct invocation *invocation, const char *path, char **ret_text, size_t *ret_bytes);

/* How a file is to be read, and what of it was passed over. */
struct upload_reading {
    const char *question; /* for lines that name none; may be NULL */
    const char *certain;  /* the probability that a vote without any doubt is right */
    /* The hypotheses of a question, a list of texts, borrowed until the next call; NULL: they can't be known. For votes in words. */
    const json_t *(*hypotheses)(void *context, const char *question);
    void *context;

    uint32_t titles;                 /* rows above the header */
    uint32_t totals;                 /* rows that add up others */
    uint32_t votes;                  /* without a doubt */
    char further[SHEET_NAMES_BYTES]; /* names of columns or fields that say nothing here */
};

/* Each reads a whole file's text in UTF-8, which it may change. On failure the blame says where and why; a status of tokens_next or sheet_next, STATUS_BAD_VALUE,
 * STATUS_BAD_TYPE. upload_free in any case.
 *
 * JSON: objects with the fields of a tell, one after another (JSON Lines) or in lists. */
enum status upload_from_json(const char *text, size_t bytes, struct upload_reading *reading,
                             struct upload *ret_upload, struct blame *ret_blame) MUST_USE;
/* Tables with a header: the same names, and "vote". The parts of a loglik are separated by ';' or '|'. */
enum status upload_from_csv(char *text, size_t bytes, struct upload_reading *reading, struct upload *ret_upload,
                            struct blame *ret_blame) MUST_USE;
/* Appends one object as a line that stands for the file's line `line`. */
void upload_add(struct upload *upload, const json_t *object, uint64_t line);
void upload_free(struct upload *upload);

/* Where line `index` begins in the text; `index` may be the count. */
size_t upload_begin(const struct upload *upload, size_t index);
/* The end of the longest run of lines from `from` of at most `bytes` bytes and `count` lines, at least one line. */
size_t upload_chunk(const struct upload *upload, size_t from, size_t bytes, size_t count);

#endif
