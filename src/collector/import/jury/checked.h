/* A spot check's sample comes back from a person and a spreadsheet: sorted, with notes, gaps and slips. Its bound needs exactly the drawn
 * cases, and must count every one that has no class. This writes the sample, and reads what the checker has answered. */
#ifndef IMPORT_CHECKED_H
#define IMPORT_CHECKED_H

#include <stdio.h>

#include "credimus/spot_check.h"
#include "import/jury/predictions.h"

/* A sample's file, as it was saved. It borrows the text. */
struct sample_sheet {
    struct credimus_stamp stamp;
    uint32_t count;
    struct sample_row {
        uint64_t line;
        struct slice subject, truth;
    } * rows; /* the caller frees them, also after a failure */
};

void sample_write(FILE *out, const struct credimus_votes *votes, const struct credimus_draw *draw);
/* Both modify the text. */
enum status sample_read(char *text, size_t bytes, struct sample_sheet *ret_sheet, struct blame *ret_blame) MUST_USE;
/* Whether replacing this file could lose a checker's work, however it was rearranged. */
bool sample_has_answers(char *text, size_t bytes);

/* The answers to a draw, in the order of its `sample`. */
struct checked {
    struct importer *importer;
    const json_t *hypotheses;
    struct dictionary subjects; /* each with its place */
    int8_t *truths;             /* CREDIMUS_NO_ANSWER: none, or a stranger */
    char **strangers;           /* NULL, or an answer that is no class */
};

void checked_begin(struct importer *importer, const json_t *hypotheses, const struct credimus_votes *votes,
                   const struct credimus_draw *draw, struct checked *ret_checked);
/* Refuses a sheet unless it has each drawn case once, and no other. It comes before any file of answers. */
enum status checked_take_sheet(struct checked *checked, const struct sample_sheet *sheet, const char *name) MUST_USE;
/* Any file of known answers, of which only the drawn cases count. Adds the guide's columns that it has to `rules_met`. */
enum status checked_take_file(struct checked *checked, struct input *input, uint64_t *rules_met);
/* Also for all zeros. */
void checked_free(struct checked *checked);

/* As input_load, for any --answers. Of a spot check's table it keeps the checked cases: the rest would grade the models by their own votes. */
enum status checked_load_answers(struct importer *importer, const char *place, struct input *ret_input) MUST_USE;

#endif
