/* A spot check's bound must count every drawn case that has no class. This gathers what the checker has answered. */
#ifndef IMPORT_CHECKED_H
#define IMPORT_CHECKED_H

#include "credimus/spot_check.h"
#include "jury/predictions.h"

/* The answers to a draw, in the order of its `sample`. */
struct checked {
    struct importer *importer;
    const json_t *hypotheses;
    struct dictionary subjects;             /* each with its place */
    uint32_t count;                         /* more than the subjects, where a group's check has one twice */
    int8_t *truths;                         /* CREDIMUS_NO_ANSWER: none, or a stranger */
    char **strangers;                       /* NULL, or an answer that is no class */
    const struct credimus_guesses *members; /* those whose votes are known, by row */
    uint32_t members_count;
    const uint32_t *rows; /* of its cases; NULL if the subjects have their rows, from 1 */
    size_t passed_over;   /* rows of a file that answer a case which was not drawn */
};

void checked_begin(struct importer *importer, const json_t *hypotheses, const struct credimus_votes *votes,
                   const struct credimus_draw *draw, struct checked *ret_checked);
/* Of a cell in a sheet (jury/sample_sheet.h), or PLAIN_NO_VOTE. */
uint32_t checked_find_class(const struct checked *checked, struct slice word);
/* After the last of them: refuses answers that the classes would merge. */
enum status checked_check_words(struct checked *checked, const char *name) MUST_USE;
/* Any file of known answers, of which only the drawn cases count. Adds the guide's columns that it has to `rules_met`. */
enum status checked_take_file(struct checked *checked, struct input *input, uint64_t *rules_met);
/* For a dry run: reads a file of answers as if every case were drawn, and keeps nothing. */
enum status checked_try_file(struct importer *importer, const char *place, struct predictions *predictions) MUST_USE;
/* Also for all zeros. */
void checked_free(struct checked *checked);

/* As input_load, for any --answers. Of a spot check's table it keeps the checked cases: the rest would grade the models by their own votes. */
enum status checked_load_answers(struct importer *importer, const char *place, struct input *ret_input) MUST_USE;

#endif
