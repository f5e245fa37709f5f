/* The layouts of a run (reader/layout/layouts.h) and the checks of their proposal span all its files. This is what the loaders of plain and calibrated
 * juries do about them, and how they are shown. Without layouts in the importer, classes are only guessed. */
#ifndef IMPORT_LAYOUT_NOTES_H
#define IMPORT_LAYOUT_NOTES_H

#include <stdio.h>

#include "import/input.h"
#include "reader/layout/layouts.h"

/* Where the user has named none: the pinned classes, or those that the loaded inputs suggest. A new reference. */
json_t *layouts_find_classes(struct importer *importer, const struct input *inputs, size_t count);
/* Before a file of votes is read, or instead. */
void layouts_meet(struct importer *importer, const struct input *input);
/* Takes what reading all files came to. Makes the checks that span them, or blames the odd file for a refusal. */
enum status layouts_conclude(struct importer *importer, enum status status) MUST_USE;
/* Prints the warnings about what was read since the last call. STATUS_CONFLICT if a guess is in doubt. */
enum status layouts_judge_guesses(struct importer *importer) MUST_USE;

/* For a dry run: each file's layout and first rows. */
void layouts_print(const struct layouts *layouts, FILE *out);
/* A file of layouts, with a line for each column. */
void layouts_write(json_t *saved, FILE *out);

#endif
