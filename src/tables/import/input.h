/* Loads what a user names as input: a file, "-" for standard input, or an http(s) URL. */
#ifndef IMPORT_INPUT_H
#define IMPORT_INPUT_H

#include <limits.h>

#include "import/importer.h"
#include "reader/report.h"

#define INPUT_STANDARD "standard input"

struct input {
    char name[PATH_MAX]; /* for messages: a URL loses what may be a key */
    char *text;          /* whole and unpacked (reader/unpack.h); the caller frees it */
    size_t bytes;
    bool is_workbook;  /* the text is that of its sheet */
    const char *sheet; /* then the name that a pinned layout has for it, or empty */
    bool holds_answers;
};

/* On failure there is no text. */
enum status input_load(struct importer *importer, const char *place, struct input *ret_input);
/* The same for a file of answers, which may be another sheet of a workbook. */
enum status input_load_answers(struct importer *importer, const char *place, struct input *ret_input);
/* The same in the memory of `spent`, which loses its text. Fresh memory costs more than reading into it. */
enum status input_load_over(struct importer *importer, const char *place, struct input *spent,
                            struct input *ret_input);
/* The same for standard input, of which `input` has the name and the beginning. */
enum status input_load_rest(struct importer *importer, struct input *input);
void input_free(struct input *input);

/* Fails with "NAME:LINE: why" and then `ending`. */
enum status input_refuse(struct importer *importer, const char *name, enum status status, const struct blame *blame,
                         const char *ending);
/* Names the first bad lines. */
void input_print_notes(struct importer *importer, const char *name, const struct reports *reports);

#endif
